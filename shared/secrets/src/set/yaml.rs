//! Reads a secret as YAML, to find the values in it.

use std::collections::HashMap;

use granit_parser::{Event, Parser};
use plangate_plan::json::{MAX_DEPTH, key_order};
use plangate_plan::value::Value;

use crate::set::parts::MIN_PART_BYTES;

/// A sequence or a mapping that has not ended. A mapping's items are its keys and values in turn.
struct Container<'t> {
    is_mapping: bool,
    items: Vec<Value<'t>>,
}

impl<'t> Container<'t> {
    fn into_value(self) -> Value<'t> {
        if !self.is_mapping {
            return Value::Array(self.items.into());
        }

        let mut items = self.items.into_iter();
        let mut fields = Vec::new();
        while let Some((key, value)) = items.next().zip(items.next()) {
            fields.push((if let Value::String(name) = key { name } else { "".into() }, value));
        }
        fields.sort_by(|(one, _), (other, _)| key_order(one, other));
        Value::Object(fields.into())
    }
}

/// Returns the documents in `text` that are sequences or mappings, up to the first syntax error. Every scalar is a string, and a repeated key keeps
/// all its values. An alias is null unless it names a short scalar, which the alias's key can show to be a password.
pub(super) fn parse_documents(text: &str) -> Vec<Value<'_>> {
    let mut documents = Vec::new();
    let mut open = Vec::<Container<'_>>::new();
    let mut anchors = HashMap::new();
    let mut events = Parser::new_from_str(text.trim_start_matches('\u{feff}')).map_while(Result::ok).fuse();

    loop {
        let value = match events.next().map(|(event, _)| event) {
            Some(Event::Scalar { value, anchor_id, .. }) => {
                anchors.extend((value.len() < MIN_PART_BYTES).then(|| (anchor_id, Value::String(value.clone()))));
                Value::String(value)
            }
            Some(Event::Alias { anchor_id, .. }) => anchors.get(&anchor_id).cloned().unwrap_or(Value::Null),
            Some(Event::UnresolvedAlias { .. }) => Value::Null,
            Some(Event::SequenceStart { .. } | Event::MappingStart { .. }) if open.len() == MAX_DEPTH => {
                events.by_ref().for_each(drop);
                continue;
            }
            Some(start @ (Event::SequenceStart { .. } | Event::MappingStart { .. })) => {
                open.push(Container { is_mapping: matches!(start, Event::MappingStart { .. }), items: Vec::new() });
                continue;
            }
            Some(Event::SequenceEnd { .. } | Event::MappingEnd { .. }) | None => match open.pop() {
                Some(container) => container.into_value(),
                None => return documents,
            },
            Some(_) => continue,
        };

        match open.last_mut() {
            Some(container) => container.items.push(value),
            None => documents.extend(value.text().is_none().then_some(value)),
        }
    }
}
