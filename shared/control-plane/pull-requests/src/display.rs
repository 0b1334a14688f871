//! What a pull request shows: a status for each workspace, one for all together, and the content of the comment. It only computes.

use plangate_api::{Caveat, ChangeState, Checklist, Heading, Procedure, Step, StepCode, UnfinishedApply};
use plangate_base::digest::Digest;
use plangate_base::display::capital;
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_control::pull_requests::checklists::Checklists;
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_control::runs::direct_messages;
use plangate_git_hosts as forge;
use plangate_records::pull_request::command::{Command, PREFIX, Verb};
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::{Outcome, Summary, observing_notice};
use plangate_records::pull_request::{CommandAnswer, PullRequestId};
use plangate_records::run::Run;
use plangate_records::run::wording::State;
use plangate_records::settings::workspace::WorkspaceSpec;
use serde_json::{Value, json};

use crate::checklist::{Lister, Offers};
use crate::commands::FORK;
use crate::side::Side;
use crate::situation::{SettledRejection, Situation};
use crate::statuses::{StatusLine, earlier_applies_of_all, subject, subject_of_all};

/// How long the pipeline has for its first report, in seconds. Then the pull request says what is missing.
pub(crate) const REPORT_SECONDS: u32 = 15 * 60;

/// Whether the pipeline has had that time for the newest commit.
pub(crate) fn is_report_due(record: &PullRequestRecord, now: Timestamp) -> bool {
    record.newest.as_ref().is_some_and(|newest| newest.since.seconds_until(now) >= REPORT_SECONDS)
}

/// The status for all workspaces together, and what those of the workspaces begin with.
const OVERALL: &str = "plangate";

/// A pull request that affects more workspaces is wide. Each status takes about five writes, and GitHub allows 500 an hour.
const MAX_NARROW_WORKSPACES: usize = 20;

/// A workspace in the pull request.
#[derive(Debug)]
pub(crate) struct Row<'a> {
    pub(crate) id: &'a WorkspaceId,
    pub(crate) name: &'a str,
    pub(crate) folder: &'a str,
    pub(crate) outcome: Outcome<'a>,
    pub(crate) checklist: Checklist,
    /// The rejected run, which can be older than that of the outcome.
    pub(crate) rejected: Option<&'a Run>,
    settled: Option<&'a SettledRejection>,
    /// Whether the workspace sends direct messages.
    pub(crate) has_direct_messages: bool,
    notes: Vec<String>,
    /// What failed applies have done, while the workspace lacks the change.
    pub(crate) unfinished: Vec<UnfinishedApply>,
    /// Whether its status lets the pull request merge.
    state: State,
    /// Whether people can decide about a run in a comment.
    pub(crate) can_decide: bool,
    /// The channel in which Slack tells of its runs.
    pub(crate) channel: Option<&'a str>,
    /// Whether it has a status even if it is not affected, and in a wide pull request. Each status counts towards the limits of the forge.
    always_status: bool,
    /// Whether another tool applies the workspace.
    is_beside: bool,
    /// Whether it only has a plan that somebody has asked for, which says nothing about the pull request.
    is_aside: bool,
}

impl<'a> Row<'a> {
    /// Returns `None` if the workspace has no rules for pull requests.
    fn new(
        situation: &'a Situation,
        id: &'a WorkspaceId,
        spec: &'a WorkspaceSpec,
        lister: Lister<'_>,
        whole: Option<&Checklist>,
    ) -> Option<Self> {
        let rules = spec.pull_requests.as_ref()?;
        let outcome = if situation.is_from_fork() { Outcome::Unaffected } else { situation.shown_outcome(id) };
        let checklist = match (whole, outcome) {
            // Without a report that counts, no plan is to come.
            (Some(whole), Outcome::Expected) => whole.clone(),
            _ => lister.checklist(),
        };

        Some(Self {
            id,
            name: &spec.name,
            folder: situation.reported(id).map_or("", |one| one.folder.as_str()),
            outcome,
            checklist,
            notes: lister.notes(),
            rejected: if situation.stage() == Stage::Closed { None } else { situation.rejection(id) },
            settled: match outcome {
                Outcome::AppliedWith(_) | Outcome::Reverted(_) => situation.survey.settled_rejections.get(id),
                _ => None,
            },
            has_direct_messages: direct_messages::are_enabled(spec),
            unfinished: Vec::new(),
            state: situation.status_state(id, outcome),
            can_decide: rules.decide && lister.offers.decisions,
            channel: spec.slack.as_ref().map(|slack| slack.channel.as_str()),
            is_beside: spec.beside.is_some(),
            always_status: rules.always_status == Some(true),
            is_aside: false,
        })
    }

