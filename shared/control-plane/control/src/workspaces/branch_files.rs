//! The newest files of a workspace on the branch that it follows.
//!
//! Only `pull-requests` records them, because only the git host knows which commit is newer. Everything else reads them here.

use plangate_base::digest::Digest;
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::purpose::{CommitId, PullRequestId, Purpose, RepositoryName};
use plangate_base::time::Timestamp;
use plangate_records::run::Run;
use plangate_records::settings::workspace::WorkspaceSpec;
use serde::{Deserialize, Serialize};

use crate::documents::existing_workspace;
use crate::error::Error;
use crate::ports::store::{Item, MOST_KEYS, Store, Write};
use crate::pull_requests::records;
use crate::table::keys::branch_files_key;
use crate::table::rows::{self, ChainRow, RunRow};
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::workspace_overview::last_applicable;

/// So many commits without an upload are kept. Only the newest one counts, until its job finds it irrelevant.
const MAX_AWAITED: usize = 10;

/// A commit of the branch that affects a workspace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BranchFiles {
    /// The repository.
    pub repository: RepositoryName,
    /// The branch.
    pub branch: String,
    /// The commit. Of a push with several commits, it is the last.
    pub commit: CommitId,
    /// The number of the pull request that brought it. `None` for a direct push.
    pub pull_request: Option<u64>,
    /// `None` while the branch's job has failed or not got there. Nothing older takes its place.
    pub upload: Option<Upload>,
    /// The workspaces that the job wants applied before this one.
    pub after: Vec<WorkspaceId>,
    /// When plangate learned of the commit.
    pub since: Timestamp,
}

/// What the branch's job has uploaded.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Upload {
    /// The digest of the bundle.
    pub bundle: Digest,
    /// What the job has said about it.
    pub purpose: Option<Purpose>,
    /// Who has made the bundle. A person must count as a proposer of each run with it.
    pub uploader: Option<Person>,
    /// A run with this bundle: the job's plan, if it has made one.
    pub run: Option<RunId>,
}

impl Upload {
    /// The files that `run` has planned.
    pub fn from_run(run: &Run) -> Self {
        Self {
            bundle: run.bundle.digest,
            purpose: run.purpose.as_deref().cloned(),
            uploader: Some(run.proposer.person.clone()),
            run: Some(run.id.clone()),
        }
    }
}

impl BranchFiles {
    /// The pull request that brought the files.
    pub fn pull_request_id(&self) -> Option<PullRequestId> {
        self.pull_request.map(|number| PullRequestId { repository: self.repository.clone(), number })
    }

    /// The digest of the bundle, if it is uploaded.
    pub fn bundle(&self) -> Option<Digest> {
        self.upload.as_ref().map(|upload| upload.bundle)
    }

    /// Whether `run` has these files. `plan` is [`Upload::run`], by which another bundle with the same configuration counts too.
    pub(crate) fn are_those_of(&self, run: &Run, plan: Option<&Run>) -> bool {
        self.bundle() == Some(run.bundle.digest) || plan.is_some_and(|plan| run.has_configuration_of(plan))
    }

    /// `#42`, or `commit 1a2b3c4d`.
    pub fn name(&self) -> String {
        self.pull_request.map_or_else(|| format!("commit {}", self.commit.short()), |number| format!("#{number}"))
    }
}

/// The newest files of a workspace. `None` if it follows no branch, or nothing is known of that yet.
pub async fn find(store: &dyn Store, workspace: &WorkspaceId) -> Result<Option<BranchFiles>, Error> {
    BranchFilesRow::load(store, workspace).await?.newest(store).await
}

/// What is said about one commit and one workspace.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Sighting {
    /// The commit affects the workspace: its job says so, or that of its pull request did.
    Affected(Box<BranchFiles>),
    /// The branch's job has found that the push with these commits does not affect the workspace.
    Unaffected(Vec<CommitId>),
}

