//! Leads `terraform_remote_state` blocks to the published outputs of other workspaces.
//!
//! A block's location can be any expression. So an override file lets the engine itself compare it with the known locations. A block that
//! fits one gets the backend `local` with nothing but a path, and any other block keeps its arguments.

use std::collections::BTreeMap;
use std::path::Path;

use plangate_base::digest::Digest;
use plangate_hcl::quote;
use plangate_records::protocol::order::Source;
use serde_json::json;

use crate::configuration::output_uses::{ModuleUses, OutputUses, REMOTE_STATE};
use crate::verifying::overrides::{Module, enclosed};
use crate::verifying::ready::write_new;
use crate::{BundleError, CheckedConfiguration, Dialect, VerifiedBundle};

/// It is read after the override files of users.
const OVERRIDE_FILE: &str = "~plangate_reads_override.tf";

/// The file with the known locations.
pub const LOCATIONS_FILE: &str = "locations.json";

/// The name of the file with the outputs of a source. With the digest in it, a plan shows which outputs it has read.
pub fn output_file_name(source: &Source) -> String {
    let version = source.outputs.get().map_or("missing".to_owned(), |outputs| outputs.digest().hex());
    // With the id of a workspace in it, the path would be taken for a resource of plangate.
    Digest::of(format!("{}-{version}", source.workspace).as_bytes()).hex() + ".tfstate"
}

/// The files that the engine has to find in `folder`, by name. A source without outputs has none, so a block that reads it fails.
pub fn output_files(sources: &[Source], folder: &Path) -> Vec<(String, Vec<u8>)> {
    let (mut files, mut locations) = (Vec::new(), Vec::new());
    for source in sources.iter().filter(|source| !source.remote_states.is_empty()) {
        let name = output_file_name(source);
        let path = folder.join(&name).to_string_lossy().into_owned();
        locations.extend(source.remote_states.iter().map(|state| {
            json!({ "backend": state.backend, "workspace": state.engine_workspace(), "config": state.config, "path": path })
        }));
        files.extend(source.outputs.get().ok().map(|outputs| (name, outputs.as_state())));
    }
    files.extend(
        (!locations.is_empty()).then(|| (LOCATIONS_FILE.to_owned(), json!(locations).to_string().into_bytes())),
    );
    files
}

/// The arguments of the blocks of a module, in HCL: by the name of the block, and then of the argument.
type Blocks = BTreeMap<String, BTreeMap<String, String>>;

impl VerifiedBundle {
    /// Writes an override file into each module with `terraform_remote_state` blocks. The bundle is ready, and `folder` gets the
    /// [`output_files`]. Returns the uses of each block by its address.
    ///
    /// # Errors
    /// A file cannot be read or written.
    pub fn redirect_remote_states(
        &self,
        configuration: &CheckedConfiguration,
        dialect: Dialect,
        folder: &Path,
    ) -> Result<BTreeMap<String, OutputUses>, BundleError> {
        let locations = quote(&folder.join(LOCATIONS_FILE).to_string_lossy());
        let (mut modules, mut blocks, mut fields) = (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
        for module in Module::all(self, configuration)? {
            let Module { prefix, disk, .. } = &module;
            if !modules.contains_key(disk) {
                let (found, mut uses) = read_module(&module, dialect)?;
                if !found.is_empty() {
                    let text: String =
                        found.iter().map(|(name, arguments)| overridden(name, arguments, &locations)).collect();
                    write_new(&disk.join(OVERRIDE_FILE), text.as_bytes())?;
                }
                fields.append(&mut uses.fields);
                let own = found.into_keys().map(|name| (uses.blocks.remove(&name).unwrap_or_default(), name));
                modules.insert(disk.clone(), Vec::from_iter(own));
            }
            let own = modules.get(disk).into_iter().flatten();
            blocks.extend(own.map(|(uses, name)| (format!("{prefix}data.{REMOTE_STATE}.{name}"), uses.clone())));
        }
        for uses in blocks.values_mut().filter(|uses| uses.are_handed_on) {
            uses.named = fields.clone().into_iter().chain(std::mem::take(&mut uses.named)).collect();
        }
        Ok(blocks)
    }
}

fn read_module(module: &Module, dialect: Dialect) -> Result<(Blocks, ModuleUses), BundleError> {
    let config = module.read(dialect)?;
    let mut blocks = Blocks::new();
    for state in config.definitions_of("data").filter(|data| !data.is_nested()) {
        let Some((REMOTE_STATE, name)) = state.label().split_once('.') else { continue };
        for (file, block) in state.parts() {
            let arguments = block.body.attributes.iter().map(|one| (one.key.clone(), file.native_text(one)));
            blocks.entry(name.to_owned()).or_default().extend(arguments);
        }
    }
    Ok((blocks, ModuleUses::of(&config, module.dir == ".")))
}

/// The block that overrides the one with these arguments. `locations` is the quoted path of [`LOCATIONS_FILE`].
fn overridden(name: &str, arguments: &BTreeMap<String, String>, locations: &str) -> String {
    let [backend, workspace, config] = ["backend", "workspace", "config"].map(|name| enclosed(arguments.get(name)));
    let path = format!(
        "concat([for plangate in jsondecode(file({locations})) : plangate.path if plangate.backend == {backend} \
         && plangate.workspace == coalesce({workspace}, \"default\") && alltrue([for plangate_name, plangate_value in plangate.config : \
         try(jsonencode({config}[plangate_name]) == jsonencode(plangate_value), false)])], [\"\"])[0]"
    );
    let choose = |own: &str, replaced: &str| format!("[{own}, {replaced}][{path} == \"\" ? 0 : 1]");
    format!(
        "data \"{REMOTE_STATE}\" {} {{\n  backend = {}\n  workspace = {}\n  config = {}\n}}\n",
        quote(name),
        choose(&backend, "\"local\""),
        choose(&workspace, "null"),
        choose(&config, &format!("{{ path = {path} }}")),
    )
}
