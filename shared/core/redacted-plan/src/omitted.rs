//! Leaves out the texts that nothing marks, and that are not known to be harmless. `plangate-secrets` decides which those are.
//!
//! To rules, an omitted text is sensitive. Its outline has a numbered placeholder, so that people can still compare the sides.

use std::borrow::Cow;
use std::collections::BTreeSet;

use plangate_plan::json::key_order;
use plangate_plan::path::{self, PathStep};
use plangate_plan::value::Value;
use plangate_secrets::change::is_leaf;
use plangate_secrets::change::outline::{Outline, owned};
use plangate_secrets::free_text::{TextOmitter, has_omission};
use plangate_secrets::{Omitter, decode_user_data};

use crate::changes::{Attribute, OutputChange, ResourceChange, Shown};

/// A value, and the same with placeholders.
type Side<'v, 'd> = Option<(&'v Value<'d>, &'v Value<'d>)>;

/// Returns the attributes without the omitted texts, if they have any.
pub(super) fn omit_in_attributes<'d>(
    attributes: &[Attribute<&Value<'d>>],
    omitter: &mut Omitter<'_>,
) -> Option<Vec<Attribute<Value<'d>>>> {
    for attribute in attributes {
        if let (Some(Shown::Known(before)), Some(Shown::Known(after))) = (attribute.before, attribute.after)
            && before != after
        {
            omitter.note_change(attribute.name(), after);
        }
    }

    let mut changed =
        attributes.iter().enumerate().filter_map(|(at, one)| Some((at, omit_in(one, omitter)?))).peekable();
    changed.peek()?;

    let mut out = Vec::new();
    for (position, attribute) in attributes.iter().enumerate() {
        match changed.next_if(|(at, _)| *at == position) {
            Some((_, parts)) => out.extend(parts),
            None => out.push(attribute.cloned()),
        }
    }
    out.sort_unstable_by(|one, other| key_order(&one.path, &other.path));
    Some(out)
}

fn omit_in<'d>(attribute: &Attribute<&Value<'d>>, omitter: &mut Omitter<'_>) -> Option<Vec<Attribute<Value<'d>>>> {
    let values = [attribute.before, attribute.after].map(|side| match side {
        Some(Shown::Known(value)) => Some(value),
        _ => None,
    });
    let [before, mut after] = [values[0].and_then(|value| omitter.omit(&attribute.path, value)), None];
    if let Some(value) = values[1] {
        after = if values[0] == values[1] { before.clone() } else { omitter.omit(&attribute.path, value) };
    }
    let outline = attribute.outline.as_deref().and_then(|outline| omit_in_outline(outline, &attribute.path, omitter));
    let path = omitter.omit_in_path(&attribute.path);
    if before.is_none() && after.is_none() && outline.is_none() && path.is_none() {
        return None;
    }

    let mut whole = Attribute { path: path.unwrap_or_else(|| attribute.path.clone()), ..attribute.cloned() };
    if attribute.after == Some(Shown::Unknown) {
        // No outline can say that a value is unknown, and no rule accepts a change by its old value alone.
        whole.before = before.map(Shown::Known).or(whole.before);
    } else if before.is_some() || after.is_some() {
        let sides = [(values[0], &before), (values[1], &after)];
        let mut parts = Vec::new();
        let sides = sides.map(|(value, shown)| value.map(|value| (value, shown.as_ref().unwrap_or(value))));
        split(sides, &mut whole.path, omitter, &mut parts);
        return Some(parts);
    }
    whole.outline = outline.map(Box::new).or(whole.outline);
    Some(vec![whole])
}

fn omit_in_outline(outline: &Outline, path: &str, omitter: &mut Omitter<'_>) -> Option<Outline> {
    let [before, after] = [&outline.before, &outline.after].map(|side| omitter.omit(path, side.as_ref()?));
    if before.is_none() && after.is_none() {
        return None;
    }
    let shown =
        Outline { before: before.or_else(|| outline.before.clone()), after: after.or_else(|| outline.after.clone()) };
    Some(if shown.before == shown.after {
        with_whole_sides(outline.before.as_ref(), outline.after.as_ref(), shown, omitter)
    } else {
        shown
    })
}

