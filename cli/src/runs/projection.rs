//! Downloads the projection of a run and verifies its digest before it is shown.

use plangate_api::{ErrorCode, RedactedPlanAnswer, RunView};
use plangate_base::digest::Digest;
use plangate_redacted_plan::RedactedPlanView;

use crate::api::Api;
use crate::error::CliError;

/// The maximum size of a projection that is shown, in bytes.
pub(crate) const LIMIT: u64 = 256 * 1024 * 1024;

/// A projection with a verified digest. Only [`fetch`] creates it.
#[derive(Debug)]
pub(crate) struct VerifiedRedactedPlan {
    digest: Digest,
    bytes: Vec<u8>,
}

/// Downloads the projection of `run`.
///
/// # Errors
/// The API refuses, or the digest of the bytes differs from that in the response or in the run's record.
pub(crate) fn fetch(api: &Api<'_>, run: &RunView) -> Result<VerifiedRedactedPlan, CliError> {
    let body = api.get_raw(&["v1", "runs", run.run.id.as_str(), "projection"], &[])?;
    let answer: RedactedPlanAnswer = api.decode_exact(&body)?;
    let bytes = match (answer.projection, answer.url) {
        (Some(exact), _) => exact.get().as_bytes().to_vec(),
        (None, Some(_)) if answer.bytes > LIMIT => {
            return Err(CliError::Projection(format!("it has {} bytes, more than {LIMIT}", answer.bytes)));
        }
        (None, Some(url)) => api.download(&url, answer.bytes, answer.digest)?,
        (None, None) => {
            return Err(CliError::Projection("the response contains neither the plan nor a download URL".to_owned()));
        }
    };
    VerifiedRedactedPlan::check(bytes, answer.digest, run.projection_digest().unwrap_or(answer.digest))
}

/// Like [`fetch`], if the run has a projection already.
pub(crate) fn fetch_if_present(api: &Api<'_>, run: &RunView) -> Result<Option<VerifiedRedactedPlan>, CliError> {
    if run.run.projection.is_none() || run.is_shown_purged() {
        return Ok(None);
    }
    match fetch(api, run) {
        Ok(projection) => Ok(Some(projection)),
        Err(error) if error.is(ErrorCode::NotThereYet) => Ok(None),
        Err(error) => Err(error),
    }
}

impl VerifiedRedactedPlan {
    pub(crate) fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    fn check(bytes: Vec<u8>, answered: Digest, recorded: Digest) -> Result<Self, CliError> {
        let found = Digest::of(&bytes);
        match [answered, recorded].into_iter().find(|digest| *digest != found) {
            Some(expected) => Err(CliError::DigestMismatch { what: "redacted plan", expected, found }),
            None => Ok(Self { digest: found, bytes }),
        }
    }

    /// The digest of the exact bytes, which a decision contains.
    pub(crate) const fn digest(&self) -> Digest {
        self.digest
    }

    /// The changes.
    ///
    /// # Errors
    /// The bytes are not a projection.
    pub(crate) fn view(&self) -> Result<RedactedPlanView<'_>, CliError> {
        view(&self.bytes)
    }

    /// The projection for `--json`, with its exact bytes.
    ///
    /// # Errors
    /// The bytes are not JSON.
    pub(crate) fn to_answer(&self) -> Result<RedactedPlanAnswer, CliError> {
        let exact =
            serde_json::from_slice(&self.bytes).map_err(|_| CliError::Projection("it is not JSON".to_owned()))?;
        Ok(RedactedPlanAnswer {
            digest: self.digest,
            bytes: self.bytes.len() as u64,
            projection: Some(exact),
            url: None,
        })
    }
}

/// Reads a projection.
///
/// # Errors
/// The bytes are not a projection.
pub(crate) fn view(bytes: &[u8]) -> Result<RedactedPlanView<'_>, CliError> {
    RedactedPlanView::parse(bytes).map_err(|error| CliError::Projection(error.to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn projection_with_another_digest_is_rejected() {
        let (good, other) = (Digest::of(b"{}"), Digest::of(b"{ }"));
        assert!(VerifiedRedactedPlan::check(b"{}".to_vec(), good, good).is_ok());
        for (answered, recorded) in [(other, good), (good, other), (other, other)] {
            let error = VerifiedRedactedPlan::check(b"{}".to_vec(), answered, recorded).unwrap_err();
            assert!(
                matches!(error, CliError::DigestMismatch { expected, found, .. } if expected == other && found == good)
            );
        }
    }
}
