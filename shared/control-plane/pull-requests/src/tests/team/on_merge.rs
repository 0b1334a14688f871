//! The merge applies the plan that the pull request showed, with the approvals that it collected. Otherwise a fresh run follows.

use plangate_api::{CancelRequest, ErrorCode, ProblemKind, ProposeRequest, PullRequestCommit};
use plangate_auto_approval::is_auto_approved;
use plangate_base::ids::WorkspaceId;
use plangate_base::types::Kind;
use plangate_control::Error;
use plangate_control::actions::cancel::{cancel, cancel_if_open};
use plangate_control::ports::store::Store;
use plangate_control::runs::unmerged;
use plangate_control::table::rows::LockRow;
use plangate_git_hosts::Checks;
use plangate_records::audit::{AuditEvent, Chain, EventKind};
use plangate_records::failure::FailureReason;
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;
use plangate_records::run::on_merge::{MAX_LOCKED_SECONDS, Outdated};
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::workspace::LONGEST_PLAN_EXPIRY;
use serde_json::{Value, json};

use super::auto_approval::{auto_approval, reasons};
use super::cases::shows;
use super::gate::{Mishap, PULL_REQUEST_JOB, STAGING, Team};
use super::repository::{Method, Resources};
use crate::Worker;
use crate::tests::world::{ANA, BOB, CLEO, DAN, id, workspace};

pub(super) const DAY: u32 = 24 * 60;

/// The settings that the installer gives a new workspace.
pub(super) fn on_merge_rules(trusts_reviews: bool) -> Value {
    json!({ "apply": "on-merge", "decide": trusts_reviews, "reviewer_may_merge": true })
}

/// A team with the two job roles, whose first pull request is applied. Every change also updates a shared resource.
pub(super) async fn on_merge_team(trusts_reviews: bool, has_staging: bool) -> Team {
    let mut team = Team::new(on_merge_rules(trusts_reviews)).await;
    team.adds_job_roles().await;
    (team.has_service, team.previews_merges, team.longest_expiry) = (true, true, LONGEST_PLAN_EXPIRY);
    team.host.get().has_equal_environments = true;
    let expiry = json!({ "plan_expiry_seconds": LONGEST_PLAN_EXPIRY });
    team.configures(1, expiry.clone()).await;
    if has_staging {
        team.adds_staging(on_merge_rules(trusts_reviews)).await;
        team.configures(STAGING, expiry).await;
    }

    team.lands(ANA, BOB).await;
    while team.approves(DAN).await {}
    assert!(team.has_applied_main());
    team
}

impl Team {
    /// The last run that was proposed for the merge of a pull request, unless it only repeats an earlier one.
    pub(super) fn run_for_merge(&self, number: u64, place: &WorkspaceId) -> Run {
        let is_it = |run: &Run| run.on_merge.as_ref().is_some_and(|one| one.pull_request.number == number);
        self.world
            .runs()
            .into_iter()
            .rfind(|run| is_it(run) && run.workspace == *place && run.kept_run().is_none())
            .unwrap()
    }

    /// The same in the first workspace.
    pub(super) fn plan_of(&self, number: u64) -> Run {
        self.run_for_merge(number, &workspace(1))
    }

    /// `by` approves or rejects the plans of an open pull request through the API.
    pub(super) async fn decides_before_merge(&mut self, number: u64, by: u64, choice: Choice) {
        let is_it = |run: &Run| run.collects_approvals() && run.pull_request_id().is_some_and(|id| id.number == number);
        for run in self.world.runs().into_iter().filter(is_it) {
            self.decides_on(by, run, choice).await;
        }
    }

    /// Ana opens a pull request, Dan reviews it, and Bob approves its plans.
    pub(super) async fn approved_pull_request(&mut self) -> u64 {
        let number = self.reviewed_pull_request(ANA).await;
        self.decides_before_merge(number, BOB, Choice::Approve).await;
        number
    }

    pub(super) async fn squashes(&mut self, number: u64) {
        self.merges(&[number], ANA, Method::Squash).await;
    }

