"""The merge applies the plan that its pull request showed: with the real engine, IAM enforced and the two roles of CI jobs. The rules themselves are
tested in memory."""

import json
import pathlib
import secrets
from typing import Any

import pytest

import test_job_roles as roles
import test_pull_requests as shared
from attackers import stolen
from auditor import Auditor, sealed
from gate import Person, Run, wait_until
from local.stack import next_second
from mischief import artifact, digest_of, nothing_applied, order_key, receipt_key, task_held, untouched
from patience import moment
from pull_requests import PIPELINE, TeamRepository
from signers import Signers
from test_job_roles import BRANCH
from test_merges import resource
from test_pull_requests import APPROVER, AUTHOR, GRANTS, REVIEWER

pytestmark = pytest.mark.xdist_group("on-merge")
world, secrets_stay_where_they_belong, branch_role = shared.world, shared.secrets_stay_where_they_belong, roles.branch_role
JOB_GRANTS = GRANTS | {PIPELINE: ("read", "plan-pull-request"), BRANCH: ("read", "report-push")}
RULES = {"apply": "on-merge", "decide": True}
# Nothing is known of earlier commits, and nobody has started the workspace empty.
FIRST_FINDINGS = ["commit-unreviewed", "state-may-exist"]
WITH_PROGRAM = 'resource "terraform_data" "banner" {\n  input = "v1"\n\n  provisioner "local-exec" {\n    command = "true"\n  }\n}\n'


def repository(world: Any, forge: Any, folder: pathlib.Path, rules: dict[str, Any] = RULES) -> TeamRepository:
    """A repository after its first apply. That has a finding about the history after the merge, so an earlier approval does not count."""
    shop = TeamRepository(world, forge, f"shop-{secrets.token_hex(4)}", folder / "team", JOB_GRANTS, rules, ("test",))
    change, run = opens(shop, "first", resource("app", "v1"), is_reviewed=True)
    approves(run)
    shop.merges_and_plans_once(AUTHOR, change, role=BRANCH)
    wait_until(lambda: run.record["on_merge"].get("evaluated_at"), "the evaluation after the merge")
    assert roles.findings(run) == FIRST_FINDINGS
    world.person(APPROVER).cli("approve", run.id, "--yes")
    run.ended_well("applied")
    return shop


@pytest.fixture(scope="module")
def shop(world: Any, branch_role: None, tmp_path_factory: pytest.TempPathFactory) -> TeamRepository:
    """The tests share it, and each leaves its change applied."""
    return repository(world, world.github, tmp_path_factory.mktemp("on-merge"))


def opens(shop: TeamRepository, branch: str, files: dict[str, str], is_reviewed: bool = False) -> tuple[Any, Run]:
    """Opens a pull request, and waits until its comment shows the plan. A review from before that allows the merge, and approves nothing."""
    change = shop.forge.open(shop.repository, AUTHOR, branch, files)
    if is_reviewed:
        shop.forge.review(change, REVIEWER)
    planned, = shop.pipeline.plans(change)["workspaces"]
    assert (planned["status"], planned.get("on_merge")) == ("planned", True)
    run = shop.workspaces["test"].run(planned["run"])
    shop.comment(change, run.id, "<details")
    assert (run.status, run.record["fence"]) == ("awaiting_approval", 0)
    return change, run


def reviews(shop: TeamRepository, change: Any) -> None:
    next_second()
    shop.forge.review(change, REVIEWER)


def approves(run: Run, *options: Any) -> None:
    """Approves before the merge, which starts nothing."""
    assert run.world.person(APPROVER).cli("approve", run.id, "--yes", *options).json["awaits_merge"]
    assert (run.status, [one["decision"]["by"]["person"] for one in run.record["agreements"]]) == ("awaiting_approval", [APPROVER])
    assert run.world.keys(order_key(run, "apply")) == []
    run.workspace.no_lock_left()


def ages(run: Run) -> None:
    """Makes its plan just old enough to be checked before the apply. The sandbox has no clock to set."""
    run.edit(lambda record: record["plan"].update(received_at=moment(-11 * 60)))


def check_of(run: Run) -> Run:
    """The one plan-only run that has checked its plan."""
    opened = (run.workspace.run(event["what"]["run"]) for event in run.workspace.ledger() if event["what"]["type"] == "run-opened")
    derived = (one for one in opened if (one.record["kind"], one.record.get("derived_from")) == ("plan-only", run.id))
    check, = (one for one in derived if one.record["origin"] != "drift")
    assert check.end() == "planned", check.story()
    return check


