//! Finds the change that a pipeline has checked out: the commits that it lies between, and the files that it touches.

use std::path::Path;

use plangate_api::{MOST_LISTED, Push};
use plangate_base::purpose::{CommitId, PullRequest};
use plangate_bundle::Git;
use plangate_bundle::SETTINGS_FILE_NAMES;
use plangate_records::pull_request::PullRequestId;

use crate::args::repo::RepoPlan;
use crate::error::CliError;
use crate::format::inert;
use crate::repository::ci::{Comparison, Job, System};
use crate::repository::commit_message::CommitMessage;
use crate::repository::settings::{self, SettingsFile};

/// A change in a checkout.
#[derive(Debug)]
pub(super) struct Changeset {
    /// The pull request, if the change belongs to one.
    pub(super) pull_request: Option<PullRequestId>,
    /// The push, if the change is a part of its branch already.
    pub(super) push: Option<Push>,
    /// The commit as people know it. GitHub checks out a merge for a pull request, which exists only there.
    pub(super) commit: CommitId,
    /// The commit that is checked out.
    pub(super) checkout: CommitId,
    /// Whether the pull request is known to be a draft.
    pub(super) is_draft: bool,
    /// The target branch for which it is planned, if that is known.
    pub(super) target: Option<String>,
    /// The changed files, relative to the top.
    pub(super) paths: Vec<String>,
    /// The settings of the target branch. Its folders count.
    pub(super) settings: Option<SettingsFile>,
    /// The settings before the change.
    pub(super) former: Option<SettingsFile>,
    /// Whether the change is a part of the target branch already.
    pub(super) is_merged: bool,
    /// The newest commit of the target branch.
    pub(super) tip: String,
    /// The commit without the change.
    pub(super) base: String,
    /// The default branch of the repository, if it is known.
    pub(super) default_branch: Option<String>,
}

/// The commits around a change.
struct Range {
    /// The newest commit of the target branch.
    target: String,
    /// The commit without the change.
    base: String,
}

impl Changeset {
    /// Finds the change in the checkout at `top`.
    ///
    /// # Errors
    /// There is no checkout, it lacks a commit, or the settings of the target branch are invalid.
    pub(super) fn find(top: &Path, args: &RepoPlan) -> Result<Self, CliError> {
        let git = Git::new(top);
        let head: CommitId = commit(&git, "HEAD").and_then(|hash| hash.parse().ok()).ok_or_else(|| {
            let top = inert(&top.to_string_lossy());
            // The checkout of a job in a container often belongs to another user.
            let trust = format!("git config --global --add safe.directory {top}");
            CliError::Usage(format!(
                "git finds no commit in `{top}`: check out the repository first. If the directory belongs to another user, run `{trust}`"
            ))
        })?;
        let job = Job::of_process().filter(|job| job.is_about(&head));
        let range = range(&git, &head, job.as_ref(), args)?;
        let target = target_branch(&git, &head, job.as_ref(), args)?;
        let address = args.pull_request.clone().or_else(|| pull_request(&git, job.as_ref()));
        let is_merged = range.target == head.as_str();
        Ok(Self {
            pull_request: address.as_ref().and_then(PullRequestId::of),
            push: if is_merged && args.pull_request.is_none() { push(&git, job.as_ref(), &range) } else { None },
            target,
            paths: changed_paths(&git, &range.base)?,
            settings: settings_of(&git, &range.target)?,
            // The change can correct them.
            former: settings_of(&git, &range.base).ok().flatten(),
            is_merged,
            default_branch: job
                .as_ref()
                .and_then(|job| job.default_branch.clone())
                .or_else(|| default_branch(&git).ok()),
            is_draft: job.as_ref().is_some_and(|job| job.is_draft),
            checkout: head.clone(),
            commit: job.and_then(|job| job.purpose.commit).unwrap_or(head),
            tip: range.target,
            base: range.base,
        })
    }

    /// Whether the target branch has commits that the checkout lacks.
    pub(super) fn is_behind(&self) -> bool {
        !self.is_merged && self.base != self.tip
    }

    /// The pull request, if it is not merged yet.
    pub(super) fn open_pull_request(&self) -> Option<&PullRequestId> {
        if self.is_merged { None } else { self.pull_request.as_ref() }
    }

