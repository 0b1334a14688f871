//! Reads several SSM parameters, and tells a missing parameter from an incomplete response.

use aws_sdk_ssm::Client;
use aws_sdk_ssm::error::SdkError;
use aws_sdk_ssm::operation::get_parameters::GetParametersError;
use aws_sdk_ssm::types::Parameter;

/// How many parameters a request can name.
pub const PARAMETERS_AT_ONCE: usize = 10;

/// Reads at most [`PARAMETERS_AT_ONCE`] parameters. The list has the name and value of each one that exists.
///
/// Returns `None` if the response does not account for every name: a list of approvers must never look absent by accident.
pub async fn get_parameters(
    client: &Client,
    names: &[String],
    decrypt: bool,
) -> Result<Option<Vec<Parameter>>, SdkError<GetParametersError>> {
    let response = client.get_parameters().set_names(Some(names.to_vec())).with_decryption(decrypt).send().await?;

    let missing = response.invalid_parameters().len();
    let found = response.parameters.unwrap_or_default();
    let is_complete = found.len() + missing == names.len()
        && found.iter().all(|parameter| parameter.name.is_some() && parameter.value.is_some());
    Ok(is_complete.then_some(found))
}
