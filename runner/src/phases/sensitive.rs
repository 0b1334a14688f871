//! What the log of a phase hides besides the workspace's secrets (`R22`): the values that the configuration and the plan
//! mark as sensitive. Each is learned as soon as the runner has it.

use plangate_bundle::CheckedConfiguration;
use plangate_plan::document::PlanDocument;
use plangate_plan::projection::{Redactions, SensitiveText, sensitive_texts_of_plan, sensitive_texts_of_variable};

use crate::error::Result;
use crate::log::Log;
use crate::phases::variables;

/// Hides what the bundle itself gives to sensitive variables.
///
/// # Errors
/// The log cannot hide so many texts.
pub(crate) fn learn_configuration(configuration: &CheckedConfiguration, log: &mut Log) -> Result<()> {
    log.learn_sensitive(of_configuration(configuration))
}

/// What the bundle itself gives to sensitive variables.
pub(crate) fn of_configuration(configuration: &CheckedConfiguration) -> Vec<SensitiveText> {
    configuration.secret_texts().flat_map(|(_, text)| of_variable(&text.into())).collect()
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
