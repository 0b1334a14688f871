"""What `--new-root` takes from its arguments, and from the other workspaces. tests/e2e/pull-requests/test_root_modules.py runs it."""

import argparse
import subprocess

import pytest

from deploy import DeployError
from deploy.install.new_root import entry, location, request, steps
from deploy.settings import Settings

READ_ONLY = "arn:aws:iam::aws:policy/ReadOnlyAccess"
ROOT = ["directory=search", "workspace=search"]
S3 = ["bucket=states", "key=search.tfstate", "region=eu-central-1"]


def parsed(*words):
    parser = argparse.ArgumentParser()
    request.add_arguments(parser)
    return request.parse(parser.parse_args(["--repository=github.com/acme/infra", "--new-root", *words])).roots


def test_a_name_or_a_key_stays_text():
    root, = parsed("directory=-a b/$(x)`y`", "workspace=-shop a", "bucket=states", "key=it's a=b`c`.tfstate", "region=us-gov-west-1")
    assert (root.directory, root.workspace, root.url) == ("-a b/$(x)`y`", "-shop a", "s3://states/it's a=b`c`.tfstate")


@pytest.mark.parametrize("words", [
    [*ROOT, *S3, "endpoint=http://127.0.0.1"], [*ROOT, *S3, "profile=production"], [*ROOT, *S3, "key=other"], [*ROOT, "plan_reads=*"],
    [*ROOT, "bucket=states", "key=*", "region=eu-central-1"], [*ROOT, "bucket=states", "key=a\nb", "region=eu-central-1"],
    [*ROOT, "bucket=states", "key=a", "region=localhost/"], [*ROOT, "bucket=states"], ["directory=a", "workspace=try-out"],
    ["directory=a", "workspace=ws-0000000000000001"], ["directory=a", "workspace=a*"], ["directory=a"], [*ROOT, "--new-root", *ROOT]])
def test_anything_else_is_refused(words):
    with pytest.raises(DeployError):
        parsed(*words)


@pytest.mark.parametrize(("told", "is_taken"), [
    ({"backend": {"bucket": "states", "key": "search.tfstate"}}, True), ({"beside": {"bucket": "states", "key": "search.tfstate"}}, True),
    ({"old_state": "s3://states/search.tfstate"}, True), ({"backend": {"bucket": "states", "key": "search.tfstate.tflock"}}, True),
    ({"backend": {"bucket": "states", "key": "search.tfstate2"}}, False), ({"old_state": "unknown"}, False)])
def test_the_location_of_another_workspace_is_refused(told, is_taken):
    root, = parsed(*ROOT, *S3)
    if is_taken:
        with pytest.raises(DeployError, match="`other`"):
            location.require_unclaimed(root, [("other", location.urls(told))])
    else:
        location.require_unclaimed(root, [("other", location.urls(told))])


def test_it_gets_the_controls_of_the_others_and_none_of_their_reads():
    reads = {"reads": [{"workspace": "ws-0000000000000001"}], "secrets": [{"variable": "a", "parameter": "a"}], "plan_reads": ["arn:aws:s3:::data/*"]}
    parameters = {"PlanPolicyArns": f"{READ_ONLY},arn:aws:iam::111122223333:policy/decrypt", "PlanSecretArns": "*", "ApplyPolicyArns": "apply"}
    own = {"policy": "strict", "automatic_approval": True, "pull_requests": {"repository": "github.com/acme/infra", "decide": True}}
    defaults = {"engine": {"name": "opentofu", "version": "1.12.6"}, "parameters": parameters, **reads}
    settings = Settings("eu-central-1", "plangate", {}, {}, {}, {"a": own | {"drift_hours": 1}, "b": own}, workspace_defaults=defaults)
    siblings = [settings.workspace(name) for name in "ab"]

    policies = {"PlanPolicyArns": entry.plan_policy(siblings, "aws"), "ApplyPolicyArns": entry.apply_policy(siblings)}
    settings.workspaces["search"] = entry.make(settings, siblings, parsed(*ROOT)[0], policies)
    assert settings.workspace("search") == {
        "engine": defaults["engine"], "policy": "strict", "pull_requests": own["pull_requests"], "starts_empty": True, **dict.fromkeys(reads, []),
        "parameters": {"PlanPolicyArns": READ_ONLY, "PlanSecretArns": "", "ApplyPolicyArns": "apply"}}


def test_a_narrower_plan_policy_stays_and_a_person_chooses_among_apply_policies():
    siblings = [{"parameters": {"PlanPolicyArns": "narrow", "ApplyPolicyArns": name}} for name in "ab"]
    assert entry.plan_policy(siblings, "aws") == "narrow"
    with pytest.raises(DeployError, match="--apply-policy"):
        entry.apply_policy(siblings)


def test_the_settings_of_an_unmerged_branch_are_refused(tmp_path):
    def commits(name, *before):
        (tmp_path / name).write_text(str(before))
        for command in (before, ("add", "."), ("commit", "-m", name)):
            subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@example.com", *command], cwd=tmp_path, check=True, capture_output=True)

    path = tmp_path / "deploy.json"
    commits("deploy.json", "init", "-b", "trunk")
    commits("main.tf", "switch", "-c", "search")
    steps.require_merged_settings(path, ["trunk"])
    commits("deploy.json", "status")
    with pytest.raises(DeployError, match="target branch"):
        steps.require_merged_settings(path, ["trunk"])
