//! GitHub: <https://docs.github.com/en/rest>.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use plangate_git_hosts::{AppSigner, Checks, GitHost, GitHub, GitHubApp, PullRequestFacts, ShownStatus, State};
use serde_json::{Value, json};

use crate::server::{Answer, Server, answer};
use crate::{account, commit, status, written_comment, written_json};

const REPOSITORY: &str = "/repos/acme/shop";

struct Signer;

#[async_trait]
impl AppSigner for Signer {
    async fn sign(&self, message: &[u8]) -> Result<Vec<u8>, String> {
        Ok([b"signature of ", message].concat())
    }
}

/// A client, and a server that gives it a token.
pub(crate) fn github(answers: Vec<Answer>) -> (GitHub, Server) {
    let token = json!({ "token": "ghs_1", "expires_at": "2099-11-30T05:00:00Z" });
    let server = Server::start(vec![
        answer("GET /repos/acme/shop/installation", 200, json!({ "id": 77, "app_id": 123 })),
        answer("POST /app/installations/77/access_tokens", 201, token),
    ]);
    server.add(answers);
    let app = GitHubApp::new(123, &server.address, Arc::new(Signer), Duration::from_secs(60)).unwrap();
    (GitHub::new(&app, &"github.com/acme/shop".parse().unwrap()).unwrap(), server)
}

fn user(id: u64, login: &str) -> Value {
    json!({ "id": id, "login": login, "type": if login.ends_with("[bot]") { "Bot" } else { "User" } })
}

fn pull_request() -> Value {
    let repository = json!({ "id": 1_296_269, "full_name": "acme/shop" });
    json!({
        "number": 42, "state": "open", "draft": false, "title": "Bigger", "user": user(1, "ana"), "merged": false, "merged_by": null,
        "merge_commit_sha": commit('e'), "head": { "ref": "bigger", "sha": commit('a'), "repo": repository },
        "base": { "ref": "main", "sha": commit('b'), "repo": repository }
    })
}

fn facts() -> PullRequestFacts {
    PullRequestFacts {
        number: 42,
        title: "Bigger".to_owned(),
        is_open: true,
        is_draft: false,
        address: None,
        merged_as: None,
        is_merge_unknown: false,
        stacked_on: None,
        head: commit('a'),
        branch: "bigger".to_owned(),
        target_branch: "main".to_owned(),
        is_from_fork: false,
        author: account(1, "ana"),
        merged_by: None,
        pipeline: None,
    }
}

fn changed(mut value: Value, changes: &[(&str, Value)]) -> Value {
    for (pointer, change) in changes {
        *value.pointer_mut(pointer).unwrap() = change.clone();
    }
    value
}

#[tokio::test]
async fn the_token_reaches_one_repository_with_few_permissions() {
    let pull = answer("GET /repos/acme/shop/pulls/42", 200, pull_request());
    let (github, server) = github(vec![pull]);
    github.pull_request(42).await.unwrap();
    github.pull_request(42).await.unwrap();
    let [installation, created, first, second] = server.asked().try_into().unwrap();
    assert_eq!(installation.headers["authorization"], created.headers["authorization"]);
    assert_eq!(first.headers["authorization"], "Bearer ghs_1");
    assert_eq!(second.headers["authorization"], "Bearer ghs_1");
    assert_eq!(first.headers["x-github-api-version"], "2022-11-28");
    let permissions = json!({ "checks": "write", "contents": "read", "pull_requests": "write", "statuses": "read" });
    assert_eq!(created.json(), json!({ "repositories": ["shop"], "permissions": permissions }));

    let jwt = installation.headers["authorization"].strip_prefix("Bearer ").unwrap();
    let (message, signature) = jwt.rsplit_once('.').unwrap();
    let decoded = |part: &str| URL_SAFE_NO_PAD.decode(part).unwrap();
    assert_eq!(decoded(signature), format!("signature of {message}").as_bytes());
    let parts = message.split('.').map(|part| serde_json::from_slice::<Value>(&decoded(part)).unwrap());
    let [header, claims]: [Value; 2] = parts.collect::<Vec<_>>().try_into().unwrap();
    assert_eq!(header, json!({ "alg": "RS256", "typ": "JWT" }));
    assert_eq!(claims["iss"], "123");
    assert_eq!(claims["exp"].as_u64().unwrap() - claims["iat"].as_u64().unwrap(), 600);
}

