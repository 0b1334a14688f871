//! The AWS credential chain: environment, profile, single sign-on, process, web identity, container, instance.

use aws_config::profile::ProfileFileCredentialsProvider;
use aws_config::provider_config::ProviderConfig;
use aws_config::{BehaviorVersion, Region, SdkConfig, profile};
use aws_credential_types::provider::error::CredentialsError;
use aws_runtime::env_config::file::EnvConfigFiles;
use aws_types::os_shim_internal::{Env, Fs};
use tokio::runtime::Runtime;

use super::sdk_connector::{http_client, network_cause};
use crate::error::CliError;
use crate::format::inert;

/// Whether the profile gets its credentials from another program, which could ask the person a question.
pub(crate) fn may_ask() -> bool {
    if std::env::var_os("AWS_ACCESS_KEY_ID").is_some_and(|key| !key.is_empty()) {
        // These come first in the chain.
        return false;
    }
    let Ok(runtime) = tokio::runtime::Builder::new_current_thread().build() else { return true };
    let files = EnvConfigFiles::default();
    let Ok(profiles) = runtime.block_on(profile::load(&Fs::real(), &Env::real(), &files, None)) else { return true };
    let mut name = profiles.selected_profile();
    // A profile can take its credentials from another one.
    for _ in 0..10 {
        let Some(profile) = profiles.get_profile(name) else { return false };
        if profile.get("credential_process").is_some() {
            return true;
        }
        match profile.get("source_profile").filter(|source| *source != name) {
            Some(source) => name = source,
            None => return false,
        }
    }
    true
}

/// Says why the chain has no credentials.
pub(crate) fn explain(runtime: &Runtime, error: &CredentialsError) -> String {
    let of_network = match error {
        CredentialsError::CredentialsNotLoaded(_) => None,
        _ => network_cause(error),
    };
    inert(&problem_of_profile(runtime).or(of_network).unwrap_or_else(|| cause(error)))
}

fn problem_of_profile(runtime: &Runtime) -> Option<String> {
    let files = EnvConfigFiles::default();
    let profiles = runtime.block_on(profile::load(&Fs::real(), &Env::real(), &files, None)).ok()?;
    let name = profiles.selected_profile();
    let Some(selected) = profiles.get_profile(name) else {
        return (!["", "default"].contains(&name)).then(|| {
            format!(
                "no AWS configuration file has the profile `{name}`; `aws configure list-profiles` lists the profiles"
            )
        });
    };

    let chain = std::iter::successors(Some(selected), |profile| profiles.get_profile(profile.get("source_profile")?));
    chain.take(10).any(|profile| profile.get("mfa_serial").is_some()).then(|| {
        format!(
            "the AWS profile `{name}` sets `mfa_serial`, but plangate cannot prompt for an MFA code. Run `eval \"$(aws configure \
             export-credentials --format env)\"` first"
        )
    })
}

/// The kind of failure. The error's own text is left out, because it may be the output of a credential helper.
fn cause(error: &CredentialsError) -> String {
    match error {
        CredentialsError::CredentialsNotLoaded(_) => "none were found in the AWS credential chain",
        CredentialsError::ProviderTimedOut(_) => "the credential chain took too long",
        CredentialsError::InvalidConfiguration(_) => "the AWS configuration file has an error",
        CredentialsError::ProviderError(_) => {
            "a credential provider failed (for example an expired SSO session, a failing `credential_process`, or a role that you cannot assume)"
        }
        _ => "the credential chain failed",
    }
    .to_owned()
}

/// Loads the AWS configuration, with the runtime that its clients need. `region` replaces the region of the chain.
///
/// # Errors
/// The asynchronous runtime cannot start.
pub(crate) fn load(region: Option<&str>) -> Result<(Runtime, SdkConfig), CliError> {
    load_profile(region, None)
}

/// Like [`load`]. A named `profile` wins over credentials in the environment.
///
/// # Errors
/// The asynchronous runtime cannot start.
pub(crate) fn load_profile(region: Option<&str>, profile: Option<&str>) -> Result<(Runtime, SdkConfig), CliError> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(|error| CliError::Machine(format!("cannot load AWS credentials: {error}")))?;
    let mut loader = aws_config::defaults(BehaviorVersion::latest()).http_client(http_client());
    if let Some(region) = region {
        loader = loader.region(Region::new(region.to_owned()));
    }
    if let Some(name) = profile {
        let region = region.map(|region| Region::new(region.to_owned()));
        let settings = ProviderConfig::default().with_http_client(http_client()).with_region(region);
        let provider = ProfileFileCredentialsProvider::builder().configure(&settings).profile_name(name).build();
        loader = loader.profile_name(name).credentials_provider(provider);
    }
    let config = runtime.block_on(loader.load());
    Ok((runtime, config))
}
