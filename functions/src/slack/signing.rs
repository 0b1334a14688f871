//! The signing secrets of Slack, and the verification of requests.

use std::time::Duration;

use plangate_base::time::Timestamp;
use plangate_control::ports::parameters::Parameters;
use plangate_control::ports::workflow::WorkflowError;
use plangate_slack::{Secret, Secrets, SignatureError, Signed, Verified};

use crate::runtime::Cached;

/// How long the secrets are cached.
const CACHED: Duration = Duration::from_secs(300);

/// After a wrong signature, the secrets are read again if they are at least this old, because they may have been replaced. The limit
/// prevents that random signatures cause a call of Parameter Store each.
const MINIMUM_AGE: Duration = Duration::from_secs(10);

/// Why a request was not verified.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum VerificationError {
    /// The signature is missing, old or wrong.
    Signature(SignatureError),
    /// The secrets cannot be read.
    Unavailable(WorkflowError),
}

/// The cached signing secrets.
#[derive(Debug)]
pub(crate) struct SigningSecrets(Cached<Secrets>);

impl SigningSecrets {
    pub(crate) const fn new() -> Self {
        Self(Cached::new())
    }

    /// Verifies a request with the current secret, or with the previous one if it has a name.
    pub(crate) async fn verify<'a>(
        &self,
        parameters: &dyn Parameters,
        names: (&str, &str),
        signed: Signed<'a>,
        now: Timestamp,
    ) -> Result<Verified<'a>, VerificationError> {
        let mut fresh = false;
        let secrets = match self.0.get(CACHED) {
            Some(secrets) => secrets,
            None => {
                fresh = true;
                self.read(parameters, names).await?
            }
        };
        let verified = match signed.check(&secrets, now) {
            Err(SignatureError::Mismatch) if !fresh && self.0.get(MINIMUM_AGE).is_none() => {
                signed.check(&self.read(parameters, names).await?, now)
            }
            verified => verified,
        };
        verified.map_err(VerificationError::Signature)
    }

    async fn read(&self, parameters: &dyn Parameters, names: (&str, &str)) -> Result<Secrets, VerificationError> {
        let unavailable = VerificationError::Unavailable;
        let missing = || WorkflowError { call: "GetParameter", error: "the signing secret is missing".to_owned() };
        let current = parameters.secret(names.0).await.map_err(unavailable)?;
        let current = current.as_deref().and_then(Secret::new).ok_or_else(missing).map_err(unavailable)?;
        let previous = match names.1 {
            "" => None,
            // The parameter is deleted after a rotation.
            name => parameters.secret(name).await.map_err(unavailable)?.as_deref().and_then(Secret::new),
        };
        let secrets = Secrets { current, previous };
        self.0.put(secrets.clone());
        Ok(secrets)
    }
}
