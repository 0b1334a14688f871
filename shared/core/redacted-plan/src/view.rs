//! Reads a projection back from its bytes, strictly. The command line, the chat and the reviewer use it.

use std::borrow::Cow;
use std::collections::BTreeSet;

use plangate_base::types::{Counts, PlanOptions};
use plangate_plan::actions::Actions;
use plangate_plan::drift::is_local_file;
use plangate_plan::json::{ReadError, ReadResult, Reader};
use plangate_plan::value::Value;
use plangate_secrets::change::outline::{self, Outline, SUFFIX};
use plangate_secrets::{DisplayedAddresses, is_generated};

use crate::changes::{
    ActionInvocation, Attribute, DeferredChange, Details, FORMAT, Origin, OutputChange, PlanWide, ResourceChange,
    Shown, VariableValue, count,
};
use crate::redacted_changes::RedactedChanges;
use crate::{omitted, origins, users, write};

/// The bytes are not a projection.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("not a valid redacted plan: {problem} at byte {offset}")]
pub struct ViewError {
    /// A description of the error.
    pub problem: &'static str,
    /// Byte offset from the start.
    pub offset: usize,
}

impl From<Box<ReadError>> for ViewError {
    fn from(error: Box<ReadError>) -> Self {
        Self { problem: error.problem, offset: error.offset }
    }
}

/// A plan cannot be shown in format 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("format 1 would omit a part of this plan, such as an import, a move or a provider action; use format 2")]
pub struct OmittedChange;

/// The content of a projection. It borrows from the bytes that it was read from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RedactedPlanView<'a> {
    /// The format: 2, or 1 in a view and in what old releases have stored.
    pub format: u32,
    /// The number of changed resources, by kind of change.
    pub counts: Counts,
    /// The resources, in the order of the plan JSON. Format 2 also has those that are only moved or imported.
    pub resources: Vec<ResourceChange<'a, Value<'a>>>,
    /// The outputs, sorted by name.
    pub outputs: Vec<OutputChange<'a, Value<'a>>>,
    /// The parts of the plan other than resource and output changes.
    pub plan: PlanWide<'a, Value<'a>>,
}

impl<'a> RedactedPlanView<'a> {
    /// The projection of a plan with these options that changes nothing.
    pub fn without_changes(options: PlanOptions) -> Self {
        let plan = PlanWide { options, ..PlanWide::default() };
        Self { format: FORMAT, counts: Counts::default(), resources: Vec::new(), outputs: Vec::new(), plan }
    }

    /// Reads the canonical bytes of a projection.
    ///
    /// # Errors
    /// If the bytes are not exactly what [`crate::RedactedPlan`] writes. Examples: another format, an unknown
    /// or missing field, wrong counts, bytes that are not canonical.
    pub fn parse(bytes: &'a [u8]) -> Result<Self, ViewError> {
        let view = Self::read(bytes)?;
        let written = view.canonical_bytes();
        if written == bytes {
            return Ok(view);
        }
        let offset = written.iter().zip(bytes).take_while(|(one, other)| one == other).count();
        Err(ViewError { problem: "JSON that is not canonical", offset })
    }

    /// Reads only the changes of the resource that has or had `address`.
    ///
    /// # Errors
    /// The resources are not those of a projection.
    pub fn of_resource(bytes: &'a [u8], address: &str) -> Result<Self, ViewError> {
        let is_wanted = |one: &ResourceChange<'a, Value<'a>>| {
            one.address == address || one.details.previous_address.as_deref() == Some(address)
        };
        let view = Self::read_resources(bytes, |resource| Some(resource).filter(is_wanted))?;
        Ok(Self { counts: count(view.resources.iter().map(|resource| &resource.actions)), ..view })
    }

    /// Copies the wanted resources, and nothing else.
    #[must_use]
    pub fn select(&self, is_wanted: impl Fn(&ResourceChange<'a, Value<'a>>) -> bool) -> Self {
        let resources = self.resources.iter().filter(|resource| is_wanted(resource)).cloned().collect();
        Self { resources, ..Self::without_changes(PlanOptions::default()) }
    }

    /// Serializes the projection. [`Self::parse`] reads it back.
    pub fn canonical_bytes(&self) -> Vec<u8> {
        self.to_bytes(&self.plan, &self.outputs, write::resource)
    }

