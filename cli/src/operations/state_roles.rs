//! Access to a workspace's state under its adopt role or its break-glass role.

use std::time::SystemTime;

use aws_config::SdkConfig;
use aws_credential_types::Credentials;
use aws_credential_types::provider::SharedCredentialsProvider;
use plangate_base::ids::WorkspaceId;
use plangate_records::settings::workspace::{StateLocation, WorkspaceSpec};
use tokio::runtime::Runtime;

use crate::api::credentials;
use crate::api::s3_object::{Bucket, cause};
use crate::args::break_glass::BreakGlassLogin;
use crate::error::CliError;
use crate::output::console::Console;

/// The identity that assumes the break-glass roles of one command.
pub(crate) struct BreakGlassUser {
    profile: Option<String>,
    /// A code is valid once, so all roles are assumed from one session.
    mfa_session: Option<Credentials>,
}

impl BreakGlassUser {
    /// Asks for the MFA code, if the arguments name a device.
    pub(crate) fn sign_in(console: &Console, args: &BreakGlassLogin, region: &str) -> Result<Self, CliError> {
        let profile = args.break_glass_profile.clone();
        let Some(serial) = &args.mfa_serial else { return Ok(Self { profile, mfa_session: None }) };

        let code = console.answer("Code of your MFA device: ")?.replace(char::is_whitespace, "");
        let (runtime, config) = credentials::load_profile(Some(region), profile.as_deref())?;
        let request = aws_sdk_sts::Client::new(&config).get_session_token().serial_number(serial).token_code(code);
        let session = runtime.block_on(request.duration_seconds(3600).send()).map_err(|error| {
            let remedy =
                "check the device and the code, and that `--break-glass-profile` has the access key of your IAM user";
            CliError::Machine(format!("AWS refused the MFA sign-in ({}): {remedy}", cause(&error)))
        })?;
        Ok(Self { profile, mfa_session: session.credentials.map(to_credentials) })
    }

    /// Returns the bucket of a workspace's state.
    pub(crate) fn open(&self, id: &WorkspaceId, spec: &WorkspaceSpec) -> Result<Bucket, String> {
        let role = break_glass_role(id, spec);
        let loaded = credentials::load_profile(Some(&spec.state.region), self.profile.as_deref());
        let (runtime, mut config) = loaded.map_err(|error| error.to_string())?;
        if let Some(session) = &self.mfa_session {
            config =
                config.into_builder().credentials_provider(SharedCredentialsProvider::new(session.clone())).build();
        }

        let remedy = "your identity must be listed in the workspace's BreakGlassPrincipalArns or BreakGlassPermissionSet. Select those credentials \
         with `--break-glass-profile`; an IAM user also needs `--mfa-serial` (docs/operate/break-glass.md#create-the-break-glass-role)";
        open_as(&role, "plangate-state-move", (runtime, config), &spec.state)
            .map_err(|cause| format!("{cause}: {remedy}"))
    }
}

/// The ARN of a workspace's break-glass role.
pub(crate) fn break_glass_role(id: &WorkspaceId, spec: &WorkspaceSpec) -> String {
    let account = spec.apply_role.split(":role/").next().unwrap_or_default();
    format!("{account}:role/plangate/break-glass/{id}-break-glass")
}

/// Returns the bucket of a state, under the `role` that can only create it.
pub(crate) fn open_to_adopt(role: &str, state: &StateLocation) -> Result<Bucket, String> {
    let caller = credentials::load(Some(&state.region)).map_err(|error| error.to_string())?;
    open_as(role, "plangate-state-adopt", caller, state).map_err(|cause| {
        format!("{cause}: add your IAM role to the parameter AdoptPrincipalArns of the workspace's stack")
    })
}

fn open_as(
    role: &str,
    session_name: &str,
    (runtime, config): (Runtime, SdkConfig),
    state: &StateLocation,
) -> Result<Bucket, String> {
    let request = aws_sdk_sts::Client::new(&config).assume_role().role_arn(role).role_session_name(session_name);
    let assumed =
        runtime.block_on(request.send()).map_err(|error| format!("you cannot assume `{role}` ({})", cause(&error)))?;
    let session = assumed.credentials.ok_or("STS returned no session")?;

    let config = aws_sdk_s3::config::Builder::from(&config).credentials_provider(to_credentials(session)).build();
    Ok(Bucket { runtime, client: aws_sdk_s3::Client::from_conf(config), name: state.bucket.clone(), acl: None })
}

fn to_credentials(session: aws_sdk_sts::types::Credentials) -> Credentials {
    let expiry = SystemTime::try_from(session.expiration).ok();
    Credentials::new(session.access_key_id, session.secret_access_key, Some(session.session_token), expiry, "sts")
}
