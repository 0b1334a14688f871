//! All workspaces in their order, as entries of the status.

use std::collections::BTreeMap;

use plangate_api::{Document, WorkspaceCondition, WorkspaceOrder};
use plangate_base::time::Timestamp;

use super::entries::Entry;
use crate::format::age;

/// All workspaces by layer and name. Those that read each other in a circle, and their readers, follow. Unconnected ones come last.
pub(super) fn entries(workspaces: &[Document], now: Timestamp) -> Vec<Entry> {
    let names: BTreeMap<&str, &str> = workspaces.iter().map(|one| (one.id.as_str(), one.name())).collect();
    let order = WorkspaceOrder::of(workspaces);
    let mut sorted: Vec<&Document> = workspaces.iter().collect();
    sorted.sort_by_cached_key(|one| {
        let is_unconnected = one.sources().is_empty() && order.readers(&one.id).is_empty();
        (is_unconnected, order.layer(&one.id).unwrap_or(usize::MAX), one.name())
    });
    let entry = |workspace: &Document| {
        let id = workspace.id.as_str();
        let listed = |word: &str, ids: Vec<&str>| {
            let mut found: Vec<&str> = ids.into_iter().map(|id| names.get(id).copied().unwrap_or(id)).collect();
            found.sort_unstable();
            (!found.is_empty()).then(|| format!("{word} {}", found.join(", ")))
        };
        let last =
            workspace.status.as_ref().and_then(|status| status.last_run.as_ref()).map(|run| {
                format!("last run {} ago: {}", age(run.proposed_at.seconds_until(now)), run.status.in_words())
            });
        let parts = [
            Some(WorkspaceCondition::from_document(workspace).label.to_owned()),
            listed("after", Vec::from_iter(workspace.sources())),
            listed("before", order.readers(id).to_vec()),
            order.layer(id).is_none().then(|| "in or downstream of a dependency cycle".to_owned()),
            Some(last.unwrap_or_else(|| "no run yet".to_owned())),
        ];
        let text = parts.into_iter().flatten().collect::<Vec<_>>().join("; ");
        Entry { name: workspace.name().to_owned(), state: "workspace", text, ..Entry::default() }
    };
    sorted.into_iter().map(entry).collect()
}
