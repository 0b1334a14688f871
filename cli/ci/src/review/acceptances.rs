//! The lines `plangate accept ID: reason` of a description. One counts only if its readers see it, and not as an example or a quotation.

use std::ops::Range;

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use regex::Regex;

use crate::python_text::is_printable;

const LINE: &str =
    r"(?i)^ {0,3}(?:[-*+] +)?`?/?plangate\s+accept\s+(?:id\s+)?`?([0-9a-f]{12})`?\s*[:\u2013-]\s*([^\s`].*)";
/// The parser passes HTML through, and these reach beyond the block that opens them.
const HIDING_HTML: &str = r"(?i)<!--|-->|</?(?:pre|code|blockquote)\b";
const MAX_ACCEPTANCES: usize = 500;
const MAX_REASON_CHARS: usize = 200;

pub(super) struct Acceptance {
    pub(super) id: String,
    pub(super) reason: String,
}

/// Of several reasons for one id, the last counts.
pub(super) fn find(description: &str) -> Result<Vec<Acceptance>, regex::Error> {
    let description = description.replace("\r\n", "\n");
    let prose = Prose::parse(&description)?;
    let pattern = Regex::new(LINE)?;

    let mut found: Vec<Acceptance> = Vec::new();
    let mut next_start = 0;
    for line in description.split('\n') {
        let start = next_start;
        next_start += line.len() + 1;
        let Some(parts) = pattern.captures(prose.before_hiding_html(line, start)) else { continue };
        let (Some(id), Some(reason)) = (parts.get(1), parts.get(2)) else { continue };
        if !prose.contains(start + id.start()) {
            continue;
        }

        let id = id.as_str().to_ascii_lowercase();
        let reason = reason.as_str().trim_matches([' ', '`']).chars().take(MAX_REASON_CHARS);
        let reason = reason.map(|c| if is_printable(c) { c } else { ' ' }).collect();
        if let Some(earlier) = found.iter_mut().find(|earlier| earlier.id == id) {
            earlier.reason = reason;
        } else if found.len() < MAX_ACCEPTANCES {
            found.push(Acceptance { id, reason });
        }
    }
    Ok(found)
}

/// Where a description has its author's own words, in bytes and in ascending order.
#[derive(Default)]
struct Prose {
    texts: Vec<Range<usize>>,
    /// Where HTML begins to hide or quote.
    cuts: Vec<usize>,
    /// The ends that such HTML still lacks.
    open_html: Vec<String>,
}

impl Prose {
    fn parse(markdown: &str) -> Result<Self, regex::Error> {
        let hiding_html = Regex::new(HIDING_HTML)?;
        let mut prose = Self::default();
        let mut depth = 0_usize;
        let mut is_in_gitlab_quote = false;

        for (event, range) in Parser::new_ext(markdown, Options::ENABLE_FOOTNOTES).into_offset_iter() {
            let source = markdown.get(range.clone()).unwrap_or_default();
            let is_shown = depth == 0 && !is_in_gitlab_quote && prose.open_html.is_empty();
            match event {
                Event::Start(Tag::BlockQuote(_)) => {
                    // GitLab quotes all between two such lines.
                    if depth == 0 && source.lines().filter(|line| line.trim() == ">>>").count() % 2 == 1 {
                        is_in_gitlab_quote = !is_in_gitlab_quote;
                    }
                    depth += 1;
                }
                Event::Start(Tag::CodeBlock(_) | Tag::Image { .. } | Tag::FootnoteDefinition(_)) => depth += 1,
                Event::End(TagEnd::BlockQuote(_) | TagEnd::CodeBlock | TagEnd::Image | TagEnd::FootnoteDefinition) => {
                    depth = depth.saturating_sub(1);
                }
                Event::Html(_) | Event::InlineHtml(_) => {
                    for mark in hiding_html.find_iter(source) {
                        prose.note_html(&mark.as_str().to_ascii_lowercase(), range.start + mark.start());
                    }
                }
                // People copy the line from the comment with its backticks.
                Event::Text(_) | Event::Code(_) if is_shown && !source.contains('\n') => prose.texts.push(range),
                _ => {}
            }
        }
        Ok(prose)
    }

