//! Indexes the files in `types/` and writes each entry as JSON, so that a program parses only the types of its plan, and quickly.
//!
//! This checks only the syntax, because the notation would compile its crates a second time. The tests check the rest.

use std::collections::BTreeMap;
use std::error::Error;
use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::{env, fs};

use granit_parser::{Event, Parser, ScalarStyle};

/// The files that are parsed as a whole.
const FILES: [&str; 5] = ["lookups.yaml", "plan_needs.yaml", "costs.yaml", "price_keys.yaml", "texts.yaml"];

type Result<T> = std::result::Result<T, Box<dyn Error>>;

enum Node {
    Scalar { text: String, is_plain: bool },
    List(Vec<Node>),
    Map(Vec<Field>),
}

struct Field {
    key: String,
    line: usize,
    value: Node,
}

fn main() -> ExitCode {
    println!("cargo::rerun-if-changed=types");
    for file in FILES {
        println!("cargo::rerun-if-changed={file}");
    }
    let Err(error) = build() else { return ExitCode::SUCCESS };
    println!("cargo::error={error}");
    ExitCode::FAILURE
}

fn build() -> Result<()> {
    let mut shared = BTreeMap::from([(String::new(), json(&Node::Map(read(Path::new("types/_common.yaml"))?)))]);
    let mut types = BTreeMap::new();
    // For each type and each alias, the type.
    let mut names = BTreeMap::new();
    for directory in children(Path::new("types"))?.into_iter().filter(|path| path.is_dir()) {
        let provider = directory.file_name().unwrap_or_default().to_string_lossy().into_owned();
        for file in children(&directory)?.into_iter().filter(|path| path.extension().is_some_and(|end| end == "yaml")) {
            if file.ends_with("_provider.yaml") {
                shared.insert(provider.clone(), json(&Node::Map(read(&file)?)));
                continue;
            }
            for Field { key, line, value } in read(&file)? {
                for name in aliases(&value).into_iter().chain([&key]) {
                    if names.insert(name.clone(), key.clone()).is_some() {
                        return Err(format!("{}:{line}: {name} has another entry too", file.display()).into());
                    }
                }
                types.insert(key, json(&value));
            }
        }
    }
    write_index(&shared, &types, &names)
}

/// `src/index.rs` explains what this writes.
fn write_index(
    shared: &BTreeMap<String, String>,
    types: &BTreeMap<String, String>,
    names: &BTreeMap<String, String>,
) -> Result<()> {
    let mut text = String::new();
    let mut append = |name: &str, json: &str| {
        text.extend(["\n", name, " ", json]);
        (text.len() - json.len(), text.len())
    };
    let shared = Vec::from_iter(shared.iter().map(|(provider, json)| (provider, append(provider, json))));
    let mut index = String::new();
    for file in FILES {
        let span = append(file, &json(&Node::Map(read(Path::new(file))?)));
        writeln!(index, "const {}: Span = {span:?};", file.trim_end_matches(".yaml").to_uppercase())?;
    }
    let positions: BTreeMap<&String, usize> = types.keys().zip(0..).collect();
    let mut all_names = String::new();
    let spans = BTreeMap::from_iter(names.keys().map(|name| {
        all_names.push_str(name);
        (name, (all_names.len() - name.len(), all_names.len()))
    }));
    let span = |name| spans.get(name).copied().unwrap_or_default();
    let types = Vec::from_iter(types.iter().map(|(kind, json)| (span(kind), append(kind, json))));
    let names = Vec::from_iter(names.iter().filter_map(|(name, kind)| Some((span(name), positions.get(kind)?))));

    writeln!(index, "const SHARED_COUNT: usize = {};\nconst TYPE_COUNT: usize = {};", shared.len(), types.len())?;
    writeln!(index, "static SHARED: [(&str, Span); SHARED_COUNT] = {shared:?};")?;
    writeln!(index, "static ALL_NAMES: &str = {all_names:?};")?;
    writeln!(index, "static TYPES: [(Span, Span); TYPE_COUNT] = {types:?};")?;
    writeln!(index, "static NAMES: [(Span, usize); {}] = {names:?};", names.len())?;

    let output = PathBuf::from(env::var("OUT_DIR")?);
    fs::write(output.join("index.rs"), index)?;
    Ok(fs::write(output.join("entries.txt"), text)?)
}

fn children(directory: &Path) -> Result<Vec<PathBuf>> {
    fs::read_dir(directory)?.map(|child| Ok(child?.path())).collect()
}

/// The fields of the mapping that a file is.
fn read(file: &Path) -> Result<Vec<Field>> {
    let text = fs::read_to_string(file)?;
    let mut events = Vec::new();
    for event in Parser::new_from_str(&text) {
        let (event, span) = event.map_err(|error| format!("{}:{}: {error}", file.display(), error.marker().line()))?;
        if matches!(event, Event::Alias { .. } | Event::UnresolvedAlias { .. }) {
            return Err(format!("{}:{}: quote a text that starts with `*`", file.display(), span.start.line()).into());
        }
        events.push((event, span.start.line()));
    }
    match next_node(&mut events.into_iter()) {
        Some((Node::Map(fields), _)) => Ok(fields),
        _ => Err(format!("{}:1: expected a mapping", file.display()).into()),
    }
}

/// The next node and its line. `None` at the end of a list or a mapping.
fn next_node<'t>(events: &mut impl Iterator<Item = (Event<'t>, usize)>) -> Option<(Node, usize)> {
    let (event, line) = events.next()?;
    let node = match event {
        Event::Scalar { value, style, .. } => {
            Node::Scalar { text: value.into(), is_plain: matches!(style, ScalarStyle::Plain { .. }) }
        }
        Event::SequenceStart { .. } => Node::List(std::iter::from_fn(|| Some(next_node(events)?.0)).collect()),
        Event::MappingStart { .. } => Node::Map(std::iter::from_fn(|| next_field(events)).collect()),
        Event::SequenceEnd { .. } | Event::MappingEnd { .. } => return None,
        _ => return next_node(events),
    };
    Some((node, line))
}

fn next_field<'t>(events: &mut impl Iterator<Item = (Event<'t>, usize)>) -> Option<Field> {
    let (Node::Scalar { text: key, .. }, line) = next_node(events)? else { return None };
    Some(Field { key, line, value: next_node(events)?.0 })
}

fn json(node: &Node) -> String {
    match node {
        Node::Scalar { text, is_plain: true } if text.parse::<bool>().is_ok() || text.parse::<i64>().is_ok() => {
            text.clone()
        }
        Node::Scalar { text, .. } => format!("{text:?}"),
        Node::List(items) => format!("[{}]", Vec::from_iter(items.iter().map(json)).join(",")),
        Node::Map(fields) => {
            let fields = Vec::from_iter(fields.iter().map(|field| format!("{:?}:{}", field.key, json(&field.value))));
            format!("{{{}}}", fields.join(","))
        }
    }
}

fn aliases(entry: &Node) -> Vec<&String> {
    let Node::Map(fields) = entry else { return Vec::new() };
    let listed = fields.iter().find(|field| field.key == "aliases").map(|field| &field.value);
    let Some(Node::List(items)) = listed else { return Vec::new() };
    items.iter().filter_map(|item| if let Node::Scalar { text, .. } = item { Some(text) } else { None }).collect()
}
