"""The stand-in for GitHub: what it takes, what it refuses, and what it sends, as GitHub documents it."""

import base64
import hashlib
import hmac
import json
import time

import pytest
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import padding, rsa

from local.forge_jobs import on_github
from local.forge_server import Refused
from local.github import GitHub, NotAllowed
from local.github_api import GRANTED, check_fields
from local.github_data import now
from local.tests.forge_calls import Listener, ask

OF_A_CHECK = {"name": "plangate", "status": "completed", "conclusion": "success"}
BUTTON = {"label": "Apply", "description": "Apply it", "identifier": "apply"}
HERE = "/repos/acme/shop"
LONG_AGO = "2020-01-01T00:00:00Z"
LAST_EDIT = ("query($id: ID!) { node(id: $id) { ... on IssueComment "
             "{ lastEditedAt isMinimized author { __typename login } editor { __typename login } } } }")
REVIEW_CONTEXT = """query($owner: String!, $name: String!, $number: Int!) { repository(owner: $owner, name: $name) { pullRequest(number: $number) {
    reviewDecision timelineItems(first: 100, itemTypes: [BASE_REF_CHANGED_EVENT]) { nodes { __typename } } %s } } }"""
FORCE_PUSHES = "forcePushes: timelineItems(last: 1, itemTypes: [HEAD_REF_FORCE_PUSHED_EVENT]) { nodes { ... on HeadRefForcePushedEvent { createdAt } } }"


@pytest.fixture
def github(tmp_path):
    with GitHub(tmp_path) as github:
        github.shop = github.create("acme/shop", {"main.tf": "one", "modules/queue/main.tf": "two"})
        yield github


def call(github, method, path, body=None, token=None, **headers):
    """The answer to a request, as (status, value, headers)."""
    token = token or github.token(github.plangate, GRANTED)
    return ask(method, f"{github.api}{path}", body, {"Authorization": f"Bearer {token}", "User-Agent": "test", **headers})


def jwt(github, key=None, **claims):
    """A JWT as an App makes it."""
    def part(value):
        return base64.urlsafe_b64encode(value).rstrip(b"=").decode()
    seconds = int(time.time())
    told = {"iat": seconds - 60, "exp": seconds + 540, "iss": str(github.app), **claims}
    text = f"{part(json.dumps({'alg': 'RS256', 'typ': 'JWT'}).encode())}.{part(json.dumps(told).encode())}"
    key = key or serialization.load_pem_private_key(github.private_key.encode(), None)
    return f"{text}.{part(key.sign(text.encode(), padding.PKCS1v15(), hashes.SHA256()))}"


@pytest.fixture
def listener(github):
    with Listener() as listener:
        github.connect(listener.address)
        yield listener


def events(github, listener):
    """The events that have been sent so far, once all of them have arrived."""
    github.webhooks.settle()
    return [(headers["X-GitHub-Event"], json.loads(body)["action"]) for _, headers, body in listener.heard]


# -- the App and its tokens ----------------------------------------------------------------------------------------


def test_an_app_gets_a_token_that_has_no_more_rights_than_asked_for(github):
    _, installation, _ = call(github, "GET", f"{HERE}/installation", token=jwt(github))
    path = f"/app/installations/{installation['id']}/access_tokens"
    wanted = {"repositories": ["shop"], "permissions": {"contents": "read"}}
    status, answer, _ = call(github, "POST", path, wanted, jwt(github))
    assert status == 201 and answer["expires_at"].endswith("Z")
    assert call(github, "GET", f"{HERE}/contents/main.tf", token=answer["token"])[0] == 200
    assert call(github, "POST", f"{HERE}/check-runs", {**OF_A_CHECK, "head_sha": "main"}, answer["token"])[:2] == (
        403, {"message": "Resource not accessible by integration", "documentation_url": "https://docs.github.com/rest"})
    for body in ({"permissions": {"contents": "write"}}, {"permissions": {"issues": "write"}}, {"repositories": ["other"]}):
        assert call(github, "POST", path, body, jwt(github))[0] == 422
    github.tokens[answer["token"]].ends = time.time() - 1
    assert call(github, "GET", f"{HERE}/contents/main.tf", token=answer["token"])[0] == 401


