//! The branch of a workspace with a side run, as the surveyor needs it. It can be another one than the pull request's target, also in
//! another repository, so a blank open pull request stands in: it is part of no commit, and nobody is behind it.

use std::collections::BTreeMap;
use std::sync::Arc;

use plangate_api::{PullRequestReport, ReportedResult, ReportedWorkspace, RootModules};
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::{CommitId, RepositoryName};
use plangate_control::StepContext;
use plangate_control::workspaces::dependency_order;
use plangate_git_hosts::{Account, CallError, GitHost, PullRequestFacts};
use plangate_records::pull_request::PullRequestId;

use crate::git_hosts::GitHosts;
use crate::repository_workspaces::RepositoryWorkspaces;
use crate::situation::{Situation, Survey};
use crate::survey::{ReconcileError, Surveyor};

pub(super) struct SideBranch {
    pub(super) forge: Arc<dyn GitHost>,
    /// Its number is that of no pull request.
    pub(super) id: PullRequestId,
    pub(super) situation: Situation,
}

impl SideBranch {
    pub(super) async fn load(
        forges: &dyn GitHosts,
        workspaces: &RepositoryWorkspaces,
        context: &StepContext<'_>,
        repository: &RepositoryName,
        branch: &str,
        commit: &CommitId,
    ) -> Result<Self, ReconcileError> {
        let not_connected = || CallError::Never { code: "not_connected".to_owned() };
        let forge = forges.client(repository).await?.ok_or_else(not_connected)?;
        let workspaces = workspaces.load(context.store, repository).await?;
        let order = dependency_order::find(context.store, repository).await?.unwrap_or_default();

        // The surveyor keeps only what the jobs have reported about affected workspaces.
        let reported = workspaces.keys().map(|workspace: &WorkspaceId| ReportedWorkspace {
            workspace: workspace.clone(),
            folder: String::new(),
            result: ReportedResult::Waiting {},
            after: order.get(workspace).into_iter().flatten().cloned().collect(),
        });
        let report = PullRequestReport {
            pull_request: None,
            push: None,
            commit: commit.clone(),
            target: None,
            workspaces: reported.collect(),
            unknown_folders: Vec::new(),
            base: None,
            caveats: Vec::new(),
            root_modules: RootModules::default(),
        };
        let facts = PullRequestFacts {
            number: 0,
            title: String::new(),
            is_open: true,
            is_draft: false,
            address: None,
            merged_as: None,
            is_merge_unknown: false,
            head: commit.clone(),
            branch: branch.to_owned(),
            target_branch: branch.to_owned(),
            stacked_on: None,
            is_from_fork: false,
            author: Account::unknown(),
            merged_by: None,
            pipeline: None,
        };

        let (runs, newest) = (BTreeMap::new(), BTreeMap::new());
        let survey = Survey { has_branch_files: true, ..Survey::default() };
        let situation = Situation { facts, report: Some(report), workspaces, runs, newest, now: context.now, survey };
        Ok(Self { forge, id: PullRequestId { repository: repository.clone(), number: 0 }, situation })
    }

    pub(super) fn surveyor<'a>(&'a self, context: &StepContext<'a>) -> Surveyor<'a> {
        Surveyor::new(context, self.forge.as_ref(), &self.id, &self.situation)
    }
}
