//! Whatever is wrong in a workspace, all interfaces name the same step, and a pull request can take it.

use plangate_api::{AdvisedWorkspace, NextStep, Problem, ProblemKind, Step, StepCode, StepKind, StepReader};
use plangate_control::advice::{self, Audience};
use plangate_control::documents::known_workspace;
use plangate_records::failure::{FailureCause, FailureReason};
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::{Choice, Run, failure};
use plangate_slack::{Message, Subject};

use super::interfaces::{block_text, name, words};
use crate::tests::team::gate::{STAGING, Team};
use crate::tests::team::shop::shop_team;
use crate::tests::world::{ANA, APP, BILLING, CLEO, DAN, NETWORK, workspace};

impl Team {
    async fn problem_of_kind(&self, kind: ProblemKind) -> Problem {
        let problems = self.problems(CLEO).await;
        let older_files = [StepKind::Repeat, StepKind::RollBack, StepKind::UndoDrift, StepKind::AcceptDrift];
        let mut commands = problems.iter().flat_map(|problem| &problem.steps);
        assert!(commands.all(|command| !older_files.contains(&command.action)), "{problems:#?}");
        problems.iter().find(|one| one.kind == kind).unwrap_or_else(|| panic!("no {kind:?} in {problems:#?}")).clone()
    }

    /// What `notify` gives to the messages about a run.
    async fn steps_in_channel(&self, run: &Run) -> Vec<Step> {
        let store = &self.world.store;
        let workspace = AdvisedWorkspace::new(&run.workspace, &known_workspace(store, &run.workspace).await.unwrap());
        let checklist = Box::pin(advice::checklist(store, &workspace, run, Audience::Channel, self.world.now()));
        checklist.await.unwrap().map(|checklist| checklist.steps).unwrap_or_default()
    }

    /// The step of a problem, after a check that `status`, `show` and Slack agree on it and on its commands.
    async fn agreed_step(&self, kind: ProblemKind) -> Step {
        let problem = self.problem_of_kind(kind).await;
        let (step, run) = (problem.next.unwrap(), self.run(&problem.run.unwrap()).await);

        let shown = self.shown_to(CLEO, &run.id).await;
        assert!(shown.next_step.as_ref().is_some_and(|next| next.starts_with(&step.action)), "{shown:#?}");
        assert_eq!(shown.next_steps, problem.steps[1..], "{kind:?}");
        let in_channel = self.steps_in_channel(&run).await;
        assert_eq!((in_channel[0].code, &in_channel[0].action), (step.code, &step.action));

        let subject = Subject { run: &run, workspace: name(&run), projection: None, limits: None, next: &in_channel };
        if let Some(news) = Message::drift(&subject) {
            let text: String = news.blocks.iter().map(block_text).collect();
            assert!(words(&text).contains(&words(&format!("Next: {}", step.action))), "{text}");
        }
        step
    }

    /// Writes the comment of a step, and approves what follows.
    async fn comments_and_approves(&mut self, step: &Step) {
        let commands = StepReader::anybody().commands(std::slice::from_ref(step));
        let comment: &NextStep = commands.iter().find(|one| one.action == StepKind::Comment).unwrap();
        self.takes(CLEO, comment).await.unwrap();
        while self.approves(DAN).await {}
    }

    async fn is_back_on_main(&self) {
        self.assert_equal_to_main();
        assert!(self.moves_away_from_main().is_empty() && self.witness.breach.is_none());
        let problems = self.problems(CLEO).await;
        assert!(problems.iter().all(|one| one.origin.is_some()), "{problems:#?}");
    }
}

#[tokio::test]
async fn a_failed_apply_is_retried_in_its_pull_request() {
    let mut team = shop_team(false).await;
    team.fails_halfway(APP);
    let number = team.lands_change(ANA, &[(APP, "image", "v2"), (APP, "replicas", "3")]).await;
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);

    team.assert_same_everywhere(number, "a failed apply").await;
    let step = team.agreed_step(ProblemKind::ApplyFailed).await;
    assert_eq!((step.code, step.comment.as_deref()), (StepCode::FixApply, Some("/plangate apply app")));
    team.comments_and_approves(&step).await;
    team.is_back_on_main().await;
}

#[tokio::test]
async fn a_name_that_exists_is_offered_no_retry_anywhere() {
    let mut team = shop_team(false).await;
    let taken = PhaseFailure { cause: Some(FailureCause::NameTaken), ..failure(FailureReason::ApplyErrored, "") };
    team.fails_halfway_with(APP, taken);
    let number = team.lands_change(ANA, &[(APP, "image", "v2"), (APP, "replicas", "3")]).await;
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);

    team.assert_same_everywhere(number, "a name exists").await;
    let step = team.agreed_step(ProblemKind::ApplyFailed).await;
    let commands: Vec<StepKind> = step.commands.iter().map(|one| one.action).collect();
    assert_eq!((step.code, commands), (StepCode::ImportOrRename, vec![StepKind::OpenPullRequest]));
}

