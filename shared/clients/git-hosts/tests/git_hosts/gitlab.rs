//! GitLab: <https://docs.gitlab.com/api/rest>.

use std::time::Duration;

use plangate_git_hosts::{
    CheckState, Checks, ClientError, GitHost, GitLab, GitLabServer, Pipeline, PullRequestFacts, ShownStatus, State,
    Status, Token,
};
use serde_json::{Value, json};

use crate::server::{Answer, Server, answer, bytes};
use crate::{account, commit, status, written_comment, written_json};

const PROJECT: &str = "/api/v4/projects/acme%2Fplatform%2Fshop";

pub(crate) fn gitlab(answers: Vec<Answer>) -> (GitLab, Server) {
    let server = Server::start(answers);
    let token = Token::new("glpat-1").unwrap();
    let repository = "127.0.0.1/acme/platform/shop".parse().unwrap();
    let gitlab = GitLabServer::new(&server.address, Duration::from_secs(60)).unwrap();
    (GitLab::new(&gitlab, &token, &repository).unwrap(), server)
}

fn at(method: &str, path: &str) -> String {
    format!("{method} {PROJECT}{path}")
}

#[tokio::test]
async fn a_project_is_found_below_the_address_of_gitlab() {
    let new = |url: &str, repository: &str| {
        let server = GitLabServer::new(url, Duration::from_secs(60))?;
        GitLab::new(&server, &Token::new("glpat-1").unwrap(), &repository.parse().unwrap())
    };
    let path = "GET /gitlab/api/v4/projects/acme%2Fplatform%2Fshop/repository/files/a/raw?ref=main";
    let server = Server::start(vec![bytes(path, 200, b"text")]);
    let gitlab = new(&format!("{}/gitlab/", server.address), "https://127.0.0.1/gitlab/acme/platform/shop.git");
    assert_eq!(gitlab.unwrap().file("a", "main").await, Ok(Some(b"text".to_vec())));

    new("https://GitLab.com", "gitlab.com/acme/shop").unwrap();
    new("https://git.example.com:8443", "git.example.com/acme/shop").unwrap();
    new("https://example.com/GitLab", "example.com/gitlab/acme/shop").unwrap();
    for (url, repository) in [
        ("https://gitlab.com", "github.com/acme/shop"),
        ("https://gitlab.com", "gitlab.com/shop"),
        ("https://example.com/gitlab", "example.com/acme/shop"),
        ("https://example.com/git", "example.com/gitlab/acme/shop"),
    ] {
        assert!(matches!(new(url, repository), Err(ClientError::Repository(_))), "{url} {repository}");
    }
    for url in ["", "gitlab.com", "http://gitlab.com", "https://oauth2:secret@gitlab.com"] {
        assert!(matches!(new(url, "gitlab.com/acme/shop"), Err(ClientError::Address(_))), "{url}");
    }
}

fn user(id: u64, username: &str) -> Value {
    json!({ "id": id, "username": username, "name": username, "state": "active" })
}

fn merge_request() -> Value {
    json!({
        "iid": 7, "project_id": 34, "title": "Bigger", "state": "opened", "sha": commit('a'), "merge_commit_sha": null,
        "squash_commit_sha": null, "source_branch": "bigger", "target_branch": "main", "source_project_id": 34,
        "target_project_id": 34, "author": user(1, "ana"), "merge_user": null,
        "head_pipeline": { "id": 500, "sha": commit('a'), "ref": "refs/merge-requests/7/head", "status": "running" }
    })
}

fn facts() -> PullRequestFacts {
    PullRequestFacts {
        number: 7,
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
        pipeline: Some(Pipeline { id: 500, commit: commit('a') }),
    }
}

fn tip(digit: char) -> Answer {
    answer(&at("GET", "/repository/branches/main"), 200, json!({ "commit": { "id": commit(digit) } }))
}

fn merge_base(one: char, other: char, base: char) -> Answer {
    let path = format!("/repository/merge_base?refs%5B%5D={}&refs%5B%5D={}", commit(one), commit(other));
    answer(&at("GET", &path), 200, json!({ "id": commit(base) }))
}