def merges_the_reviewed_plan(shop: TeamRepository, change: Any, run: Run, approver: str) -> None:
    """Merges, and requires that the runner applies the very plan file, after one check and no further plan."""
    reviewed, runs = run.record["plan"]["artifact"], [one.id for one in shop.runs("test")]
    assert [one["run"] for one in shop.merges_and_plans_once(AUTHOR, change, role=BRANCH)] == [run.id]
    wait_until(lambda: run.record["on_merge"].get("evaluated_at") or run.record.get("ended_at"), "the evaluation after the merge")
    assert run.record.get("decision"), [event["what"] for event in run.events()]
    run.ended_well("applied")
    assert run.record["decision"]["by"]["person"] == approver
    assert json.loads(run.world.object(order_key(run)))["approved"]["artifact"] == reviewed
    assert digest_of(run.world.object(reviewed["key"], reviewed["bucket"])) == reviewed["digest"]
    # A signed apply is followed by a check for drift.
    assert [one.id for one in shop.runs("test") if one.record["origin"] != "drift"] == [*runs, check_of(run).id]
    assert len(run.tasks("plan", desired="STOPPED")) == 1


def needs_a_fresh_run(shop: TeamRepository, change: Any, run: Run, cause: str) -> None:
    """Merges, and requires that nothing is applied until a person has approved a new plan."""
    with untouched(run.workspace):
        runs = {one.id for one in shop.runs("test")}
        shop.merges_and_plans_once(AUTHOR, change, role=BRANCH)
        run.end()
        fresh, = wait_until(lambda: [one for one in shop.runs("test") if one.id not in runs and one.record["kind"] == "applicable"], "the fresh run")
        fresh.wait("awaiting_approval")
    nothing_applied(run)
    source = fresh.record["provenance"]["pull_request"]
    assert (source["reviewed"], source["outdated"]) == (run.id, cause)
    assert not fresh.record.get("agreements")
    fresh.approve(APPROVER)
    fresh.ended_well("applied")


def answers_with_the_stored_events(run: Run) -> None:
    """Requires that a client gets the bytes and digests of the audit table, whether or not it names its release."""
    assert {"reviews-recorded", "merge-proposed", "approvals-counted"} <= set(run.happened())
    stored = [text for chain, _, text in sorted(Auditor(run.world).events()) if chain == f"run/{run.id}"]
    client = Person(run.world, APPROVER)
    for client.release in ({"plangate-release": "0.8"}, {}):
        answered = client.ask("GET", f"/v1/runs/{run.id}/audit")["events"][:len(stored)]
        assert [(sealed(one["event"])[0].encode(), one["digest"]) for one in answered] == [(text, digest_of(text)) for text in stored]


def test_an_approval_before_the_merge_applies_the_plan_file_that_it_has_seen(shop: TeamRepository) -> None:
    change, run = opens(shop, "approved", resource("app", "approved"), is_reviewed=True)
    approves(run)
    merges_the_reviewed_plan(shop, change, run, APPROVER)


@pytest.mark.parametrize("service", ["github", "gitlab"])
def test_a_review_is_the_only_decision(world: Any, shop: TeamRepository, tmp_path: pathlib.Path, service: str) -> None:
    shop = shop if service == "github" else repository(world, world.gitlab, tmp_path)
    change, run = opens(shop, "reviewed", resource("logs", "reviewed"))
    reviews(shop, change)
    wait_until(lambda: run.record["on_merge"].get("reviews"), "the review in the run")
    merges_the_reviewed_plan(shop, change, run, REVIEWER)
    assert b"reviewed" in run.workspace.state()[0]
    Auditor(world).verify()
    answers_with_the_stored_events(run)


def test_a_signature_from_before_the_merge_is_enough(world: Any, tmp_path: pathlib.Path) -> None:
    shop = repository(world, world.github, tmp_path)
    key = Signers(shop.workspaces["test"], tmp_path, [REVIEWER, APPROVER]).key(APPROVER)
    change, run = opens(shop, "signed", resource("app", "signed"), is_reviewed=True)
    approves(run, "--key", key)
    merges_the_reviewed_plan(shop, change, run, APPROVER)
    assert [one["person"] for each in Auditor(world).verify()["approvals"] if each["run"] == run.id for one in each["signed_by"]] == [APPROVER]


def test_an_old_plan_that_the_cli_has_proposed_is_checked_and_then_applied(world: Any, tmp_path: pathlib.Path) -> None:
    run = world.workspace(tmp_path / "shop").waiting()
    approved = run.record["plan"]["artifact"]
    ages(run)
    with task_held(world, "plan") as post:
        with untouched(run.workspace):
            run.approve()
            post.reached()
            assert (run.status, world.keys(order_key(run))) == ("approved", []), "the apply waits for the check"
        post.open()
        run.ended_well("applied")
    assert run.record["recheck"] == check_of(run).id
    assert json.loads(world.object(order_key(run)))["approved"]["artifact"] == approved


