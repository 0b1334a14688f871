//! Adds sensitivity marks to a plan, and writes the plan JSON that has them.

use std::collections::{BTreeMap, BTreeSet};

use crate::canonical::{write_list, write_string};
use crate::document::{MarkedSides, PlanDocument};
use crate::json::Reader;
use crate::mask::Mask;
use crate::value::Value;

impl<'a> PlanDocument<'a> {
    /// Marks further values as sensitive. For an address, `marker` returns a function from the arguments of its block to their marks.
    pub fn add_marks<F: Fn(&Value<'a>) -> Mask<'a>>(&mut self, sides: MarkedSides, marker: impl Fn(&str) -> Option<F>) {
        let added = &mut self.added_marks;
        let is_both = sides == MarkedSides::Both;
        let argument = |name: &'static str, value: &Value<'a>| Value::Object([(name.into(), value.clone())].into());

        for row in self.planned.rows.iter_mut().chain(&mut self.additions.drift) {
            let previous =
                if is_both { None } else { row.details.as_ref().and_then(|details| details.previous.as_deref()) };
            let Some(mark) = marker(previous.unwrap_or(&row.address)) else { continue };
            let change = row.change();
            let before = change.before.as_ref().map(&mark).unwrap_or_default();
            let after = match &change.after {
                Some(after) if is_both => mark(after),
                _ => Mask::default(),
            };

            let masks = row.masks.get_or_insert_default();
            added.merge(row.json, "before_sensitive", &mut masks.before_sensitive, &before);
            added.merge(row.json, "after_sensitive", &mut masks.after_sensitive, &after);
        }

        for object in &mut self.sources.stored {
            let Some(mark) = marker(&object.address) else { continue };
            let marks = object.change(|_| true).before.as_ref().map(mark).unwrap_or_default();
            added.merge(object.json, "sensitive_values", &mut object.sensitive, &marks);
        }

        for action in &mut self.additions.invocations {
            let Some((mark, config)) = action.address.as_deref().and_then(&marker).zip(action.config.as_ref()) else {
                continue;
            };
            let marks = mark(&argument("config", config));
            let marks = if marks == Mask::Whole { &marks } else { marks.field("config") };
            added.merge(action.json, "config_sensitive", &mut action.sensitive, marks);
        }

        for output in &mut self.planned.outputs {
            let Some(mark) = marker(&format!("output.{}", output.name)) else { continue };
            let after = if is_both { output.after.as_ref() } else { None };
            let mut values = output.before.iter().chain(after);
            if values.any(|value| !mark(&argument("value", value)).is_clear()) {
                added.merge(output.json, "before_sensitive", &mut output.before_sensitive, &Mask::Whole);
                added.merge(output.json, "after_sensitive", &mut output.after_sensitive, &Mask::Whole);
            }
        }
    }

    /// Declares secrets for which plan JSON has no mask, such as instance keys.
    pub fn add_secret_texts(&mut self, texts: impl IntoIterator<Item = String>) {
        self.added_marks.texts.extend(texts);
    }

    /// Returns the declared secrets. [`Self::to_marked_json`] leaves them out: they belong in [`super::PlanOrigin::copies`].
    pub const fn secret_texts(&self) -> &BTreeSet<String> {
        &self.added_marks.texts
    }

    /// Declares the sensitive outputs of other plans, with their names. Terragrunt passes them on as variables, without their marks.
    pub fn set_foreign_outputs(&mut self, outputs: Vec<(&'a str, Value<'a>)>) {
        self.added_marks.foreign_outputs = outputs;
    }

    /// Returns the declared outputs of other plans.
    pub fn foreign_outputs(&self) -> &[(&'a str, Value<'a>)] {
        &self.added_marks.foreign_outputs
    }

    /// Returns the plan JSON with the added marks, in the form that the engine gives to its own.
    pub fn to_marked_json(&self) -> Vec<u8> {
        let mut out = Vec::with_capacity(self.json.len());
        let mut copied = 0;

        for ((address, owner), masks) in &self.added_marks.masks {
            let start = address - self.json.as_ptr().addr();
            out.extend(self.json.get(copied..start).unwrap_or_default());
            write_with_masks(&mut out, owner, masks);
            copied = start + owner.len();
        }
        out.extend(self.json.get(copied..).unwrap_or_default());
        out
    }
}

fn write_with_masks(out: &mut Vec<u8>, object: &str, masks: &BTreeMap<&str, Mask<'_>>) {
    let mut fields = BTreeMap::new();
    // The object was read before, so this cannot fail.
    drop(
        Reader::of_checked(object)
            .object(|reader, key| reader.source_of(Reader::skip).map(|json| fields.extend([(key, json.to_owned())]))),
    );
    fields.extend(masks.iter().map(|(key, mask)| ((*key).into(), mask.to_value().to_json())));

    out.push(b'{');
    write_list(out, fields, |out, (key, json)| {
        write_string(out, &key);
        out.push(b':');
        out.extend(json.as_bytes());
    });
    out.push(b'}');
}
