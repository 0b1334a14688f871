//! The reviewer without a model: Rego rules over what a model would get, the projection and the workspace's instructions.
//!
//! The rules list what they accept. This module compares the list with the projection, and approves only if nothing is left.
//! So a forgotten case, a wrong name or an unknown attribute asks a person.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::list_some;
use plangate_plan::canonical::write_string;
use plangate_policy::CustomRules;
use plangate_policy_checks::index::WorkspaceIndex;
use plangate_records::automated_review::Cause;
use plangate_records::automated_review::verdict::{Judgement, LONGEST_NOTE, MOST_FINDINGS, Remark, Severity};
use plangate_records::rule_sets::{RELEASE_RULES, ReviewRules};
use plangate_redacted_plan::RedactedPlanView;
use serde_json::json;

pub use crate::acceptance::{Acceptance, AcceptanceEngine, Engines};
use crate::assessment::{Accepted, Assessment, Part, plan_wide};

/// How many attributes a finding names.
const NAMED_ATTRIBUTES: usize = 5;

/// What the rules get besides the projection.
#[derive(Debug, Clone, Copy, Default)]
pub struct Circumstances<'a> {
    /// The workspace's `review_policy`.
    pub policy: &'a str,
    /// The account in which the plan acts. Empty if there are several, or if it is unknown.
    pub account: &'a str,
}

/// The input of own rules: what a model would get, without outlines, and the account.
pub fn input(projection: &[u8], circumstances: Circumstances<'_>) -> Result<Vec<u8>, Cause> {
    let view = RedactedPlanView::parse(projection).map_err(|_| Cause::SubmissionMalformed)?;
    Ok(write_input(&view, circumstances))
}

/// Each program of the rules, with its input. The built-in sets get an alias such as `aws_alb` under the name of its type. Own
/// modules get the names of the plan, which they may rely on.
pub fn programs_with_input(
    rules: &ReviewRules,
    projection: &[u8],
    circumstances: Circumstances<'_>,
) -> Result<Vec<(CustomRules, Vec<u8>)>, Cause> {
    let view = RedactedPlanView::parse(projection).map_err(|_| Cause::SubmissionMalformed)?;
    Ok(programs_for_view(rules, &view, circumstances))
}

fn programs_for_view(
    rules: &ReviewRules,
    view: &RedactedPlanView<'_>,
    circumstances: Circumstances<'_>,
) -> Vec<(CustomRules, Vec<u8>)> {
    let with_input = |program: CustomRules| {
        let mut view = Cow::Borrowed(view);
        if !rules.is_own(&program)
            && view.resources.iter().any(|one| plangate_catalog::canonical(&one.kind) != one.kind)
        {
            for resource in &mut view.to_mut().resources {
                resource.kind = plangate_catalog::canonical(&resource.kind).to_owned().into();
            }
        }
        (program, write_input(&view, circumstances))
    };
    rules.programs().into_iter().map(with_input).collect()
}

