//! What differs between two sequences.

use std::hash::Hash;
use std::ops::Range;

use similar::{Algorithm, DiffTag, capture_diff_slices};

/// The most elements between the first and the last difference that are matched with each other. The time of matching can
/// grow with the square of this number.
const MATCHED: usize = 4_000;

/// The ranges that differ, each with its elements before and after the change.
pub(super) fn gaps<T: Eq + Hash + Ord>(old: &[T], new: &[T]) -> Vec<(Range<usize>, Range<usize>)> {
    let start = old.iter().zip(new).take_while(|(one, other)| one == other).count();
    let shorter = old.len().min(new.len()) - start;
    let end = old.iter().rev().zip(new.iter().rev()).take(shorter).take_while(|(one, other)| one == other).count();
    let (gone, come) = (start..old.len() - end, start..new.len() - end);
    if gone.is_empty() && come.is_empty() {
        return Vec::new();
    }
    if gone.len() + come.len() > MATCHED {
        return vec![(gone, come)];
    }
    let (Some(left), Some(right)) = (old.get(gone), new.get(come)) else { return Vec::new() };
    let shifted = |range: Range<usize>| range.start + start..range.end + start;
    let differences = capture_diff_slices(Algorithm::Myers, left, right).into_iter();
    let differences = differences.filter(|operation| operation.tag() != DiffTag::Equal);
    differences.map(|operation| (shifted(operation.old_range()), shifted(operation.new_range()))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_elements_are_matched_whatever_their_position_is() {
        assert_eq!(gaps(&[1, 2, 3, 4], &[1, 3, 4, 5]), [(1..2, 1..1), (4..4, 3..4)]);
        assert_eq!(gaps(&[1, 2], &[0, 1, 2]), [(0..0, 0..1)]);
        assert_eq!(gaps(&[1, 1], &[1]), [(1..2, 1..1)]);
        assert_eq!(gaps::<u8>(&[], &[]), []);
    }

    #[test]
    fn a_long_difference_is_one_gap() {
        let (old, new): (Vec<usize>, Vec<usize>) = ((0..5_000).collect(), (0..5_000).rev().collect());
        assert_eq!(gaps(&old, &new), [(0..5_000, 0..5_000)]);
    }
}
