"""GitHub's descriptions and Slack's SDK accept all that the stand-ins can say, and object to what is wrong."""

import hashlib
import json
import os
import subprocess
import sys
import tarfile

import pytest

from local import tools, traffic
from local.github import GitHub
from local.github_api import GRANTED
from local.stack import ROOT
from local.tests.forge_calls import ask
from local.traffic import GitHubCall, GitHubWebhook, SlackCall
from tests.judges import objections

HERE = "/repos/acme/shop"
DECISION = 'query($number: Int!) { repository(owner: "acme", name: "shop") { pullRequest(number: $number) { reviewDecision } } }'
TEXT = {"type": "plain_text", "text": "x"}


@pytest.fixture
def github(tmp_path):
    with GitHub(tmp_path) as github:
        github.shop = github.create("acme/shop", {"main.tf": "one", "modules/queue/main.tf": "two"})
        github.pull = github.open(github.shop, "alice", "bigger", {"main.tf": "three"})
        yield github


@pytest.fixture
def heard(monkeypatch):
    messages = []
    monkeypatch.setattr(traffic, "observers", [*traffic.observers, messages.append])
    return messages


def test_the_answers_and_webhooks_that_no_other_quick_test_causes_are_as_described(github, heard):
    pull, shop, token = github.pull, github.shop, github.token(github.plangate, GRANTED)
    github.push(shop, "bob", {"other.tf": "four"}, "release")
    github.retarget(pull, "alice", "release")
    github.push(shop, "alice", {"main.tf": "five"}, "bigger")
    for rebase in (False, True):
        github.push(shop, "bob", {"other.tf": f"rebase: {rebase}"}, "release")
        github.update_branch(pull, "bob", rebase)
    github.report(pull, "tests", "success")
    github.enqueue(pull, "bob")
    shop.statuses.append((pull.head, "scan", "success"))
    team = {"file_patterns": ["*"], "minimum_approvals": 1, "reviewer": {"id": 7, "type": "Team"}}
    switches = ("dismiss_stale_reviews_on_push", "require_code_owner_review", "require_last_push_approval", "required_review_thread_resolution")
    parameters = {**dict.fromkeys(switches, False), "required_approving_review_count": 1, "required_reviewers": [team]}
    shop.rules.append({"type": "pull_request", "parameters": parameters})
    headers = {"Authorization": f"Bearer {token}", "User-Agent": "test"}
    for path in ("", "/pulls/1/commits", "/activity?ref=refs/heads/bigger", "/rules/branches/main", f"/actions/runs?head_sha={pull.head}",
                 "/contents/modules/queue", "/git/matching-refs/heads/gh-readonly-queue/release/pr-1-", "/git/ref/heads/main", f"/commits/{pull.head}/status",
                 f"/git/trees/{pull.head}"):
        status, answer, _ = ask("GET", f"{github.api}{HERE}{path}", None, headers)
        assert status == 200 and answer, path
    comment = github.comment(pull, "bob", "/plangate plan")
    assert ask("POST", f"{github.api}{HERE}/issues/comments/{comment.id}/reactions", {"content": "+1"}, headers)[0] == 201
    github.close(pull, "alice")
    assert len(heard) > 15 and [each for message in heard for each in objections(message)] == []


@pytest.mark.parametrize(("method", "path", "query", "body", "objection"), [
    ("GET", "/pulls/1/approvals", {}, None, "no such operation"),
    ("DELETE", "/pulls/1", {}, None, "no such operation"),
    ("GET", "/pulls/1/reviews", {"size": "100"}, None, "no parameter `size`"),
    ("GET", "/activity", {"direction": "down"}, None, "`direction`"),
    ("POST", "/issues/1/comments", {}, {"text": "x"}, '"body" is a required property'),
    ("POST", "/issues/1/comments", {}, {"body": "x", "silent": True}, "/silent: no such field"),
    ("POST", "/check-runs", {}, {"name": "x", "head_sha": "a", "conclusion": "passed"}, "/conclusion")])
def test_a_wrong_request_is_refused(method, path, query, body, objection):
    assert objection in "\n".join(objections(GitHubCall(method, f"{HERE}{path}", query, body, 503, b"{}")))


def test_a_wrong_answer_or_webhook_is_refused(github):
    def of_both(pull):
        body = {"action": "opened", "number": 1, "pull_request": pull, "repository": github.shop.json, "sender": github.account("alice").json}
        messages = (GitHubCall("GET", f"{HERE}/pulls/1", {}, None, 200, json.dumps(pull).encode()),
                    GitHubWebhook(github.sign("pull_request", b""), json.dumps(body).encode()))
        return [bool(objections(each)) for each in messages]

    right = github.pull.json
    assert of_both(right) == [False, False]
    without = {name: value for name, value in right.items() if name != "merged"}
    for wrong in (without, {**right, "state": "merged"}, {**right, "created_at": "today"}, {**right, "head": {**right["head"], "branch": "bigger"}}):
        assert of_both(wrong) == [True, True]


