//! Which parts of a value have something of a secret.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Beyond these, a path is shortened, so that everything around its end counts.
const LONGEST_PATH: usize = 12;
const MOST_PATHS: usize = 128;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Kind {
    /// It contains the secret in a form that the search for copies finds.
    Copy,
    Computed,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Step {
    Key(String),
    /// Each value of a map.
    AnyKey,
    /// Each element of a list or a set. Only a schema tells whether a nested block is a list, so it also means a single object.
    Element,
    /// The keys of a map, and not its values.
    Keys,
}

/// Paths in a value. Each includes all that is below it.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Paths", into = "Paths")]
pub(super) struct Flow(Arc<BTreeMap<Vec<Step>, Kind>>);

/// The stored form.
type Paths = Vec<(Vec<Step>, Kind)>;

impl From<Paths> for Flow {
    fn from(paths: Paths) -> Self {
        paths.into_iter().collect()
    }
}

impl From<Flow> for Paths {
    fn from(flow: Flow) -> Self {
        flow.paths().collect()
    }
}

/// Shows no keys: a literal can be a secret.
impl std::fmt::Debug for Flow {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Flow").field(&self.0.len()).finish()
    }
}

impl FromIterator<(Vec<Step>, Kind)> for Flow {
    fn from_iter<I: IntoIterator<Item = (Vec<Step>, Kind)>>(paths: I) -> Self {
        let mut paths = Vec::from_iter(paths);
        // A path comes before those that it includes.
        paths.sort_by_key(|(path, kind)| (std::cmp::Reverse(*kind), path.len()));
        let longest = paths.iter().map(|(path, _)| path.len()).max().unwrap_or_default();
        let mut kept = BTreeMap::new();
        for length in (0..=longest.min(LONGEST_PATH)).rev() {
            kept.clear();
            for (path, kind) in &paths {
                let path = path.get(..length).unwrap_or(path);
                if !(0..=path.len()).filter_map(|end| path.get(..end)).any(|start| kept.contains_key(start)) {
                    kept.insert(path.to_vec(), *kind);
                }
            }
            if kept.len() <= MOST_PATHS {
                break;
            }
        }
        Self(Arc::new(kept))
    }
}

/// A value that can be any of them.
impl FromIterator<Self> for Flow {
    fn from_iter<I: IntoIterator<Item = Self>>(flows: I) -> Self {
        let mut flows = Vec::from_iter(flows.into_iter().filter(|flow| !flow.is_empty()));
        flows.dedup();
        match flows.as_slice() {
            [only] => only.clone(),
            all => all.iter().flat_map(Self::paths).collect(),
        }
    }
}

impl Flow {
    pub(super) fn whole(kind: Kind) -> Self {
        Self(Arc::new([(Vec::new(), kind)].into()))
    }

