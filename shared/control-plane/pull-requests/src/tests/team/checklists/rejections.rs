//! A rejection stays one in every interface, before and after the merge, and counts once.

use plangate_api::{ChangeState, DecisionSettings, ProblemKind, StepCode, StopKind};
use plangate_control::workspaces::pauses::WorkspacePause;
use plangate_git_hosts::State;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};
use plangate_records::settings::DocumentKind;
use serde_json::json;

use crate::tests::team::auto_approval::reasons;
use crate::tests::team::gate::Team;
use crate::tests::team::repository::Method;
use crate::tests::team::shop::shop_team;
use crate::tests::world::{ANA, APP, BILLING, BOB, CLEO, DAN, NETWORK, workspace};

impl Team {
    /// Dan decides on the plan of an open pull request in one workspace.
    async fn decides_on_plan(&mut self, number: u64, place: u8, choice: Choice) -> Run {
        let run = self.run_for_merge(number, &workspace(place));
        self.decides_on(DAN, run.clone(), choice).await;
        run
    }

    fn comment(&self, number: u64) -> String {
        self.host.get().pull(number).shown.clone()
    }

    async fn assert_rejected(&self, number: u64, run: &Run, occasion: &str) {
        assert_eq!(self.checklist(number).await.state, ChangeState::Rejected, "{occasion}");
        assert_eq!(self.false_claim(number).await, None, "{occasion}");
        assert_eq!(self.host.get().overall(number).state, State::Failed, "{occasion}");
        self.assert_same_everywhere(number, occasion).await;

        let comment = self.comment(number);
        let unfolded = comment.split("<details").next().unwrap();
        assert!(unfolded.contains(run.id.as_str()) && !comment.contains("I have read it"), "{occasion}: {comment}");
    }

    /// One stop, one cause of a pause and one unapplied merge, which all name the run, and then one finding.
    async fn assert_counts_once(&mut self, number: u64, run: &Run) {
        let problems = self.problems_in(CLEO, &[workspace(BILLING)]).await;
        let listed: Vec<_> =
            problems.iter().map(|one| (one.origin.as_ref().map(|origin| origin.kind), one.run.as_ref())).collect();
        assert_eq!(listed, [(None, Some(&run.id)), (Some(StopKind::Rejected), Some(&run.id))], "{problems:#?}");
        assert_eq!(problems[0].kind, ProblemKind::MergeRejected);
        let pause = WorkspacePause::load(&self.world.store, &workspace(BILLING)).await.unwrap();
        assert_eq!(pause.causes().iter().map(|cause| cause.rejected_run()).collect::<Vec<_>>(), [Some(&run.id)]);

        self.says(number, ANA, "apply billing").await;
        let again = self.waiting_in(BILLING).await.unwrap();
        let stops: Vec<_> = again.findings().iter().filter(|one| one.reason == "stopped-change").collect();
        assert!(matches!(stops[..], [only] if only.path.as_ref().unwrap().contains(run.id.as_str())), "{stops:?}");
        assert_eq!(self.open_steps(number).await, [StepCode::Approve], "somebody wants it after all");

        assert!(self.decides_in(BILLING, DAN, Choice::Approve).await);
        assert_eq!(
            (self.checklist(number).await.state, self.listed_stops().await),
            (ChangeState::Applied, String::new())
        );
    }
}

#[tokio::test]
async fn a_rejection_before_the_merge_outlasts_new_plans_a_cancel_and_the_merge() {
    for between in ["nothing", "job", "plan", "cancel"] {
        let mut team = shop_team(false).await;
        let number = team.opens_change(ANA, &[(BILLING, "budget", "200")]).await;
        team.reviews(number, BOB).await;
        let run = team.decides_on_plan(number, BILLING, Choice::Reject).await;
        match between {
            "nothing" => {}
            "job" => team.reruns_job(number).await,
            verb => team.says(number, ANA, verb).await,
        }
        team.assert_rejected(number, &run, between).await;

        team.merges(&[number], ANA, Method::Squash).await;
        team.assert_rejected(number, &run, between).await;
        if matches!(between, "plan" | "cancel") {
            team.says(number, ANA, between).await;
        }
        team.waits(60).await;
        team.assert_rejected(number, &run, between).await;
        let shown = team.shown_to(CLEO, &run.id).await.to_checklist();
        assert_eq!(shown, team.checklist(number).await, "the page of the rejected run knows of the merge");
        team.assert_counts_once(number, &run).await;
    }
}

