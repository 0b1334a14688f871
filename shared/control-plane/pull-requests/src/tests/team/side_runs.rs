//! Readers get their runs in the pull request that changes their outputs, and a command runs any workspace of the repository.

mod commands;
mod elsewhere;

use std::time::{Duration, Instant};

use plangate_api::{ChangeState, Checklist, RunView, Standing, StepCode};
use plangate_base::purpose::PullRequestId;
use plangate_control::actions::report::put_report;
use plangate_control::pull_requests::checklists::add_to;
use plangate_control::pull_requests::records::{self, PullRequestRecord};
use plangate_control::renewals::renew;
use plangate_control::workspaces::standing;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::auto_approval::{auto_approval, reasons};
use super::cases::shows;
use super::gate::{BRANCH_JOB, Team, has_stop};
use super::repository::Method;
use super::shop::{Line, shop_team};
use crate::Worker;
use crate::tests::world::{ANA, APP, BILLING, BOB, CLEO, DAN, NETWORK, id, workspace};

const NEW_SUBNET: Line<'static> = (NETWORK, "subnets", "a,b,c");

impl Team {
    async fn record_of(&self, number: u64) -> PullRequestRecord {
        records::find(&self.world.store, &PullRequestId { number, ..id() }).await.unwrap()
    }

    async fn side_run(&self, number: u64, place: u8) -> Option<Run> {
        let entry = self.record_of(number).await.side_runs.remove(&workspace(place))?;
        Some(self.run(&entry.run?).await)
    }

    fn side_applies(&self, place: u8) -> Vec<Run> {
        self.world.runs().into_iter().filter(|run| run.is_side_run() && run.workspace == workspace(place)).collect()
    }

    /// What Slack and the console show for a run.
    async fn checklist_of(&self, run: Run) -> Checklist {
        let mut view = RunView::from(run);
        add_to(&self.world.store, [&mut view]).await.unwrap();
        view.to_checklist()
    }

    /// Merges a change of `network`, and has it applied.
    async fn changes_network(&mut self, by: u64, line: Line<'_>) -> u64 {
        let number = self.lands_change(by, &[line]).await;
        self.decides_in(NETWORK, DAN, Choice::Approve).await;
        assert_eq!(self.value(NETWORK, line.1), line.2);
        number
    }

    async fn grants(&mut self, person: &str, places: &[u8], actions: &[&str]) {
        let workspaces = Vec::from_iter(places.iter().copied().map(workspace));
        self.put(
            DocumentKind::Grant,
            person,
            json!({ "person": person, "workspaces": workspaces, "actions": actions }),
        )
        .await;
    }

    fn assert_all_is_well(&self) {
        self.assert_equal_to_main();
        assert!(self.moves_away_from_main().is_empty(), "{:?}", self.moves_away_from_main());
        assert_eq!(self.witness.breach, None);
    }

    fn comment_of(&self, number: u64) -> String {
        self.host.get().pull(number).shown.clone()
    }
}

#[tokio::test]
async fn a_reader_is_named_before_the_merge_and_gets_its_run_after_the_apply() {
    let mut team = shop_team(true).await;
    let number = team.opens_change(ANA, &[NEW_SUBNET]).await;
    team.host.get().pull(number).facts.title = "Add a subnet".to_owned();
    let comment = team.comment_of(number);
    let above_folds = comment.split("<details").next().unwrap();
    assert!(above_folds.contains("`app`") && !comment.contains("billing"), "{comment}");

    let checks = |team: &Team| {
        team.world.runs().iter().filter(|run| run.looks_for_drift() && run.workspace == workspace(APP)).count()
    };
    let checks_before = checks(&team);
    team.reviews(number, BOB).await;
    team.merges(&[number], BOB, Method::Squash).await;
    assert_eq!([team.value(NETWORK, "subnets"), team.value(APP, "placement")], ["a,b,c", "a,b"]);

    // The review has approved `network`, and nothing else.
    let run = team.side_run(number, APP).await.unwrap();
    assert_eq!((run.status, run.approvals().count()), (Status::AwaitingApproval, 0));
    assert_eq!(run.purpose.as_ref().unwrap().message.as_ref().unwrap().subject(), "Add a subnet");
    assert_eq!(run.findings(), []);
    shows(&team, number, run.id.as_str());
    let step = team.checklist_of(run.clone()).await.first_open().cloned().unwrap();
    assert_eq!(step.code, StepCode::Approve);
    assert_eq!(Vec::from_iter(step.people.iter().map(|one| one.as_str())), ["bob", "cleo", "dan"]);

    assert!(!team.decides_on(ANA, run.clone(), Choice::Approve).await);
    assert!(team.decides_on(BOB, run, Choice::Approve).await);
    team.waits(10).await;
    team.assert_all_is_well();
    assert_eq!((team.side_applies(APP).len(), checks(&team)), (1, checks_before));
    assert_eq!(standing::find(&team.world.store, &workspace(APP)).await.unwrap(), Some(Standing::UpToDate));
    shows(&team, number, ChangeState::Applied.in_words());
}

