//! The resources of a plan, as the search for lost access reads them.

use std::rc::Rc;

use plangate_plan::actions::Actions;
use plangate_plan::value::Value;

use crate::index::WorkspaceIndex;
use crate::sides::{self, Change};
use crate::subject::Resource;
use crate::workspace::{Object, Workspace};

/// A changed resource, or one of its attributes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Place<'r> {
    pub(super) address: &'r str,
    pub(super) attribute: Option<&'r str>,
}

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
    pub(super) fn new(resource: &'r Resource<'r>, index: &WorkspaceIndex<'_, 'r>) -> Self {
        let [before, after] = sides::of_projection_with(resource, |attribute| {
            index.policy_of(resource, attribute).map(|text| Value::String(text.into()))
        });
        // The object stays as it is, without its address.
        let after = if resource.actions == Actions::Forget { before.clone() } else { after };
        let Resource { address, kind, actions, .. } = resource;
        Self { address, kind, actions, before: before.into(), after: after.into(), resource: Some(resource) }
    }

    pub(super) fn from_unchanged<'m: 'r, 'd>(object: &Object<'m, 'd>, workspace: &Workspace<'m, 'd>) -> Self {
        let [before, after] = workspace.sides(object).clone();
        let row = object.row;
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
            attribute: if *self.actions == Actions::Delete { None } else { attribute },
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
