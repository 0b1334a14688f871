//! Turns the arguments of a resource into terms, which `plangate-plan` then finds in the planned value.

use std::collections::{BTreeMap, BTreeSet};

use plangate_hcl::eval::{AbstractValue, Symbol, ValueShape};
use plangate_hcl::{Body, Expression};
use plangate_plan::references::Term;

use super::module_instance::ModuleInstance;
use super::{Meaning, Prover};
use crate::modules::{body_with, may_ignore_changes, split_address};

/// The most parts of a term. Locals can double a list at each step.
const MAX_PARTS: usize = 2000;

impl<'d> Prover<'d> {
    /// Returns the argument `name` of the instance at `address`.
    pub(in crate::proofs) fn argument(&self, address: &str, name: &str) -> Option<Term> {
        let (module, block) = self.instance(address)?;
        let resource = module.definition(&block).filter(|resource| !may_ignore_changes(resource, name))?;
        let body = body_with(resource, name)?;
        match body.value(name) {
            Some(expression) if may_add_blocks(expression) => None,
            Some(expression) => Some(self.to_term(&module.evaluate_argument(name, expression)?)),
            None => Some(self.blocks(body, name, &module, &module.place(name))),
        }
    }

    /// Returns the scope of the instance at `address`, and the name of its block.
    fn instance(&self, address: &str) -> Option<(ModuleInstance<'_, 'd>, String)> {
        let (calls, block, key) = split_address(address)?;
        Some((ModuleInstance::new(self, calls).in_block(&block, key), block))
    }

    /// Returns the blocks `kind` in `body`.
    fn blocks(&self, body: &Body, kind: &str, module: &ModuleInstance<'_, '_>, place: &str) -> Term {
        if body.blocks_of("dynamic").any(|block| block.label() == Some(kind)) {
            return Term::Other;
        }

        let mut blocks = Vec::new();
        for block in body.blocks_of(kind) {
            let mut fields = BTreeMap::new();
            for attribute in &block.body.attributes {
                fields.insert(attribute.key.clone(), self.to_term(&module.evaluate(&attribute.value, Some(place))));
            }
            for inner in block.body.blocks.iter().filter(|inner| inner.labels.is_empty()) {
                fields
                    .entry(inner.kind.clone())
                    .or_insert_with(|| self.blocks(&block.body, &inner.kind, module, place));
            }
            blocks.push(Term::Object(fields));
        }
        Term::List(blocks)
    }

    pub(in crate::proofs) fn to_term(&self, value: &AbstractValue) -> Term {
        self.term_within(value, &mut { MAX_PARTS }).unwrap_or(Term::Other)
    }

    fn term_within(&self, value: &AbstractValue, parts_left: &mut usize) -> Option<Term> {
        *parts_left = parts_left.checked_sub(1)?;
        if !value.origins().is_empty() {
            return None;
        }
        if let Some(symbol) = value.symbol() {
            let Meaning::Value(term) = self.meaning(symbol)? else { return None };
            *parts_left = parts_left.checked_sub(count_parts(&term))?;
            return Some(term);
        }

        let is_written = |text: &str| matches!(text, "true" | "false") || self.literals.borrow().contains(text);
        let mut to_term = |part: &AbstractValue| self.term_within(part, parts_left).unwrap_or(Term::Other);
        match value.single_shape() {
            Some(ValueShape::Null) => Some(Term::Null),
            Some(ValueShape::Tuple(items)) => Some(Term::List(items.iter().map(to_term).collect())),
            Some(ValueShape::Object(object)) if object.is_closed() => {
                let fields = object.entries().map(|(key, field)| {
                    Some((key.as_exact().filter(|key| is_written(key))?.to_owned(), to_term(field)))
                });
                fields.collect::<Option<_>>().map(Term::Object)
            }
            _ => value.to_exact_string().filter(|text| is_written(text)).map(Term::Constant),
        }
    }

    /// Keeps what survives any type conversion: a symbol, or the members of a flat list. No condition can read the result.
    pub(in crate::proofs) fn references_only(&self, value: &AbstractValue) -> AbstractValue {
        let kept = match (value.symbol(), self.to_term(value)) {
            (Some(symbol), _) => AbstractValue::from_symbol(Symbol { is_intact: false, ..symbol }),
            (None, Term::List(items)) if !items.iter().any(|item| matches!(item, Term::List(_) | Term::Object(_))) => {
                self.symbol(Meaning::Value(Term::List(items)), false)
            }
            _ => AbstractValue::unknown(),
        };
        kept.with_origins(value.origins().clone())
    }
}

fn count_parts(term: &Term) -> usize {
    match term {
        Term::List(items) => items.iter().map(|item| 1 + count_parts(item)).sum(),
        Term::Object(fields) => fields.values().map(|field| 1 + count_parts(field)).sum(),
        Term::Encoded(document) => 1 + count_parts(document),
        _ => 0,
    }
}

/// In JSON, an object can be a block: a repeated key then adds blocks, and so does `dynamic`.
fn may_add_blocks(expression: &Expression) -> bool {
    let mut found = false;
    expression.visit(&mut |part| {
        if let Expression::Object(fields) = part {
            let mut seen = BTreeSet::from(["dynamic"]);
            found |= fields.iter().filter_map(|(key, _)| key.as_str()).any(|key| !seen.insert(key));
        }
    });
    found
}
