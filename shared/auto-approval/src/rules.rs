//! The reviewer without a model: Rego rules over what a model would get, the projection and the workspace's instructions.
//!
//! The rules list what they accept. This module compares the list with the projection, and approves only if nothing is left.
//! So a forgotten case, a wrong name or an unknown attribute asks a person.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::list_some;
use plangate_guardrails::policy_documents::PolicyDocuments;
use plangate_guardrails::revisions::{is_release_replacement, is_revision};
use plangate_plan::actions::Actions;
use plangate_plan::canonical::write_string;
use plangate_plan::value::Value;
use plangate_policy::CustomRules;
use plangate_projection::{Attribute, PlanWide, ProjectionView, ResourceChange, Shown};
use plangate_records::review::Cause;
use plangate_records::review::verdict::{Judgement, LONGEST_NOTE, MOST_FINDINGS, Remark, Severity};
use plangate_records::rule_sets::{RELEASE_RULES, ReviewRules};
use serde::{Deserialize, Serialize};
use serde_json::json;

/// How many attributes a finding names.
const NAMED_ATTRIBUTES: usize = 5;
/// The longest name of a rule in the reasoning, in bytes.
const LONGEST_RULE: usize = 64;

/// A member of the set `accept`: a part of a change that nobody needs to read.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Acceptance {
    /// The name of the rule, for the reasoning.
    pub rule: Option<String>,
    /// The address of a resource.
    pub address: Option<String>,
    /// The path of one attribute. Without it, the whole change of the resource is accepted.
    pub path: Option<String>,
    /// The name of an output.
    pub output: Option<String>,
    /// The address of a resource of which a new revision is judged like an update, attribute by attribute.
    pub revision: Option<String>,
}

/// Evaluates the rules of a reviewer. The result must depend on the arguments only.
pub trait AcceptanceEngine: std::fmt::Debug + Send + Sync {
    /// The members of `accept` for `input`, a JSON text. `None` if there is no result: an error, an undefined value, or an
    /// exceeded limit.
    fn accepted(&self, rules: &CustomRules, input: &[u8]) -> Option<Vec<Acceptance>>;
}

/// What the rules get besides the projection.
#[derive(Debug, Clone, Copy, Default)]
pub struct Circumstances<'a> {
    /// The workspace's `review_policy`.
    pub policy: &'a str,
    /// The account in which the plan acts. Empty if there are several, or if it is unknown.
    pub account: &'a str,
}

/// The input of the rules: what a model would get, without outlines, and the account.
///
/// # Errors
/// The projection cannot be read.
pub fn input(projection: &[u8], circumstances: Circumstances<'_>) -> Result<Vec<u8>, Cause> {
    let view = ProjectionView::parse(projection).map_err(|_| Cause::SubmissionMalformed)?;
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
    Ok(input)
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
    let view = ProjectionView::parse(projection).map_err(|_| Cause::SubmissionMalformed)?;
    let input = input(projection, circumstances)?;
    let mut accepted = Vec::new();
    for program in rules.programs() {
        accepted.extend(engine.accepted(&program, &input).ok_or(Cause::RulesFailed)?);
    }
    Ok(verdict(&view, &accepted))
}

/// The verdict on a projection of which the rules accept these parts.
#[must_use]
pub fn verdict(view: &ProjectionView<'_>, accepted: &[Acceptance]) -> String {
    let mut tally = Tally::default();
    for (holds, note) in plan_wide(&view.plan) {
        if holds {
            tally.object(None, note.to_owned());
        }
    }
    // The apply may undo what was done in an emergency. Whether other drift matters is for the policy to say.
    let drifted: BTreeSet<_> = view.plan.drift.iter().map(|one| &one.address).collect();
    if view.resources.iter().any(|one| drifted.contains(&one.address)) {
        tally.object(
            None,
            "The plan changes resources that were modified outside the configuration (drift).".to_owned(),
        );
    }
    let accepted = Accepted::of(accepted);
    let documents = PolicyDocuments::of(view);
    for resource in &view.resources {
        tally.resource(resource, &accepted, &documents);
    }
    for output in view.outputs.iter().filter(|output| !output.actions.is_no_op()) {
        match accepted.outputs.get(&*output.name) {
            Some(rule) => tally.accept(rule),
            None => tally.object(None, format!("No rule accepts the change of the output `{}`.", output.name)),
        }
    }
    tally.into_verdict()
}

