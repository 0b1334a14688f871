//! The decisions about runs, each with what the other events of its run record.

use std::collections::BTreeSet;

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::{CommitId, Message, PullRequestId};
use plangate_base::time::Timestamp;
use plangate_records::audit::{AuditEvent, Chain, EventKind};
use plangate_records::run::provenance::PullRequestSource;
use plangate_records::run::{Choice, Proposer};
use serde::Serialize;

use super::approvals::{Approvals, effective};
use super::chains::Chains;
use super::ledgers::Ledgers;
use super::projections::StoredRedactedPlan;
use super::{actor, past_tense};
use crate::args::audit::Decisions;
use crate::error::CliError;

/// A decision about a run.
#[derive(Debug, Clone, Serialize)]
pub(super) struct Decision {
    pub(super) decided_at: Timestamp,
    pub(super) decision: &'static str,
    pub(super) decided_by: String,
    pub(super) run: RunId,
    pub(super) workspace: Option<WorkspaceId>,
    pub(super) workspace_name: Option<String>,
    pub(super) projection: Digest,
    pub(super) reason: Option<String>,
    /// The earlier approvers, if the policy asks for several.
    pub(super) also_approved_by: Vec<String>,
    #[serde(flatten)]
    pub(super) facts: RunFacts,
    #[serde(flatten)]
    pub(super) approvals: Approvals,
    #[serde(skip)]
    pub(super) is_approved: bool,
    /// The resources that were searched for, with their actions.
    pub(super) resources: Vec<String>,
    /// The whole projection, even if the decision names that in format 1.
    #[serde(skip)]
    pub(super) stored: Option<StoredRedactedPlan>,
}

/// What the events of a run record besides its decision.
#[derive(Debug, Clone, Default, Serialize)]
pub(super) struct RunFacts {
    pub(super) proposer: Option<String>,
    pub(super) on_behalf_of: Option<String>,
    /// The bot that gave the name in `on_behalf_of`, which plangate has not verified.
    pub(super) claimed_by: Option<String>,
    pub(super) result: Option<&'static str>,
    pub(super) failure: Option<&'static str>,
    pub(super) commit: Option<CommitId>,
    pub(super) pull_request: Option<String>,
    /// The source of commit and pull request. Only that of a forge is verified.
    pub(super) reported_by: Option<&'static str>,
    pub(super) purpose: Option<Message>,
    /// The codes of the recorded findings, each once.
    pub(super) findings: BTreeSet<String>,
    pub(super) findings_total: u64,
    pub(super) apply_began_at: Option<Timestamp>,
    pub(super) apply_ended_at: Option<Timestamp>,
    pub(super) derived_from: Option<RunId>,
    /// The reason of an urgent run.
    pub(super) urgent: Option<String>,
    /// All proposers, including the pull request's opener, authors, pushers and merger, and the proposers of a repeated run.
    pub(super) authors: BTreeSet<String>,
    /// Whether one of the authors has no principal.
    pub(super) has_unknown_author: bool,
    /// When the run took the settings and the policy.
    #[serde(skip)]
    pub(super) planned_at: Option<Timestamp>,
    /// How many signatures its apply needs.
    #[serde(skip)]
    pub(super) signatures: u8,
}

impl RunFacts {
    pub(super) fn of(events: &[AuditEvent]) -> Self {
        let mut facts = Self::default();
        for event in events {
            match &event.what {
                EventKind::RunProposed { .. } => facts.add_proposal(event),
                // Until here, the proposer was only the job that had uploaded the files.
                EventKind::MergeProposed { proposer, pull_request, .. } => {
                    facts.set_proposer(proposer);
                    facts.set_source(pull_request);
                }
                EventKind::GuardrailsEvaluated { outcome, .. } => {
                    facts.findings = outcome.findings.iter().map(|finding| finding.reason.clone()).collect();
                    facts.findings_total = outcome.findings_total;
                }
                EventKind::PlanOrdered { .. } => facts.planned_at = Some(event.at),
                EventKind::PlanReceived { plan } => {
                    facts.signatures = plan.approvers.as_ref().map_or(0, |list| list.required)
                }
                EventKind::ApplyOrdered { .. } | EventKind::ApplyResumed { .. } => {
                    facts.apply_began_at = Some(event.at)
                }
                EventKind::ApplyRecalled { .. } => facts.apply_began_at = None,
                EventKind::RunEnded { status, failure, .. } => {
                    facts.result = Some(status.as_str());
                    facts.failure = failure.as_ref().map(|failure| failure.reason.code());
                    facts.apply_ended_at = facts.apply_began_at.and(Some(event.at));
                }
                _ => {}
            }
        }
        facts
    }

