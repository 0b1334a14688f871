"""The installer and a repository's states, on the sandbox: a root module without a backend, and the removal of a trial with a migrated state."""

import json
import os
import re
import shutil
import subprocess

import pytest

import served
from clone import Clone
from local.stack import ACCOUNT, REGION, Stack
from test_connect_repository import BACKEND

pytestmark = [pytest.mark.stack, pytest.mark.skipif(not shutil.which("gpg"), reason="needs gpg")]
RESOURCE = 'resource "terraform_data" "%s" {}\n'
ACTIONS = ["read", "read-outputs", "propose", "approve", "administer"]
PLANGATE = ". ./plangate.env; plangate"
# The printed commands wait for IAM, which the emulator does not need.
NO_SLEEP = "sleep() { :; }; set -e\n"


@pytest.fixture
def clone(tmp_path):
    with Stack.start(f"only-copy-{os.getpid()}") as stack, served.serve(tmp_path / "served") as url:
        yield Clone(stack, tmp_path, url)


def write_repository(clone):
    """`net` has a state in S3. A pipeline may add the backends of `mail` and `queue`."""
    old, s3 = clone.folder.with_name("old"), clone.stack.client("s3")
    old.mkdir()
    (old / "main.tf").write_text(RESOURCE % "one")
    subprocess.run([clone.engine.path, "apply", "-auto-approve"], cwd=old, env={"CHECKPOINT_DISABLE": "1"}, capture_output=True, check=True)
    s3.create_bucket(Bucket="acme-states", CreateBucketConfiguration={"LocationConstraint": REGION})
    s3.upload_file(str(old / "terraform.tfstate"), "acme-states", "net.tfstate")

    for name, text in {"net": BACKEND % "net", "mail": "", "queue": ""}.items():
        (clone.folder / name).mkdir()
        (clone.folder / name / "main.tf").write_text(text + RESOURCE % "one")
    (clone.folder / "plangate.yaml").write_text("folders:\n  net: net\n  mail: mail\n  queue: queue\n")
    (clone.folder / ".gitignore").write_text("deploy.json\nplangate.env\n")
    clone.types("git init -q && git add -A && git -c user.name=a -c user.email=a@example.com commit -qm all")

    engine = {"name": clone.engine.name, "version": clone.engine.version}
    net = {"old_state": "s3://acme-states/net.tfstate", "parameters": {"AdoptPrincipalArns": f"arn:aws:iam::{ACCOUNT}:role/alice"}}
    (clone.folder / "deploy.json").write_text(json.dumps({
        "region": REGION, "stack": "gate", "trial": True, "parameters": {}, "image": {"engines": [engine]},
        "people": {name: {"role": name, "actions": ACTIONS} for name in ("alice", "bob")},
        "workspace_defaults": {"engine": engine, "policy": "default"}, "workspaces": {"net": net, "mail": {}, "queue": {}}}))


def waiting_run(clone, command):
    return re.findall("run-[0-9a-z]{26}", clone.types(f"{PLANGATE} {command} --interval 0.2", expect=8))[-1]


def reasons(clone, name):
    run = waiting_run(clone, f"propose {name} --watch")
    found = [each["reason"] for each in clone.plangate(f"show {run}")["run"]["guardrails"]["findings"]]
    clone.plangate(f"cancel {run}")
    clone.types(f"{PLANGATE} watch {run} --interval 0.2 || true")
    return found


def test_no_state_is_assumed_to_be_empty_and_no_command_deletes_the_only_copy(clone):
    s3, address = clone.stack.client("s3"), clone.publish("first")
    program = clone.leave("first")
    write_repository(clone)

    clone.types(f"{program} --pause 0.2 --release {address} --yes --json > ../result.json")
    to_do = {each["code"]: each["commands"] for each in json.loads(clone.folder.with_name("result.json").read_text())["to_do"]}
    assert to_do["confirm-new"] == [f"plangate state adopt {name} --empty" for name in ("mail", "queue")]
    assert "state-may-exist" in reasons(clone, "mail")
    clone.types(f"{program} --pause 0.2", [("Are all of them new", "yes")])
    assert "state-may-exist" not in reasons(clone, "queue")

    clone.approves(waiting_run(clone, "repo adopt net --verify --no-wait"))
    clone.types(f"{PLANGATE} repo retire net --yes")
    (clone.folder / "net/later.tf").write_text(RESOURCE % "two")
    clone.approves(waiting_run(clone, "propose net --watch"))

    destroy, uninstall = (f"{program} {name} --pause 0.2 --confirm gate" for name in ("destroy", "uninstall"))
    before = clone.stacks()
    for command in (destroy, uninstall):
        assert "plangate repo leave" in clone.types(command, expect=1)
    assert clone.stacks() == before

    clone.stack.client("lambda").delete_function(FunctionName="gate-api")
    screen = clone.types(destroy)
    buckets = s3.list_buckets()["Buckets"]
    steps = re.search(r"(?s)  aws iam create-role .*?aws iam delete-role --role-name \S+", screen)[0]
    assert steps in clone.types(uninstall, expect=1)
    assert (clone.stacks(), s3.list_buckets()["Buckets"]) == ({}, buckets)

    clone.variables["PATH"] += os.pathsep + os.path.dirname(clone.variables["PLANGATE_PYTHON"])
    clone.types(NO_SLEEP + steps)
    state, = clone.folder.glob("*.tfstate")
    assert sorted(each["name"] for each in json.loads(state.read_text())["resources"]) == ["one", "two"]
    s3.upload_file(str(state), "acme-states", "net.tfstate")
    (clone.stack.directory / "days-later").write_text("1")
    clone.types(uninstall)
    assert [each["Name"] for each in s3.list_buckets()["Buckets"]] == ["acme-states"]
