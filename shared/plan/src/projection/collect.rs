//! Collects the values that a plan document masks.

use std::cell::LazyCell;

use plangate_base::pattern::Pattern;
use plangate_base::types::VariableSource;

use crate::actions::Actions;
use crate::document::{Additions, PlanDocument, RowChange};
use crate::projection::echo::{Echoes, MaskedStrings, Secrets, is_plain_parameter};
use crate::projection::former;
use crate::projection::masking::collect_masked_strings;
use crate::projection::redactions::Redactions;
use crate::projection::rules::Rules;
use crate::value::Value;

impl Secrets {
    /// The search for the secrets of a plan, by the newest rules.
    #[must_use]
    pub fn of(document: &PlanDocument<'_>, redactions: &Redactions) -> Self {
        echoes(document, redactions, Rules::NEWEST).into_newest()
    }
}

/// The search for copies of [`masked_strings`].
pub(super) fn echoes(document: &PlanDocument<'_>, redactions: &Redactions, rules: Rules) -> Echoes {
    let mut masked = marked_strings(document, redactions, rules);
    add_former_values(document, redactions, &mut masked).unwrap_or_else(|| masked.into_echoes(&redactions.public))
}

/// Every value that the document masks in a place that `rules` read, and what these values replace.
pub(super) fn masked_strings<'d>(
    document: &PlanDocument<'d>,
    redactions: &Redactions,
    rules: Rules,
) -> MaskedStrings<'d> {
    let mut masked = marked_strings(document, redactions, rules);
    add_former_values(document, redactions, &mut masked);
    masked
}

