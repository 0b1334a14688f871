//! `plangate completions`

use clap_complete::Shell;
use clap_complete::env::Shells;

use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;
use crate::shell::complete;

/// Prints the completion script of a shell. The script calls this program for each completion, so it also completes the names
/// of runs and workspaces.
pub(crate) fn completions(console: &Console, shell: Shell) -> Result<Exit, CliError> {
    console.out_exact(&script(shell)?)?;
    Ok(Exit::Success)
}

fn script(shell: Shell) -> Result<Vec<u8>, CliError> {
    let mut text = Vec::new();
    if let Some(completer) = Shells::builtins().completer(&shell.to_string()) {
        let program = "plangate";
        completer
            .write_registration(complete::VARIABLE, program, program, program, &mut text)
            .map_err(CliError::Output)?;
    }
    if shell == Shell::Zsh {
        // zsh loads an installed script at the first completion, as the function `_plangate`, and expects an answer.
        text.extend_from_slice(b"[[ ${funcstack[1]} != _plangate ]] || _clap_dynamic_completer_plangate \"$@\"\n");
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use clap::ValueEnum as _;

    use super::*;

    #[test]
    fn each_shell_has_a_script() {
        for shell in Shell::value_variants() {
            let text = String::from_utf8(script(*shell).unwrap()).unwrap();
            assert!(text.contains(complete::VARIABLE) && text.contains("plangate"), "{shell}: {text}");
        }
    }
}