    /// Reads only the resources, and keeps what `select` leaves of each.
    pub(crate) fn read_resources(
        bytes: &'a [u8],
        select: impl Fn(ResourceChange<'a, Value<'a>>) -> Option<ResourceChange<'a, Value<'a>>>,
    ) -> Result<Self, ViewError> {
        let mut view = Self::without_changes(PlanOptions::default());
        Reader::new(bytes)?.object(|r, key| match key.as_ref() {
            "resources" => r.array(|r, _| read_resource(r).map(|resource| view.resources.extend(select(resource)))),
            _ => r.skip(),
        })?;
        Ok(view)
    }

    /// Reads the bytes of a [`crate::RedactedPlan`] of this process. Stored or received ones need [`Self::parse`].
    ///
    /// # Errors
    /// A value is nested too deeply to be read back.
    pub(crate) fn read(bytes: &'a [u8]) -> Result<Self, ViewError> {
        let mut reader = Reader::new(bytes)?;
        let mut counts = None;
        let mut view = Self { format: 0, ..Self::without_changes(PlanOptions::default()) };

        reader.object(|r, key| match key.as_ref() {
            "counts" => {
                counts = Some(read_counts(r)?);
                Ok(())
            }
            "format" => {
                view.format = r.number()?.parse().unwrap_or_default();
                if (1..=FORMAT).contains(&view.format) { Ok(()) } else { Err(r.error("an unknown format version")) }
            }
            "outputs" => r.array(|r, _| read_output_or_outline(r, &mut view.outputs)),
            "resources" => read_list(r, &mut view.resources, read_resource),
            other => read_plan_wide(r, other, &mut view.plan),
        })?;

        reader.end()?;
        view.counts = match counts {
            Some(counts) if view.format > 0 => counts,
            _ => return Err(reader.error("a field is missing").into()),
        };
        if view.counts != count(view.resources.iter().map(|resource| &resource.actions)) {
            return Err(ViewError { problem: "counts that do not add up", offset: 0 });
        }
        Ok(view)
    }

    /// Lists the redacted values that change.
    pub fn redacted_changes(&self) -> Vec<RedactedChanges> {
        let planned = self.resources.iter().flat_map(RedactedChanges::from_resource);
        planned.chain(RedactedChanges::from_rest(&self.plan, &self.outputs)).collect()
    }

