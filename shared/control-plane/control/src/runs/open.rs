//! The beginning of a run: its record, its first event, and its entry in the workspace's ledger.

use plangate_api::PullRequestCommit;
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::Purpose;
use plangate_base::time::Timestamp;
use plangate_base::types::{Kind, PlanOptions, StoredObject};
use plangate_plan::source_lines::SourceLines;
use plangate_records::audit::{Chain, EventKind};
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::{EarlierPlan, OnMerge, Outdated};
use plangate_records::run::provenance::{Provenance, RepeatedRun};
use plangate_records::run::{Actor, EarlierRun, Origin, Proposer, Run, RunSchema};

use crate::context::StepContext;
use crate::error::Error;
use crate::limits;
use crate::ports::store::Write;
use crate::table::rows::{ChainRow, RunRow};
use crate::workspaces::workspace_overview;
use crate::written_text::{redact_message, redact_purpose};

/// What a new run is made of.
pub(crate) struct Proposal<'a> {
    /// The workspace.
    pub(crate) workspace: &'a WorkspaceId,
    /// Whether the run may be applied.
    pub(crate) kind: Kind,
    /// The commit whose merge alone can apply it.
    pub(crate) on_merge: Option<&'a PullRequestCommit>,
    /// The digest of the uploaded configuration.
    pub(crate) bundle: Digest,
    /// What has caused the proposal.
    pub(crate) origin: Origin,
    /// The run of the same workspace that it is derived from.
    pub(crate) derived_from: Option<&'a RunId>,
    /// The options of the plan.
    pub(crate) options: &'a PlanOptions,
    /// The reason of the proposal, and the origin of its configuration.
    pub(crate) purpose: Option<&'a Purpose>,
    /// The pull request or the run that it comes from.
    pub(crate) provenance: Option<&'a Provenance>,
    /// The runs that have to succeed first.
    pub(crate) after: &'a [EarlierRun],
    /// The person or function that proposes.
    pub(crate) proposer: &'a Proposer,
    /// The actor of the events.
    pub(crate) actor: &'a Actor,
}

impl<'a> Proposal<'a> {
    /// A plan of `bundle`. Its result counts while `applied` is the current run.
    pub(crate) fn drift_check(
        applied: &'a Run,
        bundle: Digest,
        options: &'a PlanOptions,
        proposer: &'a Proposer,
        actor: &'a Actor,
    ) -> Self {
        Self {
            workspace: &applied.workspace,
            kind: Kind::PlanOnly,
            on_merge: None,
            bundle,
            origin: Origin::Drift,
            derived_from: Some(&applied.id),
            options,
            purpose: None,
            provenance: None,
            after: &[],
            proposer,
            actor,
        }
    }

    /// The record of the run as it begins.
    pub(crate) fn to_run(&self, bundle: StoredObject, run: &RunId, now: Timestamp) -> Run {
        let Self {
            workspace, kind, on_merge, origin, derived_from, options, purpose, provenance, after, proposer, ..
        } = *self;
        Run {
            schema: RunSchema::V1,
            id: run.clone(),
            workspace: workspace.clone(),
            kind,
            on_merge: on_merge.map(|one| {
                Box::new(OnMerge::new(one.pull_request.clone(), one.commit.clone(), proposer.person.clone()))
            }),
            status: Status::Proposed,
            proposer: proposer.clone(),
            started_by: if origin == Origin::Drift { self.actor.person().cloned() } else { None },
            origin,
            derived_from: derived_from.cloned(),
            options: options.clone(),
            purpose: purpose.map(redact_purpose).map(Box::new),
            provenance: provenance.map(|one| {
                Box::new(Provenance { urgent: one.urgent.as_ref().and_then(redact_message), ..one.clone() })
            }),
            after: after.to_vec(),
            proposed_at: now,
            updated_at: now,
            bundle,
            fence: 0,
            queued_as: None,
            pinned: None,
            sources: Vec::new(),
            plan_order: None,
            plan_ordered_at: None,
            state_revision: None,
            recorded_state: None,
            unsaved_state: None,
            waits_for_capacity: None,
            recalls: None,
            plan: None,
            compared: None,
            projection: None,
            guardrails: None,
            review: None,
            providers: Vec::new(),
            provider_versions: Vec::new(),
            paths: None,
            engine_warnings: None,
            configuration_notes: Box::default(),
            apply_warnings: Box::default(),
            model_warning: None,
            source_lines: SourceLines::default(),
            readers: None,
            required_approvals: Vec::new(),
            agreements: Vec::new(),
            decision: None,
            redactions: Vec::new(),
            severities: None,
            verdicts: None,
            kept_replacements: None,
            repository_files: None,
            recheck: None,
            interruptible: false,
            apply: None,
            outside_edits: None,
            drift: None,
            failure: None,
            failed_plan: None,
            cancel: None,
            late_findings: None,
            renewed_as: None,
            ended_at: None,
        }
    }
}

