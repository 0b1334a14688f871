//! The redacted plan (`projection` in JSON): the only form in which a change leaves the control plane (`R23`-`R29`).
//!
//! ```text
//! PlanDocument ── attributes, assemble ── write ── RedactedPlan ── RedactedPlanView ──┬── people, automated reviewers
//!                      ▲                        (canonical bytes)                 └── rule_input, plan_json, PlanDifference
//!               plangate-secrets
//! ```
//!
//! A projection has only allow-listed fields, and each value in it is known, unknown or sensitive. Every reader gets the same bytes
//! (`R28`), and an approval names their digest.
//!
//! # Example
//!
//! ```
//! use plangate_plan::document::PlanDocument;
//! use plangate_redacted_plan::{RedactedPlan, RedactedPlanView, Shown};
//! use plangate_secrets::RedactionPolicy;
//!
//! let plan = PlanDocument::parse_untrusted(br#"{"format_version": "1.2", "resource_changes": [{
//!     "address": "aws_db_instance.main", "type": "aws_db_instance",
//!     "change": {"actions": ["create"], "after": {"password": "walnut-7"}, "after_sensitive": {"password": true}}
//! }]}"#)?;
//! let projection = RedactedPlan::from_plan(&plan, &RedactionPolicy::default());
//!
//! let view = RedactedPlanView::parse(projection.bytes())?;
//! assert_eq!(view.resources[0].attributes[0].after, Some(Shown::Sensitive));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#![allow(clippy::disallowed_methods, reason = "this crate turns the values of a plan into redacted ones")]

mod assemble;
mod attributes;
mod changes;
mod difference;
mod drift;
mod engine_form;
mod excerpts;
mod expected;
pub mod identifiers;
mod inventory;
mod origins;
pub mod own_account;
mod plan_json;
mod publication;
mod redacted_changes;
mod rule_input;
mod users;
mod view;
mod write;

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_base::parallel;
use plangate_base::types::Counts;
use plangate_plan::comparison;
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::value::Value;
use plangate_secrets::{
    DisplayedAddresses, RedactionPolicy, RedactionVersion, SecretSearch, is_shown_anyway, redact_variables,
};

use crate::assemble::{Assembler, ParsedAdditions};
use crate::attributes::project_output;
use crate::origins::Origins;

pub use changes::{
    ActionInvocation, Attribute, DeferredChange, Details, FORMAT, Origin, OutputChange, PlanWide, Proof,
    ResourceChange, Shown, Users, VariableValue, count,
};
pub use difference::PlanDifference;
pub use excerpts::{Excerpt, Excerpts};
pub use expected::PredictedView;
pub use inventory::Inventory;
pub use plan_json::plan_json;
pub use plangate_secrets::change::outline::Outline;
pub use publication::redact_state;
pub use redacted_changes::RedactedChanges;
pub use rule_input::{rule_input, shape as rule_shape};
pub use users::{Mentions, NameSearch, Names};
pub use view::{RedactedPlanView, ViewError};

/// A projection as canonical bytes. It is always complete: no function truncates one (`R27`).
#[derive(Clone)]
pub struct RedactedPlan {
    bytes: Vec<u8>,
    counts: Counts,
    addresses: DisplayedAddresses,
    redacted_changes: Vec<RedactedChanges>,
    /// The search that redacted the plan, if it follows the newest rules.
    secrets: Option<SecretSearch>,
}

impl PartialEq for RedactedPlan {
    fn eq(&self, other: &Self) -> bool {
        self.bytes == other.bytes && self.addresses == other.addresses
    }
}

impl Eq for RedactedPlan {}

