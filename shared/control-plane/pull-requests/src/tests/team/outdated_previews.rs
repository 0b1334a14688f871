//! The comment begins with the reasons why a preview can differ from the merge.

use plangate_api::{Caveat, CaveatCause, MAX_CAVEATS, PullRequestReport, ReportedResult};
use plangate_control::actions::report::put_report;
use plangate_control::table::reports::find_report;
use plangate_records::pull_request::PullRequestId;
use serde_json::json;

use super::gate::Team;
use crate::tests::world::{ANA, BOB, CLEO, id};

impl Team {
    /// Repeats the report of a pull request with a change.
    pub(super) async fn amends_report(&mut self, number: u64, change: impl FnOnce(&mut PullRequestReport)) -> bool {
        let head = self.host.get().pull(number).facts.head.clone();
        let id = PullRequestId { number, ..id() };
        let mut report = find_report(&self.world.store, &id, &head).await.unwrap().unwrap();
        change(&mut report);
        let is_taken = put_report(&self.world.context(), &self.world.pipeline().await, &report).await.is_ok();
        self.webhook(number).await;
        is_taken
    }

    pub(super) fn is_outdated(&self, number: u64) -> bool {
        self.host.get().pull(number).shown.contains("### Out of date")
    }

    /// The first line of the comment, if it is a warning.
    fn warning(&self, number: u64) -> Option<String> {
        let comment = self.host.get().pull(number).shown.clone();
        let first = comment.split_once("-->\n").unwrap().1.lines().next().unwrap();
        first.starts_with("**Warning:**").then(|| first.to_owned())
    }
}

#[tokio::test]
async fn a_preview_is_outdated_once_the_target_changes_its_workspace() {
    let mut team = Team::new(json!({ "propose_on_merge": true })).await;
    let slow = team.opens(ANA).await;
    let base = team.host.get().tip();
    team.amends_report(slow, |report| report.base = Some(base)).await;
    team.pushes_readme(CLEO).await;
    team.webhook(slow).await;
    assert!(!team.is_outdated(slow));

    team.lands(CLEO, BOB).await;
    team.webhook(slow).await;
    assert!(team.is_outdated(slow), "also before the apply");

    let base = team.host.get().tip();
    team.amends_report(slow, |report| report.base = Some(base)).await;
    assert!(!team.is_outdated(slow));
}

#[tokio::test]
async fn a_command_that_plans_older_files_says_so_also_for_an_older_job() {
    let mut team = Team::new(json!({ "propose_on_merge": true })).await;
    let slow = team.opens(ANA).await;
    team.says(slow, ANA, "plan").await;
    assert!(!team.is_outdated(slow));

    team.waits(1).await;
    team.lands(CLEO, BOB).await;
    assert!(team.approves(BOB).await);
    team.says(slow, ANA, "plan").await;
    assert!(team.is_outdated(slow));

    team.pushes(slow, ANA).await;
    assert!(!team.is_outdated(slow));
}

#[tokio::test]
async fn the_caveats_of_a_job_are_shown_without_an_affected_workspace() {
    let mut team = Team::new(json!({})).await;
    let number = team.opens(ANA).await;
    let caveat = Caveat::about(CaveatCause::NoWorkspace, ["search"]).unwrap();
    assert!(!team.amends_report(number, |report| report.caveats = vec![caveat.clone(); MAX_CAVEATS + 1]).await);

    let unaffected = |report: &mut PullRequestReport| {
        report.workspaces[0].result = ReportedResult::Unaffected {};
        report.caveats = vec![caveat];
    };
    assert!(team.amends_report(number, unaffected).await && team.host.get().passes(number));
    assert!(team.warning(number).is_some_and(|line| line.contains("`search`")));
}