/// Descends to the omitted texts, so that all that stands beside them stays known.
fn split<'d>(
    sides: [Side<'_, 'd>; 2],
    path: &mut String,
    omitter: &mut Omitter<'_>,
    out: &mut Vec<Attribute<Value<'d>>>,
) {
    let is_whole = |sides: &[Side<'_, '_>]| sides.iter().flatten().all(|(value, shown)| value == shown);
    let descends = !is_whole(&sides);

    let here = sides.map(|side| side.filter(|(_, shown)| !descends || is_leaf(shown)));
    if here.iter().any(Option::is_some) {
        let outline = (!is_whole(&here)).then(|| Box::new(to_outline(here, path, omitter)));
        let show = |(value, _): (&Value<'d>, _)| {
            if outline.is_some() { Shown::Sensitive } else { Shown::Known(value.clone()) }
        };
        let [before, after] = here.map(|side| side.map(show));
        out.push(Attribute { path: path.clone(), before, after, outline, origin: None });
    }

    if descends {
        let values = sides.iter().flatten().map(|(_, shown)| *shown);
        let keys = BTreeSet::from_iter(values.clone().flat_map(Value::fields).map(|(key, _)| key.as_ref()));
        let length = values.map(|value| value.elements().len()).max().unwrap_or_default();
        for step in keys.into_iter().map(PathStep::Key).chain((0..length).map(PathStep::Position)) {
            let children = sides.map(|side| side.and_then(|(value, shown)| value.child(step).zip(shown.child(step))));
            path::descend(path, step, |path| split(children, path, omitter, out));
        }
    }
}

fn to_outline(sides: [Side<'_, '_>; 2], path: &str, omitter: &mut Omitter<'_>) -> Outline {
    // Placeholders go into the script of user data, so its other side is decoded too.
    let in_outline = |(value, shown): (&Value<'_>, &Value<'_>)| {
        if let Some(text) = value.text()
            && value == shown
            && let Some(script) = decode_user_data(path, text)
        {
            return Value::String(script.into());
        }
        owned(shown).unwrap_or_else(|| Value::String(shown.to_json().into()))
    };
    let [before, after] = sides.map(|side| side.map(in_outline));
    let outline = Outline { before, after };
    if outline.before != outline.after {
        return outline;
    }
    let [before, after] = sides.map(|side| side.map(|(value, _)| value));
    with_whole_sides(before, after, outline, omitter)
}

/// Equal sides read as no change. So values that differ only in their layout or encoding are left out as a whole.
fn with_whole_sides(
    before: Option<&Value<'_>>,
    after: Option<&Value<'_>>,
    equal: Outline,
    omitter: &mut Omitter<'_>,
) -> Outline {
    if before.map(Value::to_json) == after.map(Value::to_json) {
        return equal;
    }
    let mut whole = |value: &Value<'_>| Value::String(omitter.placeholder(&value.to_json()).into());
    Outline { before: before.map(&mut whole), after: after.map(&mut whole) }
}

/// Returns the output without its omitted texts, if it has any.
pub(super) fn omit_in_output<'a, 'd>(
    output: &OutputChange<'a, &Value<'d>>,
    omitter: &mut Omitter<'_>,
) -> Option<OutputChange<'a, Value<'d>>> {
    let values = [output.before, Some(output.after)].map(|side| match side {
        Some(Shown::Known(value)) => Some((value, omitter.omit("", value))),
        _ => None,
    });
    values.iter().flatten().find_map(|(_, shown)| shown.as_ref())?;

    let sides =
        values.each_ref().map(|side| side.as_ref().map(|(value, shown)| (*value, shown.as_ref().unwrap_or(value))));
    let [before, _] = sides;
    Some(if output.after == Shown::Unknown {
        OutputChange { before: before.map(|(_, shown)| Shown::Known(shown.clone())), ..output.cloned() }
    } else {
        let outline = Some(Box::new(to_outline(sides, "", omitter)));
        OutputChange {
            before: output.before.map(|_| Shown::Sensitive),
            after: Shown::Sensitive,
            outline,
            ..output.cloned()
        }
    })
}

