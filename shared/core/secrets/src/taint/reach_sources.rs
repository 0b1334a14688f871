//! What counts as a secret when there is no plan.

use plangate_hcl::Expression;
use plangate_plan::value::Value;

use crate::sources::credentials::find_credentials;
use crate::sources::declared::collect_manifests;

/// What counts as a secret.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Reach {
    /// What the files show to be one.
    Declared,
    /// Also what they do not show: the results of providers, and the contents of other files.
    Possible,
}

/// Whether a string or a template spells out a credential, or the place of one.
pub(crate) fn is_credential(expression: &Expression) -> bool {
    const INTERPOLATED: &str = "Interpolated4Value";
    let text = match expression {
        Expression::String(text) => text.clone(),
        Expression::Template(parts) => parts.iter().map(|part| part.as_str().unwrap_or(INTERPOLATED)).collect(),
        _ => return false,
    };
    let mut found = find_credentials(&text);
    collect_manifests(&Value::String(text.into()), 0, &mut found);
    !found.is_empty()
}
