//! Paths inside a resource, as text: `config.user`, `ingress[0].cidr`, `tags["a.b"]`.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use crate::canonical::write_string;
use crate::json::{MAX_DEPTH, Reader};
use crate::value::Value;

/// One step of a path, from a container to one of its parts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum PathStep<'a> {
    /// Into a field of an object.
    Key(&'a str),
    /// Into an element of a list.
    Position(usize),
}

impl Value<'_> {
    /// Returns a field or an element.
    pub fn child(&self, step: PathStep<'_>) -> Option<&Self> {
        match step {
            PathStep::Key(key) => self.field(key),
            PathStep::Position(position) => self.element(position),
        }
    }

    /// Iterates over the fields of an object or the elements of a list.
    pub fn children(&self) -> impl Iterator<Item = (PathStep<'_>, &Self)> {
        let fields = self.fields().iter().map(|(key, field)| (PathStep::Key(key), field));
        fields.chain(self.elements().iter().enumerate().map(|(position, item)| (PathStep::Position(position), item)))
    }
}

/// Appends `step` to `path`. The path of the resource itself is empty.
pub fn push(path: &mut String, step: PathStep<'_>) {
    match step {
        PathStep::Position(position) => {
            if let Some(digit) = u32::try_from(position).ok().and_then(|position| char::from_digit(position, 10)) {
                return path.extend(['[', digit, ']']);
            }
            // Writing to a string cannot fail.
            let _ = write!(path, "[{position}]");
        }
        PathStep::Key(key) if is_name(key) => {
            if !path.is_empty() {
                path.push('.');
            }
            path.push_str(key);
        }
        PathStep::Key(key) => {
            let mut quoted = Vec::with_capacity(key.len() + 2);
            write_string(&mut quoted, key);
            path.push('[');
            path.push_str(&String::from_utf8_lossy(&quoted));
            path.push(']');
        }
    }
}

/// Calls `visit` with `step` appended to `path`, and removes it again.
pub fn descend<T>(path: &mut String, step: PathStep<'_>, visit: impl FnOnce(&mut String) -> T) -> T {
    let length = path.len();
    push(path, step);
    let result = visit(path);
    path.truncate(length);
    result
}

/// A [`PathStep`] that owns its key.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum OwnedPathStep {
    /// Into a field of an object.
    Key(String),
    /// Into an element of a list.
    Position(usize),
}

impl OwnedPathStep {
    /// Borrows the step.
    pub fn as_step(&self) -> PathStep<'_> {
        match self {
            Self::Key(key) => PathStep::Key(key),
            Self::Position(position) => PathStep::Position(*position),
        }
    }
}

/// Parses a path that [`push`] wrote. The empty path has no steps.
pub fn parse(path: &str) -> Option<Vec<OwnedPathStep>> {
    let mut steps = Vec::new();
    let mut rest = path;
    while !rest.is_empty() {
        if let Some(inside) = rest.strip_prefix('[') {
            let (step, end) = if inside.starts_with('"') {
                let mut reader = Reader::of(inside);
                let key = reader.string().ok()?.into_owned();
                (OwnedPathStep::Key(key), reader.offset())
            } else {
                let end = inside.find(']')?;
                (OwnedPathStep::Position(inside.get(..end)?.parse().ok()?), end)
            };
            steps.push(step);
            rest = inside.get(end..)?.strip_prefix(']')?;
            continue;
        }
        let name = if steps.is_empty() { rest } else { rest.strip_prefix('.')? };
        let end = name.find(['.', '[']).unwrap_or(name.len());
        let (name, tail) = name.split_at(end);
        if !is_name(name) {
            return None;
        }
        steps.push(OwnedPathStep::Key(name.to_owned()));
        rest = tail;
    }
    Some(steps)
}

/// The attribute that a path begins with. Empty for the resource itself, and for a first key in brackets.
pub fn top(path: &str) -> &str {
    path.split_at(path.bytes().position(|byte| matches!(byte, b'.' | b'[')).unwrap_or(path.len())).0
}

/// Whether `path` begins with the attribute `name`.
pub fn is_in(path: &str, name: &str) -> bool {
    // This rules out most paths without reading them.
    matches!(path.as_bytes().get(name.len()), None | Some(b'.' | b'[')) && path.len() >= name.len() && top(path) == name
}

