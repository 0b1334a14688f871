"""The stand-in for GitLab: what it takes, what it refuses, and what it sends, as GitLab documents it."""

import json

import pytest

from local.gitlab import GitLab
from local.tests.forge_calls import Listener, ask

HERE = "/projects/acme%2Fplatform%2Fshop"


@pytest.fixture
def gitlab(tmp_path):
    with GitLab(tmp_path) as gitlab:
        gitlab.shop = gitlab.create("acme/platform/shop", {"main.tf": "one"})
        yield gitlab


@pytest.fixture
def change(gitlab):
    """A merge request."""
    return gitlab.open(gitlab.shop, "alice", "bigger", {"main.tf": "two"})


def call(gitlab, method, path, body=None, token=None):
    """The answer to a request, as (status, value)."""
    return ask(method, f"{gitlab.url}/api/v4{HERE}{path}", body, {"Authorization": f"Bearer {token or gitlab.token}"})[:2]


def test_a_request_needs_the_token_and_what_is_there(gitlab, change):
    assert call(gitlab, "GET", "/merge_requests/1", token="glpat-other") == (401, {"message": "401 Unauthorized"})
    assert call(gitlab, "GET", "/merge_requests/2")[0] == 404
    assert call(gitlab, "GET", "/merge_requests/1")[1]["sha"] == change.head
    assert call(gitlab, "GET", "/repository/files/main.tf/raw?ref=main") == (200, b"one")
    assert call(gitlab, "GET", "/repository/files/other.tf/raw?ref=main")[0] == 404


def test_a_merge_request_from_its_first_commit_to_its_merge(gitlab, change):
    def facts(query=""):
        return call(gitlab, "GET", f"/merge_requests/1{query}")[1]
    assert (facts()["state"], facts()["author"]["id"], facts()["merge_commit_sha"]) == ("opened", gitlab.account("alice").id, None)
    gitlab.push(gitlab.shop, "bob", {"other.tf": "three"})
    assert facts("?include_diverged_commits_count=true")["diverged_commits_count"] == 1 and "diverged_commits_count" not in facts()
    gitlab.review(change, "bob")
    gitlab.review(change, "carol", "CHANGES_REQUESTED")
    approvals = call(gitlab, "GET", "/merge_requests/1/approvals")[1]["approved_by"]
    assert [each["user"]["username"] for each in approvals] == ["bob"] and approvals[0]["approved_at"]
    assert {each["user"]["username"]: each["state"] for each in call(gitlab, "GET", "/merge_requests/1/reviewers")[1]} == {
        "bob": "approved", "carol": "requested_changes"}
    first, second = change.head, gitlab.push(gitlab.shop, "alice", {"main.tf": "four"}, "bigger")
    assert [each["head_commit_sha"] for each in call(gitlab, "GET", "/merge_requests/1/versions")[1]] == [second, first]
    merge = gitlab.merge(change, "bob")
    assert (facts()["state"], facts()["merge_commit_sha"], facts()["merge_user"]["username"]) == ("merged", merge, "bob")
    assert call(gitlab, "GET", f"/repository/commits/{merge}")[1]["parent_ids"][1] == second


def test_reads_of_a_note_are_one_write_behind_on_request(gitlab, change):
    def reads():
        """The texts in the list, and the time of the last edit."""
        body = {"query": "query($note: NoteID!) { note(id: $note) { lastEditedAt } }", "variables": {"note": f"gid://gitlab/Note/{created['id']}"}}
        note = ask("POST", f"{gitlab.url}/api/graphql", body, {"Authorization": f"Bearer {gitlab.token}"})[1]["data"]["note"]
        return [each["body"] for each in call(gitlab, "GET", "/merge_requests/1/notes")[1]], note and note["lastEditedAt"]

    with gitlab.late_reads.on():
        created = call(gitlab, "POST", "/merge_requests/1/notes", {"body": "one"})[1]
        assert [reads(), reads()] == [([], None), (["one"], created["updated_at"])]
        edited = call(gitlab, "PUT", f"/merge_requests/1/notes/{created['id']}", {"body": "two"})[1]
        assert edited["updated_at"] > created["updated_at"]
        assert [reads(), reads()] == [(["one"], created["updated_at"]), (["two"], edited["updated_at"])]
    gitlab.edit(change, "bob", change.notes[0], "three")
    assert reads()[0] == ["three"]


