//! What a reader sees of `plangate review`.

use std::borrow::Cow;

use plangate_base::display::count;

use crate::fact::{Fact, FactKind, Weight};
use crate::grouping::{DiffSection, GroupSummary, sections_of};
use crate::plan_summary::PlanSummary;

/// The summary of all reviewed plans. Its text is safe to print.
#[derive(Debug, Clone)]
pub struct ReviewSummary<'a> {
    /// The plans that could be read.
    pub plans: Vec<PlanSummary<'a>>,
    /// Their findings. The facts begin with the errors. For the diffs, see [`Self::sections`].
    pub group: GroupSummary,
    /// Why the review is incomplete.
    pub errors: Vec<String>,
}

impl<'a> ReviewSummary<'a> {
    /// Every output has this line.
    pub const NOTICE: &'static str = "This review is advice, and approves nothing.";

    /// Groups the plans.
    pub fn new(plans: Vec<PlanSummary<'a>>, errors: Vec<String>) -> Self {
        let mut group = GroupSummary::from_plans(&plans);
        let rows =
            errors.iter().map(|error| Fact::new("error", error, Weight::Danger).with_kind(FactKind::Unreviewable));
        group.facts.splice(0..0, rows);
        Self { plans, group, errors }
    }

    /// The grouped diffs. Those of a single plan are made only now, because most outputs show its overview instead.
    pub fn sections(&self) -> Cow<'_, [DiffSection]> {
        match self.plans.as_slice() {
            [only] => sections_of(only).into(),
            _ => self.group.sections.as_slice().into(),
        }
    }

    /// Adds why the review fails, as its last row.
    pub fn add_failure(&mut self, why: &str) {
        self.add_alerts([Fact::new("FAILED", why, Weight::Danger).with_kind(FactKind::Limitation)]);
    }

    /// Adds rows after those that need attention.
    pub fn add_alerts(&mut self, rows: impl IntoIterator<Item = Fact>) {
        let position =
            self.group.facts.iter().take_while(|fact| fact.needs_attention() || fact.kind == FactKind::Summary).count();
        self.group.facts.splice(position..position, rows);
    }

    /// States the result, such as `1 critical finding in 3 plans. Of 4 resources, …`. It has no text of a plan.
    pub fn verdict(&self) -> String {
        let plans = if self.plans.len() > 1 { format!(" in {} plans", self.plans.len()) } else { String::new() };
        let verdict = self.group.verdict.to_clause(&plans);
        match self.errors.len() {
            _ if self.plans.is_empty() => "no plan could be reviewed".to_owned(),
            0 => verdict,
            errors => format!("incomplete, with {}; {verdict}", count(errors as u64, "error")),
        }
    }
}
