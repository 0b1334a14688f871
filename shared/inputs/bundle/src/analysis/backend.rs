//! Resolves the backend of a root module as `init` does: its block, Terragrunt's `remote_state`, then each `-backend-config`.
//!
//! A value that the engines refuse is an error. Any other reading of it could take no lock, or name another state.

use std::collections::{BTreeMap, BTreeSet};

use plangate_hcl::eval::EvalScope;
use plangate_hcl::{Attribute, Body, Definition, Expression, ModuleConfig};
use plangate_plan::provider_target::is_region;
use serde_json::Value as Json;

use crate::analysis::modules::{InModule, Modules};
use crate::configuration::backend::Backend;
use crate::configuration::check::join;
use crate::configuration::config::parse_hcl;
use crate::configuration::values::parse_variable_file;
use crate::content::names::printable;
use crate::{BundleError, Limits, Value};

const REMOTE_STATE: &str = "remote_state";

/// The settings of the `s3` backend by their types, as far as plangate uses them.
const S3_FLAGS: [&str; 4] = ["encrypt", "force_path_style", "use_lockfile", "use_path_style"];
const S3_TEXTS: [&str; 8] =
    ["acl", "bucket", "dynamodb_table", "key", "kms_key_id", "profile", "region", "workspace_key_prefix"];
const S3_COLLECTIONS: [&str; 7] = [
    "allowed_account_ids",
    "assume_role",
    "assume_role_with_web_identity",
    "endpoints",
    "forbidden_account_ids",
    "shared_config_files",
    "shared_credentials_files",
];
/// All its other settings in OpenTofu and Terraform. A mistyped `use_lockfile` must not pass for a backend without a lock.
const S3_OTHERS: &str = "access_key assume_role_duration_seconds assume_role_policy assume_role_policy_arns assume_role_tags \
    assume_role_transitive_tag_keys custom_ca_bundle dynamodb_endpoint ec2_metadata_service_endpoint \
    ec2_metadata_service_endpoint_mode endpoint external_id http_proxy https_proxy iam_endpoint insecure lock_tags max_retries \
    no_proxy retry_mode role_arn secret_key session_name shared_credentials_file skip_credentials_validation \
    skip_metadata_api_check skip_region_validation skip_requesting_account_id skip_s3_checksum sse_customer_key state_tags \
    sts_endpoint sts_region token use_dualstack_endpoint use_fips_endpoint use_legacy_workflow";

/// What completes the backend of a root module, besides its own files.
#[derive(Debug, Default)]
pub struct BackendInputs<'a> {
    /// The files that Terragrunt generates.
    pub generated: &'a [Body],
    /// The `remote_state` of a Terragrunt unit.
    pub remote_state: Option<Backend>,
    /// What `-backend-config` gives to the engine, the weakest first.
    pub backend_config: &'a [Value],
}

/// One setting, where it is written.
struct Setting {
    place: String,
    /// `None` if it is not known.
    value: Option<Json>,
    /// `None` if no person has written it so.
    written: Option<Expression>,
}

type Settings = BTreeMap<String, Setting>;

/// Returns the backend of the planned folder. `values` are those of its variables.
pub(crate) fn resolve(
    modules: &Modules<'_>,
    inputs: BackendInputs<'_>,
    values: &[Value],
) -> Result<Backend, BundleError> {
    let Some((root, scope)) = modules.instances.first().zip(modules.scope(0, "")) else {
        return Ok(Backend::new("local"));
    };
    let (folder, limits) = (root.folder.as_str(), modules.files.limits);

    let own = root.config.get("terraform").into_iter().flat_map(Definition::parts);
    let own = own.map(|(file, block)| (Some(file.path.as_str()), block));
    let generated = inputs.generated.iter().flat_map(|file| file.blocks_of("terraform")).map(|block| (None, block));
    let blocks = own.chain(generated).flat_map(|(file, block)| block.body.blocks.iter().map(move |one| (file, one)));
    let block = blocks.filter(|(_, block)| matches!(block.kind.as_str(), "backend" | "cloud")).last();
    let mut kind = block.map(|(_, block)| block.label().unwrap_or(&block.kind).to_owned());
    let mut settings = block.map(|(file, block)| settings_in(&scope, file, &block.body)).unwrap_or_default();

    if let Some(state) = inputs.remote_state {
        if kind.as_ref() != Some(&state.kind) {
            settings.clear();
        }
        let known = state.config.into_iter().map(|(name, value)| (name, Some(value)));
        for (name, value) in known.chain(state.unknown.into_iter().map(|name| (name, None))) {
            settings.insert(name, Setting { place: REMOTE_STATE.to_owned(), value, written: None });
        }
        kind = Some(state.kind);
    }

    let mut given = BTreeSet::new();
    for entry in inputs.backend_config {
        let further = read_entry(&scope, folder, entry, limits)?;
        given.extend(further.keys().cloned());
        settings.extend(further);
    }

    let mut backend = Backend::new(kind.as_deref().unwrap_or_else(|| added_kind(&given)));
    (backend.has_block, backend.given) = (kind.is_some(), given);
    if backend.kind == "s3" {
        check_s3(&settings)?;
    }
    for (name, setting) in settings {
        check(&backend.kind, &name, &setting)?;
        let used = setting.written.as_ref().map(|one| variables_in(one, &root.config)).unwrap_or_default();
        if !used.is_empty() {
            backend.uses_variables = true;
            check_variable_files(folder, values, &used, limits)?;
        }

        let has_default = |variable: &str| root.config.argument(&format!("variable.{variable}"), "default");
        let unset = used.into_iter().find(|one| !modules.given.contains_key(*one) && has_default(one).is_none());
        let unset = unset.map(str::to_owned);
        backend.set(&name, setting.value);
        backend.unset_variables.extend(unset.map(|variable| (name, variable)));
    }
    Ok(backend)
}

