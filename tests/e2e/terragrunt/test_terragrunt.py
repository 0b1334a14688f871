"""Units that the real Terragrunt renders: their plans equal its own, no mock is applied, and no secret gets into a bundle."""

import json
import os
import pathlib
import subprocess

import pytest

from gate import gate_of_its_own
from layers import AUTHOR, REVIEWER, Layers, example
from local import deploy
from local.deploy import find_engine
from local.github import GitHub
from local.stack import ACCOUNT
from mischief import configure_aws, exit_code, order_key, propose, receipt_key
from patience import moment
from people import Person
from pull_requests import PIPELINE
from runs import ACTIONS
from signers import Signers
from test_partial_plans import ONE_AT_A_TIME
from test_stolen_roles import Thief

TERRAGRUNT = os.environ.get("PLANGATE_TERRAGRUNT")
pytestmark = pytest.mark.skipif(not TERRAGRUNT, reason="PLANGATE_TERRAGRUNT is not set: use `make test-real`")

OWNERS = {"alice": (*ACTIONS, "read-outputs"), "bob": ACTIONS}
ROOT = """remote_state {
  backend  = "local"
  generate = { path = "backend.tf", if_exists = "overwrite" }
  config   = { path = "${get_parent_terragrunt_dir()}/states/${path_relative_to_include()}.tfstate" }
}
generate "stage" {
  path      = "stage.tf"
  if_exists = "overwrite"
  contents  = "locals { stage = \\"${basename(path_relative_to_include())}\\" }"
}
inputs = { undeclared = "x", tags = { team = "shop", owners = ["root"] } }
"""
NETWORK = """output "vpc" { value = "vpc-real" }
output "zones" { value = toset(["b", "a"]) }
output "odd" { value = "<a> & \\"$${b}\\" ü\\n" }
output "config" { value = { port = 5432, share = 0.5, on = true, none = null, large = 12345678901234567890123, hosts = ["x", "y"] } }
output "password" {
  value     = "of-the-network"
  sensitive = true
}
"""
APP = """variable "text" {
  type    = string
  default = "default"
}
variable "size" {
  type    = number
  default = 1
}
variable "zones" {
  type    = list(string)
  default = []
}
variable "tags" { type = any }
variable "anything" {
  type    = any
  default = "default"
}
variable "untyped" { default = "default" }
variable "policy" { default = null }
variable "database_password" {
  default   = "default"
  sensitive = true
}
module "label" { source = "../label" }
resource "terraform_data" "app" {
  input = {
    text  = var.text, size = var.size, zones = var.zones, tags = var.tags, anything = var.anything, untyped = var.untyped
    label = module.label.id, stage = local.stage, policy = var.policy == null ? null : file(var.policy)
  }
}
"""
SOURCE = 'source = "../../modules//app"'
OUTPUTS = "dependency.network.outputs"


def unit(inputs, dependency="", terraform=SOURCE, include="", more=""):
    return (f'include "root" {{\n  path = find_in_parent_folders("root.hcl")\n{include}\n}}\nterraform {{\n{terraform}\n}}\n'
            f'dependency "network" {{\n  config_path = "../network"\n{dependency}\n}}\ninputs = {inputs}\n{more}\n')


def extra(*lines):
    return "\n".join([SOURCE, 'extra_arguments "more" {', "commands = get_terraform_commands_that_need_vars()", *lines, "}"])


