//! The engine's first error in a log.

use plangate_base::display::inert_line;

/// The maximum number of lines that are shown of an error.
const LINES: usize = 20;

/// The lines of the first error: `Error: ...` and the indented lines after it. They are [`inert`](plangate_base::display::inert).
#[derive(Debug, Default)]
pub struct FirstError {
    lines: Vec<String>,
    is_complete: bool,
}

impl FirstError {
    /// Reads more of the log. Returns whether the error is complete.
    pub fn read(&mut self, log: &[String]) -> bool {
        for line in log.iter().flat_map(|line| line.lines()) {
            if self.is_complete {
                break;
            }
            match (self.lines.is_empty(), line.starts_with("Error: "), line.starts_with("  ")) {
                (true, true, _) | (false, _, true) => self.lines.push(inert_line(line)),
                (true, false, _) => {}
                (false, _, false) => self.is_complete = true,
            }
        }
        self.is_complete
    }

    /// The error, with a line end after each line. `None` if the log has none.
    #[must_use]
    pub fn text(&self) -> Option<String> {
        let shown = self.lines.iter().take(LINES).map(|line| format!("{line}\n")).collect::<String>();
        (!shown.is_empty()).then_some(shown)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_error_is_found_whole_also_across_pages() {
        let mut error = FirstError::default();
        let page = |lines: &[&str]| lines.iter().map(|line| (*line).to_owned()).collect::<Vec<_>>();
        assert!(!error.read(&page(&[
            "plangate: plan",
            "Warning: Old",
            "  in a.tf",
            "Error: Unknown name",
            "  in main.tf line 6"
        ])));
        assert!(error.read(&page(&["  Did you mean \"names\"?", "Error: Another", "  in b.tf"])));
        assert_eq!(error.text().unwrap(), "Error: Unknown name\n  in main.tf line 6\n  Did you mean \"names\"?\n");
        assert_eq!(FirstError::default().text(), None);
    }
}
