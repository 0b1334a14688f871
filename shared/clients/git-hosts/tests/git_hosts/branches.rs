//! Ranges of commits: paging, the limit, and commits that the server does not know. And who has pushed to a branch.

use plangate_git_hosts::GitHost;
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

const BOT: u64 = 7;
const BOB: u64 = 2;

/// A push: the commit before it, the one after it, and its account. `0` is no commit, or no account.
type Push = (char, char, u64);

/// The pushes to a branch whose head is `c`, newest first, and whether they prove that only the bot has pushed.
const HISTORIES: [(&[Push], bool); 11] = [
    (&[('0', 'c', BOT)], true),
    (&[('b', 'c', BOT), ('a', 'b', BOT), ('0', 'a', BOT)], true),
    // The branch was deleted after the merge, or is used again.
    (&[('c', '0', BOB), ('0', 'c', BOT)], true),
    (&[('c', 'd', BOB), ('0', 'c', BOT)], true),
    // Bob has pushed: last, before the bot's force push, or first.
    (&[('b', 'c', BOB), ('0', 'b', BOT)], false),
    (&[('b', 'c', BOT), ('a', 'b', BOB), ('0', 'a', BOT)], false),
    (&[('b', 'c', BOT), ('0', 'b', BOB)], false),
    // A push is missing: the last, one in between, or the first.
    (&[('0', 'b', BOT)], false),
    (&[('b', 'c', BOT), ('0', 'a', BOT)], false),
    (&[('b', 'c', BOT)], false),
    (&[('0', 'c', 0)], false),
];

fn pusher(id: u64) -> Value {
    if id == 0 { Value::Null } else { json!({ "id": id, "login": "renovate", "username": "renovate" }) }
}

fn push_event(branch: &str, (before, after, by): Push) -> Value {
    let side = |letter| (letter != '0').then(|| commit(letter));
    let push = json!({ "ref_type": "branch", "ref": branch, "commit_from": side(before), "commit_to": side(after) });
    json!({ "author": pusher(by), "push_data": push })
}

fn events_page(page: u32) -> String {
    format!("GET /api/v4/projects/acme%2Fplatform%2Fshop/events?action=pushed&per_page=100&page={page}")
}

async fn is_bot_alone(forge: &dyn GitHost) -> bool {
    let found = forge.sole_pusher("update", &commit('c')).await.unwrap();
    found.inspect(|account| assert_eq!(account.id, BOT)).is_some()
}

#[tokio::test]
async fn only_all_pushes_since_the_creation_of_a_branch_prove_its_sole_pusher() {
    for (pushes, is_proven) in HISTORIES {
        for kind in ["push", "force_push"] {
            let activity = |(before, after, by): &Push| json!({ "before": commit(*before), "after": commit(*after), "actor": pusher(*by), "activity_type": kind });
            let path = "GET /repos/acme/shop/activity?ref=refs%2Fheads%2Fupdate&direction=desc&per_page=100";
            let (github, _server) = github(vec![answer(path, 200, pushes.iter().map(activity).collect())]);
            assert_eq!(is_bot_alone(&github).await, is_proven, "GitHub: {pushes:?}");
        }

        let events = pushes.iter().map(|push| push_event("update", *push));
        let (gitlab, _server) = gitlab(vec![answer(&events_page(1), 200, events.collect())]);
        assert_eq!(is_bot_alone(&gitlab).await, is_proven, "GitLab: {pushes:?}");
    }
}

#[tokio::test]
async fn gitlab_searches_a_thousand_pushes_for_the_creation_of_a_branch() {
    for (last_page, is_proven) in [(10, true), (11, false)] {
        let page = |number| {
            let mut events = vec![push_event("other", ('a', 'b', BOB)); 100];
            if number == last_page {
                events[50] = push_event("update", ('0', 'c', BOT));
            }
            answer(&events_page(number), 200, json!(events))
        };
        let (gitlab, server) = gitlab((1..=11).map(page).collect());
        assert_eq!((is_bot_alone(&gitlab).await, server.lines().len()), (is_proven, 10));
    }
}
