//! The engine on the proposer's machine. It only downloads.

use std::path::Path;
use std::process::{Command, Stdio};

use crate::building::module_env;

/// The engine with the proposer's environment, but for `TF_` settings that would change what it does.
pub(super) fn engine_command(program: &Path) -> Command {
    let mut command = Command::new(program);
    module_env::withhold_module_env(&mut command).stdin(Stdio::null()).stdout(Stdio::null());
    for (name, _) in std::env::vars_os() {
        // Credentials for registries and the proposer's own CLI configuration stay.
        let name_text = name.to_string_lossy();
        let kept = name_text.starts_with("TF_TOKEN_") || name_text == "TF_CLI_CONFIG_FILE";
        if name_text.starts_with("TF_") && !kept {
            command.env_remove(&name);
        }
    }
    command.env("CHECKPOINT_DISABLE", "1").env("TF_IN_AUTOMATION", "1");
    command
}

/// Runs it to its end, or gives its error.
pub(super) fn run(command: &mut Command) -> Result<(), String> {
    let output = command.output().map_err(|error| format!("cannot start OpenTofu/Terraform: {error}"))?;
    if output.status.success() {
        Ok(())
    } else {
        Err(error_text(&module_env::redact(&String::from_utf8_lossy(&output.stderr))))
    }
}

/// The engine's first error in one line, without the frame that it draws and without credentials in addresses.
fn error_text(message: &str) -> String {
    const SHOWN: usize = 1000;
    let message = message.find("Error: ").and_then(|start| message.get(start..)).unwrap_or(message);
    let lines = message.lines().map(|line| line.trim_matches(['│', '╷', '╵', ' ']));
    let words = lines.filter(|line| !line.is_empty()).flat_map(|line| line.split(' ')).map(|word| {
        let Some((scheme, rest)) = word.split_once("://") else { return word.to_owned() };
        let (host, path) = rest.split_once('/').unwrap_or((rest, ""));
        let host = host.rsplit_once('@').map_or(host, |(_, host)| host);
        if path.is_empty() { format!("{scheme}://{host}") } else { format!("{scheme}://{host}/{path}") }
    });
    let text = words.collect::<Vec<_>>().join(" ");
    let text: String =
        text.chars().map(|character| if character.is_control() { ' ' } else { character }).take(SHOWN).collect();
    if text.is_empty() { "the command failed without an error message".to_owned() } else { text }
}
