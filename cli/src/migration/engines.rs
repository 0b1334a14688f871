//! Chooses the engine of a new workspace, and tells which one has written a state.

use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::OnceLock;

use plangate_bundle::{RootModule, engine_fits};
use plangate_records::settings::workspace::{Engine, EngineName};

use super::local_workspace::{LocalWorkspace, listed};
use crate::error::CliError;
use crate::files::state_file::StateFile;
use crate::proposals::engine::local_engine;
use crate::repository::version_files::{PinnedEngine, is_in, pinned_engines};

/// What replaces a pinned Terraform that is too old, if no other is at hand. The tests run with this version.
const NEWER_TERRAFORM: &str = "1.15.5";

/// What the engine of a workspace has to do.
#[derive(Debug, Clone, Copy)]
pub(super) struct Needs<'a> {
    pub(super) root: &'a RootModule,
    /// Whether its applies take a lock file, which 1.9 does not know.
    pub(super) lock_file: bool,
}

impl Needs<'_> {
    pub(super) fn are_met_by(self, engine: &Engine) -> bool {
        self.root.engine.is_none_or(|name| name == engine.name) && self.allow_version_of(engine)
    }

    fn allow_version_of(self, engine: &Engine) -> bool {
        let required = Vec::from_iter(self.root.required_versions.iter().map(String::as_str)).join(",");
        engine_fits(&engine.version, &required) && (!self.lock_file || engine.has_lock_file())
    }

    pub(super) fn in_words(self, pin: &Pin) -> String {
        let root = self.root;
        let mut text = match (pin.name, root.engine) {
            (Some(name), _) => {
                format!("{} (by `{}`)", name.as_str(), pin.file.as_deref().unwrap_or("terraform_distribution"))
            }
            (None, Some(name)) => format!("{} (by its lock file or `.tofu` files)", name.as_str()),
            (None, None) => "OpenTofu or Terraform".to_owned(),
        };
        text += if self.lock_file { " 1.10 or later" } else { " 1.9 or later" };
        if !root.required_versions.is_empty() {
            text += &format!(" with `required_version` {}", listed(root.required_versions.iter().map(String::as_str)));
        }
        text
    }
}

/// The engine that another tool uses for a folder, as far as its settings name it.
#[derive(Debug, Clone, Default)]
pub(super) struct Pin {
    pub(super) name: Option<EngineName>,
    pub(super) version: Option<String>,
    /// The beginning of the version, if only that is pinned.
    pub(super) series: Option<String>,
    /// The version file that it comes from. Otherwise it is from `atlantis.yaml`.
    pub(super) file: Option<String>,
}

impl Pin {
    /// Completes the pin of Atlantis from the version files around a workspace. A lock file of the other engine overrules them.
    pub(super) fn or_version_file(&self, top: &Path, workspace: &LocalWorkspace, usual: Option<EngineName>) -> Self {
        let wanted = self.name.or(workspace.root.engine);
        let mut pinned = pinned_engines(top, &workspace.folder);
        pinned.retain(|engine| self.version.is_none() && wanted.is_none_or(|name| name == engine.name));

        match pinned.into_iter().min_by_key(|engine| Some(engine.name) != usual) {
            Some(PinnedEngine { name, version, series, file }) => {
                Self { name: Some(name), version, series, file: Some(file) }
            }
            None => self.clone(),
        }
    }

    fn has_other_series_than(&self, engine: &Engine) -> bool {
        self.series.as_ref().is_some_and(|series| !is_in(&engine.version, series))
    }

    fn source(&self) -> &str {
        self.file.as_deref().unwrap_or("atlantis.yaml")
    }
}

/// Tells which engine has written a state.
#[derive(Debug, Default)]
pub(super) struct Writers {
    installed: OnceLock<Vec<Engine>>,
}

impl Writers {
    /// `own` is the engine of the plangate workspace. A state without providers shows only a version, so the repository and this machine help.
    pub(super) fn of(
        &self,
        top: &Path,
        workspace: &LocalWorkspace,
        own: &Engine,
        state: &StateFile,
    ) -> Option<EngineName> {
        if state.engine.is_some() {
            return state.engine;
        }
        let version = state.engine_version.as_ref().filter(|version| **version != own.version)?;
        let pinned = || match pinned_engines(top, &workspace.folder).as_slice() {
            [only] => Some(only.name),
            _ => None,
        };
        // PLANGATE_ENGINE would hide the other one.
        let all = || {
            ["tofu", "terraform"]
                .map(Path::new)
                .into_iter()
                .filter_map(self::version)
                .chain(installed_engines())
                .collect()
        };
        let installed = self.installed.get_or_init(all).iter().find(|engine| engine.version == *version);
        installed.map(|engine| engine.name).or_else(pinned)
    }
}

/// The engines to choose from: those of the settings, then those of this machine.
#[derive(Debug)]
pub(super) struct Engines {
    known: Vec<Engine>,
    /// How many of them are from the settings.
    in_settings: usize,
    has_asked_machine: bool,
    /// The engine that all lock files of the repository show. A root without one prefers it.
    usual: Option<EngineName>,
}

