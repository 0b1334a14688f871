"""Records the fixture of this release with its own binaries: `make record-installation`.

A small team uses a new installation in the local sandbox, and leaves runs in every state in which an upgrade can meet them.
"""

import io
import os
import pathlib
import secrets
import shutil
import socket
import time
import zipfile
from typing import Any
from unittest import mock

from auditor import Auditor
from deploy import package, receipt_keys
from deploy.account import Account
from gate import Run, Workspace, World, gate_of_its_own, wait_until
from local import stack
from local.github import GitHub
from pull_requests import PIPELINE, TeamRepository
from runs import ACTIONS
from signers import Signers
from tests.upgrade.recording import FIXTURES, Recording

# Plans and logs name the runner's directory, so the sandbox is not in the checkout.
FOLDER = pathlib.Path("/tmp/plangate-recording")
BRANCH_JOB = "pipeline-main"
PEOPLE = ("alice", "bob", "carol")


def resource(name: str) -> dict[str, str]:
    return {f"environments/test/{name}.tf": f'resource "terraform_data" "{name}" {{}}\n'}


class Story:
    # Explicit settings, none of them the default. An upgrade must keep each.
    settings: dict[str, Any] = {"plan_expiry_seconds": 7200, "plan_minutes": 30, "apply_minutes": 45, "parallelism": 3, "default_region": "none"}
    rules: dict[str, Any] = {"apply": "on-merge", "decide": True, "critical_needs_reason": False, "reserve": False, "branch": "main"}
    policy: dict[str, Any] = {"schema": "plangate.policy.v1", "protect": [{"types": ["*"], "on": ["any"]}], "approvals": [{"people": 2}]}
    actions = (*ACTIONS, "destroy", "target")
    job_grants = {PIPELINE: ("read", "plan-pull-request"), BRANCH_JOB: ("read", "report-push")}

    def __init__(self, world: World) -> None:
        self.world, self.runs, self.workspaces = world, {}, {}

    def workspace(self, name: str, spec: dict[str, Any] | None = None, **options: Any) -> Workspace:
        grants = dict.fromkeys(PEOPLE, self.actions)
        self.workspaces[name] = self.world.workspace(FOLDER / name, spec={"name": name, **(spec or {})}, grants=grants, **options)
        return self.workspaces[name]

    def approve(self, run: Run, *options: Any, expect: int = 0) -> Run:
        self.world.person("bob").cli("approve", run.wait("awaiting_approval").id, "--yes", *options, expect=expect)
        return run

    def defaults(self) -> None:
        """A workspace that omits every setting it can."""
        shop = self.workspace("defaults")
        self.runs["applied"] = self.approve(shop.propose()).ended_well("applied")
        self.runs["no changes"] = shop.propose().ended_well("no_changes")
        shop.configure('output "broken" { value = local.missing }\n', "more.tf")
        self.runs["failed"] = shop.propose().wait("failed").settled()

        shop.configure('resource "terraform_data" "more" {}\n', "more.tf")
        self.runs["planned"] = shop.propose("--plan-only").ended_well("planned")
        self.runs["withdrawn"] = shop.waiting()
        self.runs["withdrawn"].cancel()
        self.runs["withdrawn"].end()
        self.runs["rejected"] = shop.waiting()
        self.runs["rejected"].reject()
        self.runs["rejected"].end()

        shop.configure("", "more.tf")
        shop.edit("replicas = 2", "replicas = 3")
        self.runs["waiting"] = shop.waiting()
        shop.edit("replicas = 3", "replicas = 4")
        self.runs["queued"] = shop.propose(by="carol").wait("queued")

    def explicit(self, options: tuple[str, ...] = ("--target", "terraform_data.shop")) -> None:
        self.world.document("policy", "two", self.policy)
        shop = self.workspace("explicit", self.settings, policy="two")
        self.runs["partly approved"] = self.approve(shop.propose(*options), expect=8)

    def frozen(self, options: tuple[str, ...] = ("--destroy",)) -> None:
        shop = self.workspace("frozen")
        self.approve(shop.propose()).ended_well("applied")
        shop.edit("replicas = 2", "replicas = 3")
        run = self.runs["approved"] = shop.propose(*options).wait("awaiting_approval")

        # A freeze refuses approvals, so it has to come between the approval and the apply.
        token = run.lose_token()
        self.approve(run)
        self.world.admin.cli("freeze", shop.id, "--reason", "an incident")
        run.find_token(token)
        run.wake(token)
        wait_until(lambda: run.token not in (None, token), "the run to wait for the end of the freeze")
        assert run.status == "approved"

    def signed(self) -> None:
        """Signed approvals, and signed receipts."""
        shop = self.workspace("signed", template={"SignReceipts": "ENABLED"})
        clients = {service: self.world.stack.client(service) for service in ("kms", "ssm")}
        receipt_keys.store(Account(None, 0, clients), shop.id, shop.outputs)
        signers = Signers(shop, FOLDER, ["alice", "bob"])
        self.runs["signed"] = self.approve(shop.propose(), "--key", signers.key("bob")).wait("applied").settled()

    def repository(self, name: str, rules: dict[str, Any], **settings: Any) -> TeamRepository:
        grants = dict.fromkeys(PEOPLE, ACTIONS) | self.job_grants
        team = TeamRepository(self.world, self.world.github, name, FOLDER / name, grants, rules, ("test",), settings)
        self.workspaces[name] = team.workspaces["test"]
        return team

    def connect_jobs(self) -> None:
        self.world.github.connect(self.world.gate.api)
        self.world.github.lift_limits()
        for job in self.job_grants:
            self.world.document("principal", job, {"person": job, "bot": True, "iam": [{"account": stack.ACCOUNT, "role": job}]})

    def pull_requests(self, **settings: Any) -> None:
        """One that is merged and applied, and one that is open."""
        team = self.repository("pulls", {"apply": "after-merge"}, **settings)
        merged = team.opens("alice", "first", resource("first"))
        team.forge.review(merged, "bob")
        team.comment(merged)
        team.forge.merge(merged, "alice")
        team.pipeline.plans(merged, role=list(self.job_grants)[-1])
        team.comment(merged, "/plangate apply")
        team.forge.comment(merged, "alice", "/plangate apply")

        run = wait_until(lambda: next((run for run in team.runs("test") if run.record["kind"] == "applicable"), None), "the apply of the merge")
        self.runs["merged"] = self.approve(run).wait("applied").settled()
        team.comment(team.opens("alice", "second", resource("second")))

    def on_merge(self) -> None:
        """A reviewed pull request whose plan waits for the merge."""
        team = self.repository("merges", self.rules)
        change = team.opens("alice", "first", resource("first"))
        run = self.runs["awaits merge"] = team.newest("test", 1).wait("awaiting_approval")
        team.comment(change, run.id, "<details")
        stack.second_after(time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime()))  # an earlier review does not count
        team.forge.review(change, "bob")
        self.approve(run)

    def begin_expiry(self) -> None:
        self.runs["expired"] = self.workspace("brief", {"plan_expiry_seconds": 60}).propose()

    def audit(self, has_evidence: bool = True) -> None:
        self.runs["expired"].wait("expired").settled()
        self.world.quiet()
        auditor = Auditor(self.world)
        auditor.archived()
        auditor.call("Witness")
        (FOLDER / "audit").mkdir()
        auditor.export(FOLDER / "audit/export")
        if has_evidence:
            auditor.cli("evidence", FOLDER / "audit/evidence", "--sample", 25, "--seed", secrets.token_hex(4))

    def save(self, release: str) -> None:
        # It still waits in the recording, and its minute has passed in every test.
        self.runs["overdue"] = self.workspaces["brief"].waiting()
        self.world.quiet()
        Auditor(self.world).archived()

        buckets = [self.world.outputs["ExchangeBucket"], self.world.outputs["ArchiveBucket"], *(shop.bucket for shop in self.workspaces.values())]
        runs, workspaces = ({name: each.id for name, each in named.items()} for named in (self.runs, self.workspaces))
        recording = Recording.from_stack(self.world.stack, runs, workspaces, buckets, FOLDER / "audit")
        assert self.runs["overdue"].status == "awaiting_approval", "the installation has changed while it was read"
        refuse_names_of_this_machine(recording)
        recording.save(release)