    /// Iterates over the changed values with a part that is left out, because it is not known to be harmless. Each has its path, and
    /// an output has `output.NAME`.
    pub fn omitted_changes(&self) -> impl Iterator<Item = Cow<'_, str>> {
        let attributes = self.resources.iter().flat_map(|resource| &resource.attributes);
        let attributes = attributes.chain(self.plan.invocations.iter().flat_map(|action| &action.config));
        let paths = attributes.filter(|one| one.has_omission() && !one.stays()).map(|one| Cow::from(&one.path));
        let outputs = self.outputs.iter().filter(|one| one.has_omission() && !one.actions.is_no_op());
        paths.chain(outputs.map(|one| format!("output.{}", one.name).into()))
    }

    /// Whether equal bytes can stand for different changes: a changed value, or the key of an instance, is redacted.
    pub fn hides_changes(&self) -> bool {
        let resources = self.resources.iter().chain(&self.plan.drift);
        let addresses =
            resources.flat_map(|resource| [Some(&resource.address), resource.details.previous_address.as_ref()]);
        let mut addresses = addresses.flatten().chain(self.plan.invocations.iter().map(|action| &action.address));
        addresses.any(|address| DisplayedAddresses::is_redacted(address))
            || !self.redacted_changes().is_empty()
            || self.plan.drift.iter().flat_map(|drift| &drift.attributes).any(Attribute::has_omission)
            || self.omitted_changes().next().is_some()
    }

    /// Leaves out what `random_*` resources have generated, for a place that outlasts the review of the plan.
    pub fn drop_generated_values(&mut self) {
        for resource in self.resources.iter_mut().chain(&mut self.plan.drift) {
            resource.attributes.retain(|one| !is_generated(&resource.kind, one.name()));
            if let Some(id) = &mut resource.details.import
                && is_generated(&resource.kind, "id")
            {
                *id = Shown::Sensitive;
            }
        }
    }

    /// The view for places without sign-in. A refresh-only plan has all drift, also text that the engine has never had a reason
    /// to mark, so only its public forms stay.
    #[must_use]
    pub fn for_public(mut self) -> Self {
        if !self.is_public() {
            omitted::keep_public_forms(&mut self.plan.drift, &mut self.outputs);
        }
        self
    }

    /// Whether [`Self::for_public`] would leave it as it is.
    pub const fn is_public(&self) -> bool {
        !self.plan.options.refresh_only
    }

    fn to_bytes(
        &self,
        plan: &PlanWide<'a, Value<'a>>,
        outputs: &[OutputChange<'a, Value<'a>>],
        resource: fn(&mut Vec<u8>, &ResourceChange<'a, Value<'a>>),
    ) -> Vec<u8> {
        if self.format == 1 {
            return self.write_format_1();
        }
        let mut out = Vec::new();
        write::open(&mut out, self.format, self.counts, plan);
        write::outputs(&mut out, outputs.iter().cloned());
        write::resources(&mut out, self.resources.iter(), resource);
        write::close(&mut out, plan);
        out
    }

    /// Serializes the projection for rules, which must not take an outline or an origin for a known value.
    pub fn without_outlines(&self) -> Vec<u8> {
        let mut plan = self.plan.clone();
        let drifted = plan.drift.iter_mut().flat_map(|one| &mut one.attributes);
        let invoked = plan.invocations.iter_mut().flat_map(|one| &mut one.config);
        drifted.chain(invoked).for_each(|attribute| attribute.outline = None);
        let outputs = Vec::from_iter(self.outputs.iter().map(|one| OutputChange { outline: None, ..one.clone() }));
        self.to_bytes(&plan, &outputs, write::resource_for_rules)
    }

    /// Serializes the projection in the specification's format 1. That is only a view: it is never stored or approved.
    ///
    /// # Errors
    /// The apply does something that format 1 leaves out.
    pub fn to_format_1(&self) -> Result<Vec<u8>, OmittedChange> {
        if self.exceeds_format_1() { Err(OmittedChange) } else { Ok(self.write_format_1()) }
    }

    fn write_format_1(&self) -> Vec<u8> {
        let nothing = PlanWide::<Value<'_>>::default();
        let mut out = Vec::new();
        write::open(&mut out, 1, self.counts, &nothing);
        write::outputs(
            &mut out,
            self.outputs.iter().map(|output| OutputChange { before: None, outline: None, ..output.clone() }),
        );
        let changed = self.resources.iter().filter(|resource| !resource.actions.is_no_op());
        write::resources(&mut out, changed, |out, resource| {
            write::resource(out, &resource.clone().into_format_1());
        });
        write::close(&mut out, &nothing);
        out
    }

    /// The number of objects that leave the state only because the refresh did not find them.
    pub fn vanished_count(&self) -> usize {
        let missing = self.plan.drift.iter().filter(|one| one.actions == Actions::Delete && !is_local_file(&one.kind));
        let mut addresses = BTreeSet::from_iter(missing.map(|one| one.address.as_ref()));
        if !addresses.is_empty() {
            for changed in self.resources.iter().filter(|one| !one.actions.is_no_op() && one.details.deposed.is_none())
            {
                addresses.remove(changed.address.as_ref());
            }
        }
        addresses.len()
    }

    /// Whether the apply does something that format 1 leaves out.
    fn exceeds_format_1(&self) -> bool {
        let is_relocated = |resource: &ResourceChange<'_, Value<'_>>| {
            resource.details.import.is_some() || resource.details.previous_address.is_some()
        };

        let writes_drift = (self.plan.options.refresh_only && !self.plan.drift.is_empty()) || self.vanished_count() > 0;
        self.resources.iter().any(is_relocated)
            || !self.plan.invocations.is_empty()
            || writes_drift
            || self.plan.options.is_partial()
            || self.plan.options.unlock.is_some()
    }
}

/// Reads a list into `items`.
fn read_list<'a, T>(
    reader: &mut Reader<'a>,
    items: &mut Vec<T>,
    read_item: impl Fn(&mut Reader<'a>) -> ReadResult<T>,
) -> ReadResult<()> {
    reader.array(|r, _| {
        items.push(read_item(r)?);
        Ok(())
    })
}

/// Reads a field that only format 2 has. A projection of format 1 with such a field is not canonical.
fn read_plan_wide<'a>(reader: &mut Reader<'a>, name: &str, plan: &mut PlanWide<'a, Value<'a>>) -> ReadResult<()> {
    match name {
        "deferred" => read_list(reader, &mut plan.deferred, read_deferred),
        "drift" => read_list(reader, &mut plan.drift, read_resource),
        "errored" => {
            plan.errored = reader.bool()?;
            Ok(())
        }
        "incomplete" => {
            plan.incomplete = reader.bool()?;
            Ok(())
        }
        "invocations" => read_list(reader, &mut plan.invocations, read_invocation),
        "options" => {
            plan.options = reader.typed("unknown plan options")?;
            Ok(())
        }
        "variables" => read_list(reader, &mut plan.variables, read_variable),
        _ => Err(reader.error("an unknown field")),
    }
}

