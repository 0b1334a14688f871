//! The plan document, read into types that have no field for withheld data (`R23`, `R24`).
//!
//! The reader keeps four separate parts. [`PlannedChanges`] has the changes of resources and outputs, and [`Additions`]
//! what else an apply does. A projection is made of these fields only. [`GuardFacts`] has what the guardrails need in
//! addition, and contains no attribute value. [`Sources`] only tells what else to hide. The reader skips the rest.

mod added_marks;
mod additions;
pub mod callers;
mod completing;
mod configuration;
mod details;
mod evaluated;
mod facts;
mod flows;
pub mod forgetting;
mod former_secrets;
mod inputs;
mod lookups;
mod marking;
mod new_attributes;
mod origin;
mod permissions;
mod predictions;
mod providers;
mod references;
mod rows;
mod sources;
mod text_origins;

use std::collections::{BTreeSet, HashSet};
use std::fmt;

use plangate_base::digest::Digest;
use plangate_base::types::{PlanExit, PlanOptions};
use serde::Serialize;

use crate::actions::Actions;
use crate::address::is_managed;
use crate::json::{JsonKind, ReadError, ReadResult, Reader};
use crate::provider_target::account_of;
use crate::setup::PlanSetup;

use added_marks::AddedMarks;
pub use added_marks::MarkedSides;
pub use additions::{Additions, Invocation};
pub(crate) use details::is_keyword;
pub use details::{Import, RowDetails};
pub(crate) use facts::GuardFacts;
pub use facts::PROGRAMS_SECTION;
pub use flows::{Dependencies, FLOWS_SECTION, Flows, ProviderInput, VolatileArgument};
pub use former_secrets::{FORMER_SECTION, FormerSecrets, RemoteOutputs};
pub use inputs::{INPUTS_SECTION, Input, InputGraph, InputStep, PROVISIONER_ARGUMENT};
pub use lookups::{Answer, Answers, LOOKUPS_SECTION, Lookup, LookupQuestion, REGION_FACT};
pub use new_attributes::{NEW_ATTRIBUTES_SECTION, NewAttributes};
pub use origin::{ORIGIN_SECTION, PlanOrigin};
pub use origin::{ReadOrigin, Variable};
pub use permissions::{PERMISSIONS_SECTION, PLAN_ROLE_PREFIX, RolePolicies, WORKSPACE_ROLE};
pub use predictions::{
    HOLE_BRACKETS, OWN_ACCOUNT, OWN_ACCOUNT_HOLE, PREDICTIONS_SECTION, PredictedObjects, Prediction, PredictionLimit,
    Predictions, REGION_HOLE, Secrecy,
};
pub use providers::{CREDENTIAL_ARGUMENTS, OWN_CREDENTIALS, PROVIDERS_SECTION, ROLE_BLOCKS, is_aws_provider};
pub use references::{PROOFS_SECTION, Proofs, Reference, Referred, SoleReferences};
pub use rows::{OutputRow, PlannedChanges, Row, RowChange};
pub use sources::{Sources, StoredObject};
pub use text_origins::{TEXT_ORIGINS_SECTION, TextOrigins};

/// The data source that returns the caller's ARN.
pub const CALLER_SOURCE: &str = "aws_caller_identity";

/// Why a plan document has no projection or no outcome. It contains the position and no part of the text, because the
/// text may be a secret.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DocumentError {
    /// The bytes are not a plan document (V12).
    #[error("the plan JSON cannot be read: {problem} at byte {offset}{}", in_path(.path))]
    Unparseable {
        /// What is wrong.
        problem: &'static str,
        /// Byte offset from the start of the document.
        offset: usize,
        /// The path to the error, made of keys that the plan format defines and of positions. Empty at the top level.
        path: String,
    },
    /// No provider writes such a name, and every check and interface would copy it.
    #[error("a resource has an `id`, an `arn` or a `name` over the limit of 2 MiB{}", in_path(.path))]
    NameTooLong {
        /// The section of the plan, and the position in it.
        path: String,
    },
    /// The format version is missing, or is not 1.
    #[error("the plan JSON's `format_version` is missing or is not 1.x, the only format that plangate supports")]
    FormatUnsupported,
    /// The engine recorded in the document that planning failed.
    #[error("the plan JSON says that planning failed")]
    Errored,
    /// The exit code of the engine and the document disagree on whether there are changes (`R14`).
    #[error("the exit code of `plan` and the plan JSON disagree on whether there are changes")]
    Inconsistent,
}

fn in_path(path: &str) -> String {
    if path.is_empty() { String::new() } else { format!(", in `{path}`") }
}