fn write_input(view: &RedactedPlanView<'_>, circumstances: Circumstances<'_>) -> Vec<u8> {
    let mut input = b"{".to_vec();
    if !circumstances.account.is_empty() {
        input.extend_from_slice(br#""account":"#);
        write_string(&mut input, circumstances.account);
        input.push(b',');
    }
    input.extend_from_slice(br#""policy":"#);
    write_string(&mut input, circumstances.policy);
    input.extend_from_slice(br#","projection":"#);
    input.extend(view.without_outlines());
    input.push(b'}');
    input
}

/// Reviews a projection, and returns the text of a verdict.
///
/// # Errors
/// The projection cannot be read, or the rules have no result.
pub fn review(
    engine: &dyn AcceptanceEngine,
    rules: &ReviewRules,
    projection: &[u8],
    circumstances: Circumstances<'_>,
) -> Result<String, Cause> {
    let view = RedactedPlanView::parse(projection).map_err(|_| Cause::SubmissionMalformed)?;
    Ok(verdict(&view, &evaluate(engine, rules, &view, circumstances)?))
}

/// Returns what the rules accept of a projection.
///
/// # Errors
/// The rules have no result.
pub fn evaluate(
    engine: &dyn AcceptanceEngine,
    rules: &ReviewRules,
    view: &RedactedPlanView<'_>,
    circumstances: Circumstances<'_>,
) -> Result<Vec<Acceptance>, Cause> {
    let mut accepted = Vec::new();
    for (program, input) in programs_for_view(rules, view, circumstances) {
        accepted.extend(engine.accepted(&program, &input).ok_or(Cause::RulesFailed)?);
    }
    Ok(accepted)
}

/// The verdict on a projection of which the rules accept these parts.
pub fn verdict(view: &RedactedPlanView<'_>, accepted: &[Acceptance]) -> String {
    let mut tally = Tally::default();
    for (_, note) in plan_wide(view).into_iter().filter(|(holds, _)| *holds) {
        tally.object(None, note.to_owned());
    }
    let accepted = Accepted::of(accepted);
    let index = WorkspaceIndex::new(view);
    for resource in &view.resources {
        tally.resource(&resource.address, accepted.assess(resource, &index));
    }
    for output in view.outputs.iter().filter(|output| !output.actions.is_no_op()) {
        match accepted.outputs.get(&*output.name) {
            Some(rule) => tally.accept(rule),
            None => tally.object(None, format!("No rule accepts the change of the output `{}`.", output.name)),
        }
    }
    tally.into_verdict()
}

/// The parts of a change that were accepted, and the others.
#[derive(Default)]
struct Tally<'a> {
    accepted: BTreeMap<&'a str, usize>,
    objections: usize,
    findings: Vec<Remark>,
}

impl<'a> Tally<'a> {
    fn accept(&mut self, rule: &'a str) {
        *self.accepted.entry(rule).or_default() += 1;
    }

    fn object(&mut self, address: Option<&str>, note: String) {
        self.objections += 1;
        if self.findings.len() < MOST_FINDINGS {
            let note = note.chars().take(LONGEST_NOTE).collect();
            self.findings.push(Remark { severity: Severity::Warning, address: address.map(str::to_owned), note });
        }
    }

    fn resource(&mut self, address: &str, assessment: Assessment<'_, 'a>) {
        let attributes = match assessment {
            Assessment::Accepted(rule) => return self.accept(rule),
            Assessment::WithoutEffect => return,
            Assessment::Refused(why) => return self.object(Some(address), why.to_owned()),
            Assessment::Attributes(attributes) => attributes,
        };

        let mut left = BTreeSet::new();
        for (path, part) in attributes {
            match part {
                Part::Accepted(rule) => self.accept(rule),
                Part::WithoutEffect => {}
                Part::Left => left.extend([path]),
            }
        }
        if !left.is_empty() {
            let named = list_some(left.iter().map(|path| format!("`{path}`")), NAMED_ATTRIBUTES);
            self.object(Some(address), format!("No rule accepts the change of {named}."));
        }
    }

    fn into_verdict(self) -> String {
        let accepted: Vec<String> = self.accepted.iter().map(|(rule, count)| format!("`{rule}` ({count})")).collect();
        let (decision, reasoning) = if self.objections == 0 && !accepted.is_empty() {
            let is_release = RELEASE_RULES.iter().any(|rule| self.accepted.contains_key(rule));
            let trust = if is_release { " This trusts whoever can push that image or code." } else { "" };
            (Judgement::Approve, format!("The rules accept everything that changes: {}.{trust}", accepted.join(", ")))
        } else if accepted.is_empty() {
            (Judgement::Escalate, "The rules accept no part of this change.".to_owned())
        } else {
            (Judgement::Escalate, format!("The rules accept only a part of this change: {}.", accepted.join(", ")))
        };
        json!({ "decision": decision, "reasoning": reasoning, "findings": self.findings }).to_string()
    }
}

#[cfg(test)]
mod tests;
