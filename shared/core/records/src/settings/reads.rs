//! The workspaces whose outputs a workspace reads.

use std::collections::BTreeMap;

use plangate_base::ids::WorkspaceId;
use plangate_base::schema;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::settings::{SpecError, plain, require};

/// The most entries of `reads`.
pub(super) const MOST_READS: usize = 200;
/// The most entries of `output_readers`.
pub(super) const MOST_READERS: usize = 1000;

/// A workspace whose outputs the configuration reads.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.read")]
pub struct Read {
    /// The id of the workspace whose outputs are read. That workspace must list this workspace in its `output_readers`.
    pub workspace: WorkspaceId,
    /// Identifies the `terraform_remote_state` blocks that get that workspace's outputs, by the state location that
    /// they specify. Omit it for a Terragrunt `dependency`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub remote_state: Option<RemoteState>,
}

/// The arguments that identify a `terraform_remote_state` block.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.remote_state")]
pub struct RemoteState {
    /// The `backend` of the `terraform_remote_state` block, such as `s3`.
    #[schemars(length(max = 64), pattern(schema::LINE))]
    pub backend: String,
    /// The `config` arguments of the `terraform_remote_state` block that identify the state, such as `bucket` and
    /// `key`. The block can have more arguments.
    #[schemars(extend("minProperties" = 1, "maxProperties" = 16))]
    pub config: BTreeMap<String, Value>,
    /// The `workspace` argument of the `terraform_remote_state` block. If omitted, `default`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = 128), pattern(schema::LINE))]
    pub workspace: Option<String>,
}

impl RemoteState {
    /// The engine's workspace.
    pub fn engine_workspace(&self) -> &str {
        self.workspace.as_deref().unwrap_or("default")
    }

    /// Whether a block can fit both.
    fn overlaps(&self, other: &Self) -> bool {
        (&self.backend, self.engine_workspace()) == (&other.backend, other.engine_workspace())
            && self.config.iter().all(|(name, value)| other.config.get(name).is_none_or(|other| other == value))
    }
}

/// Checks the `reads` of the workspace `id`.
pub(super) fn validate(reads: &[Read], id: &WorkspaceId) -> Result<(), SpecError> {
    require("reads", reads.len() <= MOST_READS, "must have at most 200 entries")?;
    for (position, Read { workspace, remote_state }) in reads.iter().enumerate() {
        require(
            "reads.workspace",
            workspace != id,
            "must be another workspace: a workspace cannot read its own outputs",
        )?;
        let Some(state) = remote_state else { continue };
        require(
            "reads.remote_state.backend",
            plain(&state.backend, 64),
            "must be the name of a backend, such as `s3`",
        )?;
        let expected = "must have 1 to 16 fields, such as `bucket` and `key`";
        require("reads.remote_state.config", (1..=16).contains(&state.config.len()), expected)?;
        require(
            "reads.remote_state.workspace",
            plain(state.engine_workspace(), 128),
            "must be a name of 1 to 128 characters",
        )?;
        let others = reads.iter().take(position).filter(|other| other.workspace != *workspace);
        let is_clear = !others.filter_map(|other| other.remote_state.as_ref()).any(|other| other.overlaps(state));
        require(
            "reads.remote_state.config",
            is_clear,
            "must differ in at least one field between workspaces, so that each `terraform_remote_state` block \
             matches only one",
        )?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn no_block_can_fit_two_workspaces() {
        let [own, one, other] = [1, 2, 3].map(|byte| WorkspaceId::new([byte; 10]));
        let checked = |workspace: &WorkspaceId, state: Value| {
            let first = json!({"backend": "s3", "config": {"bucket": "b", "key": "one"}});
            let reads =
                json!([{"workspace": one, "remote_state": first}, {"workspace": workspace, "remote_state": state}]);
            validate(&serde_json::from_value::<Vec<Read>>(reads).unwrap(), &own).map_err(|error| error.field)
        };
        let bucket = json!({"backend": "s3", "config": {"bucket": "b"}});
        assert_eq!(checked(&other, bucket.clone()), Err("reads.remote_state.config"));
        assert_eq!(checked(&one, bucket), Ok(()));
        assert_eq!(checked(&other, json!({"backend": "s3", "config": {"key": "other"}})), Ok(()));
        assert_eq!(checked(&other, json!({"backend": "s3", "config": {"key": "one"}, "workspace": "test"})), Ok(()));
        assert_eq!(checked(&own, Value::Null), Err("reads.workspace"));
    }
}
