//! Collects the values that a plan document masks.

use std::cell::{LazyCell, OnceCell};

use plangate_base::pattern::Pattern;
use plangate_base::types::VariableSource;

use crate::document::{Additions, PlanDocument, RowChange};
use crate::projection::echo::{Echoes, MaskedStrings, Secrets, is_plain_parameter, v4};
use crate::projection::former;
use crate::projection::masking::collect_masked_strings;
use crate::projection::objects::Object;
use crate::projection::redactions::Redactions;
use crate::projection::rules::Rules;
use crate::projection::unmarked::{Extent, Unmarked};
use crate::value::Value;

impl Secrets {
    /// The search for the secrets of a plan, by the newest rules.
    #[must_use]
    pub fn of(document: &PlanDocument<'_>, redactions: &Redactions) -> Self {
        echoes(document, redactions, Rules::NEWEST).into_secrets()
    }
}

/// The search for copies of every value that is a secret by `rules`.
pub(super) fn echoes(document: &PlanDocument<'_>, redactions: &Redactions, rules: Rules) -> Echoes {
    if rules == Rules::V4 {
        return newest(document, redactions, Extent::All, false).1;
    }
    let mut masked = MaskedStrings::new(rules);
    marked_strings(document, redactions, &mut masked);
    add_former_values(document, redactions, &mut masked).unwrap_or_else(|| masked.into_echoes(&redactions.public))
}

/// The secrets by the newest rules, and the search for them.
pub(super) fn newest<'d>(
    document: &PlanDocument<'d>,
    redactions: &Redactions,
    extent: Extent,
    keeps_places: bool,
) -> (v4::MaskedStrings<'d>, Echoes) {
    let mut masked =
        MaskedStrings::V4(if keeps_places { v4::MaskedStrings::with_places() } else { v4::MaskedStrings::default() });
    marked_strings(document, redactions, &mut masked);
    let mut masked = masked.into_newest();
    let objects = Object::of_plan(document);
    let echoes = Unmarked { document: Some(document), objects: &objects, public: &redactions.public, extent }
        .add_to(&mut masked);
    (masked, echoes)
}

/// Adds every value that the document masks in a place that the rules read.
pub(super) fn marked_strings<'d>(document: &PlanDocument<'d>, redactions: &Redactions, masked: &mut MaskedStrings<'d>) {
    let (rules, keeps_places) = (masked.rules(), masked.keeps_places());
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
    let needs_no_paths = |kind: &str, redacted: &[&Pattern]| {
        rules >= Rules::V3 && !keeps_places && redacted.is_empty() && !is_plain_parameter(kind, [])
    };
    for row in document.planned().rows.iter().chain(drift.iter().filter(|_| since_v2)) {
        let redacted = redactions.paths_for(&row.kind);
        if redacted.is_empty() && !row.is_masked() {
            continue;
        }
        masked.at(&row.address);
        if needs_no_paths(&row.kind, &redacted)
            && let Some(values) = row.marked_values()
        {
            values.iter().for_each(|value| masked.add_at("", value));
        } else {
            let change = if redacted.is_empty() { row.masked_change() } else { row.change() };
            collect(&row.address, &row.kind, change, &redacted, masked);
        }
    }
    for object in document.sources().masked_objects().filter(|_| rules >= Rules::V3) {
        masked.at(&object.address);
        let redacted = redactions.paths_for(&object.kind);
        if needs_no_paths(&object.kind, &redacted)
            && let Some(values) = object.marked_values()
        {
            values.iter().for_each(|value| masked.add_at("", value));
        } else {
            collect("", &object.kind, object.change(|_| !redacted.is_empty()), &redacted, masked);
        }
    }
    for invocation in invocations.iter().filter(|_| since_v2) {
        masked.within("", false);
        masked.at(invocation.address.as_deref().unwrap_or_default());
        collect_masked_strings(&invocation.change(), &[], masked);
    }
    for output in &document.planned().outputs {
        if !output.after_sensitive.is_clear() || (since_v2 && output.is_masked()) {
            masked.within(&output.name, false);
            masked.at(&format!("output.{}", output.name));
            output.before.iter().filter(|_| since_v2).chain(&output.after).for_each(|value| masked.add_at("", value));
        }
    }
    if rules >= Rules::V3 {
        collect_from_variables(document, redactions, masked);
    }
    if document.is_partial() {
        collect_left_out(document, redactions, masked);
    }
}

/// The secrets that a full plan has in the rows of unchanged resources and outputs. A partial plan has them only in its state.
fn collect_left_out<'d>(document: &PlanDocument<'d>, redactions: &Redactions, masked: &mut MaskedStrings<'d>) {
    for object in &document.sources().stored {
        let redacted = redactions.paths_for(&object.kind);
        if !redacted.is_empty() {
            let change = object.change(|_| true);
            masked.at(&object.address);
            masked.within(&object.kind, is_plain_parameter(&object.kind, &change.before));
            collect_masked_strings(&change, &redacted, masked);
        }
    }
    for (name, value) in document.sources().sensitive_outputs() {
        masked.within(&name, false);
        masked.at(&format!("output.{name}"));
        masked.add_at("", &value);
    }
}

/// By rules 3, what secrets replace is secret too, wherever else the plan repeats it. If nothing is added, this returns the search for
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
    let search = OnceCell::new();
    let mut found = former::in_plan(document, || search.get_or_init(|| Echoes::of(known.secrets(&redactions.public))));
    // A marked secret that is rotated is known with its former value.
    found.retain(|text| !known.contains(text));
    let search = search.into_inner().filter(|_| found.is_empty());
    for text in found {
        masked.add_at("", &Value::String(text.into()));
    }
    search
}

/// The values of sensitive variables, of those that a secret of the workspace sets however they are declared, and of its environment.
fn collect_from_variables<'d>(document: &PlanDocument<'d>, redactions: &Redactions, masked: &mut MaskedStrings<'d>) {
    if let Some(copies) = document.origin().and_then(|origin| origin.copies.as_ref()) {
        masked.at("");
        masked.add_withheld("", copies);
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
        masked.at(&format!("var.{name}"));
        if secrets.contains(&name.as_ref()) {
            masked.add_withheld("", value);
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
            let objects = document.sources().masked_objects().map(|one| (one.marked_values(), one.change(|_| true)));
            for (values, change) in rows.chain(objects) {
                let Some(values) = values else { continue };
                let [mut short, mut plain] = [Rules::NEWEST; 2].map(MaskedStrings::new);
                values.iter().for_each(|value| short.add_at("", value));
                collect_masked_strings(&change, &[], &mut plain);
                let [short, plain] = [short, plain].map(|masked| masked.into_newest().sensitive_texts(&[]));
                assert_eq!(short, plain, "{text}");
                short_ways += 1;
            }
        }
        assert!(short_ways > 4000, "{short_ways}");
    }
}
