//! Follows the refreshes of a plan. The error of one whose block was removed names no resource, so only its missing end tells.

use std::collections::BTreeSet;

use plangate_plan::address::block_of_address;
use serde_json::Value;

/// The addresses whose refresh has begun and not ended.
#[derive(Default)]
pub(super) struct OpenRefreshes(BTreeSet<String>);

impl OpenRefreshes {
    pub(super) fn learn(&mut self, line: &str) {
        if !line.contains("\"refresh_") {
            return;
        }
        let message: Value = serde_json::from_str(line).unwrap_or_default();
        let Some(address) = message.pointer("/hook/resource/addr").and_then(Value::as_str) else { return };
        match message.get("type").and_then(Value::as_str) {
            Some("refresh_start") => self.0.extend([address.to_owned()]),
            Some("refresh_complete") => drop(self.0.remove(address)),
            _ => {}
        }
    }

    /// Their blocks. An instance key can be a secret.
    pub(super) fn blocks(&self) -> BTreeSet<String> {
        self.0.iter().map(|address| block_of_address(address)).collect()
    }
}