impl DocumentError {
    /// The stable code for records, findings and responses.
    pub const fn reason(&self) -> &'static str {
        match self {
            Self::Unparseable { .. } | Self::NameTooLong { .. } => "plan-unparseable",
            Self::FormatUnsupported => "plan-format-unsupported",
            Self::Errored => "plan-errored",
            Self::Inconsistent => "plan-inconsistent",
        }
    }
}

impl From<Box<ReadError>> for DocumentError {
    fn from(error: Box<ReadError>) -> Self {
        match error.problem {
            UNSUPPORTED_FORMAT => Self::FormatUnsupported,
            rows::LONG_NAME => Self::NameTooLong { path: error.path },
            problem => Self::Unparseable { problem, offset: error.offset, path: error.path },
        }
    }
}

/// A program that an apply can start.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Program {
    /// The block that names it: `removed.aws_instance.web`, `provider.kubernetes`.
    pub address: String,
    /// The attribute or the block inside of it: `exec`, `local-exec`.
    pub path: String,
}

const UNSUPPORTED_FORMAT: &str = "an unsupported format version";

/// Whether a plan changes anything, as the document and the exit code of the engine agree.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PlanOutcome {
    /// The run succeeds here, without guardrails, review or approval.
    NoChanges,
    /// The run continues: the changes need a decision.
    Changes,
}

/// A plan document. It borrows from the bytes that it was read from.
#[derive(Clone)]
pub struct PlanDocument<'a> {
    json: &'a [u8],
    added_marks: AddedMarks<'a>,
    planned: PlannedChanges<'a>,
    additions: Additions<'a>,
    /// Absent if an older runner made the plan, or none.
    origin: Option<ReadOrigin<'a>>,
    /// Absent unless a runner of release 0.4 or later made the plan.
    former_secrets: Option<FormerSecrets>,
    /// Absent unless the files of the configuration were read.
    proofs: Option<Proofs>,
    predictions: Predictions,
    text_origins: TextOrigins,
    /// Absent unless a runner of release 0.4 or later made the plan.
    new_attributes: Option<NewAttributes>,
    /// Absent unless a command has read the files of the configuration. A runner records them in its setup.
    dynamic_blocks: Option<BTreeSet<String>>,
    facts: GuardFacts<'a>,
    sources: Sources<'a>,
    errored: bool,
}

/// What has been read of a document so far.
#[derive(Default)]
struct Sections<'a> {
    has_format: bool,
    /// States, provider schemas and plans all have a format version. Only a plan has one of the sections that set this.
    is_plan: bool,
    is_state: bool,
    errored: bool,
    planned: PlannedChanges<'a>,
    additions: Additions<'a>,
    origin: Option<ReadOrigin<'a>>,
    former_secrets: Option<FormerSecrets>,
    proofs: Option<Proofs>,
    predictions: Predictions,
    text_origins: TextOrigins,
    new_attributes: Option<NewAttributes>,
    sources: Sources<'a>,
    facts: GuardFacts<'a>,
}

impl<'a> Sections<'a> {
    fn read(&mut self, name: &str, r: &mut Reader<'a>) -> ReadResult<()> {
        self.is_plan |= matches!(name, "resource_changes" | "output_changes" | "planned_values" | "configuration");
        self.is_state |= matches!(name, "values" | "lineage");
        match name {
            "format_version" => {
                check_format_version(r)?;
                self.has_format = true;
                Ok(())
            }
            "errored" => {
                self.errored = r.bool()?;
                Ok(())
            }
            "resource_changes" => self.planned.read_rows(r, &mut self.facts),
            "output_changes" => self.planned.read_outputs(r),
            "variables" => r.source_of(Reader::skip).map(|text| self.sources.variables = text),
            "prior_state" => {
                self.facts.has_state = true;
                self.sources.read_state(r)
            }
            "configuration" => r
                .source_of(|r| self.facts.read_configuration(r, &mut self.sources.declared_variables))
                .map(|text| self.sources.configuration = text),
            ORIGIN_SECTION => {
                self.origin = Some(ReadOrigin::read(r)?);
                Ok(())
            }
            FORMER_SECTION => {
                self.former_secrets = Some(r.typed("a list of former secrets in an unknown format")?);
                Ok(())
            }
            PROOFS_SECTION => {
                self.proofs = Some(r.typed("a list of reference proofs in an unknown format")?);
                Ok(())
            }
            INPUTS_SECTION => r.source_of(Reader::skip).map(|text| self.sources.inputs = text),
            PREDICTIONS_SECTION => {
                self.predictions = serde_json::from_str(r.source_of(Reader::skip)?).unwrap_or_default();
                Ok(())
            }
            TEXT_ORIGINS_SECTION => {
                self.text_origins = r.typed("a list of public texts in an unknown format")?;
                Ok(())
            }
            NEW_ATTRIBUTES_SECTION => {
                self.new_attributes = Some(r.typed("a list of new attributes in an unknown format")?);
                Ok(())
            }
            other => match ADDITIONS.into_iter().find(|section| *section == other) {
                Some(section) => {
                    if !self.additions.read_section(section, r)? {
                        self.facts.set_not_understood(section);
                    }
                    Ok(())
                }
                None => self.facts.read_section(other, r),
            },
        }
        .map_err(|error| if is_section(name) { error.within(name) } else { error })
    }
}

