//! Objects that one workspace manages and others use: what a plan takes away from them, and what a workspace says that it uses.

use std::collections::BTreeSet;

use plangate_base::digest::Digest;
use plangate_findings::{Detail, Finding, FindingCode};
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::provider_target::common_account;
use plangate_plan::state::State;
use plangate_policy::Policy;
use plangate_redacted_plan::{Excerpts, Inventory, RedactedPlan, identifiers};
use plangate_secrets::{RedactionPolicy, SecretSearch};

use crate::harm;
use crate::objects::Claim;
use crate::providers::targets_without;
use crate::revisions::{is_planned_release_replacement, is_planned_revision};
use crate::subject::SubjectKey;

/// The identifiers of the objects that a plan destroys, replaces or disables. There are none if the policy allows harmful changes.
/// `account` is that of the workspace's own roles.
pub fn taken_away(
    document: &PlanDocument<'_>,
    projection: &RedactedPlan,
    policy: &Policy,
    redactions: &RedactionPolicy,
    account: Option<&str>,
) -> Vec<Claim> {
    if !policy.deny_harm {
        return Vec::new();
    }
    let disabled = harm::disabled_objects(document, policy, redactions);
    let is_routine = |row: &Row<'_>| {
        row.actions.replaces() && plangate_catalog::is_disposable(&row.kind)
            || is_planned_revision(row)
            || is_planned_release_replacement(row)
    };
    let is_taken = |row: &&Row<'_>| row.actions.destroys() && !is_routine(row) || disabled.contains(&row.object());
    let rows = Vec::from_iter(document.planned().rows.iter().filter(is_taken));
    if rows.is_empty() {
        return Vec::new();
    }

    let excerpts = Excerpts::new(document, redactions, projection.secrets());
    let account = acting_account(document, &excerpts, account);
    let claims = rows.into_iter().flat_map(|row| {
        let objects = identifiers::of_object(&row.kind, &excerpts.row(row, |_| true).attributes, &account);
        objects.into_iter().map(|object| Claim::new(row, object))
    });
    claims.collect()
}

/// The finding if `count` other workspaces use an object.
pub fn finding(subject: SubjectKey<'_>, count: usize) -> Finding {
    Finding::about(FindingCode::ServiceDisrupted, subject).with(Detail::UsedElsewhere(count))
}

/// See [`Excerpts::inventory`].
pub fn inventory(
    document: &PlanDocument<'_>,
    redactions: &RedactionPolicy,
    account: Option<&str>,
    (state, secrets): (&State<'_>, &SecretSearch),
    may_be_secret: &dyn Fn(&str) -> bool,
) -> Inventory {
    let excerpts = Excerpts::new(document, redactions, SecretSearch::from_plan(document, redactions));
    excerpts.inventory(state, secrets, may_be_secret, &acting_account(document, &excerpts, account))
}

/// See [`Excerpts::planned_uses`].
pub fn planned_uses(
    document: &PlanDocument<'_>,
    redactions: &RedactionPolicy,
    account: Option<&str>,
) -> BTreeSet<Digest> {
    let excerpts = Excerpts::new(document, redactions, SecretSearch::from_plan(document, redactions));
    excerpts.planned_uses(&acting_account(document, &excerpts, account))
}

fn acting_account(document: &PlanDocument<'_>, excerpts: &Excerpts<'_, '_>, own: Option<&str>) -> String {
    common_account(&targets_without(excerpts.secrets(), document, own), own).to_owned()
}
