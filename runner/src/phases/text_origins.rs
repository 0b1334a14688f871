//! Where the values of the variables come from. Those from outside the reviewed files are shown only in a harmless form.

use std::collections::{BTreeMap, BTreeSet};

use plangate_bundle::{FileOrigin, VerifiedBundle};
use plangate_plan::document::TextOrigins;
use plangate_plan::value::Value;
use plangate_records::protocol::order::WorkOrder;
use plangate_secrets::harmless::doubtful_words;

use crate::error::{Result, RunnerError};
use crate::plan_file;

/// The name of the planned commit in a plan file. The run of a pull request names another one after its merge.
const MEMBER: &str = "plangate/commit";
const MAX_COMMIT_BYTES: u64 = 64;

/// What a run passes to its variables.
pub(crate) struct PassedValues {
    pub(crate) origins: TextOrigins,
    /// The JSON of the variables that the proposal and the workspace set.
    outside: String,
}

impl PassedValues {
    /// Reads the variable files, before any code of the configuration can change them.
    pub(crate) fn read(source: &VerifiedBundle, order: &WorkOrder) -> Self {
        let texts = |origin| {
            let json = to_json(&source.variables_from(origin));
            BTreeSet::from_iter(Value::of_document(&json).iter().flat_map(Value::texts).map(str::to_owned))
        };
        let committed = texts(FileOrigin::Repository);
        let origins = TextOrigins {
            committed: committed.iter().flat_map(|text| doubtful_words(text)).map(str::to_owned).collect(),
            public: texts(FileOrigin::PublicEnvironment),
            commits: order.commit.iter().map(ToString::to_string).collect(),
        };

        let mut outside = source.variables_from(FileOrigin::Proposal);
        outside.push(order.variables.clone());
        Self { origins, outside: to_json(&outside) }
    }

    /// Returns the variables that the proposal and the workspace set.
    pub(crate) fn outside(&self) -> Value<'_> {
        Value::of_document(&self.outside).unwrap_or(Value::Null)
    }

    /// Returns the plan file with the planned commit.
    pub(crate) fn added_to(&self, plan: Vec<u8>) -> Result<Vec<u8>> {
        match self.origins.commits.first() {
            Some(commit) => plan_file::with_member(plan, MEMBER, commit.as_bytes()).map_err(damaged),
            None => Ok(plan),
        }
    }

    /// Takes the commit from a plan file, so that the apply redacts as the plan has.
    pub(crate) fn read_commit(&mut self, plan: &[u8]) -> Result<()> {
        let commit = plan_file::member(plan, MEMBER, MAX_COMMIT_BYTES).map_err(damaged)?;
        self.origins.commits.extend(commit.map(String::from_utf8).transpose().map_err(damaged)?);
        Ok(())
    }
}

fn to_json(files: &[BTreeMap<String, serde_json::Value>]) -> String {
    serde_json::to_string(files).unwrap_or_default()
}

fn damaged<E>(_: E) -> RunnerError {
    RunnerError::gate(format!("cannot read or write `{MEMBER}` inside the plan file"))
}