def test_a_check_that_does_not_finish_gives_a_fresh_run_without_the_schedule(world: Any, tmp_path: pathlib.Path) -> None:
    run = world.workspace(tmp_path / "shop").waiting()
    ages(run)
    with untouched(run.workspace):
        with task_held(world, "plan") as post:
            run.approve()
            post.reached()
            run.workspace.run(run.record["recheck"]).cancel()
            post.open()
        assert run.end() == "canceled", run.story()
        fresh = run.workspace.run(run.record["renewed_as"]).wait("awaiting_approval")
    assert {event["actor"].get("function") for event in run.events() if event["what"]["type"] == "run-ended"} == {"request-approval"}
    fresh.approve()
    fresh.ended_well("applied")


def test_a_rotated_secret_gives_a_fresh_run(shop: TeamRepository) -> None:
    change, run = opens(shop, "rotated", resource("app", "rotated"))
    reviews(shop, change)
    run.workspace.renew_secret()
    needs_a_fresh_run(shop, change, run, "other-plan-file")
    assert (run.status, run.failure) == ("failed", "plan-file-mismatch")


def test_other_settings_give_a_fresh_run(shop: TeamRepository) -> None:
    change, run = opens(shop, "slower", resource("app", "slower"))
    reviews(shop, change)
    run.workspace.change(parallelism=4)
    needs_a_fresh_run(shop, change, run, "other-settings")
    assert run.status == "canceled"


def test_a_job_that_uploads_other_files_than_its_commit_gets_nothing_applied(shop: TeamRepository, monkeypatch: pytest.MonkeyPatch) -> None:
    (path, text), = resource("app", "smuggled").items()
    with monkeypatch.context() as job:
        job.setattr(shop.pipeline, "build", lambda checkout: (checkout / path).write_text(text))
        change, run = opens(shop, "other-files", resource("app", "committed"), is_reviewed=True)
    approves(run)
    needs_a_fresh_run(shop, change, run, "other-files")
    state = run.workspace.state()[0]
    assert b"committed" in state and b"smuggled" not in state


def store_plan_of(other: Run, run: Run) -> None:
    """Does what the code of the plan `other` can do with the plan role: it stores its own results as those of `run`."""
    world, exchange = run.world, run.world.outputs["ExchangeBucket"]
    s3 = stolen(world, run.workspace.outputs["PlanRoleArn"]).client("s3")
    receipt = json.loads(world.object(receipt_key(other, "plan")))
    keys = ((receipt["planned"]["artifact"], run.workspace.outputs["SealedKeyArn"]), (receipt["planned"]["document"], world.outputs["DocumentKeyArn"]),
            (receipt["log"], None))
    for stored, key in keys:
        content, stored["key"] = world.object(stored["key"], stored["bucket"]), stored["key"].replace(other.id, run.id)
        encryption = {"ServerSideEncryption": "aws:kms", "SSEKMSKeyId": key} if key else {}
        stored["version_id"] = s3.put_object(Bucket=stored["bucket"], Key=stored["key"], Body=content, IfNoneMatch="*", **encryption)["VersionId"]

    order = s3.get_object(Bucket=exchange, Key=order_key(run, "plan.json"))["Body"].read()
    receipt |= {"run": run.id, "order": digest_of(order), "bundle": json.loads(order)["bundle"]["digest"]}
    s3.put_object(Bucket=exchange, Key=receipt_key(run, "plan"), Body=json.dumps(receipt).encode(), IfNoneMatch="*")


def test_a_second_plan_that_forges_the_plan_file_of_a_run_gets_nothing_applied(world: Any, shop: TeamRepository) -> None:
    (path, text), = resource("banner", "v1").items()
    unmerged, other = opens(shop, "never-merged", {path: WITH_PROGRAM})

    with task_held(world, "plan") as post:
        change = world.github.open(shop.repository, AUTHOR, "honest", {path: text})
        run = other.workspace.run(shop.pipeline.plans(change, "--no-wait")["workspaces"][0]["run"])
        post.reached()
        store_plan_of(other, run)
        post.open()
        run.wait("awaiting_approval")
    assert world.object(*reversed(artifact(run))) == world.object(*reversed(artifact(other)))
    shop.comment(change, run.id, "<details")
    approves(run)
    reviews(shop, change)

    needs_a_fresh_run(shop, change, run, "other-plan-file")
    assert (run.status, run.failure) == ("failed", "plan-file-mismatch")
    world.github.close(unmerged, AUTHOR)
    other.ended_well("planned")
