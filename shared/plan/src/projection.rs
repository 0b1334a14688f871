//! The projection: the only representation of a change that leaves the control plane (`R23`-`R29`).
//!
//! It contains the allow-listed fields of a plan document only. Each value is known, unknown or sensitive. The reviewer,
//! the chat and the command line all get the same canonical bytes (`R28`), and an approval names their digest.

mod addresses;
mod assemble;
mod changes;
mod collect;
mod computed;
mod credentials;
mod difference;
mod echo;
mod engine_form;
mod excerpts;
mod explanation;
mod former;
mod masking;
mod objects;
mod origins;
mod outline;
mod plain_credentials;
mod plan_json;
mod publication;
mod random;
mod redactions;
mod remembered;
mod rule_input;
mod rules;
mod sensitive_texts;
mod state;
mod unmarked;
mod user_data;
mod users;
mod variables;
mod view;
mod write;

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_base::types::Counts;

use crate::document::{PlanDocument, Row};
use crate::projection::assemble::{Assembler, ParsedAdditions};
use crate::projection::echo::Echoes;
use crate::projection::masking::project_output;
use crate::projection::origins::Origins;
use crate::projection::unmarked::Extent;

pub use crate::address::{block_of_address, steps_of_address, type_of_address};
pub(crate) use addresses::DisplayedAddresses;
pub use changes::count;
pub use changes::{
    ActionInvocation, Attribute, DeferredChange, Details, FORMAT, Origin, OutputChange, PlanWide, Proof,
    ResourceChange, Shown, Users, VariableValue,
};
pub use credentials::credentials_in;
pub use difference::PlanDifference;
pub use echo::layers::has_encoding;
pub use echo::{Cause, Secrets, SensitiveText};
pub use excerpts::{Excerpt, Excerpts};
pub use explanation::{Explainer, Explanation};
pub use outline::Outline;
pub use plain_credentials::{PlainCredential, plain_credentials};
pub use plan_json::plan_json;
pub use publication::published;
pub use redactions::Redactions;
pub use remembered::HiddenPlaces;
pub use rule_input::{rule_input, shape as rule_shape};
pub use rules::Rules;
pub use sensitive_texts::{
    AfterApply, sensitive_texts_of_former, sensitive_texts_of_plan, sensitive_texts_of_state,
    sensitive_texts_of_variable,
};
pub use user_data::decoded_user_data;
pub use users::{NameSearch, Names};
pub use view::{ProjectionView, ViewError};

/// A projection as canonical bytes. It is always complete: no function truncates one (`R27`).
#[derive(Clone)]
pub struct Projection {
    bytes: Vec<u8>,
    counts: Counts,
    addresses: DisplayedAddresses,
    /// The search by which it was masked, if that is the newest one.
    secrets: Option<Secrets>,
}

impl PartialEq for Projection {
    fn eq(&self, other: &Self) -> bool {
        self.bytes == other.bytes && self.addresses == other.addresses
    }
}

impl Eq for Projection {}

impl Projection {
    /// Projects a plan document by the newest rules, in the newest format. The same document gives the same bytes on every
    /// machine.
    #[must_use]
    pub fn of(document: &PlanDocument<'_>, redactions: &Redactions) -> Self {
        Self::by(Rules::NEWEST, FORMAT, document, redactions)
    }

    /// The same, with the explanations of its hidden values. One search for the secrets serves both.
    #[must_use]
    pub fn explained<'e, 'd>(document: &'e PlanDocument<'d>, redactions: &'e Redactions) -> (Self, Explainer<'e, 'd>) {
        let (masked, echoes) = collect::newest(document, redactions, Extent::All, true);
        let projection = Self::assemble(&echoes, FORMAT, document, redactions);
        let explainer = Explainer::new(document, redactions, projection.addresses.clone(), masked, echoes);
        (projection, explainer)
    }

    /// Projects a plan document by `rules`, in `format`. Rules 1 have only format 1.
    #[must_use]
    pub fn by(rules: Rules, format: u32, document: &PlanDocument<'_>, redactions: &Redactions) -> Self {
        let echoes = collect::echoes(document, redactions, rules);
        Self::assemble(&echoes, format, document, redactions)
    }

    /// The projection, in `format` at most, whose digest the runner of the plan can confirm before the apply. `None` if that
    /// would show something that the newest rules hide, or if the runner could not read an order with public values.
    #[must_use]
    pub fn for_runner(format: u32, document: &PlanDocument<'_>, redactions: &Redactions) -> Option<Self> {
        let rules = Self::rules_of_runner(format, document);
        let echoes = collect::echoes(document, redactions, rules);
        let projection = Self::assemble(&echoes, format, document, redactions);
        if rules == Rules::NEWEST {
            return Some(projection);
        }
        if rules == Rules::V2 {
            let newest = Self::of(document, redactions);
            let newest = String::from_utf8_lossy(newest.bytes());
            let shown = variables::project(document, &echoes);
            if shown
                .iter()
                .any(|one| matches!(one.value, Shown::Known(value) if !variables::is_harmless(value, &newest)))
            {
                return None;
            }
        }
        let echoes = echoes.with_newest(Secrets::of(document, redactions));
        let is_strict = projection == Self::assemble(&echoes, format, document, redactions);
        (is_strict && (rules >= Rules::V3 || redactions.public.is_empty())).then_some(projection)
    }

