//! The typed reader of state files (format 4), as OpenTofu and Terraform store them.
//!
//! Attribute values stay unparsed until they are needed. No type here has `Debug` output, because a state contains secrets.

use std::borrow::Cow;

use crate::json::{JsonKind, MAX_DEPTH, ReadResult, Reader};
use crate::mask::Mask;
use crate::path::{self, OwnedPathStep};
use crate::value::Value;

/// Stands for a step that names no field or position, such as an element of a set.
const UNRESOLVABLE_STEP: OwnedPathStep = OwnedPathStep::Position(usize::MAX);

/// A state file. It borrows from the bytes that it was parsed from.
#[derive(Default)]
pub struct State<'a> {
    /// The version of the file format.
    pub version: Option<u64>,
    /// The version of the engine that wrote the file.
    pub engine_version: Option<Cow<'a, str>>,
    pub lineage: Option<Cow<'a, str>>,
    pub serial: Option<u64>,
    /// The outputs and resource instances, in file order.
    pub objects: Vec<StateObject<'a>>,
    /// The byte offset of a syntax or type error. The fields hold what came before it.
    pub error_offset: Option<usize>,
    /// Whether some value is nested too deeply to be parsed.
    has_unreadable_value: bool,
    other_keys: Vec<Cow<'a, str>>,
}

/// A resource instance, or a root output. An output is an object with the attribute `value`.
#[derive(Default)]
pub struct StateObject<'a> {
    /// The full address, such as `module.app.aws_instance.web[0]` or `output.url`.
    pub address: String,
    /// The resource type. It is empty for an output.
    pub kind: Cow<'a, str>,
    pub is_managed: bool,
    /// Whether an interrupted replacement left this instance over.
    pub is_deposed: bool,
    /// The JSON of the attributes, as stored.
    pub json: &'a str,
    sensitive_paths: Vec<Vec<OwnedPathStep>>,
}

impl<'a> State<'a> {
    /// Parses as much of a state as possible, so that the secrets of a damaged file can still be redacted.
    pub fn parse(bytes: &'a [u8]) -> Self {
        let mut state = Self::default();
        let result = Reader::new(bytes).and_then(|mut reader| {
            read_fields(&mut reader, |reader, key| state.read_field(reader, key))?;
            reader.end()
        });

        Self { error_offset: result.err().map(|error| error.offset), ..state }
    }

    /// Whether every value of the file can be read.
    pub const fn is_complete(&self) -> bool {
        self.error_offset.is_none() && !self.has_unreadable_value
    }

    /// Whether OpenTofu has encrypted the state.
    pub fn is_encrypted(&self) -> bool {
        self.has_key("encrypted_data")
    }

    /// Whether the file has a top-level key for which this type has no field.
    pub fn has_key(&self, key: &str) -> bool {
        self.other_keys.iter().any(|other| other == key)
    }

    /// Returns the lineage and the serial number, unless the file is damaged or lacks one.
    pub fn identity(&self) -> Option<(&str, u64)> {
        if self.error_offset.is_none() { self.lineage.as_deref().zip(self.serial) } else { None }
    }

    fn read_field(&mut self, reader: &mut Reader<'a>, key: Cow<'a, str>) -> ReadResult<()> {
        match key.as_ref() {
            "version" => self.version = Some(reader.typed("not a version")?),
            "serial" => self.serial = Some(reader.typed("not a serial number")?),
            "terraform_version" => self.engine_version = Some(reader.string()?),
            "lineage" => self.lineage = Some(reader.string()?),
            "outputs" => read_fields(reader, |reader, name| self.read_output(reader, &name))?,
            "resources" => reader.array(|reader, _| self.read_resource(reader))?,
            _ => {
                self.other_keys.push(key);
                reader.skip()?;
            }
        }
        Ok(())
    }

