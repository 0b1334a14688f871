//! What all proofs about one plan share.

mod module_instance;
mod terms;
mod variables;

use std::cell::{Cell, RefCell};
use std::collections::{BTreeMap, BTreeSet};

use plangate_hcl::eval::{AbstractValue, Symbol, ValueOrigin};
use plangate_plan::actions::Actions;
use plangate_plan::document::PlanDocument;
use plangate_plan::references::{ListedReferences, Term};

use self::variables::public_root_values;
use crate::modules::{Calls, Modules};
use crate::steadiness::{IsSettled, Steadiness};

/// What a symbol stands for.
#[derive(Clone)]
pub(super) enum Meaning {
    /// All instances of a resource or a module call that has `count` or `for_each`.
    Instances {
        calls: Calls,
        block: String,
    },
    /// A resource instance. With a steady `count`, it also exists in the apply.
    Resource {
        address: String,
        is_steady: bool,
    },
    Module(Calls),
    Value(Term),
}

pub(super) struct Prover<'m> {
    pub(super) modules: &'m Modules,
    pub(super) listed: ListedReferences,
    pub(super) steadiness: RefCell<Steadiness<'m>>,
    /// The root variables that are no secrets.
    pub(super) root_values: BTreeMap<String, AbstractValue>,
    /// The attributes that are unknown until apply, as address and name.
    pub(super) unknown_attributes: BTreeSet<(&'m str, &'m str)>,
    /// The constants of the evaluated expressions. A proof shows no other text, because it could come from a variable.
    pub(super) literals: RefCell<BTreeSet<String>>,
    pub(super) depth: Cell<usize>,
    symbols: RefCell<Vec<Meaning>>,
    values: RefCell<BTreeMap<(Calls, String), AbstractValue>>,
}

impl<'m> Prover<'m> {
    pub(super) fn new(
        modules: &'m Modules,
        document: &'m PlanDocument<'_>,
        is_settled: IsSettled<'m>,
        secret_variables: &[String],
    ) -> Self {
        let rows =
            document.planned().rows.iter().filter(|row| !matches!(row.actions, Actions::Delete | Actions::Forget));
        let unknown =
            rows.flat_map(|row| row.unknown().keys().iter().map(|(name, _)| (row.address.as_ref(), name.as_ref())));
        Self {
            modules,
            listed: ListedReferences::of(document),
            steadiness: RefCell::new(Steadiness::of(modules, is_settled)),
            root_values: public_root_values(document, secret_variables),
            unknown_attributes: unknown.collect(),
            literals: RefCell::default(),
            depth: Cell::new(0),
            symbols: RefCell::default(),
            values: RefCell::default(),
        }
    }

    pub(super) fn symbol(&self, meaning: Meaning, is_intact: bool) -> AbstractValue {
        let mut symbols = self.symbols.borrow_mut();
        symbols.push(meaning);
        AbstractValue::from_symbol(Symbol { id: symbols.len() - 1, is_intact })
    }

    pub(super) fn meaning(&self, symbol: Symbol) -> Option<Meaning> {
        self.symbols.borrow().get(symbol.id).cloned()
    }

    /// Computes a named value of a module instance once. A value that depends on itself is unprovable.
    pub(super) fn memoized(
        &self,
        calls: &Calls,
        name: &str,
        compute: impl FnOnce() -> Option<AbstractValue>,
    ) -> AbstractValue {
        let key = (calls.clone(), name.to_owned());
        if let Some(known) = self.values.borrow().get(&key) {
            return known.clone();
        }

        self.values.borrow_mut().insert(key.clone(), unprovable());
        // The engine has computed it, so a failure is our mistake. A union would drop it silently.
        let value = compute().filter(|value| !value.is_failure()).unwrap_or_else(unprovable);
        self.values.borrow_mut().insert(key, value.clone());
        value
    }
}

/// The taint of whatever is secret, can differ in the apply, or is not understood. Nothing that it reaches has a proof.
pub(super) const fn taint() -> ValueOrigin {
    ValueOrigin::Unclear(String::new())
}

pub(super) fn unprovable() -> AbstractValue {
    AbstractValue::unknown().with_origins([taint()])
}
