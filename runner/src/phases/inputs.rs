//! The inputs of a Terragrunt unit. The runner never starts Terragrunt: it only puts outputs into what the proposer has rendered.

use std::collections::BTreeMap;

use plangate_bundle::{CheckedConfiguration, VerifiedBundle};
use plangate_records::failure::FailureReason;
use serde_json::Value;

use crate::error::{Result, RunnerError};
use crate::phase_context::PhaseContext;
use crate::phases::reads::Reads;
use crate::phases::variables::planned;

/// The values by the names of their variables. Other bundles have none.
pub(crate) struct Inputs(BTreeMap<String, Value>);

impl Inputs {
    /// Gives the engine the inputs, and adds the workspaces whose outputs they have to `reads`.
    pub(crate) fn bind(
        context: &mut PhaseContext<'_>,
        bundle: &VerifiedBundle,
        configuration: &CheckedConfiguration,
        reads: &mut Reads,
    ) -> Result<Self> {
        let inputs = bundle.bind_inputs(configuration, context.order)?;
        for name in &inputs.mocked {
            context
                .log
                .text(&format!("plangate: this plan has mock outputs of the dependency {}", name.escape_debug()));
        }
        reads.used.extend(inputs.sources);
        Ok(Self(inputs.values))
    }

    pub(crate) fn names(&self) -> impl Iterator<Item = &String> {
        self.0.keys()
    }

    /// Checks that the plan in `document` was made with them. The projection shows only their names.
    ///
    /// # Errors
    /// `approval-not-signed`.
    pub(crate) fn check(&self, document: &[u8]) -> Result<()> {
        if self.0.is_empty() {
            return Ok(());
        }
        let planned = planned(document)?;
        match self.0.iter().find(|(name, value)| !is_same(value, planned.get(*name).unwrap_or(&Value::Null))) {
            None => Ok(()),
            Some((name, _)) => {
                let detail = format!(
                    "the plan file has another value for the input `{name}` than the bundle and the outputs give"
                );
                Err(RunnerError::failed(FailureReason::ApprovalNotSigned, detail))
            }
        }
    }
}

/// Engines write numbers anew, such as `1.50` and `1e3`. Whole ones are compared digit by digit.
fn is_same(given: &Value, planned: &Value) -> bool {
    match (given, planned) {
        (Value::Number(given), Value::Number(planned)) if given.as_str().contains(['.', 'e', 'E']) => {
            given.as_f64() == planned.as_f64()
        }
        (Value::Array(given), Value::Array(planned)) => {
            given.len() == planned.len() && given.iter().zip(planned).all(|(given, planned)| is_same(given, planned))
        }
        (Value::Object(given), Value::Object(planned)) => {
            given.len() == planned.len()
                && given.iter().all(|(name, given)| planned.get(name).is_some_and(|planned| is_same(given, planned)))
        }
        _ => given == planned,
    }
}
