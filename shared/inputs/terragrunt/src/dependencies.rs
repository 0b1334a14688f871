//! Provides dependency outputs to Terragrunt, and describes each dependency for the runner.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use plangate_base::outputs::{Output, Outputs};
use plangate_bundle::BundleError;
use plangate_bundle::unit_support::{Dependency, Merge, RenderedWith, UNIT_FILE, UnitNotes, is_among, withheld};

use crate::evaluation::DependencyBlock;
use crate::fake_engine::OUTPUTS_FILE;
use crate::mirror::DependencyStubs;
use crate::obstacles::missing_workspace_message;
use crate::origin::secret_reason;
use crate::unit::TerragruntUnit;

/// Fetches a workspace's published outputs by its name or id. They are empty if it has published none.
pub type FetchOutputs<'a> = dyn Fn(&str) -> Result<Outputs, String> + 'a;

impl TerragruntUnit {
    /// Describes a dependency for the runner, with the mocks of the outputs in `names`.
    pub(crate) fn describe_dependency(
        &self,
        dependency: &DependencyBlock,
        names: Option<&BTreeSet<String>>,
    ) -> Result<Dependency, BundleError> {
        let workspace = || {
            self.find_workspace(dependency)
                .ok_or_else(|| BundleError::unit(missing_workspace_message(&dependency.name)))
        };
        let argument = |name| dependency.arguments.get(name);

        let commands = argument("mock_outputs_allowed_terraform_commands");
        let is_allowed = !dependency.is_enabled()
            || !commands.can_be_present()
            || commands
                .to_exact_strings()
                .is_some_and(|all| all.is_empty() || all.iter().any(|command| command == "plan"));
        let mocks = argument("mock_outputs").fields().into_iter().filter(|(name, mock)| {
            is_allowed
                && is_among(name, names)
                && secret_reason(&mock.all_origins(), None, self.source.settings()).is_none()
        });

        let merge = match argument("mock_outputs_merge_strategy_with_state").to_exact_string().as_deref() {
            Some("shallow") => Merge::Outputs,
            Some("deep_map_only") => Merge::Fields,
            None if argument("mock_outputs_merge_with_state").to_bool() == Some(true) => Merge::Outputs,
            _ => Merge::Nothing,
        };

        Ok(Dependency {
            workspace: dependency.has_outputs().then(workspace).transpose()?,
            mocks: mocks.filter_map(|(name, mock)| Some((name, mock.to_json()?))).collect(),
            merge,
        })
    }

    /// Writes a stub unit under `into` for each dependency that Terragrunt computes with. A stub has only outputs.
    pub(crate) fn replace_dependencies(
        &self,
        into: &Path,
        fetch_outputs: &FetchOutputs<'_>,
        allows_mocks: bool,
        notes: &mut UnitNotes,
    ) -> Result<DependencyStubs, BundleError> {
        let mut stubs = DependencyStubs::new();
        for (index, dependency) in
            self.trace.dependencies.iter().enumerate().filter(|(_, dependency)| dependency.is_computed())
        {
            let mut outputs = self.resolve_outputs(dependency, fetch_outputs, allows_mocks, notes)?;
            // Terragrunt would fail for a unit without outputs, even where `try` or `lookup` expects that one is
            // missing.
            if outputs.is_empty() && (dependency.computes_all || !dependency.has_outputs()) {
                continue;
            } else if outputs.is_empty() {
                outputs.insert("plangate-unused".to_owned(), Output { value: true.into(), kind: "bool".into() });
            }

            let directory = into.join(index.to_string());
            fs::create_dir_all(&directory).map_err(BundleError::io("create", &directory))?;
            let outputs = serde_json::to_vec(&outputs).map_err(BundleError::damaged)?;
            for (name, content) in [(UNIT_FILE, &[][..]), ("main.tf", &[]), (OUTPUTS_FILE, &outputs)] {
                fs::write(directory.join(name), content).map_err(BundleError::io("write", name))?;
            }

            for (file, span) in &dependency.blocks {
                let other = stubs.insert((file.clone(), span.start), directory.clone());
                if other.is_some_and(|other| fs::read(other.join(OUTPUTS_FILE)).ok().as_ref() != Some(&outputs)) {
                    let name = &dependency.name;
                    return Err(BundleError::unit(format!(
                        "the Terragrunt unit reads the same `dependency` block `{name}` twice, with different outputs: keep only one of the two uses"
                    )));
                }
            }
        }

        Ok(stubs)
    }

    /// Returns the real or mock outputs to render with, and records the choice in `notes`.
    fn resolve_outputs(
        &self,
        dependency: &DependencyBlock,
        fetch_outputs: &FetchOutputs<'_>,
        allows_mocks: bool,
        notes: &mut UnitNotes,
    ) -> Result<BTreeMap<String, Output>, BundleError> {
        let name = &dependency.name;
        let names = (!dependency.computes_all).then(|| dependency.computed.clone());
        let description = self.describe_dependency(dependency, names.as_ref())?;
        let output_error = |reason: &str| {
            BundleError::unit(format!(
                "the Terragrunt unit uses outputs of the dependency `{name}` in an expression, {reason}"
            ))
        };

        let real = description.workspace.as_deref().map(fetch_outputs).transpose();
        let real =
            real.map_err(|reason| output_error(&format!("but they cannot be read: {reason}")))?.unwrap_or_default();
        let used = |mut all: BTreeMap<String, Output>| {
            all.retain(|name, _| is_among(name, names.as_ref()));
            all
        };
        let given = used(real.values.clone());
        let with_mocks = used(description.with_mocks(&real));
        let is_mocked = allows_mocks && given != with_mocks;

        match &description.workspace {
            Some(workspace) => {
                if let Some(detail) = withheld(workspace, &real, names.as_ref()) {
                    let advice =
                        "pass the output unchanged to an input, and set that variable under the workspace's `secrets`";
                    return Err(BundleError::unit(format!("{detail}: {advice}")));
                }
                if real.values.is_empty() && real.withheld.is_empty() && !is_mocked {
                    return Err(output_error(&format!(
                        "but `{workspace}` has not published any: apply `{workspace}`, then propose this unit"
                    )));
                }
                notes.rendered_with.push(RenderedWith::new(workspace.clone(), names, &real));
            }
            None if !is_mocked && !with_mocks.is_empty() => {
                return Err(output_error(
                    "but that dependency is not enabled or has `skip_outputs`. A mock output is never applied: write the value in its place",
                ));
            }
            None => {}
        }

        notes.mocked.extend(is_mocked.then(|| name.clone()));
        Ok(if is_mocked { with_mocks } else { given })
    }
}