#[tokio::test]
async fn a_revoked_token_is_replaced() {
    let pull = "GET /repos/acme/shop/pulls/42";
    let refusal = answer(pull, 401, json!({ "message": "Bad credentials" }));
    let (github, server) = github(vec![refusal, answer(pull, 200, pull_request())]);
    assert_eq!(github.pull_request(42).await, Ok(Some(facts())));
    assert_eq!(server.lines().iter().filter(|line| line.starts_with("POST /app/installations/")).count(), 2);
}

#[tokio::test]
async fn an_app_without_access_names_the_reason() {
    let code = async |answers| {
        let (github, _server) = github(answers);
        github.pull_request(42).await.unwrap_err().code().to_owned()
    };
    let not_found = |request| answer(request, 404, json!({ "message": "Not Found" }));
    let server = Server::start(vec![not_found("GET /repos/acme/shop/installation")]);
    let app = GitHubApp::new(123, &server.address, Arc::new(Signer), Duration::from_secs(60)).unwrap();
    let client = GitHub::new(&app, &"github.com/acme/shop".parse().unwrap()).unwrap();
    assert_eq!(client.pull_request(42).await.unwrap_err().code(), "app_not_installed");

    // The administrator has removed the repository from the installation while the token was still valid.
    let removed = vec![not_found("GET /repos/acme/shop/pulls/42"), not_found("GET /repos/acme/shop")];
    assert_eq!(code(removed).await, "app_not_installed");
    let refusal = json!({ "message": "Resource not accessible by integration" });
    assert_eq!(code(vec![answer("GET /repos/acme/shop/pulls/42", 403, refusal)]).await, "no_permission");
}

#[tokio::test]
async fn the_facts_about_a_pull_request() {
    let merged = [("/state", json!("closed")), ("/merged", json!(true)), ("/merged_by", user(2, "bob"))];
    let expected = PullRequestFacts {
        is_open: false,
        merged_as: Some(commit('e')),
        merged_by: Some(account(2, "bob")),
        ..facts()
    };
    for (changes, expected) in [
        (vec![], facts()),
        (merged.to_vec(), expected),
        (vec![("/draft", json!(true))], PullRequestFacts { is_draft: true, ..facts() }),
        (vec![("/head/repo/id", json!(7))], PullRequestFacts { is_from_fork: true, ..facts() }),
        (vec![("/head/repo", Value::Null)], PullRequestFacts { is_from_fork: true, ..facts() }),
        (vec![("/user", Value::Null)], PullRequestFacts { author: account(0, "ghost"), ..facts() }),
    ] {
        let pull = changed(pull_request(), &changes);
        let (github, _server) = github(vec![answer("GET /repos/acme/shop/pulls/42", 200, pull)]);
        assert_eq!(github.pull_request(42).await, Ok(Some(expected)), "{changes:?}");
    }
    let missing = answer("GET /repos/acme/shop/pulls/43", 404, json!({ "message": "Not Found" }));
    let (github, _server) = github(vec![missing, answer("GET /repos/acme/shop", 200, json!({ "id": 1_296_269 }))]);
    assert_eq!(github.pull_request(43).await, Ok(None));
}

