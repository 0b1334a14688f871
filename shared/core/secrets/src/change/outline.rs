//! Outlines: the parts of a redacted value that can be shown without revealing a secret.
//!
//! An outline has the JSON shape of an ordinary attribute, so the same digest covers it, and older CLIs can sign it.
//! The lines of a sensitive script are not shown, because a line without a known secret can still contain its hash.

use std::collections::{BTreeMap, BTreeSet};

use aho_corasick::MatchKind;
use plangate_plan::json::Reader;
use plangate_plan::path::PathStep;
use plangate_plan::value::Value;

use crate::search::SecretSearch;
use crate::search::automata;
use crate::search::encodings::unescape;
use crate::search::pieces::Piece;

/// The suffix that turns an attribute path into the key of its outline. No path ends in it.
pub const SUFFIX: &str = " (outline)";
/// The placeholder for a redacted value.
pub const HIDDEN: &str = plangate_plan::display::SENSITIVE;
/// The placeholder for a redacted value that differs from the one before the change.
pub(super) const CHANGED: &str = "(new sensitive value)";
/// The placeholders for an unchanged value whose mark is removed or changed.
const UNMARKED: &str = "(sensitive value, unchanged, no longer marked as sensitive)";
const REMARKED: &str = "(sensitive value, only its mark changes)";

/// Returns a placeholder that distinguishes one redacted value from others. `place` counts from zero.
pub(super) fn numbered(place: usize) -> String {
    format!("(sensitive value {})", place + 1)
}

/// Whether a text reads like a mask.
pub fn is_mask(text: &str) -> bool {
    text.starts_with("(sensitive value") || text == CHANGED
}

/// Whether a text of an outline has a mask.
pub fn has_mask(text: &str) -> bool {
    text.split_inclusive(')').any(|part| mask_at_end(part).is_some())
}

/// The mask in which `text` ends. One for another mark stands for the same value.
fn mask_at_end(text: &str) -> Option<&str> {
    let mask = text.get(text.rfind('(')?..).filter(|mask| is_mask(mask))?;
    Some(if matches!(mask, UNMARKED | REMARKED) { HIDDEN } else { mask })
}

/// Both sides of a redacted attribute, with masks in place of secrets. An unset value is null. The sides are equal only if the
/// values are. An outline is for people: to rules, the attribute stays redacted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outline {
    /// The outline before the change, if the path exists then.
    pub before: Option<Value<'static>>,
    /// The outline after the change, if the path exists then.
    pub after: Option<Value<'static>>,
}

impl Outline {
    /// The outline of values that are redacted as a whole.
    pub(super) fn from_whole(before: Option<&Value<'_>>, after: Option<&Value<'_>>) -> Self {
        let redact = |value, mask: &'static str| if is_unset(value) { Value::Null } else { Value::String(mask.into()) };
        let changes = before.is_some_and(|before| !is_unset(before)) && before != after;
        Self {
            before: before.map(|value| redact(value, HIDDEN)),
            after: after.map(|value| redact(value, if changes { CHANGED } else { HIDDEN })),
        }
    }

    /// The outline of an unchanged value whose marks differ. Engines plan an update for that.
    pub(super) fn with_other_mark(self, is_unmarked: bool) -> Self {
        let mask = Value::String(if is_unmarked { UNMARKED } else { REMARKED }.into());
        Self { after: self.after.map(|after| if after == Value::Null { after } else { mask }), ..self }
    }

    /// Returns the placeholder to display if only the mark of the value changes.
    pub fn change_of_mark(&self) -> Option<&str> {
        self.after.as_ref()?.text().filter(|text| matches!(*text, UNMARKED | REMARKED))
    }

    /// The outline of texts with copies of secrets. `None` if they have to be redacted as a whole.
    pub(super) fn from_texts(
        before: Option<&Value<'_>>,
        after: Option<&Value<'_>>,
        secrets: &SecretSearch,
    ) -> Option<Self> {
        let mut old = SplitText::new(before, secrets)?;
        let new = SplitText::new(after, secrets)?;
        old.redact_predecessors(&new);
        if new.is_fully_redacted() || (new.pieces.is_empty() && old.is_fully_redacted()) {
            return None;
        }

        // The state has `&` where `jsonencode` writes `\u0026`. If only that differs, the sides must still not be equal.
        let mut sides = Self::masked(&old, &new, Spelling::Ignored);
        if matches!(&sides, [old, new] if old == new) && before != after {
            sides = Self::masked(&old, &new, Spelling::Compared);
        }
        let [old_text, new_text] = sides;
        Some(Self { before: before.map(|_| old_text), after: after.map(|_| new_text) })
    }

