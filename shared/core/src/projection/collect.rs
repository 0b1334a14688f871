//! Collects the values that a plan document masks.

use std::cell::LazyCell;

use crate::plan::document::{Additions, PlanDocument};
use crate::projection::echo::{MaskedStrings, Secrets, is_plain_parameter};
use crate::projection::masking::collect_masked_strings;
use crate::projection::redactions::Redactions;
use crate::projection::rules::Rules;
use crate::types::VariableSource;

impl Secrets {
    /// The search for the secrets of a plan, by the newest rules.
    #[must_use]
    pub fn of(document: &PlanDocument<'_>, redactions: &Redactions) -> Self {
        masked_strings(document, redactions, Rules::NEWEST).into_echoes(&redactions.public).newest
    }
}

/// Every value that the document masks in a place that `rules` read.
pub(super) fn masked_strings<'d>(
    document: &PlanDocument<'d>,
    redactions: &Redactions,
    rules: Rules,
) -> MaskedStrings<'d> {
    let mut masked = MaskedStrings::new(rules);
    let Additions { drift, invocations, .. } = document.additions();
    let since_v2 = rules >= Rules::V2;
    let of_secrets = LazyCell::new(|| document.sources().parameters_of_secrets());
    let stored = if rules >= Rules::V3 { document.sources().masked_objects() } else { Vec::new() };
    for row in document.planned().rows.iter().chain(drift.iter().filter(|_| since_v2)).chain(&stored) {
        let redacted = redactions.paths_for(&row.kind);
        if redacted.is_empty() && !row.is_masked() {
            continue;
        }
        let change = if redacted.is_empty() { row.masked_change() } else { row.change() };
        let mut names = row.address.split("aws_ssm_parameter.").filter_map(|rest| rest.split('[').next());
        let is_plain = is_plain_parameter(&row.kind, change.before.iter().chain(&change.after))
            && !names.any(|name| of_secrets.contains(name));
        masked.within(&row.kind, is_plain);
        collect_masked_strings(&change, &redacted, &mut masked);
    }
    for invocation in invocations.iter().filter(|_| since_v2) {
        masked.within("", false);
        collect_masked_strings(&invocation.change(), &[], &mut masked);
    }
    for output in &document.planned().outputs {
        if !output.after_sensitive.is_clear() || (since_v2 && output.is_masked()) {
            masked.within(&output.name, false);
            output.before.iter().filter(|_| since_v2).chain(&output.after).for_each(|value| masked.add_at("", value));
        }
    }
    if rules >= Rules::V3 {
        collect_from_variables(document, redactions, &mut masked);
    }
    masked
}

/// The values of sensitive variables, and of those that a secret of the workspace sets, however they are declared.
fn collect_from_variables<'d>(document: &PlanDocument<'d>, redactions: &Redactions, masked: &mut MaskedStrings<'d>) {
    let variables = document.sources().variables();
    if variables.is_empty() {
        return;
    }
    let secrets: Vec<&str> = match document.origin() {
        Some(origin) => {
            let secrets = origin.variables.iter().filter(|variable| variable.source == VariableSource::Secret);
            secrets.map(|variable| variable.name.as_ref()).collect()
        }
        None => redactions.secret_variables.iter().map(String::as_str).collect(),
    };
    let sensitive = document.sources().sensitive_variables();
    for (name, value) in &variables {
        if secrets.contains(&name.as_ref()) {
            masked.add_withheld(value);
        } else if sensitive.contains(name) {
            masked.add_at("", value);
        }
    }
}
