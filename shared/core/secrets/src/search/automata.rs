//! Automata for texts that come from a plan.

use aho_corasick::{AhoCorasick, AhoCorasickBuilder, AhoCorasickKind};

/// By default, a few patterns become a DFA, which takes up to a kilobyte for each of their bytes.
pub(crate) fn builder() -> AhoCorasickBuilder {
    let mut builder = AhoCorasick::builder();
    builder.kind(Some(AhoCorasickKind::ContiguousNFA));
    builder
}
