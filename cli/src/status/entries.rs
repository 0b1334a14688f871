//! The entries of the status: runs, changes of the configuration, and problems of workspaces, each with its next step.

use std::collections::BTreeMap;

use plangate_api::{
    AdvisedWorkspace, ChangeState, ChangeStatus, ChangeView, Checklist, Document, Incident, NextStep, PlacedProblem,
    Problem, ProblemKind, RunView, StepKind, StepReader, WhoamiAnswer, find_problems,
};
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_overview::{Severity, TopFinding};
use plangate_records::run::Run;
use plangate_records::run::approval_rights::{ApprovalRights, Approver};
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::grant::Action;
use plangate_records::settings::workspace::WorkspaceSpec;
use serde::{Serialize, Serializer};
use serde_json::json;

use crate::format::{age, count, short_moment};
use crate::runs::gravest::GravestFindings;
use crate::runs::run_table::size;

/// How many documents of a change are named.
const NAMED: usize = 3;

/// One line of the status. Its texts are not escaped yet.
#[derive(Debug, Default, Serialize)]
pub(super) struct Entry {
    /// The name of the workspace, or what else it is about.
    pub(super) name: String,
    /// A stable word: the status of a run, or the kind of a problem.
    pub(super) state: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) run: Option<RunId>,
    pub(super) text: String,
    /// The further problems of an incident. JSON has an entry for each.
    #[serde(skip)]
    pub(super) details: Vec<String>,
    /// The gravest finding of a run.
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "finding_as_json")]
    pub(super) finding: Option<TopFinding>,
    /// The commands for the next step.
    pub(super) next: Vec<String>,
    /// The same as data, if they are about a workspace.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) steps: Vec<NextStep>,
    /// What the pull request of a run needs.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) checklist: Option<Checklist>,
}

fn finding_as_json<S: Serializer>(finding: &Option<TopFinding>, serializer: S) -> Result<S::Ok, S::Error> {
    let as_json = |top: &TopFinding| {
        // Programs know four severities, and an unknown one counts as critical.
        let severity = top.severity().unwrap_or(Severity::Critical);
        // `gravity` has the three levels of release 0.4.
        let gravity = match severity {
            Severity::Critical | Severity::High => "danger",
            Severity::Medium => "finding",
            Severity::Low => "limit",
        };
        json!({ "gravity": gravity, "severity": severity, "reason": top.finding.reasons.first(), "text": top.to_fact().text })
    };
    finding.as_ref().map(as_json).serialize(serializer)
}

impl Entry {
    fn new(name: &str, state: &'static str, run: Option<RunId>, text: String, steps: Vec<NextStep>) -> Self {
        Self {
            name: name.to_owned(),
            state,
            run,
            text,
            details: Vec::new(),
            finding: None,
            next: steps.iter().map(NextStep::line).collect(),
            steps,
            checklist: None,
        }
    }
}

/// The caller, and the workspaces that the caller may read.
pub(super) struct Reader<'a> {
    me: &'a WhoamiAnswer,
    workspaces: BTreeMap<&'a str, &'a Document>,
    findings: &'a GravestFindings,
    pub(super) now: Timestamp,
}

impl<'a> Reader<'a> {
    pub(super) fn new(
        me: &'a WhoamiAnswer,
        workspaces: &'a [Document],
        findings: &'a GravestFindings,
        now: Timestamp,
    ) -> Self {
        Self { me, workspaces: workspaces.iter().map(|one| (one.id.as_str(), one)).collect(), findings, now }
    }

    /// Whether the caller may do `action` in a workspace, or in all of them.
    fn may(&self, action: Action, workspace: Option<&Document>) -> bool {
        let id: Option<WorkspaceId> = workspace.and_then(|one| one.id.parse().ok());
        self.me.first_administrator && matches!(action, Action::Administer | Action::Read)
            || self.me.grants.iter().any(|grant| {
                grant.allows(action, id.as_ref())
                    || workspace.is_some_and(|one| grant.allows_in_namespace(action, &one.namespace))
            })
    }

