//! String functions, and concatenation in templates.

use super::unknown_result;
use crate::eval::number::Decimal;
use crate::eval::string::{Gap, PartialString, StringPart};
use crate::eval::value::{AbstractValue, MAX_ALTERNATIVES, ValueShape};

/// The precision and size limit of string concatenation.
#[derive(Clone, Copy)]
pub struct Concatenation {
    /// The length beyond which a string becomes a gap.
    pub max_bytes: usize,
    /// Whether `"a${var.unknown ? 1 : 2}"` is `a1` or `a2`. Otherwise it is `a` and a gap.
    pub keeps_alternatives: bool,
}

impl Concatenation {
    /// Wraps a string in a value, or replaces it with a gap if it exceeds the limit.
    pub fn limit(self, text: PartialString) -> AbstractValue {
        if text.byte_len() > self.max_bytes {
            AbstractValue::from_string(text.to_gap())
        } else {
            AbstractValue::from_string(text)
        }
    }

    /// Concatenates the parts. The result does not carry their origins.
    pub fn concat<'v>(self, parts: impl IntoIterator<Item = &'v AbstractValue>) -> AbstractValue {
        let mut result = AbstractValue::from_string("");
        for part in parts {
            let prefixes = result.possible_strings();
            let mut suffixes = part.possible_strings();
            if !self.keeps_alternatives && suffixes.len() > 1 {
                suffixes = vec![Gap::Anything.into()];
            }
            if prefixes.len() * suffixes.len() > MAX_ALTERNATIVES {
                result = AbstractValue::from_string(Gap::Anything);
                continue;
            }

            let strings = prefixes.iter().flat_map(|start| suffixes.iter().map(|end| start.concat(end.clone())));
            result = strings.map(|text| self.limit(text)).collect();
        }
        result
    }
}

pub(super) fn call(name: &str, arguments: &[AbstractValue], concatenation: Concatenation) -> Option<AbstractValue> {
    let map_strings = |strings: &AbstractValue, result: &dyn Fn(&PartialString) -> Option<AbstractValue>| {
        let results: Vec<Option<AbstractValue>> = strings.possible_strings().iter().map(result).collect();
        let unknown = if results.iter().any(Option::is_none) { Some(unknown_result(arguments)) } else { None };
        Some(results.into_iter().flatten().chain(unknown).collect())
    };

    match (name, arguments) {
        ("format", [formats, values @ ..]) => {
            map_strings(formats, &|format| Some(concatenation.concat(&expand_format(format, values)?)))
        }
        ("join", [separator, _]) if separator.possible_strings().is_empty() => Some(AbstractValue::failure()),
        ("join", [separator, list]) => {
            let items = list.items()?;
            Some(concatenation.concat(items.iter().flat_map(|item| [separator, item]).skip(1)))
        }
        ("split", [separator, strings]) => {
            let separator = separator.to_exact_string().filter(|separator| !separator.is_empty())?;
            let split =
                |text: &str| ValueShape::Tuple(text.split(&separator).map(AbstractValue::from_string).collect());
            map_strings(strings, &|text| Some(split(text.as_exact()?).into()))
        }
        ("basename", [paths]) => map_strings(paths, &|path| Some(AbstractValue::from_string(basename(path)))),
        (
            "dirname" | "lower" | "upper" | "trimspace" | "chomp" | "trimprefix" | "trimsuffix" | "replace",
            [strings, others @ ..],
        ) => {
            let others: Option<Vec<String>> = others.iter().map(AbstractValue::to_exact_string).collect();
            map_strings(strings, &|text| {
                let edited = transform(name, text, others.as_deref()?, concatenation.max_bytes)?;
                Some(concatenation.limit(edited))
            })
        }
        _ => None,
    }
}

