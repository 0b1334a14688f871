"""A team of two on a new installation: alice has a terminal and administers the AWS account, and bob has only Slack and a browser."""

import json
import re
import secrets
import time

from advice import Advice
from local.slack_review import REVIEW, open_dialog
from local.stack import PATIENCE
from test_connect_repository import run_on_github

# GitHub refuses such a push, and its fake is a plain git repository.
PROTECTION = '#!/bin/sh\n[ "$1" != refs/heads/main ] || { echo "main is protected" >&2; exit 1; }\n'


class Team:
    """Keeps everything that plangate shows to anybody, with the commands that it advises."""

    def __init__(self, clone, github, slack, repository):
        self.clone, self.github, self.slack, self.repository = clone, github, slack, repository
        self.advice, self.shown = Advice(), []
        # What alice's shell has loaded.
        self.profile = ""

    def protect_main(self):
        self.repository.protected.add("main")
        hook = self.repository.git.folder / "hooks/update"
        hook.parent.mkdir(exist_ok=True)
        hook.write_text(PROTECTION)
        hook.chmod(0o755)

    def reads(self, text):
        self.shown.append(text)
        self.advice.read(text)
        return text

    # -- alice's terminal -----------------------------------------------------------------------------------------

    def types(self, command, answers=()):
        screen = self.clone.types(self.profile + command, answers)
        if command.startswith(". "):
            self.profile += f"{command}; "
        # The CLI erases a line of progress before its next output.
        return screen if command.startswith("git ") else self.reads(re.sub(r"\x1b\[\d*K", "\n", screen))

    def follows(self, pattern, answers=(), **placeholders):
        """Runs an advised command as it was printed."""
        return self.types(re.sub(r"\b[A-Z]+\b", lambda word: placeholders.get(word[0], word[0]), self.advice.take(pattern)), answers)

    def edits_settings(self, edit):
        path = self.clone.folder / "deploy.json"
        settings = json.loads(path.read_text())
        edit(settings)
        path.write_text(json.dumps(settings, indent=2))

    def runs(self, workspace):
        """The records, newest first."""
        return self.clone.plangate(f"runs --workspace {workspace}")["runs"]

    # -- GitHub ---------------------------------------------------------------------------------------------------

    def job(self, pull, fails=False):
        """Runs the installer's job for the newest commit, or for the merge."""
        subject = f"{self.repository.subject}:{'ref:refs/heads/main' if pull.merge_commit else 'pull_request'}"
        done = run_on_github(self.clone, pull, subject, self.clone.folder.parent / f"job-{secrets.token_hex(4)}")
        print(f"(the job of #{pull.number})\n{done.stdout}{done.stderr}")
        assert bool(done.returncode) == fails
        self.reads(done.stdout + done.stderr)

    def check_passes(self, pull):
        """Waits for the check `plangate`, which a protected branch requires."""
        def ended():
            found = self.github.checks(pull).get("plangate")
            return found if found and found.state == "success" and found.fields["status"] == "completed" else None

        output = self.github.server.wait(ended, f"the check of #{pull.number}", PATIENCE).fields["output"]
        print(f"(the check of #{pull.number})\n{output['title']}\n{output['summary']}")
        return self.reads(f"{output['title']}\n{output['summary']}")

    def comment(self, pull, part):
        """Waits until plangate's comment has this part."""
        try:
            self.github.server.wait(lambda: any(part in each.body for each in self.github.own_comments(pull)), f"`{part}` on #{pull.number}", PATIENCE)
        finally:
            text = "".join(each.body for each in self.github.own_comments(pull))
            print(f"(the comment on #{pull.number})\n{text}")
        # The reply to `/plangate help` lists all commands, also those that do not apply.
        return self.reads(re.sub(r"(?m)^.*`/plangate help` by .*$", "", text))

    def comments(self, pull, pattern, by="alice"):
        """Writes an advised comment, which plangate must accept."""
        comment = self.github.comment(pull, by, self.advice.take(pattern))
        reactions = self.github.server.wait(lambda: comment.reactions, f"a reaction to {comment.body}", PATIENCE)
        assert [content for _, content in reactions] == ["+1"]

    def merges(self, pull):
        """Bob reviews, and alice merges."""
        time.sleep(1)  # GitHub tells whole seconds, and a review has to be later than the plan
        self.github.review(pull, "bob")
        self.github.merge(pull, "alice")
        self.job(pull)
        self.types(f"git switch -q main && git pull -q {self.repository.git.folder} main:refs/remotes/origin/main")

    # -- Slack ----------------------------------------------------------------------------------------------------

    def card(self, part):
        """Waits for a message with buttons that has this part."""
        card, = self.slack.wait(lambda: [each for each in self.slack.messages if each.buttons and part in each.text], f"a card with `{part}`")
        print(f"(in Slack)\n{card.text}")
        self.reads(card.text)
        return card

    def review_link(self, card, person, action=REVIEW):
        """Presses *Review*, or another button that sends a link. None if the private reply has no link."""
        link = self.slack.review_link(self.clone.stacks()["plangatetrial"]["ApiUrl"], card, self.slack.user(person), action)
        print(f"(in Slack, only for {person})\n{self.reads(self.slack.told[-1][1])}")
        return link

    def approves_in_slack(self, person):
        """In the dialog of the person's newest link."""
        reply = self.slack.decide(self.clone.stacks()["plangatetrial"]["ApiUrl"], self.slack.user(person))
        print(f"(in Slack, only for {person})\n{self.reads(reply)}")

    def can_approve_in_slack(self, person):
        """Whether that dialog offers a workspace."""
        view = open_dialog(self.slack, self.clone.stacks()["plangatetrial"]["ApiUrl"], self.slack.user(person))
        return "submit" in self.slack.views.pop(view)

    def everything_shown(self):
        """With each version of each message and comment."""
        in_slack = [[message.versions for message in self.slack.messages + self.slack.private], self.slack.told]
        on_github = [request.body for request in self.github.server.requests]
        return "\n".join([*self.shown, json.dumps(in_slack), json.dumps(on_github, default=repr)])