    /// The branch that has the change, or will have it.
    pub(super) fn branch(&self) -> Option<&str> {
        self.push.as_ref().map(|push| push.branch.as_str()).or(self.target.as_deref())
    }

    /// Makes this the change that the merge checked out at `top` brings to the target branch.
    pub(super) fn follow_merge(&mut self, top: &Path) -> Result<(), CliError> {
        // These differ from the branch's own paths if the target has moved a file.
        let paths = changed_paths(&Git::new(top), &self.tip)?;
        // After a squash, a late job would otherwise report that the pull request has affected nothing.
        if !paths.is_empty() {
            self.paths = paths;
        }
        self.base.clone_from(&self.tip);
        self.former.clone_from(&self.settings);
        Ok(())
    }
}

/// The files in which the checked-out commit differs from `base`.
fn changed_paths(git: &Git<'_>, base: &str) -> Result<Vec<String>, CliError> {
    let options = ["diff-tree", "-r", "-z", "--name-only", "--no-renames", "--relative", "--ignore-submodules=none"];
    let changed = git.ask(&[&options[..], &[base, "HEAD", "--"]].concat());
    let changed = changed.ok_or_else(|| CliError::Usage("git cannot list the changed files".to_owned()))?;
    Ok(String::from_utf8_lossy(&changed).split_terminator('\0').map(str::to_owned).collect())
}

/// The settings of a pull request's target branch.
pub(super) struct TargetSettings {
    pub(super) newest: Option<SettingsFile>,
    /// Those that the checkout is based on.
    pub(super) former: Option<SettingsFile>,
}

/// The settings of the target branch, if the checkout at `top` is that of a job for a pull request. The error is why they cannot be read.
pub(super) fn target_settings(top: &Path) -> Option<Result<TargetSettings, CliError>> {
    let git = Git::new(top);
    let head: CommitId = commit(&git, "HEAD")?.parse().ok()?;
    let job = Job::of_process().filter(|job| job.is_about(&head))?;
    let Comparison::Target(branch) = &job.comparison else { return None };
    let target = match merged_into(&git, &head, Some(&job)) {
        Some(parent) => commit(&git, &parent)
            .map(|parent| newest_after(&git, branch, &parent, &job))
            .ok_or_else(|| missing(branch, Some(job.system), 2)),
        None => commit(&git, &format!("refs/remotes/origin/{branch}"))
            .ok_or_else(|| missing(branch, Some(job.system), FULL)),
    };
    Some(target.and_then(|target| {
        let base = git.text(&["merge-base", &target, head.as_str()]).unwrap_or_else(|| target.clone());
        Ok(TargetSettings { newest: settings_of(&git, &target)?, former: settings_of(&git, &base).ok().flatten() })
    }))
}

/// The newest commit of `branch`, if it has moved on from the `parent` of the job's merge. A repeated job gets the old merge again.
fn newest_after(git: &Git<'_>, branch: &str, parent: &str, job: &Job) -> String {
    let contains = |tip: &str, commit: &str| git.ask(&["merge-base", "--is-ancestor", commit, tip]).is_some();
    let has_change = |tip: &str| job.purpose.commit.as_ref().is_some_and(|own| contains(tip, own.as_str()));
    let tip = commit(git, &format!("refs/remotes/origin/{branch}"));
    tip.filter(|tip| !job.is_stacked && contains(tip, parent) && !has_change(tip)).unwrap_or_else(|| parent.to_owned())
}

/// The target branch for which the checkout is planned.
fn target_branch(
    git: &Git<'_>,
    head: &CommitId,
    job: Option<&Job>,
    args: &RepoPlan,
) -> Result<Option<String>, CliError> {
    let name = match (job, &args.target) {
        (Some(job @ Job { comparison: Comparison::Target(branch), .. }), named) if !branch.is_empty() => {
            match (merged_into(git, head, Some(job)), named) {
                (Some(parent), _) => return require_target(git, job, branch, &parent).map(|()| Some(branch.clone())),
                (None, None) => return Ok(Some(branch.clone())),
                (None, Some(named)) => named.clone(),
            }
        }
        (_, Some(named)) => named.clone(),
        (None, None) if args.since.is_none() => default_branch(git)?,
        (_, None) => return Ok(None),
    };
    // `--target` also takes `origin/main`, a tag or a hash.
    let full = |name: &str| {
        commit(git, name)?;
        git.text(&["rev-parse", "--symbolic-full-name", name])
    };
    let full = full(&format!("refs/remotes/origin/{name}")).or_else(|| full(&name)).unwrap_or_default();
    Ok(full.strip_prefix("refs/remotes/origin/").or_else(|| full.strip_prefix("refs/heads/")).map(str::to_owned))
}

