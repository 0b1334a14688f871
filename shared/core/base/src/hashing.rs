//! Hash tables for the names and addresses of a plan. The standard hash function took a twentieth of a large review.

use std::cell::RefCell;
use std::hash::Hash;

use foldhash::fast::RandomState;

/// A map with a fast hash function. Its seed is random, so a plan cannot choose keys that collide.
pub type HashMap<K, V> = std::collections::HashMap<K, V, RandomState>;
/// The same as a set.
pub type HashSet<T> = std::collections::HashSet<T, RandomState>;

const MAX_NAMES: usize = 4096;
const MAX_NAME_BYTES: usize = 256;

/// Remembers what a function returns for each name. A plan repeats a few hundred types and attributes in all its resources.
pub struct NameCache<V> {
    compute: fn(&str) -> V,
    known: RefCell<HashMap<Box<str>, V>>,
}

impl<V: Clone> NameCache<V> {
    /// The result of `compute` may depend on the name alone.
    pub fn new(compute: fn(&str) -> V) -> Self {
        Self { compute, known: RefCell::default() }
    }

    /// Returns the result for `name`.
    pub fn get(&self, name: &str) -> V {
        if let Some(known) = self.known.borrow().get(name) {
            return known.clone();
        }
        let result = (self.compute)(name);
        let mut known = self.known.borrow_mut();
        // A function's process lives through many plans, and the keys of their maps are names too.
        if known.len() == MAX_NAMES {
            known.clear();
        }
        if name.len() <= MAX_NAME_BYTES {
            known.insert(name.into(), result.clone());
        }
        result
    }
}

/// Keeps the first of equal items.
pub fn distinct<T: Eq + Hash>(items: impl IntoIterator<Item = T>) -> Vec<T> {
    let mut items: Vec<T> = items.into_iter().collect();
    if items.len() > 1 {
        let mut seen = HashSet::default();
        let are_first: Vec<bool> = items.iter().map(|item| seen.insert(item)).collect();
        let mut are_first = are_first.into_iter();
        items.retain(|_| are_first.next() == Some(true));
    }
    items
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cache_answers_as_its_function_does_and_stays_small() {
        let cache = NameCache::new(str::len);
        for length in (0..2 * MAX_NAME_BYTES).chain(0..2 * MAX_NAME_BYTES) {
            assert_eq!(cache.get(&"a".repeat(length)), length);
        }
        assert_eq!(cache.known.borrow().len(), MAX_NAME_BYTES + 1);

        for number in 0..3 * MAX_NAMES {
            assert_eq!(cache.get(&format!("{number:05}")), 5);
            assert!(cache.known.borrow().len() <= MAX_NAMES);
        }
    }

    #[test]
    fn distinct_items_keep_their_order() {
        assert_eq!(distinct([3, 1, 3, 2, 1]), [3, 1, 2]);
    }
}
