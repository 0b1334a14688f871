"""The programs of each published release judge an update to this release: `make test-upgrade`."""

import json
import os
import subprocess

import pytest

import frozen
from auditor import Auditor
from deploy import settings
from local import deploy
from local.stack import ROOT, Stack
from mischief import configure_aws
from patience import wait_until
from runs import ACTIONS
from tests.upgrade import history
from tests.upgrade.installation import TODAY, Installation

pytestmark = pytest.mark.parametrize("old", history.SELECTED)
POLICY = {"schema": "plangate.policy.v1"}
# Release 0.3 shows the token. Release 0.2 also takes the phrase for ordinary words, and 0.1 does not know that it is secret.
COPY = '''
variable "phrase" {
  default   = "purple-window-8812"
  sensitive = true
}
resource "terraform_data" "copy" { input = "postgres://shop:${nonsensitive(var.phrase)}@db" }
resource "terraform_data" "agent" { input = { API_TOKEN = "green-ladder-4471", watches = "shop@db" } }
'''


class Story:
    def __init__(self, installation, old):
        self.installation, self.world, self.old, self.shops = installation, installation.world, old, []
        self.alice, self.bob = self.world.person("alice"), self.world.person("bob")

    def shop(self, **options):
        folder = self.installation.folder / f"repository-{len(self.shops)}" / "shop"
        self.shops.append(self.world.workspace(folder, grants=dict.fromkeys(["alice", "bob", "carol"], ACTIONS), **options))
        return self.shops[-1]

    def today(self):
        return self.installation.programs_of(TODAY)

    def applies(self, run):
        self.bob.cli("approve", run.wait("awaiting_approval").id, "--yes")
        assert run.end() == "applied", run.story()

    def reads_everything(self):
        """Returns the runs by their ids."""
        runs = {run["id"]: run for run in self.bob.cli("runs", "--limit", "100").json["runs"]}
        assert set(runs) == {event["what"]["run"] for shop in self.shops for event in shop.ledger() if event["what"]["type"] == "run-opened"}
        for run in runs:
            assert self.bob.cli("audit", run).json["verified"]
            shown = subprocess.run([deploy.binary("plangate", "dev"), "show", run], env=self.bob.environment, capture_output=True, text=True)
            assert shown.returncode == 0 and run in shown.stdout, shown
        for shop in self.shops:
            assert self.bob.cli("workspace", "get", shop.id).json["document"]["spec"] == shop.spec
        return runs

    def runs_of_every_status(self):
        expired = self.shop(spec={"plan_expiry_seconds": 60}).propose()
        shop = self.main = self.shop()
        configure_aws(shop, self.installation.mirror, "eu-west-1")
        shop.propose("--plan-only").wait("planned")
        shop.waiting().reject()
        shop.waiting().cancel()
        self.applies(shop.propose())
        shop.propose().wait("no_changes")
        shop.configure('output "broken" { value = local.missing }\n', "more.tf")
        shop.propose().wait("failed")
        shop.configure('variable "size" { default = 2 }\n', "more.tf")
        shop.edit("replicas = 2", "replicas = 3")
        self.waiting = shop.waiting()
        shop.edit("replicas = 3", "replicas = 4")
        self.queued = shop.propose().wait("queued")

        shop = self.shop()
        shop.configure(COPY, "copy.tf")
        self.projected_before = shop.waiting()
        shop.edit("@db", "@replica", "copy.tf")
        self.projected_after = shop.propose().wait("queued")
        expired.wait("expired")

        self.of_its_features = self.runs_with_features_of_0_3() if self.old >= "0.3" else []
        self.approved = self.shop().waiting()
        self.token = self.approved.lose_token()
        self.approved.approve()
        planning, applying = self.shop(), self.shop()
        planning.configure("", "hold-plan")
        applying.configure("", "hold-apply")
        self.planning, self.applying = planning.propose().wait("planning"), applying.waiting()
        self.applying.approve()
        self.applying.wait("applying")
        self.before = self.reads_everything()
        # Runs pass the other three statuses within a step.
        assert len({run["status"] for run in self.before.values()}) == 12
        self.auditor, self.export = Auditor(self.world), self.installation.folder / "export"
        self.auditor.export(self.export)
        with self.today():
            assert self.reads_everything().keys() == self.before.keys()
            if self.old == "0.1":
                assert "too old" in self.bob.cli("whoami", expect=3).out and "too old" in self.bob.cli("runs", "--waiting", expect=3).out

    def runs_with_features_of_0_3(self):
        """A run whose task waits for the approval, and a rollback."""
        ahead = self.shop(spec={"apply_ahead_minutes": 30}).waiting()
        wait_until(lambda: ahead.tasks("ahead"), "the task that waits")
        shop = self.shop()
        shop.applied()
        shop.edit("replicas = 2", "replicas = 3")
        shop.applied()
        rollback = self.world.person("carol").cli("rollback", shop.id).json["run"]["id"]
        return [ahead, shop.run(rollback).wait("awaiting_approval")]

    def update_with_runs_in_flight(self):
        assert f"prevents a downgrade to release {self.old}" in self.installation.deploy(TODAY)
        assert (self.installation.parameter("RecordFormat"), self.installation.parameter("OldestClient")) == (self.old[-1], min(self.old, "0.2"))
        # The wording of advice is no part of a record.
        before, after = ({name: {**run, "next_step": None} for name, run in runs.items()} for runs in (self.before, self.reads_everything()))
        assert after == before
        self.installation.go.touch()
        self.approved.find_token(self.token)
        self.approved.wake(self.token)
        assert (self.applying.end(), self.approved.end()) == ("applied", "applied")
        for run in (self.planning, self.waiting, self.queued, self.projected_before, *self.of_its_features):
            self.applies(run)
        run = self.projected_after
        if self.old >= "0.4":
            # Its runner confirms today's redaction.
            run.wait("awaiting_approval").cancel()
            return
        assert run.end() == "failed" and "approval-requested" not in run.happened() and "projection" not in run.record
        assert "again" in run.record["failure"]["detail"] and "image" in run.record["failure"]["detail"]

    def go_back_and_return(self):
        self.main.edit("replicas = 4", "replicas = 5")
        with self.today():
            self.applies(self.main.propose("-m", "Why"))
            masked = self.projected_after.workspace.waiting()
            shown = self.bob.cli("show", masked.id).out
            assert "purple-window" not in shown and "green-ladder" not in shown
            masked.cancel()
            self.main.edit("replicas = 5", "replicas = 6")
            waiting = self.main.waiting()
        assert frozen.of_records(self.old, self.world) == []
        if self.old == "0.1":
            # Its functions lack what today's state machine asks of them.
            assert waiting.id in self.installation.deploy(self.old, expect=1)
            waiting.cancel()
            waiting.settled()
        self.installation.deploy(self.old)
        self.reads_everything()
        self.applies(self.main.propose() if self.old == "0.1" else waiting)
        self.installation.deploy(TODAY, image=self.old)

    def raise_the_format(self):
        assert f"to 8, and prevents a downgrade to release {self.old}" in self.installation.deploy(TODAY, image=self.old)
        prefix = self.installation.parameter("CodePrefix")
        assert f"release {self.old} cannot read," in self.installation.deploy(self.old, expect=1)
        assert self.installation.parameter("CodePrefix") == prefix

    def an_old_image_is_named(self):
        self.world.document("policy", "public", {**POLICY, "public_values": ["orders"]})
        runs = [self.shop(policy="public").propose()]
        if self.old == "0.1":
            runs.append(self.shop(spec={"plan_minutes": 30}).propose())
            shop = self.shop()
            (shop.folder.parent / ".git").mkdir()
            (shop.folder.parent / "motto.txt").write_text("hello")
            shop.configure('output "motto" { value = file("${path.module}/../motto.txt") }\n', "more.tf")
            with self.today():
                runs.append(shop.propose())
        for run in runs:
            if self.old >= "0.3":
                self.applies(run)
            else:
                assert run.end() == "failed" and "too old" in run.record["failure"]["detail"], run.story()
        self.installation.deploy(TODAY)

    def old_programs_with_new_features(self):
        policy = {**POLICY, "protect": [{"types": ["*"], "on": ["any"]}], "approvals": [{"people": 2}], "public_values": ["orders"]}
        self.world.document("policy", "two", policy)
        shop = self.main
        shop.change(policy="two", plan_minutes=30, apply_minutes=45, variables={"size": "3"}, reviewer={"binding": "rules"}, shadow_review=True,
                    task_size={"cpu": 2048, "memory": 8192})
        for release in (name for name in history.SELECTED if name >= self.old):
            with self.installation.programs_of(release):
                shop.edit("sale", f"sale {release}")
                outputs, comment = self.installation.pipeline(release, shop)
                assert outputs["status"] == "awaiting_approval" and "terraform_data.banner" in comment
                # Since 0.3 a command line states its release, so OldestClient does not apply to it.
                code = 3 if self.old == "0.1" and release < "0.3" else 8
                assert "approvals-missing" in self.world.person("carol").cli("approve", outputs["run"], "--yes", expect=code).out
                self.applies(shop.run(outputs["run"]))
                assert self.world.admin.cli("policy", "get", "two").json["document"]["spec"] == policy
        shop.edit("replicas = 6", "replicas = 7")
        configure_aws(shop, self.installation.mirror, "us-east-1")
        outputs, comment = self.installation.pipeline(self.old, shop)
        # Releases that do not know the finding show its code.
        assert (" account, role or region" if self.old >= "0.3" else "provider-changed") in comment.replace("\\", ""), comment
        shop.run(outputs["run"]).reject()
        shop.change(policy="default")
        shop.edit('"banner"', '"sign"')
        shop.configure("moved {\n  from = terraform_data.banner\n  to   = terraform_data.sign\n}\n", "moved.tf")
        with self.today():
            moved = shop.propose("--replace", "terraform_data.shop").wait("awaiting_approval")
        if self.old == "0.1":
            assert self.bob.cli("approve", moved.id, "--yes", expect=3).reason == "projection-mismatch", "it cannot show a move"
        with self.installation.programs_of("0.2" if "0.2" in history.SELECTED else max(self.old, "0.2")):
            self.applies(moved)
        self.world.quiet()
        for release in (self.old, TODAY):
            with self.installation.programs_of(release):
                self.reads_everything()
                later = self.installation.folder / f"export-{release}"
                self.auditor.export(later, None if release == "0.1" else self.export)
                for export in (self.export, later):
                    self.auditor.cli("verify", export, offline=True)


def test_the_frozen_files_are_those_of_the_release(old):
    folder = ROOT / "releases" / old
    assert {str(path.relative_to(folder)): path.read_text() for path in folder.rglob("*.json")} == history.published(old)


def test_the_example_settings_of_the_release_open(old):
    example = history.checkout(old) / "deploy/example.json"
    assert settings.load(example).workspaces.keys() == json.loads(example.read_text())["workspaces"].keys()


@pytest.mark.stack
def test_an_update_in_place_keeps_runs_records_and_programs(old, tmp_path):
    with Stack.start(f"upgrade-{os.getpid()}") as stack:
        story = Story(Installation(stack, tmp_path, old), old)
        with story.installation.programs_of(old):
            story.runs_of_every_status()
            story.update_with_runs_in_flight()
            story.go_back_and_return()
            story.raise_the_format()
            story.an_old_image_is_named()
            story.old_programs_with_new_features()
        story.world.scan_for_secrets()
