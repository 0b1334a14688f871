//! What both clients do when a forge is slow, down, or asks for fewer requests.

use std::time::{Duration, SystemTime, UNIX_EPOCH};

use plangate_git_hosts::{CallError, GitHost, GitLab, GitLabServer, RateLimit, Token};
use plangate_test_support::{Reply, raw};
use serde_json::json;

use crate::github::github;
use crate::gitlab::gitlab;
use crate::server::{Answer, Server, answer, bytes};

const PULL: &str = "GET /repos/acme/shop/pulls/42";
const SETTINGS: &str = "GET /repos/acme/shop";

fn settings() -> Answer {
    answer(SETTINGS, 200, json!({ "default_branch": "main" }))
}

fn later(code: &str, after: Option<u32>) -> CallError {
    CallError::Later { code: code.to_owned(), after }
}

#[tokio::test]
async fn a_limit_says_how_long_to_wait() {
    let in_a_while = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs() + 500;
    let refused = |status, message| answer(PULL, status, json!({ "message": message }));
    for (answer, expected) in [
        (refused(429, "Too many requests").with("retry-after", 7), 7..=7),
        (refused(403, "You have exceeded a secondary rate limit").with("retry-after", 30), 30..=30),
        (refused(403, "You have exceeded a secondary rate limit"), 60..=60),
        // The headers of the limit of an hour are in each answer.
        (
            refused(403, "You have exceeded a secondary rate limit")
                .with("x-ratelimit-remaining", 4000)
                .with("x-ratelimit-reset", in_a_while),
            60..=60,
        ),
        (
            refused(403, "API rate limit exceeded")
                .with("x-ratelimit-remaining", 0)
                .with("x-ratelimit-reset", in_a_while),
            400..=500,
        ),
        (refused(429, "Retry later").with("ratelimit-reset", in_a_while), 400..=500),
    ] {
        let (github, _server) = github(vec![answer]);
        let Err(CallError::Later { code, after: Some(after) }) = github.pull_request(42).await else {
            panic!("no limit")
        };
        assert_eq!(code, "rate_limited");
        assert!(expected.contains(&after), "{after} is not in {expected:?}");
    }
}

#[tokio::test]
async fn other_failures_are_temporary_or_final() {
    let path = "GET /api/v4/projects/acme%2Fplatform%2Fshop/merge_requests/7";
    let never = |code: &str| CallError::Never { code: code.to_owned() };
    for (answer, expected) in [
        (answer(path, 503, json!({})), later("http_503", None)),
        (answer(path, 502, json!({})).with("retry-after", 9), later("http_502", Some(9))),
        (answer(path, 401, json!({ "message": "401 Unauthorized" })), later("http_401", None)),
        (answer(path, 403, json!({ "error": "insufficient_scope" })), never("no_permission")),
        (answer(path, 400, json!({})), never("http_400")),
        (bytes(path, 200, b"<html>Sign in</html>"), later("unreadable_answer", None)),
        (answer(path, 200, json!({ "iid": 7 })), later("unreadable_answer", None)),
    ] {
        let (gitlab, _server) = gitlab(vec![answer]);
        assert_eq!(gitlab.pull_request(7).await, Err(expected));
    }
}

#[tokio::test]
async fn no_token_follows_a_redirect_to_another_server() {
    let other = Server::start(vec![]);
    let away = answer(PULL, 301, json!({})).with("location", format!("{}/repos/acme/shop/pulls/42", other.address));
    let (github, _server) = github(vec![away]);
    assert_eq!(github.pull_request(42).await.unwrap_err().code(), "redirected_to_another_host");
    assert!(other.asked().is_empty());
    let circle = answer(PULL, 302, json!({})).with("location", "/repos/acme/shop/pulls/42");
    let (github, _server) = crate::github::github(vec![circle]);
    assert_eq!(github.pull_request(42).await.unwrap_err().code(), "too_many_redirects");
}

