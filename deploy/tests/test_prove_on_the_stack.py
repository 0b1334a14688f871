"""`plangate-install prove` on a laptop stack: a sample of the assumptions, of which some are broken, and the whole command without a clone."""

import json
import os
import re
import shutil
from unittest import mock

import pytest

import linked
import releases
import served
from clone import Clone
from deploy import command, places
from deploy.prove import installer, table
from local import deploy, tools
from local.stack import ACCOUNT, REGION, Stack

pytestmark = pytest.mark.stack
SAMPLE = ("wake-up", "firewall", "denied-data", "denied-keys", "index-keys", "object-lock", "audit", "alarm", "console")


@pytest.fixture
def stack():
    with Stack.start(f"prove-{os.getpid()}") as stack:
        yield stack


def settings(engine, **more):
    """Those of a production, which the trial must leave alone."""
    return json.dumps({"region": REGION, "stack": "plangate", "parameters": {"RunnerMemory": "2048", "ArchiveDays": "2557"}, "slack": {"channel": "C024BE91L"},
                       "image": {"engines": [{"name": engine.name, "version": engine.version, **more}]}})


def left(stack):
    """The names of what exists in the account."""
    kms = stack.client("kms")
    return [
        *(each["StackName"] for each in stack.client("cloudformation").describe_stacks()["Stacks"] if each["StackStatus"] != "DELETE_COMPLETE"),
        *(each["Name"] for each in stack.client("s3").list_buckets()["Buckets"]), *stack.client("dynamodb").list_tables()["TableNames"],
        *(each["Name"] for each in stack.client("ssm").describe_parameters()["Parameters"]),
        *(each["Name"] for each in stack.client("secretsmanager").list_secrets()["SecretList"]),
        *(each["FunctionName"] for each in stack.client("lambda").list_functions()["Functions"]),
        *(each["repositoryName"] for each in stack.client("ecr").describe_repositories()["repositories"]),
        *(each["RoleName"] for each in stack.client("iam").list_roles()["Roles"] if re.search("plangate|prove", each["Arn"])),
        *(each["Name"] for each in stack.client("events").list_event_buses()["EventBuses"] if each["Name"] != "default"),
        *(each["KeyId"] for each in kms.list_keys()["Keys"] if kms.describe_key(KeyId=each["KeyId"])["KeyMetadata"]["KeyState"] != "PendingDeletion")]


