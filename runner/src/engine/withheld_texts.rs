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
    let block = address.map(block_of_address);
    let rest = match message.get("diagnostic") {
        None if kind == "provision_progress" => return None,
        None => {
            let words = block.into_iter().chain([kind.replace('_', " ")]);
            json!({"@message": Vec::from_iter(words).join(": ")})
        }
        Some(diagnostic) => json!({"@message": "", "diagnostic": {
            "severity": diagnostic.get("severity"),
            "summary": text("/diagnostic/summary").filter(|summary| headlines.contains(summary)).unwrap_or("(not shown)"),
            "address": block,
            "range": diagnostic.get("range"),
            "snippet": {"context": text("/diagnostic/snippet/context")},
            "detail": WHY,
        }}),
    };
    Some(rest.to_string().into())
}
