"""Counts the plans between the merge of a pull request and the question to a person."""

import pathlib
import tempfile

from gate import gate_of_its_own
from local.github import GitHub
from local.stack import ACCOUNT
from pull_requests import PIPELINE, TeamRepository

GRANTS = {"alice": ("read", "propose"), "bob": ("read", "approve"), PIPELINE: ("read", "propose")}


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
