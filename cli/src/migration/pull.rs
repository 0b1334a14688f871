//! Reads a state from its backend, with the engine and the credentials of this machine.
//!
//! The engine works in a temporary folder that has nothing but the backend. So it changes no file of the checkout, and downloads no
//! module and no provider. The state goes from its output into memory.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::{Command, Output, Stdio};

use plangate_bundle::{Backend, DEFAULT_WORKSPACE};
use serde_json::{Value, json};

/// The most characters of an error of the engine that are shown.
const SHOWN: usize = 1000;

/// The state of an engine workspace. `None` if the backend has none. A manager of versions chooses `program` by the folder `around`.
///
/// # Errors
/// What the engine says, without credentials.
pub(super) fn pull(
    program: &Path,
    around: &Path,
    backend: &Backend,
    workspace: &str,
) -> Result<Option<Vec<u8>>, String> {
    let machine = |error: std::io::Error| format!("cannot start OpenTofu/Terraform: {error}");
    let scratch = tempfile::Builder::new().permissions(Permissions::from_mode(0o700)).tempdir().map_err(machine)?;
    let (kind, config) = (backend.kind.as_str(), &backend.config);
    let block = if kind == "cloud" { json!({ "cloud": config }) } else { json!({ "backend": { kind: config } }) };
    fs::write(scratch.path().join("backend.tf.json"), format!("{:#}", json!({ "terraform": block })))
        .map_err(machine)?;
    let run = |arguments: &[&str], workspace: &str| {
        let mut command = Command::new(program);
        command.arg(format!("-chdir={}", scratch.path().display())).args(arguments).arg("-no-color");
        // A log of the engine has the state, and further arguments could migrate it.
        let is_harmful = |name: &str| {
            ["TF_LOG", "TF_TEMP_LOG", "TF_CLI_ARGS", "TF_DATA_DIR", "TF_WORKSPACE"]
                .iter()
                .any(|start| name.starts_with(start))
        };
        for (name, _) in std::env::vars_os().filter(|(name, _)| is_harmful(&name.to_string_lossy())) {
            command.env_remove(name);
        }
        command.envs((workspace != DEFAULT_WORKSPACE).then_some(("TF_WORKSPACE", workspace)));
        command.env("CHECKPOINT_DISABLE", "1").current_dir(around).stdin(Stdio::null()).output().map_err(machine)
    };
    let succeeded =
        |output: Output| if output.status.success() { Ok(output.stdout) } else { Err(said(&output, backend)) };
    // These backends have no default workspace. Others create a workspace that is chosen and does not exist, so they are asked first.
    let is_hosted = matches!(kind, "cloud" | "remote");
    let begun = run(&["init", "-input=false", "-plugin-dir=."], if is_hosted { workspace } else { DEFAULT_WORKSPACE })?;
    // After it has set up the backend, `init` fails for the providers of the state, which `state pull` does not need.
    if !scratch.path().join(".terraform/terraform.tfstate").exists() {
        return Err(said(&begun, backend));
    }
    if workspace != DEFAULT_WORKSPACE && !is_hosted {
        let list = succeeded(run(&["workspace", "list"], DEFAULT_WORKSPACE)?)?;
        if !String::from_utf8_lossy(&list).split_whitespace().any(|name| name == workspace) {
            return Ok(None);
        }
    }
    succeeded(run(&["state", "pull"], workspace)?).map(normalised)
}

/// The state with its results of checks sorted. Engines print them in a random order, and a repeated adoption needs the same digest.
fn normalised(bytes: Vec<u8>) -> Option<Vec<u8>> {
    let Ok(mut state) = serde_json::from_slice::<Value>(&bytes) else {
        return (!bytes.trim_ascii().is_empty()).then_some(bytes);
    };
    // Some engines print an empty state where there is none.
    if state.get("lineage").is_some_and(|lineage| lineage == "") {
        return None;
    }
    let Some(checks) = state.get_mut("check_results").and_then(Value::as_array_mut) else { return Some(bytes) };
    for objects in checks.iter_mut().filter_map(|check| check.get_mut("objects")?.as_array_mut()) {
        objects.sort_by_cached_key(Value::to_string);
    }
    checks.sort_by_cached_key(Value::to_string);
    Some(format!("{state}\n").into_bytes())
}

/// The engine's error in one line, without the lines of the backend that it quotes, and without values that can be credentials.
fn said(output: &Output, backend: &Backend) -> String {
    let mut text = String::from_utf8_lossy(&output.stderr).into_owned();
    let mut open: Vec<&Value> =
        backend.config.iter().filter(|(name, _)| !Backend::is_public(name)).map(|(_, value)| value).collect();
    while let Some(value) = open.pop() {
        match value {
            Value::String(value) if value.len() > "false".len() => text = text.replace(value, "(hidden)"),
            Value::Array(items) => open.extend(items),
            Value::Object(fields) => open.extend(fields.values()),
            _ => {}
        }
    }
    let text = text.find("Error").and_then(|start| text.get(start..)).unwrap_or(&text);
    let is_quote = |line: &&str| {
        line.contains("backend.tf.json")
            || line.trim_start().split(':').next().is_some_and(|at| at.parse::<u32>().is_ok())
    };
    let words = text.lines().filter(|line| !is_quote(line)).flat_map(str::split_whitespace);
    let text: String = Vec::from_iter(words).join(" ").chars().take(SHOWN).collect();
    format!(
        "OpenTofu/Terraform cannot read the state from the backend ({})",
        if text.is_empty() { "it gave no reason" } else { &text }
    )
}
