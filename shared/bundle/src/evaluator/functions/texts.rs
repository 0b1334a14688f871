//! Functions of texts, and the concatenation in templates.

use super::unknown_result;
use crate::evaluator::number::Number;
use crate::evaluator::text::{Gap, Part, Text};
use crate::evaluator::value::{MOST_ALTERNATIVES, Shape, Value};

/// How texts are put together.
#[derive(Clone, Copy)]
pub(crate) struct Concatenation {
    /// A longer text becomes a gap.
    pub(crate) most_bytes: usize,
    /// Whether `"a${var.unknown ? 1 : 2}"` is `a1` or `a2`. Otherwise it is `a` and a gap.
    pub(crate) keeps_alternatives: bool,
}

impl Concatenation {
    pub(crate) fn text(self, text: Text) -> Value {
        if text.size() > self.most_bytes { Value::text(text.as_gap()) } else { Value::text(text) }
    }

    /// All parts as one text, without their origins.
    pub(crate) fn of<'v>(self, parts: impl IntoIterator<Item = &'v Value>) -> Value {
        let mut whole = Value::text("");
        for part in parts {
            let starts = whole.possible_texts();
            let mut ends = part.possible_texts();
            if !self.keeps_alternatives && ends.len() > 1 {
                ends = vec![Gap::Anything.into()];
            }
            if starts.len() * ends.len() > MOST_ALTERNATIVES {
                whole = Value::text(Gap::Anything);
                continue;
            }
            let texts = starts.iter().flat_map(|start| ends.iter().map(|end| start.followed_by(end.clone())));
            whole = texts.map(|text| self.text(text)).collect();
        }
        whole
    }
}

pub(super) fn call(name: &str, arguments: &[Value], concatenation: Concatenation) -> Option<Value> {
    let for_each_text = |texts: &Value, result: &dyn Fn(&Text) -> Option<Value>| {
        let results: Vec<Option<Value>> = texts.possible_texts().iter().map(result).collect();
        let unknown = if results.iter().any(Option::is_none) { Some(unknown_result(arguments)) } else { None };
        Some(results.into_iter().flatten().chain(unknown).collect())
    };
    match (name, arguments) {
        ("format", [formats, values @ ..]) => {
            for_each_text(formats, &|format| Some(concatenation.of(&formatted(format, values)?)))
        }
        ("join", [separator, _]) if separator.possible_texts().is_empty() => Some(Value::failure()),
        ("join", [separator, list]) => {
            let items = list.items()?;
            Some(concatenation.of(items.iter().flat_map(|item| [separator, item]).skip(1)))
        }
        ("split", [separator, texts]) => {
            let separator = separator.exact().filter(|separator| !separator.is_empty())?;
            let split = |text: &str| Shape::Tuple(text.split(&separator).map(Value::text).collect());
            for_each_text(texts, &|text| Some(split(text.exact()?).into()))
        }
        ("basename", [paths]) => for_each_text(paths, &|path| Some(Value::text(basename(path)))),
        (
            "dirname" | "lower" | "upper" | "trimspace" | "chomp" | "trimprefix" | "trimsuffix" | "replace",
            [texts, others @ ..],
        ) => {
            let others: Option<Vec<String>> = others.iter().map(Value::exact).collect();
            for_each_text(texts, &|text| {
                let edited = edited(name, text, others.as_deref()?, concatenation.most_bytes)?;
                Some(concatenation.text(edited))
            })
        }
        _ => None,
    }
}

