//! What names stand for in a `provider` block: the variables of the root, local values, and `terraform`. All others are unknown.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use serde_json::Value as Json;

use crate::evaluator::functions::Concatenation;
use crate::evaluator::scope::{Bounds, Context, Reference, Resolved, Scope};
use crate::evaluator::value::Value;
use crate::hcl::syntax::{Body, Expression};

/// The local values and the types of the variables of a module.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Declarations {
    locals: BTreeMap<String, Expression>,
    types: BTreeMap<String, Expression>,
}

impl Declarations {
    pub(crate) fn of(body: &Body) -> Self {
        let mut found = Self::default();
        let locals = body.blocks_of("locals").flat_map(|block| &block.body.attributes);
        found.locals.extend(locals.map(|local| (local.key.clone(), local.value.clone())));
        for variable in body.blocks_of("variable") {
            if let (Some(name), Some(kind)) = (variable.label(), variable.body.value("type")) {
                found.types.insert(name.to_owned(), kind.clone());
            }
        }
        found
    }

    /// Takes over a later file.
    pub(crate) fn merge(&mut self, later: Self) {
        self.locals.extend(later.locals);
        self.types.extend(later.types);
    }
}

pub(crate) struct ProviderNames<'a> {
    /// An object with `var`, `terraform` and so on. What is missing in it is unknown.
    given: &'a Json,
    declarations: &'a Declarations,
    /// By the first two names of a reference.
    values: RefCell<BTreeMap<(String, String), Value>>,
    depth: Cell<usize>,
}

impl<'a> ProviderNames<'a> {
    pub(crate) fn new(given: &'a Json, declarations: &'a Declarations) -> Self {
        Self { given, declarations, values: RefCell::default(), depth: Cell::new(0) }
    }

    fn once(&self, first: &str, second: &str) -> Value {
        let key = (first.to_owned(), second.to_owned());
        if let Some(known) = self.values.borrow().get(&key) {
            return known.clone();
        }
        // A circle ends here.
        self.values.borrow_mut().insert(key.clone(), Value::unknown());
        let value = self.named(first, second).unwrap_or_else(Value::unknown);
        self.values.borrow_mut().insert(key, value.clone());
        value
    }

    /// The value of `first.second`.
    fn named(&self, first: &str, second: &str) -> Option<Value> {
        let scope = Scope::new(self);
        if first == "local" {
            return Some(scope.value(self.declarations.locals.get(second)?));
        }
        let given = self.given.get(first)?.get(second)?;
        if first != "var" {
            return Some(given.into());
        }
        Some(scope.typed(&given.into(), self.declarations.types.get(second)))
    }
}

impl Context for &ProviderNames<'_> {
    const BOUNDS: Bounds = Bounds {
        depth: 32,
        loop_passes: 256,
        concatenation: Concatenation { most_bytes: 4096, keeps_alternatives: false },
    };

    fn depth(&self) -> &Cell<usize> {
        &self.depth
    }

    fn resolve(&self, reference: &Reference<'_>) -> Resolved {
        match reference.keys.first() {
            Some(second) => Resolved { value: self.once(reference.name, second), used_keys: 1 },
            None => Resolved { value: Value::unknown(), used_keys: 0 },
        }
    }
}