def refuse_names_of_this_machine(recording: Recording) -> None:
    files = recording.all_files()
    for name, content in list(files.items()):
        if zipfile.is_zipfile(io.BytesIO(content)):  # a plan file
            with zipfile.ZipFile(io.BytesIO(content)) as plan:
                files |= {f"{name}/{member}": plan.read(member) for member in plan.namelist()}
    names = [f"{stack.ROOT}/", f"{pathlib.Path.home()}/", f"@{socket.gethostname()}"]
    found = [(file, name) for file, content in files.items() for name in names if name.encode() in content]
    assert not found, f"the recording names this machine: {found}"


def main() -> None:
    release = ".".join(package.version().split(".")[:2])
    shutil.rmtree(FOLDER, ignore_errors=True)
    os.makedirs(FOLDER)
    with (mock.patch.object(stack, "STATE", FOLDER / "sandbox"), GitHub(FOLDER / "github") as github,
          gate_of_its_own("recording", github=github) as world):
        story = Story(world)
        for chapter in (story.begin_expiry, story.defaults, story.explicit, story.frozen, story.signed, story.connect_jobs, story.pull_requests,
                        story.on_merge, story.audit):
            chapter()
        story.save(release)
    shutil.copytree(stack.ROOT / "docs/schemas/examples", FIXTURES / release / "examples", dirs_exist_ok=True)
    shutil.rmtree(FOLDER)


if __name__ == "__main__":
    main()