fn edited(name: &str, text: &Text, arguments: &[String], most_bytes: usize) -> Option<Text> {
    if let ("trimsuffix", [suffix]) = (name, arguments)
        && let Some(start) = text.strip_suffix(suffix)
    {
        return Some(start);
    }
    let text = text.exact()?;
    Some(match (name, arguments) {
        ("trimsuffix", [_]) => text.into(),
        ("trimprefix", [prefix]) => text.strip_prefix(prefix.as_str()).unwrap_or(text).into(),
        ("trimspace", []) => text.trim().into(),
        ("chomp", []) => text.trim_end_matches(['\r', '\n']).into(),
        ("lower", []) => with_case(text, char::to_lowercase)?.into(),
        ("upper", []) => with_case(text, char::to_uppercase)?.into(),
        ("dirname", []) => dirname(text).into(),
        ("replace", [from, to]) => {
            let is_regular_expression = from.len() > 1 && from.starts_with('/') && from.ends_with('/');
            if is_regular_expression || text.matches(from.as_str()).count().saturating_mul(to.len()) > most_bytes {
                return None;
            }
            text.replace(from.as_str(), to).into()
        }
        _ => return None,
    })
}

/// The engines change each letter into one letter, so `ß` does not become `SS`. Beyond the common Latin, Greek and Cyrillic letters,
/// the result depends on the version of Unicode.
fn with_case<Letters: Iterator<Item = char>>(text: &str, change: fn(char) -> Letters) -> Option<String> {
    let mut result = String::new();
    for letter in text.chars() {
        let is_common = matches!(letter, '\0'..='\u{17f}' | '\u{386}'..='\u{45f}');
        match Vec::from_iter(change(letter)).as_slice() {
            [changed] if is_common || *changed == letter => result.push(*changed),
            _ => return None,
        }
    }
    Some(result)
}

fn basename(path: &Text) -> Text {
    match path.split("/").into_iter().rfind(|name| name.exact() != Some("")) {
        Some(name) if name.exact().is_some() => name,
        Some(_) => Gap::NoParent.into(),
        None if path.exact() == Some("") => ".".into(),
        None => "/".into(),
    }
}

/// All before the last slash, in its shortest form: `a/../b/c` gives `b`.
fn dirname(path: &str) -> String {
    let is_absolute = path.starts_with('/');
    let folder = path.rsplit_once('/').map_or("", |(folder, _)| folder);
    let mut names = Vec::new();
    for name in folder.split('/') {
        match name {
            "" | "." => {}
            ".." if is_absolute || names.last().is_some_and(|last| *last != "..") => drop(names.pop()),
            name => names.push(name),
        }
    }
    match names.join("/") {
        names if is_absolute => format!("/{names}"),
        names if names.is_empty() => ".".to_owned(),
        names => names,
    }
}

/// The parts of the result of `format`. `None` for other verbs than `%s`, `%d`, `%v` and `%%`.
fn formatted(format: &Text, values: &[Value]) -> Option<Vec<Value>> {
    if !format.is_fixed() {
        return None;
    }
    let mut values = values.iter();
    let mut parts = Vec::new();
    for part in format.parts() {
        let Part::Known(known) = part else {
            parts.push(Value::text(Gap::Repository));
            continue;
        };
        let mut rest = known.as_str();
        while let Some((before, behind)) = rest.split_once('%') {
            let (verb, after) = behind.split_at_checked(1)?;
            parts.push(Value::text(before));
            parts.push(match verb {
                "%" => Value::text("%"),
                "s" => values.next()?.clone(),
                "d" => values.next()?.map_shapes(as_whole_number),
                "v" => values.next()?.map_shapes(in_default_format),
                _ => return None,
            });
            rest = after;
        }
        parts.push(Value::text(rest));
    }
    if values.next().is_some() { None } else { Some(parts) }
}

fn as_whole_number(shape: &Shape) -> Value {
    let Some(text) = shape.as_text() else { return Value::failure() };
    match text.exact().and_then(Number::parse) {
        Some(number) if number.is_whole() => Shape::Number(number).into(),
        _ => Value::text(text.as_gap()),
    }
}

fn in_default_format(shape: &Shape) -> Value {
    match shape {
        Shape::Null => Value::text("null"),
        // Others can get an exponent.
        Shape::Number(number) if number.is_whole() && number.as_str().len() <= 6 => shape.clone().into(),
        Shape::Bool(_) | Shape::Text(_) | Shape::Unknown(_) => shape.clone().into(),
        other => unknown_result(&[other.clone().into()]),
    }
}
