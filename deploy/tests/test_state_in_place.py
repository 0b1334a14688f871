"""From a team's own pipeline through side-by-side mode to an applied merge, with the installer's defaults and only advised commands. And out again."""

import hashlib
import os
import shutil
import subprocess

import pytest

import served
from clone import Clone
from local import deploy
from local.github import GitHub
from local.search import written
from local.slack import Slack
from local.stack import PATIENCE, REGION, Stack, wait_for
from team import Team
from test_connect_repository import AGREES, check_out, written_by_the_installer
from test_default_installation import PASSWORD, first_answers

pytestmark = [pytest.mark.stack, pytest.mark.skipif(not shutil.which("gpg"), reason="needs gpg")]
CONFIRMS = ("Confirm the baseline of 2 workspaces?", "y")
BUCKET, TABLE = "acme-states", "acme-locks"
NETWORK = """
variable "password" { default = "" }
resource "terraform_data" "vpc" { input = "vpc-first" }
resource "terraform_data" "database" {
  triggers_replace = sensitive(var.password)
  lifecycle { ignore_changes = all }
}
output "vpc" { value = terraform_data.vpc.output }
"""
APP = 'resource "terraform_data" "app" { input = "${data.terraform_remote_state.network.outputs.vpc}/small" }\n'


class Pipeline:
    """The team's bucket, key and lock table, and the plain engine in a checkout of its own."""

    def __init__(self, clone, folder):
        self.clone, self.folder, self.s3, self.dynamodb = clone, folder, clone.stack.client("s3"), clone.stack.client("dynamodb")
        self.key = clone.stack.client("kms").create_key()["KeyMetadata"]["Arn"]
        self.s3.create_bucket(Bucket=BUCKET, CreateBucketConfiguration={"LocationConstraint": REGION})
        self.s3.put_bucket_versioning(Bucket=BUCKET, VersioningConfiguration={"Status": "Enabled"})
        self.dynamodb.create_table(TableName=TABLE, BillingMode="PAY_PER_REQUEST", KeySchema=[{"AttributeName": "LockID", "KeyType": "HASH"}],
                                   AttributeDefinitions=[{"AttributeName": "LockID", "AttributeType": "S"}])
        reader = f'data "terraform_remote_state" "network" {{\nbackend = "s3"\nconfig = {{\n{self.location("network")}}}\n}}\n'
        self.files = {"network/main.tf": self.backend("network", f'dynamodb_table = "{TABLE}"') + NETWORK,
                      "app/main.tf": self.backend("app", "use_lockfile = true") + reader + APP}

    def location(self, name):
        return f'bucket = "{BUCKET}"\nkey = "{name}.tfstate"\nregion = "{REGION}"\nuse_path_style = true\n'

    def backend(self, name, lock):
        return f'terraform {{\n  backend "s3" {{\n{self.location(name)}encrypt = true\nkms_key_id = "{self.key}"\n{lock}\n  }}\n}}\n'

    def edit(self, name, old, new):
        self.files[f"{name}/main.tf"] = self.files[f"{name}/main.tf"].replace(old, new)
        return {f"{name}/main.tf": self.files[f"{name}/main.tf"]}

    def runs(self, name, command, **variables):
        (root := self.folder / name).mkdir(parents=True, exist_ok=True)
        (root / "main.tf").write_text(self.files[f"{name}/main.tf"])
        environment = {"PATH": os.defpath, "HOME": str(self.folder), "CHECKPOINT_DISABLE": "1", **self.clone.identities["alice"], **variables}
        engine = deploy.find_engine().path
        done = subprocess.run(f"{engine} init && {engine} {command}", shell=True, cwd=root, env=environment, capture_output=True, text=True)
        assert done.returncode == 0, done.stdout + done.stderr

    def has_no_changes(self):
        for name in ("network", "app"):
            self.runs(name, "plan -detailed-exitcode")

    def versions(self):
        found = [each for each in self.s3.list_object_versions(Bucket=BUCKET)["Versions"] if each["Key"].endswith(".tfstate")]
        objects = {(each["Key"], each["VersionId"]): self.s3.get_object(Bucket=BUCKET, Key=each["Key"], VersionId=each["VersionId"]) for each in found}
        assert {each["SSEKMSKeyId"] for each in objects.values()} == {self.key}
        return {version: hashlib.sha256(each["Body"].read()).hexdigest() for version, each in objects.items()}


@pytest.fixture
def team(tmp_path):
    with Stack.start(f"in-place-{os.getpid()}") as stack, served.serve(tmp_path / "served") as url, GitHub(tmp_path / "github") as github, Slack() as slack:
        clone = Clone(stack, tmp_path, url)
        deploy.quick_engine(stack, f"export HTTPS_PROXY={(stack.directory / 'proxy.url').read_text()}\n")
        pipeline = Pipeline(clone, tmp_path / "pipeline")
        pipeline.runs("network", "apply -auto-approve", TF_VAR_password=PASSWORD)
        pipeline.runs("app", "apply -auto-approve")

        github.remove_app()
        for login in ("alice", "bob"):
            github.account(login)
        clone.variables |= {"GITHUB_API_URL": github.api, "SLACK_API_URL": slack.api, "BROWSER": "true", "TERM": "xterm", "NO_COLOR": "1"}
        made = Team(clone, github, slack, github.create("acme/infrastructure", pipeline.files))
        made.pipeline = pipeline
        made.protect_main()
        yield made


