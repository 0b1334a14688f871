//! The sensitive strings of a plan, a state and a variable, for hiding them where the engine and its providers repeat them, as in
//! a log. The exceptions of projections hold here too.

use plangate_base::pattern::Pattern;

use crate::document::PlanDocument;
use crate::json::{ReadResult, Reader};
use crate::path::{self, PathStep};
use crate::projection::collect::masked_strings;
use crate::projection::echo::{MaskedStrings, Secrets, SensitiveText, is_plain_parameter};
use crate::projection::masking::is_redacted;
use crate::projection::redactions::Redactions;
use crate::projection::rules::Rules;
use crate::value::Value;

/// The strings that a plan document marks as sensitive, and those that are withheld.
#[must_use]
pub fn sensitive_texts_of_plan(document: &PlanDocument<'_>, redactions: &Redactions) -> Vec<SensitiveText> {
    masked_strings(document, redactions, Rules::NEWEST).into_texts()
}

/// The strings that a state marks as sensitive, in the format in which engines store it. What cannot be read has none.
#[must_use]
pub fn sensitive_texts_of_state(state: &[u8]) -> Vec<SensitiveText> {
    let mut masked = MaskedStrings::new(Rules::NEWEST);
    // A damaged state ends the phase elsewhere. The strings before the damage are hidden all the same.
    drop(read_state(state, &Redactions::nothing(), &mut masked));
    masked.into_texts()
}

impl Secrets {
    /// The search for the secrets of the state that the apply of `document` has written. `known` are further marked strings.
    /// `None` if the state cannot be read.
    #[must_use]
    pub fn after_apply(
        document: &PlanDocument<'_>,
        state: &[u8],
        redactions: &Redactions,
        known: &[SensitiveText],
    ) -> Option<Self> {
        let mut masked = masked_strings(document, redactions, Rules::NEWEST);
        masked.within("", false);
        known.iter().for_each(|known| masked.add_at("", &Value::String(known.text.as_str().into())));
        read_state(state, redactions, &mut masked).ok()?;
        Some(masked.into_echoes(&redactions.public).into_newest())
    }
}

fn read_state<'d>(state: &'d [u8], redactions: &Redactions, masked: &mut MaskedStrings<'d>) -> ReadResult<()> {
    Reader::new(state).and_then(|mut reader| {
        reader.object(|reader, key| match key.as_ref() {
            "outputs" => reader.object(|reader, _| {
                let output = Value::read(reader)?;
                if output.field("sensitive") == Some(&Value::Bool(true)) {
                    output.field("value").into_iter().for_each(|value| masked.add_at("", value));
                }
                Ok(())
            }),
            "resources" => reader.array(|reader, _| read_resource(reader, redactions, masked)),
            _ => reader.skip(),
        })
    })
}

/// The strings in the value of a sensitive variable. `value` is JSON.
#[must_use]
pub fn sensitive_texts_of_variable(value: &[u8]) -> Vec<SensitiveText> {
    let mut masked = MaskedStrings::new(Rules::NEWEST);
    if let Ok(value) = Reader::new(value).and_then(|mut reader| Value::read(&mut reader)) {
        masked.add_at("", &value);
    }
    masked.into_texts()
}

fn read_resource<'d>(
    reader: &mut Reader<'d>,
    redactions: &Redactions,
    masked: &mut MaskedStrings<'d>,
) -> ReadResult<()> {
    // Engines write the type first.
    let mut kind = "".into();
    reader.object(|reader, key| match key.as_ref() {
        "type" => reader.string().map(|read| kind = read),
        "instances" => reader.array(|reader, _| {
            let instance = Value::read(reader)?;
            let attributes = instance.field("attributes").unwrap_or(&Value::Null);
            masked.within(&kind, is_plain_parameter(&kind, [attributes]));
            let marked = instance.field("sensitive_attributes").map(Value::elements).unwrap_or_default();
            marked.iter().for_each(|steps| add_marked(attributes, steps.elements(), masked));
            add_withheld(attributes, &redactions.paths_for(&kind), &mut String::new(), masked);
            Ok(())
        }),
        _ => reader.skip(),
    })
}

