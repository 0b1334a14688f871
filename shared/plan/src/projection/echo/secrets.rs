//! The search for copies of secrets, by rules 3 and 4.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;

use crate::projection::echo::copies::{Copies, MAX_COMPARED_BYTES, MAX_ENCODED_BYTES, prefix};
use crate::projection::echo::encodings::{in_base64, in_hex, without_white_space};
use crate::projection::echo::exceptions::PORTS;
use crate::projection::echo::layers::{self, Layer};
use crate::projection::echo::parts::{is_simple, spellings};
use crate::projection::echo::search::{MIN_LONG, Strings};
use crate::projection::rules::Rules;

/// A sensitive string that must not be repeated, in a log for instance.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct SensitiveText {
    /// The string.
    pub text: String,
    /// Whether it is so short that only copies count which no letter and no digit touches.
    pub is_word: bool,
}

/// Shows no text: debug output ends in logs.
impl std::fmt::Debug for SensitiveText {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("SensitiveText").field("is_word", &self.is_word).finish_non_exhaustive()
    }
}

/// Finds copies of secrets in all known encodings. A clone shares the search.
#[derive(Clone)]
pub struct Secrets {
    copies: Arc<Copies>,
    /// The secrets in their full length without white space, sorted. They tell where a copy ends.
    pub(super) whole: Arc<Vec<String>>,
    pub(super) rules: Rules,
}

impl Default for Secrets {
    fn default() -> Self {
        Self::of_texts(&[])
    }
}

impl std::fmt::Debug for Secrets {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Secrets").finish_non_exhaustive()
    }
}

impl Secrets {
    /// The search for these texts.
    #[must_use]
    pub fn of_texts(texts: &[SensitiveText]) -> Self {
        Self::new(Rules::NEWEST, texts, BTreeSet::new())
    }

    pub(super) fn new(rules: Rules, texts: &[SensitiveText], exempt: BTreeSet<String>) -> Self {
        let (mut delimited, mut anywhere, mut whole) = (Strings::default(), Strings::default(), Vec::new());
        for SensitiveText { text, is_word } in texts {
            let mut add = |form: &str| {
                let forms = if *is_word { &mut delimited } else { &mut anywhere };
                let start = prefix(form, MAX_COMPARED_BYTES);
                if start.contains(char::is_whitespace) {
                    forms.add(&without_white_space(start));
                    forms.add(&start.replace(' ', "+"));
                }
                forms.add(start);
                whole.push(without_white_space(form));
            };
            if is_simple(text) {
                add(text);
            } else {
                spellings(text).iter().for_each(|form| add(form));
            }
            // Database clients take the password directly behind this option.
            if *is_word {
                add(&format!("-p{text}"));
            }
            let start = prefix(text, MAX_ENCODED_BYTES);
            in_hex(start).iter().chain(&in_base64(start)).for_each(|form| anywhere.add(form));
            // Decoding finds UTF-16 only of ASCII.
            if !start.is_ascii() {
                for order in [u16::to_le_bytes, u16::to_be_bytes] {
                    let units: Vec<u8> = start.encode_utf16().flat_map(order).collect();
                    in_base64(units).iter().for_each(|form| anywhere.add(form));
                }
            }
        }
        whole.sort_unstable();
        let delimited = delimited.iter().map(str::to_owned).collect();
        let short = anywhere.iter().filter(|form| form.len() < MIN_LONG).map(str::to_owned).collect();
        Self { copies: Arc::new(Copies::new(rules, exempt, delimited, short, anywhere)), whole: Arc::new(whole), rules }
    }

    /// Whether there is nothing to find.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.copies.is_empty()
    }

    /// Whether `text` is or contains a copy.
    #[must_use]
    pub fn is_in(&self, text: &str) -> bool {
        !self.is_empty() && (self.copies.in_text(text) || self.is_in_layers(text))
    }

    /// Whether an encoding in `text` has a copy, or is too large to tell.
    pub(super) fn is_in_layers(&self, text: &str) -> bool {
        if self.rules < Rules::V4 {
            return false;
        }
        let mut is_found = false;
        let read = layers::read(text, &mut |layer| {
            if let Layer::Text(decoded) = layer {
                is_found = is_found || self.copies.in_text(decoded);
            }
        });
        is_found || read.is_err()
    }

    /// Whether the characters of an encoding are a secret themselves. Then what they encode is one too.
    pub(crate) fn is_on_surface_of(&self, text: &str) -> bool {
        self.spans(&without_white_space(text)).is_none_or(|spans| spans.iter().any(|span| !span.is_encoded))
    }

    pub(crate) fn is_in_number(&self, digits: &str) -> bool {
        // Of the short secrets, only the withheld ones are searched for anywhere.
        if PORTS.contains(&digits) { self.copies.short.is_in(digits, false) } else { self.is_in(digits) }
    }

    /// Whether `text` contains a copy in base64 or hex.
    pub(super) fn is_encoded_in(&self, text: &str) -> bool {
        self.copies.is_in_base64(text, 0)
            || self.is_in_layers(text)
            || self.spans(&without_white_space(text)).is_none_or(|spans| spans.iter().any(|span| span.is_encoded))
    }

    /// Where long copies stand in a text without white space. `None` if they overlap so often that measuring them would take
    /// more than linear time.
    pub(super) fn spans(&self, text: &str) -> Option<Vec<Span>> {
        let (mut spans, mut budget) = (Vec::new(), 16 * text.len());
        for found in self.copies.long.find_in(text) {
            let here = text.as_bytes().get(found.start..)?;
            // Of all sorted strings, a neighbour has the longest beginning in common with the text.
            let at = self.whole.partition_point(|form| form.as_bytes() <= here);
            let neighbours = self.whole.iter().skip(at.saturating_sub(1)).take(2);
            let common = |form: &String| form.bytes().zip(here).take_while(|(one, other)| one == *other).count();
            let plain = neighbours.map(common).max().unwrap_or(0);
            let length = plain.max(found.len());
            budget = budget.checked_sub(length)?;
            spans.push(Span { range: found.start..found.start + length, is_encoded: plain < found.len() });
        }
        Some(spans)
    }
}

/// The place of a copy.
pub(super) struct Span {
    pub(super) range: Range<usize>,
    /// Of an encoded copy, the range can be only the beginning.
    pub(super) is_encoded: bool,
}
