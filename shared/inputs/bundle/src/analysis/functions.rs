//! The functions that read the repository, or that only matter here as paths.

use plangate_hcl::eval::{AbstractValue, Concatenation, Gap, PartialChar, PartialString, unknown_result};

use crate::configuration::check::join;

pub(super) const CONCATENATION: Concatenation = Concatenation { max_bytes: 2048, keeps_alternatives: true };

/// The result of a function that reads no content of a file. `planned` is the working directory.
pub(super) fn call(name: &str, arguments: &[AbstractValue], planned: &str) -> Option<AbstractValue> {
    Some(match (name, arguments) {
        // A pattern understands `~`.
        ("sensitive" | "nonsensitive" | "pathexpand", [value]) => value.clone(),
        ("fileset", [_, patterns]) => AbstractValue::set(patterns.possible_strings().iter().map(glob).collect()),
        ("abspath", [paths]) => {
            paths.possible_strings().iter().map(|path| AbstractValue::from_string(absolute(path, planned))).collect()
        }
        ("dirname", [paths]) if paths.possible_strings().iter().any(|path| path.as_exact().is_none()) => {
            let folder = |path: &PartialString| {
                folder_of(path).map_or_else(|| unknown_result(arguments), AbstractValue::from_string)
            };
            paths.possible_strings().iter().map(folder).collect()
        }
        (_, [_]) if name.starts_with("file") => AbstractValue::from_gap(Gap::NoParent),
        _ => return None,
    })
}

/// The absolute path of a folder of the repository.
pub(super) fn in_repository(folder: &str) -> PartialString {
    PartialString::from(Gap::Repository).concat(format!("/{folder}").trim_end_matches('/'))
}

fn absolute(path: &PartialString, planned: &str) -> PartialString {
    let is_absolute =
        path.known_prefix().starts_with('/') || path.starts_with(Gap::Repository) || path.starts_with(Gap::Anything);
    let whole = if is_absolute { path.clone() } else { in_repository(planned).concat("/").concat(path.clone()) };
    if whole.starts_with(Gap::Repository)
        && let Some(inside) = PartialString::from_iter(whole.parts().iter().skip(1).cloned()).as_exact()
        && let Some(shortest) = join("", inside)
    {
        return in_repository(&shortest);
    }
    whole
}

/// The same folder as `dirname` gives, but not in its shortest form, which the gaps decide. `None` if the last name can have a slash.
fn folder_of(path: &PartialString) -> Option<PartialString> {
    let mut names = path.split("/");
    if names.pop()?.has_any_gap(&[Gap::Anything, Gap::NoParent, Gap::GlobPath, Gap::Repository]) {
        return None;
    }
    Some(if names.is_empty() { ".".into() } else { PartialString::join(&names, "/") })
}

/// The names that a pattern of `fileset` can find.
pub(super) fn glob(pattern: &PartialString) -> AbstractValue {
    /// The inside of `{a,b}`, or the whole pattern.
    struct Group {
        earlier_choices: AbstractValue,
        current: AbstractValue,
    }
    let empty = || Group { earlier_choices: AbstractValue::failure(), current: AbstractValue::from_string("") };
    let mut open = vec![empty()];
    let mut signs = pattern.chars().peekable();
    while let Some(sign) = signs.next() {
        let next = match sign {
            PartialChar::Known('{') => {
                open.push(empty());
                continue;
            }
            PartialChar::Known(letter @ (',' | '}')) if open.len() > 1 => {
                let Some(group) = open.pop() else { break };
                let choices = group.earlier_choices.or(group.current);
                if letter == ',' {
                    open.push(Group { earlier_choices: choices, ..empty() });
                    continue;
                }
                choices
            }
            PartialChar::Known('*') if signs.next_if_eq(&PartialChar::Known('*')).is_some() => {
                AbstractValue::from_string(Gap::GlobPath)
            }
            PartialChar::Known('*' | '?') => AbstractValue::from_string(Gap::GlobName),
            PartialChar::Known('[') if signs.any(|sign| sign == PartialChar::Known(']')) => {
                AbstractValue::from_string(Gap::GlobName)
            }
            PartialChar::Known('\\') => AbstractValue::from_string(signs.next().unwrap_or(sign)),
            _ => AbstractValue::from_string(sign),
        };
        if let Some(group) = open.last_mut() {
            group.current = CONCATENATION.concat([&group.current, &next]);
        }
    }
    open.pop().map_or_else(AbstractValue::failure, |group| group.current)
}
