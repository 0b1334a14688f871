//! One incident is one entry of `plangate status`, and one cause is dismissed everywhere.

use std::collections::BTreeSet;

use plangate_api::{
    CauseName, Document, Hold, Incident, PlacedProblem, ProblemKind, StepCode, StepKind, StopKind, StopOrigin,
    find_dismissals, find_problems, group_incidents,
};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_control::advice::statuses;
use plangate_control::documents::known_workspace;
use plangate_records::run::Choice;
use serde_json::json;

use super::auto_approval::{auto_approval, releasing_team};
use super::gate::{Mishap, STAGING, Team};
use super::pauses::two_environments;
use super::shop::shop_team;
use crate::tests::world::{ANA, BILLING, BOB, CLEO, DAN, workspace};

impl Team {
    async fn listed_workspaces(&self, reader: u64) -> Vec<Document> {
        self.listed(reader, &[workspace(STAGING), workspace(1)]).await
    }

    async fn listed(&self, reader: u64, places: &[WorkspaceId]) -> Vec<Document> {
        let store = &self.world.store;
        let caller = self.caller(reader).await;
        let mut listed = Vec::new();
        for (id, status) in statuses(store, &caller, places).await.unwrap() {
            let spec = known_workspace(store, &id).await.unwrap();
            let fields = json!({
                "kind": "workspace", "id": id, "namespace": "n", "owner": "o", "etag": "1", "spec": spec, "status": status,
            });
            listed.push(serde_json::from_value(fields).unwrap());
        }
        listed
    }

    async fn dismisses_everywhere(&mut self, by: u64, name: &CauseName) {
        let listed = self.listed_workspaces(by).await;
        for one in find_dismissals(&problems(&listed), name).unwrap().iter().filter(|one| one.obstacle.is_none()) {
            self.takes(by, one.ends[0].steps.last().unwrap()).await.unwrap();
        }
    }

    async fn stops_and_pauses(&self) -> Vec<(Option<RunId>, StopOrigin)> {
        self.problems(DAN).await.into_iter().filter_map(|one| Some((one.run, one.origin?))).collect()
    }

    async fn fails_in_staging(&mut self) {
        self.mishaps.insert(workspace(STAGING), Mishap::Fails);
        self.lands(ANA, BOB).await;
    }
}

fn problems(listed: &[Document]) -> Vec<PlacedProblem<'_>> {
    find_problems(listed, &[], None, |_, _| true)
}

fn only_incident(listed: &[Document]) -> Incident<'_> {
    let problems = problems(listed);
    let [incident] = group_incidents(&problems).try_into().unwrap();
    assert_eq!(incident.problems.len(), problems.len());
    incident
}

#[tokio::test]
async fn an_event_in_staging_is_one_incident_with_one_step_and_one_dismissal() {
    for (kind, hold, action) in [
        (ProblemKind::ApplyFailed, Hold::Blocked, StepKind::Comment),
        (ProblemKind::MergeCanceled, Hold::Blocked, StepKind::OpenPullRequest),
        (ProblemKind::MergeRejected, Hold::Blocked, StepKind::OpenPullRequest),
        (ProblemKind::MergeRolledBack, Hold::Blocked, StepKind::OpenPullRequest),
        (ProblemKind::MergeExpired, Hold::NeedsApproval, StepKind::Comment),
    ] {
        for is_automatic in [true, false] {
            let mut team = two_environments().await;
            match kind {
                ProblemKind::ApplyFailed => team.fails_in_staging().await,
                ProblemKind::MergeRolledBack => {
                    team.release_is_auto_approved().await;
                    team.rolls_back(STAGING).await;
                    team.webhook(2).await;
                }
                _ => {
                    let run = team.release_waits_in(STAGING).await;
                    match kind {
                        ProblemKind::MergeCanceled => team.says(2, ANA, "cancel").await,
                        ProblemKind::MergeRejected => assert!(team.decides_on(BOB, run, Choice::Reject).await),
                        _ => team.waits(61).await,
                    }
                }
            }
            for place in [STAGING, 1] {
                team.configures(place, auto_approval(is_automatic)).await;
            }

            let listed = team.listed_workspaces(DAN).await;
            let incident = only_incident(&listed);
            assert_eq!((incident.first.problem.kind, incident.hold()), (kind, hold));
            assert_eq!(incident.dismiss_everywhere(), None, "{kind:?}");
            let steps = incident.commands();
            assert_eq!(Vec::from_iter(steps.iter().map(|step| step.action)), [action]);

            let details = incident.details().join("\n");
            let is_told = |one: &&PlacedProblem<'_>| {
                let action = one.problem.next.as_ref().map(|step| step.action.trim_end_matches('.'));
                action.is_some_and(|action| details.contains(action))
            };
            let told = incident.problems.iter().filter(is_told).filter_map(|one| one.problem.next.as_ref());
            let told = BTreeSet::from_iter(told.map(|step| (step.code, &step.action)));
            assert_eq!(BTreeSet::from_iter(told.iter().map(|(code, _)| code)).len(), told.len(), "{details}");

            let stop = incident.problems.iter().find(|one| one.problem.origin.is_some()).unwrap();
            let name = CauseName::Run(stop.problem.run.clone().unwrap());
            let before = team.stops_and_pauses().await;
            team.dismisses_everywhere(ANA, &name).await;
            assert_eq!(team.stops_and_pauses().await, before, "the author dismisses nothing");
            team.dismisses_everywhere(DAN, &name).await;
            assert_eq!(team.stops_and_pauses().await, [], "{kind:?}");
        }
    }
}