def test_a_jwt_that_github_refuses_is_refused(github):
    assert call(github, "GET", f"{HERE}/installation", token=jwt(github))[0] == 200
    # The times count from here: a test can begin long after pytest has read this file.
    seconds = int(time.time())
    for claims in ({"iss": "1"}, {"exp": seconds - 1}, {"exp": seconds + 3600}, {"iat": seconds + 300}, {"exp": "soon"}):
        assert call(github, "GET", f"{HERE}/installation", token=jwt(github, **claims))[0] == 401, claims


def test_a_jwt_by_another_key_is_refused(github):
    assert call(github, "GET", f"{HERE}/installation", token=jwt(github, rsa.generate_private_key(65537, 2048)))[0] == 401


def test_a_request_needs_an_agent_and_a_version_that_exists(github):
    assert call(github, "GET", f"{HERE}/contents/main.tf", **{"User-Agent": ""})[0] == 403
    assert call(github, "GET", f"{HERE}/contents/main.tf", **{"X-GitHub-Api-Version": "2020-01-01"})[0] == 400
    assert call(github, "GET", "/repos/acme/other/contents/main.tf")[0] == 404


def test_a_renamed_repository_is_found_under_its_old_name(github):
    github.rename(github.shop, "store")
    assert call(github, "GET", f"{HERE}/contents/main.tf")[1]["path"] == "main.tf"
    assert call(github, "GET", "/repos/acme/store/contents/main.tf")[0] == 200


# -- limits --------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("fields", [
    {"actions": [BUTTON] * 3}, {"actions": [{"label": "l" * 20, "description": "d" * 40, "identifier": "i" * 20}]},
    {"output": {"title": "t", "summary": "s" * 65_535, "text": "t" * 65_535}}, {"status": "in_progress", "conclusion": None}, {"details_url": "https://x.example"}])
def test_a_check_run_that_github_takes_is_taken(fields):
    check_fields({**OF_A_CHECK, **fields})


@pytest.mark.parametrize("fields", [
    {"actions": [BUTTON] * 4}, {"actions": [{**BUTTON, "label": "l" * 21}]}, {"actions": [{**BUTTON, "description": "d" * 41}]},
    {"actions": [{**BUTTON, "identifier": "i" * 21}]}, {"actions": [{"label": "Apply"}]}, {"output": {"title": "t", "summary": "s" * 65_536}},
    {"output": {"title": "t"}}, {"conclusion": "stale"}, {"conclusion": None}, {"status": "waiting", "conclusion": None}, {"details_url": "x"},
    {"color": "red"}])
def test_a_check_run_that_github_refuses_is_refused(fields):
    with pytest.raises(Refused):
        check_fields({**OF_A_CHECK, **fields})


def test_a_comment_has_at_most_65536_characters(github):
    github.open(github.shop, "alice", "bigger", {"main.tf": "three"})
    path = f"{HERE}/issues/1/comments"
    status, comment, _ = call(github, "POST", path, {"body": "ü" * 65_536})
    assert status == 201
    assert call(github, "POST", path, {"body": "x" * 65_537})[0] == 422
    assert call(github, "PATCH", f"{HERE}/issues/comments/{comment['id']}", {"body": " "})[0] == 422
    assert call(github, "PATCH", f"{HERE}/issues/comments/{comment['id'] + 1}", {"body": "x"})[0] == 404


def test_who_creates_too_much_is_told_when_to_go_on(github):
    github.open(github.shop, "alice", "bigger", {"main.tf": "three"})
    token, path = github.token(github.plangate, GRANTED), f"{HERE}/issues/1/comments"
    answers = [call(github, "POST", path, {"body": "x"}, token) for _ in range(81)]
    assert [status for status, *_ in answers] == [201] * 80 + [403]
    assert answers[-1][2]["Retry-After"] == "60" and answers[0][2]["X-RateLimit-Remaining"]
    assert call(github, "GET", path, token=token)[0] == 200


def test_lists_have_pages(github):
    pull = github.open(github.shop, "alice", "bigger", {"main.tf": "three"})
    for number in range(130):
        github.comment(pull, "bob", str(number))
    def bodies(query):
        return [each["body"] for each in call(github, "GET", f"{HERE}/issues/1/comments?{query}")[1]]
    assert len(bodies("")) == 30 and len(bodies("per_page=1000")) == 100
    assert bodies("per_page=100&page=2") == [str(number) for number in range(100, 130)]
    assert bodies("since=2099-01-01T00:00:00Z") == []
    assert 'page=2>; rel="next"' in call(github, "GET", f"{HERE}/issues/1/comments")[2]["Link"]
    assert call(github, "GET", f"{HERE}/issues/1/comments?per_page=100&page=2")[2]["Link"] is None


