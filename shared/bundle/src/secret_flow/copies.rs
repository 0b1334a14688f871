//! The places in which providers return a secret without a mark, such as `rendered` of a template.

use std::collections::BTreeMap;

use plangate_plan::projection::{block_of_address, type_of_address};
use serde_json::Value;

use crate::secret_flow::flow::{Flow, Kind, Step};

/// No search finds the copy of a shorter text.
const SHORTEST_SECRET: usize = 4;

/// These places, by the addresses of their blocks.
#[derive(Debug, Clone, Default)]
pub struct UnmarkedCopies {
    known: BTreeMap<String, Flow>,
    /// The results that only the apply will know. They count if a secret reaches their block.
    unknown: BTreeMap<String, Flow>,
}

impl UnmarkedCopies {
    /// Adds those of the object at `address`. Its `mask` has the form of the engines' `after_sensitive`.
    pub fn add(&mut self, address: &str, attributes: &Value, mask: &Value, is_secret: &dyn Fn(&str) -> bool) {
        let mut found = parts(attributes, mask, &|part, is_marked| {
            let has_secret = match part {
                _ if is_marked => return Some(Flow::default()),
                Value::String(text) => is_secret(text) && !only_account_is_secret(text, is_secret),
                Value::Number(number) => is_secret(number.as_str()),
                // A path must not have a secret.
                Value::Object(fields) => fields.keys().any(|key| is_secret(key)),
                _ => false,
            };
            has_secret.then(|| Flow::whole(Kind::Copy))
        });
        // Its `output` repeats the `input` without the marks, also the letters of `split("", var.token)`.
        if let (Some(input), Some(mask)) = (attributes.get("input"), mask.get("input"))
            && type_of_address(address) == Some("terraform_data")
        {
            let short = parts(input, mask, &|part, is_marked| {
                let is_short = is_marked && has_short_text(part);
                is_marked.then(|| if is_short { Flow::whole(Kind::Computed) } else { Flow::default() })
            });
            found = found.or(short.below(Step::Key("output".to_owned())));
        }
        add_to(&mut self.known, address, found);
    }

    /// Adds the attributes that a plan does not know of the object at `address`, by its `after_unknown` and `after_sensitive`.
    pub fn add_unknown(&mut self, address: &str, unknown: &Value, mask: &Value) {
        let attributes = unknown.as_object().into_iter().flatten();
        let unmarked = attributes.filter(|(name, part)| has_true(part) && mask.get(name) != Some(&Value::Bool(true)));
        let found = unmarked.map(|(name, _)| Flow::whole(Kind::Copy).below(Step::Key(name.clone()))).collect();
        add_to(if has_true(mask) { &mut self.known } else { &mut self.unknown }, address, found);
    }

    /// Whether there is none.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.known.is_empty()
    }

    /// The object that `block` makes of these `arguments`.
    pub(super) fn added_to(&self, block: &str, arguments: Flow) -> Flow {
        let object = arguments.or(self.known.get(block).cloned().unwrap_or_default());
        let unknown = self.unknown.get(block).filter(|_| !object.is_empty());
        object.or(unknown.cloned().unwrap_or_default())
    }
}

fn add_to(blocks: &mut BTreeMap<String, Flow>, address: &str, found: Flow) {
    if !found.is_empty() {
        let known = blocks.entry(block_of_address(address)).or_default();
        *known = known.clone().or(found);
    }
}

/// What `judge` says about the parts of `value`. It learns whether `mask` marks a part, and answers `None` to look inside.
fn parts(value: &Value, mask: &Value, judge: &dyn Fn(&Value, bool) -> Option<Flow>) -> Flow {
    let inside = |step: &dyn Fn() -> Step, part: &Value, mask: Option<&Value>| {
        let found = parts(part, mask.unwrap_or(&Value::Null), judge);
        (!found.is_empty()).then(|| found.below(step()))
    };
    judge(value, *mask == Value::Bool(true)).unwrap_or_else(|| match value {
        Value::Object(fields) => {
            fields.iter().filter_map(|(key, field)| inside(&|| Step::Key(key.clone()), field, mask.get(key))).collect()
        }
        Value::Array(items) => {
            items.iter().enumerate().filter_map(|(at, item)| inside(&|| Step::Element, item, mask.get(at))).collect()
        }
        _ => Flow::default(),
    })
}

/// Whether `text` is an ARN whose only secret is its account. That is in every ARN, and `split("/", arn)[1]` has to stay readable. The
/// search still finds each copy of the account.
fn only_account_is_secret(text: &str, is_secret: &dyn Fn(&str) -> bool) -> bool {
    let account = text.strip_prefix("arn:").and_then(|rest| rest.split(':').nth(3));
    let is_account = |id: &&str| id.len() == "111122223333".len() && id.bytes().all(|byte| byte.is_ascii_digit());
    account.filter(is_account).is_some_and(|id| is_secret(id) && !is_secret(&text.replacen(id, "", 1)))
}

fn has_short_text(value: &Value) -> bool {
    has_leaf(value, &|leaf| match leaf {
        Value::String(text) => (1..SHORTEST_SECRET).contains(&text.chars().count()),
        Value::Number(number) => number.as_str().len() < SHORTEST_SECRET,
        _ => false,
    })
}

fn has_true(mask: &Value) -> bool {
    has_leaf(mask, &|leaf| *leaf == Value::Bool(true))
}

fn has_leaf(value: &Value, is_wanted: &dyn Fn(&Value) -> bool) -> bool {
    match value {
        Value::Object(fields) => fields.values().any(|field| has_leaf(field, is_wanted)),
        Value::Array(items) => items.iter().any(|item| has_leaf(item, is_wanted)),
        leaf => is_wanted(leaf),
    }
}
