//! Messages cite pages by their paths in the repository. This tells a reader without one how to open them.

use crate::manual::pages;

/// The last `docs/PAGE.md#ANCHOR` in a text. Others can write parts of the text, so only a page of the manual counts, and
/// the result has no character that a shell would run.
pub(crate) fn last(text: &str) -> Option<&str> {
    let is_part = |letter: char| letter.is_ascii_alphanumeric() || "/.#-_".contains(letter);
    text.rmatch_indices("docs/").find_map(|(start, _)| {
        let (before, rest) = text.split_at_checked(start)?;
        let cited = rest.split(|letter| !is_part(letter)).next()?.trim_end_matches('.');
        let path = cited.split('#').next()?;
        (!before.ends_with('/') && path.ends_with(".md") && pages::named(path).is_some()).then_some(cited)
    })
}

/// The line that says how to read a cited page.
pub(crate) fn hint(cited: &str) -> String {
    format!("to read the page: plangate docs {cited}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_page_of_the_manual_is_a_citation() {
        for (text, cited) in [
            ("see docs/guides/approving.md.", Some("docs/guides/approving.md")),
            (
                "docs/guides/review.md (docs/operate/settings.md#settings), in docs/OURS.md",
                Some("docs/operate/settings.md#settings"),
            ),
            ("docs/guides/scanners.md;rm $(b)", Some("docs/guides/scanners.md")),
            ("https://example.com/docs/api.md", None),
            ("cannot read docs/api", None),
            (concat!("a stored error cites docs/", "gone.md"), None),
        ] {
            assert_eq!(last(text), cited, "{text}");
        }
    }
}
