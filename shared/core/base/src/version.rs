//! The numbers in a version, such as `1.12.0`. The crate `semver` refuses `1.12` and `v1.12.0`, and has no `~>`.

use std::str::FromStr;

/// The parts between the dots. One that is no number is `None`.
pub fn parts<N: FromStr>(text: &str) -> impl Iterator<Item = Option<N>> {
    text.split('.').map(|part| part.parse().ok())
}

/// Returns `None` unless every part is a number.
pub fn numbers<N: FromStr>(text: &str) -> Option<Vec<N>> {
    parts(text).collect()
}

/// Like [`numbers`], for a version as programs print it: `v1.0.6`, or `1.1.0-rc1`.
pub fn numbers_of_tag<N: FromStr>(text: &str) -> Option<Vec<N>> {
    numbers(without_suffix(text.trim_start_matches('v')))
}

/// The numbers before the first other part: 6 for `6.x`.
pub fn leading_numbers<N: FromStr>(text: &str) -> Vec<N> {
    parts(text).map_while(|number| number).collect()
}

/// The first two numbers, whatever follows them.
pub fn major_and_minor(text: &str) -> Option<(u32, u32)> {
    let mut parts = parts(text);
    Some((parts.next()??, parts.next()??))
}

/// Cuts off what marks a pre-release or a build.
pub fn without_suffix(text: &str) -> &str {
    text.split_once(['-', '+']).map_or(text, |(release, _)| release)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_tag_has_a_prefix_or_a_suffix() {
        assert_eq!(numbers("1.12"), Some(vec![1, 12]));
        for text in ["v1.12.0", "1.12.0-rc.1", "1.12.0+7"] {
            assert_eq!((numbers::<u32>(text), numbers_of_tag(text)), (None, Some(vec![1, 12, 0])), "{text}");
        }
        for text in ["", "1.", "1..2", "1.x", "latest"] {
            assert_eq!((numbers::<u32>(text), numbers_of_tag::<u32>(text)), (None, None), "{text}");
        }
    }

    #[test]
    fn the_first_numbers_are_read_whatever_follows() {
        assert_eq!(leading_numbers::<u32>("6.x.1"), [6]);
        assert_eq!(["0.12.0-beta1", "1", "1.x"].map(major_and_minor), [Some((0, 12)), None, None]);
    }
}
