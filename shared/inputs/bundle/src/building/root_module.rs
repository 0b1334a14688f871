//! What a root module says about its own state and about the states that it reads, without an engine.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use plangate_hcl::{Attribute, Block, Body, Expression};
use plangate_records::settings::workspace::EngineName;

use crate::analysis::data_reads::{DataBlock, data_blocks};
use crate::analysis::definitions::{Definition, Definitions, Files, configuration_files};
use crate::analysis::modules::{ENGINE_WORKSPACE, Modules};
use crate::analysis::reads::Analysis;
use crate::analysis::states::{self, RemoteStateBlock};
use crate::configuration::backend::Backend;
use crate::configuration::config::{is_tofu_file, parse_hcl};
use crate::configuration::values::{expressions, is_json, names_in_file};
use crate::encoding::to_utf8;
use crate::{BundleError, Dialect, LOCK_FILE_NAME, Limits, Source, Value};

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
    /// Reads the folder of `source` in an engine workspace. `backend_config` is what `-backend-config` gives to the engine.
    ///
    /// # Errors
    /// A file cannot be read or parsed.
    pub fn read(
        source: &Source,
        engine_workspace: &str,
        backend_config: &[Value],
        limits: &Limits,
    ) -> Result<Self, BundleError> {
        Self::with_generated(source, engine_workspace, backend_config, &[], limits)
    }

    /// The same, if one of the `generated` files can have the backend.
    pub fn with_generated(
        source: &Source,
        engine_workspace: &str,
        backend_config: &[Value],
        generated: &[Body],
        limits: &Limits,
    ) -> Result<Self, BundleError> {
        let settings = backend_config.iter().map(|value| body(value, limits)).collect::<Result<Vec<_>, _>>()?;
        let mut given = expressions(&source.all_values(&|_| false, limits), &BTreeMap::new());
        given.insert(ENGINE_WORKSPACE.to_owned(), Expression::String(engine_workspace.to_owned()));
        let tree = source.tree();
        let files = Files { tree: &tree, dialect: Dialect::OpenTofu, is_excluded: &|_| false, limits };
        let analysis = Analysis::of(files, &mut Definitions::default(), &BTreeMap::new(), &given, true);
        analysis.error.map_or(Ok(()), Err)?;
        let is_workspace = |part: &Expression| matches!(part.reference(), Some(("terraform" | "tofu", "workspace")));
        let reads_workspace = analysis.modules.iter().any(|module| module.definition.find(is_workspace).is_some());
        let mut required_versions = BTreeSet::new();
        for module in &analysis.modules {
            required_versions.extend(required_versions_of(&module.definition));
        }
        let settings_blocks = generated.iter().flat_map(|body| body.blocks_of("terraform"));
        required_versions.extend(settings_blocks.filter_map(required_version));

        let own = analysis.modules.iter().take(1).flat_map(|root| root.definition.blocks.values().flatten());
        let own = Vec::from_iter(own.map(|(_, block)| block).chain(generated.iter().flat_map(|body| &body.blocks)));
        let is_sensitive =
            |block: &&&Block| block.kind == "output" && block.body.value("sensitive") == Some(&Expression::Bool(true));
        let sensitive_outputs = own.iter().filter(is_sensitive).map(|block| block.labels.concat()).collect();
        let has_encryption =
            own.iter().any(|block| block.kind == "terraform" && block.body.blocks_of("encryption").next().is_some());

        let modules = Modules::new(files, &given, analysis.modules);
        let backend = states::backend(&modules, generated, &settings);
        Ok(Self {
            backend: backend.unwrap_or_else(|| Backend::new("local")),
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

    /// Gives the backend these settings, as `-backend-config` does.
    pub fn override_backend(&mut self, backend_config: &[Value], limits: &Limits) -> Result<(), BundleError> {
        for value in backend_config {
            for Attribute { key, value, .. } in body(value, limits)?.attributes {
                self.backend.set(&key, constant(&value));
            }
        }
        Ok(())
    }
}

/// The value of a literal. Numbers and booleans are texts, as in the other settings.
fn constant(expression: &Expression) -> Option<serde_json::Value> {
    match expression {
        Expression::Bool(flag) => Some(flag.to_string().into()),
        other => other.as_str().map(Into::into),
    }
}

/// Settings of a backend. A file can have blocks, too.
fn body(value: &Value, limits: &Limits) -> Result<Body, BundleError> {
    if let Value::File { name, content } = value {
        let content = to_utf8(content.clone(), limits.configuration_file_bytes);
        if !is_json(name) {
            return parse_hcl(name, &content, limits);
        }
        names_in_file(name, &content, limits)?;
    }
    let given = expressions(std::slice::from_ref(value), &BTreeMap::new()).into_iter();
    let attributes = given.map(|(key, value)| Attribute { key, value, line: 1, end_line: 1, span: 0..0 }).collect();
    Ok(Body { attributes, blocks: Vec::new() })
}

fn required_version(block: &Block) -> Option<String> {
    Some(block.body.value("required_version")?.as_str()?.to_owned())
}

/// The constraints of one module. One in an override file replaces all before it.
fn required_versions_of(module: &Definition) -> Vec<String> {
    let mut found = Vec::new();
    for (file, block) in module.blocks.get("terraform").into_iter().flatten() {
        let Some(constraints) = required_version(block) else { continue };
        let name = file.rsplit('/').next().unwrap_or(file);
        if Dialect::OpenTofu.select(&[name]).iter().any(|(_, is_override)| *is_override) {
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
