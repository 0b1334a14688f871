//! Keeps the newest files of each workspace current, from what the branch's job reports about merges and pushes.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{PullRequestReport, ReportedResult};
use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::{CommitId, RepositoryName};
use plangate_base::time::Timestamp;
use plangate_control::Error;
use plangate_control::ports::store::{Store, StoreError};
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_control::table::reports::{find_push_reports, find_report, find_reporter};
use plangate_control::table::rows::RunRow;
use plangate_control::workspaces::branch_files::{BranchFiles, BranchFilesRow, Position, Sighting, Upload};
use plangate_git_hosts::{CallError, GitHost};
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::situation::Situation;
use crate::survey::{ReconcileError, unless_refused};

/// How many items one transaction writes. DynamoDB takes a hundred.
const MAX_WRITES: usize = 50;
/// How often the items are read again, because another push was recorded at the same time.
const MAX_ATTEMPTS: usize = 5;

/// Records the files of one branch.
pub(crate) struct BranchFilesKeeper<'a> {
    pub(crate) store: &'a dyn Store,
    pub(crate) forge: &'a dyn GitHost,
    pub(crate) repository: &'a RepositoryName,
    pub(crate) branch: &'a str,
    /// The workspaces of the repository. Those that follow another branch are left alone.
    pub(crate) workspaces: &'a BTreeMap<WorkspaceId, WorkspaceSpec>,
    pub(crate) now: Timestamp,
}

type Sightings = BTreeMap<WorkspaceId, Sighting>;

