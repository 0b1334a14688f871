//! A pull request that adds or removes a root module.

use plangate_api::{AddedRoot, ChangeState, PullRequestReport, RemovedRoot, ReportedResult};
use plangate_control::documents::{known_workspace, workspaces};
use serde_json::json;

use super::gate::Team;
use crate::tests::world::ANA;

impl Team {
    /// Opens a pull request whose job reports `result` and what `more` adds. Returns whether it passes, and its comment.
    async fn reports_roots(
        &mut self,
        result: ReportedResult,
        more: impl FnOnce(&mut PullRequestReport),
    ) -> (bool, String) {
        let number = self.opens(ANA).await;
        let amend = |report: &mut PullRequestReport| {
            report.workspaces[0].result = result;
            more(report);
        };
        assert!(self.amends_report(number, amend).await);
        let passes = self.host.get().passes(number);
        (passes, self.host.get().pull(number).shown.clone())
    }

    async fn name_of_workspace(&self) -> String {
        let ids = workspaces(&self.world.store).await.unwrap();
        known_workspace(&self.world.store, &ids[0]).await.unwrap().name
    }
}

fn has_state(comment: &str, state: ChangeState) -> bool {
    comment.lines().any(|line| line.starts_with("### ") && line.contains(state.in_words()))
}

#[tokio::test]
async fn a_new_root_module_blocks_and_shows_the_command_until_its_workspace_exists() {
    let mut team = Team::new(json!({})).await;
    for (workspace, is_missing) in [("search".to_owned(), true), (team.name_of_workspace().await, false)] {
        let root = AddedRoot { folder: "search".into(), workspace, ..AddedRoot::default() };
        let add = |report: &mut PullRequestReport| report.root_modules.added = vec![root];
        let (passes, comment) = team.reports_roots(ReportedResult::Unaffected {}, add).await;
        assert!(!passes && has_state(&comment, ChangeState::Blocked), "{comment}");
        assert_eq!(comment.contains("--new-root directory=search workspace=search\n"), is_missing, "{comment}");
    }
}

#[tokio::test]
async fn a_removed_root_module_is_no_failed_plan_and_never_has_no_changes() {
    let mut team = Team::new(json!({})).await;
    let failed = ReportedResult::Failed { message: "the directory is gone".into(), left_state: None };
    let existing = (team.name_of_workspace().await, failed, ChangeState::Blocked);
    let deleted = ("gone".to_owned(), ReportedResult::Unaffected {}, ChangeState::ReadyToMerge);
    for (workspace, result, state) in [existing, deleted] {
        let root = RemovedRoot { folder: "app".into(), workspace, ..RemovedRoot::default() };
        let (passes, comment) = team.reports_roots(result, |report| report.root_modules.removed = vec![root]).await;
        let is_gone = state == ChangeState::ReadyToMerge;
        assert!(has_state(&comment, state), "{comment}");
        let shown = [passes, comment.contains("**Warning:**"), !comment.contains("--destroy --to-end")];
        assert_eq!(shown, [is_gone; 3], "{comment}");
    }
}
