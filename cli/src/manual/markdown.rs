//! Sections and links of a page.

use relative_path::RelativePath;

/// Each line with its line feed, and whether it is outside the blocks of code.
fn lines(text: &str) -> impl Iterator<Item = (&str, bool)> {
    let mut open_fence = 0;
    text.split_inclusive('\n').map(move |line| {
        let fence = line.trim_start().chars().take_while(|letter| *letter == '`').count();
        let is_prose = open_fence == 0 && fence < 3;
        if open_fence == 0 && fence >= 3 {
            open_fence = fence;
        } else if fence >= open_fence {
            open_fence = 0;
        }
        (line, is_prose)
    })
}

/// The level of a heading, and its anchor as forges make it.
fn heading(line: &str) -> Option<(usize, String)> {
    let title = line.trim_start_matches('#');
    let level = line.len() - title.len();
    if level == 0 {
        return None;
    }
    let title = title.strip_prefix(' ')?.trim().to_lowercase().replace(' ', "-");
    Some((level, title.chars().filter(|letter| letter.is_alphanumeric() || matches!(letter, '-' | '_')).collect()))
}

/// The name in a line like `<a name="merge"></a>`, which lets messages cite the next heading by a code.
fn alias(line: &str) -> Option<&str> {
    line.trim_end().strip_prefix("<a name=\"")?.strip_suffix("\"></a>")
}

/// The section with this anchor or alias, with the sections below it.
pub(crate) fn section<'a>(text: &'a str, anchor: &str) -> Option<&'a str> {
    let mut position = 0;
    let mut follows_alias = false;
    let mut headings = lines(text).filter_map(|(line, is_prose)| {
        let start = position;
        position += line.len();
        if !is_prose {
            return None;
        }
        follows_alias |= alias(line) == Some(anchor);
        heading(line).map(|(level, name)| (start, level, follows_alias || name == anchor))
    });
    let (start, level, _) = headings.find(|(_, _, is_wanted)| *is_wanted)?;
    let end = headings.find(|(_, next, _)| *next <= level).map_or(text.len(), |(end, _, _)| end);
    text.get(start..end)
}

/// The text and the target of each link.
pub(crate) fn links(text: &str) -> impl Iterator<Item = (&str, &str)> {
    text.split('[').skip(1).filter_map(|rest| {
        let (title, rest) = rest.split_once("](")?;
        Some((title, rest.split_once(')')?.0))
    })
}

/// The text without the lines that are comments for those who edit it.
pub(crate) fn without_comments(text: &str) -> String {
    let is_comment = |line: &str| line.trim().starts_with("<!--") && line.trim().ends_with("-->");
    lines(text).filter(|(line, is_prose)| !(*is_prose && is_comment(line))).map(|(line, _)| line).collect()
}

/// The text without the aliases of its headings, and without the blank line after each.
pub(crate) fn without_aliases(text: &str) -> String {
    let mut follows_alias = false;
    let shown = lines(text).filter(|(line, is_prose)| {
        let is_gap = follows_alias && line.trim().is_empty();
        follows_alias = *is_prose && alias(line).is_some();
        !follows_alias && !is_gap
    });
    shown.map(|(line, _)| line).collect()
}

/// The text of the page at `path`, with links from the top of the repository, as `plangate docs` takes them.
pub(crate) fn with_full_links(text: &str, path: &str) -> String {
    let mut full = String::new();
    for (mut rest, is_prose) in lines(text) {
        while is_prose
            && let Some((before, link)) = rest.split_once("](")
            && let Some((target, after)) = link.split_once(')')
        {
            full += &format!("{before}]({})", full_link(target, path));
            rest = after;
        }
        full += rest;
    }
    full
}

fn full_link(target: &str, path: &str) -> String {
    if target.contains(':') {
        target.to_owned()
    } else if target.starts_with('#') {
        format!("{path}{target}")
    } else {
        RelativePath::new(path).join("..").join_normalized(target).into_string()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_section_ends_at_the_next_heading_of_its_level_and_not_in_code() {
        let wanted = "## The `var_files`, again\n````md\n```sh\n# comment\n```\n# title\n````\n### Below\ntext\n";
        let page = format!("# Page\n{wanted}## Last\nend\n");
        assert_eq!(section(&page, "the-var_files-again"), Some(wanted));
        assert_eq!(section(&page, "last"), Some("## Last\nend\n"));
        assert_eq!(section(&page, "comment"), None);
    }

    #[test]
    fn a_section_is_found_by_its_alias() {
        let page = "# Page\n\n<a name=\"grades\"></a>\n\n## Severity\ntext\n\n<a name=\"harm\"></a>\n\n## Data loss\n";
        assert_eq!(section(page, "grades"), section(page, "severity"));
        assert_eq!(without_aliases(section(page, "grades").unwrap()), "## Severity\ntext\n\n");
        assert_eq!(section(page, "harm"), Some("## Data loss\n"));
    }

    #[test]
    fn comments_stay_only_in_code() {
        assert_eq!(without_comments("a\n<!-- b -->\n```\n<!-- c -->\n```\n"), "a\n```\n<!-- c -->\n```\n");
    }

    #[test]
    fn links_begin_at_the_top_of_the_repository() {
        let page = "[a](B.md#c), [d](../../README.md) [e](#f) [g](https://example.com/../h)\n```\n[i](j)\n```\n";
        assert_eq!(
            with_full_links(page, "docs/guides/A.md"),
            "[a](docs/guides/B.md#c), [d](README.md) [e](docs/guides/A.md#f) [g](https://example.com/../h)\n```\n[i](j)\n```\n"
        );
    }
}