#[tokio::test]
async fn a_failed_apply_and_its_unsuccessful_retry_are_one_incident_that_keeps_the_progress() {
    for (mishap, code) in [
        ("plan fails", StepCode::FixPlan),
        ("rejected", StepCode::Correct),
        ("canceled", StepCode::Correct),
        ("expired", StepCode::Apply),
        ("fails again", StepCode::FixApply),
        ("waits", StepCode::Wait),
    ] {
        let mut team = shop_team(false).await;
        team.configures(BILLING, json!({ "plan_expiry_seconds": 3600 })).await;
        team.fails_halfway(BILLING);
        let lines = ["alarm", "budget", "export", "report"].map(|name| (BILLING, name, "200"));
        let number = team.lands_change(ANA, &lines).await;
        assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);

        team.estate_mut(BILLING).fails_plans = mishap == "plan fails";
        team.says(number, CLEO, "apply").await;
        team.estate_mut(BILLING).fails_plans = false;
        match mishap {
            "rejected" => assert!(team.decides_in(BILLING, DAN, Choice::Reject).await),
            "canceled" => team.says(number, CLEO, "cancel").await,
            "expired" => team.waits(61).await,
            "fails again" => {
                team.fails_halfway(BILLING);
                assert!(team.decides_in(BILLING, DAN, Choice::Approve).await);
            }
            _ => {}
        }

        let listed = team.listed(DAN, &[workspace(BILLING)]).await;
        let incident = only_incident(&listed);
        let problem = &incident.first.problem;
        let found = (problem.kind, problem.next.as_ref().unwrap().code);
        assert_eq!(found, (ProblemKind::ApplyFailed, code), "{mishap}: {problem:#?}");
        assert!(problem.text.contains("2 of 4 done"), "{mishap}: {}", problem.text);
        assert_eq!(problem.text.contains("1 of 2 done"), mishap == "fails again");

        if code == StepCode::Correct {
            assert_eq!(incident.commands()[0].action, StepKind::OpenPullRequest, "{mishap}");
        } else if code != StepCode::Wait {
            team.takes(CLEO, &incident.commands()[0]).await.unwrap();
            assert!(team.decides_in(BILLING, DAN, Choice::Approve).await, "{mishap}");
            assert!(problems(&team.listed(DAN, &[workspace(BILLING)]).await).is_empty(), "{mishap}");
        }
    }
}

#[tokio::test]
async fn dismissing_a_failed_apply_leaves_the_rejection_of_its_retry() {
    let mut team = two_environments().await;
    team.fails_in_staging().await;
    let of_failure = team.stops_and_pauses().await;
    let failed = only_incident(&team.listed_workspaces(DAN).await).first.problem.run.unwrap();

    team.says(2, ANA, "apply").await;
    assert!(team.decides(BOB, Choice::Reject).await);
    only_incident(&team.listed_workspaces(DAN).await);
    let mut expected = team.stops_and_pauses().await;
    expected.retain(|one| !of_failure.contains(one));
    assert!(expected.iter().any(|(_, origin)| origin.kind == StopKind::Rejected));

    team.dismisses_everywhere(DAN, &CauseName::Run(failed)).await;
    assert_eq!(team.stops_and_pauses().await, expected);
}

#[tokio::test]
async fn a_cancel_after_a_failed_apply_takes_over_its_run_so_both_are_one_cause() {
    let mut team = two_environments().await;
    team.fails_in_staging().await;
    team.says(2, ANA, "cancel").await;
    let run = only_incident(&team.listed_workspaces(DAN).await).first.problem.run.unwrap();
    assert!(team.stops_and_pauses().await.iter().all(|(_, origin)| origin.kind != StopKind::Other));

    team.dismisses_everywhere(DAN, &CauseName::Run(run)).await;
    assert_eq!(team.stops_and_pauses().await, []);
}

#[tokio::test]
async fn a_merge_that_a_force_push_has_removed_is_listed_until_the_next_apply() {
    let mut team = releasing_team(false).await;
    let before = team.host.get().tip();
    team.approved_release_waits().await;
    team.host.get().move_main(BOB, &before);
    team.forge_returns().await;
    assert!(team.problems(DAN).await.iter().any(|one| one.state == "unapplied"));

    team.lands(ANA, BOB).await;
    team.approves(DAN).await;
    assert_eq!(team.applies.len(), 2);
    assert!(team.problems(DAN).await.iter().all(|one| one.state != "unapplied"));
}