    /// Whether a freeze of its workspace or of the gate holds a run back.
    fn is_frozen(&self, run: &Run) -> bool {
        let status = self.workspaces.get(run.workspace.as_str()).and_then(|one| one.status.as_ref());
        status.is_some_and(|status| !status.frozen.is_empty())
    }

    /// Whether the caller's approval would bring a waiting run further.
    pub(super) fn can_approve(&self, run: &Run) -> bool {
        let (Some(me), Some(workspace)) = (&self.me.person, self.workspaces.get(run.workspace.as_str())) else {
            return false;
        };
        let has_grant =
            self.me.grants.iter().any(|grant| grant.allows_on(Action::Approve, &run.workspace, &workspace.namespace));
        let settings: Option<WorkspaceSpec> = serde_json::from_value(workspace.spec.clone()).ok();
        let rights = ApprovalRights::of(run, settings.as_ref());
        let approver = Approver { person: me, is_bot: self.me.bot };
        has_grant && rights.awaits(approver, &self.me.groups) && !self.is_frozen(run)
    }

    /// The step by which the caller can free the lock for a queued urgent run. `open` are the runs in progress.
    pub(super) fn can_make_way(&self, run: &Run, open: &[&Run]) -> Option<NextStep> {
        let is_urgent = run.status == Status::Queued && run.urgent().is_some() && !run.cancels_waiting();
        if !is_urgent {
            return None;
        }
        let document = self.workspaces.get(run.workspace.as_str())?;
        let holder = document.status.as_ref()?.run.as_ref()?;
        let holder = open.iter().find(|one| one.id == *holder && one.urgent().is_none())?;
        let step = AdvisedWorkspace::of(document)?.make_way(holder)?;
        StepReader::new(self.me.person.as_ref(), |action| self.may(action, Some(document))).commands(&[step]).pop()
    }

    /// A run, with the command that does `action` with it.
    pub(super) fn run(&self, view: &RunView, action: StepKind) -> Entry {
        self.run_with(view, NextStep::on_run(action, &view.run.workspace, &view.run.id))
    }

    /// A run that the caller can approve. While its checklist has an obstacle first, the command only shows it.
    pub(super) fn run_to_decide(&self, view: &RunView) -> Entry {
        let is_held = |checklist: &Checklist| matches!(checklist.state, ChangeState::Blocked | ChangeState::Waiting);
        self.run(view, if view.checklist.as_ref().is_some_and(is_held) { StepKind::Show } else { StepKind::Approve })
    }

    /// A run, with any command.
    pub(super) fn run_with(&self, view: &RunView, command: NextStep) -> Entry {
        let run = &view.run;
        let proposer = run.listed_author();
        let mut parts = vec![run.qualified(&view.state_in_words())];
        parts.extend(run.on_merge.as_ref().map(|on_merge| format!("#{}", on_merge.pull_request.number)));
        parts.extend(run.failure.as_ref().map(|failure| failure.reason.code().to_owned()));
        parts.extend(run.projection.is_some().then(|| size(run)));
        let ago = age(run.proposed_at.seconds_until(self.now));
        parts.push(if run.looks_for_drift() {
            let starter = run.started_by.as_ref().map(|person| format!(" by {person}")).unwrap_or_default();
            format!("drift check{starter} {ago} ago")
        } else {
            format!("by {proposer} {ago} ago")
        });
        parts.extend(
            view.apply_hours
                .and_then(|hours| hours.plans_from)
                .map(|from| format!("waits until {}", short_moment(from, self.now))),
        );
        parts.extend(
            (!view.missing_approvals.is_empty())
                .then(|| format!("needs {}", run.missing_in_words(&view.missing_approvals))),
        );
        if run.status == Status::AwaitingApproval {
            if self.is_frozen(run) {
                parts.push("frozen".to_owned());
            }
            if let Some(plan) = &run.plan {
                parts.push(format!("expires in {}", age(self.now.seconds_until(plan.expires_at))));
            }
        }
        let why = match run.title() {
            Some(title) if !run.looks_for_drift() => format!(": {title}"),
            _ => String::new(),
        };
        let name = self.workspaces.get(run.workspace.as_str()).map_or(run.workspace_name(), |one| one.name());
        let text = format!("{}{}{why}", if run.urgent().is_some() { "URGENT, " } else { "" }, parts.join(", "));
        let entry = Entry::new(name, run.status.as_str(), Some(run.id.clone()), text, vec![command]);
        let details =
            Vec::from_iter(view.checklist.iter().filter_map(|checklist| Some(format!("Next: {}", checklist.next()?))));
        Entry { finding: self.findings.get(view).cloned(), details, checklist: view.checklist.clone(), ..entry }
    }