/// How a recorded commit relates to that of a [`Sighting`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Position {
    /// It came to the branch after that.
    Later,
    /// It came before, or a force push has removed it.
    Earlier,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct Stored {
    /// The newest commit that has an upload.
    uploaded: Option<BranchFiles>,
    /// The commits after it, newest first.
    awaited: Vec<BranchFiles>,
    /// When the workspace last left a branch. Runs up to then say nothing about the present one.
    left_at: Option<Timestamp>,
}

/// The item of a workspace.
#[derive(Debug, Clone)]
pub struct BranchFilesRow {
    workspace: WorkspaceId,
    stored: Stored,
    version: u64,
}

impl BranchFilesRow {
    pub(crate) fn from_item(workspace: &WorkspaceId, item: Option<&Item>) -> Result<Self, Error> {
        let stored = item.map(rows::read).transpose()?.unwrap_or_default();
        Ok(Self { workspace: workspace.clone(), stored, version: item.map_or(0, |item| item.version) })
    }

    pub(crate) async fn load(store: &dyn Store, workspace: &WorkspaceId) -> Result<Self, Error> {
        Self::from_item(workspace, store.get(&branch_files_key(workspace)).await?.as_ref())
    }

    /// The items of workspaces, in their order.
    pub async fn load_all(store: &dyn Store, workspaces: &[&WorkspaceId]) -> Result<Vec<Self>, Error> {
        let mut found = Vec::with_capacity(workspaces.len());
        for ids in workspaces.chunks(MOST_KEYS) {
            let keys: Vec<_> = ids.iter().map(|id| branch_files_key(id)).collect();
            for (id, item) in ids.iter().zip(store.get_all(&keys).await?) {
                found.push(Self::from_item(id, item.as_ref())?);
            }
        }
        Ok(found)
    }

    /// The newest files, if any were recorded.
    pub fn recorded(&self) -> Option<&BranchFiles> {
        self.stored.awaited.first().or(self.stored.uploaded.as_ref())
    }

    /// The newest bundle. It counts again if the commits after it turn out not to affect the workspace.
    pub fn last_bundle(&self) -> Option<Digest> {
        self.stored.uploaded.as_ref()?.bundle()
    }

    /// See [`find`].
    pub async fn newest(&self, store: &dyn Store) -> Result<Option<BranchFiles>, Error> {
        match self.recorded() {
            Some(files) => Ok(Some(files.clone())),
            None => Box::pin(self.infer_from_runs(store)).await,
        }
    }

    /// Takes in what is said about a commit of the branch, and returns whether that changes anything. Jobs report in any
    /// order and more than once, so `position` decides.
    pub fn take(&mut self, sighting: &Sighting, position: impl Fn(&CommitId) -> Position) -> bool {
        let before = self.stored.clone();
        let Stored { uploaded, awaited, left_at } = &mut self.stored;
        let is_later = |known: &BranchFiles| position(&known.commit) == Position::Later;
        match sighting {
            Sighting::Unaffected(commits) => awaited.retain(|known| !commits.contains(&known.commit)),
            Sighting::Affected(_) if uploaded.as_ref().is_some_and(is_later) => {}
            // The caller has read the settings before they changed.
            Sighting::Affected(new) if left_at.is_some_and(|left| left > new.since) => {}
            Sighting::Affected(new) => {
                let same = uploaded.iter().chain(awaited.iter()).find(|known| known.commit == new.commit);
                let new = same.map_or_else(|| (**new).clone(), |known| completed(known, new));
                if new.upload.is_some() {
                    awaited.retain(is_later);
                    *uploaded = Some(new);
                } else {
                    awaited.retain(|known| known.commit != new.commit);
                    awaited.insert(awaited.iter().rposition(is_later).map_or(0, |last| last + 1), new);
                    awaited.truncate(MAX_AWAITED);
                }
            }
        }
        self.stored != before
    }

    /// The write that stores the item, unless it has changed since it was read.
    pub fn put(&self) -> Result<Write, Error> {
        let item = Item::new(branch_files_key(&self.workspace), rows::write("the newest files", &self.stored)?);
        Ok(Write::Put(Item { version: self.version, ..item }))
    }

