//! Decides whether two texts are compared as YAML.

use plangate_plan::value::Value;
use plangate_plan::yaml;

/// A text further down is compared by line. This ends the descent into documents inside documents.
const MAX_PATH_STEPS: usize = 16;

/// Returns the values of both texts. Several documents are a list.
pub(super) fn parse_both<'t>(path: &str, before: &'t str, after: &'t str) -> Option<(Value<'t>, Value<'t>)> {
    // A sentence with a colon is YAML too.
    let has_lines = before.contains('\n') || after.contains('\n');
    if !has_lines || path.matches(['.', '[']).count() > MAX_PATH_STEPS {
        return None;
    }

    let (mut old, mut new) = (yaml::parse(before)?, yaml::parse(after)?);
    match (old.len(), new.len()) {
        (1, 1) => old.pop().zip(new.pop()),
        // Lines show best how documents are joined or split.
        (1, _) | (_, 1) => None,
        _ => Some((Value::Array(old.into()), Value::Array(new.into()))),
    }
}

/// Iterates over everything that may be a comment or a directive. Some have a meaning, such as `#cloud-config`.
pub(super) fn comments(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter_map(|line| {
        let line = line.trim();
        let start =
            line.starts_with(['#', '%']).then_some(0).or_else(|| line.find(" #")).or_else(|| line.find("\t#"))?;
        line.get(start..)
    })
}
