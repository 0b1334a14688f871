"""The images, with the runner that ships and real providers, under runc. `make test-release` runs these tests, as root."""

import contextlib
import json
import os
import pathlib
import re
import shutil

import pytest

import company
import served
from clone import Clone
from deploy import dist, elf, image, package, template, workspace_access
from deploy.account import Account
from deploy.container import tools
from deploy.release import Release, digest
from deploy.settings import parse
from fargate import Fargate
from gate import World
from local import deploy, released
from local.stack import ACCOUNT, REGION, Stack
from tests.corpus.everyday import other_providers
from tests.real import newcomer

pytestmark = pytest.mark.stack
# Each task hashes the AWS provider's gigabyte several times.
SECONDS = 900
CLUSTER = """
resource "terraform_data" "cluster" {}

provider "kubernetes" {
  host = "https://127.0.0.1:1"
  exec {
    api_version = "client.authentication.k8s.io/v1beta1"
    command     = "aws"
    args        = ["eks", "get-token", "--cluster-name", "shop"]
  }
}

resource "kubernetes_namespace_v1" "shop" {
  metadata { name = "shop" }
  depends_on = [terraform_data.cluster]
}
"""
FUNCTION = """
provider "aws" {}

data "archive_file" "code" {
  type        = "zip"
  output_path = "/tmp/mailer.zip"
  source {
    filename = "mailer.py"
    content  = "def send(event, context): pass"
  }
}

resource "aws_cloudwatch_log_group" "mailer" {
  name = "/aws/lambda/mailer"
}

resource "aws_secretsmanager_secret" "key" {
  name = "mailer/key"
}

resource "aws_secretsmanager_secret_version" "key" {
  secret_id     = aws_secretsmanager_secret.key.id
  secret_string = "a-first-value-of-the-key"
}

resource "aws_iam_role" "mailer" {
  name = "mailer"
  assume_role_policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Action = "sts:AssumeRole", Principal = { Service = "lambda.amazonaws.com" } }]
  })
}

resource "aws_lambda_function" "mailer" {
  function_name = "mailer"
  role          = aws_iam_role.mailer.arn
  runtime       = "python3.13"
  handler       = "mailer.send"
  filename      = data.archive_file.code.output_path
}
"""
SCRIPT = r"""
set -euxo pipefail
test "$(id -u):$(id -g)" = 65532:65532
grep -q '^CapBnd:\s0*$' /proc/self/status
awk '$2 == "/" { print $4 }' /proc/mounts | tail -n 1 | grep -q '^ro,'
test "$(TZ=Europe/Berlin date -d 2025-07-01 +%Z)" = CEST

cd "$(mktemp -d -p /tmp)"
git init -q && git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m first
which curl sed tar gzip find diff
python -c 'import ssl, sqlite3; assert ssl.create_default_context().get_ca_certs()'

mkdir -p wheel/hello-1.dist-info && echo 'print("hello")' >wheel/hello.py
printf 'Metadata-Version: 2.1\nName: hello\nVersion: 1\n' >wheel/hello-1.dist-info/METADATA
printf 'Wheel-Version: 1.0\nRoot-Is-Purelib: true\n' >wheel/hello-1.dist-info/WHEEL
touch wheel/hello-1.dist-info/RECORD
python3 -m zipfile -c hello-1-py3-none-any.whl wheel/*
python3.13 -m pip install --no-index --target built hello-1-py3-none-any.whl
test "$(python3 built/hello.py)" = hello

aws sts get-caller-identity | jq -e --arg role "$1" '.Arn | contains($role)'
"""


@pytest.fixture(scope="module")
def world():
    with pytest.MonkeyPatch.context() as patch, Stack.start(f"containers-{os.getpid()}") as stack:
        patch.setenv("PLANGATE_PROGRAMS", str(released.unpack(str(dist.OUT))))
        world = World(stack, deploy.deploy_gate(stack))
        yield world
        world.scan_for_secrets()


@pytest.fixture(scope="module")
def mirror(tmp_path_factory):
    """The real providers, with that for Kubernetes."""
    folder = tmp_path_factory.mktemp("mirror")
    for source in (os.environ["PLANGATE_PROVIDER_MIRROR"], other_providers.MIRROR):
        shutil.copytree(source, folder, copy_function=link, dirs_exist_ok=True)
    yield folder
    shutil.rmtree(folder)