impl<'a> PlanDocument<'a> {
    /// Reads the engine's machine-readable plan (`show -json`), of format version 1.
    ///
    /// # Errors
    /// [`DocumentError::Unparseable`] if the bytes are not exactly one JSON object of that shape in UTF-8. Examples: a
    /// state document, a log line before the object, text after it, a duplicate key in an object that is read, a mask
    /// with a value that is not a boolean.
    /// [`DocumentError::FormatUnsupported`] if the format version is missing or is not 1.
    /// [`DocumentError::NameTooLong`] if the name of a resource is over its limit.
    pub fn parse_untrusted(bytes: &'a [u8]) -> Result<Self, DocumentError> {
        let mut reader = Reader::new(bytes)?;
        let mut sections = Sections::default();
        reader.object(|r, key| sections.read(key.as_ref(), r))?;
        reader.end()?;
        let not_a_plan = |problem| Err(DocumentError::Unparseable { problem, offset: 0, path: String::new() });
        if sections.is_state {
            return not_a_plan("a state instead of a plan");
        }
        if !sections.has_format {
            return Err(DocumentError::FormatUnsupported);
        }
        if !sections.is_plan {
            return not_a_plan("a JSON document that is not a plan");
        }
        Ok(Self {
            json: bytes,
            added_marks: AddedMarks::default(),
            planned: sections.planned,
            additions: sections.additions,
            origin: sections.origin,
            former_secrets: sections.former_secrets,
            proofs: sections.proofs,
            predictions: sections.predictions,
            text_origins: sections.text_origins,
            new_attributes: sections.new_attributes,
            dynamic_blocks: None,
            facts: sections.facts,
            sources: sections.sources,
            errored: sections.errored,
        })
    }

