//! Lists of runs from the API.

use std::collections::BTreeMap;

use plangate_api::{RunView, RunsAnswer};
use plangate_base::ids::WorkspaceId;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use crate::api::Api;
use crate::api::settings;
use crate::error::CliError;
use crate::format::inert;

/// The maximum number of runs in a response of the API.
const PAGE: usize = 100;

/// The statuses of runs that have not ended.
pub(crate) fn open() -> Vec<String> {
    Status::ALL.iter().filter(|status| !status.is_terminal()).map(|status| status.as_str().to_owned()).collect()
}

/// Which runs are wanted.
#[derive(Debug, Default)]
pub(crate) struct RunFilter {
    /// The workspace; all without it.
    pub(crate) workspace: Option<WorkspaceId>,
    /// The names of the statuses; all if there are none.
    pub(crate) statuses: Vec<String>,
    /// Whether the caller must be the proposer.
    pub(crate) mine: bool,
    /// Only runs with lower ids than this one, which are older.
    pub(crate) before: Option<String>,
}

/// At most `wanted` runs, newest first, and the cursor behind them if there may be more.
pub(crate) fn list(api: &Api<'_>, filter: &RunFilter, wanted: usize) -> Result<RunsAnswer, CliError> {
    let statuses = filter.statuses.join(",");
    let mut runs: Vec<RunView> = Vec::new();
    let mut cursor = filter.before.clone();
    loop {
        let limit = (wanted - runs.len()).min(PAGE).to_string();
        let mut query = vec![("limit", limit.as_str())];
        if let Some(workspace) = &filter.workspace {
            query.push(("workspace", workspace.as_str()));
        }
        if !statuses.is_empty() {
            query.push(("status", &statuses));
        }
        if filter.mine {
            query.push(("proposer", "me"));
        }
        if let Some(cursor) = &cursor {
            query.push(("cursor", cursor));
        }
        // A page can be empty although more runs follow, because the API compares a limited number of runs at once.
        let page: RunsAnswer = api.get(&["v1", "runs"], &query)?;
        runs.extend(page.runs);
        cursor = page.cursor;
        if cursor.is_none() || runs.len() >= wanted {
            runs.truncate(wanted);
            return Ok(RunsAnswer { runs, cursor });
        }
    }
}

/// The name of a run's workspace, or its id if the name is unknown. `names` are those of [`workspace_names`].
pub(crate) fn workspace_name(run: &Run, names: &BTreeMap<String, String>) -> String {
    let pinned = run.pinned.as_ref().map(|pinned| inert(&pinned.spec.name));
    pinned.or_else(|| names.get(run.workspace.as_str()).cloned()).unwrap_or_else(|| run.workspace.to_string())
}

/// The names of workspaces by their ids, for runs without a name in their record. It is empty if all records have them,
/// or if the caller may not read workspaces.
pub(crate) fn workspace_names(api: &Api<'_>, runs: &[RunView]) -> BTreeMap<String, String> {
    let unnamed = runs.iter().filter(|view| view.run.pinned.is_none()).map(|view| view.run.workspace.as_str());
    let documents = settings::workspaces(api, &unnamed.collect()).unwrap_or_default();
    let name = |spec: &serde_json::Value| spec.get("name").and_then(|name| name.as_str()).map(inert);
    documents.into_iter().filter_map(|document| Some((document.id, name(&document.spec)?))).collect()
}
