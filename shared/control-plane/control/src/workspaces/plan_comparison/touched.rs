//! What a plan changes, by the addresses in its projection.

use std::collections::BTreeSet;

use plangate_records::run::Run;
use plangate_redacted_plan::RedactedPlanView;

use super::parsed::PlanBytes;
use crate::ports::objects::Objects;

/// A key that a projection hides. Each projection numbers them anew.
pub(super) const HIDDEN_KEY: &str = "[\"(sensitive";

/// The resources, outputs and actions that a plan changes.
#[derive(Debug, Clone)]
pub(crate) enum Touched {
    These(BTreeSet<String>),
    /// There is no plan, or it cannot be read.
    Unknown,
}

impl Touched {
    pub(crate) async fn by_run(objects: &dyn Objects, run: &Run) -> Self {
        PlanBytes::read(objects, run).await.parse().touched
    }

    pub(crate) fn by_plan(plan: &RedactedPlanView<'_>) -> Self {
        Self::These(addresses(plan))
    }

    /// Whether `other` is known to change something that this does not.
    pub(crate) fn is_part_of(&self, other: &Self) -> bool {
        !other.without(self).is_empty()
    }

    /// The addresses that are known to be only in this plan.
    pub(crate) fn without(&self, other: &Self) -> BTreeSet<String> {
        match (self, other) {
            (Self::These(these), Self::These(those)) => these.iter().filter(|one| !has(those, one)).cloned().collect(),
            _ => BTreeSet::new(),
        }
    }

    /// Whether both may change the same thing. Even an unknown change is not in a plan without changes.
    pub(crate) fn may_overlap(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::These(these), Self::These(those)) => {
                these.iter().any(|one| has(those, one)) || those.iter().any(|one| has(these, one))
            }
            (Self::These(known), Self::Unknown) | (Self::Unknown, Self::These(known)) => !known.is_empty(),
            (Self::Unknown, Self::Unknown) => true,
        }
    }
}

fn addresses(view: &RedactedPlanView<'_>) -> BTreeSet<String> {
    let mut found = BTreeSet::new();
    for resource in view.resources.iter().filter(|one| !one.actions.only_reads()) {
        found.insert(resource.address.to_string());
        found.extend(resource.details.previous_address.as_deref().map(str::to_owned));
    }
    found.extend(view.outputs.iter().filter(|one| !one.actions.is_no_op()).map(|one| format!("output.{}", one.name)));
    found.extend(view.plan.invocations.iter().map(|one| one.address.to_string()));
    found
}

/// Whether two addresses can name one object.
pub(super) fn may_be_same(one: &str, other: &str) -> bool {
    let stands_for = |hidden: &str, plain: &str| {
        let rest = hidden.split_once(HIDDEN_KEY).and_then(|(start, _)| plain.strip_prefix(start));
        rest.is_some_and(|rest| rest.starts_with('['))
    };
    one == other || stands_for(one, other) || stands_for(other, one)
}

/// `aws_iam_user.all["(sensitive key 1)"]` can be any instance of `aws_iam_user.all`.
fn has(addresses: &BTreeSet<String>, address: &str) -> bool {
    match address.split_once(HIDDEN_KEY) {
        Some((start, _)) => {
            let start = format!("{start}[");
            addresses.range(start.clone()..).next().is_some_and(|next| next.starts_with(&start))
        }
        None => addresses.contains(address),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_hidden_key_stands_for_other_instances() {
        let one = |address: &str| Touched::These([address.to_owned()].into());
        let hidden = one(r#"aws_iam_user.all["(sensitive key 1)"]"#);
        for (other, overlaps) in [
            (r#"aws_iam_user.all["(sensitive key 2)"]"#, true),
            (r#"aws_iam_user.all["ana"]"#, true),
            (r#"aws_iam_user.allies["ana"]"#, false),
        ] {
            assert_eq!(
                (hidden.may_overlap(&one(other)), one(other).may_overlap(&hidden)),
                (overlaps, overlaps),
                "{other}"
            );
        }
        assert!(!one(r#"aws_iam_user.all["ana"]"#).may_overlap(&one(r#"aws_iam_user.all["ben"]"#)));
    }
}
