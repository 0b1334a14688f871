//! Traces stopped changes and pauses to their causes, so that one cause can be dismissed in all workspaces.
//!
//! A cause is narrower than an incident: the failed apply of a pull request and its later rollback are two causes.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::RunId;
use plangate_base::purpose::PullRequestId;
use serde::Serialize;

use crate::{Document, PlacedProblem, Problem, StepKind, StopKind};

/// One event. What happens to a pull request as a whole has a different run in each workspace.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Cause<'a> {
    Run(&'a RunId),
    Canceled(String),
    Rejected(String, Option<&'a str>),
    MissedRequirement(String),
}

/// Repositories have the same name in any letter case.
pub(crate) fn pull_request_key(id: &PullRequestId) -> String {
    id.to_string().to_ascii_lowercase()
}

impl<'a> Cause<'a> {
    /// The event that a stopped change or a pause records itself. One that follows from upstream has none.
    pub(crate) fn from_problem(problem: &'a Problem) -> Option<Self> {
        let origin = problem.origin.as_ref()?;
        match (origin.kind, problem.pull_request.as_ref().map(pull_request_key)) {
            (StopKind::Upstream, _) => None,
            (StopKind::Rejected, Some(id)) => Some(Self::Rejected(id, origin.rejected_by.as_deref())),
            (StopKind::MissedRequirement, Some(id)) => Some(Self::MissedRequirement(id)),
            (kind, Some(id)) if kind == StopKind::Canceled || problem.run.is_none() => Some(Self::Canceled(id)),
            _ => problem.run.as_ref().map(Self::Run),
        }
    }
}

/// How a dismissal names what it ends in a workspace.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum CauseName {
    /// Everything that has this run.
    Run(RunId),
    /// The cancellation of the pull request with this number.
    PullRequest(u64),
}

impl CauseName {
    pub(crate) fn from_problem(problem: &Problem) -> Option<Self> {
        problem.run.clone().map(Self::Run).or(problem.pull_request.as_ref().map(|id| Self::PullRequest(id.number)))
    }

    fn covers(&self, problem: &Problem) -> bool {
        match self {
            Self::Run(run) => problem.run.as_ref() == Some(run),
            Self::PullRequest(number) => {
                problem.pull_request.as_ref().is_some_and(|id| id.number == *number)
                    && matches!(Cause::from_problem(problem), Some(Cause::Canceled(_)))
            }
        }
    }
}

/// Why a cause has to stay in a workspace.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum DismissalObstacle {
    /// The reader is not allowed to dismiss it there.
    NotPermitted,
    /// The request would end another cause too.
    OtherCause,
}

/// One request that ends a cause in a workspace.
#[derive(Debug)]
pub struct Dismissal<'a> {
    /// The workspace.
    pub workspace: &'a Document,
    /// What the request names.
    pub name: CauseName,
    /// All that the request ends.
    pub ends: Vec<&'a Problem>,
    /// Why the request must not be sent.
    pub obstacle: Option<DismissalObstacle>,
}

/// The dismissals of the cause that `name` stands for. `None` if it stands for several.
pub fn find_dismissals<'a>(problems: &'a [PlacedProblem<'a>], name: &CauseName) -> Option<Vec<Dismissal<'a>>> {
    let stopped = Vec::from_iter(problems.iter().filter(|one| one.problem.origin.is_some()));
    let graph = CauseGraph::new(stopped.iter().map(|one| &one.problem));
    let named = stopped.iter().filter(|one| name.covers(&one.problem));
    let mut wanted: BTreeSet<_> = named.flat_map(|one| graph.causes(&one.problem)).collect();
    match name {
        _ if wanted.len() > 1 => return None,
        // Without auto-approval, a failed apply has only the stopped changes downstream.
        CauseName::Run(run) if wanted.is_empty() => wanted.extend([Cause::Run(run)]),
        _ => {}
    }

    let mut found = BTreeMap::new();
    for one in stopped.iter().filter(|one| !graph.causes(&one.problem).is_disjoint(&wanted)) {
        let (Some(workspace), Some(name)) = (one.workspace, CauseName::from_problem(&one.problem)) else { continue };
        let here = stopped.iter().filter(|other| other.workspace.is_some_and(|other| other.id == workspace.id));
        let ends = Vec::from_iter(here.map(|other| &other.problem).filter(|other| name.covers(other)));

        let is_permitted = ends.iter().all(|one| one.steps.iter().any(|step| step.action == StepKind::Dismiss));
        let has_older = ends.iter().filter_map(|one| one.origin.as_ref()).any(|origin| origin.has_older);
        let has_other = has_older || ends.iter().any(|one| graph.causes(one) != wanted);
        let obstacle = if is_permitted {
            has_other.then_some(DismissalObstacle::OtherCause)
        } else {
            Some(DismissalObstacle::NotPermitted)
        };
        found.insert((workspace.name(), &workspace.id, name.clone()), Dismissal { workspace, name, ends, obstacle });
    }
    Some(found.into_values().collect())
}

/// Leads from a stopped change to those in its upstream workspaces.
#[derive(Default)]
struct CauseGraph<'a> {
    by_run: BTreeMap<&'a RunId, Vec<&'a Problem>>,
    /// The runs that have rolled back each pull request.
    rollbacks: BTreeMap<String, BTreeSet<&'a RunId>>,
}

impl<'a> CauseGraph<'a> {
    fn new(problems: impl Iterator<Item = &'a Problem>) -> Self {
        let mut graph = Self::default();
        for problem in problems {
            let (Some(run), Some(origin)) = (&problem.run, &problem.origin) else { continue };
            graph.by_run.entry(run).or_default().push(problem);
            if origin.kind == StopKind::RolledBack
                && let Some(id) = &problem.pull_request
            {
                graph.rollbacks.entry(pull_request_key(id)).or_default().insert(run);
            }
        }
        graph
    }

    fn causes(&self, problem: &'a Problem) -> BTreeSet<Cause<'a>> {
        let mut found = BTreeSet::new();
        let mut seen = BTreeSet::new();
        let mut worklist = vec![problem];
        while let Some(problem) = worklist.pop() {
            if let Some(cause) = Cause::from_problem(problem) {
                found.insert(cause);
                continue;
            }
            let upstream = self.upstream(problem);
            if upstream.is_empty()
                && let Some(run) = &problem.run
            {
                found.insert(Cause::Run(run));
            }
            for run in upstream.into_iter().filter(|run| seen.insert(*run)) {
                match self.by_run.get(run) {
                    Some(problems) => worklist.extend(problems),
                    None => found.extend([Cause::Run(run)]),
                }
            }
        }
        found
    }

    /// If all upstream runs have succeeded, the change was rolled back afterwards.
    fn upstream(&self, problem: &'a Problem) -> BTreeSet<&'a RunId> {
        let failed = BTreeSet::from_iter(problem.origin.iter().flat_map(|origin| &origin.upstream));
        if !failed.is_empty() {
            return failed;
        }
        let rollbacks = problem.pull_request.as_ref().and_then(|id| self.rollbacks.get(&pull_request_key(id)));
        rollbacks.cloned().unwrap_or_default()
    }
}
