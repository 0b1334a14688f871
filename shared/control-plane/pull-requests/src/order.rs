//! The order between the workspaces of a pull request. It only computes.

use std::collections::BTreeSet;

use plangate_base::ids::WorkspaceId;
use plangate_base::ordering::{Graph, ordered};
use plangate_control::workspaces::stops::UpstreamGap;
use plangate_control::workspaces::upstream_comparisons::MAX_UPSTREAM_WORKSPACES;
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{EarlierRun, Run};
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::situation::{Situation, is_open};

/// Workspaces, the earliest first, each with those that it waits for.
pub(crate) type Order = Vec<(WorkspaceId, Vec<WorkspaceId>)>;

impl Situation {
    /// Defers each plan that reads the outputs of a workspace that the pull request changes.
    pub(crate) fn defer(&mut self) {
        self.survey.deferred.clear();
        // A deferred workspace may change, too, so each round can find further ones.
        loop {
            let mut found = Vec::new();
            for (id, spec) in &self.workspaces {
                if self.survey.deferred.contains_key(id) {
                    continue;
                }
                let sources = self.awaited_sources(id, spec);
                if !sources.is_empty() {
                    found.push((id.clone(), listed(&Vec::from_iter(sources))));
                }
            }
            if found.is_empty() {
                return;
            }
            self.survey.deferred.extend(found);
        }
    }

    /// The names of the workspaces that have to be applied before the plan of `workspace` can show its changes.
    fn awaited_sources<'a>(&'a self, workspace: &WorkspaceId, spec: &'a WorkspaceSpec) -> BTreeSet<&'a str> {
        let mut names = BTreeSet::new();
        let Some(plan) = self.newest_run(workspace) else { return names };
        let is_empty_plan = plan.is_preview() && plan.status == Status::NoChanges;
        if !is_empty_plan && !plan.lacks_outputs() {
            return names;
        }
        for read in &spec.reads {
            if self.changes_after(&read.workspace, plan) {
                names.insert(self.name(&read.workspace));
            }
        }
        names
    }

    /// Whether the pull request may change a workspace, or has done so since `plan` was proposed.
    fn changes_after(&self, workspace: &WorkspaceId, plan: &Run) -> bool {
        match self.outcome(workspace) {
            Outcome::Run(run) if run.was_fully_applied() => run.ended_at >= Some(plan.proposed_at),
            _ => !self.is_settled(workspace),
        }
    }

    /// Whether the pull request has nothing left to do in a workspace.
    pub(crate) fn is_settled(&self, workspace: &WorkspaceId) -> bool {
        match self.outcome(workspace) {
            Outcome::Unaffected | Outcome::Unassigned | Outcome::AppliedWith(_) | Outcome::Reverted(_) => true,
            Outcome::Run(run) => {
                (run.has_succeeded() || self.survey.delivered.contains(workspace) && !run.options.is_default())
                    && !self.is_unapplied(workspace)
            }
            _ => !self.workspaces.contains_key(workspace),
        }
    }

    /// The order of these workspaces and of all others with something left to do.
    ///
    /// # Errors
    /// The refusal of a cycle.
    pub(crate) fn order<'a>(&'a self, wanted: impl Iterator<Item = &'a WorkspaceId>) -> Result<Order, String> {
        let graph = self.graph();
        let change = self.workspaces.keys().filter(|id| !self.is_settled(id)).chain(wanted).collect();
        let sorted = ordered(&graph, &change).map_err(|cycle| cycle.refusal(|id| self.name(id).to_owned()))?;
        Ok(sorted.into_iter().map(|(id, earlier)| (id.clone(), earlier.into_iter().cloned().collect())).collect())
    }

    /// Each workspace with those that it reads or comes after.
    pub(crate) fn graph(&self) -> Graph<WorkspaceId> {
        let mut graph = Graph::new();
        for (id, spec) in &self.workspaces {
            graph.insert(id.clone(), spec.reads.iter().map(|read| read.workspace.clone()).collect());
        }
        for reported in self.report.iter().flat_map(|report| &report.workspaces) {
            graph.entry(reported.workspace.clone()).or_default().extend(reported.after.iter().cloned());
        }
        graph
    }

    /// The workspaces that come before one, directly or not, whether the pull request affects them or not.
    pub(crate) fn workspaces_before(&self, workspace: &WorkspaceId) -> BTreeSet<WorkspaceId> {
        let (graph, mut found, mut next) = (self.graph(), BTreeSet::new(), vec![workspace]);
        while let Some(one) = next.pop() {
            next.extend(graph.get(one).into_iter().flatten().filter(|earlier| found.insert((*earlier).clone())));
        }
        found
    }

    /// The workspaces before `workspace`, directly or not, whose apply has ended without success or was rolled back.
    pub(crate) fn upstream_gaps(&self, workspace: &WorkspaceId) -> Vec<UpstreamGap> {
        let order = self.order([workspace].into_iter()).unwrap_or_default();
        let mut before = BTreeSet::from([workspace]);
        for (one, earlier) in order.iter().rev() {
            if before.contains(one) {
                before.extend(earlier);
            }
        }

        let runs = before.into_iter().filter(|one| *one != workspace).filter_map(|one| self.newest_run(one));
        let gaps = runs.filter_map(|run| {
            let has_failed = !run.is_preview() && !is_open(run) && !run.has_delivered() && !run.was_replaced();
            let was_rolled_back = self.survey.undone_by.contains_key(&run.workspace);
            let name = self.name(&run.workspace).to_owned();
            (has_failed || was_rolled_back).then(|| UpstreamGap { name, run: Some(run.id.clone()), was_rolled_back })
        });
        gaps.collect()
    }

    /// The apply of the newest commit that a later workspace can wait for.
    pub(crate) fn awaitable(&self, workspace: &WorkspaceId) -> Option<&Run> {
        let is_newest = |run: &Run| {
            run.commit().is_some_and(|one| [&self.facts.head, self.commit()].contains(&one))
                || self.later_commit_of(run).is_some()
        };
        let run = self.newest_run(workspace).filter(|run| !run.is_preview() && is_newest(run));
        run.filter(|run| (is_open(run) && run.options.applies_configuration()) || run.has_delivered())
    }

    /// The successful applies in the workspaces directly before one, other than those that it waits for.
    pub(crate) fn finished_upstream(&self, workspace: &WorkspaceId, awaited: &[WorkspaceId]) -> Vec<EarlierRun> {
        let upstream = self.reported(workspace).into_iter().flat_map(|reported| &reported.after);
        upstream
            .filter(|one| !awaited.contains(one))
            .filter_map(|one| self.awaitable(one).filter(|run| run.has_succeeded()))
            .map(|run| EarlierRun { run: run.id.clone(), name: self.name(&run.workspace).to_owned() })
            .take(MAX_UPSTREAM_WORKSPACES)
            .collect()
    }

    /// The name of a workspace.
    pub(crate) fn name<'a>(&'a self, workspace: &'a WorkspaceId) -> &'a str {
        self.workspaces.get(workspace).map_or(workspace.as_str(), |spec| &spec.name)
    }
}
