//! Checks the rules of a document before it is written: the custom rules and test cases of a policy, and the rules of the reviewer of a
//! workspace or a profile. A rule that can never match would have no effect, and no finding of a run would show it.

use plangate_control::{Error, Refusal};
use plangate_policy::{CustomRules, Policy};
use plangate_records::config::DocumentKind;
use plangate_records::config::reviewer::ReviewerBinding;
use plangate_rules::{Explanation, Sandbox};
use plangate_wire::Reason;
use serde_json::Value;

use crate::api::policy_tests;

/// How many faults a refusal or a response contains.
const MAX_FAULTS: usize = 10;

/// Reads the rules of a document, runs the test cases of a policy, and returns warnings.
///
/// # Errors
/// `invalid-document` if a rule can never match or a test case fails. An invalid spec passes, because
/// [`put`](plangate_control::configuration::change_document::put) refuses it with a better message.
pub(super) fn check(kind: DocumentKind, spec: &Value) -> Result<Vec<String>, Error> {
    let engine = Sandbox::of_this_program();
    match kind {
        DocumentKind::Policy => {
            let Ok(policy) = Policy::parse_untrusted(spec.to_string().as_bytes()) else {
                return Ok(Vec::new());
            };
            let warnings = match &policy.own_rules {
                Some(rules) => warnings_of(engine.explain(rules, None), "plangate guard")?,
                None => Vec::new(),
            };
            policy_tests::check(&engine, &policy)?;
            Ok(warnings)
        }
        DocumentKind::Workspace | DocumentKind::Profile => {
            let fields = if kind == DocumentKind::Profile { spec.get("workspace") } else { Some(spec) };
            let reviewer = fields.and_then(|fields| fields.get("reviewer")).cloned().unwrap_or_default();
            match serde_json::from_value(reviewer) {
                Ok(ReviewerBinding::Rules { modules, .. }) if !modules.is_empty() => {
                    let rules = CustomRules { modules };
                    Ok(warnings_of(engine.explain_review(&rules, None), "plangate reviewer try")?)
                }
                _ => Ok(Vec::new()),
            }
        }
        DocumentKind::Grant | DocumentKind::Principal | DocumentKind::Group => Ok(Vec::new()),
    }
}

/// The warnings about rules that `command` can try.
fn warnings_of<E>(explained: Result<Explanation, E>, command: &str) -> Result<Vec<String>, Refusal> {
    match explained {
        Ok(explanation) => faults(&explanation),
        Err(_) => Ok(vec![format!("the custom rules could not be checked; try them with `{command}`")]),
    }
}

fn faults(explanation: &Explanation) -> Result<Vec<String>, Refusal> {
    if explanation.never_matching.is_empty() {
        let mistake =
            explanation.mistake.iter().map(|mistake| format!("the custom rules could not be evaluated: {mistake}"));
        let others = explanation.doubtful.iter().map(ToString::to_string);
        return Ok(mistake.chain(others).take(MAX_FAULTS).collect());
    }
    let faults: Vec<String> = explanation.never_matching.iter().take(MAX_FAULTS).map(ToString::to_string).collect();
    Err(Refusal::new(Reason::InvalidDocument, format!("a custom rule can never match: {}", faults.join("; "))))
}

#[cfg(test)]
mod tests {
    use plangate_rules::MissingField;

    use super::*;

    #[test]
    fn only_a_rule_that_can_never_match_is_refused() {
        let field = MissingField {
            file: "size.rego".to_owned(),
            line: 4,
            name: "resource_change".to_owned(),
            instead: vec!["resource_changes".to_owned()],
        };
        let mut explanation = Explanation { doubtful: vec![field.clone()], ..Explanation::default() };
        assert_eq!(faults(&explanation).unwrap(), [field.to_string()]);
        explanation.never_matching.push(field);
        let refusal = faults(&explanation).unwrap_err();
        assert_eq!(refusal.reason, Reason::InvalidDocument);
        for part in ["size.rego:4", "`resource_change`", "`resource_changes`"] {
            assert!(refusal.message.contains(part), "{}", refusal.message);
        }
    }
}
