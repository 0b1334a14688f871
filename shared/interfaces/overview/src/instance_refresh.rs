//! Updates of an Auto Scaling group that replace its instances. The plan shows only an update in place.

use std::collections::BTreeSet;

use plangate_base::display::inert;
use plangate_plan::actions::Actions;
use plangate_plan::path::top;
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, ResourceChange, Shown};

use crate::compare::joined;
use crate::members::few;
use crate::model::{InstanceRefresh, Overview};

const BLOCK: &str = "instance_refresh";
/// The attributes that start a refresh without being named in `triggers`.
const ALWAYS: [&str; 3] = ["launch_configuration", "launch_template", "mixed_instances_policy"];

/// The refresh that the change of a resource starts.
pub(super) fn of(resource: &ResourceChange<'_, Value<'_>>) -> Option<InstanceRefresh> {
    if resource.kind != "aws_autoscaling_group" || resource.actions != Actions::Update {
        return None;
    }
    let (parts, others): (Vec<_>, Vec<_>) =
        resource.attributes.iter().cloned().partition(|one| top(&one.path) == BLOCK);
    let (_, after) = joined(&parts)?;
    let block = after.get(BLOCK);
    if block.is_empty() {
        return None;
    }
    // A block that is hidden as a whole has no field `triggers`.
    let triggers = block.element(0).and_then(|block| block.field("triggers")).unwrap_or(block);
    let is_trigger = |name: &&str| ALWAYS.contains(name) || triggers.texts().any(|trigger| trigger == *name);
    let changed: BTreeSet<&str> = others.iter().filter(|one| changes(one)).map(|one| top(&one.path)).collect();
    let mut causes: Vec<String> = changed.iter().copied().filter(is_trigger).map(inert).collect();
    let is_certain = !causes.is_empty();
    if !is_certain && triggers.has_unseen() {
        causes = changed.into_iter().map(inert).collect();
    }
    if causes.is_empty() {
        return None;
    }
    Some(InstanceRefresh { address: inert(&resource.address), causes, is_certain })
}

fn changes(attribute: &Attribute<Value<'_>>) -> bool {
    let is_empty = |side: &Option<Shown<Value<'_>>>| match side {
        None => true,
        Some(Shown::Known(value)) => value.is_empty(),
        Some(Shown::Unknown | Shown::Sensitive) => false,
    };
    let stays_empty = is_empty(&attribute.before) && is_empty(&attribute.after);
    !attribute.stays() && !stays_empty
}

impl Overview {
    /// The note for a first screen, if the apply starts replacing instances.
    pub fn instance_refresh(&self) -> Option<String> {
        if self.refreshes.is_empty() {
            return None;
        }
        let verb = if self.refreshes.iter().any(|one| one.is_certain) { "starts" } else { "may start" };
        let addresses: Vec<String> = self.refreshes.iter().map(|one| one.address.clone()).collect();
        let causes: BTreeSet<String> = self.refreshes.iter().flat_map(|one| one.causes.iter().cloned()).collect();
        let causes = few(&Vec::from_iter(causes));
        Some(format!("The apply {verb} replacing the instances of {}, because of {causes}", few(&addresses)))
    }
}