#[tokio::test]
async fn a_change_that_leaves_the_outputs_names_no_reader_and_starts_nothing() {
    let mut team = shop_team(false).await;
    let number = team.changes_network(ANA, (NETWORK, "size", "2")).await;
    assert!(!team.comment_of(number).contains("`app`"));
    assert!(team.side_applies(APP).is_empty() && team.record_of(number).await.side_runs.is_empty());
}

#[tokio::test]
async fn a_reader_without_changes_needs_no_approval_and_leaves_no_author_behind() {
    let mut team = shop_team(false).await;
    let first = team.changes_network(CLEO, (NETWORK, "zones", "3")).await;
    assert_eq!(team.side_run(first, APP).await.unwrap().status, Status::NoChanges);
    assert!(team.open_runs().await.is_empty());

    team.changes_network(ANA, NEW_SUBNET).await;
    assert!(team.decides_in(APP, CLEO, Choice::Approve).await);
    team.assert_all_is_well();
}

#[tokio::test]
async fn a_reader_that_the_pull_request_changes_has_only_its_own_run() {
    let mut team = shop_team(false).await;
    let number = team.lands_change(ANA, &[NEW_SUBNET, (APP, "image", "v2")]).await;
    while team.approves(DAN).await {}
    team.assert_all_is_well();
    assert!(team.side_applies(APP).is_empty() && team.record_of(number).await.side_runs.is_empty());
}

#[tokio::test]
async fn a_reader_with_auto_approval_still_needs_a_person() {
    let mut team = shop_team(false).await;
    team.configures(APP, json!({ "automatic_approval": true, "reviewer": { "binding": "rules" } })).await;
    team.lands_change(ANA, &[(APP, "image", "v2")]).await;
    assert_eq!(team.value(APP, "image"), "v2");

    let number = team.changes_network(ANA, NEW_SUBNET).await;
    assert_eq!(team.side_run(number, APP).await.unwrap().status, Status::AwaitingApproval);
}

#[tokio::test]
async fn a_team_of_two_gets_through_with_comments_alone() {
    let mut team = shop_team(true).await;
    for person in ["cleo", "dan"] {
        team.may_approve(person, false).await;
    }
    for (author, reviewer, subnets) in [(ANA, BOB, "a,b,c"), (BOB, ANA, "a,b,c,d")] {
        let number = team.opens_change(author, &[(NETWORK, "subnets", subnets)]).await;
        team.reviews(number, reviewer).await;
        team.merges(&[number], reviewer, Method::Squash).await;

        let run = team.side_run(number, APP).await.unwrap();
        let approve = format!("approve app {}", run.projection.as_ref().unwrap().object.digest);
        shows(&team, number, &approve);
        team.says(number, author, &approve).await;
        assert_eq!(team.run(&run.id).await.status, Status::AwaitingApproval);
        team.says(number, reviewer, &approve).await;
        team.assert_equal_to_main();
        assert_eq!(Vec::from_iter(team.record_of(number).await.runs.into_keys()), [workspace(NETWORK)]);
    }
}

