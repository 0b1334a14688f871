//! Signs with the SSH key of a person. `ssh-keygen` does it, so key files, agents and security keys work as they do for SSH.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use plangate_signed_approvals::{Approver, PublicKey};
use plangate_terminal::style::Tone;

use crate::error::CliError;
use crate::files::text_file::read_file;
use crate::format::inert;
use crate::output::console::Console;

/// The variable with the file of the key.
const VARIABLE: &str = "PLANGATE_SSH_KEY";
/// The maximum size of a public key file and of a signature, in bytes.
const LIMIT: u64 = 16 * 1024;
/// How many keys a message names.
const NAMED: usize = 10;

/// Signs `text` for `namespace`, with the key in the file `named` or in `PLANGATE_SSH_KEY`, otherwise with the only key of this machine that is
/// one of `approvers`.
///
/// # Errors
/// There is no such key, or `ssh-keygen` does not sign.
pub(crate) fn sign(
    console: &Console,
    named: Option<&Path>,
    approvers: &[Approver],
    namespace: &str,
    text: &str,
) -> Result<String, CliError> {
    let unwritten = |source| CliError::Write { path: "a temporary directory".to_owned(), source };
    let folder = tempfile::Builder::new().prefix("plangate-").tempdir().map_err(unwritten)?;
    let variable = std::env::var_os(VARIABLE).filter(|value| !value.is_empty()).map(PathBuf::from);
    let key = match named.map(Path::to_owned).or(variable) {
        Some(file) => file,
        None => own_key(approvers, folder.path())?,
    };
    // `ssh-keygen` asks for a passphrase only if its standard input is a terminal. So the text is in a file.
    let input = folder.path().join("text");
    std::fs::write(&input, text).map_err(unwritten)?;
    if let Some(approver) = public_key(&key).and_then(|key| approvers.iter().find(|approver| approver.key == key)) {
        let touch = if approver.key.is_of_security_key() { "; touch your security key if it blinks" } else { "" };
        let note = format!("signing as {} with the key {}{touch}", approver.person, approver.key.fingerprint());
        console.note(&console.err_paint.tone(Tone::Dim, &note));
    }
    let mut command = Command::new("ssh-keygen");
    command.args(["-q", "-Y", "sign", "-n", namespace, "-f"]).arg(&key).arg(&input).stdout(Stdio::null());
    let ended = command.status().map_err(|error| match error.kind() {
        ErrorKind::NotFound => not_signed(
            "`ssh-keygen` is not installed: install OpenSSH 8.2 or newer (package `openssh-client` or `openssh-clients`)",
        ),
        _ => not_signed(format!("`ssh-keygen` cannot start: {error}")),
    })?;
    if !ended.success() {
        let key = inert(&key.to_string_lossy());
        return Err(not_signed(format!("`ssh-keygen` failed to sign with `{key}`; see its error above")));
    }
    let signature = read_file(&folder.path().join("text.sig"), LIMIT)?;
    String::from_utf8(signature).map_err(|_| not_signed("`ssh-keygen` did not write a signature"))
}

/// The file of the only key on this machine that is one of `approvers`. If only the agent has it, its public key is written into `folder`.
fn own_key(approvers: &[Approver], folder: &Path) -> Result<PathBuf, CliError> {
    let is_listed = |key: &PublicKey| approvers.iter().any(|approver| approver.key == *key);
    let files = key_files().into_iter().filter(|(key, _)| is_listed(key));
    let mut found: Vec<(PublicKey, Option<PathBuf>)> = files.map(|(key, file)| (key, Some(file))).collect();
    for key in agent_keys().into_iter().filter(is_listed) {
        if found.iter().all(|(other, _)| *other != key) {
            found.push((key, None));
        }
    }
    match found.as_slice() {
        [(_, Some(file))] => Ok(file.clone()),
        [(key, None)] => {
            let file = folder.join("key.pub");
            std::fs::write(&file, format!("{key}\n"))
                .map_err(|source| CliError::Write { path: "a temporary directory".to_owned(), source })?;
            Ok(file)
        }
        [] => {
            let listed: Vec<String> = approvers
                .iter()
                .take(NAMED)
                .map(|approver| format!("{} {}", approver.person, approver.key.fingerprint()))
                .collect();
            let more = if approvers.len() > NAMED { " and more" } else { "" };
            Err(not_signed(format!(
                "no SSH key on this machine is on the approver list. Load your key with `ssh-add`, or pass its file with --key. These keys can \
                 sign: {}{more}",
                listed.join(", ")
            )))
        }
        several => {
            let names = several.iter().map(|(key, file)| match file {
                Some(file) => inert(&file.to_string_lossy()),
                None => format!("{} in the agent", key.fingerprint()),
            });
            let names: Vec<String> = names.collect();
            Err(not_signed(format!(
                "several of your SSH keys can sign; choose one key file with --key or {VARIABLE}: {}",
                names.join(", ")
            )))
        }
    }
}

/// The keys in `~/.ssh` that have both a private and a public file.
fn key_files() -> Vec<(PublicKey, PathBuf)> {
    let folder = std::env::home_dir().map(|home| home.join(".ssh"));
    let entries = folder.and_then(|folder| std::fs::read_dir(folder).ok()).into_iter().flatten().flatten();
    let mut files: Vec<PathBuf> = entries
        .map(|entry| entry.path())
        .filter(|path| path.extension().is_some_and(|end| end == "pub"))
        .map(|path| path.with_extension(""))
        .filter(|path| path.is_file())
        .collect();
    files.sort();
    files.into_iter().filter_map(|file| Some((public_key(&file)?, file))).collect()
}

/// The public key in a file that ends with `.pub`, or beside the file of a private key.
fn public_key(file: &Path) -> Option<PublicKey> {
    let mut path = file.as_os_str().to_owned();
    if file.extension().is_none_or(|end| end != "pub") {
        path.push(".pub");
    }
    String::from_utf8(read_file(Path::new(&path), LIMIT).ok()?).ok()?.trim().parse().ok()
}

/// The keys that the agent has, if there is an agent.
fn agent_keys() -> Vec<PublicKey> {
    let answer = Command::new("ssh-add").arg("-L").stdin(Stdio::null()).stderr(Stdio::null()).output();
    let lines = answer.map(|answer| String::from_utf8_lossy(&answer.stdout).into_owned()).unwrap_or_default();
    lines.lines().filter_map(|line| line.parse().ok()).collect()
}

fn not_signed(detail: impl Into<String>) -> CliError {
    CliError::NotSigned(detail.into())
}