    /// Why the run that waits was planned again. It has none of the old approvals, and names the old plan.
    pub(super) async fn cause_of_fresh_run(&self, number: u64) -> Outdated {
        let (fresh, old) = (self.waiting().await.unwrap(), self.plan_of(number));
        let source = fresh.pull_request().unwrap();
        assert!(fresh.on_merge.is_none() && fresh.agreements.is_empty() && old.status.is_terminal());
        assert_eq!((source.id.number, source.reviewed.as_ref()), (number, Some(&old.id)));
        source.outdated.unwrap()
    }

    async fn sets_draft(&mut self, number: u64, is_draft: bool) {
        self.host.get().pull(number).facts.is_draft = is_draft;
        self.webhook(number).await;
    }

    pub(super) async fn cancels_run(&self, run: &Run) -> Result<Run, Error> {
        let caller = self.caller(CLEO).await;
        Box::pin(cancel(&self.world.context(), &caller, &run.id, &CancelRequest { reason: None })).await
    }

    async fn lock(&self) -> LockState {
        LockRow::load(&self.world.store, &workspace(1)).await.unwrap().lock.lock
    }
}

#[tokio::test]
async fn the_merge_applies_the_approved_plan_without_another_plan_or_decision() {
    for (method, plans_once) in
        [(Method::Merge, true), (Method::Squash, false), (Method::Rebase, true), (Method::FastForward, true)]
    {
        let mut team = on_merge_team(false, false).await;
        team.plans_once = plans_once;
        let before = team.world.runs().len();
        let number = team.approved_pull_request().await;

        let approved = team.plan_of(number);
        assert_eq!((approved.status, approved.fence, &approved.decision), (Status::AwaitingApproval, 0, &None));
        assert!(approved.has_enough_approvals() && team.host.get().passes(number));
        assert_eq!((team.lock().await, team.applies.len()), (LockState::Free, 1));

        team.merges(&[number], ANA, method).await;
        let applied = team.plan_of(number);
        assert_eq!((&applied.id, applied.status), (&approved.id, Status::Applied), "{method:?}");
        assert_eq!(applied.plan.as_ref().unwrap().artifact, approved.plan.unwrap().artifact);
        assert_eq!((applied.decision.unwrap().by.name(), applied.proposer.person.as_str()), ("bob", "ana"));
        assert!(team.has_applied_main());
        assert_eq!(
            team.world.runs().len() - before - team.checks_of(&team.plan_of(number)).len(),
            if plans_once { 1 } else { 2 },
            "{method:?}"
        );
        let listed = unmerged::find(&team.world.store, &PullRequestId { number, ..id() }, &[&workspace(1)]).await;
        assert!(listed.unwrap().is_empty());
    }
}

#[tokio::test]
async fn the_comment_promises_one_decision_only_after_the_first_apply() {
    let mut team = Team::new(on_merge_rules(false)).await;
    team.adds_job_roles().await;
    // The branch has a commit from before plangate.
    team.opens(CLEO).await;
    team.host.get().push_directly(CLEO, Resources::new());
    for (is_first, forecast) in [(true, "Expect to approve after the merge"), (false, "The merge applies the plan")] {
        let number = team.approved_pull_request().await;
        shows(&team, number, forecast);
        team.squashes(number).await;
        assert_eq!(team.approves(DAN).await, is_first);
        assert_eq!(team.plan_of(number).status, Status::Applied);
    }
}

#[tokio::test]
async fn an_open_pull_request_keeps_nobody_waiting() {
    let mut team = on_merge_team(false, false).await;
    let open = team.approved_pull_request().await;
    let other = team.approved_pull_request().await;
    team.says(open, ANA, "apply").await;
    team.squashes(other).await;
    assert_eq!(team.plan_of(other).status, Status::Applied);
    assert_eq!(team.plan_of(open).outdated(), Some(Outdated::OtherState));
}

