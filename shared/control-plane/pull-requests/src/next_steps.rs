//! What is left to do for a pull request in each workspace: the comment that can propose it, and what `plangate status` lists.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::ReportedResult;
use plangate_base::ids::{Person, WorkspaceId};
use plangate_control::Error;
use plangate_control::ports::store::Store;
use plangate_control::pull_requests::records::PullRequestRecord;
use plangate_control::table::rows::RunRow;
use plangate_records::pull_request::Unapplied;
use plangate_records::pull_request::command::{PREFIX, Verb};
use plangate_records::pull_request::requirements::wrong_time;
use plangate_records::pull_request::status::Outcome;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;

use crate::situation::Situation;

/// Replaces each run of a record by its renewal, which can come from Slack or the command line. The forge has to verify that one, too.
/// A run that only repeats an earlier one is replaced by that, and a plan that an upgrade has ended by its fresh one, also in the report.
pub(crate) async fn follow_renewals(
    store: &dyn Store,
    record: &mut PullRequestRecord,
    situation: &mut Situation,
) -> Result<(), Error> {
    let Situation { report, runs, .. } = situation;
    let reported = report.iter_mut().flat_map(|report| &mut report.workspaces);
    let reported = reported.filter_map(|one| match &mut one.result {
        ReportedResult::Planned { run } => Some(run),
        _ => None,
    });
    let mut kept_runs = Vec::new();
    for id in record.runs.values_mut().chain(reported) {
        while let Some(fresh) = runs.get(id).filter(|run| run.is_preview()).and_then(Run::fresh_run).cloned() {
            runs.insert(fresh.clone(), RunRow::load(store, &fresh).await?.run);
            *id = fresh;
        }
        if let Some(kept) = runs.get(id).and_then(Run::kept_run).cloned() {
            kept_runs.push(kept.clone());
            *id = kept;
        }
    }
    for kept in kept_runs {
        situation.refresh(RunRow::load(store, &kept).await?.run);
    }

    for id in record.runs.values_mut() {
        while let Some(renewal) = situation.runs.get(id).and_then(|run| run.renewed_as.clone()) {
            situation.runs.insert(renewal.clone(), RunRow::load(store, &renewal).await?.run);
            *id = renewal;
        }
    }
    Ok(())
}

/// A comment that plangate would accept now. The checklist decides whether it is the step.
pub(crate) struct PossibleComment {
    pub(crate) text: String,
    /// The only person who could approve its run, and so must not write it.
    pub(crate) last_approver: Option<Person>,
}

impl Situation {
    /// The comment that proposes the change, in each workspace that can be applied now.
    pub(crate) fn possible_comments(&self) -> BTreeMap<&WorkspaceId, PossibleComment> {
        let later = self.later_workspaces();
        // A merge that cannot be applied in one workspace cannot be in those after it, and their command is the one for all.
        let is_any_blocked = self.newest.keys().any(|workspace| {
            self.is_blocked(workspace) || self.has_failed_plan(workspace) || self.included_in(workspace).is_some()
        });
        let mut verbs = BTreeMap::new();
        for workspace in self.workspaces.keys() {
            if !self.is_time_for(workspace)
                || !self.is_unapplied(workspace)
                || self.survey.ahead.contains_key(workspace)
                || self.awaited_in_batch(workspace).is_some()
                || self.included_in(workspace).is_some()
                || self.survey.carried_by.contains_key(workspace)
            {
                continue;
            }
            // A workspace that comes after another workspace cannot be applied alone.
            let is_alone = !later.contains(workspace);
            let can_renew =
                self.is_renewable(workspace) || !is_alone && self.workspaces.keys().any(|one| self.is_renewable(one));
            let verb = match can_renew {
                _ if self.has_plan_with_options(workspace) => Verb::Plan,
                _ if self.is_blocked(workspace) || !is_alone && is_any_blocked => continue,
                true => Verb::Renew,
                false => Verb::Apply,
            };
            verbs.insert(workspace, verb);
        }

        // Without a name, the command applies every workspace that can be applied.
        let is_fresh =
            |workspace| self.newest_run(workspace).is_none_or(|run| run.is_preview() && run.options.is_default());
        let is_for_all = verbs.len() > 1 && verbs.keys().copied().all(is_fresh);
        let comment = |workspace: &WorkspaceId, verb: Verb| {
            let has_name = verb == Verb::Plan || (verb == Verb::Apply && !is_for_all && !later.contains(workspace));
            let name = if has_name { format!(" {}", self.name(workspace)) } else { String::new() };
            let last_approver =
                if verb == Verb::Apply { self.survey.last_approver.get(workspace).cloned() } else { None };
            PossibleComment { text: format!("{PREFIX} {}{name}", verb.code()), last_approver }
        };
        verbs.into_iter().map(|(workspace, verb)| (workspace, comment(workspace, verb))).collect()
    }

