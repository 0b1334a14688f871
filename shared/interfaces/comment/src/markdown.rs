//! Untrusted text in Markdown. The author of a plan controls its text, so the text appears only in code blocks and code spans. There,
//! mentions, links, markup and HTML have no effect, and the text cannot close the block.

use plangate_base::display::inert;

/// The length in UTF-16 code units.
pub(crate) fn length(text: &str) -> usize {
    text.encode_utf16().count()
}

/// The length of the longest run of backticks.
fn backticks(text: &str) -> usize {
    text.split(|c| c != '`').map(str::len).max().unwrap_or_default()
}

/// A code block. Its fence is longer than any run of backticks inside, so the text cannot close it.
pub(crate) fn fenced(language: &str, text: &str) -> String {
    let fence = "`".repeat(backticks(text).max(2) + 1);
    format!("{fence}{language}\n{}\n{fence}\n", text.trim_end_matches('\n'))
}

/// A code span. The text has no line breaks, because they are escaped.
pub(crate) fn code(text: &str) -> String {
    let fence = "`".repeat(backticks(text) + 1);
    let space = if text.starts_with('`') || text.ends_with('`') || text.trim().is_empty() { " " } else { "" };
    format!("{fence}{space}{text}{space}{fence}")
}

/// A link to a page of plangate. `None` if the address has characters that Markdown can read as something else.
pub(crate) fn link(text: &str, address: &str) -> Option<String> {
    let is_plain = address.chars().all(|c| c.is_ascii_alphanumeric() || "-._:/?=&%#".contains(c));
    is_plain.then(|| format!("[{text}]({address})"))
}

/// A code span for places where Markdown reads only HTML, such as the title of a fold.
pub(crate) fn html_code(text: &str) -> String {
    format!("<code>{}</code>", text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;"))
}

/// Keeps inline Markdown inside one cell of a table, where even a code span ends at a pipe.
pub(crate) fn cell(markdown: &str) -> String {
    markdown.replace("\\|", "\\ |").replace('|', "\\|")
}

/// Sentences with names in backticks, on one line. Everything that is not a plain word becomes a code span, because forges find
/// mentions, references, links and emoji also behind a backslash. The result must not begin a line.
pub(crate) fn sentences(text: &str) -> String {
    let text = inert(&text.split_whitespace().collect::<Vec<_>>().join(" "));
    let mut out = String::with_capacity(text.len());
    let mut parts = text.split('`').enumerate().peekable();
    while let Some((position, part)) = parts.next() {
        // The text after a last backtick without a partner is no name.
        if position % 2 == 1 && parts.peek().is_some() {
            push_code(&mut out, part);
        } else {
            part.split_inclusive(' ').for_each(|word| push_word(&mut out, word));
        }
    }
    out
}

/// Two code spans without a space between them would be one.
fn push_code(out: &mut String, text: &str) {
    if !text.trim().is_empty() {
        out.push_str(if out.ends_with('`') { " " } else { "" });
        out.push_str(&code(text));
    }
}

/// Punctuation around a word stays outside of its code span.
fn push_word(out: &mut String, word: &str) {
    let rest = word.trim_start_matches(['(', '"']);
    let core = rest.trim_end_matches([' ', ',', '.', ';', ':', '!', '?', ')', '"']);
    out.push_str(word.strip_suffix(rest).unwrap_or_default());
    if is_plain(core) {
        out.push_str(core);
    } else {
        push_code(out, core);
    }
    out.push_str(rest.strip_prefix(core).unwrap_or_default());
}

/// Whether no forge gives a word a meaning: it has only letters, or is a term of AWS, a short number, an amount, a date or a time.
fn is_plain(word: &str) -> bool {
    let digits = |part: &str, most| part.len() <= most && part.bytes().all(|byte| byte.is_ascii_digit());
    word.chars().all(|c| c.is_alphabetic() || "-/'→…".contains(c))
        || ["EC2", "ICMPv6", "IMDSv2", "IPv6", "S3"].contains(&word)
        || word.split('-').all(|part| digits(part, 4))
        || word.split(':').all(|part| digits(part, 2))
        || word
            .strip_prefix(['+', '-'])
            .is_some_and(|amount| amount.splitn(2, '.').all(|part| !part.is_empty() && digits(part, 6)))
}

/// Joins the first lines that fit into `room`, and counts the others.
pub(crate) fn take_fitting(lines: impl Iterator<Item = String>, mut room: usize) -> (String, usize) {
    let mut lines = lines.peekable();
    let mut text = String::new();
    while let Some(line) = lines.next_if(|line| length(line) <= room) {
        room -= length(&line);
        text += &line;
    }
    (text, lines.count())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_cannot_close_its_code_block_or_span() {
        for text in ["plain", "```\n@everyone\n```", "`", "``````", "~~~\n# x", "a`b``c"] {
            let block = fenced("text", text);
            let (first, last) = (block.lines().next().unwrap(), block.lines().last().unwrap());
            let inside: Vec<&str> = block.lines().skip(1).take(block.lines().count() - 2).collect();
            assert_eq!((first.trim_end_matches("text"), inside.join("\n").as_str()), (last, text));
            assert!(last.len() >= 3 && inside.iter().all(|line| backticks(line) < last.len()), "{block}");
        }
        for text in ["plain", "`", "``", "a`b", "`@x`", " "] {
            let span = code(text);
            let fence = span.len() - span.trim_start_matches('`').len();
            let inside = span.get(fence..span.len() - fence).unwrap();
            assert!(backticks(inside) < fence && inside.contains(text), "{span}");
        }
    }

    #[test]
    fn sentences_keep_their_names_and_everything_else_that_is_no_word_becomes_code() {
        for (text, expected) in [
            ("Merge the pull request, then repeat it.", "Merge the pull request, then repeat it."),
            ("`main` has newer commits.", "`main` has newer commits."),
            ("until 2026-11-30 05:00:00 UTC", "until 2026-11-30 05:00:00 UTC"),
            ("error in main.tf line 3, aws_s3_bucket.logs", "error in `main.tf` line 3, `aws_s3_bucket.logs`"),
            ("ask @alice (see #12)!", "ask `@alice` (see `#12`)!"),
            ("<b>a\nb :smile:", "`<b>a` b `:smile`:"),
            ("a`b`c.d", "a`b` `c.d`"),
            ("open ` end", "open  end"),
        ] {
            assert_eq!(sentences(text), expected, "{text}");
        }
    }
}
