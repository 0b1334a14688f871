//! Finds the AWS objects that one plan creates, imports or deletes while another one manages them.

use plangate_base::hashing::HashMap;
use plangate_findings::Finding;
use plangate_plan::document::PlanDocument;
use plangate_policy_checks::objects::{Claim, claims, managed_after_apply};
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::{DisplayedAddresses, RedactionPolicy};

/// The objects of one plan whose account, region and name are known. The addresses are redacted.
#[derive(Default)]
pub(crate) struct PlanObjects {
    claimed: Vec<Claim>,
    managed: Vec<Claim>,
}

impl PlanObjects {
    /// The objects are named by the values in `projection`, and have the addresses that are `displayed`.
    pub(crate) fn new(
        plan: &PlanDocument<'_>,
        projection: &RedactedPlan,
        displayed: &DisplayedAddresses,
        policy: &RedactionPolicy,
        account: Option<&str>,
    ) -> Self {
        let redact = |claim: Claim| Claim { address: displayed.displayed(&claim.address).to_owned(), ..claim };
        Self {
            claimed: claims(plan, projection, policy, account).into_iter().map(redact).collect(),
            managed: managed_after_apply(plan, projection, policy, account).into_iter().map(redact).collect(),
        }
    }
}

/// Returns the findings of each named plan.
pub(crate) fn find(plans: &[(&String, &PlanObjects)]) -> Vec<Vec<Finding>> {
    let mut owners = HashMap::<_, Vec<_>>::default();
    for (name, objects) in plans {
        objects.managed.iter().for_each(|one| owners.entry(one.object).or_default().push((name, &one.address)));
    }

    let findings = plans.iter().map(|(name, objects)| {
        let conflicts = objects.claimed.iter().filter_map(|claim| {
            let (other, address) = owners.get(&claim.object)?.iter().find(|(other, _)| *other != name)?;
            Some(claim.finding_with_owner(&format!("{other}: {address}")))
        });
        conflicts.collect()
    });
    findings.collect()
}
