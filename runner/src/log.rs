//! The phase's log: printed as it happens, kept up to a limit, and never without the masker in between.

mod overflow;
pub(crate) mod printed;

use std::collections::BTreeSet;
use std::io::Write;
use std::path::Path;

use plangate_base::outside_call::{Denial, FailedCall, OutsideCall};
use plangate_records::protocol::log_parts::MAX_PARTS;
use plangate_secrets::SensitiveText;
use plangate_secrets::log::{Masker, MessageFilter};

use crate::cloud::Secret;
use crate::error::{MAX_DENIALS, Result};
use crate::log::overflow::Overflow;

/// What the last line of a part takes at most.
const LAST_LINE: usize = 160;

/// Errors and warnings are held back up to this many bytes. Those after them are left out.
const HELD_BYTES: usize = 16 * 1024 * 1024;

/// Where a log is printed.
pub trait LogStream: Write + Send {
    /// Prints a line about a failed call. A stream of plain text leaves the fields out.
    ///
    /// # Errors
    /// The stream cannot be written.
    fn failed_call(&mut self, line: &str, _fields: Option<FailedCall>) -> std::io::Result<()> {
        writeln!(self, "{line}")
    }
}

impl LogStream for std::io::Sink {}

/// A log that is printed and kept.
pub struct Log {
    out: Box<dyn LogStream>,
    /// The first part.
    kept: Vec<u8>,
    /// The other parts, on disk.
    overflow: Option<Overflow>,
    /// The most bytes of a part.
    limit: usize,
    lost: u64,
    masker: Masker,
    held: Option<Diagnostics>,
    /// Those in the errors that were printed.
    denials: Vec<Denial>,
    /// Removes the engine's texts that can repeat a value which is computed from a secret.
    pub(crate) filter: MessageFilter,
}

/// The engine's errors and warnings, as it wrote them.
#[derive(Default)]
struct Diagnostics {
    lines: Vec<String>,
    bytes: usize,
    omitted: usize,
}

impl std::fmt::Debug for Log {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Log").field("kept", &self.kept.len()).field("lost", &self.lost).finish_non_exhaustive()
    }
}

impl Log {
    /// A log that prints to `out` and keeps one part of at most `limit` bytes.
    pub fn new(out: Box<dyn LogStream>, limit: u64) -> Self {
        let limit = usize::try_from(limit).unwrap_or(usize::MAX);
        let (masker, filter) = Default::default();
        Self { out, kept: Vec::new(), overflow: None, limit, lost: 0, masker, held: None, denials: Vec::new(), filter }
    }

    /// The same log with room for more parts, in a file below `folder` that has no name.
    #[must_use]
    pub fn with_overflow(self, folder: &Path) -> Self {
        Self { overflow: Some(Overflow::new(folder, self.limit.saturating_sub(LAST_LINE), MAX_PARTS - 1)), ..self }
    }

