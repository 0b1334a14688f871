//! Tells an unknown value that the configuration leaves to the provider from one that nobody can review.

use std::collections::BTreeSet;

use plangate_findings::{Text, text};
use plangate_plan::address::block_of_address;
use plangate_plan::document::{PlanDocument, Reference};
use plangate_plan::path;
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, RedactedPlan, Shown};

use crate::access::PLACEMENT;
use crate::access::definitions::{Definition, DefinitionKind};
use crate::blocking_rules::BlockingRules;
use crate::object_name::name_resource;
use crate::reference_types::{fits, proven};
use crate::sentence::Sentence;
use crate::subject::Resource;

const CREDENTIAL_ENDS: [&str; 3] = ["password", "secret", "token"];

/// What a plan that no runner has made leaves open about its configuration. Its redacted form shows such values as unset.
#[derive(Debug, Clone, Default)]
pub struct ConfigurationGaps {
    /// The displayed addresses of the new resources whose arguments are missing.
    without_arguments: BTreeSet<String>,
    /// Plan JSON leaves `dynamic` blocks out, and only the files show them.
    lacks_dynamic_blocks: bool,
}

impl ConfigurationGaps {
    /// Finds the gaps of a plan.
    pub fn new(plan: &PlanDocument<'_>, projection: &RedactedPlan) -> Self {
        let mut created = plan.planned().rows.iter().filter(|row| row.actions.creates()).peekable();
        let arguments = created.peek().map(|_| plan.sources().arguments()).unwrap_or_default();
        let missing = created.filter(|row| !arguments.contains_key(&block_of_address(&row.address)));
        Self {
            without_arguments: missing.map(|row| projection.addresses().displayed(&row.address).to_owned()).collect(),
            lacks_dynamic_blocks: plan.dynamic_blocks().is_none(),
        }
    }
}

/// Whether the attribute `name`, or the whole resource, has a part that is redacted, or unknown and not accounted for. Accounted
/// for is what the configuration leaves unset, a workload's place, the identifier of a planned resource of the right type, and what a
/// new rule matches that can only block.
pub fn has_unreviewable_part(resource: &Resource<'_>, name: Option<&str>, gaps: Option<&ConfigurationGaps>) -> bool {
    let blocking = BlockingRules::of(resource);
    let is_accounted_for = |part: &Attribute<Value<'_>>| {
        let leaf = part.path.rsplit('.').next().and_then(|step| step.split('[').next()).unwrap_or_default();
        let is_identifier = |one: &Reference| {
            ["arn", "id", "name"].contains(&one.attribute.as_str()) && fits(&resource.kind, &part.path, one)
        };
        let is_reference = proven(part).is_some_and(|origin| origin.referred.all().iter().all(is_identifier));
        is_unset(resource, part, gaps)
            || blocking.have(&part.path)
            || Definition::from_path(&resource.kind, &part.path).is_none()
                && (is_reference || PLACEMENT.contains(&leaf))
    };

    // Nobody could review a password if it were known, and it says nothing about who has access.
    let is_credential = |part: &Attribute<Value<'_>>| {
        plangate_catalog::secret_arguments(&resource.kind).any(|path| path == part.path)
            && CREDENTIAL_ENDS.iter().any(|end| part.path.ends_with(end))
    };

    parts(resource, name).any(|part| match (&part.before, &part.after) {
        _ if is_credential(part) => false,
        (Some(Shown::Sensitive), _) | (_, Some(Shown::Sensitive)) => true,
        (_, after) => *after == Some(Shown::Unknown) && !is_accounted_for(part),
    })
}

/// Says what follows if the configuration leaves the whole attribute `name` unset, where that is the risk.
pub fn risk_of_default(resource: &Resource<'_>, name: &str, gaps: Option<&ConfigurationGaps>) -> Option<Sentence> {
    parts(resource, Some(name)).find(|part| part.path == name && is_unset(resource, part, gaps))?;
    let is_launched = parts(resource, Some("launch_template")).any(|part| !is_empty(part));
    let has_groups =
        parts(resource, Some("security_groups")).any(|part| !is_empty(part) && !is_unset(resource, part, gaps));

    let risk = match (resource.kind.as_ref(), name) {
        _ if is_launched => return None,
        (kind, "associate_public_ip_address") if kind.contains("_instance") => {
            "{OBJECT} gets a public IP address if its subnet assigns one"
        }
        ("aws_vpc_endpoint", "security_group_ids") if !has_interfaces(resource) => return None,
        (_, "vpc_security_group_ids" | "security_group_ids") if !has_groups => {
            "{OBJECT} joins|join the default security group of its|their VPC"
        }
        ("aws_vpc_endpoint", "policy") => "{OBJECT} lets|let every caller in its|their VPC use the whole service",
        _ => return None,
    };
    let object = Text::from(name_resource(resource));
    let effect = Text::from_template(risk, &[("OBJECT", &object)]);
    Some(Sentence::new(
        "unset",
        &[&object, &name],
        text!("{effect}~: {name} is not set", effect, name = Text::name(name)),
    ))
}

/// A gateway endpoint, which is the default, is only a target of routes.
fn has_interfaces(endpoint: &Resource<'_>) -> bool {
    let is_gateway = |part: &Attribute<Value<'_>>| matches!(&part.after, Some(Shown::Known(kind)) if kind.text().is_none_or(|kind| kind.starts_with("Gateway")));
    !parts(endpoint, Some("vpc_endpoint_type")).all(is_gateway)
}

/// Whether the configuration leaves a whole attribute to the provider.
pub fn is_left_unset(resource: &Resource<'_>, name: &str, gaps: Option<&ConfigurationGaps>) -> bool {
    parts(resource, Some(name)).any(|part| part.path == name && is_unset(resource, part, gaps))
}

fn parts<'r, 'a>(resource: &'r Resource<'a>, name: Option<&'r str>) -> impl Iterator<Item = &'r Attribute<Value<'a>>> {
    let is_part = move |path: &str| name.is_none_or(|name| path.is_empty() || path::is_in(path, name));
    resource.attributes.iter().filter(move |attribute| is_part(&attribute.path))
}

fn is_empty(attribute: &Attribute<Value<'_>>) -> bool {
    matches!(&attribute.after, Some(Shown::Known(value)) if value.is_empty())
}

/// Only in a new object does a missing origin mean that the configuration has no expression.
fn is_unset(resource: &Resource<'_>, part: &Attribute<Value<'_>>, gaps: Option<&ConfigurationGaps>) -> bool {
    let may_be_block =
        || Definition::from_path(&resource.kind, &part.path).is_some_and(|one| one.kind != DefinitionKind::Policy);
    let is_in_gap = |gaps: &ConfigurationGaps| {
        gaps.without_arguments.contains(resource.address.as_ref()) || gaps.lacks_dynamic_blocks && may_be_block()
    };
    resource.actions.creates()
        && part.after == Some(Shown::Unknown)
        && part.origin.is_none()
        && !gaps.is_some_and(is_in_gap)
}
