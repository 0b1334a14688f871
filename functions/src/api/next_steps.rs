//! Adds to the answer about a run what its caller can do next. The run is useful without that, so a failure is only logged.

use plangate_api::{AdvisedWorkspace, RunView};
use plangate_control::access::Caller;
use plangate_control::advice::{self, Audience};
use plangate_control::documents::find_workspace;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::api::context::RequestContext;

/// Adds the next steps, and the name of the workspace if the record lacks it.
pub(crate) async fn add_to(context: &RequestContext<'_>, caller: &Caller, view: &mut RunView) {
    let run = &view.run;
    let may_have_steps = run.has_ended_unwanted() || run.drift.is_some();
    if run.pinned.is_some() && !may_have_steps {
        return;
    }
    match find_workspace(context.store, &run.workspace).await {
        Ok(Some(spec)) => add_with(context, caller, view, &spec).await,
        Ok(None) => {}
        Err(error) => tracing::warn!(%error, "the answer has no next steps"),
    }
}

/// The same with the document of the workspace.
pub(crate) async fn add_with(context: &RequestContext<'_>, caller: &Caller, view: &mut RunView, spec: &WorkspaceSpec) {
    let run = &view.run;
    view.workspace_name = run.pinned.is_none().then(|| spec.name.clone());
    let workspace = AdvisedWorkspace::new(&run.workspace, spec);
    let reader = advice::reader(caller, &run.workspace);
    match Box::pin(advice::checklist(context.store, &workspace, run, Audience::Caller, context.now)).await {
        Ok(Some(checklist)) => view.set_steps(checklist, &workspace, &reader),
        Ok(None) => {}
        Err(error) => tracing::warn!(%error, "the answer has no next steps"),
    }
}
