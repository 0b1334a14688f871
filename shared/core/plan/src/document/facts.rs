//! What the guardrails need from a plan document in addition to the projected fields. No attribute value is included.
//!
//! A fact with an unexpected shape never fails the reader, because nothing outside the allow-list may prevent a
//! projection. The reader records that it did not understand the fact, and the guardrails then refuse the plan (`R32`).

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use crate::document::flows::{FLOWS_SECTION, Flows, ProviderInput};
use crate::document::lookups::{Answers, LOOKUPS_SECTION};
use crate::document::permissions::{PERMISSIONS_SECTION, RolePolicies};
use crate::document::providers::{AwsProviders, PROVIDERS_SECTION};
use crate::json::{JsonKind, ReadResult, Reader};
use crate::setup::{PlanSetup, SETUP_SECTION};

/// The section that the runner adds to the engine's document: programs of the configuration that the apply can start and
/// that the engine does not mention. It is a list of `Program`.
pub const PROGRAMS_SECTION: &str = "plangate_programs";

/// Facts about the whole plan.
#[derive(Debug, Clone, Default)]
pub struct GuardFacts<'a> {
    /// One element for each entry of `resource_changes`, in the same order.
    pub rows: Vec<RowFacts<'a>>,
    /// Names of checks that failed or ended with an error.
    pub failed_checks: Vec<Cow<'a, str>>,
    /// Blocks with a provisioner: the address of the block and the type of the provisioner.
    pub provisioners: Vec<(String, Cow<'a, str>)>,
    /// Types of data sources and ephemeral resources in the configuration, each with the addresses of its blocks.
    pub sources: BTreeMap<Cow<'a, str>, Vec<String>>,
    /// The module calls, and the blocks with a provisioner or of a data source, that have `count` or `for_each`.
    pub repeated_blocks: BTreeSet<String>,
    /// Whether the configuration has a `check` block.
    pub has_check_block: bool,
    /// The content of [`PERMISSIONS_SECTION`].
    pub apply_roles: BTreeMap<String, Option<RolePolicies>>,
    /// The content of [`LOOKUPS_SECTION`].
    pub answers: Answers,
    /// Full names of the providers in the configuration.
    pub providers: Vec<Cow<'a, str>>,
    /// The full name of each provider configuration, by its key.
    pub provider_names: BTreeMap<String, Cow<'a, str>>,
    /// The data sources that their arguments refer to directly. [`Flows`] has the indirect ones too.
    pub direct_provider_inputs: BTreeSet<ProviderInput>,
    /// The key of the configuration that each block of a resource uses, except for those in [`AwsProviders::of_blocks`].
    pub provider_keys: BTreeMap<String, String>,
    /// The content of [`FLOWS_SECTION`].
    pub flows: Option<Flows>,
    /// Where the AWS providers among them act.
    pub aws: AwsProviders,
    /// The content of [`SETUP_SECTION`].
    pub setup: Option<PlanSetup>,
    /// The addresses and paths in [`PROGRAMS_SECTION`].
    pub programs: Vec<[Option<Cow<'a, str>>; 2]>,
    /// Whether the document has `prior_state`.
    pub has_state: bool,
    /// The first section that contained an unexpected shape.
    pub not_understood: Option<&'static str>,
}

/// Facts about one entry of `resource_changes`.
#[derive(Debug, Clone, Default)]
pub struct RowFacts<'a> {
    /// `provider_name`.
    pub provider: Option<Cow<'a, str>>,
    /// Whether a field had an unexpected shape.
    pub not_understood: bool,
}

impl<'a> RowFacts<'a> {
    pub(super) fn read_provider(&mut self, reader: &mut Reader<'a>) -> ReadResult<()> {
        match read_string(reader)? {
            Ok(provider) => self.provider = provider,
            Err(NotUnderstood) => self.not_understood = true,
        }
        Ok(())
    }
}

