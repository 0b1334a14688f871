//! The card of a pull request whose merge applies its plans. `shared/interfaces/slack` has its words.

use plangate_control::pull_requests::records;
use plangate_control::table::keys::pull_request_key;
use plangate_records::run::on_merge::Outdated;
use plangate_records::run::{Agreement, CancelRecord, DecisionRecord, failure};

use super::pull_requests::pull_request;
use super::*;
use crate::testing::claim_for_merge;

const DAY: u32 = 24 * 3600;

fn decision(choice: &str) -> DecisionRecord {
    let by = json!({ "kind": "slack", "person": "bob", "team": "T0AAAAAAA", "user": "U0BOB" });
    let fields =
        json!({ "choice": choice, "by": by, "surface": "slack", "projection": Digest::of(PROJECTION), "at": at(0) });
    serde_json::from_value(fields).unwrap()
}

fn confirm(run: &mut Run) {
    run.status = Status::AwaitingApproval;
    run.on_merge.as_mut().unwrap().confirmed = true;
}

fn approve(run: &mut Run) {
    run.agreements.push(Agreement { decision: decision("approve"), groups: Vec::new() });
}

fn set_aside(cause: Outdated) -> impl Fn(&mut Run) {
    move |run| (run.status, run.on_merge.as_mut().unwrap().outdated) = (Status::Planned, Some(cause))
}

fn merge(run: &mut Run) {
    let source =
        json!({ "id": pull_request(), "commit": "f".repeat(40), "branch": "main", "merged": true, "includes": [] });
    (run.status, run.provenance) =
        (Status::Proposed, serde_json::from_value(json!({ "pull_request": source })).unwrap());
}

impl World {
    /// Each workspace has a reported run of commit `a` that is being planned. Its proposer can get direct messages.
    async fn with_open_pull_request(workspaces: usize) -> (Self, Vec<RunId>) {
        let (world, runs) = Self::with_pull_request(&vec!["C0CHANGES"; workspaces]).await;
        known(&world, "ana", &["read"]).await;
        let grant = json!({ "person": "ana", "workspaces": ["*"], "actions": ["read"] });
        world.put(DocumentKind::Grant, "everywhere", grant).await;
        for id in &runs {
            edit_run(&world.store, id, |run| {
                (run.provenance, run.on_merge) = (None, Some(claim_for_merge('a')));
                run.plan.as_mut().unwrap().expires_at = at(7 * DAY);
            })
            .await;
        }
        (world, runs)
    }

    /// Adds a later run like `first`, which is being planned.
    async fn another(&self, first: &RunId, number: u8, edit: impl FnOnce(&mut Run)) -> RunId {
        let first = RunRow::load(&self.store, first).await.unwrap().run;
        let id = RunId::new(at(number.into()), [number; 10]);
        self.propose("ana", &self.proposal(number.into(), first.workspace.clone(), b"bundle"), &id, now()).await;
        edit_run(&self.store, &id, |run| {
            (run.status, run.plan, run.projection) = (Status::Planning, first.plan, first.projection);
            edit(run);
        })
        .await;
        id
    }

    /// Makes these the runs that the reconciler has recorded.
    async fn recorded_runs(&self, ids: &[&RunId]) {
        let mut record = records::find(&self.store, &pull_request()).await.unwrap();
        record.runs.clear();
        for &id in ids {
            record.runs.insert(RunRow::load(&self.store, id).await.unwrap().run.workspace, id.clone());
        }
        let mut item = self.store.get(&pull_request_key(&pull_request())).await.unwrap().unwrap();
        item.body = json!({ "record": record, "leases": 0 }).to_string();
        self.store.transact(vec![Write::Put(item)]).await.unwrap();
    }

    /// Changes a run, and returns the kind and the channel of each call of Slack that follows.
    async fn edit(&self, id: &RunId, seconds: u32, edit: impl FnOnce(&mut Run)) -> Vec<String> {
        edit_run(&self.store, id, edit).await;
        let run = RunRow::load(&self.store, id).await.unwrap().run;
        Box::pin(self.notifier("call", seconds, async || Ok(self.wall.clone())).follow_run(&run)).await.unwrap();
        Vec::from_iter(self.wall.calls().iter().map(|call| call.split([':', '/']).next().unwrap().to_owned()))
    }