    /// Redacts these secrets of the workspace from now on.
    pub fn learn<'s>(&mut self, secrets: impl IntoIterator<Item = &'s Secret>) {
        self.masker = self.masker.with_workspace_secrets(secrets.into_iter().map(Secret::expose));
    }

    /// Redacts secrets of a plan or a state, from now on and in what is kept.
    pub fn learn_sensitive(&mut self, texts: Vec<SensitiveText>) {
        self.masker = self.masker.with_sensitive(texts);
    }

    /// Redacts the texts that are not known to be harmless.
    pub(crate) fn learn_omitted(&mut self, texts: &BTreeSet<String>) {
        self.masker = self.masker.with_omitted(texts);
    }

    /// What hides secrets.
    pub const fn masker(&self) -> &Masker {
        &self.masker
    }

    /// Holds back the engine's errors and warnings from now on. They can repeat a value that is known to be sensitive only after
    /// the engine has ended, which is also when it writes them.
    pub(crate) fn hold_diagnostics(&mut self) {
        self.held.get_or_insert_default();
    }

    pub(crate) const fn holds_diagnostics(&self) -> bool {
        self.held.is_some()
    }

    pub(crate) fn note_denial(&mut self, denial: Denial) {
        if self.denials.len() < MAX_DENIALS && !self.denials.contains(&denial) {
            self.denials.push(denial);
        }
    }

    /// The denied calls in the errors that were printed since the last call.
    pub(crate) fn take_denials(&mut self) -> Vec<Denial> {
        std::mem::take(&mut self.denials)
    }

    /// Holds back a line.
    pub(crate) fn hold(&mut self, line: String) {
        let held = self.held.get_or_insert_default();
        if held.bytes + line.len() > HELD_BYTES {
            held.omitted += 1;
        } else {
            held.bytes += line.len();
            held.lines.push(line);
        }
    }

    /// The lines that were held back. None are from now on.
    pub(crate) fn take_held(&mut self) -> Vec<String> {
        let held = self.held.take().unwrap_or_default();
        if held.omitted > 0 {
            self.text(&format!("({} more errors and warnings were omitted)", held.omitted));
        }
        held.lines
    }

    /// Takes a text of one line or more.
    pub fn text(&mut self, text: &str) {
        let masked = self.masker.mask(text);
        for line in masked.split('\n') {
            // The log stream is for the moment and for when no log can be stored; its failure is no reason to stop.
            let _ = writeln!(self.out, "{line}");
            let _ = self.out.flush();
            self.keep(line);
        }
    }

    /// Takes a failed call, which is also printed as fields.
    pub(crate) fn failed_call(&mut self, call: &OutsideCall) {
        let line = format!("plangate: {call}");
        let masked = self.masker.mask(&line);
        // The fields repeat the line, so they would show what the masker has redacted.
        let fields = (masked == line).then(|| call.into());
        let _ = self.out.failed_call(&masked, fields);
        self.keep(&masked);
    }

    fn keep(&mut self, line: &str) {
        let is_first = self.parts() == 1 && self.lost == 0;
        if is_first && self.kept.len() + line.len() < self.limit.saturating_sub(LAST_LINE) {
            self.kept.extend_from_slice(line.as_bytes());
            self.kept.push(b'\n');
        } else if !(self.lost == 0 && self.overflow.as_mut().is_some_and(|overflow| overflow.push(line))) {
            self.lost += line.len() as u64 + 1;
        }
    }

    /// How many parts are kept.
    pub fn parts(&self) -> usize {
        1 + self.overflow.as_ref().map_or(0, Overflow::parts)
    }

    /// A part, counted from 1, without what has become known as a secret since it was written.
    pub fn part(&mut self, number: usize) -> Result<Vec<u8>> {
        let masked = match (number.checked_sub(2), &mut self.overflow) {
            (Some(index), Some(overflow)) => self.masker.mask(&String::from_utf8_lossy(&overflow.read(index)?)),
            _ => self.masker.mask(&String::from_utf8_lossy(&self.kept)),
        };
        Ok(masked.into_bytes())
    }

    /// The last line of a log that is not all kept. `unstored` more bytes were kept and could not be stored.
    pub fn cut_line(&self, unstored: u64) -> Option<String> {
        let lost = self.lost + unstored;
        (lost > 0).then(|| format!("(the log is truncated here: {lost} more bytes are in the task's log stream)\n"))
    }
}

