//! Finds data that newly goes to another account or to an outside address.
//!
//! Subscriptions and replications are grants, so each of their changes is a finding anyway. An unknown destination is
//! none only if it is proven to be a resource of the same plan.

use std::collections::BTreeSet;

use plangate_catalog::access::Sends;
use plangate_findings::Grade;
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::references::Unproven;
use plangate_plan::value::Value;
use plangate_redacted_plan::{Excerpts, Shown};

use crate::access::outsiders;
use crate::description::Description;
use crate::reference_types::is_proven_to_fit;
use crate::sentence::say;
use crate::sides::Change;

pub(super) fn has_type(kind: &str) -> bool {
    plangate_catalog::find(kind).is_some_and(|entry| entry.sends.is_some())
}

/// What goes to the destinations in the attribute `name`, if it has any.
pub(super) fn sent_by(kind: &str, name: &str) -> Option<&'static Sends> {
    plangate_catalog::find(kind)?.sends.as_ref().filter(|sends| sends.to.iter().any(|one| one == name))
}

/// Says where the attribute `name` newly sends data.
pub(super) fn describe(change: Change<'_>, name: &str, account: Option<&str>) -> Option<Description> {
    let Sends { what, only_with_account, .. } = sent_by(change.kind, name)?;
    if account.is_none() && *only_with_account {
        return None;
    }
    let new = outsiders::new_in(change, name, account);
    if !new.is_empty() {
        let text = say!("sends", "Sends {what} to {outsiders}", what, outsiders = outsiders::in_words(&new));
        return Some(Description::graded(text, [Grade::OtherAccount]).possibly(Grade::ALL));
    }
    let is_new_and_hidden = !hidden(change.after.get(name)).is_subset(&hidden(change.before.get(name)));
    is_new_and_hidden.then(|| Description::unseen(&format!("send {what} elsewhere")))
}

/// Whether the attribute `name` has an unknown destination that can be anything, such as `[aws_sns_topic.new.arn, var.other]`.
pub(super) fn is_computed<'d>(
    document: &PlanDocument<'d>,
    row: &Row<'d>,
    name: &str,
    excerpts: &Excerpts<'_, 'd>,
    unproven: &Unproven<'_, 'd>,
) -> bool {
    if sent_by(&row.kind, name).is_none() || row.unknown().field(name).is_clear() {
        return false;
    }
    let is_destination = |path: &str| {
        let last = path.rsplit('.').next().unwrap_or_default();
        let is_address = ["arn", "destination", "endpoint", "url"].iter().any(|word| last.ends_with(word));
        !path.contains('.') || is_address && !last.contains("role") && !last.contains("key")
    };
    let attributes = excerpts.row(row, |attribute| attribute == name).attributes;
    let mut unknown = attributes.iter().filter(|one| one.after == Some(Shown::Unknown));
    unknown.any(|one| {
        is_destination(&one.path) && !is_proven_to_fit(document, row, &one.path) && !unproven.is_unset(row, &one.path)
    })
}

fn hidden(value: &Value<'_>) -> BTreeSet<String> {
    value.leaves().into_iter().filter(|leaf| leaf.is_redacted()).map(Value::to_json).collect()
}
