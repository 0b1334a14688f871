//! What a summary says of a plan that its merge applies, and of the fresh run that replaces an outdated one.

use plangate_overview::{Fact, FactKind, RunContext, RunSummary, Waiting};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::{OnMerge, Outdated, ReviewGap};
use serde_json::{Value, json};

use crate::planned_run::{PlannedRun, update};

fn id() -> Value {
    json!({ "repository": "github.com/acme/shop", "number": 42 })
}

/// The facts of an open pull request's run after `edit`, while three runs are queued in its workspace.
fn facts(edit: impl FnOnce(&mut Run)) -> Vec<Fact> {
    let PlannedRun { mut run, projection } =
        PlannedRun::from_resources("shop", &[update("a.x", json!({ "n": 1 }), json!({ "n": 2 }))]);
    let rules = json!({ "repository": "github.com/acme/shop", "apply": "on-merge", "decide": true });
    run.pinned.as_mut().unwrap().spec.pull_requests = serde_json::from_value(rules).unwrap();
    (run.decision, run.review, run.agreements, run.required_approvals) = (None, None, Vec::new(), Vec::new());
    let (id, commit) = (serde_json::from_value(id()).unwrap(), "a".repeat(40).parse().unwrap());
    run.on_merge = Some(Box::new(OnMerge::new(id, commit, "pipeline".parse().unwrap())));
    edit(&mut run);

    let context = RunContext { waiting: Waiting { queued: Some(3), ..Waiting::default() }, ..RunContext::default() };
    RunSummary::new(&run, Some(projection.view().unwrap()), context).facts
}

fn on_merge(run: &mut Run) -> &mut OnMerge {
    run.on_merge.as_mut().unwrap()
}

fn review(run: &mut Run) {
    let by = json!({ "kind": "forge", "person": "bob", "host": "github.com", "user": 7 });
    let decision = json!({
        "choice": "approve", "by": by, "surface": "pull-request", "projection": run.bundle.digest, "at": run.proposed_at,
    });
    on_merge(run).reviews = serde_json::from_value(json!([{ "decision": decision }])).unwrap();
}

fn merge(run: &mut Run) {
    let source = json!({ "id": id(), "commit": "b".repeat(40), "branch": "main", "merged": true, "includes": [] });
    run.provenance = serde_json::from_value(json!({ "pull_request": source })).unwrap();
}

/// A fresh run whose plan has this difference from the reviewed one.
fn fresh(run: &mut Run, named: &[&str]) {
    merge(run);
    run.on_merge = None;
    let source = run.pull_request_mut().unwrap();
    source.outdated = Some(Outdated::OtherState);
    source.difference = serde_json::from_value(json!({ "named": named, "total": named.len() })).unwrap();
}

#[test]
fn only_a_run_outside_pull_requests_bypasses_them_and_only_a_merged_plan_holds_up_the_queue() {
    let seen = |facts: Vec<Fact>| {
        (facts.iter().any(|fact| fact.label == "unreviewed"), facts.iter().any(|fact| fact.kind == FactKind::Lock))
    };
    assert_eq!(seen(facts(|_| ())), (false, false));
    assert_eq!(seen(facts(merge)), (false, true));
    assert_eq!(seen(facts(|run| run.on_merge = None)), (true, true));
}

#[test]
fn each_stage_says_what_an_approval_does_or_why_a_person_is_asked_again() {
    type Edit = fn(&mut Run);
    let stages: [(&str, Edit); 10] = [
        ("open", |_| ()),
        ("reviewed", review),
        ("reviewed in vain", |run| {
            review(run);
            on_merge(run).review_gap = Some(ReviewGap::Critical);
        }),
        ("expired", |run| (run.status, on_merge(run).outdated) = (Status::Planned, Some(Outdated::Expired))),
        ("merged with another", |run| {
            merge(run);
            on_merge(run).review_gap = Some(ReviewGap::OtherMerge);
        }),
        ("merged, with a new finding", |run| {
            merge(run);
            run.late_findings = Some(1);
        }),
        ("old", |run| {
            merge(run);
            (run.status, run.recheck) = (Status::Approved, Some(run.id.clone()));
        }),
        ("outdated", |run| {
            merge(run);
            (run.status, run.renewed_as) = (Status::Canceled, Some(run.id.clone()));
            on_merge(run).outdated = Some(Outdated::OtherPolicy);
        }),
        ("fresh, the same", |run| fresh(run, &[])),
        ("fresh, another", |run| fresh(run, &["also destroys a.y"])),
    ];

    let mut text = String::new();
    for (stage, edit) in stages {
        text += &format!("{stage}\n");
        let is_told = |fact: &&Fact| {
            matches!(fact.kind, FactKind::Merge | FactKind::Approval | FactKind::Agreed) || fact.label == "reviewed"
        };
        for fact in facts(edit).iter().filter(is_told) {
            text += &format!("  {:?}, {}: {}\n", fact.weight, fact.label, fact.text);
        }
    }
    insta::assert_snapshot!(text);
}
