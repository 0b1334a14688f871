//! Files with one configuration document, in YAML or JSON: all that `get` prints, and what people write.
//!
//! The place of an error comes from its column, because the control plane reads the spec and sends a message. A path of
//! `serde_path_to_error` in that message would repeat the keys of maps, which are the sender's text and may be secrets.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use plangate_api::FolderDocument;
use plangate_base::display::inert;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::published_schema::{self, ScalarType, field_pointer};
use serde_json::Value;

use crate::error::FileError;
use crate::text_file::read_text;
use crate::typed_time;
use crate::yaml::{self, Written, YamlError};

/// The maximum size of a file, in bytes. The whole answer of the API is larger than its document.
pub const FILE_LIMIT: u64 = 1024 * 1024;
/// The objects that `get --json` prints of a document besides its content. They cannot be written.
const READ_ONLY: [&str; 8] =
    ["source", "profile", "status", "lock", "known", "drift", "automatic_approvals", "shadow_reviews"];

/// A document in a file.
#[derive(Debug, Clone)]
pub struct DocumentFile {
    /// The id.
    pub id: String,
    pub namespace: String,
    pub owner: String,
    pub spec: Value,
    /// The etag, if the file has one.
    pub etag: Option<String>,
    /// The name of the file.
    name: String,
    /// Where each part is written. The spec begins at `/spec`.
    written: Written,
}

impl DocumentFile {
    /// Reads a file with a document of this kind; `-` is standard input.
    ///
    /// # Errors
    /// The file cannot be read, or is not such a document.
    pub fn read(path: &Path, kind: DocumentKind) -> Result<Self, FileError> {
        let text = yaml::utf8(read_text(path, FILE_LIMIT)?);
        let mut file =
            text.and_then(|text| Self::parse(&text, kind)).map_err(|error| FileError::invalid(path, error))?;
        file.name = inert(&path.to_string_lossy());
        Ok(file)
    }

    /// Reads a text with a document of this kind.
    ///
    /// # Errors
    /// The text is not such a document.
    pub fn parse(text: &str, kind: DocumentKind) -> Result<Self, YamlError> {
        let mut documents = documents(text)?;
        let Some(written) = documents.pop() else {
            return Err(YamlError::new(None, "the file contains no configuration document"));
        };
        if !documents.is_empty() {
            let problem = "the file contains several documents, but this command writes only one; use `plangate config \
                     apply` to write several";
            return Err(YamlError::new(None, problem));
        }
        Self::of(written, kind)
    }

    /// Reads the spec of a document of this kind. The text is the spec itself, or has the whole document, also among documents of other kinds.
    /// Of the fields around the spec, only the id is read.
    ///
    /// # Errors
    /// The text has no such spec, or several.
    pub fn parse_spec(text: &str, kind: DocumentKind) -> Result<Self, YamlError> {
        let is_kind = |named: &Value| named.as_str().is_some_and(|named| is_named(kind, named));
        let mut documents = documents(text)?;
        for written in &documents {
            let named = written.value.get("kind").map(|named| named.as_str().unwrap_or_default());
            if let Some(Err(problem)) = named.map(parse_kind) {
                return Err(YamlError::new(written.lines.get("/kind").copied(), problem));
            }
        }
        documents.retain(|written| written.value.get("kind").is_none_or(is_kind));
        let (Some(mut written), true) = (documents.pop(), documents.is_empty()) else {
            let number = if documents.is_empty() { "no" } else { "more than one" };
            return Err(YamlError::new(
                None,
                format!("this file has {number} {}, and this command reads one", kind.as_str()),
            ));
        };
        let id = written.value.get("id").and_then(Value::as_str).map(str::to_owned);
        let id = id.or_else(|| written.texts.get("/id").cloned()).unwrap_or_default();
        let spec = match written.value.get_mut("spec").map(Value::take) {
            Some(spec) => spec,
            None => {
                (written.lines, written.texts) = (in_spec(written.lines), in_spec(written.texts));
                written.value.take()
            }
        };
        let (namespace, owner, name) = (String::new(), String::new(), String::new());
        let mut file = Self { id, namespace, owner, spec, etag: None, name, written };
        file.read_as_written(kind)?;
        Ok(file)
    }