#[tokio::test]
async fn nobody_is_asked_about_a_plan_that_another_change_has_overtaken() {
    let mut team = on_merge_team(false, false).await;
    let other = team.reviewed_pull_request(CLEO).await;
    team.squashes(other).await;
    let number = team.approved_pull_request().await;
    shows(&team, number, "Expect to approve after the merge");
    assert!(team.plan_of(number).collects_approvals());

    assert!(team.approves(BOB).await);
    team.webhook(number).await;
    let overtaken = team.plan_of(number);
    assert_eq!((overtaken.status, overtaken.outdated()), (Status::Planned, Some(Outdated::OtherState)));

    team.says(number, ANA, "plan").await;
    team.decides_before_merge(number, BOB, Choice::Approve).await;
    team.squashes(number).await;
    assert_eq!(team.plan_of(number).status, Status::Applied);
}

#[tokio::test]
async fn without_approvals_the_same_run_waits_with_the_lock_for_a_day() {
    let mut team = on_merge_team(false, false).await;
    let number = team.lands(ANA, BOB).await;
    let waiting = team.waiting().await.unwrap();
    assert_eq!(waiting.id, team.plan_of(number).id);
    assert!(
        waiting.holds_lock() && team.world.now().seconds_until(waiting.plan.unwrap().expires_at) <= MAX_LOCKED_SECONDS
    );
    assert!(!team.approves(ANA).await);

    team.waits(DAY + 1).await;
    assert_eq!((team.plan_of(number).status, team.lock().await), (Status::Expired, LockState::Free));
    team.says(number, BOB, "renew").await;
    let renewal = team.waiting().await.unwrap();
    assert!(team.world.now().seconds_until(renewal.plan.unwrap().expires_at) <= MAX_LOCKED_SECONDS);
    assert!(team.approves(BOB).await && team.has_applied_main());
}

#[tokio::test]
async fn a_routine_plan_is_auto_approved_only_after_its_merge() {
    let mut team = on_merge_team(false, false).await;
    team.configures(1, auto_approval(true)).await;
    let number = team.reviewed_pull_request(ANA).await;
    assert_eq!((team.plan_of(number).status, team.plan_of(number).review), (Status::AwaitingApproval, None));
    team.squashes(number).await;
    assert!(is_auto_approved(&team.plan_of(number)) && team.has_applied_main());
}

#[tokio::test]
async fn an_approval_does_not_count_for_whoever_turns_out_to_be_behind_the_change() {
    let mut team = on_merge_team(false, false).await;
    let number = team.reviewed_pull_request(ANA).await;
    team.decides_before_merge(number, ANA, Choice::Approve).await;
    assert_eq!(team.plan_of(number).agreements, []);

    team.decides_before_merge(number, BOB, Choice::Approve).await;
    team.may_approve("bob", false).await;
    team.squashes(number).await;
    assert_eq!(team.waiting().await.unwrap().agreements, []);

    let mut strict = on_merge_team(false, false).await;
    let rules = json!({ "repository": "github.com/Acme/shop", "apply": "on-merge" });
    strict.configures(1, json!({ "pull_requests": rules })).await;
    let number = strict.approved_pull_request().await;
    strict.merges(&[number], BOB, Method::Squash).await;
    assert!(strict.waiting().await.is_some() && !strict.approves(BOB).await && strict.approves(CLEO).await);
}

#[tokio::test]
async fn a_merge_that_misses_a_requirement_is_not_applied_in_spite_of_its_approval() {
    let mut team = on_merge_team(false, false).await;
    let number = team.opens(ANA).await;
    team.decides_before_merge(number, BOB, Choice::Approve).await;
    team.squashes(number).await;
    assert!(team.plan_of(number).awaits_merge() && team.applies.len() == 1);
}

