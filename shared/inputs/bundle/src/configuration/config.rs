//! What one configuration file says that matters before an engine may see it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};

use plangate_base::digest::Digest;
use plangate_hcl::{Block, Body, ConfigFile, Expression, SyntaxError, parse};
use plangate_plan::document::Program;
use plangate_records::settings::workspace::EngineName;

use crate::configuration::literals::Literals;
use crate::configuration::programs;
use crate::configuration::programs::LocalExec;
use crate::configuration::provider_blocks::ProviderBlocks;
use crate::configuration::references::References;
use crate::content::placeholder::require_content;
use crate::{BundleError, Limits};

/// Whose rules select the configuration files.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Dialect {
    /// `.tf` and `.tf.json`.
    Terraform,
    /// These and `.tofu`, `.tofu.json`; a `.tofu` file takes the place of the `.tf` file of the same name.
    OpenTofu,
}

impl From<EngineName> for Dialect {
    fn from(engine: EngineName) -> Self {
        match engine {
            EngineName::Terraform => Self::Terraform,
            EngineName::Opentofu => Self::OpenTofu,
        }
    }
}

impl Dialect {
    /// The registry of providers named without a host.
    pub(crate) const fn default_registry(self) -> &'static str {
        match self {
            Self::Terraform => "registry.terraform.io",
            Self::OpenTofu => "registry.opentofu.org",
        }
    }

    /// The registry that the other engine uses for them.
    pub(crate) const fn other_registry(self) -> &'static str {
        match self {
            Self::Terraform => Self::OpenTofu.default_registry(),
            Self::OpenTofu => Self::Terraform.default_registry(),
        }
    }

    /// The address of a module that was `written` without a registry and `installed` by either engine, as this engine writes
    /// it in its manifest.
    pub(crate) fn registry_source(self, written: &str, installed: &str) -> String {
        let other = self.other_registry();
        match installed.strip_prefix(other) {
            Some(rest) if !written.starts_with(other) => format!("{}{rest}", self.default_registry()),
            _ => installed.to_owned(),
        }
    }

    /// The name of its program.
    pub const fn program(self) -> &'static str {
        match self {
            Self::Terraform => "terraform",
            Self::OpenTofu => "tofu",
        }
    }

    /// The command that adds the hashes of both platforms on which a runner can work to the lock file.
    pub fn lock_command(self) -> String {
        format!("{} providers lock -platform=linux_amd64 -platform=linux_arm64", self.program())
    }

    /// The endings of its files, for people.
    pub(crate) const fn endings(self) -> &'static str {
        match self {
            Self::Terraform => "`*.tf` or `*.tf.json`",
            Self::OpenTofu => "`*.tofu`, `*.tofu.json`, `*.tf` or `*.tf.json`",
        }
    }

    /// Of the file names of one folder those that the engine reads, each with whether it is an override file, in the
    /// order in which the engine takes them: ordinary ones first.
    pub(crate) fn select<'a>(self, names: &[&'a str]) -> Vec<(&'a str, bool)> {
        let mut selected: Vec<(&str, bool)> = names
            .iter()
            .filter_map(|name| {
                let (stem, tofu) = split_name(name)?;
                let shadowed = || {
                    let json = if name.ends_with(".json") { ".json" } else { "" };
                    names.contains(&format!("{stem}.tofu{json}").as_str())
                };
                let read = match self {
                    Self::Terraform => !tofu,
                    Self::OpenTofu => tofu || !shadowed(),
                };
                read.then_some((*name, stem == "override" || stem.ends_with("_override")))
            })
            .collect();
        selected.sort_by_key(|(name, is_override)| (*is_override, *name));
        selected
    }
}

/// The stem of a configuration file's name, and whether it is OpenTofu's own kind. `None` for what engines pass over:
/// other endings, and the temporary files of editors.
fn split_name(name: &str) -> Option<(&str, bool)> {
    if name.starts_with('.') || name.starts_with('#') && name.ends_with('#') {
        return None;
    }
    [(".tf", false), (".tf.json", false), (".tofu", true), (".tofu.json", true)]
        .iter()
        .find_map(|(ending, tofu)| Some((name.strip_suffix(ending)?, *tofu)))
}

/// Whether one of the engines reads a file with this name as configuration.
pub fn is_configuration_file(name: &str) -> bool {
    split_name(name).is_some()
}

/// Whether a folder with this file has configuration of OpenTofu's own kind.
pub(crate) fn is_tofu_file(name: &str) -> bool {
    split_name(name).is_some_and(|(_, tofu)| tofu)
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ModuleCall {
    /// The module's local name.
    pub(crate) name: String,
    /// Its source: absent, a plain string, or something else.
    pub(crate) source: Option<Literal>,
    /// Its version constraint, if there is one.
    pub(crate) version: Option<Literal>,
}

/// An attribute that is to be a plain string.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Literal {
    /// It is.
    Text(String),
    /// It is an expression.
    Expression,
}

