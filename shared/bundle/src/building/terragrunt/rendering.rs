//! Makes a folder that can be bundled of a unit.

use std::collections::BTreeSet;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;

use tempfile::TempDir;

use super::dependencies::Published;
use super::inputs::Inputs;
use super::mirror::Mirror;
use super::origin::is_public;
use super::parallelism;
use super::program::Terragrunt;
use super::staging::Staging;
use super::unit::Unit;
use crate::building::source::Rendered;
use crate::configuration::unit::UnitNotes;
use crate::{BundleError, Limits, Source};

impl Unit {
    /// Lets Terragrunt render the unit, outside of the checkout. `published` is only asked for outputs that the unit computes with.
    /// With `allows_mocks`, their mocks can take their place, and then no runner applies the bundle.
    ///
    /// # Errors
    /// The unit would not work as with Terragrunt, could show a secret, or Terragrunt fails.
    pub fn render(
        &self,
        terragrunt: Terragrunt<'_>,
        published: &Published<'_>,
        allows_mocks: bool,
        limits: &Limits,
    ) -> Result<Source, BundleError> {
        self.require_checked_out()?;
        let (refusals, remarks): (Vec<_>, Vec<_>) = self.obstacles().into_iter().partition(|obstacle| obstacle.blocks);
        if !refusals.is_empty() {
            let causes = refusals.iter().map(|one| format!("{}: {}", one.place, one.message));
            let causes = causes.chain(self.unset_variables()).chain(self.withheld_variables());
            return Err(BundleError::unit(Vec::from_iter(causes).join("; ")));
        }
        self.require_known_version(terragrunt.program)?;
        let (scratch, at) = self.scratch()?;
        let mut notes = UnitNotes { prevent_destroy: self.prevents_destroy() != Some(false), ..UnitNotes::default() };
        let replacements = self.replace_dependencies(&at.join("dependencies"), published, allows_mocks, &mut notes)?;
        let mirror = Mirror::make(self, &at.join("mirror"), &replacements)?;
        let cache = at.join("cache");
        let call = terragrunt.plan(self, &mirror, &at, &cache)?;
        self.refuse_written_files(&mirror)?;
        notes.plan_parallelism = parallelism::in_arguments(&call.arguments)?;
        notes.apply_parallelism = parallelism::of_apply(self, notes.plan_parallelism)?;

        let top = at.join("staged").join(self.source.own_top_folder());
        let mut staging = Staging::new(self, &mirror, (&cache, &call.folder), top, limits)?;
        let inputs = Inputs::of(self, call, &staging, terragrunt.engine, limits)?;
        let mut read: BTreeSet<PathBuf> = self.found.files.keys().chain(&inputs.files).cloned().collect();
        let is_unclear = inputs.has_unclear_value();
        inputs.write(&mut staging, &mut notes)?;
        self.source.included().try_for_each(|path| staging.add(&self.source.top().join(path)))?;
        // Any file that the unit reads can have the value of an input that is left out.
        let public = self.source.settings();
        let is_secret = |file: &&PathBuf| {
            !notes.secrets.is_empty() || self.found.private.get(*file).is_some_and(|origin| !is_public(origin, public))
        };
        let private = staging.originals.values().filter(|file| is_unclear && staging.doubt(file).is_some());
        let excluded =
            Vec::from_iter(read.iter().chain(self.found.read.iter().filter(is_secret)).chain(private).cloned());
        let staging = staging.exclude(excluded.into_iter())?;

        read.extend(self.found.read.iter().filter(|file| file.is_file()).cloned());
        let remarks = remarks.into_iter().map(|one| one.message).collect();
        let rendered = Rendered { _scratch: scratch, notes, originals: staging.originals, read, remarks };
        Ok(self.source.clone().with_rendering(staging.top, staging.folder, rendered))
    }

    /// A private folder for Terragrunt, with its real path.
    pub(super) fn scratch(&self) -> Result<(TempDir, PathBuf), BundleError> {
        let temporary = std::env::temp_dir();
        let scratch =
            tempfile::Builder::new().prefix("plangate-unit-").permissions(Permissions::from_mode(0o700)).tempdir();
        let scratch = scratch.map_err(BundleError::io("create", &temporary))?;
        let at = fs::canonicalize(scratch.path()).map_err(BundleError::io("read", &temporary))?;
        // The search would go on above the mirror, where anybody can write.
        let mut above = at.ancestors().flat_map(|folder| self.found.not_found.iter().map(|name| folder.join(name)));
        if let Some(file) = above.find(|file| file.exists()) {
            return Err(BundleError::unit(format!(
                "`find_in_parent_folders` would find `{}`: set TMPDIR to another folder",
                file.display()
            )));
        }
        Ok((scratch, at))
    }

    /// Refuses what a command has written for Terragrunt to read or to copy, such as a decrypted file.
    fn refuse_written_files(&self, mirror: &Mirror<'_>) -> Result<(), BundleError> {
        if self.found.commands.iter().all(|command| is_public(command, self.source.settings())) {
            return Ok(());
        }
        match mirror.written().or_else(|| self.found.absent.iter().find(|file| mirror.path(file).exists()).cloned()) {
            None => Ok(()),
            Some(file) => Err(BundleError::unit(format!(
                "a command of `run_cmd` or a hook has written `{}`. If that is no secret, add the command to `terragrunt.public_commands` in `plangate.yaml`",
                self.in_repository(&file).unwrap_or_default()
            ))),
        }
    }
}