    async fn is_due(&self, id: &RunId, seconds: u32) -> bool {
        notices::is_due(&self.store, &RunRow::load(&self.store, id).await.unwrap().run, at(seconds)).await.unwrap()
    }

    fn has_button(&self, action: &str) -> bool {
        self.wall.text().contains(&format!("plangate.{action}"))
    }
}

const NOTHING: [&str; 0] = [];
const POST: [&str; 1] = ["post C0CHANGES"];
const UPDATE: [&str; 1] = ["update C0CHANGES"];
const NEWS: [&str; 2] = ["update C0CHANGES", "broadcast C0CHANGES"];

#[tokio::test]
async fn one_silent_card_follows_a_push_an_approval_the_merge_and_the_apply() {
    let (world, old) = World::with_open_pull_request(3).await;
    assert_eq!(world.edit(&old[0], 1, confirm).await, POST);
    assert_eq!(world.approvable().await, old[..1]);
    for id in &old[1..] {
        assert_eq!(world.edit(id, 2, confirm).await, UPDATE);
    }
    assert_eq!(world.approvable().await, old);

    // After the push, the second workspace has no changes, and the third is not planned at all.
    for id in &old {
        assert_eq!(world.edit(id, 3, set_aside(Outdated::Replaced)).await, UPDATE);
    }
    assert!(!world.has_button("approve") && !world.wall.text().contains(['✅', '❌']));
    let new = world.another(&old[0], 50, |run| run.on_merge = Some(claim_for_merge('b'))).await;
    let empty = world.another(&old[1], 51, |run| run.on_merge = Some(claim_for_merge('b'))).await;
    world.recorded_runs(&[&new, &empty]).await;
    assert_eq!(world.edit(&empty, 60, |run| run.status = Status::NoChanges).await, UPDATE);
    assert_eq!(world.edit(&new, 61, confirm).await, UPDATE);
    let text = world.wall.text();
    assert!(text.contains(&format!("v1 {new}")) && !text.contains("team-11") && !text.contains("team-12"), "{text}");

    assert_eq!(world.edit(&new, 62, approve).await, UPDATE);
    assert!(world.has_button("reject") && !world.has_button("approve"));
    assert_eq!(world.edit(&new, 63, merge).await, UPDATE);
    assert!(!world.has_button("reject"));
    for status in [Status::Approved, Status::Applying, Status::Applied] {
        let decided = |run: &mut Run| {
            (run.status, run.decision, run.agreements) = (status, Some(decision("approve")), Vec::new())
        };
        assert_eq!(world.edit(&new, 64, decided).await, UPDATE);
    }
    assert!(world.wall.text().contains('✅'));
}

#[tokio::test]
async fn a_claim_alone_gets_no_card_and_takes_none_over() {
    let (world, runs) = World::with_open_pull_request(2).await;
    // A draft is reported too, and never confirmed.
    assert_eq!(world.edit(&runs[1], 1, |run| run.status = Status::AwaitingApproval).await, NOTHING);
    assert_eq!(world.edit(&runs[0], 2, confirm).await, POST);
    assert_eq!(world.approvable().await, runs[..1]);

    let claim = world.another(&runs[0], 50, |run| run.on_merge = Some(claim_for_merge('b'))).await;
    for status in [Status::AwaitingApproval, Status::Failed] {
        assert_eq!(world.edit(&claim, 60, |run| run.status = status).await, NOTHING);
    }
}

