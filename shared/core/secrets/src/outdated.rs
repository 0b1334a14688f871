//! Finds the old values that came from another state or from a template. A plan has only what such a data source returns now, so
//! nothing else tells that the old value of a destroyed resource was a secret. A run has the record of the last apply for this.

use std::collections::BTreeSet;

use plangate_plan::address::{block_of_address, is_data_source, type_of_address};
use plangate_plan::document::PlanDocument;
use plangate_plan::mask::Mask;
use plangate_plan::value::Value;

use crate::set::exceptions::has_public_form;
use crate::sources::remote_state::is_remote_state;
use crate::taint::{Configuration, EngineMarks, TaintAnalysis, TaintSources};

/// Returns the old texts of the attributes that have no known new value, as far as they depend on a redacted output or on one of the
/// `rendering_blocks`.
pub(crate) fn find_outdated(
    plan: &PlanDocument<'_>,
    configuration: &Configuration,
    copies: &TaintSources,
    rendering_blocks: &BTreeSet<String>,
) -> BTreeSet<String> {
    let rows = &plan.planned().rows;
    let deferred = rows.iter().filter(|row| is_remote_state(&row.kind)).map(|row| block_of_address(&row.address));
    let whole = rendering_blocks.iter().filter(|block| is_data_source(block)).cloned().chain(deferred);

    let sources = copies.to_computed(|block| type_of_address(block).is_some_and(is_remote_state), whole);
    let places = TaintAnalysis::run(configuration, &sources, EngineMarks::Ignore).places;

    let mut found = BTreeSet::new();
    for row in rows {
        let Some(mark) = places.marker(&row.address) else { continue };
        let change = row.change();
        let Some(before) = &change.before else { continue };
        let mask = mark(before);
        for (name, value) in before.fields() {
            if change.after.is_none() || !row.unknown().field(name).is_clear() {
                collect_marked(value, if mask == Mask::Whole { &mask } else { mask.field(name) }, &mut found);
            }
        }
    }

    for output in plan.planned().outputs.iter().filter(|output| output.after.is_none()) {
        let arguments = Value::Object(output.before.iter().map(|value| ("value".into(), value.clone())).collect());
        if let Some(mark) = places.marker(&format!("output.{}", output.name)) {
            collect_marked(&arguments, &mark(&arguments), &mut found);
        }
    }
    found
}

fn collect_marked(value: &Value<'_>, mask: &Mask<'_>, found: &mut BTreeSet<String>) {
    match mask {
        Mask::Clear => {}
        Mask::Whole => found.extend(value.texts().filter(|text| !has_public_form(text)).map(str::to_owned)),
        _ => value.children().for_each(|(step, child)| collect_marked(child, mask.child(step), found)),
    }
}
