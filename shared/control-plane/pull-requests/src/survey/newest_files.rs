//! Finds the newest files that the branch has for a workspace, and surveys them in place of those of the pull request.

use plangate_api::{PullRequestReport, ReportedResult, ReportedWorkspace, RootModules};
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_control::Error;
use plangate_control::pull_requests::records;
use plangate_control::table::reports::{StoredReport, find_push_report, find_stored_report};
use plangate_control::workspaces::branch_files;
use plangate_control::workspaces::workspace_overview::last_proposed;
use plangate_records::pull_request::accepted::BranchBundle;
use plangate_records::run::Run;
use plangate_records::run::merges::IncludedMerge;

use super::history::Landing;
use super::{ReconcileError, Surveyor, has_no_changes};
use crate::newer_files::{NewerFiles, Upload};
use crate::situation::{Situation, is_open_apply};

impl Surveyor<'_> {
    /// Reads whether the branch has changed a workspace since the merge.
    pub(crate) async fn read_newer_files(
        &mut self,
        situation: &mut Situation,
        workspace: &WorkspaceId,
    ) -> Result<(), ReconcileError> {
        let is_known = situation.survey.newer.contains_key(workspace) || situation.survey.current.contains(workspace);
        if is_known || !self.is_for_branch_of(situation, workspace).await? {
            return Ok(());
        }

        let later = self.later_landings(situation, workspace, situation.commit()).await?;
        for landing in &later.list {
            let Some(upload) = self.upload_of(landing, workspace).await? else { continue };
            // A revert, or a job that plans every workspace, can upload the very same files.
            if upload.bundle().is_some_and(|newest| Some(newest.bundle) == situation.reported_bundle(workspace)) {
                situation.survey.current.insert(workspace.clone());
                return Ok(());
            }

            let pause = situation.survey.pauses.get(workspace);
            let is_withdrawn =
                pause.zip(landing.number()).is_some_and(|(pause, number)| pause.withdrawal_of(number).is_some());
            let has_own_run = !is_withdrawn && self.leads_to_run(landing, workspace).await?;
            let newer = NewerFiles::new(landing.name(), commit_of(landing).clone(), upload, has_own_run);
            situation.survey.newer.insert(workspace.clone(), NewerFiles { is_withdrawn, ..newer });
            return Ok(());
        }
        if later.is_complete {
            situation.survey.current.insert(workspace.clone());
            return Ok(());
        }
        self.read_recorded_files(situation, workspace).await
    }

    /// The history since the merge is too long to read, or a force push has removed the merge.
    async fn read_recorded_files(
        &mut self,
        situation: &mut Situation,
        workspace: &WorkspaceId,
    ) -> Result<(), ReconcileError> {
        let files = branch_files::find(self.store, workspace).await?;
        let Some(files) = files.filter(|files| files.branch == situation.facts.target_branch) else { return Ok(()) };
        if files.commit == *situation.commit() {
            situation.survey.current.insert(workspace.clone());
        } else if !self.contains(situation.commit(), &files.commit).await? {
            let (name, commit) = (files.name(), files.commit);
            let upload = files.upload.map_or(Upload::Awaited, |upload| {
                Upload::Done(BranchBundle { commit: commit.clone(), bundle: upload.bundle, plan: upload.run })
            });
            situation.survey.newer.insert(workspace.clone(), NewerFiles::new(name, commit, upload, false));
        }
        Ok(())
    }

    /// What the job of a landing has uploaded. `None` unless the landing is known to affect the workspace.
    async fn upload_of(&self, landing: &Landing, workspace: &WorkspaceId) -> Result<Option<Upload>, Error> {
        let mut result = landing.result.clone();
        if let (None, Some(facts)) = (&result, &landing.pull_request) {
            // A job can also report a merge under the number of its pull request.
            match find_stored_report(self.store, &self.sibling(facts.number), &landing.commit).await? {
                Some(StoredReport { report, is_preview: false }) => {
                    result =
                        report.workspaces.into_iter().find(|one| one.workspace == *workspace).map(|one| one.result);
                }
                _ if self.plans_of(facts).await?.contains_key(workspace) => return Ok(Some(Upload::Awaited)),
                _ => {}
            }
        }

        let done = |bundle, plan| Upload::Done(BranchBundle { commit: commit_of(landing).clone(), bundle, plan });
        Ok(match result {
            None | Some(ReportedResult::Unaffected {}) => None,
            Some(ReportedResult::Waiting {}) => Some(Upload::Awaited),
            Some(ReportedResult::Failed { .. }) => Some(Upload::Failed),
            Some(ReportedResult::Uploaded { bundle, .. }) => Some(done(bundle, None)),
            Some(ReportedResult::Planned { run }) => {
                Some(self.run(Some(&run)).await?.map_or(Upload::Failed, |plan| done(plan.bundle.digest, Some(plan.id))))
            }
        })
    }

    /// Whether a landing has a pull request that says what its files need. One without changes has nothing to say.
    async fn leads_to_run(&self, landing: &Landing, workspace: &WorkspaceId) -> Result<bool, Error> {
        let Some(number) = landing.number() else { return Ok(false) };
        let record = records::find(self.store, &self.sibling(number)).await?;
        let id = if self.predates_merge(&record) { None } else { record.runs.get(workspace) };
        let run = match self.run(id).await? {
            None => self.plan_of_landing(landing, workspace).await?,
            recorded => recorded,
        };
        Ok(!run.as_ref().is_some_and(has_no_changes))
    }

    /// The situation as it is for a run of `commit`, which is on the target branch. [`Self::contents`] and
    /// [`Self::record_branch_facts`] then tell of everything up to that commit. A pull request that is not merged is no part of it.
    pub(crate) async fn at_commit(
        &self,
        situation: &Situation,
        workspace: &WorkspaceId,
        commit: &CommitId,
    ) -> Result<Situation, Error> {
        let pushed = find_push_report(self.store, &self.id.repository, &situation.facts.target_branch, commit).await?;
        let pushed = pushed.map(|report| report.workspaces).unwrap_or_default();

        let mut view = situation.clone();
        view.survey.has_branch_files = true;
        let report = view.report.get_or_insert_with(|| PullRequestReport {
            pull_request: None,
            push: None,
            commit: commit.clone(),
            target: None,
            workspaces: Vec::new(),
            unknown_folders: Vec::new(),
            base: None,
            caveats: Vec::new(),
            root_modules: RootModules::default(),
        });
        report.commit = commit.clone();

        // The order is that of both commits, and the other workspaces keep what the pull request itself does in them.
        for newer in pushed {
            let own = entry(report, &newer.workspace);
            own.after.retain(|earlier| !newer.after.contains(earlier));
            own.after.extend(newer.after);
            if newer.workspace == *workspace {
                own.result = newer.result;
            }
        }
        let own = entry(report, workspace);
        if own.result == (ReportedResult::Unaffected {}) {
            own.result = ReportedResult::Waiting {};
        }
        view.survey.applied_with.remove(workspace);
        Ok(view)
    }

    /// The same for a run of these `files`, whose maker counts among the people behind them.
    pub(crate) async fn with_files(
        &self,
        situation: &Situation,
        workspace: &WorkspaceId,
        files: &BranchBundle,
    ) -> Result<Situation, Error> {
        let mut view = self.at_commit(situation, workspace, &files.commit).await?;
        let plan = self.run(files.plan.as_ref()).await?;
        if let Some(own) = view.report.as_mut().map(|report| entry(report, workspace)) {
            match &plan {
                Some(plan) => own.result = ReportedResult::Planned { run: plan.id.clone() },
                None if matches!(own.result, ReportedResult::Uploaded { bundle, .. } if bundle == files.bundle) => {}
                None => own.result = ReportedResult::Uploaded { bundle: files.bundle, purpose: None },
            }
        }
        view.runs.extend(plan.map(|plan| (plan.id.clone(), plan)));
        Ok(view)
    }

    /// The newer files, with what would keep one run of them from being proposed or approved.
    pub(crate) async fn with_obstacles(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
        newer: &NewerFiles,
    ) -> Result<NewerFiles, ReconcileError> {
        let mut view = match newer.upload.bundle() {
            Some(files) => self.with_files(situation, workspace, files).await?,
            None => self.at_commit(situation, workspace, &newer.commit).await?,
        };
        if view.newest_run(workspace).is_none()
            && let Some(reviewed) = self.run(situation.survey.reviewed.get(workspace)).await?
        {
            view.add(reviewed);
        }

        let contents = Box::pin(self.contents(&view, workspace)).await?;
        let mut newer = NewerFiles { lacking_upstream: contents.lacking_upstream, ..newer.clone() };
        for upstream in &newer.lacking_upstream {
            let has_stalled = |run: &Run| run.status.is_terminal() && !run.has_delivered() && !run.was_replaced();
            if let Some(run) = self.last_merge_run(upstream).await?.filter(has_stalled).filter(|run| !self.is_own(run))
            {
                newer.stalled_upstream = Some((upstream.clone(), run.short_name()));
                break;
            }
        }
        if situation.workspaces.get(workspace).is_some_and(|spec| spec.distinct_approver) {
            let own = IncludedMerge::new(format!("#{}", self.id.number), contents.people);
            let merges = contents.earlier.into_iter().chain([own]).collect();
            newer.unapprovable = self.first_without_approvers(&view, workspace, merges).await?;
        }
        Ok(newer)
    }

    /// The open apply of another pull request that has the files of this merge, or newer ones.
    pub(crate) async fn carrying_run(
        &mut self,
        situation: &Situation,
        workspace: &WorkspaceId,
    ) -> Result<Option<Run>, ReconcileError> {
        let Some(run) = self.last_merge_run(workspace).await?.filter(is_open_apply) else { return Ok(None) };
        let Some(source) = run.pull_request() else { return Ok(None) };
        if self.is_own(&run) {
            return Ok(None);
        }

        let has_files = self.contains(&source.commit, situation.commit()).await?;
        Ok(has_files.then_some(run))
    }

    /// The last apply that was proposed in a workspace, if it is a whole one of merged files.
    pub(crate) async fn last_merge_run(&self, workspace: &WorkspaceId) -> Result<Option<Run>, Error> {
        let last = self.run(last_proposed(self.store, workspace).await?.as_ref()).await?;
        Ok(last.filter(|run| run.options.is_default() && run.pull_request().is_some_and(|source| source.merged)))
    }
}

/// The commit whose files the job of a landing uploads: the last one of its push.
fn commit_of(landing: &Landing) -> &CommitId {
    landing.reported_commit.as_ref().unwrap_or(&landing.commit)
}

/// The entry of a workspace, which is added as unaffected if the report lacks it.
fn entry<'a>(report: &'a mut PullRequestReport, workspace: &WorkspaceId) -> &'a mut ReportedWorkspace {
    let known = report.workspaces.iter().position(|one| one.workspace == *workspace);
    let new = || ReportedWorkspace {
        workspace: workspace.clone(),
        folder: String::new(),
        result: ReportedResult::Unaffected {},
        after: Vec::new(),
    };
    let removed = known.map_or_else(new, |position| report.workspaces.swap_remove(position));
    report.workspaces.push_mut(removed)
}