/// What rules cannot accept, because it concerns the whole plan.
fn plan_wide<V>(plan: &PlanWide<'_, V>) -> [(bool, &'static str); 4] {
    [
        (plan.errored || plan.incomplete, "The plan is incomplete."),
        (!plan.deferred.is_empty(), "The plan defers some changes to a later apply."),
        (!plan.invocations.is_empty(), "The apply invokes provider actions."),
        (!plan.options.is_default(), "The plan was made with options such as `--destroy`, `--replace` or `--target`."),
    ]
}

/// The accepted parts, each with the name of its rule.
#[derive(Default)]
struct Accepted<'a> {
    resources: BTreeMap<&'a str, &'a str>,
    attributes: BTreeMap<(&'a str, &'a str), &'a str>,
    outputs: BTreeMap<&'a str, &'a str>,
    revisions: BTreeSet<&'a str>,
}

impl<'a> Accepted<'a> {
    fn of(members: &'a [Acceptance]) -> Self {
        let mut accepted = Self::default();
        for Acceptance { rule, address, path, output, revision } in members {
            accepted.revisions.extend(revision.as_deref());
            let rule = rule.as_deref().filter(|rule| is_name(rule)).unwrap_or("accept");
            match (address.as_deref(), path.as_deref(), output.as_deref()) {
                (Some(address), None, None) => {
                    accepted.resources.insert(address, rule);
                }
                (Some(address), Some(path), None) => {
                    accepted.attributes.insert((address, path), rule);
                }
                (None, None, Some(output)) => {
                    accepted.outputs.insert(output, rule);
                }
                // It names nothing, or two things at once.
                _ => {}
            }
        }
        accepted
    }
}

fn is_name(rule: &str) -> bool {
    let plain = rule.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte));
    plain && (1..=LONGEST_RULE).contains(&rule.len())
}

/// In an update, the AWS provider turns null into `""` and back in blocks that nobody has touched.
fn only_blanks_differ(attribute: &Attribute<Value<'_>>) -> bool {
    fn alike(old: &Value<'_>, new: &Value<'_>) -> bool {
        let is_blank = |value: &Value<'_>| *value == Value::Null || value.text() == Some("");
        let same_block = |(old, new): (&Value<'_>, &Value<'_>)| {
            let mut fields = old.differing(new).into_iter().map(|name| (old.get(name), new.get(name)));
            matches!((old, new), (Value::Object(_), Value::Object(_)))
                && fields.all(|(old, new)| is_blank(old) && is_blank(new) || alike(old, new))
        };
        matches!((old, new), (Value::Array(old), Value::Array(new)) if old.len() == new.len() && old.iter().zip(new).all(same_block))
    }
    matches!((&attribute.before, &attribute.after), (Some(Shown::Known(old)), Some(Shown::Known(new))) if alike(old, new))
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

    fn resource(
        &mut self,
        resource: &ResourceChange<'_, Value<'_>>,
        accepted: &Accepted<'a>,
        documents: &PolicyDocuments<'_, '_>,
    ) {
        let address = &*resource.address;
        if resource.details.deposed.is_some() {
            // It has the address of the object in use, so a rule cannot tell them apart.
            return self.object(
                Some(address),
                "The plan changes a deposed object, which an earlier replacement left behind.".to_owned(),
            );
        }
        if let Some(rule) = accepted.resources.get(address) {
            return self.accept(rule);
        }
        if documents.is_known_read(resource) {
            return;
        }
        let details = &resource.details;
        let relocated = details.import.is_some() || details.previous_address.is_some();
        let is_like_update = resource.actions == Actions::Update
            || accepted.revisions.contains(address) && (is_revision(resource) || is_release_replacement(resource));
        if !is_like_update || relocated || resource.attributes.iter().all(Attribute::stays) {
            return self.object(Some(address), "No rule accepts the whole change of this resource.".to_owned());
        }
        let mut left = BTreeSet::new();
        for attribute in resource.attributes.iter().filter(|attribute| !attribute.stays()) {
            match accepted.attributes.get(&(address, attribute.path.as_str())) {
                Some(rule) => self.accept(rule),
                None if resource.kind.starts_with("aws_") && only_blanks_differ(attribute) => {}
                None if documents.keeps_policy(resource, attribute) => {}
                None => {
                    left.insert(attribute.path.as_str());
                }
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
