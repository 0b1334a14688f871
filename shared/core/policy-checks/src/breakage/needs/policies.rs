//! Asks all policies of a role, or of an object that callers use, about a request.

use plangate_plan::clauses::values::visible;
use plangate_plan::value::Value;

use crate::access::{IamPolicy, Request, Ruling, StepBudget};
use crate::workspace::{HeldPolicy, Object};

/// The policies of one holder.
#[derive(Default)]
pub(super) struct Grants<'w, 'm, 'd> {
    /// Each with the resources that bring it.
    policies: Vec<(IamPolicy, Vec<&'w Object<'m, 'd>>)>,
    /// Whether there is another one, which may allow anything.
    has_unreadable: bool,
}

impl<'w, 'm, 'd> Grants<'w, 'm, 'd> {
    pub(super) fn new(policies: Vec<HeldPolicy<'w, 'm, 'd>>) -> Self {
        let mut grants = Self::default();
        for HeldPolicy { text, sources } in policies {
            match visible(&text).and_then(|text| IamPolicy::of_attribute(&Value::String(text.into()))) {
                Some(policy) => grants.policies.push((policy, sources)),
                None => grants.has_unreadable = true,
            }
        }
        grants
    }

    /// `None` if only a policy that cannot be read could allow it, or if the steps have run out. The resources that allow it
    /// are added to `granted_by`.
    pub(super) fn rule_on(
        &self,
        request: Request<'_>,
        budget: &StepBudget,
        granted_by: &mut Vec<&'w Object<'m, 'd>>,
    ) -> Option<Ruling> {
        let mut result = Ruling::Silent;
        for (policy, sources) in &self.policies {
            let ruling = policy.rule_on(request, budget);
            if ruling != Ruling::Silent {
                granted_by.extend(sources);
            }
            result = result.max(ruling);
        }
        let is_open = budget.is_spent() || (result == Ruling::Silent && self.has_unreadable);
        if is_open { None } else { Some(result) }
    }

    /// Whether the plan changes a resource that brings one of them.
    pub(super) fn may_change(&self) -> bool {
        self.policies.iter().flat_map(|(_, sources)| sources).any(|source| source.may_break())
    }
}