    /// The fields that a projection is made of.
    pub const fn planned(&self) -> &PlannedChanges<'a> {
        &self.planned
    }

    /// Iterates over the addresses of the AWS resources that change.
    pub fn changed_in_aws(&self) -> impl Iterator<Item = &str> {
        let rows = self.planned().rows.iter().filter(|row| row.kind.starts_with("aws_") && !row.is_unchanged());
        rows.map(|row| &*row.address)
    }

    /// What else the apply does.
    pub const fn additions(&self) -> &Additions<'a> {
        &self.additions
    }

    /// How the runner made the plan, if it recorded that.
    pub const fn origin(&self) -> Option<&ReadOrigin<'a>> {
        self.origin.as_ref()
    }

    /// What was hidden at the last apply, if the runner recorded that.
    pub const fn former_secrets(&self) -> Option<&FormerSecrets> {
        self.former_secrets.as_ref()
    }

    /// What is known about the origin of its texts.
    pub const fn text_origins(&self) -> &TextOrigins {
        &self.text_origins
    }

    /// Like [`Self::text_origins`], for whoever has read the repository.
    pub const fn text_origins_mut(&mut self) -> &mut TextOrigins {
        &mut self.text_origins
    }

    /// Whether the document is as the engine has printed it, without the sections of a runner.
    pub const fn is_bare(&self) -> bool {
        self.origin.is_none() && self.facts.setup.is_none()
    }

    /// Whether Terraform made the plan, as far as its providers show that.
    pub fn is_of_terraform(&self) -> bool {
        self.facts.providers.iter().any(|address| address.starts_with("registry.terraform.io/"))
    }

    /// The unknown values that are one reference alone, if the files of the configuration were read.
    pub fn sole_references(&self) -> Option<&SoleReferences> {
        self.proofs.as_ref().map(|proofs| &proofs.references)
    }

    /// Whether the expression of an unknown value is proven to be null.
    pub fn is_proven_null(&self, address: &str, path: &str) -> bool {
        self.proofs.as_ref().and_then(|proofs| proofs.nulls.get(address)).is_some_and(|paths| paths.contains(path))
    }

    /// Adds what the files of the configuration prove.
    pub fn set_proofs(&mut self, proofs: Proofs) {
        self.proofs = Some(proofs);
    }

    /// Returns the `dynamic` blocks as `TYPE.NAME.BLOCK`, if they are known. Plan JSON leaves them out.
    pub fn dynamic_blocks(&self) -> Option<&BTreeSet<String>> {
        self.dynamic_blocks.as_ref().or_else(|| self.setup()?.dynamic_blocks.as_ref())
    }

    /// Sets the result of [`Self::dynamic_blocks`].
    pub fn set_dynamic_blocks(&mut self, blocks: BTreeSet<String>) {
        self.dynamic_blocks = Some(blocks);
    }

    /// Adds the programs that only the files of the configuration mention.
    pub fn add_programs(&mut self, programs: impl IntoIterator<Item = Program>) {
        self.facts.programs.extend(programs.into_iter().map(|one| [Some(one.address.into()), Some(one.path.into())]));
    }

    /// Sets what the files of the configuration tell about the sources of values.
    pub fn set_flows(&mut self, flows: Flows) {
        self.facts.flows = Some(flows);
    }

    /// The attributes that the stored state lacks, if the runner recorded them.
    pub const fn new_attributes(&self) -> Option<&NewAttributes> {
        self.new_attributes.as_ref()
    }

    /// Where secrets come from.
    pub const fn sources(&self) -> &Sources<'a> {
        &self.sources
    }

    /// The ARNs under which the plan was made, as far as the configuration has asked for them.
    pub fn callers(&self) -> Vec<String> {
        if !self.facts.sources.contains_key(CALLER_SOURCE) {
            return Vec::new();
        }
        let callers = self.sources.stored.iter().filter(|object| object.kind == CALLER_SOURCE);
        callers.filter_map(StoredObject::arn).collect()
    }

    /// The one account of the callers and the existing resources, for commands that know no workspace.
    pub fn account(&self) -> Option<String> {
        let own = self.planned.rows.iter().filter_map(Row::arn);
        let mut accounts = own.chain(self.callers()).filter_map(|arn| account_of(&arn).map(str::to_owned));
        accounts.next().filter(|first| accounts.all(|other| other == *first))
    }

    /// The only account in the `allowed_account_ids` of all providers, for a plan whose ARNs have none.
    pub fn allowed_account(&self) -> Option<String> {
        self.facts.aws.allowed_account(|name| {
            let value = self.sources.variables().into_iter().find(|(own, _)| own == name)?.1;
            (!self.sources.sensitive_variables().contains(name)).then_some(value)
        })
    }

    /// Whether an apply changes an output.
    pub fn changes_outputs(&self) -> bool {
        self.planned.outputs.iter().any(|output| !output.actions.is_no_op())
    }

    /// The names of the outputs that the plan changes or keeps.
    pub fn output_names(&self) -> impl Iterator<Item = &str> {
        self.planned.outputs.iter().map(|output| output.name.as_ref())
    }

    /// The blocks of the resources that the plan changes, moves or leaves alone, without instance keys.
    pub fn resource_blocks(&self) -> BTreeSet<String> {
        let rows = self.planned.rows.iter().chain(&self.additions.drift);
        rows.map(|row| crate::address::block_of_address(&row.address)).collect()
    }

    /// The options of the plan, if the runner recorded them.
    pub fn options(&self) -> Option<&PlanOptions> {
        self.origin.as_ref().map(|origin| &origin.options)
    }

    /// What the runner tells besides the changes.
    pub const fn setup(&self) -> Option<&PlanSetup> {
        self.facts.setup.as_ref()
    }

    /// What the guardrails need in addition to the projected fields.
    pub const fn facts(&self) -> &GuardFacts<'a> {
        &self.facts
    }

    /// Whether the engine recorded that planning failed.
    pub const fn errored(&self) -> bool {
        self.errored
    }

    /// Compares the document with the exit code of the engine: both must agree on whether there are changes (`R14`).
    /// They need not agree if the apply would only read, because engines differ in what they return then, or only refresh the
    /// state, because engines also count what no document shows, such as the private data of a provider.
    ///
    /// # Errors
    /// [`DocumentError::Errored`] if planning failed, [`DocumentError::Inconsistent`] if the two disagree.
    pub fn outcome(&self, exit: PlanExit) -> Result<PlanOutcome, DocumentError> {
        if self.errored {
            return Err(DocumentError::Errored);
        }
        let only_reads = || self.planned.rows.iter().any(|row| row.actions.only_reads());
        // An object that was not found may only be unreadable, so a person has to see that it leaves the state.
        let without_changes =
            || Ok(if vanished(self).is_empty() { PlanOutcome::NoChanges } else { PlanOutcome::Changes });
        match (self.has_changes(), exit) {
            (true, PlanExit::Changes) => Ok(PlanOutcome::Changes),
            (false, PlanExit::NoChanges) => without_changes(),
            (false, PlanExit::Changes) if only_reads() || self.only_refreshes() => without_changes(),
            _ => Err(DocumentError::Inconsistent),
        }
    }

    /// Whether the apply would change a resource, an output or the state. A move or an import changes the state even if
    /// the object stays the same. An action of a provider runs without any resource change.
    fn has_changes(&self) -> bool {
        let changes = |actions: &Actions| !(actions.is_no_op() || actions.only_reads());
        let rows = self.planned.rows.iter().any(|row| changes(&row.actions) || row.is_relocated());
        let outputs = self.planned.outputs.iter().any(|output| !output.actions.is_no_op());
        let refreshed = self.only_refreshes() && self.additions.drift.iter().any(|row| changes(&row.actions));
        let unlocks = self.options().is_some_and(|options| options.unlock.is_some());
        rows || outputs || refreshed || unlocks || !self.additions.invocations.is_empty()
    }

    /// Whether the plan targets or excludes addresses. It then has no rows for the other resources and outputs.
    pub fn is_partial(&self) -> bool {
        self.options().is_some_and(PlanOptions::is_partial)
    }

    /// The digest of the providers' `exec` blocks, if there are any.
    pub fn exec_blocks(&self) -> Option<Digest> {
        self.facts.flows.as_ref()?.exec_blocks
    }

    /// Whether the state has a managed resource for which the plan has no row.
    pub fn leaves_out_resources(&self) -> bool {
        let planned: HashSet<&str> = self.planned.rows.iter().map(|row| row.address.as_ref()).collect();
        let mut stored = self.sources.stored.iter().map(|object| object.address.as_ref());
        stored.any(|address| is_managed(address) && !planned.contains(address))
    }

    /// Whether the apply would only write to the state what is different in the infrastructure.
    fn only_refreshes(&self) -> bool {
        self.options().is_some_and(|options| options.refresh_only)
    }
}