def sabotage(stack, trial):
    """What an account could do otherwise than plangate assumes."""
    iam, kms = stack.client("iam"), stack.client("kms")
    denial = {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Action": "dynamodb:Query", "Resource": f"arn:aws:dynamodb:*:*:table/{trial.name}/*"}]}
    iam.put_role_policy(RoleName=f"{trial.name}-witness", PolicyName="other", PolicyDocument=json.dumps(denial))
    group = stack.client("cloudformation").describe_stack_resource(StackName=trial.name, LogicalResourceId="RunnerSecurityGroup")["StackResourceDetail"]
    stack.client("ec2").authorize_security_group_ingress(GroupId=group["PhysicalResourceId"], IpPermissions=[
        {"IpProtocol": "tcp", "FromPort": 22, "ToPort": 22, "IpRanges": [{"CidrIp": "10.0.0.0/8"}]}])
    iam.delete_role_policy(RoleName=trial.workspaces["wide"]["ApplyRoleArn"].rpartition("/")[2], PolicyName="isolation")
    everybody = {"Statement": [{"Effect": "Allow", "Principal": {"AWS": f"arn:aws:iam::{ACCOUNT}:root"}, "Action": "kms:*", "Resource": "*"}]}
    kms.put_key_policy(KeyId=trial.gate["PageKeyArn"], PolicyName="default", Policy=json.dumps(everybody))


def test_broken_assumptions_are_not_held_and_the_trial_is_removed(stack, tmp_path, monkeypatch, capsys):
    engine, programs = deploy.quick_engine(stack), releases.built(stack.directory / "built")
    for name in ("plangate-runner", "plangate"):
        linked.launcher(programs / name, (programs / name).rename(programs / f"real-{name}"), beside=name == "plangate-runner")
    release = releases.release(tmp_path / "release", programs, "first")
    own = settings(engine, file=str(linked.launcher(tmp_path / "engine", engine.path)))
    (tmp_path / "deploy.json").write_text(own)
    identity = stack.environment(stack.session_for_role(deploy.make_person(stack, "alice"), "alice.liddell"))
    stack.client("iam").attach_role_policy(RoleName="alice", PolicyArn="arn:aws:iam::aws:policy/AdministratorAccess")
    monkeypatch.chdir(tmp_path)
    install, trials, work = installer.install, [], sorted(places.WORK.glob("plangate.env"))

    def broken(trial, source):
        install(trial, source)
        trials.append(trial)
        sabotage(stack, trial)

    def prove(*arguments):
        monkeypatch.setattr("sys.argv", ["plangate-install", "prove", "--pause", "0.1", *arguments])
        with mock.patch.dict(os.environ, {"PATH": os.defpath, "HOME": str(tmp_path), "AWS_EC2_METADATA_DISABLED": "true", **identity}, clear=True):
            command.main()

    monkeypatch.setattr(installer, "install", broken)
    with pytest.raises(SystemExit, match="did not hold: schedules, firewall, denied-data, denied-keys, index-keys\n"
                                         "the documentation page mentioned above is at .*/refused-permissions.md$"):
        prove("--yes", "--release", str(release.folder), "--only", *SAMPLE)
    (trial,), screen = trials, capsys.readouterr().out
    text = (trial.folder / "report.json").read_text()
    found = {each["name"]: each for each in json.loads(text)["assumptions"]}
    held = [name for name, each in found.items() if each["result"] == "held"]
    assert held == ["install", "run", "wake-up", "streams", "console", "object-lock", "removal"], screen
    assert list(found) == [*table.NAMES, "removal"]
    assert (found["index-keys"]["code"], found["audit"]["detail"]) == ("AccessDeniedException", "depends on `schedules`, which was not confirmed")
    assert (found["alarm"]["detail"], found["page"]["detail"]) == ("the emulator does not support alarms", "not requested")
    assert "the apply role can write the policy of PageKeyArn" in found["denied-keys"]["detail"]
    assert found["index-keys"]["detail"].startswith("witness: dynamodb:Query failed with AccessDeniedException; dynamodb:Query")
    assert "=> If this assumption really does not hold: Set IndexKeys to UNCHECKED" in screen and "It takes about" in screen
    private = (ACCOUNT, trial.secret, "alice", identity["AWS_ACCESS_KEY_ID"], identity["AWS_SECRET_ACCESS_KEY"], "://", str(tmp_path))
    assert [each for each in private if each in text] == []
    assert json.loads(text)["parameters"]["RunnerMemory"] == "2048"

    assert (tmp_path / "deploy.json").read_text() == own and sorted(places.WORK.glob("plangate.env")) == work
    assert sorted(each.name for each in trial.folder.iterdir()) == ["deploy.json", "log.txt", "report.json"]
    assert sorted(left(stack)) == [trial.gate["ArchiveBucket"], trial.gate["CodeBucket"]]
    assert f"Delete the two remaining buckets after one day:\n  plangate-install prove --remove {trial.name}\n" in screen
    (stack.directory / "days-later").write_text("1")
    prove("--remove", trial.name)
    assert left(stack) == []


@pytest.mark.deep
@pytest.mark.skipif(not shutil.which("gpg"), reason="needs gpg")
def test_the_whole_command_without_a_clone(stack, tmp_path):
    with served.serve(tmp_path / "served") as url:
        clone = Clone(stack, tmp_path, url)
        address = clone.publish("first")
        program = clone.leave("first")
        shutil.copy(deploy.confined_engine(stack).path, clone.engine.path)  # the served engine starts this script
        (clone.folder / "deploy.json").write_text(settings(clone.engine))
        prove = f"{program} prove --pause 0.2 --release {address}"
        assert "nothing was created" in clone.types(prove, [("Begin?", "no")], expect=1)

        (stack.directory / "failures").write_text("50")
        assert "the quota is exceeded" in clone.types(f"{prove} --yes --only run", expect=1)
        assert left(stack) == []

        # SIGTERM while the control plane is being created.
        creating = 'until grep -qs "creating the control plane" prove*/log.txt; do sleep 0.1; done'
        screen = clone.types(f"rm -r prove*/; {prove} --yes --only run & {creating}; kill $!; wait $!", expect=1)
        assert "interrupted. The trial is removed" in screen and left(stack) == []

        # Ctrl-C during the first run.
        screen = clone.types(f"{prove} --yes --only run", [("install: ", None)], expect=1)
        assert "interrupted. The trial is removed" in screen

        # The AWS provider is there after `make test-real`. Nothing asks a registry.
        if has_provider := tools.MIRROR.is_dir():
            shutil.rmtree(stack.directory / "mirror")
            (stack.directory / "mirror").symlink_to(tools.MIRROR)
            clone.variables["PLANGATE_PROVIDER_MIRROR"] = str(tools.MIRROR)
        (stack.directory / "task-delay").write_text("2")  # so that a plan cannot end before it is canceled
        left_out = () if has_provider else ("aws-provider", "mapped-role", "function", "lookups")
        rest = [each.name for each in table.TABLE if not each.on_request and each.name not in left_out]
        screen = clone.types(f"{prove} --only {' '.join(rest)} --also identity-token", [("Begin?", "yes")])
    results = {name: result for result, name in re.findall(r"^(held|not held|not tried) +\d+ s  ([\w-]+):", screen, re.MULTILINE)}
    held = [each.name for each in table.TABLE if each.name in (*rest, "identity-token") and not each.only_aws]
    assert [name for name, result in results.items() if result == "held"] == [*held, "removal"]
    (stack.directory / "days-later").write_text("1")
    for folder in clone.folder.glob("prove*"):
        clone.types(f"{program} prove --pause 0.2 --remove {folder.name}")
    assert left(stack) == []
