//! Rules 3, of release 0.3: every marked value is a secret, unless it is a listed exception.

use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::document::PlanDocument;

use crate::policy::RedactionPolicy;
use crate::rules::RedactionVersion;
use crate::search::{SearchIndex, SecretSearch, SensitiveText};
use crate::set::SecretCause;
use crate::set::exceptions::{is_exempt, is_too_short};
use crate::set::parts::{is_word, split_parts};
use crate::sources::marks::MarkVisitor;
use crate::sources::rotated;

pub(super) fn build_search(plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> SecretSearch {
    let mut secrets = BTreeMap::new();
    let mut visitor = MarkVisitor::new(RedactionVersion::V3, policy, |_, _, value, cause| {
        value.scalars().for_each(|text| *secrets.entry(text.to_owned()).or_default() |= cause == SecretCause::Withheld);
    });
    visitor.visit_plan(plan);

    for text in rotated::find_replaced(plan, &compile(&secrets, policy)) {
        secrets.entry(text).or_default();
    }
    compile(&secrets, policy)
}

/// `secrets` tells for each text whether it is withheld.
fn compile(secrets: &BTreeMap<String, bool>, policy: &RedactionPolicy) -> SecretSearch {
    let mut texts = Vec::new();
    let mut common = BTreeSet::new();

    for (secret, is_withheld) in secrets {
        let is_public = |text: &str| is_exempt(text) || policy.public_values.iter().any(|value| value.trim() == text);
        let is_searched = |text: &str| if *is_withheld { !is_too_short(text) } else { !is_public(text) };
        let parts = if is_searched(secret.trim()) { split_parts(secret.trim()) } else { Vec::new() };

        for text in parts.into_iter().chain([secret.trim().to_owned()]) {
            if is_searched(&text) {
                texts.push(SensitiveText { is_word: !is_withheld && is_word(&text), text });
            } else if !text.is_empty() {
                common.insert(text);
            }
        }
    }
    SecretSearch::new(RedactionVersion::V3, SearchIndex { common, ..SearchIndex::new(&texts) })
}
