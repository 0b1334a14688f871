//! Redacted values as parts of a sentence.

use plangate_base::arn::Arn;
use plangate_findings::code;
use plangate_plan::path;
use plangate_plan::value::Value;
use plangate_policy_checks::index::Directory;
use plangate_redacted_plan::{Attribute, Shown};
use plangate_secrets::change::outline::{HIDDEN, has_mask};
use plangate_secrets::free_text::has_omission;

use crate::nouns;

const MAX_VALUE_CHARS: usize = 72;
const MAX_ARN_CHARS: usize = 48;

/// An object with these attributes before the change, and one with them after it. A redacted value has its outline, or is empty
/// if the plan does not say whether it changes. Another mark is no change.
pub(super) fn sides<'d>(parts: &[Attribute<Value<'d>>]) -> [Option<Value<'d>>; 2] {
    [false, true].map(|is_after| {
        let value = |part: &Attribute<Value<'d>>| {
            if part.outline.as_ref().is_some_and(|outline| outline.change_of_mark().is_some()) {
                return Some(Value::Redacted(HIDDEN.into()));
            }
            let outline =
                part.outline.as_ref().and_then(|one| if is_after { &one.after } else { &one.before }.as_ref());
            Some(match if is_after { part.after.as_ref()? } else { part.before.as_ref()? } {
                Shown::Known(value) => value.clone(),
                Shown::Unknown => Value::Unknown,
                Shown::Sensitive => outline.map_or_else(|| Value::Redacted(Box::default()), from_outline),
            })
        };
        path::join(parts.iter().filter_map(|part| Some((part.path.as_str(), value(part)?))))
    })
}

/// Only in an outline does a text have masks. Anywhere else, the same words are ordinary text.
fn from_outline<'d>(outline: &Value<'d>) -> Value<'d> {
    outline.map_leaves(&|leaf| match leaf.text() {
        Some(text) if has_mask(text) => Value::Redacted(text.into()),
        _ => leaf.clone(),
    })
}

/// The object or list of which a text, or the outline of one, is the JSON.
pub(super) fn document<'v>(value: &'v Value<'_>) -> Option<Value<'v>> {
    match value {
        Value::Redacted(outline) => Value::of_document(outline).as_ref().map(from_outline),
        _ => Value::of_document(value.text()?),
    }
}

/// The text of a single value that is neither unknown nor redacted.
pub(super) fn visible<'v>(value: &'v Value<'_>) -> Option<&'v str> {
    value.word().filter(|word| !word.is_empty() && !has_omission(word))
}

/// `None` if the value is long, hidden, or no single one.
pub(super) fn short(value: &Value<'_>, directory: &Directory) -> Option<String> {
    let text = visible(value)?;
    if let Some(entry) = directory.identified_by(text).filter(|entry| !entry.is_part() || entry.name.is_some()) {
        return Some(nouns::name(entry, directory));
    }
    let is_short = |text: &str| text.chars().count() <= MAX_VALUE_CHARS && !text.contains('\n');
    match Arn::parse(text) {
        Some(Arn { service: "iam", account: "aws", .. }) => Some(code(nouns::last_segment(text))),
        // The account stays, because it can be a stranger's.
        Some(Arn { account, resource: name, .. }) if text.len() > MAX_ARN_CHARS => {
            is_short(name).then(|| code(&format!("arn:…{account}:{name}")))
        }
        _ if !is_short(text) => None,
        _ if matches!(text, "true" | "false")
            || (text.parse::<f64>().is_ok() && text.ends_with(|last: char| last.is_ascii_digit())) =>
        {
            Some(text.to_owned())
        }
        _ => Some(code(text)),
    }
}

/// A policy can write one action without a list.
pub(super) fn elements<'v, 'd>(value: &'v Value<'d>) -> &'v [Value<'d>] {
    if value.is_empty() { &[] } else { value.as_list() }
}
