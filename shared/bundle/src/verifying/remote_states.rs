//! Leads `terraform_remote_state` blocks to the published outputs of other workspaces.
//!
//! A block's location can be any expression. So an override file lets the engine itself compare it with the known locations. A block that
//! fits one gets the backend `local` with nothing but a path, and any other block keeps its arguments.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use plangate_core::digest::Digest;
use plangate_core::protocol::order::Source;
use serde_json::json;

use crate::analysis::definitions::file_names;
use crate::configuration::check::join;
use crate::configuration::config::{Facts, read_facts, without_mark};
use crate::configuration::json::Json;
use crate::configuration::manifest::EngineManifest;
use crate::configuration::output_uses::{ModuleUses, OutputUses, REMOTE_STATE};
use crate::verifying::ready::write_new;
use crate::{BundleError, CheckedConfiguration, Dialect, Limits, VerifiedBundle};

/// It is read after the override files of users.
const OVERRIDE_FILE: &str = "~plangate_reads_override.tf";

/// The file with the known locations.
pub const LOCATIONS_FILE: &str = "locations.json";

/// The name of the file with the outputs of a source. With the digest in it, a plan shows which outputs it has read.
#[must_use]
pub fn output_file_name(source: &Source) -> String {
    let version = source.outputs.get().map_or("missing".to_owned(), |outputs| outputs.digest().hex());
    // With the id of a workspace in it, the path would be taken for a resource of plangate.
    Digest::of(format!("{}-{version}", source.workspace).as_bytes()).hex() + ".tfstate"
}

/// The files that the engine has to find in `folder`, by name. A source without outputs has none, so a block that reads it fails.
#[must_use]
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
        let manifest: EngineManifest =
            serde_json::from_slice(configuration.module_manifest()).map_err(BundleError::damaged)?;
        let locations = quoted(&folder.join(LOCATIONS_FILE).to_string_lossy());
        let (mut modules, mut blocks, mut fields) = (BTreeMap::new(), BTreeMap::new(), BTreeMap::new());
        for module in manifest.modules {
            let disk = self.planned().join(&module.dir);
            let disk = fs::canonicalize(&disk).map_err(BundleError::io("find", &module.dir))?;
            if !modules.contains_key(&disk) {
                let (found, mut uses) = read_module(&disk, &module.dir, dialect)?;
                if !found.is_empty() {
                    let text: String =
                        found.iter().map(|(name, arguments)| overridden(name, arguments, &locations)).collect();
                    write_new(&disk.join(OVERRIDE_FILE), text.as_bytes())?;
                }
                fields.append(&mut uses.fields);
                let own = found.into_keys().map(|name| (uses.blocks.remove(&name).unwrap_or_default(), name));
                modules.insert(disk.clone(), Vec::from_iter(own));
            }
            let prefix: String =
                module.key.split('.').filter(|name| !name.is_empty()).map(|name| format!("module.{name}.")).collect();
            let own = modules.get(&disk).into_iter().flatten();
            blocks.extend(own.map(|(uses, name)| (format!("{prefix}data.{REMOTE_STATE}.{name}"), uses.clone())));
        }
        for uses in blocks.values_mut().filter(|uses| uses.are_handed_on) {
            uses.named = fields.clone().into_iter().chain(std::mem::take(&mut uses.named)).collect();
        }
        Ok(blocks)
    }
}

/// Reads the module at `disk`. `dir` is its path from the planned folder.
fn read_module(disk: &Path, dir: &str, dialect: Dialect) -> Result<(Blocks, ModuleUses), BundleError> {
    let (names, mut blocks) = (file_names(disk), Blocks::new());
    let names: Vec<&str> = names.iter().map(String::as_str).filter(|name| disk.join(name).is_file()).collect();
    let mut files: Vec<(String, Facts)> = Vec::new();
    // Override files come last.
    for (name, _) in dialect.select(&names) {
        let path = join("", &format!("{dir}/{name}")).unwrap_or_else(|| format!("{dir}/{name}"));
        let bytes = fs::read(disk.join(name)).map_err(BundleError::io("read", &path))?;
        let facts = read_facts(&path, &bytes, &Limits::default())?;
        if name.ends_with(".json") {
            let json: Json = serde_json::from_slice(without_mark(&bytes)).map_err(BundleError::damaged)?;
            for (name, body) in json.all("data").flat_map(|kinds| kinds.all(REMOTE_STATE)).flat_map(Json::members) {
                let arguments = body.members().into_iter().map(|(key, value)| (key.to_owned(), hcl_of_json(value)));
                blocks.entry(name.to_owned()).or_default().extend(arguments);
            }
        } else {
            for block in facts.body.blocks_of("data").filter(|block| block.label() == Some(REMOTE_STATE)) {
                let text = |span| String::from_utf8_lossy(bytes.get(span).unwrap_or_default()).into_owned();
                let arguments = block.body.attributes.iter().map(|one| (one.key.clone(), text(one.span.clone())));
                blocks.entry(block.labels.last().cloned().unwrap_or_default()).or_default().extend(arguments);
            }
        }
        files.push((path, facts));
    }
    let bodies: Vec<_> = files.iter().map(|(path, facts)| (path.clone(), &*facts.body)).collect();
    Ok((blocks, ModuleUses::of(&bodies, dir == ".")))
}