#[tokio::test]
async fn a_merge_with_an_automatic_rebase_is_found_on_the_target_or_unknown() {
    let mut merged = merge_request();
    (merged["state"], merged["merged_at"]) = (json!("merged"), json!("2026-11-30T05:00:00.500Z"));
    let search = "/repository/commits?ref_name=main&first_parent=true&until=2026-11-30T05%3A01%3A00Z&per_page=10";
    let related = |digit, number: u64| {
        let path = format!("/repository/commits/{}/merge_requests?per_page=100&page=1", commit(digit));
        answer(&at("GET", &path), 200, json!([{ "iid": number }]))
    };
    for (number, expected) in [(7, (commit('8'), false)), (6, (commit('a'), true))] {
        let (gitlab, _server) = gitlab(vec![
            answer(&at("GET", "/merge_requests/7"), 200, merged.clone()),
            tip('9'),
            merge_base('a', '9', '0'),
            answer(&at("GET", search), 200, json!([{ "id": commit('9') }, { "id": commit('8') }])),
            related('9', 8),
            related('8', number),
        ]);
        let facts = gitlab.pull_request(7).await.unwrap().unwrap();
        assert_eq!((facts.merged_as.unwrap(), facts.is_merge_unknown), expected);
    }
}

#[tokio::test]
async fn after_the_merge_the_newest_status_of_each_name_counts_and_no_schedule() {
    let failed = |name: &str| Checks::Failed(vec![name.to_owned()]);
    // Each pipeline has one job. After a fast-forward merge as `a`, pipeline 500 has the merged commit too.
    for (merged_as, pipelines, expected) in [
        ('e', vec![("push", "test", "success"), ("schedule", "nightly", "failed")], Checks::Passed),
        ('e', vec![("push", "test", "failed"), ("web", "test", "success")], Checks::Passed),
        ('e', vec![("push", "test", "success"), ("web", "test", "failed")], failed("test")),
        ('e', vec![("push", "test", "failed"), ("schedule", "test", "success")], failed("test")),
        ('e', vec![("push", "test", "success"), ("external", "scan", "failed")], failed("scan")),
        ('a', vec![("push", "test", "success")], failed("lint")),
    ] {
        let job = |pipeline: u64, name, status| {
            let checked = commit(if pipeline == 500 { 'a' } else { merged_as });
            let path = format!("/repository/commits/{checked}/statuses?pipeline_id={pipeline}");
            let job = json!({ "id": pipeline, "name": name, "status": status, "allow_failure": false });
            answer(&at("GET", &format!("{path}&per_page=100&page=1")), 200, json!([job]))
        };
        let numbered = (501..).zip(&pipelines);
        let mut listed =
            Vec::from_iter(numbered.clone().map(|(id, (source, ..))| json!({ "id": id, "source": source })));
        listed.reverse();
        let path = format!("/pipelines?sha={}&ref=main&per_page=100&page=1", commit(merged_as));
        let mut answers = vec![
            answer(&at("GET", "/merge_requests/7/approvals"), 200, json!({ "approved_by": [] })),
            answer(&at("GET", "/merge_requests/7/reviewers"), 200, json!([])),
            answer(&at("GET", &path), 200, json!(listed)),
            job(500, "lint", "failed"),
        ];
        answers.extend(numbered.map(|(id, (_, name, status))| job(id, name, status)));
        let (gitlab, _server) = gitlab(answers);
        let merged = PullRequestFacts { is_open: false, merged_as: Some(commit(merged_as)), ..facts() };
        let own = Checks::sum_up(&gitlab.readiness(&merged).await.unwrap().checks, None);
        assert_eq!(own, failed("lint"), "the merge request's own pipeline");

        let checks = gitlab.merge_checks(&merged, &commit(merged_as)).await.unwrap();
        let unpassed = checks.iter().find(|check| check.state != CheckState::Passed);
        assert_eq!(unpassed.map_or(Checks::Passed, |check| failed(&check.name)), expected, "{pipelines:?}");
    }
}