    /// A document of this kind, as it is written in a text.
    ///
    /// # Errors
    /// It is not such a document.
    pub fn of(mut written: Written, kind: DocumentKind) -> Result<Self, YamlError> {
        let error = |line: Option<&u64>, problem: String| YamlError::new(line.copied(), problem);
        let Value::Object(mut fields) = written.value.take() else {
            return Err(error(
                None,
                "this is not a configuration document: it needs `id`, `namespace`, `owner` and `spec`".to_owned(),
            ));
        };
        // Only the objects that `get` prints are ignored. A text such as `profile: standard` is a mistake.
        fields.retain(|name, value| !(value.is_object() && READ_ONLY.contains(&name.as_str())));
        // `get` prints this one as a text, and no spec has such a field.
        fields.remove("migration");
        let mut text = |name: &str| match fields.remove(name) {
            None | Some(Value::Null) => Ok(None),
            Some(Value::String(text)) => Ok(Some(text)),
            // YAML reads an unquoted 2026 as a number.
            Some(_) => match written.texts.get(&format!("/{name}")) {
                Some(text) => Ok(Some(text.clone())),
                None => Err(error(written.lines.get(&format!("/{name}")), format!("`{name}` must be a string"))),
            },
        };
        let (named, etag) = (text("kind")?, text("etag")?);
        let (id, namespace, owner) = (text("id")?, text("namespace")?, text("owner")?);
        if let Some(named) = named.filter(|named| !is_named(kind, named)) {
            let problem =
                format!("the document is a `{}`, but this command expects a `{}`", inert(&named), kind.as_str());
            return Err(error(written.lines.get("/kind"), problem));
        }
        let spec = fields.remove("spec");
        if let Some(name) = fields.keys().next() {
            let next = if published_schema::has_field(kind, name) {
                "move it under `spec`"
            } else {
                "a document has `id`, `namespace`, `owner` and `spec`"
            };
            let problem = format!("unknown field `{}`; {next}", inert(name));
            return Err(error(written.lines.get(&field_pointer("", name)), problem));
        }
        let missing = |name: &str| error(None, format!("`{name}` is missing"));
        let mut file = Self {
            id: id.ok_or_else(|| match kind {
                DocumentKind::Workspace => {
                    error(None, "`id` is missing; `plangate workspace new-id` creates one".to_owned())
                }
                _ => missing("id"),
            })?,
            namespace: namespace.ok_or_else(|| missing("namespace"))?,
            owner: owner.ok_or_else(|| missing("owner"))?,
            spec: spec.ok_or_else(|| missing("spec"))?,
            etag,
            name: String::new(),
            written,
        };
        file.read_as_written(kind)?;
        Ok(file)
    }

    /// Gives single values the type that the schema asks for, and refuses other numbers that would change.
    fn read_as_written(&mut self, kind: DocumentKind) -> Result<(), YamlError> {
        let Self { spec, written, .. } = self;
        // As `null`, a forgotten value would lift a limit or a list of what is allowed.
        let is_empty = |(pointer, text): &(&String, &String)| pointer.starts_with("/spec/") && text.is_empty();
        if let Some((pointer, _)) = written.texts.iter().find(is_empty) {
            let name = pointer.rsplit('/').next().unwrap_or_default();
            let problem = format!("`{}` has no value: give it one, or delete the line", inert(name));
            return Err(YamlError::new(written.lines.get(pointer).copied(), problem));
        }

        let mut numbers = BTreeSet::new();
        published_schema::for_scalars(kind, spec, |value, pointer, expected| {
            let pointer = format!("/spec{pointer}");
            match (expected, &*value) {
                (ScalarType::Text, Value::Number(_) | Value::Bool(_)) => {
                    if let Some(text) = written.texts.get(&pointer) {
                        *value = Value::String(text.clone());
                    }
                }
                (ScalarType::Boolean, Value::String(word)) => {
                    if let Some(truth) = truth(word) {
                        *value = Value::Bool(truth);
                    }
                }
                (ScalarType::Number, Value::Number(_)) => {
                    numbers.insert(pointer);
                }
                (ScalarType::Number, Value::String(text)) => {
                    if let Ok(number) = text.parse() {
                        *value = Value::Number(number);
                    }
                }
                _ => {}
            }
        });
        // The control plane knows one spelling of a time.
        if let (DocumentKind::Grant, Some(until)) = (kind, spec.get_mut("until"))
            && let Some(time) = until.as_str().and_then(typed_time::parse)
        {
            *until = Value::String(time.to_string());
        }
        let spec = &*spec;
        written.require_exact_numbers(|pointer| {
            if numbers.contains(pointer) { None } else { spec.pointer(pointer.strip_prefix("/spec")?) }
        })
    }

