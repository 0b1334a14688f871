//! Chooses the engine of a new workspace.

use std::path::Path;
use std::process::{Command, Stdio};

use plangate_bundle::{RootModule, engine_fits};
use plangate_records::config::workspace::{Engine, EngineName};

use super::local_workspace::listed;
use crate::error::CliError;
use crate::proposals::engine::local_engine;

/// The engine that another tool uses for a folder, as far as its settings name it.
#[derive(Debug, Clone, Default)]
pub(super) struct Pin {
    pub(super) name: Option<EngineName>,
    pub(super) version: Option<String>,
}

/// The engines to choose from: those of the settings, then those of this machine.
#[derive(Debug)]
pub(super) struct Engines {
    known: Vec<Engine>,
    has_asked_machine: bool,
    /// The engine that all lock files of the repository show. A root without one prefers it.
    usual: Option<EngineName>,
}

impl Engines {
    pub(super) const fn new(of_settings: Vec<Engine>, usual: Option<EngineName>) -> Self {
        Self { known: of_settings, has_asked_machine: false, usual }
    }

    /// The first engine that can plan `root`. A pinned version that can do so wins, even if it is not installed yet.
    pub(super) fn choose(&mut self, root: &RootModule, pin: &Pin) -> Option<Engine> {
        let wanted = pin.name.or(root.engine);
        if let Some(version) = pin.version.as_ref().filter(|version| allows(root, version)) {
            // The server of Atlantis can have OpenTofu as its default, which the repository does not show.
            let has = |name| self.known.contains(&Engine { name, version: version.clone() });
            let is_opentofu = has(EngineName::Opentofu) && !has(EngineName::Terraform);
            let name = wanted.unwrap_or(if is_opentofu { EngineName::Opentofu } else { EngineName::Terraform });
            return Some(Engine { name, version: version.clone() });
        }
        let fits = |engine: &Engine| wanted.is_none_or(|name| engine.name == name) && allows(root, &engine.version);
        if !self.known.iter().any(fits) {
            self.ask_machine();
        }
        self.known.iter().filter(|engine| fits(engine)).min_by_key(|engine| Some(engine.name) != self.usual).cloned()
    }

    /// Why `choose` has found none, and what to do.
    ///
    /// # Errors
    /// No engine is known at all.
    pub(super) fn explain_none(&self, root: &RootModule, pin: &Pin) -> Result<String, CliError> {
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
            needs(root, pin),
            listed(known.iter().map(String::as_str))
        ))
    }

    fn ask_machine(&mut self) {
        if self.has_asked_machine {
            return;
        }
        self.has_asked_machine = true;
        for name in [EngineName::Opentofu, EngineName::Terraform] {
            self.known.extend(local_engine(Some(name)).and_then(|program| version(&program)));
        }
    }
}

/// Whether `engine` can plan `root` as it is.
pub(super) fn can_plan(engine: &Engine, root: &RootModule) -> bool {
    root.engine.is_none_or(|name| name == engine.name) && allows(root, &engine.version)
}

/// The engine that `root` needs, for people.
pub(super) fn needs(root: &RootModule, pin: &Pin) -> String {
    let mut text = match (pin.name, root.engine) {
        (Some(name), _) => format!("{} (by `terraform_distribution`)", name.as_str()),
        (None, Some(name)) => format!("{} (by its lock file or `.tofu` files)", name.as_str()),
        (None, None) => "OpenTofu or Terraform".to_owned(),
    };
    text += " 1.10 or later";
    if !root.required_versions.is_empty() {
        text += &format!(" with `required_version` {}", listed(root.required_versions.iter().map(String::as_str)));
    }
    text
}

fn allows(root: &RootModule, version: &str) -> bool {
    engine_fits(version, &Vec::from_iter(root.required_versions.iter().map(String::as_str)).join(","))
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