    /// Shows the side run of the workspace instead, if there is one to show.
    fn with_side_run(self, situation: &'a Situation, lister: Lister<'_>, pull_request: &PullRequestId) -> Self {
        let id = self.id;
        let Some((side, outcome)) = situation.shown_side(id).zip(situation.side_outcome(id)) else { return self };

        let checklist = lister.of_side(side, pull_request);
        let is_aside = !side.entry.is_reader && situation.side_run(id).is_some_and(Run::is_preview);
        // Nothing in a workspace that the pull request does not change keeps it from being merged.
        let state = if situation.stage() == Stage::Merged && !is_aside {
            state_of_side(checklist.state)
        } else {
            State::Passed
        };
        let rejected = if checklist.state == ChangeState::Rejected { situation.current_side_run(id) } else { None };
        Self { outcome, checklist, notes: lister.notes_of_side(side), rejected, settled: None, state, is_aside, ..self }
    }

    /// Returns what the forge shows. While plangate only observes, not even a pending status may block a merge.
    fn status(&self) -> Summary {
        let line = || StatusLine {
            heading: Heading::new(self.checklist.state, []),
            checklist: &self.checklist,
            subject: self.run().map(subject).or_else(|| self.remark()).unwrap_or_default(),
            earlier_applies: self.earlier_applies(),
        };
        let summary = match self.is_affected() {
            true => line().to_summary(self.state),
            false if matches!(self.outcome, Outcome::Unassigned) => {
                Summary::new(self.state, "Not affected: no directory in `plangate.yaml`")
            }
            false => Summary::new(self.state, "Not affected"),
        };
        if self.is_beside {
            Summary::new(State::Passed, format!("Side-by-side mode. {}", summary.text))
        } else {
            summary
        }
    }

    /// What there is to say about a workspace without a run of its own, as a clause.
    pub(crate) fn remark(&self) -> Option<String> {
        self.settled.map(SettledRejection::remark).or_else(|| self.outcome.remark())
    }

    fn earlier_applies(&self) -> Option<String> {
        UnfinishedApply::describe(&self.unfinished, self.run().map(|run| &run.id))
    }

    /// What people should know, in sentences.
    pub(crate) fn notes(&self) -> Vec<String> {
        let earlier = self.earlier_applies().map(|clause| format!("{}.", capital(&clause)));
        earlier.into_iter().chain(self.notes.iter().cloned()).collect()
    }

    /// Adds the applies of the pull request, and those of others that a failure here would seem to deny.
    fn with_failed_applies(self, situation: &Situation, id: &PullRequestId) -> Self {
        let state = self.checklist.state;
        if !self.is_affected() || state.is_up_to_date() {
            return self;
        }
        let failed_at = if state.is_failure() { self.run().and_then(|run| run.ended_at) } else { None };
        let counts = |run: &&Run| run.pull_request_id().is_some_and(|of| of.is_same(id)) || run.ended_at <= failed_at;
        let failed = situation.survey.failed_applies.get(self.id).into_iter().flatten();
        Self { unfinished: failed.filter(counts).filter_map(UnfinishedApply::from_run).collect(), ..self }
    }

    pub(crate) const fn is_affected(&self) -> bool {
        !matches!(self.outcome, Outcome::Unaffected | Outcome::Unassigned)
    }

    /// For example `approved by bob`, if the plan has every approval that its merge needs.
    pub(crate) fn approval(&self) -> Option<&str> {
        let mut approvals = self.checklist.steps.iter().filter(|step| step.code == StepCode::Approve);
        let done = approvals.next().filter(|step| step.is_done && approvals.next().is_none())?;
        self.run().is_some_and(Run::is_ready_for_merge).then_some(done.action.as_str())
    }

