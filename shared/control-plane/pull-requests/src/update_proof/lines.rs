//! A three-way merge of lines. It need not always agree with git's: what counts is that nobody can choose its result.

use std::ops::Range;

use similar::{Algorithm, DiffTag, capture_diff_slices};

/// The time of a diff can grow with the square of this number.
const MAX_LINES: usize = 5_000;

/// The text with the changes of both sides. `None` if they overlap or touch, or if a text is too long.
pub(super) fn merge(base: &[u8], own: &[u8], target: &[u8]) -> Option<Vec<u8>> {
    let (base, own, target) = (lines(base)?, lines(own)?, lines(target)?);
    let mut hunks = [hunks(&base, &own)?, hunks(&base, &target)?].concat();
    hunks.sort_by_key(|(replaced, _)| replaced.start);

    let (mut merged, mut end) = (Vec::new(), None);
    for (replaced, content) in hunks {
        if end >= Some(replaced.start) {
            return None;
        }
        merged.extend(base.get(end.unwrap_or(0)..replaced.start)?.concat());
        merged.extend(content);
        end = Some(replaced.end);
    }
    merged.extend(base.get(end.unwrap_or(0)..)?.concat());
    Some(merged)
}

fn lines(text: &[u8]) -> Option<Vec<&[u8]>> {
    Some(Vec::from_iter(text.split_inclusive(|byte| *byte == b'\n'))).filter(|lines| lines.len() <= MAX_LINES)
}

/// The ranges of `old` that differ in `new`, each with what replaces it.
fn hunks(old: &[&[u8]], new: &[&[u8]]) -> Option<Vec<(Range<usize>, Vec<u8>)>> {
    let equal = capture_diff_slices(Algorithm::Myers, old, new).into_iter().filter(|one| one.tag() == DiffTag::Equal);
    let equal = equal.map(|one| (one.old_range(), one.new_range()));

    let (mut hunks, mut old_end, mut new_end) = (Vec::new(), 0, 0);
    for (in_old, in_new) in equal.chain([(old.len()..old.len(), new.len()..new.len())]) {
        if (old_end, new_end) != (in_old.start, in_new.start) {
            hunks.push((old_end..in_old.start, new.get(new_end..in_new.start)?.concat()));
        }
        (old_end, new_end) = (in_old.end, in_new.end);
    }
    Some(hunks)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Each letter is a line.
    fn text(letters: &str) -> Vec<u8> {
        letters.bytes().flat_map(|letter| [letter, b'\n']).collect()
    }

    #[test]
    fn changes_merge_unless_they_touch() {
        for (own, target, merged) in [
            ("Xabcde", "abcdeY", Some("XabcdeY")),
            ("aXcdZ", "abcde", Some("aXcdZ")),
            ("XbcdZ", "abde", Some("XbdZ")),
            ("aXcde", "aYcde", None),
            ("aXcde", "abYde", None),
            ("abcdeX", "abcdeY", None),
            ("aXcdZ", "aXcde", None),
            ("ae", "abYde", None),
        ] {
            assert_eq!(merge(&text("abcde"), &text(own), &text(target)), merged.map(text), "{own} {target}");
        }
    }

    #[test]
    fn a_long_text_is_not_merged() {
        let long = text(&"a".repeat(MAX_LINES + 1));
        assert_eq!(merge(&long, &long, &long), None);
    }

    proptest! {
        #[test]
        fn a_change_of_one_side_is_kept_exactly(base in "[abc]{0,12}", changed in "[abc]{0,12}") {
            let (base, changed) = (text(&base), text(&changed));
            prop_assert_eq!(merge(&base, &changed, &base), Some(changed.clone()));
            prop_assert_eq!(merge(&base, &base, &changed), Some(changed));
        }
    }
}
