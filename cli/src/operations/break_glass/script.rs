//! The break-glass script. Its text is always the same; variables at its head contain the names of the workspace.
//!
//! The API may be down, so the script reads the other settings from the work order of an apply, directly from S3.

use super::target::{SecondFactor, Target};
use crate::format::quoted_for_shell;

/// The script without the variables.
const TEXT: &str = include_str!("script.sh");

/// The line that the variables replace.
const PLACEHOLDER: &str = "@names@";

/// The script for a workspace. Variables that the arguments do not set are empty, and the script finds their values.
pub(crate) fn script(target: &Target) -> String {
    let (second_factor, mfa) = match &target.second_factor {
        SecondFactor::Code(serial) => ("code", serial.as_deref()),
        SecondFactor::SignIn => ("sign-in", None),
    };
    let names = [
        ("name", target.name.as_deref(), "name of the workspace"),
        ("workspace", Some(target.workspace.as_str()), ""),
        ("region", Some(target.region.as_str()), ""),
        ("role", Some(target.role.as_str()), ""),
        ("exchange", Some(target.exchange_bucket.as_str()), "exchange bucket"),
        ("run", target.run.as_ref().map(|run| run.as_str()), "empty: the script finds the last applied run"),
        ("second_factor", Some(second_factor), ""),
        ("mfa", mfa, "empty: the script asks for it"),
        ("session", target.session.as_deref(), "empty: the script creates one from your user name"),
    ];
    let lines: Vec<String> =
        names.iter().map(|(name, value, note)| assignment(name, value.unwrap_or(""), note)).collect();
    TEXT.replacen(PLACEHOLDER, &lines.join("\n"), 1)
}

fn assignment(name: &str, value: &str, note: &str) -> String {
    let note = if note.is_empty() { String::new() } else { format!(" # {note}") };
    format!("{name}={}{note}", quoted_for_shell(value))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn placeholder_occurs_once() {
        assert_eq!(TEXT.matches(PLACEHOLDER).count(), 1);
        assert_eq!(TEXT.lines().filter(|line| *line == PLACEHOLDER).count(), 1);
    }
}
