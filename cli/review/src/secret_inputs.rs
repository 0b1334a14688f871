//! The root variables that may get a secret from outside the `.tf` files, for a review that has no plan with their values.

use std::collections::BTreeSet;
use std::path::Path;

use plangate_bundle::WorkingDirectory;
use plangate_hcl::{Expression, parse_json_constants};
use plangate_secrets::has_secret_part;
use walkdir::WalkDir;

use crate::configuration::{TERRAGRUNT_FILE, is_visible};

/// No log says which variable files were passed, so all count that are at most this deep, as `env/prod/app.tfvars` is.
const MAX_DEPTH: usize = 3;

pub(crate) fn find(root: &Path, files: &WorkingDirectory, has_sensitive_outputs: bool) -> Vec<String> {
    let entries = WalkDir::new(root).max_depth(MAX_DEPTH).into_iter().filter_entry(is_visible).flatten();
    let in_files = entries.filter_map(|entry| assignments(entry.path())).flatten();
    let in_environment = std::env::vars_os().filter_map(|(name, value)| {
        let name = name.to_str()?.strip_prefix("TF_VAR_")?.to_owned();
        Some((name, Expression::String(value.to_string_lossy().into_owned())))
    });

    let with_secrets = in_files.chain(in_environment).filter(|(_, value)| has_secret_part(value));
    with_secrets.map(|(name, _)| name).chain(outside_inputs(root, files, has_sensitive_outputs)).collect()
}

fn assignments(file: &Path) -> Option<Vec<(String, Expression)>> {
    let name = file.file_name()?.to_str().filter(|name| name.contains(".tfvars") && file.is_file())?;
    let bytes = std::fs::read(file).ok()?;
    let body = if name.ends_with(".json") { parse_json_constants(&bytes) } else { plangate_hcl::parse(&bytes) };
    Some(body.ok()?.attributes.into_iter().map(|one| (one.key, one.value)).collect())
}

/// Returns the variables to which a Terragrunt unit may pass a secret: all but those that it sets to a harmless constant.
fn outside_inputs(unit: &Path, files: &WorkingDirectory, has_sensitive_outputs: bool) -> Vec<String> {
    let Ok(bytes) = std::fs::read(unit.join(TERRAGRUNT_FILE)) else { return Vec::new() };
    let parsed = plangate_hcl::parse(&bytes);
    let mut is_doubtful = has_sensitive_outputs || parsed.is_err();
    let unit = parsed.unwrap_or_default();

    // Only this file is read, so whatever it includes or computes can be a secret.
    is_doubtful |= unit.blocks_of("include").next().is_some();
    unit.visit(&mut |expression, _| is_doubtful = is_doubtful || !is_harmless(expression));
    if !is_doubtful {
        return Vec::new();
    }

    // A deep merge adds to the unit's own maps and lists.
    let mut strategies = unit.blocks_of("include").filter_map(|include| include.body.value("merge_strategy"));
    let is_final = strategies.all(|strategy| matches!(strategy.as_str(), Some("shallow" | "no_merge")));
    let is_fixed =
        |name: &str| is_final && unit.value("inputs").and_then(|inputs| inputs.field(name)).is_some_and(is_harmless);
    let root = files.files().filter(|(prefix, ..)| prefix.is_empty());
    let names = root.flat_map(|(.., body)| body.blocks_of("variable")).filter_map(|variable| variable.label());
    BTreeSet::from_iter(names).into_iter().filter(|name| !is_fixed(name)).map(str::to_owned).collect()
}

fn is_harmless(value: &Expression) -> bool {
    is_constant(value) && !has_secret_part(value)
}

fn is_constant(expression: &Expression) -> bool {
    !matches!(expression, Expression::Variable(_) | Expression::Call(_))
        && expression.parts().into_iter().all(is_constant)
}