#[tokio::test]
async fn the_facts_about_a_merge_request() {
    let merged = |as_commit| {
        let merged_by = Some(account(2, "bob"));
        PullRequestFacts { is_open: false, merged_as: Some(commit(as_commit)), merged_by, ..facts() }
    };
    let (state, bob) = (("state", json!("merged")), ("merge_user", user(2, "bob")));
    let pipeline = |digit, branch: &str| json!({ "id": 501, "sha": commit(digit), "ref": format!("refs/merge-requests/7/{branch}") });
    let trial = Some(Pipeline { id: 501, commit: commit('c') });
    for (changes, expected) in [
        (vec![], facts()),
        (vec![("draft", json!(true))], PullRequestFacts { is_draft: true, ..facts() }),
        (vec![state.clone(), bob.clone(), ("merge_commit_sha", json!(commit('e')))], merged('e')),
        (vec![state.clone(), bob.clone(), ("squash_commit_sha", json!(commit('f')))], merged('f')),
        // A fast-forward merge makes no commit.
        (vec![state, bob], merged('a')),
        (vec![("state", json!("closed"))], PullRequestFacts { is_open: false, ..facts() }),
        (vec![("source_project_id", json!(35))], PullRequestFacts { is_from_fork: true, ..facts() }),
        (vec![("source_project_id", Value::Null)], PullRequestFacts { is_from_fork: true, ..facts() }),
        (vec![("head_pipeline", Value::Null)], PullRequestFacts { pipeline: None, ..facts() }),
        // The pipeline of the commit before, and those of trial merges of the newest and of an older commit.
        (vec![("head_pipeline", pipeline('b', "head"))], PullRequestFacts { pipeline: None, ..facts() }),
        (vec![("head_pipeline", pipeline('c', "merge"))], PullRequestFacts { pipeline: trial, ..facts() }),
        (vec![("head_pipeline", pipeline('d', "merge"))], PullRequestFacts { pipeline: None, ..facts() }),
    ] {
        let mut body = merge_request();
        for (field, value) in &changes {
            body[field] = value.clone();
        }
        let commit_of = |digit, parent| {
            let parents = json!({ "id": commit(digit), "parent_ids": [commit('0'), commit(parent)] });
            answer(&at("GET", &format!("/repository/commits/{}", commit(digit))), 200, parents)
        };
        let read = answer(&at("GET", "/merge_requests/7"), 200, body);
        let mut answers = vec![read, commit_of('c', 'a'), commit_of('d', 'b')];
        answers.extend([tip('9'), merge_base('a', '9', 'a'), merge_base('f', '9', 'f')]);
        let (gitlab, _server) = gitlab(answers);
        assert_eq!(gitlab.pull_request(7).await, Ok(Some(expected)), "{changes:?}");
    }
}

#[tokio::test]
async fn a_missing_merge_request_differs_from_a_missing_permission() {
    let refused = |message| answer(&at("GET", "/merge_requests/7"), 404, json!({ "message": message }));
    let (missing, _server) = gitlab(vec![refused("404 Not found")]);
    assert_eq!(missing.pull_request(7).await, Ok(None));
    let (invisible, _server) = gitlab(vec![refused("404 Project Not Found")]);
    assert_eq!(invisible.pull_request(7).await.unwrap_err().code(), "no_such_project_or_no_permission");
}

