//! `plangate repo env`, and the environment variables that a change may read.

use std::collections::BTreeSet;
use std::path::Path;

use plangate_records::settings::repository::RepositorySettings;
use serde::Serialize;

use super::change::{self, TargetSettings};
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
pub(crate) fn list(console: &Console, args: &RepoEnv) -> Result<Exit, CliError> {
    // The unit of a stack may not be generated yet.
    let folder = args.folder.ancestors().find(|folder| folder.is_dir()).unwrap_or(Path::new("."));
    let top = top_of(folder)?;
    let mut settings = settings_in(SettingsFile::read(&top)?);
    match change::target_settings(&top) {
        Some(Ok(TargetSettings { newest, former })) => {
            let (newest, former) = (settings_in(newest), settings_in(former));
            restrict(console, &mut settings, &newest, |_| true);
            // The merge with the target branch has the names that it has listed since.
            let added = newest.public_env().filter(|name| former.public_env().all(|known| known != *name));
            settings.public_env.extend(added.map(str::to_owned));
        }
        Some(Err(error)) if settings.public_env().next().is_some() => {
            console.note(&format!("note: no variable in `public_env` is passed to the plan, because {error}"));
            settings = RepositorySettings::default();
        }
        Some(Err(_)) | None => {}
    }
    let names: BTreeSet<String> = settings.public_env().map(str::to_owned).collect();
    if console.json {
        console.out_json(&PublicEnv { public_env: names })?;
    } else {
        console.out(&names.iter().map(|name| inert(name) + "\n").collect::<String>())?;
    }
    Ok(Exit::Success)
}

fn settings_in(file: Option<SettingsFile>) -> RepositorySettings {
    file.map(|file| file.settings).unwrap_or_default()
}

/// Takes the names out of `public_env` that the `target` branch does not list, as far as `is_set` holds for them. Otherwise a pull
/// request could list any secret of the job, and print it in its plan.
pub(super) fn restrict(
    console: &Console,
    settings: &mut RepositorySettings,
    target: &RepositorySettings,
    is_set: impl Fn(&str) -> bool,
) {
    let is_new = |name: &&str| target.public_env().all(|merged| merged != *name) && is_set(name);
    let new: BTreeSet<String> = settings.public_env().filter(is_new).map(str::to_owned).collect();
    for name in &new {
        let name = inert(name);
        console.note(&format!(
            "note: `{name}` is not passed to the plan until `public_env` on the target branch lists it"
        ));
    }
    settings.public_env.retain(|name| !new.contains(name));
    settings.terragrunt.public_env.retain(|name| !new.contains(name));
}
