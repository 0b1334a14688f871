//! Ranges of commits: paging, the limit, and commits that the server does not know.

use plangate_forge::Forge;
use serde_json::{Value, json};

use crate::commit;
use crate::github::github;
use crate::gitlab::gitlab;
use crate::server::answer;

/// Commits with the fields of both APIs.
fn commits(numbers: impl Iterator<Item = u32>) -> Value {
    let sha = |number| format!("{number:040}");
    numbers.map(|n| json!({ "sha": sha(n), "parents": [{ "sha": sha(n - 1) }], "author": {}, "id": sha(n), "parent_ids": [sha(n - 1)] })).collect()
}

#[tokio::test]
async fn github_lists_a_range_whole_or_not_at_all() {
    let page = |base, page| {
        format!(
            "GET /repos/acme/shop/compare/{}...{}?per_page=100&page={page}",
            commit(base).as_str(),
            commit('f').as_str()
        )
    };
    let (github, _server) = github(vec![
        answer(&page('a', 1), 200, json!({ "total_commits": 101, "commits": commits(1..=100) })),
        answer(&page('a', 2), 200, json!({ "total_commits": 101, "commits": commits(101..=101) })),
        answer(&page('b', 1), 404, json!({})),
        answer(&page('c', 1), 200, json!({ "total_commits": 2_001, "commits": commits(1..=100) })),
    ]);

    let range = github.commits_between(&commit('a'), &commit('f')).await.unwrap().unwrap();
    assert_eq!((range.len(), &range[0].parents[0]), (101, &range[1].id));
    assert_eq!(github.commits_between(&commit('b'), &commit('f')).await, Ok(None));
    assert_eq!(github.commits_between(&commit('c'), &commit('f')).await.unwrap_err().code(), "too_many_entries");
}

#[tokio::test]
async fn gitlab_does_not_make_an_unknown_commit_an_empty_range() {
    let repository = "GET /api/v4/projects/acme%2Fplatform%2Fshop/repository";
    let head = commit('f');
    let page = |base, page| {
        format!("{repository}/commits?ref_name={}..{}&per_page=100&page={page}", commit(base).as_str(), head.as_str())
    };
    let merge_base =
        format!("{repository}/merge_base?refs%5B%5D={}&refs%5B%5D={}", head.as_str(), commit('b').as_str());
    let (gitlab, _server) = gitlab(vec![
        answer(&page('a', 1), 200, commits((2..=101).rev())),
        answer(&page('a', 2), 200, commits(1..=1)),
        answer(&page('b', 1), 200, json!([])),
        answer(&merge_base, 400, json!({ "message": "Could not find ref" })),
    ]);

    assert_eq!(gitlab.commits_between(&commit('a'), &head).await.unwrap().unwrap().len(), 101);
    assert_eq!(gitlab.commits_between(&commit('b'), &head).await, Ok(None));
}
