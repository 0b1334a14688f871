//! Reads many runs with one request, so that a wide job does not use up the rate of the API, which approvals share.

use std::collections::BTreeMap;

use plangate_api::{ErrorCode, MOST_RUN_IDS, RunView, RunsAnswer};
use plangate_base::ids::RunId;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::error::CliError;

/// The present views of `known` runs. A run is read by itself only when it ends or begins to wait, because a list does not tell why.
pub(super) fn refresh(api: &Api<'_>, known: &[&RunView]) -> Result<BTreeMap<RunId, RunView>, CliError> {
    let mut listed = BTreeMap::new();
    for views in known.chunks(MOST_RUN_IDS).filter(|views| views.len() > 1) {
        listed.extend(list(api, views)?.into_iter().map(|view| (view.run.id.clone(), view.run)));
    }

    let read = in_parallel(known, |view| {
        let goes_on = |run: &&Run| {
            run.status == view.run.status
                || matches!(run.status, Status::Planning | Status::Evaluating | Status::Reviewing)
        };
        match listed.get(&view.run.id).filter(goes_on) {
            Some(run) if run.status == view.run.status => Ok(RunView { run: run.clone(), ..(*view).clone() }),
            Some(run) => Ok(RunView { page: view.page.clone(), console: view.console.clone(), ..run.clone().into() }),
            None => api.run(&view.run.id),
        }
    });
    read.into_iter().map(|view| view.map(|view| (view.run.id.clone(), view))).collect()
}

fn list(api: &Api<'_>, views: &[&RunView]) -> Result<Vec<RunView>, CliError> {
    let ids = Vec::from_iter(views.iter().map(|view| view.run.id.as_str())).join(",");
    match api.get::<RunsAnswer>(&["v1", "runs"], &[("id", &ids)]) {
        // A role of the team's own may lack the permission to list runs.
        Err(CliError::RequestRefused { status: 403, .. }) => Ok(Vec::new()),
        Err(error) if error.is(ErrorCode::NotPermitted) => Ok(Vec::new()),
        answer => Ok(answer?.runs),
    }
}
