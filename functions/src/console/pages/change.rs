//! The change of a run, as the page of a link draws it.

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_base::digest::Digest;
use plangate_base::display::inert;
use plangate_control::Error;
use plangate_control::runs::projections;
use plangate_overview::{Fact, RunSummary, Weight};
use plangate_page::parts::{self, Markup};
use plangate_projection::ProjectionView;
use plangate_records::config::grant::Action;
use plangate_records::run::engine_log::failed_phase;
use plangate_records::run::wording::State;
use plangate_wire::RunView;

use super::words::title;
use crate::api::reading::readable;
use crate::browser::PROJECTION_LIMIT;
use crate::console::visit::Visit;

/// The projection of a run in its newest format.
pub(super) struct Projection {
    bytes: Vec<u8>,
    /// The digest of these bytes.
    pub(super) digest: Digest,
}

impl Projection {
    /// `None` if the run has none, or if it is too large for a page.
    pub(super) async fn read(visit: &Visit<'_>, view: &RunView) -> Result<Option<Self>, Error> {
        if view.projection_bytes().is_none_or(|bytes| bytes > PROJECTION_LIMIT) {
            return Ok(None);
        }
        // A view has only the place of format 1.
        let run = readable(visit.api, visit.caller, view.run.id.as_str(), Action::Read).await?;
        let Some(stored) = run.projection.map(|projection| projection.object) else { return Ok(None) };
        let bytes = projections::read(visit.api.objects, &stored, PROJECTION_LIMIT).await?;
        Ok(Some(Self { bytes, digest: stored.digest }))
    }

    pub(super) fn view(&self) -> Result<ProjectionView<'_>, Error> {
        ProjectionView::parse(&self.bytes).map_err(projections::invalid)
    }
}

/// What a person needs for a decision, before the single changes.
#[derive(Template)]
#[template(path = "summary.html")]
pub(super) struct Summary {
    tally: Option<String>,
    notes: Vec<String>,
    facts: Markup,
}

impl HtmlSafe for Summary {}

/// The single changes.
pub(super) struct Details {
    pub(super) change: Markup,
    pub(super) settings: Markup,
    /// The projection that they come from.
    pub(super) digest: Digest,
}

/// Summarizes a run, with how it has ended or what holds it back.
pub(super) fn summarize<'a>(view: &'a RunView, plan: Option<&'a ProjectionView<'a>>) -> RunSummary<'a> {
    let mut summary = view.summary(plan);
    summary.facts.splice(..0, results(view));
    summary
}

/// Draws a run. Only a run with a projection has details.
pub(super) fn draw(view: &RunView, projection: Option<&Projection>) -> Result<(Summary, Option<Details>), Error> {
    let run = &view.run;
    let change = projection.map(Projection::view).transpose()?;
    let mut summary = summarize(view, change.as_ref());
    let heading = title(run);
    summary.facts.retain(|fact| fact.text != heading || fact.needs_attention());

    let tally = Some(summary.tally()).filter(|tally| !tally.is_empty());
    let facts = parts::facts(&summary.facts);
    let (Some(projection), Some(overview)) = (projection, summary.overview) else {
        let too_large = format!("This change is too large for a page. The command plangate show {} has it.", run.id);
        let notes = Vec::from_iter(run.projection.is_some().then_some(too_large));
        return Ok((Summary { tally, notes, facts }, None));
    };

    let details = Details {
        change: parts::change(&overview),
        settings: parts::settings(&summary.findings),
        digest: projection.digest,
    };
    Ok((Summary { tally, notes: overview.notes, facts }, Some(details)))
}

/// How the run has ended, or what holds it back.
fn results(view: &RunView) -> Vec<Fact> {
    let mut facts = Vec::new();
    if let Some(failure) = &view.run.failure {
        facts.push(Fact::new(
            "failure",
            format!("{}: {}", failure.reason.code(), inert(&failure.detail)),
            Weight::Danger,
        ));
        facts.push(Fact::new("next", failure.reason.next_step(), Weight::Plain));
    }
    if let Some(phase) = failed_phase(&view.run) {
        facts.push(Fact::new("log", format!("plangate log {} {phase}", view.run.id), Weight::Plain));
    }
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
