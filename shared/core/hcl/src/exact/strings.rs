//! The functions of strings and documents. Only those that move their arguments accept a hole.

use super::scope::ExactScope;
use super::value::ExactValue::{Failed, Null};
use super::value::{ExactValue, Form, ScalarKind, has_hole, hole_number};
use crate::eval::{AbstractValue, Concatenation, call_function};

const CONCATENATION: Concatenation = Concatenation { max_bytes: 256 * 1024, keeps_alternatives: false };

impl ExactScope<'_> {
    pub(super) fn concatenate<'v>(&self, parts: impl IntoIterator<Item = &'v ExactValue>) -> Option<ExactValue> {
        let (mut text, mut is_loose) = (String::new(), false);
        for part in parts {
            if matches!(part, Null { .. }) {
                return Some(Failed);
            }
            self.context.budget().spend(part.size())?;
            text.push_str(&part.scalar()?.text);
            is_loose |= part.scalar()?.is_document();
        }
        Some(ExactValue::with_holes(text, is_loose))
    }

    pub(super) fn call_for_strings(&self, name: &str, arguments: &[ExactValue]) -> Option<ExactValue> {
        match (name, arguments) {
            ("jsonencode", [value]) => value.to_json().map(|(text, is_loose)| ExactValue::with_holes(text, is_loose)),
            ("jsondecode", [text]) => {
                let json = serde_json::from_str(&text.scalar().filter(|text| !text.is_document())?.text).ok()?;
                // An escape could spell a hole.
                let is_plain = !text.scalar()?.text.to_ascii_lowercase().contains("\\udb");
                is_plain.then(|| {
                    ExactValue::from_json(&json, Form::List, |text| ExactValue::with_holes(text.to_owned(), false))
                })
            }
            ("join", [separator @ ExactValue::Scalar(_), list]) => {
                let items = list.as_list()?.ordered()?;
                if items.is_empty() {
                    self.doubt();
                }
                self.concatenate(items.iter().flat_map(|item| [separator, item]).skip(1))
            }
            ("format", [format, ..]) if format.plain().is_some() => moved(name, arguments),
            ("formatlist", [format, values @ ..]) if format.plain().is_some() => self.format_list(format, values),
            ("trimspace" | "chomp", [_]) => moved(name, arguments),
            ("replace", [text, from, to]) if from.plain()?.starts_with("/[") => {
                if to.plain() != Some("") {
                    return None;
                }
                let text = text.plain()?;
                let class = CharacterClass::parse(from.plain()?)?;
                Some(ExactValue::from_text(&text.replace(|one| class.contains(one), "")))
            }
            ("replace", [text, from, to]) if can_replace(text, from.plain()?, to) => moved(name, arguments),
            // Configurations trim `:*` from the ARN of a log group. No hole has a `*`.
            ("trimsuffix", [text, suffix]) if suffix.plain() == Some(":*") => {
                let known_end = text
                    .scalar()
                    .filter(|text| !text.is_document())?
                    .text
                    .rsplit(|one| hole_number(one).is_some())
                    .next()?;
                (known_end != "*" || text.plain().is_some()).then(|| moved(name, arguments))?
            }
            ("substr", [text, start, length]) => {
                let rest =
                    text.plain().filter(|text| text.is_ascii() && !text.contains('\r'))?.get(start.to_count()?..)?;
                Some(ExactValue::from_text(rest.get(..length.to_count()?).unwrap_or(rest)))
            }
            ("title", [text]) => {
                let text = text.plain().filter(|text| text.is_ascii())?;
                let starts =
                    std::iter::once(true).chain(text.chars().map(|one| !one.is_ascii_alphanumeric() && one != '_'));
                let letters = text
                    .chars()
                    .zip(starts)
                    .map(|(one, is_start)| if is_start { one.to_ascii_uppercase() } else { one });
                Some(ExactValue::from_text(&letters.collect::<String>()))
            }
            ("startswith" | "endswith" | "strcontains", [text, part]) => {
                let (text, part) = text.plain().zip(part.plain())?;
                Some(ExactValue::from_bool(match name {
                    "startswith" => text.starts_with(part),
                    "endswith" => text.ends_with(part),
                    _ => text.contains(part),
                }))
            }
            ("lower" | "upper" | "trimprefix" | "trimsuffix" | "split" | "basename" | "dirname", _) => {
                arguments.iter().all(|argument| argument.plain().is_some()).then(|| moved(name, arguments))?
            }
            _ => None,
        }
    }

    fn format_list(&self, format: &ExactValue, values: &[ExactValue]) -> Option<ExactValue> {
        let lists = Vec::from_iter(values.iter().filter_map(ExactValue::as_list));
        let length = lists.first()?.items.len();
        let is_ordered = lists.iter().all(|list| list.is_ordered);
        if lists.iter().any(|list| list.items.len() != length) || lists.len() > 1 && !is_ordered {
            return None;
        }

        self.doubt();
        let item = |position: usize| {
            let pick =
                |value: &ExactValue| value.as_list().map_or(Some(value), |list| list.items.get(position)).cloned();
            let arguments = Option::<Vec<_>>::from_iter(std::iter::once(format).chain(values).map(pick))?;
            self.charged(moved("format", &arguments)?)
        };
        Some(ExactValue::list(Option::from_iter((0..length).map(item))?, Form::List, is_ordered))
    }
}

