//! Compares values: objects by field, lists by element, JSON and YAML texts by their values, and other texts by line.

mod filler;
mod pairing;
mod parts;
mod sequence;
mod yaml;

use std::borrow::{Borrow, Cow};
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use plangate_base::display::inert;
use plangate_plan::actions::Actions;
use plangate_plan::display::{SENSITIVE, inline, quoted, rows};
use plangate_plan::path::{self, PathStep};
use plangate_plan::value::Value;
use plangate_redacted_plan::{OutputChange, Shown};
use plangate_secrets::decode_user_data;

use crate::model::{Content, Line, Mark, Row};

use filler::Nesting;
pub(super) use filler::{Filler, is_filler};
use pairing::{Pair, content, says_something};
pub(super) use pairing::{keeps_positions, name, pairs};
pub(super) use parts::joined;
pub(super) use plangate_plan::display::UNKNOWN;
use sequence::gaps;

/// A hidden value of which the projection does not say whether it changes.
pub(super) const MAY_CHANGE: &str = "(sensitive value, may change)";
/// A value of a grouped diff that is in a table. No value of a plan prints like this, because strings have quotes.
pub(super) const DIFFERS: &str = "(differs by workspace)";
/// Stands for the old values of workspaces that all get the same new one.
pub(super) const VARIOUS: &str = "(various)";
/// The remark on an unchanged element that passes others.
pub(super) const ONLY_MOVES: &str = "only its position changes";

/// The remark on user data that is shown as its script.
const DECODED: &str = "decoded";

/// The longest text that is shown whole in a change on one line, in characters.
const SHORT: usize = 120;
/// How much of an equal part is shown beside a difference, in characters.
const BESIDE: usize = 24;
/// How many equal lines are shown beside a difference.
const CONTEXT: usize = 1;

/// One side of a change. `None` if the path does not exist on this side.
pub(super) type Side<'v> = Option<Shown<&'v Value<'v>>>;

impl Line {
    pub(super) fn new(mark: Mark, path: &str, content: Content) -> Self {
        Self { mark, path: inert(path), content, remark: None }
    }

    pub(super) fn value(mark: Mark, path: &str, value: impl Into<String>) -> Self {
        Self::new(mark, path, Content::Value(value.into()))
    }

    /// Whether it usually follows from other changes: the provider computes the value anew, or an empty one comes or goes.
    pub(super) fn is_side_effect(&self) -> bool {
        let is_unknown = matches!(&self.content, Content::Change(_, after) | Content::Value(after) if after == UNKNOWN);
        let is_element = self.path.ends_with(']');
        is_unknown || (self.is_empty() && !is_element)
    }

    /// Whether it has one value, which is empty.
    pub(super) fn is_empty(&self) -> bool {
        matches!(&self.content, Content::Value(value) if ["\"\"", "[]", "{}"].contains(&value.as_str()))
    }
}

/// Whether `rest` continues a path, or is its end.
pub(super) fn is_below(rest: &str) -> bool {
    rest.is_empty() || rest.starts_with(['.', '['])
}

/// A value that is not shown, and why.
const fn hidden<V>(shown: &Shown<V>) -> &'static str {
    match shown {
        Shown::Sensitive => SENSITIVE,
        Shown::Known(_) | Shown::Unknown => UNKNOWN,
    }
}

/// A value on one line, or why it is not shown.
pub(super) fn shown<'v>(shown: &Shown<impl Borrow<Value<'v>>>) -> String {
    match shown {
        Shown::Known(value) => match value.borrow() {
            Value::String(text) => {
                Value::of_document(text).map_or_else(|| quoted(text), |parsed| format!("JSON {}", inline(&parsed)))
            }
            value => inline(value),
        },
        other => hidden(other).to_owned(),
    }
}

pub(super) fn borrow<'v>(shown: &'v Shown<Value<'v>>) -> Shown<&'v Value<'v>> {
    match shown {
        Shown::Known(value) => Shown::Known(value),
        Shown::Unknown => Shown::Unknown,
        Shown::Sensitive => Shown::Sensitive,
    }
}

