//! Puts a value together again that the projection has split, because a part of it is unknown or sensitive.
//!
//! The projection compares such parts by position. If an element leaves a set, all later ones would seem to change.

use std::collections::BTreeMap;

use crate::plan::json::MAX_DEPTH;
use crate::plan::path::{self, OwnedPathStep};
use crate::plan::value::Value;
use crate::projection::{Attribute, Shown};

/// How a value is shown that the engine does not know yet.
pub(crate) const UNKNOWN: &str = "(known after apply)";
/// How a secret is shown.
pub(super) const SENSITIVE: &str = "(sensitive value)";

/// Whether a value stands for a part that is not shown. It is a number, because those are written without quotes, and no
/// number of a plan has such digits.
pub(super) fn is_hidden(value: &Value<'_>) -> bool {
    matches!(value, Value::Number(UNKNOWN | SENSITIVE))
}

/// Whether a part of a value is not shown, so that it can differ from a value that looks the same.
pub(super) fn has_hidden(value: &Value<'_>) -> bool {
    is_hidden(value) || value.elements().iter().any(has_hidden) || value.fields().iter().any(|(_, one)| has_hidden(one))
}

/// An object with these attributes, before and after the change. `None` if their paths do not fit together.
pub(crate) fn joined<'d>(attributes: &[Attribute<Value<'d>>]) -> Option<(Value<'d>, Value<'d>)> {
    let steps = |one: &Attribute<_>| path::parse(&one.path).filter(|steps| steps.len() <= MAX_DEPTH);
    let paths: Vec<Vec<OwnedPathStep>> = attributes.iter().map(steps).collect::<Option<_>>()?;
    let (mut before, mut after) = (Vec::new(), Vec::new());
    for (steps, attribute) in paths.iter().zip(attributes) {
        before.extend(attribute.before.as_ref().map(|part| (steps.as_slice(), part)));
        after.extend(attribute.after.as_ref().map(|part| (steps.as_slice(), part)));
    }
    Some((join(&before)?, join(&after)?))
}

fn join<'d>(parts: &[(&[OwnedPathStep], &Shown<Value<'d>>)]) -> Option<Value<'d>> {
    match parts {
        [([], Shown::Known(value))] => return Some(value.clone()),
        [([], Shown::Unknown)] => return Some(Value::Number(UNKNOWN)),
        [([], Shown::Sensitive)] => return Some(Value::Number(SENSITIVE)),
        _ => {}
    }
    let (mut fields, mut elements) = (BTreeMap::<&str, Vec<_>>::new(), BTreeMap::<usize, Vec<_>>::new());
    for (steps, part) in parts {
        match steps.split_first()? {
            (OwnedPathStep::Key(key), rest) => fields.entry(key).or_default().push((rest, *part)),
            (OwnedPathStep::Position(at), rest) => elements.entry(*at).or_default().push((rest, *part)),
        }
    }
    if elements.is_empty() {
        let fields = fields.into_iter().map(|(key, parts)| Some((key.to_owned().into(), join(&parts)?)));
        return fields.collect::<Option<_>>().map(Value::Object);
    }
    (fields.is_empty() && elements.keys().copied().eq(0..elements.len())).then_some(())?;
    elements.values().map(|parts| join(parts)).collect::<Option<_>>().map(Value::Array)
}
