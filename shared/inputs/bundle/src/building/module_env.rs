//! Environment variables that only the download of modules gets, such as the token of a git credential helper.

use std::process::Command;

/// `PLANGATE_MODULE_ENV_GH_TOKEN` becomes `GH_TOKEN`.
pub(super) const PREFIX: &str = "PLANGATE_MODULE_ENV_";

/// Returns the variables, without the prefix.
pub(super) fn variables() -> impl Iterator<Item = (String, String)> {
    std::env::vars_os()
        .filter_map(|(name, value)| Some((name.to_str()?.strip_prefix(PREFIX)?.to_owned(), value.into_string().ok()?)))
}

/// Keeps the variables from a program.
pub fn withhold_module_env(command: &mut Command) -> &mut Command {
    variables().fold(command, |command, (name, _)| command.env_remove(format!("{PREFIX}{name}")))
}

/// Redacts their values in an error message.
pub(super) fn redact(message: &str) -> String {
    let secrets = variables().map(|(_, value)| value).filter(|value| value.trim().len() > "false".len());
    secrets.fold(message.to_owned(), |message, secret| message.replace(secret.trim(), "(redacted)"))
}
