//! A workspace in which a pull request shows a run of the workspace's own branch.

use std::collections::BTreeMap;

use plangate_api::{Standing, Step, StepCode};
use plangate_base::ids::WorkspaceId;
use plangate_control::pull_requests::side_runs::SideEntry;
use plangate_control::workspaces::branch_files::BranchFiles;
use plangate_records::pull_request::PullRequestId;
use plangate_records::pull_request::accepted::BranchBundle;
use plangate_records::pull_request::command::listed;
use plangate_records::run::Run;
use plangate_records::settings::workspace::WorkspaceSpec;

/// What is known about a workspace that has a side run, or may get one. A settled one has only its entry and settings.
#[derive(Debug, Clone)]
pub(crate) struct Side {
    pub(crate) entry: SideEntry,
    pub(crate) spec: WorkspaceSpec,
    pub(crate) files: Option<BranchFiles>,
    pub(crate) standing: Option<Standing>,
    /// Whether its last apply is a side run that has failed. No merge of its own is waiting to mend that.
    pub(crate) has_failed_side_run: bool,
    /// The applies whose outputs it has not planned with, oldest first.
    pub(crate) unread: Vec<Run>,
    /// The later pull request that has changed those outputs again, and so has their run.
    pub(crate) successor: Option<PullRequestId>,
    /// An open apply that is not this pull request's side run.
    pub(crate) other_apply: Option<Run>,
    /// The workspaces that have to be applied first, with their names.
    pub(crate) awaited: BTreeMap<WorkspaceId, String>,
    /// `/plangate apply NAME`
    pub(crate) apply_command: String,
}

impl Side {
    /// The newest files, if the branch's job has uploaded them.
    pub(crate) fn bundle(&self) -> Option<BranchBundle> {
        let files = self.files.as_ref()?;
        let upload = files.upload.as_ref()?;
        Some(BranchBundle { commit: files.commit.clone(), bundle: upload.bundle, plan: upload.run.clone() })
    }

    /// Whether plangate applies the workspace from pull requests.
    pub(crate) fn takes_side_applies(&self) -> bool {
        self.spec.pull_requests.is_some() && self.spec.beside.is_none()
    }

    /// Whether outputs have changed since the last apply was proposed, or none was proposed for them.
    pub(crate) fn has_newer_outputs(&self) -> bool {
        self.unread.last().is_some_and(|newest| self.entry.outputs_of.as_ref() != Some(&newest.id))
    }

    /// Whether the run of another pull request is about to bring the outputs that it lacks.
    pub(crate) const fn has_other_apply(&self) -> bool {
        self.entry.is_behind && self.other_apply.is_some()
    }

    pub(crate) fn missing_files(&self) -> Step {
        let why = match &self.files {
            Some(files) => format!("It has not uploaded the files of {} for this workspace.", files.name()),
            None => "It has not uploaded any files for this workspace yet.".to_owned(),
        };
        Step::new(StepCode::RunJob, "run the CI job of the workspace's branch, unless it is still running.")
            .with_detail(why)
    }

    /// The step in which a person asks for the apply.
    pub(crate) fn apply_step(&self) -> Step {
        let action = format!("comment {} to apply.", listed(&[&self.apply_command]));
        Step::new(StepCode::Apply, action).with_comment(Some(&self.apply_command))
    }
}