    const fn outcome_is_known(&self) -> bool {
        matches!(
            self.outcome,
            Outcome::Run(_)
                | Outcome::AppliedWith(_)
                | Outcome::Undone(_)
                | Outcome::Reverted(_)
                | Outcome::IncludedIn(_)
        )
    }

    pub(crate) const fn run(&self) -> Option<&Run> {
        match self.outcome {
            Outcome::Run(run) => Some(run),
            _ => None,
        }
    }
}

/// What a pull request shows.
#[derive(Debug)]
pub(crate) struct PullRequestView<'a> {
    pub(crate) commit: &'a CommitId,
    pub(crate) stage: Stage,
    /// The workspaces, by name.
    pub(crate) rows: Vec<Row<'a>>,
    /// That of all workspaces together.
    pub(crate) checklist: Checklist,
    heading: Heading,
    overall: Summary,
    /// What holds for the whole pull request.
    pub(crate) notice: Option<String>,
    /// Why the plans can differ from what the merge does.
    pub(crate) warnings: Vec<String>,
    /// The commands that add or remove root modules.
    pub(crate) procedures: Vec<Procedure>,
    /// The readers of changed outputs that have no row, each with its run.
    pub(crate) other_readers: Vec<(&'a WorkspaceId, &'a Side)>,
    pub(crate) answers: &'a [CommandAnswer],
    /// Whether the last of them is a refusal or the help, and still concerns the pull request.
    pub(crate) shows_last_answer: bool,
    /// Whether people can command anything here now.
    pub(crate) takes_commands: bool,
    /// Whether each workspace has a status. Otherwise there is only the one for all.
    has_rows: bool,
    /// Whether the statuses of workspaces may still show plans that no longer count.
    corrects_rows: bool,
    pub(crate) is_from_fork: bool,
    /// Whether the pipeline had enough time.
    has_waited: bool,
    /// Whether it is wide, and the installation condenses those.
    is_condensed: bool,
    /// Whether only the workspaces that insist on it get a status.
    has_few_statuses: bool,
}

/// A status with the run whose page it leads to.
pub(crate) struct WantedStatus<'a> {
    pub(crate) status: forge::Status,
    pub(crate) run: Option<&'a Run>,
    /// For the status of all workspaces, the heading with which it begins.
    pub(crate) heading: Option<String>,
    /// Whether it is only set to correct one that is there.
    pub(crate) is_optional: bool,
}

/// Which pull requests get only the overall status. Unless it is `Never`, wide ones also show their progress less often.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Condensing {
    Never,
    Wide,
    Always,
}

