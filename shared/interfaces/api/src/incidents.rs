//! Groups problems into incidents, for `plangate status` and the console. An incident is all that holds back one change: the problems
//! that are connected by a run or a pull request.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::list_some;
use plangate_base::ids::RunId;
use plangate_base::purpose::PullRequestId;

use crate::causes::{Cause, pull_request_key};
use crate::{AdvisedWorkspace, CauseName, Hold, NextStep, PlacedProblem, Problem, StepKind, find_dismissals};

const MAX_NAMED_WORKSPACES: usize = 5;

/// The problems of one change.
#[derive(Debug)]
pub struct Incident<'a> {
    /// The problem to deal with first.
    pub first: PlacedProblem<'a>,
    /// All of them, beginning with `first`.
    pub problems: Vec<PlacedProblem<'a>>,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Link<'a> {
    Run(&'a RunId),
    PullRequest(String),
}

fn links(problem: &Problem) -> impl Iterator<Item = Link<'_>> {
    let runs = problem.run.iter().chain(&problem.failed_retry);
    let runs = runs.chain(problem.origin.iter().flat_map(|origin| &origin.upstream));
    runs.map(Link::Run).chain(problem.pull_request.iter().map(|id| Link::PullRequest(pull_request_key(id))))
}

/// Puts each problem into exactly one incident. Those of the installation come first, then the blocked ones.
pub fn group_incidents<'a>(problems: &[PlacedProblem<'a>]) -> Vec<Incident<'a>> {
    let mut linked = BTreeMap::<Link<'_>, Vec<usize>>::new();
    for (index, one) in problems.iter().enumerate() {
        links(&one.problem).for_each(|link| linked.entry(link).or_default().push(index));
    }

    let mut ungrouped = BTreeMap::from_iter(problems.iter().enumerate());
    let mut incidents = Vec::new();
    while let Some((_, start)) = ungrouped.pop_first() {
        let mut members = Vec::new();
        let mut worklist = vec![start];
        while let Some(one) = worklist.pop() {
            let neighbors = links(&one.problem).filter_map(|link| linked.remove(&link)).flatten();
            worklist.extend(neighbors.filter_map(|index| ungrouped.remove(&index)));
            members.push(one.clone());
        }
        members.sort_by_key(|one| (one.problem.is_downstream, one.problem.kind, one.place()));
        incidents.extend(members.first().cloned().map(|first| Incident { first, problems: members }));
    }
    incidents.sort_by_key(|one| (one.first.workspace.is_some(), one.hold(), one.first.problem.kind, one.first.place()));
    incidents
}

impl Incident<'_> {
    /// Whether it is waiting, needs approval or is blocked.
    pub const fn hold(&self) -> Hold {
        self.first.problem.kind.hold()
    }

    /// Whether it holds anything back. If not, it is only worth knowing, and is not counted as a problem.
    pub fn needs_attention(&self) -> bool {
        self.problems.iter().any(|one| {
            let workspace = one.workspace.and_then(AdvisedWorkspace::of);
            workspace.is_none_or(|workspace| workspace.is_held_back_by(one.problem.kind))
        })
    }

    /// The problems besides the first, each once with its workspaces. The texts are not escaped.
    pub fn details(&self) -> Vec<String> {
        // A step is named once: by the first problem, by the checklist, or else by the first detail that needs it.
        let with_checklist = self.problems.iter().find(|one| one.problem.checklist.is_some());
        let advising = [&self.first].into_iter().chain(with_checklist);
        let advising = advising.filter(|one| one.problem.checklist.is_some() || one.problem.step_in_text.is_some());
        let mut advised = BTreeSet::from_iter(advising.filter_map(|one| Some(one.problem.next.as_ref()?.code)));

        let mut groups = BTreeMap::new();
        for one in self.problems.iter().skip(1) {
            let places = groups.entry(fact(&one.problem)).or_insert_with(|| {
                let problem = &one.problem;
                let is_new = problem.step_in_text.is_some_and(|code| advised.insert(code));
                (if is_new { &problem.text } else { &problem.fact }, BTreeSet::new())
            });
            places.1.insert(one.place());
        }

        let first = fact(&self.first.problem);
        let mut lines = Vec::new();
        for (key, (text, places)) in groups {
            let is_elsewhere = !places.contains(self.first.place());
            let names = list_some(&places, MAX_NAMED_WORKSPACES);
            match places.len() {
                _ if is_elsewhere && key == first => lines.insert(0, format!("also in {names}")),
                1 if !is_elsewhere => lines.push(text.clone()),
                _ => lines.push(format!("in {names}: {text}")),
            }
        }
        lines.extend(self.problems.iter().find_map(|one| {
            let checklist = one.problem.checklist.as_ref()?;
            let state = |id: &PullRequestId| format!("#{}: {}. ", id.number, checklist.state.in_words());
            Some(format!(
                "{}Next: {}",
                one.problem.pull_request.as_ref().map(state).unwrap_or_default(),
                checklist.next()?
            ))
        }));
        lines
    }

    /// The first command for the step of its first problem, with those that have to follow it. A rollback is never that command.
    pub fn commands(&self) -> Vec<NextStep> {
        let steps = self.first.problem.steps.iter().filter(|step| step.action != StepKind::RollBack);
        let steps: Vec<&NextStep> = steps.collect();
        let begins_with_reading =
            matches!(steps.as_slice(), [first, _, ..] if matches!(first.action, StepKind::Show | StepKind::Inspect));
        let mut steps = steps.into_iter().skip(usize::from(begins_with_reading));
        let chosen = steps.next();
        chosen.into_iter().chain(steps.take_while(|step| step.follows)).cloned().collect()
    }

    /// The command, if the first problem is a stopped change or a pause that the reader can also dismiss elsewhere.
    pub fn dismiss_everywhere(&self) -> Option<String> {
        let name = self.first.problem.origin.as_ref().and(CauseName::from_problem(&self.first.problem))?;
        let dismissals = find_dismissals(&self.problems, &name)?;
        let argument = match name {
            CauseName::Run(run) => run.to_string(),
            CauseName::PullRequest(number) => format!("--pull-request {number}"),
        };
        (dismissals.len() > 1 && dismissals.iter().any(|one| one.obstacle.is_none()))
            .then(|| format!("plangate dismiss {argument} --everywhere --reason TEXT"))
    }
}

/// What problems share that say the same about different workspaces.
fn fact(problem: &Problem) -> impl Ord {
    let has_older = problem.origin.as_ref().is_some_and(|origin| origin.has_older);
    (problem.kind, problem.pull_request.as_ref().map(pull_request_key), Cause::from_problem(problem), has_older)
}
