//! Whether an interface calls a change applied, canceled, approved or rejected that is not. The truth is what people have done, and
//! which runs have applied something.

use plangate_api::{ChangeState, ProblemKind, StopKind};
use plangate_base::ids::WorkspaceId;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Run};

use super::interfaces::name;
use crate::tests::team::gate::Team;
use crate::tests::world::DAN;

const CLAIMS: [&str; 4] = ["applied", "canceled", "approved", "rejected"];

/// Which of the [`CLAIMS`] hold for a pull request in a workspace.
#[derive(Debug)]
struct Truth {
    workspace: WorkspaceId,
    name: &'static str,
    holds: Vec<&'static str>,
}

fn is_of(run: &Run, number: u64) -> bool {
    run.pull_request_id().is_some_and(|id| id.number == number)
}

/// Whether each claim in `line` holds for the workspaces that it is about: those after "in", those in the line, or else all.
fn is_true(line: &str, truths: &[Truth]) -> bool {
    let line = line.split("Next:").next().unwrap().to_lowercase();
    let words: Vec<&str> =
        line.split(|c: char| !c.is_alphanumeric() && c != '-').filter(|word| !word.is_empty()).collect();
    let named = |words: &[&str]| -> Vec<&Truth> { truths.iter().filter(|truth| words.contains(&truth.name)).collect() };
    let count = |word: Option<&&str>| word.and_then(|word| word.parse::<usize>().ok());

    words.iter().enumerate().filter(|(_, word)| CLAIMS.contains(word)).all(|(position, claim)| {
        let (before, after) = (words[..position].last(), &words[position + 1..]);
        let holds = |truth: &&Truth| truth.holds.contains(claim);
        let scope = after.strip_prefix(&["in"]).unwrap_or_default();
        let listed = scope.iter().take_while(|word| **word == "and" || !named(&[word]).is_empty()).count();
        match (named(&scope[..listed]), named(&words)) {
            _ if matches!(before, Some(&("not" | "was"))) => true,
            _ if let Some(least) = count(scope.first()) => truths.iter().filter(holds).count() >= least,
            (scope, _) if !scope.is_empty() => scope.iter().all(holds),
            _ if after.is_empty()
                && let Some(least) = count(before) =>
            {
                truths.iter().filter(holds).count() >= least
            }
            (_, in_line) if !in_line.is_empty() => in_line.iter().all(holds),
            _ => truths.iter().all(|truth| holds(&truth)),
        }
    })
}

/// Whether a line tells a result. Others can quote a finding about another pull request.
fn tells_result(line: &&str) -> bool {
    let starts = ["applied", "canceled", "approved", "rejected", "since then", "### ", "| `"];
    starts.iter().any(|start| line.to_lowercase().starts_with(start))
}

impl Team {
    /// For each workspace that the pull request changes.
    fn truths(&self, number: u64) -> Vec<Truth> {
        let (runs, pull) = (self.world.runs(), self.host.get().pull(number).clone());
        let has_cancel = pull.comments.iter().any(|comment| comment.text.starts_with("/plangate cancel"));
        let truth = |workspace: WorkspaceId| {
            let here = || runs.iter().filter(|run| run.workspace == workspace);
            let own = || here().filter(|run| is_of(run, number));
            let first = own().find(|run| run.status != Status::NoChanges)?;
            let last = |wanted: Choice| {
                let is_it =
                    |choice: &Choice, run: &Run| *choice == wanted && run.workspace == workspace && is_of(run, number);
                self.decisions.iter().rfind(|(choice, run, _)| is_it(choice, run)).map(|(.., at)| *at)
            };
            let status = self.status_in(number, name(first)).unwrap_or_default();
            if status.starts_with("No changes") || status.starts_with("Not affected") {
                return None;
            }

            // The clock of a slow reconciliation runs ahead, so a run can seem to end before its merge has proposed it.
            let can_have_change = |run: &Run| match last(Choice::Reject) {
                Some(rejected_at) => run.ended_at >= Some(rejected_at),
                None => run.id >= first.id || run.ended_at >= Some(first.proposed_at),
            };
            let holds = [
                here().any(|run| run.status == Status::Applied && can_have_change(run)),
                has_cancel || own().any(|run| run.cancel.as_ref().is_some_and(|cancel| !cancel.rejects)),
                last(Choice::Approve).is_some() || pull.approved_at.is_some(),
                last(Choice::Reject).is_some(),
            ];
            let holds = CLAIMS.into_iter().zip(holds).filter_map(|(claim, holds)| holds.then_some(claim)).collect();
            Some(Truth { name: name(first), workspace: workspace.clone(), holds })
        };
        self.places().into_iter().filter_map(truth).collect()
    }