    fn add_proposal(&mut self, event: &AuditEvent) {
        let EventKind::RunProposed { proposer, purpose, derived_from, pull_request, urgent, .. } = &event.what else {
            return;
        };
        self.set_proposer(proposer);
        self.derived_from.clone_from(derived_from);
        self.urgent = urgent.as_ref().map(|reason| reason.subject().to_owned());
        let purpose = purpose.as_deref().cloned().unwrap_or_default();
        self.purpose = purpose.message;
        if let Some(source) = pull_request {
            return self.set_source(source);
        }
        self.commit = purpose.commit;
        self.pull_request = purpose
            .pull_request
            .map(|address| PullRequestId::of(&address).map_or_else(|| address.to_string(), |id| id.to_string()));
        let source = if purpose.uncommitted { "proposer, with uncommitted changes" } else { "proposer" };
        self.reported_by = (self.commit.is_some() || self.pull_request.is_some()).then_some(source);
    }

    fn set_proposer(&mut self, proposer: &Proposer) {
        self.proposer = Some(proposer.person.to_string());
        self.on_behalf_of = proposer.on_behalf_of.as_ref().map(ToString::to_string);
        self.claimed_by = proposer.on_behalf_of.as_ref().map(|_| proposer.person.to_string());
        let authors = [&proposer.person].into_iter().chain(&proposer.on_behalf_of).chain(&proposer.changed_by);
        self.authors = authors.map(ToString::to_string).collect();
        self.has_unknown_author = proposer.has_unknown_author();
    }

    fn set_source(&mut self, source: &PullRequestSource) {
        (self.commit, self.pull_request) = (Some(source.commit.clone()), Some(source.id.to_string()));
        self.reported_by = Some("forge");
    }

    pub(super) fn authors_text(&self) -> String {
        let unknown = self.has_unknown_author.then_some("(somebody without a principal)");
        Vec::from_iter(self.authors.iter().map(String::as_str).chain(unknown)).join(", ")
    }

    /// The codes of the findings. An event has only the first hundred, so a code can be missing.
    pub(super) fn findings_text(&self) -> String {
        let codes = Vec::from_iter(self.findings.iter().map(String::as_str)).join(", ");
        if self.findings_total > self.findings.len() as u64 {
            format!("{codes} ({} in all)", self.findings_total)
        } else {
            codes
        }
    }
}

impl Decision {
    /// From the plan to the start of the apply. The settings of that whole time have a say.
    pub(super) fn lifetime(&self) -> (Timestamp, Timestamp) {
        (self.facts.planned_at.unwrap_or(self.decided_at), self.facts.apply_began_at.unwrap_or(self.decided_at))
    }

    /// Whether the run has findings whose severities no event has.
    pub(super) const fn lacks_severities(&self) -> bool {
        self.approvals.shown.is_none() && self.facts.findings_total > 0
    }

    /// The decision about a run, if there is one. Decisions without effect do not count.
    fn of(run: &RunId, events: &[AuditEvent], ledgers: &Ledgers) -> Option<Self> {
        let decided = events.iter().rev().find_map(|event| match &event.what {
            EventKind::Decided { decision, .. } => Some(decision),
            _ => None,
        })?;
        let mut agreed = BTreeSet::from_iter(effective(events).into_iter().map(|one| actor(&one.by)));
        agreed.remove(&actor(&decided.by));
        let workspace = ledgers.runs.get(run);
        let facts = RunFacts::of(events);
        Some(Self {
            decided_at: decided.at,
            decision: past_tense(decided.choice),
            decided_by: actor(&decided.by),
            run: run.clone(),
            workspace: workspace.cloned(),
            workspace_name: workspace.and_then(|workspace| ledgers.name(workspace)).map(str::to_owned),
            projection: decided.projection,
            reason: decided.reason.clone(),
            also_approved_by: agreed.into_iter().collect(),
            approvals: Approvals::from_events(events, &facts.authors),
            is_approved: decided.choice == Choice::Approve,
            facts,
            resources: Vec::new(),
            stored: workspace.and_then(|workspace| StoredRedactedPlan::of(workspace, run, events, None)),
        })
    }
}

/// Checks a selection before anything is downloaded.
///
/// # Errors
/// Its period is empty.
pub(super) fn check_period(wanted: &Decisions) -> Result<(), CliError> {
    match (wanted.from, wanted.to) {
        (Some(from), Some(to)) if from > to => Err(CliError::Usage("--from is later than --to".to_owned())),
        _ => Ok(()),
    }
}

/// The decisions in a workspace, or in all, oldest first.
///
/// # Errors
/// A file cannot be read, or the workspace is unknown.
pub(super) fn read(
    chains: &mut Chains<'_>,
    ledgers: &Ledgers,
    workspace: Option<&str>,
) -> Result<Vec<Decision>, CliError> {
    let workspaces = ledgers.select(workspace)?;
    let mut decisions = Vec::new();
    for chain in chains.all()? {
        let Chain::Run(run) = &chain else { continue };
        let workspace = ledgers.runs.get(run).map_or("", WorkspaceId::as_str);
        if workspaces.as_ref().is_none_or(|wanted| wanted.contains(workspace)) {
            decisions.extend(Decision::of(run, &chains.events(&chain)?, ledgers));
        }
    }
    decisions.sort_by(|one, other| (one.decided_at, &one.run).cmp(&(other.decided_at, &other.run)));
    Ok(decisions)
}