/// What a file says.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Facts {
    /// Module calls.
    pub(crate) modules: Vec<ModuleCall>,
    /// `required_providers`: local name and source.
    pub(crate) required: Vec<(String, Option<String>)>,
    /// Local names of providers that blocks use.
    pub(crate) uses: BTreeSet<String>,
    pub(crate) provider_blocks: ProviderBlocks,
    /// A block that says where the state is kept.
    pub(crate) state_block: Option<&'static str>,
    /// Programs that the plan document does not mention.
    pub(crate) programs: Vec<Program>,
    /// Its `local-exec` provisioners.
    pub(crate) local_execs: Vec<LocalExec>,
    /// Whether it asks OpenTofu to encrypt plan files.
    pub(crate) encrypts_plans: bool,
    /// The variables that it declares.
    pub(crate) variables: Vec<(String, Variable)>,
    /// What refers to what.
    pub(crate) references: References,
}

/// The settings of a `variable` block. One that is `None` can come from an override file.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Variable {
    pub ephemeral: Option<bool>,
    pub(crate) sensitive: Option<bool>,
    /// Whether its values are texts, numbers or booleans.
    pub(crate) is_text: Option<bool>,
    pub(crate) default: Option<Literals>,
}

impl Variable {
    /// Takes over the settings in an override file.
    pub(crate) fn merge(&mut self, later: Self) {
        self.ephemeral = later.ephemeral.or(self.ephemeral);
        self.sensitive = later.sensitive.or(self.sensitive);
        self.is_text = later.is_text.or(self.is_text);
        self.default = later.default.or(self.default.take());
    }

    /// Whether its value must not be shown.
    pub fn is_secret(&self) -> bool {
        self.ephemeral == Some(true) || self.sensitive == Some(true)
    }

    fn from_body(body: &Body) -> Self {
        // Engines also accept the text "false". Any other expression is a constant that only they evaluate.
        let flag = |name: &str| {
            let value = &body.attribute(name)?.value;
            Some(!(*value == Expression::Bool(false) || value.as_str() == Some("false")))
        };
        let kind = body.attribute("type").map(|kind| is_text(&kind.value.address()));
        let default = body.attribute("default").map(|default| Literals::from_value(&default.value));
        Self { ephemeral: flag("ephemeral"), sensitive: flag("sensitive"), is_text: kind, default }
    }
}

/// Whether a type constraint is that of a text, a number or a boolean.
fn is_text(constraint: &str) -> bool {
    matches!(constraint, "string" | "number" | "bool")
}

/// Blocks inside `terraform` that say where the state is kept.
const STATE_BLOCKS: [&str; 3] = ["backend", "cloud", "state_store"];

/// Blocks whose first label is a type of some provider's.
const TYPED_BLOCKS: [&str; 4] = ["resource", "data", "ephemeral", "action"];

/// Parses one configuration file and gives nothing but the verdict. Any bytes may be given: this is the entry point
/// for fuzzing.
///
/// # Errors
///
/// `configuration-unparseable` or `bundle-too-large`.
pub fn check_configuration_file(name: &str, bytes: &[u8], limits: &Limits) -> Result<(), BundleError> {
    parse_file(name, bytes, limits).map(|file| drop(facts_of(&file.body)))
}

/// Reads one file. A process parses each content once, because many folders of a repository can use the same module.
pub(crate) fn read_file(path: &str, bytes: &[u8], limits: &Limits) -> Result<ConfigFile, BundleError> {
    type Key = (bool, u64, Digest);
    static READ: Mutex<BTreeMap<Key, ConfigFile>> = Mutex::new(BTreeMap::new());
    let read = || READ.lock().unwrap_or_else(PoisonError::into_inner);
    let key = (path.ends_with(".json"), limits.configuration_file_bytes, Digest::of(bytes));
    if let Some(mut file) = read().get(&key).cloned() {
        path.clone_into(&mut file.path);
        return Ok(file);
    }
    let file = parse_file(path, bytes, limits)?;
    read().insert(key, file.clone());
    Ok(file)
}

fn parse_file(path: &str, bytes: &[u8], limits: &Limits) -> Result<ConfigFile, BundleError> {
    // Generators write JSON files of any size.
    if !path.ends_with(".json") {
        require_size(path, bytes, limits)?;
    }
    require_content(path, bytes)?;
    ConfigFile::parse(path, bytes).map_err(|error| unparseable(path, &error))
}

/// Whether an expression gives the absolute path of a folder.
pub(crate) fn reads_own_path(expression: &Expression) -> bool {
    expression.reference() == Some(("path", "cwd"))
        || matches!(expression, Expression::Call(call) if call.name == "abspath")
}

