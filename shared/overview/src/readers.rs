//! The workspaces that depend on the outputs of a run.

use plangate_base::display::inert;
use plangate_base::outputs::{ReaderEffect, Readers};

/// Their names, and what the apply means for them.
pub(super) fn in_words(readers: &Readers) -> String {
    let more = readers.total.saturating_sub(readers.names.len() as u64);
    let more = if more > 0 { format!(" and {more} more") } else { String::new() };
    let effect = match readers.effect {
        ReaderEffect::Removed => "A plan there fails if it uses an output that goes away",
        ReaderEffect::Changed => "The outputs change",
        ReaderEffect::Published => "The apply publishes the outputs of the present state",
    };
    format!("{}{more}. {effect}", inert(&readers.names.join(", ")))
}
