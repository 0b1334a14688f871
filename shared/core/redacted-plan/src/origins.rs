//! Origins: the resources of the same plan from which the unknown values of a projection come.
//!
//! `PATH (reference)` is proven to be exactly that reference. `PATH (made from)` only mentions it, and `PATH (refers
//! to)` takes its place if the configuration files were not read. The entries have the shape of attributes, so that
//! older CLIs can show and sign them.

use std::borrow::Cow;
use std::cell::LazyCell;

use plangate_plan::document::{PlanDocument, Reference, Referred, Row};
use plangate_plan::references::Unproven;
use plangate_plan::value::Value;
use plangate_secrets::{DisplayedAddresses, SecretSearch, find_credentials};

use crate::changes::{Attribute, Origin, Proof, Shown};

/// The suffixes that turn an attribute path into the key of its origin. No path ends in one.
const SUFFIXES: [(Proof, &str); 3] =
    [(Proof::Alone, " (reference)"), (Proof::Missing, " (made from)"), (Proof::NotSought, " (refers to)")];

/// Adds origins to the attributes of a plan.
pub(super) struct Origins<'m, 'd> {
    plan: &'m PlanDocument<'d>,
    unproven: Unproven<'m, 'd>,
    search: &'m SecretSearch,
    addresses: &'m DisplayedAddresses,
}

impl<'m, 'd> Origins<'m, 'd> {
    pub(super) fn new(plan: &'m PlanDocument<'d>, search: &'m SecretSearch, addresses: &'m DisplayedAddresses) -> Self {
        Self { plan, unproven: Unproven::of(plan), search, addresses }
    }

    /// Adds origins to the attributes of `row`. A redacted attribute gets none.
    pub(super) fn add<V>(&self, row: &Row<'_>, attributes: &mut [Attribute<V>]) {
        let sole = self.plan.sole_references();
        let proven = sole.and_then(|sole| sole.0.get(row.address.as_ref()));
        let unproven = LazyCell::new(|| self.unproven.of_row(row));
        let block = LazyCell::new(|| self.unproven.block_of(row));
        let is_new = row.actions.creates();
        let without_proof = if sole.is_none() && self.plan.is_bare() { Proof::NotSought } else { Proof::Missing };

        for attribute in attributes.iter_mut().filter(|one| matches!(one.after, Some(Shown::Unknown))) {
            attribute.origin = match proven.and_then(|proven| proven.get(&attribute.path)) {
                Some(referred @ Referred::Policy { .. }) => self.displayed(referred, Proof::Missing),
                Some(referred) => self.displayed(referred, Proof::Alone),
                None => unproven.get(&attribute.path).and_then(|referred| self.displayed(referred, without_proof)),
            };
            // In a new object, only a value that the provider computes has no origin.
            if attribute.origin.is_none()
                && is_new
                && !self.plan.is_proven_null(&row.address, &attribute.path)
                && !block.as_ref().is_some_and(|block| block.leaves_unset(&attribute.path))
            {
                attribute.origin =
                    Some(Box::new(Origin { referred: Referred::List(Vec::new()), proof: Proof::Missing }));
            }
        }
    }

    fn displayed(&self, referred: &Referred, proof: Proof) -> Option<Box<Origin>> {
        if referred.all().iter().any(|one| self.search.is_in(&one.attribute)) {
            return None;
        }

        let displayed =
            |one: &Reference| Reference { address: self.addresses.displayed(&one.address).to_owned(), ..one.clone() };
        let referred = match referred {
            Referred::One(one) => Referred::One(displayed(one)),
            Referred::List(all) => Referred::List(all.iter().map(displayed).collect()),
            Referred::Policy { json, .. } if self.has_secret(json) => return None,
            Referred::Policy { json, references } => {
                Referred::Policy { json: json.clone(), references: references.iter().map(displayed).collect() }
            }
        };
        Some(Box::new(Origin { referred, proof }))
    }

    /// Whether a policy with these constants would be redacted if it were known.
    fn has_secret(&self, json: &str) -> bool {
        let Some(policy) = Value::of_document(json) else { return true };
        self.search.is_in(json) || self.search.is_in_value(&policy) || !find_credentials(json).is_empty()
    }
}

/// An origin as the key and the value of an entry: `role (reference)` and `aws_iam_role.task.arn`.
pub(super) fn to_entry(path: &str, origin: &Origin) -> (String, Value<'static>) {
    let suffix = SUFFIXES.iter().find(|(proof, _)| *proof == origin.proof).map_or("", |(_, suffix)| suffix);
    let text = |one: &Reference| Value::String(Cow::Owned(format!("{}.{}", one.address, one.attribute)));
    let value = match &origin.referred {
        Referred::One(one) => text(one),
        Referred::List(all) => Value::Array(all.iter().map(text).collect()),
        Referred::Policy { json, references } => {
            let references = Value::Array(references.iter().map(text).collect());
            Value::Object(
                [("json".into(), Value::String(json.clone().into())), ("references".into(), references)].into(),
            )
        }
    };
    ([path, suffix].concat(), value)
}

/// Parses the suffix of an origin's key. Returns `None` for any other key.
pub(super) fn parse_key(key: &str) -> Option<Proof> {
    SUFFIXES.iter().find(|(_, suffix)| key.ends_with(suffix)).map(|(proof, _)| *proof)
}

/// Parses the references that [`to_entry`] has written.
pub(super) fn parse_entry(value: &Value<'_>) -> Option<Referred> {
    let reference = |value: &Value<'_>| {
        let (address, attribute) = value.text()?.rsplit_once('.')?;
        Some(Reference { address: address.to_owned(), attribute: attribute.to_owned() })
    };

    match value {
        Value::Array(items) => items.iter().map(reference).collect::<Option<_>>().map(Referred::List),
        Value::Object(_) => Some(Referred::Policy {
            json: value.get("json").text()?.to_owned(),
            references: value.get("references").elements().iter().map(reference).collect::<Option<_>>()?,
        }),
        _ => reference(value).map(Referred::One),
    }
}
