"""What lies between the merge of a pull request and the question to a person, or the end of the apply."""

import datetime
import pathlib
import statistics
import tempfile

from gate import gate_of_its_own
from local.github import GitHub
from local.stack import ACCOUNT, next_second
from patience import wait_until
from pull_requests import PIPELINE, TeamRepository

GRANTS = {"alice": ("read", "propose"), "bob": ("read", "approve"), PIPELINE: ("read", "propose")}
BRANCH = "branch-job"


def plans(merges: int) -> list[int]:
    """For each of so many merges with `propose_on_merge`, the runs of its commit."""
    counts = []
    with (tempfile.TemporaryDirectory() as folder, GitHub(pathlib.Path(folder, "github"), "git.acme.com") as github,
          gate_of_its_own("bench-merge", None, github) as world):
        github.connect(world.gate.api)
        world.document("principal", PIPELINE, {"person": PIPELINE, "bot": True, "iam": [{"account": ACCOUNT, "role": PIPELINE}]})
        rules = {"apply": "after-merge", "propose_on_merge": True, "require": []}
        for number in range(merges):
            shop = TeamRepository(world, github, f"shop{number}", pathlib.Path(folder, f"shop{number}"), GRANTS, rules, ("test",))
            change = shop.opens("alice", "cache", {"modules/queue/cache.tf": 'resource "terraform_data" "cache" {}\n'})
            shop.comment(change, "The merge makes a new plan")
            before = len(shop.runs("test"))
            shop.merges_and_plans_once("alice", change, squash=True)
            shop.comment(change, "Needs approval")
            counts.append(len(shop.runs("test")) - before)
    return counts


def seconds_to_apply(merges: int) -> tuple[float, float]:
    """The medians of reviewed merges, by their audit events: from the merge's proposal to the end of the apply, and the wait for the check in that."""
    laps = []
    with (tempfile.TemporaryDirectory() as folder, GitHub(pathlib.Path(folder, "github"), "git.acme.com") as github,
          gate_of_its_own("bench-on-merge", None, github) as world):
        github.connect(world.gate.api)
        for job in (PIPELINE, BRANCH):
            world.document("principal", job, {"person": job, "bot": True, "iam": [{"account": ACCOUNT, "role": job}]})
        grants = GRANTS | {PIPELINE: ("read", "plan-pull-request"), BRANCH: ("read", "report-push")}
        shop = TeamRepository(world, github, "shop", pathlib.Path(folder, "shop"), grants, {"apply": "on-merge", "decide": True}, ("test",))
        for number in range(merges + 1):
            files = {f"environments/test/cache{number}.tf": f'resource "terraform_data" "cache{number}" {{}}\n'}
            change = github.open(shop.repository, "alice", f"cache{number}", files)
            run = shop.workspaces["test"].run(shop.pipeline.plans(change)["workspaces"][0]["run"])
            shop.comment(change, run.id, "<details")
            next_second()
            github.review(change, "bob")
            shop.merges_and_plans_once("alice", change, role=BRANCH)
            if number == 0:  # the first apply of a workspace has a finding
                wait_until(lambda run=run: run.record["on_merge"].get("evaluated_at"), "the evaluation after the merge")
                world.person("bob").cli("approve", run.id, "--yes")
            at = {event["what"]["type"]: datetime.datetime.fromisoformat(event["at"]).timestamp() for event in run.wait("applied").events()}
            laps.append((at["run-ended"] - at["merge-proposed"], at["apply-ordered"] - at["decided"]))
    whole, check = zip(*laps[1:], strict=True)
    return statistics.median(whole), statistics.median(check)