def test_a_merge_request_from_a_fork_has_another_source(gitlab):
    gitlab.open(gitlab.shop, "eve", "worse", {"main.tf": "x"}, fork="eve/shop")
    facts = call(gitlab, "GET", "/merge_requests/1")[1]
    assert facts["source_project_id"] != facts["target_project_id"] == gitlab.shop.id


# -- notes ---------------------------------------------------------------------------------------------------------


def test_a_note_has_at_most_a_million_characters_and_belongs_to_its_author(gitlab, change):
    status, note = call(gitlab, "POST", "/merge_requests/1/notes", {"body": "ü" * 1_000_000})
    assert status == 201
    assert call(gitlab, "POST", "/merge_requests/1/notes", {"body": "x" * 1_000_001})[0] == 400
    assert call(gitlab, "PUT", f"/merge_requests/1/notes/{note['id']}", {"body": " "})[0] == 400
    assert call(gitlab, "PUT", f"/merge_requests/1/notes/{note['id']}", {"body": "shorter"})[1]["body"] == "shorter"
    other = gitlab.comment(change, "bob", "hello")
    assert call(gitlab, "PUT", f"/merge_requests/1/notes/{other.id}", {"body": "x"})[0] == 403
    assert call(gitlab, "PUT", "/merge_requests/1/notes/1", {"body": "x"})[0] == 404


def test_notes_come_in_pages_and_the_newest_first(gitlab, change):
    for number in range(130):
        gitlab.comment(change, "bob", str(number))
    def bodies(query):
        return [each["body"] for each in call(gitlab, "GET", f"/merge_requests/1/notes?{query}")[1]]
    assert bodies("") == [str(number) for number in range(129, 109, -1)]
    assert bodies("per_page=1000&page=2&sort=asc") == [str(number) for number in range(100, 130)]


def test_a_reaction_is_given_once(gitlab, change):
    note = gitlab.comment(change, "bob", "/plangate plan")
    path = f"/merge_requests/1/notes/{note.id}/award_emoji"
    assert [call(gitlab, "POST", path, {"name": "thumbsup"})[0] for _ in range(2)] == [201, 404]


# -- statuses ------------------------------------------------------------------------------------------------------


def test_a_status_follows_the_order_that_gitlab_allows(gitlab, change):
    path = f"/statuses/{change.head}"
    def put(state, **more):
        return call(gitlab, "POST", path, {"name": "plangate", "state": state, **more})
    answers = [put(state) for state in ("pending", "running", "success", "running")]
    assert [status for status, _ in answers] == [201] * 4
    first, second, third, next_one = (answer["id"] for _, answer in answers)
    assert first == second == third != next_one, "after its end, a status begins anew"
    assert put("running")[0] == 400 and put("pending")[0] == 400
    assert [each["status"] for each in call(gitlab, "GET", f"/repository/commits/{change.head}/statuses")[1]] == ["running"]
    assert put("passed")[0] == 400 and put("success", description="d" * 256)[0] == 400
    gitlab.report(change, "tests", "success")
    assert call(gitlab, "POST", path, {"name": "tests", "state": "failed"})[0] == 400, "the name of a job"
    assert call(gitlab, "POST", f"/statuses/{'0' * 40}", {"state": "success"})[0] == 404


# -- webhooks ------------------------------------------------------------------------------------------------------


def test_what_happens_is_sent_with_the_secret_token(gitlab):
    with Listener() as listener:
        gitlab.connect(listener.address)
        change = gitlab.open(gitlab.shop, "alice", "bigger", {"main.tf": "two"})
        gitlab.comment(change, "bob", "/plangate apply")
        gitlab.report(change, "tests", "success")
        gitlab.merge(change, "bob")
        gitlab.webhooks.settle()
        assert [headers["X-Gitlab-Event"] for _, headers, _ in listener.heard] == ["Merge Request Hook", "Note Hook", "Pipeline Hook", "Merge Request Hook"]
        assert {(path, headers["X-Gitlab-Token"]) for path, headers, _ in listener.heard} == {("/gitlab/events", gitlab.secret)}
        note = json.loads(listener.heard[1][2])
        assert (note["object_attributes"]["noteable_type"], note["merge_request"]["iid"]) == ("MergeRequest", 1)