#[tokio::test]
async fn a_silent_server_is_given_up() {
    let silent = plangate_test_support::Server::scripted(&[Reply::Silence]);
    let repository = "127.0.0.1/acme/shop".parse().unwrap();
    let server = GitLabServer::new(&silent.address(), Duration::from_millis(200)).unwrap();
    let gitlab = GitLab::new(&server, &Token::new("glpat-1").unwrap(), &repository).unwrap();
    assert_eq!(gitlab.pull_request(7).await, Err(later("timeout", None)));
}

#[tokio::test]
async fn the_projects_of_a_gitlab_share_its_connections() {
    let mut is_first = true;
    let url = raw::serve(move |mut connection| {
        while is_first && connection.answer("HTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\ntext") {}
        is_first = false;
    });
    let server = GitLabServer::new(&url, Duration::from_secs(60)).unwrap();
    for project in ["127.0.0.1/acme/shop", "127.0.0.1/acme/office"] {
        let gitlab = GitLab::new(&server, &Token::new("glpat-1").unwrap(), &project.parse().unwrap()).unwrap();
        assert_eq!(gitlab.file("a", "main").await, Ok(Some(b"text".to_vec())), "{project}");
    }
}

#[tokio::test]
async fn a_refused_write_delays_only_writes_and_is_not_sent_again_at_once() {
    let refused = answer(
        "POST /repos/acme/shop/issues/comments/1/reactions",
        403,
        json!({ "message": "a secondary rate limit" }),
    );
    let (github, server) = github(vec![refused, settings()]);
    assert_eq!(github.react(42, 1, true).await, Err(RateLimit::Writes.error(60)));

    server.asked();
    assert_eq!(RateLimit::of(&github.react(42, 1, true).await.unwrap_err()), Some(RateLimit::Writes));
    assert_eq!(github.default_branch().await.unwrap(), "main");
    assert_eq!(server.lines(), [SETTINGS]);
}

#[tokio::test]
async fn each_further_refusal_doubles_the_pause() {
    let refused = || answer(SETTINGS, 429, json!({}));
    let (github, _server) = github(vec![refused(), refused(), refused(), settings(), refused()]);
    for pause in [Some(60), Some(120), Some(240), None, Some(60)] {
        assert_eq!(github.default_branch().await.err(), pause.map(|pause| RateLimit::Requests.error(pause)));
    }
}

#[tokio::test]
async fn the_last_tenth_of_the_requests_is_the_reserve() {
    let reset = SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_secs() + 500;
    let left = |remaining: u32| {
        settings()
            .with("x-ratelimit-limit", 5000)
            .with("x-ratelimit-remaining", remaining)
            .with("x-ratelimit-reset", reset)
    };
    let (github, _server) = github(vec![left(500), left(499), left(5000)]);
    for is_reserved in [false, true, false] {
        github.default_branch().await.unwrap();
        assert_eq!(github.reserved_for().is_some(), is_reserved);
    }
}

#[tokio::test]
async fn changed_pull_requests_are_listed_back_to_a_time() {
    let since = "2026-11-30T10:00:00Z".parse().unwrap();
    let listed = json!([{ "number": 7, "updated_at": "2026-11-30T10:00:00Z" }, { "number": 8, "updated_at": "2026-11-30T09:59:59Z" }]);
    let page =
        answer("GET /repos/acme/shop/pulls?state=all&sort=updated&direction=desc&per_page=100&page=1", 200, listed);
    let (github, _server) = github(vec![page.with("link", r#"<https://api.github.com/x>; rel="next""#)]);
    assert_eq!(github.changed_pull_requests(since).await, Ok(vec![7]));

    let path = "GET /api/v4/projects/acme%2Fplatform%2Fshop/merge_requests?view=simple&updated_after=2026-11-30T10:00:00Z&per_page=100&page=1";
    let (gitlab, _server) = gitlab(vec![answer(path, 200, json!([{ "iid": 7 }]))]);
    assert_eq!(gitlab.changed_pull_requests(since).await, Ok(vec![7]));
}
