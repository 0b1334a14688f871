//! Finds the secrets that `terraform_remote_state` has copied into a state while another tool applied it. That data source loses
//! sensitive marks, so the plan that stops using such an output would show its old value.

use std::collections::BTreeSet;

use plangate_base::outputs::{Outputs, Withheld};
use plangate_plan::address::block_of_address;
use serde::Deserialize;
use serde_json::Value;

use crate::cloud::Secret;
use crate::error::Result;
use crate::phases::live_outputs::texts;
use crate::phases::plan_document;

const DATA_SOURCE: &str = "terraform_remote_state";

/// The outputs in a state: the address of each block, and the name and value of each output.
#[derive(Default)]
pub(super) struct FormerOutputs(Vec<(String, String, Value)>);

impl FormerOutputs {
    pub(super) fn from_state(bytes: &[u8]) -> Self {
        let text = std::str::from_utf8(bytes).ok().filter(|text| text.contains(DATA_SOURCE));
        let state: StoredState = text.and_then(|text| serde_json::from_str(text).ok()).unwrap_or_default();

        let mut found = Vec::new();
        for block in state.resources.into_iter().filter(|resource| resource.kind == DATA_SOURCE) {
            let module = block.module.map_or(String::new(), |module| block_of_address(&module) + ".");
            let address = format!("{module}data.{DATA_SOURCE}.{}", block.name);
            let outputs = block.instances.iter().filter_map(|one| one.attributes.outputs.get("value")?.as_object());
            found.extend(outputs.flatten().map(|(name, value)| (address.clone(), name.clone(), value.clone())));
        }
        Self(found)
    }

    /// Returns the values of the outputs that a source withholds, and of those that nothing vouches for and that the plan in
    /// `document` drops. The `unmapped` blocks still read their own backends.
    pub(super) fn secrets(
        &self,
        sources: &[&Outputs],
        unmapped: &BTreeSet<String>,
        document: &[u8],
    ) -> Result<Vec<Secret>> {
        let (mut withheld, mut unknown) = (Vec::new(), Vec::new());
        for (_, name, value) in self.0.iter().filter(|(address, ..)| !unmapped.contains(address)) {
            let mut reasons = sources.iter().filter_map(|source| source.withheld.get(name));
            if reasons.any(|reason| *reason != Withheld::TooLarge) {
                withheld.push(value);
            } else if sources.iter().all(|source| !source.values.contains_key(name)) {
                unknown.push(value);
            }
        }

        let mut secrets = texts(withheld);
        if !unknown.is_empty() {
            // A value that stays, such as the id of a VPC that is now looked up, would be redacted for good.
            let planned = plan_document::read::<PlannedValues>(document)?.planned_values.to_string();
            let stays = |text: &Secret| planned.contains(Value::from(text.expose()).to_string().trim_matches('"'));
            secrets.extend(texts(unknown).into_iter().filter(|text| !stays(text)));
        }

        // The public part of a sensitive object, such as its host, can have an output of its own.
        let published = texts(sources.iter().flat_map(|source| source.values.values()).map(|one| &one.value).collect());
        let published = BTreeSet::from_iter(published.iter().map(Secret::expose));
        secrets.retain(|text| !published.contains(text.expose()));
        Ok(secrets)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct PlannedValues {
    planned_values: Value,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct StoredState {
    resources: Vec<StoredResource>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct StoredResource {
    module: Option<String>,
    #[serde(rename = "type")]
    kind: String,
    name: String,
    instances: Vec<StoredInstance>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct StoredInstance {
    attributes: StoredAttributes,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct StoredAttributes {
    outputs: Value,
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn withheld_and_dropped_outputs_are_secrets_and_others_stay_readable() {
        let outputs = json!({"value": {"vpc": "vpc-old", "password": {"admin": "hunter2", "vpc": "vpc-new"}}});
        let state = json!({"resources": [{"module": "module.a[0]", "type": DATA_SOURCE, "name": "network",
            "instances": [{"attributes": {"outputs": outputs}}]}]});
        let former = FormerOutputs::from_state(state.to_string().as_bytes());
        let secrets = |sources: &[&Outputs], unmapped: &[&str], planned: &str| {
            let unmapped = unmapped.iter().map(|address| (*address).to_owned()).collect();
            let document = json!({ "planned_values": [planned] }).to_string();
            let found = former.secrets(sources, &unmapped, document.as_bytes()).unwrap();
            Vec::from_iter(found.iter().map(|secret| secret.expose().to_owned()))
        };
        let source = json!({"salt": "", "values": {"vpc": {"value": "vpc-new", "type": "string"}}, "withheld": {"password": "sensitive"}});
        let source: Outputs = serde_json::from_value(source).unwrap();

        assert_eq!(secrets(&[&source], &[], "hunter2"), ["hunter2"]);
        assert_eq!(secrets(&[], &[], "vpc-old vpc-new"), ["hunter2"]);
        assert!(secrets(&[], &["module.a.data.terraform_remote_state.network"], "").is_empty());
    }
}