/// The id of a run that follows from `earlier`. All attempts within a second give the same one.
pub(crate) fn id_after(earlier: &RunId, purpose: &str, now: Timestamp) -> RunId {
    let digest = Digest::of(format!("{earlier} {purpose}").as_bytes());
    RunId::new(now, digest.raw().first_chunk().copied().unwrap_or_default())
}

/// The run that plans a change again, because its plan is `outdated`. It has none of its approvals.
pub(crate) fn fresh_run(outdated: &Run, cause: Outdated, actor: &Actor, now: Timestamp) -> Run {
    // The others are proposed as they were: their `derived_from` says what they check or repeat.
    let has_plan_to_apply = outdated.projection.is_some() && !outdated.is_preview() && !outdated.makes_current();

    let mut provenance = outdated.provenance.as_deref().cloned().unwrap_or_default();
    if let Some(source) = &mut provenance.pull_request {
        source.verified_at = None;
        if has_plan_to_apply {
            source.reviewed = Some(outdated.id.clone());
            source.outdated = Some(cause);
        }
    } else if !outdated.is_preview() && !outdated.unlocks() {
        // Without a branch, only the age of the proposal tells whether it undoes a later apply.
        let repeats = provenance.repeats.get_or_insert_with(|| RepeatedRun::of(outdated));
        if has_plan_to_apply {
            repeats.outdated = Some(cause);
        }
    }

    let unmerged = if outdated.awaits_merge() { outdated.on_merge.as_deref() } else { None };
    let commit = unmerged.map(|on_merge| PullRequestCommit {
        pull_request: on_merge.pull_request.clone(),
        commit: on_merge.commit.clone(),
    });
    let proposal = Proposal {
        workspace: &outdated.workspace,
        kind: outdated.kind,
        on_merge: commit.as_ref(),
        bundle: outdated.bundle.digest,
        origin: outdated.origin,
        derived_from: if has_plan_to_apply { Some(&outdated.id) } else { outdated.derived_from.as_ref() },
        options: &outdated.options,
        purpose: outdated.purpose.as_deref(),
        provenance: (provenance != Provenance::default()).then_some(&provenance),
        after: &outdated.after,
        proposer: &outdated.proposer,
        actor,
    };
    let mut fresh = proposal.to_run(outdated.bundle.clone(), &id_after(&outdated.id, "fresh", now), now);
    fresh.started_by.clone_from(&outdated.started_by);

    // A review counts only if the new plan adds nothing to the one that the pull request has shown for the same commit.
    if let Some((own, old)) = fresh.on_merge.as_mut().zip(unmerged) {
        let shown = if outdated.has_preview() { Some(&outdated.id) } else { old.earlier.as_ref().map(|one| &one.run) };
        own.earlier = shown.map(|run| EarlierPlan { run: run.clone(), comparison: None });
    }
    fresh
}

/// The writes that store a new run with its first event. The caller writes `ledger` in the same transaction.
pub(crate) fn open(
    context: &StepContext<'_>,
    ledger: &mut ChainRow,
    new: &Run,
    actor: &Actor,
) -> Result<Vec<Write>, Error> {
    let now = context.now;
    let proposed = EventKind::RunProposed {
        kind: new.kind,
        bundle: new.bundle.digest,
        proposer: new.proposer.clone(),
        origin: new.origin,
        purpose: new.purpose.clone(),
        derived_from: new.derived_from.clone(),
        pull_request: new.pull_request().cloned().map(Box::new),
        urgent: new.urgent().cloned(),
        renews: new.renewal().map(|renewal| renewal.of.clone()),
        on_merge: new.on_merge.is_some(),
    };
    let mut chain = ChainRow::fresh(Chain::Run(new.id.clone()));
    chain.append(now, actor, proposed)?;
    // A run can begin in the place of the one that it replaces.
    if let Some(place) = new.queued_as {
        chain.append(now, actor, EventKind::RunQueued { place })?;
    } else if new.holds_lock() {
        chain.append(now, actor, EventKind::RunAdmitted { fence: new.fence })?;
    }
    chain.list(new);

    ledger.append(now, actor, EventKind::RunOpened { run: new.id.clone(), partial: new.options.is_partial() })?;
    limits::count_proposal(ledger, &new.proposer, actor)?;
    workspace_overview::note_run(ledger, new);

    let mut writes = vec![RunRow { run: new.clone(), version: 0, token: None, token_at: None }.put()?];
    writes.extend(chain.writes()?);
    Ok(writes)
}
