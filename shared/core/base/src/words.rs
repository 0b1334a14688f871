//! Looks up names in the tables of the checks. They run for every attribute of a plan, so they avoid the setup of `str::contains`.

/// Whether `word` is one of `words`, which single spaces separate.
pub fn has_word(words: &str, word: &str) -> bool {
    words.as_bytes().split(|byte| *byte == b' ').any(|listed| listed == word.as_bytes())
}

/// Whether a short `name` contains one of `parts`.
pub fn has_part(name: &str, parts: &[&str]) -> bool {
    let name = name.as_bytes();
    parts.iter().map(|part| part.as_bytes()).any(|part| match part.first() {
        Some(first) => name.windows(part.len()).any(|window| window.first() == Some(first) && window == part),
        None => true,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_word_is_whole_and_a_part_is_anywhere() {
        let words = ["read", "write", "rea", "read write", ""].map(|word| has_word("read write", word));
        assert_eq!(words, [true, true, false, false, false]);

        let parts = ["cidr", "a_cidr_b", "cid", "acl", "ácl", ""].map(|name| has_part(name, &["cidr", "acl"]));
        assert_eq!(parts, [true, true, false, true, false, false]);
    }
}
