//! The workspaces that depend on the outputs of a run.

use plangate_base::display::{and_more, inert};
use plangate_base::outputs::{ReaderEffect, Readers};

/// Their names, and what the apply means for them.
pub(super) fn in_words(readers: &Readers) -> String {
    let more = readers.total.saturating_sub(readers.names.len() as u64);
    let names = and_more(&inert(&readers.names.join(", ")), more);
    let effect = match readers.effect {
        ReaderEffect::Removed => "Their plans will fail if they use an output that this run removes",
        ReaderEffect::Changed => "This run changes outputs that they can read",
        ReaderEffect::Published => "The next full apply publishes this workspace's outputs for them",
    };
    format!("{names}. {effect}")
}
