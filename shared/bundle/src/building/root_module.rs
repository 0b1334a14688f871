//! What a root module says about its own state and about the states that it reads, without an engine.

use std::collections::BTreeMap;
use std::fs;

use plangate_records::config::workspace::EngineName;

use crate::analysis::definitions::{Definitions, Files, configuration_files};
use crate::analysis::modules::{ENGINE_WORKSPACE, Modules};
use crate::analysis::reads::Analysis;
use crate::analysis::states::{self, RemoteStateBlock};
use crate::configuration::backend::Backend;
use crate::configuration::config::{is_tofu_file, parse_hcl};
use crate::configuration::values::{expressions, is_json, names_in_file};
use crate::encoding::to_utf8;
use crate::hcl::syntax::{Attribute, Body, Expression};
use crate::{BundleError, Dialect, LOCK_FILE_NAME, Limits, Source, Value};

/// A root module with its local modules.
#[derive(Debug, Clone)]
pub struct RootModule {
    /// Its backend, which is `local` if it names none.
    pub backend: Backend,
    /// Its `terraform_remote_state` blocks.
    pub remote_states: Vec<RemoteStateBlock>,
    /// Whether it has a `backend`, `cloud` or `provider` block, as modules for others have not.
    pub stands_alone: bool,
    /// Whether it reads `terraform.workspace`.
    pub reads_workspace: bool,
    /// The engine that its files are written for, if they tell.
    pub engine: Option<EngineName>,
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
    pub(super) fn with_generated(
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
        let mut addresses = analysis.modules.iter().take(1).flat_map(|root| root.definition.blocks.keys());
        let has_providers = addresses.any(|address| address.starts_with("provider."));
        let modules = Modules::new(files, &given, analysis.modules);
        let backend = states::backend(&modules, generated, &settings);
        Ok(Self {
            stands_alone: has_providers || backend.is_some(),
            backend: backend.unwrap_or_else(|| Backend::new("local")),
            remote_states: states::remote_states(&modules),
            reads_workspace,
            engine: engine(source),
        })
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
    let attributes = given.map(|(key, value)| Attribute { key, value, line: 1, span: 0..0 }).collect();
    Ok(Body { attributes, blocks: Vec::new() })
}

fn engine(source: &Source) -> Option<EngineName> {
    if configuration_files(&source.planned()).iter().any(|name| is_tofu_file(name)) {
        return Some(EngineName::Opentofu);
    }
    let lock_file = fs::read_to_string(source.planned().join(LOCK_FILE_NAME)).ok()?;
    let has_registry = |engine: &EngineName| lock_file.contains(Dialect::from(*engine).default_registry());
    [EngineName::Opentofu, EngineName::Terraform].into_iter().find(has_registry)
}