#[tokio::test]
async fn a_rejection_after_the_merge_stays_one_even_if_the_run_was_approved() {
    for (is_approved, verb) in [(false, "plan"), (false, "cancel"), (true, "help"), (true, "plan")] {
        let mut team = shop_team(false).await;
        let number = team.lands_change(ANA, &[(BILLING, "budget", "200")]).await;
        let run = team.waiting_in(BILLING).await.unwrap();
        if is_approved {
            team.lacks_capacity = true;
            assert!(team.decides_on(CLEO, run.clone(), Choice::Approve).await);
        }
        assert!(team.decides_on(DAN, run.clone(), Choice::Reject).await);
        team.lacks_capacity = false;
        assert_eq!(team.run(&run.id).await.status, if is_approved { Status::Canceled } else { Status::Rejected });
        team.assert_rejected(number, &run, verb).await;

        team.says(number, ANA, verb).await;
        team.assert_rejected(number, &run, verb).await;
        team.assert_counts_once(number, &run).await;
    }
}

#[tokio::test]
async fn a_cancel_before_the_merge_stays_a_cancel() {
    let mut team = shop_team(false).await;
    let number = team.opens_change(ANA, &[(BILLING, "budget", "200")]).await;
    team.reviews(number, BOB).await;
    team.says(number, DAN, "cancel").await;
    team.merges(&[number], ANA, Method::Squash).await;
    assert_eq!(team.checklist(number).await.state, ChangeState::Canceled);
    assert_eq!(team.problems(CLEO).await[0].kind, ProblemKind::MergeCanceled);
}

#[tokio::test]
async fn the_merge_of_an_updated_branch_offers_the_revert_unless_the_change_was_corrected() {
    for (is_corrected, steps) in [(false, &[StepCode::Correct, StepCode::Approve][..]), (true, &[StepCode::Approve])] {
        let mut team = shop_team(false).await;
        let number = team.opens_change(ANA, &[(BILLING, "budget", "200")]).await;
        team.decides_on_plan(number, BILLING, Choice::Reject).await;
        if is_corrected {
            team.pushes_change(number, ANA, &[(BILLING, "budget", "150")]).await;
        } else {
            team.pushes_readme(CLEO).await;
            team.host.get().update_branch(number, ANA);
            team.reruns_job(number).await;
        }
        team.reviews(number, BOB).await;
        team.merges(&[number], ANA, Method::Squash).await;

        assert_eq!(team.open_steps(number).await, steps);
        assert_eq!(reasons(&team.waiting_in(BILLING).await.unwrap()).contains(&"stopped-change"), !is_corrected);
        team.assert_same_everywhere(number, "the merge").await;
    }
}

#[tokio::test]
async fn the_comment_says_what_the_merge_applies_beside_a_rejection() {
    for (rejected, approved, is_applied) in [(APP, NETWORK, true), (NETWORK, APP, false)] {
        let mut team = shop_team(false).await;
        let number = team.opens_change(ANA, &[(NETWORK, "size", "2"), (APP, "image", "v2")]).await;
        team.decides_on_plan(number, approved, Choice::Approve).await;
        team.decides_on_plan(number, rejected, Choice::Reject).await;
        let name = crate::tests::world::name(approved);
        let comment = team.comment(number);
        assert!(comment.contains(&format!("Approved by dan in `{name}`")), "{comment}");
        assert_eq!(comment.contains(&format!("can still apply `{name}`")), is_applied, "{comment}");

        team.reviews(number, BOB).await;
        let comment = team.comment(number);
        assert_eq!(comment.contains(&format!("still applies `{name}`")), is_applied, "{comment}");
        assert_eq!(comment.contains(ChangeState::ReadyToMerge.in_words()), is_applied, "{comment}");
        println!("{comment}\n{}", team.card(number).await);

        team.merges(&[number], ANA, Method::Squash).await;
        assert_eq!(team.estate_in(approved).cloud == team.main_says(approved), is_applied);
        assert_ne!(team.estate_in(rejected).cloud, team.main_says(rejected));
        println!("{}\n{}", team.comment(number), team.card(number).await);
    }
}

#[tokio::test]
async fn the_comment_names_a_direct_message_only_if_one_is_sent() {
    for (has_app, private_messages, has_user) in
        [(true, true, true), (false, true, true), (true, false, true), (true, true, false)]
    {
        let mut team = shop_team(false).await;
        team.world.decisions = DecisionSettings { slack: has_app, ..team.world.decisions };
        team.configures(BILLING, json!({ "slack": { "channel": "C123", "private_messages": private_messages } })).await;
        let slack = if has_user { json!([{ "team": "T123", "user": "U0ANA" }]) } else { json!([]) };
        let ana = json!({ "person": "ana", "slack": slack, "forge": [{ "host": "github.com", "user": ANA }] });
        team.put(DocumentKind::Principal, "ana", ana).await;

        let number = team.opens_change(ANA, &[(BILLING, "budget", "200")]).await;
        team.decides_on_plan(number, BILLING, Choice::Reject).await;
        let comment = team.comment(number);
        assert_eq!(
            comment.contains("to ana in a direct message"),
            has_app && private_messages && has_user,
            "{comment}"
        );
    }
}
