//! Values of a projection as parts of a sentence.

use plangate_findings::{Text, text};
use plangate_plan::value::Value;

use crate::access::outsiders::host_of;
use crate::description::listed;

/// The values at a path such as `origin.domain_name`, in all blocks. Empty ones are left out.
pub(super) fn at<'v>(resource: &'v Value<'v>, path: &str) -> Vec<&'v Value<'v>> {
    let mut values = vec![resource];
    for name in path.split('.') {
        values = values
            .into_iter()
            .map(|block| block.get_or_unseen(name))
            .flat_map(Value::as_list)
            .filter(|one| !one.is_empty())
            .collect();
    }
    values
}

/// The text of a value that is set and can be seen.
pub(super) fn visible<'v>(value: &'v Value<'v>) -> Option<&'v str> {
    value.word().filter(|word| !word.is_empty())
}

/// A text, set off from the sentence. Of a URL only the host remains, because its other parts can be credentials.
pub(super) fn quoted(text: &str) -> Text {
    let shortened = |word: &str| match word.split_once("://") {
        Some((scheme, _)) if scheme.bytes().all(|byte| byte.is_ascii_alphanumeric()) => {
            format!("{scheme}://{}", host_of(word).unwrap_or("…"))
        }
        Some(_) => "…".to_owned(),
        None => word.to_owned(),
    };
    Text::name(&Vec::from_iter(text.split_whitespace().map(shortened)).join(" "))
}

/// The first of some texts, and the number of the others.
pub(super) fn all_quoted<'t>(texts: impl IntoIterator<Item = &'t str>) -> Text {
    listed(texts.into_iter().map(quoted))
}

/// A value, or `noun` if it cannot be seen: "an unknown or redacted role".
pub(super) fn named(value: &Value<'_>, noun: &str) -> Text {
    visible(value).map_or_else(|| text!("an unknown or redacted {noun}", noun), quoted)
}

/// The name of a type without its prefix: "storage bucket".
pub(super) fn in_words(kind: &str) -> String {
    kind.chars().take(80).map(|c| if c.is_ascii_alphanumeric() { c } else { ' ' }).collect()
}