impl<'a> GuardFacts<'a> {
    /// Reads the top-level section `name`, or skips it.
    pub(crate) fn read_section(&mut self, name: &str, reader: &mut Reader<'a>) -> ReadResult<()> {
        match name {
            "checks" => self.list("checks", reader, Self::read_check),
            PROGRAMS_SECTION => self.list(PROGRAMS_SECTION, reader, |facts, r| {
                let program = facts.strings(PROGRAMS_SECTION, ["address", "path"], r)?;
                facts.programs.push(program);
                Ok(())
            }),
            SETUP_SECTION => {
                self.setup = serde_json::from_str(reader.source_of(Reader::skip)?).ok().filter(PlanSetup::is_valid);
                if self.setup.is_none() {
                    self.set_not_understood(SETUP_SECTION);
                }
                Ok(())
            }
            PERMISSIONS_SECTION => {
                self.apply_roles = serde_json::from_str(reader.source_of(Reader::skip)?).unwrap_or_default();
                Ok(())
            }
            LOOKUPS_SECTION => {
                self.answers = serde_json::from_str(reader.source_of(Reader::skip)?).unwrap_or_default();
                Ok(())
            }
            FLOWS_SECTION => {
                self.flows = serde_json::from_str(reader.source_of(Reader::skip)?).ok();
                Ok(())
            }
            PROVIDERS_SECTION => self.aws.read_section(reader),
            _ => reader.skip(),
        }
    }

    /// Skips a value with an unexpected shape and records its section.
    pub(crate) fn skip_not_understood(&mut self, section: &'static str, reader: &mut Reader<'a>) -> ReadResult<()> {
        self.set_not_understood(section);
        reader.skip()
    }

    pub(crate) fn set_not_understood(&mut self, section: &'static str) {
        self.not_understood.get_or_insert(section);
    }

    /// Reads a list of objects. Null is an empty list.
    pub(crate) fn list<F>(&mut self, section: &'static str, reader: &mut Reader<'a>, mut read_item: F) -> ReadResult<()>
    where
        F: FnMut(&mut Self, &mut Reader<'a>) -> ReadResult<()>,
    {
        match reader.kind()? {
            JsonKind::Array => reader.array(|r, _| match r.kind()? {
                JsonKind::Object => read_item(self, r),
                _ => self.skip_not_understood(section, r),
            }),
            JsonKind::Null => reader.null(),
            _ => self.skip_not_understood(section, reader),
        }
    }

    /// Reads these fields of an object, each a string or absent, and skips the others.
    fn strings<const N: usize>(
        &mut self,
        section: &'static str,
        names: [&str; N],
        reader: &mut Reader<'a>,
    ) -> ReadResult<[Option<Cow<'a, str>>; N]> {
        let mut found = [const { None }; N];
        reader.object(|r, key| match names.iter().zip(&mut found).find(|(name, _)| **name == key) {
            Some((_, slot)) => {
                *slot = self.string(section, r)?;
                Ok(())
            }
            None => r.skip(),
        })?;
        Ok(found)
    }

    /// Reads a string. Null is `None`, and so is any other value, which is recorded as not understood.
    pub(crate) fn string(
        &mut self,
        section: &'static str,
        reader: &mut Reader<'a>,
    ) -> ReadResult<Option<Cow<'a, str>>> {
        Ok(read_string(reader)?.unwrap_or_else(|NotUnderstood| {
            self.set_not_understood(section);
            None
        }))
    }

    fn read_check(&mut self, reader: &mut Reader<'a>) -> ReadResult<()> {
        const SECTION: &str = "checks";
        let mut name = None;
        let mut status = None;
        reader.object(|r, key| match key.as_ref() {
            "address" if r.kind()? == JsonKind::Object => r.object(|r, key| match key.as_ref() {
                "kind" => {
                    self.has_check_block |= self.string(SECTION, r)?.is_some_and(|kind| kind == "check");
                    Ok(())
                }
                "to_display" => {
                    name = self.string(SECTION, r)?;
                    Ok(())
                }
                _ => r.skip(),
            }),
            "status" => {
                status = self.string(SECTION, r)?;
                Ok(())
            }
            _ => r.skip(),
        })?;
        match (status.as_deref(), name) {
            // A check is unknown until the apply if it depends on values that the apply creates.
            (Some("pass" | "unknown"), _) => {}
            (Some("fail" | "error"), Some(name)) => self.failed_checks.push(name),
            _ => self.set_not_understood(SECTION),
        }
        Ok(())
    }
}

pub(super) struct NotUnderstood;

/// Reads a string. Null is `None`. The reader skips any other value, and the inner result is [`NotUnderstood`].
pub(super) fn read_string<'a>(reader: &mut Reader<'a>) -> ReadResult<Result<Option<Cow<'a, str>>, NotUnderstood>> {
    Ok(match reader.kind()? {
        JsonKind::String => Ok(Some(reader.string()?)),
        JsonKind::Null => {
            reader.null()?;
            Ok(None)
        }
        _ => {
            reader.skip()?;
            Err(NotUnderstood)
        }
    })
}
