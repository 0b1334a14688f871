//! Who may command what, and when.

use plangate_base::types::Kind;
use plangate_control::memory::fixture::edit_run;
use plangate_findings::SeverityCounts;
use plangate_git_hosts::{Account, Checks, Comment};
use plangate_records::run::lifecycle::Status;
use serde_json::json;

use super::fake_git_host::commit;
use super::world::{ANA, BOB, CLEO, DAN, EVE, STRANGER, World};

/// A pull request with plans for both of its workspaces.
async fn planned(rules: serde_json::Value) -> World {
    let world = World::new(2, rules).await;
    world.reports(&commit('a'), 2, 2).await;
    world.all_become(Kind::PlanOnly, Status::Planned).await;
    world
}

#[tokio::test]
async fn a_command_counts_only_from_a_known_person_in_time_and_as_written() {
    let world = planned(json!({ "apply": "before-merge", "require": [] })).await;
    for (account, expected) in [
        (STRANGER, "`{\"host\":\"github.com\",\"user\":9}`"),
        (EVE, "`eve` is not allowed to propose runs."),
        (1000, "is a bot"),
    ] {
        world.forge.says(account, "/plangate apply", world.now());
        world.reconcile().await.unwrap();
        let (done, text) = world.answer().await;
        assert!(!done && text.contains(expected), "{text}");
    }
    world.forge.says(ANA, "/plangate apply", world.now());
    world.forge.page().comments.last_mut().unwrap().is_edited = true;
    world.reconcile().await.unwrap();
    assert!(world.answer().await.1.contains("edited"));
    world.forge.says(ANA, "/plangate apply", world.now());
    world.wait(901);
    world.reconcile().await.unwrap();
    assert!(world.answer().await.1.contains("15 minutes"));
    assert!(world.applies().is_empty());
    assert!(world.forge.page().reactions.values().all(|done| !done) && world.forge.page().reactions.len() == 5);

    world.forge.says(ANA, "Looks good.\n/plangate apply", world.now());
    world.reconcile().await.unwrap();
    assert_eq!(world.record().await.answers.len(), 5, "only the first line is a command");
}

#[tokio::test]
async fn all_missing_requirements_are_in_one_answer() {
    let world = planned(json!({ "apply": "before-merge" })).await;
    {
        let mut page = world.forge.page();
        page.readiness.approved_by.clear();
        page.readiness.is_behind = true;
        page.readiness.checks = super::fake_git_host::checks_that(&Checks::Failed(vec!["build".to_owned()]));
    }
    world.forge.says(ANA, "/plangate apply", world.now());
    world.reconcile().await.unwrap();
    let (_, text) = world.answer().await;
    assert!(
        ["reviews the latest commit", "`main` has newer commits", "`build`"].iter().all(|part| text.contains(part)),
        "{text}"
    );
    assert!(text.starts_with("`production`, `test`: ") || text.starts_with("`test`, `production`: "), "{text}");
    {
        let mut page = world.forge.page();
        page.readiness.approved_by = vec![Account { id: BOB, login: "bob".to_owned() }];
        (page.readiness.is_behind, page.readiness.checks) = (false, Vec::new());
    }
    world.forge.says(ANA, "/plangate apply", world.now());
    world.reconcile().await.unwrap();
    assert_eq!(world.applies().len(), 2);
}

#[tokio::test]
async fn a_command_during_a_reconciliation_finds_the_review_before_it() {
    let world = planned(json!({ "apply": "before-merge" })).await;
    world.forge.says(ANA, "/plangate apply", world.now());
    world.forge.page().readiness.approved_by.clear();
    world.forge.page().meanwhile = Some(("readiness", |page| {
        page.readiness.approved_by = vec![Account { id: BOB, login: "bob".to_owned() }];
        let first = page.comments[0].clone();
        page.comments.push(Comment { id: first.id + 1, ..first });
    }));
    world.reconcile().await.unwrap();
    // The second command has its own event.
    world.reconcile().await.unwrap();
    let done: Vec<bool> = world.record().await.answers.iter().map(|answer| answer.done).collect();
    assert_eq!((done, world.applies().len()), (vec![false, true], 2));
}

#[tokio::test]
async fn commands_follow_each_other() {
    let world = planned(json!({ "apply": "before-merge", "require": [] })).await;
    for text in ["/plangate apply", "/plangate apply", "/plangate cancel test", "/plangate apply"] {
        world.forge.says(ANA, text, world.now());
    }
    world.reconcile().await.unwrap();
    let answers = world.record().await.answers;
    let done: Vec<bool> = answers.iter().map(|answer| answer.done).collect();
    assert_eq!(done, [true, false, true, false], "{answers:?}");
    let statuses: Vec<Status> = world.applies().iter().map(|run| run.status).collect();
    assert_eq!(statuses.iter().filter(|status| **status == Status::Canceled).count(), 1);
    assert_eq!(statuses.len(), 3, "the canceled one was proposed again");
    assert!(answers[3].text.contains("`production`: An apply is already proposed"), "{}", answers[3].text);
}

