//! The kept history answers as the repository does, whatever its shape and the order of the questions.

use plangate_base::purpose::CommitId;
use plangate_control::pull_requests::memos::Memo;
use plangate_git_hosts::{CommitNode, GitHost as _};

use super::repository::{Host, Resources};
use crate::survey::kept_history::KeptHistory;
use crate::tests::world::{World, id};

#[tokio::test]
async fn ranges_and_ancestors_are_those_of_the_repository() {
    let sorted = |commits: Option<Vec<CommitNode>>| {
        commits.map(|mut commits| {
            commits.sort_by(|one, other| one.id.cmp(&other.id));
            commits
        })
    };
    let mut answered = 0;
    for seed in 0..60 {
        let (world, host, mut random) =
            (World::new(0, serde_json::json!({})).await, Host::default(), fastrand::Rng::with_seed(seed));
        let mut all: Vec<CommitId> = Vec::new();
        for _ in 0..40 {
            // Mostly branches and merges near the newest commit, and sometimes another root.
            let count = if all.is_empty() || random.u8(..30) == 0 { 0 } else { random.usize(1..=2) };
            let parents =
                Vec::from_iter((0..count).map(|_| all[random.usize(all.len().saturating_sub(5)..all.len())].clone()));
            all.push(host.get().commit(&parents, Resources::new()));
        }
        all.push("f".repeat(40).parse().unwrap());

        for _ in 0..30 {
            // Each question comes from another process, which has only the table.
            let mut kept = KeptHistory::new(&world.store, &host, Memo::history(&id().repository, "main"), world.now());
            let [base, head] = [(); 2].map(|()| &all[random.usize(..all.len())]);
            if base == head {
                continue;
            }
            assert_eq!(
                sorted(kept.between(base, head).await.unwrap()),
                sorted(host.commits_between(base, head).await.unwrap()),
                "seed {seed}"
            );
            if let Some(known) = kept.with(head).await.unwrap() {
                let below_floor = host.contains(&known.floor, base).await.unwrap();
                assert_eq!(
                    known.contains(head, base).unwrap_or(below_floor),
                    host.contains(head, base).await.unwrap(),
                    "seed {seed}"
                );
                answered += 1;
            }
        }
    }
    assert!(answered > 1_000, "{answered}");
}