fn read_counts(reader: &mut Reader<'_>) -> ReadResult<Counts> {
    let mut counts = Counts::default();
    reader.object(|r, key| {
        let slot = match key.as_ref() {
            "create" => &mut counts.create,
            "update" => &mut counts.update,
            "delete" => &mut counts.delete,
            "replace" => &mut counts.replace,
            _ => return Err(r.error("an unknown field")),
        };
        *slot = r.number()?.parse().map_err(|_| r.error("a count that is not a non-negative integer"))?;
        Ok(())
    })?;
    Ok(counts)
}

fn read_resource<'a>(reader: &mut Reader<'a>) -> ReadResult<ResourceChange<'a, Value<'a>>> {
    let mut address = None;
    let mut kind = None;
    let mut actions = None;
    let mut attributes = Vec::new();
    let mut details = Details::default();

    reader.object(|r, key| {
        match key.as_ref() {
            "actions" => actions = Some(Actions::read(r)?),
            "address" => address = Some(r.string()?),
            "type" => kind = Some(r.string()?),
            "attributes" => attributes = read_attributes(r)?,
            "deposed" => details.deposed = Some(r.string()?),
            "import" => details.import = Some(read_shown(r)?),
            "previous_address" => details.previous_address = Some(r.string()?),
            "reason" => details.reason = Some(r.string()?),
            "replaced_by" => read_list(r, &mut details.replaced_by, |r| Ok(r.string()?.into_owned()))?,
            _ => return Err(r.error("an unknown field")),
        }
        Ok(())
    })?;

    if let Some(position) = attributes.iter().position(|one| one.path == users::KEY) {
        let users = match attributes.remove(position).before {
            Some(Shown::Known(value)) => users::parse_entry(&value),
            _ => None,
        };
        details.users = Some(users.ok_or_else(|| reader.error("a list of dependent resources without addresses"))?);
    }

    match (address, kind, actions) {
        (Some(address), Some(kind), Some(actions)) => {
            Ok(ResourceChange { address, kind, actions, attributes, details })
        }
        _ => Err(reader.error("a field is missing")),
    }
}

fn read_deferred<'a>(reader: &mut Reader<'a>) -> ReadResult<DeferredChange<'a>> {
    let mut address = None;
    let mut actions = None;
    let mut reason = None;

    reader.object(|r, key| {
        match key.as_ref() {
            "actions" => actions = Some(Actions::read(r)?),
            "address" => address = Some(r.string()?),
            "reason" => reason = Some(r.string()?),
            _ => return Err(r.error("an unknown field")),
        }
        Ok(())
    })?;

    let address = address.ok_or_else(|| reader.error("a field is missing"))?;
    Ok(DeferredChange { actions, address, reason })
}

fn read_invocation<'a>(reader: &mut Reader<'a>) -> ReadResult<ActionInvocation<'a, Value<'a>>> {
    let mut address = None;
    let mut event = None;
    let mut resource = None;
    let mut config = Vec::new();

    reader.object(|r, key| {
        match key.as_ref() {
            "address" => address = Some(r.string()?),
            "config" => config = read_attributes(r)?,
            "event" => event = Some(r.string()?),
            "resource" => resource = Some(r.string()?),
            _ => return Err(r.error("an unknown field")),
        }
        Ok(())
    })?;

    let address = address.ok_or_else(|| reader.error("a field is missing"))?;
    Ok(ActionInvocation { address, config, event, resource })
}

fn read_variable<'a>(reader: &mut Reader<'a>) -> ReadResult<VariableValue<'a, Value<'a>>> {
    let mut name = None;
    let mut source = None;
    let mut value = None;

    reader.object(|r, key| {
        match key.as_ref() {
            "name" => name = Some(r.string()?),
            "source" => source = Some(r.typed("an unknown source of a variable")?),
            "value" => value = Some(read_shown(r)?),
            _ => return Err(r.error("an unknown field")),
        }
        Ok(())
    })?;

    match (name, source, value) {
        (Some(name), Some(source), Some(value)) => Ok(VariableValue { name, source, value }),
        _ => Err(reader.error("a field is missing")),
    }
}