    fn masked(old: &SplitText<'_>, new: &SplitText<'_>, spelling: Spelling) -> [Value<'static>; 2] {
        let old_secrets = old.secrets(spelling);
        let new_secrets = new.secrets(spelling);
        let places: BTreeMap<&String, usize> =
            old_secrets.iter().enumerate().rev().map(|(at, one)| (one, at)).collect();

        // With equal masks, a secret in the place of another would read as no change.
        let mut pairs = new_secrets.iter().enumerate();
        let moves =
            places.len() > 1 && pairs.any(|(at, one)| places.contains_key(one) && old_secrets.get(at) != Some(one));
        let mask = |secret: String| match places.get(&secret) {
            Some(place) if moves => numbered(*place),
            None if !old.pieces.is_empty() => CHANGED.to_owned(),
            _ => HIDDEN.to_owned(),
        };
        [old.redact(spelling, mask), new.redact(spelling, mask)]
    }

    /// The outline of a container. `None` if nothing in it can be read: then its keys stay redacted too.
    pub(super) fn from_parts(parts: &[(PathStep<'_>, Self)]) -> Option<Self> {
        let container = |side: fn(&Self) -> Option<Value<'static>>| {
            let mut fields = Vec::new();
            let mut items = Vec::new();
            for (step, part) in parts {
                match step {
                    PathStep::Key(key) => fields.extend(side(part).map(|field| ((*key).to_owned().into(), field))),
                    PathStep::Position(_) => items.extend(side(part)),
                }
            }
            let object = (!fields.is_empty()).then(|| Value::Object(fields.into()));
            object.or_else(|| (!items.is_empty()).then(|| Value::Array(items.into())))
        };

        let is_readable = parts.iter().any(|(_, part)| part.is_partly_readable());
        is_readable.then(|| Self {
            before: container(|part| part.before.clone()),
            after: container(|part| part.after.clone()),
        })
    }

    /// Whether a part of the value can be read.
    pub fn is_partly_readable(&self) -> bool {
        self.sides()
            .any(|side| *side != Value::Null && !matches!(side.text(), Some(HIDDEN | CHANGED | UNMARKED | REMARKED)))
    }

    /// Whether a redacted part of the value comes, goes or changes.
    pub fn hides_change(&self) -> bool {
        if self.before == self.after {
            return false;
        }
        if self.after.as_ref().and_then(Value::text) == Some(CHANGED) {
            return true;
        }

        let [before, after] = [&self.before, &self.after].map(|side| {
            let texts = side.iter().flat_map(Value::texts);
            let mut masks: Vec<&str> =
                texts.flat_map(|text| text.split_inclusive(')')).filter_map(mask_at_end).collect();
            masks.sort_unstable();
            masks
        });
        before != after
    }

    /// Whether it has a placeholder for a secret.
    pub fn has_masks(&self) -> bool {
        self.texts().any(has_mask)
    }

    /// Iterates over the texts of both sides.
    pub fn texts(&self) -> impl Iterator<Item = &str> {
        self.sides().flat_map(Value::texts)
    }

    /// Whether the outline says more than that a redacted value comes or goes.
    pub fn says_something(&self) -> bool {
        self.sides().count() == 2 || self.sides().any(|side| side.text() != Some(HIDDEN))
    }

    fn sides(&self) -> impl Iterator<Item = &Value<'static>> {
        self.before.iter().chain(&self.after)
    }
}

/// Copies one side of a parsed outline. Returns `None` for any leaf but null and a text, which no outline has.
pub fn owned(value: &Value<'_>) -> Option<Value<'static>> {
    Some(match value {
        Value::Null => Value::Null,
        Value::String(text) => Value::String(text.to_string().into()),
        Value::Array(items) => Value::Array(items.iter().map(owned).collect::<Option<_>>()?),
        Value::Object(fields) => {
            let fields = fields.iter().map(|(key, field)| Some((key.to_string().into(), owned(field)?)));
            Value::Object(fields.collect::<Option<_>>()?)
        }
        Value::Bool(_) | Value::Number(_) | Value::Unknown | Value::Redacted(_) | Value::Reference(_) => return None,
    })
}

/// Many providers store an unset string as an empty one.
pub(super) fn is_unset(value: &Value<'_>) -> bool {
    *value == Value::Null || value.text() == Some("")
}

/// The lines and JSON strings of the texts `old` that a secret in the texts `new` may have replaced.
pub(crate) fn find_predecessors(old: &BTreeSet<&str>, new: &BTreeSet<&str>, secrets: &SecretSearch) -> Vec<String> {
    let [mut old, new] = [old, new].map(|texts| {
        let whole = |text| vec![Piece { text, label: Some(""), is_redacted: true }];
        let pieces = texts.iter().flat_map(|text| secrets.pieces(text).map_or_else(|| whole(*text), |(all, _)| all));
        SplitText { pieces: pieces.collect(), is_json: false }
    });

    let known: Vec<bool> = old.pieces.iter().map(|piece| piece.is_redacted).collect();
    old.redact_predecessors(&new);
    let found = old.pieces.iter().zip(known).filter(|(piece, is_known)| piece.is_redacted && !is_known);
    let mut found: BTreeSet<&str> = found.map(|(piece, _)| piece.text.trim()).filter(|text| !text.is_empty()).collect();

    // A line that only grows was not replaced, and as a secret it would redact what it has gained.
    if let Ok(search) = automata::builder().match_kind(MatchKind::LeftmostLongest).build(&found) {
        for piece in new.pieces.iter().filter(|piece| !piece.is_redacted) {
            for kept in search.find_iter(piece.text).filter_map(|at| piece.text.get(at.range())) {
                found.remove(kept);
            }
        }
    }

    found.into_iter().map(|text| unquoted(text).unwrap_or_else(|| text.to_owned())).collect()
}

/// The content of a text that is one JSON string.
fn unquoted(text: &str) -> Option<String> {
    let mut reader = Reader::of(text);
    let content = reader.string().ok()?;
    reader.end().ok().map(|()| content.into())
}

/// Whether the escapes of a JSON string make it another secret.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Spelling {
    Ignored,
    Compared,
}