#[tokio::test]
async fn an_expired_merge_is_renewed_by_a_comment() {
    let mut team = shop_team(false).await;
    team.configures(BILLING, serde_json::json!({ "plan_expiry_seconds": 3600 })).await;
    let number = team.lands_change(ANA, &[(BILLING, "budget", "200")]).await;
    team.waits(61).await;

    team.assert_same_everywhere(number, "an expired plan").await;
    let step = team.agreed_step(ProblemKind::MergeExpired).await;
    team.comments_and_approves(&step).await;
    team.is_back_on_main().await;
}

#[tokio::test]
async fn a_rejected_merge_is_corrected_before_it_is_applied_after_all() {
    let mut team = shop_team(false).await;
    let number = team.lands_change(ANA, &[(BILLING, "budget", "200")]).await;
    assert!(team.decides_in(BILLING, DAN, Choice::Reject).await);

    team.assert_same_everywhere(number, "a rejection").await;
    let problem = team.problem_of_kind(ProblemKind::MergeRejected).await;
    assert_eq!((problem.next.unwrap().code, problem.steps[1].action), (StepCode::Correct, StepKind::OpenPullRequest));
}

#[tokio::test]
async fn drift_is_undone_in_a_merged_pull_request() {
    let mut team = shop_team(false).await;
    team.changes_by_hand((BILLING, "budget", "900"));
    team.checks_drift().await;

    let step = team.agreed_step(ProblemKind::Drifted).await;
    assert_eq!((step.code, step.commands[0].action), (StepCode::MergeOrRevert, StepKind::OpenPullRequest));
    team.comments_and_approves(&step).await;
    team.is_back_on_main().await;
}

#[tokio::test]
async fn drift_after_a_failed_apply_leads_to_that_apply() {
    let mut team = shop_team(false).await;
    team.fails_halfway(APP);
    let number = team.lands_change(ANA, &[(APP, "image", "v2"), (APP, "replicas", "3")]).await;
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);
    team.changes_by_hand((APP, "owner", "nobody"));
    team.checks_drift().await;

    let step = team.agreed_step(ProblemKind::Drifted).await;
    let failed = team.run_for_merge(number, &workspace(APP)).id;
    assert_eq!((step.code, step.commands[0].run.as_ref()), (StepCode::FixApply, Some(&failed)));
}

#[tokio::test]
async fn drift_ends_with_the_merge_that_keeps_it_and_with_no_other() {
    let mut team = shop_team(false).await;
    team.changes_by_hand((APP, "owner", "ana"));
    team.checks_drift().await;

    for (line, has_drift) in [((APP, "#provider", "2"), true), ((APP, "owner", "ana"), false)] {
        team.lands_change(ANA, &[line]).await;
        let problems = team.problems(DAN).await;
        assert_eq!(problems.iter().any(|problem| problem.kind == ProblemKind::Drifted), has_drift, "{problems:#?}");
    }
}

#[tokio::test]
async fn a_hotfix_from_a_laptop_is_merged_or_undone() {
    for is_kept in [true, false] {
        let mut team = shop_team(false).await;
        team.applies_from_laptop((NETWORK, "size", "9"));
        team.checks_drift().await;

        let step = team.problem_of_kind(ProblemKind::Ahead).await.next.unwrap();
        assert_eq!((step.code, team.value(NETWORK, "size")), (StepCode::MergeOrRevert, "9"));
        if is_kept {
            team.lands_change(ANA, &[(NETWORK, "size", "9")]).await;
            while team.approves(DAN).await {}
        } else {
            team.comments_and_approves(&step).await;
        }
        team.checks_drift().await;
        team.is_back_on_main().await;
    }
}

#[tokio::test]
async fn a_reader_whose_run_was_rejected_is_not_told_to_apply_it() {
    let mut team = shop_team(false).await;
    team.lands_change(ANA, &[(NETWORK, "subnets", "a,b,c")]).await;
    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);
    assert!(team.decides_in(APP, DAN, Choice::Reject).await);

    let problems = team.problems(CLEO).await;
    let mut steps =
        problems.iter().filter(|one| one.origin.is_none()).map(|one| one.next.as_ref().unwrap().code).peekable();
    assert!(steps.peek().is_some() && steps.all(|code| code == StepCode::Correct), "{problems:#?}");
}

#[tokio::test]
async fn a_direct_push_is_applied_by_comments_in_the_order_of_its_workspaces() {
    let rules = serde_json::json!({ "propose_on_merge": true });
    let mut team = Team::new(rules.clone()).await;
    team.adds_staging(rules).await;
    team.lands(ANA, DAN).await;
    while team.approves(DAN).await {}
    team.pushes_directly(ANA).await;

    for (behind, place) in [(2, STAGING), (1, 1)] {
        let mut problems = team.problems(CLEO).await;
        problems.retain(|one| one.kind == ProblemKind::Behind);
        let commands: Vec<&NextStep> = problems.iter().flat_map(|one| &one.steps).collect();
        assert_eq!((problems.len(), commands.len()), (behind, 1), "{problems:#?}");
        assert_eq!(commands[0].workspace, workspace(place));
        team.takes(CLEO, commands[0]).await.unwrap();
        assert!(team.approves(DAN).await);
    }
    assert_eq!((team.estate.len(), team.problems(CLEO).await), (2, Vec::new()));
}
