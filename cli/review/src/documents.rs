//! Finds every plan in a text that can have several, and log lines between them.

use std::ops::Range;

use memchr::memmem;
use plangate_plan::json::Reader;

use crate::wrong_input::TopLevelFields;

/// What is left of a plan that was cut, wrapped in other JSON, encrypted or encoded in another way, and what the engines print for a missing plan file.
const TRACES: [&str; 11] = [
    "\0",
    "{\"format_",
    "\"format_version",
    "\"resource_changes",
    "\"planned_values",
    "\"prior_state",
    "\"root_module",
    "\"after_unknown",
    "\"after_sensitive",
    "\"encrypted_data",
    "Failed to read the given file as a state or plan file",
];

/// The parts of a text.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Documents {
    pub(crate) plans: Vec<Range<usize>>,
    /// Whether there is other text.
    pub(crate) has_text: bool,
    /// The line of the first text that looks like a part of a plan.
    pub(crate) damaged_line: Option<usize>,
}

impl Documents {
    pub(crate) fn find(bytes: &[u8]) -> Self {
        let mut found = Self::default();
        let (mut text_start, mut previous) = (0, [].as_slice());

        for range in candidates(bytes) {
            found.add_text(bytes, text_start..range.start);
            text_start = range.end;
            let (before, plan) = (bytes.get(..range.start).unwrap_or_default(), bytes.get(range.clone()));
            let plan = plan.unwrap_or_default();
            if !is_repetition(before, plan, previous) {
                found.plans.push(range);
                previous = plan;
            }
        }
        found.add_text(bytes, text_start..bytes.len());
        found
    }

    fn add_text(&mut self, bytes: &[u8], range: Range<usize>) {
        let text = bytes.get(range.clone()).unwrap_or_default();
        self.has_text |= !text.trim_ascii().is_empty();

        let line_of = |at: usize| memchr::memchr_iter(b'\n', bytes.get(..at).unwrap_or_default()).count() + 1;
        let first_trace = || TRACES.iter().filter_map(|trace| memmem::find(text, trace.as_bytes())).min();
        let damage = || first_trace().or_else(|| is_misread_as_utf16(text).then_some(text.len()));
        self.damaged_line = self.damaged_line.or_else(|| damage().map(|at| line_of(range.start + at)));
    }
}

/// Recognizes the usual file much faster than [`Documents::find`].
pub(crate) fn is_one_object(bytes: &[u8]) -> bool {
    bytes.starts_with(b"{") && Reader::new(bytes).is_ok_and(|mut reader| reader.skip().is_ok() && reader.end().is_ok())
}

/// A file that begins in UTF-16 is decoded as that to its end. A plan that was appended in UTF-8 would pass for a log line, unreviewed.
fn is_misread_as_utf16(text: &[u8]) -> bool {
    let original = || Vec::from_iter(String::from_utf8_lossy(text).encode_utf16().flat_map(u16::to_le_bytes));
    !text.is_ascii() && memmem::find(&original(), b"format_version").is_some()
}

/// Lists the JSON objects that have the fields of a plan. No byte is read more than twice.
fn candidates(bytes: &[u8]) -> Vec<Range<usize>> {
    let line_end = |from: usize| memchr::memchr(b'\n', bytes.get(from..).unwrap_or_default()).map(|at| from + at);
    let (mut found, mut position, mut damaged_until) = (Vec::new(), 0, 0);

    while let Some(start) = bytes.get(position..).and_then(|rest| memchr::memchr(b'{', rest)).map(|at| position + at) {
        let rest = bytes.get(start..).unwrap_or_default();
        position = start + 1;
        if !rest.get(1..).unwrap_or_default().trim_ascii_start().starts_with(b"\"") {
            continue;
        }

        // A damaged object can swallow the next plan, which the engines write on one line.
        let end = if start < damaged_until { line_end(start) } else { None };
        match TopLevelFields::parse_or_line(bytes.get(start..end.unwrap_or(bytes.len())).unwrap_or_default()) {
            Ok((fields, length)) => {
                position = start + length;
                found.extend(fields.may_be_of_plan().then_some(start..position));
            }
            Err(line) => {
                let error_line_end = memchr::memchr_iter(b'\n', rest).nth(line.saturating_sub(1));
                damaged_until = damaged_until.max(error_line_end.map_or(bytes.len(), |at| start + at));
                position = line_end(start).unwrap_or(bytes.len());
            }
        }
    }
    found
}

/// The wrappers of `setup-terraform` and `setup-opentofu` print the output again, in commands for GitHub Actions.
fn is_repetition(before: &[u8], plan: &[u8], previous: &[u8]) -> bool {
    [b"::debug::stdout: ".as_slice(), b"::set-output name=stdout::"].iter().any(|command| before.ends_with(command))
        && String::from_utf8_lossy(plan).replace("%25", "%").as_bytes() == previous
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLAN: &str = r#"{"format_version":"1.2","resource_changes":[{"a":"5%"}]}"#;

    fn find(text: &str) -> (usize, Option<usize>) {
        let text = text.replace("PLAN", PLAN).replace("ECHO", &PLAN.replace('%', "%25"));
        let found = Documents::find(text.as_bytes());
        assert!(found.plans.iter().all(|range| text[range.clone()].ends_with("]}")), "{text}");
        (found.plans.len(), found.damaged_line)
    }

    #[test]
    fn every_plan_is_found_among_other_text() {
        for (text, count) in [
            ("", 0),
            ("Plan: 1 to add\n{}", 0),
            ("PLAN", 1),
            ("PLANPLAN", 2),
            ("[PLAN,\nPLAN]", 2),
            ("Warning: {\n{ not this }\n{\"level\":\"info\"}\nPLAN\nmore", 1),
            ("12:00:01 STDOUT [net] tofu: PLAN\r\n{\"cut\n12:00:02 STDOUT [app] tofu: PLAN\r\n", 2),
            ("[command]tofu show\nPLAN\n::debug::stdout: ECHO%0A\n::set-output name=stdout::ECHO%0A\nPLAN\n", 2),
            ("::debug::stdout: ECHO%0A\n", 1),
        ] {
            assert_eq!(find(text), (count, None), "{text}");
        }
    }

    #[test]
    fn the_rest_of_a_plan_is_damage() {
        for (text, line) in [
            ("{\"format_ver\nPLAN", 1),
            ("{\"format_version\":\"1.2\",\"resource_changes\":\nPLAN\nmore", 1),
            ("PLAN\n\nnull,\"after_unknown\":{}}}]}", 3),
            ("PLAN\n{\"net\":PLAN}", 2),
            ("PLAN\n{\"msg\":\"{\\\"format_version\\\":1}\"}", 2),
            ("PLAN\n│ Error: Failed to read the given file as a state or plan file", 2),
        ] {
            assert_eq!(find(text), (1, Some(line)), "{text}");
        }
    }
}
