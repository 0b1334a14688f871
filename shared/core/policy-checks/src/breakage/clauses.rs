//! Lets the catalog's clauses read a resource together with the others of its workspace, and with its former self.

use std::cell::RefCell;

use plangate_catalog::terms::ValuePath;
use plangate_plan::clauses::Subject;
use plangate_plan::clauses::values::{values_at, with_holes};
use plangate_plan::value::Value;

use crate::access::IamPolicy;
use crate::workspace::{Object, Side, Workspace};

/// Where terms are read.
#[derive(Clone, Copy)]
pub(crate) struct Scope<'s, 'w, 'm, 'd> {
    pub(crate) workspace: &'w Workspace<'m, 'd>,
    /// The resource, if terms can ask about its configuration.
    pub(crate) object: Option<&'w Object<'m, 'd>>,
    pub(crate) side: Side,
    pub(crate) resource: &'s Value<'m>,
    /// The resource itself, unless its blocks are judged.
    pub(crate) block: &'s Value<'m>,
    /// What `changed` compares with.
    pub(crate) former: Option<&'s Scope<'s, 'w, 'm, 'd>>,
    /// Collects the other resources that terms read.
    pub(crate) visited: &'s RefCell<Vec<&'w Object<'m, 'd>>>,
}

impl<'m> Subject<'m> for Scope<'_, '_, 'm, '_> {
    fn start(&self, path: &ValuePath) -> &Value<'m> {
        if path.is_from_top { self.resource } else { self.block }
    }

    fn follow(&self, kind: &str, id: &Value<'m>, names: &[String]) -> Vec<Value<'m>> {
        let Some(object) = self.workspace.find(kind, id, self.side).managed() else { return vec![Value::Unknown] };
        self.visited.borrow_mut().push(object);
        match names {
            [result] if result == "arn" => vec![with_holes(&self.workspace.expected(object, result, self.side))],
            _ => values_at(self.workspace.values(object, self.side), names),
        }
    }

    fn former(&self) -> Option<&Self> {
        self.former
    }

    fn is_written(&self, attribute: &str) -> Option<bool> {
        let block = self.workspace.configuration_of(self.object?)?;
        let value = self.resource.get(attribute);
        let is_new = self.former.is_some_and(|former| former.resource.get(attribute) != value);
        // A module's variable can be null, so the plan must have the value as a constant.
        let is_constant = || value.text().is_some_and(|text| self.workspace.document.sources().has_constant(text));
        Some(is_new || (block.has_argument(attribute) && !block.ignores(attribute) && is_constant()))
    }

    fn locks_key(&self, policy: &str) -> Option<bool> {
        Some(IamPolicy::of_attribute(&Value::String(policy.into()))?.locks_key())
    }
}
