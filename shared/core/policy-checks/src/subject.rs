//! Names the resource that a finding is about. An address alone does not tell: an interrupted replacement leaves
//! deposed objects at the address of the one in use.

use std::cell::OnceCell;
use std::hash::BuildHasher as _;

use plangate_base::hashing::HashMap;
use plangate_findings::deposed_key;
use plangate_plan::document::Row;
use plangate_plan::value::Value;
use plangate_redacted_plan::ResourceChange;

/// An address and a deposed key, as findings have them.
pub type SubjectKey<'a> = (&'a str, Option<&'a str>);

pub(crate) type Resource<'a> = ResourceChange<'a, Value<'a>>;

/// Returns the key by which findings name `resource`.
pub fn subject_key<'v>(resource: &'v Resource<'_>) -> SubjectKey<'v> {
    (&resource.address, resource.details.deposed.as_deref().map(deposed_key))
}

/// A resource of a plan, or of a redacted plan.
pub(crate) trait Subject {
    fn key(&self) -> SubjectKey<'_>;
}

impl Subject for Row<'_> {
    fn key(&self) -> SubjectKey<'_> {
        self.object()
    }
}

impl Subject for Resource<'_> {
    fn key(&self) -> SubjectKey<'_> {
        subject_key(self)
    }
}

/// Finds resources by their addresses. They are indexed at the first question.
pub(crate) struct Subjects<'r, R> {
    all: &'r [R],
    /// The positions, by the hash of the address. A key that borrows would tie the lifetime of each reader to this one.
    by_hash: OnceCell<HashMap<u64, Vec<usize>>>,
}

impl<'r, R: Subject> Subjects<'r, R> {
    pub(crate) const fn new(all: &'r [R]) -> Self {
        Self { all, by_hash: OnceCell::new() }
    }

    /// Iterates over the object in use and the deposed ones.
    pub(crate) fn at_address(&self, address: &str) -> impl Iterator<Item = &'r R> {
        let all = self.all;
        let by_hash = self.by_hash.get_or_init(|| {
            let mut by_hash = HashMap::<_, Vec<_>>::default();
            for (position, one) in all.iter().enumerate() {
                by_hash.entry(by_hash.hasher().hash_one(one.key().0)).or_default().push(position);
            }
            by_hash
        });
        let positions = by_hash.get(&by_hash.hasher().hash_one(address)).into_iter().flatten();
        positions.filter_map(move |position| all.get(*position)).filter(move |one| one.key().0 == address)
    }

    /// `None` also if two resources have this key, which no engine writes.
    pub(crate) fn get(&self, subject: SubjectKey<'_>) -> Option<&'r R> {
        let mut found = self.at_address(subject.0).filter(|one| one.key() == subject);
        match (found.next(), found.next()) {
            (only, None) => only,
            _ => None,
        }
    }

    /// The object in use, which is what a reference means.
    pub(crate) fn in_use(&self, address: &str) -> Option<&'r R> {
        self.get((address, None))
    }
}