    /// The newest rules by which the runner of the plan can compute a projection in `format`.
    #[must_use]
    pub fn rules_of_runner(format: u32, document: &PlanDocument<'_>) -> Rules {
        Rules::of_runner(document.origin().map_or(1, |origin| origin.projection), format)
    }

    /// The projection with `digest` and its format, whichever release has made it.
    #[must_use]
    pub fn with_digest(digest: Digest, document: &PlanDocument<'_>, redactions: &Redactions) -> Option<(Self, u32)> {
        [(Rules::V4, 2), (Rules::V4, 1), (Rules::V3, 2), (Rules::V3, 1), (Rules::V2, 2), (Rules::V1, 1)]
            .into_iter()
            .map(|(rules, format)| (Self::by(rules, format, document, redactions), format))
            .find(|(projection, _)| projection.digest() == digest)
    }

    fn assemble(echoes: &Echoes, format: u32, document: &PlanDocument<'_>, redactions: &Redactions) -> Self {
        let (planned, additions) = (document.planned(), document.additions());
        let since_v2 = echoes.rules() >= Rules::V2;
        let is_whole = since_v2 && format > 1;
        // Hidden instance keys are numbered in this order. The addresses of the resources come first, so that addresses
        // which only findings contain change no byte of the projection.
        let rows = planned.rows.iter().map(|row| row.address.as_ref());
        let previous =
            planned.rows.iter().filter(|_| since_v2).filter_map(|row| row.details.as_ref()?.previous.as_deref());
        let checks = document.facts().failed_checks.iter().map(AsRef::as_ref);
        let parts = document.options().into_iter().flat_map(|options| options.parts());
        let all = rows.chain(previous).chain(additions.addresses()).chain(parts).chain(checks);
        let addresses = DisplayedAddresses::of(all, echoes);

        let counts = count(planned.rows.iter().map(|row| &row.actions));
        let assembler = Assembler { echoes, redactions, addresses: &addresses };
        let parsed = ParsedAdditions::of(document, echoes.rules());
        let plan = if is_whole { assembler.plan_wide(document, &parsed) } else { PlanWide::default() };
        let mut bytes = Vec::new();
        write::open(&mut bytes, if is_whole { FORMAT } else { 1 }, counts, &plan);
        let outputs = planned.outputs.iter().map(|output| project_output(output, echoes));
        write::outputs(&mut bytes, outputs.map(|one| OutputChange { before: one.before.filter(|_| is_whole), ..one }));
        let is_left_out = |row: &Row<'_>| if is_whole { row.is_unchanged() } else { row.actions.is_no_op() };
        let changed = planned.rows.iter().enumerate().filter(|(_, row)| !is_left_out(row));
        let has_relations = is_whole && echoes.rules() >= Rules::V4;
        let origins = Origins::of(document, echoes, &addresses);
        let mut users = if has_relations { users::of(document, assembler) } else { BTreeMap::new() };
        write::resources(&mut bytes, changed, |out, (position, row)| {
            let change = row.change();
            let mut resource = assembler.resource(row, &change);
            if has_relations {
                origins.add(row, &mut resource.attributes);
                resource.details.users = users.remove(&position);
            }
            write::resource(out, &if is_whole { resource } else { resource.into_format_1() });
        });
        write::close(&mut bytes, &plan);
        let secrets = if echoes.rules() == Rules::NEWEST { Some(echoes.secrets().clone()) } else { None };
        Self { bytes, counts, addresses, secrets }
    }

    /// The search for the secrets of its `document`, by the newest rules. Building it again would cost about as much as the projection.
    #[must_use]
    pub fn secrets(&self, document: &PlanDocument<'_>, redactions: &Redactions) -> Secrets {
        self.secrets.clone().unwrap_or_else(|| Secrets::of(document, redactions))
    }

    /// The canonical bytes, the same for every consumer (`R28`).
    #[must_use]
    pub fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// The canonical bytes, without a copy.
    #[must_use]
    pub fn into_bytes(self) -> Vec<u8> {
        self.bytes
    }

    /// The digest of the bytes. An approval and the record of a review name it (`R42`).
    #[must_use]
    pub fn digest(&self) -> Digest {
        Digest::of(&self.bytes)
    }

    /// The addresses of the document as people see them. Findings use them too.
    pub const fn addresses(&self) -> &DisplayedAddresses {
        &self.addresses
    }

    /// Whether an address of the document contains a hidden instance key.
    #[must_use]
    pub fn hides_instance_keys(&self) -> bool {
        self.addresses.has_hidden()
    }

    /// How many resources are created, updated, deleted and replaced.
    #[must_use]
    pub const fn counts(&self) -> Counts {
        self.counts
    }
}

/// Shows sizes only: a projection is for authorized people, and debug output ends in logs.
impl std::fmt::Debug for Projection {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Projection").field("bytes", &self.bytes.len()).field("counts", &self.counts).finish()
    }
}

#[cfg(test)]
mod tests;
