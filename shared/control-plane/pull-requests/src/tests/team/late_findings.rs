//! An approval counts only if it has seen the findings that came while the run waited.

use plangate_api::{DecisionRequest, ErrorCode};
use plangate_base::digest::Digest;
use plangate_control::Error;
use plangate_control::actions::decide::decide;
use plangate_records::run::{Choice, Run, Surface};
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::auto_approval::{reasons, releasing_team};
use super::cases::{has, shows};
use super::gate::Team;
use crate::tests::world::{ANA, BOB, CLEO, DAN, spec};

impl Team {
    /// A direct push would replace any other waiting run.
    async fn urgent_release_waits(&mut self) -> Run {
        self.configures(1, json!({ "pull_requests": spec(1, &json!({}))["pull_requests"] })).await;
        self.may_approve("ana", true).await;
        let number = self.lands(ANA, BOB).await;
        self.says(number, ANA, "apply --urgent the shop is down").await;
        self.waiting().await.unwrap()
    }

    async fn sends(&mut self, decision: Choice, run: &Run, projection: Digest) -> Result<(), Error> {
        let request = DecisionRequest { decision, projection, reason: Some("copied".to_owned()), signed: None };
        let caller = self.caller(DAN).await;
        Box::pin(decide(&self.world.context(), &caller, &run.id, &request, Surface::Api)).await.map(drop)
    }
}

#[tokio::test]
async fn a_copied_command_is_refused_after_each_new_finding_and_the_refusal_has_the_one_that_works() {
    let mut team = releasing_team(false).await;
    let run = team.urgent_release_waits().await;
    let plan = run.projection.as_ref().unwrap().object.digest;
    let mut copied = plan;
    shows(&team, 2, &format!("--projection {copied}"));

    for _ in 0..2 {
        team.pushes_directly(CLEO).await;
        let Err(Error::Refused(refusal)) = team.sends(Choice::Approve, &run, copied).await else { panic!() };
        assert_eq!(refusal.reason, ErrorCode::ProjectionMismatch);
        has(&refusal.message, "merge-outdated");

        let command = refusal.details["command"].as_str().unwrap();
        shows(&team, 2, command);
        copied = command.rsplit(' ').next().unwrap().parse().unwrap();
    }
    team.sends(Choice::Approve, &run, copied).await.unwrap();
    assert_eq!(team.run(&run.id).await.decision.unwrap().projection, plan);
    assert!(team.world.store.table.items().iter().all(|item| !item.body.contains("late_findings")));
}

#[tokio::test]
async fn a_rejection_needs_no_new_digest() {
    let mut team = releasing_team(false).await;
    let run = team.urgent_release_waits().await;
    team.pushes_directly(CLEO).await;
    team.sends(Choice::Reject, &run, run.projection.as_ref().unwrap().object.digest).await.unwrap();
}

#[tokio::test]
async fn the_first_of_two_approvals_has_to_be_repeated_after_a_new_finding() {
    let mut team = releasing_team(false).await;
    let policy = json!({ "schema": "plangate.policy.v1", "approvals": [{ "people": 2 }] });
    team.put(DocumentKind::Policy, "default", policy).await;
    team.breaks_glass(BOB);
    team.urgent_release_waits().await;
    assert!(!team.approves(BOB).await);

    team.pushes_directly(CLEO).await;
    assert!(reasons(&team.waiting().await.unwrap()).contains(&"merge-outdated"));
    assert!(!team.approves(DAN).await && team.approves(BOB).await);
}
