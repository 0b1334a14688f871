//! Finds attributes that the plan may not have been allowed to read. They are no drift, and the apply can overwrite what they really are.

use plangate_base::display::capital;
use plangate_catalog::plan_needs;
use plangate_findings::{Finding, FindingCode, FindingRecord, Text};
use plangate_plan::address::type_of_address;
use plangate_plan::document::PlanDocument;
use plangate_plan::drift;

use crate::description::Description;
use crate::sentence::{Sentence, say};

pub(crate) fn check(document: &PlanDocument<'_>, findings: &mut Vec<Finding>) {
    for (row, entry) in drift::hidden_denials(document) {
        let finding = Finding::about(FindingCode::ReadDenied, row.object());
        findings.extend(entry.attributes.first().map(|name| finding.attribute(name)));
    }
}

/// Describes such a finding. That needs no plan.
pub(crate) fn describe(finding: &FindingRecord) -> Option<Description> {
    if finding.reason != FindingCode::ReadDenied.code() {
        return None;
    }
    let (kind, attribute) = (type_of_address(finding.address.as_deref()?)?, finding.attribute()?);
    let entry =
        plan_needs().hidden_denials_of(kind).find(|entry| entry.attributes.iter().any(|one| *one == *attribute))?;
    let (action, name) = (Text::name(entry.action.as_deref()?), Text::name(&attribute));

    let text = if entry.leaves_block {
        say!("read-denied", "The plan cannot read {name} without {action}", name, action)
    } else {
        say!("read-may-be-denied", "The plan found {name} empty, as it does without {action}", name, action)
    };
    let effect = say!("overwrites-unread", "The apply can overwrite values that this plan does not show");
    let remedy = Sentence::new("let-plans-read", &[&kind], capital(&entry.advice(plan_needs())));
    Some(Description { details: vec![effect], ..Description::graded(text, []) }.with_remedy(remedy))
}
