//! Tells whether a policy may allow one request. What cannot be decided counts as allowed, so only a refusal is certain.

use plangate_plan::document::{HOLE_BRACKETS, OWN_ACCOUNT_HOLE, REGION_HOLE};

use crate::access::iam::glob::Glob;
use crate::access::iam::name_set::{NamePattern, NameSet};
use crate::access::iam::policy::{IamPolicy, Statement};
use crate::access::iam::principal::Principal;
use crate::access::step_budget::StepBudget;

const ARN_PARTS: usize = 6;
/// They do not send `aws:SourceOwner`, on which the default policy of a topic relies.
const WITHOUT_SOURCE_OWNER: [&str; 2] = ["events.amazonaws.com", "s3.amazonaws.com"];

/// Its texts can have holes.
#[derive(Clone, Copy)]
pub(crate) struct Request<'r> {
    pub(crate) caller: Caller<'r>,
    /// With a `*`, any action that fits will do.
    pub(crate) action: &'r str,
    /// The ARNs by which a policy can name the object. Without any, every resource fits.
    pub(crate) resources: &'r [String],
}

#[derive(Clone, Copy)]
pub(crate) enum Caller<'r> {
    /// The ARN of a role.
    Role(&'r str),
    /// Whoever has an IAM policy that allows it.
    Account,
    /// A service, and the ARN of the object for which it calls.
    Service(&'r str, Option<&'r str>),
}

/// The greatest of several decides.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Ruling {
    Silent,
    MayAllow,
    Denies,
}

impl IamPolicy {
    pub(crate) fn rule_on(&self, request: Request<'_>, budget: &StepBudget) -> Ruling {
        let action = NameSet::In(vec![Glob::pattern(&request.action.to_ascii_lowercase(), false)]);
        let rulings = self.statements().map(|statement| match statement.allow {
            true if statement.may_allow(request, &action, budget) => Ruling::MayAllow,
            false if statement.denies(request, &action, budget) => Ruling::Denies,
            _ => Ruling::Silent,
        });
        rulings.max().unwrap_or(Ruling::Silent)
    }

    /// Whether nobody can change this policy of a key again.
    pub(crate) fn locks_key(&self) -> bool {
        let (action, budget) = (NameSet::In(vec![Glob::literal("kms:putkeypolicy", false)]), StepBudget::unlimited());
        let statements = Vec::from_iter(self.statements().filter(|one| one.actions.covers(&action, &budget)));
        let admits_identity = |one: &&Statement| {
            matches!(one.principals, NameSet::NotIn(_))
                || one.named().iter().any(|named| matches!(named.kind, "*" | "AWS"))
        };
        let denies_all = |one: &&Statement| !one.allow && one.conditions.is_empty() && one.is_for_everybody();
        statements.iter().any(denies_all) || !statements.iter().filter(|one| one.allow).any(admits_identity)
    }
}

impl Statement {
    fn may_allow(&self, request: Request<'_>, action: &NameSet<Glob>, budget: &StepBudget) -> bool {
        let has_action = match (&self.actions, action) {
            (NameSet::In(own), NameSet::In(wanted)) => {
                own.iter().any(|one| wanted.iter().any(|other| one.overlaps(other, budget)))
            }
            (NameSet::NotIn(excepted), _) => !NameSet::In(excepted.clone()).covers(action, budget),
            _ => true,
        };
        let names = |arn: &String| self.resource_names.iter().any(|pattern| may_match(pattern, arn, budget));
        let has_resource = || {
            !matches!(self.resources, NameSet::In(_))
                || request.resources.is_empty()
                || request.resources.iter().any(names)
        };
        has_action && self.may_apply_to(request.caller, budget) && has_resource()
    }