impl<'a> PullRequestView<'a> {
    pub(crate) fn new(
        situation: &'a Situation,
        record: &'a PullRequestRecord,
        offers: Offers<'_>,
        condensing: Condensing,
    ) -> Self {
        let (stage, is_from_fork) = (situation.stage(), situation.is_from_fork());
        let has_waited = is_report_due(record, situation.now);
        let is_reported = situation.report.is_some();
        let whole = situation.checklist_of_whole(has_waited);

        let steps = situation.possible_comments();
        let rows = situation.workspaces.iter().filter_map(|(id, spec)| {
            let lister = Lister { situation, workspace: id, offers, next: steps.get(id) };
            Some(Row::new(situation, id, spec, lister, whole.as_ref())?.with_side_run(situation, lister, &record.id))
        });
        let mut rows: Vec<_> = rows.map(|row| row.with_failed_applies(situation, &record.id)).collect();
        rows.sort_by_key(|row| row.name);

        let has_own = rows.iter().any(|row| row.is_affected() && !row.is_aside);
        let affected = || rows.iter().filter(|row| row.is_affected() && !(has_own && row.is_aside));
        let mut checklist =
            whole.clone().unwrap_or_else(|| Checklist::combine(affected().map(|row| (row.name, &row.checklist))));
        let roots = situation.root_modules();
        let exists = |name: &str| situation.has_workspace(name);
        let unmanaged = if whole.is_none() && checklist.state == ChangeState::NoChanges {
            roots.and_then(|roots| roots.unmanaged(exists))
        } else {
            None
        };
        if unmanaged.is_some() {
            checklist = Checklist::of_unmanaged(stage == Stage::Open);
        }
        let only_observes = !rows.is_empty() && rows.iter().all(|row| row.is_beside);
        let state = overall_state(situation, &rows, has_waited);
        let leading = affected().filter(|row| whole.is_none() && is_reported && row.checklist.state == checklist.state);
        let leading = Vec::from_iter(leading.map(|row| (row.name, row.outcome)));
        let shown = || rows.iter().filter(|row| row.is_affected());
        let heading = Heading::new(checklist.state, shown().map(|row| (row.name, row.checklist.state)));
        let earlier: Vec<_> = shown().filter_map(|row| Some((row.name, row.earlier_applies()?))).collect();
        let line = |subject: String| {
            let earlier_applies = earlier_applies_of_all(&earlier, shown().count());
            StatusLine { heading: heading.clone(), checklist: &checklist, subject, earlier_applies }.to_summary(state)
        };
        let overall = match affected().next() {
            _ if only_observes && !situation.survey.adds_settings => {
                Summary::new(State::Passed, "Side-by-side mode: plangate only plans, and never blocks a merge")
            }
            _ if let Some(effect) = &unmanaged => line(effect.clone()),
            None if whole.is_none() => line("no workspace is affected".to_owned()),
            _ => line(subject_of_all(&heading, &leading)),
        };

        let notice = match stage {
            _ if is_from_fork => Some(FORK.to_owned()),
            Stage::Closed => {
                Some("The pull request was closed without merging, so its pending runs were canceled.".to_owned())
            }
            Stage::Open | Stage::Merged => None,
        };
        let observed = Vec::from_iter(rows.iter().filter(|row| row.is_beside && row.is_affected()).map(|row| row.name));
        let notice =
            observing_notice(&observed).into_iter().chain(notice).reduce(|first, second| first + " " + &second);
        let (commit, answers) = (situation.facts.newest_commit(), record.answers.as_slice());
        let is_help = |answer: &CommandAnswer| {
            answer.command.starts_with(PREFIX)
                && Command::parse(&answer.command).is_ok_and(|command| command.verb == Verb::Help)
        };
        let shows_last_answer = answers.last().is_some_and(|last| {
            let is_of_commit = record.newest.as_ref().is_none_or(|newest| last.at >= newest.since);
            is_of_commit && (!last.done || is_help(last))
        });
        let takes_commands = !only_observes && !is_from_fork && stage != Stage::Closed;
        let has_rows = !is_from_fork && is_reported;
        let corrects_rows = situation.survey.mismatch.is_some();
        // Before the report, each workspace seems affected.
        let affected = rows.iter().filter(|row| row.is_affected() && (has_rows || row.outcome_is_known())).count();
        let is_condensed = condensing != Condensing::Never && affected > MAX_NARROW_WORKSPACES;
        Self {
            commit,
            stage,
            rows,
            checklist,
            heading,
            overall,
            notice,
            warnings: warnings(situation),
            procedures: roots.map(|roots| roots.procedures(&record.id.repository, exists)).unwrap_or_default(),
            other_readers: situation.other_readers().collect(),
            answers,
            shows_last_answer,
            takes_commands,
            has_rows,
            corrects_rows,
            is_from_fork,
            has_waited,
            is_condensed,
            has_few_statuses: is_condensed || condensing == Condensing::Always,
        }
    }

