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

    fn locks_key(&self, policy: &str) -> Option<bool> {
        Some(IamPolicy::of_attribute(&Value::String(policy.into()))?.locks_key())
    }
}