fn read_attributes<'a>(reader: &mut Reader<'a>) -> ReadResult<Vec<Attribute<Value<'a>>>> {
    let mut attributes: Vec<Attribute<Value<'a>>> = Vec::with_capacity(16);
    reader.object(|r, path| {
        let entry = read_attribute(r, path)?;
        if let Some(proof) = origins::parse_key(&entry.path) {
            let referred = match &entry.after {
                Some(Shown::Known(value)) => origins::parse_entry(value),
                _ => None,
            };
            let referred = referred.ok_or_else(|| r.error("an origin without a reference"))?;
            let unknown = attributes.last_mut().filter(|last| last.after == Some(Shown::Unknown));
            unknown.ok_or_else(|| r.error("an origin for a value that is not unknown"))?.origin =
                Some(Box::new(Origin { referred, proof }));
            return Ok(());
        }
        if !entry.path.ends_with(SUFFIX) {
            attributes.push(entry);
            return Ok(());
        }
        // Another path is written back differently, and so is not canonical.
        let redacted = attributes
            .last_mut()
            .filter(|last| last.before.iter().chain(&last.after).all(|side| *side == Shown::Sensitive));
        redacted.ok_or_else(|| r.error("an outline for a value that is not redacted"))?.outline =
            Some(to_outline(entry.before, entry.after));
        Ok(())
    })?;

    attributes.shrink_to_fit();
    Ok(attributes)
}

fn read_attribute<'a>(reader: &mut Reader<'a>, path: Cow<'a, str>) -> ReadResult<Attribute<Value<'a>>> {
    let mut before = None;
    let mut after = None;
    reader.object(|r, key| {
        match key.as_ref() {
            "before" => before = Some(read_shown(r)?),
            "after" => after = Some(read_shown(r)?),
            _ => return Err(r.error("an unknown field")),
        }
        Ok(())
    })?;

    if before.is_none() && after.is_none() {
        return Err(reader.error("a field is missing"));
    }
    Ok(Attribute { path: path.into_owned(), before, after, outline: None, origin: None })
}

fn read_output_or_outline<'a>(
    reader: &mut Reader<'a>,
    outputs: &mut Vec<OutputChange<'a, Value<'a>>>,
) -> ReadResult<()> {
    let entry = read_output(reader)?;
    let is_owner = |last: &&mut OutputChange<'_, _>| {
        entry.name.strip_suffix(SUFFIX) == Some(&last.name) && last.after == Shown::Sensitive
    };
    match outputs.last_mut().filter(is_owner) {
        Some(owner) => owner.outline = Some(to_outline(entry.before, Some(entry.after))),
        None => outputs.push(entry),
    }
    Ok(())
}

/// Another form is written back differently, and so is not canonical.
fn to_outline<'a>(before: Option<Shown<Value<'a>>>, after: Option<Shown<Value<'a>>>) -> Box<Outline> {
    let [before, after] = [before, after].map(|side| match side {
        Some(Shown::Known(value)) => outline::owned(&value),
        _ => None,
    });
    Box::new(Outline { before, after })
}

fn read_output<'a>(reader: &mut Reader<'a>) -> ReadResult<OutputChange<'a, Value<'a>>> {
    let mut name = None;
    let mut actions = None;
    let mut before = None;
    let mut after = None;

    reader.object(|r, key| {
        match key.as_ref() {
            "actions" => actions = Some(Actions::read(r)?),
            "after" => after = Some(read_shown(r)?),
            "before" => before = Some(read_shown(r)?),
            "name" => name = Some(r.string()?),
            _ => return Err(r.error("an unknown field")),
        }
        Ok(())
    })?;

    match (name, actions, after) {
        (Some(name), Some(actions), Some(after)) => Ok(OutputChange { name, actions, before, after, outline: None }),
        _ => Err(reader.error("a field is missing")),
    }
}

fn read_shown<'a>(reader: &mut Reader<'a>) -> ReadResult<Shown<Value<'a>>> {
    let mut shown = None;
    reader.object(|r, key| {
        if shown.is_some() {
            return Err(r.error("a value that is more than one of known, unknown and sensitive"));
        }
        shown = Some(match key.as_ref() {
            "known" => Shown::Known(Value::read(r)?),
            "unknown" if r.bool()? => Shown::Unknown,
            "sensitive" if r.bool()? => Shown::Sensitive,
            _ => return Err(r.error("a value that is none of known, unknown and sensitive")),
        });
        Ok(())
    })?;
    shown.ok_or_else(|| reader.error("a value that is none of known, unknown and sensitive"))
}
