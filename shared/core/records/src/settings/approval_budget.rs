//! The budget of automatic approvals: how much a workspace may approve without a person in a day.

use plangate_base::schema;
use plangate_base::time::Timestamp;
use plangate_base::types::Counts;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::settings::{SpecError, require};

/// The daily limits on auto-approved runs and on the changes in them. A day starts at midnight UTC.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(extend("minProperties" = 1))]
pub struct ApprovalBudget {
    /// The maximum number of auto-approved runs per day. If omitted, only `changes` is limited.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(range(min = 1))]
    pub runs: Option<u32>,
    /// The maximum number of resources that auto-approved runs can create, update, delete or replace per day. If
    /// omitted, only `runs` is limited.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(range(min = 1))]
    pub changes: Option<u32>,
}

impl ApprovalBudget {
    pub(super) fn validate(&self) -> Result<(), SpecError> {
        const FIELD: &str = "automatic_approval_budget";
        require(FIELD, self.runs.is_some() || self.changes.is_some(), "must have `runs`, `changes` or both")?;
        let positive = self.runs != Some(0) && self.changes != Some(0);
        require(
            FIELD,
            positive,
            "must have limits above 0; to turn auto-approval off, set `automatic_approval` to false",
        )
    }
}

/// How much of a workspace's auto-approval budget was used on one day.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.AutomaticApprovals")]
pub struct SpentBudget {
    /// The day in UTC, such as `2026-11-30`.
    #[schemars(extend("format" = "date"))]
    pub day: String,
    /// The number of auto-approved runs.
    #[schemars(with = "schema::Count")]
    pub runs: u32,
    /// The number of resource changes in those runs.
    #[schemars(with = "schema::Count")]
    pub changes: u64,
}

impl SpentBudget {
    /// The budget that is spent at `now`, if `last` is the last recorded one. A new day begins with nothing.
    pub fn at(now: Timestamp, last: Option<Self>) -> Self {
        let day = now.day();
        // The clocks of two functions can disagree at midnight. The later day counts, so that no day begins twice.
        last.filter(|last| last.day >= day).unwrap_or(Self { day, runs: 0, changes: 0 })
    }

    /// The same after one more run with these changes; `None` if `budget` does not permit it.
    pub fn after(self, counts: &Counts, budget: &ApprovalBudget) -> Option<Self> {
        let Counts { create, update, delete, replace } = *counts;
        let runs = self.runs.saturating_add(1);
        let changes = [create, update, delete, replace].into_iter().fold(self.changes, u64::saturating_add);
        let fits =
            budget.runs.is_none_or(|most| runs <= most) && budget.changes.is_none_or(|most| changes <= u64::from(most));
        fits.then_some(Self { runs, changes, ..self })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(text: &str) -> Timestamp {
        text.parse().unwrap()
    }

    #[test]
    fn a_day_ends_at_midnight_in_utc_and_never_begins_twice() {
        let spent = SpentBudget { day: "2026-11-30".to_owned(), runs: 3, changes: 9 };
        assert_eq!(SpentBudget::at(at("2026-11-30T23:59:59Z"), Some(spent.clone())), spent);
        let next = SpentBudget::at(at("2026-12-01T00:00:00Z"), Some(spent.clone()));
        assert_eq!(next, SpentBudget { day: "2026-12-01".to_owned(), runs: 0, changes: 0 });
        assert_eq!(SpentBudget::at(at("2026-11-29T23:59:59Z"), Some(spent.clone())), spent, "a slow clock");
    }

    #[test]
    fn a_run_fits_only_as_a_whole() {
        let budget = |runs, changes| ApprovalBudget { runs, changes };
        let counts = Counts { create: 1, update: 1, delete: 1, replace: 1 };
        let spent = SpentBudget { day: "2026-11-30".to_owned(), runs: 1, changes: 6 };
        let after = |budget| spent.clone().after(&counts, &budget).map(|spent| (spent.runs, spent.changes));
        assert_eq!(after(budget(Some(2), Some(10))), Some((2, 10)));
        assert_eq!(after(budget(Some(2), Some(9))), None);
        assert_eq!(after(budget(Some(1), None)), None);
        assert_eq!(after(budget(None, Some(10))), Some((2, 10)));
    }
}
