//! Collects the values that a plan document masks.

use std::cell::LazyCell;

use crate::plan::actions::Actions;
use crate::plan::document::{Additions, PlanDocument};
use crate::plan::value::Value;
use crate::projection::echo::{MaskedStrings, Secrets, is_plain_parameter};
use crate::projection::former;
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
        collect_former_values(document, redactions, &mut masked);
    }
    masked
}

/// What secrets replace is secret too, wherever else the plan repeats it.
fn collect_former_values(document: &PlanDocument<'_>, redactions: &Redactions, masked: &mut MaskedStrings<'_>) {
    let MaskedStrings::V3(known) = &*masked else { return };
    if known.is_empty() {
        return;
    }
    let mut found = Vec::new();
    {
        let echoes = LazyCell::new(|| MaskedStrings::V3(known.clone()).into_echoes(&redactions.public));
        let mut compare = |before: Option<&Value<'_>>, after: &Value<'_>| {
            if let Some(before) = before.filter(|before| *before != after && echoes.in_value(after)) {
                found.extend(former::replaced(before, after, &echoes.newest));
            }
        };
        let rows = document.planned().rows.iter().chain(&document.additions().drift);
        for row in rows.filter(|row| !matches!(row.actions, Actions::NoOp | Actions::Create | Actions::Delete)) {
            let change = row.change();
            for (name, after) in change.after.iter().flat_map(Value::fields) {
                compare(change.before.as_ref().and_then(|before| before.field(name)), after);
            }
        }
        for output in &document.planned().outputs {
            compare(output.before.as_ref(), output.after.as_ref().unwrap_or(&Value::Null));
        }
    }
    for text in found {
        masked.add_at("", &Value::String(text.into()));
    }
}

/// The values of sensitive variables, of those that a secret of the workspace sets however they are declared, and of its environment.
fn collect_from_variables<'d>(document: &PlanDocument<'d>, redactions: &Redactions, masked: &mut MaskedStrings<'d>) {
    if let Some(copies) = document.origin().and_then(|origin| origin.copies.as_ref()) {
        masked.add_withheld(copies);
    }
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