    fn note_html(&mut self, mark: &str, position: usize) {
        let awaited = self.open_html.last().map(String::as_str);
        if awaited == Some(mark) {
            self.open_html.pop();
        } else if awaited != Some("-->") && mark != "-->" && !mark.starts_with("</") {
            self.open_html.push(if mark == "<!--" { "-->".to_owned() } else { mark.replace('<', "</") });
            self.cuts.push(position);
        }
    }

    fn contains(&self, position: usize) -> bool {
        let index = self.texts.partition_point(|text| text.end <= position);
        self.texts.get(index).is_some_and(|text| text.contains(&position))
    }

    /// A comment is no reason. The line begins at `start`.
    fn before_hiding_html<'a>(&self, line: &'a str, start: usize) -> &'a str {
        let next_cut = self.cuts.get(self.cuts.partition_point(|cut| *cut < start));
        next_cut.and_then(|cut| line.get(..cut - start)).unwrap_or(line)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ACCEPT: &str = "plangate accept 0123456789ab";

    fn reasons(description: &str) -> Vec<String> {
        let description = description.replace("LINE", "ACCEPT: known").replace("ACCEPT", ACCEPT);
        find(&description).unwrap().into_iter().map(|acceptance| acceptance.reason).collect()
    }

    #[test]
    fn a_line_that_readers_see_is_accepted() {
        for description in [
            "LINE",
            "Why:\r\nLINE\r\nThanks",
            "- `LINE`",
            "* a\n  - /LINE",
            "PLANGATE accept id `0123456789AB` \u{2013} known",
            "Adds `<!--`.\n> a\n\n```\nb\n```\nLINE",
            "<!-- template -->\nLINE <!-- why? -->",
            "<details>\n\nLINE\n\n</details>",
            "<pre>\n<code>a</code>\n</pre>\n\nLINE",
            ">>>\na\n>>>\n\nLINE",
            "ACCEPT: first\nLINE",
        ] {
            assert_eq!(reasons(description), ["known"], "{description}");
        }
    }

    #[test]
    fn a_hidden_or_quoted_line_is_not() {
        for description in [
            "ACCEPT",
            "ACCEPT: <!-- why? -->",
            "Do not write LINE",
            "    LINE",
            "<!--\nLINE\n-->",
            "<!--\n\nLINE",
            "a <!--\nLINE\n-->",
            "<div><!--\n\nLINE\n\n--></div>",
            "```\nLINE\n```",
            "````\n```\nLINE\n````",
            "~~~\n\nLINE",
            "- ```\n  LINE\n  ```",
            "`a\nLINE\nb`",
            "<PRE>\n\nLINE\n\n</PRE>",
            "<code>\n\nLINE\n\n</code>",
            "<blockquote><blockquote></blockquote>\n\nLINE\n\n</blockquote>",
            "> a\nLINE",
            "- > a\nLINE",
            ">>>\nLINE\n>>>",
            "[a]: # \"\nLINE\n\"",
            "[a]: b\n[a]: # \"\nLINE\n\"",
            "[a](b \"\nLINE\n\")",
            "![\nLINE\n](b)",
            "a <a title=\"\nLINE\n\">",
            "[^1]: a b\nLINE",
        ] {
            assert_eq!(reasons(description), [""; 0], "{description}");
        }
    }

    #[test]
    fn reasons_and_their_number_are_bounded() {
        assert_eq!(reasons("ACCEPT: a\u{1b}\u{2028}b"), ["a  b"]);
        assert_eq!(reasons(&format!("ACCEPT: {}", "ä".repeat(999))), ["ä".repeat(MAX_REASON_CHARS)]);
        let many: String = (0..999).map(|id| format!("plangate accept {id:012}: known\n")).collect();
        assert_eq!(reasons(&many).len(), MAX_ACCEPTANCES);
    }
}