    /// The statuses of the pull request. Those that people wait for come first, because a forge may not take all of them at once.
    pub(crate) fn statuses(&self) -> Vec<WantedStatus<'_>> {
        let wanted = |name: String, summary: &Summary, has_actions: bool, run| {
            let (state, summary) = (summary.state, summary.text.clone());
            let status = forge::Status { name, state, summary, page: None, has_actions };
            WantedStatus { status, run, heading: None, is_optional: false }
        };
        let mut rows: Vec<&Row<'_>> =
            self.rows.iter().filter(|row| self.has_rows || self.corrects_rows || row.outcome_is_known()).collect();
        rows.sort_by_key(|row| !row.is_affected());
        let of_each = rows.into_iter().map(|row| WantedStatus {
            is_optional: !row.is_affected() && !row.always_status
                || self.corrects_rows && row.run().is_none()
                || self.has_few_statuses && !row.always_status,
            ..wanted(
                format!("{OVERALL}/{}", row.name),
                &row.status(),
                row.is_affected() && !row.is_beside,
                row.rejected.or(row.run()),
            )
        });
        let has_actions = self.has_rows && !self.rows.iter().all(|row| row.is_beside);
        let overall = wanted(OVERALL.to_owned(), &self.overall, has_actions, None);
        let heading = Some(self.heading.to_words(str::to_owned));
        std::iter::once(WantedStatus { heading, ..overall }).chain(of_each).collect()
    }

    /// What the other interfaces show for each run. A run must not look ready there while the pull request is not.
    pub(crate) fn checklists(&self, situation: &'a Situation) -> Checklists {
        let is_older = |row: &Row<'_>, run: &Run| situation.shown_run(row.id).is_some_and(|shown| shown.id != run.id);
        let rejected = self.rows.iter().filter_map(|row| {
            let run = row.rejected.or(row.settled.map(|settled| &settled.run))?;
            is_older(row, run).then(|| (run, row.checklist.clone()))
        });
        let ended = self.rows.iter().filter(|row| row.settled.is_some() || matches!(row.outcome, Outcome::Reverted(_)));
        let endings = ended.filter_map(|row| Some((row.id, row.remark()?)));
        let affected = || self.rows.iter().filter(|row| row.is_affected());
        let workspaces: Vec<_> =
            affected().map(|row| (row.id, row.checklist.state, row.unfinished.as_slice())).collect();
        let of_runs = affected().filter_map(|row| {
            // An ended run stands for its row elsewhere, and would give advice of its own there.
            let run = situation.shown_run(row.id).or_else(|| match situation.shown_side(row.id) {
                Some(side) => situation.runs.get(side.entry.run.as_ref().or(side.entry.overtaken.as_ref())?),
                None => situation.run_for_merge(row.id),
            })?;
            let mut checklist = row.checklist.clone();
            if checklist.is_ready() && checklist.first_open().is_some() && !self.checklist.is_ready() {
                checklist.steps.retain(|step| step.is_done);
                checklist.steps.push(Step::see_comment());
                if checklist.state != ChangeState::Applied {
                    checklist.state = ChangeState::Waiting;
                }
            }
            Some((run, checklist))
        });
        Checklists::new(of_runs.chain(rejected)).with_workspaces(&workspaces).with_endings(endings)
    }

    /// Whether a merge queue can have taken the pull request.
    pub(crate) fn may_merge(&self) -> bool {
        self.stage == Stage::Open && self.overall.state == State::Passed
    }

    /// Whether the pipeline may still begin.
    pub(crate) const fn expects_pipeline(&self) -> bool {
        !self.has_rows && !self.has_waited && !self.is_from_fork
    }

    /// Whether people look at the newest commit. Nobody follows an old pull request that plangate has never shown anything in.
    pub(crate) fn is_followed(&self, has_comment: bool) -> bool {
        match self.stage {
            Stage::Open => true,
            Stage::Merged => has_comment || self.has_rows,
            Stage::Closed => self.rows.iter().any(|row| matches!(row.outcome, Outcome::Undone(_))),
        }
    }

    /// Whether the comment has something to tell. People are notified of a new comment and not of its changes, so the first one waits for
    /// the plans.
    pub(crate) fn begins_comment(&self) -> bool {
        let is_settled = self.rows.iter().all(|row| row.state != State::Running);
        let has_plans = self.has_rows
            && (self.rows.iter().any(Row::is_affected)
                || self.overall.state == State::Failed
                || !self.warnings.is_empty()
                || !self.procedures.is_empty())
            && (is_settled || self.has_waited);
        has_plans || (self.is_from_fork && self.stage == Stage::Open) || !self.answers.is_empty()
    }

    /// The warnings, the procedures, the notice and the other readers, for digests.
    fn remarks(&self) -> Option<String> {
        let procedures = self.procedures.iter().map(ToString::to_string);
        self.warnings
            .iter()
            .chain(&self.notice)
            .cloned()
            .chain(procedures)
            .chain(self.other_readers.iter().map(|(_, side)| format!("{} {:?}", side.spec.name, side.entry.run)))
            .reduce(|first, second| first + " " + &second)
    }

    /// In a condensed pull request, a digest of what has to be shown at once: whatever allows or blocks a merge, answers, and the end
    /// of the plans. The rest is progress.
    pub(crate) fn milestone(&self, pipeline: Option<u64>) -> Option<Digest> {
        let verdict = |state| [State::Passed, State::Failed].map(|one| one == state);
        let required = self.rows.iter().filter(|row| row.always_status).map(|row| row.status().state == State::Passed);
        let awaits_people =
            |row: &Row<'_>| row.state != State::Running && row.run().is_none_or(|run| run.apply.is_none());
        let seen = json!([
            self.commit,
            pipeline,
            verdict(self.overall.state),
            Vec::from_iter(required),
            self.remarks(),
            self.answers,
            self.begins_comment(),
            self.rows.iter().all(awaits_people),
        ]);
        self.is_condensed.then(|| Digest::of(seen.to_string().as_bytes()))
    }

    /// A digest of everything that people can see. On GitLab, another pipeline needs the statuses again.
    pub(crate) fn digest(&self, pipeline: Option<u64>) -> Digest {
        let row = |row: &Row<'_>| {
            let run = row.run();
            if row.state == State::Running && run.is_none_or(Run::is_preview) {
                // A plan has several states until its result. None of them is worth a call of the forge.
                return json!([row.name, row.folder, row.notes()]);
            }
            let changed = if row.state == State::Running { None } else { run.map(|run| run.updated_at) };
            json!([
                row.name,
                row.folder,
                row.status().text,
                row.state == State::Passed,
                row.checklist,
                row.notes(),
                run.map(|run| &run.id),
                changed
            ])
        };
        let rows: Vec<Value> = self.rows.iter().map(row).collect();
        let seen = json!([
            self.commit,
            pipeline,
            self.overall.text,
            self.overall.state == State::Passed,
            self.remarks(),
            self.answers,
            rows,
            self.begins_comment()
        ]);
        Digest::of(seen.to_string().as_bytes())
    }
}

