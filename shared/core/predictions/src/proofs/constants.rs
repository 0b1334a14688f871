//! The proof of a policy has the constants of its `jsonencode`. They get into the redacted plan, although the engine prints none.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::words::has_word;
use plangate_plan::document::{PlanDocument, Proofs, Referred};
use plangate_plan::value::Value;
use plangate_secrets::DeclaredSecrets;
use plangate_secrets::free_text::{is_public_in_policy, placeholder};
use serde_json::Value as Json;

/// The fields whose texts stay, and those above them.
const LISTED: &str = "Action AWS CanonicalUser Effect Federated NotAction NotPrincipal NotResource Principal Resource Service Statement Version";

/// Removes the declared secrets from `proofs`, and the free text of other fields, unless the present policy has it.
pub fn omit_constants(proofs: &mut Proofs, plan: &PlanDocument<'_>, declared: &DeclaredSecrets) {
    for row in plan.planned().rows.iter().filter(|row| !row.is_deposed()) {
        let proven = proofs.references.0.get_mut(row.address.as_ref()).into_iter().flat_map(BTreeMap::values_mut);
        for referred in proven {
            let Referred::Policy { json, .. } = referred else { continue };
            let Ok(mut policy) = serde_json::from_str::<Json>(json) else { continue };

            let before = row.change().before.unwrap_or(Value::Null);
            let policies = Vec::from_iter(before.texts().filter_map(Value::of_document));
            let present = policies.iter().flat_map(Value::texts).collect();
            Omitter { declared, present, omitted: Vec::new() }.omit(&mut policy, "", false);
            *json = policy.to_string();
        }
    }
}

struct Omitter<'o> {
    declared: &'o DeclaredSecrets,
    present: BTreeSet<&'o str>,
    omitted: Vec<String>,
}

impl Omitter<'_> {
    /// `key` is the nearest one above `value`. Null stands for a part that is not constant.
    fn omit(&mut self, value: &mut Json, key: &str, is_free: bool) {
        match value {
            Json::Array(items) => items.iter_mut().for_each(|item| self.omit(item, key, is_free)),
            Json::Object(fields) if fields.keys().any(|key| self.declared.is_in(key)) => *value = Json::Null,
            Json::Object(fields) => {
                fields.iter_mut().for_each(|(key, field)| self.omit(field, key, is_free || !has_word(LISTED, key)));
            }
            Json::String(text) if self.declared.is_in(text) => *value = Json::Null,
            Json::String(text) if !is_free || is_public_in_policy(key, text) || self.present.contains(&**text) => {}
            // A placeholder would be graded as one value, and a pattern can admit anybody.
            Json::String(text) if text.contains(['*', '?', '$']) => *value = Json::Null,
            Json::String(text) => {
                let number = self.omitted.iter().position(|known| known == text).unwrap_or(self.omitted.len());
                if number == self.omitted.len() {
                    self.omitted.push(text.clone());
                }
                *text = placeholder(number + 1);
            }
            _ => {}
        }
    }
}