    /// Adds the file and the line to a message that names a field of this document.
    pub fn locate(&self, message: &str) -> String {
        let file = if self.name.is_empty() { String::new() } else { format!("`{}`: ", self.name) };
        match self.line_in(message) {
            (message, Some(line)) => format!("{file}line {line}: {message}"),
            (message, None) => message,
        }
    }

    /// A message about the document, and the line that it is about, if the message names a field.
    pub fn line_in(&self, message: &str) -> (String, Option<u64>) {
        let (message, place) = self.place_in(message);
        (message, place.and_then(|place| self.written.lines.get(&place).copied()))
    }

    /// The document as it is in a folder.
    pub fn in_folder(&self, kind: DocumentKind) -> FolderDocument {
        let Self { id, namespace, owner, spec, .. } = self.clone();
        FolderDocument { kind, id, namespace, owner, spec }
    }

    /// A message about the document, and the JSON pointer of the value that it is about.
    fn place_in(&self, message: &str) -> (String, Option<String>) {
        // The control plane has read the spec as a text on one line.
        let Some((problem, rest)) = message.split_once(" at line 1 column ") else {
            return (message.to_owned(), self.first_named(message));
        };
        let digits = rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len());
        let (column, rest) = rest.split_at(digits);
        let unknown = problem.split_once("unknown field `").and_then(|(_, name)| name.split('`').next());
        // With a profile, the column is that of the completed spec, and not of this text.
        if self.spec.get("profile").is_some() || problem.starts_with('`') {
            let is_unknown = |place: &&String| {
                unknown.is_some_and(|name| place.starts_with("/spec/") && place.ends_with(&field_pointer("", name)))
            };
            let place = self.written.lines.keys().find(is_unknown).cloned();
            let place = place.or_else(|| self.first_named(problem).filter(|_| problem.starts_with('`')));
            return (format!("{problem}{rest}"), place);
        }
        let inner = column.parse().map(|column| pointer_at(&self.spec, column)).unwrap_or_default();
        let place = format!("/spec{inner}");
        match unknown {
            Some(name) => (format!("{problem}{rest}"), Some(field_pointer(&place, name))),
            None if inner.is_empty() => (format!("{problem}{rest}"), None),
            None if problem.contains('`') => (format!("{problem}{rest}"), Some(place)),
            None => {
                let names = inner.split('/').filter(|name| !name.is_empty() && name.parse::<usize>().is_err());
                (format!("{problem} (`{}`){rest}", names.collect::<Vec<_>>().join(".")), Some(place))
            }
        }
    }

    /// The JSON pointer of the first field of this text that a message names in backquotes, such as `engine.version`.
    fn first_named(&self, message: &str) -> Option<String> {
        let names = || message.split('`').skip(1).step_by(2);
        let in_spec = names().find_map(|name| {
            let mut place = "/spec".to_owned();
            for part in name.split(['.', '[', ']']).filter(|part| !part.is_empty()) {
                let inner = field_pointer(&place, part);
                // `secrets.variable` names a field in a list.
                if !self.written.lines.contains_key(&inner) {
                    break;
                }
                place = inner;
            }
            (place != "/spec").then_some(place)
        });
        in_spec.or_else(|| {
            names().map(|name| field_pointer("", name)).find(|place| self.written.lines.contains_key(place))
        })
    }
}

/// The places in a spec that is alone in its text, as they are in a document.
fn in_spec<T>(places: BTreeMap<String, T>) -> BTreeMap<String, T> {
    places.into_iter().map(|(place, at)| (format!("/spec{place}"), at)).collect()
}

