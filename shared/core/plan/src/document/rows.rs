//! The allow-listed fields of the plan document. A projection is made of these fields only (`R23`).

use std::borrow::Cow;

use crate::actions::Actions;
use crate::document::details::RowDetails;
use crate::document::facts::{GuardFacts, RowFacts};
use crate::json::{ReadResult, Reader};
use crate::mask::{Mask, RecentMasks};
use crate::value::{RawValue, Value};

const MAX_NAME_BYTES: usize = 2 * 1024 * 1024;
pub(super) const LONG_NAME: &str = "a name that is too long";

/// The planned changes, in document order.
#[derive(Clone, Default)]
pub struct PlannedChanges<'a> {
    /// `resource_changes[]`.
    pub rows: Vec<Row<'a>>,
    /// `output_changes`, sorted by name.
    pub outputs: Vec<OutputRow<'a>>,
}

/// One entry of `resource_changes` or `resource_drift`.
#[derive(Clone)]
pub struct Row<'a> {
    pub address: Cow<'a, str>,
    /// `type`.
    pub kind: Cow<'a, str>,
    pub actions: Actions,
    /// What else an apply does with the object. Most entries have no such fields.
    pub details: Option<Box<RowDetails<'a>>>,
    /// `None` if no mask marks anything.
    pub(super) masks: Option<Box<Masks<'a>>>,
    /// The JSON of `change`.
    pub(super) json: &'a str,
    /// The values are parsed each time they are needed, because the parsed values of a large plan would need more memory
    /// than the document.
    sides: RawSides<'a>,
}

/// The masks of a change.
#[derive(Clone, Default)]
pub(super) struct Masks<'a> {
    pub(super) before_sensitive: Mask<'a>,
    pub(super) after_sensitive: Mask<'a>,
    after_unknown: Mask<'a>,
}

static NO_MASKS: Masks<'static> =
    Masks { before_sensitive: Mask::Clear, after_sensitive: Mask::Clear, after_unknown: Mask::Clear };

/// The values before and after a change: valid JSON text, not yet parsed.
#[derive(Clone, Copy, Default)]
struct RawSides<'a> {
    before: Option<RawValue<'a>>,
    after: Option<RawValue<'a>>,
}

impl<'a> Row<'a> {
    /// Returns the address and the deposed key. An interrupted replacement leaves several objects at one address.
    pub fn object(&self) -> (&str, Option<&str>) {
        (&self.address, self.details.as_ref().and_then(|details| details.deposed.as_deref()))
    }

    /// Whether an interrupted replacement has left the object at the address of the one in use.
    pub fn is_deposed(&self) -> bool {
        self.object().1.is_some()
    }

    /// Whether the apply leaves the object and its entry in the state as they are.
    pub fn is_unchanged(&self) -> bool {
        self.actions.is_no_op() && !self.is_relocated()
    }

    /// Whether the apply moves the object to this address, or imports it.
    pub fn is_relocated(&self) -> bool {
        self.details.as_ref().is_some_and(|details| details.moved || details.import.is_some())
    }

