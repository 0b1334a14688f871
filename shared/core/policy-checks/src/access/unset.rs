//! Proves that an unknown attribute of a new resource is unset, so that it gets a harmless default.

use std::cell::OnceCell;
use std::collections::BTreeMap;

use plangate_plan::actions::Actions;
use plangate_plan::address::block_of_address;
use plangate_plan::document::{PlanDocument, Row, RowChange};
use plangate_plan::mask::Mask;
use plangate_plan::value::Value;

/// The attributes that are harmless if they are unset, each with the others that must be unset or off too.
fn listed(resource_type: &str) -> impl Iterator<Item = (&'static str, &'static [String])> + use<> {
    plangate_catalog::find(resource_type).into_iter().flat_map(|entry| {
        let alone = entry.unset.iter().map(|name| (name.as_str(), [].as_slice()));
        alone.chain(entry.unset_with.iter().map(|(name, others)| (name.as_str(), others.as_slice())))
    })
}

/// Whether the catalog lists the attribute, which the provider then computes if it is unset.
pub(super) fn is_listed(resource_type: &str, attribute: &str) -> bool {
    listed(resource_type).any(|(name, _)| name == attribute)
}

/// What the configuration of a plan leaves unset.
pub(super) struct Unset<'m, 'd> {
    document: &'m PlanDocument<'d>,
    is_of_run: bool,
    opens_default_group: OnceCell<bool>,
    arguments: OnceCell<BTreeMap<String, &'d str>>,
}

impl<'m, 'd> Unset<'m, 'd> {
    pub(super) const fn of(document: &'m PlanDocument<'d>, is_of_run: bool) -> Self {
        Self { document, is_of_run, opens_default_group: OnceCell::new(), arguments: OnceCell::new() }
    }

    /// The unknown mask of a row without the attributes that are proven to be harmless. `None` if there is no proof.
    pub(super) fn remaining(&self, row: &Row<'_>, change: &RowChange<'_, 'd>) -> Option<Mask<'d>> {
        let (after, unknown) = (change.after.as_ref()?, change.after_unknown);
        // After any other action, the default would take the place of a value that may have denied something.
        (row.actions == Actions::Create && !unknown.keys().is_empty()).then_some(())?;
        // Engines leave `dynamic` blocks out of the plan document, so a run needs its runner's word on them.
        let dynamic = self.document.dynamic_blocks();
        (dynamic.is_some() || !self.is_of_run).then_some(())?;
        unknown.keys().iter().any(|(name, _)| is_listed(&row.kind, name)).then_some(())?;
        let block = block_of_address(&row.address);
        let expressions = self.arguments.get_or_init(|| self.document.sources().arguments()).get(&block)?;
        let expressions = Value::of_document(expressions)?;
        let is_set = |name: &str| {
            expressions.field(name).is_some_and(|one| one.fields() != [("constant_value".into(), Value::Null)])
                && !self.document.is_proven_null(&row.address, name)
        };
        let name = block.rsplit('.').next()?;
        // Without a VPC, it takes over the group of the default VPC and removes its rules.
        (row.kind != "aws_default_security_group" || is_set("vpc_id")).then_some(())?;
        let is_unset = |argument: &str| {
            !is_set(argument) && !dynamic.is_some_and(|all| all.contains(&format!("{}.{name}.{argument}", row.kind)))
        };
        let is_off = |name: &str| after.get(name).is_zero() && (unknown.field(name).is_clear() || is_unset(name));
        let is_opened = |name: &str| {
            name.ends_with("security_group_ids")
                && *self.opens_default_group.get_or_init(|| opens_default_group(self.document))
        };
        let proven = listed(&row.kind)
            .filter(|(name, others)| is_unset(name) && others.iter().all(|other| is_off(other)) && !is_opened(name));
        let proven = Vec::from_iter(proven.map(|(name, _)| name));
        let rest = unknown.keys().iter().filter(|(key, mask)| *mask != Mask::Whole || !proven.contains(&key.as_ref()));
        let rest: Vec<_> = rest.cloned().collect();
        Some(if rest.is_empty() { Mask::Clear } else { Mask::Keys(rest.into()) })
    }
}

/// Whether the workspace gives a default security group a rule for incoming traffic.
fn opens_default_group(document: &PlanDocument<'_>) -> bool {
    let groups = document.planned().rows.iter().filter(|row| row.kind == "aws_default_security_group");
    groups.filter_map(|row| row.change().after).any(|group| !group.get("ingress").is_empty())
}
