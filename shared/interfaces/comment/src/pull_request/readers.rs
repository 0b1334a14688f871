//! The workspaces that read outputs which the pull request changes, as far as they have no row.

use std::collections::BTreeSet;

use plangate_base::display::{and_more, inert};
use plangate_base::outputs::{ReaderEffect, Readers};

use super::model::{PullRequestComment, Section};
use crate::markdown::{code, link};

const MAX_NAMED_READERS: usize = 10;

pub(super) fn write(comment: &PullRequestComment<'_>) -> String {
    expected(comment) + &elsewhere(comment)
}

/// The readers of outputs that the run in a section is going to change.
pub(super) fn of_plan<'a>(section: &Section<'a>) -> Option<&'a Readers> {
    let run = &section.view()?.run;
    let is_to_come = run.has_preview() || !run.status.is_terminal();
    run.readers.as_ref().filter(|readers| is_to_come && readers.effect != ReaderEffect::Published)
}

fn expected(comment: &PullRequestComment<'_>) -> String {
    let all = Vec::from_iter(comment.workspaces.iter().filter_map(of_plan));
    let mut names = BTreeSet::from_iter(all.iter().flat_map(|readers| &readers.names));
    names.retain(|name| comment.workspaces.iter().all(|section| section.name != name.as_str()));

    // A run names only its first readers, so the count is a lower bound.
    let unnamed = all.iter().map(|readers| readers.total.saturating_sub(readers.names.len() as u64)).max();
    let unnamed = usize::try_from(unnamed.unwrap_or_default()).unwrap_or_default();
    match list(names.iter().map(|name| code(&inert(name))).collect(), unnamed) {
        Some(names) => format!(
            "**Readers of changed outputs:** {names}. Their changes need their own approval after the apply.\n\n"
        ),
        None => String::new(),
    }
}

fn elsewhere(comment: &PullRequestComment<'_>) -> String {
    let names = comment.other_readers.iter().map(|reader| {
        let name = code(&inert(&reader.name));
        reader.url.as_ref().and_then(|url| link(&name, url)).unwrap_or(name)
    });
    list(names.collect(), 0).map(|names| format!("**Other readers:** {names}.\n\n")).unwrap_or_default()
}

fn list(mut names: Vec<String>, unnamed: usize) -> Option<String> {
    let more = names.len().saturating_sub(MAX_NAMED_READERS) + unnamed;
    names.truncate(MAX_NAMED_READERS);
    match (names.is_empty(), more) {
        (true, 0) => None,
        (true, more) => Some(format!("{more} more")),
        (false, more) => Some(and_more(&names.join(", "), more)),
    }
}