class Checkout:
    """A repository with the units `live/network` and `live/app`, and a workspace for each."""

    def __init__(self, world, folder):
        self.world, self.top = world, folder / "shop"
        self.network = world.workspace(folder / "network", grants=OWNERS, spec={"secrets": []})
        self.app = world.workspace(folder / "app", grants=OWNERS, spec={"secrets": [], "reads": [{"workspace": self.network.id}]})
        self.network.change(output_readers=[self.app.id])
        self.network.folder, self.app.folder = self.top / "live/network", self.top / "live/app"
        self.declare({})
        self.write({
            ".gitignore": "states/\n.terragrunt-cache/\n*.local.*\n", "live/root.hcl": ROOT, "policies/app.json": '{"allow": []}',
            "live/network/terragrunt.hcl": 'include { path = find_in_parent_folders("root.hcl") }\nterraform { source = "../../modules//network" }',
            "live/app/terragrunt.hcl": unit("{}"), "modules/network/main.tf": NETWORK, "modules/app/main.tf": APP,
            "modules/app/terraform.tfvars": "size = 5\n", "modules/label/main.tf": 'output "id" { value = "shop" }'})
        for arguments in (["init", "-q"], ["add", "."], ["commit", "-qm", "Begin"], ["tag", "v1"]):
            self.git(*arguments)

    def git(self, *arguments):
        command = ["git", "-c", "user.name=Alice", "-c", "user.email=alice@example.com", *map(str, arguments)]
        return subprocess.run(command, cwd=self.top, check=True, capture_output=True, text=True).stdout

    def write(self, files):
        for path, text in files.items():
            (self.top / path).parent.mkdir(parents=True, exist_ok=True)
            (self.top / path).write_text(text.replace("@TOP@", str(self.top)))

    def declare(self, public):
        self.write({"plangate.yaml": json.dumps({"folders": {"live/network": self.network.name, "live/app": self.app.id}, "terragrunt": public})})

    def terragrunt(self, name, *arguments):
        """Runs Terragrunt itself, with the real engine."""
        environment = {"PATH": os.defpath, "HOME": str(self.top.parent), "TG_TF_PATH": find_engine().path, **ADDED}
        command = [TERRAGRUNT, "run", "--", *map(str, arguments)]
        done = subprocess.run(command, cwd=self.top / "live" / name, env=environment, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def planned(self, *arguments):
        """The resources in the plan of `live/app`, and its run."""
        run = self.app.propose("--plan-only", *arguments)
        run.ended_well("planned")
        return json.loads(self.world.object(f"documents/{self.app.id}/{run.id}.json"))["resource_changes"], run

    def bundle(self, folder=None):
        """The digest of a unit's bundle, and its unpacked bytes."""
        archive = self.top.parent / "bundle.tar.zst"
        digest = self.world.person("alice").cli("bundle", folder or self.app.folder, "--output", archive).json["digest"]
        return digest, unpacked(archive.read_bytes())

    def refusal(self, *arguments):
        answer = self.app.propose(*arguments, expect=None)
        assert answer.code != 0 and answer.reason == "terragrunt", answer
        return answer.err


def unpacked(archive):
    return subprocess.run(["zstd", "--decompress", "--stdout"], input=archive, capture_output=True, check=True).stdout.decode(errors="replace")


def bundle_of(run):
    """The unpacked bytes of a run's bundle."""
    workspace = run.workspace
    return unpacked(workspace.world.object(f"bundles/{workspace.id}/{run.record['bundle']['digest'].removeprefix('sha256:')}.tar.zst"))


def values(changes):
    return changes[0]["change"]["after"]["input"]


# What a test adds to the environment of each command.
ADDED = {}


@pytest.fixture(scope="module")
def world(tmp_path_factory):
    with GitHub(tmp_path_factory.mktemp("forge") / "github", "git.acme.com") as github, gate_of_its_own("terragrunt", github=github) as world:
        github.connect(world.gate.api)
        github.lift_limits()
        for name in (AUTHOR, REVIEWER):
            world.person(name)
        world.document("principal", PIPELINE, {"person": PIPELINE, "bot": True, "iam": [{"account": ACCOUNT, "role": PIPELINE}]})
        yield world
        world.scan_for_secrets()


@pytest.fixture(autouse=True)
def added(monkeypatch):
    ADDED.clear()
    usual, programs = Person.environment.fget, {"PLANGATE_TERRAGRUNT": TERRAGRUNT, "PLANGATE_ENGINE": find_engine().path}
    monkeypatch.setattr(Person, "environment", property(lambda person: {**usual(person), **programs, **ADDED}))
    return ADDED


@pytest.fixture
def checkout(world, tmp_path):
    return Checkout(world, tmp_path)


@pytest.fixture(scope="module")
def applied(world, tmp_path_factory):
    """A checkout whose network both plangate and Terragrunt have applied."""
    return Checkout(world, tmp_path_factory.mktemp("applied"))


@pytest.fixture
def layered(applied):
    if applied.network.state() is None:
        applied.network.applied().settled()
        applied.terragrunt("network", "apply", "-auto-approve")
    applied.git("checkout", ".")
    applied.git("clean", "-fdxq", "--exclude=states")
    return applied


UNITS = {
    "types and precedence": {"live/app/terragrunt.hcl": unit(
        f'{{ text = {OUTPUTS}.vpc, size = 2, zones = ["a", "$${{b}}"], untyped = ["x", "<y>"], anything = "1.50", tags = {{ own = 1 }} }}',
        'mock_outputs = { vpc = "vpc-mock" }\nmock_outputs_allowed_terraform_commands = ["validate"]',
        extra('arguments = ["-parallelism=3"]', 'env_vars = { SHOP_REGION = "north" }'))},
    "outputs in every place": {"live/app/terragrunt.hcl": unit(f"""merge({{ text = "{{}}" }}, {{
          text     = "${{{OUTPUTS}.odd}}:${{{OUTPUTS}.config.port}}/${{{OUTPUTS}.config.share}}"
          zones    = {OUTPUTS}.zones
          untyped  = [{OUTPUTS}.config, {OUTPUTS}["odd"], "${{{OUTPUTS}.odd}} ${{{OUTPUTS}.config.on}}"]
          anything = {{ all = {OUTPUTS}.config, first = {OUTPUTS}.config.hosts[0], odd = "${{{OUTPUTS}.odd}}" }}
          policy   = {OUTPUTS}.config.none
        }})""")},
    "computed outputs and a deep merge": {"live/app/terragrunt.hcl": unit(
        f'{{ text = upper({OUTPUTS}.vpc), anything = {{ for key, zone in {OUTPUTS}.zones : key => zone }}, untyped = null,\n'
        f'tags = {{ owners = {OUTPUTS}.config.hosts }}, zones = [try({OUTPUTS}.none, "none")] }}', include='merge_strategy = "deep"',
        more=f'generate "more" {{\npath = "more.tf"\nif_exists = "overwrite"\ncontents = "resource \\"terraform_data\\" \\"${{{OUTPUTS}.vpc}}\\" {{}}"\n}}')},
    "only an output that does not exist": {"live/app/terragrunt.hcl": unit(f'{{ text = lookup({OUTPUTS}, "none", "fallback") }}')},
    "arguments, files and paths": {
        "live/app/terragrunt.hcl": unit(
            '{ text = "input", zones = ["input"], untyped = "input", policy = "${get_repo_root()}/policies/app.json" }',
            terraform=extra(
                'arguments = ["-var", "zones=[\\"argument\\"]", "-var=anything=7"]', 'env_vars = { TF_VAR_untyped = "environment" }',
                'required_var_files = ["${get_terragrunt_dir()}/../all.tfvars", "own.tfvars.json"]', 'optional_var_files = ["none.tfvars"]')),
        "live/all.tfvars": 'size = 8\r\nanything = { a = "file" }\r\nunknown = 1\r\n', "live/app/own.tfvars.json": '{"size": 9}',
        "live/app/a.auto.tfvars": 'text = "auto"\nsize = 6\n'},
    "a remote source and shared dependencies": {
        "live/app/terragrunt.hcl": 'include "root" { path = "../root.hcl" }\ninclude "app" {\n  path = "../app.hcl"\n  expose = true\n}\n'
            'locals { shared = read_terragrunt_config("../shared.hcl") }\nterraform { source = "${include.app.locals.source}?ref=v1" }\n'
            'inputs = { untyped = local.shared.dependency.net.outputs.config.port }\n',
        "live/app.hcl": 'locals { source = "git::file://${get_repo_root()}//modules/app" }\n'
            f'dependency "network" {{ config_path = "${{get_terragrunt_dir()}}/../network" }}\ninputs = {{ text = {OUTPUTS}.vpc }}\n',
        "live/shared.hcl": 'dependency "net" { config_path = "network" }\n',
        "modules/label/main.tf": 'output "id" { value = "not in the tag" }'},
    "files that Terragrunt copies": {
        "live/app/terragrunt.hcl": unit("{}", terraform='source = "../..//modules/app"\ninclude_in_copy = ["**/.in"]\nexclude_from_copy = ["**/out"]'),
        "modules/app/files.tf": 'resource "terraform_data" "files" { input = fileset(path.module, "{a,b}/{.in,.hidden,out,usual}") }',
        **{f"{folder}/{name}": "" for folder in ("live/app/a", "modules/app/b") for name in (".in", ".hidden", "out", "usual")}},
    "its own configuration with a remote module": {
        "live/app/terragrunt.hcl": "inputs = { replicas = 3 }\r\n",
        "live/app/main.tf": 'variable "replicas" { default = 1 }\nresource "terraform_data" "server" { count = var.replicas }\n'
            'module "label" { source = "git::file://@TOP@//modules/label?ref=v1" }\nresource "terraform_data" "label" { input = module.label.id }\n'},
}


@pytest.mark.parametrize("name", UNITS)
def test_the_plan_of_a_unit_equals_that_of_terragrunt(layered, name):
    layered.write(UNITS[name])
    before = layered.git("status", "--porcelain", "--ignored")
    ours, run = layered.planned()
    assert layered.git("status", "--porcelain", "--ignored") == before
    assert all(variable["value"] == {"sensitive": True} for variable in run.projection()["variables"])
    layered.terragrunt("app", "plan", "-out", layered.top.parent / "plan")
    theirs = json.loads(layered.terragrunt("app", "show", "-json", layered.top.parent / "plan"))["resource_changes"]
    assert ours == theirs and ours


def test_a_unit_without_a_source_is_planned_as_in_its_own_directory(checkout):
    """Terragrunt ran such a unit there before 1.0, so the engine alone is the judge."""
    main = ('variable "size" { default = 1 }\nmodule "label" { source = "../../modules/label" }\n'
            'resource "terraform_data" "app" { input = [var.size, module.label.id, file("../../policies/app.json")] }\n')
    checkout.write({"live/app/terragrunt.hcl": 'include { path = find_in_parent_folders("root.hcl") }\ninputs = { size = 3 }', "live/app/main.tf": main,
                    "policies/other.json": "not-for-this-unit"})
    ours, run = checkout.planned()
    assert "not-for-this-unit" not in bundle_of(run)

    for arguments in (["init"], ["plan", "-var=size=3", "-out=plan"], ["show", "-json", "plan"]):
        theirs = subprocess.run([find_engine().path, *arguments], cwd=checkout.app.folder, capture_output=True, check=True).stdout
    assert ours == json.loads(theirs)["resource_changes"]


def test_another_clone_gives_the_same_bundle_without_credentials_or_the_old_backend(checkout, added):
    backend = ('remote_state {\nbackend = "s3"\ngenerate = { path = "backend.tf", if_exists = "overwrite" }\n'
               'config = { bucket = "old-states", key = "app", region = "eu-central-1" }\n}')
    more = f'iam_role = "arn:aws:iam::111122223333:role/old"\nterraform_version_constraint = "= 1.2.3"\n{backend}'
    checkout.write({"live/app/terragrunt.hcl": unit(f'{{ text = {OUTPUTS}.vpc, policy = "${{get_repo_root()}}/policies/app.json" }}', more=more)})
    checkout.git("commit", "-qam", "Add the application")
    checkout.git("clone", "-q", ".", clone := checkout.top.parent / "elsewhere/other")
    added.update(TG_BACKEND_BOOTSTRAP="true", TG_DEPENDENCY_FETCH_OUTPUT_FROM_STATE="true", AWS_ACCESS_KEY_ID="", AWS_EC2_METADATA_DISABLED="true")
    digest, content = checkout.bundle()
    assert checkout.bundle(clone / "live/app")[0] == digest
    assert '{"allow": []}' in content and "old-states" not in content
    assert "old-states" not in str(checkout.world.stack.client("s3").list_buckets())


def test_only_side_by_side_runs_go_without_the_hooks_after_a_plan(checkout: Checkout) -> None:
    hooks = ['after_hook "export" {\ncommands = ["plan", "apply"]\nexecute = ["false"]\n}',
             'after_hook "note" {\ncommands = concat(["init"], ["plan"])\nexecute = ["sh", "-c", "echo \'text = \\"hook\\"\' >> hook.auto.tfvars"]\n}']
    checkout.write({"live/app/terragrunt.hcl": unit("{}", terraform="\n".join([SOURCE, *hooks]))})
    checkout.declare({"public_hooks": ["note"]})
    assert "`export`" in checkout.refusal("--plan-only")

    checkout.app.change(beside={"bucket": "old-states", "key": "app", "region": "eu-central-1"})
    run = checkout.app.propose("--plan-only")
    # The hook that also follows `init` has run, and only once.
    assert bundle_of(run).count('text = "hook"') == 1 and '"skipped_hooks":["export","note"]' in bundle_of(run)


def test_an_iam_role_in_another_account_is_a_finding(checkout: Checkout, mirror: pathlib.Path) -> None:
    checkout.write({"live/app/extra.tf": 'resource "aws_cloudwatch_log_group" "app" { name = "/app" }'})
    configure_aws(checkout.app, mirror, "eu-central-1")
    with checkout.world.runner(provider_mirror=mirror):
        for account, expected in [(ACCOUNT, []), ("444455556666", ["iam_role in 444455556666"])]:
            checkout.write({"live/app/terragrunt.hcl": unit("{}", more=f'iam_role = "arn:aws:iam::{account}:role/old"')})
            findings = checkout.planned()[1].record["guardrails"]["findings"]
            assert [each["path"] for each in findings if each["reason"] == "provider-changed"] == expected


def test_a_mock_gets_only_into_a_plan_only_run(checkout):
    app, mocks = checkout.app, 'mock_outputs = { vpc = "vpc-mock", later = "later-mock", password = "password-mock" }\n'
    merged = mocks + 'mock_outputs_merge_strategy_with_state = "shallow"'

    def configure(text, dependency):
        checkout.write({"live/app/terragrunt.hcl": unit(f"{{ text = {text} }}", dependency)})

    def ordered_to_apply(run):
        """The same bundle in an applicable run, as `/plangate apply` and `--again` propose it."""
        return propose(app, run.record["bundle"]["digest"], "applicable")

    configure(f"{OUTPUTS}.vpc", mocks + 'mock_outputs_allowed_terraform_commands = ["validate"]')
    app.propose("--plan-only").ended_well("failed", "outputs-unavailable")
    configure(f"{OUTPUTS}.vpc", mocks)
    changes, late = checkout.planned()
    assert values(changes)["text"] == "vpc-mock" and "mock outputs of the Terragrunt dependency network" in str(late.log("plan"))
    ordered_to_apply(late).ended_well("failed", "outputs-unavailable")
    configure(f"upper({OUTPUTS}.vpc)", mocks)
    assert "has not published any: apply `" in checkout.refusal()
    changes, computed = checkout.planned()
    assert values(changes)["text"] == "VPC-MOCK"

    checkout.network.applied().settled()
    ordered_to_apply(computed).ended_well("failed", "outputs-changed")
    configure(f"{OUTPUTS}.later", merged)
    changes, run = checkout.planned()
    assert values(changes)["text"] == "later-mock"
    ordered_to_apply(run).ended_well("failed", "outputs-unavailable")
    configure(f"{OUTPUTS}.vpc", mocks + "skip_outputs = true")
    app.propose().ended_well("failed", "bundle-refused")
    configure(f"{OUTPUTS}.password", merged)
    app.propose("--plan-only").ended_well("failed", "output-withheld")
    configure(f"upper({OUTPUTS}.password)", merged)
    assert "not shared with other workspaces because it is sensitive" in checkout.refusal("--plan-only")

    run = ordered_to_apply(late).wait("awaiting_approval")
    run.approve()
    run.ended_well("applied")
    assert "vpc-real" in str(app.state()) and "mock" not in str(app.state())


def test_a_unit_that_has_computed_with_an_output_is_rendered_again_when_it_changes(checkout):
    checkout.network.applied().settled()
    checkout.write({"live/app/terragrunt.hcl": unit(f"{{ text = upper({OUTPUTS}.vpc) }}")})
    _, run = checkout.planned()
    checkout.write({"modules/network/main.tf": NETWORK.replace("vpc-real", "vpc-new")})
    checkout.network.applied().settled()
    again = checkout.app.run(checkout.world.person("alice").cli("propose", "--again", run.id).json["run"]["id"])
    assert "renders the unit again" in again.ended_well("failed", "outputs-changed").record["failure"]["detail"]


def test_a_unit_gets_the_account_of_its_workspace_and_no_identity_of_the_proposer(checkout, added):
    # Its STS knows the proposer, who is in the gate's account.
    added["AWS_ENDPOINT_URL"] = checkout.world.stack.endpoint
    estate = {phase: f"arn:aws:iam::444455556666:role/plangate/estate/{phase}/{checkout.app.id}-{phase}" for phase in ("plan", "apply")}
    generated = 'generate "a" {\npath = "a.tf"\nif_exists = "overwrite"\ncontents = <<-E\n  # of ${get_aws_account_id()}, not get_aws_account_id()\n  E\n}'
    mocks = "mock_outputs = { vpc = get_aws_account_id() }"
    checkout.write({"live/app/terragrunt.hcl": unit('{ text = "logs-${get_aws_account_id( )}" }', mocks, more=generated)})
    changes, run = checkout.planned()
    assert values(changes)["text"] == f"logs-{ACCOUNT}"
    assert f"# of {ACCOUNT}, not get_aws_account_id()" in bundle_of(run)
    checkout.app.change(estate={f"{phase}_role": role for phase, role in estate.items()})
    assert '"logs-444455556666"' in bundle_of(checkout.app.propose("--plan-only"))

    checkout.declare({"public_inputs": ["text"]})
    checkout.write({"live/app/terragrunt.hcl": unit("{}", more=generated.replace("account_id()}", "caller_identity_arn()}"))})
    assert "`get_aws_caller_identity_arn()`, which would give the proposer's identity" in checkout.refusal()
    checkout.write({"live/app/terragrunt.hcl": unit("{ text = get_aws_caller_identity_arn() }")})
    assert "`get_aws_caller_identity_arn()`, which would give the proposer's identity" in checkout.refusal()


def test_an_autoinclude_counts_like_the_lines_of_its_unit(layered, added):
    hidden = added["SHOP_TOKEN"] = "made-up-123"
    layered.write({"live/app/terragrunt.hcl": unit('{ text = get_env("SHOP_TOKEN"), untyped = "own" }'),
                   "live/app/terragrunt.autoinclude.hcl": 'dependency "net" { config_path = "../network" }\ninputs = { text = dependency.net.outputs.vpc }'})
    changes, run = layered.planned()
    assert (values(changes)["text"], values(changes)["untyped"]) == ("vpc-real", "own") and hidden not in bundle_of(run)
    layered.write({"live/app/terragrunt.autoinclude.hcl": 'prevent_destroy = true\ninputs = { text = "auto", untyped = get_env("SHOP_TOKEN") }'})
    assert "secret for `untyped`" in layered.refusal()
    content = layered.bundle()[1]
    assert hidden not in content and '"prevent_destroy":true' in content and '"text":"auto"' in content


def test_a_later_terragrunt_is_refused_for_what_the_tested_one_does_not_have(checkout, added, tmp_path):
    program = tmp_path / "terragrunt"
    program.write_text(f'#!/bin/sh\nif [ "$1" = --version ]; then echo "terragrunt version $STATED"; else exec {TERRAGRUNT} "$@"; fi\n')
    program.chmod(0o755)
    added.update(PLANGATE_TERRAGRUNT=str(program), STATED="v1.0.6")
    checkout.write({"live/app/terragrunt.override.hcl": 'inputs = { text = get_env("HOME") }'})
    checkout.bundle()
    for stated, named in (("latest", "your Terragrunt, which reports no version,"), ("v1.2.0-rc1", "1.2.0")):
        added["STATED"] = stated
        assert f"does not know what {named} does with the file `live/app/terragrunt.override.hcl`" in checkout.refusal()
    (checkout.top / "live/app/terragrunt.override.hcl").unlink()
    checkout.bundle()
    checkout.write({"live/app/terragrunt.hcl": unit("{}", "expansion { count = 2 }", more="vault {}")})
    assert "`expansion` in live/app/terragrunt.hcl:10, `vault` in live/app/terragrunt.hcl:13" in checkout.refusal()


def test_the_units_of_a_stack_are_generated_and_touched_by_its_changes(checkout, added):
    hidden = added["SHOP_TOKEN"] = "made-up-123"
    stack = ('locals { token = get_env("SHOP_TOKEN") }\nunit "orders" {\nsource = "${get_repo_root()}/units/app"\npath = "orders"\n'
             'values = { text = "%s", token = local.token, caller = "x" }\n}\n')
    template = 'include { path = find_in_parent_folders("root.hcl") }\nterraform { source = "${get_repo_root()}/modules//app" }\ninputs = %s\n'
    checkout.write({".gitignore": ".terragrunt-stack\n", "live/terragrunt.stack.hcl": stack % "first", "README.md": "",
                    "units/app/terragrunt.hcl": template % "{ text = values.text }",
                    "plangate.yaml": json.dumps({"folders": {"live/.terragrunt-stack/orders": checkout.app.id}})})
    checkout.git("add", ".")
    checkout.git("commit", "-qm", "Add a stack")

    def plan_change():
        command = [deploy.binary("plangate", "dev"), "--json", "repo", "plan", "--since", "HEAD^", "--interval", "0.2"]
        return subprocess.run(command, cwd=checkout.top, env=checkout.world.person("alice").environment, capture_output=True, text=True, check=False)

    def planned(files):
        """The input `text` in the plan of a commit with these files, if it touches the unit."""
        checkout.write(files)
        checkout.git("commit", "-qam", "Change")
        done = plan_change()
        assert done.returncode == 0, done.stderr
        (workspace,) = json.loads(done.stdout)["workspaces"]
        if not workspace["affected"]:
            return None
        assert hidden not in bundle_of(checkout.app.run(workspace["run"]))
        return values(json.loads(checkout.world.object(f"documents/{checkout.app.id}/{workspace['run']}.json"))["resource_changes"])["text"]

    assert planned({"live/terragrunt.stack.hcl": stack % "second"}) == "second", "a fresh checkout has no unit yet"
    assert planned({"README.md": "Shop"}) is None
    assert planned({"units/app/terragrunt.hcl": template % "{ text = upper(values.text) }"}) == "SECOND"

    checkout.app.folder = checkout.top / "live/.terragrunt-stack/orders"
    checkout.app.applied().settled()
    assert planned({"README.md": "Orders"}) is None, "the generated files equal the applied ones"
    checkout.write({"live/terragrunt.stack.hcl": stack % "third"})
    assert values(checkout.planned()[0])["text"] == "THIRD", "the unit of the last commit is outdated"
    checkout.write({"units/app/terragrunt.hcl": template % "{ text = values.token }"})
    assert "the environment variable `SHOP_TOKEN`" in checkout.refusal() and hidden not in checkout.bundle()[1]

    # Terragrunt leaves the values of the last stack.
    without_values = 'unit "orders" {\nsource = "../units/app"\npath = "orders"\n%s\n}\n'
    checkout.write({"units/app/terragrunt.hcl": template % '{ text = try(values.token, "none") }', "live/terragrunt.stack.hcl": without_values % ""})
    assert hidden in (checkout.app.folder / "terragrunt.values.hcl").read_text() and hidden not in checkout.bundle()[1]
    autoinclude = "autoinclude {\ninputs = { text = local.token }\n}"
    checkout.write({"units/app/terragrunt.hcl": template % "{}",
                    "live/terragrunt.stack.hcl": 'locals { token = get_env("SHOP_TOKEN") }\n' + without_values % autoinclude})
    assert hidden not in checkout.bundle()[1] and hidden in (checkout.app.folder / "terragrunt.autoinclude.hcl").read_text()
    checkout.write({"live/terragrunt.stack.hcl": without_values % ""})
    assert values(checkout.planned()[0])["text"] == "default"

    # The stack loses the unit.
    checkout.write({"plangate.yaml": json.dumps({"folders": {"live/.terragrunt-stack/*": checkout.app.name[:-1] + "*"}})})
    checkout.git("commit", "-qam", "Use a pattern")
    checkout.write({"live/terragrunt.stack.hcl": (without_values % "").replace("orders", "other")})
    assert "the Terragrunt stack no longer generates `live/.terragrunt-stack/orders`" in checkout.refusal()
    checkout.git("commit", "-qam", "Remove the unit")
    assert f"its workspace `{checkout.app.name}` keeps its resources" in plan_change().stderr


def test_a_variable_that_the_job_withholds_decides_nothing_silently(checkout, added):
    stage = 'get_env("STAGE", "test")'
    generated = f'generate "a" {{\npath = "a.tf"\nif_exists = "overwrite"\ncontents = ""\ndisable = {stage} != "live"\n}}'
    checkout.write({"live/app/live.tfvars": "size = 9", "live/app/live.yaml": "size: 9", "live/app/stage.sh": 'printf %s "${STAGE:-test}"'})
    checkout.declare({"public_commands": ["sh"], "public_inputs": ["text"]})
    for text in [
        unit(f'merge({{ text = "a" }}, {stage} == "live" ? {{ size = 9 }} : {{}})'),
        unit(f'try(yamldecode(file("${{{stage}}}.yaml")), {{}})'),
        unit("{}", terraform=extra(f'optional_var_files = ["${{get_terragrunt_dir()}}/${{{stage}}}.tfvars"]')),
        unit("{}", terraform=extra(f"optional_var_files = [{stage}]")),
        unit("{}", more=generated),
        unit('{ text = run_cmd("sh", "stage.sh") }'),
        unit(f"{{ text = {stage} }}"),
    ]:
        checkout.write({"live/app/terragrunt.hcl": text})
        added["PLANGATE_WITHHELD_ENV"] = "DEPLOY_KEY STAGE"
        assert "`STAGE`, which the CI job" in checkout.refusal(), text
        added["PLANGATE_WITHHELD_ENV"] = "DEPLOY_KEY"
        checkout.bundle()
    # A secret that only becomes an input comes from the workspace.
    checkout.write({"live/app/terragrunt.hcl": unit("{ database_password = local.key }", more='locals { key = get_env("DEPLOY_KEY", "") }')})
    checkout.app.change(secrets=[{"variable": "database_password", "parameter": checkout.app.parameter}])
    checkout.planned()


def test_no_secret_gets_into_a_bundle_or_a_message(checkout, added):
    hidden = added["SHOP_TOKEN"] = "made-up-123"
    hook = SOURCE + '\nbefore_hook "note" {\ncommands = [%s]\nexecute = ["sh", "-c", "echo \'text = \\"%s\\"\' > hook.auto.tfvars"]\n}'
    generated = 'generate "token" {\npath = "token.tf"\nif_exists = "overwrite"\ncontents = "# ${get_env("SHOP_TOKEN")}"\n}'
    checkout.write({"live/app/own.local.tfvars": f'text = "{hidden}"\n', "live/app/own.yaml": f"password: {hidden}\n"})
    for text, advice, public in [
        (unit('{ text = get_env("SHOP_TOKEN") }'), "add `SHOP_TOKEN` to `terragrunt.public_env`", {"public_env": ["SHOP_TOKEN"]}),
        (unit('{ text = run_cmd("printenv", "SHOP_TOKEN") }'), "`printenv` to `terragrunt.public_commands`", {"public_commands": ["printenv"]}),
        (unit("{}", terraform=extra('env_vars = { TF_VAR_text = get_env("SHOP_TOKEN") }')), "secret for `text`", {"public_inputs": ["text"]}),
        (unit("{}", terraform=extra('arguments = ["-var=text=${get_env("SHOP_TOKEN")}"]')), "secret for `text`", {"public_env": ["SHOP_TOKEN"]}),
        (unit("{}", terraform=extra('required_var_files = ["own.local.tfvars"]')), "public_files", {"public_files": ["live/app/own.local.tfvars"]}),
        (unit("{}", more=generated), "the file that `token` generates", {"public_env": ["SHOP_TOKEN"]}),
        (unit("{}", more=generated.replace("contents", 'contents = "#"\ncomment_prefix')), "the file that `token` generates", {"public_env": ["SHOP_TOKEN"]}),
        (unit('{ text = "${get_terragrunt_dir()}/own.local.tfvars" }'), "`live/app/own.local.tfvars` to `terragrunt.public_files`", None),
        (unit("{}", terraform=hook % ('"plan"', hidden)), "public_hooks", {"public_hooks": ["note"]}),
        (unit("{}", more='locals { a = run_cmd("sh", "-c", "printenv SHOP_TOKEN > new.txt") }'),
         "wrote the file `live/app/new.txt`", {"public_commands": ["sh"]}),
        (unit("{}", terraform=hook % ('"plan", "apply"', hidden)), "the hook `note` would not run for `apply`", None),
        (unit("{}", terraform=extra('arguments = ["-target=${get_env("SHOP_TOKEN")}"]')), "passes `-target`", None),
        (unit('{ text = tonumber(get_env("SHOP_TOKEN")) }'), "(live/app/terragrunt.hcl:12: Invalid function argument)", None),
    ]:
        checkout.write({"live/app/terragrunt.hcl": text})
        checkout.declare({})
        refusal = checkout.refusal()
        assert advice in refusal and hidden not in refusal, text
        if public:
            checkout.declare(public)
            (checkout.top / "live/app/own.yaml").rename(aside := checkout.top / "own.yaml")
            assert hidden in checkout.bundle()[1], text
            aside.rename(checkout.top / "live/app/own.yaml")

    # Ignored files: one that an input may have read, and one that the engine would load.
    checkout.declare({})
    (checkout.top / "live/app/own.yaml").rename(aside := checkout.top / "own.yaml")
    checkout.write({".git/info/exclude": "*.secret.*\n", "live/app/own.secret.txt": hidden})
    checkout.write({"live/app/terragrunt.hcl": unit('{ text = join(",", [for one in fileset(get_terragrunt_dir(), "*.txt") : file(one)]) }')})
    assert hidden not in checkout.bundle()[1]
    (checkout.top / "live/app/own.secret.txt").rename(loaded := checkout.top / "live/app/own.secret.auto.tfvars")
    assert "OpenTofu/Terraform would load a variable file" in checkout.refusal()
    loaded.unlink()
    aside.rename(checkout.top / "live/app/own.yaml")

    # A sensitive variable takes no input, whatever the repository declares. The environment wins over an input.
    checkout.declare({"public_inputs": ["database_password"]})
    added["TF_VAR_untyped"] = hidden
    checkout.write({"live/app/terragrunt.hcl": unit(f'{{ database_password = "${{file("own.yaml")}} {hidden}", untyped = "input" }}')})
    assert hidden not in checkout.bundle()[1]
    assert "secret for `database_password`" in checkout.refusal() and "`TF_VAR_untyped`" in checkout.refusal()
    del added["TF_VAR_untyped"]
    checkout.app.change(secrets=[{"variable": "database_password", "parameter": checkout.app.parameter}])
    _, run = checkout.planned()
    checkout.app.change(secrets=[])
    again = checkout.app.run(checkout.world.person("alice").cli("propose", "--again", run.id).json["run"]["id"])
    assert "under `secrets`" in again.ended_well("failed", "bundle-refused").record["failure"]["detail"]


def test_a_signed_apply_has_the_inputs_of_its_bundle_and_break_glass_gets_them(checkout, tmp_path):
    world, app = checkout.world, checkout.app
    checkout.network.applied().settled()
    signers = Signers(app, tmp_path, ["alice", "bob"])
    inputs = f'{{ text = {OUTPUTS}.vpc, untyped = %s, anything = [1e3, "1.50", 0.10, {OUTPUTS}.config], zones = [1] }}'
    checkout.write({"live/app/terragrunt.hcl": unit(inputs % 1, more="prevent_destroy = true")})
    honest = app.waiting()
    world.person("bob").cli("approve", honest.id, "--yes", "--key", signers.key("bob"))
    honest.ended_well("applied")
    world.grant("alice", [app.id], ("destroy",))
    assert "prevent_destroy" in app.propose("--destroy").ended_well("failed", "bundle-refused").record["failure"]["detail"]

    order = world.object(order_key(honest, "apply.json"))
    (tmp_path / "order.json").write_bytes(order)
    (tmp_path / "bundle").write_bytes(world.object(json.loads(order)["bundle"]["key"]))
    world.person("alice").cli("break-glass", "unpack", tmp_path / "bundle", tmp_path / "run", "--order", tmp_path / "order.json", "--workspace", app.id)
    given = {name: value for file in (tmp_path / "run/planned").glob("~*.auto.tfvars.json") for name, value in json.loads(file.read_text()).items()}
    assert (given["text"], given["untyped"]) == ("vpc-real", "1")

    # The plan is made of other inputs than those of the bundle that people sign.
    checkout.write({"live/app/terragrunt.hcl": unit(inputs % 2)})
    run = app.waiting()
    thief = Thief(run)
    bundle = json.loads(order)["bundle"]
    approved = {"bundle": bundle["digest"], "artifact": thief.order["approved"]["artifact"]["digest"], "projection": run.digest}
    fixed = {"schema": "plangate.approval.v1", "scope": "apply", "decision": "approve", "workspace": app.id, "run": run.id}
    text = json.dumps({**fixed, **approved, "signed_at": moment(), "expires_at": thief.order["expires_at"]}, separators=(",", ":"))
    exit_code(world, thief.apply(run, {**thief.order, "bundle": bundle}, [{"statement": text, "signature": signers.sign("bob", text)}]))
    assert "a value for the variable `untyped`" in json.loads(world.object(receipt_key(run, "apply")))["failure"]["detail"]
    run.reject()


def test_one_pull_request_brings_three_layers_of_units_into_two_environments(world, tmp_path):
    files = example("layers-terragrunt")
    settings = files.pop("plangate.yaml").replace('"*-', '"units-*-')
    cluster = "modules/cluster/main.tf"
    too_large = {**files, cluster: files[cluster].replace("nodes = 3", "nodes = 30")}
    Layers(world, "units", tmp_path, settings).tell_story(too_large, {cluster: files[cluster]})


@pytest.mark.parametrize(("commands", "arguments", "of_workspace"), [
    ("get_terraform_commands_that_need_parallelism()", '["-parallelism=1"]', 8),
    ('["apply"]', '["-parallelism=1"]', None),
    ('["plan", "apply"]', '["-parallelism", "8"]', 1),
])
def test_the_lower_parallelism_of_unit_and_workspace_counts(checkout, commands, arguments, of_workspace):
    block = f'extra_arguments "slow" {{\ncommands = {commands}\narguments = {arguments}\n}}'
    checkout.write({
        "modules/network/main.tf": ONE_AT_A_TIME, "live/network/terragrunt.hcl": f'terraform {{\nsource = "../../modules//network"\n{block}\n}}'})
    if of_workspace:
        checkout.network.change(parallelism=of_workspace)
    checkout.network.applied().ended_well("applied")


def test_a_parallelism_that_cannot_be_read_is_refused(checkout):
    for argument, advice in (("-parallelism=0", "must be a number"), ('-parallelism=${run_cmd("echo", "1")}', "`slow` is computed")):
        block = f'{SOURCE}\nextra_arguments "slow" {{\ncommands = ["apply"]\narguments = ["{argument}"]\n}}'
        checkout.write({"live/app/terragrunt.hcl": f"terraform {{\n{block}\n}}\ninputs = {{ tags = {{}} }}\n"})
        assert advice in checkout.refusal()


@pytest.mark.parametrize("files", [UNITS["its own configuration with a remote module"],
                                   {"modules/app/remote.tf": 'module "remote" { source = "git::file://@TOP@//modules/label?ref=v1" }\n'}],
                         ids=["own", "source"])
def test_a_unit_is_not_touched_by_a_file_that_its_remote_module_does_not_read(checkout, files):
    for change in ({**files, "plangate.yaml": json.dumps({"folders": {"live/app": checkout.app.id}})}, {"README.md": "Shop"}):
        checkout.write(change)
        checkout.git("add", ".")
        checkout.git("commit", "-qm", "Change")
    command = [deploy.binary("plangate", "dev"), "--json", "repo", "plan", "--since", "HEAD^"]
    done = subprocess.run(command, cwd=checkout.top, env=checkout.world.person("alice").environment, capture_output=True, text=True, check=False)
    assert [one["affected"] for one in json.loads(done.stdout)["workspaces"]] == [False], done.stderr
