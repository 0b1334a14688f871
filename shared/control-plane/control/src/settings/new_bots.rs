//! The default of `writes_on_request`. It is stored with the principal, because a stored bot without the field is one about which no
//! administrator has answered.

use plangate_records::settings::DocumentKind;
use plangate_records::settings::principal::PrincipalSpec;
use serde::Deserialize as _;
use serde_json::Value;

/// Sets `writes_on_request` in a `spec` that leaves it open, unless the `stored` spec leaves it open too. So writing the same file again
/// changes nothing, whether it has registered the bot or is older than the field.
pub(crate) fn fill_in(kind: DocumentKind, spec: &mut Value, stored: Option<&Value>) {
    let is_unanswered = |spec: &Value| PrincipalSpec::deserialize(spec).is_ok_and(|spec| spec.is_unanswered_bot());
    if kind == DocumentKind::Principal
        && is_unanswered(spec)
        && !stored.is_some_and(is_unanswered)
        && let Some(fields) = spec.as_object_mut()
    {
        fields.insert("writes_on_request".to_owned(), true.into());
    }
}