/// The status of a workspace with a side run, after the merge.
const fn state_of_side(state: ChangeState) -> State {
    match state {
        _ if state.is_failure() => State::Failed,
        ChangeState::Planning | ChangeState::Applying => State::Running,
        ChangeState::Applied | ChangeState::NoChanges | ChangeState::PlanOnly | ChangeState::Dropped => State::Passed,
        _ => State::Waiting,
    }
}

fn warnings(situation: &Situation) -> Vec<String> {
    let mut warnings = Vec::new();
    warnings.extend(situation.root_modules().and_then(|roots| roots.warning(|name| situation.has_workspace(name))));
    if let Some(report) = &situation.report
        && situation.stage() != Stage::Closed
    {
        warnings.extend(report.caveats.iter().map(Caveat::explain));
    }
    warnings
}

/// The state of the status for all workspaces, which can be the only one.
fn overall_state(situation: &Situation, rows: &[Row<'_>], has_waited: bool) -> State {
    let has_unknown = situation.report.as_ref().is_some_and(|report| !report.unknown_folders.is_empty())
        || situation.root_modules().is_some_and(|roots| !roots.added.is_empty());
    match &situation.report {
        _ if situation.survey.adds_settings && !has_unknown => State::Passed,
        _ if situation.is_from_fork() && situation.is_reviewed() => State::Passed,
        _ if situation.is_from_fork() || situation.survey.mismatch.is_some() => State::Waiting,
        Some(_) if has_unknown => State::Failed,
        Some(_) => rows.iter().map(|row| row.status().state).min().unwrap_or(State::Passed),
        None if has_waited => State::Waiting,
        None => State::Running,
    }
}