    fn read_output(&mut self, reader: &mut Reader<'a>, name: &str) -> ReadResult<()> {
        let json = self.read_json(reader)?;
        let mut output = StateObject { address: format!("output.{name}"), json, ..StateObject::default() };

        if !matches!(output.stored_attributes().get("sensitive"), Value::Null | Value::Bool(false)) {
            output.add_marks(&Mask::Whole);
        }
        self.objects.push(output);
        Ok(())
    }

    fn read_resource(&mut self, reader: &mut Reader<'a>) -> ReadResult<()> {
        let first = self.objects.len();
        let [mut module, mut mode, mut kind, mut name] = [const { Cow::Borrowed("") }; 4];
        let result = read_fields(reader, |reader, key| match key.as_ref() {
            "module" => reader.string().map(|text| module = text),
            "mode" => reader.string().map(|text| mode = text),
            "type" => reader.string().map(|text| kind = text),
            "name" => reader.string().map(|text| name = text),
            "instances" => reader.array(|reader, _| self.read_instance(reader)),
            _ => reader.skip(),
        });

        // A tool that sorts keys puts the instances before the type.
        let is_managed = mode == "managed";
        let steps = [&*module, if is_managed { "" } else { &mode }, &kind, &name];
        let resource = Vec::from_iter(steps.into_iter().filter(|step| !step.is_empty())).join(".");
        for instance in self.objects.iter_mut().skip(first) {
            instance.address.insert_str(0, &resource);
            instance.kind = kind.clone();
            instance.is_managed = is_managed;
        }
        result
    }

    fn read_instance(&mut self, reader: &mut Reader<'a>) -> ReadResult<()> {
        let mut instance = StateObject { json: "null", ..StateObject::default() };
        read_fields(reader, |reader, key| match key.as_ref() {
            "index_key" => reader.source_of(Reader::skip).map(|key| instance.address = format!("[{key}]")),
            "deposed" => reader.skip().map(|()| instance.is_deposed = true),
            "attributes" => self.read_json(reader).map(|json| instance.json = json),
            "sensitive_attributes" => {
                Value::read(reader).map(|paths| instance.sensitive_paths.extend(paths.as_list().iter().map(parse_path)))
            }
            _ => reader.skip(),
        })?;

        self.objects.push(instance);
        Ok(())
    }

    fn read_json(&mut self, reader: &mut Reader<'a>) -> ReadResult<&'a str> {
        reader.source_of(|reader| {
            reader.skip_with(|reader| Value::check(reader).inspect_err(|_| self.has_unreadable_value = true))
        })
    }
}

impl<'a> StateObject<'a> {
    /// Returns the name, if this is an output.
    pub fn output_name(&self) -> Option<&str> {
        if self.kind.is_empty() { self.address.strip_prefix("output.") } else { None }
    }

    /// Parses the attributes as they are stored: a dynamically typed value is wrapped together with its type.
    pub fn stored_attributes(&self) -> Value<'a> {
        Value::read(&mut Reader::of_checked(self.json)).unwrap_or(Value::Null)
    }

    /// Parses the attributes as the configuration sees them, without type wrappers.
    pub fn attributes(&self) -> Value<'a> {
        let mut attributes = self.stored_attributes();
        if self.output_name().is_none() {
            unwrap_types(&mut attributes, MAX_DEPTH);
        }
        attributes
    }

    /// Whether any part of the object is marked as sensitive.
    pub const fn has_marks(&self) -> bool {
        !self.sensitive_paths.is_empty()
    }

    /// Returns the sensitive parts of the object's `attributes`, with their paths. If a marked path leads nowhere, the last value
    /// on its way is sensitive as a whole.
    pub fn sensitive_values<'v>(&self, attributes: &'v Value<'a>) -> impl Iterator<Item = (String, &'v Value<'a>)> {
        self.sensitive_paths.iter().map(move |steps| {
            let mut path = String::new();
            let mut value = attributes;
            for step in steps {
                let Some(child) = value.child(step.as_step()) else { break };
                path::push(&mut path, step.as_step());
                value = child;
            }
            (path, value)
        })
    }

    /// Returns the marks that the engine is known to propagate. A path that leads nowhere is left out, so that the taint analysis
    /// follows the secrets around it.
    pub fn exact_mask(&self, attributes: &Value<'a>) -> Mask<'a> {
        mask_from_paths(attributes, &Vec::from_iter(self.sensitive_paths.iter().map(Vec::as_slice)))
    }

    /// Marks further values as sensitive. An output is always marked as a whole.
    pub fn add_marks(&mut self, mask: &Mask<'_>) {
        if self.output_name().is_none() {
            collect_paths(mask, &[], &mut self.sensitive_paths);
        } else if !mask.is_clear() {
            self.sensitive_paths = vec![vec![OwnedPathStep::Key("value".to_owned())]];
        }
    }
}