#[tokio::test]
async fn a_push_a_partial_plan_a_new_target_a_draft_or_a_close_ends_the_run_with_its_approvals() {
    for event in ["push", "partial", "target", "draft", "close"] {
        let mut team = on_merge_team(false, false).await;
        team.put(
            DocumentKind::Grant,
            "ana",
            json!({ "person": "ana", "workspaces": ["*"], "actions": ["read", "propose", "target"] }),
        )
        .await;
        let number = team.approved_pull_request().await;
        let approved = team.plan_of(number).id;
        match event {
            "push" => team.pushes(number, ANA).await,
            "partial" => team.says(number, ANA, "plan --target terraform_data.service").await,
            "target" => team.host.get().pull(number).facts.target_branch = "release".to_owned(),
            "draft" => team.sets_draft(number, true).await,
            _ => team.host.get().pull(number).facts.is_open = false,
        }
        team.webhook(number).await;

        let ended = team.run(&approved).await;
        assert_eq!((ended.status, ended.outdated().is_some()), (Status::Planned, true), "{event}");
        let is_planned_again = event == "push";
        assert_eq!(team.plan_of(number).collects_approvals(), is_planned_again, "{event}");
        assert!(!is_planned_again || team.plan_of(number).agreements.is_empty(), "{event}");
        assert_eq!((team.listed_stops().await.as_str(), team.problems(DAN).await.len()), ("", 0), "{event}");
    }
}

#[tokio::test]
async fn the_run_of_an_older_commit_that_nobody_has_seen_is_ended_too() {
    let mut team = on_merge_team(false, false).await;
    let number = team.opens(ANA).await;
    let old_head = team.host.get().pull(number).facts.head.clone();
    team.pushes(number, ANA).await;
    let current = team.plan_of(number).id;
    team.job(old_head, Some(number), None).await;
    assert_eq!(team.plan_of(number).status, Status::Planned);
    assert!(team.run(&current).await.collects_approvals());
    assert!(team.plan_of(number).is_only_claimed() && !team.run(&current).await.is_only_claimed());
}

#[tokio::test]
async fn a_draft_is_only_planned_and_leaving_draft_plans_again() {
    let mut team = on_merge_team(false, false).await;
    let number = team.opens(ANA).await;
    team.sets_draft(number, true).await;
    team.pushes(number, ANA).await;
    assert_eq!(team.world.runs().pop().unwrap().kind, Kind::PlanOnly);

    team.sets_draft(number, false).await;
    let runs = team.world.runs().len();
    team.waits(90).await;
    assert!(team.plan_of(number).collects_approvals() && team.world.runs().len() == runs);
    assert!(!team.plan_of(number).is_only_claimed());
    team.reviews(number, DAN).await;
    team.decides_before_merge(number, BOB, Choice::Approve).await;
    team.squashes(number).await;
    assert_eq!(team.plan_of(number).status, Status::Applied);
}

#[tokio::test]
async fn a_rejection_or_a_cancel_holds_for_the_commit_and_its_merge() {
    for (way, is_unseen) in [("reject", false), ("reject", true), ("cancel", true), ("comment", false)] {
        let mut team = on_merge_team(true, false).await;
        team.configures(1, auto_approval(true)).await;
        let number = team.approved_pull_request().await;
        team.host.get().is_down = is_unseen;
        match way {
            "reject" => team.decides_before_merge(number, CLEO, Choice::Reject).await,
            "comment" => team.says(number, CLEO, "cancel").await,
            _ => drop(team.cancels_run(&team.plan_of(number)).await.unwrap()),
        }
        // Another plan of the same commit does not get around it.
        team.reruns_job(number).await;
        team.decides_before_merge(number, BOB, Choice::Approve).await;
        team.forge_returns().await;
        team.squashes(number).await;
        team.waits(60).await;

        assert_eq!((team.applies.len(), team.waiting().await), (1, None), "{way}");
        assert!(team.world.runs().iter().all(|run| run.status.is_terminal()), "{way}");
        team.says(number, ANA, "apply").await;
        assert!(reasons(&team.waiting().await.unwrap()).contains(&"stopped-change"), "{way}");
    }
}

#[tokio::test]
async fn a_push_after_a_rejection_can_be_approved_and_applied() {
    let mut team = on_merge_team(false, false).await;
    let number = team.opens(ANA).await;
    team.decides_before_merge(number, BOB, Choice::Reject).await;
    assert!(!team.host.get().passes(number));
    team.pushes(number, ANA).await;
    team.reviews(number, BOB).await;
    team.decides_before_merge(number, BOB, Choice::Approve).await;
    team.squashes(number).await;
    assert_eq!(team.plan_of(number).status, Status::Applied);
}

