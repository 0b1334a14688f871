//! Marks what a configuration computes from a secret that the engine does not mark: `upper(var.token)` of a workspace secret whose
//! variable is not `sensitive`, or `sha1(data.cloudinit_config.web.rendered)` of a provider's copy.
//!
//! The marks are those that the engine would have set, so they are hidden like any other. Only the runner's copies of the plan document
//! and the state get them. Declaring the variable for the engine would change the plan, and fail one with an output or `for_each` of it.

pub(super) mod document;
pub(super) mod state;

use std::cell::RefCell;
use std::collections::HashMap;

use plangate_plan::projection::Secrets;
use serde_json::Value;
use serde_json::value::RawValue;

/// `json` with other values in place of some of its parts.
fn replaced(json: &[u8], mut parts: Vec<(&RawValue, Value)>) -> Vec<u8> {
    let start = |part: &RawValue| part.get().as_ptr().addr() - json.as_ptr().addr();
    parts.sort_by_key(|(part, _)| start(part));
    let (mut result, mut copied) = (Vec::with_capacity(json.len()), 0);
    for (part, value) in parts {
        result.extend(json.get(copied..start(part)).unwrap_or_default());
        result.extend(value.to_string().as_bytes());
        copied = start(part) + part.get().len();
    }
    result.extend(json.get(copied..).unwrap_or_default());
    result
}

/// Tells whether a text has one of the `secrets`. Objects repeat most of their texts, so each is searched once.
fn search(secrets: &Secrets) -> impl Fn(&str) -> bool {
    let known = RefCell::new(HashMap::<String, bool>::new());
    move |text| {
        let earlier = known.borrow().get(text).copied();
        earlier.unwrap_or_else(|| *known.borrow_mut().entry(text.to_owned()).or_insert(secrets.is_in(text)))
    }
}
