//! Matches findings against a selector.

use std::collections::BTreeMap;

use plangate_findings::{Detail, Finding, FindingCode, FindingRecord, Grade};
use plangate_plan::address::type_of_address;
use plangate_plan::document::PlanDocument;
use plangate_policy::{Policy, Selector};

use crate::rating::{Effect, Rating};

/// A finding, as a selector sees it.
pub(super) struct Found<'f> {
    pub(super) reason: FindingCode,
    pub(super) address: Option<&'f str>,
    detail: Option<Detail>,
    /// The addresses before a move, of every object at the address. A move must not avoid an entry.
    previous: Vec<&'f str>,
    /// The grades that it may have.
    grades: &'f [Grade],
    effect: Option<&'f Effect>,
    pub(super) is_over_budget: bool,
}

impl<'f> Found<'f> {
    /// The findings have the addresses of `document`. One without a rating at its position may have every grade.
    pub(super) fn all(
        document: Option<&'f PlanDocument<'_>>,
        findings: &'f [Finding],
        ratings: &'f [Rating],
    ) -> Vec<Self> {
        let rows = document.map_or(&[][..], |document| &document.planned().rows);
        let mut moved = BTreeMap::<&str, Vec<&str>>::new();
        for row in rows {
            if let Some(previous) = row.details.as_deref().and_then(|details| details.previous.as_deref()) {
                moved.entry(&row.address).or_default().push(previous);
            }
        }

        let found = findings.iter().enumerate().map(|(index, finding)| {
            let rating = ratings.get(index);
            let Finding { reason, detail, .. } = finding.clone().without_stand_in();
            let effect = rating
                .and_then(|one| one.effect.as_ref())
                .filter(|one| finding.reason != FindingCode::AccessNotUnderstood || one.is_of_references);
            let address = finding.address.as_deref();
            Self {
                reason,
                address,
                detail,
                previous: address.and_then(|address| moved.get(address).cloned()).unwrap_or_default(),
                grades: effect.map_or(Grade::ALL, |one| &one.possible),
                effect,
                is_over_budget: rating.is_some_and(|one| one.is_over_budget),
            }
        });
        found.collect()
    }

    pub(super) fn from_record(finding: &'f FindingRecord) -> Self {
        let real = finding.to_real_finding();
        Self {
            reason: real.as_ref().map_or(FindingCode::GuardrailError, |real| real.reason),
            address: finding.address.as_deref(),
            detail: real.and_then(|real| real.detail),
            previous: Vec::new(),
            // A record has no grades, and all wider access counts as this one.
            grades: &[Grade::FurtherActions],
            effect: None,
            is_over_budget: false,
        }
    }
}

impl Found<'_> {
    /// Whether the finding is selected, or may hide one that is.
    pub(super) fn may_match(&self, selector: Selector<'_>, policy: &Policy) -> bool {
        // Each plan has this finding until the stored policy is corrected, so a match would block all runs.
        if matches!(self.detail, Some(Detail::UnusableRule(_))) {
            return false;
        }

        let has_grade = selector.grades.is_empty() || selector.grades.iter().any(|grade| self.grades.contains(grade));
        let has_rule =
            selector.rules.is_empty() || matches!(&self.detail, Some(Detail::Rule(id)) if selector.rules.contains(id));
        if self.counts_as_widened(selector) && !has_grade || self.reason == FindingCode::CustomRuleDenied && !has_rule {
            return false;
        }

        let hides = |reason: FindingCode| {
            if self.is_about_budget() { needs_steps(reason) } else { may_hide(self.reason, reason, policy) }
        };
        let hides_another = || selector.selected_reasons().any(|reason| reason != self.reason && hides(reason));
        if selector.is_about_resources() {
            if self.address.and_then(type_of_address).is_none() {
                return hides_another();
            }
            if !self.address.iter().chain(&self.previous).any(|address| selector.covers(address)) {
                return false;
            }
        }
        selector.has_reason(self.reason) || hides_another()
    }

    /// For a finding that [may match](Self::may_match): whether the visible part of the plan settles it.
    pub(super) fn is_definite(&self, selector: Selector<'_>) -> bool {
        if self.detail == Some(Detail::UnknownName) {
            return false;
        }

        let certain = self.effect.filter(|effect| effect.is_certain);
        if self.counts_as_widened(selector) {
            let widening = certain.filter(|one| self.reason == FindingCode::AccessWidened || one.has_grades);
            return widening.is_some_and(|one| {
                selector.grades.is_empty() || selector.grades.iter().any(|grade| one.shown.contains(grade))
            });
        }
        selector.has_reason(self.reason) && (!self.reason.is_harm() || certain.is_some() || self.has_users())
    }

    /// Whether the finding says that comparisons have run out of steps. All other checks have their results.
    pub(super) fn is_about_budget(&self) -> bool {
        self.detail == Some(Detail::OverBudget)
    }

    /// Whether the finding names the users of an object, and so needs no description.
    pub(super) fn has_users(&self) -> bool {
        self.detail.as_ref().is_some_and(|detail| detail.is_about_users())
    }

    fn counts_as_widened(&self, selector: Selector<'_>) -> bool {
        self.reason == FindingCode::AccessWidened
            || self.reason == FindingCode::AccessNotUnderstood && !selector.has_reason(self.reason)
    }
}

/// Whether a finding with this reason can come from a comparison that has a budget.
const fn needs_steps(reason: FindingCode) -> bool {
    reason.is_described() || matches!(reason, FindingCode::NextPlanFails)
}

/// Whether the guardrails may have missed a finding with the reason `missed`, because there is one with the reason `found` (`R32`).
fn may_hide(found: FindingCode, missed: FindingCode, policy: &Policy) -> bool {
    match found {
        FindingCode::GuardrailError | FindingCode::UnknownAction => true,
        FindingCode::AccessNotUnderstood => missed == FindingCode::AccessWidened,
        // The plan does not show what is overwritten, such as a denial in a bucket's policy.
        FindingCode::SameObject => missed == FindingCode::AccessWidened || missed.is_harm(),
        // The resources that are left out are not compared, and one of them may have the same object.
        FindingCode::PartialPlan => {
            missed == FindingCode::SameObject || may_hide(FindingCode::SameObject, missed, policy)
        }
        FindingCode::CostUnknown => missed == FindingCode::CostExceeded,
        FindingCode::CustomRuleError => missed == FindingCode::CustomRuleDenied,
        // The custom rules do not get such a projection.
        FindingCode::ProjectionOverBudget => missed == FindingCode::CustomRuleDenied && policy.own_rules.is_some(),
        _ => false,
    }
}
