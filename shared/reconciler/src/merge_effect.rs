//! What the merge of a pull request starts in a workspace, as its comment and its statuses say it. It only computes.

use plangate_base::ids::WorkspaceId;
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::run::{Actor, Run};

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

impl MergeEffect<'_> {
    /// The end of the status before the merge.
    pub(crate) fn status(self) -> String {
        match self {
            Self::Proposes => "The merge proposes the apply".to_owned(),
            Self::NeedsCommand => "The merge starts no apply: comment `/plangate apply` after it".to_owned(),
            Self::Canceled(by) => format!("Canceled by {}: the merge starts no apply", by.name()),
            Self::OtherBranch => "A merge into this branch starts no apply".to_owned(),
        }
    }
}

impl Situation {
    pub(crate) fn merge_effect(&self, workspace: &WorkspaceId) -> MergeEffect<'_> {
        match self.canceled_by(workspace) {
            _ if self.other_target(workspace).is_some() && self.insists_on_target(workspace) => {
                MergeEffect::OtherBranch
            }
            Some(by) => MergeEffect::Canceled(by),
            None if self.proposes_on_merge(workspace) => MergeEffect::Proposes,
            None => MergeEffect::NeedsCommand,
        }
    }

    /// What the comment says about that, for a change that the workspace lacks.
    pub(crate) fn merge_sentence(&self, workspace: &WorkspaceId) -> Option<String> {
        let effect = self.merge_effect(workspace);
        if self.stage() == Stage::Merged {
            let has_no_apply = self.newest_run(workspace).is_none_or(Run::is_preview);
            return (effect == MergeEffect::NeedsCommand && has_no_apply)
                .then(|| "The merge has started no apply.".to_owned());
        }

        self.awaits_merge(workspace).then(|| match effect {
            MergeEffect::Proposes if self.survey.author_proposes.contains(workspace) => {
                "Will be applied after the merge.".to_owned()
            }
            MergeEffect::Proposes => "Will be applied after a merge by someone with the `propose` permission.".to_owned(),
            MergeEffect::NeedsCommand => "The merge starts no apply: comment `/plangate apply` after it.".to_owned(),
            MergeEffect::Canceled(by) => format!(
                "`{}` stopped this commit, so its merge will not be applied. Push a new commit, or comment `/plangate apply` after the merge.",
                by.name()
            ),
            MergeEffect::OtherBranch => "A merge into this branch starts no apply.".to_owned(),
        })
    }

    pub(crate) fn insists_on_target(&self, workspace: &WorkspaceId) -> bool {
        self.is_new(workspace) || self.rules(workspace).is_some_and(|rules| rules.branch.is_some())
    }

    pub(crate) fn other_target(&self, workspace: &WorkspaceId) -> Option<String> {
        let named = self.rules(workspace)?.branch.as_ref().map(|branch| branch.as_str());
        let (wanted, target) = (named.or(self.survey.default_branch.as_deref())?, self.facts.target_branch.as_str());
        (wanted != target).then(|| {
            format!("This pull request targets {}, but the workspace tracks {}.", listed(&[target]), listed(&[wanted]))
        })
    }
}
