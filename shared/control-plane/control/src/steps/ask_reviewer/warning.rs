//! Asks a language model what will fail. Nobody waits for this, and only the warning itself is added to the run.

use plangate_automated_reviewer::{Question, Submission};
use plangate_base::ids::RunId;
use plangate_records::automated_review::Cause;
use plangate_records::automated_review::warning::ModelWarning;
use plangate_redacted_plan::RedactedPlanView;

use super::ask_once::ask_once;
use super::eligible_plan::EligiblePlan;
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::reviewers::Reviewers;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::RunRow;

/// Asks the workspace's `warning_model` once, if the run is one to ask about. A model that fails has no warning.
///
/// # Errors
/// AWS does not answer.
pub async fn ask_for_warning(context: &StepContext<'_>, reviewers: &dyn Reviewers, id: &RunId) -> Result<(), Error> {
    let StepContext { store, objects, now, .. } = *context;
    let run = RunRow::load(store, id).await?.run;
    let Some(model) = run.warning_model() else { return Ok(()) };
    let EligiblePlan { eligible, projection, .. } = EligiblePlan::load(objects, &run).await?;

    let submission = Submission { projection: &projection, policy: "", account: "", question: Question::Warning };
    let report = ask_once(store, &*reviewers.of(&run.workspace, id, model), &run, &eligible, submission, now).await?;
    let warning = match report.answer.and_then(|answer| parse(&answer, &projection)) {
        Ok(Some(warning)) => Box::new(warning),
        Ok(None) => return Ok(()),
        Err(cause) => {
            tracing::warn!(run = %id, %cause, "the model has not said what will fail");
            return Ok(());
        }
    };

    commit(store, id.as_str(), async || {
        let mut row = RunRow::load(store, id).await?;
        if row.run.model_warning.is_some() {
            return Ok(Attempt::Done(()));
        }
        row.run.model_warning = Some(warning.clone());
        Ok(Attempt::Write(vec![row.put()?], ()))
    })
    .await
}

fn parse(answer: &str, projection: &[u8]) -> Result<Option<ModelWarning>, Cause> {
    let view = RedactedPlanView::parse(projection).map_err(|_| Cause::SubmissionMalformed)?;
    let addresses = view.resources.iter().map(|resource| resource.address.as_ref());
    ModelWarning::parse_untrusted(answer.as_bytes(), addresses).map_err(|error| Cause::from(&error))
}
