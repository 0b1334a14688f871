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
mod bytes;
mod changes;
mod checked;
mod difference;
mod engine_form;
mod excerpts;
mod expected;
pub mod identifiers;
mod inventory;
mod omitted;
mod origins;
pub mod own_account;
mod plan_json;
mod publication;
mod redacted_changes;
mod rule_input;
mod users;
mod view;
mod write;

use plangate_base::digest::Digest;
use plangate_base::parallel;
use plangate_base::types::Counts;
use plangate_plan::comparison::{self, UnmatchedChange};
use plangate_plan::document::{PlanDocument, Row};
use plangate_secrets::free_text::NOT_SHOWN;
use plangate_secrets::harmless::replace_doubtful;
use plangate_secrets::{DisplayedAddresses, Omissions, Omitter, RedactionPolicy, SecretSearch};

use crate::assemble::{Assembler, ParsedAdditions};
use crate::attributes::project_output;
use crate::checked::Writer;
use crate::omitted::{omit_in_attributes, omit_in_output};
use crate::origins::Origins;

pub use bytes::RedactedBytes;
pub use changes::{
    ActionInvocation, Attribute, DeferredChange, Details, FORMAT, Origin, OutputChange, PlanWide, Proof,
    ResourceChange, Shown, Users, VariableValue, count,
};
pub use checked::CheckedPlan;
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
pub use view::{OmittedChange, RedactedPlanView, ViewError};

/// A projection as canonical bytes. It is always complete: no function truncates one (`R27`).
#[derive(Clone)]
pub struct RedactedPlan {
    bytes: RedactedBytes,
    counts: Counts,
    addresses: DisplayedAddresses,
    redacted_changes: Vec<RedactedChanges>,
    secrets: SecretSearch,
    outside: SecretSearch,
    /// The same with the texts that this one leaves out, if there are any.
    checked: Option<RedactedBytes>,
}

impl PartialEq for RedactedPlan {
    fn eq(&self, other: &Self) -> bool {
        self.bytes() == other.bytes() && self.addresses == other.addresses
    }
}

impl Eq for RedactedPlan {}

