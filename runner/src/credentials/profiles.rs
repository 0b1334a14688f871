//! The files in which the engine finds its AWS profiles.

use std::ffi::OsString;
use std::fmt::Write as _;

use crate::credentials::process;
use crate::engine::PATH;
use crate::error::Result;
use crate::folder::Folder;
use crate::phase_context::PhaseContext;

/// Writes the files, and returns the variables that lead to them. A profile has the number of its session, or none for the task's own role.
pub(super) fn write(
    profiles: &[(&str, Option<usize>)],
    context: &PhaseContext<'_>,
    folder: &Folder,
) -> Result<Vec<(OsString, OsString)>> {
    let own = |name: &str| context.invocation.credentials().get(name);
    let (mut configuration, mut credentials) = (String::new(), String::new());
    for (name, session) in profiles {
        let _ = writeln!(configuration, "[{}{name}]", if *name == "default" { "" } else { "profile " });
        configuration.extend(context.default_region().map(|region| format!("region = {region}\n")));
        // A profile without credentials leads to the container's endpoint.
        match (session, own("AWS_ACCESS_KEY_ID"), own("AWS_SECRET_ACCESS_KEY"), own("AWS_SESSION_TOKEN")) {
            // Providers with the first SDK for Go read no configuration file, and would go on to the task's own role.
            (Some(number), ..) => {
                credentials += &format!("[{name}]\ncredential_process = {}\n", process::command(*number))
            }
            (None, Some(id), Some(secret), Some(token)) => {
                credentials += &format!(
                    "[{name}]\naws_access_key_id = {id}\naws_secret_access_key = {secret}\naws_session_token = {token}\n"
                );
            }
            (None, ..) => {}
        }
    }
    let programs = process::install(folder, context.user.is_some())?;
    Ok(vec![
        ("AWS_CONFIG_FILE".into(), folder.give("aws-config", configuration.as_bytes())?.into()),
        ("AWS_SHARED_CREDENTIALS_FILE".into(), folder.give("aws-credentials", credentials.as_bytes())?.into()),
        ("PATH".into(), format!("{PATH}:{}", programs.display()).into()),
    ])
}
