//! The sections from which secrets come into a plan. They are read to hide copies and for proofs of the guardrails.
//! Nothing of them is shown, except references to resources of the plan.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::OnceLock;

use crate::actions::Actions;
use crate::document::rows::RowChange;
use crate::json::{JsonKind, MAX_DEPTH, ReadResult, Reader};
use crate::mask::{CLEAR, Mask, RecentMasks};
use crate::path;
use crate::value::Value;

/// The text of each section. It is empty if the section is missing.
#[derive(Clone, Default)]
pub struct Sources<'a> {
    pub(super) variables: &'a str,
    pub(super) configuration: &'a str,
    /// The part of it that declares the variables of the root module.
    pub(super) declared_variables: &'a str,
    pub(super) state: &'a str,
    /// The runner's [`InputGraph`](super::InputGraph).
    pub(super) inputs: &'a str,
    /// The objects in the state before the plan. Only there is what data sources have read.
    pub stored: Vec<StoredObject<'a>>,
    /// Where `configuration` has the expressions of each block.
    arguments: OnceLock<Vec<(String, Range<usize>)>>,
}

/// An object in the state before the plan.
#[derive(Clone)]
pub struct StoredObject<'a> {
    pub address: Cow<'a, str>,
    pub kind: Cow<'a, str>,
    /// JSON that is not checked for duplicate keys and for its depth. With such a fault, the object has no values.
    pub values: &'a str,
    pub sensitive: Mask<'a>,
    /// The JSON of the whole entry.
    pub(super) json: &'a str,
}

impl<'a> StoredObject<'a> {
    /// The object as the first side of a change, with the attributes that are `wanted` or marked, and with `type`.
    pub fn change(&self, wanted: impl Fn(&str) -> bool) -> RowChange<'_, 'a> {
        let wanted = |key: &str| wanted(key) || key == "type" || self.sensitive.marks_field(key);
        RowChange {
            actions: &Actions::NoOp,
            before: Value::read_fields(&mut Reader::of(self.values), wanted).ok().filter(|read| *read != Value::Null),
            after: None,
            before_sensitive: &self.sensitive,
            after_sensitive: &CLEAR,
            after_unknown: &CLEAR,
        }
    }

    /// The marked values, if the mask fits exactly.
    pub fn marked_values(&self) -> Option<Vec<Value<'a>>> {
        let mut found = Vec::new();
        self.sensitive.read_marked(&mut Reader::of(self.values), 0, &mut found).ok().map(|()| found)
    }

    /// Returns the blocks that it depended on, directly or not, when it was last applied.
    pub fn dependencies(&self) -> Vec<String> {
        let entry = Value::read_fields(&mut Reader::of(self.json), |key| key == "depends_on").unwrap_or(Value::Null);
        entry.get("depends_on").texts().map(str::to_owned).collect()
    }

    /// Its ARN.
    pub(super) fn arn(&self) -> Option<String> {
        self.change(|key| key == "arn").before?.get("arn").text().map(str::to_owned)
    }
}

impl<'a> Sources<'a> {
    /// Reads `prior_state`.
    pub(super) fn read_state(&mut self, reader: &mut Reader<'a>) -> ReadResult<()> {
        self.state = reader.source_of(|reader| reader.skip_with(|r| read_objects(r, &mut self.stored)))?;
        Ok(())
    }

    /// The sensitive outputs in the state before the plan, with their values.
    pub fn sensitive_outputs(&self) -> Vec<(Cow<'a, str>, Value<'a>)> {
        let outputs = entries(self.state, &["values", "outputs"]).into_iter();
        let sensitive = outputs.filter(|(_, output)| output.field("sensitive") == Some(&Value::Bool(true)));
        sensitive.filter_map(|(name, output)| Some((name, output.field("value")?.clone()))).collect()
    }