#[tokio::test]
async fn only_new_comments_of_people_are_read() {
    let note = |id: u64, by: &str, created: &str, updated: &str, system: bool| {
        let time = |time| format!("2026-11-30T{time}Z");
        json!({ "id": id, "body": "/plangate plan", "author": user(id, by), "created_at": time(created),
            "updated_at": time(updated), "system": system })
    };
    let path = at("GET", "/merge_requests/7/notes?order_by=created_at&sort=desc&per_page=100&page=1");
    let notes = json!([
        note(5, "bob", "05:04:00.100", "05:04:00.900", false),
        note(4, "ana", "05:03:00.123", "05:03:00.123", false),
        note(3, "project_34_bot_0123456789abcdef", "05:02:00.000", "05:02:00.000", false),
        note(2, "ana", "05:01:00.000", "05:01:00.000", true),
        note(1, "ana", "04:59:59.999", "04:59:59.999", false),
    ]);
    // The next page, which has only older ones, is not asked for.
    let (gitlab, server) = gitlab(vec![answer(&path, 200, notes).with("link", r#"<https://gitlab.com>; rel="next""#)]);
    let comments = gitlab.comments(7, "2026-11-30T05:00:00Z".parse().unwrap()).await.unwrap();
    let read: Vec<_> = comments.iter().map(|each| (each.id, each.author.login.as_str(), each.is_edited)).collect();
    assert_eq!(read, [(4, "ana", false), (5, "bob", true)]);
    assert_eq!(server.asked()[0].headers["authorization"], "Bearer glpat-1");
}

#[tokio::test]
async fn the_comment_is_replaced_and_written_anew_if_it_is_gone() {
    let refused = |request: String, status, message| answer(&request, status, json!({ "message": message }));
    let (gitlab, server) = gitlab(vec![
        answer(&at("PUT", "/merge_requests/7/notes/1"), 200, written_json(1)),
        refused(at("PUT", "/merge_requests/7/notes/2"), 404, "404 Not found"),
        refused(at("PUT", "/merge_requests/7/notes/3"), 403, "403 Forbidden"),
        answer(&at("POST", "/merge_requests/7/notes"), 201, written_json(9)),
        refused(
            at("POST", "/merge_requests/7/notes/5/award_emoji"),
            404,
            "404 Award Emoji Name has already been taken",
        ),
    ]);
    for (existing, expected) in [(Some(1), 1), (Some(2), 9), (Some(3), 9)] {
        assert_eq!(gitlab.write_comment(7, existing, "A change").await, Ok(written_comment(expected)), "{existing:?}");
    }
    gitlab.react(7, 5, true).await.unwrap();
    assert_eq!(server.asked().pop().unwrap().json(), json!({ "name": "thumbsup" }));
}

#[tokio::test]
async fn an_interrupted_attempt_leads_to_no_second_comment() {
    let note = |id: u64, by: u64, body| {
        let time = "2026-11-30T05:00:00.000Z";
        json!({ "id": id, "body": body, "author": user(by, "a"), "created_at": time, "updated_at": time, "system": false })
    };
    let notes =
        json!([note(1, 5, "<!-- plangate\n-->"), note(2, 70, "Hello"), note(3, 70, "<!-- plangate\n-->\nBefore")]);
    let (gitlab, _server) = gitlab(vec![
        answer(&at("GET", "/merge_requests/7/notes?per_page=100&page=1"), 200, notes),
        answer("GET /api/v4/user", 200, user(70, "project_34_bot")),
        answer(&at("PUT", "/merge_requests/7/notes/3"), 200, written_json(3)),
        answer(&at("POST", "/merge_requests/7/notes"), 201, written_json(9)),
    ]);
    assert_eq!(gitlab.write_comment(7, None, "<!-- plangate\n-->\nAfter").await, Ok(written_comment(3)));
    assert_eq!(gitlab.write_comment(7, None, "A question").await, Ok(written_comment(9)));
}

#[tokio::test]
async fn an_approval_counts_for_the_commit_that_was_the_newest_then() {
    let version =
        |digit, time: &str| json!({ "head_commit_sha": commit(digit), "created_at": format!("2026-11-30T{time}Z") });
    // The branch was moved forth and back.
    let moved = [version('a', "10:00:00.250"), version('b', "09:00:00.000"), version('a', "08:00:00.000")];
    let (moved, first) = (json!(moved), json!(&moved[2..]));
    for (by, time, versions, expected) in [
        ("bob", Some("08:30:00.000"), &moved, true),
        ("bob", Some("10:00:00.249"), &moved, false),
        ("bob", Some("10:00:00.251"), &moved, true),
        // The author, and an older release of GitLab.
        ("ana", Some("10:00:00.251"), &moved, false),
        ("bob", None, &moved, false),
        ("bob", None, &first, true),
        // There, a note has the time.
        ("cleo", None, &moved, true),
    ] {
        let user = user(
            match by {
                "ana" => 1,
                "bob" => 2,
                _ => 3,
            },
            by,
        );
        let at_time = time.map(|time| format!("2026-11-30T{time}Z"));
        let approvals = json!({ "approved_by": [{ "user": user, "approved_at": at_time }] });
        let statuses = format!("/repository/commits/{}/statuses?pipeline_id=500&per_page=100&page=1", commit('a'));
        let (gitlab, _server) = gitlab(vec![
            answer(&at("GET", "/merge_requests/7/approvals"), 200, approvals),
            answer(&at("GET", "/merge_requests/7/versions?per_page=100&page=1"), 200, versions.clone()),
            answer(&at("GET", "/merge_requests/7/reviewers"), 200, json!([])),
            notes(&[(2, "approved this merge request", false), (3, "approved this merge request", true)]),
            answer(
                &at("GET", "/merge_requests/7?include_diverged_commits_count=true"),
                200,
                json!({ "diverged_commits_count": 3 }),
            ),
            answer(&at("GET", &statuses), 200, json!([])),
        ]);
        let readiness = gitlab.readiness(&facts()).await.unwrap();
        assert_eq!(readiness.approved_by.len(), usize::from(expected), "{by} {time:?}");
        assert!(readiness.is_behind && !readiness.changes_requested);
        assert_eq!(Checks::sum_up(&readiness.checks, None), Checks::Passed);
    }
}

#[tokio::test]
async fn statuses_stand_in_the_pipeline_of_the_merge_request() {
    let job = |id: u64, name: &str, status: &str, description: Option<&str>, allow_failure: bool| json!({ "id": id, "name": name, "status": status, "description": description, "allow_failure": allow_failure });
    let path = at("GET", &format!("/repository/commits/{}/statuses?pipeline_id=500&per_page=100&page=1", commit('a')));
    let statuses = json!([
        job(1, "plangate", "running", None, false),
        job(2, "plangate (all workspaces)", "pending", Some("1 of 2"), false),
        job(3, "plangate/production", "success", Some("No changes"), false),
        job(4, "lint", "failed", None, true),
        job(5, "build", "running", None, false),
        job(6, "release", "manual", None, true),
    ]);
    let (gitlab, _server) = gitlab(vec![
        answer(&path, 200, statuses),
        answer(&at("GET", "/merge_requests/7/approvals"), 200, json!({ "approved_by": [], "approvals_left": 1 })),
        answer(
            &at("GET", "/merge_requests/7/reviewers"),
            200,
            json!([{ "user": user(2, "bob"), "state": "requested_changes" }]),
        ),
        answer(
            &at("GET", "/merge_requests/7?include_diverged_commits_count=true"),
            200,
            json!({ "diverged_commits_count": 0 }),
        ),
    ]);
    let shown = gitlab.statuses(&facts()).await.unwrap();
    let shown: Vec<_> = shown.iter().map(|each| (each.name.as_str(), each.state, each.summary.as_str())).collect();
    assert_eq!(shown, [("plangate", State::Waiting, "1 of 2"), ("plangate/production", State::Passed, "No changes")]);
    let readiness = gitlab.readiness(&facts()).await.unwrap();
    assert_eq!(Checks::sum_up(&readiness.checks, None), Checks::Pending(vec!["build".to_owned()]));
    assert!(readiness.review_required);
    assert!(readiness.changes_requested && !readiness.is_behind && readiness.approved_by.is_empty());
}

#[tokio::test]
async fn a_status_that_gitlab_would_not_change_is_ended_first() {
    let (gitlab, server) =
        gitlab(vec![answer(&at("POST", &format!("/statuses/{}", commit('a'))), 201, json!({ "id": 1 }))]);
    let shown = |state| ShownStatus { id: 1, name: "plangate/production".into(), state, summary: "?".into() };
    for (before, state, expected) in [
        (None, State::Waiting, &["pending"][..]),
        (Some(State::Waiting), State::Waiting, &["canceled", "pending"]),
        (Some(State::Waiting), State::Running, &["running"]),
        (Some(State::Running), State::Waiting, &["canceled", "pending"]),
        (Some(State::Running), State::Running, &["canceled", "running"]),
        (Some(State::Running), State::Passed, &["success"]),
        (Some(State::Passed), State::Failed, &["failed"]),
    ] {
        gitlab.set_status(&facts(), &status(state, "A"), before.map(shown).as_ref()).await.unwrap();
        let asked = server.asked();
        let sent: Vec<_> = asked.iter().map(|asked| asked.json()["state"].as_str().unwrap().to_owned()).collect();
        assert_eq!(sent, expected, "{before:?} {state:?}");
        assert!(asked.iter().all(|asked| asked.json()["pipeline_id"] == 500));
    }
}

#[tokio::test]
async fn a_status_without_a_pipeline_names_the_branch() {
    let (gitlab, server) =
        gitlab(vec![answer(&at("POST", &format!("/statuses/{}", commit('a'))), 201, json!({ "id": 1 }))]);
    let all = Status { name: "plangate".into(), page: Some("p".repeat(256)), ..status(State::Passed, "No changes") };
    gitlab.set_status(&PullRequestFacts { pipeline: None, ..facts() }, &all, None).await.unwrap();
    // GitLab refuses a status with such a long address.
    let name = "plangate (all workspaces)";
    let expected = json!({ "name": name, "state": "success", "description": "No changes", "ref": "bigger" });
    assert_eq!(server.asked()[0].json(), expected);
}

#[tokio::test]
async fn a_refused_status_names_the_reason() {
    let path = at("POST", &format!("/statuses/{}", commit('a')));
    for (message, expected) in [
        (json!("Cannot transition status via :run from :running"), "status_has_changed"),
        (json!({ "name": ["has already been taken"] }), "job_has_name_of_status"),
        (json!("400 Bad request"), "http_400"),
    ] {
        let (gitlab, _server) = gitlab(vec![answer(&path, 400, json!({ "message": message }))]);
        let result = gitlab.set_status(&facts(), &status(State::Running, "A"), None).await;
        assert_eq!(result.unwrap_err().code(), expected);
    }
}

#[tokio::test]
async fn a_moved_project_is_written_by_its_number() {
    let server_path = "/api/v4/projects/34";
    let refusal = json!({ "message": "Non GET methods are not allowed for moved projects" });
    let (gitlab, server) = gitlab(vec![
        answer(&at("GET", ""), 302, json!({})).with("location", server_path),
        answer(&format!("GET {server_path}"), 200, json!({ "id": 34 })),
        answer(&at("GET", "/merge_requests/7/notes?per_page=100&page=1"), 200, json!([])),
        answer(&at("POST", "/merge_requests/7/notes"), 405, refusal),
        answer(&format!("POST {server_path}/merge_requests/7/notes"), 201, written_json(9)),
    ]);
    assert_eq!(gitlab.write_comment(7, None, "A change").await, Ok(written_comment(9)));
    assert_eq!(server.asked().pop().unwrap().json(), json!({ "body": "A change" }));
}

#[tokio::test]
async fn a_file_is_read_as_it_is() {
    let path = |file: &str| at("GET", &format!("/repository/files/{file}/raw?ref=feature%2Fx"));
    let (gitlab, _server) = gitlab(vec![
        bytes(&path("infra%2Fplangate.yaml"), 200, b"\xef\xbb\xbfversion: 1\r\n"),
        answer(&path("gone"), 404, json!({ "message": "404 File Not Found" })),
    ]);
    let content = gitlab.file("infra/plangate.yaml", "feature/x").await;
    assert_eq!(content, Ok(Some(b"\xef\xbb\xbfversion: 1\r\n".to_vec())));
    assert_eq!(gitlab.file("gone", "feature/x").await, Ok(None));
}

/// Notes by their authors, texts, and whether GitLab itself has written them.
fn notes(notes: &[(u64, &str, bool)]) -> Answer {
    let time = "2026-11-30T11:00:00.000Z";
    let notes = notes.iter().map(|(by, body, system)| {
        json!({ "id": by, "body": body, "author": user(*by, "a"), "created_at": time, "updated_at": time, "system": system })
    });
    answer(&at("GET", "/merge_requests/7/notes?per_page=100&page=1"), 200, notes.collect())
}

#[tokio::test]
async fn contributors_are_authors_and_those_who_pushed() {
    for (has_more, expected) in [(false, vec![5, 2]), (true, vec![5, 0, 2])] {
        let eve = json!({ "id": "gid://gitlab/User/5", "username": "eve" });
        let nodes = json!([{ "sha": commit('b'), "author": eve }, { "sha": commit('a'), "author": null }]);
        let commits = json!({ "commits": { "pageInfo": { "hasNextPage": has_more }, "nodes": nodes } });
        let (gitlab, _server) = gitlab(vec![
            answer("POST /api/graphql", 200, json!({ "data": { "project": { "mergeRequest": commits } } })),
            notes(&[(2, "added 2 commits\n\n<ul>", true), (3, "added 1 commit", false), (4, "added 1 design", true)]),
        ]);
        let contributors = gitlab.contributors(&facts()).await.unwrap();
        assert_eq!(Vec::from_iter(contributors.accounts().map(|one| one.id)), expected);
        assert_eq!(contributors.authors, [(commit('b'), account(5, "eve"))]);
    }
}

#[tokio::test]
async fn a_commit_contains_its_merge_base() {
    let path = at("GET", &format!("/repository/merge_base?refs%5B%5D={}&refs%5B%5D={}", commit('b'), commit('a')));
    for (status, base, expected) in [(200, 'b', true), (200, 'a', false), (400, 'b', false)] {
        let (gitlab, _server) = gitlab(vec![answer(&path, status, json!({ "id": commit(base) }))]);
        assert_eq!(gitlab.contains(&commit('a'), &commit('b')).await, Ok(expected));
    }
}

#[tokio::test]
async fn only_the_author_of_a_note_has_written_its_text() {
    let (bot, other) = (json!({ "id": "gid://gitlab/User/1" }), json!({ "id": "gid://gitlab/User/2" }));
    let (created, edited) = ("2026-11-30T05:00:00Z", "2026-11-30T06:00:00Z");
    let note =
        |at: &str, by: &Value| json!({ "createdAt": created, "lastEditedAt": at, "author": bot, "lastEditedBy": by });
    for (note, expected) in [
        (note(created, &Value::Null), Some(true)),
        (note(edited, &bot), Some(true)),
        (note(edited, &other), Some(false)),
        (note(edited, &Value::Null), Some(false)),
        (Value::Null, None),
    ] {
        let (gitlab, _server) = gitlab(vec![answer("POST /api/graphql", 200, json!({ "data": { "note": note } }))]);
        assert_eq!(gitlab.last_edit(7).await.unwrap().map(|edit| edit.is_by_author), expected, "{note}");
    }
}

#[tokio::test]
async fn former_targets_are_read_from_gitlabs_own_notes() {
    let statuses = format!("/repository/commits/{}/statuses?pipeline_id=500&per_page=100&page=1", commit('a'));
    let (gitlab, _server) = gitlab(vec![
        answer(&at("GET", "/merge_requests/7/approvals"), 200, json!({ "approved_by": [{ "user": user(2, "bob") }] })),
        answer(&at("GET", "/merge_requests/7/versions?per_page=100&page=1"), 200, json!([])),
        answer(&at("GET", "/merge_requests/7/reviewers"), 200, json!([])),
        notes(&[
            (1, "changed target branch from `main`x` to `bottom`", true),
            (1, "deleted the `bottom` branch. This merge request now targets the `main` branch", true),
            (1, "changed target branch from `forged` to `main`", false),
        ]),
        answer(
            &at("GET", "/merge_requests/7?include_diverged_commits_count=true"),
            200,
            json!({ "diverged_commits_count": 0 }),
        ),
        answer(&at("GET", &statuses), 200, json!([])),
    ]);
    let changes = gitlab.readiness(&facts()).await.unwrap().target_changes;
    assert_eq!(Vec::from_iter(changes.iter().map(|change| change.from.as_str())), ["main`x", "bottom"]);
}