/// The type of the block that a pipeline adds for these settings.
fn added_kind(given: &BTreeSet<String>) -> &'static str {
    let has_any = |names: &[&str]| names.iter().any(|name| given.contains(*name));
    let is_of_others = has_any(&["prefix", "container_name", "storage_account_name"]);
    if has_any(&["bucket", "key", "dynamodb_table", "use_lockfile"]) && !is_of_others { "s3" } else { "local" }
}

/// The arguments and inner blocks of a body. `file` is `None` for a generated one, which has stand-ins for what is unknown.
fn settings_in(scope: &EvalScope<InModule<'_>>, file: Option<&str>, body: &Body) -> Settings {
    let place = |line: usize| file.map_or_else(|| "generate".to_owned(), |file| format!("{file}:{line}"));

    let mut settings = Settings::new();
    for Attribute { key, value, line, .. } in &body.attributes {
        let written = file.is_some().then(|| value.clone());
        let value = scope.evaluate(value).to_stringified_json();
        settings.insert(key.clone(), Setting { place: place(*line), value, written });
    }
    for block in &body.blocks {
        let inner = settings_in(scope, file, &block.body).into_iter();
        let value = inner.map(|(name, setting)| Some((name, setting.value?))).collect();
        settings.insert(block.kind.clone(), Setting { place: place(block.line), value, written: None });
    }
    settings
}

/// Reads one `-backend-config`: a file, or `NAME=VALUE`.
fn read_entry(
    scope: &EvalScope<InModule<'_>>,
    folder: &str,
    entry: &Value,
    limits: &Limits,
) -> Result<Settings, BundleError> {
    const PLACE: &str = "backend_config";
    let (place, body) = match entry {
        Value::File { name, content } => {
            let path = join(folder, name).unwrap_or_else(|| name.clone());
            let body = parse_variable_file(&path, content, limits)?;
            (path, body)
        }
        Value::Variable { name, .. } if name.is_empty() || name.trim() != name => {
            return Err(invalid(PLACE, name.trim(), None, "written as NAME=VALUE, without spaces"));
        }
        Value::Variable { name, value } if S3_COLLECTIONS.contains(&name.as_str()) => {
            (PLACE.to_owned(), parse_hcl(PLACE, format!("{name} = {value}\n").as_bytes(), limits)?)
        }
        // The engines take the text as it is, with any quotes.
        Value::Variable { name, value } => {
            let setting = Setting { place: PLACE.to_owned(), value: Some(value.as_str().into()), written: None };
            return Ok(Settings::from([(name.clone(), setting)]));
        }
    };

    if let Some(block) = body.blocks.iter().find(|block| matches!(block.kind.as_str(), "backend" | "terraform")) {
        let expected = "left out: a backend file has only the lines inside of the `backend` block";
        return Err(invalid(&format!("{place}:{}", block.line), &block.kind, None, expected));
    }
    let mut seen = BTreeSet::new();
    if let Some(again) = body.attributes.iter().find(|one| !seen.insert(&one.key)) {
        return Err(invalid(&format!("{place}:{}", again.line), &again.key, None, "set only once"));
    }
    Ok(settings_in(scope, Some(&place), &body))
}

