//! What a pull request shows: a status for each workspace, one for all together, and the content of the comment. It only computes.

use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_base::time::Timestamp;
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_forge as forge;
use plangate_records::advice::NextStep;
use plangate_records::config::pull_requests::ApplyTime;
use plangate_records::pull_request::CommandAnswer;
use plangate_records::pull_request::command::listed;
use plangate_records::pull_request::requirements::Stage;
use plangate_records::pull_request::status::{Outcome, Summary, observing, observing_notice, of_all, of_workspace};
use plangate_records::run::Run;
use plangate_records::run::wording::State;
use plangate_wire::Caveat;
use serde_json::{Value, json};

use crate::commands::FORK;
use crate::merge_effect::MergeEffect;
use crate::situation::{MergeForecast, Situation};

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

const UNREPORTED: &str = "The pipeline has not reported this commit. Check that it runs `plangate repo plan`";

const FIRST_PULL_REQUEST: &str = "Plans begin after this merge, which adds `plangate.yaml`";

/// A workspace in the pull request.
#[derive(Debug)]
pub(crate) struct Row<'a> {
    pub(crate) name: &'a str,
    pub(crate) folder: &'a str,
    pub(crate) outcome: Outcome<'a>,
    pub(crate) summary: Summary,
    /// The command that proposes the change, if that is possible now.
    pub(crate) next: Option<NextStep>,
    /// Whether people can decide about a run in a comment.
    pub(crate) can_decide: bool,
    /// What an apply needs, in words.
    pub(crate) missing: Vec<String>,
    /// Whether it has a status even if it is not affected. Each status counts towards the limits of the forge.
    always_status: bool,
    /// Whether its document asks for that, and so it has one in a wide pull request too.
    insists_on_status: bool,
    /// Whether another tool applies the workspace.
    is_beside: bool,
    /// Whether the merge will not propose the change.
    is_left_out: bool,
    is_reviewed_too_early: bool,
}

