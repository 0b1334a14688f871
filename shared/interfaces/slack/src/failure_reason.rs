//! What Slack says about why a run failed.

use plangate_base::display::inert;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::Run;

/// What a card says after "failed". The engine's own errors have no code that would tell more.
pub(crate) fn in_short(run: &Run, failure: &PhaseFailure) -> Option<String> {
    let is_of_engine =
        matches!(failure.reason, FailureReason::InitFailed | FailureReason::PlanErrored | FailureReason::ApplyErrored);
    failure.progress.map(|progress| progress.to_string()).or_else(|| (!is_of_engine).then(|| describe(run, failure)))
}

/// Returns the reason code. Only a forbidden change has its detail, which the policy's author wrote for this purpose.
pub(crate) fn describe(run: &Run, failure: &PhaseFailure) -> String {
    // A runner can report any reason, with any text. It has no say between the evaluation and the apply.
    if failure.reason == FailureReason::PolicyForbidden && run.guardrails.is_some() && run.apply.is_none() {
        inert(&failure.detail)
    } else {
        failure.reason.code().to_owned()
    }
}
