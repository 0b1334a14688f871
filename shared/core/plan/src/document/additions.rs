//! What an apply does or leaves out besides the changes of resources and outputs: provider actions, drift that it writes
//! to the state, and deferred changes.

use std::borrow::Cow;

use crate::actions::Actions;
use crate::document::details::is_keyword;
use crate::document::rows::{Row, RowChange, read_row};
use crate::json::{JsonKind, ReadResult, Reader};
use crate::mask::{CLEAR, Mask, RecentMasks};
use crate::value::Value;

/// The sections of a plan document that only format 2 of a projection shows.
#[derive(Clone, Default)]
pub struct Additions<'a> {
    /// `resource_drift`: objects that were changed outside the configuration.
    pub drift: Vec<Row<'a>>,
    /// `action_invocations`: programs of providers that the apply runs.
    pub invocations: Vec<Invocation<'a>>,
    /// `deferred_changes` and `deferred_action_invocations`: what this apply leaves to a later one.
    pub deferred: Vec<Deferred<'a>>,
    /// `complete`: whether the plan covers everything, if the engine reports it. Not every engine does.
    pub complete: Option<bool>,
}

/// A provider's action that the apply runs.
#[derive(Clone, Default)]
pub struct Invocation<'a> {
    pub address: Option<Cow<'a, str>>,
    /// The address of the resource that triggers the action by its change.
    pub resource: Option<Cow<'a, str>>,
    /// When the action runs, such as `after_create`.
    pub event: Option<Cow<'a, str>>,
    pub config: Option<Value<'a>>,
    pub sensitive: Mask<'a>,
    pub unknown: Mask<'a>,
    pub(super) json: &'a str,
}

impl<'a> Invocation<'a> {
    /// The configuration of the action, as the values of an object that is created.
    pub fn change(&self) -> RowChange<'_, 'a> {
        RowChange {
            actions: &Actions::Create,
            before: None,
            after: self.config.clone(),
            before_sensitive: &CLEAR,
            after_sensitive: &self.sensitive,
            after_unknown: &self.unknown,
        }
    }
}

/// A change or an action that the apply leaves out.
#[derive(Clone)]
pub struct Deferred<'a> {
    pub address: Cow<'a, str>,
    pub reason: Option<Cow<'a, str>>,
    /// The actions of a resource change. A provider's action has none.
    pub actions: Option<Actions>,
}

impl<'a> Additions<'a> {
    /// Reads the top-level section `name`. Returns false if an entry has an unexpected shape, which never fails the
    /// reader.
    pub(super) fn read_section(&mut self, name: &str, reader: &mut Reader<'a>) -> ReadResult<bool> {
        match (name, reader.kind()?) {
            (_, JsonKind::Null) => reader.null().map(|()| true),
            ("complete", JsonKind::Bool) => {
                self.complete = Some(reader.bool()?);
                Ok(true)
            }
            ("resource_drift", JsonKind::Array) => {
                let read = |reader: &mut Reader<'a>| Ok(read_row(reader, &mut RecentMasks::default())?.0);
                entries(reader, &mut self.drift, read, || None)
            }
            ("action_invocations", JsonKind::Array) => {
                // The apply runs the action even if its entry is not understood.
                let read = |r: &mut Reader<'a>| {
                    r.with_source(read_invocation).map(|(action, json)| Invocation { json, ..action })
                };
                entries(reader, &mut self.invocations, read, || Some(Invocation::default()))
            }
            ("deferred_changes" | "deferred_action_invocations", JsonKind::Array) => {
                entries(reader, &mut self.deferred, read_deferred, || None)
            }
            _ => reader.skip().map(|()| false),
        }
    }

    /// All addresses in these sections.
    pub fn addresses(&self) -> impl Iterator<Item = &str> {
        let drift = self.drift.iter().flat_map(|row| {
            [Some(row.address.as_ref()), row.details.as_ref().and_then(|details| details.previous.as_deref())]
        });
        let invocations = self.invocations.iter().flat_map(|one| [one.address.as_deref(), one.resource.as_deref()]);
        drift.chain(invocations).flatten().chain(self.deferred.iter().map(|change| change.address.as_ref()))
    }

    /// Whether the apply leaves something out.
    pub fn is_incomplete(&self) -> bool {
        self.complete == Some(false) || !self.deferred.is_empty()
    }
}

/// Reads a list. Returns false if `read` did not understand an entry, which `unknown` then replaces.
fn entries<'a, T>(
    reader: &mut Reader<'a>,
    entries: &mut Vec<T>,
    read: impl Fn(&mut Reader<'a>) -> ReadResult<T>,
    unknown: impl Fn() -> Option<T>,
) -> ReadResult<bool> {
    let mut understood = true;
    reader.array(|r, _| {
        let entry = r.source_of(Reader::skip)?;
        match read(&mut Reader::of(entry)) {
            Ok(entry) => entries.push(entry),
            Err(_) => {
                understood = false;
                entries.extend(unknown());
            }
        }
        Ok(())
    })?;
    Ok(understood)
}

fn read_invocation<'a>(reader: &mut Reader<'a>) -> ReadResult<Invocation<'a>> {
    let mut invocation = Invocation::default();
    reader.object(|r, key| {
        match key.as_ref() {
            "address" => invocation.address = Some(r.string()?),
            "config_values" => invocation.config = Some(Value::read(r)?).filter(|value| *value != Value::Null),
            "config_sensitive" => invocation.sensitive = Mask::read(r)?,
            "config_unknown" => invocation.unknown = Mask::read(r)?,
            "lifecycle_action_trigger" if r.kind()? == JsonKind::Object => r.object(|r, key| {
                match key.as_ref() {
                    "triggering_resource_address" => invocation.resource = Some(r.string()?),
                    "action_trigger_event" => invocation.event = Some(r.string()?),
                    _ => r.skip()?,
                }
                Ok(())
            })?,
            _ => r.skip()?,
        }
        Ok(())
    })?;
    // The engine writes the event as `AfterCreate`.
    invocation.event =
        invocation.event.map(|event| snake_case(&event).into()).filter(|event: &Cow<'_, str>| is_keyword(event));
    Ok(invocation)
}

fn snake_case(text: &str) -> String {
    let mut out = String::new();
    for letter in text.chars() {
        if letter.is_ascii_uppercase() && !out.is_empty() {
            out.push('_');
        }
        out.push(letter.to_ascii_lowercase());
    }
    out
}

fn read_deferred<'a>(reader: &mut Reader<'a>) -> ReadResult<Deferred<'a>> {
    let (mut address, mut reason, mut actions) = (None, None, None);
    reader.object(|r, key| {
        match key.as_ref() {
            "reason" => reason = Some(r.string()?).filter(|reason| is_keyword(reason)),
            "resource_change" => {
                let (row, _) = read_row(r, &mut RecentMasks::default())?;
                (address, actions) = (Some(row.address), Some(row.actions));
            }
            "action_invocation" => address = read_invocation(r)?.address,
            _ => r.skip()?,
        }
        Ok(())
    })?;
    let address = address.ok_or_else(|| reader.error("a deferred change without an address"))?;
    Ok(Deferred { address, reason, actions })
}
