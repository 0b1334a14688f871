//! Questions of git and ssh while the engine fetches modules: for a password, a passphrase or an unknown host key.
//!
//! Both ask on the terminal and not on the streams of the engine. Without a person there, they would wait for ever.

use std::env::{var, var_os};
use std::process::{Command, Stdio};

/// Makes git and ssh fail where they would ask. Programs that answer for the proposer still do: credential helpers, an SSH agent,
/// `GIT_ASKPASS`, and `SSH_ASKPASS` if ssh is told to use nothing else.
pub fn forbid(engine: &mut Command) {
    engine.env("GIT_TERMINAL_PROMPT", "0");
    if var_os("GCM_INTERACTIVE").is_none() {
        // Git Credential Manager would open a window.
        engine.env("GCM_INTERACTIVE", "never");
    }
    if var("SSH_ASKPASS_REQUIRE").is_ok_and(|required| required.eq_ignore_ascii_case("force")) {
        return;
    }
    // Desktops set it to a program that opens a window. Git uses it too.
    engine.env_remove("SSH_ASKPASS");
    if let Some(command) = chosen_ssh().and_then(|command| in_batch_mode(&command)) {
        engine.env("GIT_SSH_COMMAND", command);
    }
}

/// The command by which git starts ssh. `None` if `GIT_SSH` names a program, which takes no options.
fn chosen_ssh() -> Option<String> {
    let configured = || {
        let git =
            Command::new("git").args(["config", "--get", "core.sshCommand"]).stdin(Stdio::null()).output().ok()?;
        let command = String::from_utf8(git.stdout).ok()?.trim().to_owned();
        (!command.is_empty()).then_some(command)
    };
    let chosen = var("GIT_SSH_COMMAND").ok().or_else(configured);
    chosen.or_else(|| var_os("GIT_SSH").is_none().then(|| "ssh".to_owned()))
}

/// The command with an option by which OpenSSH asks nothing. `None` for another program, which may not know the option. Git
/// itself appends options in the same way. Of two values, ssh uses the first one, so that of the proposer wins.
fn in_batch_mode(command: &str) -> Option<String> {
    let program = command.split_whitespace().find(|word| !word.contains('='))?.trim_matches(['"', '\'']);
    (program.rsplit('/').next() == Some("ssh")).then(|| format!("{command} -o BatchMode=yes"))
}

/// What the proposer can do about an error of git or ssh that an answer would have prevented.
pub(crate) fn advice(error: &str) -> Option<&'static str> {
    const ADVICE: [(&str, &str); 5] = [
        (
            "Host key verification failed",
            "Connect to the host once with `ssh`, or add its key to `~/.ssh/known_hosts`.",
        ),
        ("Permission denied (", "Load a key that has access into your SSH agent with `ssh-add`."),
        ("terminal prompts disabled", LOG_IN),
        ("could not read Username", LOG_IN),
        ("Authentication failed", LOG_IN),
    ];
    ADVICE.into_iter().find_map(|(found, advice)| error.contains(found).then_some(advice))
}

const LOG_IN: &str = "Store a token for the host in a git credential helper, or run the command in a terminal. In the CI job, \
    list the helper's environment variables in `module-env`.";

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_openssh_gets_the_option() {
        let own = "GIT_TRACE=1 /usr/bin/ssh -i key";
        assert_eq!(in_batch_mode(own), Some(format!("{own} -o BatchMode=yes")));
        assert_eq!(in_batch_mode("'ssh'"), Some("'ssh' -o BatchMode=yes".to_owned()));
        for other in ["plink", "ssh-wrapper -i key", ""] {
            assert_eq!(in_batch_mode(other), None, "{other}");
        }
    }
}
