//! Effects on the objects of AWS that a plan does not show: that two addresses name one object, that the apply will stop halfway,
//! and what remains of deleted data.
//!
//! The catalog has the knowledge about AWS. Everything here reads values as a projection shows them, so the content of a
//! hidden value influences no finding and no sentence.

mod failures;
mod names;
pub(crate) mod places;
mod remains;
mod same_object;
mod sentences;
mod unknown_names;

use std::collections::BTreeSet;

use plangate_base::digest::Digest;
use plangate_findings::{Detail, Finding, FindingCode};
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::state::State;
use plangate_redacted_plan::{Excerpts, RedactedPlan};
use plangate_secrets::{RedactionPolicy, SecretSearch};

use crate::objects::names::Namer;
use crate::subject::Subjects;
use crate::workspace::Workspace;

pub(crate) use names::{arn_of_namesake, collision};
pub(crate) use remains::is_deletion_skipped;
pub use remains::{Remains, remains};
pub(super) use sentences::Sentences;
pub use sentences::moved_blocks;

/// Adds the findings `same-object` and `apply-may-fail`. `account` is that of the workspace's own roles.
pub fn check(
    document: &PlanDocument<'_>,
    projection: &RedactedPlan,
    redactions: &RedactionPolicy,
    account: Option<&str>,
    findings: &mut Vec<Finding>,
) {
    check_workspace(&Workspace::new(document, projection, redactions), account, findings);
}

pub(crate) fn check_workspace(workspace: &Workspace<'_, '_>, account: Option<&str>, findings: &mut Vec<Finding>) {
    let rows = &workspace.document.planned().rows;
    let namer = Namer::from_workspace(workspace, account);
    let certain = same_object::findings(rows, &namer, workspace.projection);
    findings.extend(unknown_names::findings(workspace, &namer, &certain));
    findings.extend(certain);
    findings.extend(rows.iter().flat_map(|row| failures::findings(row, &workspace.excerpts)));
}

/// An object, and the address that a plan has for it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Claim {
    /// The address, as the document has it.
    pub address: String,
    /// The key of a deposed object.
    pub deposed: Option<String>,
    /// The digest of the object's kind, account, region and name.
    pub object: Digest,
}

impl Claim {
    pub(crate) fn new(row: &Row<'_>, object: Digest) -> Self {
        let (address, deposed) = row.object();
        Self { address: address.to_owned(), deposed: deposed.map(str::to_owned), object }
    }

    /// The finding if another workspace owns the object.
    pub fn finding(&self) -> Finding {
        Finding::about(FindingCode::SameObject, (&self.address, self.deposed.as_deref())).with(Detail::InOtherWorkspace)
    }

    /// Like [`Self::finding`], for a reader who is allowed to know the `owner`.
    pub fn finding_with_owner(&self, owner: &str) -> Finding {
        Finding::about(FindingCode::SameObject, (&self.address, self.deposed.as_deref()))
            .with(Detail::SameAs(owner.to_owned()))
    }
}

/// The objects of a plan that another workspace must not own.
pub fn claims(
    document: &PlanDocument<'_>,
    projection: &RedactedPlan,
    redactions: &RedactionPolicy,
    account: Option<&str>,
) -> Vec<Claim> {
    let is_claim = |row: &&Row<'_>| row.actions.creates() || row.actions.destroys() || row.is_imported();
    let workspace = Workspace::new(document, projection, redactions);
    let namer = Namer::from_workspace(&workspace, account);
    let mut claims = Vec::new();
    for row in document.planned().rows.iter().filter(is_claim) {
        let objects = namer.of_row(row).into_iter().flatten().filter_map(|name| name.digest());
        claims.extend(objects.map(|object| Claim::new(row, object)));
    }
    claims.dedup();
    claims
}

/// Predicts the objects that the configuration manages after the apply, for callers without a state.
pub fn managed_after_apply(
    document: &PlanDocument<'_>,
    projection: &RedactedPlan,
    redactions: &RedactionPolicy,
    account: Option<&str>,
) -> Vec<Claim> {
    let workspace = Workspace::new(document, projection, redactions);
    let namer = Namer::from_workspace(&workspace, account);

    let objects = document.planned().rows.iter().filter_map(|row| {
        let [_, after] = namer.of_row(row);
        Some(Claim::new(row, after?.digest()?))
    });
    objects.collect()
}

/// The objects in the `state` after the apply of `document`, which has these further `secrets`.
pub fn owned(
    document: &PlanDocument<'_>,
    redactions: &RedactionPolicy,
    account: Option<&str>,
    state: &State<'_>,
    secrets: &SecretSearch,
) -> BTreeSet<Digest> {
    let excerpts = Excerpts::new(document, redactions, SecretSearch::from_plan(document, redactions));
    let rows = Subjects::new(&document.planned().rows);
    let namer = Namer::new(document, &rows, &excerpts, account);
    let stored = excerpts.state_resources(state, secrets, names::is_wanted);
    stored.iter().filter_map(|excerpt| namer.after(excerpt)?.digest()).collect()
}
