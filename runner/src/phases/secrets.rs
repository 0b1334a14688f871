//! The workspace's secrets (`R21`): read under the workspace's role, and hidden at once in all output.

use std::collections::{BTreeMap, BTreeSet};

use plangate_records::failure::FailureReason;
use plangate_records::settings::workspace::SecretReference;

use crate::cloud::{Cloud, Secret};
use crate::error::{Result, RunnerError};
use crate::log::Log;

/// Values by the names of their variables.
pub(crate) type Secrets = BTreeMap<String, Secret>;

/// Reads the values of `references`; from here on `log` hides them.
///
/// # Errors
/// `secret-unavailable`, naming the parameters and never a value.
pub(crate) fn resolve(cloud: &dyn Cloud, references: &[SecretReference], log: &mut Log) -> Result<Secrets> {
    let values = read(cloud, references.iter().map(|reference| &reference.parameter), log)?;
    references
        .iter()
        .map(|reference| match values.get(&reference.parameter) {
            Some(value) => Ok((reference.variable.clone(), value.clone())),
            None => {
                let detail =
                    format!("the Parameter Store parameter `{}` does not exist, or the workspace's role is not allowed to read it", reference.parameter);
                Err(RunnerError::failed(FailureReason::SecretUnavailable, detail))
            }
        })
        .collect()
}

/// Reads the values of `parameters`, those that exist; from here on `log` hides them.
///
/// # Errors
/// `secret-unavailable`.
pub(crate) fn read<'n>(
    cloud: &dyn Cloud,
    parameters: impl Iterator<Item = &'n String>,
    log: &mut Log,
) -> Result<BTreeMap<String, Secret>> {
    let names: Vec<String> = parameters.collect::<BTreeSet<_>>().into_iter().cloned().collect();
    if names.is_empty() {
        return Ok(BTreeMap::new());
    }
    let values = cloud.parameters(&names).map_err(|error| error.because(FailureReason::SecretUnavailable))?;
    log.learn(values.values());
    Ok(values)
}
