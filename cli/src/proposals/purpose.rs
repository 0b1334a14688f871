//! The purpose of a proposal, from its message, from git and from the CI system.

use std::path::{Path, PathBuf};

use plangate_base::purpose::{CommitId, Message, Purpose};

use crate::repository::ci::{Comparison, Job};
use crate::repository::git::Checkout;

/// What git and the CI system know about a folder and the folders beside it.
#[derive(Debug)]
pub(crate) struct Background {
    checkout: Option<Checkout>,
    job: Option<Job>,
    /// A directory with a copy of the checkout, and the one that it stands for.
    copy: Option<(PathBuf, PathBuf)>,
}

impl Background {
    /// Asks them about `folder`.
    pub(crate) fn of(folder: &Path) -> Self {
        Self { checkout: Checkout::of(folder), job: Job::of_process(), copy: None }
    }

    /// The same for bundles that are built in a `copy` of `folder`.
    pub(crate) fn of_copy(folder: &Path, copy: &Path) -> Self {
        Self { copy: Some((copy.to_owned(), folder.to_owned())), ..Self::of(folder) }
    }

    fn original(&self, file: &Path) -> PathBuf {
        let original = self.copy.as_ref().and_then(|(copy, folder)| Some(folder.join(file.strip_prefix(copy).ok()?)));
        original.unwrap_or_else(|| file.to_owned())
    }

    /// Whether the checkout is known to be older than `commit`.
    pub(crate) fn precedes(&self, commit: &CommitId) -> bool {
        self.checkout.as_ref().is_some_and(|checkout| checkout.precedes(commit))
    }

    /// Why `folder` is proposed, as far as this machine knows. `files` are those of the bundle, and `message` is the proposer's.
    /// `applied` is the commit that the workspace runs.
    pub(crate) fn purpose(
        &self,
        folder: &Path,
        files: &[PathBuf],
        applied: Option<&CommitId>,
        message: Option<Message>,
    ) -> Option<Purpose> {
        let files = Vec::from_iter(files.iter().map(|file| self.original(file)));
        let git = self.checkout.as_ref().map(|checkout| checkout.purpose(&files));
        let job = self
            .job
            .as_ref()
            .filter(|job| git.as_ref().and_then(|git| git.commit.as_ref()).is_none_or(|commit| job.is_about(commit)));
        let mut purpose = compose(&self.original(folder), git, job);

        // The last commit describes the run only if it has changed these files, and is still to be applied.
        let is_open_request = job.is_some_and(|job| matches!(job.comparison, Comparison::Target(_)));
        let is_unrelated = self.checkout.as_ref().is_some_and(|checkout| !checkout.has_committed(&files))
            || applied.is_some_and(|applied| purpose.commit.as_ref() == Some(applied) || self.precedes(applied))
            // The uncommitted files of a job are what it has built.
            || (purpose.uncommitted && job.is_none());
        if is_unrelated && !is_open_request {
            purpose.message = None;
            // The run of a job belongs to the merge that has started it.
            if job.is_none() {
                purpose.pull_request = None;
            }
        }
        purpose.message = message.or(purpose.message);
        (!purpose.is_empty()).then_some(purpose)
    }
}

/// Joins what git and a job know. `git` has a commit, which is that of the job.
fn compose(folder: &Path, git: Option<Purpose>, job: Option<&Job>) -> Purpose {
    let Some(git) = git else {
        // Without git, a job can only have downloaded its own commit.
        let is_inside = |job: &&Job| std::fs::canonicalize(&job.folder).is_ok_and(|top| folder.starts_with(top));
        return job.filter(is_inside).map_or_else(Purpose::default, |job| job.purpose.clone());
    };
    let known = job.map_or_else(Purpose::default, |job| job.purpose.clone());
    Purpose {
        message: known.message.or(git.message),
        repository: known.repository.or(git.repository),
        commit: known.commit.or(git.commit),
        uncommitted: git.uncommitted,
        branch: known.branch.or(git.branch),
        author: known.author.or(git.author),
        pull_request: known.pull_request.or(git.pull_request),
    }
}