impl Engines {
    pub(super) const fn new(of_settings: Vec<Engine>, usual: Option<EngineName>) -> Self {
        Self { in_settings: of_settings.len(), known: of_settings, has_asked_machine: false, usual }
    }

    /// The first engine that meets the `needs`. A pinned version that does so wins, even if it is not installed yet.
    pub(super) fn choose(&mut self, needs: Needs<'_>, pin: &Pin) -> Option<Engine> {
        let mut wanted = pin.name.or(needs.root.engine);
        if let Some(version) = &pin.version {
            // The server of Atlantis can have OpenTofu as its default, which the repository does not show.
            let has = |name| self.known.contains(&Engine { name, version: version.clone() });
            let is_opentofu = has(EngineName::Opentofu) && !has(EngineName::Terraform);
            // A newer version is one of the same product.
            let name = *wanted.get_or_insert(if is_opentofu { EngineName::Opentofu } else { EngineName::Terraform });
            let pinned = Engine { name, version: version.clone() };
            if needs.allow_version_of(&pinned) {
                return Some(pinned);
            }
        }

        let fits = |engine: &Engine| wanted.is_none_or(|name| engine.name == name) && needs.allow_version_of(engine);
        if !self.known.iter().any(|engine| fits(engine) && !pin.has_other_series_than(engine)) {
            self.ask_machine();
        }
        let known = self.known.iter().filter(|engine| fits(engine));
        let known = known.min_by_key(|engine| (pin.has_other_series_than(engine), Some(engine.name) != self.usual));
        let newer = Engine { name: EngineName::Terraform, version: NEWER_TERRAFORM.to_owned() };
        let is_pinned = pin.version.is_some() || (pin.series.is_some() && wanted.is_some());
        known.cloned().or_else(|| Some(newer).filter(|newer| is_pinned && fits(newer)))
    }

    /// Why `choose` has returned `engine`.
    pub(super) fn explain(&self, engine: &Engine, root: &RootModule, pin: &Pin) -> String {
        let origin = if self.known.iter().take(self.in_settings).any(|known| known == engine) {
            "the first suitable version in the settings file"
        } else if self.known.contains(engine) {
            "the version on this machine"
        } else {
            "a version that plangate is tested with"
        };
        match (&pin.version, pin.name, root.engine) {
            (Some(version), ..) if *version == engine.version => format!("pinned in `{}`", pin.source()),
            (Some(version), ..)
                if Needs { root, lock_file: false }
                    .allow_version_of(&Engine { name: engine.name, version: version.clone() }) =>
            {
                format!(
                    "{origin}, because {version} in `{}` can only apply in a kept backend with `dynamodb_table`",
                    pin.source()
                )
            }
            (Some(version), ..) => {
                format!("{origin}, because {version} in `{}` is too old or not allowed", pin.source())
            }
            (None, ..) if pin.has_other_series_than(engine) => {
                let series = pin.series.as_deref().unwrap_or_default();
                format!("{origin}, because {series} in `{}` matches no suitable version", pin.source())
            }
            (None, Some(_), _) => format!("named in `{}`, with {origin}", pin.source()),
            (None, None, Some(_)) => format!("required by its lock file or `.tofu` files, with {origin}"),
            (None, None, None) if self.usual == Some(engine.name) => {
                format!("used by the repository's other lock files, with {origin}")
            }
            (None, None, None) => format!("{origin}; no lock file or version file names an engine"),
        }
    }

    /// Why `choose` has found none, and what to do.
    ///
    /// # Errors
    /// No engine is known at all.
    pub(super) fn explain_none(&self, needs: Needs<'_>, pin: &Pin) -> Result<String, CliError> {
        if self.known.is_empty() {
            let next = "install `tofu` or `terraform`, set PLANGATE_ENGINE, or pass your installation's `deploy.json` with `--settings`";
            return Err(CliError::Usage(format!(
                "cannot choose an OpenTofu or Terraform version for the workspaces: {next}"
            )));
        }
        let known: Vec<String> = self.known.iter().map(Engine::to_string).collect();
        Ok(format!(
            "no available engine version fits: the root module needs {}, but the only choices are {}. Add a matching version to \
             `image.engines` in `deploy.json`, or change the root module",
            needs.in_words(pin),
            listed(known.iter().map(String::as_str))
        ))
    }

    fn ask_machine(&mut self) {
        if self.has_asked_machine {
            return;
        }
        self.has_asked_machine = true;
        self.known.extend(installed_engines());
    }
}

fn installed_engines() -> Vec<Engine> {
    let programs =
        [EngineName::Opentofu, EngineName::Terraform].into_iter().filter_map(|name| local_engine(Some(name)));
    programs.filter_map(|program| version(&program)).collect()
}

fn version(program: &Path) -> Option<Engine> {
    let mut command = Command::new(program);
    let output = command.arg("version").env("CHECKPOINT_DISABLE", "1").stdin(Stdio::null()).output().ok()?;
    String::from_utf8_lossy(&output.stdout).lines().find_map(|line| {
        let (name, version) = line.split_once(" v")?;
        Some(Engine {
            name: serde_json::from_value(name.to_lowercase().into()).ok()?,
            version: version.trim().to_owned(),
        })
    })
}