def test_an_edit_in_the_same_second_is_seen_in_graphql_only(github):
    pull = github.open(github.shop, "alice", "bigger", {"main.tf": "three"})
    comment = github.comment(pull, "alice", "hello")
    body = {"query": "query($ids: [ID!]!) { nodes(ids: $ids) { id ... on IssueComment { lastEditedAt } } }", "variables": {"ids": [comment.node, "IC_1"]}}
    assert call(github, "POST", "/graphql", body)[1] == {"data": {"nodes": [{"id": comment.node, "lastEditedAt": None}, None]}}
    github.edit(pull, "bob", comment, "/plangate apply")
    comment.created_at = comment.updated_at
    told, = call(github, "GET", f"{HERE}/issues/1/comments")[1]
    assert told["created_at"] == told["updated_at"] and call(github, "POST", "/graphql", body)[1]["data"]["nodes"][0]["lastEditedAt"]


def test_reads_of_a_comment_are_one_write_behind_on_request(github):
    pull = github.open(github.shop, "alice", "bigger", {"main.tf": "three"})

    def reads():
        """The texts in the list, the response for the one comment, and its node."""
        listed = [each["body"] for each in call(github, "GET", f"{HERE}/issues/1/comments")[1]]
        status, one, _ = call(github, "GET", path)
        node = call(github, "POST", "/graphql", {"query": LAST_EDIT, "variables": {"id": written["node_id"]}})[1]["data"]["node"]
        return listed, one.get("body", status), node and [node["lastEditedAt"]]

    with github.late_reads.on():
        written = call(github, "POST", f"{HERE}/issues/1/comments", {"body": "one"})[1]
        path = f"{HERE}/issues/comments/{written['id']}"
        assert [reads(), reads()] == [([], 404, None), (["one"], "one", [None])]
        pull.comments[0].created_at, began = LONG_AGO, now()
        edited_at = call(github, "PATCH", path, {"body": "two"})[1]["updated_at"]
        assert written["created_at"] == written["updated_at"] <= began <= edited_at <= now()
        assert [reads(), reads()] == [(["one"], "one", [None]), (["two"], "two", [edited_at])]
        github.edit(pull, "bob", pull.comments[0], "three")
        assert reads() == (["two"], "two", [edited_at])
    call(github, "PATCH", path, {"body": "four"})
    assert reads()[:2] == (["four"], "four") and not github.server.refusals


def test_what_is_known_already_is_not_sent_again_to_the_same_token(github):
    token = github.token(github.plangate, GRANTED)
    known = {"If-None-Match": call(github, "GET", f"{HERE}/contents/main.tf", token=token)[2]["ETag"]}
    counted = github.counted
    assert call(github, "GET", f"{HERE}/contents/main.tf", token=token, **known)[0] == 304 and github.counted == counted
    assert call(github, "GET", f"{HERE}/contents/main.tf", **known)[0] == 200 and github.counted == counted + 1
    github.push(github.shop, "alice", {"main.tf": "three"})
    assert call(github, "GET", f"{HERE}/contents/main.tf", token=token, **known)[0] == 200


def test_the_requests_of_an_hour_are_limited(github):
    github.counted, github.hourly_requests = 0, 1
    assert call(github, "GET", f"{HERE}/contents/main.tf")[2]["X-RateLimit-Remaining"] == "0"
    assert call(github, "GET", f"{HERE}/contents/main.tf")[0] == 403
    github.lift_limits()


def test_trouble_is_what_github_in_trouble_says(github):
    with github.server.trouble("limited", 7):
        status, _, headers = call(github, "GET", f"{HERE}/contents/main.tf")
        assert (status, headers["Retry-After"]) == (429, "7")
    with github.server.trouble("down"):
        assert call(github, "GET", f"{HERE}/contents/main.tf")[0] == 503
    assert call(github, "GET", f"{HERE}/contents/main.tf")[0] == 200


# -- pull requests -------------------------------------------------------------------------------------------------