#[tokio::test]
async fn outputs_that_change_again_move_the_run_and_keep_both_authors_from_approving_alone() {
    let mut team = shop_team(false).await;
    let first = team.changes_network(ANA, NEW_SUBNET).await;
    let outdated = team.side_run(first, APP).await.unwrap();
    let second = team.changes_network(CLEO, (NETWORK, "zones", "3")).await;

    assert_eq!(team.run(&outdated.id).await.status, Status::Canceled);
    let run = team.side_run(second, APP).await.unwrap();
    assert_eq!((run.status, has_stop(&run), team.side_applies(APP).len()), (Status::AwaitingApproval, false, 2));
    shows(&team, first, &format!("wait for `#{second}`"));

    team.decides_on(ANA, run, Choice::Approve).await;
    assert_eq!(team.value(APP, "placement"), "a,b");
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);
    team.assert_all_is_well();
    shows(&team, first, &format!("✅ {}", ChangeState::Applied.in_words()));
    assert!(!team.record_of(first).await.side_runs[&workspace(APP)].is_open());
}

#[tokio::test]
async fn a_rejected_reader_stays_stopped_until_somebody_asks_again() {
    let mut team = shop_team(false).await;
    let number = team.changes_network(ANA, NEW_SUBNET).await;
    assert!(team.decides_in(APP, DAN, Choice::Reject).await);
    team.waits(60).await;
    team.says(number, CLEO, "apply").await;
    assert_eq!(team.side_applies(APP).len(), 1);
    assert_eq!(team.checklist_of(team.side_run(number, APP).await.unwrap()).await.state, ChangeState::Rejected);

    team.says(number, CLEO, "apply app").await;
    let run = team.side_run(number, APP).await.unwrap();
    assert!(has_stop(&run));
    for proposer in [ANA, CLEO] {
        assert!(!team.decides_on(proposer, run.clone(), Choice::Approve).await);
    }
    assert!(team.decides_on(BOB, run, Choice::Approve).await);
    team.assert_all_is_well();
}

#[tokio::test]
async fn a_failed_or_canceled_reader_is_retried_with_the_comment_in_its_step() {
    let mut team = shop_team(false).await;
    let number = team.changes_network(ANA, NEW_SUBNET).await;
    team.says(number, ANA, "cancel").await;
    assert_eq!(team.side_run(number, APP).await.unwrap().status, Status::Canceled);

    team.fails_halfway(APP);
    for ending in [Status::Failed, Status::Applied] {
        let checklist = team.checklist_of(team.side_run(number, APP).await.unwrap()).await;
        let comment = checklist.first_open().unwrap().comment.clone().unwrap();
        team.says(number, ANA, comment.trim_start_matches("/plangate ")).await;
        assert!(team.decides_in(APP, DAN, Choice::Approve).await);
        assert_eq!(team.side_run(number, APP).await.unwrap().status, ending);
    }
    team.assert_all_is_well();
}

#[tokio::test]
async fn a_failed_reader_waits_for_the_run_of_a_later_merge() {
    let mut team = shop_team(false).await;
    let number = team.changes_network(ANA, NEW_SUBNET).await;
    team.fails_halfway(APP);
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);
    assert_eq!(team.open_steps(number).await, [StepCode::FixApply]);

    team.lands_change(ANA, &[(APP, "image", "v2")]).await;
    assert_eq!(team.open_steps(number).await, [StepCode::Wait]);

    while team.approves(DAN).await {}
    assert_eq!(team.open_steps(number).await, []);
    team.assert_all_is_well();
}

#[tokio::test]
async fn an_expired_reader_is_renewed_outside_its_pull_request() {
    let mut team = shop_team(false).await;
    team.configures(APP, json!({ "plan_expiry_seconds": 3600 })).await;
    let number = team.changes_network(ANA, NEW_SUBNET).await;
    let expired = team.side_run(number, APP).await.unwrap();
    team.waits(70).await;
    assert_eq!((team.run(&expired.id).await.status, team.side_applies(APP).len()), (Status::Expired, 1));

    Box::pin(renew(&team.world.context(), &team.caller(DAN).await, &expired.id)).await.unwrap();
    team.settle().await;
    let run = team.side_run(number, APP).await.unwrap();
    assert!(run.renewal().is_some() && !team.decides_on(ANA, run.clone(), Choice::Approve).await);
    assert!(team.decides_on(DAN, run, Choice::Approve).await);
    team.assert_all_is_well();
}

