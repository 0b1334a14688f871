//! The number of columns that output has to fit.

use std::io::IsTerminal as _;

/// Returns `None` if a program reads standard output, so that nothing is shortened.
pub fn stdout_width() -> Option<usize> {
    named_width().or_else(|| std::io::stdout().is_terminal().then(terminal_width))
}

pub fn stderr_width() -> usize {
    named_width().unwrap_or_else(terminal_width)
}

/// The width that the environment sets.
fn named_width() -> Option<usize> {
    std::env::var("COLUMNS").ok()?.trim().parse().ok().filter(|columns| *columns > 0)
}

fn terminal_width() -> usize {
    let width = terminal_size::terminal_size().map(|(columns, _)| usize::from(columns.0));
    width.filter(|columns| *columns > 0).unwrap_or(80)
}
