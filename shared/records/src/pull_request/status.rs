//! The state of each workspace in a pull request, for the statuses of its newest commit.

use plangate_base::display::{capital, count, inert};
use plangate_base::types::Kind;
use plangate_findings::Severity;

use crate::config::pull_requests::ApplyTime;
use crate::pull_request::requirements::Stage;
use crate::review::cut;
use crate::run::Run;
use crate::run::lifecycle::Status;
use crate::run::wording::State;

/// The longest summary, in characters. GitHub allows 140.
const LONGEST: usize = 140;

/// The result for a workspace.
#[derive(Debug, Clone, Copy)]
pub enum Outcome<'a> {
    /// The commit does not affect it.
    Unaffected,
    /// The pipeline does not know it, because `plangate.yaml` gives it no folder.
    Unassigned,
    /// The pipeline has not proposed it yet.
    Expected,
    /// The pipeline could not propose it, for this reason.
    NotPlanned(&'a str),
    /// It can be planned only when these workspaces are applied, because it reads their outputs.
    Deferred(&'a str),
    /// Its newest run.
    Run(&'a Run),
    /// The workspace runs a commit that contains this one: that of this run.
    AppliedWith(&'a Run),
    /// It was applied, and this run has applied a configuration without it since.
    Undone(&'a Run),
    /// This later merge or commit has taken the change back before it was applied.
    Reverted(&'a str),
}

/// A state with a line for people.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Summary {
    /// The state.
    pub state: State,
    /// At most 140 characters.
    pub text: String,
}

impl Summary {
    /// A summary. Its text is made safe to display, and short enough.
    #[must_use]
    pub fn new(state: State, text: impl AsRef<str>) -> Self {
        Self { state, text: cut(&inert(text.as_ref()), LONGEST) }
    }
}

/// The state of a workspace. `apply` and `stage` tell whether an apply has to come before the merge.
#[must_use]
pub fn of_workspace(outcome: Outcome<'_>, apply: ApplyTime, stage: Stage) -> Summary {
    match outcome {
        Outcome::Unaffected => Summary::new(State::Passed, "Not affected"),
        Outcome::Unassigned => Summary::new(State::Passed, "Not affected: no directory in `plangate.yaml`"),
        Outcome::Expected => Summary::new(State::Running, "Waiting for the pipeline"),
        Outcome::NotPlanned(why) => Summary::new(State::Failed, format!("Not planned: {}", why.replace('\n', " "))),
        Outcome::Deferred(sources) => {
            let state =
                if (apply, stage) == (ApplyTime::BeforeMerge, Stage::Open) { State::Waiting } else { State::Passed };
            Summary::new(state, format!("Will be planned after applying {sources}"))
        }
        Outcome::AppliedWith(run) => {
            Summary::new(State::Passed, format!("Included in the apply of {}", run.short_name()))
        }
        Outcome::Undone(run) => Summary::new(
            State::Waiting,
            format!("Replaced by {}, which does not include this commit", run.short_name()),
        ),
        Outcome::Reverted(by) => Summary::new(State::Passed, format!("Reverted by {by} before it was applied")),
        Outcome::Run(run) => match run.forbidden_by() {
            Some(entry) => Summary::new(State::Failed, format!("Forbidden by `{}`: {}", entry.name, entry.message)),
            None if run.options.is_partial() => of_partial_run(run, apply, stage),
            None => of_run(run, apply, stage),
        },
    }
}

/// Returns the status of a workspace that another tool applies. It always passes.
#[must_use]
pub fn observing(summary: &Summary) -> Summary {
    Summary::new(State::Passed, format!("Side-by-side mode. {}", summary.text))
}

/// Returns the sentence of a comment about the workspaces that another tool applies, if there are any.
#[must_use]
pub fn observing_notice(workspaces: &[&str]) -> Option<String> {
    let subject = match workspaces {
        [] => return None,
        few if few.len() <= 3 => format!("`{}`", inert(&few.join("`, `"))),
        many => count(many.len() as u64, "workspace"),
    };
    Some(format!(
        "plangate only plans {subject} (side-by-side mode): it does not apply or block the merge. Apply with your \
         usual tool."
    ))
}

fn of_run(run: &Run, apply: ApplyTime, stage: Stage) -> Summary {
    let words = capital(&run.status_in_words());
    let text = match run.status {
        Status::AwaitingApproval | Status::Canceled if run.has_preview() => return of_plan(run, apply, stage),
        Status::Planned => return of_plan(run, apply, stage),
        Status::Applied => format!("{words}: {}", changes(run)),
        Status::AwaitingApproval => format!("{}. {words}", changes(run)),
        // The reason can be about anything, and everybody who sees the repository could read it.
        Status::Rejected => {
            let by = run.decision.as_ref().map_or("somebody", |decision| decision.by.name());
            format!("{words} by {by}")
        }
        Status::Expired | Status::Canceled => format!("{words}. See the comment for the next step"),
        Status::Failed => {
            let what = if run.is_preview() { "plan" } else { "apply" };
            let detail = run.failure.as_ref().map_or("no reason recorded", |failure| failure.detail.as_str());
            format!("The {what} {}: {detail}", run.status.in_words())
        }
        _ => words,
    };
    Summary::new(run.status.state(), text)
}

/// A partial run never passes.
fn of_partial_run(run: &Run, apply: ApplyTime, stage: Stage) -> Summary {
    let Summary { state, text } = of_run(run, apply, stage);
    let text = match run.status {
        Status::Planned => format!("{}. A full plan is still required", changes(run)),
        Status::NoChanges if run.kind == Kind::PlanOnly => format!("{text}. A full plan is still required"),
        Status::NoChanges | Status::Applied => format!("{text}. A full apply is still required"),
        _ => text,
    };
    let state = if state == State::Passed { State::Waiting } else { state };
    Summary::new(state, capital(&run.qualified(&text)))
}

/// A plan with changes, which an apply has to follow.
fn of_plan(run: &Run, apply: ApplyTime, stage: Stage) -> Summary {
    match (apply, stage) {
        (ApplyTime::BeforeMerge, Stage::Open) => {
            Summary::new(State::Waiting, format!("{}. Apply before merging", changes(run)))
        }
        (ApplyTime::AfterMerge | ApplyTime::OnMerge, Stage::Open) => {
            Summary::new(State::Passed, format!("{}. Apply after merging", changes(run)))
        }
        (_, Stage::Merged) => Summary::new(State::Passed, format!("{}. Not applied yet", changes(run))),
        _ => Summary::new(State::Passed, changes(run)),
    }
}

/// The number of changes in words: `3 to add, 1 to destroy`.
fn changes(run: &Run) -> String {
    let Some(counts) = run.change_counts() else { return "Changes".to_owned() };
    let words = counts.to_words(["to add", "to change", "to destroy"]);
    // Outputs, moves and imports are no changes of resources.
    let words = if words.is_empty() { "No resource changes".to_owned() } else { words };

    match run.severities.and_then(|severities| severities.highest()) {
        Some((severity, number)) if severity <= Severity::High => {
            format!("{words} ({})", count(number, &format!("{severity} finding")))
        }
        _ => words,
    }
}

/// The state of all workspaces together: failed if one has failed, passed if all have passed.
#[must_use]
pub fn of_all<'a>(workspaces: impl IntoIterator<Item = (&'a str, State)>) -> Summary {
    let workspaces: Vec<_> = workspaces.into_iter().collect();
    let worst = workspaces.iter().map(|(_, state)| *state).min().unwrap_or(State::Passed);
    let names: Vec<&str> = workspaces.iter().filter(|(_, state)| *state == worst).map(|(name, _)| *name).collect();
    let (names, total) = (names.join(", "), workspaces.len());
    match worst {
        State::Failed => Summary::new(worst, format!("Failed: {names}")),
        State::Waiting => Summary::new(worst, format!("Waiting: {names}")),
        State::Running => Summary::new(worst, format!("In progress: {names}")),
        State::Passed if total == 1 => Summary::new(worst, "The workspace has passed"),
        State::Passed => Summary::new(worst, format!("All {total} workspaces have passed")),
    }
}

#[cfg(test)]
mod tests {
    use plangate_base::types::Counts;

    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    /// A run of the published examples with this kind and status.
    fn run(kind: Kind, status: Status) -> Run {
        let examples = include_str!("../../../../docs/schemas/examples/run.v1.json");
        let examples: Vec<Run> = serde_json::from_str(examples).unwrap();
        let mut run = examples.into_iter().find(|run| run.projection.is_some()).unwrap();
        run.projection.as_mut().unwrap().counts = Counts { create: 3, update: 0, delete: 1, replace: 0 };
        (run.kind, run.status) = (kind, status);
        run
    }

    fn shown(kind: Kind, status: Status, apply: ApplyTime, stage: Stage) -> (State, String) {
        let run = run(kind, status);
        let Summary { state, text } = of_workspace(Outcome::Run(&run), apply, stage);
        (state, text)
    }

    #[test]
    fn each_result_has_the_state_that_the_documentation_names() {
        use ApplyTime::{AfterMerge, BeforeMerge};
        let plan = |status, apply| shown(Kind::PlanOnly, status, apply, Stage::Open);
        let apply = |status| shown(Kind::Applicable, status, BeforeMerge, Stage::Open).0;
        let before = (State::Waiting, "3 to add, 1 to destroy. Apply before merging".to_owned());
        assert_eq!(plan(Status::Planned, BeforeMerge), before);
        let after = (State::Passed, "3 to add, 1 to destroy. Apply after merging".to_owned());
        assert_eq!(plan(Status::Planned, AfterMerge), after);
        assert_eq!(plan(Status::NoChanges, BeforeMerge).0, State::Passed);
        assert_eq!(
            shown(Kind::Applicable, Status::Applied, BeforeMerge, Stage::Open).1,
            "Applied: 3 to add, 1 to destroy"
        );
        assert_eq!(apply(Status::AwaitingApproval), State::Waiting);
        for status in [Status::Failed, Status::Rejected, Status::Expired, Status::Canceled] {
            assert_eq!((apply(status), plan(status, AfterMerge).0), (State::Failed, State::Failed), "{status}");
        }
        let open = Status::ALL.iter().filter(|status| !status.is_terminal() && **status != Status::AwaitingApproval);
        for status in open {
            assert_eq!(apply(*status), State::Running, "{status}");
        }
        let of = |outcome| of_workspace(outcome, BeforeMerge, Stage::Open);
        assert_eq!((of(Outcome::Unaffected).state, of(Outcome::Unassigned).state), (State::Passed, State::Passed));
        assert_eq!(of(Outcome::Expected).state, State::Running);
        let failed = of(Outcome::NotPlanned("no lock file\nrun `tofu init`"));
        assert_eq!((failed.state, failed.text.as_str()), (State::Failed, "Not planned: no lock file run `tofu init`"));
    }

    #[test]
    fn all_together_name_those_that_matter_most() {
        let all = |states: &[State]| of_all(["a", "b", "c"].into_iter().zip(states.iter().copied()));
        let text = |states: &[State]| all(states).text;
        assert_eq!(text(&[State::Passed, State::Failed, State::Waiting]), "Failed: b");
        assert_eq!(text(&[State::Waiting, State::Running, State::Waiting]), "Waiting: a, c");
        assert_eq!(text(&[State::Passed; 3]), "All 3 workspaces have passed");
        assert_eq!(of_all([]).state, State::Passed);
    }

    const STATES: [State; 4] = [State::Failed, State::Waiting, State::Running, State::Passed];

    proptest! {
        #![proptest_config(ProptestConfig {
            cases: 300, rng_seed: RngSeed::Fixed(0x706c_616e), failure_persistence: None, ..ProptestConfig::default()
        })]

        #[test]
        fn all_pass_only_if_each_does_and_the_line_always_fits(
            states in prop::collection::vec(prop::sample::select(&STATES[..]), 0..300),
            name in "\\PC{1,40}",
        ) {
            let all = of_all(states.iter().map(|state| (name.as_str(), *state)));
            prop_assert_eq!(all.state == State::Passed, states.iter().all(|state| *state == State::Passed));
            prop_assert_eq!(all.state == State::Failed, states.contains(&State::Failed));
            prop_assert!(!all.text.is_empty() && all.text.chars().count() <= LONGEST);
        }
    }
}