/// Shows counts only: debug output ends in logs.
impl fmt::Debug for PlanDocument<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PlanDocument")
            .field("rows", &self.planned.rows.len())
            .field("outputs", &self.planned.outputs.len())
            .field("errored", &self.errored)
            .finish_non_exhaustive()
    }
}

/// The sections of [`Additions`].
const ADDITIONS: [&str; 5] =
    ["resource_drift", "action_invocations", "deferred_changes", "deferred_action_invocations", "complete"];

/// Whether an error may contain this top-level key. Only keys that the plan format defines are safe to show.
fn is_section(name: &str) -> bool {
    const SECTIONS: [&str; 8] = [
        "format_version",
        "errored",
        "resource_changes",
        "output_changes",
        "configuration",
        "checks",
        ORIGIN_SECTION,
        PROGRAMS_SECTION,
    ];
    SECTIONS.contains(&name) || ADDITIONS.contains(&name)
}

fn check_format_version(reader: &mut Reader<'_>) -> ReadResult<()> {
    let unsupported = reader.error(UNSUPPORTED_FORMAT);
    if reader.kind()? != JsonKind::String {
        return Err(unsupported);
    }
    let version = reader.string()?;
    let minor = version.strip_prefix("1.").unwrap_or_default();
    let supported = !minor.is_empty() && minor.len() <= 6 && minor.bytes().all(|b| b.is_ascii_digit());
    if supported { Ok(()) } else { Err(unsupported) }
}

/// The objects that leave the state only because the refresh did not find them. The engines count that as no change.
pub fn vanished<'m, 'd>(document: &'m PlanDocument<'d>) -> Vec<&'m Row<'d>> {
    let drift = document.additions().drift.iter();
    let mut missing = Vec::from_iter(drift.filter(|row| row.actions == Actions::Delete && !is_missing_file(row)));
    if !missing.is_empty() {
        let changed = document.planned().rows.iter().filter(|row| !row.actions.is_no_op());
        let changed = BTreeSet::from_iter(changed.map(Row::object));
        missing.retain(|row| !changed.contains(&row.object()));
    }
    missing
}

/// Each run starts without the files that an earlier apply wrote.
pub(crate) fn is_missing_file(row: &Row<'_>) -> bool {
    row.actions == Actions::Delete && is_local_file(&row.kind)
}

/// Whether objects of this type are files on the runner.
pub fn is_local_file(kind: &str) -> bool {
    matches!(kind, "local_file" | "local_sensitive_file")
}

#[cfg(test)]
mod tests;
