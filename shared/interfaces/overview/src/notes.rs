//! What concerns the plan as a whole.

use std::fmt::Write as _;

use plangate_base::display::inert;
use plangate_base::types::VariableSource;
use plangate_plan::value::Value;
use plangate_redacted_plan::{ActionInvocation, DeferredChange, PlanWide, Shown, VariableValue};

use crate::compare::shown;
use crate::heading::because;
use crate::model::{Invocation, Line, Mark};

/// The warning about a lock. The name of its holder is not verified, so every lock counts as one from outside.
pub(super) const HOLDER_UNKNOWN: &str = "No plangate task holds this lock, and plangate cannot tell whether the process that holds it is still \
    running. Ask its owner first, because two processes that write at once can damage the state.";

/// What a reader must know before the changes.
pub(super) fn before(plan: &PlanWide<'_, Value<'_>>) -> Vec<String> {
    let mut notes = Vec::new();
    let listed = |addresses: &[String]| Vec::from_iter(addresses.iter().map(|address| inert(address))).join(", ");
    if !plan.options.target.is_empty() {
        notes.push(format!(
            "This plan is partial. It has only these, and what they depend on: {}",
            listed(&plan.options.target)
        ));
    }
    if !plan.options.exclude.is_empty() {
        notes.push(format!(
            "This plan is partial. It leaves out these, and what depends on them: {}",
            listed(&plan.options.exclude)
        ));
    }
    let mut add = |applies: bool, note: &str| notes.extend(applies.then(|| note.to_owned()));
    add(plan.errored, "This plan failed. It contains only what was planned before the error.");
    add(plan.incomplete || !plan.deferred.is_empty(), "This plan is incomplete. Another run is necessary afterwards.");
    add(plan.options.destroy, "This run destroys everything in the workspace.");
    add(plan.options.refresh_only, "This run changes only the state, so that it matches the infrastructure.");
    if let Some(id) = &plan.options.unlock {
        notes.push(format!("This run removes the lock {} from the state. {HOLDER_UNKNOWN}", inert(id)));
    }
    if !plan.options.replace.is_empty() {
        notes.push(format!("This run replaces on request: {}", listed(&plan.options.replace)));
    }
    notes
}

/// An action of a provider.
pub(super) fn invocation(invocation: &ActionInvocation<'_, Value<'_>>) -> Invocation {
    let address = if invocation.address.is_empty() { "(without an address)" } else { &invocation.address };
    let mut title = inert(address);
    if let (Some(event), Some(resource)) = (&invocation.event, &invocation.resource) {
        let _ = write!(title, " ({} of {})", inert(&event.replace('_', " ")), inert(resource));
    }
    let config = invocation.config.iter().filter_map(|one| Some((&one.path, one.after.as_ref()?)));
    let lines = config.map(|(path, value)| Line::value(Mark::None, path, shown(value))).collect();
    Invocation { title, lines }
}

/// A change that the apply leaves to a later one.
pub(super) fn deferred(change: &DeferredChange<'_>) -> String {
    let reason = change.reason.as_ref().map_or(String::new(), |reason| format!(", {}", because(reason, &[])));
    format!("{}{reason}", inert(&change.address))
}

/// A variable with its value and the source of the value.
pub(super) fn variable(variable: &VariableValue<'_, Value<'_>>) -> Line {
    let value = match variable.value {
        Shown::Sensitive if variable.source != VariableSource::Secret => "(not shown)".to_owned(),
        _ => shown(&variable.value),
    };
    let line = Line::value(Mark::None, &variable.name, value);
    Line { remark: Some(variable.source.as_str().to_owned()), ..line }
}