/// Whether `name` is the name of this kind, in any letter case.
fn is_named(kind: DocumentKind, name: &str) -> bool {
    name.trim().eq_ignore_ascii_case(kind.as_str())
}

/// The kind of document with this name.
///
/// # Errors
/// There is none.
pub fn parse_kind(name: &str) -> Result<DocumentKind, String> {
    DocumentKind::ALL.into_iter().find(|kind| is_named(*kind, name)).ok_or_else(|| {
        let names = DocumentKind::ALL.map(|kind| format!("`{}`", kind.as_str())).join(", ");
        format!("`{}` is not a kind of configuration document; expected one of {names}", inert(name.trim()))
    })
}

/// The truth value of a word that YAML 1.1 has for it.
fn truth(word: &str) -> Option<bool> {
    match word.to_ascii_lowercase().as_str() {
        "yes" | "on" => Some(true),
        "no" | "off" => Some(false),
        _ => None,
    }
}

/// The documents of a text in YAML or JSON, one by one or in a list.
///
/// # Errors
/// The text is neither.
pub fn documents(text: &str) -> Result<Vec<Written>, YamlError> {
    let documents = match serde_json::from_str(text) {
        Ok(value) => {
            // YAML finds the lines, and fields that are there twice. It has no control characters, not even in texts.
            let mut documents = yaml::read(&text.replace(|c: char| c.is_control() && !c.is_ascii_whitespace(), " "))?;
            if let Some(written) = documents.first_mut() {
                // JSON keeps every digit of a number.
                written.value = value;
                written.texts.clear();
            }
            documents
        }
        Err(error) => yaml_documents(text, &error)?,
    };
    Ok(documents.into_iter().flat_map(listed).map(unwrapped).collect())
}

/// The documents of a text that is not JSON because of `error`.
fn yaml_documents(text: &str, error: &serde_json::Error) -> Result<Vec<Written>, YamlError> {
    yaml::check_spaces(text)?;
    yaml::read(text).map_err(|yaml_error| {
        // The error of the format that was probably meant.
        let is_json = text.trim_start().starts_with(['{', '[']);
        let error = YamlError::new(Some(error.line() as u64), "this is not valid JSON");
        foreign_line(text).unwrap_or(if is_json { error } else { yaml_error })
    })
}

/// The first line that belongs to neither format: a mark of git, a comment of other languages, or the frame of a text that was copied.
fn foreign_line(text: &str) -> Option<YamlError> {
    let is_conflict =
        |line: &str| ["<<<<<<< ", ">>>>>>> "].iter().any(|mark| line.starts_with(mark)) || line == "=======";
    let (line, problem) = (1..).zip(text.lines()).find_map(|(number, line)| match line.trim_start() {
        _ if is_conflict(line) => Some((number, "the file contains a Git merge conflict; resolve it")),
        line if line.starts_with("//") => Some((number, "comments start with `#`, not with `//`")),
        line if line.starts_with("```") => Some((number, "this line is a Markdown code fence; delete it")),
        _ => None,
    })?;
    Some(YamlError::new(Some(line), problem))
}

/// The items of a list, or the value itself.
fn listed(mut written: Written) -> Vec<Written> {
    match written.value.take() {
        Value::Array(items) => {
            (0..).zip(items).map(|(index, item)| within(&written, item, &format!("/{index}"))).collect()
        }
        value => vec![Written { value, ..written }],
    }
}

/// The document in a whole answer of the API, or the document itself.
fn unwrapped(mut written: Written) -> Written {
    match written.value.get_mut("document").map(Value::take) {
        Some(document) => within(&written, document, "/document"),
        None => written,
    }
}

/// The part of a text at `pointer`, which has this value.
fn within(written: &Written, value: Value, pointer: &str) -> Written {
    fn inner<T: Clone>(places: &BTreeMap<String, T>, pointer: &str) -> BTreeMap<String, T> {
        let begin = places.range(pointer.to_owned()..).take_while(|(place, _)| place.starts_with(pointer));
        let inside = begin.filter_map(|(place, at)| Some((place.strip_prefix(pointer)?, at)));
        inside
            .filter(|(place, _)| place.is_empty() || place.starts_with('/'))
            .map(|(place, at)| (place.to_owned(), at.clone()))
            .collect()
    }
    Written { value, lines: inner(&written.lines, pointer), texts: inner(&written.texts, pointer) }
}

