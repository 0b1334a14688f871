//! Which clients the API serves. All of them get the same answers.

use plangate_api::{ErrorCode, RELEASE_HEADER, Release};
use plangate_control::Refusal;

use crate::events::api_gateway::HttpRequest;

impl HttpRequest {
    /// Refuses a client that names a release which cannot read today's answers. One that names none counts as current.
    pub(crate) fn require_supported_client(&self) -> Result<(), Refusal> {
        match self.header(RELEASE_HEADER).and_then(Release::parse) {
            Some(release) if release < Release::OLDEST_CLIENT => {
                let message = format!(
                    "this client is from plangate {release}, and the installation runs {}: update the CLI, action or job to {} or later",
                    Release::CURRENT,
                    Release::OLDEST_CLIENT
                );
                Err(Refusal::new(ErrorCode::InvalidRequest, message))
            }
            _ => Ok(()),
        }
    }
}
