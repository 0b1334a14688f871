//! The first pull request of a workspace with a baseline takes one decision, unless something unconfirmed has come in between.

use plangate_api::{BaselineRequest, ProposeRequest};
use plangate_base::purpose::{CommitId, Purpose};
use plangate_base::types::Kind;
use plangate_control::actions::report::put_report;
use plangate_control::settings::confirm_baselines::confirm;
use plangate_control::settings::document_write::ConfigurationRules;
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use serde_json::json;

use super::auto_approval::reasons;
use super::cases::shows;
use super::gate::{STAGING, Team};
use super::on_merge::on_merge_rules;
use super::repository::Resources;
use crate::tests::world::{ANA, BOB, CLEO, workspace};

/// Staging and production have the states that another tool has applied from the main branch. Reviews approve.
async fn moving_team() -> Team {
    let mut team = Team::new(on_merge_rules(true)).await;
    team.adds_job_roles().await;
    team.adds_staging(on_merge_rules(true)).await;
    team.previews_merges = true;
    team.host.get().has_equal_environments = true;
    let grant = json!({ "person": "cleo", "workspaces": ["*"], "actions": ["administer"] });
    team.world.put(DocumentKind::Grant, "cleo-administers", grant).await;

    let old = team.host.get().open(CLEO);
    team.host.get().pull(old).facts.is_open = false;
    team.estate = team.host.get().new_resource(CLEO);
    team.staging = Some(team.estate.clone());
    team.host.get().push_directly(CLEO, team.estate.clone());
    for number in [1, STAGING] {
        let backend = json!({ "bucket": "states", "key": format!("{number}.tfstate"), "region": "eu-central-1", "use_lockfile": true });
        team.configures(number, json!({ "backend": backend })).await;
        team.serials.insert(workspace(number), 1);
    }
    team
}

impl Team {
    /// Cleo plans the files of the present states as `commit`, and confirms the plans.
    async fn confirms_baselines(&mut self, commit: &CommitId) {
        let (mut runs, files) = (Vec::new(), self.estate.clone());
        for number in [1, STAGING] {
            let edit = |request: &mut ProposeRequest| {
                request.kind = Kind::PlanOnly;
                request.purpose = Some(Purpose { commit: Some(commit.clone()), ..Purpose::default() });
            };
            runs.push(self.proposes(CLEO, (&workspace(number), &files), edit).await.unwrap());
        }
        let (request, caller) = (BaselineRequest { runs, validate_only: false }, self.caller(CLEO).await);
        let (context, rules) = (self.world.context(), ConfigurationRules::default());
        let results = Box::pin(confirm(&context, &rules, &caller, &request)).await.unwrap();
        assert!(results.iter().all(|one| one.code.is_none()), "{results:?}");
    }

    async fn confirms_main(&mut self) {
        let tip = self.host.get().tip();
        self.confirms_baselines(&tip).await;
    }

    /// The commit that adds `plangate.yaml` affects every workspace, and changes none of their files.
    async fn pushes_setup(&mut self) {
        let commit = self.host.get().push_directly(CLEO, Resources::new());
        self.repeats_job_of_merge(commit).await;
    }

    /// Ana merges after Bob's review. Returns the findings of the run that then waits, and checks that the comment has foreseen it.
    async fn findings_after_review(&mut self) -> Option<Vec<String>> {
        let number = self.opens(ANA).await;
        self.reviews(number, BOB).await;
        let shown = self.host.get().pull(number).shown.clone();
        self.squashes(number).await;

        let waiting = self.waiting().await;
        assert_eq!(
            shown.contains("approve after the merge") || shown.contains("does not count"),
            waiting.is_some(),
            "{shown}"
        );
        if waiting.is_none() {
            assert!(
                [1, STAGING]
                    .iter()
                    .all(|place| self.run_for_merge(number, &workspace(*place)).status == Status::Applied)
            );
        }
        waiting.map(|run| reasons(&run).into_iter().map(str::to_owned).collect())
    }
}

#[tokio::test]
async fn the_review_approves_the_first_pull_request_wherever_the_setup_commit_comes() {
    for (is_before, is_after) in [(true, false), (false, true), (true, true)] {
        let mut team = moving_team().await;
        if is_before {
            team.pushes_setup().await;
        }
        team.confirms_main().await;
        if is_after {
            team.pushes_setup().await;
        }
        assert_eq!(team.findings_after_review().await, None, "{is_before} {is_after}");
        assert_eq!(team.findings_after_review().await, None);
        assert!(team.has_applied_main());
    }
}

#[tokio::test]
async fn without_a_baseline_the_step_names_the_finding_before_and_after_the_review() {
    let mut team = moving_team().await;
    // The whole history is known, so only the state is in question.
    let first = team.host.get().main.clone();
    team.host.get().push_directly(CLEO, Resources::new());
    let workspaces = [1, STAGING]
        .map(|number| json!({ "workspace": workspace(number), "folder": "", "result": { "kind": "unaffected" } }));
    let report = json!({
        "push": { "repository": "github.com/acme/shop", "branch": "main", "earlier": first },
        "commit": team.host.get().tip(),
        "workspaces": workspaces,
    });
    let (report, job) = (serde_json::from_value(report).unwrap(), team.world.pipeline().await);
    put_report(&team.world.context(), &job, &report).await.unwrap();

    let number = team.opens(ANA).await;
    let named = "because only an approval covers this finding: This is plangate's first full apply here";
    shows(&team, number, &format!("A review is not enough, {named}"));
    team.reviews(number, BOB).await;
    shows(&team, number, &format!("The review does not count as an approval, {named}"));
    team.squashes(number).await;
    assert_eq!(reasons(&team.waiting().await.unwrap()), ["state-written-outside"]);
}

#[tokio::test]
async fn a_push_after_the_baseline_needs_a_person() {
    let mut team = moving_team().await;
    team.confirms_main().await;
    team.pushes_setup().await;
    team.pushes_directly(CLEO).await;
    assert_eq!(team.findings_after_review().await.unwrap(), ["commit-unreviewed"]);
}

#[tokio::test]
async fn a_baseline_whose_commit_the_branch_lacks_spares_no_approval() {
    let mut team = moving_team().await;
    let tip = team.host.get().tip();
    let elsewhere = team.host.get().commit(&[tip], Resources::new());
    team.confirms_baselines(&elsewhere).await;
    assert_eq!(team.findings_after_review().await.unwrap(), ["commit-unreviewed"]);
}
