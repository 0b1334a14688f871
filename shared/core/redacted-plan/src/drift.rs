//! Leaves the free text out of drift. The engine prints only what the apply changes, so a deploy pipeline can put any secret elsewhere.
//!
//! To rules, an omitted text is sensitive. Its outline has a numbered placeholder, so that people and checks can still compare the sides.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::json::key_order;
use plangate_plan::path::{self, PathStep};
use plangate_plan::value::Value;
use plangate_secrets::change::is_leaf;
use plangate_secrets::change::outline::{Outline, owned};
use plangate_secrets::free_text::{TextOmitter, has_omission};

use crate::changes::{Attribute, OutputChange, ResourceChange, Shown};

/// A value, and the same with placeholders.
type Side<'m, 'o, 'd> = Option<(&'m Value<'d>, &'o Value<'d>)>;

pub(super) fn omit_free_text<'m, 'd>(
    attributes: Vec<Attribute<&'m Value<'d>>>,
    omitter: &mut TextOmitter,
) -> Vec<Attribute<&'m Value<'d>>> {
    let mut out = Vec::new();
    for mut attribute in attributes {
        let values = [attribute.before, attribute.after].map(|side| match side {
            Some(Shown::Known(value)) => Some((value, omitter.omit(value))),
            _ => None,
        });
        if values.iter().flatten().any(|(value, shown)| *value != shown) {
            let sides = values.each_ref().map(|side| side.as_ref().map(|(value, shown)| (*value, shown)));
            split(sides, &mut attribute.path, &mut out);
            continue;
        }

        if let Some(Outline { before, after }) = attribute.outline.as_deref_mut() {
            [before, after].into_iter().flatten().for_each(|side| *side = omitter.omit(side));
        }
        out.push(attribute);
    }
    out.sort_unstable_by(|one, other| key_order(&one.path, &other.path));
    out
}

/// Puts placeholders in place of the free text of a plan that has shown all its drift.
pub(super) fn keep_public_forms<'a>(
    drift: &mut [ResourceChange<'a, Value<'a>>],
    outputs: &mut [OutputChange<'a, Value<'a>>],
) {
    let mut omitter = TextOmitter::default();
    let mut values = Vec::new();
    for attribute in drift.iter_mut().flat_map(|resource| &mut resource.attributes) {
        if let Some(Outline { before, after }) = attribute.outline.as_deref_mut() {
            [before, after].into_iter().flatten().for_each(|side| *side = omitter.omit(side));
        }
        values.extend(attribute.before.iter_mut().chain(&mut attribute.after));
    }
    for output in outputs {
        values.extend(output.before.iter_mut().chain([&mut output.after]));
    }
    for shown in values {
        if let Shown::Known(value) = shown {
            *value = omitter.omit(value);
        }
    }
}

/// Descends to the omitted texts, so that all that stands beside them stays known.
fn split<'m, 'd>(sides: [Side<'m, '_, 'd>; 2], path: &mut String, out: &mut Vec<Attribute<&'m Value<'d>>>) {
    let is_whole = |sides: &[Side<'_, '_, '_>]| sides.iter().flatten().all(|(value, shown)| value == shown);
    let descends = !is_whole(&sides);

    let here = sides.map(|side| side.filter(|(value, _)| !descends || is_leaf(value)));
    if here.iter().any(Option::is_some) {
        let outline = (!is_whole(&here)).then(|| {
            let in_outline = |shown| owned(shown).unwrap_or_else(|| Value::String(shown.to_json().into()));
            let [before, after] = here.map(|side| side.map(|(_, shown)| in_outline(shown)));
            Box::new(Outline { before, after })
        });
        let show = |(value, _)| if outline.is_some() { Shown::Sensitive } else { Shown::Known(value) };
        let [before, after] = here.map(|side| side.map(show));
        out.push(Attribute { path: path.clone(), before, after, outline, origin: None });
    }

    if descends {
        let values = sides.iter().flatten().map(|(value, _)| *value);
        let keys = BTreeSet::from_iter(values.clone().flat_map(Value::fields).map(|(key, _)| key.as_ref()));
        let length = values.map(|value| value.elements().len()).max().unwrap_or_default();
        for step in keys.into_iter().map(PathStep::Key).chain((0..length).map(PathStep::Position)) {
            let children = sides.map(|side| side.and_then(|(value, shown)| value.child(step).zip(shown.child(step))));
            path::descend(path, step, |path| split(children, path, out));
        }
    }
}

impl<V> Attribute<V> {
    /// Returns the outline if it has placeholders for the free text of drift.
    pub(crate) fn omission(&self) -> Option<&Outline> {
        let outline = self.outline.as_deref()?;
        outline.before.iter().chain(&outline.after).flat_map(Value::texts).any(has_omission).then_some(outline)
    }
}

impl<'a> ResourceChange<'_, Value<'a>> {
    /// Returns this drift with the placeholders of omitted texts as its values, and with their attributes in one piece again.
    pub fn with_placeholders(&self) -> Cow<'_, Self> {
        if self.attributes.iter().all(|one| one.omission().is_none()) {
            return Cow::Borrowed(self);
        }

        let mut by_name = BTreeMap::<&str, Vec<_>>::new();
        for attribute in &self.attributes {
            let mut part = attribute.clone();
            if let Some(Outline { before, after }) = attribute.omission().cloned() {
                (part.before, part.after, part.outline) = (before.map(Shown::Known), after.map(Shown::Known), None);
            }
            by_name.entry(attribute.name()).or_default().push(part);
        }
        let attributes =
            by_name.into_iter().flat_map(|(name, parts)| join(name, &parts).map_or(parts, |one| vec![one]));
        Cow::Owned(Self { attributes: attributes.collect(), ..self.clone() })
    }
}

/// Returns `None` if a part is a secret, or is missing.
fn join<'a>(name: &str, parts: &[Attribute<Value<'a>>]) -> Option<Attribute<Value<'a>>> {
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
    let whole = Attribute { path: name.to_owned(), before: before?, after: after?, outline: None, origin: None };
    (!name.is_empty()).then_some(whole)
}
