//! Custom rules of a workspace: written in Rego, part of the policy, and evaluated by an engine outside this crate.
//!
//! Their input is the projection in the shape of a plan document, so they see no secret. They do see the texts that are only
//! not known to be harmless, so what they say is redacted. They can only add reasons against eligibility.
//! If they return no result, that is a reason too (`R32`).

use std::collections::BTreeSet;

use plangate_findings::{Detail, Finding, FindingCode, RuleWarning, RuleWarnings};
use plangate_plan::document::PlanDocument;
use plangate_policy::{CustomRules, UNNAMED_RULE, is_valid_id};
use plangate_redacted_plan::{RedactedPlan, rule_input};

/// A denial by a custom rule. The message of the rule is dropped, because a finding never contains a value.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Denial {
    /// The id of the rule: letters, digits, `.`, `_` and `-`. Any other id is replaced by `deny`.
    pub rule: String,
    /// The address of the resource. It is dropped if the projection does not contain it.
    pub address: Option<String>,
}

/// The result of custom rules.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct RuleResult {
    /// The denials.
    pub denials: Vec<Denial>,
    /// Fields that a rule needs and that no input has. These rules can never match, so they protect nothing.
    pub missing_fields: Vec<String>,
    /// Where and why other rules cannot work. These texts have nothing from the plan.
    pub unusable_rules: Vec<String>,
    /// Whether an error may hide a denial.
    pub has_failed: bool,
    /// The elements of the `warn` rules.
    pub warnings: Vec<RuleWarning>,
}

/// Evaluates custom rules. The result must depend on the arguments only: no network, no time, no randomness.
pub trait RuleEngine: Sync {
    /// The result for `input`, a JSON text in the shape of a plan document. `None` if there is no result: an error, an
    /// undefined value, or an exceeded limit.
    fn evaluate(&self, rules: &CustomRules, input: &[u8]) -> Option<RuleResult>;
}

/// An engine that returns no result. A policy with custom rules is then never satisfied.
#[derive(Debug, Clone, Copy)]
pub struct NoRuleEngine;

impl RuleEngine for NoRuleEngine {
    fn evaluate(&self, _rules: &CustomRules, _input: &[u8]) -> Option<RuleResult> {
        None
    }
}

/// Adds a finding for each denial by a custom rule, and for each rule that cannot work.
pub(super) fn check(
    engine: &dyn RuleEngine,
    rules: &CustomRules,
    document: &PlanDocument<'_>,
    projection: &RedactedPlan,
    findings: &mut Vec<Finding>,
) -> RuleWarnings {
    let view = projection.for_checks().expose().ok();
    let input = view.and_then(|view| rule_input(view, document, projection.addresses()));
    let (Some(view), Some(input)) = (view, input) else {
        findings.push(Finding::plan(FindingCode::CustomRuleError));
        return RuleWarnings::default();
    };
    let Some(RuleResult { denials, missing_fields, unusable_rules, has_failed, warnings }) =
        engine.evaluate(rules, &input)
    else {
        findings.push(Finding::plan(FindingCode::CustomRuleError));
        return RuleWarnings::default();
    };

    findings.extend(has_failed.then(|| Finding::plan(FindingCode::CustomRuleError)));
    findings.extend(
        unusable_rules
            .into_iter()
            .map(|why| Finding::plan(FindingCode::CustomRuleError).with(Detail::UnusableRule(why))),
    );
    findings.extend(missing_fields.into_iter().map(|field| Finding {
        detail: is_valid_id(&field).then_some(Detail::Attribute(field)),
        ..Finding::plan(FindingCode::CustomRuleError)
    }));
    let known: BTreeSet<&str> = view.resources.iter().map(|resource| resource.address.as_ref()).collect();
    // An id can be computed too. One that the rules have as a literal must stay, because `approvals` can name it.
    let redact_id = |id: String| {
        let is_literal = || rules.modules.values().any(|source| source.contains(&id));
        if projection.redact_message(&id) == id || is_literal() { id } else { UNNAMED_RULE.to_owned() }
    };
    findings.extend(denials.into_iter().map(|denial| Finding {
        address: denial.address.filter(|address| known.contains(address.as_str())),
        detail: Some(Detail::Rule(if is_valid_id(&denial.rule) {
            redact_id(denial.rule)
        } else {
            UNNAMED_RULE.to_owned()
        })),
        ..Finding::plan(FindingCode::CustomRuleDenied)
    }));

    let warnings = warnings.into_iter().map(|one| RuleWarning {
        rule: redact_id(one.rule),
        address: one.address.filter(|address| known.contains(address.as_str())),
        message: one.message.map(|message| projection.redact_message(&message)),
    });
    RuleWarnings::new(warnings.collect())
}
