//! Adds to the answer about a run what its caller can do next. The run is useful without that, so a failure is only logged.

use plangate_api::RunView;
use plangate_control::access::Caller;
use plangate_control::advice::{adviser, next_steps};
use plangate_control::documents::find_workspace;
use plangate_records::advice::either;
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
    match Box::pin(next_steps(context.store, &adviser(caller, &run.workspace, spec), run, context.now)).await {
        Ok(steps) => {
            // For clients that print only the sentence.
            if let Some(commands) = either(&steps).filter(|_| run.has_ended_unwanted()) {
                let sentences: Vec<String> = view.next_step.take().into_iter().chain([commands]).collect();
                view.next_step = Some(sentences.join("; "));
            }
            view.next_steps = steps;
        }
        Err(error) => tracing::warn!(%error, "the answer has no next steps"),
    }
}
