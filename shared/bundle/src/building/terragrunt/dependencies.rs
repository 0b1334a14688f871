//! The outputs that Terragrunt gets for rendering, and what the runner has to know of each dependency.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use plangate_base::outputs::{Output, Outputs};

use super::evaluation::Dependency;
use super::mirror::Replacements;
use super::obstacles::unassigned;
use super::origin::doubt;
use super::stand_in::OUTPUTS_FILE;
use super::unit::Unit;
use crate::BundleError;
use crate::configuration::unit::{self, Merge, RenderedWith, UnitNotes, is_among, withheld};
use crate::content::names::UNIT_FILE;

/// The outputs of the workspace with a name or an id, which are empty if it has published none, or why they cannot be read.
pub(super) type Published<'a> = dyn Fn(&str) -> Result<Outputs, String> + 'a;

impl Unit {
    /// A dependency for the runner, with the mocks of these outputs.
    pub(super) fn noted(
        &self,
        dependency: &Dependency,
        names: Option<&BTreeSet<String>>,
    ) -> Result<unit::Dependency, BundleError> {
        let workspace = || self.workspace_of(dependency).ok_or_else(|| BundleError::unit(unassigned(&dependency.name)));
        let argument = |name| dependency.arguments.get(name);
        let commands = argument("mock_outputs_allowed_terraform_commands");
        let is_allowed = !dependency.is_enabled()
            || !commands.can_be_present()
            || commands
                .to_exact_strings()
                .is_some_and(|all| all.is_empty() || all.iter().any(|command| command == "plan"));
        let mocks = argument("mock_outputs").fields().into_iter().filter(|(name, mock)| {
            is_allowed && is_among(name, names) && doubt(&mock.all_origins(), None, self.source.settings()).is_none()
        });
        let merge = match argument("mock_outputs_merge_strategy_with_state").to_exact_string().as_deref() {
            Some("shallow") => Merge::Outputs,
            Some("deep_map_only") => Merge::Fields,
            None if argument("mock_outputs_merge_with_state").to_bool() == Some(true) => Merge::Outputs,
            _ => Merge::Nothing,
        };
        Ok(unit::Dependency {
            workspace: dependency.has_outputs().then(workspace).transpose()?,
            mocks: mocks.filter_map(|(name, mock)| Some((name, mock.to_json()?))).collect(),
            merge,
        })
    }

    /// Writes a unit below `into` for each dependency that Terragrunt computes with. It has nothing but the outputs.
    pub(super) fn replace_dependencies(
        &self,
        into: &Path,
        published: &Published<'_>,
        allows_mocks: bool,
        notes: &mut UnitNotes,
    ) -> Result<Replacements, BundleError> {
        let mut replacements = Replacements::new();
        for (number, dependency) in self.found.dependencies.iter().enumerate().filter(|(_, one)| one.is_computed()) {
            let mut outputs = self.outputs(dependency, published, allows_mocks, notes)?;
            // Terragrunt would fail for a unit without outputs, even where `try` or `lookup` expects that one is missing.
            if outputs.is_empty() && (dependency.computes_all || !dependency.has_outputs()) {
                continue;
            } else if outputs.is_empty() {
                outputs.insert("plangate-unused".to_owned(), Output { value: true.into(), kind: "bool".into() });
            }
            let folder = into.join(number.to_string());
            fs::create_dir_all(&folder).map_err(BundleError::io("create", &folder))?;
            let outputs = serde_json::to_vec(&outputs).map_err(BundleError::damaged)?;
            for (name, content) in [(UNIT_FILE, &[][..]), ("main.tf", &[]), (OUTPUTS_FILE, &outputs)] {
                fs::write(folder.join(name), content).map_err(BundleError::io("write", name))?;
            }
            for (file, span) in &dependency.blocks {
                let other = replacements.insert((file.clone(), span.start), folder.clone());
                if other.is_some_and(|other| fs::read(other.join(OUTPUTS_FILE)).ok().as_ref() != Some(&outputs)) {
                    let name = &dependency.name;
                    return Err(BundleError::unit(format!(
                        "the unit gets the block of the dependency `{name}` in two ways: keep one"
                    )));
                }
            }
        }
        Ok(replacements)
    }

    fn outputs(
        &self,
        dependency: &Dependency,
        published: &Published<'_>,
        allows_mocks: bool,
        notes: &mut UnitNotes,
    ) -> Result<BTreeMap<String, Output>, BundleError> {
        let (name, names) = (&dependency.name, (!dependency.computes_all).then(|| dependency.computed.clone()));
        let noted = self.noted(dependency, names.as_ref())?;
        let refused =
            |why: &str| BundleError::unit(format!("the unit computes with outputs of the dependency `{name}`, {why}"));
        let real = noted.workspace.as_deref().map(published).transpose();
        let real = real.map_err(|why| refused(&format!("which cannot be read: {why}")))?.unwrap_or_default();
        let used = |mut all: BTreeMap<String, Output>| {
            all.retain(|name, _| is_among(name, names.as_ref()));
            all
        };
        let (given, with_mocks) = (used(real.values.clone()), used(noted.with_mocks(&real)));
        let is_mocked = allows_mocks && given != with_mocks;
        match &noted.workspace {
            Some(workspace) => {
                if let Some(detail) = withheld(workspace, &real, names.as_ref()) {
                    let next = "pass it to an input as it is, and give that variable a secret of the workspace";
                    return Err(BundleError::unit(format!("{detail}: {next}")));
                }
                if real.values.is_empty() && real.withheld.is_empty() && !is_mocked {
                    return Err(refused(&format!(
                        "and `{workspace}` has published none: apply it, then propose this unit"
                    )));
                }
                notes.rendered_with.push(RenderedWith::new(workspace.clone(), names, &real));
            }
            None if !is_mocked && !with_mocks.is_empty() => {
                return Err(refused(
                    "which is not enabled or has `skip_outputs`. A mock is never applied: write the value in its place",
                ));
            }
            None => {}
        }
        notes.mocked.extend(is_mocked.then(|| name.clone()));
        Ok(if is_mocked { with_mocks } else { given })
    }
}
