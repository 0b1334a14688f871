//! The engine's own account of a failed phase, from its log.

use plangate_api::{LogAnswer, RunView};
use plangate_base::types::Phase;
use plangate_records::run::engine_log::{ApplyProgress, EngineErrors, failed_phase};

use crate::api::Api;
use crate::runs::projection;

/// An error that comes later in a log is not searched for.
const PAGES: usize = 100;

/// The first error in the log of the phase in which the run failed, and what a failed apply has done. `None` if the caller may
/// not read logs: a run without a readable log still has its reason.
pub(crate) fn of(api: &Api<'_>, view: &RunView) -> Option<String> {
    let run = &view.run;
    let phase = failed_phase(run)?;
    let mut error = EngineErrors::default();
    let mut progress = ApplyProgress::default();
    let mut cursor: Option<String> = None;
    for _ in 0..PAGES {
        let query: Vec<(&str, &str)> = cursor.iter().map(|cursor| ("cursor", cursor.as_str())).collect();
        let page: LogAnswer = api.get(&["v1", "runs", run.id.as_str(), "log", phase.as_str()], &query).ok()?;
        let is_complete = error.read(&page.lines);
        progress.read(&page.lines);
        if (is_complete && phase == Phase::Plan) || page.cursor.is_none() || page.cursor == cursor {
            break;
        }
        cursor = page.cursor;
    }
    let done = if phase == Phase::Apply { done(api, view, &progress) } else { None };
    // An engine that was stopped need not report an error.
    let error = error.texts().next().or_else(|| run.may_have_left_work_running().then(String::new))?;
    Some(format!("{error}{}full log: plangate log {} {phase}\n", done.unwrap_or_default(), run.id))
}

/// What a failed apply has done.
fn done(api: &Api<'_>, view: &RunView, progress: &ApplyProgress) -> Option<String> {
    if view.run.has_changed_nothing() {
        return Some("nothing was changed\n".to_owned());
    }
    let projection = projection::fetch_if_present(api, view).ok()??;
    let planned = projection.view().ok()?;
    let unfinished = if view.run.may_have_left_work_running() { progress.unfinished(&planned) } else { None };
    Some(progress.text(&planned) + &unfinished.unwrap_or_default())
}
