//! The gravest finding of each run in a list.
//!
//! The API adds it from the stored judgement. An older run has none, so its redacted plan is read if the run awaits approval, or may
//! have a critical or high finding.

use std::collections::BTreeMap;

use plangate_api::RunView;
use plangate_base::ids::RunId;
use plangate_overview::TopFinding;
use plangate_terminal::style::Paint;

use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::runs::projection;

/// The most projections that are read for one list.
const MOST_READ: usize = 50;

/// The gravest finding of each run that has one.
#[derive(Debug, Default)]
pub(crate) struct GravestFindings(BTreeMap<RunId, TopFinding>);

impl GravestFindings {
    /// Those of `runs`. A run keeps the words of its record if its projection cannot be read: a list decides nothing.
    pub(crate) fn read(api: &Api<'_>, runs: &[RunView]) -> Self {
        let recorded = runs.iter().filter_map(|view| Some((view.run.id.clone(), view.top_finding(None)?)));
        let mut all = Self(recorded.collect());
        let worth_reading: Vec<&RunView> =
            runs.iter().filter(|view| view.is_worth_describing(all.get(view))).take(MOST_READ).collect();
        let described = in_parallel(&worth_reading, |view| {
            let projection = projection::fetch(api, view).ok()?;
            let finding = view.top_finding(Some(&projection.view().ok()?))?;
            Some((view.run.id.clone(), finding))
        });
        all.0.extend(described.into_iter().flatten());
        all
    }

    /// That of one run.
    pub(crate) fn get(&self, view: &RunView) -> Option<&TopFinding> {
        self.0.get(&view.run.id)
    }

    /// Puts the gravest run first. Equally grave ones keep their order.
    pub(crate) fn sort(&self, runs: &mut [RunView]) {
        runs.sort_by_key(|view| TopFinding::rank(self.get(view)));
    }
}

/// A finding in a list: `CRITICAL: Port 22 opens to the internet, in aws_security_group.web`.
pub(crate) fn line(finding: &TopFinding, paint: Paint) -> String {
    let fact = finding.to_fact();
    paint.weighted(fact.weight, &format!("{}: {}", fact.label, fact.text))
}
