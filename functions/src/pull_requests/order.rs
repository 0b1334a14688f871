//! The order between the workspaces of a pull request. It only computes.

use std::collections::BTreeSet;

use plangate_base::ids::WorkspaceId;
use plangate_base::ordering::{Graph, ordered};
use plangate_base::types::Kind;
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use crate::pull_requests::situation::{Situation, is_open};

/// Workspaces, the earliest first, each with those that it waits for.
pub(crate) type Order = Vec<(WorkspaceId, Vec<WorkspaceId>)>;

impl Situation {
    /// Finds the plans that say nothing yet, because the pull request changes a workspace whose outputs they read.
    pub(crate) fn defer(&mut self) {
        self.survey.deferred.clear();
        loop {
            let new = self.workspaces.iter().filter(|(id, _)| !self.survey.deferred.contains_key(*id));
            let new = new.filter_map(|(id, spec)| {
                let is_silent =
                    |run: &&Run| run.kind == Kind::PlanOnly && run.status == Status::NoChanges || run.lacks_outputs();
                let plan = self.newest_run(id).filter(is_silent)?;
                let sources =
                    spec.reads.iter().map(|read| &read.workspace).filter(|source| self.changes_after(source, plan));
                let names: BTreeSet<&str> = sources.map(|source| self.name(source)).collect();
                (!names.is_empty()).then(|| (id.clone(), listed(&Vec::from_iter(names))))
            });
            let new = Vec::from_iter(new);
            if new.is_empty() {
                return;
            }
            self.survey.deferred.extend(new);
        }
    }

    /// Whether the pull request may change a workspace, or has done so since `plan` was proposed.
    fn changes_after(&self, workspace: &WorkspaceId, plan: &Run) -> bool {
        match self.outcome(workspace) {
            Outcome::Run(run) if run.status == Status::Applied => run.ended_at >= Some(plan.proposed_at),
            _ => !self.is_settled(workspace),
        }
    }

    /// Whether the pull request has nothing left to do in a workspace.
    fn is_settled(&self, workspace: &WorkspaceId) -> bool {
        match self.outcome(workspace) {
            Outcome::Unaffected | Outcome::Unassigned | Outcome::AppliedWith(_) => true,
            Outcome::Run(run) => run.has_succeeded() && !self.is_unapplied(workspace),
            _ => !self.workspaces.contains_key(workspace),
        }
    }

    /// The order of these workspaces and of all others with something left to do.
    ///
    /// # Errors
    /// The refusal of a cycle.
    pub(crate) fn order<'a>(&'a self, wanted: impl Iterator<Item = &'a WorkspaceId>) -> Result<Order, String> {
        let mut graph = Graph::new();
        for (id, spec) in &self.workspaces {
            graph.insert(id.clone(), spec.reads.iter().map(|read| read.workspace.clone()).collect());
        }
        for reported in self.report.iter().flat_map(|report| &report.workspaces) {
            graph.entry(reported.workspace.clone()).or_default().extend(reported.after.iter().cloned());
        }
        let change = self.workspaces.keys().filter(|id| !self.is_settled(id)).chain(wanted).collect();
        let sorted = ordered(&graph, &change).map_err(|cycle| cycle.refusal(|id| self.name(id).to_owned()))?;
        Ok(sorted.into_iter().map(|(id, earlier)| (id.clone(), earlier.into_iter().cloned().collect())).collect())
    }

    /// The apply of the newest commit that a later workspace can wait for.
    pub(crate) fn awaitable(&self, workspace: &WorkspaceId) -> Option<&Run> {
        let is_newest = |run: &Run| run.commit().is_some_and(|one| [&self.facts.head, self.commit()].contains(&one));
        let run = self.newest_run(workspace).filter(|run| run.kind == Kind::Applicable && is_newest(run));
        run.filter(|run| is_open(run) || run.has_succeeded())
    }

    /// The name of a workspace.
    pub(crate) fn name<'a>(&'a self, workspace: &'a WorkspaceId) -> &'a str {
        self.workspaces.get(workspace).map_or(workspace.as_str(), |spec| &spec.name)
    }
}