    /// Before the first report, as after an upgrade: the files of the last merge that has had a run, or else the baseline's.
    async fn infer_from_runs(&self, store: &dyn Store) -> Result<Option<BranchFiles>, Error> {
        let workspace = &self.workspace;
        let Some(rules) = existing_workspace(store, workspace).await?.and_then(|spec| spec.pull_requests) else {
            return Ok(None);
        };
        let is_recent = |run: &Run| self.stored.left_at.is_none_or(|left| run.proposed_at > left);
        let files = |run: &Run, branch: &str, commit: &CommitId, pull_request| BranchFiles {
            repository: rules.repository.clone(),
            branch: branch.to_owned(),
            commit: commit.clone(),
            pull_request,
            upload: Some(Upload::from_run(run)),
            after: Vec::new(),
            since: run.proposed_at,
        };

        let history = ApplyHistory::load(store, workspace).await?;
        let last = last_applicable(&mut ChainRow::of_workspace(store, workspace).await?);
        let mut of_side_run = None;
        for id in last.iter().chain(history.newest_first()).chain(&history.current) {
            let Some(run) = RunRow::find(store, id).await?.map(|row| row.run).filter(is_recent) else { continue };
            let Some(source) = run.pull_request() else { continue };
            // It has the files that were found here before, and its apply ends a baseline.
            if source.is_side_run {
                of_side_run.get_or_insert_with(|| files(&run, &source.branch, &source.commit, None));
                continue;
            }
            let is_of_branch = source.id.repository.is_same(&rules.repository)
                && rules.branch.as_ref().is_none_or(|branch| branch.as_str() == source.branch);
            if !is_of_branch || run.is_proposed_as_rollback() {
                continue;
            }
            if source.merged {
                return Ok(Some(files(&run, &source.branch, &source.commit, Some(source.id.number))));
            }
            // It was applied before its merge, which can have brought further commits.
            let record = records::find(store, &source.id).await?;
            if record.merged {
                let merged = RunRow::load(store, record.runs.get(workspace).unwrap_or(id)).await?.run;
                let commit = merged.commit().unwrap_or(&source.commit);
                return Ok(Some(files(&merged, &source.branch, commit, Some(source.id.number))));
            }
        }

        // Applies from the CLI can have brought any later commit.
        let Some(baseline) = history.current_baseline() else { return Ok(of_side_run) };
        let Some(run) = RunRow::find(store, &baseline.run).await?.map(|row| row.run).filter(is_recent) else {
            return Ok(None);
        };
        let branch = rules.branch.as_ref().or_else(|| run.purpose.as_ref()?.branch.as_ref());
        Ok(branch.map(|branch| files(&run, branch.as_str(), &baseline.commit, None)))
    }
}

/// A further report about the same commit. A job that is repeated, or fails then, does not take its files back.
fn completed(known: &BranchFiles, new: &BranchFiles) -> BranchFiles {
    let kept = if new.upload.is_some() { new } else { known };
    BranchFiles { pull_request: new.pull_request.or(known.pull_request), since: known.since, ..kept.clone() }
}

/// The write that ends the item, if the workspace is deleted (`new` is `None`) or leaves its repository or branch.
pub(crate) async fn end_if_left(
    store: &dyn Store,
    workspace: &WorkspaceId,
    old: &WorkspaceSpec,
    new: Option<&WorkspaceSpec>,
    now: Timestamp,
) -> Result<Option<Write>, Error> {
    let Some(old) = &old.pull_requests else { return Ok(None) };
    let mut row = BranchFilesRow::load(store, workspace).await?;
    let stays = new.and_then(|new| new.pull_requests.as_ref()).is_some_and(|new| {
        // The settings can begin to name the default branch.
        let is_named = |files: &BranchFiles| new.branch.as_ref().is_some_and(|name| name.as_str() == files.branch);
        new.repository.is_same(&old.repository) && (new.branch == old.branch || row.recorded().is_some_and(is_named))
    });
    if stays {
        return Ok(None);
    }
    row.stored = Stored { left_at: Some(now), ..Stored::default() };
    row.put().map(Some)
}
