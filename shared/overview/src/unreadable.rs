//! The changes of hidden values. An approver has to know that something changes which nobody can read.

use std::collections::{BTreeSet, HashMap};

use foldhash::fast::RandomState;
use plangate_base::display::inert;
use plangate_guardrails::is_about_access;
use plangate_plan::value::Value;
use plangate_projection::{Attribute, ProjectionView, Shown};

use crate::model::{Overview, Unreadable};
use crate::places::{attribute_place, list_places};

impl Unreadable {
    /// Where it is: `aws_iam_role.deploy (assume_role_policy)`.
    #[must_use]
    pub fn place(&self) -> String {
        match &self.address {
            None => format!("output {}", inert(&self.path)),
            Some(address) => attribute_place(address, &self.path),
        }
    }
}

/// Those of a projection, first those about access.
pub(super) fn of(view: &ProjectionView<'_>) -> Vec<Unreadable> {
    let mut found = Vec::new();
    // Resources of one type repeat their paths.
    let mut about_access = HashMap::<_, _, RandomState>::default();
    let mut add = |address: &str, kind: &str, attributes: &[Attribute<Value<'_>>]| {
        let hidden = attributes.iter().filter(|attribute| hides_change(attribute));
        let paths: BTreeSet<&String> = hidden.map(|attribute| &attribute.path).collect();
        let repeats_tag =
            |path: &str| path.strip_prefix("tags_all").is_some_and(|key| paths.contains(&format!("tags{key}")));
        for path in paths.iter().copied().filter(|path| !repeats_tag(path)) {
            found.push(Unreadable {
                address: Some(address.to_owned()),
                path: path.clone(),
                is_access: *about_access
                    .entry([kind, " ", path].concat())
                    .or_insert_with(|| is_about_access(kind, path)),
            });
        }
    };
    for resource in view.resources.iter().chain(&view.plan.drift) {
        if resource.details.import == Some(Shown::Sensitive) {
            add(
                &resource.address,
                "",
                &[Attribute {
                    path: "id".to_owned(),
                    before: None,
                    after: Some(Shown::Sensitive),
                    outline: None,
                    origin: None,
                }],
            );
        }
        add(&resource.address, &resource.kind, &resource.attributes);
    }
    for invocation in &view.plan.invocations {
        add(&invocation.address, "", &invocation.config);
    }
    for output in view.outputs.iter().filter(|output| !output.actions.is_no_op()) {
        if output.after == Shown::Sensitive || output.before == Some(Shown::Sensitive) {
            found.push(Unreadable { address: None, path: output.name.to_string(), is_access: false });
        }
    }
    // Drift and the plan can have the same attribute.
    found.sort_by(|one, other| order(one).cmp(&order(other)));
    found.dedup();
    found
}

fn order(one: &Unreadable) -> (bool, bool, &Option<String>, &String) {
    (!one.is_access, one.address.is_none(), &one.address, &one.path)
}

fn hides_change(attribute: &Attribute<Value<'_>>) -> bool {
    let is_hidden = attribute.before == Some(Shown::Sensitive) || attribute.after == Some(Shown::Sensitive);
    is_hidden && attribute.outline.as_ref().is_none_or(|outline| outline.hides_change())
}

impl Overview {
    /// `2 changes cannot be read: a.b (c), output d`, if there are any.
    #[must_use]
    pub fn unreadable_changes(&self) -> Option<String> {
        (!self.unreadable.is_empty()).then(|| format!("{}: {}", self.redactions_heading(), places(&self.unreadable)))
    }

    /// The policies and network rules among them, for the first lines.
    #[must_use]
    pub fn unreadable_access(&self) -> Option<String> {
        let about_access = self.unreadable.partition_point(|one| one.is_access);
        let about_access = self.unreadable.get(..about_access).filter(|all| !all.is_empty())?;
        Some(format!("a change of access cannot be read: {}", places(about_access)))
    }
}

fn places(all: &[Unreadable]) -> String {
    list_places(all.iter().map(Unreadable::place))
}
