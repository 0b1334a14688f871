//! Signs requests with the caller's AWS credentials (SigV4).

use std::sync::{Mutex, PoisonError};
use std::time::{Duration, SystemTime};

use aws_credential_types::Credentials;
use aws_credential_types::provider::{ProvideCredentials, SharedCredentialsProvider};
use aws_sigv4::http_request::{SignableBody, SignableRequest, SigningSettings, sign};
use aws_sigv4::sign::v4;
use http::{Method, Uri};

use crate::api::credentials;
use crate::error::CliError;

/// Credentials that expire within this time are renewed.
const MARGIN: Duration = Duration::from_secs(120);

/// Signs requests with credentials from the AWS credential chain.
pub(crate) struct Signer {
    runtime: tokio::runtime::Runtime,
    provider: SharedCredentialsProvider,
    service: &'static str,
    region: String,
    cached: Mutex<Option<Credentials>>,
}

impl Signer {
    /// A signer for a service in `region`, or else in the region of the credential chain.
    ///
    /// # Errors
    /// There is no region or no credential provider.
    pub(crate) fn from_chain(service: &'static str, region: Option<&str>) -> Result<Self, CliError> {
        let (runtime, config) = credentials::load(region)?;
        let region = config.region().ok_or(CliError::NoRegion)?.to_string();
        let provider =
            config.credentials_provider().ok_or_else(|| CliError::Credentials { detail: "no provider".into() })?;
        Ok(Self { runtime, provider, service, region, cached: Mutex::new(None) })
    }

    /// The headers with the signature of a request at the time `now`.
    ///
    /// # Errors
    /// There are no credentials.
    pub(crate) fn headers(
        &self,
        method: &Method,
        uri: &Uri,
        headers: &[(&str, &str)],
        body: &[u8],
        now: SystemTime,
    ) -> Result<Vec<(String, String)>, CliError> {
        let credentials = self.credentials(now)?;
        sign_as(credentials, (self.service, &self.region), method, uri, headers, body, now)
    }

    fn credentials(&self, now: SystemTime) -> Result<Credentials, CliError> {
        let fresh = |cached: &Credentials| cached.expiry().is_none_or(|expiry| now + MARGIN < expiry);
        // Other threads wait here, so that the credentials are fetched once.
        let mut cached = self.cached.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(cached) = cached.as_ref().filter(|cached| fresh(cached)) {
            return Ok(cached.clone());
        }
        let credentials = self
            .runtime
            .block_on(self.provider.provide_credentials())
            .map_err(|error| CliError::Credentials { detail: credentials::explain(&self.runtime, &error) })?;
        *cached = Some(credentials.clone());
        Ok(credentials)
    }
}

fn sign_as(
    credentials: Credentials,
    (service, region): (&str, &str),
    method: &Method,
    uri: &Uri,
    headers: &[(&str, &str)],
    body: &[u8],
    now: SystemTime,
) -> Result<Vec<(String, String)>, CliError> {
    let signing = |error: &dyn std::fmt::Display| CliError::Signing(error.to_string());
    let identity = credentials.into();
    let params = v4::SigningParams::builder()
        .identity(&identity)
        .region(region)
        .name(service)
        .time(now)
        // The defaults are right for all services except S3: path segments are encoded twice and dots are resolved.
        .settings(SigningSettings::default())
        .build()
        .map_err(|error| signing(&error))?
        .into();
    let address = uri.to_string();
    let request = SignableRequest::new(method.as_str(), address, headers.iter().copied(), SignableBody::Bytes(body))
        .map_err(|error| signing(&error))?;
    let (instructions, _) = sign(request, &params).map_err(|error| signing(&error))?.into_parts();
    let (signed, _) = instructions.into_parts();
    Ok(signed.into_iter().map(|header| (header.name().to_owned(), header.value().to_owned())).collect())
}
