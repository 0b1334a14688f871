//! The lattice of the taint analysis: which parts of a value depend on a secret, and how.

use std::collections::BTreeMap;
use std::sync::Arc;

use plangate_plan::mask::Mask;
use plangate_plan::path::PathStep;
use plangate_plan::value::Value;
use serde::{Deserialize, Serialize};

/// Beyond these limits, paths are truncated, which taints their parents as a whole.
const MAX_PATH_STEPS: usize = 12;
const MAX_PATHS: usize = 128;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum TaintKind {
    /// The value is exactly the secret, so the search can be told about its JSON fields. Older runners read it as a copy.
    #[serde(rename(serialize = "copy"))]
    Exact,
    /// The value contains the secret in a form that the search for copies finds.
    Copy,
    Computed,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum TaintStep {
    Key(String),
    /// Each value of a map.
    AnyKey,
    /// Each value in the result of `jsondecode`. It counts as [`Self::AnyKey`], unless one field is selected.
    #[serde(rename(serialize = "any_key"))]
    JsonField,
    /// Each element of a list or a set. Only a schema tells whether a nested block is a list, so it also means a single object.
    Element,
    /// The keys of a map, and not its values.
    Keys,
}

/// The tainted paths of a value, sorted. Each includes all that is below it.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "Paths", into = "Paths")]
pub(super) struct Taint(Arc<[(Vec<TaintStep>, TaintKind)]>);

/// The serialized form of a [`Taint`].
type Paths = Vec<(Vec<TaintStep>, TaintKind)>;

impl From<Paths> for Taint {
    fn from(paths: Paths) -> Self {
        paths.into_iter().collect()
    }
}

impl From<Taint> for Paths {
    fn from(taint: Taint) -> Self {
        taint.paths().collect()
    }
}

impl FromIterator<(Vec<TaintStep>, TaintKind)> for Taint {
    fn from_iter<I: IntoIterator<Item = (Vec<TaintStep>, TaintKind)>>(paths: I) -> Self {
        let mut paths = Vec::from_iter(paths);
        // A path comes before those that it includes.
        paths.sort_by_key(|(path, kind)| (std::cmp::Reverse(*kind), path.len()));
        let longest = paths.iter().map(|(path, _)| path.len()).max().unwrap_or_default();
        let mut kept = BTreeMap::new();
        for length in (0..=longest.min(MAX_PATH_STEPS)).rev() {
            kept.clear();
            for (path, kind) in &paths {
                let path = path.get(..length).unwrap_or(path);
                if !(0..=path.len()).filter_map(|end| path.get(..end)).any(|start| kept.contains_key(start)) {
                    kept.insert(path.to_vec(), *kind);
                }
            }
            if kept.len() <= MAX_PATHS {
                break;
            }
        }
        Self(kept.into_iter().collect())
    }
}

/// Joins taints: the result covers a value that can be any of them.
impl FromIterator<Self> for Taint {
    fn from_iter<I: IntoIterator<Item = Self>>(taints: I) -> Self {
        let mut taints = Vec::from_iter(taints.into_iter().filter(|taint| !taint.is_empty()));
        taints.dedup();
        match taints.as_slice() {
            [] => Self::default(),
            [only] => only.clone(),
            all => all.iter().flat_map(Self::paths).collect(),
        }
    }
}

impl Taint {
    pub(super) fn whole(kind: TaintKind) -> Self {
        Self([(Vec::new(), kind)].into())
    }

    pub(super) fn paths(&self) -> impl Iterator<Item = (Vec<TaintStep>, TaintKind)> {
        self.0.iter().cloned()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the most severe kind of any part.
    pub(super) fn kind(&self) -> Option<TaintKind> {
        self.0.iter().map(|(_, kind)| *kind).max()
    }

    pub(super) fn or(self, other: Self) -> Self {
        [self, other].into_iter().collect()
    }

    /// Adds `other`, and returns whether that changes anything.
    pub(super) fn grow(&mut self, other: Self) -> bool {
        let union = self.clone().or(other);
        std::mem::replace(self, union) != *self
    }

    /// Whether a part is computed, other than by decoding JSON.
    pub(super) fn is_transformed(&self) -> bool {
        self.0.iter().any(|(path, kind)| *kind == TaintKind::Computed && !path.contains(&TaintStep::JsonField))
    }

    /// Returns this value with its fields as mere copies, if it is the result of `jsondecode`.
    pub(super) fn with_searched_fields(&self) -> Option<Self> {
        let others = self.paths().filter(|(path, _)| *path != [TaintStep::JsonField]);
        self.0.iter().any(|(path, _)| *path == [TaintStep::JsonField]).then(|| others.collect())
    }

    pub(super) fn below_key(self, key: &str) -> Self {
        if self.is_empty() { self } else { self.below(TaintStep::Key(key.to_owned())) }
    }

    /// Returns the taint of a text that contains this value.
    pub(super) fn into_text(self) -> Self {
        self.kind().map(|kind| Self::whole(kind.max(TaintKind::Copy))).unwrap_or_default()
    }

    /// Returns the taint of an arbitrary function of this value.
    pub(super) fn into_computed(self) -> Self {
        self.kind().map(|_| Self::whole(TaintKind::Computed)).unwrap_or_default()
    }

    /// Drops the computed paths.
    pub(super) fn only_copies(self) -> Self {
        self.paths().filter(|(_, kind)| *kind < TaintKind::Computed).collect()
    }

    /// This value as a set, whose elements are its keys too.
    pub(super) fn into_set(self) -> Self {
        self.any_item().below(TaintStep::Element).or(self)
    }

    /// A container that has this value at `step`.
    pub(super) fn below(self, step: TaintStep) -> Self {
        if self.is_empty() {
            return self;
        }
        self.paths().map(|(path, kind)| ([step.clone()].into_iter().chain(path).collect(), kind)).collect()
    }

    /// Returns the taint of `value.name`.
    pub(super) fn field(&self, name: &str) -> Self {
        self.select(|path| match without_elements(path).split_first() {
            None => vec![&[]],
            Some((TaintStep::Key(key), rest)) if key == name => vec![rest],
            Some((TaintStep::AnyKey | TaintStep::JsonField, rest)) => vec![rest],
            Some(_) => Vec::new(),
        })
    }

    /// Returns the taint of `value[index]`.
    pub(super) fn any_item(&self) -> Self {
        self.select(|path| match path.split_first() {
            None => vec![path],
            // In JSON, an object can be a nested block, which the provider makes a list.
            Some((TaintStep::Key(_), rest)) => vec![rest, path],
            Some((TaintStep::AnyKey | TaintStep::JsonField | TaintStep::Element, rest)) => vec![rest],
            Some((TaintStep::Keys, _)) => Vec::new(),
        })
    }

    /// Returns the taint of any key of a map or a set.
    pub(super) fn keys(&self) -> Self {
        self.select(|path| match path.split_first() {
            None => vec![path],
            Some((TaintStep::Keys | TaintStep::Element, rest)) => vec![rest],
            Some((TaintStep::Key(_) | TaintStep::AnyKey | TaintStep::JsonField, _)) => Vec::new(),
        })
    }

    /// Returns the taint of the value as a whole, ignoring that of its parts.
    pub(super) fn top(&self) -> Self {
        self.select(|path| if path.is_empty() { vec![path] } else { Vec::new() })
    }

    /// Returns the taint of `each` in a block with this `for_each`.
    pub(super) fn iterator(&self) -> Self {
        let key = self.keys().below_key("key");
        key.or(self.any_item().below_key("value"))
    }

    fn select(&self, rests: impl Fn(&[TaintStep]) -> Vec<&[TaintStep]>) -> Self {
        self.0.iter().flat_map(|(path, kind)| rests(path).into_iter().map(|rest| (rest.to_vec(), *kind))).collect()
    }

    /// Marks the computed parts of a real value.
    pub(super) fn to_mask<'d>(&self, value: &Value<'d>) -> Mask<'d> {
        let computed = self.0.iter().filter(|(_, kind)| *kind == TaintKind::Computed);
        build_mask(&Vec::from_iter(computed.map(|(path, _)| path.as_slice())), value)
    }
}

