//! What the log of a phase hides besides the workspace's secrets (`R22`): the values that the configuration, the state and the plan
//! mark as sensitive. Each is learned as soon as the runner has it.

use std::ffi::OsString;

use plangate_bundle::CheckedConfiguration;
use plangate_core::plan::document::PlanDocument;
use plangate_core::projection::{
    Redactions, SensitiveText, sensitive_texts_of_plan, sensitive_texts_of_state, sensitive_texts_of_variable,
};
use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::engine::Output;
use crate::error::{Result, RunnerError};
use crate::log::Log;
use crate::phase_context::PhaseContext;
use crate::prepare::Prepared;
use crate::variables;

/// Hides what the bundle itself gives to sensitive variables.
///
/// # Errors
/// The log cannot hide so many texts.
pub(crate) fn learn_configuration(configuration: &CheckedConfiguration, log: &mut Log) -> Result<()> {
    let texts = configuration.secret_texts().flat_map(|(_, text)| of_variable(&text.into()));
    let texts = texts.collect();
    log.learn_sensitive(texts)
}

/// Whether OpenTofu has encrypted a state.
pub(crate) fn is_encrypted(state: &[u8]) -> bool {
    #[derive(Deserialize)]
    struct Encrypted {
        #[serde(rename = "encrypted_data")]
        _data: IgnoredAny,
    }
    serde_json::from_slice::<Encrypted>(state).is_ok()
}

/// Hides what the workspace's state marks. The engine reads an encrypted one.
///
/// # Errors
/// The log cannot hide so many texts, or the engine cannot read the state.
pub(crate) fn learn_state(context: &mut PhaseContext<'_>, prepared: &Prepared, state: &[u8]) -> Result<()> {
    if !is_encrypted(state) {
        return context.log.learn_sensitive(sensitive_texts_of_state(state));
    }
    let arguments: Vec<OsString> =
        ["state", "pull"].map(OsString::from).into_iter().chain(prepared.variable_arguments()).collect();
    let output = Output::Keep(context.config.limits.document_bytes);
    let read = prepared.run(context, "state pull", &arguments, output)?;
    if read.code != 0 {
        return Err(RunnerError::gate(format!(
            "the encrypted state cannot be read: `state pull` ended with {}",
            read.describe()
        )));
    }
    context.log.learn_sensitive(sensitive_texts_of_state(&read.kept))
}

/// Hides what a plan document marks, what is withheld, and the values of sensitive variables in it.
///
/// # Errors
/// The log cannot hide so many texts, or the document cannot be read.
pub(crate) fn learn_plan(
    document: &[u8],
    withhold: &Redactions,
    configuration: &CheckedConfiguration,
    log: &mut Log,
) -> Result<()> {
    // The control plane refuses a document that it cannot read, and says why.
    let mut texts = PlanDocument::parse_untrusted(document)
        .map_or_else(|_| Vec::new(), |plan| sensitive_texts_of_plan(&plan, withhold));
    let variables = variables::planned(document)?.into_iter().filter(|(name, _)| configuration.is_secret(name));
    texts.extend(variables.flat_map(|(_, value)| of_variable(&value)));
    log.learn_sensitive(texts)
}

fn of_variable(value: &serde_json::Value) -> Vec<SensitiveText> {
    sensitive_texts_of_variable(value.to_string().as_bytes())
}
