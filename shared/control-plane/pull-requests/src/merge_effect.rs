//! What the merge of a pull request starts in a workspace. It only computes.

use plangate_base::ids::WorkspaceId;
use plangate_records::pull_request::command::listed;
use plangate_records::run::Actor;
use plangate_records::run::merges::IncludedMerge;

use crate::situation::Situation;

/// What a merge does about a change that a workspace lacks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum MergeEffect<'a> {
    /// It proposes the apply, once nothing keeps that back.
    Proposes,
    /// The workspace waits for `/plangate apply`.
    NeedsCommand,
    /// The same, because this person has canceled the commit.
    Canceled(&'a Actor),
    /// The workspace applies nothing from the target branch.
    OtherBranch,
}

impl Situation {
    pub(crate) fn merge_effect(&self, workspace: &WorkspaceId) -> MergeEffect<'_> {
        match self.canceled_by(workspace) {
            _ if self.is_for_other_branch(workspace) => MergeEffect::OtherBranch,
            Some(by) => MergeEffect::Canceled(by),
            None if self.proposes_on_merge(workspace) => MergeEffect::Proposes,
            None => MergeEffect::NeedsCommand,
        }
    }

    /// The merges and pushes that the merge of the open pull request will apply too.
    pub(crate) fn earlier_merges(&self, workspace: &WorkspaceId) -> &[IncludedMerge] {
        self.survey.branch_forecasts.get(workspace).map_or(&[], |forecast| &forecast.earlier)
    }

    pub(crate) fn other_target(&self, workspace: &WorkspaceId) -> Option<String> {
        let named = self.rules(workspace)?.branch.as_ref().map(|branch| branch.as_str());
        let (wanted, target) = (named.or(self.survey.default_branch.as_deref())?, self.facts.target_branch.as_str());
        (wanted != target).then(|| {
            format!("This pull request targets {}, but the workspace tracks {}.", listed(&[target]), listed(&[wanted]))
        })
    }
}
