//! Finds the resources of the same plan from which unknown values come.
//!
//! A plan document lists the references of an expression, but `a.b.json` and `replace(a.b.json, "Deny", "Allow")` look the same
//! there. Only the files of the configuration prove that a value is a reference alone.

mod listed;
mod placement;
mod settled;
mod unset;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;

use crate::actions::Actions;
use crate::address::{AddressParts, block_of_address};
use crate::document::{PlanDocument, Proofs, Reference, Referred, Row};
use crate::references::placement::Placement;
pub use crate::references::unset::Block;
use crate::value::Value;

pub use listed::ListedReferences;
pub use placement::Term;
pub use settled::{NAMING_ATTRIBUTES, SettledValues, is_renamed};

/// The instances that exist after the apply.
struct Instances<'m, 'd>(BTreeMap<&'m str, &'m Row<'d>>);

impl<'m, 'd> Instances<'m, 'd> {
    fn of(document: &'m PlanDocument<'d>) -> Self {
        let rows = document.planned().rows.iter().filter(|row| !row.is_deposed());
        let remaining = rows.filter(|row| !matches!(row.actions, Actions::Delete | Actions::Forget));
        Self(remaining.map(|row| (row.address.as_ref(), row)).collect())
    }
}

/// The unknown values of a plan that are one reference alone, or null. `term_of` gives an argument as the configuration has it, for the address
/// of an instance and the name of the argument.
pub fn prove(document: &PlanDocument<'_>, mut term_of: impl FnMut(&str, &str) -> Term) -> Proofs {
    let instances = Instances::of(document);
    let mut proofs = Proofs::default();
    for (address, row) in &instances.0 {
        let Placement { found, nulls, .. } = Placement::of_row(row, &instances.0, |name| term_of(address, name));
        if !found.is_empty() {
            proofs.references.0.insert((*address).to_owned(), found);
        }
        if !nulls.is_empty() {
            proofs.nulls.insert((*address).to_owned(), nulls);
        }
    }
    proofs
}

/// Finds references in the plan document alone. They prove nothing.
pub struct Unproven<'m, 'd> {
    document: &'m PlanDocument<'d>,
    instances: OnceLock<Instances<'m, 'd>>,
    arguments: OnceLock<BTreeMap<String, &'d str>>,
}

impl<'m, 'd> Unproven<'m, 'd> {
    pub const fn of(document: &'m PlanDocument<'d>) -> Self {
        Self { document, instances: OnceLock::new(), arguments: OnceLock::new() }
    }

    /// Whether the configuration leaves the unknown value at `path` to the provider.
    pub fn is_unset(&self, row: &Row<'_>, path: &str) -> bool {
        self.document.is_proven_null(&row.address, path)
            || self.block_of(row).is_some_and(|block| block.leaves_unset(path))
    }

    /// The block of `row`. `None` if the document of a run lacks it, or lacks the list of `dynamic` blocks.
    pub fn block_of(&self, row: &Row<'_>) -> Option<Block<'m, 'd>> {
        static NONE: BTreeSet<String> = BTreeSet::new();
        let dynamic_blocks = self.document.dynamic_blocks().or(self.document.is_bare().then_some(&NONE))?;
        let arguments = self.arguments.get_or_init(|| self.document.sources().arguments());
        let expressions = match arguments.get(&block_of_address(&row.address)) {
            Some(source) => Value::of_document(source)?,
            // An excerpt of a plan can lack its configuration.
            None if self.document.is_bare() => Value::Null,
            None => return None,
        };
        let prefix = format!("{}.{}.", row.kind, AddressParts::of(&row.address)?.name);
        Some(Block { expressions, prefix, dynamic_blocks })
    }

    /// The unknown values of `row` for which the plan lists exactly one attribute of a resource, by their paths.
    pub fn of_row(&self, row: &Row<'_>) -> BTreeMap<String, Referred> {
        if row.unknown().is_clear() {
            return BTreeMap::new();
        }
        let arguments = self.arguments.get_or_init(|| self.document.sources().arguments());
        let source = arguments.get(&block_of_address(&row.address)).filter(|source| source.contains("\"references\""));
        let Some(expressions) = source.and_then(|source| Value::of_document(source)) else { return BTreeMap::new() };
        let module = AddressParts::of(&row.address).and_then(|parts| parts.module);
        let prefix = module.map(|module| format!("{module}.")).unwrap_or_default();
        let instances = self.instances.get_or_init(|| Instances::of(self.document));
        Placement::of_row(row, &instances.0, |name| listed_term(expressions.get(name), &prefix)).found
    }
}

/// An expression or a list of blocks in the plan's `configuration`. `prefix` is the address of the module instance with a point.
fn listed_term(expression: &Value<'_>, prefix: &str) -> Term {
    let block = |block: &Value<'_>| {
        Term::Object(block.fields().iter().map(|(name, one)| (name.to_string(), listed_term(one, prefix))).collect())
    };
    if let Value::Array(blocks) = expression {
        return Term::List(blocks.iter().map(block).collect());
    }
    if let Some(constant) = expression.field("constant_value") {
        return Term::of_constant(constant);
    }
    only_reference(expression.get("references").elements(), prefix).map_or(Term::Other, Term::MadeFrom)
}

/// Engines list a reference with all its beginnings: `a.b[0].arn`, `a.b[0]`, `a.b`.
fn only_reference(listed: &[Value<'_>], prefix: &str) -> Option<Reference> {
    let whole = listed.first()?.text()?;
    let is_beginning = |one: &Value<'_>| one.text().is_some_and(|text| listed::begins_with(whole, text));
    if !listed.iter().all(is_beginning) || whole.starts_with("module.") {
        return None;
    }
    let (address, attribute) = whole.rsplit_once('.')?;
    Some(Reference { address: format!("{prefix}{address}"), attribute: attribute.to_owned() })
}
