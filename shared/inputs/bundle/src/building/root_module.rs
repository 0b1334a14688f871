//! What a root module says about its own state and about the states that it reads, without an engine.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use plangate_hcl::{Block, Definition, Expression, ModuleConfig};
use plangate_records::settings::workspace::EngineName;

use crate::analysis::backend::{self, BackendInputs};
use crate::analysis::data_reads::{DataBlock, data_blocks};
use crate::analysis::definitions::{Definitions, Files, configuration_files};
use crate::analysis::modules::ENGINE_WORKSPACE;
use crate::analysis::reads::Analysis;
use crate::analysis::states::{self, RemoteStateBlock};
use crate::configuration::backend::Backend;
use crate::configuration::config::{is_override_file, is_tofu_file};
use crate::configuration::values::expressions;
use crate::{BundleError, Dialect, LOCK_FILE_NAME, Limits, Source};

/// A root module with its local modules.
#[derive(Debug, Clone)]
pub struct RootModule {
    /// Its backend, which is `local` if it names none.
    pub backend: Backend,
    /// Its `terraform_remote_state` blocks.
    pub remote_states: Vec<RemoteStateBlock>,
    /// Its blocks that read objects or items.
    pub data_blocks: Vec<DataBlock>,
    /// Whether it calls a remote module, which was not read.
    pub has_absent_module: bool,
    /// The names of its sensitive outputs.
    pub sensitive_outputs: BTreeSet<String>,
    /// Whether it has an `encryption` block.
    pub has_encryption: bool,
    /// Whether it reads `terraform.workspace`.
    pub reads_workspace: bool,
    /// The engine that its files are written for, if they show one.
    pub engine: Option<EngineName>,
    /// The constraints in `required_version` of all its modules.
    pub required_versions: BTreeSet<String>,
}

impl RootModule {
    /// Reads the folder of `source` in an engine workspace, and resolves its backend.
    ///
    /// # Errors
    /// A file cannot be read or parsed, or the engines would refuse a setting of the backend.
    pub fn read(
        source: &Source,
        engine_workspace: &str,
        inputs: BackendInputs<'_>,
        limits: &Limits,
    ) -> Result<Self, BundleError> {
        let generated = inputs.generated;
        let values = source.all_values(&|_| false, limits);
        let mut given = expressions(&values, &BTreeMap::new());
        for (name, value) in &source.environment().assigned {
            if let Some(variable) = name.strip_prefix("TF_VAR_") {
                given.entry(variable.to_owned()).or_insert_with(|| Expression::String(value.clone()));
            }
        }
        given.insert(ENGINE_WORKSPACE.to_owned(), Expression::String(engine_workspace.to_owned()));
        let tree = source.tree();
        let files = Files { tree: &tree, dialect: Dialect::OpenTofu, is_excluded: &|_| false, limits };
        let (analysis, modules) =
            Analysis::of_calls(files, &mut Definitions::default(), &BTreeMap::new(), &given, true);
        analysis.error.map_or(Ok(()), Err)?;
        let is_workspace = |part: &Expression| matches!(part.reference(), Some(("terraform" | "tofu", "workspace")));
        let reads_workspace = modules.instances.iter().any(|module| module.config.has_expression(is_workspace));
        let mut required_versions = BTreeSet::new();
        for module in &modules.instances {
            required_versions.extend(required_versions_of(&module.config));
        }
        let settings_blocks = generated.iter().flat_map(|body| body.blocks_of("terraform"));
        required_versions.extend(settings_blocks.filter_map(required_version));

        let own = modules.instances.iter().take(1).flat_map(|root| root.config.located_blocks());
        let own = Vec::from_iter(own.map(|(_, block)| block).chain(generated.iter().flat_map(|body| &body.blocks)));
        let is_sensitive =
            |block: &&&Block| block.kind == "output" && block.body.value("sensitive") == Some(&Expression::Bool(true));
        let sensitive_outputs = own.iter().filter(is_sensitive).map(|block| block.labels.concat()).collect();
        let has_encryption =
            own.iter().any(|block| block.kind == "terraform" && block.body.blocks_of("encryption").next().is_some());

        Ok(Self {
            backend: backend::resolve(&modules, inputs, &values)?,
            remote_states: states::remote_states(&modules),
            data_blocks: data_blocks(&modules),
            has_absent_module: analysis.has_absent_module,
            sensitive_outputs,
            has_encryption,
            reads_workspace,
            engine: engine(source),
            required_versions,
        })
    }
}

fn required_version(block: &Block) -> Option<String> {
    Some(block.body.value("required_version")?.as_str()?.to_owned())
}

/// The constraints of one module. One in an override file replaces all before it.
fn required_versions_of(module: &ModuleConfig) -> Vec<String> {
    let mut found = Vec::new();
    for (file, block) in module.get("terraform").into_iter().flat_map(Definition::parts) {
        let Some(constraints) = required_version(block) else { continue };
        if is_override_file(&file.path) {
            found.clear();
        }
        found.push(constraints);
    }
    found
}

/// The engine that the `.tofu` files or the lock file in the folder of `source` are written for.
pub fn engine(source: &Source) -> Option<EngineName> {
    if configuration_files(&source.planned()).iter().any(|name| is_tofu_file(name)) {
        return Some(EngineName::Opentofu);
    }
    let lock_file = fs::read_to_string(source.planned().join(LOCK_FILE_NAME)).ok()?;
    let has_registry = |engine: &EngineName| lock_file.contains(Dialect::from(*engine).default_registry());
    [EngineName::Opentofu, EngineName::Terraform].into_iter().find(has_registry)
}