    /// The JSON texts of both sides, for a search that needs no parsed values.
    pub fn sources(&self) -> impl Iterator<Item = &'a str> {
        self.sides().into_iter().flatten()
    }

    /// Returns the JSON texts before and after the change.
    pub fn sides(&self) -> [Option<&'a str>; 2] {
        [self.sides.before, self.sides.after].map(|side| side.map(RawValue::source))
    }

    /// The change with all its values.
    pub fn change(&self) -> RowChange<'_, 'a> {
        self.change_with(self.sides, RawValue::parse)
    }

    /// The change with the values of some attributes.
    pub fn excerpt(&self, is_wanted: impl Fn(&str) -> bool) -> RowChange<'_, 'a> {
        self.change_with(self.sides, |side| side.parse_fields(&is_wanted))
    }

    /// Whether the apply imports the object.
    pub fn is_imported(&self) -> bool {
        self.details.as_ref().is_some_and(|details| details.import.is_some())
    }

    /// The change with the values of those attributes that a sensitivity mask marks, and of `type`, which tells what kind
    /// of parameter it is.
    pub fn masked_change(&self) -> RowChange<'_, 'a> {
        let masks = self.masks();
        let marked = |key: &str| masks.before_sensitive.marks_field(key) || masks.after_sensitive.marks_field(key);
        self.change_with(self.sides, |side| side.parse_fields(|key| key == "type" || marked(key)))
    }

    /// The marked values of both sides, if one mask fits both exactly. Then no side hides more of the other.
    pub fn marked_values(&self) -> Option<Vec<Value<'a>>> {
        let Masks { before_sensitive, after_sensitive, .. } = self.masks();
        let [before, after] = [self.sides.before, self.sides.after].map(|side| side.map(RawValue::source));
        let mask = match (before, after) {
            (None, _) if before_sensitive.is_clear() => after_sensitive,
            (_, None) if after_sensitive.is_clear() => before_sensitive,
            _ if before_sensitive == after_sensitive => before_sensitive,
            _ => return None,
        };
        let mut found = Vec::new();
        let after = if after == before { None } else { after };
        for side in before.into_iter().chain(after) {
            mask.read_marked(&mut Reader::of_checked(side), 0, &mut found).ok()?;
        }
        Some(found)
    }

    /// The change without the attributes that stay.
    pub fn difference(&self) -> RowChange<'_, 'a> {
        match self.sides.before.zip(self.sides.after).and_then(|sides| RawValue::parse_differing(sides.into())) {
            Some([old, new]) => RowChange {
                before: Some(old),
                after: Some(new),
                ..self.change_with(RawSides::default(), RawValue::parse)
            },
            None => self.change(),
        }
    }

    /// The ARN that the object has before the change.
    pub(super) fn arn(&self) -> Option<String> {
        self.sides.before?.parse_fields(|key| key == "arn").ok()?.get("arn").text().map(str::to_owned)
    }

    fn change_with(
        &self,
        sides: RawSides<'a>,
        parse: impl Fn(RawValue<'a>) -> ReadResult<Value<'a>>,
    ) -> RowChange<'_, 'a> {
        // Parsing cannot fail, because the text was checked.
        let parsed = |side: Option<RawValue<'a>>| side.and_then(|side| parse(side).ok());
        let before = parsed(sides.before);
        let stays = sides.before.map(RawValue::source) == sides.after.map(RawValue::source);
        let after = if stays { before.clone() } else { parsed(sides.after) };
        let masks = self.masks();
        RowChange {
            actions: &self.actions,
            before,
            after,
            before_sensitive: &masks.before_sensitive,
            after_sensitive: &masks.after_sensitive,
            after_unknown: &masks.after_unknown,
        }
    }

    /// Replaces the object after the change with `json`, in which the attributes with these `names` are known.
    pub(super) fn set_after(&mut self, json: &'a str, names: &[&str]) {
        let Ok(after) = RawValue::read(&mut Reader::of(json), None) else { return };
        self.sides.after = after;
        let unknown = &mut self.masks.get_or_insert_default().after_unknown;
        let rest = Vec::from_iter(unknown.keys().iter().filter(|(name, _)| !names.contains(&name.as_ref())).cloned());
        *unknown = if rest.is_empty() { Mask::Clear } else { Mask::Keys(rest.into()) };
    }

    /// The parts that are unknown until the apply.
    pub fn unknown(&self) -> &Mask<'a> {
        &self.masks().after_unknown
    }

    fn masks(&self) -> &Masks<'a> {
        self.masks.as_deref().unwrap_or(&NO_MASKS)
    }

    /// Whether the object before the change has exactly this JSON and these marks.
    pub fn has_before(&self, json: &str, sensitive: &Mask<'_>) -> bool {
        self.sides.before.map(RawValue::source) == Some(json) && self.masks().before_sensitive == *sensitive
    }

    /// Whether a sensitivity mask marks anything in this entry.
    pub fn is_masked(&self) -> bool {
        let masks = self.masks();
        !(masks.before_sensitive.is_clear() && masks.after_sensitive.is_clear())
    }
}

