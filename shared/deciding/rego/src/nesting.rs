//! How deeply brackets are nested in a module. The engine reads each literal twice, and so each one within it four times:
//! with 30 levels, a module of one line would take hours.

/// The most levels of `[` and `{` that a module may have.
pub(crate) const MAX_NESTING: usize = 20;

/// The line of the first bracket that is nested more than [`MAX_NESTING`] levels deep.
pub(crate) fn too_deep(module: &str) -> Option<u32> {
    let mut depth = 0_usize;
    let mut characters = module.char_indices();
    while let Some((at, character)) = characters.next() {
        match character {
            '[' | '{' => {
                depth += 1;
                if depth > MAX_NESTING {
                    let breaks = module.bytes().take(at).filter(|byte| *byte == b'\n').count();
                    return Some(u32::try_from(breaks + 1).unwrap_or(u32::MAX));
                }
            }
            ']' | '}' => depth = depth.saturating_sub(1),
            '#' => drop(characters.find(|(_, next)| *next == '\n')),
            '`' => drop(characters.find(|(_, next)| *next == '`')),
            '"' => {
                // A string without its closing quote ends with the line.
                while let Some((_, next)) = characters.next().filter(|(_, next)| !matches!(next, '"' | '\n')) {
                    if next == '\\' {
                        characters.next();
                    }
                }
            }
            _ => {}
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn brackets_count_where_the_engine_reads_them_as_brackets() {
        let nested = |levels: usize| "[".repeat(levels) + &"]".repeat(levels);
        assert_eq!(too_deep(&nested(MAX_NESTING)), None);
        assert_eq!(too_deep(&format!("package main\n\n{}", nested(MAX_NESTING + 1))), Some(3));
        assert_eq!(too_deep(&"[{}]\n".repeat(1000)), None, "one after the other");
        for text in [
            format!("# {}\n", "[".repeat(99)),
            format!("\"\\\"{}\"", "[".repeat(99)),
            format!("`\"\n{}`", "[".repeat(99)),
        ] {
            assert_eq!(too_deep(&text), None, "{text}");
            assert!(too_deep(&(text.clone() + &nested(99))).is_some(), "{text}");
        }
        let lines = format!("# a comment\n`two\nlines`\n\"open\n{}", nested(99));
        assert_eq!(too_deep(&lines), Some(5));
    }
}
