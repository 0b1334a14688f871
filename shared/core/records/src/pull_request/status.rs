//! The state of each workspace in a pull request, for the statuses of its newest commit.

use plangate_base::display::{count, inert};

use crate::automated_review::cut;
use crate::pull_request::requirements::Stage;
use crate::run::Run;
use crate::run::lifecycle::Status;
use crate::run::wording::State;
use crate::settings::pull_requests::ApplyTime;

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
    /// The apply of this other pull request is going to include the change.
    IncludedIn(&'a str),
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
    pub fn new(state: State, text: impl AsRef<str>) -> Self {
        Self { state, text: cut(&inert(text.as_ref()), LONGEST) }
    }

    /// Whether a status has room for all of `text`.
    pub fn fits(text: &str) -> bool {
        text.chars().count() <= LONGEST
    }
}

impl Outcome<'_> {
    /// What there is to say about a workspace without a run of its own, as a clause with names in backticks.
    pub fn remark(self) -> Option<String> {
        Some(match self {
            Self::Unaffected => "not affected".to_owned(),
            Self::Unassigned => "no directory in `plangate.yaml`".to_owned(),
            Self::NotPlanned(why) => {
                why.lines().find(|line| !line.trim().is_empty()).unwrap_or("the pipeline gave no reason").to_owned()
            }
            Self::Deferred(sources) => format!("will be planned after applying {sources}"),
            Self::AppliedWith(run) => format!("included in the apply of {}", run.short_name()),
            Self::Undone(run) => format!("replaced by {}, which does not include this commit", run.short_name()),
            Self::Reverted(by) => format!("reverted by {by} before it was applied"),
            Self::IncludedIn(other) => format!("included in {other}"),
            Self::Expected | Self::Run(_) => return None,
        })
    }
}

/// The state of a workspace's status, as far as its result shows it. `apply` and `stage` tell whether an apply has to come before the merge.
pub fn state_of(outcome: Outcome<'_>, apply: ApplyTime, stage: Stage) -> State {
    let of_plan = if (apply, stage) == (ApplyTime::BeforeMerge, Stage::Open) { State::Waiting } else { State::Passed };
    let run = match outcome {
        Outcome::Unaffected | Outcome::Unassigned | Outcome::AppliedWith(_) | Outcome::Reverted(_) => {
            return State::Passed;
        }
        Outcome::Expected => return State::Running,
        Outcome::NotPlanned(_) => return State::Failed,
        Outcome::Deferred(_) => return of_plan,
        Outcome::Undone(_) | Outcome::IncludedIn(_) => return State::Waiting,
        Outcome::Run(run) => run,
    };

    let state = match run.status {
        _ if run.forbidden_by().is_some() => State::Failed,
        Status::AwaitingApproval | Status::Canceled if run.has_preview() => of_plan,
        Status::Planned => of_plan,
        status => status.state(),
    };
    // A partial run shows nothing about the rest, and no plan with options shows what the merge will do.
    let stands_for_change = run.options.is_default() || run.has_set_configuration();
    let is_lacking = run.options.is_partial() || (!stands_for_change && stage == Stage::Open);
    if is_lacking && state == State::Passed { State::Waiting } else { state }
}

/// Returns the sentence of a comment about the workspaces that another tool applies, if there are any.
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

#[cfg(test)]
mod tests {
    use plangate_base::types::Kind;

    use super::*;

    /// The state for a run of the published examples with this kind and status, in an open pull request.
    fn state(kind: Kind, status: Status, apply: ApplyTime) -> State {
        let examples = include_str!("../../../../../docs/schemas/examples/run.v1.json");
        let examples: Vec<Run> = serde_json::from_str(examples).unwrap();
        let mut run = examples.into_iter().find(|run| run.projection.is_some()).unwrap();
        (run.kind, run.status) = (kind, status);
        state_of(Outcome::Run(&run), apply, Stage::Open)
    }

    #[test]
    fn each_result_has_the_state_that_the_documentation_names() {
        use ApplyTime::{AfterMerge, BeforeMerge};
        let plan = |status, apply| state(Kind::PlanOnly, status, apply);
        let apply = |status| state(Kind::Applicable, status, BeforeMerge);
        assert_eq!(plan(Status::Planned, BeforeMerge), State::Waiting);
        assert_eq!(plan(Status::Planned, AfterMerge), State::Passed);
        assert_eq!(plan(Status::NoChanges, BeforeMerge), State::Passed);
        assert_eq!((apply(Status::Applied), apply(Status::AwaitingApproval)), (State::Passed, State::Waiting));
        for status in [Status::Failed, Status::Rejected, Status::Expired, Status::Canceled] {
            assert_eq!((apply(status), plan(status, AfterMerge)), (State::Failed, State::Failed), "{status}");
        }
        let open = Status::ALL.iter().filter(|status| !status.is_terminal() && **status != Status::AwaitingApproval);
        for status in open {
            assert_eq!(apply(*status), State::Running, "{status}");
        }

        let of = |outcome| state_of(outcome, BeforeMerge, Stage::Open);
        assert_eq!((of(Outcome::Unaffected), of(Outcome::Unassigned)), (State::Passed, State::Passed));
        assert_eq!((of(Outcome::Expected), of(Outcome::NotPlanned("no lock file"))), (State::Running, State::Failed));
    }

    #[test]
    fn a_line_is_cut_to_what_github_takes() {
        let line = Summary::new(State::Passed, "ü\n".repeat(200));
        assert!(line.text.chars().count() <= LONGEST && !line.text.contains('\n'));
    }
}
