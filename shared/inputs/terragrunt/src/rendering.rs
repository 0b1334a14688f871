//! Renders a unit into a directory that can be bundled.

use std::collections::BTreeSet;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;

use plangate_bundle::unit_support::{Rendered, UnitNotes};
use plangate_bundle::{BundleError, Limits, Source};
use plangate_hcl::eval::ValueOrigin;
use tempfile::TempDir;

use crate::binary::TerragruntCli;
use crate::dependencies::FetchOutputs;
use crate::inputs::UnitInputs;
use crate::mirror::CheckoutMirror;
use crate::origin::is_public;
use crate::parallelism;
use crate::staging::StagingArea;
use crate::unit::TerragruntUnit;

impl TerragruntUnit {
    /// Renders the unit with Terragrunt, outside the checkout. `fetch_outputs` is called only for dependencies that the
    /// unit computes with. With `allows_mocks`, mocks can replace their outputs, and then no runner applies the bundle.
    ///
    /// # Errors
    /// The unit would not work as with Terragrunt, could show a secret, or Terragrunt fails.
    pub fn render(
        &self,
        terragrunt: TerragruntCli<'_>,
        fetch_outputs: &FetchOutputs<'_>,
        allows_mocks: bool,
        limits: &Limits,
    ) -> Result<Source, BundleError> {
        self.require_checked_out()?;
        let (errors, remarks): (Vec<_>, Vec<_>) = self.obstacles().into_iter().partition(|obstacle| obstacle.blocks);
        if !errors.is_empty() {
            let causes = errors.iter().map(|obstacle| format!("{}: {}", obstacle.place, obstacle.message));
            let causes = causes.chain(self.unset_env_note()).chain(self.withheld_env_note());
            return Err(BundleError::unit(Vec::from_iter(causes).join("; ")));
        }
        self.require_known_version(terragrunt.binary)?;

        let (scratch, scratch_path) = self.create_scratch()?;
        let mut notes = UnitNotes { prevent_destroy: self.prevents_destroy() != Some(false), ..UnitNotes::default() };
        notes.skipped_hooks.extend(self.skipped_hooks());
        let stubs =
            self.replace_dependencies(&scratch_path.join("dependencies"), fetch_outputs, allows_mocks, &mut notes)?;
        let mirror = CheckoutMirror::create(self, &scratch_path.join("mirror"), &stubs)?;

        let cache = scratch_path.join("cache");
        let call = terragrunt.plan(self, &mirror, &scratch_path, &cache)?;
        self.reject_written_files(&mirror)?;
        notes.plan_parallelism = parallelism::from_arguments(&call.arguments)?;
        notes.apply_parallelism = parallelism::for_apply(self, notes.plan_parallelism)?;

        let root = scratch_path.join("staged").join(self.source.own_top_folder());
        let mut staging = StagingArea::new(self, &mirror, (&cache, &call.directory), root, limits)?;
        let inputs = UnitInputs::collect(self, call, &staging, terragrunt.engine, limits)?;
        let mut read: BTreeSet<PathBuf> = self.trace.files.keys().chain(&inputs.files).cloned().collect();
        let is_unclear = inputs.has_unclear_value();
        inputs.write(&mut staging, &mut notes)?;
        self.source.included().try_for_each(|path| staging.add(&self.source.top().join(path)))?;

        // Any file that the unit reads can have the value of an input that is left out.
        let public = self.source.settings();
        let is_secret = |file: &&PathBuf| {
            !notes.secrets.is_empty() || self.trace.private.get(*file).is_some_and(|origin| !is_public(origin, public))
        };
        let private = staging.originals.values().filter(|file| is_unclear && staging.secret_reason(file).is_some());
        let excluded =
            Vec::from_iter(read.iter().chain(self.trace.read.iter().filter(is_secret)).chain(private).cloned());
        let staging = staging.exclude(excluded.into_iter())?;

        read.extend(self.trace.read.iter().filter(|file| file.is_file()).cloned());
        let remarks = remarks.into_iter().map(|obstacle| obstacle.message).collect();
        // With `get_aws_account_id()`, the role is in the workspace's account, and the bundle must not depend on who knows that.
        let is_shown = |origin: &ValueOrigin| *origin != ValueOrigin::Account && is_public(origin, public);
        let role_origins = self.configuration.get("iam_role").all_origins();
        let role_account = if role_origins.iter().all(is_shown) { self.role_account() } else { None };

        let rendered = Rendered { _scratch: scratch, notes, role_account, originals: staging.originals, read, remarks };
        Ok(self.source.clone().with_rendering(staging.root, staging.directory, rendered))
    }

    /// Creates a private temporary directory for Terragrunt, and returns it with its canonical path.
    pub(crate) fn create_scratch(&self) -> Result<(TempDir, PathBuf), BundleError> {
        let temporary = std::env::temp_dir();
        let scratch =
            tempfile::Builder::new().prefix("plangate-unit-").permissions(Permissions::from_mode(0o700)).tempdir();
        let scratch = scratch.map_err(BundleError::io("create", &temporary))?;
        let scratch_path = fs::canonicalize(scratch.path()).map_err(BundleError::io("read", &temporary))?;

        // `find_in_parent_folders` would continue above the mirror, in world-writable directories.
        let mut above =
            scratch_path.ancestors().flat_map(|directory| self.trace.not_found.iter().map(|name| directory.join(name)));
        if let Some(file) = above.find(|file| file.exists()) {
            return Err(BundleError::unit(format!(
                "`find_in_parent_folders` would find `{}`, above the temporary directory in which plangate renders the \
                 unit: set TMPDIR to another directory",
                file.display()
            )));
        }

        Ok((scratch, scratch_path))
    }

    /// Fails if a command wrote a file for Terragrunt to read or copy, such as a decrypted secret.
    fn reject_written_files(&self, mirror: &CheckoutMirror<'_>) -> Result<(), BundleError> {
        if self.trace.commands.iter().all(|command| is_public(command, self.source.settings())) {
            return Ok(());
        }

        match mirror
            .find_written_file()
            .or_else(|| self.trace.absent.iter().find(|file| mirror.to_mirror_path(file).exists()).cloned())
        {
            None => Ok(()),
            Some(file) => Err(BundleError::unit(format!(
                "a `run_cmd` command or a hook wrote the file `{}`. If the file contains no secrets, add the command to \
                 `terragrunt.public_commands` in `plangate.yaml`",
                self.to_repository_path(&file).unwrap_or_default()
            ))),
        }
    }
}