#[tokio::test]
async fn a_stale_lock_of_a_reader_is_removed_from_the_pull_request() {
    let mut team = shop_team(false).await;
    team.leaves_lock(APP);
    let number = team.changes_network(ANA, NEW_SUBNET).await;
    let step = team.checklist_of(team.side_run(number, APP).await.unwrap()).await.first_open().cloned().unwrap();
    assert_eq!(step.code, StepCode::RemoveStateLock);

    team.says(number, ANA, step.comment.unwrap().trim_start_matches("/plangate ")).await;
    for _ in 0..3 {
        while team.approves(DAN).await {}
        team.waits(1).await;
    }
    team.assert_all_is_well();
    assert_eq!(team.side_applies(APP).len(), 1);
}

#[tokio::test]
async fn no_run_starts_in_a_reader_that_is_ahead() {
    let mut team = shop_team(false).await;
    team.applies_from_laptop((APP, "replicas", "9"));
    team.checks_drift().await;
    let number = team.changes_network(ANA, NEW_SUBNET).await;
    team.waits(30).await;
    team.says(number, ANA, "renew").await;
    assert!(team.side_applies(APP).is_empty());
    shows(&team, number, "ahead of");

    team.lands_change(CLEO, &[(APP, "replicas", "9")]).await;
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);
    team.assert_all_is_well();
    assert!(team.side_applies(APP).is_empty() && !team.record_of(number).await.side_runs[&workspace(APP)].is_open());
}

#[tokio::test]
async fn a_reader_whose_plan_finds_a_hotfix_is_not_to_be_approved_first() {
    let mut team = shop_team(false).await;
    let number = team.lands_change(ANA, &[NEW_SUBNET]).await;
    team.applies_from_laptop((APP, "replicas", "9"));
    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);

    let checklist = team.checklist_of(team.side_run(number, APP).await.unwrap()).await;
    assert_eq!(Vec::from_iter(checklist.open().map(|step| step.code)), [StepCode::MergeOrRevert, StepCode::Approve]);
}

#[tokio::test]
async fn a_reader_waits_while_its_source_lacks_a_later_merge() {
    for (line, is_reverted) in [((NETWORK, "subnets", "a,b"), true), ((NETWORK, "size", "2"), false)] {
        let mut team = shop_team(false).await;
        let number = team.changes_network(ANA, NEW_SUBNET).await;
        let next = async |team: &Team| {
            let checklist = team.checklist_of(team.side_run(number, APP).await?).await;
            checklist.first_open().map(|step| step.code)
        };
        team.lands_change(CLEO, &[line]).await;
        assert_eq!(next(&team).await, Some(StepCode::Wait));

        assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);
        assert_eq!(next(&team).await == Some(StepCode::Approve), !is_reverted);
        while team.approves(DAN).await {}
        team.assert_all_is_well();
    }
}

#[tokio::test]
async fn a_push_whose_job_fails_replaces_the_waiting_run_of_a_reader() {
    let mut team = shop_team(false).await;
    let number = team.changes_network(ANA, NEW_SUBNET).await;
    let edits = team.host.get().edit(CLEO, &[(APP, "image", "v2")]);
    let commit = team.host.get().push_directly(CLEO, edits);

    let push = json!({ "repository": id().repository, "branch": "main", "earlier": [] });
    let failed = json!({ "kind": "failed", "message": "a module is missing" });
    let workspaces = json!([{ "workspace": workspace(APP), "folder": "", "result": failed }]);
    let report = serde_json::from_value(json!({ "push": push, "commit": commit, "workspaces": workspaces })).unwrap();
    put_report(&team.world.context(), &team.world.with_role(BRANCH_JOB).await, &report).await.unwrap();
    team.settle().await;
    assert!(team.side_run(number, APP).await.unwrap().was_replaced());
}

#[tokio::test]
async fn other_files_without_changes_do_not_make_a_reader_behind_again() {
    let mut team = shop_team(false).await;
    team.changes_network(CLEO, (NETWORK, "zones", "3")).await;
    let run = team.proposes_line((APP, "#note", "only a comment"), |_| {}).await;
    assert_eq!(team.run(&run).await.status, Status::NoChanges);
    assert_eq!(standing::find(&team.world.store, &workspace(APP)).await.unwrap(), Some(Standing::UpToDate));
}