/// The JSON pointer of the innermost value at a column of the text of `value` on one line.
fn pointer_at(value: &Value, column: usize) -> String {
    fn length(value: &Value) -> usize {
        value.to_string().len()
    }
    let mut from = 1;
    let inner = |part: &Value, from: usize| column >= from && column < from + length(part);
    match value {
        Value::Object(fields) => {
            for (name, part) in fields {
                from += length(&Value::String(name.clone())) + 1;
                if inner(part, from + 1) {
                    return field_pointer("", name) + &pointer_at(part, column - from);
                }
                from += length(part) + 1;
            }
        }
        Value::Array(parts) => {
            for (index, part) in parts.iter().enumerate() {
                if inner(part, from + 1) {
                    return format!("/{index}{}", pointer_at(part, column - from));
                }
                from += length(part) + 1;
            }
        }
        _ => {}
    }
    String::new()
}

#[cfg(test)]
mod tests {
    use plangate_base::untrusted;
    use plangate_records::settings::grant::GrantSpec;
    use serde_json::json;

    use super::*;

    fn read(kind: DocumentKind, text: &str) -> DocumentFile {
        DocumentFile::parse(text, kind).unwrap_or_else(|error| panic!("{error}: {text}"))
    }

    fn error(kind: DocumentKind, text: &str) -> String {
        DocumentFile::parse(text, kind).unwrap_err().to_string()
    }

    #[test]
    fn a_key_without_a_value_is_refused_and_null_is_not() {
        let policy = |text: &str| DocumentFile::parse_spec(text, DocumentKind::Policy).map(|file| file.spec);
        for (text, line) in [
            ("max_monthly_increase:", 1),
            ("deny_output_changes: true\r\nmax_monthly_increase: # later\r\nallow_revisions: false\r\n", 2),
            ("max_changes:\n  total: 5\n  delete:\n", 3),
            ("spec:\n  allowed_types:\n  # - aws_s3_bucket\n", 2),
            ("max_changes: {delete: , total: 5}", 1),
        ] {
            assert_eq!(policy(text).unwrap_err().line, Some(line), "{text}");
        }
        for text in ["max_monthly_increase: null\n", "max_monthly_increase: ~", r#"{"max_monthly_increase":null}"#] {
            assert_eq!(policy(text), Ok(serde_json::json!({ "max_monthly_increase": null })), "{text}");
        }
    }

    #[test]
    fn yaml_and_json_are_the_same_document() {
        let yaml = "kind: principal\nid: ana\nnamespace: 2026\nowner: platform\nspec:\n  person: ana\n  iam:\n    - account: 111122223333\n      role: ana\n    - {account: 000000000012, role: on}\n";
        let file = read(DocumentKind::Principal, yaml);
        let spec = json!({ "person": "ana", "iam": [{ "account": "111122223333", "role": "ana" }, { "account": "000000000012", "role": "on" }] });
        assert_eq!((file.namespace.as_str(), &file.spec), ("2026", &spec));
        let json = json!({ "id": "ana", "namespace": "2026", "owner": "platform", "spec": spec });
        for text in [json.to_string(), json!({ "document": json, "committed": false, "warnings": [] }).to_string()] {
            assert_eq!(read(DocumentKind::Principal, &text).spec, spec);
        }
    }

    #[test]
    fn single_values_are_read_as_they_are_written() {
        let document = |spec: &str| format!("id: w\nnamespace: n\nowner: o\nspec:\n{spec}\n");
        for (kind, spec, expected) in [
            (
                DocumentKind::Workspace,
                "  engine: {version: 1.10}\n  distinct_approver: yes\n  variables: {port: 0.5, answer: yes}",
                json!({ "engine": { "version": "1.10" }, "distinct_approver": true, "variables": { "port": 0.5, "answer": "yes" } }),
            ),
            (
                DocumentKind::Profile,
                "  workspace: {automatic_approval: Off}",
                json!({ "workspace": { "automatic_approval": false } }),
            ),
            (
                DocumentKind::Policy,
                "  max_changes: {total: 1_000, create: '20'}",
                json!({ "max_changes": { "total": 1000, "create": 20 } }),
            ),
        ] {
            assert_eq!(read(kind, &document(spec)).spec, expected);
        }
        for number in ["1.10", "4512e78", "2024_01_15", "+49", "0x1f"] {
            let refused = error(DocumentKind::Workspace, &document(&format!("  variables:\n    tag: {number}")));
            assert_eq!(
                refused,
                format!(
                    "line 6: write `{number}` in quotes, because YAML would read it as a number and change its form"
                )
            );
        }
        let exact = r#"{"id":"w","namespace":"n","owner":"o","spec":{"variables":{"port":1.10}}}"#;
        assert_eq!(read(DocumentKind::Workspace, exact).spec["variables"]["port"].to_string(), "1.10");
    }

