//! Decides whether a summary may say that nothing existing changes.

use plangate_base::arn;
use plangate_base::hashing::HashSet;
use plangate_findings::{Detail, FindingCode, FindingRecord};
use plangate_plan::actions::Actions;
use plangate_policy_checks::index::Owner;
use plangate_redacted_plan::{RedactedPlanView, Shown};

use super::changes::{Changed, Changes, Verb};

/// They only label an object.
const LABELS: [&str; 4] = ["comment", "description", "tags", "tags_all"];
/// A redacted attribute with such an end can name any object.
const REFERENCE_ENDS: [&str; 4] = ["_arn", "_arns", "_id", "_ids"];

/// A creation can also run a program, take over an object, or configure one.
pub(super) fn changes_nothing_existing(
    plan: &RedactedPlanView<'_>,
    changes: &Changes<'_>,
    records: &[FindingRecord],
) -> bool {
    let directory = changes.directory;
    let is_new_object = |Changed { entry, verb, .. }: &Changed<'_>| {
        let has_new_owner =
            matches!(directory.owner(entry), Some(Owner::Known(one) | Owner::Likely(one)) if one.is_created);
        // A type that the catalog does not know can be a setting of the account.
        *verb == Verb::Create && entry.rule.is_some() && (!entry.is_part() || (has_new_owner && !entry.hides_owner()))
    };
    let is_first_plan = directory.is_all_new();
    let reaches_further = |record: &FindingRecord| {
        let Some(finding) = record.to_real_finding() else { return true };
        let is_part =
            record.address.as_deref().and_then(|address| directory.at(address)).is_some_and(|one| one.is_part());
        match (finding.reason, finding.detail) {
            // The unknown name is the id of its new owner.
            (_, Some(Detail::UnknownName)) => !(is_part && is_first_plan),
            (FindingCode::SameObject | FindingCode::ProgramExecution, _) | (_, Some(Detail::WritesMetricOf(_))) => true,
            (reason, _) => reason.is_harm() && !is_part,
        }
    };
    !changes.all.is_empty()
        && plan.plan.drift.is_empty()
        && plan.outputs.iter().all(|output| matches!(output.actions, Actions::NoOp | Actions::Create))
        && changes.all.iter().all(|one| is_new_object(one) && !one.reaches_existing())
        && !directory.runs_provisioner()
        && !records.iter().any(reaches_further)
        && !names_existing(changes)
}

/// A new object can change one that it names: a private zone shadows a domain in its VPC, and a consumer empties its queue.
fn names_existing(changes: &Changes<'_>) -> bool {
    let directory = changes.directory;
    let existing = directory.entries().iter().filter(|entry| !entry.is_created);
    let names: HashSet<&str> = existing.filter_map(|entry| entry.name.as_deref()).collect();

    changes.all.iter().any(|Changed { planned, entry, .. }| {
        let is_existing = |text: &str| match directory.identified_by(text) {
            Some(other) => !other.is_created,
            None if entry.name.as_deref() == Some(text) => false,
            None => is_generated(text) || names.contains(text),
        };
        planned.attributes.iter().filter(|one| !LABELS.contains(&one.name())).any(|one| match &one.after {
            Some(Shown::Known(value)) => value.texts().any(is_existing),
            Some(Shown::Sensitive) => {
                REFERENCE_ENDS.iter().any(|end| one.name().ends_with(end) || one.path.ends_with(end))
            }
            Some(Shown::Unknown) | None => false,
        })
    })
}

/// Whether a text is the ARN or the id of an object in an account. No use changes a machine image or a policy of AWS.
fn is_generated(text: &str) -> bool {
    if text.starts_with("arn:") {
        return arn::account(text) != Some("aws");
    }
    // The ways to name a KMS key without its ARN.
    let is_key = text.split('-').map(str::len).eq([8, 4, 4, 4, 12]) || text.starts_with("mrk-");
    if is_key || (text.starts_with("alias/") && !text.starts_with("alias/aws/")) {
        return true;
    }
    text.rsplit_once('-').is_some_and(|(kind, serial)| {
        kind != "ami" && matches!(serial.len(), 8 | 17) && serial.bytes().all(|byte| byte.is_ascii_hexdigit())
    })
}