/// The change of a row. A value that is null or missing is `None`.
pub struct RowChange<'r, 'a> {
    pub actions: &'r Actions,
    pub before: Option<Value<'a>>,
    pub after: Option<Value<'a>>,
    pub before_sensitive: &'r Mask<'a>,
    pub after_sensitive: &'r Mask<'a>,
    pub after_unknown: &'r Mask<'a>,
}

/// One entry of `output_changes`.
#[derive(Clone)]
pub struct OutputRow<'a> {
    pub name: Cow<'a, str>,
    pub actions: Actions,
    pub before: Option<Value<'a>>,
    pub before_sensitive: Mask<'a>,
    pub after: Option<Value<'a>>,
    pub after_sensitive: Mask<'a>,
    pub after_unknown: Mask<'a>,
    pub(super) json: &'a str,
}

impl OutputRow<'_> {
    /// Whether a sensitivity mask marks any part of the output.
    pub const fn is_masked(&self) -> bool {
        !(self.before_sensitive.is_clear() && self.after_sensitive.is_clear())
    }
}

impl<'a> PlannedChanges<'a> {
    /// Reads `resource_changes`. The facts about each row are appended to `facts`.
    pub(crate) fn read_rows(&mut self, reader: &mut Reader<'a>, facts: &mut GuardFacts<'a>) -> ReadResult<()> {
        let mut recent = RecentMasks::default();
        reader.array(|r, _| {
            let (row, row_facts) = read_row(r, &mut recent)?;
            self.rows.push(row);
            facts.rows.push(row_facts);
            Ok(())
        })
    }

    /// Reads `output_changes`.
    pub(crate) fn read_outputs(&mut self, reader: &mut Reader<'a>) -> ReadResult<()> {
        reader.object(|r, name| {
            // An error has `*` in place of the name, because the proposer chooses the name. The offset identifies it.
            let (output, json) = r.with_source(|r| read_output(r, name)).map_err(|error| error.within("*"))?;
            self.outputs.push(OutputRow { json, ..output });
            Ok(())
        })?;
        self.outputs.sort_unstable_by(|one, other| one.name.cmp(&other.name));
        Ok(())
    }
}

/// Reads an entry of `resource_changes` or `resource_drift`.
pub(super) fn read_row<'a>(
    reader: &mut Reader<'a>,
    recent: &mut RecentMasks<'a>,
) -> ReadResult<(Row<'a>, RowFacts<'a>)> {
    let mut address = None;
    let mut kind = None;
    let mut change = None;
    let mut facts = RowFacts::default();
    let mut details = RowDetails::default();
    reader.object(|r, key| match key.as_ref() {
        "address" => read_text(r, "address", &mut address),
        "type" => read_text(r, "type", &mut kind),
        "change" => {
            change =
                Some(r.with_source(|r| read_change(r, &mut details, recent)).map_err(|error| error.within("change"))?);
            Ok(())
        }
        "provider_name" => facts.read_provider(r),
        other => details.read_field(other, r),
    })?;
    let missing = |problem| reader.error(problem);
    let (ReadChange { actions, masks, sides }, json) =
        change.ok_or_else(|| missing("an entry without `change`, ending"))?;
    if [sides.before, sides.after].into_iter().flatten().any(has_long_name) {
        return Err(reader.error(LONG_NAME));
    }
    facts.not_understood |= details.not_understood;
    let row = Row {
        address: address.ok_or_else(|| missing("an entry without `address`, ending"))?,
        kind: kind.ok_or_else(|| missing("an entry without `type`, ending"))?,
        actions,
        details: (!details.is_empty()).then(|| Box::new(details)),
        masks,
        json,
        sides,
    };
    Ok((row, facts))
}

fn has_long_name(side: RawValue<'_>) -> bool {
    let names = || side.parse_fields(|key| matches!(key, "arn" | "id" | "name"));
    side.source().len() > MAX_NAME_BYTES
        && names().is_ok_and(|names| names.texts().any(|name| name.len() > MAX_NAME_BYTES))
}

