//! Multi-pattern string search, after Wu and Manber. Plans, states and logs all use it.
//!
//! Unlike an Aho-Corasick automaton, it is quick to build for many long patterns, and a search costs nothing to start.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::OnceLock;

/// The skip table is indexed by blocks of this size, so no pattern can be shorter.
pub const BLOCK_BYTES: usize = 4;
/// The skip table covers at most this much of each pattern.
const MAX_WINDOW_BYTES: usize = 8;

/// Many strings in one allocation. Each secret has about seven patterns.
#[derive(Clone, Default)]
pub struct PatternList {
    text: String,
    ranges: Vec<Range<usize>>,
}

impl PatternList {
    pub(crate) fn iter(&self) -> impl Iterator<Item = &str> {
        self.ranges.iter().filter_map(|range| self.text.get(range.clone()))
    }

    pub(crate) fn push(&mut self, pattern: &str) {
        self.ranges.push(self.text.len()..self.text.len() + pattern.len());
        self.text.push_str(pattern);
    }

    fn get(&self, index: usize) -> &[u8] {
        self.ranges.get(index).and_then(|range| self.text.as_bytes().get(range.clone())).unwrap_or_default()
    }
}

impl<S: AsRef<str>> FromIterator<S> for PatternList {
    fn from_iter<I: IntoIterator<Item = S>>(patterns: I) -> Self {
        let mut list = Self::default();
        patterns.into_iter().for_each(|pattern| list.push(pattern.as_ref()));
        list
    }
}

/// Patterns that are searched for together.
#[derive(Default)]
pub struct PatternSet {
    pub(crate) patterns: PatternList,
    /// Every pattern has at least this many bytes.
    window: usize,
    /// By the hash of a block: its smallest distance to the end of a pattern's window.
    skips: Vec<u8>,
    /// The patterns by the hash of their windows.
    buckets: Vec<Bucket>,
    windows: OnceLock<BTreeSet<Vec<u8>>>,
}

#[derive(Clone, Default)]
struct Bucket {
    patterns: Vec<usize>,
    /// Most buckets are never needed, so each is sorted on first use.
    sorted: OnceLock<Vec<SortedPattern>>,
}

#[derive(Clone)]
struct SortedPattern {
    /// Its first bytes decide most comparisons, which saves a read from elsewhere in memory.
    window: u64,
    index: usize,
    /// The position of its longest prefix in the sorted bucket.
    prefix: Option<usize>,
}

impl PatternSet {
    /// Builds the search for the patterns that have at least `min_bytes`.
    pub fn new(mut patterns: PatternList, min_bytes: usize) -> Self {
        patterns.ranges.retain(|range| range.len() >= min_bytes.max(BLOCK_BYTES));
        let Some(shortest) = patterns.ranges.iter().map(Range::len).min() else { return Self::default() };
        let window = shortest.min(MAX_WINDOW_BYTES);
        let blocks = window + 1 - BLOCK_BYTES;

        // With eight slots for a block, seven of eight blocks of other texts are skipped.
        let slots = (patterns.ranges.len() * blocks * 8).next_power_of_two().clamp(1 << 10, 1 << 21);
        let bucket_count = (patterns.ranges.len() / 32).next_power_of_two();
        let mut skips = vec![blocks as u8; slots];
        let mut buckets = vec![Bucket::default(); bucket_count];

        for (index, start) in patterns.iter().filter_map(|pattern| pattern.as_bytes().get(..window)).enumerate() {
            for (distance, block) in (0..).zip(start.windows(BLOCK_BYTES).rev()) {
                if let Some(skip) = skips.get_mut(hash(block, slots)) {
                    *skip = (*skip).min(distance);
                }
            }
            if let Some(bucket) = buckets.get_mut(hash(start, bucket_count)) {
                bucket.patterns.push(index);
            }
        }
        Self { patterns, window, skips, buckets, windows: OnceLock::new() }
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.buckets.is_empty()
    }

    pub(crate) fn is_in(&self, text: &str) -> bool {
        self.find_iter(text.as_bytes()).any(|mut matches| matches.next().is_some())
    }

    /// Whether a pattern is in `text` where no word continues across its ends.
    pub(crate) fn is_word_in(&self, text: &str) -> bool {
        let splits_word = |at: usize| {
            let (before, after) = text.split_at_checked(at).unwrap_or_default();
            before.ends_with(char::is_alphanumeric) && after.starts_with(char::is_alphanumeric)
        };
        self.find_iter(text.as_bytes()).flatten().any(|found| !splits_word(found.start) && !splits_word(found.end))
    }

    /// Yields the matches at each position where there may be some, the longest first.
    pub fn find_iter(&self, text: &[u8]) -> impl Iterator<Item = impl Iterator<Item = Range<usize>>> {
        let mut next = 0;
        std::iter::from_fn(move || {
            let offset = self.window.checked_sub(BLOCK_BYTES)?;
            loop {
                let block = text.get(next + offset..)?.first_chunk::<BLOCK_BYTES>()?;
                match self.skips.get(hash(block, self.skips.len()))? {
                    0 => break,
                    skip => next += usize::from(*skip),
                }
            }

            let start = next;
            next += 1;
            Some(self.prefix_lengths(text.get(start..)?).map(move |length| start..start + length))
        })
    }

    /// Whether `text` is a proper prefix of a pattern.
    pub(crate) fn continues(&self, text: &[u8]) -> bool {
        if text.len() < self.window {
            let windows = self.patterns.iter().map(|pattern| pattern.bytes().take(self.window).collect());
            let windows = self.windows.get_or_init(|| windows.collect());
            return windows.range(text.to_vec()..).next().is_some_and(|window| window.starts_with(text));
        }

        let (_, greater) = self.split_bucket(text);
        greater.first().is_some_and(|next| self.patterns.get(next.index).starts_with(text))
    }

