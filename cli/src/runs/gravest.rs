//! The gravest finding of each run in a list.
//!
//! A record has only the reason and the place of a finding. What happens there is in the projection, which is read only for runs that
//! wait for a decision. So a long history costs no further request.

use std::collections::BTreeMap;

use plangate_base::ids::RunId;
use plangate_overview::{Explained, gravest_first};
use plangate_projection::ProjectionView;
use plangate_wire::RunView;

use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::output::style::Paint;
use crate::runs::{facts, projection};

/// The most projections that are read for one list.
const MOST_READ: usize = 50;

/// The gravest finding of each run that has one.
#[derive(Debug, Default)]
pub(crate) struct GravestFindings(BTreeMap<RunId, Explained>);

impl GravestFindings {
    /// Those of `runs`. A run keeps the words of its record if its projection cannot be read: a list decides nothing.
    pub(crate) fn read(api: &Api<'_>, runs: &[RunView]) -> Self {
        let recorded = runs.iter().filter_map(|view| Some((view.run.id.clone(), of(view, None)?)));
        let mut all = Self(recorded.collect());
        let worth_reading: Vec<&RunView> =
            runs.iter().filter(|view| view.is_worth_describing(all.get(view))).take(MOST_READ).collect();
        let described = in_parallel(&worth_reading, |view| {
            let projection = projection::fetch(api, view).ok()?;
            let finding = of(view, Some(&projection.view().ok()?))?;
            Some((view.run.id.clone(), finding))
        });
        all.0.extend(described.into_iter().flatten());
        all
    }

    /// That of one run.
    pub(crate) fn get(&self, view: &RunView) -> Option<&Explained> {
        self.0.get(&view.run.id)
    }

    /// Puts the gravest run first. Equally grave ones keep their order.
    pub(crate) fn sort(&self, runs: &mut [RunView]) {
        runs.sort_by_key(|view| gravest_first(self.get(view)));
    }
}

/// The gravest finding of a run.
pub(crate) fn of(view: &RunView, change: Option<&ProjectionView<'_>>) -> Option<Explained> {
    facts::findings(view, change).into_iter().next()
}

/// A finding in a list: `danger: Opens port 22 to the internet (public), in aws_security_group.web (ingress)`.
pub(crate) fn line(finding: &Explained, paint: Paint) -> String {
    let fact = finding.fact();
    paint.weighted(fact.weight, &format!("{}: {}", fact.label, fact.text))
}
