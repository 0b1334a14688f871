//! Terraform's plan document has no `ephemeral` block, although an apply opens them and some start a program. So the runner adds the entry
//! that OpenTofu writes for each, and people and all rules treat both engines alike.

use plangate_bundle::EphemeralBlock;
use serde::Deserialize;
use serde_json::json;
use serde_json::value::RawValue;

use crate::error::Result;
use crate::phases::plan_document;

/// The document with an entry in `resource_changes` for each block.
pub(super) fn added_to(mut document: Vec<u8>, blocks: &[EphemeralBlock]) -> Result<Vec<u8>> {
    #[derive(Deserialize)]
    struct Document<'d> {
        #[serde(borrow)]
        resource_changes: Option<&'d RawValue>,
    }
    if blocks.is_empty() {
        return Ok(document);
    }
    let entries = Vec::from_iter(blocks.iter().map(entry)).join(",");
    let Document { resource_changes } = plan_document::read(&document)?;
    let (end, added) = match resource_changes.map(RawValue::get) {
        None => (document.trim_ascii_end().len(), format!(r#","resource_changes":[{entries}]"#)),
        Some(list) => {
            let end = list.as_ptr().addr() - document.as_ptr().addr() + list.len();
            (end, if list.contains('{') { format!(",{entries}") } else { entries })
        }
    };
    // Before the bracket that closes the document or the list.
    document.splice(end - 1..end - 1, added.into_bytes());
    Ok(document)
}

fn entry(EphemeralBlock { address, kind, provider }: &EphemeralBlock) -> String {
    let change = json!({"actions": ["open"], "before": null, "after": null});
    json!({"address": address, "mode": "ephemeral", "type": kind, "provider_name": provider, "change": change})
        .to_string()
}

#[cfg(test)]
mod tests {
    use serde_json::Value;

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
