//! `plangate repo env`

use std::collections::BTreeSet;
use std::path::Path;

use serde::Serialize;

use super::change;
use crate::args::repo::RepoEnv;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;
use crate::repository::settings::SettingsFile;
use crate::repository::top_of;

/// The output of `repo env --json`.
#[derive(Serialize)]
struct PublicEnv {
    public_env: BTreeSet<String>,
}

/// Lists the environment variables that a CI job may pass on.
///
/// # Errors
/// The settings are invalid.
pub(crate) fn list(console: &Console, args: &RepoEnv) -> Result<Exit, CliError> {
    // The unit of a stack may not be generated yet.
    let folder = args.folder.ancestors().find(|folder| folder.is_dir()).unwrap_or(Path::new("."));
    let top = top_of(folder)?;
    let mut names = public_env(SettingsFile::read(&top)?);
    // Otherwise a pull request could list any secret of the job, and print it in its plan.
    match change::target_settings(&top) {
        Some(Ok(target)) => {
            let merged = public_env(target);
            for name in names.difference(&merged) {
                let name = inert(name);
                console.note(&format!(
                    "note: `{name}` of `public_env` is passed on as soon as the target branch lists it"
                ));
            }
            names.retain(|name| merged.contains(name));
        }
        Some(Err(error)) if !names.is_empty() => {
            console.note(&format!("note: nothing of `public_env` is passed on, because {error}"));
            names.clear();
        }
        Some(Err(_)) | None => {}
    }
    if console.json {
        console.out_json(&PublicEnv { public_env: names })?;
    } else {
        console.out(&names.iter().map(|name| inert(name) + "\n").collect::<String>())?;
    }
    Ok(Exit::Success)
}

fn public_env(file: Option<SettingsFile>) -> BTreeSet<String> {
    file.map(|file| file.settings).unwrap_or_default().public_env().map(str::to_owned).collect()
}
