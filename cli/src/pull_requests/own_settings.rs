//! What a pull request's own `plangate.yaml` may decide about its previews.
//!
//! Its `variables` and `var_files` count, because it could write the same values into the configuration. Its workspaces do not, nor does
//! anything that makes a part of the job's environment or an ignored file public.

use std::collections::BTreeSet;
use std::path::Path;

use plangate_bundle::Source;
use plangate_records::settings::repository::{RepositorySettings, TerragruntSettings};

use super::repository_workspace::RepositoryWorkspace;

/// What the previews ignore.
#[derive(Debug, Default)]
pub(super) struct Ignored {
    /// The entries that could expose the job's secrets.
    pub(super) entries: BTreeSet<String>,
    /// The directories that get or lose a workspace.
    pub(super) folders: BTreeSet<String>,
}

impl Ignored {
    /// Gives the `workspaces` of the target branch the values that the change alters. `before` and `after` are the assignments
    /// without and with it.
    pub(super) fn adopt_values(
        &mut self,
        top: &Path,
        workspaces: &mut [RepositoryWorkspace],
        before: &[RepositoryWorkspace],
        after: &[RepositoryWorkspace],
    ) {
        let added = after.iter().filter(|one| one.among(before).is_none() && one.among(workspaces).is_none());
        self.folders.extend(added.map(|one| one.folder.clone()));

        let repository = Source::alone(top);
        for workspace in workspaces {
            let former = workspace.among(before).map(|one| &one.assignment);
            let Some(own) = workspace.among(after).map(|one| &one.assignment) else { continue };
            if former.is_some_and(|former| {
                (&former.variables, &former.var_files, &former.env) == (&own.variables, &own.var_files, &own.env)
            }) {
                continue;
            }

            let assignment = &mut workspace.assignment;
            // A file that is missing or outside the repository fails the plan, as it would after the merge.
            let is_private = |path: &&String| {
                let file = top.join(&workspace.folder).join(path.trim_start_matches('/'));
                let file = std::fs::canonicalize(file).ok().filter(|file| file.starts_with(top));
                !assignment.var_files.contains(path) && file.is_some_and(|file| repository.is_private(&file))
            };
            let private = Vec::from_iter(own.var_files.iter().filter(is_private));
            self.entries.extend(private.iter().map(|path| format!("var_files: {path}")));
            if private.is_empty() {
                assignment.var_files.clone_from(&own.var_files);
            }
            assignment.variables.clone_from(&own.variables);

            // `env` also steers Terragrunt and the programs that it starts in the job.
            let names = own.env.keys().chain(assignment.env.keys());
            let changed = names.filter(|name| own.env.get(*name) != assignment.env.get(*name));
            self.entries.extend(changed.map(|name| format!("env: {name}")));
            workspace.is_affected = true;
        }
    }

    /// Notes the `workspaces` that the merge will not plan, because the change takes their directories away.
    pub(super) fn note_removed(
        &mut self,
        workspaces: &[RepositoryWorkspace],
        before: &[RepositoryWorkspace],
        after: &[RepositoryWorkspace],
    ) {
        let removed = workspaces.iter().filter(|one| one.among(before).is_some() && one.among(after).is_none());
        self.folders.extend(removed.map(|one| one.folder.clone()));
    }

    /// Takes the commands, files, hooks and inputs out of `own` that the `target` branch does not declare public, and notes new names of
    /// environment variables. `public_env::restrict` takes those out.
    pub(super) fn withhold_public(&mut self, own: &mut RepositorySettings, target: &RepositorySettings) {
        let new = own.public_env().filter(|name| target.public_env().all(|merged| merged != *name));
        self.entries.extend(new.map(|name| format!("public_env: {name}")));

        let TerragruntSettings { public_env: _, public_commands, public_files, public_hooks, public_inputs } =
            &mut own.terragrunt;
        for (field, own, merged) in [
            ("public_commands", public_commands, &target.terragrunt.public_commands),
            ("public_files", public_files, &target.terragrunt.public_files),
            ("public_hooks", public_hooks, &target.terragrunt.public_hooks),
            ("public_inputs", public_inputs, &target.terragrunt.public_inputs),
        ] {
            let new = own.extract_if(.., |entry| !merged.contains(entry));
            self.entries.extend(new.map(|entry| format!("{field}: {entry}")));
        }
    }
}
