//! Says which actions or resources a caller loses while it keeps others, and which conditions it has to meet from now on.

use std::collections::BTreeSet;

use plangate_findings::{Text, text};

use crate::access::iam::compare::{is_covered, on_uncovered_resources};
use crate::access::iam::gains::uncovered;
use crate::access::iam::losses::LossContext;
use crate::access::iam::name_set::NameSet;
use crate::access::iam::policy::{Effect, IamPolicy, Statement};
use crate::access::iam::principal::Principal;
use crate::access::iam::sentences::{actions, resources};
use crate::description::{Description, OBJECT, codes};
use crate::sentence::{Sentence, say};

/// Describes what `old` allows and `remaining` does not.
pub(in crate::access) fn reductions(
    old: &IamPolicy,
    remaining: &IamPolicy,
    context: &LossContext<'_>,
) -> Vec<Description> {
    let allowed = remaining.with_effect(Effect::Allow);
    let lost = uncovered(old, Effect::Allow, &allowed, context.budget).into_iter();
    let found =
        lost.filter_map(|one| still_wanted(one, &allowed, context)).map(|one| describe(&one, &allowed, context));
    let found = Vec::from_iter(found);
    if context.budget.is_spent() { Vec::new() } else { found }
}

/// Leaves out the public, the callers that are gone altogether, and the objects that are destroyed.
fn still_wanted(mut lost: Statement, allowed: &[&Statement], context: &LossContext<'_>) -> Option<Statement> {
    let is_public = lost.conditions.is_empty() && lost.named().iter().any(|one| one.name == "*");
    let mut sources = lost.conditions.iter().flat_map(|one| one.required("aws:sourcearn"));
    if is_public || sources.any(|arn| (context.is_destroyed)(arn)) {
        return None;
    }

    if let NameSet::In(principals) = &mut lost.principals {
        principals.retain(|principal| allowed.iter().any(|one| one.named().contains(principal)));
        principals.first()?;
    }
    on_uncovered_resources(&lost, allowed, context.is_destroyed, context.budget)
}

fn describe(lost: &Statement, allowed: &[&Statement], context: &LossContext<'_>) -> Description {
    let (who, place) = match lost.named() {
        [] => (context.holder.clone(), resources(lost, None, 3)),
        named => (codes(named.iter().map(|Principal { name, .. }| name)), text!(" on {OBJECT}", OBJECT)),
    };
    let actions = actions(lost);

    let unconditional = |one: &Statement| Statement { conditions: Vec::new(), ..one.clone() };
    let conditional = allowed.iter().filter(|one| !one.conditions.is_empty());
    let successors = conditional.filter(|one| is_covered(lost, &[&unconditional(one)], context.budget));
    let new = successors.flat_map(|one| &one.conditions).filter(|one| !lost.conditions.contains(one));
    let keys = BTreeSet::from_iter(new.map(|one| one.key.as_str()));

    Description::reduction(match keys.first() {
        None => say!("actions-lost", "{who} loses|lose {actions}{place}", who, actions, place).or_briefly(text!(
            "{who} loses|lose {actions}",
            who,
            actions
        )),
        Some(first) => {
            let had_keys = keys.iter().all(|key| lost.conditions.iter().any(|old| old.key == *key));
            let condition = if had_keys { "a changed condition" } else { "a new condition" };
            let keys = codes(&keys);
            let words = text!(
                "{who} has|have {actions}{place} only under {condition} on {keys}",
                who,
                actions,
                place,
                condition,
                keys
            );
            Sentence::new("new-condition", &[&who, &actions, &place, &keys], words).or_briefly(text!(
                "{who} gets|get {condition} on {key}",
                who,
                condition,
                key = Text::name(first)
            ))
        }
    })
}
