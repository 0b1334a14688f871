//! The job of a push waits until plangate knows which pull request that has merged.

use std::sync::atomic::{AtomicUsize, Ordering};

use serde_json::{Value, json};

use super::{Job, answer, plan, shop, widen};
use crate::gate::{Gate, ok};

#[test]
fn the_number_in_a_subject_counts_only_if_the_commit_has_merged_that_pull_request() {
    let repository = shop();
    let before = repository.git(&["rev-parse", "main"]);
    widen(repository.folder.path());
    let job = Job::of_push(&repository.commit("Widen the queue (#42)"), &before, "Widen the queue (#42)");

    for (origin, is_confirmed) in [
        (json!({ "kind": "merge", "number": 42 }), true),
        (json!({ "kind": "merge", "number": 43 }), false),
        (json!({ "kind": "direct" }), false),
    ] {
        let reports = AtomicUsize::new(0);
        let gate = Gate::answering(move |request, _| match request.path() {
            "/v1/pull-requests" if reports.fetch_add(1, Ordering::Relaxed) < 2 => {
                ok(&json!({ "published": true, "origin": { "kind": "pending" } }))
            }
            "/v1/pull-requests" => ok(&json!({ "published": true, "origin": origin })),
            _ => answer(request, Some(true)),
        });
        let said = plan(&gate, &repository, &["--json"], &job.variables());
        assert_eq!((said.code, said.json()["pull_request"].is_string()), (0, is_confirmed), "{said:?}");

        let proposals = Vec::from_iter(gate.seen_at("POST", "/v1/runs").iter().map(|request| request.json()));
        let expected = if is_confirmed { json!("https://github.com/acme/infra/pull/42") } else { Value::Null };
        assert!(!proposals.is_empty());
        assert!(proposals.iter().all(|one| one["purpose"]["pull_request"] == expected), "{proposals:?}");
    }
}
