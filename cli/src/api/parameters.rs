//! Reads parameters of SSM.

use aws_sdk_ssm::types::Parameter;
use plangate_aws::get_parameters;

use crate::error::CliError;

/// Reads at most [`plangate_aws::PARAMETERS_AT_ONCE`] parameters. The result lacks those that do not exist.
///
/// # Errors
/// SSM does not respond, refuses, or omits a name.
pub(crate) async fn read(ssm: &aws_sdk_ssm::Client, names: &[String]) -> Result<Vec<Parameter>, CliError> {
    let answer = get_parameters(ssm, names, false).await;
    let found = answer.map_err(|error| CliError::store(&place(names), &error))?;
    found.ok_or_else(|| incomplete(names))
}

/// The error for a response without what was requested.
pub(crate) fn incomplete(names: &[String]) -> CliError {
    CliError::unusable_response(&place(names), "an incomplete response")
}

fn place(names: &[String]) -> String {
    names.first().cloned().unwrap_or_default()
}
