//! Terraform's plan document has no `ephemeral` block, although an apply opens them and some start a program. So the runner adds the entry
//! that OpenTofu writes for each, and people and all rules treat both engines alike.

use std::collections::BTreeMap;

use plangate_bundle::EphemeralBlock;
use plangate_records::failure::FailureReason;
use serde::Deserialize;
use serde_json::value::{RawValue, to_raw_value};
use serde_json::{Value, json};

use crate::error::{Result, RunnerError};
use crate::phases::plan_document;

/// The document with an entry in `resource_changes` for each block. The engine's values keep their bytes.
pub(super) fn added_to(document: Vec<u8>, blocks: &[EphemeralBlock]) -> Result<Vec<u8>> {
    #[derive(Deserialize)]
    struct Changes {
        #[serde(default)]
        resource_changes: Vec<Box<RawValue>>,
    }
    if blocks.is_empty() {
        return Ok(document);
    }
    let failed = |_| RunnerError::failed(FailureReason::PlanUnparseable, "the plan JSON cannot be written");

    let Changes { mut resource_changes } = plan_document::read(&document)?;
    for block in blocks {
        resource_changes.push(to_raw_value(&entry(block)).map_err(failed)?);
    }
    let resource_changes = to_raw_value(&resource_changes).map_err(failed)?;

    let mut fields: BTreeMap<String, &RawValue> = plan_document::read(&document)?;
    fields.insert("resource_changes".to_owned(), &resource_changes);
    serde_json::to_vec(&fields).map_err(failed)
}

fn entry(EphemeralBlock { address, kind, provider }: &EphemeralBlock) -> Value {
    let change = json!({"actions": ["open"], "before": null, "after": null});
    json!({"address": address, "mode": "ephemeral", "type": kind, "provider_name": provider, "change": change})
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_entries_follow_those_of_the_engine() {
        let blocks =
            ["a", "b"].map(|name| EphemeralBlock { address: name.into(), kind: "t".into(), provider: "p".into() });
        for (changes, count) in [("", 2), (r#""resource_changes": [ ],"#, 2), (r#""resource_changes":[{"a":"]"}],"#, 3)]
        {
            let document = format!("{{{changes}\"errored\":false}}\n").into_bytes();
            let document: Value = serde_json::from_slice(&added_to(document, &blocks).unwrap()).unwrap();
            let entries = document["resource_changes"].as_array().unwrap();
            assert_eq!((entries.len(), &entries[count - 1]["address"]), (count, &json!("b")));
        }
    }
}