    /// The JSON of `configuration`.
    pub const fn configuration(&self) -> &'a str {
        self.configuration
    }

    /// The objects with a sensitive value in the state before the plan.
    pub fn masked_objects(&self) -> impl Iterator<Item = &StoredObject<'a>> {
        self.stored.iter().filter(|object| !object.sensitive.is_clear())
    }

    /// The variables of the root module, with their values.
    pub fn variables(&self) -> Vec<(Cow<'a, str>, Value<'a>)> {
        let entries = entries(self.variables, &[]).into_iter();
        entries.filter_map(|(name, variable)| Some((name, variable.field("value")?.clone()))).collect()
    }

    /// Whether one of them, or a constant of the configuration, has this text.
    pub fn has_constant(&self, text: &str) -> bool {
        let quoted = crate::display::quoted(text);
        self.variables.contains(&quoted) || self.configuration.contains(&quoted)
    }

    /// Their defaults.
    pub fn defaults(&self) -> Vec<Value<'a>> {
        let declared = entries(self.declared_variables, &[]);
        declared.iter().filter_map(|(_, one)| one.field("default").cloned()).collect()
    }

    /// The names of those that are declared as sensitive.
    pub fn sensitive_variables(&self) -> BTreeSet<Cow<'a, str>> {
        let declared = entries(self.declared_variables, &[]).into_iter();
        declared.filter(|(_, one)| one.field("sensitive") == Some(&Value::Bool(true))).map(|(name, _)| name).collect()
    }

    /// The names of those that are passed to a sensitive variable of a module, at any depth.
    pub fn variables_of_sensitive_inputs(&self) -> BTreeSet<String> {
        passed_to_sensitive(&entries(self.configuration, &["root_module", "module_calls"]))
    }

    /// The names of the `aws_ssm_parameter` blocks whose value may be made of a sensitive variable or output. Their marks do
    /// not tell, because the provider marks every parameter.
    pub fn parameters_of_secrets(&self) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        visit(self.configuration, &["root_module"], |reader| {
            Value::read(reader).map(|module| find_parameters(&module, BTreeSet::new(), &mut names))
        });
        names
    }

    /// The JSON of the expressions of each resource block, by its address. `dynamic` blocks are missing.
    pub fn arguments(&self) -> BTreeMap<String, &'a str> {
        let ranges = self.arguments.get_or_init(|| {
            let mut blocks = BTreeMap::new();
            visit(self.configuration, &["root_module"], |reader| read_arguments(reader, "", 0, &mut blocks));
            blocks.into_iter().collect()
        });
        let source = |range: &Range<usize>| {
            self.configuration.get(range.clone()).filter(|json| !json.is_empty()).unwrap_or("{}")
        };
        ranges.iter().map(|(address, range)| (address.clone(), source(range))).collect()
    }
}

fn read_arguments<'a>(
    reader: &mut Reader<'a>,
    prefix: &str,
    depth: usize,
    blocks: &mut BTreeMap<String, Range<usize>>,
) -> ReadResult<()> {
    reader.object(|r, key| match key.as_ref() {
        "resources" => r.array(|r, _| {
            let (mut address, mut expressions) = (Cow::Borrowed(""), 0..0);
            r.object(|r, key| match key.as_ref() {
                "address" => r.string().map(|text| address = text),
                "expressions" => {
                    r.source_of(Reader::skip).map(|text| expressions = r.offset() - text.len()..r.offset())
                }
                _ => r.skip(),
            })?;
            blocks.insert(format!("{prefix}{address}"), expressions);
            Ok(())
        }),
        "module_calls" if depth < MAX_DEPTH => r.object(|r, name| {
            let below = format!("{prefix}module.{name}.");
            r.object(|r, key| if key == "module" { read_arguments(r, &below, depth + 1, blocks) } else { r.skip() })
        }),
        _ => r.skip(),
    })
}

fn at<'v, 'd>(value: &'v Value<'d>, path: &[&str]) -> &'v Value<'d> {
    path.iter().try_fold(value, |value, key| value.field(key)).unwrap_or(&Value::Null)
}

/// The variables of a module that its `calls` pass to a sensitive variable.
fn passed_to_sensitive(calls: &[(Cow<'_, str>, Value<'_>)]) -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for (_, call) in calls {
        let below = passed_to_sensitive(at(call, &["module", "module_calls"]).fields());
        for (input, argument) in at(call, &["expressions"]).fields() {
            if below.contains(input.as_ref())
                || *at(call, &["module", "variables", input, "sensitive"]) == Value::Bool(true)
            {
                let references = at(argument, &["references"]).elements().iter();
                let variables = references.filter_map(|one| one.text()?.strip_prefix("var.").map(path::top));
                names.extend(variables.map(str::to_owned));
            }
        }
    }
    names
}