fn transform(name: &str, text: &PartialString, arguments: &[String], max_bytes: usize) -> Option<PartialString> {
    if let ("trimsuffix", [suffix]) = (name, arguments)
        && let Some(start) = text.strip_suffix(suffix)
    {
        return Some(start);
    }

    let text = text.as_exact()?;
    Some(match (name, arguments) {
        ("trimsuffix", [_]) => text.into(),
        ("trimprefix", [prefix]) => text.strip_prefix(prefix.as_str()).unwrap_or(text).into(),
        ("trimspace", []) => text.trim().into(),
        ("chomp", []) => text.trim_end_matches(['\r', '\n']).into(),
        ("lower", []) => convert_case(text, char::to_lowercase)?.into(),
        ("upper", []) => convert_case(text, char::to_uppercase)?.into(),
        ("dirname", []) => dirname(text).into(),
        ("replace", [from, to]) => {
            let is_regular_expression = from.len() > 1 && from.starts_with('/') && from.ends_with('/');
            if is_regular_expression || text.matches(from.as_str()).count().saturating_mul(to.len()) > max_bytes {
                return None;
            }
            text.replace(from.as_str(), to).into()
        }
        _ => return None,
    })
}

/// Converts case one character to one, as the engines do, so `ß` does not become `SS`. Returns `None` beyond the common
/// Latin, Greek and Cyrillic letters, where the result depends on the Unicode version.
fn convert_case<Chars: Iterator<Item = char>>(text: &str, change: fn(char) -> Chars) -> Option<String> {
    let mut result = String::new();
    for character in text.chars() {
        let is_common = matches!(character, '\0'..='\u{17f}' | '\u{386}'..='\u{45f}');
        match Vec::from_iter(change(character)).as_slice() {
            [changed] if is_common || *changed == character => result.push(*changed),
            _ => return None,
        }
    }
    Some(result)
}

fn basename(path: &PartialString) -> PartialString {
    match path.split("/").into_iter().rfind(|name| name.as_exact() != Some("")) {
        Some(name) if name.as_exact().is_some() => name,
        Some(_) => Gap::NoParent.into(),
        None if path.as_exact() == Some("") => ".".into(),
        None => "/".into(),
    }
}

/// Returns the normalized path before the last slash: `a/../b/c` gives `b`.
fn dirname(path: &str) -> String {
    let is_absolute = path.starts_with('/');
    let directory = path.rsplit_once('/').map_or("", |(directory, _)| directory);

    let mut names = Vec::new();
    for name in directory.split('/') {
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

/// Expands a `format` call into parts to concatenate. Supports only the verbs `%s`, `%d`, `%v` and `%%`.
fn expand_format(format: &PartialString, values: &[AbstractValue]) -> Option<Vec<AbstractValue>> {
    if !format.is_fixed() {
        return None;
    }

    let mut values = values.iter();
    let mut parts = Vec::new();
    for part in format.parts() {
        let StringPart::Known(known) = part else {
            parts.push(AbstractValue::from_string(Gap::Repository));
            continue;
        };

        let mut rest = known.as_str();
        while let Some((before, specifier)) = rest.split_once('%') {
            let (verb, after) = specifier.split_at_checked(1)?;
            parts.push(AbstractValue::from_string(before));
            parts.push(match verb {
                "%" => AbstractValue::from_string("%"),
                "s" => values.next()?.clone(),
                "d" => values.next()?.map_shapes(format_integer),
                "v" => values.next()?.map_shapes(format_default),
                _ => return None,
            });
            rest = after;
        }
        parts.push(AbstractValue::from_string(rest));
    }

    if values.next().is_some() { None } else { Some(parts) }
}

fn format_integer(shape: &ValueShape) -> AbstractValue {
    let Some(text) = shape.to_partial_string() else { return AbstractValue::failure() };
    match text.as_exact().and_then(Decimal::parse) {
        Some(number) if number.is_integer() => ValueShape::Number(number).into(),
        _ => AbstractValue::from_string(text.to_gap()),
    }
}

fn format_default(shape: &ValueShape) -> AbstractValue {
    match shape {
        ValueShape::Null => AbstractValue::from_string("null"),
        // Other numbers may be printed with an exponent.
        ValueShape::Number(number) if number.is_integer() && number.as_str().len() <= 6 => shape.clone().into(),
        ValueShape::Bool(_) | ValueShape::String(_) | ValueShape::Unknown(_) => shape.clone().into(),
        other => unknown_result(&[other.clone().into()]),
    }
}
