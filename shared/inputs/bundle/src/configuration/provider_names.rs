//! What names stand for in a `provider` block: the variables of the root, local values, and `terraform`. All others are unknown.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use plangate_hcl::ModuleConfig;
use plangate_hcl::eval::{
    AbstractValue, Concatenation, EvalContext, EvalLimits, EvalScope, ReferencePrefix, ResolvedPrefix,
};
use serde_json::Value as Json;

pub(crate) struct ProviderNames<'a> {
    /// An object with `var`, `terraform` and so on. What is missing in it is unknown.
    given: &'a Json,
    config: &'a ModuleConfig,
    /// By the first two names of a reference.
    values: RefCell<BTreeMap<(String, String), AbstractValue>>,
    depth: Cell<usize>,
}

impl<'a> ProviderNames<'a> {
    pub(crate) fn new(given: &'a Json, config: &'a ModuleConfig) -> Self {
        Self { given, config, values: RefCell::default(), depth: Cell::new(0) }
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
            return Some(scope.evaluate(self.config.local(second)?));
        }
        let given = self.given.get(first)?.get(second)?;
        if first != "var" {
            return Some(given.into());
        }
        Some(scope.convert_to_type(&given.into(), self.config.argument(&format!("variable.{second}"), "type")))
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
