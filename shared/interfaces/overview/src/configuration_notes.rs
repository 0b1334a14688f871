//! What the files of the configuration tell besides the plan, in words.

use plangate_base::display::{capital, inert, list_some};
use plangate_findings::code;
use plangate_records::run::Run;

use crate::fact::{Fact, FactKind, Weight};

const MAX_NAMED_BLOCKS: usize = 3;

pub(crate) fn facts(run: &Run) -> impl Iterator<Item = Fact> {
    let engine =
        run.engine_notice().map(|text| Fact::new("engine", text, Weight::Notice).with_kind(FactKind::Limitation));
    let policy = run.configuration_notes.policy_warning.as_deref();
    let policy =
        policy.map(|text| Fact::new("policy", capital(&inert(text)), Weight::Notice).with_kind(FactKind::Limitation));
    engine.into_iter().chain(policy).chain(recurring_changes(run))
}

/// In any other run than a drift check, the diff is enough to decide.
fn recurring_changes(run: &Run) -> Option<Fact> {
    let notes = &run.configuration_notes;
    if notes.recurring_changes.is_empty() {
        return None;
    }
    let blocks = notes
        .recurring_changes
        .iter()
        .map(|(block, function)| format!("{} ({})", code(block), code(&format!("{function}()"))));
    let text = format!("Every plan changes {}", list_some(blocks, MAX_NAMED_BLOCKS));

    if !run.looks_for_drift() {
        return Some(Fact::new("recurring", text, Weight::Plain).with_kind(FactKind::Background));
    }
    let verdict = if notes.only_recurring_changes { "Nothing has drifted" } else { "That part is no drift" };
    Some(Fact::new("recurring", format!("{text}. {verdict}"), Weight::Notice).with_kind(FactKind::Limitation))
}
