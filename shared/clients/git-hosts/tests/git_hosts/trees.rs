//! A directory is listed whole or not at all.

use plangate_git_hosts::{GitHost, TreeEntry};
use serde_json::{Value, json};

use crate::commit;
use crate::github::github;
use crate::gitlab::gitlab;
use crate::server::answer;

/// An entry with the fields of both APIs.
fn entry(name: &str, mode: &str) -> Value {
    json!({ "path": name, "name": name, "mode": mode, "sha": commit('e'), "id": commit('e') })
}

#[tokio::test]
async fn github_lists_a_directory_by_its_id() {
    let tree = |id, entries: Value, truncated| {
        let request = format!("GET /repos/acme/shop/git/trees/{}", commit(id).as_str());
        answer(&request, 200, json!({ "tree": entries, "truncated": truncated }))
    };
    let (github, _server) = github(vec![
        tree('a', json!([entry("link", "120000"), entry("main.tf", "100644"), entry("modules", "040000")]), false),
        tree('b', json!([entry("main.tf", "100644"), entry("main.tf", "100755")]), false),
        tree('e', json!([entry("main.tf", "100644")]), true),
    ]);

    let root = github.directory(&commit('a'), "", &TreeEntry::root(&commit('a'))).await.unwrap();
    let kinds = Vec::from_iter(root.values().map(|one| (one.is_file(), one.is_directory())));
    assert_eq!(kinds, [(false, false), (true, false), (false, true)]);

    let truncated = github.directory(&commit('a'), "modules", &root["modules"]).await;
    assert_eq!(truncated.unwrap_err().code(), "too_many_entries");
    let ambiguous = github.directory(&commit('b'), "", &TreeEntry::root(&commit('b'))).await;
    assert_eq!(ambiguous, Err(plangate_git_hosts::CallError::unreadable()));
}

#[tokio::test]
async fn gitlab_lists_all_pages_of_a_directory_by_its_path() {
    let page = |below: &str, page: u8, entries: Value| {
        let tree = "GET /api/v4/projects/acme%2Fplatform%2Fshop/repository/tree";
        answer(&format!("{tree}?ref={}{below}&per_page=100&page={page}", commit('a').as_str()), 200, entries)
    };
    let (gitlab, _server) = gitlab(vec![
        page("", 1, (0..100).map(|number| entry(&format!("{number}.tf"), "100644")).collect()),
        page("", 2, json!([entry("modules", "040000")])),
        page("&path=modules%2Fa%26b", 1, json!([])),
    ]);

    let root = gitlab.directory(&commit('a'), "", &TreeEntry::root(&commit('a'))).await.unwrap();
    assert_eq!((root.len(), root["modules"].id.as_str()), (101, commit('e').as_str()));
    let unknown = gitlab.directory(&commit('a'), "modules/a&b", &root["modules"]).await;
    assert_eq!(unknown, Err(plangate_git_hosts::CallError::unreadable()));
}