impl BranchFilesKeeper<'_> {
    /// Records the report of a direct push. It can be repeated, and come at any time.
    pub(crate) async fn record_push(&self, report: &PullRequestReport) -> Result<(), ReconcileError> {
        self.record(&report.commit, self.reported(report, |_| None).await?).await
    }

    /// Records what a merged pull request has brought to the branch.
    pub(crate) async fn record_merge(
        &self,
        situation: &Situation,
        record: &mut PullRequestRecord,
    ) -> Result<(), ReconcileError> {
        let Some(merged_as) = &situation.facts.merged_as else { return Ok(()) };
        let preview = match &situation.report {
            Some(_) => None,
            None => find_report(self.store, &record.id, &situation.facts.head).await?,
        };
        // An old merge is reconciled again and again, which must not cost requests.
        let said = serde_json::json!([situation.report, preview.is_some(), Vec::from_iter(self.workspaces.keys())]);
        let digest = Digest::of(said.to_string().as_bytes());
        if record.recorded_files == Some(digest) {
            return Ok(());
        }

        let number = situation.facts.number;
        if let Some(report) = &situation.report {
            // In a push with several merges, each workspace belongs to the one that proposes its apply.
            let is_last = *merged_as == report.commit;
            let brought_by = |workspace: &WorkspaceId| match &situation.survey.batch {
                Some(_) => situation.proposer_in_batch(workspace).or(Some(number)),
                None => is_last.then_some(number),
            };
            let mut sightings = self.reported(report, brought_by).await?;
            sightings.retain(|workspace, _| situation.proposer_in_batch(workspace).is_none());
            self.record(&report.commit, sightings).await?;
        } else if let Some(preview) = preview {
            // A preview only tells which workspaces to expect. Its files never count.
            let affected = preview.workspaces.into_iter().filter(|one| one.result != ReportedResult::Unaffected {});
            let expected = BranchFiles { pull_request: Some(number), ..self.files(merged_as) };
            let sightings = affected.map(|one| (one.workspace, Sighting::Affected(Box::new(expected.clone()))));
            self.record(merged_as, sightings.collect()).await?;
        }
        record.recorded_files = Some(digest);
        Ok(())
    }

    fn files(&self, commit: &CommitId) -> BranchFiles {
        BranchFiles {
            repository: self.repository.clone(),
            branch: self.branch.to_owned(),
            commit: commit.clone(),
            pull_request: None,
            upload: None,
            after: Vec::new(),
            since: self.now,
        }
    }

    async fn reported(
        &self,
        report: &PullRequestReport,
        brought_by: impl Fn(&WorkspaceId) -> Option<u64>,
    ) -> Result<Sightings, Error> {
        let earlier = report.push.iter().flat_map(|push| &push.earlier);
        let commits: Vec<CommitId> = earlier.chain([&report.commit]).cloned().collect();
        let has_uploads = report.workspaces.iter().any(|one| matches!(one.result, ReportedResult::Uploaded { .. }));
        let reporter = match has_uploads {
            true => find_reporter(self.store, (self.repository, self.branch, &report.commit)).await?,
            false => None,
        };

        let mut sightings = Sightings::new();
        for one in &report.workspaces {
            let upload = match &one.result {
                ReportedResult::Unaffected {} => {
                    sightings.insert(one.workspace.clone(), Sighting::Unaffected(commits.clone()));
                    continue;
                }
                ReportedResult::Waiting {} | ReportedResult::Failed { .. } => None,
                ReportedResult::Planned { run } => Some(Upload::from_run(&RunRow::load(self.store, run).await?.run)),
                ReportedResult::Uploaded { bundle, purpose } => {
                    let purpose = purpose.as_deref().cloned();
                    Some(Upload { bundle: *bundle, purpose, uploader: reporter.clone(), run: None })
                }
            };
            let pull_request = brought_by(&one.workspace);
            let files = BranchFiles { pull_request, upload, after: one.after.clone(), ..self.files(&report.commit) };
            sightings.insert(one.workspace.clone(), Sighting::Affected(Box::new(files)));
        }
        Ok(sightings)
    }

    async fn record(&self, commit: &CommitId, mut sightings: Sightings) -> Result<(), ReconcileError> {
        sightings.retain(|workspace, _| self.workspaces.contains_key(workspace));
        let mut attempts = 1;
        loop {
            match Box::pin(self.try_record(commit, &sightings)).await {
                Err(ReconcileError::Control(Error::Contended)) if attempts < MAX_ATTEMPTS => attempts += 1,
                result => return result,
            }
        }
    }

    async fn try_record(&self, commit: &CommitId, sightings: &Sightings) -> Result<(), ReconcileError> {
        // The items are read before the branch, so that a push which is recorded in between fails their conditions.
        let rows = BranchFilesRow::load_all(self.store, &Vec::from_iter(sightings.keys())).await?;
        let mut open: Vec<_> = sightings.iter().zip(rows).collect();
        open.retain(|((_, sighting), row)| row.clone().take(sighting, |_| Position::Earlier));
        if open.is_empty() {
            return Ok(());
        }

        let named = |workspace: &WorkspaceId| self.workspaces.get(workspace)?.pull_requests.as_ref()?.branch.as_ref();
        // The default branch can have been renamed since the last files were recorded.
        let is_new = |row: &BranchFilesRow| row.recorded().is_none_or(|files| files.branch != self.branch);
        let needs_default = open.iter().any(|((workspace, _), row)| named(workspace).is_none() && is_new(row));
        let default = if needs_default { Some(self.forge.default_branch().await?) } else { None };
        open.retain(|((workspace, _), row)| {
            let followed = named(workspace).map(|name| name.as_str());
            followed.or(default.as_deref()).or(row.recorded().map(|files| files.branch.as_str())) == Some(self.branch)
        });
        if open.is_empty() {
            return Ok(());
        }

        let Some(later) = self.commits_after(commit).await? else { return Ok(()) };
        // Without an upload in the item, as after an upgrade, only the reports know of newer files.
        let needs_reports = open.iter().any(|(_, row)| row.last_bundle().is_none());
        let unaffected = if needs_reports { self.unaffected_by(&later).await? } else { Vec::new() };
        let position = |known: &CommitId| if later.contains(known) { Position::Later } else { Position::Earlier };
        let mut writes = Vec::new();
        for ((workspace, sighting), mut row) in open {
            let is_overtaken = row.last_bundle().is_none()
                && matches!(sighting, Sighting::Affected(_))
                && unaffected.iter().any(|by_one| !by_one.contains(workspace));
            if !is_overtaken && row.take(sighting, position) {
                writes.push(row.put()?);
            }
        }
        for writes in writes.chunks(MAX_WRITES) {
            match self.store.transact(writes.to_vec()).await {
                Err(StoreError::Conflict) => return Err(Error::Contended.into()),
                written => written.map_err(Error::from)?,
            }
        }
        Ok(())
    }

    /// The commits of the branch that came after `commit`. `None` if the branch does not have it, as after a force push.
    async fn commits_after(&self, commit: &CommitId) -> Result<Option<Vec<CommitId>>, CallError> {
        let Some(head) = unless_refused(self.forge.branch_head(self.branch).await)?.flatten() else { return Ok(None) };
        if head == *commit {
            return Ok(Some(Vec::new()));
        }
        let later = unless_refused(self.forge.commits_between(commit, &head).await)?.flatten().unwrap_or_default();
        let has_commit = later.iter().any(|one| one.parents.contains(commit));
        Ok(has_commit.then(|| later.into_iter().map(|one| one.id).collect()))
    }

    /// For each report about these commits, the workspaces that it calls unaffected. It can have changed one that it omits.
    async fn unaffected_by(&self, commits: &[CommitId]) -> Result<Vec<BTreeSet<WorkspaceId>>, Error> {
        let unaffected = |report: PullRequestReport| -> BTreeSet<WorkspaceId> {
            let unaffected = report.workspaces.into_iter().filter(|one| one.result == ReportedResult::Unaffected {});
            unaffected.map(|one| one.workspace).collect()
        };
        let reports = find_push_reports(self.store, self.repository, self.branch, commits, unaffected).await?;
        Ok(reports.into_values().collect())
    }
}
