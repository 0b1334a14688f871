//! Reads a state, in the format in which engines store it.

use std::borrow::Cow;

use plangate_base::pattern::Pattern;

use crate::json::{ReadResult, Reader};
use crate::path::{self, PathStep};
use crate::projection::echo::{MaskedStrings, is_plain_parameter};
use crate::projection::masking::is_redacted;
use crate::projection::objects::{Object, without_type};
use crate::projection::redactions::Redactions;
use crate::value::Value;

/// What begins the address of an output.
const OUTPUT: &str = "output.";

/// The instances and outputs of a state. An output is an object with the attribute `value`.
#[derive(Default)]
pub(super) struct State<'d> {
    pub(super) serial: u64,
    pub(super) objects: Vec<Object<'d>>,
    /// For each object, the JSON of the paths that the state marks.
    marks: Vec<&'d str>,
    /// Whether the state could be read to its end.
    pub(super) is_whole: bool,
}

impl<'d> State<'d> {
    /// Reads a state. Of a damaged one, it has what comes before the damage.
    pub(super) fn read(bytes: &'d [u8]) -> Self {
        let mut state = Self::default();
        let read = Reader::new(bytes).and_then(|mut reader| {
            reader.object(|reader, key| match key.as_ref() {
                "serial" => reader.number().map(|serial| state.serial = serial.parse().unwrap_or_default()),
                "outputs" => reader.object(|reader, name| state.read_output(reader, &name)),
                "resources" => reader.array(|reader, _| state.read_resource(reader)),
                _ => reader.skip(),
            })
        });
        Self { is_whole: read.is_ok(), ..state }
    }

    fn read_output(&mut self, reader: &mut Reader<'d>, name: &str) -> ReadResult<()> {
        let mut is_sensitive = false;
        let source = reader.source_of(|reader| {
            reader.object(|reader, key| match key.as_ref() {
                "sensitive" => reader.bool().map(|flag| is_sensitive = flag),
                _ => Value::check(reader),
            })
        })?;
        self.objects.push(Object {
            address: format!("{OUTPUT}{name}").into(),
            kind: "".into(),
            sources: vec![source],
            is_shown: true,
        });
        self.marks.push(if is_sensitive { r#"[[{"value":"value"}]]"# } else { "[]" });
        Ok(())
    }

    fn read_resource(&mut self, reader: &mut Reader<'d>) -> ReadResult<()> {
        // Engines write the instances last.
        let [mut module, mut mode, mut kind, mut name] = [const { Cow::Borrowed("") }; 4];
        reader.object(|reader, key| match key.as_ref() {
            "module" => reader.string().map(|read| module = format!("{read}.").into()),
            "mode" => {
                reader.string().map(|read| mode = if read == "managed" { "".into() } else { format!("{read}.").into() })
            }
            "type" => reader.string().map(|read| kind = read),
            "name" => reader.string().map(|read| name = read),
            "instances" => reader.array(|reader, _| {
                let (mut index, mut attributes, mut marks) = (String::new(), "null", "[]");
                reader.object(|reader, key| match key.as_ref() {
                    "index_key" => reader.source_of(Reader::skip).map(|key| index = format!("[{key}]")),
                    "attributes" => reader.source_of(Value::check).map(|source| attributes = source),
                    "sensitive_attributes" => reader.source_of(Value::check).map(|source| marks = source),
                    _ => reader.skip(),
                })?;
                let address = format!("{module}{mode}{kind}.{name}{index}").into();
                self.objects.push(Object { address, kind: kind.clone(), sources: vec![attributes], is_shown: true });
                self.marks.push(marks);
                Ok(())
            }),
            _ => reader.skip(),
        })
    }

    /// The resources, each with its marks.
    pub(super) fn with_marked_names(&self) -> impl Iterator<Item = (&Object<'d>, MarkedNames<'d>)> {
        let resources = self.objects.iter().zip(&self.marks).filter(|(object, _)| !object.is_output());
        resources
            .map(|(object, marks)| (object, MarkedNames(Value::read(&mut Reader::of(marks)).unwrap_or(Value::Null))))
    }

    /// Adds the values that the state marks, and those that the policy withholds.
    pub(super) fn add_masked(&self, redactions: &Redactions, masked: &mut MaskedStrings<'d>) {
        for (object, marks) in self.objects.iter().zip(&self.marks) {
            let redacted = if object.is_output() { Vec::new() } else { redactions.paths_for(&object.kind) };
            let marks = Value::read(&mut Reader::of(marks)).unwrap_or(Value::Null);
            if marks.is_empty() && redacted.is_empty() {
                continue;
            }
            for attributes in object.sources.iter().filter_map(|source| Value::read(&mut Reader::of(source)).ok()) {
                masked.within(&object.kind, is_plain_parameter(&object.kind, [&attributes]));
                marks.elements().iter().for_each(|steps| add_marked(&attributes, steps.elements(), masked));
                add_withheld(&attributes, &redacted, &mut String::new(), masked);
            }
        }
    }
}

/// The paths that a state marks in one object.
pub(super) struct MarkedNames<'d>(Value<'d>);

impl MarkedNames<'_> {
    /// Whether the attribute or a part of it is marked. A path that begins with no name marks all.
    pub(super) fn hides(&self, name: &str) -> bool {
        let begins_there = |steps: &Value<'_>| {
            let first = steps.element(0).and_then(|step| step.get("value").text());
            first.is_none_or(|first| first == name)
        };
        self.0.elements().iter().any(begins_there)
    }
}

impl Object<'_> {
    pub(super) fn is_output(&self) -> bool {
        self.kind.is_empty() && self.address.starts_with(OUTPUT)
    }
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
        masked.add_withheld(path, value);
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
