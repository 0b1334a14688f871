//! Names the entries of `plan_reads` that a denied plan needs. S3 does not say which object it has refused, but the state does.

use std::collections::BTreeSet;

use plangate_base::display::list_some;
use plangate_base::outside_call::Denial;
use plangate_catalog::plan_needs;
use plangate_plan::address::block_of_address;
use plangate_plan::data_reads::{DataRead, entries, includes, of_state};
use plangate_plan::provider_target::partition_of;
use plangate_plan::state::State;
use plangate_records::protocol::order::WorkOrder;
use plangate_secrets::log::Masker;

use crate::engine::Missing;

const GUIDE: &str = "docs/guides/permissions.md#let-plans-read-data";
/// The failure's detail is short. Its list of denials has the others.
const MAX_NAMED_ENTRIES: usize = 2;

/// What the blocks in the workspace's state read.
pub(super) struct StoredReads {
    by_block: Vec<(String, DataRead)>,
    /// All states that the run knows of in the team's buckets.
    states: Vec<DataRead>,
    partition: &'static str,
}

impl StoredReads {
    /// `masker` knows the secrets of the state. A name with one is left out.
    pub(super) fn new(order: &WorkOrder, state: &State<'_>, masker: &Masker) -> Self {
        let own = order.planned_state();
        let live = order.sources.iter().filter_map(|source| source.live.as_ref());
        let mut states = vec![DataRead::state(&own.bucket, &own.key)];
        states.extend(live.map(|live| DataRead::state(&live.bucket, &live.key)));

        let is_public = |text: &str| masker.mask(text) == text;
        let reads = of_state(state, is_public).into_iter();
        let by_block = reads.map(|(address, read)| (block_of_address(address), read)).collect();
        Self { by_block, states, partition: partition_of(&own.region) }
    }

    /// Replaces the denied reads of the blocks that have failed by the entries that allow them.
    pub(super) fn name_resources(&self, missing: &Missing, mut denials: Vec<Denial>) -> Vec<Denial> {
        let has_failed = |block: &String, read: &DataRead| {
            missing.readers.contains(block) || missing.unread.iter().any(|object| object.is_same(read))
        };
        let actions: BTreeSet<String> = denials.iter().map(|denial| denial.action.clone()).collect();
        for action in actions {
            let of_failed =
                self.by_block.iter().filter(|(block, read)| has_failed(block, read) && read.action() == action);
            let reads: Vec<DataRead> = of_failed.map(|(_, read)| read.clone()).collect();
            let entries = entries(&reads, &self.states, self.partition);

            let is_replaced = |denial: &Denial| {
                let is_included = |arn: &str| entries.iter().any(|entry| includes(entry, arn));
                denial.action == action
                    && is_by_plan_reads(denial)
                    && denial.resource.as_deref().is_none_or(is_included)
            };
            let Some(first) = denials.iter().find(|denial| is_replaced(denial)).cloned() else { continue };
            if !entries.is_empty() {
                denials.retain(|denial| !is_replaced(denial));
                denials.extend(entries.iter().map(|entry| Denial { resource: Some(entry.clone()), ..first.clone() }));
            }
        }
        denials
    }
}

/// Whether the plan role's denial of data can be the cause. AWS does not always name the policy.
fn is_by_plan_reads(denial: &Denial) -> bool {
    plan_needs().is_data_action(&denial.action)
        && denial.policy.as_deref().is_none_or(|policy| policy == "identity-based policy")
}

/// What to do, if a read of data is among the `denials`.
pub(super) fn advice(denials: &[Denial]) -> Option<String> {
    let denied: Vec<&Denial> = denials.iter().filter(|denial| is_by_plan_reads(denial)).collect();
    let action = &denied.first()?.action;

    let named: BTreeSet<String> =
        denied.iter().filter_map(|denial| Some(format!("`{}`", denial.resource.as_ref()?))).collect();
    let listed = if named.is_empty() { "its ARN".to_owned() } else { list_some(&named, MAX_NAMED_ENTRIES) };
    Some(format!("AWS denied {action}: an administrator adds {listed} to the workspace's `plan_reads` ({GUIDE})"))
}

#[cfg(test)]
mod tests {
    use plangate_plan::data_reads::DataKind;

    use super::*;

    fn object(block: &str, bucket: &str, key: String) -> (String, DataRead) {
        (block.to_owned(), DataRead { kind: DataKind::Object, container: bucket.to_owned(), key, region: None })
    }

    #[test]
    fn a_denial_without_a_resource_gets_the_entries_of_the_failed_blocks_alone() {
        let mut by_block: Vec<_> =
            (0..300).map(|number| object("a.pages", "site", format!("pages/{number}"))).collect();
        by_block.push(object("a.allowed", "other", "key".to_owned()));
        let stored = StoredReads { by_block, states: Vec::new(), partition: "aws" };
        let failed = Missing { readers: BTreeSet::from(["a.pages".to_owned()]), ..Missing::default() };

        let named = stored.name_resources(&failed, vec![Denial::new("kms:Decrypt"), Denial::new("s3:GetObject")]);
        let resources: Vec<_> = named.iter().map(|denial| denial.resource.as_deref()).collect();
        assert_eq!(resources, [None, Some("arn:aws:s3:::site/pages/*")]);
        assert!(advice(&named).unwrap().contains("arn:aws:s3:::site/pages/*"));
    }

    #[test]
    fn another_action_or_another_policy_gets_no_advice() {
        let by_organization =
            Denial { policy: Some("service control policy".to_owned()), ..Denial::new("s3:GetObject") };
        assert_eq!(advice(&[Denial::new("kms:Decrypt"), by_organization]), None);
        assert!(advice(&[Denial::new("logs:StartQuery")]).is_some());
    }
}