#[tokio::test]
async fn a_setting_that_no_plan_depends_on_leaves_the_approved_plan_to_be_applied() {
    let budget = json!({ "automatic_approval_budget": { "runs": 3 }, "task_size": { "cpu": 2048, "memory": 8192 } });
    for setting in [json!({ "drift_hours": 6 }), json!({ "plan_minutes": 20, "variants": "suggest" }), budget] {
        let mut team = on_merge_team(false, false).await;
        let number = team.approved_pull_request().await;
        team.configures(1, setting.clone()).await;
        team.webhook(number).await;
        assert!(!team.is_outdated(number), "{setting}");
        team.squashes(number).await;
        assert_eq!(team.plan_of(number).status, Status::Applied, "{setting}");
    }
}

#[tokio::test]
async fn a_plan_that_no_longer_fits_gives_way_to_a_fresh_run_that_says_why() {
    use Outdated::{Expired, OtherFiles, OtherPolicy, OtherSettings, OtherState, SameUploader};
    for cause in [OtherFiles, SameUploader, OtherSettings, OtherPolicy, OtherState, Expired] {
        let mut team = on_merge_team(false, false).await;
        team.smuggled = (cause == OtherFiles).then_some((ANA, 777));
        (team.has_job_roles, team.planner) = (cause != SameUploader, "pipeline");
        let number = team.approved_pull_request().await;
        match cause {
            OtherSettings => team.configures(1, json!({ "parallelism": 3 })).await,
            OtherPolicy => {
                team.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1", "protect": [] }))
                    .await
            }
            OtherState => {
                // Another plan notices it, as a drift check would.
                team.breaks_glass(CLEO);
                team.opens(CLEO).await;
            }
            Expired => {
                team.waits(7 * DAY + 1).await;
                assert!(team.host.get().passes(number) && team.problems(DAN).await.is_empty());
            }
            _ => {}
        }
        team.squashes(number).await;

        assert_eq!((team.cause_of_fresh_run(number).await, team.applies.len()), (cause, 1));
        assert_eq!(team.listed_stops().await, "");
        assert!(team.approves(BOB).await && team.has_applied_main(), "{cause}");
    }
}

#[tokio::test]
async fn a_state_that_the_check_finds_changed_gives_a_fresh_run() {
    let mut team = on_merge_team(false, false).await;
    let number = team.approved_pull_request().await;
    team.breaks_glass(CLEO);
    team.squashes(number).await;
    assert_eq!(team.plan_of(number).apply, None);
    assert_eq!((team.cause_of_fresh_run(number).await, team.applies.len()), (Outdated::OtherState, 1));
}

#[tokio::test]
async fn a_state_that_only_the_runner_finds_changed_gives_a_fresh_run_too() {
    let mut team = on_merge_team(false, false).await;
    let number = team.approved_pull_request().await;
    team.lacks_capacity = true;
    team.squashes(number).await;
    team.breaks_glass(CLEO);
    team.lacks_capacity = false;
    team.settle().await;
    assert_eq!(team.plan_of(number).failure.unwrap().reason, FailureReason::StateIdentityMismatch);
    assert_eq!((team.cause_of_fresh_run(number).await, team.applies.len()), (Outdated::OtherState, 1));
}

#[tokio::test]
async fn the_approver_of_an_overtaken_plan_is_told_that_the_changes_are_the_same() {
    let mut team = on_merge_team(false, false).await;
    team.has_service = false;
    let (first, second) = (team.approved_pull_request().await, team.approved_pull_request().await);
    team.squashes(first).await;
    team.squashes(second).await;
    assert_eq!(team.cause_of_fresh_run(second).await, Outdated::OtherState);
    assert_eq!(team.waiting().await.unwrap().pull_request().unwrap().difference.as_ref().unwrap().total, 0);
}

