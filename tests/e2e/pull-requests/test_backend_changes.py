"""A team changes the locks and the location of its own backend while pull requests are open."""

import secrets

import pytest

import test_job_roles as roles
import test_on_merge as on_merge
import test_pull_requests as shared
from deploy import beside, kept_states
from gate import wait_until
from in_place import ONE, KeepingTeam
from pull_requests import TeamRepository
from test_job_roles import BRANCH
from test_pull_requests import APPROVER, AUTHOR

pytestmark = pytest.mark.xdist_group("backend-changes")
world, branch_role = shared.world, roles.branch_role
BACKEND, MAIN = "environments/test/backend.tf", "environments/test/main.tf"


class Shop(TeamRepository):
    """Its workspace keeps a backend with a lock table, and has applied a first merge. `team` has the administrator's checkout."""

    def __init__(self, world, team, folder):
        self.team, self.root, self.table = team, f"shop-{secrets.token_hex(4)}", f'dynamodb_table = "{team.table}"'
        self.backend = team.backend(self.root, self.table)
        team.write({f"{self.root}/backend.tf": self.backend, f"{self.root}/main.tf": ONE})
        team.applies(self.root)
        team.init("--keep-state")
        setting = team.kept(self.root)

        super().__init__(world, world.github, self.root, folder, on_merge.JOB_GRANTS, on_merge.RULES, ("test",), {"backend": setting, "secrets": []})
        self.workspace = self.workspaces["test"]
        world.gate.workspace(self.workspace.id, **kept_states.parameters({"backend": setting}), **beside.parameters("aws", [setting]))

        run = self.merges_for_approval("first", {BACKEND: self.backend, MAIN: ONE.replace("first", "v1")})
        world.person(APPROVER).cli("approve", run.id, "--yes")
        assert run.end() == "applied", run.story()

    def merges_for_approval(self, branch, files):
        """The review comes before the plan, so it is no approval."""
        change, run = on_merge.opens(self, branch, files, is_reviewed=True)
        self.merges_and_plans_once(AUTHOR, change, role=BRANCH)
        wait_until(lambda: run.record["on_merge"].get("evaluated_at") and run.status == "awaiting_approval", "the evaluation after the merge")
        return run

    def takes_backend(self, text):
        """The administrator's step."""
        self.team.write({f"{self.root}/backend.tf": text})
        self.team.init(self.root)
        self.workspace.change(backend=self.team.kept(self.root))


@pytest.fixture
def shop(world, branch_role, tmp_path, monkeypatch):
    return Shop(world, KeepingTeam(world, tmp_path, monkeypatch), tmp_path / "team")


def test_from_the_lock_table_to_the_lock_file_with_an_open_pull_request(shop):
    team, key, with_file = shop.team, f"{shop.root}.tfstate", shop.backend.replace(shop.table, "use_lockfile = true")
    ordinary, reviewed = on_merge.opens(shop, "ordinary", {MAIN: ONE.replace("first", "v2")})
    on_merge.reviews(shop, ordinary)
    shop.comment(ordinary, "Ready to merge")

    swap = shop.opens(AUTHOR, "swap", {BACKEND: with_file})
    shop.comment(swap, "Blocked", "plangate repo init", "lock file")
    shop.has_status(swap, test="waiting")
    assert shop.runs("test")[-1].status == "no_changes"

    shop.takes_backend(with_file)
    shop.merges_and_plans_once(AUTHOR, ordinary, role=BRANCH)
    assert reviewed.end() == "applied", reviewed.story()
    assert reviewed.record["decision"]["surface"] == "pull-request" and team.has_right_checksum(key)

    shop.pipeline.plans(swap)
    on_merge.reviews(shop, swap)
    shop.has_status(swap, test="passed")
    shop.forge.merge(swap, AUTHOR)
    shop.pipeline.plans(swap, role=BRANCH)

    # The team's own apply leaves the table's checksum stale, while the workspace still has the table.
    team.write({f"{shop.root}/main.tf": ONE.replace("first", "by hand")})
    assert team.engine(shop.root, "init -reconfigure").returncode == 0
    team.applies(shop.root)
    later = shop.merges_for_approval("later", {MAIN: ONE.replace("first", "v3")})
    shop.world.person(APPROVER).cli("approve", later.id, "--yes")
    assert later.end() == "applied", later.story()

    shop.takes_backend(with_file)
    assert "dynamodb_table" not in team.kept(shop.root)


def test_a_pull_request_is_not_ready_once_the_workspace_has_dropped_its_lock(shop):
    ordinary, _ = on_merge.opens(shop, "ordinary", {MAIN: ONE.replace("first", "v2")})
    setting = {name: value for name, value in shop.workspace.spec["backend"].items() if name != "dynamodb_table"}
    shop.workspace.change(backend=setting | {"use_lockfile": True})

    on_merge.reviews(shop, ordinary)
    shop.comment(ordinary, "Out of date", "update the branch", "lock file")
    shop.has_status(ordinary, test="waiting")


def test_a_branch_that_moves_the_state_ends_the_waiting_run_and_blocks_applies_to_the_old_one(shop):
    waiting = shop.merges_for_approval("waits", {MAIN: ONE.replace("first", "v2")})
    before = shop.team.object(f"{shop.root}.tfstate")

    move = shop.forge.open(shop.repository, AUTHOR, "move", {BACKEND: shop.backend.replace(f"{shop.root}.tfstate", "moved.tfstate")})
    shop.forge.merge(move, AUTHOR)
    shop.pipeline.plans(move, role=BRANCH, expect=3)
    assert waiting.end() == "canceled"

    # A checkout from before the move.
    shop.team.write({f"{shop.root}/main.tf": ONE.replace("first", "stale")})
    stale = shop.team.types(f"plangate --json propose {shop.root} --workspace {shop.workspace.id} --watch --interval 0.2", by="alice", expect=4)
    assert stale.json["run"]["failure"]["reason"] == "backend-changed" and shop.team.object(f"{shop.root}.tfstate") == before
