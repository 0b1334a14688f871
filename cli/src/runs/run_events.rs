//! Reads the audit events of a run and verifies their chain on this machine (`R52`).

use plangate_api::{AnnotationView, AuditAnswer, EventView, Shapes};
use plangate_base::ids::RunId;
use plangate_records::audit::{self, AuditEvent, Chain, ChainHead, EventKind};
use plangate_records::run::Run;

use crate::api::Api;
use crate::error::CliError;

/// All events of a run, not verified yet.
pub(crate) fn fetch(api: &Api<'_>, run: &RunId) -> Result<Vec<EventView>, CliError> {
    let path = ["v1", "runs", run.as_str(), "audit"];
    let mut events = Vec::new();
    let mut cursor: Option<String> = None;
    loop {
        let query: Vec<(&str, &str)> = cursor.iter().map(|cursor| ("cursor", cursor.as_str())).collect();
        let page: AuditAnswer = api.decode_exact(&api.get_raw(&path, &query)?)?;
        events.extend(page.events);
        cursor = page.cursor;
        if cursor.is_none() {
            return Ok(events);
        }
    }
}

/// Verifies the chain of events and returns its head.
///
/// # Errors
/// An event was changed or is missing, or the chain ends before the status in the run's record.
pub(crate) fn verify(run: &Run, events: &[EventView]) -> Result<Option<ChainHead>, CliError> {
    let pairs = events.iter().map(|view| (view.event.get(), view.digest));
    let head = audit::verify(&Chain::Run(run.id.clone()), pairs)?;
    // A chain without its last events is still valid. The record shows which event must be there.
    let has_status = |view: &EventView| match read(view).map(|event| event.what) {
        Ok(EventKind::RunEnded { status, .. }) => status == run.status,
        Ok(EventKind::RunProposed { .. }) => !run.status.is_terminal(),
        _ => false,
    };
    if events.iter().any(has_status) { Ok(head) } else { Err(CliError::ChainCut { status: run.status }) }
}

/// The annotations of a run, from its verified chain of events.
pub(crate) fn annotations(api: &Api<'_>, run: &Run) -> Result<Vec<AnnotationView>, CliError> {
    let events = fetch(api, &run.id)?;
    verify(run, &events)?;
    let annotation = |view: &EventView| {
        let AuditEvent { seq, at, actor: by, what, .. } = read(view).ok()?;
        match what {
            EventKind::RunAnnotated { note, corrects } => Some(AnnotationView { seq, by, at, note, corrects }),
            _ => None,
        }
    };
    Ok(events.iter().filter_map(annotation).collect())
}

/// Reads an event. One of a later release is read without what this program does not know.
///
/// # Errors
/// It is no event.
pub(crate) fn read(view: &EventView) -> serde_json::Result<AuditEvent> {
    parse(view.event.get())
}

/// As [`read`], from the bytes of an event.
///
/// # Errors
/// It is no event.
pub(crate) fn parse(text: &str) -> serde_json::Result<AuditEvent> {
    serde_json::from_str(text).or_else(|_| {
        let mut event = serde_json::from_str(text)?;
        Shapes::current().fit_document("audit-event", &mut event);
        serde_json::from_value(event)
    })
}