#[tokio::test]
async fn an_approval_does_not_cover_a_finding_that_arises_before_the_merge() {
    let mut team = on_merge_team(false, false).await;
    let number = team.approved_pull_request().await;
    let seen = team.plan_of(number);
    team.pushes_readme(CLEO).await;
    // Its revert leaves the files as they were planned.
    let pushed = team.pushes_directly(CLEO).await;
    let revert = team.pushes_revert(CLEO, *pushed.first().unwrap());
    team.repeats_job_of_merge(revert).await;
    team.squashes(number).await;

    let waiting = team.waiting().await.unwrap();
    assert_eq!((&waiting.id, waiting.agreements.len()), (&seen.id, 0));
    assert!(reasons(&waiting).contains(&"commit-unreviewed"), "{:?}", reasons(&waiting));
    assert!(!team.decides_on(BOB, seen, Choice::Approve).await, "that digest lacks the new finding");
    assert!(team.approves(BOB).await && team.has_applied_main());
}

#[tokio::test]
async fn an_approval_covers_a_stopped_change_that_its_plan_showed() {
    let mut team = on_merge_team(false, false).await;
    team.lands(ANA, BOB).await;
    assert!(team.decides(BOB, Choice::Reject).await);
    let number = team.opens(ANA).await;
    assert!(reasons(&team.plan_of(number)).contains(&"stopped-change"));
    team.reviews(number, DAN).await;
    team.decides_before_merge(number, BOB, Choice::Approve).await;
    team.squashes(number).await;
    assert_eq!(team.plan_of(number).status, Status::Applied, "{:?}", team.plan_of(number).findings());
}

#[tokio::test]
async fn the_status_is_pending_until_the_plan_has_its_approvals() {
    let mut team = on_merge_team(true, false).await;
    let number = team.host.get().open(ANA);
    team.host.get().push(number, ANA);
    team.reviews(number, BOB).await;
    team.reruns_job(number).await;
    assert!(!team.host.get().passes(number), "the review came before the plan");
    assert_ne!(team.host.get().overall(number).summary, "Waiting: test", "the status says so");
    team.reviews(number, BOB).await;
    assert!(team.host.get().passes(number));

    // A check that is still running does not hold the merge back, but a missing approval does.
    let mut team = on_merge_team(false, false).await;
    let number = team.reviewed_pull_request(ANA).await;
    team.checks(number, Checks::Pending(vec!["tests".to_owned()])).await;
    team.webhook(number).await;
    assert!(!team.host.get().passes(number));
    team.decides_before_merge(number, BOB, Choice::Approve).await;
    assert!(team.host.get().passes(number));
    team.may_approve("bob", false).await;
    team.webhook(number).await;
    assert!(!team.host.get().passes(number));
}

#[tokio::test]
async fn the_status_passes_without_approvals_if_they_follow_the_merge_or_may_be_automatic() {
    let own_rules =
        json!({ "binding": "rules", "modules": { "all.rego": "package main\naccept contains 1 if false\n" } });
    for (settings, passes) in [
        (json!({ "automatic_approval": true, "reviewer": own_rules }), true),
        (json!({ "automatic_approval": false, "reviewer": own_rules }), false),
        // Here no rule set accepts anything.
        (auto_approval(true), false),
    ] {
        let mut team = on_merge_team(false, false).await;
        team.configures(1, settings.clone()).await;
        let number = team.reviewed_pull_request(ANA).await;
        assert_eq!(team.host.get().passes(number), passes, "{settings}");

        team.configures(1, json!({ "parallelism": 3 })).await;
        team.webhook(number).await;
        assert!(team.host.get().passes(number), "the merge is going to plan again");
    }
}

#[tokio::test]
async fn a_failed_merge_stays_settled_once_a_later_apply_has_included_it() {
    let mut team = on_merge_team(true, false).await;
    team.mishaps.insert(workspace(1), Mishap::Fails);
    let failed = team.lands(ANA, BOB).await;
    assert!(team.offers_apply(failed));
    team.lands(ANA, BOB).await;
    assert!(team.approves(DAN).await && team.has_applied_main());

    let hotfix = &team.estate | &Resources::from([(CLEO, 900)]);
    team.proposes(CLEO, (&workspace(1), &hotfix), |_| {}).await.unwrap();
    assert!(team.approves(DAN).await);
    team.webhook(failed).await;
    assert!(!team.offers_apply(failed) && team.host.get().passes(failed));
    let problems: Vec<_> = team.problems(DAN).await.iter().map(|problem| problem.kind).collect();
    assert_eq!(problems, [ProblemKind::Ahead]);
}

