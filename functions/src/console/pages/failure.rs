//! Why a run failed. This is the only place where a page has text of a log (`R29`).

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_base::display::{capital, inert};
use plangate_page::Prose;
use plangate_records::config::grant::Action;
use plangate_records::failure::FailureReason;
use plangate_records::run::Run;
use plangate_records::run::engine_log::failed_phase;

use super::phase_log::PhaseLog;
use crate::console::visit::Visit;

#[derive(Template)]
#[template(path = "failure.html")]
pub(super) struct Failure {
    code: &'static str,
    detail: String,
    /// The engine's first error.
    error: Option<String>,
    /// What became of the infrastructure.
    effect: Option<&'static str>,
    advice: Prose,
}

impl HtmlSafe for Failure {}

impl Failure {
    pub(super) fn new(visit: &Visit<'_>, run: &Run, log: Option<&PhaseLog>) -> Option<Self> {
        let failure = run.failure.as_ref()?;
        let phase = failed_phase(run);
        let error = log.filter(|_| visit.enabled.errors && phase.is_some()).and_then(|log| log.error.text());

        let advice = match phase {
            _ if failure.known_cause().is_some() => capital(failure.next_step()),
            Some(_) if !visit.caller.may(Action::ReadLogs, Some(&run.workspace)) => {
                "To read the error, you need the `read-logs` permission".to_owned()
            }
            Some(phase) if !visit.enabled.errors => format!(
                "This console shows no errors, because `ConsoleErrors` is off. Run `plangate log {} {phase}`",
                run.id
            ),
            Some(phase) if error.is_some() => {
                format!("This is the first error. For the whole log, run `plangate log {} {phase}`", run.id)
            }
            _ => capital(failure.next_step()),
        };
        let effect = match &run.apply {
            None => Some("Nothing was applied."),
            Some(_) if failure.reason != FailureReason::ApplyErrored => None,
            Some(_) if run.has_changed_nothing() => Some("Nothing was changed."),
            Some(_) => Some("Some changes may have been applied."),
        };

        let advice = Prose::new(&format!("{advice}."));
        Some(Self { code: failure.reason.code(), detail: capital(&inert(&failure.detail)), error, effect, advice })
    }
}