@pytest.mark.parametrize(("query", "number", "told", "is_wrong"), [
    (DECISION, 1, {"reviewDecision": "APPROVED"}, False), (DECISION.replace("reviewDecision", "decision"), 1, {"decision": None}, True),
    (DECISION, "1", {"reviewDecision": None}, True), (DECISION, 1, {"reviewDecision": "MISSING"}, True), (DECISION, 1, {}, True)])
def test_graphql_is_held_against_the_schema(query, number, told, is_wrong):
    answer = json.dumps({"data": {"repository": {"pullRequest": told}}}).encode()
    assert bool(objections(GitHubCall("POST", "/graphql", {}, {"query": query, "variables": {"number": number}}, 200, answer))) == is_wrong


def rich(part):
    return {"type": "rich_text", "elements": [{"type": "rich_text_section", "elements": [part]}]}


@pytest.mark.parametrize(("block", "is_wrong"), [
    ({"type": "section", "fields": [TEXT] * 10}, False), ({"type": "section", "fields": [TEXT] * 11}, True), ({"type": "paragraph", "text": TEXT}, True),
    ({"type": "header", "text": {**TEXT, "text": "x" * 151}}, True), ({"type": "section", "text": TEXT, "folded": False}, True),
    ({"type": "actions", "elements": [{"type": "button", "action_id": "a", "text": TEXT, "style": "green"}]}, True),
    (rich({"type": "text", "text": "x"}), False), (rich({"type": "link", "text": "x"}), True), (rich({"type": "time", "timestamp": 1}), True)])
def test_blocks_are_held_against_the_sdk(block, is_wrong):
    assert bool(objections(SlackCall("chat.postMessage", {"channel": "C1", "blocks": [block]}))) == is_wrong
    assert bool(objections(SlackCall("views.open", {"trigger_id": "1", "view": {"type": "modal", "title": TEXT, "blocks": [block]}}))) == is_wrong


@pytest.mark.parametrize(("method", "arguments"), [
    ("chat.post", {}), ("chat.update", {"channel": "C1"}), ("chat.postMessage", {"channel": "C1", "thread": "1"}),
    ("views.open", {"trigger_id": "1", "view": {"type": "modal", "title": {**TEXT, "text": "x" * 25}, "blocks": [{"type": "divider"}]}})])
def test_a_wrong_call_of_slack_is_refused(method, arguments):
    assert objections(SlackCall(method, arguments))


def test_a_test_that_causes_a_wrong_message_fails(tmp_path):
    (tmp_path / "test_wrong.py").write_text("""from local.slack import CHANNEL, Slack

def test_it():
    with Slack() as slack:
        assert b'"ok": true' in slack.serve("chat.postMessage", f"Bearer {slack.token}", f"channel={CHANNEL}&text=x&colour=red".encode())[2]
""")
    command = [sys.executable, "-m", "pytest", "-c", "pyproject.toml", "-p", "no:cacheprovider", tmp_path]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert done.returncode == 1 and "chat.postMessage: no argument `colour`" in done.stdout, done


def test_the_descriptions_are_installed_without_npm_and_only_with_their_digest(tmp_path, monkeypatch):
    archive = tmp_path / "@octokit/openapi/-/openapi-1.0.0.tgz"
    archive.parent.mkdir(parents=True)
    (tmp_path / "api.json").write_text("{}")
    with tarfile.open(archive, "w:gz") as file:
        file.add(tmp_path / "api.json", "package/api.json")
    monkeypatch.setenv("PATH", os.devnull)
    monkeypatch.setattr(tools, "NPM", tmp_path.as_uri())
    monkeypatch.setattr(tools, "DESCRIPTIONS", tmp_path / "tools/github")
    monkeypatch.setattr(tools, "OCTOKIT", {"openapi": ("1.0.0", "0" * 64, "api.json")})
    with pytest.raises(tools.ToolError, match="is pinned"):
        tools.install_descriptions()
    assert not tools.DESCRIPTIONS.exists()
    tools.OCTOKIT["openapi"] = ("1.0.0", hashlib.sha256(archive.read_bytes()).hexdigest(), "api.json")
    sarif = tmp_path / "@microsoft/jest-sarif/-/jest-sarif-1.0.0.tgz"
    sarif.parent.mkdir(parents=True)
    sarif.symlink_to(archive)
    monkeypatch.setattr(tools, "SARIF", tools.OCTOKIT["openapi"])
    tools.install_descriptions()
    archive.unlink()
    tools.install_descriptions()
    assert (tools.DESCRIPTIONS / "openapi.json").read_text() == "{}"
