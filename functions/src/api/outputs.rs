//! The route that returns what a workspace has published.

use plangate_api::{Download, ErrorCode, OutputsAnswer};
use plangate_base::ids::WorkspaceId;
use plangate_base::outputs::Head;
use plangate_control::access::Caller;
use plangate_control::documents::known_workspace;
use plangate_control::table::rows::RunRow;
use plangate_control::workspaces::outputs;
use plangate_control::workspaces::state_tracker::StateTrackerRow;
use plangate_control::{Error, Refusal};
use plangate_records::protocol::keys::resources_key;
use plangate_records::settings::grant::Action;

use crate::api::context::RequestContext;
use crate::events::api_gateway::HttpAnswer;

/// `GET /v1/workspaces/{id}/outputs`.
pub(crate) async fn get(context: &RequestContext<'_>, caller: &Caller, id: &str) -> Result<HttpAnswer, Error> {
    Ok(HttpAnswer::of(200, &read(context, caller, id).await?)?)
}

/// What a workspace has published, if the caller may read that.
pub(crate) async fn read(context: &RequestContext<'_>, caller: &Caller, id: &str) -> Result<OutputsAnswer, Error> {
    let RequestContext { store, objects, presigner, .. } = *context;
    let workspace: WorkspaceId = id
        .parse()
        .map_err(|_| Refusal::new(ErrorCode::NoSuchRoute, "the path does not contain a valid workspace id"))?;
    if !caller.may(Action::ReadOutputs, Some(&workspace)) {
        let message = "you do not have the `read-outputs` permission, or the workspace does not exist";
        return Err(Refusal::new(ErrorCode::NotPermitted, message).into());
    }
    let spec = known_workspace(store, &workspace).await?;
    let Some(Head { current, changing, .. }) = outputs::head(objects, &workspace).await? else {
        let command = match spec.pull_requests {
            Some(_) => "the comment `/plangate accept`",
            None => "`plangate propose --again RUN --make-current`",
        };
        let message = format!(
            "the workspace has not published any outputs yet. Outputs are published by each apply of the whole \
             configuration. If the plan has no changes, publish them with {command}"
        );
        return Err(Refusal::new(ErrorCode::NotThereYet, message).into());
    };
    let key = resources_key(&workspace, &current.run);
    let Some((bytes, Some(digest))) = objects.head(&key).await? else {
        return Err(Error::RecordInvalid {
            what: "the resource addresses of a workspace",
            error: "they are missing".to_owned(),
        });
    };
    let published = RunRow::find(store, &current.run).await?.and_then(|row| row.run.apply?.state_after);
    let tracker = StateTrackerRow::load(store, &workspace).await?.tracker;
    Ok(OutputsAnswer {
        outdated: changing.is_some()
            || published.is_some_and(|state| tracker.seen.is_some() && !tracker.is_current(&state)),
        outputs: outputs::read(objects, &workspace, &current).await?,
        resources: Download { url: presigner.get(&key).await?.url, bytes, digest },
        run: current.run,
    })
}