    /// The workspaces that lack the change, and in which it is time to apply it.
    pub(crate) fn unapplied(&self) -> BTreeMap<WorkspaceId, Unapplied> {
        let (later, mut found) = (self.later_workspaces(), BTreeMap::new());
        let is_stuck =
            |workspace| self.is_blocked(workspace) || self.has_failed_plan(workspace) || self.is_renewable(workspace);
        let is_any_stuck = self.newest.keys().any(is_stuck);
        for workspace in self.newest.keys().filter(|workspace| self.is_time_for(workspace)) {
            let why = match self.pending_apply(workspace) {
                Some(_) => Unapplied::InProgress {},
                // A merge into another branch is not meant for the workspace.
                _ if self.other_target(workspace).is_some() => continue,
                _ if self.survey.dropped.contains(workspace) => continue,
                // The merge proposes it when an earlier one has ended.
                _ if self.survey.ahead.contains_key(workspace) => Unapplied::InProgress {},
                _ if self.survey.awaits_turn.contains(workspace) => Unapplied::InProgress {},
                _ if self.included_in(workspace).is_some() => Unapplied::InProgress {},
                _ if self.has_failed_plan(workspace) => Unapplied::HeldBack {},
                _ if !self.is_unapplied(workspace) => continue,
                _ if self.awaited_in_batch(workspace).is_some() => Unapplied::InProgress {},
                None if self.misses_requirement(workspace) => Unapplied::MissesRequirement {},
                None if self.is_blocked(workspace) || self.has_plan_with_options(workspace) => Unapplied::HeldBack {},
                // The command for a later workspace is that for all.
                None if later.contains(workspace) && is_any_stuck => Unapplied::HeldBack {},
                None => Unapplied::Ready {
                    is_later: later.contains(workspace),
                    last_approver: self.survey.last_approver.get(workspace).cloned(),
                },
            };
            found.insert(workspace.clone(), why);
        }
        found
    }

    /// The workspaces that come after one with something left to do.
    fn later_workspaces(&self) -> BTreeSet<WorkspaceId> {
        let order = self.order(std::iter::empty()).unwrap_or_default();
        order.into_iter().filter(|(_, earlier)| !earlier.is_empty()).map(|(workspace, _)| workspace).collect()
    }

    /// Whether `/plangate apply` would be refused, or its run would fail at once.
    fn is_blocked(&self, workspace: &WorkspaceId) -> bool {
        let has_no_approver = self.has_too_few_approvers(workspace);
        let is_forbidden = self.newest_run(workspace).is_some_and(|run| run.forbidden_by().is_some());
        let has_obstacle = self.awaits_other_merges_upstream(workspace) || !self.obstacles(workspace).is_empty();
        self.is_unapplied(workspace) && (has_no_approver || is_forbidden || has_obstacle)
    }

    fn has_failed_plan(&self, workspace: &WorkspaceId) -> bool {
        matches!(self.outcome(workspace), Outcome::Run(run) if run.is_preview() && run.status == Status::Failed)
    }

    pub(crate) fn has_plan_with_options(&self, workspace: &WorkspaceId) -> bool {
        self.newest_run(workspace).is_some_and(|run| run.is_preview() && !run.options.is_default())
    }

    fn is_time_for(&self, workspace: &WorkspaceId) -> bool {
        !self.is_beside(workspace)
            && self.rules(workspace).is_some_and(|rules| wrong_time(rules.apply, self.stage()).is_none())
    }

    fn is_renewable(&self, workspace: &WorkspaceId) -> bool {
        self.newest.get(workspace).is_some_and(|run| self.survey.renewable.contains(run))
            && self.superseded_by(workspace).is_none()
    }
}