struct ReadChange<'a> {
    actions: Actions,
    masks: Option<Box<Masks<'a>>>,
    sides: RawSides<'a>,
}

fn read_change<'a>(
    reader: &mut Reader<'a>,
    details: &mut RowDetails<'a>,
    recent: &mut RecentMasks<'a>,
) -> ReadResult<ReadChange<'a>> {
    let mut actions = None;
    let mut masks = Masks::default();
    let mut sides = RawSides::default();
    reader.object(|r, key| match key.as_ref() {
        "actions" => read_actions(r, &mut actions),
        "before" => read_raw_value(r, "before", None, &mut sides.before),
        "after" => read_raw_value(r, "after", sides.before, &mut sides.after),
        "before_sensitive" => read_mask(r, recent, "before_sensitive", &mut masks.before_sensitive),
        "after_sensitive" => read_mask(r, recent, "after_sensitive", &mut masks.after_sensitive),
        "after_unknown" => read_mask(r, recent, "after_unknown", &mut masks.after_unknown),
        other => details.read_change_field(other, r),
    })?;
    let actions = actions.ok_or_else(|| reader.error("a change without `actions`, ending"))?;
    let clear = [&masks.before_sensitive, &masks.after_sensitive, &masks.after_unknown].iter().all(|m| m.is_clear());
    Ok(ReadChange { actions, masks: (!clear).then(|| Box::new(masks)), sides })
}

fn read_output<'a>(reader: &mut Reader<'a>, name: Cow<'a, str>) -> ReadResult<OutputRow<'a>> {
    let mut actions = None;
    let [mut before, mut after] = [None, None];
    let recent = &mut RecentMasks::default();
    let [mut before_sensitive, mut after_sensitive, mut after_unknown] = [Mask::Clear, Mask::Clear, Mask::Clear];
    reader.object(|r, key| match key.as_ref() {
        "actions" => read_actions(r, &mut actions),
        "before" => read_value(r, "before", &mut before),
        "before_sensitive" => read_mask(r, recent, "before_sensitive", &mut before_sensitive),
        "after" => read_value(r, "after", &mut after),
        "after_sensitive" => read_mask(r, recent, "after_sensitive", &mut after_sensitive),
        "after_unknown" => read_mask(r, recent, "after_unknown", &mut after_unknown),
        _ => r.skip(),
    })?;
    let actions = actions.ok_or_else(|| reader.error("a change without `actions`, ending"))?;
    Ok(OutputRow { name, actions, before, before_sensitive, after, after_sensitive, after_unknown, json: "" })
}

fn read_text<'a>(reader: &mut Reader<'a>, name: &'static str, slot: &mut Option<Cow<'a, str>>) -> ReadResult<()> {
    *slot = Some(reader.string().map_err(|error| error.within(name))?);
    Ok(())
}

fn read_value<'a>(reader: &mut Reader<'a>, name: &'static str, slot: &mut Option<Value<'a>>) -> ReadResult<()> {
    let value = Value::read(reader).map_err(|error| error.within(name))?;
    *slot = (value != Value::Null).then_some(value);
    Ok(())
}

fn read_raw_value<'a>(
    reader: &mut Reader<'a>,
    name: &'static str,
    former: Option<RawValue<'a>>,
    slot: &mut Option<RawValue<'a>>,
) -> ReadResult<()> {
    *slot = RawValue::read(reader, former).map_err(|error| error.within(name))?;
    Ok(())
}

fn read_mask<'a>(
    reader: &mut Reader<'a>,
    recent: &mut RecentMasks<'a>,
    name: &'static str,
    slot: &mut Mask<'a>,
) -> ReadResult<()> {
    *slot = recent.read(reader).map_err(|error| error.within(name))?;
    Ok(())
}

fn read_actions(reader: &mut Reader<'_>, slot: &mut Option<Actions>) -> ReadResult<()> {
    *slot = Some(Actions::read(reader).map_err(|error| error.within("actions"))?);
    Ok(())
}
