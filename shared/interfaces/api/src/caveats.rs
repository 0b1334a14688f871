//! Why the previews of a pull request can differ from what its merge does.

use plangate_base::purpose::Label;
use plangate_records::pull_request::command::listed;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The most entries of a list in a report: the names of a caveat, the earlier commits of a push, and the unknown folders.
pub const MOST_LISTED: usize = 99;

/// The most caveats of a report.
pub const MAX_CAVEATS: usize = 10;

/// A reason why the plans of a report do not show the whole change, show more than it, or may not be the ones that the merge applies.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Caveat {
    /// The reason.
    pub cause: CaveatCause,
    /// The files, directories or settings that it concerns.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MOST_LISTED))]
    pub names: Vec<Label>,
}

/// The reason for a caveat.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum CaveatCause {
    /// These files conflict with the target branch, so the branch was planned alone.
    Conflict,
    /// The job could not merge the target branch for another reason, so the branch was planned alone.
    NotMerged,
    /// These files are not in git, and were built before the job merged the target branch.
    BuiltBeforeMerge,
    /// These entries of `plangate.yaml` can expose the job's secrets, and count only after the merge.
    WithheldSettings,
    /// The change gives these directories other workspaces, which count only after the merge.
    Reassigned,
    /// These new root modules have no workspace.
    NoWorkspace,
    /// These archives contain the time of their build, so the job of the merge uploads other bytes.
    RebuiltArchives,
    /// These archives are uploaded, and the plan writes them again.
    OverwrittenArchives,
    /// The files or variable values of these workspaces contain the commit's ID.
    CommitId,
    /// Neither a committed lock file nor an exact constraint pins these providers.
    UnpinnedProviders,
    /// The uploads of these workspaces contain the whole repository.
    WholeRepository,
}

impl Caveat {
    /// A caveat about `names`, unless there are none.
    pub fn about(cause: CaveatCause, names: impl IntoIterator<Item = impl AsRef<str>>) -> Option<Self> {
        let names = names.into_iter().filter_map(|name| Label::shortened(name.as_ref()));
        let names = Vec::from_iter(names.take(MOST_LISTED));
        (!names.is_empty()).then_some(Self { cause, names })
    }

    /// What it means and what to do, for the comment and the job's log. Names stand in backticks.
    pub fn explain(&self) -> String {
        const BEHIND: &str = "The preview is of the branch alone, so it can seem to undo newer changes.";
        const AGAIN: &str = "needs a new plan and a new approval";
        let names = listed(&Vec::from_iter(self.names.iter().map(Label::as_str)));
        match self.cause {
            CaveatCause::Conflict => {
                format!("This branch conflicts with the target branch in {names}. {BEHIND} Resolve the conflict.")
            }
            CaveatCause::NotMerged => format!(
                "This branch is behind the target branch, and could not be merged with it for the plan. {BEHIND} Update the branch."
            ),
            CaveatCause::BuiltBeforeMerge => format!(
                "This branch is behind the target branch, whose newer commits are missing from the build of {names}. The preview can \
                 seem to undo them. Update the branch."
            ),
            CaveatCause::WithheldSettings => format!(
                "The preview ignores the change to {names} in `plangate.yaml`, because such settings can expose the secrets of the \
                 CI job. They take effect after the merge, so merge them in a pull request of their own."
            ),
            CaveatCause::Reassigned => format!(
                "The preview ignores the change to the workspaces of {names} in `plangate.yaml`, because a pull request cannot choose \
                 its workspace. Read the plan after the merge."
            ),
            CaveatCause::NoWorkspace => format!(
                "Nothing plans or applies {names}, because a new root module needs a workspace and an entry in `plangate.yaml`. To \
                 leave a directory out, add `DIRECTORY: []` under `folders` there."
            ),
            CaveatCause::RebuiltArchives => format!(
                "The merge probably {AGAIN}, because each build writes its own time into {names}. Build archives with fixed \
                 timestamps, or let the `archive_file` data source build them."
            ),
            CaveatCause::OverwrittenArchives => format!(
                "The merge {AGAIN} if the plan changes {names}, which the CI job uploads too. List archives that the plan writes in \
                 `.terraformignore`."
            ),
            CaveatCause::CommitId => format!(
                "The merge probably {AGAIN} in {names}, because a variable or a generated file contains the commit's ID, and the merge \
                 has another one. Use a version or a hash of the content instead, such as `git rev-parse HEAD:DIRECTORY`."
            ),
            CaveatCause::UnpinnedProviders => format!(
                "The merge {AGAIN} if a new version of {names} is released before it. Commit `.terraform.lock.hcl`."
            ),
            CaveatCause::WholeRepository => format!(
                "The merge {AGAIN} in {names} if anything else is merged before it, because a script or a provider there can read any \
                 file of the repository. Update the branch before you merge, or list unrelated directories in `.terraformignore`."
            ),
        }
    }
}
