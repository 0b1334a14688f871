//! Matches the patterns that restrict something. They can leave out keys, so that a block does not escape them by getting `count`.
//! A pattern that permits something must not be matched here.

use plangate_base::pattern::Pattern;

use crate::address::steps_of_address;

/// Whether a pattern matches an address, with or without each of its instance keys.
pub fn matches_address(pattern: &Pattern, address: &str) -> bool {
    let parts = || steps_of_address(address).into_iter().flat_map(|step| [(".", ""), step]).skip(1);
    pattern.matches(address) || (address.contains('[') && matches_parts(pattern, parts()))
}

/// Whether a pattern matches a path in a resource, with or without each of its positions. A configuration writes none for a block.
pub fn matches_path(pattern: &Pattern, path: &str) -> bool {
    let parts = path.split_inclusive(']').map(|part| {
        let start = part.strip_suffix(']').map(|open| open.trim_end_matches(|c: char| c.is_ascii_digit()));
        part.split_at(start.and_then(|start| start.strip_suffix('[')).unwrap_or(part).len())
    });
    pattern.matches(path) || (path.contains('[') && matches_parts(pattern, parts))
}

/// Each part is a text, and a key behind it that can be left out. This follows all choices at once, as an NFA does.
fn matches_parts<'t>(pattern: &Pattern, parts: impl IntoIterator<Item = (&'t str, &'t str)>) -> bool {
    let pattern = pattern.as_str().as_bytes();
    let mut positions = Vec::new();
    reach(pattern, 0, &mut positions);

    for (text, key) in parts {
        positions = advance(pattern, positions, text);
        if positions.is_empty() {
            return false;
        }
        if !key.is_empty() {
            positions.extend(advance(pattern, positions.clone(), key));
            positions.sort_unstable();
            positions.dedup();
        }
    }
    positions.last() == Some(&pattern.len())
}

/// Returns the positions in the pattern to which `text` leads from these. Both lists ascend.
fn advance(pattern: &[u8], mut positions: Vec<usize>, text: &str) -> Vec<usize> {
    let mut next = Vec::new();
    for byte in text.bytes() {
        for position in positions.drain(..) {
            match pattern.get(position) {
                Some(b'*') => reach(pattern, position, &mut next),
                Some(own) if *own == byte => reach(pattern, position + 1, &mut next),
                _ => {}
            }
        }
        std::mem::swap(&mut positions, &mut next);
    }
    positions
}

/// Adds `position`, and those behind the stars that stand there.
fn reach(pattern: &[u8], position: usize, positions: &mut Vec<usize>) {
    let stars = pattern.iter().skip(position).take_while(|byte| **byte == b'*').count();
    let first = positions.last().map_or(position, |last| position.max(last + 1));
    positions.extend(first..=position + stars);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_matches_if_any_choice_of_keys_does() {
        let pieces = ["", "a", ".b", "*", "[0]", "[1]"];
        let longer = |texts: Vec<String>, _| {
            texts.iter().flat_map(|text| pieces.map(|piece| format!("{text}{piece}"))).collect()
        };
        for pattern in (0..5).fold(vec![String::new()], longer).into_iter().filter_map(|text| Pattern::new(text).ok()) {
            let expected = ["a.b", "a[0].b", "a.b[1]", "a[0].b[1]"].iter().any(|text| pattern.matches(text));
            let found = [matches_address, matches_path].map(|matches| matches(&pattern, "a[0].b[1]"));
            assert_eq!(found, [expected; 2], "{pattern:?}");
        }
    }
}