#[tokio::test]
async fn production_waits_without_the_lock_until_staging_has_succeeded() {
    for staging in ["applies", "is outdated", "fails"] {
        let mut team = on_merge_team(false, true).await;
        let number = team.approved_pull_request().await;
        match staging {
            "is outdated" => team.configures(STAGING, json!({ "parallelism": 3 })).await,
            "fails" => drop(team.mishaps.insert(workspace(STAGING), Mishap::Fails)),
            _ => {}
        }
        team.squashes(number).await;
        if staging == "is outdated" {
            assert_eq!((team.plan_of(number).status, team.lock().await), (Status::Proposed, LockState::Free));
            assert!(team.approves(BOB).await);
        }

        let production = team.plan_of(number);
        let failure = production.failure.map(|failure| failure.reason);
        assert_eq!(failure, (staging == "fails").then_some(FailureReason::EarlierRunFailed), "{staging}");
        assert_eq!(production.status == Status::Applied, staging != "fails", "{staging}");
    }
}

#[tokio::test]
async fn a_freeze_delays_the_decision_and_keeps_the_approvals() {
    let mut team = on_merge_team(false, false).await;
    let number = team.approved_pull_request().await;
    team.freezes(true).await;
    team.squashes(number).await;
    assert_eq!((team.plan_of(number).status, team.plan_of(number).decision), (Status::Queued, None));
    team.freezes(false).await;
    assert_eq!(team.plan_of(number).status, Status::Applied);
}

#[tokio::test]
async fn nobody_is_asked_about_a_plan_that_the_policy_forbids() {
    let mut team = on_merge_team(false, false).await;
    let forbid = json!([{ "name": "no-services", "message": "not here", "types": ["terraform_data"] }]);
    team.put(DocumentKind::Policy, "default", json!({ "schema": "plangate.policy.v1", "forbid": forbid })).await;
    let number = team.reviewed_pull_request(ANA).await;
    assert_eq!(team.plan_of(number).status, Status::Planned);
    team.squashes(number).await;
    assert_eq!((team.applies.len(), team.waiting().await), (1, None));
}

#[tokio::test]
async fn a_cancel_that_would_stop_nothing_is_refused() {
    let mut team = on_merge_team(false, false).await;
    let number = team.approved_pull_request().await;
    team.configures(1, json!({ "parallelism": 3 })).await;
    team.squashes(number).await;
    let (outdated, fresh) = (team.plan_of(number), team.waiting().await.unwrap());
    assert!(
        matches!(team.cancels_run(&outdated).await, Err(Error::Refused(refusal)) if refusal.reason == ErrorCode::RunEnded)
    );

    // Whoever has read the outdated run a moment earlier withdraws the fresh one.
    let cleo = team.caller(CLEO).await;
    Box::pin(cancel_if_open(&team.world.context(), cleo.actor(), &outdated.id, "no")).await.unwrap();
    assert_eq!(team.run(&fresh.id).await.status, Status::Canceled);
    assert!(team.cancels_run(&fresh).await.is_ok());
}

#[tokio::test]
async fn a_cancel_of_another_run_of_the_commit_stops_the_merge() {
    let mut team = on_merge_team(false, true).await;
    let number = team.approved_pull_request().await;
    let head = team.host.get().pull(number).facts.head.clone();
    team.holds_applies = true;
    team.squashes(number).await;
    let merged = team.plan_of(number);

    // A job that began before the merge proposes its plan only now.
    let on_merge = Some(PullRequestCommit { pull_request: PullRequestId { number, ..id() }, commit: head });
    let request = team.request();
    let request = ProposeRequest { on_merge, ..team.world.proposal(request, workspace(1), b"[]") };
    team.planner = PULL_REQUEST_JOB;
    team.plans(&request, team.world.now()).await;
    team.cancels_run(&team.plan_of(number)).await.unwrap();
    team.holds_applies = false;
    team.waits(5).await;
    assert_eq!((team.run(&merged.id).await.status, team.applies.len()), (Status::Canceled, 1));
}