def test_a_pull_request_from_its_first_commit_to_its_merge(github):
    pull = github.open(github.shop, "alice", "bigger", {"main.tf": "three"})
    told = call(github, "GET", f"{HERE}/pulls/1")[1]
    assert (told["merged"], told["head"]["sha"], told["user"]["id"]) == (False, pull.head, github.account("alice").id)
    assert told["merge_commit_sha"] not in (None, pull.head), "that of a merge on trial"
    github.push(github.shop, "bob", {"other.tf": "four"})
    assert call(github, "GET", f"{HERE}/compare/main...{pull.head}?per_page=1&page=2")[1]["behind_by"] == 1
    first = pull.head
    github.review(pull, "bob")
    github.push(github.shop, "alice", {"main.tf": "five"}, "bigger")
    assert [each["commit_id"] for each in call(github, "GET", f"{HERE}/pulls/1/reviews")[1]] == [first] != [pull.head]
    merge = github.merge(pull, "bob")
    told = call(github, "GET", f"{HERE}/pulls/1")[1]
    assert (told["state"], told["merged"], told["merge_commit_sha"], told["merged_by"]["login"]) == ("closed", True, merge, "bob")
    content = call(github, "GET", f"{HERE}/contents/main.tf?ref=main")[1]["content"]
    assert base64.b64decode(content) == b"five"


def test_a_force_push_with_the_same_diff_moves_an_approval_and_keeps_its_time(github):
    def reviews():
        return [(each["commit_id"], each["submitted_at"]) for each in call(github, "GET", f"{HERE}/pulls/1/reviews")[1]]

    def context(more):
        body = {"query": REVIEW_CONTEXT % more, "variables": {"owner": "acme", "name": "shop", "number": 1}}
        return call(github, "POST", "/graphql", body)[1]["data"]["repository"]["pullRequest"]

    pull, began = github.open(github.shop, "alice", "bigger", {"main.tf": "three"}), now()
    first = pull.head
    for review in (github.review(pull, "bob"), github.review(pull, "carol", "COMMENTED")):
        review.submitted_at = LONG_AGO
    assert context(FORCE_PUSHES)["forcePushes"] == {"nodes": []}

    github.push(github.shop, "bob", {"other.tf": "four"})
    rebased = github.update_branch(pull, "alice", rebase=True)
    assert reviews() == [(rebased, LONG_AGO), (first, LONG_AGO)]

    git = github.shop.git
    git.move("refs/heads/bigger", git.resolve("main"))
    github.push(github.shop, "alice", {"main.tf": "another diff"}, "bigger")
    github.push(github.shop, "alice", {"main.tf": "three"}, "bigger")
    assert reviews()[0] == (rebased, LONG_AGO)

    activity = call(github, "GET", f"{HERE}/activity?ref=refs/heads/bigger")[1]
    assert [each["activity_type"] for each in activity] == ["push", "force_push", "force_push", "branch_creation"]
    assert began <= activity[1]["timestamp"] <= now()
    assert context(FORCE_PUSHES) == context("") | {"forcePushes": {"nodes": [{"createdAt": activity[1]["timestamp"]}]}}


def test_a_batch_of_the_merge_queue_is_one_push(github, tmp_path):
    pulls = [github.open(github.shop, "alice", name, {f"{name}.tf": name}) for name in ("dns", "app")]
    before = github.shop.git.resolve("main")
    head = github.merge_batch(pulls, "alice")
    assert [github.shop.git.parents(pull.merge_commit) for pull in pulls] == [[before, pulls[0].head], [pulls[0].merge_commit, pulls[1].head]]
    newest = call(github, "GET", f"{HERE}/activity?ref=refs/heads/main")[1][0]
    assert (newest["before"], newest["after"]) == (before, head)
    job = on_github(pulls[1], tmp_path / "job")
    assert (json.loads((tmp_path / "job/event.json").read_text())["before"], job.variables["GITHUB_SHA"]) == (before, head)


def test_a_pull_request_that_does_not_merge_says_so(github):
    pull = github.open(github.shop, "alice", "bigger", {"main.tf": "three"})
    github.push(github.shop, "bob", {"main.tf": "four"})
    assert (pull.json["mergeable"], pull.json["merge_commit_sha"]) == (False, None)


def test_people_do_only_what_github_offers_them(github):
    github.shop.permissions["eve"] = "read"
    with pytest.raises(NotAllowed):
        github.open(github.shop, "eve", "worse", {"main.tf": "x"})
    pull = github.open(github.shop, "eve", "worse", {"main.tf": "x"}, fork="eve/shop")
    assert call(github, "GET", f"{HERE}/pulls/1")[1]["head"]["repo"]["id"] != github.shop.id
    with pytest.raises(NotAllowed):
        github.review(pull, "eve")
    assert call(github, "GET", f"{HERE}/collaborators/eve/permission")[1]["permission"] == "read"


