//! The note about each repository of which no CI job has signed in yet.

use std::collections::BTreeMap;

use plangate_api::Document;

use super::entries::Entry;

/// One entry for each such repository.
pub(super) fn untried(workspaces: &[Document]) -> Vec<Entry> {
    let mut is_tried = BTreeMap::<String, bool>::new();
    for workspace in workspaces {
        let repository = workspace.spec.pointer("/pull_requests/repository").and_then(|name| name.as_str());
        let (Some(repository), Some(status)) = (repository, &workspace.status) else { continue };
        *is_tried.entry(repository.to_ascii_lowercase()).or_default() |= status.has_ci_job;
    }
    let untried = is_tried.into_iter().filter(|(_, is_tried)| !is_tried);
    let entry = |(repository, _)| Entry {
        name: "CI job".to_owned(),
        state: "ci-untried",
        text: format!(
            "No job of {repository} has signed in yet, so that is untried. Push the job, or open a pull request."
        ),
        ..Entry::default()
    };
    untried.map(entry).collect()
}
