//! What an apply does with an object besides its actions: moves, imports, leftovers, and the reasons of the engine.
//!
//! An unexpected shape never fails the reader. It is recorded, and the guardrails then refuse the plan (`R32`).

use std::borrow::Cow;

use crate::document::facts::{NotUnderstood, read_string};
use crate::json::{JsonKind, ReadResult, Reader};
use crate::path::{self, PathStep};
use crate::value::Value;

/// The longest keyword of the engine, in bytes.
const MAX_KEYWORD_BYTES: usize = 64;

/// The additional fields of an entry of `resource_changes`.
#[derive(Clone, Default)]
pub struct RowDetails<'a> {
    /// Whether the entry has a `previous_address`.
    pub moved: bool,
    /// `previous_address`. A resource that is protected under this address stays protected while it moves.
    pub previous: Option<Cow<'a, str>>,
    /// The key of a deposed object: one that an interrupted replacement left over. The object in use has the same address.
    pub deposed: Option<Cow<'a, str>>,
    /// The existing object that the entry imports into the state.
    pub import: Option<Import<'a>>,
    /// `action_reason`: why the engine chose the actions. New engines have new reasons.
    pub reason: Option<Cow<'a, str>>,
    /// `replace_paths`: the attributes that cause a replacement.
    pub replaced_by: Vec<String>,
    /// Whether a field had an unexpected shape.
    pub not_understood: bool,
}

/// How an import names the existing object. Both fields are `None` if the engine does not report it.
#[derive(Clone, Default)]
pub struct Import<'a> {
    pub id: Option<Value<'a>>,
    pub identity: Option<Value<'a>>,
}

impl<'a> RowDetails<'a> {
    /// Whether the entry has none of these fields.
    pub(super) fn is_empty(&self) -> bool {
        !self.moved
            && self.deposed.is_none()
            && self.import.is_none()
            && self.reason.is_none()
            && self.replaced_by.is_empty()
    }

    /// Reads the field `name` of the entry, or skips it.
    pub(super) fn read_field(&mut self, name: &str, reader: &mut Reader<'a>) -> ReadResult<()> {
        match name {
            "previous_address" => {
                self.moved = reader.kind()? != JsonKind::Null;
                self.previous = self.string(reader)?;
            }
            "deposed" => self.deposed = self.string(reader)?.filter(|key| !key.is_empty()),
            "action_reason" => {
                let reason = self.string(reader)?.filter(|reason| !reason.is_empty());
                self.not_understood |= reason.as_ref().is_some_and(|reason| !is_keyword(reason));
                self.reason = reason.filter(|reason| is_keyword(reason));
            }
            _ => reader.skip()?,
        }
        Ok(())
    }

    /// Reads the field `name` of the entry's change, or skips it.
    pub(super) fn read_change_field(&mut self, name: &str, reader: &mut Reader<'a>) -> ReadResult<()> {
        match (name, reader.kind()?) {
            ("importing", JsonKind::Null) => reader.null(),
            ("importing", JsonKind::Object) => {
                let mut import = Import::default();
                reader.object(|r, key| {
                    let slot = match key.as_ref() {
                        "id" => &mut import.id,
                        "identity" => &mut import.identity,
                        _ => return r.skip(),
                    };
                    *slot = Some(Value::read(r)?).filter(|value| *value != Value::Null);
                    Ok(())
                })?;
                self.import = Some(import);
                Ok(())
            }
            ("importing", _) => {
                (self.import, self.not_understood) = (Some(Import::default()), true);
                reader.skip()
            }
            ("replace_paths", JsonKind::Array) => reader.array(|r, _| {
                match read_path(&Value::read(r)?) {
                    Some(path) => self.replaced_by.push(path),
                    None => self.not_understood = true,
                }
                Ok(())
            }),
            _ => reader.skip(),
        }
    }

    fn string(&mut self, reader: &mut Reader<'a>) -> ReadResult<Option<Cow<'a, str>>> {
        Ok(read_string(reader)?.unwrap_or_else(|NotUnderstood| {
            self.not_understood = true;
            None
        }))
    }
}

/// Whether `text` is a keyword of the engine, such as `replace_because_tainted`, and not a text of the proposer.
pub(crate) fn is_keyword(text: &str) -> bool {
    let fits = |byte: u8| byte == b'_' || byte.is_ascii_lowercase() || byte.is_ascii_digit();
    (1..=MAX_KEYWORD_BYTES).contains(&text.len()) && text.bytes().all(fits)
}

/// The path of an attribute: a list of names and positions. `None` for any other value.
fn read_path(steps: &Value<'_>) -> Option<String> {
    let mut written = String::new();
    for step in steps.elements() {
        path::push(
            &mut written,
            match step {
                Value::String(name) => PathStep::Key(name),
                Value::Number(position) => PathStep::Position(position.parse().ok()?),
                _ => return None,
            },
        );
    }
    (!written.is_empty()).then_some(written)
}