@pytest.fixture(scope="module")
def images(world, mirror, tmp_path_factory):
    """Within `with images(NAME):`, tasks start from the image `minimal` or `tools`."""
    folder, engine, made = tmp_path_factory.mktemp("images"), world.gate.engine, {}
    # The engine of conda-forge needs a loader, which the one of its makers does not.
    loader = elf.read(engine.path).loader
    choices = {"tools": {"tools": True}, "minimal": {"programs": [{"path": loader, "file": loader, "sha256": digest(loader)}] if loader else []}}

    @contextlib.contextmanager
    def use(name):
        if name not in made:
            settings = parse({"region": REGION, "stack": name, "parameters": {}, "image": choices[name]})
            with pytest.MonkeyPatch.context() as patch:
                patch.setattr(image, "FOLDER", folder / "layouts")
                written = image.write(Account(world.stack.session()), settings, Release.load(package.OUT), world.outputs,
                                      [{"name": engine.name, "version": engine.version, "file": engine.path, "sha256": engine.sha256}])
            made[name] = Fargate(world.stack, gate_template(), written.folder, folder / name, mirror)
        with made[name].in_place_of(world.stack.images / "plangate-runner/runner") as fargate:
            yield fargate
            world.quiet()

    yield use
    shutil.rmtree(folder)


def gate_template():
    return template.read((package.OUT / "gate.yaml").read_text())


def link(source, target):
    try:
        os.link(source, target)
    except OSError:  # another file system
        shutil.copy(source, target)


def workspace(world, folder, text, mirror=None):
    folder.mkdir(exist_ok=True)
    (folder / "main.tf").write_text(text)
    if mirror:
        newcomer.engine(folder, "providers", "lock", f"-fs-mirror={mirror}")
    return world.workspace(folder, spec={"secrets": []}, template=workspace_access.role_parameters(
        "aws", ACCOUNT, workspace_access.aws_policy("aws", workspace_access.SUGGESTED_POLICY), ["*"]))


def provisioner(command):
    return f'resource "terraform_data" "script" {{\n  provisioner "local-exec" {{\n    command = "{command}"\n  }}\n}}\n'


def test_the_minimal_image_applies_the_sample_and_has_no_shell(world, images, tmp_path):
    with images("minimal"):
        world.workspace(tmp_path / "shop").applied()
        run = workspace(world, tmp_path / "script", provisioner("true")).propose().ended_well("failed", "plan-errored")
        assert "starts `/bin/sh`, which the runner's image does not have" in run.record["failure"]["detail"]


def test_the_programs_of_the_tools_image_work_without_root_and_with_the_role_of_the_apply(world, images, tmp_path):
    shop = workspace(world, tmp_path, "")
    shop.configure(SCRIPT, "check.sh")
    shop.configure(provisioner(f"bash ${{path.module}}/check.sh {shop.outputs['ApplyRoleArn'].rpartition('/')[2]}"))
    with images("tools"):
        shop.applied()


def test_a_missing_exec_command_fails_the_plan_and_the_tools_image_has_it(world, images, mirror, tmp_path):
    cluster = workspace(world, tmp_path, CLUSTER, mirror)
    with images("minimal"):
        run = cluster.propose()
        run.end(SECONDS)
        run.ended_well("failed", "plan-errored")
    assert "`exec` of provider `kubernetes` starts `aws`" in run.record["failure"]["detail"] and cluster.state() is None
    with images("tools"):
        cluster.propose().wait("awaiting_approval", seconds=SECONDS).cancel()


def test_a_plan_that_runs_out_of_memory_names_task_size(world, images, mirror, tmp_path):
    regions = ("eu-central-1", "eu-west-1", "eu-west-2", "us-east-1", "us-east-2", "us-west-2")
    baseline = workspace(world, tmp_path, "".join(
        f'provider "aws" {{\n  alias = "{region}"\n  region = "{region}"\n}}\n'
        f'resource "aws_cloudwatch_log_group" "{region}" {{\n  provider = aws.{region}\n  name = "baseline"\n}}\n' for region in regions), mirror)
    with images("minimal") as fargate:
        fargate.limit_memory(512)
        run = baseline.propose()
        run.end(SECONDS)
        fargate.limit_memory(fargate.default_memory)
        assert run.failure == "plan-errored" and "lack of memory: raise the workspace's `task_size`" in run.record["failure"]["detail"], run.story()
        baseline.propose().wait("awaiting_approval", seconds=SECONDS).cancel()