#[tokio::test]
async fn a_rejection_that_plangate_has_not_read_yet_stops_a_later_merge_too() {
    let mut team = on_merge_team(false, false).await;
    team.configures(1, auto_approval(true)).await;
    let rejected = team.approved_pull_request().await;
    let later = team.approved_pull_request().await;
    team.host.get().is_down = true;
    team.squashes(rejected).await;
    team.decides_before_merge(rejected, CLEO, Choice::Reject).await;

    team.host.get().is_down = false;
    team.squashes(later).await;
    assert_eq!(team.applies.len(), 1);
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["stopped-change", "commit-unreviewed"]);
}

#[tokio::test]
async fn the_chain_names_the_approvals_that_counted() {
    let mut team = on_merge_team(false, false).await;
    let number = team.approved_pull_request().await;
    team.squashes(number).await;
    let events = team.world.store.events(&Chain::Run(team.plan_of(number).id), 1, 100).await.unwrap();
    let counted =
        events.iter().filter_map(|event| match serde_json::from_str::<AuditEvent>(&event.bytes).unwrap().what {
            EventKind::ApprovalsCounted { approvals } => {
                Some(Vec::from_iter(approvals.iter().map(|one| one.by.name().to_owned())))
            }
            _ => None,
        });
    assert_eq!(Vec::from_iter(counted), [["bob"]]);
}

#[tokio::test]
async fn a_rejection_holds_when_the_workspace_leaves_the_mode() {
    for is_rejected in [false, true] {
        let mut team = on_merge_team(false, false).await;
        team.configures(1, auto_approval(true)).await;
        let number = team.reviewed_pull_request(ANA).await;
        let rules = json!({ "repository": "github.com/Acme/shop", "propose_on_merge": true });
        team.configures(1, json!({ "pull_requests": rules })).await;
        if is_rejected {
            team.decides_before_merge(number, BOB, Choice::Reject).await;
        }
        team.squashes(number).await;
        assert!(team.plan_of(number).awaits_merge() && team.plan_of(number).status.is_terminal());
        assert_eq!(team.has_applied_main(), !is_rejected);
    }
}

/// The reconciler dies at each of its calls while it proposes a merge for staging and production.
#[tokio::test]
async fn a_crash_during_the_merge_loses_nothing_and_proposes_nothing_twice() {
    for call in 1.. {
        let mut team = on_merge_team(true, true).await;
        let number = team.reviewed_pull_request(ANA).await;
        let is_outdated = call % 2 == 0;
        if is_outdated {
            team.configures(STAGING, json!({ "parallelism": 3 })).await;
        }
        (team.plans_once, team.host.get().is_down) = (false, true);
        team.squashes(number).await;
        let before = team.world.runs().len();

        team.host.get().is_down = false;
        team.world.store.fuse.arm(call / 2 + 1, true);
        let pull_request = PullRequestId { number, ..id() };
        let look = async |worker: &Worker<'_>| {
            Worker { forges: &team.host, ..*worker }
                .reconcile(&pull_request, crate::progress::Occasion::Due, team.world.now())
                .await
        };
        Box::pin(team.world.with_worker(look)).await.ok();
        let has_died = team.world.store.fuse.renew();
        // The runs go on before the lease of the dead process ends.
        team.settle().await;
        team.waits(10).await;

        assert_eq!(team.approves(BOB).await, is_outdated, "call {call}");
        assert_eq!(team.plan_of(number).status, Status::Applied, "call {call}");
        // Meanwhile, the check in one of the two workspaces can have become old.
        let checks = team.world.runs()[before..].iter().filter(|run| run.checked_run().is_some()).count();
        assert!(checks <= 3, "call {call}: {checks} checks");
        assert_eq!(team.world.runs().len() - before - checks, usize::from(is_outdated), "call {call}");
        if !has_died {
            assert!(call > 40, "{call} calls are too few for a merge");
            break;
        }
    }
}