    #[test]
    fn what_get_prints_beside_the_spec_is_ignored_and_what_people_write_there_is_not() {
        let document = |more: &str| format!("id: w\nnamespace: n\nowner: o\nspec: {{}}\n{more}\n");
        let printed =
            "lock: {state: free}\nsource: {channel: folder, name: a}\nprofile: {profile: a, set: {}}\nmigration: left";
        assert_eq!(read(DocumentKind::Workspace, &document(printed)).spec, json!({}));
        for (more, next) in [
            ("etag: e\nprofile: standard", "move it under `spec`"),
            ("profile: null", "move it under `spec`"),
            ("status: frozen", "a document has `id`, `namespace`, `owner` and `spec`"),
        ] {
            let refused = error(DocumentKind::Workspace, &document(more));
            assert!(refused.contains("unknown field `") && refused.ends_with(next), "{refused}");
        }
    }

    fn grant(spec: &str) -> DocumentFile {
        let text = format!("id: a\nnamespace: n\nowner: o\nspec:\n  person: ana\n  actions: [read]\n  {spec}\n");
        DocumentFile::parse(&text, DocumentKind::Grant).unwrap()
    }

    #[test]
    fn the_end_of_a_grant_can_have_any_zone() {
        for (typed, sent) in [
            ("2027-01-31T17:00:00+01:00", "2027-01-31T16:00:00Z"),
            ("2027-01-31 16:00:00 UTC", "2027-01-31T16:00:00Z"),
            ("2027-01-31", "2027-01-31"),
        ] {
            assert_eq!(grant(&format!("until: {typed}")).spec["until"], sent);
        }
    }

    #[test]
    fn the_refusal_of_a_grant_names_the_line_and_the_right_form() {
        for (spec, line, expected) in [
            ("until: 31.01.2027", 7, "expected `2027-01-31`"),
            ("workspaces:\n  - '*'\n  - shop", 9, "expected its id"),
        ] {
            let file = grant(spec);
            let refused = untrusted::parse::<GrantSpec>("grant", file.spec.to_string().as_bytes(), 1000).unwrap_err();
            let (message, found) = file.line_in(&refused.to_string());
            assert!(message.contains(expected), "{message}");
            assert_eq!(found, Some(line), "{message}");
        }
    }

