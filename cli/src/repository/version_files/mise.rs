//! Reads the tools in mise's configuration files and lock files: <https://mise.jdx.dev/configuration.html>.

use std::path::Path;

use plangate_records::settings::workspace::EngineName;
use toml::de::{DeTable, DeValue};

/// In mise's order of precedence. `mise.local.toml` and `mise.ENV.toml` are left out, because they hold for one person or environment.
const PLACES: [&str; 10] = [
    ".mise.toml",
    "mise.toml",
    "mise/config.toml",
    "mise/conf.d",
    ".mise/config.toml",
    ".mise/conf.d",
    ".config/mise.toml",
    ".config/mise/mise.toml",
    ".config/mise/config.toml",
    ".config/mise/conf.d",
];

/// The configuration files in `directory`, relative to it. The first one wins.
pub(super) fn configuration_files(directory: &Path) -> Vec<String> {
    let files = |place: &str| {
        let Ok(entries) = directory.join(place).read_dir() else { return vec![place.to_owned()] };
        let mut names = Vec::from_iter(entries.flatten().filter_map(|entry| entry.file_name().into_string().ok()));
        names.retain(|name| name.ends_with(".toml") && !name.starts_with('.'));
        names.sort();
        names.into_iter().rev().map(|name| format!("{place}/{name}")).collect()
    };
    PLACES.into_iter().flat_map(files).filter(|file| directory.join(file).is_file()).collect()
}

/// The lock file that belongs to a configuration file.
pub(super) fn lock_file(configuration: &str) -> String {
    let directory = Path::new(configuration).parent().unwrap_or(Path::new(""));
    let directory = if directory.ends_with("conf.d") { directory.parent().unwrap_or(directory) } else { directory };
    directory.join("mise.lock").to_string_lossy().into_owned()
}

/// The version that `[tools]` has for `engine`, as it is written. An error elsewhere in the file does not hide it.
pub(super) fn version(text: &str, engine: EngineName) -> Option<String> {
    let (file, _) = DeTable::parse_recoverable(text);
    let tools = file.get_ref().get("tools")?.get_ref().as_table()?;
    let (_, request) = tools.iter().find(|(tool, _)| engine_of(tool.get_ref()) == Some(engine))?;
    requested(request.get_ref())
}

/// Of several versions, mise puts the first one on the `PATH`.
fn requested(request: &DeValue<'_>) -> Option<String> {
    match request {
        DeValue::String(version) => Some(version.to_string()),
        DeValue::Array(requests) => requested(requests.first()?.get_ref()),
        DeValue::Table(options) => {
            let version = options.get("version").or_else(|| options.get("prefix"));
            // A `path` or a `ref` still names the engine.
            version.map_or_else(|| Some(String::new()), |version| requested(version.get_ref()))
        }
        _ => None,
    }
}

/// The engine of a tool such as `terraform`, `aqua:hashicorp/terraform`, `asdf:acme/asdf-opentofu` or `ubi:opentofu/opentofu[exe=tofu]`.
fn engine_of(tool: &str) -> Option<EngineName> {
    let name = tool.split('[').next()?.rsplit([':', '/']).next()?;
    match ["asdf-", "vfox-", "mise-"].iter().find_map(|plugin| name.strip_prefix(plugin)).unwrap_or(name) {
        "terraform" => Some(EngineName::Terraform),
        "opentofu" | "tofu" => Some(EngineName::Opentofu),
        _ => None,
    }
}
