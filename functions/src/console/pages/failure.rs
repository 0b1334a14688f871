//! Why a run failed, with the errors of its log (`R29`).

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_api::RunView;
use plangate_base::display::{capital, inert};
use plangate_page::Prose;
use plangate_records::failure::FailureReason;
use plangate_records::run::engine_log::failed_phase;

use super::log_access::LogAccess;
use super::phase_log::PhaseLog;

#[derive(Template)]
#[template(path = "failure.html")]
pub(super) struct Failure {
    code: &'static str,
    detail: Prose,
    errors: Vec<String>,
    /// How many further errors the log has.
    further: usize,
    /// What became of the infrastructure.
    effect: Option<String>,
    advice: Option<Prose>,
    /// Why the log is not shown.
    obstacle: Option<Prose>,
}

impl HtmlSafe for Failure {}

impl Failure {
    /// `has_step` is whether the page shows the step of a checklist, which then is the advice.
    pub(super) fn new(view: &RunView, log: Option<&PhaseLog>, has_step: bool) -> Option<Self> {
        let run = &view.run;
        let failure = run.failure.as_ref()?;
        let log = log.filter(|log| failed_phase(run) == Some(log.phase));
        let (errors, further) = log.map(PhaseLog::errors).unwrap_or_default();

        // The general advice is to read the log.
        let has_more_to_say = failure.known_cause().is_some()
            || errors.is_empty() && log.is_none_or(|log| log.access == LogAccess::Whole);
        let advice = if run.fresh_run().is_some() {
            None
        } else if has_step {
            failure.more_advice()
        } else {
            has_more_to_say.then(|| failure.next_step())
        };
        let earlier = view.describe_earlier_applies().map(|clause| format!("{}.", capital(&clause)));
        let own = match &run.apply {
            None if earlier.is_some() => Some("This run applied nothing."),
            None => Some("Nothing was applied."),
            Some(_) if failure.reason != FailureReason::ApplyErrored => None,
            Some(_) if run.has_changed_nothing() && earlier.is_some() => Some("This run changed nothing."),
            Some(_) if run.has_changed_nothing() => Some("Nothing was changed."),
            Some(_) => Some("Some changes may have been applied."),
        };
        let effect =
            earlier.into_iter().chain(own.map(str::to_owned)).reduce(|first, second| format!("{first} {second}"));
        Some(Self {
            code: failure.reason.code(),
            detail: Prose::new(&capital(&inert(&failure.detail))),
            errors,
            further,
            effect,
            advice: advice.map(|text| Prose::new(&format!("{}.", capital(text)))),
            obstacle: log.and_then(|log| log.obstacle(run)).map(|why| Prose::new(&why)),
        })
    }
}
