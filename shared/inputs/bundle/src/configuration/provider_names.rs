//! What names stand for in a `provider` block: the variables of the root, local values, and `terraform`. All others are unknown.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use plangate_hcl::eval::{
    AbstractValue, Concatenation, EvalContext, EvalLimits, EvalScope, ReferencePrefix, ResolvedPrefix,
};
use plangate_hcl::{Body, Expression};
use serde_json::Value as Json;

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
    values: RefCell<BTreeMap<(String, String), AbstractValue>>,
    depth: Cell<usize>,
}

impl<'a> ProviderNames<'a> {
    pub(crate) fn new(given: &'a Json, declarations: &'a Declarations) -> Self {
        Self { given, declarations, values: RefCell::default(), depth: Cell::new(0) }
    }

    fn once(&self, first: &str, second: &str) -> AbstractValue {
        let key = (first.to_owned(), second.to_owned());
        if let Some(known) = self.values.borrow().get(&key) {
            return known.clone();
        }
        // A circle ends here.
        self.values.borrow_mut().insert(key.clone(), AbstractValue::unknown());
        let value = self.named(first, second).unwrap_or_else(AbstractValue::unknown);
        self.values.borrow_mut().insert(key, value.clone());
        value
    }

    /// The value of `first.second`.
    fn named(&self, first: &str, second: &str) -> Option<AbstractValue> {
        let scope = EvalScope::new(self);
        if first == "local" {
            return Some(scope.evaluate(self.declarations.locals.get(second)?));
        }
        let given = self.given.get(first)?.get(second)?;
        if first != "var" {
            return Some(given.into());
        }
        Some(scope.convert_to_type(&given.into(), self.declarations.types.get(second)))
    }
}

impl EvalContext for &ProviderNames<'_> {
    const LIMITS: EvalLimits = EvalLimits {
        max_nesting_levels: 32,
        max_loop_iterations: 256,
        concatenation: Concatenation { max_bytes: 4096, keeps_alternatives: false },
    };

    fn depth(&self) -> &Cell<usize> {
        &self.depth
    }

    fn resolve(&self, reference: &ReferencePrefix<'_>) -> ResolvedPrefix {
        match reference.keys.first() {
            Some(second) => ResolvedPrefix { value: self.once(reference.name, second), used_keys: 1 },
            None => ResolvedPrefix { value: AbstractValue::unknown(), used_keys: 0 },
        }
    }
}
