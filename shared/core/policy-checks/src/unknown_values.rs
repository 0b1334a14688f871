//! Finds what a plan leaves open until apply.
//!
//! Two plans can differ in these values and still have the same redacted plan. So no comparison covers them, and a
//! policy, network rule or container definition among them cannot be reviewed. Only the redacted plan is read, so this
//! works for stored runs and cannot reveal a secret.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::address::is_managed;
use plangate_plan::document::Reference;
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, Proof, RedactedPlanView, Shown};

use crate::access::definitions::Definition;
pub use crate::access::definitions::DefinitionKind;
use crate::blocking_rules::BlockingRules;
use crate::index::WorkspaceIndex;
use crate::policy_preview::identifier_placeholders;
use crate::reference_types::{fits, proven};
use crate::subject::Resource;

/// An attribute of a resource. Both texts come from the plan, and must be escaped for display.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AttributeLocation {
    /// The address of the resource.
    pub address: String,
    /// The path of the attribute. Empty for the whole resource.
    pub path: String,
}

/// A policy, network rule or container definition that is unknown until apply and cannot be rendered.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnreviewableValue {
    /// Where it is.
    pub location: AttributeLocation,
    /// What it is.
    pub kind: DefinitionKind,
    /// Changed resources that it probably waits for. A hint: the redacted plan has no dependency graph.
    pub dependencies: BTreeSet<String>,
    /// Whether the configuration files were not read, and might allow rendering it.
    pub needs_configuration: bool,
}

/// The unknown values of a plan, except rendered policies, references to an ARN or id, and what a provider computes
/// for a new resource.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct UnknownValues {
    /// The values that cannot be reviewed.
    pub unreviewable: Vec<UnreviewableValue>,
    /// All others, which only limit comparisons.
    pub others: Vec<AttributeLocation>,
}

impl UnknownValues {
    /// Collects them in the order of the plan.
    pub fn from_plan(plan: &RedactedPlanView<'_>) -> Self {
        let index = WorkspaceIndex::new(plan);
        let changes = LazyCell::new(|| ChangedResources::new(&index));
        let mut values = Self::default();

        for resource in plan.resources.iter().filter(|resource| !resource.actions.only_reads()) {
            let blocking = BlockingRules::of(resource);
            for attribute in resource.attributes.iter().filter(|attribute| attribute.after == Some(Shown::Unknown)) {
                let definition = Definition::from_path(&resource.kind, &attribute.path);
                let is_accounted_for = if attribute.origin.is_some() {
                    identifier_placeholders(attribute).is_some()
                        || definition.is_none() && is_id_reference(&resource.kind, attribute)
                        || index.can_render(attribute)
                } else {
                    // Only in a new resource does a missing origin mean that the configuration leaves the value unset.
                    resource.actions.creates() && definition.as_ref().is_none_or(|found| found.may_be_computed)
                };
                if is_accounted_for {
                    continue;
                }

                let location =
                    AttributeLocation { address: resource.address.to_string(), path: attribute.path.clone() };
                match definition {
                    Some(Definition { kind, .. }) if !blocking.have(&attribute.path) => {
                        values.unreviewable.push(UnreviewableValue {
                            location,
                            kind,
                            dependencies: changes.dependencies(resource, attribute),
                            needs_configuration: kind == DefinitionKind::Policy
                                && attribute.origin.as_ref().is_some_and(|origin| origin.proof == Proof::NotSought),
                        })
                    }
                    _ => values.others.push(location),
                }
            }
        }
        values
    }
}

/// An index of the resources that a plan changes or reads.
struct ChangedResources<'v, 'a> {
    index: &'v WorkspaceIndex<'v, 'a>,
    addresses_by_arn: BTreeMap<&'v str, &'v str>,
}

impl<'v, 'a> ChangedResources<'v, 'a> {
    fn new(index: &'v WorkspaceIndex<'v, 'a>) -> Self {
        let arns = index.plan.resources.iter().filter_map(|resource| {
            let arn = resource.attributes.iter().find(|attribute| attribute.path == "arn")?;
            Some((known_text(arn.after.as_ref())?, resource.address.as_ref()))
        });
        Self { index, addresses_by_arn: arns.collect() }
    }

    /// The resources that a value references, directly or through a data source, or that its current policy names.
    fn dependencies(&self, resource: &Resource<'_>, attribute: &Attribute<Value<'_>>) -> BTreeSet<String> {
        let data_sources = referenced_addresses(attribute).filter(|address| !is_managed(address));
        let arguments = data_sources.filter_map(|address| self.index.in_use(address)).flat_map(|read| &read.attributes);

        let policy = known_text(attribute.before.as_ref()).unwrap_or_default();
        let named = policy.split('"').filter_map(|text| self.addresses_by_arn.get(text.trim_end_matches("/*")));

        referenced_addresses(attribute)
            .chain(arguments.flat_map(referenced_addresses))
            .chain(named.copied())
            .filter(|address| is_managed(address) && self.index.in_use(address).is_some())
            .filter(|address| *address != resource.address)
            .map(str::to_owned)
            .collect()
    }
}

fn is_id_reference(kind: &str, attribute: &Attribute<Value<'_>>) -> bool {
    let is_id = |reference: &Reference| reference.attribute == "id" && fits(kind, &attribute.path, reference);
    proven(attribute).is_some_and(|origin| origin.referred.all().iter().all(is_id))
}

fn referenced_addresses<V>(attribute: &Attribute<V>) -> impl Iterator<Item = &str> {
    attribute.origin.iter().flat_map(|origin| origin.referred.all()).map(|reference| reference.address.as_str())
}

fn known_text<'v>(side: Option<&'v Shown<Value<'_>>>) -> Option<&'v str> {
    if let Shown::Known(value) = side? { value.text() } else { None }
}
