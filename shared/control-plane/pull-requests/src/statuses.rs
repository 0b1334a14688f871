//! Whether a commit status lets a pull request merge, and its line, which repeats the checklist. It only computes.

use plangate_api::{Checklist, Heading, Step};
use plangate_base::display::{capital, count, list_some, truncate};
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
const MAX_CHARS_BEFORE_NEXT: usize = 90;
/// Less of a subject says nothing.
const MIN_SUBJECT_CHARS: usize = 20;

impl Situation {
    /// The state of a workspace's status.
    pub(crate) fn status_state(&self, workspace: &WorkspaceId, outcome: Outcome<'_>) -> State {
        if self.survey.adds_settings {
            return State::Passed;
        }
        let Some(rules) = self.rules(workspace) else { return State::Passed };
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

/// `Needs approval: 2 critical findings in payments. Next: …`
pub(crate) struct StatusLine<'a> {
    pub(crate) heading: Heading,
    pub(crate) checklist: &'a Checklist,
    /// What the state is about.
    pub(crate) subject: String,
    /// What they have done, as a clause.
    pub(crate) earlier_applies: Option<String>,
}

impl StatusLine<'_> {
    /// The text has no influence on `state`.
    pub(crate) fn to_summary(&self, state: State) -> Summary {
        let subject = self.subject.trim_end_matches('.');
        let whole = self.text(subject, self.checklist.next());
        if Summary::fits(&whole) {
            return Summary::new(state, whole);
        }

        let next = self.checklist.first_open().map(Step::scoped_action);
        if next.is_none() && self.earlier_applies.is_none() {
            return Summary::new(state, whole);
        }
        let room = MAX_CHARS_BEFORE_NEXT.saturating_sub(self.text("", None).chars().count()).min(MAX_SUBJECT_CHARS);
        let is_useful = room >= MIN_SUBJECT_CHARS.min(subject.chars().count());
        Summary::new(state, self.text(&if is_useful { truncate(subject, room) } else { String::new() }, next))
    }

    fn text(&self, subject: &str, next: Option<String>) -> String {
        let subject = Some(subject).filter(|subject| !subject.is_empty());
        let mut text = capital(&self.heading.to_clause(str::to_owned, subject));
        if !self.heading.is_mixed() {
            text.extend(subject.map(|subject| format!(": {subject}")));
        }
        text.extend(self.earlier_applies.as_ref().map(|clause| format!(". {}", capital(clause))));
        text.extend(next.map(|next| format!(". Next: {next}")));
        text
    }
}

/// One clause for the `earlier` applies of a pull request with so many `workspaces`. Each comes with its workspace's name.
pub(crate) fn earlier_applies_of_all(earlier: &[(&str, String)], workspaces: usize) -> Option<String> {
    match earlier {
        [] => None,
        [(_, clause)] if workspaces == 1 => Some(clause.clone()),
        [(name, clause)] => Some(format!("{clause} in {name}")),
        several => Some(format!("earlier applies failed partway in {} workspaces", several.len())),
    }
}

/// What matters most about the run of a workspace, in a few words.
pub(crate) fn subject(run: &Run) -> String {
    match (run.forbidden_by(), &run.failure) {
        (Some(entry), _) => format!("forbidden by `{}`", entry.name),
        (None, Some(failure)) if run.fresh_run().is_none() => {
            failure.progress.map_or_else(|| failure.summary("").0, |progress| progress.to_string())
        }
        (None, _) => run.qualified(&severe_findings([run]).unwrap_or_else(|| changes(run))),
    }
}

/// The same for the workspaces that have the state of the whole pull request. It names them unless the heading does.
pub(crate) fn subject_of_all(heading: &Heading, workspaces: &[(&str, Outcome<'_>)]) -> String {
    let names = match workspaces.len() {
        ..=MAX_NAMED_WORKSPACES => list_some(workspaces.iter().map(|(name, _)| name), MAX_NAMED_WORKSPACES),
        many => count(many as u64, "workspace"),
    };
    let runs =
        workspaces.iter().filter_map(|(_, outcome)| if let Outcome::Run(run) = outcome { Some(*run) } else { None });
    let subject = match workspaces {
        [(_, Outcome::Run(run))] => Some(subject(run)),
        _ if heading.state().is_failure() => None,
        _ => severe_findings(runs),
    };
    if heading.is_mixed() {
        return subject.unwrap_or_default();
    }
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
