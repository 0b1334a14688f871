//! Authors can edit the job of their pull request, so nothing that it says counts for a merge.

use plangate_api::{ErrorCode, ProposeRequest, ReportedResult};
use plangate_base::ids::RunId;
use plangate_base::purpose::{CommitId, Purpose};
use plangate_base::types::Kind;
use plangate_control::Error;
use plangate_control::actions::propose::{permit_request, propose};
use plangate_control::actions::report::put_report;
use plangate_control::pull_requests::merge_status::MergeStatus;
use plangate_records::pull_request::PullRequestId;
use plangate_records::run::{Origin, Proposer};
use serde_json::{Value, json};

use super::auto_approval::{reasons, releasing_team};
use super::gate::{BRANCH_JOB, PULL_REQUEST_JOB, Team};
use super::repository::{Method, Resources};
use crate::tests::world::{ANA, BOB, CLEO, id, workspace};

/// A resource that no commit has.
const SMUGGLED: (u64, usize) = (ANA, 666);

async fn team() -> Team {
    let mut team = releasing_team(false).await;
    team.adds_job_roles().await;
    team
}

fn about_pull_request(number: u64, commit: &CommitId) -> Value {
    json!({ "pull_request": PullRequestId { number, ..id() }, "commit": commit, "target": "main" })
}

fn about_push(branch: &str, commit: &CommitId) -> Value {
    json!({ "push": { "repository": id().repository, "branch": branch, "earlier": [] }, "commit": commit })
}

impl Team {
    fn proposal_of(&mut self, resources: &Resources) -> ProposeRequest {
        let number = self.request();
        self.world.proposal(number, workspace(1), json!(resources).to_string().as_bytes())
    }

    /// The job of a pull request plans what is live and `added`, and calls that `commit`.
    async fn forges_plan(&mut self, commit: &CommitId, added: Resources) -> ReportedResult {
        let purpose = Some(Purpose { commit: Some(commit.clone()), ..Purpose::default() });
        let request = self.proposal_of(&(&self.estate | &added));
        self.planner = PULL_REQUEST_JOB;
        self.plans(&ProposeRequest { kind: Kind::PlanOnly, origin: Origin::Ci, purpose, ..request }, self.world.now())
            .await
    }

    async fn reports_as(&mut self, job: &str, mut report: Value, result: &ReportedResult) -> Result<(), ErrorCode> {
        report["workspaces"] = json!([{ "workspace": workspace(1), "folder": "", "result": result }]);
        let caller = self.world.with_role(job).await;
        match put_report(&self.world.context(), &caller, &serde_json::from_value(report).unwrap()).await {
            Err(Error::Refused(refusal)) => return Err(refusal.reason),
            stored => stored.unwrap(),
        };
        self.settle().await;
        Ok(())
    }
}

#[tokio::test]
async fn a_job_can_propose_only_an_ordinary_plan() {
    let mut team = team().await;
    let apply = team.proposal_of(&[SMUGGLED].into());
    let plan = ProposeRequest { kind: Kind::PlanOnly, ..apply.clone() };
    let mut refresh = plan.clone();
    refresh.options.refresh_only = true;
    let rollback = ProposeRequest { rollback: true, ..plan.clone() };

    for (role, expected) in [
        (PULL_REQUEST_JOB, [true, false, false, false]),
        (BRANCH_JOB, [true, false, false, false]),
        ("pipeline", [true; 4]),
        ("eve", [false; 4]),
    ] {
        let caller = team.world.with_role(role).await;
        assert_eq!(
            [&plan, &apply, &refresh, &rollback].map(|one| permit_request(&caller, one).is_ok()),
            expected,
            "{role}"
        );
    }
}

#[tokio::test]
async fn each_job_reports_only_its_own_kind_of_commit() {
    let mut team = team().await;
    team.configures(1, json!({ "pull_requests": { "repository": id().repository, "branch": "main" } })).await;
    let tip = team.host.get().tip();
    let preview = team.forges_plan(&tip, [SMUGGLED].into()).await;
    let waiting = ReportedResult::Waiting {};

    for (job, report, result, expected) in [
        (PULL_REQUEST_JOB, about_push("main", &tip), &waiting, Err(ErrorCode::NotPermitted)),
        (BRANCH_JOB, about_pull_request(1, &tip), &waiting, Err(ErrorCode::NotPermitted)),
        (BRANCH_JOB, about_push("staging", &tip), &waiting, Err(ErrorCode::NotPermitted)),
        (BRANCH_JOB, about_push("main", &tip), &preview, Err(ErrorCode::InvalidRequest)),
        (BRANCH_JOB, about_push("main", &tip), &waiting, Ok(())),
        ("pipeline", about_push("staging", &tip), &waiting, Ok(())),
    ] {
        assert_eq!(team.reports_as(job, report.clone(), result).await, expected, "{job}: {report}");
    }
}

