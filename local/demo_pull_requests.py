"""The chapters of `make demo` in which a pull request is planned, approved and merged."""

import json
import secrets
import subprocess
from collections.abc import Callable
from typing import Any

import boto3

from . import forge_jobs, git_repository, recorded, shop, slack_blocks, slack_review, terminal_comment
from .console_visit import Visit
from .github_data import PullRequest
from .slack import Message
from .stack import ACCOUNT, ROOT, next_second, second_after, wait_for

SECONDS = 120
QUEUE = 'resource "terraform_data" "queue" {\n  input = { name = "orders", consumers = 2 }\n}\n'


class NotAsTold(Exception):
    """Something in the story did not happen as it is told."""


def digest(run: dict[str, Any]) -> str:
    """The digest of what people see of a run."""
    return run["projection"]["object"]["digest"]


class PullRequestChapters:
    """`story` is the demo's installation with its people. `person` makes another of them from a name, a session and a CI job."""

    def __init__(self, story: Any, person: Callable[..., Any]) -> None:
        self.story, self.person = story, person
        self.narrator, self.github, self.slack = story.narrator, story.github, story.slack
        self.jobs = {"pull request": self.pipeline_role("pipeline", "plan-pull-request"), "merge": self.pipeline_role("pipeline-main", "report-push")}

    def open_the_shop(self) -> None:
        """The first apply from a branch is approved after its merge."""
        self.repository = self.github.create(shop.REPOSITORY, {"main.tf": "", "plangate.yaml": "folders:\n  .: shop\n"}, by="alice")
        subprocess.run(["git", "clone", "--quiet", self.repository.git.folder, "shop"], cwd=self.story.folder, env=git_repository.ENVIRONMENT, check=True)
        pull = self.github.open(self.repository, "alice", "open", {"main.tf": (ROOT / "examples/shop/main.tf").read_text()}, "Open the shop")
        self.plan(pull)
        self.github.review(pull, "bob")
        self.merge(pull)
        wait_for(lambda: (run := self.story.last_run())["status"] == "awaiting_approval" and "provenance" in run, SECONDS, "the run of the merge", 0.2)
        self.story.first_run = self.story.last_run()
        self.story.bob.asks("approve", self.story.first_run["id"], "--yes", "--watch")

    def add_a_queue(self) -> None:
        self.narrator.chapter("The plan that was reviewed is applied", "Alice opens a pull request that adds a queue. plangate comments with its plan.")
        pull = self.github.open(self.repository, "alice", "queue", {"queue.tf": QUEUE}, "Add a queue for orders")
        self.plan(pull)
        self.shows(pull, "terraform_data.queue will be created")
        shown = self.story.last_run()

        self.narrator.tell("", "(bob reviews the pull request, and alice merges it)")
        next_second()
        self.github.review(pull, "bob")
        self.merge(pull)
        self.comment(pull, "✅ Applied")
        run = self.story.last_run()
        self.story.check(run["decision"]["by"].get("person") == "bob" and run["decision"]["surface"] == "pull-request", "bob's review was the only approval")
        self.story.check(run["status"] == "applied" and run["plan"]["artifact"] == shown["plan"]["artifact"],
                         "the merge applied the plan file that he reviewed")

    def change_the_banner(self) -> None:
        self.narrator.chapter("A routine change is auto-approved",
                              "Alice changes the text of a banner. Bob reviews the code before there is a plan, and she merges.")
        text = (self.story.folder / "shop" / "main.tf").read_text().replace("Summer sale", "Autumn sale")
        pull = self.github.open(self.repository, "alice", "autumn", {"main.tf": text}, "Prepare the autumn sale")
        self.github.review(pull, "bob")
        self.plan(pull)
        self.comment(pull, "Autumn sale")
        self.merge(pull)
        self.comment(pull, "✅ Applied")
        run = self.story.last_run()
        self.story.check(run["status"] == "applied" and b"Autumn sale" in self.story.state()[0] and run["decision"]["by"] == {"kind": "automatic"},
                         'the plan changes only "Summer sale" to "Autumn sale", so it was auto-approved and applied')

    def lose_the_table(self) -> tuple[dict[str, Any], str, tuple[bytes, str]]:
        self.narrator.chapter(
            "A pull request would lose a table and break a task",
            f"Its plan is a recording of the real AWS provider ({recorded.EXAMPLE}). The apply creates only a placeholder.")
        pull = self.github.open(self.repository, "alice", "ledger", {"recorded.tf": recorded.PLACEHOLDER}, "Key the ledger by entry, and let the vendor in")
        self.plan(pull)
        run, version = self.story.last_run(), self.story.state()[1]
        message = self.slack.about(run["id"], SECONDS)
        self.shows(pull, "will be lost")

        self.narrator.tell("", "A review of the pull request does not approve a critical finding, so plangate asks in Slack.")
        self.show_card(message)
        if (run["severities"]["critical"], run["on_merge"]["review_gap"]) != (2, "critical"):
            raise NotAsTold("two critical findings need more than a review")
        if self.story.first_secret in message.text:
            raise NotAsTold("the card has no secret")
        api, alice = self.story.gate.api, self.slack.user("alice")
        self.review(message, "alice")
        dialog = self.slack.views.pop(slack_review.open_dialog(self.slack, api, alice))
        self.story.check("submit" not in dialog, "alice cannot approve her own change")

        self.narrator.tell("", "Bob presses Review, reads the plan, and accepts the findings in Slack. He reviews the code, and alice merges.")
        self.review(message, "bob")
        self.slack.decide(api, self.slack.user("bob"))
        self.github.review(pull, "bob")
        self.merge(pull)
        self.comment(pull, "✅ Applied")
        self.slack.wait(lambda: "Applied" in message.text, "the result in Slack", SECONDS)
        self.show_card(message)
        record = self.story.run(run["id"])
        self.story.check(record["status"] == "applied" and record["decision"]["projection"] == digest(run)
                         and record["plan"]["artifact"] == run["plan"]["artifact"],
                         "plangate has applied exactly the plan that bob approved")
        return run, version, self.story.state()

    def pipeline_role(self, name: str, action: str) -> boto3.Session:
        """The session of a CI job, with the permissions that the installer gives it."""
        principal = {"person": name, "bot": True, "iam": [{"account": ACCOUNT, "role": name}]}
        grant = {"person": name, "workspaces": [self.story.workspace], "actions": ["read", action]}
        session = self.story.gate.person(name)
        for kind, spec in (("principal", principal), ("grant", grant)):
            document = {"kind": kind, "id": name, "namespace": "demo", "owner": "administrator", "spec": spec}
            (self.story.folder / "document.json").write_text(json.dumps(document))
            self.story.administrator.asks(kind, "put", "document.json")
        return session

    def plan(self, pull: PullRequest) -> None:
        """The CI job plans the newest commit, or uploads the merge."""
        job = forge_jobs.on_github(pull, self.story.folder / f"job-{secrets.token_hex(4)}")
        self.person("pipeline", self.jobs["merge" if pull.merge_commit else "pull request"], job).asks("repo", "plan", "--plan-once", "--interval", "0.2")

    def merge(self, pull: PullRequest) -> None:
        second_after(self.story.last_run()["proposed_at"])  # or the comment could go on to show the plan as the newest run
        self.github.merge(pull, "alice")
        self.plan(pull)
        self.story.git("pull", "--quiet")

    def comment(self, pull: PullRequest, part: str) -> str:
        """Waits until the comment of plangate on a pull request has this part."""
        def look() -> list[str]:
            return [comment.body for comment in self.github.own_comments(pull) if part in comment.body]
        try:
            text, = self.github.server.wait(look, f"`{part}` in the comment on the pull request", SECONDS)
        except AssertionError as error:
            raise NotAsTold(f"{error}\n{[comment.body for comment in self.github.own_comments(pull)]}") from None
        return text

    def shows(self, pull: PullRequest, part: str) -> None:
        """Prints that comment without its folds."""
        self.narrator.tell("", *terminal_comment.draw(f"plangate on pull request #{pull.number}", self.comment(pull, part), self.narrator.colour))

    def show_card(self, message: Message) -> None:
        self.narrator.tell(*terminal_comment.frame("Slack", slack_blocks.plain(message.blocks).strip().splitlines()))

    def review(self, message: Message, name: str) -> None:
        """Somebody presses Review, and opens the link in a browser."""
        if not (link := self.slack.review_link(self.story.gate.api, message, self.slack.user(name))):
            raise NotAsTold(f"{name} got no link: {self.slack.told[-1][1]}")
        visit = Visit(link)
        visit.press("Open the plan")
        self.story.heard(f"{name} in the console", visit.page)
