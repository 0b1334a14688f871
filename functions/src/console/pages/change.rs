//! Reads the redacted plan of a run, and summarizes it.

use plangate_api::RunView;
use plangate_base::digest::Digest;
use plangate_base::display::inert;
use plangate_control::Error;
use plangate_control::runs::projections;
use plangate_overview::{Fact, RunSummary, Weight};
use plangate_records::run::wording::State;
use plangate_redacted_plan::RedactedPlanView;

use crate::browser::PROJECTION_LIMIT;
use crate::console::visit::Visit;

/// The projection of a run in its newest format.
pub(super) struct RedactedPlan {
    bytes: Vec<u8>,
    /// The digest of these bytes.
    pub(super) digest: Digest,
}

impl RedactedPlan {
    /// `None` if the run has none, if it was purged, or if it is too large for a page.
    pub(super) async fn read(visit: &Visit<'_>, view: &RunView) -> Result<Option<Self>, Error> {
        let stored = view.run.projection.as_ref().map(|projection| &projection.object);
        let Some(stored) = stored.filter(|stored| stored.bytes <= PROJECTION_LIMIT && !view.is_shown_purged()) else {
            return Ok(None);
        };
        let bytes = projections::read(visit.api.objects, stored, PROJECTION_LIMIT).await?;
        Ok(Some(Self { bytes, digest: stored.digest }))
    }

    pub(super) fn view(&self) -> Result<RedactedPlanView<'_>, Error> {
        RedactedPlanView::parse(&self.bytes).map_err(projections::invalid)
    }
}

/// Summarizes a run, with its confirmation or what holds it back.
pub(super) fn summarize<'a>(view: &'a RunView, plan: Option<&'a RedactedPlanView<'a>>) -> RunSummary<'a> {
    let mut summary = view.summary(plan);
    summary.facts.splice(..0, results(view));
    summary
}

/// Whether its apply was confirmed, or what holds it back.
fn results(view: &RunView) -> Vec<Fact> {
    let mut facts = Vec::new();
    if let Some((state, text)) = view.confirmation_in_words() {
        facts.push(Fact::new("check", text, if state == State::Failed { Weight::Danger } else { Weight::Plain }));
    }
    for freeze in &view.frozen {
        facts.push(Fact::new("frozen", inert(&format!("by {}: {}", freeze.by, freeze.reason)), Weight::Notice));
    }
    let position =
        view.queue.as_ref().and_then(|queue| Some(format!("number {} of {}", queue.position?, queue.length)));
    facts.extend(position.map(|text| Fact::new("queue", text, Weight::Plain)));
    facts
}