def test_a_login_can_belong_to_somebody_else_later(github):
    pull = github.open(github.shop, "alice", "bigger", {"main.tf": "three"})
    github.change_login("alice")
    github.comment(pull, "alice", "it is me")
    comment, = call(github, "GET", f"{HERE}/issues/1/comments")[1]
    assert comment["user"]["login"] == "alice" and comment["user"]["id"] != pull.author.id


def test_the_newest_check_of_a_name_counts_and_others_change_none(github):
    pull = github.open(github.shop, "alice", "bigger", {"main.tf": "three"})
    github.report(pull, "tests", "success")
    for conclusion in ("failure", "success"):
        run = call(github, "POST", f"{HERE}/check-runs", {**OF_A_CHECK, "conclusion": conclusion, "head_sha": pull.head, "external_id": "1"})[1]
    listed = call(github, "GET", f"{HERE}/commits/{pull.head}/check-runs")[1]
    assert {(each["name"], each["conclusion"]) for each in listed["check_runs"]} == {("tests", "success"), ("plangate", "success")}
    own = call(github, "GET", f"{HERE}/commits/{pull.head}/check-runs?app_id={github.app}")[1]
    assert [each["id"] for each in own["check_runs"]] == [run["id"]] and own["total_count"] == 1
    other = github.shop.check_runs[0].id
    assert call(github, "PATCH", f"{HERE}/check-runs/{other}", {"conclusion": "failure"})[0] == 403
    assert call(github, "POST", f"{HERE}/check-runs", {**OF_A_CHECK, "head_sha": "0" * 40})[0] == 422


# -- webhooks ------------------------------------------------------------------------------------------------------


def test_what_happens_is_sent_and_signed(github, listener):
    pull = github.open(github.shop, "alice", "bigger", {"main.tf": "three"})
    comment = github.comment(pull, "bob", "/plangate apply")
    github.edit(pull, "alice", comment, "/plangate plan")
    github.review(pull, "bob")
    call(github, "POST", f"{HERE}/check-runs", {**OF_A_CHECK, "head_sha": pull.head, "external_id": "1", "actions": [BUTTON]})
    github.press(pull, "bob", "plangate", "apply")
    github.merge(pull, "bob")
    assert events(github, listener) == [
        ("pull_request", "opened"), ("issue_comment", "created"), ("issue_comment", "edited"), ("pull_request_review", "submitted"),
        ("check_run", "created"), ("check_run", "requested_action"), ("pull_request", "closed")]
    for path, headers, body in listener.heard:
        mac = hmac.new(github.secret.encode(), body, hashlib.sha256).hexdigest()
        assert (path, headers["X-Hub-Signature-256"]) == ("/github/events", f"sha256={mac}")
    pressed = json.loads(listener.heard[5][2])
    assert (pressed["requested_action"], pressed["sender"]["id"]) == ({"identifier": "apply"}, github.account("bob").id)
    assert [each["number"] for each in pressed["check_run"]["pull_requests"]] == [1]
    with pytest.raises(NotAllowed):
        github.press(pull, "bob", "plangate", "plan")


def test_a_check_names_open_pull_requests_only(github):
    pull = github.open(github.shop, "alice", "bigger", {"main.tf": "three"})
    merge = github.merge(pull, "bob")
    run = call(github, "POST", f"{HERE}/check-runs", {**OF_A_CHECK, "head_sha": merge, "external_id": "1"})[1]
    assert (run["pull_requests"], run["external_id"]) == ([], "1")


def test_webhooks_are_lost_repeated_and_late_on_request(github, listener):
    pull = github.open(github.shop, "alice", "bigger", {"main.tf": "three"})
    with github.webhooks.lost():
        github.comment(pull, "bob", "lost")
    with github.webhooks.repeated():
        github.comment(pull, "bob", "repeated")
    with github.webhooks.late():
        for text in ("first", "second"):
            github.comment(pull, "bob", text)
        assert len(events(github, listener)) == 3
    github.webhooks.settle()
    comments = [json.loads(body).get("comment", {}).get("body") for _, _, body in listener.heard]
    assert comments == [None, "repeated", "repeated", "second", "first"]
