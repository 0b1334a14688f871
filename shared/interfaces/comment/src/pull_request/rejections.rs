//! What the steps of a rejected change leave out: where its reason is, and which other workspaces are approved.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::{capital, inert, list_some};

use super::model::{PullRequestComment, Rejection};
use crate::markdown::{code, link, sentences};

const MAX_NAMES: usize = 3;

pub(super) fn write(comment: &PullRequestComment<'_>) -> String {
    approvals(comment) + &reason(comment)
}

/// After a failure the comment lists no steps that are done.
fn approvals(comment: &PullRequestComment<'_>) -> String {
    if !comment.checklist.state.is_failure() {
        return String::new();
    }
    let mut names = BTreeMap::<&str, Vec<String>>::new();
    for section in comment.workspaces {
        if let Some(approval) = section.approval {
            names.entry(approval).or_default().push(code(&inert(section.name)));
        }
    }
    let lines = names.into_iter().take(MAX_NAMES);
    let line = |(approval, names): (&str, Vec<String>)| {
        format!("{} in {}.\n\n", capital(&sentences(approval)), list_some(names, MAX_NAMES))
    };
    lines.map(line).collect()
}

fn reason(comment: &PullRequestComment<'_>) -> String {
    let rejected: Vec<(&str, &Rejection)> =
        comment.workspaces.iter().filter_map(|section| Some((section.name, section.rejection?))).collect();
    let Some((_, first)) = rejected.first() else { return String::new() };

    let place = |(name, rejection): &(&str, &Rejection)| {
        let url = rejection.console.as_deref();
        let place = url.and_then(|url| link("in the console", url));
        let place = place.unwrap_or_else(|| format!("with `plangate show {}`", rejection.run));
        if comment.workspaces.len() == 1 { place } else { format!("for {} {place}", code(&inert(name))) }
    };
    let places = list_some(rejected.iter().map(place), MAX_NAMES);
    let note = if first.console.is_none() { comment.credentials_note() } else { "" };

    let informed: BTreeSet<&str> =
        rejected.iter().flat_map(|(_, rejection)| &rejection.informed).map(|person| person.as_str()).collect();
    if informed.is_empty() {
        return format!("Read the reason {places}{note}.\n\n");
    }
    let people = sentences(&list_some(informed, MAX_NAMES));
    format!("The reason goes to {people} in a direct message in Slack. Others read it {places}{note}.\n\n")
}
