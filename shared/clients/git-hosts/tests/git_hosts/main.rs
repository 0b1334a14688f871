//! The clients of GitHub and GitLab against a small server, which answers in the form that both document.
#![allow(clippy::unwrap_used, clippy::panic, clippy::indexing_slicing, reason = "a test that cannot go on fails")]

mod branches;
mod github;
mod github_webhook;
mod gitlab;
mod gitlab_webhook;
mod job;
mod limits;
mod server;
mod trees;

use plangate_base::purpose::CommitId;
use plangate_git_hosts::{Account, State, Status, WrittenComment};

fn commit(digit: char) -> CommitId {
    digit.to_string().repeat(40).parse().unwrap()
}

fn account(id: u64, login: &str) -> Account {
    Account { id, login: login.to_owned() }
}

fn status(state: State, summary: &str) -> Status {
    let page = Some("https://plangate.example.com/run".to_owned());
    Status { name: "plangate/production".to_owned(), state, summary: summary.to_owned(), page, has_actions: false }
}

const WRITTEN_AT: &str = "2026-11-30T07:00:00Z";

fn written_json(id: u64) -> serde_json::Value {
    serde_json::json!({ "id": id, "updated_at": WRITTEN_AT })
}

fn written_comment(id: u64) -> WrittenComment {
    WrittenComment { id, at: WRITTEN_AT.parse().unwrap() }
}
