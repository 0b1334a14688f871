//! The client of a CI job.

use plangate_git_hosts::job::{IfMissing, JobPullRequest};
use serde_json::json;

use crate::server::{Server, answer};

const COMMENTS: &str = "GET /repos/acme/shop/issues/12/comments?per_page=100&page=1";
const POST: &str = "POST /repos/acme/shop/issues/12/comments";

fn on_github(server: &Server, token: &str) -> JobPullRequest {
    JobPullRequest::on_github(&server.address, token, "acme/shop", 12, "bot")
}

#[test]
fn only_a_note_of_the_tokens_own_account_is_replaced() {
    let notes = "/projects/acme%2Fshop/merge_requests/12/notes";
    let note = |id: u64, author: u64| json!({ "id": id, "body": "<!-- a -->\nold", "author": { "id": author } });
    let server = Server::start(vec![
        answer("GET /user", 200, json!({ "id": 7 })),
        answer(&format!("GET {notes}?per_page=100&page=1"), 200, json!([note(1, 8), note(2, 7)])),
        answer(&format!("PUT {notes}/2"), 200, json!({})),
    ]);
    let merge_request = JobPullRequest::on_gitlab(&server.address, "token", "acme/shop", 12);
    merge_request.write_comment("<!-- a -->\nnew", IfMissing::Skip).unwrap();
    assert_eq!(server.lines().last().unwrap(), &format!("PUT {notes}/2"));
}

#[test]
fn a_new_comment_is_sent_again_only_after_a_rate_limit() {
    let server = Server::start(vec![
        answer(COMMENTS, 200, json!([])),
        answer(POST, 429, json!({})).with("retry-after", 0),
        answer(POST, 502, json!({})),
    ]);
    let error = on_github(&server, "token").write_comment("a", IfMissing::Create).unwrap_err();
    assert!(!error.is_denied());
    assert_eq!(server.lines(), [COMMENTS, POST, POST]);
}

#[test]
fn an_invalid_token_is_neither_sent_nor_repeated() {
    let server = Server::start(Vec::new());
    let error = on_github(&server, "planted\ntoken").description().unwrap_err();
    assert!(server.lines().is_empty() && !format!("{error} {error:?}").contains("planted"));
}