    fn may_apply_to(&self, caller: Caller<'_>, budget: &StepBudget) -> bool {
        let meets = |key: &str, value: &str| {
            let mut required = self.conditions.iter().map(|one| one.required(key)).filter(|all| !all.is_empty());
            required.all(|all| all.iter().any(|pattern| may_match(pattern, value, budget)))
        };
        let has_condition = |key: &str| self.conditions.iter().any(|one| !one.required(key).is_empty());
        let is_caller = |principal: &Principal| match (caller, principal.kind) {
            _ if principal.name == "*" => true,
            (Caller::Role(arn), "AWS") => may_match(&principal.name, arn, budget),
            (Caller::Account, "AWS") => principal.name.ends_with(":root") || principal.name.starts_with(HOLE_BRACKETS),
            // Some have a region in their name, or another domain.
            (Caller::Service(name, _), "Service") => {
                principal.name.contains(HOLE_BRACKETS) || principal.name.split('.').next() == name.split('.').next()
            }
            _ => false,
        };

        let is_named = !matches!(self.principals, NameSet::In(_)) || self.named().iter().any(is_caller);
        is_named
            && match caller {
                Caller::Role(arn) => meets("aws:principalarn", arn) && !has_condition("aws:sourceowner"),
                Caller::Account => true,
                Caller::Service(name, source) => {
                    source.is_none_or(|arn| meets("aws:sourcearn", arn))
                        && !(WITHOUT_SOURCE_OWNER.contains(&name) && has_condition("aws:sourceowner"))
                }
            }
    }

    fn denies(&self, request: Request<'_>, action: &NameSet<Glob>, budget: &StepBudget) -> bool {
        let covers = |arn: &str| {
            let whole =
                |pattern: &String| Glob::pattern(pattern, true).covers(&Glob::pattern(&open(arn), false), budget);
            matches!(self.resources, NameSet::In(_)) && self.resource_names.iter().any(whole)
        };
        self.conditions.is_empty()
            && (self.principals == NameSet::Unnamed || self.is_for_everybody())
            && self.actions.covers(action, budget)
            && covers(request.resources.first().map_or("*", String::as_str))
    }

    fn is_for_everybody(&self) -> bool {
        self.named().iter().any(|one| one.name == "*")
    }
}

fn may_match(pattern: &str, arn: &str, budget: &StepBudget) -> bool {
    // What is written out cannot be a name that the apply generates.
    let is_generated = |hole: &str| hole != OWN_ACCOUNT_HOLE && !hole.starts_with(REGION_HOLE);
    let mut holes = arn.split(HOLE_BRACKETS).skip(1).step_by(2);
    if arn.starts_with("arn:") && holes.any(is_generated) && !pattern.contains(['*', '?', '$', HOLE_BRACKETS[0]]) {
        return false;
    }

    let has_only_wildcards = !pattern.contains(['$', HOLE_BRACKETS[0]]) && !arn.contains(['*', '?', HOLE_BRACKETS[0]]);
    if has_only_wildcards && budget.spend_many(pattern.len().max(arn.len())) && !has_literal_parts(arn, pattern) {
        return false;
    }

    let globs = [Glob::pattern(&open(pattern), true), Glob::pattern(&open(arn), false)];
    // The holes of two whole ARNs could otherwise swallow each other's names.
    let [own, other] = globs.each_ref().map(|glob| glob.split_parts(ARN_PARTS));
    let has_all_parts = own.len() == ARN_PARTS && other.len() == ARN_PARTS;
    if has_all_parts && arn.contains(['*', HOLE_BRACKETS[0]]) {
        return own.iter().zip(&other).all(|(own, other)| own.overlaps(other, budget));
    }
    let [own, other] = globs;
    own.overlaps(&other, budget)
}

/// Whether `text` has all that `pattern` writes out, in that order. This rules out most patterns, and is far cheaper than a match.
fn has_literal_parts(text: &str, pattern: &str) -> bool {
    pattern.split(['*', '?']).try_fold(text, |rest, part| Some(rest.split_once(part)?.1)).is_some()
}

/// Writes each hole as a `*`.
fn open(text: &str) -> String {
    Vec::from_iter(text.split(HOLE_BRACKETS).step_by(2)).join("*")
}
