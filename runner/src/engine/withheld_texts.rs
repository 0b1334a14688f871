//! Takes the texts out of the engine's messages that can repeat a value which is computed from an unmarked secret. The runner learns such
//! values only from a finished plan, and the engine does not know that they are secrets.

use std::borrow::Cow;

use plangate_bundle::ComputedValues;
use plangate_plan::projection::block_of_address;
use serde_json::{Value, json};

/// Where messages name the object that they are about.
const ADDRESSES: [&str; 3] = ["/diagnostic/address", "/hook/resource/addr", "/change/resource/addr"];
/// The messages about the whole command.
const SUMMARIES: [&str; 4] = ["version", "change_summary", "outputs", "log"];
/// The messages from which the control plane reads the progress of an apply. They have values only in brackets.
const PROGRESS: [&str; 4] = ["apply_start", "apply_progress", "apply_complete", "apply_errored"];
/// The headlines of errors that are about the names in a configuration, and about no value.
const ABOUT_NAMES: [&str; 10] = [
    "Call to unknown function",
    "Invalid data source",
    "Invalid resource type",
    "Missing required argument",
    "Reference to undeclared input variable",
    "Reference to undeclared local value",
    "Reference to undeclared module",
    "Reference to undeclared resource",
    "Unsupported argument",
    "Unsupported block type",
];
/// Further headlines without a value.
const HEADLINES: [&str; 3] =
    ["Check block assertion failed", "Module output value precondition failed", "local-exec provisioner error"];
const WHY: &str =
    "The text was omitted: it can repeat what is computed from a secret whose variable is not declared `sensitive`.";

/// The message as it may be shown. `None` for a line of a script. The `headlines` of errors have no values.
pub(super) fn shown<'l>(line: &'l str, computed: &ComputedValues, headlines: &[&str]) -> Option<Cow<'l, str>> {
    let message = if computed.is_empty() { None } else { serde_json::from_str::<Value>(line).ok() };
    let Some(message) = message else { return Some(line.into()) };
    let text = |pointer: &str| message.pointer(pointer).and_then(Value::as_str);
    let (kind, address) = (text("/type").unwrap_or_default(), ADDRESSES.into_iter().find_map(text));
    if address.map_or(SUMMARIES.contains(&kind), |address| !computed.reach(address)) {
        return Some(line.into());
    }
    let shown_address = address.map(|address| {
        if computed.are_in_address(address) {
            format!("{}[\"(secret)\"]", block_of_address(address))
        } else {
            address.to_owned()
        }
    });
    let rest = match message.get("diagnostic") {
        None if kind == "provision_progress" => return None,
        None => {
            let progress =
                address.filter(|_| PROGRESS.contains(&kind)).and_then(|address| step(text("/@message")?, address));
            let words =
                shown_address.into_iter().chain([progress.map_or_else(|| kind.replace('_', " "), str::to_owned)]);
            json!({"@message": Vec::from_iter(words).join(": ")})
        }
        Some(diagnostic) => {
            let summary = text("/diagnostic/summary").unwrap_or_default();
            let is_fixed = headlines.contains(&summary) || HEADLINES.contains(&summary);
            json!({"@message": "", "diagnostic": {
                "severity": diagnostic.get("severity"),
                "summary": if is_fixed { summary } else { "(not shown)" },
                "address": shown_address,
                "range": diagnostic.get("range"),
                "snippet": {"context": text("/diagnostic/snippet/context")},
                "detail": text("/diagnostic/detail").filter(|_| ABOUT_NAMES.contains(&summary)).unwrap_or(WHY),
            }})
        }
    };
    Some(rest.to_string().into())
}

/// `Creation complete after 1s` of `a.b: Creation complete after 1s [id=c]`.
fn step<'m>(message: &'m str, address: &str) -> Option<&'m str> {
    let (_, said) = message.strip_prefix(address)?.split_once(": ")?;
    said.split(" [").next()
}