/// The block that overrides the one with these arguments. `locations` is the quoted path of [`LOCATIONS_FILE`].
fn overridden(name: &str, arguments: &BTreeMap<String, String>, locations: &str) -> String {
    // The line break ends a heredoc.
    let [backend, workspace, config] = ["backend", "workspace", "config"]
        .map(|name| arguments.get(name).map_or("null".to_owned(), |text| format!("({text}\n)")));
    let path = format!(
        "concat([for plangate in jsondecode(file({locations})) : plangate.path if plangate.backend == {backend} \
         && plangate.workspace == coalesce({workspace}, \"default\") && alltrue([for plangate_name, plangate_value in plangate.config : \
         try(jsonencode({config}[plangate_name]) == jsonencode(plangate_value), false)])], [\"\"])[0]"
    );
    let choose = |own: &str, replaced: &str| format!("[{own}, {replaced}][{path} == \"\" ? 0 : 1]");
    format!(
        "data \"{REMOTE_STATE}\" {} {{\n  backend = {}\n  workspace = {}\n  config = {}\n}}\n",
        quoted(name),
        choose(&backend, "\"local\""),
        choose(&workspace, "null"),
        choose(&config, &format!("{{ path = {path} }}")),
    )
}

/// A text as a string of HCL.
fn quoted(text: &str) -> String {
    let escaped: String = text.chars().map(escaped).collect();
    format!("\"{}\"", escaped.replace("${", "$${").replace("%{", "%%{"))
}

fn escaped(character: char) -> String {
    match character {
        '"' | '\\' => format!("\\{character}"),
        _ if character.is_control() => format!("\\u{:04x}", u32::from(character)),
        _ => character.to_string(),
    }
}

/// An expression of a file in JSON, in HCL.
fn hcl_of_json(json: &Json) -> String {
    match json {
        Json::Text(template) => hcl_of_template(template),
        Json::List(items) => format!("[{}]", Vec::from_iter(items.iter().map(hcl_of_json)).join(", ")),
        Json::Object(fields) => match fields.as_slice() {
            // serde_json hands over a long number as an object.
            [(key, Json::Text(digits))] if key.starts_with("$serde_json::") => format!("tonumber({})", quoted(digits)),
            _ => {
                let fields =
                    fields.iter().map(|(key, field)| format!("({}) = {}", hcl_of_template(key), hcl_of_json(field)));
                format!("{{ {} }}", Vec::from_iter(fields).join(", "))
            }
        },
        Json::Bool(flag) => flag.to_string(),
        Json::Number(number) => number.clone(),
        Json::Null => "null".to_owned(),
    }
}

/// A string of JSON is a template whose literal parts have no escapes.
fn hcl_of_template(template: &str) -> String {
    // What is open: `{` for an expression or an object, and `"` for a string inside of one.
    let (mut text, mut open, mut rest) = (String::from('"'), Vec::new(), template);
    while let Some(first) = rest.chars().next() {
        let begins = |starts: [&str; 2]| starts.iter().any(|start| rest.starts_with(start));
        let mut length = first.len_utf8();
        match (open.last(), first) {
            (Some('{'), '{' | '"') => open.push(first),
            (Some('{'), '}') | (Some('"'), '"') => drop(open.pop()),
            (Some('{'), _) => {}
            _ if begins(["$${", "%%{"]) => length = 3,
            _ if begins(["${", "%{"]) => {
                open.push('{');
                length = 2;
            }
            (Some(_), '\\') => length += rest.chars().nth(1).map_or(0, char::len_utf8),
            (Some(_), _) => {}
            (None, _) => {
                text += &escaped(first);
                length = 0;
            }
        }
        let (taken, behind) = rest.split_at(length.max(first.len_utf8()));
        text += if length == 0 { "" } else { taken };
        rest = behind;
    }
    text + "\""
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_template_of_json_keeps_its_meaning() {
        for (template, expected) in [
            ("a \"b\" \\ $${c}\n", r#""a \"b\" \\ $${c}\u000a""#),
            (r#"${f({a = "}\"${x["y"]}"})}""#, r#""${f({a = "}\"${x["y"]}"})}\"""#),
        ] {
            assert_eq!(hcl_of_template(template), expected);
        }
    }
}
