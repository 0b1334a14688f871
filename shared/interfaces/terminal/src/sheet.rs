//! Labelled values in two columns, grouped under headings.

use plangate_overview::{Fact, Weight};

use crate::style::{Paint, Tone};

/// The fewest columns for values, however narrow the terminal is.
const MIN_ROOM: usize = 30;

/// Whether a terminal has no room for a column of values, as on a phone.
pub fn is_narrow(width: Option<usize>) -> bool {
    width.is_some_and(|columns| columns < 60)
}

/// The text in lines that have at most `room` columns, where its words allow that.
pub fn wrapped(text: &str, room: usize) -> Vec<String> {
    wrapped_after(0, text, room)
}

/// The same if `used` columns of the first line are taken.
fn wrapped_after(mut used: usize, text: &str, room: usize) -> Vec<String> {
    let mut lines = vec![String::new()];
    for word in text.split(' ') {
        let columns = columns(word);
        if used > 0 && used + 1 + columns > room {
            lines.push(String::new());
            used = 0;
        }
        if let Some(line) = lines.last_mut() {
            if !line.is_empty() {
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
pub struct Sheet {
    text: String,
    paint: Paint,
    label_width: usize,
    width: Option<usize>,
}

impl Sheet {
    /// An empty sheet whose labels take `label_width` characters.
    pub const fn new(paint: Paint, label_width: usize) -> Self {
        Self { text: String::new(), paint, label_width, width: None }
    }

    /// The same sheet, with values that continue on the next line instead of exceeding the width of the terminal.
    pub fn within(self, width: Option<usize>) -> Self {
        let label_width = if is_narrow(width) { 0 } else { self.label_width };
        Self { label_width, width, ..self }
    }

    /// A text in the colour of its tone.
    pub fn tone(&self, tone: Tone, text: &str) -> String {
        self.paint.tone(tone, text)
    }

    /// A text in the colour of its weight.
    pub fn weighted(&self, weight: Weight, text: &str) -> String {
        self.paint.weighted(weight, text)
    }

    /// A heading, after an empty line unless it is the first.
    pub fn heading(&mut self, heading: &str) {
        if !self.text.is_empty() {
            self.text.push('\n');
        }
        self.text += &self.paint.tone(Tone::Strong, heading);
        self.text.push('\n');
    }

    /// A label and its value. An empty label continues the row above.
    pub fn row(&mut self, label: &str, value: &str) {
        let indent = self.label_width + 3;
        // A label that is wider than its column takes room from the first line.
        let excess = label.chars().count().saturating_sub(self.label_width);
        let value = match self.width.map(|width| width.saturating_sub(indent).max(MIN_ROOM)) {
            Some(room) => wrapped_after(excess, value, room).join(&format!("\n{:indent$}", "")),
            None => value.to_owned(),
        };
        self.unbroken_row(label, &value);
    }

    /// The same for a value that stays on one line, such as a command to copy.
    pub fn unbroken_row(&mut self, label: &str, value: &str) {
        let label = self.paint.tone(Tone::Dim, &format!("{label:<width$}", width = self.label_width));
        self.text += &format!("  {label} {value}\n");
    }

    /// Adds one fact, without its time.
    pub fn add_fact(&mut self, fact: &Fact) {
        let mut text = self.weighted(fact.weight, &fact.text);
        let mut location = fact.location();
        if !fact.is_finding() && !location.is_empty() {
            text += &format!(" ({})", std::mem::take(&mut location));
        }

        self.row(fact.label, &text);
        [&location, &fact.detail].into_iter().filter(|line| !line.is_empty()).for_each(|line| self.row("", line));
    }

    /// The whole text.
    pub fn into_text(self) -> String {
        self.text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_value_continues_below_its_beginning() {
        let mut sheet = Sheet::new(Paint(false), 5).within(Some(60));
        sheet.row("why", "one two three four five six seven eight nine ten eleven twelve");
        sheet.row("where", &"x".repeat(60));
        let expected = "  why   one two three four five six seven eight nine ten\n        eleven twelve\n  where ";
        assert_eq!(sheet.into_text(), format!("{expected}{}\n", "x".repeat(60)));
        assert_eq!(columns(&Paint(true).tone(Tone::Bad, "four")), 4);
    }

    #[test]
    fn a_narrow_terminal_has_no_column_of_labels() {
        let mut sheet = Sheet::new(Paint(false), 14).within(Some(40));
        sheet.row("why", "one two three four five six seven eight nine");
        assert_eq!(sheet.into_text(), "  why one two three four five six seven\n   eight nine\n");
    }
}
