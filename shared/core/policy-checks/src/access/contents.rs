//! Finds wider access inside attributes with names that do not suggest it: containers, and destinations of data.

use std::collections::BTreeSet;

use plangate_findings::{Detail, Finding, FindingCode};
use plangate_plan::actions::Actions;
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::references::Unproven;
use plangate_plan::value::Value;
use plangate_policy::{AccessWidening, Policy};
use plangate_redacted_plan::Excerpts;
use plangate_secrets::{RedactionPolicy, SecretSearch};

use crate::access::{containers, destinations, pods};
use crate::sides;
use crate::sides::Change;

/// Adds a finding for each such attribute, unless it or its resource has one about access.
pub(crate) fn check<'d>(
    document: &PlanDocument<'d>,
    rows: &[&Row<'d>],
    policy: &Policy,
    redactions: &RedactionPolicy,
    account: Option<&str>,
    findings: &mut Vec<Finding>,
) {
    if policy.access_widening != AccessWidening::Deny {
        return;
    }
    let of_access = findings
        .iter()
        .filter(|one| matches!(one.reason, FindingCode::AccessWidened | FindingCode::AccessNotUnderstood));
    let reported: BTreeSet<_> = of_access
        .map(|one| {
            (
                one.address_in_use().map(str::to_owned),
                one.detail.as_ref().and_then(Detail::attribute).map(str::to_owned),
            )
        })
        .collect();
    // Only the paths of unknown values are read from them.
    let excerpts = Excerpts::new(document, redactions, SecretSearch::default());
    let unproven = Unproven::of(document);
    for row in rows.iter().filter(|row| is_judged(row)) {
        let is_reported =
            |path: Option<&str>| reported.contains(&(Some(row.address.to_string()), path.map(str::to_owned)));
        if is_reported(None) {
            continue;
        }
        let [before, after] = sides::of_row(&row.change(), &redactions.paths_for(&row.kind));
        let change = Change { kind: &row.kind, actions: &row.actions, before: &before, after: &after };
        if after.is_unseen() {
            findings.push(Finding::about(FindingCode::AccessWidened, row.object()));
            continue;
        }
        for name in before.differing(&after) {
            let is_default =
                name == "network_mode" && *after.get(name) == Value::Unknown && is_left_to_provider(row, name);
            if is_default || is_reported(Some(name)) {
                continue;
            }
            if widens(change, name, account) {
                findings.push(Finding::about(FindingCode::AccessWidened, row.object()).attribute(name));
            } else if destinations::is_computed(document, row, name, &excerpts, &unproven) {
                findings.push(Finding::about(FindingCode::AccessNotUnderstood, row.object()).attribute(name));
            }
        }
    }
}

/// The tables as a line of text, for the digest of the rule set.
pub(super) fn digest_line() -> String {
    format!("{:?} {}", containers::TYPES, containers::HARMLESS)
}

fn is_judged(row: &Row<'_>) -> bool {
    let has_contents =
        containers::has_type(&row.kind) || destinations::has_type(&row.kind) || pods::has_type(&row.kind);
    has_contents && (matches!(row.actions, Actions::Create | Actions::Update) || row.actions.replaces())
}

fn widens(change: Change<'_>, name: &str, account: Option<&str>) -> bool {
    !containers::privileges(change, name).is_empty()
        || destinations::describe(change, name, account).is_some()
        || pods::has_type(change.kind) && pods::gains_privileges(change.before.get(name), change.after.get(name))
}

/// Whether an unknown attribute gets the provider's default. An unknown value in the configuration would be a cause of the
/// replacement. A first revision is a new resource, and runs nothing by itself.
fn is_left_to_provider(row: &Row<'_>, name: &str) -> bool {
    let causes = row.details.as_deref().map_or(&[][..], |details| &details.replaced_by);
    row.actions == Actions::Create || !causes.is_empty() && !causes.iter().any(|cause| cause == name)
}
