"""Both engines in one sandbox, and the recipes of docs/guides/state-surgery.md that need the real providers."""

import json
import os
import re
import shlex
import subprocess
import sys

import pytest

from local import play
from local.deploy import describe_engine, find_engine
from local.stack import ACCOUNT, REGION, ROOT
from tests.manual.pages import blocks
from tests.real.newcomer import WAITS

KEYS = 'resource "random_password" "admin" { length = 20 }\nresource "tls_private_key" "deploy" { algorithm = "ED25519" }\n'
MODULE = 'module "keys" {\n  source = "../modules/keys"\n}\n'
REMOVED = "removed {\n  from = module.keys\n  lifecycle { destroy = false }\n}\n"
REST = 'resource "terraform_data" "rest" {}\n'
# The sandbox's own mirror has only the addresses of OpenTofu's registry.
REAL_MIRROR = os.environ.get("PLANGATE_PROVIDER_MIRROR")


def write(top, files):
    for name, text in files.items():
        (top / name).parent.mkdir(parents=True, exist_ok=True)
        (top / name).write_text(text)


def install(top, engines, path=None):
    """`make workspaces` with an engine for each name. Returns the ids."""
    subprocess.run(["git", "init", "-q", top], check=True)
    workspaces = {name: {"engine": {"name": engine.name, "version": engine.version}, "policy": "default"} for name, engine in engines.items()}
    (top / "deploy.json").write_text(json.dumps({"workspaces": workspaces}))
    environment = os.environ | {"PLANGATE_STACK": play.NAME, "PATH": f"{path}:{os.environ['PATH']}"}
    printed = subprocess.check_output([sys.executable, "-m", "local.workspaces", "--settings", top / "deploy.json"], cwd=ROOT, text=True, env=environment)
    return json.loads(printed.partition("Ready: ")[2])


def recipe(language, part):
    block, = (block for page in ("state-surgery", "move-resources") for block in blocks(f"guides/{page}.md", language) if part in block)
    return block.replace("tofu ", f"{shlex.quote(str(find_engine().path))} ")


def as_administrator(newcomer, folder, script, **variables):
    environment = {"PATH": f"{ROOT}/.venv/bin:{os.defpath}", "HOME": str(folder), "CHECKPOINT_DISABLE": "1", **variables}
    done = subprocess.run(["sh", "-ec", f"{newcomer.shells['administrator']}\n{script}"], cwd=folder, env=environment, capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr


def test_a_key_and_a_password_move_to_another_workspace_and_stay_the_same(newcomer, tmp_path):
    write(top := tmp_path / "infra", {"modules/keys/main.tf": KEYS, "old/main.tf": REST + MODULE, "new/main.tf": MODULE})
    ids = install(top, dict.fromkeys(("old", "new"), find_engine()))
    newcomer.approve(newcomer.propose(top / "old"))

    def secrets(name):
        state = json.load(newcomer.stack.client("s3").get_object(Bucket=f"plangate-{ids[name]}-{ACCOUNT}", Key="state/terraform.tfstate")["Body"])
        attributes = [each["instances"][0]["attributes"] for each in state["resources"] if "module" in each]
        return sorted(each.get("result") or each["private_key_pem"] for each in attributes)

    before = secrets("old")
    write(top, {"old/main.tf": REST + REMOVED})
    assert newcomer.record(newcomer.propose(top / "old", "--plan-only", expect=0))["severities"]["high"] >= 1

    script = re.sub(r".*# skip this only.*\n", "", recipe("sh", "state mv"))
    with open(newcomer.stack.directory / "administrator.profile", "a") as profiles:
        for word, name in (("shop", "old"), ("billing", "new")):
            role = f"arn:aws:iam::{ACCOUNT}:role/plangate/break-glass/{ids[name]}-break-glass"
            profiles.write(f"\n[profile {word}-break-glass]\nregion = {REGION}\nrole_arn = {role}\nsource_profile = break-glass\n")
            script = script.replace(f"{word.upper()}-STATE", f"plangate-{ids[name]}-{ACCOUNT}/state/terraform.tfstate")
    (empty := tmp_path / "empty").mkdir()
    as_administrator(newcomer, empty, script)
    assert not list(empty.glob("*.tfstate*"))

    write(top, {"old/main.tf": REST})
    assert [newcomer.record(newcomer.propose(top / name, "--plan-only", expect=0))["status"] for name in ids] == ["no_changes"] * 2
    assert (secrets("old"), secrets("new")) == ([], before) and len(before) == 2
    assert not any(secret.encode() in printed for secret in before for _, printed in newcomer.printed)


def test_generated_configuration_is_imported_without_changes(newcomer, tmp_path):
    newcomer.stack.client("logs").create_log_group(logGroupName="/shop/audit")
    write(tmp_path, {"scratch/main.tf": recipe("hcl", "scratch/main.tf")})
    as_administrator(newcomer, tmp_path, recipe("sh", "-generate-config-out").strip() + " || true", TF_CLI_ARGS_init=f"-plugin-dir={newcomer.mirror}")
    generated = tmp_path / "scratch/generated.tf"
    generated.write_text(re.sub(r" *name_prefix .*\n", "", generated.read_text()))

    write(tmp_path, {f"audit/{name}": (tmp_path / "scratch" / name).read_text() for name in ("main.tf", "generated.tf")})
    newcomer.add(tmp_path / "audit")
    run = newcomer.propose(tmp_path / "audit")
    assert not any(newcomer.record(run)["projection"]["counts"][action] for action in ("create", "update", "delete", "replace"))
    newcomer.approve(run)


@pytest.mark.skipif(not os.environ.get("PLANGATE_TERRAFORM"), reason="PLANGATE_TERRAFORM is not set: use `make test-real`")
def test_one_repository_uses_both_engines_and_a_state_of_the_other_one_is_a_finding(newcomer, tmp_path):
    terraform = os.environ["PLANGATE_TERRAFORM"]
    engines = {"first": find_engine(), "second": describe_engine(terraform)}
    write(top := tmp_path / "infra", {"first/main.tf": KEYS, "second/main.tf": REST, "plangate.yaml": "folders:\n  first: first\n"})
    install(top, engines, os.path.dirname(terraform))
    run = newcomer.propose(top / "second")
    assert newcomer.record(run)["plan"]["engine"]["name"] == "terraform"
    newcomer.approve(run)

    as_administrator(newcomer, top / "first", f"{terraform} init -plugin-dir={REAL_MIRROR} && {terraform} apply -auto-approve && rm -r .terraform*")
    newcomer.plangate("administrator", "repo", "adopt", "--verify", "--no-wait", "--interval", "0.2", folder=top, expect=WAITS)
    run = re.findall(r"run-\w+", newcomer.printed[-1][1].decode())[-1]
    assert "engine-changed" in [each["reason"] for each in newcomer.record(run)["guardrails"]["findings"]]
