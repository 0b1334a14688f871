//! The line about outputs, which other root modules can read.

use plangate_base::display::list_some;
use plangate_findings::code;
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use plangate_redacted_plan::OutputChange;

const MAX_NAMES: usize = 4;

/// "Removes output `url`. Changes outputs `arn`, `id`." New ones are only named if no resource changes.
pub(super) fn to_line(outputs: &[OutputChange<'_, Value<'_>>], are_alone: bool) -> Option<String> {
    let verb = |output: &OutputChange<'_, Value<'_>>| match output.actions {
        Actions::NoOp => None,
        Actions::Delete => Some("Removes"),
        Actions::Create => are_alone.then_some("Adds"),
        _ => Some("Changes"),
    };
    let mut sentences = Vec::new();
    for wanted in ["Removes", "Changes", "Adds"] {
        let names = Vec::from_iter(outputs.iter().filter(|one| verb(one) == Some(wanted)).map(|one| code(&one.name)));
        match names.as_slice() {
            [] => {}
            [name] => sentences.push(format!("{wanted} output {name}.")),
            _ => sentences.push(format!("{wanted} outputs {}.", list_some(names, MAX_NAMES))),
        }
    }
    (!sentences.is_empty()).then(|| sentences.join(" "))
}
