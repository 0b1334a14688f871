//! The routes that freeze one workspace or all of them, and lift the freeze.

use plangate_api::{FreezeRequest, GateAnswer};
use plangate_base::ids::WorkspaceId;
use plangate_control::Error;
use plangate_control::access::{Caller, not_permitted};
use plangate_control::actions::freeze;
use plangate_control::waiting::freeze_state;
use plangate_records::settings::grant::Action;

use crate::api::context::RequestContext;
use crate::api::workspace_status;
use crate::events::api_gateway::{HttpAnswer, HttpRequest};

/// What a request does.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Change {
    /// Freezes.
    Freeze,
    /// Lifts a freeze.
    Lift,
}

/// `GET /v1/gate`: the global freeze, for callers who may read all workspaces.
pub(crate) async fn gate(context: &RequestContext<'_>, caller: &Caller) -> Result<HttpAnswer, Error> {
    caller.require(Action::Read, None)?;
    answer(context).await
}

async fn answer(context: &RequestContext<'_>) -> Result<HttpAnswer, Error> {
    let frozen = freeze_state::global_view(context.store).await?;
    Ok(HttpAnswer::of(200, &GateAnswer { frozen })?)
}

/// `POST /v1/freeze` and `/v1/unfreeze`, for all workspaces or one.
pub(crate) async fn change(
    context: &RequestContext<'_>,
    event: &HttpRequest,
    caller: &Caller,
    id: Option<&str>,
    change: Change,
) -> Result<HttpAnswer, Error> {
    let request: FreezeRequest = event.json()?;
    let workspace: Option<WorkspaceId> = id.map(str::parse).transpose().map_err(|_| not_permitted())?;
    let scope = workspace.as_ref();
    match change {
        Change::Freeze => freeze::freeze(&context.step(), caller, scope, &request).await?,
        Change::Lift => freeze::lift(&context.step(), caller, scope, &request).await?,
    }
    match scope {
        Some(workspace) => Ok(HttpAnswer::of(200, &workspace_status::lock(context, workspace).await?)?),
        None => answer(context).await,
    }
}