/// The lines of an output. `None` if it does not change.
pub(super) fn output(output: &OutputChange<'_, Value<'_>>) -> Option<Line> {
    let mark = match output.actions {
        Actions::NoOp => return None,
        Actions::Create => Mark::Add,
        Actions::Delete => Mark::Remove,
        _ => Mark::Change,
    };
    let before = output.before.as_ref().map(shown);
    let after = shown(&output.after);
    let content = match (mark, before) {
        (Mark::Remove, before) => Content::Value(before.unwrap_or_else(|| "(removed)".to_owned())),
        (Mark::Change, Some(before)) => Content::Change(before, after),
        _ => Content::Value(after),
    };
    Some(Line::new(mark, &output.name, content))
}

/// Adds the lines of one attribute. An unchanged attribute has none.
pub(super) fn attribute(path: &str, before: Side<'_>, after: Side<'_>, filler: Filler, lines: &mut Vec<Line>) {
    let line = match (before, after) {
        (Some(Shown::Known(before)), Some(Shown::Known(after)))
            if filler == Filler::Omitted && is_filler(path, before) && is_filler(path, after) =>
        {
            return;
        }
        (None | Some(Shown::Known(Value::Null)), Some(Shown::Known(value))) => {
            return whole(path, &filler.shown(value, Nesting::Field), Mark::Add, lines);
        }
        (Some(Shown::Known(value)), None) => {
            return whole(path, &filler.shown(value, Nesting::Field), Mark::Remove, lines);
        }
        (Some(Shown::Known(before)), Some(Shown::Known(after))) => return change(path, before, after, filler, lines),
        (None, None) => return,
        // The projection does not contain whether a sensitive value changes. So it always has a line, without a mark.
        (Some(Shown::Sensitive), Some(Shown::Sensitive)) => Line::value(Mark::None, path, MAY_CHANGE),
        (Some(before), Some(after)) => Line::new(Mark::Change, path, Content::Change(shown(&before), shown(&after))),
        (None, Some(after)) => Line::value(Mark::Add, path, hidden(&after)),
        (Some(before), None) => Line::value(Mark::Remove, path, hidden(&before)),
    };
    lines.push(line);
}

/// Adds the lines of a value that exists on one side only. Each field of an object has its own path, so that an attribute
/// looks the same whether a part of it is hidden or not. `null` has no line.
fn whole(path: &str, value: &Value<'_>, mark: Mark, lines: &mut Vec<Line>) {
    match value {
        Value::Null => {}
        Value::Object(fields) if !fields.is_empty() => {
            for (key, field) in fields {
                whole(&below(path, PathStep::Key(key)), field, mark, lines);
            }
        }
        _ => lines.push(match value.text().and_then(|text| decode_user_data(path, text)) {
            Some(script) => Line {
                remark: Some(DECODED.to_owned()),
                ..Line::new(mark, path, on_one_side(&Value::String(script.into()), mark))
            },
            None => Line::new(mark, path, on_one_side(value, mark)),
        }),
    }
}

/// A value that is added or removed.
fn on_one_side(value: &Value<'_>, mark: Mark) -> Content {
    let with_mark = |rows: Vec<String>| match <[String; 1]>::try_from(rows) {
        Ok([row]) => Content::Value(row),
        Err(rows) => Content::Rows(rows.into_iter().map(|row| Row::Text(mark, row)).collect()),
    };
    match value {
        Value::String(text) => match Value::of_document(text) {
            Some(parsed) => with_mark(as_json(rows(&parsed))),
            None if is_text(text) => with_mark(text.split('\n').map(inert).collect()),
            None => Content::Value(quoted(text)),
        },
        _ => with_mark(rows(value)),
    }
}

/// Marks a text that contains JSON, because the same object as a value would look alike.
fn as_json(mut rows: Vec<String>) -> Vec<String> {
    if let Some(first) = rows.first_mut() {
        first.insert_str(0, "JSON ");
    }
    rows
}

