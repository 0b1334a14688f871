"""Plays docs/start/pull-request-to-apply.md with git, and on the page that `make up` has in place of GitHub."""

import json
import re
import urllib.error

import pytest

from local.stack import PATIENCE, STATE, wait_for
from local.terminal_comment import without_folds
from tests.manual.browser import fetch, review_and_merge, showing
from tests.manual.examples import Examples

QUEUE = """resource "terraform_data" "queue" {
  input = { name = "orders", consumers = 2 }
}
"""
TOPIC = """resource "terraform_data" "topic" {
  input = { name = "refunds", subscribers = 2 }
}
"""


@pytest.fixture
def clone(laptop, tmp_path):
    """Alice's terminal in a clone of plangate, which has this stack."""
    alice = laptop.terminal(tmp_path / "plangate")
    (alice.folder / ".plangate").mkdir()
    (alice.folder / ".plangate/play").symlink_to(STATE / laptop.name)
    return alice


def test_a_configuration_goes_from_a_push_to_its_apply(laptop, clone, tmp_path):
    alice, bob = laptop.terminal(tmp_path / "playground"), laptop.terminal(tmp_path / "plangate")
    with Examples("pull-request") as examples:
        prepare = "make workspace NAME=orders PULL_REQUESTS=1\ngit clone .plangate/play/github/acme+infrastructure.git ../playground"
        clone.output(prepare)
        examples.given("prepare", "sh", f"{prepare}\ncd ../playground")
        alice.write({"orders/main.tf": QUEUE})
        commands = ["git switch -qc queue", "git add orders", 'git commit -qm "Add a queue for orders"', "git push -q origin queue"]
        pushed = "".join(map(alice.run, commands))
        examples.console("push", pushed)
        page = re.search(r"http://\S+", pushed)[0]
        showing(f"{page}.md", "1 to add")
        assert "<b>plangate[bot]</b>" in showing(page, "Log of the job")

        # The first apply is approved after its merge.
        review_and_merge(page)
        bob.become("bob")
        wait_for(lambda: any(run["status"] == "awaiting_approval" and "provenance" in run for run in runs(bob)), PATIENCE, "the run of the merge", 0.5)
        bob.run("plangate approve --pull-request 1", answers=[("[y/N]", "y")])
        showing(f"{page}.md", "✅ Applied")

        alice.output("git switch -q main && git pull -q && git switch -qc refunds")
        alice.write({"orders/refunds.tf": TOPIC})
        examples.given("configuration", "hcl", TOPIC)
        alice.commit("Add a topic for refunds")
        page = re.search(r"http://\S+", alice.output("git push origin refunds"))[0]
        examples.comment("planned", without_folds(showing(f"{page}.md", "1 to add")))
        reviewed, *earlier = runs(bob)

        review_and_merge(page)
        examples.comment("applied", without_folds(showing(f"{page}.md", "✅ Applied")))
    check, applied, *others = runs(bob)
    assert (check["kind"], check["derived_from"], check["status"]) == ("plan-only", applied["id"], "planned")
    assert (applied["id"], applied["plan"]["artifact"], len(others)) == (reviewed["id"], reviewed["plan"]["artifact"], len(earlier))
    assert "terraform_data.topic" in bob.output("plangate state list orders")


def runs(terminal):
    return json.loads(terminal.output("plangate --json runs --workspace orders"))["runs"]


def test_the_page_follows_further_pushes_comments_and_conflicts(laptop, tmp_path):
    alice = laptop.terminal(tmp_path / "playground")
    alice.output("make workspace NAME=notes PULL_REQUESTS=1")
    alice.output(f"git clone {STATE / laptop.name}/github/acme+infrastructure.git . && git switch --create notes")
    alice.write({"notes.txt": "one"})
    alice.commit("Take notes")
    page = re.search(r"http://\S+", alice.output("git push origin notes"))[0]
    fetch(page, action="comment", person="bob", text="/plangate help")
    showing(page, "👍")
    with pytest.raises(urllib.error.HTTPError, match="409"):
        fetch(page, action="review", person="alice")

    on_main = "git switch main && echo two >notes.txt && git add . && git commit -m Other && git push origin main"
    assert "A push applies nothing" in alice.output(on_main)
    assert page in alice.output("git switch notes && git commit --allow-empty -m Again && git push origin notes")
    showing(page, "main has changed the same file")
    with pytest.raises(urllib.error.HTTPError, match="409"):
        fetch(page, action="merge", person="alice")
    alice.output("git push origin :notes")
    assert "· closed ·" in fetch(page)
    assert "no commit in common" in alice.output("git switch --orphan foreign && git commit --allow-empty -m Foreign && git push origin foreign")
