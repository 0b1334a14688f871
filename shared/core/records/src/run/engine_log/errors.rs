//! The engine's errors in a log.

use plangate_base::display::inert_line;

/// The most errors that are kept.
const MOST_ERRORS: usize = 100;
/// The most lines that are kept of an error.
const MOST_LINES: usize = 20;
/// The most characters that are kept of a line.
const LONGEST_LINE: usize = 2000;

/// Each error is `Error: ...` and the indented lines after it. They are [`inert`](plangate_base::display::inert).
#[derive(Debug, Default)]
pub struct EngineErrors {
    errors: Vec<Vec<String>>,
    total: usize,
    is_in_error: bool,
}

impl EngineErrors {
    /// Reads more of the log. Returns whether the first error is complete.
    pub fn read(&mut self, log: &[String]) -> bool {
        for line in log.iter().flat_map(|line| line.lines()) {
            if line.starts_with("Error: ") {
                self.total += 1;
                self.is_in_error = self.errors.len() < MOST_ERRORS;
                self.errors.extend(self.is_in_error.then(Vec::new));
            } else {
                self.is_in_error &= line.starts_with("  ");
            }
            if let Some(error) = self.errors.last_mut().filter(|error| self.is_in_error && error.len() < MOST_LINES) {
                let (kept, rest) = line.split_at(line.floor_char_boundary(LONGEST_LINE));
                error.push(inert_line(kept) + if rest.is_empty() { "\n" } else { "…\n" });
            }
        }
        self.total > 1 || self.total == 1 && !self.is_in_error
    }

    /// The first errors, with a line end after each line.
    pub fn texts(&self) -> impl Iterator<Item = String> {
        self.errors.iter().map(|lines| lines.concat())
    }

    /// How many errors the log has.
    pub const fn total(&self) -> usize {
        self.total
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_error_is_found_whole_also_across_pages() {
        let mut errors = EngineErrors::default();
        let page = |lines: &[&str]| lines.iter().map(|line| (*line).to_owned()).collect::<Vec<_>>();
        assert!(!errors.read(&page(&[
            "plangate: plan",
            "Warning: Old",
            "  in a.tf",
            "Error: Unknown name",
            "  in main.tf line 6"
        ])));
        assert!(errors.read(&page(&[
            "  Did you mean \"names\"?",
            "Error: Another",
            "  in b.tf",
            "done",
            "  indented"
        ])));
        assert_eq!(
            Vec::from_iter(errors.texts()),
            ["Error: Unknown name\n  in main.tf line 6\n  Did you mean \"names\"?\n", "Error: Another\n  in b.tf\n"]
        );
    }

    #[test]
    fn errors_beyond_the_limit_are_counted() {
        let mut errors = EngineErrors::default();
        errors.read(&["Error: Again\n  in a.tf\n".repeat(MOST_ERRORS + 2)]);
        assert_eq!((errors.texts().count(), errors.total()), (MOST_ERRORS, MOST_ERRORS + 2));
        assert_eq!(errors.texts().last().unwrap(), "Error: Again\n  in a.tf\n");
    }
}
