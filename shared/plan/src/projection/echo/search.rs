//! Finds many strings inside a text, in one pass over the text.
//!
//! A table of all four-byte sequences near the start of the strings decides how many bytes can be skipped. Most values of
//! a plan are short, so starting a search must cost nothing. Memory grows with the number of strings and not with their
//! length.

use std::ops::Range;
use std::sync::OnceLock;

/// The number of bytes that are looked up at once.
const BLOCK: usize = 4;
/// Every long string has at least this many bytes.
pub(super) const MIN_LONG: usize = 6;
/// The table covers at most this many bytes at the start of a string. The more it covers, the more can be skipped.
const MAX_WINDOW: usize = 8;

/// Finds the positions at which a string may start.
struct Starts {
    /// The strings have at least this many bytes.
    window: usize,
    /// For each hash of a block: the smallest distance from the block to the end of a window that contains it.
    skips: Vec<u8>,
}

impl Starts {
    fn of<'s>(strings: impl Iterator<Item = &'s str>, count: usize, window: usize) -> Self {
        let blocks = window + 1 - BLOCK;
        // With eight places for a block, seven of eight blocks of other texts are skipped.
        let places = (count * blocks * 8).next_power_of_two().clamp(1 << 10, 1 << 21);
        let mut starts = Self { window, skips: vec![u8::try_from(blocks).unwrap_or(1); places] };
        for text in strings {
            for (at, block) in text.as_bytes().windows(BLOCK).take(blocks).enumerate() {
                let place = block.first_chunk().map_or(0, |block| starts.place(*block));
                if let Some(skip) = starts.skips.get_mut(place) {
                    *skip = (*skip).min(u8::try_from(blocks - 1 - at).unwrap_or(0));
                }
            }
        }
        starts
    }

    fn place(&self, block: [u8; BLOCK]) -> usize {
        // The length is a power of two, so the mask selects the highest well mixed bits.
        let mixed = u64::from(u32::from_le_bytes(block)).wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 40;
        usize::try_from(mixed).unwrap_or(0) & (self.skips.len() - 1)
    }

    /// The first position from `from` on at which a string may start.
    fn next(&self, text: &[u8], from: usize) -> Option<usize> {
        let mut start = from;
        loop {
            let block = text.get(start + self.window - BLOCK..)?.first_chunk()?;
            match self.skips.get(self.place(*block)) {
                Some(0) | None => return Some(start),
                Some(skip) => start += usize::from(*skip),
            }
        }
    }
}

/// Many strings in one allocation. Each secret has about seven forms.
#[derive(Default)]
pub(super) struct Strings {
    joined: String,
    places: Vec<Range<usize>>,
}

impl Strings {
    pub(super) fn iter(&self) -> impl Iterator<Item = &str> {
        self.places.iter().filter_map(|place| self.joined.get(place.clone()))
    }

    pub(super) fn add(&mut self, text: &str) {
        self.places.push(self.joined.len()..self.joined.len() + text.len());
        self.joined.push_str(text);
    }
}

impl<S: AsRef<str>> FromIterator<S> for Strings {
    fn from_iter<I: IntoIterator<Item = S>>(texts: I) -> Self {
        let mut strings = Self::default();
        texts.into_iter().for_each(|text| strings.add(text.as_ref()));
        strings
    }
}

/// Finds long strings anywhere in a text.
pub(super) struct LongStrings {
    starts: Starts,
    joined: String,
    /// The places of the strings in `joined`, by a hash of their first bytes. The length is zero or a power of two.
    groups: Vec<Group>,
}

/// Strings with the same hash of their first bytes.
#[derive(Clone, Default)]
struct Group {
    places: Vec<Range<usize>>,
    /// Sorted, and none starts with another one. So the only candidate at a position is the last string that is not
    /// greater than the text there. Most groups are never looked at, so they are sorted when they are.
    sorted: OnceLock<Vec<Range<usize>>>,
}

/// Which of `count` groups has the strings that start like `text`.
fn group_of(text: &[u8], count: usize) -> Option<usize> {
    let first = text.first_chunk::<MIN_LONG>()?.iter().fold(0, |all, byte| all << 8 | u64::from(*byte));
    let mixed = first.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 40;
    Some(usize::try_from(mixed).unwrap_or(0) & count.checked_sub(1)?)
}

impl LongStrings {
    /// A search for `strings`. Those with fewer than six bytes are ignored.
    pub(super) fn of(mut strings: Strings) -> Self {
        strings.places.retain(|place| place.len() >= MIN_LONG);
        let count = strings.places.len();
        let window = strings.places.iter().map(Range::len).min().unwrap_or(MAX_WINDOW).min(MAX_WINDOW);
        let starts = Starts::of(strings.iter(), count, window);
        let Strings { joined, places } = strings;
        let count = if count == 0 { 0 } else { (count / 32).next_power_of_two() };
        let mut groups = vec![Group::default(); count];
        for place in places {
            let at = joined.as_bytes().get(place.clone()).and_then(|text| group_of(text, count));
            if let Some(group) = at.and_then(|at| groups.get_mut(at)) {
                group.places.push(place);
            }
        }
        Self { starts, joined, groups }
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.groups.is_empty()
    }