impl RedactedPlan {
    /// Redacts a plan by the newest rules, in the newest format. The result is the same on every machine.
    pub fn from_plan(plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> Self {
        Self::with_rules(RedactionVersion::NEWEST, FORMAT, plan, policy)
    }

    /// Redacts a plan by `rules`, in `format`. Rules 1 have only format 1.
    pub fn with_rules(rules: RedactionVersion, format: u32, plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> Self {
        let search = SecretSearch::with_rules(rules, plan, policy);
        Self::new(&search, format, plan, policy)
    }

    /// The projection, in `format` at most, whose digest the runner of the plan can confirm before the apply. `None` if that
    /// would show something that the newest rules redact, or if the runner could not read a work order with public values.
    pub fn for_runner(format: u32, plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> Option<Self> {
        let rules = Self::rules_of_runner(format, plan);
        let search = SecretSearch::with_rules(rules, plan, policy);
        let projection = Self::new(&search, format, plan, policy);
        if rules == RedactionVersion::NEWEST {
            return Some(projection);
        }

        if rules == RedactionVersion::V2 {
            let newest = Self::from_plan(plan, policy);
            let newest = String::from_utf8_lossy(newest.bytes());
            let mut shown = redact_variables(plan, &search).into_iter().filter_map(|(_, value)| value);
            if !shown.all(|value| is_shown_anyway(value, &newest)) {
                return None;
            }
        }

        let search = search.with_newest(SecretSearch::from_plan(plan, policy));
        let is_strict = projection == Self::new(&search, format, plan, policy);
        (is_strict && (rules >= RedactionVersion::V3 || policy.public_values.is_empty())).then_some(projection)
    }

    /// The newest rules by which the runner of the plan can compute a projection in `format`.
    pub fn rules_of_runner(format: u32, plan: &PlanDocument<'_>) -> RedactionVersion {
        match (plan.origin().map_or(1, |origin| origin.projection), format) {
            (7.., _) => RedactionVersion::V7,
            (6, _) => RedactionVersion::V6,
            (5, _) => RedactionVersion::V5,
            (4, _) => RedactionVersion::V4,
            (3, _) => RedactionVersion::V3,
            (2, 2..) => RedactionVersion::V2,
            _ => RedactionVersion::V1,
        }
    }

    /// The projection with `digest` and its format, whichever release has made it.
    pub fn with_digest(digest: Digest, plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> Option<(Self, u32)> {
        [RedactionVersion::V7, RedactionVersion::V6, RedactionVersion::V5, RedactionVersion::V4, RedactionVersion::V3]
            .into_iter()
            .flat_map(|rules| [(rules, 2), (rules, 1)])
            .chain([(RedactionVersion::V2, 2), (RedactionVersion::V1, 1)])
            .map(|(rules, format)| (Self::with_rules(rules, format, plan, policy), format))
            .find(|(projection, _)| projection.digest() == digest)
    }

    /// Projects a plan in `format`. `search` must be the one that `plangate-secrets` has built for this plan and policy.
    pub fn new(search: &SecretSearch, format: u32, plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> Self {
        let planned = plan.planned();
        let additions = plan.additions();
        let since_v2 = search.rules() >= RedactionVersion::V2;
        let is_whole = since_v2 && format > 1;

        // Redacted instance keys are numbered in this order. The addresses of the resources come first, so that addresses
        // which only findings contain change no byte of the projection.
        let rows = planned.rows.iter().map(|row| row.address.as_ref());
        let previous =
            planned.rows.iter().filter(|_| since_v2).filter_map(|row| row.details.as_ref()?.previous.as_deref());
        let checks = plan.facts().failed_checks.iter().map(AsRef::as_ref);
        let parts = plan.options().into_iter().flat_map(|options| options.parts());
        let all = rows.chain(previous).chain(additions.addresses()).chain(parts).chain(checks);
        let addresses = DisplayedAddresses::new(all, search);

        let counts = count(planned.rows.iter().map(|row| &row.actions));
        let assembler = Assembler { search, policy, addresses: &addresses };
        let parsed = ParsedAdditions::from_plan(plan, search.rules());
        let plan_wide = if is_whole { assembler.plan_wide(plan, &parsed) } else { PlanWide::default() };
        let mut bytes = Vec::new();
        write::open(&mut bytes, if is_whole { FORMAT } else { 1 }, counts, &plan_wide);
        let outputs = Vec::from_iter(planned.outputs.iter().map(|output| project_output(output, search)));
        let mut redacted_changes = RedactedChanges::from_rest(&plan_wide, &outputs);
        write::outputs(
            &mut bytes,
            outputs.into_iter().map(|one| OutputChange { before: one.before.filter(|_| is_whole), ..one }),
        );

        let is_left_out = |row: &Row<'_>| if is_whole { row.is_unchanged() } else { row.actions.is_no_op() };
        let changed = planned.rows.iter().enumerate().filter(|(_, row)| !is_left_out(row));
        let has_relations = is_whole && search.rules() >= RedactionVersion::V4;
        let origins = Origins::new(plan, search, &addresses);
        let users = if has_relations { users::find(plan, assembler) } else { BTreeMap::new() };

        let rows = Vec::from_iter(changed);
        let (first, second) = rows.split_at(rows.len() / 2);
        let append = |rows: &[(usize, &Row<'_>)], mut out: Vec<u8>| {
            let mut redacted = Vec::new();
            for (position, row) in rows {
                let change = row.change();
                let mut resource = assembler.resource(row, &change);
                if has_relations {
                    origins.add(row, &mut resource.attributes);
                    resource.details.users = users.get(position).cloned();
                }
                redacted.extend(RedactedChanges::from_resource(&resource));
                write::resource(&mut out, &if is_whole { resource } else { resource.into_format_1() });
                out.push(b',');
            }
            (out, redacted)
        };

        // Growing step by step would copy the bytes, and leave the old ones in memory.
        let estimate = 2 * rows.iter().flat_map(|(_, row)| row.sources()).map(str::len).sum::<usize>();
        bytes.reserve(2 * estimate);
        bytes.extend(write::RESOURCES_START);
        let ((mut bytes, in_first), (rest, in_second)) =
            parallel::join(rows.len(), || append(first, bytes), || append(second, Vec::with_capacity(estimate)));
        bytes.extend(rest);
        bytes.pop_if(|last| *last == b',');
        bytes.push(b']');
        redacted_changes.extend(in_first.into_iter().chain(in_second));

        write::close(&mut bytes, &plan_wide);
        let secrets = if search.rules() == RedactionVersion::NEWEST { Some(search.clone()) } else { None };
        Self { bytes, counts, addresses, redacted_changes, secrets }
    }

    /// The search for the secrets of its `plan`, by the newest rules. Building it again would cost about as much as the projection.
    pub fn secrets(&self, plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> SecretSearch {
        self.secrets.clone().unwrap_or_else(|| SecretSearch::from_plan(plan, policy))
    }

    /// The canonical bytes, the same for every consumer (`R28`).
    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// Parses the bytes. Unlike [`RedactedPlanView::parse`], it need not check that they are canonical.
    ///
    /// # Errors
    /// A value is nested too deeply to be read back.
    pub fn view(&self) -> Result<RedactedPlanView<'_>, ViewError> {
        RedactedPlanView::read(&self.bytes)
    }

    /// Like [`Self::view`], with only what `select` leaves of each resource. That needs much less memory.
    pub fn partial_view<'a>(
        &'a self,
        select: impl Fn(ResourceChange<'a, Value<'a>>) -> Option<ResourceChange<'a, Value<'a>>>,
    ) -> Result<RedactedPlanView<'a>, ViewError> {
        RedactedPlanView::read_resources(&self.bytes, select)
    }

    /// Returns the redacted values that change, without the memory of a whole [`RedactedPlanView`].
    pub fn redacted_changes(&self) -> &[RedactedChanges] {
        &self.redacted_changes
    }

    /// The canonical bytes, without a copy.
    pub fn into_bytes(self) -> Vec<u8> {
        self.bytes
    }

    /// The digest of the bytes. An approval and the record of a review name it (`R42`).
    pub fn digest(&self) -> Digest {
        Digest::of(&self.bytes)
    }

    /// The displayed addresses of the plan. Findings use them too.
    pub const fn addresses(&self) -> &DisplayedAddresses {
        &self.addresses
    }

    /// The displayed addresses of the changes that `other` does not make in the same way. `plan` is the one that this was made of.
    /// See [`comparison::unmatched_changes`].
    pub fn unmatched_changes(
        &self,
        plan: &PlanDocument<'_>,
        other: &PlanDocument<'_>,
        earlier: Option<&PlanDocument<'_>>,
    ) -> Vec<String> {
        let addresses = comparison::unmatched_changes(plan, other, earlier);
        addresses.iter().map(|address| self.addresses().displayed(address).to_owned()).collect()
    }

    /// Whether an address of the plan contains a redacted instance key.
    pub fn hides_instance_keys(&self) -> bool {
        self.addresses.has_hidden()
    }

    /// How many resources are created, updated, deleted and replaced.
    pub const fn counts(&self) -> Counts {
        self.counts
    }
}

/// Shows sizes only: a projection is for authorized people, and debug output ends in logs.
impl std::fmt::Debug for RedactedPlan {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Projection").field("bytes", &self.bytes.len()).field("counts", &self.counts).finish()
    }
}

#[cfg(test)]
mod tests;
