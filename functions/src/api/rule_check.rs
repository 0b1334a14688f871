//! Checks the rules of a document before it is written: the custom rules and test cases of a policy, and the rules of the reviewer of a
//! workspace or a profile. A rule that can never match would have no effect, and no finding of a run would show it.

use plangate_api::ErrorCode;
use plangate_control::{Error, Refusal};
use plangate_policy::{CustomRules, Policy};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::reviewer::ReviewerBinding;
use plangate_rego::{Defect, Explanation, Sandbox};
use serde_json::Value;

use crate::api::policy_tests;

/// How many faults a refusal or a response contains.
const MAX_FAULTS: usize = 10;

/// Reads the rules of a document, runs the test cases of a policy, and returns warnings. `stored` is the spec that it replaces.
///
/// # Errors
/// `invalid-document` if a new rule cannot work or a test case fails. An invalid spec passes, because
/// [`put`](plangate_control::configuration::change_document::put) refuses it with a better message.
pub(super) fn check(kind: DocumentKind, spec: &Value, stored: Option<&Value>) -> Result<Vec<String>, Error> {
    let engine = Sandbox::of_this_program();
    let is_policy = kind == DocumentKind::Policy;
    let explain = |spec| {
        let rules = rules_in(kind, spec)?;
        Some(if is_policy { engine.explain(&rules, None) } else { engine.explain_review(&rules, None) })
    };

    let warnings = match explain(spec) {
        None => Vec::new(),
        Some(Ok(explanation)) => {
            let stored =
                if explanation.defects.is_empty() { None } else { stored.and_then(explain).and_then(Result::ok) };
            faults(&explanation, &stored.unwrap_or_default().defects)?
        }
        Some(Err(_)) => {
            let command = if is_policy { "plangate guard" } else { "plangate reviewer try" };
            vec![format!("the custom rules could not be checked; try them with `{command}`")]
        }
    };
    if is_policy && let Ok(policy) = Policy::parse_untrusted(spec.to_string().as_bytes()) {
        policy_tests::check(&engine, &policy)?;
    }
    Ok(warnings)
}

/// The custom rules of a policy, or the reviewer's own rules in a workspace or a profile.
pub(super) fn rules_in(kind: DocumentKind, spec: &Value) -> Option<CustomRules> {
    let workspace = match kind {
        DocumentKind::Policy => return Policy::parse_untrusted(spec.to_string().as_bytes()).ok()?.own_rules,
        DocumentKind::Workspace => spec,
        DocumentKind::Profile => spec.get("workspace")?,
        DocumentKind::Grant | DocumentKind::Principal | DocumentKind::Group => return None,
    };
    match serde_json::from_value(workspace.get("reviewer")?.clone()) {
        Ok(ReviewerBinding::Rules { modules, .. }) if !modules.is_empty() => Some(CustomRules { modules }),
        _ => None,
    }
}

/// A defect that is `stored` already only warns, so that it holds up no other change of the document.
fn faults(explanation: &Explanation, stored: &[Defect]) -> Result<Vec<String>, Refusal> {
    let new = explanation.defects.iter().filter(|defect| !stored.iter().any(|known| known.is_same_as(defect)));
    let errors = explanation.never_matching.iter().map(ToString::to_string).chain(new.map(ToString::to_string));
    let errors = Vec::from_iter(errors.take(MAX_FAULTS));
    if !errors.is_empty() {
        return Err(Refusal::new(
            ErrorCode::InvalidDocument,
            format!("a custom rule cannot work: {}", errors.join("; ")),
        ));
    }

    let mistakes =
        explanation.mistakes.iter().map(|mistake| format!("the custom rules could not be evaluated: {mistake}"));
    let defects = explanation
        .defects
        .iter()
        .map(|defect| format!("no run is auto-approved until this rule is corrected: {defect}"));
    Ok(mistakes.chain(defects).chain(explanation.doubts.iter().cloned()).take(MAX_FAULTS).collect())
}

#[cfg(test)]
mod tests {
    use plangate_rego::MissingField;

    use super::*;

    #[test]
    fn a_doubt_is_a_warning_and_a_rule_that_can_never_match_is_refused() {
        let field = MissingField {
            file: "size.rego".to_owned(),
            line: 4,
            name: "resource_change".to_owned(),
            instead: vec!["resource_changes".to_owned()],
        };
        let mut explanation = Explanation::default();
        explanation.doubts.push(field.to_string());
        assert_eq!(faults(&explanation, &[]).unwrap(), [field.to_string()]);
        explanation.never_matching.push(field);
        let refusal = faults(&explanation, &[]).unwrap_err();
        assert_eq!(refusal.reason, ErrorCode::InvalidDocument);
        for part in ["size.rego:4", "`resource_change`", "`resource_changes`"] {
            assert!(refusal.message.contains(part), "{}", refusal.message);
        }
    }
}