/// `secrets` are the variables of `module` to which its caller may give a sensitive value.
fn find_parameters(module: &Value<'_>, mut secrets: BTreeSet<String>, names: &mut BTreeSet<String>) {
    let mut declare = |prefix: &str, blocks: &Value<'_>| {
        let sensitive = blocks.fields().iter().filter(|(_, block)| *at(block, &["sensitive"]) == Value::Bool(true));
        secrets.extend(sensitive.map(|(name, _)| format!("{prefix}.{name}")));
    };
    let calls = at(module, &["module_calls"]).fields();
    declare("var", at(module, &["variables"]));
    for (name, call) in calls {
        declare(&format!("module.{name}"), at(call, &["module", "outputs"]));
    }
    // A plan document does not say what a local value is made of.
    let is_opaque = |name: &str| {
        name.starts_with("local.") || name.starts_with("each.") || (name.starts_with("module.") && name.contains('['))
    };
    let is_secret = |expression: &Value<'_>| {
        let mut references = at(expression, &["references"]).elements().iter().filter_map(Value::text);
        !secrets.is_empty() && references.any(|name| secrets.contains(name) || is_opaque(name))
    };
    for block in at(module, &["resources"]).elements() {
        if at(block, &["type"]).text() == Some("aws_ssm_parameter") && is_secret(at(block, &["expressions", "value"])) {
            names.extend(at(block, &["name"]).text().map(str::to_owned));
        }
    }
    for (_, call) in calls {
        let given = at(call, &["expressions"]).fields().iter().filter(|(_, argument)| is_secret(argument));
        find_parameters(at(call, &["module"]), given.map(|(name, _)| format!("var.{name}")).collect(), names);
    }
}

/// Calls `read` at `path` of a section. A shape that no engine writes ends the reading and does not prevent a projection.
fn visit<'a>(section: &'a str, path: &[&str], mut read: impl FnMut(&mut Reader<'a>) -> ReadResult<()>) {
    drop(descend(&mut Reader::of_checked(section), path, &mut read));
}

fn descend<'a>(
    reader: &mut Reader<'a>,
    path: &[&str],
    read: &mut impl FnMut(&mut Reader<'a>) -> ReadResult<()>,
) -> ReadResult<()> {
    let Some((step, rest)) = path.split_first() else { return read(reader) };
    reader.object(|r, key| if key == *step { descend(r, rest, read) } else { r.skip() })
}

/// The fields of the object at `path` of a section.
fn entries<'a>(section: &'a str, path: &[&str]) -> Vec<(Cow<'a, str>, Value<'a>)> {
    let mut entries = Vec::new();
    visit(section, path, |reader| {
        reader.object(|r, name| {
            // One value that is too deep must not end the search for the others.
            let source = r.source_of(Reader::skip)?;
            entries.extend(Value::read(&mut Reader::of(source)).ok().map(|value| (name, value)));
            Ok(())
        })
    });
    entries
}

fn read_objects<'a>(reader: &mut Reader<'a>, objects: &mut Vec<StoredObject<'a>>) -> ReadResult<()> {
    let mut recent = RecentMasks::default();
    descend(reader, &["values", "root_module"], &mut |r| read_module(r, 0, &mut recent, objects))
}

fn read_module<'a>(
    reader: &mut Reader<'a>,
    depth: usize,
    recent: &mut RecentMasks<'a>,
    objects: &mut Vec<StoredObject<'a>>,
) -> ReadResult<()> {
    reader.object(|r, key| match (key.as_ref(), r.kind()?) {
        ("child_modules", JsonKind::Array) if depth < MAX_DEPTH => {
            r.array(|r, _| read_module(r, depth + 1, recent, objects))
        }
        ("resources", JsonKind::Array) => r.array(|r, _| {
            let (mut address, mut kind, mut values, mut mask) = (Cow::Borrowed(""), Cow::Borrowed(""), "", Mask::Clear);
            let json = r.source_of(|r| {
                r.object(|r, key| {
                    match key.as_ref() {
                        "address" if r.kind()? == JsonKind::String => address = r.string()?,
                        "type" => kind = r.string()?,
                        "values" => values = r.source_of(Reader::skip)?,
                        "sensitive_values" => mask = recent.read(r)?,
                        _ => r.skip()?,
                    }
                    Ok(())
                })
            })?;
            objects.push(StoredObject { address, kind, values, sensitive: mask, json });
            Ok(())
        }),
        _ => r.skip(),
    })
}