#[tokio::test]
async fn an_open_pull_request_has_no_reminder_and_no_end_of_its_run_is_news() {
    let ends: [&dyn Fn(&mut Run); 3] = [
        &set_aside(Outdated::Expired),
        &|run| (run.status, run.decision) = (Status::Rejected, Some(decision("reject"))),
        &|run| (run.status, run.failure) = (Status::Failed, Some(failure(FailureReason::PlanErrored, "why"))),
    ];
    for end in ends {
        let (world, runs) = World::with_open_pull_request(1).await;
        let late = 7 * DAY - 60;
        assert_eq!(world.edit(&runs[0], 1, confirm).await, POST);
        assert!(!world.is_due(&runs[0], late).await);
        assert_eq!(world.edit(&runs[0], late, |_| {}).await, NOTHING);

        edit_run(&world.store, &runs[0], |run| run.ended_at = Some(at(late))).await;
        let mut calls = world.edit(&runs[0], late, end).await;
        calls.retain(|call| call != "post U0ANA");
        assert_eq!(calls, UPDATE);
        assert!(!world.wall.text().contains(r#""actions""#), "{}", world.wall.text());
    }
}

#[tokio::test]
async fn a_merged_plan_that_needs_a_person_is_a_new_request_with_its_own_reminder() {
    let (world, runs) = World::with_open_pull_request(1).await;
    let (run, merged) = (&runs[0], 5 * DAY);
    world.edit(run, 1, confirm).await;
    world.edit(run, merged, merge).await;

    let ask = |run: &mut Run| {
        (run.status, run.updated_at) = (Status::AwaitingApproval, at(merged));
        run.on_merge.as_mut().unwrap().evaluated_at = Some(at(merged));
        run.plan.as_mut().unwrap().expires_at = at(merged + DAY);
    };
    assert_eq!(world.edit(run, merged, ask).await, NEWS);
    assert!(world.has_button("approve"));

    let last_quarter = merged + DAY / 4 * 3;
    assert!(!world.is_due(run, last_quarter - 1).await && world.is_due(run, last_quarter).await);
    assert_eq!(world.edit(run, last_quarter, |_| {}).await, NEWS);
}

#[tokio::test]
async fn an_outdated_plan_is_no_bad_news_and_its_fresh_run_asks_on_the_same_card_without_the_recheck() {
    for has_fresh_run in [true, false] {
        let (world, runs) = World::with_open_pull_request(1).await;
        let (old, cause) = (&runs[0], Outdated::OtherState);
        world.edit(old, 1, confirm).await;
        world.edit(old, 2, merge).await;

        let purpose = json!({ "pull_request": "https://github.com/acme/shop/pull/42" });
        let check = world.another(old, 40, |run| run.purpose = serde_json::from_value(purpose).unwrap()).await;
        for status in [Status::Planned, Status::Failed] {
            let end = |run: &mut Run| (run.kind, run.status, run.ended_at) = (Kind::PlanOnly, status, Some(at(41)));
            assert_eq!(world.edit(&check, 41, end).await, NOTHING);
        }

        let plan_again = |run: &mut Run| {
            merge(run);
            let source = run.pull_request_mut().unwrap();
            (source.reviewed, source.outdated) = (Some(old.clone()), Some(cause));
        };
        let fresh = world.another(old, 50, plan_again).await;
        let refuse = |run: &mut Run| {
            (run.status, run.ended_at, run.decision) = (Status::Failed, Some(at(50)), Some(decision("approve")));
            run.failure = Some(failure(FailureReason::StateIdentityMismatch, "why"));
            run.on_merge.as_mut().unwrap().outdated = has_fresh_run.then_some(cause);
            run.renewed_as = has_fresh_run.then(|| fresh.clone());
        };
        let calls = world.edit(old, 50, refuse).await;
        if !has_fresh_run {
            assert_eq!(calls, ["update C0CHANGES", "post C0CHANGES", "post U0ANA"]);
            continue;
        }
        assert_eq!(calls, UPDATE);
        assert!(world.wall.text().contains(cause.clause()) && world.wall.text().contains('⏳'));

        assert_eq!(world.edit(&fresh, 60, |run| run.status = Status::AwaitingApproval).await, NEWS);
        let text = world.wall.text();
        assert!(text.contains(cause.clause()) && text.contains(&format!("v1 {fresh}")), "{text}");
    }
}

fn reject(reason: &str) -> impl Fn(&mut Run) {
    move |run| {
        let rejection = DecisionRecord { reason: Some(reason.to_owned()), ..decision("reject") };
        (run.status, run.decision, run.ended_at) = (Status::Rejected, Some(rejection), Some(at(2)));
    }
}

fn by_job(run: &mut Run) {
    (run.proposer.person, run.proposer.changed_by) = ("job".parse().unwrap(), vec!["ana".parse().unwrap()]);
}

#[tokio::test]
async fn the_author_gets_each_reason_once_however_many_workspaces_it_is_for() {
    let (world, runs) = World::with_open_pull_request(3).await;
    for id in &runs {
        edit_run(&world.store, id, by_job).await;
        world.edit(id, 1, confirm).await;
    }
    let is_told = async |id, reason| world.edit(id, 2, reject(reason)).await.contains(&"post U0ANA".to_owned());

    assert!(is_told(&runs[0], "too large").await);
    assert!(world.wall.text().contains("bob rejected it: too large") && world.wall.text().contains("#42"));
    assert!(!is_told(&runs[0], "too large").await, "the same event again");
    assert!(!is_told(&runs[1], "too large").await && !is_told(&runs[1], "too large").await);
    assert!(is_told(&runs[2], "not on a Friday").await);

    let again = world.another(&runs[0], 50, |run| run.on_merge = Some(claim_for_merge('a'))).await;
    assert!(is_told(&again, "too large").await, "a second rejection in the same workspace");
}

#[tokio::test]
async fn the_author_gets_the_reason_if_the_merger_rejects_an_approved_run() {
    let (world, runs) = World::with_open_pull_request(1).await;
    let rejects = |run: &mut Run| {
        by_job(run);
        merge(run);
        let cancel = CancelRecord { by: decision("reject").by, reason: Some("wait".into()), at: at(2), rejects: true };
        (run.proposer.person, run.decision) = ("bob".parse().unwrap(), Some(decision("approve")));
        (run.status, run.cancel, run.ended_at) = (Status::Canceled, Some(cancel), Some(at(2)));
    };
    assert_eq!(world.edit(&runs[0], 2, rejects).await, ["post U0ANA"]);
    assert!(world.wall.text().contains("bob rejected it: wait"));
}

#[tokio::test]
async fn a_push_repeats_no_reply_in_the_thread() {
    let (world, runs) = World::with_open_pull_request(1).await;
    let follow = async |id: &RunId, edit: &dyn Fn(&mut Run)| {
        edit_run(&world.store, id, edit).await;
        let run = RunRow::load(&world.store, id).await.unwrap().run;
        let notifier =
            Notifier { has_failure_links: true, ..world.notifier("call", 60, async || Ok(world.wall.clone())) };
        Box::pin(notifier.follow_run(&run)).await.unwrap();
    };
    follow(&runs[0], &confirm).await;

    let new = world.another(&runs[0], 50, |run| run.on_merge = Some(claim_for_merge('b'))).await;
    world.recorded_runs(&[&new]).await;
    follow(&runs[0], &set_aside(Outdated::Replaced)).await;
    follow(&new, &confirm).await;
    let calls = world.wall.calls();
    assert!(calls.len() == 3 && calls.iter().all(|call| !call.starts_with("broadcast")), "{calls:?}");
}

#[tokio::test]
async fn a_reply_in_the_thread_is_repeated_only_if_slack_has_refused_it() {
    for (code, replies) in [("timeout", 1), ("ratelimited", 2)] {
        let (world, runs) = World::with_open_pull_request(1).await;
        world.edit(&runs[0], 1, confirm).await;
        world.edit(&runs[0], 2, merge).await;
        *world.wall.next_broadcast.lock().unwrap() = Some(CallError::later(code));
        let calls = world.edit(&runs[0], 3, |run| run.status = Status::AwaitingApproval).await;
        assert_eq!(calls.iter().filter(|call| call.starts_with("broadcast")).count(), replies, "{code}");
        assert_eq!(world.edit(&runs[0], 4, |_| {}).await, NOTHING);
    }
}