#[tokio::test]
async fn an_answer_that_has_not_changed_is_used_again() {
    let pull = "GET /repos/acme/shop/pulls/42";
    let (github, server) = github(vec![
        answer(pull, 200, pull_request()).with("etag", r#"W/"1""#),
        answer(pull, 304, Value::Null).with("etag", r#"W/"1""#),
        answer(pull, 200, changed(pull_request(), &[("/title", json!("Smaller"))])).with("etag", r#"W/"2""#),
    ]);
    let mut titles = Vec::new();
    for _ in 0..3 {
        titles.push(github.pull_request(42).await.unwrap().unwrap().title);
    }
    assert_eq!(titles, ["Bigger", "Bigger", "Smaller"]);
    let tags: Vec<_> = server.asked().iter().skip(2).map(|asked| asked.headers.get("if-none-match").cloned()).collect();
    assert_eq!(tags, [None, Some(r#"W/"1""#.to_owned()), Some(r#"W/"1""#.to_owned())]);
}

#[tokio::test]
async fn a_renamed_repository_is_still_found() {
    let moved =
        |request, to: &str| answer(request, 301, json!({ "message": "Moved Permanently" })).with("location", to);
    let server = Server::start(vec![
        moved("GET /repos/acme/old/installation", "/repositories/1296269/installation"),
        answer("GET /repositories/1296269/installation", 200, json!({ "id": 77 })),
        answer(
            "POST /app/installations/77/access_tokens",
            201,
            json!({ "token": "ghs_1", "expires_at": "2099-11-30T05:00:00Z" }),
        ),
    ]);
    let target = format!("{}/repositories/1296269/issues/42/comments", server.address);
    server.add(vec![
        answer("GET /repos/acme/old/issues/42/comments?per_page=100&page=1", 200, json!([])),
        answer("POST /repos/acme/old/issues/42/comments", 307, json!({})).with("location", target),
        answer("POST /repositories/1296269/issues/42/comments", 201, written_json(9)),
    ]);
    let app = GitHubApp::new(123, &server.address, Arc::new(Signer), Duration::from_secs(60)).unwrap();
    let github = GitHub::new(&app, &"github.com/acme/old".parse().unwrap()).unwrap();
    assert_eq!(github.write_comment(42, None, "A change").await, Ok(written_comment(9)));
    let asked = server.asked();
    assert_eq!(asked[2].json()["repository_ids"], json!([1_296_269]));
    assert_eq!(asked.last().unwrap().json(), json!({ "body": "A change" }));
}

#[tokio::test]
async fn comments_of_people_are_read_page_by_page() {
    let comment = |id: u64, by: Value, created: &str, updated: &str| {
        let time = |time| format!("2026-11-30T{time}Z");
        let (created, updated) = (time(created), time(updated));
        json!({ "id": id, "node_id": format!("IC_{id}"), "user": by, "body": "/plangate plan", "created_at": created, "updated_at": updated })
    };
    let path = "GET /repos/acme/shop/issues/42/comments?since=2026-11-30T00:00:00Z&per_page=100&page=";
    let next = r#"<https://api.github.com/repositories/1296269/issues/42/comments?page=2>; rel="next""#;
    let first = json!([
        comment(3, user(1, "ana"), "05:03:00", "05:03:00"),
        comment(1, user(1, "ana"), "04:00:00", "05:01:00"),
        comment(2, user(9, "plangate[bot]"), "05:02:00", "05:02:00"),
        comment(4, Value::Null, "05:02:00", "05:02:00"),
    ]);
    let second = json!([
        comment(5, user(2, "bob"), "05:04:00", "05:05:00"),
        comment(6, user(2, "bob"), "05:06:00", "05:06:00"),
        comment(7, user(2, "bob"), "05:07:00", "05:07:00"),
    ]);
    // The times do not show an edit in the same second, and somebody has deleted the last comment.
    let edits = json!({ "data": { "nodes": [
        { "id": "IC_3", "lastEditedAt": null }, { "id": "IC_6", "lastEditedAt": "2026-11-30T05:06:00Z" }, null,
    ] } });
    let previous = r#"<https://api.github.com/repositories/1296269/issues/42/comments?page=1>; rel="prev""#;
    let (github, _server) = github(vec![
        answer(&format!("{path}1"), 200, first).with("link", next),
        answer(&format!("{path}2"), 200, second).with("link", previous),
        answer("POST /graphql", 200, edits),
    ]);
    let comments = github.comments(42, "2026-11-30T05:00:00Z".parse().unwrap()).await.unwrap();
    let read: Vec<_> = comments.iter().map(|each| (each.id, each.author.login.as_str(), each.is_edited)).collect();
    assert_eq!(read, [(3, "ana", false), (5, "bob", true), (6, "bob", true), (7, "bob", true)]);
}

#[tokio::test]
async fn the_comment_is_replaced_and_written_anew_if_it_is_gone() {
    let written = |request, status, id: u64| answer(request, status, written_json(id));
    let (github, server) = github(vec![
        written("PATCH /repos/acme/shop/issues/comments/7", 200, 7),
        answer("PATCH /repos/acme/shop/issues/comments/8", 404, json!({ "message": "Not Found" })),
        written("POST /repos/acme/shop/issues/42/comments", 201, 9),
        written("POST /repos/acme/shop/issues/comments/5/reactions", 201, 1),
    ]);
    assert_eq!(github.write_comment(42, Some(7), "A").await, Ok(written_comment(7)));
    assert_eq!(github.write_comment(42, Some(8), "B").await, Ok(written_comment(9)));
    github.react(42, 5, false).await.unwrap();
    let bodies: Vec<_> = server.asked().into_iter().skip(2).map(|asked| asked.json()).collect();
    assert_eq!(
        bodies,
        [
            json!({ "body": "A" }),
            json!({ "body": "B" }),
            json!({ "body": "B" }),
            json!({ "body": "B" }),
            json!({ "content": "-1" })
        ]
    );
}

#[tokio::test]
async fn a_comment_that_is_not_found_at_first_is_not_written_twice() {
    let request = "PATCH /repos/acme/shop/issues/comments/7";
    let (github, _server) = github(vec![answer(request, 404, json!({})), answer(request, 200, written_json(7))]);
    assert_eq!(github.write_comment(42, Some(7), "A").await, Ok(written_comment(7)));
}

#[tokio::test]
async fn an_interrupted_attempt_leads_to_no_second_comment() {
    let comment = |id: u64, app: Value, body| {
        let time = "2026-11-30T05:00:00Z";
        json!({ "id": id, "user": user(9, "a[bot]"), "body": body, "created_at": time, "updated_at": time,
            "performed_via_github_app": app })
    };
    let own = json!({ "id": 123 });
    let comments = json!([
        comment(1, Value::Null, "<!-- plangate\n-->"),
        comment(2, json!({ "id": 7 }), "<!-- plangate\n-->"),
        comment(3, own.clone(), "Something else"),
        comment(4, own, "<!-- plangate\r\n-->\r\nBefore"),
    ]);
    let (github, _server) = github(vec![
        answer("GET /repos/acme/shop/issues/42/comments?per_page=100&page=1", 200, comments),
        answer("PATCH /repos/acme/shop/issues/comments/4", 200, written_json(4)),
        answer("POST /repos/acme/shop/issues/42/comments", 201, written_json(9)),
    ]);
    assert_eq!(github.write_comment(42, None, "<!-- plangate\n-->\nAfter").await, Ok(written_comment(4)));
    assert_eq!(github.write_comment(42, None, "A question").await, Ok(written_comment(9)));
}

#[tokio::test]
async fn a_status_is_a_check_run_with_buttons() {
    let (github, server) = github(vec![
        answer("POST /repos/acme/shop/check-runs", 201, json!({ "id": 4 })),
        answer("PATCH /repos/acme/shop/check-runs/4", 200, json!({ "id": 4 })),
    ]);
    let shown = |state| ShownStatus { id: 4, name: "plangate/production".into(), state, summary: "?".into() };
    let mut waiting = status(State::Waiting, &"x".repeat(200));
    waiting.has_actions = true;
    github.set_status(&facts(), &waiting, None).await.unwrap();
    let created = server.asked().pop().unwrap().json();
    assert_eq!((&created["head_sha"], &created["external_id"]), (&json!(commit('a')), &json!("42")));
    assert_eq!((&created["status"], &created["conclusion"]), (&json!("completed"), &json!("action_required")));
    assert_eq!(created["output"]["title"].as_str().unwrap().chars().count(), 140);
    for action in created["actions"].as_array().unwrap() {
        let length = |field: &str| action[field].as_str().unwrap().len();
        assert!(length("label") <= 20 && length("identifier") <= 20 && length("description") <= 40, "{action}");
    }

    // A check run that has ended does not begin again.
    for (before, state, expected) in [
        (State::Running, State::Passed, "PATCH /repos/acme/shop/check-runs/4"),
        (State::Waiting, State::Failed, "PATCH /repos/acme/shop/check-runs/4"),
        (State::Running, State::Running, "PATCH /repos/acme/shop/check-runs/4"),
        (State::Passed, State::Running, "POST /repos/acme/shop/check-runs"),
    ] {
        github.set_status(&facts(), &status(state, "A"), Some(&shown(before))).await.unwrap();
        let [asked] = server.asked().try_into().unwrap();
        assert_eq!(asked.line(), expected, "{before:?} {state:?}");
        assert_eq!(asked.json()["actions"], json!([]));
        assert_eq!(asked.json().get("conclusion").is_none(), state == State::Running);
    }
}

fn check(id: u64, name: &str, app: u64, status: &str, conclusion: Option<&str>) -> Value {
    json!({
        "id": id, "name": name, "status": status, "conclusion": conclusion, "app": { "id": app },
        "check_suite": { "id": app }, "output": { "title": format!("{name} {id}"), "summary": null }
    })
}

#[tokio::test]
async fn the_newest_status_of_each_name_is_shown() {
    let runs = json!({ "total_count": 3, "check_runs": [
        check(5, "plangate", 123, "completed", Some("action_required")),
        check(7, "plangate/production", 123, "in_progress", None),
        check(6, "plangate/production", 123, "completed", Some("success")),
    ] });
    let path =
        format!("GET {REPOSITORY}/commits/{}/check-runs?filter=latest&app_id=123&per_page=100&page=1", commit('a'));
    let (github, _server) = github(vec![answer(&path, 200, runs)]);
    let shown = github.statuses(&facts()).await.unwrap();
    let shown: Vec<_> = shown.iter().map(|each| (each.name.as_str(), each.state, each.summary.as_str())).collect();
    assert_eq!(
        shown,
        [("plangate", State::Waiting, "plangate 5"), ("plangate/production", State::Running, "plangate/production 7"),]
    );
}

#[tokio::test]
async fn readiness_counts_reviews_of_the_newest_commit_by_people_who_can_write() {
    let review = |id, login, state, digit| json!({ "user": user(id, login), "state": state, "commit_id": commit(digit), "submitted_at": REVIEWED_AT });
    let permission = |login, permission| {
        let path = format!("GET {REPOSITORY}/collaborators/{login}/permission");
        answer(&path, 200, json!({ "permission": permission }))
    };
    let (github, _server) = github(vec![
        list(
            "/pulls/42/reviews?",
            json!([
                review(1, "ana", "APPROVED", 'a'),
                review(2, "bob", "CHANGES_REQUESTED", 'b'),
                review(2, "bob", "APPROVED", 'a'),
                review(2, "bob", "COMMENTED", 'a'),
                review(3, "eve", "APPROVED", 'a'),
                review(4, "joe", "APPROVED", 'b'),
                review(5, "mia", "CHANGES_REQUESTED", 'b'),
                review(5, "mia", "DISMISSED", 'b'),
            ]),
        ),
        permission("bob", "admin"),
        permission("eve", "read"),
        permission("joe", "write"),
        activity(json!([])),
        decision(json!("APPROVED")),
        answer(
            &format!("GET {REPOSITORY}/compare/main...{}?per_page=1&page=2", commit('a')),
            200,
            json!({ "behind_by": 2 }),
        ),
        list(
            &format!("/commits/{}/check-runs?filter=latest&", commit('a')),
            json!({ "check_runs": [
            check(1, "build", 15_368, "completed", Some("failure")),
            check(2, "build", 15_368, "completed", Some("success")),
            check(3, "lint", 15_368, "in_progress", None),
            check(4, "plangate/production", 123, "completed", Some("action_required")),
        ] }),
        ),
        list(
            &format!("/commits/{}/status?", commit('a')),
            json!({ "statuses": [{ "context": "ci/old", "state": "pending" }] }),
        ),
    ]);
    let readiness = github.readiness(&facts()).await.unwrap();
    assert_eq!(readiness.approved_by, [account(2, "bob")]);
    assert_eq!(readiness.approved_without_access, [account(3, "eve")]);
    assert!(!readiness.changes_requested && readiness.is_behind);
    assert_eq!(Checks::sum_up(&readiness.checks, None), Checks::Pending(vec!["ci/old".to_owned(), "lint".to_owned()]));
}

#[tokio::test]
async fn a_file_is_read_at_a_branch() {
    let path = |path: &str| format!("GET {REPOSITORY}/contents/{path}?ref=feature%2Fx");
    let file = |encoding, content| json!({ "type": "file", "encoding": encoding, "content": content });
    let (github, _server) = github(vec![
        answer(&path("a%20b/plangate.yaml"), 200, file("base64", "dmVyc2lv\nbjogMQo=\n")),
        answer(&path("infra"), 200, json!([{ "type": "file", "path": "infra/main.tf" }])),
        answer(&path("gone"), 404, json!({ "message": "Not Found" })),
        answer(&path("large"), 200, file("none", "")),
    ]);
    assert_eq!(github.file("a b/plangate.yaml", "feature/x").await, Ok(Some(b"version: 1\n".to_vec())));
    assert_eq!(github.file("infra", "feature/x").await, Ok(None));
    assert_eq!(github.file("gone", "feature/x").await, Ok(None));
    assert_eq!(github.file("large", "feature/x").await.unwrap_err().code(), "file_too_long");
}

fn list(path: &str, body: Value) -> Answer {
    answer(&format!("GET {REPOSITORY}{path}per_page=100&page=1"), 200, body)
}

fn decision(value: Value) -> Answer {
    review_context(value, &[])
}

fn review_context(decision: Value, base_changes: &[Value]) -> Answer {
    let pull_request = json!({ "reviewDecision": decision, "timelineItems": { "nodes": base_changes }, "forcePushes": { "nodes": [] } });
    answer("POST /graphql", 200, json!({ "data": { "repository": { "pullRequest": pull_request } } }))
}

#[tokio::test]
async fn former_targets_are_read_whoever_changed_them_unless_they_are_too_many() {
    let by_person = json!({ "createdAt": "2026-11-30T05:00:00Z", "previousRefName": "bottom" });
    let by_github = json!({ "createdAt": "2026-11-30T06:00:00Z", "oldBase": "middle" });
    let (github, _server) = reviewed(&[], vec![review_context(json!("APPROVED"), &[by_person.clone(), by_github])]);
    let changes = github.readiness(&facts()).await.unwrap().target_changes;
    assert_eq!(Vec::from_iter(changes.iter().map(|change| change.from.as_str())), ["bottom", "middle"]);

    let (github, _server) = reviewed(&[], vec![review_context(json!("APPROVED"), &vec![by_person; 100])]);
    assert_eq!(github.readiness(&facts()).await.unwrap_err().code(), "too_many_entries");
}

const REVIEWED_AT: &str = "2026-11-30T05:00:00Z";

fn activity(entries: Value) -> Answer {
    let branch = facts().branch.replace('/', "%2F");
    answer(&format!("GET {REPOSITORY}/activity?ref=refs%2Fheads%2F{branch}&direction=desc&per_page=100"), 200, entries)
}

#[tokio::test]
async fn a_review_from_before_the_push_does_not_count_although_it_names_the_commit() {
    let (earlier, later) = ("2026-11-30T04:59:59Z", "2026-11-30T05:00:01Z");
    for (push, in_timeline, counts) in [
        (Some(("force_push", earlier)), Some(earlier), true),
        (Some(("push", REVIEWED_AT)), None, true),
        (Some(("push", later)), None, false),
        (Some(("force_push", REVIEWED_AT)), None, false),
        (None, Some(later), false),
    ] {
        let pushes = Vec::from_iter(
            push.map(|(kind, at)| json!({ "after": commit('a'), "activity_type": kind, "timestamp": at })),
        );
        let forced = Vec::from_iter(in_timeline.map(|at| json!({ "createdAt": at })));
        let context = json!({ "reviewDecision": "APPROVED", "timelineItems": { "nodes": [] }, "forcePushes": { "nodes": forced } });
        let context = answer("POST /graphql", 200, json!({ "data": { "repository": { "pullRequest": context } } }));
        let (github, _server) = reviewed(&[], vec![context, activity(json!(pushes))]);
        let readiness = github.readiness(&facts()).await.unwrap();
        assert_eq!(
            (readiness.approved_by.len(), readiness.approved_at.len()),
            (counts.into(), counts.into()),
            "{push:?}"
        );
    }
}

/// A pull request with one approval and these check runs.
fn reviewed(checks: &[Value], mut answers: Vec<Answer>) -> (GitHub, Server) {
    let review =
        json!({ "user": user(2, "bob"), "state": "APPROVED", "commit_id": commit('a'), "submitted_at": REVIEWED_AT });
    answers.extend([
        list("/pulls/42/reviews?", json!([review])),
        activity(json!([])),
        answer(&format!("GET {REPOSITORY}/collaborators/bob/permission"), 200, json!({ "permission": "write" })),
        answer(
            &format!("GET {REPOSITORY}/compare/main...{}?per_page=1&page=2", commit('a')),
            200,
            json!({ "behind_by": 0 }),
        ),
        list(&format!("/commits/{}/check-runs?filter=latest&", commit('a')), json!({ "check_runs": checks })),
        list(&format!("/commits/{}/status?", commit('a')), json!({ "statuses": [] })),
    ]);
    github(answers)
}

#[tokio::test]
async fn code_owners_and_rulesets_can_ask_for_a_further_review() {
    for (said, count, expected) in
        [(Some("REVIEW_REQUIRED"), 0, true), (Some("APPROVED"), 1, false), (None, 2, true), (None, 1, false)]
    {
        let rules = json!([{ "type": "deletion" }, { "type": "pull_request", "parameters": { "required_approving_review_count": count } }]);
        let (github, _server) = reviewed(&[], vec![decision(json!(said)), list("/rules/branches/main?", rules)]);
        assert_eq!(github.readiness(&facts()).await.unwrap().review_required, expected, "{said:?} {count}");
    }
    let (github, _server) = reviewed(&[], vec![answer("POST /graphql", 200, json!({ "errors": [{}] }))]);
    assert!(github.readiness(&facts()).await.is_err());
}

#[tokio::test]
async fn without_a_decision_it_is_unknown_whether_the_reviewers_of_a_ruleset_have_approved() {
    let team = |approvals| {
        let reviewer = json!({ "id": 7, "type": "Team" });
        json!({ "required_reviewers": [{ "file_patterns": ["*"], "minimum_approvals": approvals, "reviewer": reviewer }] })
    };
    for (said, parameters, expected) in [
        (None, team(1), true),
        (None, team(0), false),
        (None, json!({ "require_code_owner_review": true }), true),
        (None, json!({ "require_code_owner_review": false, "required_reviewers": [] }), false),
        (Some("APPROVED"), team(1), false),
    ] {
        let rules = json!([{ "type": "pull_request", "parameters": parameters }]);
        let (github, _server) = reviewed(&[], vec![decision(json!(said)), list("/rules/branches/main?", rules)]);
        let readiness = github.readiness(&facts()).await.unwrap();
        assert_eq!(
            (readiness.reviewers_unknown, readiness.review_required),
            (expected, false),
            "{said:?} {parameters}"
        );
    }
}

#[tokio::test]
async fn a_stacked_pull_request_has_the_target_of_its_stack() {
    let stack = json!({ "base": { "ref": "main", "sha": commit('c') } });
    for (base, stack, below) in [("lower", &stack, Some("lower")), ("main", &stack, None), ("main", &Value::Null, None)]
    {
        let mut pull = changed(pull_request(), &[("/base/ref", json!(base))]);
        pull["stack"] = stack.clone();
        let (github, _server) = github(vec![answer("GET /repos/acme/shop/pulls/42", 200, pull)]);
        let expected = PullRequestFacts { stacked_on: below.map(str::to_owned), ..facts() };
        assert_eq!(github.pull_request(42).await, Ok(Some(expected)), "{base} {stack}");
    }
}

#[tokio::test]
async fn a_failed_check_is_replaced_only_by_its_own_workflow_and_the_planning_job_does_not_count() {
    let checks = [(1, "title", "failure"), (2, "title", "success"), (3, "plangate-plan", "failure")]
        .map(|(id, name, end)| check(id, name, id, "completed", Some(end)));
    for (second, expected) in [(7, Checks::Passed), (8, Checks::Failed(vec!["title".to_owned()]))] {
        let runs = [(1, 7), (2, second)]
            .map(|(suite, id)| json!({ "workflow_id": id, "event": "pull_request", "check_suite_id": suite }));
        let runs = list(&format!("/actions/runs?head_sha={}&", commit('a')), json!({ "workflow_runs": runs }));
        let (github, _server) = reviewed(&checks, vec![decision(json!("APPROVED")), runs]);
        assert_eq!(Checks::sum_up(&github.readiness(&facts()).await.unwrap().checks, None), expected);
    }
}

#[tokio::test]
async fn contributors_are_authors_and_those_who_pushed_for_this_pull_request() {
    for (pushes, expected) in [
        // The branch was used before and after.
        (vec![('f', "push", 6), ('a', "push", 2), ('b', "push", 3), ('c', "push", 4)], vec![1, 2, 3]),
        // A rebase does not hide who has pushed before it.
        (vec![('a', "force_push", 2), ('c', "branch_creation", 4), ('d', "push", 5)], vec![1, 2, 4]),
        // Nobody is known to have pushed the newest commit.
        (vec![('b', "branch_creation", 3)], vec![1, 0, 3]),
    ] {
        let pushes = pushes.iter().map(
            |(after, kind, by)| json!({ "after": commit(*after), "activity_type": kind, "actor": user(*by, "a") }),
        );
        let path = format!("GET {REPOSITORY}/activity?ref=refs%2Fheads%2Fbigger&direction=desc&per_page=100");
        let commits = json!([{ "sha": commit('b'), "author": user(1, "ana") }, { "sha": commit('a'), "author": null }]);
        let (github, _server) = github(vec![list("/pulls/42/commits?", commits), answer(&path, 200, pushes.collect())]);
        let contributors = github.contributors(&facts()).await.unwrap();
        assert_eq!(Vec::from_iter(contributors.accounts().map(|one| one.id)), expected);
        assert_eq!(contributors.authors, [(commit('b'), account(1, "ana"))]);
    }
}

#[tokio::test]
async fn a_commit_contains_another_if_it_is_not_behind_it() {
    let path = format!("GET {REPOSITORY}/compare/{}...{}?per_page=1&page=2", commit('b'), commit('a'));
    for (status, behind, expected) in [(200, 0, true), (200, 1, false), (404, 0, false)] {
        let (github, _server) = github(vec![answer(&path, status, json!({ "behind_by": behind }))]);
        assert_eq!(github.contains(&commit('a'), &commit('b')).await, Ok(expected));
    }
}

#[tokio::test]
async fn only_the_author_of_a_visible_comment_has_written_its_text() {
    let (app, namesake) = (json!({ "__typename": "Bot", "login": "a" }), json!({ "__typename": "User", "login": "a" }));
    let (created, edited) = ("2026-11-30T05:00:00Z", "2026-11-30T06:00:00Z");
    for (at, editor, is_hidden, expected) in [
        (None, Value::Null, false, true),
        (Some(edited), app.clone(), false, true),
        (Some(edited), namesake, false, false),
        (Some(edited), Value::Null, false, false),
        (None, Value::Null, true, false),
    ] {
        let comment = json!({ "id": 7, "node_id": "IC_7", "created_at": created, "updated_at": created });
        let node = json!({ "lastEditedAt": at, "isMinimized": is_hidden, "author": app, "editor": editor });
        let (github, _server) = github(vec![
            answer(&format!("GET {REPOSITORY}/issues/comments/7"), 200, comment),
            answer(&format!("GET {REPOSITORY}/issues/comments/8"), 404, json!({})),
            answer("POST /graphql", 200, json!({ "data": { "node": node } })),
        ]);
        let edit = github.last_edit(7).await.unwrap().unwrap();
        assert_eq!((edit.at, edit.is_by_author), (at.unwrap_or(created).parse().unwrap(), expected), "{node}");
        assert_eq!(github.last_edit(8).await, Ok(None));
    }
}
