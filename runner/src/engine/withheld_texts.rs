//! Takes the texts out of the engine's messages that can repeat a value which is computed from an unmarked secret. The runner learns such
//! values only from a finished plan, and the engine does not know that they are secrets.

use std::borrow::Cow;

use plangate_bundle::ComputingBlocks;
use plangate_plan::projection::block_of_address;
use serde_json::{Value, json};

/// Where messages name the object that they are about.
const ADDRESSES: [&str; 3] = ["/diagnostic/address", "/hook/resource/addr", "/change/resource/addr"];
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
const WHY: &str = "it can repeat what is computed from a secret (docs/guides/masking.md#computed-values)";

/// The message as it may be shown. `None` for a line of a script. The `headlines` of errors have no values.
pub(super) fn shown<'l>(line: &'l str, computing: &ComputingBlocks, headlines: &[&str]) -> Option<Cow<'l, str>> {
    let message = if computing.is_empty() { None } else { serde_json::from_str::<Value>(line).ok() };
    let Some(message) = message.filter(|message| can_repeat_value(message, computing)) else {
        return Some(line.into());
    };
    let text = |pointer: &str| message.pointer(pointer).and_then(Value::as_str);
    let (kind, address) = (text("/type").unwrap_or_default(), ADDRESSES.into_iter().find_map(text));
    let shown_address = address.map(|address| {
        if computing.make_key_in(address) {
            format!("{}[\"(secret)\"]", block_of_address(address))
        } else {
            address.to_owned()
        }
    });
    let rest = if let Some(diagnostic) = message.get("diagnostic") {
        let summary = text("/diagnostic/summary").unwrap_or_default();
        let is_fixed = headlines.contains(&summary) || HEADLINES.contains(&summary);
        let detail = text("/diagnostic/detail").filter(|_| ABOUT_NAMES.contains(&summary));
        json!({"@message": "", "diagnostic": {
            "severity": diagnostic.get("severity"),
            "summary": if is_fixed { summary } else { "(not shown)" },
            "address": shown_address,
            "range": diagnostic.get("range"),
            "snippet": {"context": text("/diagnostic/snippet/context")},
            "detail": detail.map_or_else(|| format!("The text was omitted: {WHY}."), str::to_owned),
        }})
    } else {
        let progress =
            address.filter(|_| PROGRESS.contains(&kind)).and_then(|address| step(text("/@message")?, address));
        let words = match kind {
            "provision_progress" => return None,
            "provision_start" => format!("The output of a provisioner is omitted: {WHY}"),
            _ => progress.map_or_else(|| kind.replace('_', " "), str::to_owned),
        };
        json!({"@message": format!("{}: {words}", shown_address.unwrap_or_default())})
    };
    Some(rest.to_string().into())
}

fn can_repeat_value(message: &Value, computing: &ComputingBlocks) -> bool {
    let text = |pointer: &str| message.pointer(pointer).and_then(Value::as_str).filter(|text| !text.is_empty());
    let address = ADDRESSES.into_iter().find_map(text);
    let is_of_script = text("/type").is_some_and(|kind| kind.starts_with("provision_"))
        || text("/diagnostic/summary").is_some_and(|summary| summary.ends_with(" provisioner error"));
    if let Some(address) = address {
        return if is_of_script { computing.include_script_of(address) } else { computing.include(address) };
    }
    let Some(diagnostic) = message.get("diagnostic") else { return false };
    let has_headers = |file: &str| [".tf", ".tofu"].iter().any(|ending| file.ends_with(ending));
    match (text("/diagnostic/range/filename"), text("/diagnostic/snippet/context")) {
        (Some(file), Some(header)) if has_headers(file) => computing.include_header(header),
        (Some(_), _) => true,
        // Such as `Provider produced inconsistent final plan`.
        (None, _) => computing.include_header("provider") || computing.are_named_in(&diagnostic.to_string()),
    }
}

/// `Creation complete after 1s` of `a.b: Creation complete after 1s [id=c]`.
fn step<'m>(message: &'m str, address: &str) -> Option<&'m str> {
    let (_, said) = message.strip_prefix(address)?.split_once(": ")?;
    said.split(" [").next()
}