/// The one kind of regular expression that is evaluated: `/[^0-9A-Za-z-]*/`, with which modules remove characters from a name.
struct CharacterClass {
    ranges: Vec<(char, char)>,
    is_negated: bool,
}

impl CharacterClass {
    fn parse(pattern: &str) -> Option<Self> {
        let (class, repetition) = pattern.strip_prefix("/[")?.strip_suffix('/')?.split_once(']')?;
        let is_negated = class.starts_with('^');
        let class = Vec::from_iter(class.chars().skip(is_negated.into()));
        let is_simple =
            !class.is_empty() && class.iter().all(|one| one.is_ascii_alphanumeric() || "-_. ".contains(*one));

        let mut ranges = Vec::new();
        let mut rest = class.as_slice();
        while let Some((first, after)) = rest.split_first() {
            let (last, after) = if let ['-', last, after @ ..] = after { (last, after) } else { (first, after) };
            // The engine rejects a range that is reversed, and a `-` in the middle that is no range.
            (first <= last && (*first != '-' || first == last && (ranges.is_empty() || after.is_empty())))
                .then_some(())?;
            ranges.push((*first, *last));
            rest = after;
        }
        (is_simple && ["", "*", "+"].contains(&repetition)).then_some(Self { ranges, is_negated })
    }

    fn contains(&self, character: char) -> bool {
        self.ranges.iter().any(|(first, last)| (*first..=*last).contains(&character)) != self.is_negated
    }
}

/// Calls the other evaluator's function, to which a hole is a character like any other.
fn moved(name: &str, arguments: &[ExactValue]) -> Option<ExactValue> {
    let scalars = Option::<Vec<_>>::from_iter(arguments.iter().map(ExactValue::scalar))?;
    let values = Vec::from_iter(scalars.iter().map(|scalar| match scalar.kind {
        ScalarKind::Number => AbstractValue::from_digits(&scalar.text),
        ScalarKind::Bool | ScalarKind::String => AbstractValue::from_string(&*scalar.text),
    }));
    let result = call_function(name, &values, CONCATENATION);
    match result.to_exact_string() {
        Some(text) => Some(ExactValue::with_holes(text, scalars.iter().any(|scalar| scalar.is_document()))),
        None => Some(ExactValue::tuple(result.to_exact_strings()?.iter().map(|text| ExactValue::from_text(text)))),
    }
}

/// Modules fill placeholders such as `_S3_BUCKET_ARN_` or `%BUCKET%` into a finished policy. A placeholder must not be a part of the
/// layout of JSON or of an escape in it, and must not begin in a hole, which has only letters, digits and `-.:`.
fn can_replace(text: &ExactValue, from: &str, to: &ExactValue) -> bool {
    let (Some(scalar), Some(to)) = (text.scalar(), to.scalar()) else { return false };
    if text.plain().is_some() {
        return true;
    }

    const MARKS: [char; 6] = ['_', '%', '@', '#', '$', '!'];
    let is_word = from.chars().all(|one| one.is_ascii_alphanumeric() || MARKS.contains(&one) || "-.:/{}".contains(one));
    let has_name = from.contains(|one: char| {
        MARKS.contains(&one) || (one.is_ascii_alphabetic() && !one.is_ascii_hexdigit() && one != 'u')
    });
    let is_placeholder =
        is_word && has_name && !from.starts_with('/') && (from.starts_with(MARKS) || !has_hole(&scalar.text));
    let mut before_holes = scalar.text.split(|one| hole_number(one).is_some()).rev().skip(1);
    let can_end_in_hole = has_hole(&scalar.text)
        && before_holes
            .any(|known| (1..from.len()).filter_map(|end| from.get(..end)).any(|start| known.ends_with(start)));
    is_placeholder && !can_end_in_hole && !to.text.contains(['"', '\\'])
}
