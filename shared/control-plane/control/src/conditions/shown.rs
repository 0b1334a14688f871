//! The violations, stops and pause behind the findings of a run. Later decisions read these, and never the text of a finding.

use plangate_base::ids::RunId;
use plangate_findings::{Finding, FindingCode};
use plangate_records::run::Run;
use serde::{Deserialize, Serialize};

use super::facts::current_violations;
use super::rule::Violation;
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::{Item, Store, Write};
use crate::table::keys::shown_reasons_key;
use crate::table::rows;
use crate::workspaces::pauses::WorkspacePause;
use crate::workspaces::stops::{Compared, ComparedRejections, ComparedStop, Stop, Stops};
use crate::workspaces::{pauses, stops};

/// Some fields are attributes of the item.
const PAUSE_ATTRIBUTE: &str = "pause";
const REJECTIONS_ATTRIBUTE: &str = "rejections";

/// What the approvers of a run are shown besides its plan.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ShownReasons {
    violations: Vec<Violation>,
    pub(crate) stops: Vec<ComparedStop>,
    #[serde(skip)]
    rejections: ComparedRejections,
    /// The number of the latest cause of the workspace's pause.
    #[serde(skip)]
    pub(crate) pause: u64,
    #[serde(skip)]
    version: u64,
}

impl ShownReasons {
    pub(crate) async fn load(store: &dyn Store, run: &RunId) -> Result<Self, Error> {
        let Some(item) = store.get(&shown_reasons_key(run)).await? else { return Ok(Self::default()) };
        let pause = item.attributes.get(PAUSE_ATTRIBUTE).and_then(|number| number.parse().ok()).unwrap_or_default();
        let rejections = rows::read_attribute(&item, REJECTIONS_ATTRIBUTE)?;
        Ok(Self { pause, rejections, version: item.version, ..rows::read(&item)? })
    }

    /// The write for the transaction that records the findings. Most runs need none.
    pub(crate) fn put(&self, run: &RunId) -> Result<Option<Write>, Error> {
        if *self == Self::default() {
            return Ok(None);
        }
        let mut item = Item::new(shown_reasons_key(run), rows::write("the reasons of findings", self)?);
        item.attributes.extend((self.pause > 0).then(|| (PAUSE_ATTRIBUTE.to_owned(), self.pause.to_string())));
        rows::write_attribute(&mut item, REJECTIONS_ATTRIBUTE, &self.rejections)?;
        Ok(Some(Write::Put(Item { version: self.version, ..item })))
    }

    /// As [`Self::put`], for a run that was evaluated before, and has `stored`.
    pub(crate) fn put_in_place_of(self, stored: &Self, run: &RunId) -> Result<Option<Write>, Error> {
        Self { version: stored.version, ..self }.put(run)
    }

    /// Returns the present violations that are not shown.
    pub(crate) async fn unshown(&self, context: &StepContext<'_>, run: &Run) -> Result<Vec<Violation>, Error> {
        let mut violations = current_violations(context, run).await?;
        violations.retain(|new| !self.violations.iter().any(|shown| shown.covers(new)));
        Ok(violations)
    }

    /// Adds the violations, stops and causes of a pause that are new, and returns their findings.
    pub(crate) async fn update(
        &mut self,
        context: &StepContext<'_>,
        run: &Run,
        stops: &Stops,
        pause: &WorkspacePause,
    ) -> Result<Vec<Finding>, Error> {
        let mut compared = self.compared();
        let mut findings = stops::compare(context, stops, run, &mut compared).await?;
        Compared { stops: self.stops, rejections: self.rejections } = compared;

        let violations = self.unshown(context, run).await?;
        findings.extend(violations.iter().map(|violation| violation.to_finding()));
        self.violations.extend(violations);
        findings.extend(pauses::finding_of_new_cause(context, pause, run, &mut self.pause).await?);
        Ok(findings)
    }

    pub(crate) fn compared(&self) -> Compared {
        Compared { stops: self.stops.clone(), rejections: self.rejections.clone() }
    }

    /// An upstream workspace that has rolled the run's change back.
    pub(crate) fn rolled_back_in(&self) -> Option<&str> {
        self.violations.iter().find_map(Violation::rolled_back_in)
    }
}

/// Who has rejected a change that `run` may bring back whole, if that rejection has no stop.
pub async fn repeated_rejection(store: &dyn Store, run: &Run) -> Result<Option<String>, Error> {
    // Most plans need no request.
    if !run.findings().iter().any(|one| one.reason == FindingCode::StoppedChange.code()) {
        return Ok(None);
    }
    let stops = Stops::load(store, &run.workspace).await?;
    let compared = ShownReasons::load(store, &run.id).await?.rejections;
    Ok(stops.repeated_rejection(&compared).map(str::to_owned))
}

/// Ends those of `candidates` that the approvers of `run` were shown. The caller knows that the run, which no pull request proposed,
/// has applied the newest configuration of the branch.
pub async fn end_shown_stops(context: &StepContext<'_>, run: &Run, candidates: &[&Stop]) -> Result<(), Error> {
    stops::end_overruled(context, run, &ShownReasons::load(context.store, &run.id).await?.stops, candidates).await
}

/// Ends the pause if the approvers of such a run were shown its latest cause.
pub async fn end_shown_pause(context: &StepContext<'_>, run: &Run) -> Result<(), Error> {
    pauses::resume_by_cli_run(context, run, ShownReasons::load(context.store, &run.id).await?.pause).await
}