/// Refuses a setting that no engine has, and a bucket or region that cannot exist.
fn check_s3(settings: &Settings) -> Result<(), BundleError> {
    let known = || S3_OTHERS.split(' ').chain(S3_FLAGS).chain(S3_TEXTS).chain(S3_COLLECTIONS);
    // Terragrunt has settings of its own, which it does not pass on.
    let mut written = settings.iter().filter(|(_, setting)| setting.place != REMOTE_STATE);
    if let Some((name, setting)) = written.find(|(name, _)| !known().any(|known| known == *name)) {
        return Err(invalid(&setting.place, name, None, "corrected or left out: the `s3` backend has no such setting"));
    }

    let require = |name: &str, is_valid: fn(&str) -> bool, expected| {
        let Some(Setting { place, value: Some(Json::String(text)), .. }) = settings.get(name) else { return Ok(()) };
        if text.is_empty() || is_valid(text) { Ok(()) } else { Err(invalid(place, name, Some(text.clone()), expected)) }
    };
    require("bucket", |bucket| bucket.starts_with("arn:") || !bucket.contains('/'), "only the bucket's name")?;
    if settings.contains_key("skip_region_validation") {
        return Ok(());
    }
    require("region", is_region, "an AWS region")
}

/// Refuses a value that does not convert to the type of its setting.
fn check(kind: &str, name: &str, setting: &Setting) -> Result<(), BundleError> {
    let is_flag = kind == "s3" && S3_FLAGS.contains(&name);
    let is_text = kind == "s3" && S3_TEXTS.contains(&name);
    let found = match (&setting.value, &setting.written) {
        (None, Some(written)) if is_unquoted(written) => Some(written.address()),
        (None | Some(Json::Null), _) => return Ok(()),
        // The text "1" converts, but the number does not.
        (_, Some(Expression::Number(number))) if is_flag => Some(number.clone()),
        (Some(Json::String(text)), _) if is_flag && !["true", "false", "1", "0"].contains(&text.as_str()) => {
            Some(text.clone())
        }
        (Some(Json::String(key)), _) if is_text && name == "key" && (key.starts_with('/') || key.ends_with('/')) => {
            return Err(invalid(&setting.place, name, Some(key.clone()), "a path without `/` at its ends"));
        }
        (Some(Json::Array(_) | Json::Object(_)), _) if is_flag || is_text => None,
        _ => return Ok(()),
    };
    Err(invalid(&setting.place, name, found, if is_flag { "`true` or `false`" } else { "a text in double quotes" }))
}

/// Whether an expression is text that lacks its quotes, such as `True`, `eu-west-1` or `shop/terraform.tfstate`.
fn is_unquoted(expression: &Expression) -> bool {
    match expression {
        Expression::Variable(name) => !["var", "local", "path", "terraform", "tofu"].contains(&name.as_str()),
        Expression::Traversal(start, ..) => is_unquoted(start),
        Expression::Operation(_, parts) => parts.iter().any(is_unquoted),
        _ => false,
    }
}

fn invalid(place: &str, setting: &str, found: Option<String>, expected: &'static str) -> BundleError {
    // Other settings can be credentials.
    let found = found.filter(|text| Backend::is_public(setting) && !text.is_empty());
    BundleError::BackendInvalid {
        place: printable(place.as_bytes()),
        setting: printable(setting.as_bytes()),
        found: found.map(|text| printable(text.as_bytes())),
        expected,
    }
}

/// The variables that an expression uses, also through local values.
fn variables_in<'a>(expression: &'a Expression, module: &'a ModuleConfig) -> BTreeSet<&'a str> {
    let (mut variables, mut locals) = (BTreeSet::new(), BTreeSet::new());
    let mut worklist = vec![expression];
    while let Some(expression) = worklist.pop() {
        match expression.reference() {
            Some(("var", name)) => variables.extend([name]),
            Some(("local", name)) if locals.insert(name) => worklist.extend(module.local(name)),
            _ => {}
        }
        worklist.extend(expression.parts());
    }
    variables
}

/// A file that does not parse gives no values, so a default would take the place of the one that it has.
fn check_variable_files(
    folder: &str,
    values: &[Value],
    used: &BTreeSet<&str>,
    limits: &Limits,
) -> Result<(), BundleError> {
    for value in values {
        let Value::File { name, content } = value else { continue };
        let path = join(folder, name).unwrap_or_else(|| name.clone());
        let body = parse_variable_file(&path, content, limits)?;
        if let Some(one) = body.attributes.iter().find(|one| used.contains(one.key.as_str()) && is_unquoted(&one.value))
        {
            let detail = format!("line {}: expected `true`, `false` or a text in double quotes", one.line);
            return Err(BundleError::ConfigurationUnparseable { path, detail });
        }
    }
    Ok(())
}