#[tokio::test]
async fn a_reader_whose_own_merge_waits_gets_no_second_run() {
    let mut team = shop_team(false).await;
    let upstream = team.lands_change(ANA, &[NEW_SUBNET]).await;
    let own = team.lands_change(CLEO, &[(APP, "image", "v2")]).await;
    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);
    shows(&team, upstream, &format!("`#{own}`"));
    team.says(upstream, ANA, "apply app").await;
    assert!(team.side_applies(APP).is_empty());

    // Its plan has read the old outputs.
    while team.approves(DAN).await {}
    if team.value(APP, "image") != "v2" {
        team.says(own, CLEO, "apply").await;
        while team.approves(DAN).await {}
    }
    team.assert_all_is_well();
    assert!(team.side_applies(APP).is_empty());
}

#[tokio::test]
async fn a_later_merge_of_the_reader_replaces_its_waiting_run() {
    let mut team = shop_team(false).await;
    let upstream = team.changes_network(ANA, NEW_SUBNET).await;
    let own = team.lands_change(CLEO, &[(APP, "image", "v2")]).await;

    assert!(team.side_applies(APP).iter().all(Run::was_replaced));
    let run = team.waiting_in(APP).await.unwrap();
    assert_eq!((run.pull_request().unwrap().id.number, has_stop(&run)), (own, false));
    assert!(team.decides_on(DAN, run, Choice::Approve).await);
    team.assert_all_is_well();
    assert!(team.side_applies(APP).len() == 1 && !team.record_of(upstream).await.side_runs[&workspace(APP)].is_open());
}

#[tokio::test]
async fn a_later_merge_of_the_reader_takes_over_the_approval_that_the_new_outputs_need() {
    for (trusts_reviews, approves_automatically) in [(true, false), (false, true)] {
        let mut team = shop_team(trusts_reviews).await;
        team.configures(APP, auto_approval(approves_automatically)).await;
        team.lands_change(ANA, &[NEW_SUBNET]).await;
        team.decides_in(NETWORK, DAN, Choice::Approve).await;

        team.lands_change(CLEO, &[(APP, "image", "v2")]).await;
        assert_eq!(reasons(&team.waiting_in(APP).await.unwrap()), ["upstream-changed"]);
        team.decides_in(APP, ANA, Choice::Approve).await;
        assert_eq!(team.value(APP, "image"), "v1", "the author of the outputs has approved them");
        assert!(team.decides_in(APP, DAN, Choice::Approve).await);
        team.assert_all_is_well();

        team.lands_change(CLEO, &[(APP, "image", "v3")]).await;
        assert_eq!(team.value(APP, "image"), "v3");
    }
}

#[tokio::test]
async fn a_fresh_plan_with_new_outputs_is_not_approved_by_their_author() {
    let mut team = shop_team(false).await;
    team.lands_change(ANA, &[NEW_SUBNET]).await;
    team.lands_change(CLEO, &[(APP, "image", "v2")]).await;
    let outdated = team.waiting_in(APP).await.unwrap();
    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);
    team.decides_on(DAN, outdated.clone(), Choice::Approve).await;
    assert_ne!(team.waiting_in(APP).await.unwrap().id, outdated.id);

    team.decides_in(APP, ANA, Choice::Approve).await;
    assert_eq!(team.value(APP, "image"), "v1");
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);
    team.assert_all_is_well();
}

#[tokio::test]
async fn a_merge_of_the_reader_waits_while_its_source_lacks_a_revert() {
    let mut team = shop_team(false).await;
    team.changes_network(ANA, NEW_SUBNET).await;
    team.lands_change(ANA, &[(NETWORK, "subnets", "a,b")]).await;
    let own = team.lands_change(CLEO, &[(APP, "image", "v2")]).await;
    assert_eq!(team.open_steps(own).await, [StepCode::Wait, StepCode::Approve]);

    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);
    team.waits(5).await;
    assert_eq!(team.open_steps(own).await, [StepCode::Approve]);
    while team.approves(DAN).await {}
    team.assert_all_is_well();
}