/// One side of a changed text. An unset one has no pieces.
#[derive(Default)]
struct SplitText<'t> {
    pieces: Vec<Piece<'t>>,
    is_json: bool,
}

impl<'t> SplitText<'t> {
    fn new(value: Option<&'t Value<'_>>, secrets: &SecretSearch) -> Option<Self> {
        let Some(value) = value.filter(|value| !is_unset(value)) else { return Some(Self::default()) };
        let (mut pieces, is_json) = secrets.pieces(value.text()?)?;
        // Text that looks like a placeholder is redacted, so that it cannot disguise a change.
        for piece in pieces.iter_mut().filter(|piece| piece.label.is_some()) {
            let plain = unescape(piece.text);
            let plain = plain.as_deref().unwrap_or(piece.text).trim().trim_matches('"');
            piece.is_redacted |= is_mask(plain);
        }
        Some(Self { pieces, is_json })
    }

    fn is_fully_redacted(&self) -> bool {
        !self.pieces.is_empty() && self.pieces.iter().all(|piece| piece.is_redacted || piece.text.trim().is_empty())
    }

    /// Redacts what a new secret in `new` may have replaced: a plan does not know the former value of a variable. A removed piece
    /// stays readable only if its label shows that it is something else.
    fn redact_predecessors(&mut self, new: &Self) {
        let mut surplus: BTreeMap<Option<&str>, isize> = BTreeMap::new();
        for (text, step) in [(new, 1), (&*self, -1)] {
            for piece in text.pieces.iter().filter(|piece| piece.is_redacted) {
                *surplus.entry(piece.label).or_default() += step;
            }
        }

        surplus.retain(|_, more| *more > 0);
        if surplus.is_empty() {
            return;
        }

        let (kept, labels): (BTreeSet<_>, BTreeSet<_>) =
            new.pieces.iter().map(|piece| (piece.text.trim(), piece.label)).unzip();
        for piece in self.pieces.iter_mut().filter(|piece| piece.label.is_some() && !kept.contains(piece.text.trim())) {
            piece.is_redacted |=
                piece.label == Some("") || surplus.contains_key(&piece.label) || !labels.contains(&piece.label);
        }
    }

    /// Returns the redacted texts, in order.
    fn secrets(&self, spelling: Spelling) -> Vec<String> {
        let mut secrets = Vec::new();
        self.redact(spelling, |secret| {
            secrets.push(secret);
            String::new()
        });
        secrets
    }

    /// The text with one mask for each row of redacted pieces, so that the length of a secret does not show.
    fn redact(&self, spelling: Spelling, mut to_mask: impl FnMut(String) -> String) -> Value<'static> {
        let mut out = String::new();
        for row in self.pieces.chunk_by(|one, next| one.is_redacted == next.is_redacted) {
            let text: String = row.iter().map(|piece| piece.text).collect();
            match row.first().filter(|piece| piece.is_redacted) {
                None => out.push_str(&text),
                Some(Piece { label, .. }) if self.is_json => {
                    let text = match unquoted(&text) {
                        Some(content) if spelling == Spelling::Ignored => format!("{content:?}"),
                        _ => text,
                    };
                    out.extend(["\"", &to_mask(format!("{label:?}{text}")), "\""]);
                }
                Some(_) => {
                    let end = if text.ends_with('\n') { "\n" } else { "" };
                    out.extend([to_mask(text).as_str(), end]);
                }
            }
        }
        if out.is_empty() { Value::Null } else { Value::String(out.into()) }
    }
}