def test_behind_a_company_proxy_the_release_leads_from_an_empty_directory_to_a_function_with_a_role_and_a_secret(mirror, tmp_path, monkeypatch):
    # The module's `world` has set it. This story gets its binaries from the installer.
    monkeypatch.delenv("PLANGATE_PROGRAMS", raising=False)
    with Stack.start(f"company-{os.getpid()}") as stack, served.serve(tmp_path / "served") as url, company.Proxy(tmp_path) as proxy:
        clone, files = Clone(stack, tmp_path, url), proxy.publish("files", url)
        shutil.copytree(dist.OUT, clone.served / "built")
        engine = deploy.find_engine()
        # Clone has published a launcher of the engine, which would find nothing to launch in a container.
        for path in clone.served.glob("*_SHA256SUMS.*"):
            path.unlink()
        signer = served.engine(clone.served, engine.name, engine.version, pathlib.Path(engine.path).read_bytes())
        for each in tools.packages("amd64"):
            (clone.served / each.archive / each.path).parent.mkdir(parents=True, exist_ok=True)
            (clone.served / each.archive / each.path).symlink_to(each.file)
        proxy.ports["deb.debian.org"] = proxy.ports[f"files.{company.DOMAIN}"]
        program = clone.leave("built")
        clone.variables.update(HTTPS_PROXY=proxy.url, AWS_CA_BUNDLE=proxy.authority, PLANGATE_ENGINE_MIRROR=files, PLANGATE_ENGINE_SIGNER=signer,
                               PLANGATE_ENGINE=engine.path, PLANGATE_PROVIDER_MIRROR=str(mirror))
        for identity in clone.identities.values():
            identity["AWS_ENDPOINT_URL"] = proxy.publish("aws", stack.endpoint)

        # conda-forge's engine is linked dynamically. Without the tools image, the installer refuses that before it asks.
        confirmation = [("Apply these changes?", "no")] if elf.read(engine.path).static else []
        clone.types(f"{program} --pause 0.2 --release {files}/built", [
            ("AWS region", ""), ("trial or production", ""), ("Engine", f"{engine.name} {engine.version}"), ("first workspace", ""),
            ("IAM policy for", ""), ("Where do people approve", "cli"), ("the administrators", "alice bob=bob"), *confirmation], expect=1)
        # A trial is not asked for the tools, or for the secrets that plans read.
        settings = json.loads((clone.folder / "deploy.json").read_text())
        settings["workspaces"]["shop"].setdefault("parameters", {})["PlanSecretArns"] = "arn:aws:secretsmanager:*:111122223333:secret:mailer/*"
        (clone.folder / "deploy.json").write_text(json.dumps(settings | {"image": settings["image"] | {"tools": True}}))
        clone.types(f"{program} --pause 0.2 --release {files}/built", [("Apply these changes?", "yes")])
        assert {"deb.debian.org", f"files.{company.DOMAIN}", f"aws.{company.DOMAIN}"} == set(proxy.hosts)

        layout, = tmp_path.glob(".local/share/plangate-install/*/image/*/oci")
        pushed = clone.stacks()["plangatetrial"]["RunnerImage"].rpartition(":")[2]
        assert pushed in (layout / "index.json").read_text()
        (clone.folder / "mailer").mkdir()
        (clone.folder / "mailer/main.tf").write_text(FUNCTION)
        propose = ". ./plangate.env; plangate propose mailer --workspace shop --watch"
        with Fargate(stack, gate_template(), layout, tmp_path / "fargate", mirror).in_place_of(stack.images / pushed / "plangate/runner"):
            clone.approves(re.search("run-[0-9a-z]{26}", clone.types(propose, expect=8))[0])
            assert stack.client("lambda").get_function_configuration(FunctionName="mailer")["Handler"] == "mailer.send"
            again = re.search("run-[0-9a-z]{26}", clone.types(propose))[0]
        assert clone.plangate(f"show {again}")["run"]["status"] == "no_changes"
