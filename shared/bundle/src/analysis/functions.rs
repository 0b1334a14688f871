//! The functions that read the repository, or that only matter here as paths.

use crate::configuration::check::join;
use crate::evaluator::functions::{Concatenation, unknown_result};
use crate::evaluator::text::{Gap, Sign, Text};
use crate::evaluator::value::Value;

pub(super) const CONCATENATION: Concatenation = Concatenation { most_bytes: 2048, keeps_alternatives: true };

/// The result of a function that reads no content of a file. `planned` is the working directory.
pub(super) fn call(name: &str, arguments: &[Value], planned: &str) -> Option<Value> {
    Some(match (name, arguments) {
        // A pattern understands `~`.
        ("sensitive" | "nonsensitive" | "pathexpand", [value]) => value.clone(),
        ("fileset", [_, patterns]) => Value::set_of(patterns.possible_texts().iter().map(glob).collect()),
        ("abspath", [paths]) => {
            paths.possible_texts().iter().map(|path| Value::text(absolute(path, planned))).collect()
        }
        ("dirname", [paths]) if paths.possible_texts().iter().any(|path| path.exact().is_none()) => {
            let folder = |path: &Text| folder_of(path).map_or_else(|| unknown_result(arguments), Value::text);
            paths.possible_texts().iter().map(folder).collect()
        }
        (_, [_]) if name.starts_with("file") => Value::unknown_of(Gap::NoParent),
        _ => return None,
    })
}

/// The absolute path of a folder of the repository.
pub(super) fn in_repository(folder: &str) -> Text {
    Text::from(Gap::Repository).followed_by(format!("/{folder}").trim_end_matches('/'))
}

fn absolute(path: &Text, planned: &str) -> Text {
    let is_absolute =
        path.known_start().starts_with('/') || path.starts_with(Gap::Repository) || path.starts_with(Gap::Anything);
    let whole =
        if is_absolute { path.clone() } else { in_repository(planned).followed_by("/").followed_by(path.clone()) };
    if whole.starts_with(Gap::Repository)
        && let Some(inside) = Text::from_iter(whole.parts().iter().skip(1).cloned()).exact()
        && let Some(shortest) = join("", inside)
    {
        return in_repository(&shortest);
    }
    whole
}

/// The same folder as `dirname` gives, but not in its shortest form, which the gaps decide. `None` if the last name can have a slash.
fn folder_of(path: &Text) -> Option<Text> {
    let mut names = path.split("/");
    if names.pop()?.has_any(&[Gap::Anything, Gap::NoParent, Gap::GlobPath, Gap::Repository]) {
        return None;
    }
    Some(if names.is_empty() { ".".into() } else { Text::join(&names, "/") })
}

/// The names that a pattern of `fileset` can find.
pub(super) fn glob(pattern: &Text) -> Value {
    /// The inside of `{a,b}`, or the whole pattern.
    struct Group {
        earlier_choices: Value,
        current: Value,
    }
    let empty = || Group { earlier_choices: Value::failure(), current: Value::text("") };
    let mut open = vec![empty()];
    let mut signs = pattern.signs().peekable();
    while let Some(sign) = signs.next() {
        let next = match sign {
            Sign::Letter('{') => {
                open.push(empty());
                continue;
            }
            Sign::Letter(letter @ (',' | '}')) if open.len() > 1 => {
                let Some(group) = open.pop() else { break };
                let choices = group.earlier_choices.or(group.current);
                if letter == ',' {
                    open.push(Group { earlier_choices: choices, ..empty() });
                    continue;
                }
                choices
            }
            Sign::Letter('*') if signs.next_if_eq(&Sign::Letter('*')).is_some() => Value::text(Gap::GlobPath),
            Sign::Letter('*' | '?') => Value::text(Gap::GlobName),
            Sign::Letter('[') if signs.any(|sign| sign == Sign::Letter(']')) => Value::text(Gap::GlobName),
            Sign::Letter('\\') => Value::text(signs.next().unwrap_or(sign)),
            _ => Value::text(sign),
        };
        if let Some(group) = open.last_mut() {
            group.current = CONCATENATION.of([&group.current, &next]);
        }
    }
    open.pop().map_or_else(Value::failure, |group| group.current)
}