impl RedactedPlan {
    /// Redacts a plan. The result is the same on every machine.
    pub fn from_plan(plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> Self {
        Self::new(&SecretSearch::from_plan(plan, policy), plan, policy)
    }

    /// Redacts a plan with `search`, which must be the one that `plangate-secrets` has built for this plan and policy.
    pub fn new(search: &SecretSearch, plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> Self {
        Self::assemble(search, plan, policy, &Omissions::from_plan(plan, policy))
    }

    /// Returns a plan of which people see nothing, and the checks all that has no mark.
    pub fn unredacted(plan: &PlanDocument<'_>) -> Self {
        let whole = Self::assemble(&SecretSearch::default(), plan, &RedactionPolicy::default(), &Omissions::default());
        let nothing = RedactedPlanView::without_changes(Default::default()).canonical_bytes();
        Self {
            checked: Some(whole.checked.unwrap_or(whole.bytes)),
            bytes: RedactedBytes::new(nothing),
            redacted_changes: Vec::new(),
            ..whole
        }
    }

    /// Returns the form that the checks and custom rules judge.
    pub const fn for_checks(&self) -> CheckedPlan<'_> {
        match &self.checked {
            Some(bytes) => CheckedPlan { bytes, is_shown: false },
            None => CheckedPlan { bytes: &self.bytes, is_shown: true },
        }
    }

    /// Redacts the message of a custom rule, which can quote any part of [`Self::for_checks`].
    pub fn redact_message(&self, message: &str) -> String {
        if self.checked.is_none() {
            return message.to_owned();
        }
        let is_shown = |word: &str| memchr::memmem::find(self.bytes(), word.as_bytes()).is_some();
        replace_doubtful(message, |word| if is_shown(word) { word } else { NOT_SHOWN }.to_owned())
    }

    fn assemble(
        search: &SecretSearch,
        plan: &PlanDocument<'_>,
        policy: &RedactionPolicy,
        omissions: &Omissions<'_>,
    ) -> Self {
        let planned = plan.planned();
        let additions = plan.additions();

        // Redacted instance keys are numbered in this order. The addresses of the resources come first, so that addresses
        // which only findings contain change no byte of the projection.
        let rows = planned.rows.iter().map(|row| row.address.as_ref());
        let previous = planned.rows.iter().filter_map(|row| row.details.as_ref()?.previous.as_deref());
        let checks = plan.facts().failed_checks.iter().map(AsRef::as_ref);
        let parts = plan.options().into_iter().flat_map(|options| options.parts());
        let all = rows.chain(previous).chain(additions.addresses()).chain(parts).chain(checks);
        let outside = omissions.outside().clone();
        let addresses = DisplayedAddresses::new(all, &outside.clone().with_other(search.clone()));

        let counts = count(planned.rows.iter().map(|row| &row.actions));
        let assembler = Assembler { search, policy, addresses: &addresses, omissions };
        let parsed = ParsedAdditions::from_plan(plan);
        let plan_wide = assembler.plan_wide(plan, &parsed);
        let mut out = Writer::default();
        write::open(&mut out.shown, FORMAT, counts, &plan_wide);
        let outputs: Vec<_> = planned.outputs.iter().map(|output| project_output(output, search)).collect();
        let omit = |output| omit_in_output(output, &mut Omitter::new(omissions, "")).unwrap_or_else(|| output.cloned());
        let shown: Vec<_> = outputs.iter().map(omit).collect();
        let mut redacted_changes = RedactedChanges::from_rest(&plan_wide, &shown);
        out.write_apart(|out| write::outputs(out, shown.into_iter()), |out| write::outputs(out, outputs.into_iter()));

        let origins = Origins::new(plan, search, &addresses);
        let users = users::find(plan, assembler);
        let append = |rows: &[(usize, &Row<'_>)], mut out: Writer| {
            let mut redacted = Vec::new();
            for (position, row) in rows {
                let change = row.change();
                let mut resource = assembler.resource(row, &change);
                origins.add(row, &mut resource.attributes);
                resource.details.users = users.get(position).cloned();
                if let Some(attributes) =
                    omit_in_attributes(&resource.attributes, &mut Omitter::new(omissions, &row.kind))
                {
                    let shown = resource.clone().with_attributes(attributes);
                    redacted.extend(RedactedChanges::from_resource(&shown));
                    out.write_apart(|out| write::resource(out, &shown), |out| write::resource(out, &resource));
                } else {
                    redacted.extend(RedactedChanges::from_resource(&resource));
                    write::resource(&mut out.shown, &resource);
                }
                out.shown.push(b',');
            }
            (out, redacted)
        };

        let rows: Vec<_> = planned.rows.iter().enumerate().filter(|(_, row)| !row.is_unchanged()).collect();
        let (first, second) = rows.split_at(rows.len() / 2);
        // Growing step by step would copy the bytes, and leave the old ones in memory.
        let estimate = 2 * rows.iter().flat_map(|(_, row)| row.sources()).map(str::len).sum::<usize>();
        out.shown.reserve(2 * estimate);
        out.shown.extend(write::RESOURCES_START);
        let ((mut out, in_first), (rest, in_second)) =
            parallel::join(rows.len(), || append(first, out), || append(second, Writer::with_capacity(estimate)));
        out.append(rest);
        out.shown.pop_if(|last| *last == b',');
        out.shown.push(b']');
        redacted_changes.extend(in_first.into_iter().chain(in_second));
        write::close(&mut out.shown, &plan_wide);

        let checked = out.to_checked();
        let bytes = RedactedBytes::new(out.shown);
        Self { bytes, counts, addresses, redacted_changes, secrets: search.clone(), outside, checked }
    }

    /// The search that has redacted the plan. Building it again would cost about as much as the projection.
    pub fn secrets(&self) -> SecretSearch {
        self.secrets.clone()
    }

    /// Like [`Self::secrets`], with the values from outside the reviewed files. It is for excerpts that people see.
    pub fn secrets_and_outside_values(&self) -> SecretSearch {
        if self.outside.is_empty() { self.secrets() } else { self.outside.clone().with_other(self.secrets()) }
    }

    /// The canonical bytes, the same for every consumer (`R28`).
    pub fn bytes(&self) -> &[u8] {
        self.bytes.as_slice()
    }

    /// Returns the content of the bytes, which the first call parses.
    ///
    /// # Errors
    /// A value is nested too deeply to be read back.
    pub fn view(&self) -> Result<&RedactedPlanView<'_>, ViewError> {
        self.bytes.view()
    }

    /// Returns the redacted values that change, without the memory of a whole [`RedactedPlanView`].
    pub fn redacted_changes(&self) -> &[RedactedChanges] {
        &self.redacted_changes
    }

    /// The canonical bytes, without a copy.
    pub fn into_bytes(self) -> Vec<u8> {
        self.bytes.into_vec()
    }

    /// Keeps only the bytes and their view, which have no secret.
    pub fn into_shown(self) -> RedactedBytes {
        self.bytes
    }

    /// The digest of the bytes. An approval and the record of a review name it (`R42`).
    pub fn digest(&self) -> Digest {
        Digest::of(self.bytes())
    }

    /// The displayed addresses of the plan. Findings use them too.
    pub const fn addresses(&self) -> &DisplayedAddresses {
        &self.addresses
    }

    /// The changes that `other` does not make in the same way, with their displayed addresses. `plan` is the one that this was made of.
    /// See [`comparison::unmatched_changes`].
    pub fn unmatched_changes(
        &self,
        plan: &PlanDocument<'_>,
        other: &PlanDocument<'_>,
        earlier: Option<&PlanDocument<'_>>,
    ) -> Vec<UnmatchedChange> {
        let displayed = |change: UnmatchedChange| UnmatchedChange {
            address: self.addresses().displayed(&change.address).to_owned(),
            ..change
        };
        comparison::unmatched_changes(plan, other, earlier).into_iter().map(displayed).collect()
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
        f.debug_struct("Projection").field("bytes", &self.bytes().len()).field("counts", &self.counts).finish()
    }
}

#[cfg(test)]
mod tests;