    fn status_in(&self, number: u64, name: &str) -> Option<String> {
        let repository = self.host.get();
        let key = (repository.pulls[&number].facts.head.clone(), format!("plangate/{name}"));
        repository.statuses.get(&key).map(|status| status.summary.clone())
    }

    /// The first false claim of the comment, the commit statuses, the card, the console or `status`.
    pub(in crate::tests::team) async fn false_claim(&self, number: u64) -> Option<String> {
        let truths = self.truths(number);
        let pull = self.host.get().pull(number).clone();
        let key = (pull.facts.head.clone(), "plangate".to_owned());
        let overall = self.host.get().statuses.get(&key).map(|status| status.summary.clone());

        let mut lines: Vec<(&str, String)> = overall.into_iter().map(|line| ("the commit status", line)).collect();
        lines.extend(pull.shown.lines().filter(tells_result).map(|line| ("the comment", line.to_owned())));
        for Truth { name, .. } in &truths {
            lines.extend(self.status_in(number, name).map(|line| ("a commit status", format!("{name}: {line}"))));
        }
        let views = self.views(number).await;
        if !views.is_empty() {
            lines
                .extend(self.card(number).await.lines().filter(tells_result).map(|line| ("the card", line.to_owned())));
            if self.checklist(number).await.state == ChangeState::Applied {
                lines.push(("the console", "applied".to_owned()));
            }
        }
        for view in &views {
            let (name, state) = (name(&view.run), view.to_checklist().state.in_words());
            lines.push(("the console", format!("{name}: {state}, {}", view.run.status_in_words())));
        }
        for Truth { workspace, name, .. } in &truths {
            // That holds this workspace back too, and `status` gives it as the reason.
            let is_canceled_upstream = truths
                .iter()
                .any(|one| self.upstream_of(workspace).contains(&one.workspace) && one.holds.contains(&"canceled"));
            let problems = self.problems_in(DAN, std::slice::from_ref(workspace)).await;
            for problem in problems.iter().filter(|one| one.pull_request.as_ref().is_some_and(|id| id.number == number))
            {
                let is_canceled = problem.origin.as_ref().is_some_and(|origin| origin.kind == StopKind::Canceled);
                if !is_canceled_upstream && (is_canceled || problem.kind == ProblemKind::MergeCanceled) {
                    lines.push(("status", format!("canceled in {name}")));
                }
            }
        }

        // Only a workspace with a truth has a change to make claims about.
        let is_judged = |line: &str| {
            let is_named = |workspace: &WorkspaceId| {
                views.iter().any(|view| view.run.workspace == *workspace && line.contains(name(&view.run)))
            };
            self.places().iter().all(|place| !is_named(place) || truths.iter().any(|truth| truth.workspace == *place))
        };
        let (interface, line) = lines.iter().find(|(_, line)| is_judged(line) && !is_true(line, &truths))?;
        Some(format!("{interface} of #{number} says \"{line}\", but only this holds: {truths:?}\n{}", pull.shown))
    }
}

#[test]
fn a_claim_has_to_hold_for_each_workspace_that_it_is_about() {
    let truth = |name, holds| Truth { workspace: crate::tests::world::workspace(1), name, holds };
    let truths = [truth("app", vec!["approved", "applied"]), truth("billing", vec!["rejected"])];
    for (line, expected) in [
        ("### Applied in `app`, rejected in `billing`", true),
        ("Applied in 1 workspace, not applied in billing. Next: it was canceled.", true),
        ("| `app` | Applied |", true),
        ("### ✅ Applied · 2 workspaces", false),
        ("Applied in 2 workspaces", false),
        ("Since then: applied.", false),
        ("Applied in app, billing.", false),
        ("| `billing` | Canceled |", false),
        ("Rejected in billing by bob. Approved by dan.", false),
    ] {
        assert_eq!(is_true(line, &truths), expected, "{line}");
    }
}