/// The commit of the target, if the job has checked out a merge of the two branches. Its second parent is the pull request.
fn merged_into(git: &Git<'_>, head: &CommitId, job: Option<&Job>) -> Option<String> {
    let proposed = job?.purpose.commit.as_ref()?;
    match parents(git, head).as_slice() {
        [target, other] if proposed.as_str() == other => Some(target.clone()),
        _ => None,
    }
}

/// Requires that GitHub's merge was made with `branch`. After a change of the target, it can still be the one with the former target:
/// <https://github.com/actions/checkout/issues/919>.
fn require_target(git: &Git<'_>, job: &Job, branch: &str, parent: &str) -> Result<(), CliError> {
    // The merge of a train or a stack also has the pull requests before this one.
    if job.system != System::GitHub || job.is_stacked {
        return Ok(());
    }
    let tip = commit(git, &format!("refs/remotes/origin/{branch}"));
    if tip.as_ref().is_some_and(|tip| git.text(&["merge-base", tip, parent]).as_deref() == Some(parent)) {
        return Ok(());
    }
    if tip.is_none() || is_shallow(git) {
        return if job.is_retargeted { Err(missing(branch, Some(job.system), FULL)) } else { Ok(()) };
    }
    Err(CliError::Usage(format!(
        "GitHub built this job's merge commit on a commit that is not in `{}`, for example because the pull request's target branch \
         changed: push a commit to the pull request",
        inert(branch)
    )))
}

/// The push that has brought the commits of `range`.
fn push(git: &Git<'_>, job: Option<&Job>, range: &Range) -> Option<Push> {
    let (repository, branch) = match job {
        Some(Job { comparison: Comparison::Target(_), .. }) => return None,
        Some(job) => (job.purpose.repository.clone()?, job.purpose.branch.clone()?),
        None => (
            git.text(&["ls-remote", "--get-url"])?.parse().ok()?,
            git.text(&["symbolic-ref", "--short", "HEAD"])?.parse().ok()?,
        ),
    };
    let commits =
        git.text(&["rev-list", "--first-parent", &format!("{}..{}", range.base, range.target)]).unwrap_or_default();
    Some(Push { repository, branch, earlier: commits.lines().skip(1).take(MOST_LISTED).flat_map(str::parse).collect() })
}

/// The pull request of the job. Other systems merge with a message that names it.
fn pull_request(git: &Git<'_>, job: Option<&Job>) -> Option<PullRequest> {
    if let Some(job) = job {
        return job.purpose.pull_request.clone();
    }
    let repository = git.text(&["ls-remote", "--get-url"])?.parse().ok();
    CommitMessage::read(&git.text(&["log", "-1", "--format=%B"])?, repository.as_ref()).pull_request
}