#[tokio::test]
async fn a_failed_plan_is_repeated_from_the_same_bundle() {
    let world = planned(json!({ "apply": "before-merge", "require": [] })).await;
    for run in world.runs() {
        world.becomes(&run.id, Status::Failed).await;
    }
    world.forge.says(ANA, "/plangate apply", world.now());
    world.reconcile().await.unwrap();
    assert!(world.answer().await.1.contains("To plan again: `/plangate plan`"));
    world.wait(60);
    world.forge.says(ANA, "/plangate plan production", world.now());
    world.reconcile().await.unwrap();
    let newest = world.runs().pop().unwrap();
    assert_eq!((newest.kind, newest.status), (Kind::PlanOnly, Status::Proposed));
    world.becomes(&newest.id, Status::Planned).await;
    world.wait(60);
    world.forge.says(ANA, "/plangate apply production", world.now());
    world.reconcile().await.unwrap();
    assert_eq!(world.applies()[0].derived_from, Some(newest.id));
}

#[tokio::test]
async fn people_decide_in_comments_only_where_the_workspace_and_the_installation_allow_it() {
    let mut world = planned(json!({ "apply": "before-merge", "require": [], "decide": true })).await;
    world.forge.says(ANA, "/plangate apply production", world.now());
    world.reconcile().await.unwrap();
    world.all_become(Kind::Applicable, Status::AwaitingApproval).await;
    let digest = world.applies()[0].projection.as_ref().unwrap().object.digest;
    world.decisions.pull_requests = false;
    world.forge.says(BOB, &format!("/plangate approve production {digest}"), world.now());
    world.reconcile().await.unwrap();
    assert!(world.answer().await.1.contains("does not allow approving or rejecting in pull requests"));
    world.decisions.pull_requests = true;
    let other = plangate_base::digest::Digest::of(b"another");
    world.forge.says(BOB, &format!("/plangate approve production {other}"), world.now());
    world.reconcile().await.unwrap();
    let (done, text) = world.answer().await;
    assert!(!done && text.contains("does not match the run's redacted plan"), "{text}");
    world.forge.says(BOB, "/plangate reject production too late for a Friday", world.now());
    world.reconcile().await.unwrap();
    let run = world.applies().pop().unwrap();
    let decision = run.decision.unwrap();
    assert_eq!((run.status, decision.by.name()), (Status::Rejected, "bob"));
    assert_eq!(decision.reason.as_deref(), Some("too late for a Friday"));
}

#[tokio::test]
async fn author_and_merger_who_approve_in_a_comment_are_told_that_it_takes_another_approver() {
    let world = planned(json!({ "require": [], "decide": true })).await;
    world.reconcile().await.unwrap();
    {
        let mut page = world.forge.page();
        (page.facts.is_open, page.facts.merged_as) = (false, Some(commit('f')));
        page.facts.merged_by = Some(Account { id: BOB, login: "bob".to_owned() });
    }
    world.wait(60);
    world.reconcile().await.unwrap();
    world.wait(60);
    world.reports(&commit('f'), 2, 2).await;
    world.all_become(Kind::PlanOnly, Status::Planned).await;
    world.forge.says(CLEO, "/plangate apply production", world.now());
    world.reconcile().await.unwrap();
    world.all_become(Kind::Applicable, Status::AwaitingApproval).await;
    let digest = world.applies()[0].projection.as_ref().unwrap().object.digest;
    let approval = format!("/plangate approve production {digest}");
    for (account, person) in [(ANA, "ana"), (BOB, "bob")] {
        world.forge.says(account, &approval, world.now());
        world.reconcile().await.unwrap();
        let (done, text) = world.answer().await;
        assert!(!done && text.contains(&format!("`{person}` wrote, merged")), "{text}");
        assert!(text.contains("another approver"), "{text}");
        assert_eq!(world.applies()[0].status, Status::AwaitingApproval);
    }
    let shown = format!("{:?}", world.forge.page().own_comments);
    assert!(shown.contains("another approver"), "{shown}");
    world.forge.says(DAN, &approval, world.now());
    world.reconcile().await.unwrap();
    let decision = world.applies().pop().unwrap().decision.unwrap();
    assert_eq!((decision.by.name(), decision.projection), ("dan", digest));
}

#[tokio::test]
async fn a_comment_accepts_a_critical_finding_only_with_a_reason_unless_the_workspace_is_older() {
    // The setting, the critical findings and the end of the command. Then the recorded reason, if the run is approved.
    for (needs_reason, critical, end, expected) in [
        (true, 1, "", None),
        (true, 1, " REASON", None),
        (true, 1, " the table is empty", Some(Some("the table is empty"))),
        (true, 0, "", Some(None)),
        (false, 1, "", Some(None)),
    ] {
        let rules =
            json!({ "apply": "before-merge", "require": [], "decide": true, "critical_needs_reason": needs_reason });
        let world = planned(rules).await;
        world.forge.says(ANA, "/plangate apply production", world.now());
        world.reconcile().await.unwrap();
        world.all_become(Kind::Applicable, Status::AwaitingApproval).await;
        let run = world.applies().remove(0);
        let severities = SeverityCounts { critical, high: 1, ..SeverityCounts::default() };
        edit_run(&world.store.table, &run.id, |run| run.severities = Some(severities)).await;

        let digest = run.projection.unwrap().object.digest;
        world.forge.says(DAN, &format!("/plangate approve production {digest}{end}"), world.now());
        world.reconcile().await.unwrap();
        let decision = world.applies().remove(0).decision;
        assert_eq!(decision.as_ref().map(|one| one.reason.as_deref()), expected, "{needs_reason} {critical} {end}");
        let (is_done, answer) = world.answer().await;
        assert_eq!(
            (is_done, answer.contains("critical")),
            (expected.is_some(), critical > 0 && expected.flatten().is_none())
        );
    }
}