def merge(team, branch, files):
    pull = team.github.open(team.repository, "alice", branch, files, f"Change {branch}")
    team.job(pull)
    team.comment(pull, "1 to change")
    team.merges(pull)
    return pull


def apply_merge(team, branch, files):
    """After the baseline, the review is the only decision, also for a workspace's first apply."""
    team.comment(merge(team, branch, files), "✅ Applied")
    decisions = [each["decision"]["by"] for each in team.runs(next(iter(files)).partition("/")[0]) if each["status"] == "applied"]
    assert [(each["kind"], each["person"]) for each in decisions] == [("forge", "bob")]


def test_eight_commands_lead_to_an_applied_merge_and_uninstalling_leaves_every_version(team):
    pipeline, (program, release) = team.pipeline, check_out(team.clone, team.repository)
    first_versions, commands = pipeline.versions(), [f"{program} --release {release}"]
    screen = team.types(commands[0], first_answers(team))
    assert "  network, app: no changes\n" in screen and "baseline" not in screen

    def follows(pattern, answers=()):
        commands.append(pattern)
        return team.follows(pattern, answers)

    for step in (r"\. \./", "git switch ", "git add ", "git commit ", "git push "):
        follows(step)
    setup = team.github.open_branch(team.repository, "alice", team.types("git branch --show-current").strip(), "Set up plangate")
    team.job(setup)
    team.merges(setup)

    merge(team, "second", pipeline.edit("network", "vpc-first", "vpc-second"))
    assert pipeline.versions() == first_versions
    for name in ("network", "app"):
        pipeline.runs(name, "apply -auto-approve")

    follows("plangate repo init --keep-state")
    screen = follows("plangate-install --settings", [AGREES, CONFIRMS])
    for said in ("stop the applies of your old tool", "not protected", "can read the whole state of network"):
        assert said in screen.partition(AGREES[0])[0]
    assert "Not complete" not in screen and "another account" not in screen

    assert "planning the main branch" not in team.types(program)
    assert not [each for each in team.clone.plangate("grant list")["documents"] if each["id"].startswith("installer-plans")]

    apply_merge(team, "larger", pipeline.edit("app", "/small", "/large"))
    assert len(commands) <= 8
    pipeline.has_no_changes()

    apply_merge(team, "third", pipeline.edit("network", "vpc-second", "vpc-third"))
    # The reader gets a run, and the old tool can still do its work.
    reader = wait_for(lambda: [each["id"] for each in team.runs("app") if each["status"] == "awaiting_approval"], PATIENCE, "the run of `app`")
    team.clone.plangate(f"cancel {reader[0]}")
    pipeline.runs("app", "apply -auto-approve")

    versions = pipeline.versions()
    assert len(versions) > len(first_versions) + 4 and first_versions.items() <= versions.items()
    everything = (team.everything_shown() + written_by_the_installer(team.clone)).encode()
    assert not any(form in everything for form in written(PASSWORD))

    (team.clone.stack.directory / "days-later").write_text("1")  # the archive is locked for a day
    assert "still manages" not in team.types("plangate-install uninstall --pause 0.2 --confirm plangatetrial")
    assert [each["Name"] for each in pipeline.s3.list_buckets()["Buckets"]] == [BUCKET] and team.clone.stacks() == {}
    assert pipeline.versions() == versions
    pipeline.has_no_changes()


def test_one_answer_keeps_the_states_and_the_installer_asks_about_a_missing_lock_and_state(team):
    pipeline, (program, release) = team.pipeline, check_out(team.clone, team.repository)
    (team.clone.folder / "fresh").mkdir()
    (team.clone.folder / "fresh/main.tf").write_text(pipeline.backend("fresh", "") + 'resource "terraform_data" "one" {}\n')
    region, kind, _, bots, *rest = first_answers(team)
    answers = [region, kind, ("Connect this repository", "keep"), ("take no lock", "yes"), bots, ("IAM policy for", ""), *rest, CONFIRMS]
    screen = team.types(f"{program} --release {release}", answers)

    kept = {name: team.clone.plangate(f"workspace get {name}")["document"]["spec"]["backend"] for name in ("app", "fresh", "network")}
    assert {name: each.get("no_lock", False) for name, each in kept.items()} == {"app": False, "fresh": True, "network": False}
    assert "stop the applies of your old tool" in screen and "add `use_lockfile = true`" in screen
    assert "fresh: not planned" in screen and "Not complete" not in screen
    team.follows(r"\. \./")
    assert "1 started empty" in team.follows("plangate repo adopt --empty")
    assert "--empty" not in team.types("plangate-install")