/// Puts placeholders in place of the free text of a plan that has shown all its drift.
pub(super) fn keep_public_forms<'a>(
    drift: &mut [ResourceChange<'a, Value<'a>>],
    outputs: &mut [OutputChange<'a, Value<'a>>],
) {
    let mut outlines = Vec::new();
    let mut sides = Vec::new();
    for attribute in drift.iter_mut().flat_map(|resource| &mut resource.attributes) {
        outlines.extend(attribute.outline.as_deref_mut());
        sides.extend(attribute.before.iter_mut().chain(&mut attribute.after));
    }
    for output in outputs {
        outlines.extend(output.outline.as_deref_mut());
        sides.extend(output.before.iter_mut().chain([&mut output.after]));
    }

    // An earlier placeholder gets a new number too, because the old one belongs to its resource.
    let mut omitter = TextOmitter::default();
    for Outline { before, after } in outlines {
        [before, after].into_iter().flatten().for_each(|side| *side = omitter.omit(side));
    }
    for shown in sides {
        if let Shown::Known(value) = shown {
            *value = omitter.omit(value);
        }
    }
}

/// Returns the outline if it has placeholders for omitted texts, and for no secret.
fn omission(outline: Option<&Outline>) -> Option<&Outline> {
    outline.filter(|outline| outline.texts().any(has_omission) && !outline.has_masks())
}

impl<V> Attribute<V> {
    /// Whether a part of it is left out, because it is not known to be harmless.
    pub fn has_omission(&self) -> bool {
        self.outline.as_deref().is_some_and(|outline| outline.texts().any(has_omission))
    }
}

impl<V> OutputChange<'_, V> {
    /// Whether a part of it is left out, because it is not known to be harmless.
    pub const fn has_omission(&self) -> bool {
        self.outline.is_some()
    }
}

impl<'a> OutputChange<'_, Value<'a>> {
    /// Makes the placeholders of omitted texts its values.
    pub(super) fn fill_placeholders(&mut self) {
        if let Some(outline) = self.outline.take() {
            self.before = outline.before.map(Shown::Known);
            self.after = outline.after.map_or(Shown::Sensitive, Shown::Known);
        }
    }
}

impl<'a> ResourceChange<'_, Value<'a>> {
    /// Returns it with the placeholders of omitted texts as its values, and with their attributes in one piece again.
    pub fn with_placeholders(&self) -> Cow<'_, Self> {
        let is_omitted = |attribute: &Attribute<Value<'a>>| omission(attribute.outline.as_deref()).is_some();
        if !self.attributes.iter().any(is_omitted) {
            return Cow::Borrowed(self);
        }

        let mut attributes = Vec::new();
        for parts in self.attributes.chunk_by(|one, next| one.name() == next.name()) {
            let filled = Vec::from_iter(parts.iter().map(|part| match omission(part.outline.as_deref()).cloned() {
                Some(Outline { before, after }) => Attribute {
                    before: before.map(Shown::Known),
                    after: after.map(Shown::Known),
                    outline: None,
                    ..part.clone()
                },
                None => part.clone(),
            }));
            match parts.iter().any(is_omitted).then(|| join(&filled)).flatten() {
                Some(whole) => attributes.push(whole),
                None => attributes.extend(filled),
            }
        }
        Cow::Owned(Self {
            attributes,
            address: self.address.clone(),
            kind: self.kind.clone(),
            actions: self.actions.clone(),
            details: self.details.clone(),
        })
    }
}

/// Returns `None` if a part is a secret, or is missing.
fn join<'a>(parts: &[Attribute<Value<'a>>]) -> Option<Attribute<Value<'a>>> {
    let name = parts.first()?.name();
    let [before, after] = [false, true].map(|is_after| {
        let values = parts.iter().filter_map(|one| {
            Some(match if is_after { one.after.as_ref()? } else { one.before.as_ref()? } {
                Shown::Known(value) => Some((one.path.as_str(), value.clone())),
                Shown::Sensitive | Shown::Unknown => None,
            })
        });
        let resource = path::join(values.collect::<Option<Vec<_>>>()?.into_iter())?;
        Some(resource.field(name).cloned().map(Shown::Known))
    });
    let origin = parts.iter().find_map(|part| part.origin.clone());
    let whole = Attribute { path: name.to_owned(), before: before?, after: after?, outline: None, origin };
    (!name.is_empty()).then_some(whole)
}