    fn paths(&self) -> impl Iterator<Item = (Vec<Step>, Kind)> {
        self.0.iter().map(|(path, kind)| (path.clone(), *kind))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The worst that any part has.
    pub(super) fn kind(&self) -> Option<Kind> {
        self.0.values().copied().max()
    }

    pub(super) fn or(self, other: Self) -> Self {
        [self, other].into_iter().collect()
    }

    /// A text that contains this value.
    pub(super) fn into_text(self) -> Self {
        self.kind().map(Self::whole).unwrap_or_default()
    }

    /// Any function of this value.
    pub(super) fn into_computed(self) -> Self {
        self.kind().map(|_| Self::whole(Kind::Computed)).unwrap_or_default()
    }

    /// The same for each field by itself.
    pub(super) fn into_computed_fields(self) -> Self {
        let field = |path: Vec<Step>| path.into_iter().filter(|step| *step != Step::Element).take(1).collect();
        self.paths().map(|(path, _)| (field(path), Kind::Computed)).collect()
    }

    /// This value if what is computed in it is public.
    pub(super) fn only_copies(self) -> Self {
        self.paths().filter(|(_, kind)| *kind == Kind::Copy).collect()
    }

    /// This value as a set, whose elements are its keys too.
    pub(super) fn into_set(self) -> Self {
        self.any_item().below(Step::Element).or(self)
    }

    /// A container that has this value at `step`.
    pub(super) fn below(self, step: Step) -> Self {
        self.paths().map(|(path, kind)| ([step.clone()].into_iter().chain(path).collect(), kind)).collect()
    }

    /// `value.name`
    pub(super) fn field(&self, name: &str) -> Self {
        self.select(|path| match without_elements(path).split_first() {
            None => vec![&[]],
            Some((Step::Key(key), rest)) if key == name => vec![rest],
            Some((Step::AnyKey, rest)) => vec![rest],
            Some(_) => Vec::new(),
        })
    }

    /// `value[index]`
    pub(super) fn any_item(&self) -> Self {
        self.select(|path| match path.split_first() {
            None => vec![path],
            // In JSON, an object can be a nested block, which the provider makes a list.
            Some((Step::Key(_), rest)) => vec![rest, path],
            Some((Step::AnyKey | Step::Element, rest)) => vec![rest],
            Some((Step::Keys, _)) => Vec::new(),
        })
    }

    /// One key of a map or a set.
    pub(super) fn keys(&self) -> Self {
        self.select(|path| match path.split_first() {
            None => vec![path],
            Some((Step::Keys | Step::Element, rest)) => vec![rest],
            Some((Step::Key(_) | Step::AnyKey, _)) => Vec::new(),
        })
    }

    /// What holds for the value itself, and not only for a part of it.
    pub(super) fn top(&self) -> Self {
        self.select(|path| if path.is_empty() { vec![path] } else { Vec::new() })
    }

    /// `each` in a block with this `for_each`.
    pub(super) fn iterator(&self) -> Self {
        let key = self.keys().below(Step::Key("key".to_owned()));
        key.or(self.any_item().below(Step::Key("value".to_owned())))
    }

    fn select(&self, rests: impl Fn(&[Step]) -> Vec<&[Step]>) -> Self {
        self.0.iter().flat_map(|(path, kind)| rests(path).into_iter().map(|rest| (rest.to_vec(), *kind))).collect()
    }

    /// The computed parts of a real value, as `true` in a value of the same shape. `None` if it has none.
    pub(super) fn mask(&self, value: &Value) -> Option<Value> {
        let computed = self.0.iter().filter(|(_, kind)| **kind == Kind::Computed);
        mask(&Vec::from_iter(computed.map(|(path, _)| path.as_slice())), value)
    }
}

fn without_elements(mut path: &[Step]) -> &[Step] {
    while let [Step::Element, rest @ ..] = path {
        path = rest;
    }
    path
}

fn mask(paths: &[&[Step]], value: &Value) -> Option<Value> {
    if paths.is_empty() || value.is_null() {
        return None;
    }
    let ends_here = |path: &[Step]| matches!(path, [] | [Step::Keys, ..]);
    match value {
        Value::Array(items) if !paths.iter().any(|path| path.is_empty()) => {
            let mut inside = Vec::new();
            for path in paths {
                match path {
                    [Step::Element, rest @ ..] => inside.push(rest),
                    [Step::AnyKey, rest @ ..] => inside.extend([rest, path]),
                    _ => inside.push(path),
                }
            }
            let masks = Vec::from_iter(items.iter().map(|item| mask(&inside, item)));
            let has_one = masks.iter().any(Option::is_some);
            has_one.then(|| masks.into_iter().map(|mask| mask.unwrap_or(Value::Bool(false))).collect())
        }
        Value::Object(fields) if !paths.iter().any(|path| ends_here(without_elements(path))) => {
            let mut masks = serde_json::Map::new();
            for (name, field) in fields {
                let inside = paths.iter().filter_map(|path| match without_elements(path) {
                    [Step::Key(key), rest @ ..] if key == name => Some(rest),
                    [Step::AnyKey, rest @ ..] => Some(rest),
                    _ => None,
                });
                masks.extend(mask(&Vec::from_iter(inside), field).map(|mask| (name.clone(), mask)));
            }
            (!masks.is_empty()).then_some(Value::Object(masks))
        }
        // A text counts also if a path leads into it, because then its shape was not understood.
        _ => Some(Value::Bool(true)),
    }
}