#[cfg(test)]
impl Log {
    /// All that is kept, as text.
    pub(crate) fn all(&mut self) -> String {
        let parts: Vec<Vec<u8>> = (1..=self.parts()).map(|number| self.part(number).unwrap()).collect();
        String::from_utf8(parts.concat()).unwrap() + &self.cut_line(0).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use plangate_base::digest::Digest;
    use plangate_records::protocol::log_parts::next_part_line;

    use super::*;

    fn log(limit: u64) -> Log {
        Log::new(Box::new(std::io::sink()), limit)
    }

    #[test]
    fn a_failed_call_is_printed_as_fields_unless_it_has_a_secret() {
        let file = tempfile::NamedTempFile::new().unwrap();
        let mut log = Log::new(Box::new(printed::Printed::new(file.reopen().unwrap(), |_| None)), 1000);
        log.learn([&Secret::new("hunter2hunter2".to_owned())]);
        for key in ["order", "hunter2hunter2"] {
            let message = format!("not authorized to perform: s3:GetObject on resource: arn:aws:s3:::b/{key}");
            let call = OutsideCall::answered("s3:GetObject", 403, |_| None, std::time::Duration::ZERO);
            log.failed_call(&call.with_error(Some("AccessDenied"), &message));
        }
        log.text("next");

        let text = std::fs::read_to_string(file.path()).unwrap();
        let lines: Vec<serde_json::Value> = text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        assert_eq!(lines[0]["call"]["resource"], "arn:aws:s3:::b/order");
        assert_eq!((lines[1].get("call"), lines[2].get("call")), (None, None));
        assert!(!text.contains("hunter2"), "{text}");
        // What is read back from the stream is what is kept.
        let read_back = plangate_records::protocol::printed::text(text.lines().map(str::to_owned));
        assert_eq!(read_back, log.all().lines().collect::<Vec<_>>());
    }

    #[test]
    fn a_log_is_cut_at_a_line_and_says_so() {
        let mut log = log(170);
        log.text("one\ntwo");
        log.text("three");
        log.text("4");
        assert_eq!(log.all(), "one\ntwo\n(the log is truncated here: 8 more bytes are in the task's log stream)\n");
    }

    #[test]
    fn a_part_with_its_last_line_is_no_longer_than_it_may_be() {
        for limit in [0, 100, 160, 161, 170, 400] {
            let folder = tempfile::tempdir().unwrap();
            let mut log = log(limit).with_overflow(folder.path());
            for line in 0..100 {
                log.text(&format!("line {line}"));
            }
            for number in 1..=log.parts() {
                let bytes = log.part(number).unwrap().len();
                assert!(bytes == 0 || bytes + LAST_LINE <= usize::try_from(limit).unwrap(), "{limit}: {bytes}");
            }
            log.lost = u64::MAX / 2;
            assert!(log.cut_line(1).unwrap().len() <= LAST_LINE);
            assert!(next_part_line(MAX_PARTS, Some(&Digest::of(b""))).len() <= LAST_LINE);
        }
    }

    #[test]
    fn a_long_log_has_parts_that_end_with_a_line_up_to_the_limit() {
        let folder = tempfile::tempdir().unwrap();
        let mut log = log(200).with_overflow(folder.path());
        let lines: String = (0..1000).map(|line| format!("line {line:04}\n")).collect();
        log.text(lines.trim_end());
        assert!(std::fs::read_dir(folder.path()).unwrap().next().is_none(), "the file has no name");
        assert_eq!(log.parts(), MAX_PARTS);
        log.learn([&Secret::new("line 0005".to_owned())]);
        let all = log.all().replace("(secret)", "line 0005");
        let (kept, last) = all.trim_end().rsplit_once('\n').unwrap();
        assert!(lines.starts_with(&format!("{kept}\n")), "{kept}");
        let lost = lines.len() - kept.len() - 1;
        assert_eq!(last, format!("(the log is truncated here: {lost} more bytes are in the task's log stream)"));
    }

    #[test]
    fn a_secret_over_several_lines_is_hidden_whole_and_line_by_line() {
        let mut log = log(1000);
        log.learn([&Secret::new("first line\nsecond line\n".to_owned())]);
        log.text("key:\nfirst line\nsecond line\n.");
        log.text("second line");
        assert_eq!(log.all(), "key:\n(secret).\n(secret)\n");
    }

    #[test]
    fn what_becomes_known_as_a_secret_is_hidden_in_what_is_kept() {
        let mut log = log(1000);
        log.text("it was late-known-1");
        log.learn_sensitive(vec![SensitiveText { text: "late-known-1".to_owned(), is_word: false }]);
        assert_eq!(log.all(), "it was (secret)\n");
    }
}
