//! Which downstream workspaces a change affects, by the stored dependency order and the reports of the change's CI jobs.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{PullRequestReport, ReportedResult};
use plangate_base::ids::WorkspaceId;
use plangate_base::ordering::Graph;
use plangate_records::run::Run;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::documents::{each_of_workspaces, workspace_spec};
use crate::error::Error;
use crate::ports::store::Store;
use crate::table::reports::{find_push_report, find_report};
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::branch_facts::BranchFacts;
use crate::workspaces::dependency_order;

/// What is known about the workspaces that a change affects.
#[derive(Debug, Clone, Default)]
pub(crate) struct AffectedWorkspaces {
    known: BTreeSet<WorkspaceId>,
    /// Whether a part of the change has no report, such as a run from the CLI.
    may_be_more: bool,
    /// The order in the reports of the change.
    order: Graph<WorkspaceId>,
}

impl AffectedWorkspaces {
    /// Adds a part of the change. `None` is a part that nothing is known about.
    pub(crate) fn add(&mut self, report: Option<&PullRequestReport>) {
        self.may_be_more |= report.is_none();
        for reported in report.iter().flat_map(|report| &report.workspaces) {
            if reported.result != (ReportedResult::Unaffected {}) {
                self.known.insert(reported.workspace.clone());
            }
            self.order.entry(reported.workspace.clone()).or_default().extend(reported.after.iter().cloned());
        }
    }

    /// Adds the commit of a run, and the earlier merges and pushes that it brings.
    pub(super) async fn add_run(&mut self, store: &dyn Store, run: &Run) -> Result<(), Error> {
        let Some(source) = run.pull_request() else {
            self.add(None);
            return Ok(());
        };
        let (repository, branch) = (&source.id.repository, &source.branch);

        // The commit of a side run can be applied long ago. What it brings is among the included changes.
        if !source.is_side_run {
            let own = match unless_corrupt(find_push_report(store, repository, branch, &source.commit).await)? {
                None => unless_corrupt(find_report(store, &source.id, &source.commit).await)?,
                of_push => of_push,
            };
            self.add(own.as_ref());
        }

        let included = unless_corrupt(BranchFacts::find(store, run).await)?.unwrap_or_default().included;
        for change in
            included.iter().filter(|change| source.is_side_run || change.pull_request != Some(source.id.number))
        {
            self.add(unless_corrupt(find_push_report(store, repository, branch, &change.commit).await)?.as_ref());
        }
        Ok(())
    }

    /// The workspaces that an event in `origin` pauses too, with their settings.
    pub(super) async fn downstream_of(
        &self,
        store: &dyn Store,
        origin: &WorkspaceId,
        spec: &WorkspaceSpec,
    ) -> Result<Vec<(WorkspaceId, WorkspaceSpec)>, Error> {
        let Some(rules) = &spec.pull_requests else { return Ok(Vec::new()) };
        let stored = match unless_corrupt(dependency_order::find(store, &rules.repository).await)? {
            Some(order) => order,
            None => order_of_last_merge(store, origin).await?,
        };
        let mut later = Graph::new();
        for (workspace, earlier) in stored.iter().chain(&self.order) {
            for one in earlier {
                later.entry(one.clone()).or_insert_with(BTreeSet::new).insert(workspace.clone());
            }
        }

        // A workspace that the change leaves alone still passes the order on, and so does a reader of outputs.
        let comes_after = closure(&later, vec![origin.clone()]);
        let mut seen = BTreeSet::from([origin.clone()]);
        let mut next = Vec::from_iter(comes_after.iter().chain(&spec.output_readers).cloned());
        let mut specs = BTreeMap::new();
        while !next.is_empty() {
            let layer = Vec::from_iter(closure(&later, next).into_iter().filter(|one| seen.insert(one.clone())));
            next = Vec::new();
            for document in each_of_workspaces(store, &layer).await?.into_iter().flatten() {
                let (Ok(id), Ok(spec)) = (document.id.parse::<WorkspaceId>(), workspace_spec(document.spec)) else {
                    continue;
                };
                next.extend(spec.output_readers.iter().cloned());
                specs.insert(id, spec);
            }
        }

        specs.retain(|id, spec| {
            spec.beside.is_none() && (self.known.contains(id) || self.may_be_more && comes_after.contains(id))
        });
        Ok(Vec::from_iter(specs))
    }
}

/// For a repository that has had no push since the upgrade to 0.6.
async fn order_of_last_merge(store: &dyn Store, workspace: &WorkspaceId) -> Result<Graph<WorkspaceId>, Error> {
    let mut affected = AffectedWorkspaces::default();
    if let Some(run) = ApplyHistory::load(store, workspace).await?.last_of_pull_request(store).await? {
        affected.add_run(store, &run).await?;
    }
    Ok(affected.order)
}

/// `open`, and everything that comes after one of them.
fn closure(later: &Graph<WorkspaceId>, mut open: Vec<WorkspaceId>) -> BTreeSet<WorkspaceId> {
    let mut found = BTreeSet::new();
    while let Some(one) = open.pop() {
        if found.insert(one.clone()) {
            open.extend(later.get(&one).into_iter().flatten().cloned());
        }
    }
    found
}

/// A damaged item must not keep a run from ending. What it would have shown is then unknown.
fn unless_corrupt<T>(read: Result<Option<T>, Error>) -> Result<Option<T>, Error> {
    read.or_else(|error| if error.is_unreadable() { Ok(None) } else { Err(error) })
}