    /// Every pattern that is a prefix of `text` is also one of the last pattern that is not greater than `text`.
    fn prefix_lengths(&self, text: &[u8]) -> impl Iterator<Item = usize> {
        let (candidates, _) = self.split_bucket(text);
        let last = candidates.last().filter(|last| last.window == self.window_of(text));
        let common = last.map_or(0, |last| common_prefix(self.patterns.get(last.index), text));

        std::iter::successors(last, |longer| candidates.get(longer.prefix?))
            .map(|one| self.patterns.get(one.index).len())
            .filter(move |length| *length <= common)
    }

    /// Splits the bucket of `text` into the patterns up to `text` and the greater ones.
    fn split_bucket(&self, text: &[u8]) -> (&[SortedPattern], &[SortedPattern]) {
        let bucket = text.get(..self.window).and_then(|start| self.buckets.get(hash(start, self.buckets.len())));
        let sorted = bucket.map_or(&[][..], |bucket| bucket.sorted.get_or_init(|| self.sort(&bucket.patterns)));
        let window = self.window_of(text);
        let order = |one: &SortedPattern| one.window.cmp(&window).then_with(|| self.patterns.get(one.index).cmp(text));
        sorted.split_at(sorted.partition_point(|one| order(one).is_le()))
    }

    /// The first bytes of `text`, as a number that sorts like them.
    fn window_of(&self, text: &[u8]) -> u64 {
        text.iter().take(self.window).fold(0, |word, byte| word << 8 | u64::from(*byte))
    }

    fn sort(&self, indices: &[usize]) -> Vec<SortedPattern> {
        let patterns = indices.iter().map(|index| (self.patterns.get(*index), *index));
        let mut patterns = Vec::from_iter(patterns.map(|(pattern, index)| (self.window_of(pattern), pattern, index)));
        patterns.sort_unstable();
        patterns.dedup_by_key(|(window, pattern, _)| (*window, *pattern));

        let mut sorted: Vec<SortedPattern> = Vec::with_capacity(patterns.len());
        for (window, pattern, index) in patterns {
            let mut prefix = sorted.len().checked_sub(1);
            while let Some(other) = prefix.and_then(|position| sorted.get(position))
                && !(other.window == window && pattern.starts_with(self.patterns.get(other.index)))
            {
                prefix = other.prefix;
            }
            sorted.push(SortedPattern { window, index, prefix });
        }
        sorted
    }
}

pub(super) fn common_prefix(one: &[u8], other: &[u8]) -> usize {
    if other.starts_with(one) {
        one.len()
    } else {
        one.iter().zip(other).take_while(|(one, other)| one == other).count()
    }
}

/// Maps up to eight bytes to one of `slots`, which is a power of two.
#[inline(always)]
fn hash(bytes: &[u8], slots: usize) -> usize {
    let word = bytes.iter().rfold(0, |word, byte| word << 8 | u64::from(*byte));
    (word.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 40) as usize & slots.wrapping_sub(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn long(strings: &[&str]) -> PatternSet {
        PatternSet::new(strings.iter().collect(), 6)
    }

    #[test]
    fn every_position_and_every_string_is_found() {
        let search = long(&["abababab-x", "babababa-y", "0123456789", "längerü8", "0123456789-longer"]);
        for padding in 0..20 {
            let padding = "z".repeat(padding);
            for text in ["abababab-x", "ababababa-y", "0123456789", "längerü8"] {
                assert!(search.is_in(&format!("{padding}{text}{padding}")), "{text}");
            }
        }
        assert!(!search.is_in("abababababab"));
        assert!(!search.is_in("012345678"));
        assert!(!long(&[]).is_in("anything"));
    }

    #[test]
    fn short_strings_are_whole_words() {
        let search = PatternSet::new(["hunter2", "k7!tue", "wxyz", "wxyz9"].iter().collect(), 4);
        for text in ["hunter2", "redis://:k7!tue@cache", "a wxyz.", "wxyz9", "wxyz wxyzw", "wxyzw wxyz"] {
            assert!(search.is_word_in(text), "{text}");
        }
        for text in ["hunter24", "awxyz", "wxyzw", "éwxyz", "wxy"] {
            assert!(!search.is_word_in(text), "{text}");
        }
    }

    #[test]
    fn all_matches_are_those_of_a_naive_search() {
        let mut rng = fastrand::Rng::with_seed(1);
        for count in [0, 1, 10, 100, 1000] {
            for least in [3, 7, 9] {
                let mut text =
                    |length| (0..rng.usize(length)).map(|_| ['a', 'b', 'c'][rng.usize(..3)]).collect::<String>();
                let strings: Vec<String> = (0..count).map(|_| text(least..14)).collect();
                let text: String = strings.iter().take(30).map(|one| text(0..9) + one).collect();
                let expected = (0..text.len()).flat_map(|at| {
                    let found = strings.iter().filter(|one| one.len() >= 6 && text[at..].starts_with(*one));
                    BTreeSet::from_iter(found.map(String::len)).into_iter().rev().map(move |length| at..at + length)
                });
                let search = PatternSet::new(strings.iter().collect(), 6);
                assert_eq!(Vec::from_iter(search.find_iter(text.as_bytes()).flatten()), Vec::from_iter(expected));
                for start in (1..12).flat_map(|length| text.as_bytes().windows(length).take(20)) {
                    let is_longer = |one: &String| one.len() > start.len().max(5) && one.as_bytes().starts_with(start);
                    assert_eq!(search.continues(start), strings.iter().any(is_longer));
                }
            }
        }
    }
}
