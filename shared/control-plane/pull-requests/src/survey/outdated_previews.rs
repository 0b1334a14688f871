//! Finds the previews whose files lack a change that the target branch has received since the job. `/plangate plan` plans the same
//! files against the newer state, so it seems to undo that change.

use std::collections::BTreeSet;

use plangate_api::ReportedResult;
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::Run;

use super::{ReconcileError, Surveyor, unless_refused};
use crate::situation::{Situation, is_planning, reported_runs};

impl Surveyor<'_> {
    pub(super) async fn outdated_previews(
        &mut self,
        situation: &Situation,
    ) -> Result<BTreeSet<WorkspaceId>, ReconcileError> {
        let is_shown = |run: &Run| run.is_preview() && !is_planning(run);
        let previews = Vec::from_iter(
            reported_runs(situation.report.as_ref())
                .filter(|(workspace, _)| situation.newest_run(workspace).is_some_and(is_shown))
                .filter_map(|(workspace, run)| Some((workspace, situation.runs.get(run)?))),
        );
        if situation.stage() != Stage::Open || previews.is_empty() {
            return Ok(BTreeSet::new());
        }

        let changed = match situation.report.as_ref().and_then(|report| report.base.as_ref()) {
            Some(base) => self.changed_since(situation, base).await?,
            None => BTreeSet::new(),
        };
        let mut outdated = BTreeSet::new();
        for (workspace, preview) in previews {
            if changed.contains(workspace) || self.has_replanned_after_merge(situation, preview).await? {
                outdated.insert(workspace.clone());
            }
        }
        Ok(outdated)
    }

    /// The workspaces that the jobs of the target branch have reported as affected since `base`.
    async fn changed_since(
        &mut self,
        situation: &Situation,
        base: &CommitId,
    ) -> Result<BTreeSet<WorkspaceId>, ReconcileError> {
        let Some(head) = self.branch_head(situation).await?.filter(|head| head != base) else {
            return Ok(BTreeSet::new());
        };
        // A job can name any commit, so `base` stays out of the kept history.
        let commits = unless_refused(self.forge.commits_between(base, &head).await)?.flatten().unwrap_or_default();
        self.load_reports(situation, &commits).await?;

        let reports = commits.iter().filter_map(|commit| self.history.reports.get(&commit.id)?.as_ref());
        let results = reports.flat_map(|report| &report.results);
        Ok(results.filter(|(_, result)| **result != ReportedResult::Unaffected {}).map(|(id, _)| id.clone()).collect())
    }

    /// Whether a command has planned the files of `preview` again, after the apply of a merge that they lack. Without a base in the
    /// report, only the times can tell.
    async fn has_replanned_after_merge(
        &mut self,
        situation: &Situation,
        preview: &Run,
    ) -> Result<bool, ReconcileError> {
        let Some(again) = situation.newest_run(&preview.workspace).filter(|run| run.id != preview.id) else {
            return Ok(false);
        };
        let current = situation.survey.histories.get(&preview.workspace).and_then(|history| history.current.as_ref());
        let is_in_between = |one: &Run| one.proposed_at > preview.proposed_at && one.proposed_at <= again.proposed_at;
        let current = self.run(current).await?.filter(is_in_between);
        let Some(merge) = current.as_ref().and_then(Run::pull_request).filter(|source| source.merged) else {
            return Ok(false);
        };

        // The job can have had the merge before its apply was proposed.
        match situation.report.as_ref().and_then(|report| report.base.as_ref()) {
            Some(base) => Ok(!unless_refused(self.contains(base, &merge.commit).await)?.unwrap_or(false)),
            None => Ok(true),
        }
    }
}