fn range(git: &Git<'_>, head: &CommitId, job: Option<&Job>, args: &RepoPlan) -> Result<Range, CliError> {
    let (comparison, system) = match (&args.since, &args.target, job) {
        (Some(since), ..) => {
            let before = commit(git, since).ok_or_else(|| missing(since, None, FULL))?;
            return Ok(Range { target: head.to_string(), base: before });
        }
        (_, Some(target), job) => (Comparison::Target(target.clone()), job.map(|job| job.system)),
        (_, _, Some(job)) => (job.comparison.clone(), Some(job.system)),
        _ => (Comparison::Target(default_branch(git)?), None),
    };
    let exists = |hash: &String| commit(git, hash).is_some();
    match comparison {
        Comparison::Target(branch) => {
            if let Some((base, job)) = merged_into(git, head, job).zip(job) {
                let target = newest_after(git, &branch, &base, job);
                return if exists(&base) { Ok(Range { target, base }) } else { Err(missing(&branch, system, 2)) };
            }
            let remote = format!("refs/remotes/origin/{branch}");
            let target = commit(git, &remote).or_else(|| commit(git, &branch));
            let target = target.ok_or_else(|| missing(&branch, system, FULL))?;
            let base =
                git.text(&["merge-base", &target, head.as_str()]).ok_or_else(|| missing(&branch, system, FULL))?;
            Ok(Range { target, base })
        }
        Comparison::Before(before) => {
            let before = before.map(|commit| commit.to_string());
            // A clone with the whole history lacks the former commit only after a forced push.
            let is_lost = before.is_none() || !is_shallow(git);
            let base = match (before.filter(exists), parents(git, head).first()) {
                (Some(before), _) => before,
                // A first commit has changed everything.
                (None, None) => git.text(&["hash-object", "-t", "tree", "/dev/null"]).unwrap_or_default(),
                (None, Some(parent)) if is_lost && exists(parent) => parent.clone(),
                _ => return Err(missing("the branch before the push", system, FULL)),
            };
            Ok(Range { target: head.to_string(), base })
        }
    }
}

/// The whole history, as GitHub's checkout names it.
const FULL: u32 = 0;

/// The error for a commit that the clone does not have. `depth` is the number of commits that it needs.
fn missing(what: &str, system: Option<System>, depth: u32) -> CliError {
    let next = match system {
        Some(System::GitHub) => format!("set `fetch-depth: {depth}` in the step with `actions/checkout`"),
        Some(System::GitLab) => "set the variable `GIT_DEPTH: \"0\"` in the job".to_owned(),
        None => "run `git fetch --unshallow origin`, or choose another base with `--target` or `--since`".to_owned(),
    };
    CliError::Usage(format!("the clone has too little history to compare the change with {}: {next}", inert(what)))
}

fn default_branch(git: &Git<'_>) -> Result<String, CliError> {
    let name = git.text(&["symbolic-ref", "--quiet", "refs/remotes/origin/HEAD"]);
    let name = name.and_then(|name| name.strip_prefix("refs/remotes/origin/").map(str::to_owned));
    name.ok_or_else(|| CliError::Usage("git does not know the target branch: pass it with `--target`".to_owned()))
}

/// The hash of a commit that the clone has.
fn commit(git: &Git<'_>, name: &str) -> Option<String> {
    // git would read it as an option.
    if name.starts_with('-') {
        return None;
    }
    git.text(&["rev-parse", "--verify", "--quiet", &format!("{name}^{{commit}}")])
}

/// The parents of a commit, also those that a shallow clone does not have.
fn parents(git: &Git<'_>, commit: &CommitId) -> Vec<String> {
    let text = git.text(&["cat-file", "commit", commit.as_str()]).unwrap_or_default();
    let head = text.lines().take_while(|line| !line.is_empty());
    head.filter_map(|line| line.strip_prefix("parent ").map(str::to_owned)).collect()
}

fn is_shallow(git: &Git<'_>) -> bool {
    git.text(&["rev-parse", "--is-shallow-repository"]).as_deref() == Some("true")
}

/// The settings in a commit.
fn settings_of(git: &Git<'_>, commit: &str) -> Result<Option<SettingsFile>, CliError> {
    let listed = git.text(&[&["ls-tree", "-z", commit, "--"][..], &SETTINGS_FILE_NAMES].concat());
    // Without an answer, the repository would seem to have no workspaces.
    let listed = listed.ok_or_else(|| CliError::Usage(format!("git cannot list the files of the commit {commit}")))?;
    let mut files = listed.split('\0').filter_map(|entry| {
        let (object, name) = entry.split_once('\t')?;
        Some((object.split(' ').nth(2)?, name))
    });
    let Some((hash, name)) = files.next() else { return Ok(None) };
    if files.next().is_some() {
        return Err(settings::two_files());
    }
    let text = git.ask(&["cat-file", "blob", hash]).ok_or_else(|| {
        CliError::Usage(format!(
            "git cannot read `{name}` of the commit {commit}: clone the repository without a filter"
        ))
    })?;
    SettingsFile::parse(name, &text).map(Some).map_err(|error| {
        CliError::Usage(format!(
            "{error} (on the target branch, commit {commit}, from which plangate reads the settings)"
        ))
    })
}