fn without_elements(mut path: &[TaintStep]) -> &[TaintStep] {
    while let [TaintStep::Element, rest @ ..] = path {
        path = rest;
    }
    path
}

fn build_mask<'d>(paths: &[&[TaintStep]], value: &Value<'d>) -> Mask<'d> {
    let is_whole = match value {
        _ if paths.is_empty() => return Mask::Clear,
        Value::Null => false,
        Value::Array(_) => paths.iter().any(|path| path.is_empty()),
        Value::Object(_) => paths.iter().any(|path| matches!(without_elements(path), [] | [TaintStep::Keys, ..])),
        // If a path leads into a scalar, the value's shape was not understood.
        _ => true,
    };
    if is_whole {
        return Mask::Whole;
    }

    Mask::from_children(value, |step, child| {
        let inside = paths.iter().flat_map(|path| match (step, *path, without_elements(path)) {
            (PathStep::Position(_), [TaintStep::Element, rest @ ..], _) => vec![rest],
            (PathStep::Position(_), [TaintStep::AnyKey | TaintStep::JsonField, rest @ ..], _) => vec![rest, path],
            (PathStep::Position(_), ..) => vec![*path],
            (PathStep::Key(name), _, [TaintStep::Key(key), rest @ ..]) if key == name => vec![rest],
            (PathStep::Key(_), _, [TaintStep::AnyKey | TaintStep::JsonField, rest @ ..]) => vec![rest],
            (PathStep::Key(_), ..) => Vec::new(),
        });
        build_mask(&Vec::from_iter(inside), child)
    })
}
