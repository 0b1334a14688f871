//! Lays out text for a terminal: colors, labeled rows, and the rows of a summary. Callers do the printing.
//!
//! ```ignore
//! let mut sheet = Sheet::new(Paint::for_stream(&stdout()), 8).within(stdout_width());
//! summary.facts.iter().for_each(|fact| sheet.add_fact(fact));
//! print!("{}", sheet.into_text());
//! ```

pub mod sheet;
pub mod style;
pub mod width;