/// Replaces `{"type": "string", "value": "a"}` by `"a"`, in `depth` levels below `container`.
pub fn unwrap_types(container: &mut Value<'_>, depth: usize) {
    let unwrap = |child: &mut Value<'_>| {
        let kind = child.get("type");
        let name = kind.element(0).unwrap_or(kind).text();
        let is_type = matches!(name, Some("string" | "number" | "bool" | "list" | "set" | "map" | "tuple" | "object"));
        if is_type
            && child.fields().len() == 2
            && let Some(value) = child.field("value")
        {
            *child = value.clone();
        }
        unwrap_types(child, depth - 1);
    };

    match container {
        Value::Object(fields) if depth > 0 => fields.iter_mut().map(|(_, field)| field).for_each(unwrap),
        Value::Array(items) if depth > 0 => items.iter_mut().for_each(unwrap),
        _ => {}
    }
}

/// Reads an object, and treats a null field as a missing one.
fn read_fields<'a>(
    reader: &mut Reader<'a>,
    mut read: impl FnMut(&mut Reader<'a>, Cow<'a, str>) -> ReadResult<()>,
) -> ReadResult<()> {
    reader.object(|reader, key| if reader.kind()? == JsonKind::Null { reader.null() } else { read(reader, key) })
}

/// Parses an entry of `sensitive_attributes`. An entry of another shape is the empty path, which marks everything.
fn parse_path(steps: &Value<'_>) -> Vec<OwnedPathStep> {
    let keys = steps.elements().iter().map(|step| step.get("value"));
    // An index is wrapped together with its type.
    keys.map(|key| match key.field("value").unwrap_or(key) {
        Value::String(name) => OwnedPathStep::Key(name.to_string()),
        Value::Number(position) => position.parse().map_or(UNRESOLVABLE_STEP, OwnedPathStep::Position),
        _ => UNRESOLVABLE_STEP,
    })
    .collect()
}

fn mask_from_paths<'a>(value: &Value<'a>, paths: &[&[OwnedPathStep]]) -> Mask<'a> {
    if paths.is_empty() {
        return Mask::Clear;
    }
    if paths.iter().any(|path| path.is_empty()) {
        return Mask::Whole;
    }

    Mask::from_children(value, |step, child| {
        let matching = paths.iter().filter_map(|path| path.split_first().filter(|(first, _)| first.as_step() == step));
        mask_from_paths(child, &Vec::from_iter(matching.map(|(_, rest)| rest)))
    })
}

fn collect_paths(mask: &Mask<'_>, path: &[OwnedPathStep], paths: &mut Vec<Vec<OwnedPathStep>>) {
    let mut descend = |step, child| collect_paths(child, &[path, &[step]].concat(), paths);
    match mask {
        Mask::Clear => {}
        Mask::Whole => paths.push(path.to_vec()),
        Mask::Keys(keys) => keys.iter().for_each(|(key, child)| descend(OwnedPathStep::Key(key.to_string()), child)),
        Mask::Items(items) => (0..).zip(&**items).for_each(|(at, child)| descend(OwnedPathStep::Position(at), child)),
    }
}

#[cfg(test)]
mod tests;