    #[test]
    fn errors_name_the_line_and_the_cause() {
        let kind = DocumentKind::Group;
        for (text, expected) in [
            (
                "id: a\nnamespace: n\nownr: o\nspec: {}\n",
                "line 3: unknown field `ownr`; a document has `id`, `namespace`, `owner` and `spec`",
            ),
            ("id: a\nnamespace: n\nspec: {}\n", "`owner` is missing"),
            (
                "kind: policy\nid: a\nnamespace: n\nowner: o\nspec: {}\n",
                "line 1: the document is a `policy`, but this command expects a `group`",
            ),
            ("", "the file contains no configuration document"),
            (
                "id: a\n---\nid: b\n",
                "the file contains several documents, but this command writes only one; use `plangate config apply`",
            ),
            ("members: [\n", "line 1: "),
            ("// the team\n{\"id\": \"a\"}\n", "line 1: comments start with `#`"),
            ("```yaml\nid: a\n```\n", "line 1: this line is a Markdown code fence"),
            ("{\"id\": \"a\",\n \"spec\": ] }", "line 2: this is not valid JSON"),
            ("id: [a]\nnamespace: n\nowner: o\nspec: {}\n", "line 1: `id` must be a string"),
            ("- a\n", "this is not a configuration document: it needs `id`, `namespace`, `owner` and `spec`"),
            (
                "id: a\n<<<<<<< HEAD\nowner: a\n=======\nowner: b\n>>>>>>> b\n",
                "line 2: the file contains a Git merge conflict",
            ),
            ("id: a\nowner: b\n=======\n", "line 3: the file contains a Git merge conflict"),
            ("id:\u{a0}a\n", "line 1: this line has a no-break space"),
        ] {
            assert!(error(kind, text).starts_with(expected), "{}", error(kind, text));
        }
        let twice = "{\"id\": \"a\",\n\"id\": \"b\"}";
        assert_eq!(error(kind, twice), "line 2: the key `id` appears twice");
        // Neither character hides the field in JSON, where texts can have it.
        for text in ["a:\u{a0}b", "\u{7f}"] {
            let twice = format!("{{\"id\":\"a\",\"owner\":\"{text}\",\"spec\":{{\"members\":[],\n\"members\":[]}}}}");
            assert_eq!(error(kind, &twice), "line 2: the key `members` appears twice");
        }
        let latin = yaml::utf8(b"id: a\nowner: J\xf6rg\n".to_vec()).unwrap_err().to_string();
        assert_eq!(latin, "line 2: the file is not valid UTF-8: save it as UTF-8");
    }

    #[test]
    fn a_list_has_several_documents_with_their_own_lines() {
        for text in ["- id: a\n- id: b\n  spec: {}\n", "[{\"id\": \"a\"},\n{\"id\": \"b\",\n\"spec\": {}}]"] {
            let found = documents(text).unwrap();
            assert_eq!((found.len(), &found[0].value, found[1].lines[""]), (2, &json!({ "id": "a" }), 2), "{text}");
            assert_eq!(found[1].lines["/spec"], 3);
        }
    }

    #[test]
    fn refusals_get_the_line_of_the_field() {
        let text = "id: w\nnamespace: n\nowner: o\nspec:\n  name: shop\n  engine:\n    name: opentofu\n    version: latest\n  manages_gate: maybe\n  sealed: x\n  secrets:\n    - {variable: 1a}\n";
        let own = read(DocumentKind::Workspace, text);
        let spec = own.spec.to_string();
        let column = |part: &str| spec.find(part).unwrap() + part.len();
        let with_profile = read(DocumentKind::Workspace, &format!("{text}  profile: standard\n"));
        for (file, message, expected) in [
            (
                &own,
                "`engine.version` must be an exact version; correct it".to_owned(),
                "line 8: `engine.version` must be an exact version; correct it",
            ),
            (
                &own,
                "`secrets.variable` must be a valid input variable name".to_owned(),
                "line 11: `secrets.variable` must be a valid input variable name",
            ),
            (&own, "`owner` must be shorter".to_owned(), "line 3: `owner` must be shorter"),
            (
                &own,
                format!("a value has the wrong type or format at line 1 column {}; correct it", column("\"maybe\"")),
                "line 9: a value has the wrong type or format (`manages_gate`); correct it",
            ),
            (
                &own,
                format!("unknown field `sealed` at line 1 column {}; correct it", column("\"sealed\"")),
                "line 10: unknown field `sealed`; correct it",
            ),
            (&own, "there is nothing to name".to_owned(), "there is nothing to name"),
            (&with_profile, "missing field `name` at line 1 column 15".to_owned(), "missing field `name`"),
            // The control plane has added the fields of the profile before it read the spec.
            (
                &with_profile,
                "unknown field `sealed` at line 1 column 15; correct it".to_owned(),
                "line 10: unknown field `sealed`; correct it",
            ),
            (
                &with_profile,
                "a value has the wrong type or format at line 1 column 15".to_owned(),
                "a value has the wrong type or format",
            ),
            (
                &with_profile,
                "`spec` sets `engine.version`, which the profile does not allow; a workspace can set only: name"
                    .to_owned(),
                "line 8: `spec` sets `engine.version`, which the profile does not allow; a workspace can set only: name",
            ),
        ] {
            assert_eq!(file.locate(&message), expected);
        }
    }
}