fn marked_strings<'d>(document: &PlanDocument<'d>, redactions: &Redactions, rules: Rules) -> MaskedStrings<'d> {
    let mut masked = MaskedStrings::new(rules);
    let Additions { drift, invocations, .. } = document.additions();
    let since_v2 = rules >= Rules::V2;
    let of_secrets = LazyCell::new(|| document.sources().parameters_of_secrets());
    let collect = |address: &str,
                   kind: &str,
                   change: RowChange<'_, 'd>,
                   redacted: &[&Pattern],
                   masked: &mut MaskedStrings<'d>| {
        let mut names = address.split("aws_ssm_parameter.").filter_map(|rest| rest.split('[').next());
        let is_plain = is_plain_parameter(kind, change.before.iter().chain(&change.after))
            && !names.any(|name| of_secrets.contains(name));
        masked.within(kind, is_plain);
        collect_masked_strings(&change, redacted, masked);
    };
    // Where the path of a marked value does not matter, the values around it need not be parsed. It matters in a
    // type that can be a plain parameter.
    let needs_no_paths =
        |kind: &str, redacted: &[&Pattern]| rules >= Rules::V3 && redacted.is_empty() && !is_plain_parameter(kind, []);
    for row in document.planned().rows.iter().chain(drift.iter().filter(|_| since_v2)) {
        let redacted = redactions.paths_for(&row.kind);
        if redacted.is_empty() && !row.is_masked() {
            continue;
        }
        if needs_no_paths(&row.kind, &redacted)
            && let Some(values) = row.marked_values()
        {
            values.iter().for_each(|value| masked.add_at("", value));
        } else {
            let change = if redacted.is_empty() { row.masked_change() } else { row.change() };
            collect(&row.address, &row.kind, change, &redacted, &mut masked);
        }
    }
    for object in document.sources().masked_objects.iter().filter(|_| rules >= Rules::V3) {
        let redacted = redactions.paths_for(&object.kind);
        if needs_no_paths(&object.kind, &redacted)
            && let Some(values) = object.marked_values()
        {
            values.iter().for_each(|value| masked.add_at("", value));
        } else {
            collect("", &object.kind, object.change(|_| !redacted.is_empty()), &redacted, &mut masked);
        }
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

/// What secrets replace is secret too, wherever else the plan repeats it. If nothing is added, this returns the search for
/// `masked` that it has built.
fn add_former_values(
    document: &PlanDocument<'_>,
    redactions: &Redactions,
    masked: &mut MaskedStrings<'_>,
) -> Option<Echoes> {
    let MaskedStrings::V3(known) = &*masked else { return None };
    if known.is_empty() {
        return None;
    }
    let (mut found, mut search) = (Vec::new(), None);
    let mut compare = |before: Option<&Value<'_>>, after: &Value<'_>| {
        let Some(before) = before.filter(|before| *before != after) else { return };
        let echoes = search.get_or_insert_with(|| Echoes::of_newest(known.secrets(&redactions.public)));
        if echoes.in_value(after) {
            found.extend(former::replaced(before, after, echoes.newest()));
        }
    };
    let rows = document.planned().rows.iter().chain(&document.additions().drift);
    for row in rows.filter(|row| !matches!(row.actions, Actions::NoOp | Actions::Create | Actions::Delete)) {
        let change = row.difference();
        for (name, after) in change.after.iter().flat_map(Value::fields) {
            compare(change.before.as_ref().and_then(|before| before.field(name)), after);
        }
    }
    for output in &document.planned().outputs {
        compare(output.before.as_ref(), output.after.as_ref().unwrap_or(&Value::Null));
    }
    // A marked secret that is rotated is known with its former value.
    found.retain(|text| !known.contains(text));
    let search = search.filter(|_| found.is_empty());
    for text in found {
        masked.add_at("", &Value::String(text.into()));
    }
    search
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

#[cfg(test)]
mod tests {
    use fastrand::Rng;
    use serde_json::{Value as Json, json};

    use super::*;

    fn mask(rng: &mut Rng, depth: u8) -> Json {
        match rng.u8(..if depth == 0 { 2 } else { 7 }) {
            0 => json!(true),
            1 => json!(false),
            2..5 => (0..rng.u8(1..4)).map(|_| mask(rng, depth - 1)).collect(),
            _ => json!({"a": mask(rng, depth - 1), "bb": mask(rng, depth - 1)}),
        }
    }

    /// A value that mostly has the shape of the mask. There are few texts, so that they also move in lists.
    fn value(rng: &mut Rng, shape: &Json) -> Json {
        match (rng.u8(..30), shape) {
            (0, _) => Json::Null,
            (1, _) => {
                let other = mask(rng, 1);
                value(rng, &other)
            }
            (_, Json::Array(items)) => items.iter().map(|item| value(rng, item)).collect(),
            (odd, Json::Object(fields)) => {
                fields.iter().skip(usize::from(odd == 2)).map(|(key, field)| (key.clone(), value(rng, field))).collect()
            }
            _ => json!(format!("secret-{}", rng.u8(..12))),
        }
    }

    #[test]
    fn the_marked_values_alone_are_what_the_whole_change_hides() {
        let (rng, mut short_ways) = (&mut Rng::with_seed(1), 0);
        for _ in 0..4000 {
            let shape = mask(rng, 3);
            let [before, after] = [(); 2].map(|()| if rng.u8(..5) == 0 { Json::Null } else { value(rng, &shape) });
            let [old, new] = [(); 2].map(|()| if rng.u8(..5) == 0 { mask(rng, 1) } else { shape.clone() });
            let change = json!({"actions": [], "before": before, "after": after, "before_sensitive": old, "after_sensitive": new});
            let stored = json!({"values": value(rng, &shape), "sensitive_values": shape});
            let text = json!({
                "format_version": "1.2",
                "resource_changes": [{"address": "a.b", "type": "a", "change": change}],
                "prior_state": {"values": {"root_module": {"resources": [stored]}}},
            })
            .to_string();
            let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
            let rows = document.planned().rows.iter().map(|row| (row.marked_values(), row.change()));
            let objects =
                document.sources().masked_objects.iter().map(|one| (one.marked_values(), one.change(|_| true)));
            for (values, change) in rows.chain(objects) {
                let Some(values) = values else { continue };
                let [mut short, mut plain] = [Rules::NEWEST; 2].map(MaskedStrings::new);
                values.iter().for_each(|value| short.add_at("", value));
                collect_masked_strings(&change, &[], &mut plain);
                assert_eq!(short.into_texts(), plain.into_texts(), "{text}");
                short_ways += 1;
            }
        }
        assert!(short_ways > 4000, "{short_ways}");
    }
}
