//! The `credential_process` of the engine's profiles. Unlike a credentials file, providers ask it again when a session expires.
//!
//! The process is this program under another name. AWS SDKs start it with `sh -c`, and the image has no shell. So this program also answers
//! to the name `sh` at the end of the engine's `PATH`, where it runs this one command and nothing else.

use std::ffi::OsString;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::{SystemTime, UNIX_EPOCH};

use plangate_base::time::Timestamp;

use crate::cloud::Session;
use crate::error::{Result, io};
use crate::folder::Folder;

const NAME: &str = "plangate-session";
const SHELL: &str = "sh";

/// The file with the session of this number, beside the AWS configuration file.
pub(super) fn session_file(number: usize) -> String {
    format!("aws-session-{number}")
}

/// The command that prints that file.
pub(super) fn command(number: usize) -> String {
    format!("{NAME} {number}")
}

/// Gives the engine this program under both names, and returns their folder.
pub(super) fn install(folder: &Folder, is_another_user: bool) -> Result<PathBuf> {
    let mut own = std::env::current_exe().map_err(io("find the runner binary"))?;
    // Another user may have no way to the runner's own folder.
    if is_another_user {
        let copy = folder.given().join("runner");
        std::fs::copy(&own, &copy).map_err(io("copy the runner binary"))?;
        folder.lend(&copy)?;
        own = copy;
    }
    for name in [NAME, SHELL] {
        std::os::unix::fs::symlink(&own, folder.given().join(name)).map_err(io("link the runner binary"))?;
    }
    Ok(folder.given())
}

/// A session as such a process prints it. It seems to end a little early, so that no request is sent in its last moment.
pub(super) fn answer(session: &Session) -> Vec<u8> {
    let left = session.expires.duration_since(SystemTime::now()).unwrap_or_default();
    let end = (session.expires - left / 4).duration_since(UNIX_EPOCH).unwrap_or_default().as_secs();
    let answer = serde_json::json!({
        "Version": 1,
        "AccessKeyId": session.access_key_id,
        "SecretAccessKey": session.secret_access_key.expose(),
        "SessionToken": session.session_token.expose(),
        "Expiration": i64::try_from(end).ok().and_then(|end| Timestamp::from_unix_seconds(end).ok()),
    });
    answer.to_string().into_bytes()
}

/// Prints a session if the program was started under one of the two names. `None` under any other name.
pub(crate) fn serve(arguments: &[OsString]) -> Option<ExitCode> {
    let (program, arguments) = arguments.split_first()?;
    let name = Path::new(program).file_name()?.to_str().filter(|name| [NAME, SHELL].contains(name))?;
    let number = match Vec::from_iter(arguments.iter().map(|one| one.to_str())).as_slice() {
        [Some(number)] if name == NAME => number.parse().ok(),
        [Some("-c"), Some(line)] => line.strip_prefix(NAME).and_then(|rest| rest.strip_prefix(' ')?.parse().ok()),
        _ => None,
    };
    let printed = match number.zip(std::env::var_os("AWS_CONFIG_FILE")) {
        Some((number, configuration)) => std::fs::read(Path::new(&configuration).with_file_name(session_file(number)))
            .and_then(|session| std::io::stdout().write_all(&session))
            .map_err(|error| format!("cannot read the AWS session credentials: {}", error.kind())),
        None => Err("the runner's image has no shell (docs/guides/programs.md)".to_owned()),
    };
    Some(printed.map_or_else(
        |problem| {
            let _ = writeln!(std::io::stderr(), "plangate: {problem}");
            ExitCode::FAILURE
        },
        |()| ExitCode::SUCCESS,
    ))
}
