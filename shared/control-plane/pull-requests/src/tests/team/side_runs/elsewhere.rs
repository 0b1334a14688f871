//! Readers that have no pull request in the same repository behind them.

use plangate_api::{BaselineRequest, ProposeRequest, PullRequestReport, ReportedResult, Standing};
use plangate_base::ids::RunId;
use plangate_base::purpose::Purpose;
use plangate_base::types::Kind;
use plangate_control::actions::report::put_report;
use plangate_control::settings::confirm_baselines::confirm;
use plangate_control::settings::document_write::ConfigurationRules;
use plangate_control::workspaces::standing;
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::NEW_SUBNET;
use crate::tests::team::cases::shows;
use crate::tests::team::gate::{BRANCH_JOB, Team};
use crate::tests::team::shop::{shop_before_first_apply, shop_team};
use crate::tests::world::{ANA, APP, CLEO, DAN, NETWORK, workspace};

impl Team {
    /// A request for the files that the newest commit of the main branch has for a workspace.
    fn request_for_main(&mut self, place: u8, kind: Kind) -> ProposeRequest {
        let (number, repository) = (self.request(), self.host.get());
        let files = repository.files(&repository.resources(&repository.tip()), &workspace(place));
        let purpose = Purpose { commit: Some(repository.tip()), branch: "main".parse().ok(), ..Purpose::default() };
        let bundle = serde_json::to_vec(&files).unwrap();
        ProposeRequest { kind, purpose: Some(purpose), ..self.world.proposal(number, workspace(place), &bundle) }
    }

    async fn cleo_proposes(&mut self, request: &ProposeRequest) -> RunId {
        let id = RunId::new(self.world.now(), [3; 10]);
        Box::pin(self.world.propose("cleo", request, &id, self.world.now())).await;
        self.settle().await;
        id
    }

    fn drift_checks_of_app(&self) -> usize {
        self.world.runs().iter().filter(|run| run.looks_for_drift() && run.workspace == workspace(APP)).count()
    }
}

#[tokio::test]
async fn a_reader_with_only_a_baseline_gets_its_run() {
    let mut team = shop_before_first_apply(true).await;
    let grant = json!({ "person": "cleo", "workspaces": ["*"], "actions": ["administer"] });
    team.world.put(DocumentKind::Grant, "cleo-administers", grant).await;
    let mut runs = Vec::new();
    for place in [NETWORK, APP] {
        let request = team.request_for_main(place, Kind::PlanOnly);
        runs.push(team.cleo_proposes(&request).await);
    }
    let (request, caller) = (BaselineRequest { runs, validate_only: false }, team.caller(CLEO).await);
    let results = Box::pin(confirm(&team.world.context(), &ConfigurationRules::default(), &caller, &request)).await;
    assert!(results.unwrap().iter().all(|one| one.code.is_none()));

    // The first apply publishes the outputs that the reader has read from the state.
    team.changes_network(ANA, (NETWORK, "size", "2")).await;
    assert!(team.side_applies(APP).is_empty());

    // The second time, an apply has ended the baseline, and no job has uploaded the reader's files yet.
    for subnets in ["a,b,c", "a,b,c,d"] {
        let number = team.changes_network(ANA, (NETWORK, "subnets", subnets)).await;
        let run = team.side_run(number, APP).await.unwrap();
        assert_eq!(run.findings(), []);
        assert!(team.decides_on(CLEO, run, Choice::Approve).await);
        team.assert_all_is_well();
    }
}

#[tokio::test]
async fn a_reader_in_another_repository_shows_only_its_name_and_a_link() {
    let mut team = shop_team(false).await;
    let number = team.lands_change(ANA, &[NEW_SUBNET]).await;
    team.pushes_readme(CLEO).await;

    // The other repository has the same history.
    team.configures(APP, json!({ "pull_requests": { "repository": "github.com/acme/apps", "apply": "on-merge" } }))
        .await;
    let request = team.request_for_main(APP, Kind::PlanOnly);
    let report = |result: ReportedResult| -> PullRequestReport {
        let push = json!({ "repository": "github.com/acme/apps", "branch": "main", "earlier": [] });
        let workspaces = json!([{ "workspace": workspace(APP), "folder": "", "result": result }]);
        serde_json::from_value(json!({ "push": push, "commit": team.host.get().tip(), "workspaces": workspaces }))
            .unwrap()
    };
    let report = report(ReportedResult::Uploaded { bundle: request.bundle, purpose: None });
    put_report(&team.world.context(), &team.world.with_role(BRANCH_JOB).await, &report).await.unwrap();
    team.waits(5).await;

    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);
    let run = team.side_run(number, APP).await.unwrap();
    assert_eq!(run.status, Status::AwaitingApproval);
    shows(&team, number, "[`app`](https://");
    let comment = team.comment_of(number);
    assert!(!comment.contains("placement") && comment.matches("app`").count() == 1, "{comment}");

    for command in ["plan app", "apply app", "cancel"] {
        team.says(number, ANA, command).await;
    }
    assert_eq!(team.side_run(number, APP).await.unwrap(), run);
    // The fake has one pull request of this number for both repositories, and a cancel in the other one would count.
    team.host.get().pull(number).comments.clear();
    assert!(!team.decides_on(ANA, run.clone(), Choice::Approve).await);
    assert!(team.decides_on(DAN, run, Choice::Approve).await);
    team.assert_equal_to_main();
    assert!(!team.comment_of(number).contains("placement"));
}

#[tokio::test]
async fn a_reader_without_pull_requests_is_named_and_gets_a_check() {
    let mut team = shop_team(false).await;
    let number = team.lands_change(ANA, &[NEW_SUBNET]).await;
    team.configures(APP, json!({ "pull_requests": null })).await;
    let checks = team.drift_checks_of_app();
    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);

    shows(&team, number, "`app`");
    assert_eq!((team.side_applies(APP).len(), team.drift_checks_of_app()), (0, checks + 1));
}

#[tokio::test]
async fn a_reader_catches_up_with_an_apply_outside_pull_requests_in_any_of_them() {
    let mut team = shop_team(false).await;
    let edits = team.host.get().edit(CLEO, &[NEW_SUBNET]);
    let commit = team.host.get().push_directly(CLEO, edits);
    team.repeats_job_of_merge(commit).await;
    let (request, checks) = (team.request_for_main(NETWORK, Kind::Applicable), team.drift_checks_of_app());
    team.cleo_proposes(&request).await;
    assert!(team.decides_in(NETWORK, DAN, Choice::Approve).await);

    assert_eq!(team.drift_checks_of_app(), checks + 1);
    assert!(matches!(standing::find(&team.world.store, &workspace(APP)).await.unwrap(), Some(Standing::Behind { .. })));
    let number = team.opens_change(ANA, &[(NETWORK, "size", "2")]).await;
    team.says(number, ANA, "apply app").await;
    team.decides_in(APP, CLEO, Choice::Approve).await;
    assert_eq!(team.value(APP, "placement"), "a,b");
    assert!(team.decides_in(APP, DAN, Choice::Approve).await);
    team.assert_equal_to_main();
}
