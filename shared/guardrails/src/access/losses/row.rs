//! The resources of a plan, as the search for lost access reads them.

use std::collections::BTreeSet;
use std::rc::Rc;

use plangate_plan::actions::Actions;
use plangate_plan::document::Row as PlanRow;
use plangate_plan::value::Value;
use plangate_projection::{Excerpts, Shown};

use crate::access::losses::ledger::Place;
use crate::policy_documents::{PolicyDocuments, Resource};
use crate::sides::{self, Change};

/// The attributes by which other resources name an object.
pub(super) const NAMES: [&str; 7] = ["arn", "bucket", "function_name", "id", "metadata[0].name", "name", "url"];

/// One resource, with placeholders for its unknown and redacted values.
pub(super) struct Row<'r> {
    pub(super) address: &'r str,
    pub(super) kind: &'r str,
    pub(super) actions: &'r Actions,
    pub(super) before: Rc<Value<'r>>,
    pub(super) after: Rc<Value<'r>>,
    resource: Option<&'r Resource<'r>>,
}

impl<'r> Row<'r> {
    pub(super) fn new(resource: &'r Resource<'r>, documents: &PolicyDocuments<'_, 'r>) -> Self {
        let [before, after] = sides::of_projection_with(resource, |attribute| {
            documents.policy_of(resource, attribute).map(|text| Value::String(text.into()))
        });
        // The object stays as it is, without its address.
        let after = if resource.actions == Actions::Forget { before.clone() } else { after };
        let Resource { address, kind, actions, .. } = resource;
        Self { address, kind, actions, before: before.into(), after: after.into(), resource: Some(resource) }
    }

    /// Most resources of a large plan are unchanged. So this keeps one copy of their values, without the tags, which no comparison reads.
    pub(super) fn from_unchanged<'d: 'r>(row: &'r PlanRow<'d>, excerpts: &Excerpts<'_, 'd>) -> Self {
        let excerpt = excerpts.row(row, |name| !matches!(name, "tags" | "tags_all"));
        let [before, after] = sides::of_projection(&excerpt).map(Rc::new);
        let after = if after == before { Rc::clone(&before) } else { after };
        Self { address: &row.address, kind: &row.kind, actions: &row.actions, before, after, resource: None }
    }

    pub(super) fn from_change(address: &'r str, Change { kind, actions, before, after }: Change<'r>) -> Self {
        Self { address, kind, actions, before: before.clone().into(), after: after.clone().into(), resource: None }
    }

    /// Returns `None` if the plan leaves the resource as it is.
    pub(super) fn place(&self, attribute: Option<&'r str>) -> Option<Place<'r>> {
        let is_changed = !self.actions.is_no_op() && *self.actions != Actions::Forget;
        is_changed.then_some(Place {
            address: self.address,
            attribute: attribute.filter(|_| *self.actions != Actions::Delete),
        })
    }

    /// Whether an update changes the attribute. Otherwise its value may only repeat what other resources have managed so far.
    pub(super) fn updates(&self, attribute: &str) -> bool {
        *self.actions == Actions::Update && self.before.get(attribute) != self.after.get(attribute)
    }

    /// The only resource from which an unknown attribute comes.
    pub(super) fn origin(&self, attribute: &str) -> Option<&'r str> {
        let found = self.resource?.attributes.iter().find(|one| one.path == attribute)?;
        let [only] = found.origin.as_ref()?.referred.all() else { return None };
        Some(&only.address)
    }
}

/// The objects that a plan creates and destroys, each by its type and its names. Access to them, or theirs, is no loss.
#[derive(Default)]
pub(super) struct Objects<'r> {
    created: BTreeSet<(&'r str, &'r str)>,
    destroyed: BTreeSet<(&'r str, &'r str)>,
}

impl<'r> Objects<'r> {
    pub(super) fn new(resources: impl Iterator<Item = &'r Resource<'r>>) -> Self {
        let mut objects = Self::default();
        for resource in resources {
            // The policy of a topic has the topic's ARN.
            let has_own_arn = !resource.kind.ends_with("_policy") || resource.kind == "aws_iam_policy";
            for attribute in resource.attributes.iter().filter(|one| NAMES.contains(&one.path.as_str())) {
                let (side, all) = match &resource.actions {
                    Actions::Create => (&attribute.after, &mut objects.created),
                    actions if actions.destroys() => (&attribute.before, &mut objects.destroyed),
                    _ => continue,
                };
                let Some(Shown::Known(Value::String(name))) = side else { continue };
                all.insert((&resource.kind, name));
                all.extend((attribute.path == "arn" && has_own_arn).then_some(("", name.as_ref())));
            }
        }
        objects
    }

    /// Whether the object of this type and name is new or destroyed.
    pub(super) fn comes_or_goes(&self, kind: &str, name: &str) -> bool {
        self.created.contains(&(kind, name)) || self.is_destroyed(kind, name)
    }

    pub(super) fn is_destroyed(&self, kind: &str, name: &str) -> bool {
        self.destroyed.contains(&(kind, name)) || self.destroyed.contains(&("", name))
    }

    /// Whether an ARN is that of a destroyed object, or of a part of one: `BUCKET/*`, `FUNCTION:live`.
    pub(super) fn has_destroyed_arn(&self, arn: &str) -> bool {
        let ends = arn.match_indices(['/', ':']).map(|(at, _)| at).chain([arn.len()]);
        ends.filter_map(|end| arn.get(..end)).any(|start| self.destroyed.contains(&("", start)))
    }
}