/// The version constraints for providers in a file, by local name. The flag marks one in a `provider` block.
pub(crate) fn constraints(body: &Body) -> impl Iterator<Item = ((String, bool), Option<String>)> {
    let required = body.blocks_of("terraform").flat_map(|block| block.body.blocks_of("required_providers"));
    let required = required.flat_map(|block| &block.body.attributes);
    let required =
        required.map(|entry| ((entry.key.clone(), false), entry.value.field("version").unwrap_or(&entry.value)));
    let configured = body
        .blocks_of("provider")
        .filter_map(|block| Some(((block.labels.concat(), true), block.body.value("version")?)));
    required.chain(configured).map(|(name, version)| (name, version.as_str().map(str::to_owned)))
}

/// Parses HCL; the parser itself bounds nesting.
pub fn parse_hcl(path: &str, bytes: &[u8], limits: &Limits) -> Result<Body, BundleError> {
    require_size(path, bytes, limits)?;
    require_content(path, bytes)?;
    parse(bytes).map_err(|error| unparseable(path, &error))
}

fn require_size(path: &str, bytes: &[u8], limits: &Limits) -> Result<(), BundleError> {
    if bytes.len() as u64 > limits.configuration_file_bytes {
        return Err(BundleError::TooLarge { what: format!("file `{path}`"), limit: limits.configuration_file_bytes });
    }
    Ok(())
}

pub(crate) fn unparseable(path: &str, error: &SyntaxError) -> BundleError {
    BundleError::ConfigurationUnparseable { path: path.to_owned(), detail: error.to_string() }
}

/// Engines pass over a byte order mark.
pub(crate) fn without_mark(bytes: &[u8]) -> &[u8] {
    bytes.strip_prefix(b"\xef\xbb\xbf").unwrap_or(bytes)
}

pub(crate) fn facts_of(body: &Body) -> Facts {
    let mut facts = Facts {
        programs: programs::find(body),
        local_execs: programs::local_execs(body),
        provider_blocks: ProviderBlocks::from_body(body),
        references: References::from_body(body),
        ..Facts::default()
    };
    for block in &body.blocks {
        let label = block.label();
        match (block.kind.as_str(), label) {
            ("terraform", _) => {
                for inner in &block.body.blocks {
                    if let Some(found) = STATE_BLOCKS.iter().find(|name| inner.kind == **name) {
                        facts.state_block = Some(found);
                    }
                    facts.encrypts_plans |= inner.kind == "encryption" && inner.body.blocks_of("plan").next().is_some();
                    if inner.kind == "required_providers" {
                        facts.required.extend(
                            inner
                                .body
                                .attributes
                                .iter()
                                .map(|attribute| (attribute.key.clone(), required_source(&attribute.value))),
                        );
                    }
                }
            }
            ("module", Some(name)) => facts.modules.push(ModuleCall {
                name: name.to_owned(),
                source: literal(block, "source"),
                version: literal(block, "version"),
            }),
            ("provider", Some(name)) => {
                facts.uses.insert(name.to_owned());
            }
            ("variable", Some(name)) => {
                facts.variables.push((name.to_owned(), Variable::from_body(&block.body)));
            }
            ("check", _) => {
                for inner in block.body.blocks_of("data") {
                    note_typed(inner, &mut facts);
                }
            }
            ("import", _) => {
                let address = |name| block.body.value(name).map(Expression::address);
                facts.uses.extend(imported_provider(address("to"), address("provider")));
            }
            (kind, Some(_)) if TYPED_BLOCKS.contains(&kind) => note_typed(block, &mut facts),
            _ => {}
        }
    }
    facts
}

/// The provider of a resource: the one it names, else the one its type implies.
fn note_typed(block: &Block, facts: &mut Facts) {
    let named =
        block.body.value("provider").map(|provider| before(&provider.address(), '.')).filter(|name| !name.is_empty());
    let implied = || block.labels.first().map(|label| before(label.as_str(), '_'));
    facts.uses.extend(named.or_else(implied));
}

/// The provider that an `import` block needs even if its resource is missing: `random` for `to = random_id.a`. For a resource in a
/// module, the module names it.
fn imported_provider(target: Option<String>, named: Option<String>) -> Option<String> {
    let kind = before(&target?, '.');
    if kind.is_empty() || kind == "module" {
        return None;
    }
    Some(named.map_or_else(|| before(&kind, '_'), |provider| before(&provider, '.')))
}

fn before(text: &str, end: char) -> String {
    text.split(end).next().unwrap_or(text).to_owned()
}

fn literal(block: &Block, name: &str) -> Option<Literal> {
    let attribute = block.body.attribute(name)?;
    Some(attribute.value.as_str().map_or(Literal::Expression, |text| Literal::Text(text.to_owned())))
}

fn required_source(value: &Expression) -> Option<String> {
    value.field("source")?.as_str().map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_module_of_a_registry_has_the_address_of_the_workspaces_engine() {
        let installed = "registry.terraform.io/a/b/c";
        assert_eq!(Dialect::OpenTofu.registry_source("a/b/c", installed), "registry.opentofu.org/a/b/c");
        assert_eq!(Dialect::Terraform.registry_source("a/b/c", installed), installed);
        assert_eq!(Dialect::OpenTofu.registry_source(installed, installed), installed, "the registry is written out");
    }
}
