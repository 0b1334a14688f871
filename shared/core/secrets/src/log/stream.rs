//! Redacts a stream, in which a secret can be split between two reads.

use crate::log::masker::{MASK, Masker};

/// Redacts a text that arrives in chunks. Bytes that may begin a secret are buffered until that is decided.
#[derive(Default)]
pub struct StreamMasker {
    pub(super) pending: Vec<u8>,
    covered: usize,
    /// Whether the byte before `pending` is a letter or a digit.
    follows_word: bool,
}

impl StreamMasker {
    /// Appends a chunk, and returns the bytes that are safe to print.
    pub fn push(&mut self, masker: &Masker, piece: &[u8]) -> Vec<u8> {
        self.pending.extend_from_slice(piece);
        // The byte behind a secret can tell whether it is one.
        let cut = self.pending.len().saturating_sub(masker.longest);
        self.advance(masker, cut)
    }

    /// Flushes the buffer at the end of the stream.
    pub fn finish(&mut self, masker: &Masker) -> Vec<u8> {
        self.advance(masker, self.pending.len())
    }

    /// Redacts and returns the bytes up to `cut`. Every secret that begins before it lies wholly in `pending`.
    fn advance(&mut self, masker: &Masker, mut cut: usize) -> Vec<u8> {
        // A character is never printed in halves.
        while cut > 0 && self.pending.get(cut).is_some_and(|byte| byte & 0b1100_0000 == 0b1000_0000) {
            cut -= 1;
        }
        if cut == 0 {
            return Vec::new();
        }

        let mut safe = Vec::new();
        let mut printed = 0;
        let mut covered = 0;
        for range in masker.find_ranges(&self.pending, self.covered, self.follows_word) {
            if range.start >= cut {
                break;
            }
            safe.extend_from_slice(self.pending.get(printed..range.start).unwrap_or_default());
            if range.start > 0 || self.covered == 0 {
                safe.extend_from_slice(MASK.as_bytes());
            }
            printed = range.end;
            covered = range.end.saturating_sub(cut);
        }

        safe.extend_from_slice(self.pending.get(printed..cut).unwrap_or_default());
        self.follows_word = self.pending.get(cut - 1).is_some_and(u8::is_ascii_alphanumeric);
        self.pending.drain(..cut);
        self.covered = covered;
        safe
    }
}