impl Row<'_> {
    /// Returns what the forge shows. While plangate only observes, not even a pending status may block a merge.
    fn status(&self) -> Summary {
        if self.is_beside { observing(&self.summary) } else { self.summary.clone() }
    }

    pub(crate) const fn is_affected(&self) -> bool {
        !matches!(self.outcome, Outcome::Unaffected | Outcome::Unassigned)
    }

    const fn outcome_is_known(&self) -> bool {
        matches!(self.outcome, Outcome::Run(_) | Outcome::AppliedWith(_) | Outcome::Undone(_) | Outcome::Reverted(_))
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
    overall: Summary,
    /// What holds for the whole pull request.
    pub(crate) notice: Option<String>,
    /// Why the plans can differ from what the merge does.
    pub(crate) warnings: Vec<String>,
    pub(crate) answers: &'a [CommandAnswer],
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

/// What the installation lets people do in pull requests.
#[derive(Debug, Clone, Copy)]
pub(crate) struct EnabledFeatures {
    pub(crate) commands: bool,
    pub(crate) decisions: bool,
    pub(crate) condensing: Condensing,
}

impl<'a> PullRequestView<'a> {
    pub(crate) fn new(situation: &'a Situation, record: &'a PullRequestRecord, allowed: EnabledFeatures) -> Self {
        let (stage, is_from_fork) = (situation.stage(), situation.is_from_fork());
        let mut steps = situation.next_steps(&record.id);
        let mut rows: Vec<Row<'_>> = situation
            .workspaces
            .iter()
            .filter_map(|(id, spec)| {
                let rules = spec.pull_requests.as_ref()?;
                let outcome = if is_from_fork { Outcome::Unaffected } else { situation.outcome(id) };
                let is_beside = spec.beside.is_some();
                // As in a closed pull request, no apply is to come.
                let mut summary = of_workspace(outcome, rules.apply, if is_beside { Stage::Closed } else { stage });
                let next = steps.remove(id);
                let is_left = summary.state == State::Passed && situation.is_unapplied(id);
                if is_left && stage == Stage::Open {
                    summary = before_merge(situation, id, outcome);
                }
                if is_left && stage == Stage::Merged {
                    summary = of_unapplied_merge(situation, id, summary, next.as_ref());
                }
                if situation.survey.overtaken.contains(id) && situation.is_unapplied(id) {
                    summary =
                        Summary::new(State::Waiting, "An earlier merge was applied after this plan. Not applied yet");
                }
                if situation.survey.adds_settings {
                    summary = Summary::new(State::Passed, FIRST_PULL_REQUEST);
                }
                if let (Some(mismatch), Outcome::Expected) = (&situation.survey.mismatch, outcome) {
                    summary = Summary::new(State::Waiting, mismatch.summary());
                }
                Some(Row {
                    name: &spec.name,
                    folder: situation.reported(id).map_or("", |one| one.folder.as_str()),
                    summary,
                    outcome,
                    is_beside,
                    next,
                    is_reviewed_too_early: situation.survey.merge_forecasts.get(id)
                        == Some(&MergeForecast::ReviewedTooEarly),
                    is_left_out: is_left
                        && situation.awaits_merge(id)
                        && situation.merge_effect(id) != MergeEffect::Proposes,
                    can_decide: rules.decide && allowed.decisions,
                    missing: situation.advice(id),
                    insists_on_status: rules.always_status == Some(true),
                    always_status: rules.always_status.unwrap_or(!situation.is_new(id)),
                })
            })
            .collect();
        rows.sort_by_key(|row| row.name);
        let has_waited = is_report_due(record, situation.now);
        let is_reported = situation.report.is_some();
        let unknown: Vec<&str> =
            situation.report.iter().flat_map(|report| &report.unknown_folders).map(|one| one.as_str()).collect();
        let mismatch = situation.survey.mismatch.as_ref();
        let notice = match stage {
            _ if is_from_fork => Some(FORK.to_owned()),
            Stage::Closed => {
                Some("The pull request was closed without merging, so its pending runs were canceled.".to_owned())
            }
            _ if !unknown.is_empty() => Some(format!(
                "No workspace exists for {}. Create it, or map a renamed directory to its old workspace in `plangate.yaml`.",
                listed(&unknown)
            )),
            Stage::Open | Stage::Merged if !is_reported && has_waited && mismatch.is_none() => {
                Some(format!("{UNREPORTED}."))
            }
            Stage::Open | Stage::Merged => mismatch.map(|mismatch| mismatch.explain(&situation.facts)),
        };
        let overall = if is_from_fork && situation.is_reviewed() {
            Summary::new(State::Passed, "Reviewed pull request from a fork: will be planned after the merge")
        } else if is_from_fork {
            Summary::new(State::Waiting, "Needs a review. Pull requests from forks are not planned")
        } else if !unknown.is_empty() {
            Summary::new(State::Failed, format!("No workspace: {}", unknown.join(", ")))
        } else if let Some(mismatch) = mismatch {
            Summary::new(State::Waiting, mismatch.summary())
        } else if is_reported {
            of_rows(&rows)
        } else if has_waited {
            Summary::new(State::Waiting, UNREPORTED)
        } else {
            Summary::new(State::Running, "Waiting for the pipeline")
        };
        let only_observes = !rows.is_empty() && rows.iter().all(|row| row.is_beside);
        let overall = if situation.survey.adds_settings && unknown.is_empty() {
            Summary::new(State::Passed, FIRST_PULL_REQUEST)
        } else if only_observes {
            Summary::new(State::Passed, "Side-by-side mode: plangate only plans, and never blocks a merge")
        } else {
            overall
        };
        let observed = Vec::from_iter(rows.iter().filter(|row| row.is_beside && row.is_affected()).map(|row| row.name));
        let notice =
            observing_notice(&observed).into_iter().chain(notice).reduce(|first, second| first + " " + &second);
        let (commit, answers) = (situation.facts.newest_commit(), record.answers.as_slice());
        let takes_commands = allowed.commands && !only_observes && !is_from_fork && stage != Stage::Closed;
        let has_rows = !is_from_fork && is_reported;
        let corrects_rows = mismatch.is_some();
        // Before the report, each workspace seems affected.
        let affected = rows.iter().filter(|row| row.is_affected() && (has_rows || row.outcome_is_known())).count();
        let is_condensed = allowed.condensing != Condensing::Never && affected > MAX_NARROW_WORKSPACES;
        Self {
            commit,
            stage,
            rows,
            overall,
            notice,
            warnings: warnings(situation),
            answers,
            takes_commands,
            has_rows,
            corrects_rows,
            is_from_fork,
            has_waited,
            is_condensed,
            has_few_statuses: is_condensed || allowed.condensing == Condensing::Always,
        }
    }

    /// The statuses of the pull request. Those that people wait for come first, because a forge may not take all of them at once.
    pub(crate) fn statuses(&self) -> Vec<WantedStatus<'_>> {
        let wanted = |name: String, summary: &Summary, has_actions: bool, run| {
            let (state, summary) = (summary.state, summary.text.clone());
            let status = forge::Status { name, state, summary, page: None, has_actions };
            WantedStatus { status, run, is_optional: false }
        };
        let mut rows: Vec<&Row<'_>> =
            self.rows.iter().filter(|row| self.has_rows || self.corrects_rows || row.outcome_is_known()).collect();
        rows.sort_by_key(|row| !row.is_affected());
        let of_each = rows.into_iter().map(|row| WantedStatus {
            is_optional: !row.is_affected() && !row.always_status
                || self.corrects_rows && row.run().is_none()
                || self.has_few_statuses && !row.insists_on_status,
            ..wanted(format!("{OVERALL}/{}", row.name), &row.status(), row.is_affected() && !row.is_beside, row.run())
        });
        std::iter::once(wanted(
            OVERALL.to_owned(),
            &self.overall,
            self.has_rows && !self.rows.iter().all(|row| row.is_beside),
            None,
        ))
        .chain(of_each)
        .collect()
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
        let is_settled = self.rows.iter().all(|row| row.summary.state != State::Running);
        let has_plans = self.has_rows
            && (self.rows.iter().any(Row::is_affected)
                || self.overall.state == State::Failed
                || !self.warnings.is_empty())
            && (is_settled || self.has_waited);
        has_plans || (self.is_from_fork && self.stage == Stage::Open) || !self.answers.is_empty()
    }

    /// The warnings and the notice, for digests.
    fn remarks(&self) -> Option<String> {
        self.warnings.iter().chain(&self.notice).cloned().reduce(|first, second| first + " " + &second)
    }

    /// In a condensed pull request, a digest of what has to be shown at once: whatever allows or blocks a merge, answers, and the end
    /// of the plans. The rest is progress.
    pub(crate) fn milestone(&self, pipeline: Option<u64>) -> Option<Digest> {
        let verdict = |state| [State::Passed, State::Failed].map(|one| one == state);
        let required =
            self.rows.iter().filter(|row| row.insists_on_status).map(|row| row.status().state == State::Passed);
        let awaits_people =
            |row: &Row<'_>| row.summary.state != State::Running && row.run().is_none_or(|run| run.apply.is_none());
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
            if row.summary.state == State::Running && run.is_none_or(Run::is_preview) {
                // A plan has several states until its result. None of them is worth a call of the forge.
                return json!([row.name, row.folder, row.missing]);
            }
            let changed = run.filter(|_| row.summary.state != State::Running).map(|run| run.updated_at);
            json!([row.name, row.folder, row.summary.text, row.missing, row.next, run.map(|run| &run.id), changed])
        };
        let rows: Vec<Value> = self.rows.iter().map(row).collect();
        let seen = json!([
            self.commit,
            pipeline,
            self.overall.text,
            self.remarks(),
            self.answers,
            rows,
            self.begins_comment()
        ]);
        Digest::of(seen.to_string().as_bytes())
    }
}

