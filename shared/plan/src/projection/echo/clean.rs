//! Remembers texts without a copy. A plan repeats its keys, tags and policies in each resource, and a search costs more than a
//! comparison.

use std::cell::RefCell;

/// A text has one of 2 to the power of this many places, and displaces the one that was there.
const PLACE_BITS: u32 = 10;
/// Longer texts are not kept, which limits the memory to 2 MB.
const MAX_BYTES: usize = 2048;

/// Some of the texts in which one search has found nothing.
pub(crate) struct CleanTexts(RefCell<Vec<Option<String>>>);

impl Default for CleanTexts {
    fn default() -> Self {
        Self(RefCell::new(vec![None; 1 << PLACE_BITS]))
    }
}

impl CleanTexts {
    /// The result of `search`, which is not called if it has lately found nothing in the same `text`.
    pub(crate) fn search(&self, text: &str, search: impl FnOnce() -> bool) -> bool {
        let Ok(mut texts) = self.0.try_borrow_mut() else { return search() };
        let Some(known) = texts.get_mut(place(text.as_bytes())).filter(|_| text.len() <= MAX_BYTES) else {
            return search();
        };
        if known.as_deref() == Some(text) {
            return false;
        }
        let is_found = search();
        if !is_found {
            text.clone_into(known.get_or_insert_default());
        }
        is_found
    }
}

/// A hash of the length and of both ends.
fn place(text: &[u8]) -> usize {
    let ends = match text.first_chunk().zip(text.last_chunk()) {
        Some((first, last)) => u64::from_le_bytes(*first).rotate_left(29) ^ u64::from_le_bytes(*last),
        None => text.iter().fold(0, |all, byte| all << 8 | u64::from(*byte)),
    };
    let mixed = ends.wrapping_add(text.len() as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    usize::try_from(mixed >> (u64::BITS - PLACE_BITS)).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_answer_is_that_of_the_search() {
        let (clean, mut rng, mut searches) = (CleanTexts::default(), fastrand::Rng::with_seed(1), 0);
        for _ in 0..10_000 {
            // Texts with the same ends and the same length have the same place.
            let end = "-".repeat([0, 3, 8, MAX_BYTES][rng.usize(..4)]);
            let text = format!("{end}{}{end}", rng.u8(..20));
            let has_copy = text.contains('7');
            let search = || {
                searches += 1;
                has_copy
            };
            assert_eq!(clean.search(&text, search), has_copy, "{text}");
        }
        assert!(searches < 7000, "{searches}");
    }
}
