//! Memoizes searches that find nothing. A plan repeats its keys, tags and policies in each resource.

use std::cell::RefCell;
use std::hash::BuildHasher;
use std::sync::atomic::{AtomicU64, Ordering};

use foldhash::fast::FixedState;

/// The cache is direct-mapped: a text displaces the one in its slot. Together these limit it to 8 MB for each thread.
const SLOTS: usize = 4096;
const MAX_BYTES: usize = 2048;

thread_local! {
    static CLEAN_TEXTS: RefCell<Vec<(u64, String)>> = RefCell::new(vec![(0, String::new()); SLOTS]);
}

/// Identifies one search function in the cache. Its result may depend on the text alone.
#[derive(Clone)]
pub(crate) struct Memo(u64);

impl Default for Memo {
    fn default() -> Self {
        static NEXT_ID: AtomicU64 = AtomicU64::new(1);
        Self(NEXT_ID.fetch_add(1, Ordering::Relaxed))
    }
}

impl Memo {
    /// Calls `search`, unless it has recently found nothing in the same `text`.
    pub(crate) fn search(&self, text: &str, search: impl FnOnce() -> bool) -> bool {
        if text.len() > MAX_BYTES {
            return search();
        }
        let slot = FixedState::with_seed(self.0).hash_one(text) as usize % SLOTS;
        if CLEAN_TEXTS.with_borrow(|slots| slots.get(slot).is_some_and(|(id, clean)| *id == self.0 && clean == text)) {
            return false;
        }

        let is_found = search();
        CLEAN_TEXTS.with_borrow_mut(|slots| {
            if !is_found && let Some((id, clean)) = slots.get_mut(slot) {
                *id = self.0;
                text.clone_into(clean);
            }
        });
        is_found
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_answer_is_that_of_the_search() {
        let (clean, mut rng, mut searches) = (Memo::default(), fastrand::Rng::with_seed(1), 0);
        for _ in 0..10_000 {
            let end = "-".repeat([0, 3, 8, MAX_BYTES][rng.usize(..4)]);
            let text = format!("{end}{}{end}", rng.u8(..20));
            let has_copy = text.contains('7');
            let search = || {
                searches += 1;
                has_copy
            };
            assert_eq!(clean.search(&text, search), has_copy, "{text}");
            assert!(Memo::default().search(&text, || true), "another search has its own results");
        }
        assert!(searches < 7000, "{searches}");
    }
}