/// Adds the lines of a changed value.
pub(super) fn change(path: &str, before: &Value<'_>, after: &Value<'_>, filler: Filler, lines: &mut Vec<Line>) {
    if before == after && !after.has_unseen() {
        return;
    }
    match (before, after) {
        _ if before == after && after.is_unseen() => {
            lines.push(Line::value(Mark::None, path, MAY_CHANGE));
        }
        (Value::Object(old), Value::Object(new)) => {
            let mut keys: Vec<&str> = old.iter().chain(new).map(|(key, _)| key.as_ref()).collect();
            keys.sort_unstable();
            keys.dedup();
            for key in keys {
                let known = |value| Some(Shown::Known(value));
                let (old, new) = (before.field(key).and_then(known), after.field(key).and_then(known));
                attribute(&below(path, PathStep::Key(key)), old, new, filler, lines);
            }
        }
        (Value::Array(old), Value::Array(new)) => list(path, old, new, filler, lines),
        (Value::String(old), Value::String(new)) => text(path, old, new, lines),
        (value, Value::Null) => whole(path, &filler.shown(value, Nesting::Field), Mark::Remove, lines),
        _ => lines.push(Line::new(Mark::Change, path, Content::Change(inline(before), inline(after)))),
    }
}

fn below(path: &str, step: PathStep<'_>) -> String {
    let mut path = path.to_owned();
    path::push(&mut path, step);
    path
}

/// Adds the lines of a changed list: first of its former elements, then of the new ones.
fn list(path: &str, old: &[Value<'_>], new: &[Value<'_>], filler: Filler, lines: &mut Vec<Line>) {
    let at = |position| below(path, PathStep::Position(position));
    let pairs: BTreeMap<usize, Pair> = pairs(old, new).into_iter().map(|pair| (pair.from, pair)).collect();
    let count = lines.len();
    for (from, before) in old.iter().enumerate() {
        let Some((pair, after)) = pairs.get(&from).and_then(|pair| Some((pair, new.get(pair.to)?))) else {
            lines.push(Line::new(
                Mark::Remove,
                &at(from),
                on_one_side(&filler.shown(before, Nesting::Element), Mark::Remove),
            ));
            continue;
        };
        if after.has_unseen() || (before != after && content(before) != content(after)) {
            element(&at(pair.to), before, after, pair.moved, filler, lines);
        } else if pair.moved {
            let line = Line::value(Mark::Change, &at(pair.to), inline(&filler.shown(after, Nesting::Element)));
            lines.push(Line { remark: Some(ONLY_MOVES.to_owned()), ..line });
        }
    }
    let paired: BTreeSet<usize> = pairs.values().map(|pair| pair.to).collect();
    for (to, after) in new.iter().enumerate().filter(|(to, _)| !paired.contains(to)) {
        lines.push(Line::new(Mark::Add, &at(to), on_one_side(&filler.shown(after, Nesting::Element), Mark::Add)));
    }
    if lines.len() == count {
        // The difference between `""` and null is all that changes.
        old.iter().zip(new).enumerate().for_each(|(to, (before, after))| change(&at(to), before, after, filler, lines));
    }
}

/// The fields that both versions of an element have, without those that say nothing.
fn unchanged_fields<'v, 'd>(
    before: &'v Value<'d>,
    after: &'v Value<'d>,
) -> impl Iterator<Item = &'v (Cow<'d, str>, Value<'d>)> {
    let equal = before.fields().iter().filter(|(key, value)| after.field(key) == Some(value));
    equal.filter(|(_, value)| says_something(value) && !value.has_unseen())
}

/// Adds the lines of a changed element, after what tells people which element it is.
fn element(path: &str, before: &Value<'_>, after: &Value<'_>, moved: bool, filler: Filler, lines: &mut Vec<Line>) {
    if let Some((key, value)) = name(before).filter(|(key, value)| after.field(key) == Some(value)) {
        let line = Line::value(Mark::None, &below(path, PathStep::Key(key)), inline(value));
        lines.push(Line { remark: moved.then(|| "at another position".to_owned()), ..line });
    } else {
        let unchanged: Box<[_]> = unchanged_fields(before, after).cloned().collect();
        if !unchanged.is_empty() {
            let line =
                Line::value(Mark::None, path, inline(&filler.shown(&Value::Object(unchanged), Nesting::Element)));
            lines.push(Line {
                remark: Some(if moved { "unchanged, at another position" } else { "unchanged" }.to_owned()),
                ..line
            });
        } else if moved {
            lines.push(Line::value(Mark::None, path, "(at another position)"));
        }
    }
    change(path, before, after, filler, lines);
}