    /// A change of the configuration, if it waits for a second person and is not the caller's.
    pub(super) fn change(&self, change: &ChangeView) -> Option<Entry> {
        let me = self.me.person.as_ref();
        let is_own = change.by.person() == me || change.on_behalf_of.as_ref() == me;
        let documents = change.documents.iter().take(NAMED).map(|one| format!("{} {}", one.kind.as_str(), one.id));
        let more = change.documents.len().saturating_sub(NAMED) as u64;
        let documents = Vec::from_iter(documents.chain((more > 0).then(|| count(more, "more document")))).join(", ");
        let effect = change.effects.first().map(|effect| format!(": {}", effect.text)).unwrap_or_default();
        let more = change.effects.len().saturating_sub(1) as u64;
        let effect = if more > 0 { format!("{effect}, and {}", count(more, "more effect")) } else { effect };
        (change.status == ChangeStatus::Waiting && !is_own).then(|| Entry {
            name: "configuration".to_owned(),
            state: "change-waiting",
            run: None,
            text: format!("{documents} by {}{effect}", change.by.name()),
            finding: None,
            next: vec![format!("plangate config accept {}", change.id)],
            ..Entry::default()
        })
    }

    /// The problems of all workspaces, by their names. `open` are the runs in progress.
    pub(super) fn problems<'w>(&self, workspaces: &'w [Document], open: &[&Run]) -> Vec<PlacedProblem<'w>> {
        find_problems(workspaces, open, self.me.person.as_ref(), |action, one| self.may(action, Some(one)))
    }

    /// A problem with all its steps, for programs.
    pub(super) fn problem(&self, placed: &PlacedProblem<'_>) -> Entry {
        let Problem { kind, state, run, text, steps, checklist, .. } = placed.problem.clone();
        let mut entry = Entry { checklist, ..Entry::new(placed.place(), state, run, text, steps) };
        if kind == ProblemKind::AllFrozen {
            let steps =
                [(Action::Read, "plangate gate"), (Action::Administer, "plangate unfreeze --gate --reason TEXT")];
            let steps = steps.into_iter().filter(|(action, _)| self.may(*action, None));
            entry.next = steps.map(|(_, command)| command.to_owned()).collect();
        }
        entry
    }

    /// An incident with its next step, for people.
    pub(super) fn incident(&self, incident: &Incident<'_>) -> Entry {
        let mut first = self.problem(&incident.first);
        let next = match incident.dismiss_everywhere() {
            _ if incident.first.workspace.is_none() => Vec::from_iter(first.next.pop()),
            Some(command) => vec![command],
            None => incident.commands().iter().map(NextStep::line).collect(),
        };
        // `show` and `dismiss` need the run. The description of a stopped change has it already.
        let run = match &first.run {
            Some(run) if incident.first.problem.kind != ProblemKind::Stop => format!(" ({run})"),
            _ => String::new(),
        };
        let hold = if incident.needs_attention() { format!("{}: ", incident.hold().in_words()) } else { String::new() };
        let text = format!("{hold}{}{run}", first.text);
        Entry { text, details: incident.details(), next, ..first }
    }
}
