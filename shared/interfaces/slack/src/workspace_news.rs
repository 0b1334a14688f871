//! Messages about several workspaces and no single run: a pause, and a merge that is held back.

use plangate_base::display::{capital, count, inert, list_some, truncate};

use crate::message::Message;
use crate::text::{header, section};

const MAX_NAMED_WORKSPACES: usize = 40;
const MAX_REASON_CHARS: usize = 1_500;

impl Message {
    /// Tells that auto-approval is paused in `workspaces`. `cause` is a clause.
    pub fn paused(workspaces: &[&str], cause: &str) -> Self {
        let headline = format!("Auto-approval is paused in {}", count(workspaces.len() as u64, "workspace"));
        let way_back = "Runs there require manual approval. A workspace resumes when a full run of its newest commit is \
             approved and applied, or when the CI job's plan of that commit has no changes, for example after a revert. \
             With the CLI, `plangate status` shows how to dismiss the cause instead.";
        let blocks = vec![
            header(&headline),
            section(&format!("Cause: {}.", truncate(&inert(cause), MAX_REASON_CHARS))),
            section(&named(workspaces)),
            section(way_back),
        ];
        Self { text: headline, blocks }
    }

    /// Tells that a merged pull request is not applied in `workspaces`. `reason` also says what to do.
    pub fn held_back(workspaces: &[&str], pull_request: u64, reason: &str) -> Self {
        let headline = format!(
            "#{pull_request} is merged, but will not be applied in {}",
            count(workspaces.len() as u64, "workspace")
        );
        let blocks = vec![
            header(&headline),
            section(&capital(&truncate(&inert(reason), MAX_REASON_CHARS))),
            section(&named(workspaces)),
            section("plangate's comment on the pull request has the current state and the next step."),
        ];
        Self { text: headline, blocks }
    }
}

fn named(workspaces: &[&str]) -> String {
    let names = workspaces.iter().map(|name| truncate(&inert(name), 60));
    format!("Workspaces: {}", list_some(names, MAX_NAMED_WORKSPACES))
}