#[tokio::test]
async fn readers_keep_their_order() {
    for choice in [Choice::Approve, Choice::Reject] {
        let mut team = shop_team(false).await;
        let remote_state =
            json!({ "backend": "s3", "config": { "bucket": "states", "key": format!("{NETWORK}.tfstate") } });
        team.configures(NETWORK, json!({ "output_readers": [workspace(APP), workspace(BILLING)] })).await;
        team.configures(
            BILLING,
            json!({ "reads": [{ "workspace": workspace(NETWORK), "remote_state": remote_state }] }),
        )
        .await;
        team.shop_mut().further_order.push((APP, BILLING));
        team.lands_change(ANA, &[(BILLING, "scope", "@subnets")]).await;
        assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);

        let unrelated = team.opens_change(CLEO, &[(NETWORK, "#note", "x")]).await;
        let number = team.changes_network(ANA, NEW_SUBNET).await;
        assert!(team.side_applies(BILLING).is_empty());
        assert!(team.decides_in(APP, DAN, choice).await);
        if choice == Choice::Approve {
            let run = team.side_run(number, BILLING).await.unwrap();
            assert_eq!(Vec::from_iter(run.upstream_runs().map(|earlier| earlier.name.as_str())), ["app"]);
            assert!(team.decides_on(DAN, run, Choice::Approve).await);
            team.assert_all_is_well();
        } else {
            for place in [number, unrelated] {
                team.says(place, CLEO, "apply billing").await;
            }
            assert!(team.side_applies(BILLING).is_empty());
        }
    }
}

#[tokio::test]
async fn nobody_proposes_in_a_reader_without_the_permission() {
    for may_merger in [false, true] {
        let mut team = shop_team(false).await;
        team.grants("ana", &[NETWORK], &["read", "propose"]).await;
        if !may_merger {
            team.grants("bob", &[NETWORK], &["read", "propose", "approve"]).await;
        }
        let number = team.opens_change(ANA, &[NEW_SUBNET]).await;
        team.reviews(number, BOB).await;
        team.merges(&[number], BOB, Method::Squash).await;
        assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);

        if !may_merger {
            team.says(number, ANA, "apply app").await;
            assert!(team.side_applies(APP).is_empty());
            assert!(matches!(
                standing::find(&team.world.store, &workspace(APP)).await.unwrap(),
                Some(Standing::Behind { .. })
            ));
            shows(&team, number, "comment `/plangate apply app`");
            // The reader's own channel hears of it through a check.
            team.waits(5).await;
            let check = team.world.runs().into_iter().rfind(|run| run.workspace == workspace(APP)).unwrap();
            assert!(check.looks_for_drift() && check.status == Status::Planned);
            team.says(number, CLEO, "apply app").await;
        }
        let run = team.side_run(number, APP).await.unwrap();
        assert_eq!(run.proposer.person.as_str(), if may_merger { "bob" } else { "cleo" });
        assert!(team.decides_on(DAN, run, Choice::Approve).await);
        team.assert_all_is_well();
    }
}

#[tokio::test]
async fn a_crash_at_any_call_leaves_one_run_in_the_reader() {
    for call in (1..).step_by(7) {
        let mut team = shop_team(false).await;
        let number = team.lands_change(ANA, &[NEW_SUBNET]).await;
        team.holds_applies = true;
        assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);
        (team.holds_applies, team.host.get().is_down) = (false, true);
        team.settle().await;
        assert!(team.value(NETWORK, "subnets") == "a,b,c" && team.side_applies(APP).is_empty());
        team.host.get().is_down = false;
        team.world.wait(120);

        team.world.store.fuse.arm(call, call % 2 == 0);
        let deadline = Instant::now() + Duration::from_secs(3600);
        Box::pin(team.world.with_worker(async |worker| {
            let _ = Worker { forges: &team.host, ..*worker }.reconcile_due(team.world.now(), deadline).await;
        }))
        .await;
        let has_died = team.world.store.fuse.renew();
        team.waits(6).await;

        let statuses = Vec::from_iter(team.side_applies(APP).iter().map(|run| run.status));
        assert_eq!(statuses, [Status::AwaitingApproval], "call {call}");
        assert!(team.side_run(number, APP).await.is_some(), "call {call}");
        if !has_died {
            assert!(call > 50, "{call}");
            break;
        }
    }
}
