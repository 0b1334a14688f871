//! Finds the pull requests that share a push with this one, and the workspaces that only one of them changes.

use std::collections::BTreeMap;

use plangate_api::ReportedResult;
use plangate_base::ids::WorkspaceId;
use plangate_control::Error;
use plangate_control::table::reports::find_report;
use plangate_git_hosts::PullRequestFacts;
use plangate_records::run::Run;

use super::history::MAX_LOOKUPS;
use super::{ReconcileError, Surveyor};
use crate::situation::{MergeBatch, Situation, reported_runs};

impl Surveyor<'_> {
    /// `None` unless the push has nothing but several merges, and its job has planned a workspace whose merges apply their plans.
    pub(crate) async fn merge_batch(&mut self, situation: &Situation) -> Result<Option<MergeBatch>, ReconcileError> {
        let Some(push) = situation.report.as_ref().and_then(|report| report.push.as_ref()) else { return Ok(None) };
        let planned = reported_runs(situation.report.as_ref()).filter(|(id, _)| situation.applies_on_merge(id));
        let planned: Vec<&Run> = planned.filter_map(|(_, run)| situation.runs.get(run)).collect();
        if planned.is_empty() || push.earlier.is_empty() || push.earlier.len() > MAX_LOOKUPS {
            return Ok(None);
        }

        let mut merges = BTreeMap::new();
        for commit in push.earlier.iter().chain([situation.commit()]) {
            let Some(related) = self.merges_with(situation, commit).await?.filter(|found| !found.is_empty()) else {
                return Ok(None);
            };
            merges.extend(related.into_iter().map(|facts| (facts.number, facts)));
        }
        if merges.len() < 2 {
            return Ok(None);
        }
        let last = merges.values().find(|facts| facts.merged_as.as_ref() == Some(situation.commit()));
        let Some(last) = last.map(|facts| facts.number) else { return Ok(None) };

        let mut previews = Vec::new();
        for facts in merges.values() {
            let Some(results) = self.previewed(facts).await? else { return Ok(None) };
            previews.push((facts.number, results));
        }
        let mut owners = BTreeMap::new();
        for plan in planned {
            let results = previews.iter().map(|(number, results)| (*number, results.get(&plan.workspace)));
            let mut changing = results.filter(|(_, result)| *result != Some(&ReportedResult::Unaffected {}));
            let (Some((number, Some(ReportedResult::Planned { run }))), None) = (changing.next(), changing.next())
            else {
                continue;
            };
            // Authors can edit the job that calls a workspace unaffected. Only equal files prove that the others add nothing.
            if self.run(Some(run)).await?.is_some_and(|reviewed| reviewed.bundle.digest == plan.bundle.digest) {
                owners.insert(plan.workspace.clone(), number);
            }
        }
        Ok(Some(MergeBatch { merges: merges.into_keys().collect(), last, owners }))
    }

    /// What the job of a pull request's last commit has reported.
    async fn previewed(
        &self,
        facts: &PullRequestFacts,
    ) -> Result<Option<BTreeMap<WorkspaceId, ReportedResult>>, Error> {
        let report = find_report(self.store, &self.sibling(facts.number), &facts.head).await?;
        Ok(report.map(|report| report.workspaces.into_iter().map(|one| (one.workspace, one.result)).collect()))
    }
}