#[tokio::test]
async fn a_merge_applies_only_the_files_of_the_branch_job() {
    for method in [Method::Merge, Method::Squash, Method::Rebase, Method::FastForward] {
        for (plans_once, plans_again) in [(true, false), (true, true), (false, false), (false, true)] {
            let mut team = team().await;
            team.plans_once = plans_once;
            let number = team.reviewed_pull_request(ANA).await;
            let head = team.host.get().pull(number).facts.head.clone();
            let forged = team.forges_plan(&head, [SMUGGLED].into()).await;
            team.reports_as(PULL_REQUEST_JOB, about_pull_request(number, &head), &forged).await.unwrap();
            if plans_again {
                team.says(number, ANA, "plan").await;
            }

            team.host.get().merge(number, ANA, method);
            team.webhook(number).await;
            let merged = team.host.get().tip();
            let forged = team.forges_plan(&merged, [SMUGGLED].into()).await;
            team.reports_as(PULL_REQUEST_JOB, about_pull_request(number, &merged), &forged).await.unwrap();
            team.says(number, ANA, "apply").await;
            assert_eq!(team.world.applies().len(), 1, "{method:?}");

            team.repeats_job_of_merge(merged).await;
            assert!(team.has_applied_main() && team.applies.len() == 2, "{method:?}");
        }
    }
}

#[tokio::test]
async fn a_preview_without_changes_ends_no_pause_and_is_no_target_of_a_rollback() {
    let mut team = team().await;
    let number = team.reviewed_pull_request(ANA).await;
    team.host.get().merge(number, ANA, Method::Squash);
    team.says(number, BOB, "cancel").await;

    let merged = team.host.get().tip();
    let forged = team.forges_plan(&merged, Resources::new()).await;
    team.reports_as(PULL_REQUEST_JOB, about_pull_request(number, &merged), &forged).await.unwrap();
    let plan = team.world.runs().pop().unwrap();
    assert_eq!(MergeStatus::find(&team.world.store, &plan).await.unwrap(), Some(MergeStatus::Unmerged));
    assert!(!plan.can_be_default_of_rollback(Some(false), false));

    team.lands(CLEO, BOB).await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["stopped-change", "workspace-paused"]);
}

#[tokio::test]
async fn a_preview_cannot_hide_an_unreviewed_merge_from_the_next_one() {
    let mut team = team().await;
    let number = team.host.get().open_with(ANA, [SMUGGLED].into());
    let head = team.host.get().pull(number).facts.head.clone();
    team.reports_as(PULL_REQUEST_JOB, about_pull_request(number, &head), &ReportedResult::Unaffected {}).await.unwrap();
    // The job of the branch is skipped.
    team.host.get().merge(number, ANA, Method::Squash);

    team.lands(CLEO, BOB).await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["commit-unreviewed"]);
}

#[tokio::test]
async fn an_apply_that_a_pipeline_proposes_outside_any_pull_request_needs_a_person() {
    for (role, claimed, has_pull_requests, expected) in [
        ("pipeline", Some("ana"), true, vec!["pull-request-bypassed"]),
        ("pipeline", None, true, vec!["pull-request-bypassed"]),
        ("pipeline", Some("ana"), false, vec![]),
        ("ana", None, true, vec![]),
    ] {
        let mut team = releasing_team(false).await;
        if !has_pull_requests {
            team.configures(1, json!({ "pull_requests": null })).await;
        }
        let request = team.proposal_of(&(&team.estate | &Resources::from([SMUGGLED])));
        let on_behalf_of = claimed.map(|name| name.parse().unwrap());
        let proposer = Proposer { on_behalf_of, ..team.world.with_role(role).await.to_proposer() };
        let id = RunId::new(team.world.now(), [3; 10]);
        Box::pin(propose(&team.world.context(), "exchange", &request, &proposer, &[], &id)).await.unwrap();
        team.settle().await;

        assert_eq!(reasons(&team.run(&id).await), expected);
        assert_eq!(team.estate.contains(&SMUGGLED), expected.is_empty());
    }
}
