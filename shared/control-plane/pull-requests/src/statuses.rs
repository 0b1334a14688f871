//! Whether a commit status lets a pull request merge, and its line, which repeats the checklist. It only computes.

use plangate_api::{ChangeState, Checklist};
use plangate_base::display::{count, list_some, truncate};
use plangate_base::ids::WorkspaceId;
use plangate_findings::{Severity, SeverityCounts};
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::{Outcome, Summary, state_of};
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::wording::State;

use crate::forecasts::MergeForecast;
use crate::merge_effect::MergeEffect;
use crate::situation::Situation;

const MAX_NAMED_WORKSPACES: usize = 2;
/// In a line that is too long, this leaves room for the next step.
const MAX_SUBJECT_CHARS: usize = 70;

impl Situation {
    /// The state of a workspace's status.
    pub(crate) fn status_state(&self, workspace: &WorkspaceId, outcome: Outcome<'_>) -> State {
        let Some(rules) = self.rules(workspace).filter(|_| !self.survey.adds_settings) else { return State::Passed };
        // As in a closed pull request, no apply is to come.
        let state =
            state_of(outcome, rules.apply, if self.is_beside(workspace) { Stage::Closed } else { self.stage() });
        match (state, self.stage()) {
            _ if self.survey.mismatch.is_some() && matches!(outcome, Outcome::Expected) => State::Waiting,
            (State::Passed, Stage::Open) if self.missing_lock(workspace).is_some() => State::Waiting,
            (State::Passed, _) if self.survey.missed_without_changes.contains_key(workspace) => State::Waiting,
            _ if !self.is_unapplied(workspace) => state,
            (State::Passed, Stage::Open | Stage::Merged) if self.rejection(workspace).is_some() => State::Failed,
            _ if self.survey.overtaken.contains(workspace) => State::Waiting,
            (State::Passed, Stage::Open) if self.blocks_merge(workspace) => State::Waiting,
            (State::Passed, Stage::Merged) => self.state_of_unapplied_merge(workspace),
            _ => state,
        }
    }

    /// A green status would let people merge what cannot be applied.
    fn blocks_merge(&self, workspace: &WorkspaceId) -> bool {
        let is_for_branch = self.other_target(workspace).is_none();
        let lacks_approval = self.merge_effect(workspace) == MergeEffect::Proposes
            && matches!(self.survey.merge_forecasts.get(workspace), Some(MergeForecast::NeedsApproval { .. }));
        let is_held_back = self.has_too_few_approvers(workspace) || self.misses_requirement(workspace);
        (is_for_branch && is_held_back) || (lacks_approval && (is_for_branch || self.obstacles(workspace).is_empty()))
    }

    /// A green status would say that a merge needs no attention, although it is not applied.
    fn state_of_unapplied_merge(&self, workspace: &WorkspaceId) -> State {
        if self.other_target(workspace).is_some() {
            return State::Passed;
        }
        let needs_attention = self.withdrawn_by(workspace).is_some()
            || !self.lasting_obstacles(workspace).is_empty()
            || self.has_too_few_approvers(workspace);
        if needs_attention { State::Failed } else { State::Waiting }
    }
}

/// `Needs approval: 2 critical findings in payments. Next: …`. `subject` says what the state is about.
pub(crate) fn line(state: State, checklist: &Checklist, subject: &str) -> Summary {
    let subject = if subject.is_empty() { String::new() } else { format!(": {}", subject.trim_end_matches('.')) };
    let next = checklist.next().map(|next| format!(". Next: {next}")).unwrap_or_default();
    let whole = format!("{}{subject}{next}", checklist.state.in_words());
    if Summary::fits(&whole) {
        return Summary::new(state, whole);
    }
    let next = checklist.first_open().map(|step| format!(". Next: {}", step.scoped_action())).unwrap_or_default();
    let subject = if next.is_empty() { subject } else { truncate(&subject, MAX_SUBJECT_CHARS) };
    Summary::new(state, format!("{}{subject}{next}", checklist.state.in_words()))
}

/// What matters most about a workspace, in a few words.
pub(crate) fn subject(outcome: Outcome<'_>) -> String {
    let Outcome::Run(run) = outcome else { return outcome.remark().unwrap_or_default() };
    let failure = run.failure.as_ref().filter(|_| run.fresh_run().is_none());
    match (run.forbidden_by(), failure) {
        (Some(entry), _) => format!("forbidden by `{}`", entry.name),
        (None, Some(failure)) => {
            failure.progress.map_or_else(|| failure.summary("").0, |progress| progress.to_string())
        }
        (None, None) => run.qualified(&severe_findings([run]).unwrap_or_else(|| changes(run))),
    }
}

/// The same for the workspaces that have the state of the whole pull request.
pub(crate) fn subject_of_all(state: ChangeState, workspaces: &[(&str, Outcome<'_>)]) -> String {
    let names = match workspaces.len() {
        ..=MAX_NAMED_WORKSPACES => list_some(workspaces.iter().map(|(name, _)| name), MAX_NAMED_WORKSPACES),
        many => count(many as u64, "workspace"),
    };
    let runs =
        workspaces.iter().filter_map(|(_, outcome)| if let Outcome::Run(run) = outcome { Some(*run) } else { None });
    let subject = match workspaces {
        [(_, outcome @ Outcome::Run(_))] => Some(subject(*outcome)),
        _ => severe_findings(runs).filter(|_| !state.is_failure()),
    };
    subject.filter(|text| !text.is_empty()).map_or(names.clone(), |subject| format!("{subject} in {names}"))
}

/// The critical or else the high findings of runs that are still to be applied. Several runs can share one, so theirs have no number.
fn severe_findings<'a>(runs: impl IntoIterator<Item = &'a Run>) -> Option<String> {
    let counts =
        Vec::from_iter(runs.into_iter().filter(|run| run.status != Status::Applied).filter_map(|run| run.severities));
    let all = counts.iter().copied().fold(SeverityCounts::default(), SeverityCounts::plus);
    let (severity, number) = all.highest().filter(|(severity, _)| severity.is_at_least(Severity::High))?;
    Some(if counts.len() == 1 { count(number, &format!("{severity} finding")) } else { format!("{severity} findings") })
}

/// `3 to add, 1 to destroy`. Empty without a plan, or if no resource changes.
fn changes(run: &Run) -> String {
    let words = if run.status == Status::Applied {
        ["added", "changed", "destroyed"]
    } else {
        ["to add", "to change", "to destroy"]
    };
    run.change_counts().unwrap_or_default().to_words(words)
}