    /// The length of the shortest string with which `text` starts.
    fn at_start_of(&self, text: &[u8]) -> Option<usize> {
        let string = |place: &Range<usize>| self.joined.as_bytes().get(place.clone()).unwrap_or_default();
        let group = self.groups.get(group_of(text, self.groups.len())?)?;
        let sorted = group.sorted.get_or_init(|| {
            let mut places = group.places.clone();
            places.sort_unstable_by_key(string);
            // A text that contains a string also contains each of its beginnings. In byte order the shorter one comes first.
            places.dedup_by(|longer, shorter| string(longer).starts_with(string(shorter)));
            places
        });
        let candidate = string(sorted.get(sorted.partition_point(|place| string(place) <= text).checked_sub(1)?)?);
        text.starts_with(candidate).then_some(candidate.len())
    }

    pub(super) fn is_in(&self, text: &str) -> bool {
        self.find_in(text).next().is_some()
    }

    /// For each position at which strings start, the place of the shortest.
    pub(super) fn find_in(&self, text: &str) -> impl Iterator<Item = Range<usize>> {
        let bytes = text.as_bytes();
        let mut from = 0;
        std::iter::from_fn(move || {
            while !self.is_empty()
                && let Some(start) = self.starts.next(bytes, from)
            {
                from = start + 1;
                if let Some(length) = self.at_start_of(bytes.get(start..).unwrap_or_default()) {
                    return Some(start..start + length);
                }
            }
            None
        })
    }
}

/// Finds short strings.
pub(super) struct ShortStrings {
    starts: Starts,
    /// Sorted.
    strings: Vec<String>,
    /// The lengths of the strings, in bytes.
    lengths: Vec<usize>,
}

impl ShortStrings {
    /// A search for `strings`. Those with fewer than four bytes are ignored.
    pub(super) fn of(mut strings: Vec<String>) -> Self {
        strings.retain(|text| text.len() >= BLOCK);
        strings.sort_unstable();
        strings.dedup();
        let mut lengths: Vec<usize> = strings.iter().map(String::len).collect();
        lengths.sort_unstable();
        lengths.dedup();
        Self { starts: Starts::of(strings.iter().map(String::as_str), strings.len(), BLOCK), strings, lengths }
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.strings.is_empty()
    }

    /// With `as_word`, a string counts only where no letter and no digit touches it.
    pub(super) fn is_in(&self, text: &str, as_word: bool) -> bool {
        let mut from = 0;
        while !self.is_empty()
            && let Some(start) = self.starts.next(text.as_bytes(), from)
        {
            let is_found = |length: &usize| {
                text.get(start..start + length).is_some_and(|here| {
                    self.strings.binary_search_by(|one| one.as_str().cmp(here)).is_ok()
                        && (!as_word || is_delimited(text, start, start + length))
                })
            };
            if self.lengths.iter().any(is_found) {
                return true;
            }
            from = start + 1;
        }
        false
    }
}

/// Whether no word continues across `from` or `to`.
fn is_delimited(text: &str, from: usize, to: usize) -> bool {
    let continues = |at: usize| {
        let (before, after) = text.split_at_checked(at).unwrap_or_default();
        before.ends_with(char::is_alphanumeric) && after.starts_with(char::is_alphanumeric)
    };
    !continues(from) && !continues(to)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn long(strings: &[&str]) -> LongStrings {
        LongStrings::of(strings.iter().collect())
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
        let search = ShortStrings::of(["hunter2", "k7!tue", "wxyz", "wxyz9"].map(str::to_owned).to_vec());
        for text in ["hunter2", "redis://:k7!tue@cache", "a wxyz.", "wxyz9", "wxyz wxyzw", "wxyzw wxyz"] {
            assert!(search.is_in(text, true), "{text}");
        }
        for text in ["hunter24", "awxyz", "wxyzw", "éwxyz", "wxy"] {
            assert!(!search.is_in(text, true), "{text}");
        }
    }

    #[test]
    fn the_shortest_string_at_each_position_is_found_among_many() {
        let mut rng = fastrand::Rng::with_seed(1);
        for count in [0, 1, 10, 100, 1000] {
            for least in [3, 7, 9] {
                let mut text =
                    |length| (0..rng.usize(length)).map(|_| ['a', 'b', 'c'][rng.usize(..3)]).collect::<String>();
                let strings: Vec<String> = (0..count).map(|_| text(least..14)).collect();
                let text: String = strings.iter().take(30).map(|one| text(0..9) + one).collect();
                let expected = (0..text.len()).filter_map(|at| {
                    let found = strings.iter().filter(|one| one.len() >= MIN_LONG && text[at..].starts_with(*one));
                    Some(at..at + found.map(String::len).min()?)
                });
                let search = LongStrings::of(strings.iter().collect());
                assert_eq!(Vec::from_iter(search.find_in(&text)), Vec::from_iter(expected));
            }
        }
    }
}