fn warnings(situation: &Situation) -> Vec<String> {
    let outdated = Vec::from_iter(situation.survey.outdated_previews.iter().map(|id| situation.name(id)));
    let outdated = (!outdated.is_empty()).then(|| {
        format!(
            "This branch is behind {}, which has changed {} since the CI job uploaded the files. The preview lacks those changes, and \
             can seem to undo them, also after `/plangate plan`. Update the branch, or run the CI job again.",
            listed(&[&situation.facts.target_branch]),
            listed(&outdated)
        )
    });
    let reported = situation.report.iter().filter(|_| situation.stage() != Stage::Closed);
    outdated.into_iter().chain(reported.flat_map(|report| &report.caveats).map(Caveat::explain)).collect()
}

/// The status for all workspaces, which can be the only one.
fn of_rows(rows: &[Row<'_>]) -> Summary {
    if !rows.iter().any(Row::is_affected) {
        return Summary::new(State::Passed, "No workspace is affected");
    }
    let summary = of_all(rows.iter().map(|row| (row.name, row.status().state)));
    // This can be the only status, and a reviewed pull request that waits looks like a fault.
    if summary.state == State::Waiting && rows.iter().any(|row| row.is_reviewed_too_early) {
        return Summary::new(
            State::Waiting,
            format!("The review came before the plan: review again. {}", summary.text),
        );
    }
    let left_out = Vec::from_iter(rows.iter().filter(|row| row.is_left_out).map(|row| row.name));
    if summary.state != State::Passed || left_out.is_empty() {
        return summary;
    }
    Summary::new(
        State::Passed,
        format!("Planned, but the merge starts no apply (see the comment): {}", left_out.join(", ")),
    )
}

/// The status of a plan with changes. A green one would let people merge what cannot be applied.
fn before_merge(situation: &Situation, workspace: &WorkspaceId, outcome: Outcome<'_>) -> Summary {
    let changes = of_workspace(outcome, ApplyTime::AfterMerge, Stage::Closed).text;
    let is_for_branch = situation.other_target(workspace).is_none();
    let effect = situation.merge_effect(workspace);

    let forecast = situation.survey.merge_forecasts.get(workspace).filter(|_| effect == MergeEffect::Proposes);
    let lacks_approval = matches!(forecast, Some(MergeForecast::NeedsApproval | MergeForecast::ReviewedTooEarly));

    let (state, end) = if effect == MergeEffect::OtherBranch {
        (State::Passed, effect.status())
    } else if is_for_branch && situation.has_too_few_approvers(workspace) {
        let remedy = match situation.survey.author {
            None => format!(" until {} is registered", situation.facts.author.login),
            Some(_) => String::new(),
        };
        (State::Waiting, format!("Too few approvers{remedy}: see the comment"))
    } else if !situation.obstacles(workspace).is_empty() {
        let blocks = is_for_branch && (situation.misses_requirement(workspace) || lacks_approval);
        (if blocks { State::Waiting } else { State::Passed }, "Do not merge yet: see the comment".to_owned())
    } else if situation.newest_run(workspace).is_some_and(Run::collects_approvals) {
        let end = match forecast {
            Some(MergeForecast::AsksAfterMerge) => "Expect to approve after the merge: see the comment",
            Some(MergeForecast::Approved) => "Approved: the merge applies this plan",
            Some(MergeForecast::ReviewedTooEarly) => "The review came before the plan: review again",
            _ => "The merge applies this plan, once it is approved",
        };
        (if lacks_approval { State::Waiting } else { State::Passed }, end.to_owned())
    } else if situation.awaits_merge(workspace) {
        (State::Passed, effect.status())
    } else {
        return Summary::new(State::Passed, changes);
    };
    Summary::new(state, format!("{changes}. {end}"))
}

/// A green status would say that a merge needs no attention, although it is not applied.
fn of_unapplied_merge(
    situation: &Situation,
    workspace: &WorkspaceId,
    summary: Summary,
    next: Option<&NextStep>,
) -> Summary {
    if situation.merge_effect(workspace) == MergeEffect::OtherBranch {
        return Summary::new(State::Passed, "Not applied: the workspace tracks another branch");
    }
    if situation.other_target(workspace).is_some() {
        return summary;
    }
    if let Some(by) = situation.withdrawn_by(workspace) {
        return Summary::new(State::Failed, format!("Withdrawn by {by}. See the comment for the next step"));
    }
    if !situation.lasting_obstacles(workspace).is_empty() || situation.has_too_few_approvers(workspace) {
        return Summary::new(State::Failed, format!("{}: see the comment", summary.text));
    }
    match next.and_then(|step| step.command.as_ref()) {
        Some(command) => Summary::new(State::Waiting, format!("{}: comment `{command}`", summary.text)),
        None => Summary { state: State::Waiting, ..summary },
    }
}
