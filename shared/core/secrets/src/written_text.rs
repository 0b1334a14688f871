//! Replaces the credentials in what people write: messages, titles, reasons and notes.

use crate::harmless::doubtful_words;
use crate::log::MASK;
use crate::search::patterns::BLOCK_BYTES;
use crate::search::{SecretSearch, SensitiveText};
use crate::sources::credentials::find_credentials;

/// In a sentence, a key follows one of these.
const ANNOUNCING_WORDS: [&str; 7] = ["credential", "key", "passphrase", "password", "pw", "secret", "token"];
/// As in "the password is now …".
const MAX_WORDS_BETWEEN: usize = 2;

/// Returns `text` with a placeholder for each credential. Commits, ids and links stay.
pub fn redact_credentials(text: &str) -> String {
    let mut credentials = find_credentials(text);
    credentials.extend(announced_keys(text).map(str::to_owned));
    credentials.retain(|credential| credential.len() >= BLOCK_BYTES && !credential.starts_with(MASK));
    // One credential can be a part of another.
    credentials.sort_unstable_by_key(|credential| std::cmp::Reverse(credential.len()));

    let redacted = credentials.iter().fold(text.to_owned(), |text, credential| text.replace(credential, MASK));
    // An encoded credential has no place of its own.
    credentials.retain(|credential| !text.contains(credential));
    SecretSearch::from_texts(&Vec::from_iter(credentials.into_iter().map(SensitiveText::new)))
        .redact_lines(&redacted, MASK)
}

fn announced_keys(text: &str) -> impl Iterator<Item = &str> {
    let is_announcing = |word: &str| {
        let word = word.trim_matches(|c: char| !c.is_alphabetic()).to_lowercase();
        let last = word.rsplit(['_', '-']).next().unwrap_or_default();
        ANNOUNCING_WORDS.iter().any(|known| last.strip_prefix(known).is_some_and(|rest| ["", "s"].contains(&rest)))
    };
    doubtful_words(text).filter(move |word| {
        let before = text.get(..word.as_ptr().addr() - text.as_ptr().addr()).unwrap_or_default();
        before.split_whitespace().rev().take(MAX_WORDS_BETWEEN + 1).any(is_announcing)
    })
}
