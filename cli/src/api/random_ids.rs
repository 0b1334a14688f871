//! Random ids for requests and workspaces.

use plangate_base::ids::{RequestId, WorkspaceId};
use ring::rand::{SecureRandom as _, SystemRandom};

use crate::error::CliError;

fn random_bytes<const N: usize>() -> Result<[u8; N], CliError> {
    let mut bytes = [0; N];
    SystemRandom::new()
        .fill(&mut bytes)
        .map_err(|_| CliError::Machine("the random number generator of this machine failed".to_owned()))?;
    Ok(bytes)
}

/// A new request id of 128 random bits. The API treats all requests with one id as the same request.
pub(crate) fn request_id() -> Result<RequestId, CliError> {
    let text = random_bytes::<16>()?.iter().fold(String::new(), |text, byte| text + &format!("{byte:02x}"));
    text.parse().map_err(|error| CliError::Machine(format!("{error}")))
}

/// A new workspace id.
pub(crate) fn workspace_id() -> Result<WorkspaceId, CliError> {
    Ok(WorkspaceId::new(random_bytes()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_id_differs_from_the_one_before() {
        assert_ne!(request_id().unwrap(), request_id().unwrap());
        assert_ne!(workspace_id().unwrap(), workspace_id().unwrap());
    }
}