/// Adds the lines of a changed text.
fn text(path: &str, before: &str, after: &str, lines: &mut Vec<Line>) {
    let scripts = [before, after].map(|text| decode_user_data(path, text));
    if let [Some(_), _] | [_, Some(_)] = &scripts {
        let [old, new] = &scripts;
        let (old, new) = (old.as_deref().unwrap_or(before), new.as_deref().unwrap_or(after));
        let content = match old == new {
            true => Content::Value("(the same text, encoded differently)".to_owned()),
            false => Content::Rows(compared_rows(old, new)),
        };
        let remark = match &scripts {
            [Some(_), None] => "decoded; the new value is not encoded",
            [None, Some(_)] => "decoded; the former value was not encoded",
            _ => DECODED,
        };
        return lines.push(Line { remark: Some(remark.to_owned()), ..Line::new(Mark::Change, path, content) });
    }
    if let (Some(old), Some(new)) = (Value::of_document(before), Value::of_document(after)) {
        let count = lines.len();
        change(path, &old, &new, Filler::Shown, lines);
        if lines.len() == count {
            lines.push(Line::value(Mark::Change, path, "(the same JSON, written differently)"));
        }
        return;
    }
    if let Some((old, new)) = yaml::parse_both(path, before, after) {
        let count = lines.len();
        change(path, &old, &new, Filler::Shown, lines);
        // Otherwise the values lack a difference, which the text has to show.
        if lines.len() > count && yaml::comments(before).eq(yaml::comments(after)) {
            return;
        }
    }
    let content = if is_text(before) || is_text(after) {
        Content::Rows(compared_rows(before, after))
    } else {
        let (before, after) = around_difference(before, after);
        Content::Change(before, after)
    };
    lines.push(Line::new(Mark::Change, path, content));
}

/// Whether a text has several lines.
fn is_text(text: &str) -> bool {
    text.trim_end_matches('\n').contains('\n')
}

/// The changed lines of a text, with a few equal ones beside them.
fn compared_rows(before: &str, after: &str) -> Vec<Row> {
    let old: Vec<&str> = before.split('\n').collect();
    let new: Vec<&str> = after.split('\n').collect();
    let mut rows = Vec::new();
    let mut shown = 0;
    for (gone, come) in gaps(&old, &new) {
        let from = come.start.saturating_sub(CONTEXT).max(shown);
        add_equal(&mut rows, &new, shown, from, come.start);
        let marked = |mark, lines: &[&str], range| {
            let lines = lines.get::<Range<usize>>(range).unwrap_or_default();
            lines.iter().map(|line| Row::Text(mark, inert(line))).collect::<Vec<_>>()
        };
        rows.extend(marked(Mark::Remove, &old, gone));
        rows.extend(marked(Mark::Add, &new, come.clone()));
        let end = (come.end + CONTEXT).min(new.len());
        add_equal(&mut rows, &new, come.end, come.end, end);
        shown = end;
    }
    add_equal(&mut rows, &new, shown, new.len(), new.len());
    rows
}

/// Adds the equal lines up to `end`. Those before `from` are only counted.
fn add_equal(rows: &mut Vec<Row>, lines: &[&str], start: usize, from: usize, end: usize) {
    if from > start {
        rows.push(Row::Equal(from - start));
    }
    rows.extend(lines.get(from..end).unwrap_or_default().iter().map(|line| Row::Text(Mark::None, inert(line))));
}

/// Two texts in quotes. Of long ones, only what differs and a little of what is beside it.
fn around_difference(before: &str, after: &str) -> (String, String) {
    let (old, new): (Vec<char>, Vec<char>) = (before.chars().collect(), after.chars().collect());
    if old.len().max(new.len()) <= SHORT {
        return (quoted(before), quoted(after));
    }
    let start = old.iter().zip(&new).take_while(|(one, other)| one == other).count();
    let shorter = old.len().min(new.len()) - start;
    let end = old.iter().rev().zip(new.iter().rev()).take(shorter).take_while(|(one, other)| one == other).count();
    let excerpt = |text: &[char]| {
        let from = start.saturating_sub(BESIDE);
        let to = (text.len() - end + BESIDE).min(text.len());
        let part: String = text.get(from..to).unwrap_or_default().iter().collect();
        let (left, right) = (if from > 0 { "…" } else { "" }, if to < text.len() { "…" } else { "" });
        format!("{left}{}{right}", quoted(&part))
    };
    (excerpt(&old), excerpt(&new))
}
