//! Proves that a block has no instance, so that its program runs neither in the plan nor in the apply.

use std::cell::OnceCell;
use std::collections::BTreeSet;

use plangate_plan::address::{block_of_address, is_data_source, is_managed};
use plangate_plan::document::PlanDocument;

pub(super) struct EmptyBlocks<'m, 'd> {
    document: &'m PlanDocument<'d>,
    /// `None` if the plan does not show all instances.
    instantiated: OnceCell<Option<BTreeSet<String>>>,
}

impl<'m, 'd> EmptyBlocks<'m, 'd> {
    pub(super) const fn new(document: &'m PlanDocument<'d>) -> Self {
        Self { document, instantiated: OnceCell::new() }
    }

    pub(super) fn contains(&self, block: &str) -> bool {
        let instantiated = || self.instantiated.get_or_init(|| instantiated_blocks(self.document));
        self.can_be_empty(block) && instantiated().as_ref().is_some_and(|blocks| !blocks.contains(block))
    }

    /// Any other block has an instance, even if the plan shows none. Neither plan nor state need list an ephemeral one.
    fn can_be_empty(&self, block: &str) -> bool {
        let facts = self.document.facts();
        let mut parents = block.match_indices('.').filter_map(|(end, _)| block.get(..end));
        // The data source of a `check` has no `count`. It can fail in the plan without a trace, and runs again in the apply.
        let follows_module = is_managed(block) || is_data_source(block) && !facts.has_check_block;

        facts.repeated_blocks.contains(block)
            || follows_module && parents.any(|call| facts.repeated_blocks.contains(call))
    }
}

fn instantiated_blocks(document: &PlanDocument<'_>) -> Option<BTreeSet<String>> {
    let is_special =
        document.options().is_some_and(|options| options.destroy || options.refresh_only || options.is_partial());
    if is_special || document.errored() || document.additions().is_incomplete() || document.leaves_out_resources() {
        return None;
    }

    let rows = document.planned().rows.iter().chain(&document.additions().drift);
    let previous = rows.clone().filter_map(|row| row.details.as_deref()?.previous.as_deref());
    let stored = document.sources().stored.iter().map(|object| object.address.as_ref());
    Some(rows.map(|row| row.address.as_ref()).chain(previous).chain(stored).map(block_of_address).collect())
}