/// Adds the part of `attributes` to which `steps` lead. Where they lead to nothing, everything around that place counts.
fn add_marked<'d>(attributes: &Value<'d>, steps: &[Value<'d>], masked: &mut MaskedStrings<'d>) {
    let (mut path, mut marked) = (String::new(), attributes);
    for step in steps {
        marked = without_type(marked);
        let next = match step.field("value") {
            Some(Value::String(name)) => marked.field(name).map(|field| (PathStep::Key(name), field)),
            // The key of a list or a map has its type beside it.
            Some(index @ Value::Object(_)) => match index.field("value") {
                Some(Value::String(key)) => marked.field(key).map(|field| (PathStep::Key(key), field)),
                Some(Value::Number(position)) => position
                    .parse()
                    .ok()
                    .and_then(|position| Some((PathStep::Position(position), marked.element(position)?))),
                _ => None,
            },
            _ => None,
        };
        let Some((step, part)) = next else { break };
        path::push(&mut path, step);
        marked = part;
    }
    masked.add_at(&path, without_type(marked));
}

/// Adds the parts of `stored`, which is at `path` of a resource, that the policy withholds.
fn add_withheld<'d>(stored: &Value<'d>, redacted: &[&Pattern], path: &mut String, masked: &mut MaskedStrings<'d>) {
    let value = without_type(stored);
    if is_redacted(redacted, path) {
        masked.add_withheld(value);
    } else if !redacted.is_empty() {
        let fields = value.fields().iter().map(|(name, field)| (PathStep::Key(name), field));
        let elements = value.elements().iter().enumerate().map(|(at, element)| (PathStep::Position(at), element));
        let length = path.len();
        for (step, part) in fields.chain(elements) {
            path::push(path, step);
            add_withheld(part, redacted, path, masked);
            path.truncate(length);
        }
    }
}

/// A state stores a value of a dynamic type together with that type, and words like `string` are no secrets.
fn without_type<'v, 'd>(stored: &'v Value<'d>) -> &'v Value<'d> {
    let [(first, kind), (second, value)] = stored.fields() else { return stored };
    let name = kind.element(0).unwrap_or(kind).text();
    let is_type = matches!(name, Some("string" | "number" | "bool" | "list" | "set" | "map" | "tuple" | "object"));
    if first == "type" && second == "value" && is_type { value } else { stored }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(found: Vec<SensitiveText>) -> Vec<String> {
        found.into_iter().map(|found| found.text).collect()
    }

    #[test]
    fn a_state_gives_what_it_marks_and_no_exception() {
        let state = br#"{"version":4,"serial":3,"lineage":"l","outputs":{"shown":{"value":"n0t-a-s3cret-1","type":"string"},
            "url":{"value":"0utput-s3cret-2","type":"string","sensitive":true}},
            "resources":[{"mode":"managed","type":"aws_db_instance","name":"a","instances":[{"schema_version":1,
                "attributes":{"password":"p4ssw0rd-attr-3","region":"eu-central-1","id":"db-4f2a9c1e77",
                    "users":[{"name":"app","key":"k9xq27ab4"}],"map":{"a.b":"m7rz81cd5"},
                    "dynamic":{"value":"dyn4mic-value-6","type":"string"}},
                "sensitive_attributes":[[{"type":"get_attr","value":"password"}],[{"type":"get_attr","value":"region"}],
                    [{"type":"get_attr","value":"users"},{"type":"index","value":{"value":0,"type":"number"}},{"type":"get_attr","value":"key"}],
                    [{"type":"get_attr","value":"map"},{"type":"index","value":{"value":"a.b","type":"string"}}],
                    [{"type":"get_attr","value":"dynamic"},{"type":"get_attr","value":"gone"}]]}]}]}"#;
        assert_eq!(
            texts(sensitive_texts_of_state(state)),
            ["0utput-s3cret-2", "dyn4mic-value-6", "k9xq27ab4", "m7rz81cd5", "p4ssw0rd-attr-3"]
        );
        let cut = &state[..state.len() - 3];
        assert_eq!(sensitive_texts_of_state(cut).len(), 5, "what comes before damage is still known");
        assert!(sensitive_texts_of_state(b"{\"encrypted_data\":\"x\"}").is_empty());
    }

    #[test]
    fn the_value_of_a_variable_is_secret_unless_it_is_an_exception() {
        assert_eq!(texts(sensitive_texts_of_variable(br#""dragon""#)), ["dragon"]);
        assert!(sensitive_texts_of_variable(br#""eu-central-1""#).is_empty());
        assert!(sensitive_texts_of_variable(br#"[true,1,"eu","true"]"#).is_empty());
    }
}