/// Whether a key needs no quotes: `[A-Za-z_][A-Za-z0-9_]*`
pub fn is_name(key: &str) -> bool {
    key.bytes().next().is_some_and(|first| !first.is_ascii_digit())
        && key.bytes().all(|byte| byte == b'_' || byte.is_ascii_alphanumeric())
}

/// The value with these parts at these paths. `None` if the paths do not fit together.
pub fn join<'p, 'd>(parts: impl Iterator<Item = (&'p str, Value<'d>)>) -> Option<Value<'d>> {
    let parts: Vec<_> = parts.collect();
    // Most resources have only whole attributes, which a redacted plan lists in the order of an object.
    if parts.iter().all(|(path, _)| is_name(path)) && parts.is_sorted_by(|one, next| one.0 < next.0) {
        return Some(Value::Object(parts.into_iter().map(|(name, part)| (name.to_owned().into(), part)).collect()));
    }
    let parsed =
        parts.into_iter().map(|(path, part)| Some((parse(path).filter(|steps| steps.len() <= MAX_DEPTH)?, part)));
    let parsed: Vec<_> = parsed.collect::<Option<_>>()?;
    join_steps(&Vec::from_iter(parsed.iter().map(|(steps, part)| (steps.as_slice(), part))))
}

fn join_steps<'d>(parts: &[(&[OwnedPathStep], &Value<'d>)]) -> Option<Value<'d>> {
    if let [([], whole)] = parts {
        return Some((*whole).clone());
    }
    let (mut fields, mut elements) = (BTreeMap::<&str, Vec<_>>::new(), BTreeMap::<usize, Vec<_>>::new());
    for (steps, part) in parts {
        match steps.split_first()? {
            (OwnedPathStep::Key(key), rest) => fields.entry(key).or_default().push((rest, *part)),
            (OwnedPathStep::Position(at), rest) => elements.entry(*at).or_default().push((rest, *part)),
        }
    }
    if elements.is_empty() {
        let fields = fields.into_iter().map(|(key, parts)| Some((key.to_owned().into(), join_steps(&parts)?)));
        return fields.collect::<Option<_>>().map(Value::Object);
    }
    (fields.is_empty() && elements.keys().copied().eq(0..elements.len())).then_some(())?;
    elements.values().map(|parts| join_steps(parts)).collect::<Option<_>>().map(Value::Array)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn identifiers_follow_a_dot_and_other_keys_are_in_brackets() {
        let path = |steps: &[PathStep<'_>]| {
            let mut path = String::new();
            for step in steps {
                push(&mut path, *step);
            }
            path
        };
        use PathStep::{Key, Position};
        assert_eq!(path(&[Key("ingress"), Position(0), Key("cidr")]), "ingress[0].cidr");
        assert_eq!(path(&[Key("tags"), Key("a.b")]), r#"tags["a.b"]"#);
        assert_eq!(path(&[Key("a-b"), Key("_c9")]), r#"["a-b"]._c9"#);
        assert_eq!(path(&[Key("9a")]), r#"["9a"]"#);
        assert_eq!(path(&[Key("")]), r#"[""]"#);
        assert_eq!(path(&[Key("q\"\n")]), r#"["q\"\n"]"#);
        assert_eq!(path(&[Key("ключ")]), r#"["ключ"]"#);
    }

    #[test]
    fn only_written_paths_can_be_parsed() {
        let steps = [
            PathStep::Key("a"),
            PathStep::Position(10),
            PathStep::Key("q\"]\n.["),
            PathStep::Key("b_1"),
            PathStep::Key(""),
        ];
        for length in 0..=steps.len() {
            let mut path = String::new();
            steps.iter().take(length).for_each(|step| push(&mut path, *step));
            let read = parse(&path).unwrap();
            let mut again = String::new();
            for step in &read {
                push(
                    &mut again,
                    match step {
                        OwnedPathStep::Key(key) => PathStep::Key(key),
                        OwnedPathStep::Position(position) => PathStep::Position(*position),
                    },
                );
            }
            assert_eq!((again, read.len()), (path, length));
        }
        for bad in ["a.", ".a", "a[", "a[x]", "a[0", "a[\"x\"", "a[0]b", "9a"] {
            assert_eq!(parse(bad), None, "`{bad}`");
        }
    }
}
