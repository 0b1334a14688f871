//! What the index needs of a plan, and the redacted plan leaves out.

use plangate_base::arn;
use plangate_base::hashing::HashMap;
use plangate_base::parallel;
use plangate_plan::address::{block_of_address, is_managed};
use plangate_plan::document::{HOLE_BRACKETS, PlanDocument, Secrecy};
use plangate_redacted_plan::{Excerpts, RedactedPlan};
use plangate_secrets::RedactionPolicy;

use super::entry::{Entry, is_indexed};
use crate::subject::Resource;

/// People see only displayed addresses and redacted names from it.
#[derive(Debug, Clone, Default)]
pub struct IndexSupplement {
    /// The unchanged resources of the types that the catalog knows for summaries.
    pub(super) unchanged: Vec<Entry>,
    /// The address behind each hole of a prediction.
    pub(super) holes: HashMap<String, String>,
    /// For an address and an unknown attribute, the resource whose id it is predicted to get.
    pub(super) references: HashMap<(String, String), String>,
    pub(super) runs_provisioner: bool,
}

impl IndexSupplement {
    pub fn new(plan: &PlanDocument<'_>, projection: &RedactedPlan, policy: &RedactionPolicy) -> Self {
        let displayed = |address: &str| projection.addresses().displayed(address).to_owned();
        let predictions = plan.predictions();
        let holes: HashMap<_, _> =
            predictions.holes.iter().map(|(name, address)| (name.clone(), displayed(address))).collect();

        let public = predictions.values.iter().filter(|one| one.secrecy == Secrecy::Public);
        let references = public.filter_map(|one| {
            let target = holes.get(identifying_hole(one.value.as_str()?)?)?;
            Some(((displayed(&one.address), one.attribute.clone()), target.clone()))
        });
        let references = references.collect();

        let provisioned: HashMap<_, _> = plan.facts().provisioners.iter().cloned().collect();
        let mut created = plan.planned().rows.iter().filter(|row| row.actions.creates());
        let runs_provisioner =
            !provisioned.is_empty() && created.any(|row| provisioned.contains_key(&block_of_address(&row.address)));
        Self { unchanged: unchanged(plan, projection, policy), holes, references, runs_provisioner }
    }
}

fn unchanged(plan: &PlanDocument<'_>, projection: &RedactedPlan, policy: &RedactionPolicy) -> Vec<Entry> {
    let rows = plan.planned().rows.iter().filter(|row| row.is_unchanged() && is_managed(&row.address));
    let rows: Vec<_> = rows.filter_map(|row| Some((row, plangate_catalog::summary_rule(&row.kind)?.1))).collect();
    if rows.is_empty() || projection.counts() == Default::default() {
        return Vec::new();
    }

    let excerpts = Excerpts::new(plan, policy, projection.secrets_and_outside_values());
    let excerpts = parallel::map(&rows, |(row, rule)| excerpts.row(row, |name| is_indexed(&row.kind, rule, name)));
    let entry = |one: &Resource<'_>| Entry::new(one, projection.addresses().displayed(&one.address));
    excerpts.iter().map(entry).collect()
}

/// The hole at the end of a predicted id, name or ARN, as in `sg-⟨aws_security_group.db.id⟩`. A random suffix identifies nothing.
pub(super) fn identifying_hole(text: &str) -> Option<&str> {
    let [open, close] = HOLE_BRACKETS;
    let (start, hole) = text.strip_suffix(close)?.rsplit_once(open)?;
    let kind = hole.split('.').next().filter(|kind| kind.starts_with("aws_"))?;
    // The ARN of a parameter can end with the id of an instance.
    let own_arn = || plangate_catalog::find(kind)?.results.get("arn");
    let is_own = !start.starts_with("arn:") || own_arn().is_some_and(|arn| arn::service(arn) == arn::service(start));
    (is_own && !start.contains(['*', ' '])).then_some(hole)
}
