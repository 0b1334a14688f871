//! Labelled values in two columns, grouped under headings.

use plangate_base::types::StoredObject;
use plangate_records::state::StateIdentity;

use crate::format::{bytes, inert};
use crate::output::style::{Paint, Tone};

/// The fewest columns for values, however narrow the terminal is.
const MIN_ROOM: usize = 30;

/// The text in lines that have at most `room` columns, where its words allow that.
fn wrapped(text: &str, room: usize) -> Vec<String> {
    let mut lines = vec![String::new()];
    let mut used = 0;
    for word in text.split(' ') {
        let columns = columns(word);
        if used > 0 && used + 1 + columns > room {
            lines.push(String::new());
            used = 0;
        }
        if let Some(line) = lines.last_mut() {
            if used > 0 {
                line.push(' ');
                used += 1;
            }
            line.push_str(word);
            used += columns;
        }
    }
    lines
}

/// The columns of a text, without the codes of colours.
fn columns(text: &str) -> usize {
    let codes = text.split('\u{1b}').skip(1).filter_map(|rest| rest.find('m')).map(|end| end + 2).sum::<usize>();
    text.chars().count().saturating_sub(codes)
}

/// A text that grows by headings and rows.
pub(crate) struct Sheet {
    text: String,
    paint: Paint,
    label_width: usize,
    width: Option<usize>,
}

impl Sheet {
    /// An empty sheet whose labels take `label_width` characters.
    pub(crate) const fn new(paint: Paint, label_width: usize) -> Self {
        Self { text: String::new(), paint, label_width, width: None }
    }

    /// The same sheet, with values that continue on the next line instead of exceeding the width of the terminal.
    pub(crate) fn within(self, width: Option<usize>) -> Self {
        Self { width, ..self }
    }

    /// A text in the colour of its tone.
    pub(crate) fn tone(&self, tone: Tone, text: &str) -> String {
        self.paint.tone(tone, text)
    }

    /// A heading, after an empty line unless it is the first.
    pub(crate) fn heading(&mut self, heading: &str) {
        if !self.text.is_empty() {
            self.text.push('\n');
        }
        self.text += &self.paint.tone(Tone::Strong, heading);
        self.text.push('\n');
    }

    /// A label and its value. An empty label continues the row above.
    pub(crate) fn row(&mut self, label: &str, value: &str) {
        let label = self.paint.tone(Tone::Dim, &format!("{label:<width$}", width = self.label_width));
        let indent = self.label_width + 3;
        let value = match self.width.map(|width| width.saturating_sub(indent).max(MIN_ROOM)) {
            Some(room) => wrapped(value, room).join(&format!("\n{:indent$}", "")),
            None => value.to_owned(),
        };
        self.text += &format!("  {label} {value}\n");
    }

    /// Digest, size and version of a stored object.
    pub(crate) fn object(&mut self, label: &str, object: &StoredObject) {
        self.row(label, &format!("{} ({})", object.digest, bytes(object.bytes)));
        if let Some(version) = &object.version_id {
            self.row("", &format!("version {}", inert(version)));
        }
    }

    /// The identity of a Terraform state.
    pub(crate) fn state(&mut self, label: &str, state: &StateIdentity) {
        match state {
            StateIdentity::None => self.row(label, "no state"),
            StateIdentity::Present { lineage, serial, version_id, digest } => {
                self.row(label, &format!("serial {serial} of lineage {}", inert(lineage)));
                self.row("", &format!("version {}", inert(version_id)));
                self.row("", &digest.to_string());
            }
        }
    }

    /// The whole text.
    pub(crate) fn into_text(self) -> String {
        self.text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_value_continues_below_its_beginning() {
        let mut sheet = Sheet::new(Paint(false), 5).within(Some(40));
        sheet.row("why", "one two three four five six seven eight nine");
        sheet.row("where", &"x".repeat(40));
        let expected = "  why   one two three four five six\n        seven eight nine\n  where ";
        assert_eq!(sheet.into_text(), format!("{expected}{}\n", "x".repeat(40)));
        assert_eq!(columns(&Paint(true).tone(Tone::Bad, "four")), 4);
    }
}
