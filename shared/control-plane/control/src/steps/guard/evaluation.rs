//! Computes the findings of a plan: those of the guardrails, and those about history and other workspaces.

use plangate_auto_approval::rules::Engines;
use plangate_base::display::truncate;
use plangate_base::outputs::Readers;
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_findings::{Finding, FindingCode, PolicyChecksRecord, RequiredApproval};
use plangate_plan::document::PlanDocument;
use plangate_plan::provider_target::{ProviderTarget, common_account};
use plangate_plan::setup::{CheckoutPaths, PlanSetup};
use plangate_policy::{CustomRules, Policy, useless_address};
use plangate_policy_checks::recurring::{self, Recurring};
use plangate_policy_checks::{
    GuardContext, Installation, Outcome, ParsedPlan, judge, objects, option_findings, providers, shared_objects,
};
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::configuration_notes::ConfigurationNotes;
use plangate_records::run::{PinnedWorkspace, Run, failure};
use plangate_records::settings::grant::Action;
use plangate_redacted_plan::RedactedPlan;

use crate::access::person_may;
use crate::conditions::shown::ShownReasons;
use crate::conditions::{bypass, forbidden};
use crate::context::StepContext;
use crate::documents::pinned_policy;
use crate::error::Error;
use crate::ports::store::Store;
use crate::prices;
use crate::steps::project::{StoredDocument, guard_context, read_document, redactions};
use crate::steps::stored_summary::{JudgedPlan, StoredSummary};
use crate::table::rows::RunRow;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::last_applied::{last_applied, offered_paths};
use crate::workspaces::migration::MigrationRow;
use crate::workspaces::owned_objects::Match;
use crate::workspaces::pauses::WorkspacePause;
use crate::workspaces::readers::Impact;
use crate::workspaces::stops::Stops;
use crate::workspaces::{earlier_changes, kept_backend, owned_objects, pauses, readers, stops};

/// What the step records.
pub(super) struct Evaluation {
    pub(super) outcome: PolicyChecksRecord,
    pub(super) approvals: Vec<RequiredApproval>,
    pub(super) targets: Vec<ProviderTarget>,
    pub(super) setup: PlanSetup,
    pub(super) paths: Option<CheckoutPaths>,
    pub(super) notes: ConfigurationNotes,
    pub(super) readers: Option<Readers>,
    pub(super) matches: Vec<Match>,
    pub(super) users: Vec<Match>,
    pub(super) shown: ShownReasons,
    pub(super) summary: StoredSummary,
    /// Whether a review cannot approve the plan, because no comment can show it.
    pub(super) is_unreadable: bool,
    pub(super) is_paused: bool,
}

pub(super) async fn evaluate(
    store: &dyn Store,
    context: &StepContext<'_>,
    engine: &dyn Engines,
    installation: &Installation,
    run: &Run,
    history: &ApplyHistory,
    migration: &MigrationRow,
) -> Result<Evaluation, Error> {
    let (Some(plan), Some(pinned), Some(recorded)) = (&run.plan, &run.pinned, &run.projection) else {
        return Err(Error::not_ready(run.status));
    };
    let applied = last_applied(store, &run.workspace).await?;
    let offered = offered_paths(&pinned.spec, applied.as_ref());
    let not_evaluated = |policy: Option<&Policy>| not_evaluated(pinned, policy, offered.clone());
    let policy = match pinned_policy(store, &pinned.policy).await {
        Ok(policy) => policy,
        Err(Error::Store(error)) => return Err(error.into()),
        Err(_) => return Ok(not_evaluated(None)),
    };
    let StoredDocument::Intact(bytes) = read_document(context.objects, run, plan).await? else {
        return Ok(not_evaluated(Some(&policy)));
    };
    let parsed = PlanDocument::parse_untrusted(&bytes);
    let withhold = redactions(pinned, &policy).ok();
    let projection = match (&parsed, &withhold) {
        (Ok(document), Some(withhold)) => Some(RedactedPlan::from_plan(document, withhold)),
        _ => None,
    };
    let plan = match (&parsed, &projection) {
        (Err(error), _) => Err(error),
        // The guardrails must evaluate the plan that people see.
        (Ok(document), Some(redacted)) if redacted.digest() == recorded.object.digest => {
            Ok(ParsedPlan { document, redacted })
        }
        (Ok(_), _) => return Ok(not_evaluated(Some(&policy))),
    };
    let targets = match (&parsed, &withhold) {
        (Ok(document), Some(withhold)) => providers::targets(document, withhold, run.account()),
        _ => Vec::new(),
    };
    let impact = match parsed.as_ref().ok().zip(projection.as_ref()) {
        Some(plan) => {
            readers::impact(context, run, &pinned.spec, plan, applied.as_ref(), history.baseline.is_some()).await?
        }
        None => Impact::default(),
    };
    // Without the section, the configuration may have read its own path.
    let unknown = || PlanSetup { reads_own_path: true, ..PlanSetup::default() };
    let mut setup = parsed.as_ref().ok().and_then(PlanDocument::setup).cloned().unwrap_or_else(unknown);
    let (mut former_targets, former_versions) =
        applied.as_ref().map(|run| (run.providers.clone(), run.provider_versions.clone())).unwrap_or_default();
    // Otherwise a first apply that needs no person could move a provider to another account or region unnoticed.
    if let Some(baseline) = history.current_baseline() {
        former_targets = RunRow::load(store, &baseline.run).await?.run.providers;
    }
    setup.providers = providers::versions(&setup.providers, &former_versions);
    let mut provider_findings =
        if targets.is_empty() { Vec::new() } else { providers::findings(&targets, &former_targets) };
    provider_findings.extend(providers::version_findings(&setup.providers));
    let mut history_findings = history.findings(store, run).await?;
    history_findings.extend(migration.engine_finding(&pinned.spec));
    history_findings.extend(migration.first_apply_finding(run, &pinned.spec, &setup));
    history_findings.extend(kept_backend::lock_finding(run, setup.backend_locks.as_ref()));
    let (mut shown, mut is_paused) = (ShownReasons::default(), false);
    if run.kind == Kind::Applicable {
        let mut stops = Stops::load(store, &run.workspace).await?;
        if !run.awaits_merge() {
            stops = Box::pin(stops::end_recovered(context, &run.workspace, stops, "guard")).await?;
        }
        let pause = WorkspacePause::load(store, &run.workspace).await?;
        is_paused = pause.latest().is_some();
        history_findings.extend(shown.update(context, run, &stops, &pause).await?);
        history_findings.extend(pauses::finding_of_older_commit(context, &pause, run).await?);
        history_findings.extend(stops::findings_of_older_review(context, &stops, history, run).await?);
        history_findings.extend(bypass::finding(context, run).await?);
    }
    history_findings.extend(impact.findings);
    // The code of a plan can write its document, so this does not depend on the options that the runner has put there.
    history_findings.extend(option_findings(&run.options));
    if run.has_skipped_refresh() {
        history_findings.push(Finding::plan(FindingCode::RefreshSkipped));
    }
    let (mut matches, mut users) = (Vec::new(), Vec::new());
    if let (Ok(document), Some(projection), Some(withhold)) = (&parsed, &projection, &withhold) {
        let claims = objects::claims(document, projection, withhold, run.account());
        for (claim, workspace) in owned_objects::of_others(store, context.objects, &run.workspace, claims).await? {
            history_findings.push(claim.finding());
            matches.push(Match::new(projection.addresses().displayed(&claim.address), workspace));
        }
        let taken = shared_objects::taken_away(document, projection, &policy, withhold, run.account());
        let used = owned_objects::other_users(store, context.objects, &run.workspace, taken).await?;
        for ((address, deposed), others) in used {
            history_findings.push(shared_objects::finding((&address, deposed.as_deref()), others.len()));
            users.extend(others.into_iter().map(|other| Match::new(projection.addresses().displayed(&address), other)));
        }
    }
    let judged = GuardContext {
        earlier: Box::pin(earlier_changes::of(context, run, parsed.as_ref().ok())).await?,
        installation: Some(installation.clone()),
        provider_findings,
        history_findings,
        account: Some(common_account(&targets, run.account()).to_owned()),
        workspace_account: run.account().map(str::to_owned),
        is_run: true,
        applied_exec_blocks: applied.as_ref().and_then(|run| run.configuration_notes.exec_blocks),
        prices: prices::load(context).await?,
        ..guard_context(pinned)
    };
    let (outcome, assessment) = judge(engine, plan, &policy, &judged);
    let mut record = outcome.record(pinned.policy, policy.own_rules.as_ref().map(CustomRules::digest));
    record.prices = judged.prices.as_ref().map(|prices| prices.digest);
    let plan = plan.ok().map(|plan| JudgedPlan { plan, assessment: &assessment, record: &record });
    let summary = StoredSummary::new(context, engine, run, applied.as_ref(), plan);
    let is_unreadable =
        run.on_merge.is_some() && projection.as_ref().is_none_or(|projection| projection.view().is_err());
    Ok(Evaluation {
        summary: Box::pin(summary).await?,
        outcome: record,
        approvals: outcome.approvals().to_vec(),
        paths: setup.paths(offered),
        notes: parsed.as_ref().map(|document| configuration_notes(document, &policy)).unwrap_or_default(),
        setup,
        targets,
        readers: impact.readers,
        matches,
        users,
        shown,
        is_unreadable,
        is_paused,
    })
}

fn configuration_notes(document: &PlanDocument<'_>, policy: &Policy) -> ConfigurationNotes {
    const MAX_RECURRING_CHANGES: usize = 10;
    const MAX_NAME_CHARS: usize = 200;
    let Recurring { blocks, is_whole_plan } = recurring::find(document);
    let blocks = blocks.iter().take(MAX_RECURRING_CHANGES);
    ConfigurationNotes {
        requested_engine: document.setup().and_then(|setup| setup.requested_engine.clone()),
        backend_locks: document.setup().and_then(|setup| setup.backend_locks.clone()),
        recurring_changes: blocks
            .map(|(block, function)| (truncate(block, MAX_NAME_CHARS), truncate(function, MAX_NAME_CHARS)))
            .collect(),
        only_recurring_changes: is_whole_plan,
        policy_warning: useless_address(policy),
        exec_blocks: document.exec_blocks(),
    }
}

/// The outcome if the guardrails could not be evaluated: ineligible (`R32`).
fn not_evaluated(pinned: &PinnedWorkspace, policy: Option<&Policy>, paths: Option<CheckoutPaths>) -> Evaluation {
    let outcome = Outcome::not_judged(policy);
    Evaluation {
        outcome: outcome.record(pinned.policy, None),
        approvals: outcome.approvals().to_vec(),
        targets: Vec::new(),
        setup: PlanSetup::default(),
        paths,
        notes: ConfigurationNotes::default(),
        readers: None,
        matches: Vec::new(),
        users: Vec::new(),
        shown: ShownReasons::default(),
        summary: StoredSummary::default(),
        is_unreadable: true,
        is_paused: false,
    }
}

/// Why nobody is asked about a run. It holds the lock, so no other apply changes the history.
pub(super) async fn refusal(
    store: &dyn Store,
    run: &Run,
    history: &ApplyHistory,
    outcome: &PolicyChecksRecord,
    now: Timestamp,
) -> Result<Option<PhaseFailure>, Error> {
    if let Some(entry) = outcome.forbidden_by() {
        return Ok(Some(forbidden::failure_of(entry)));
    }
    if run.unlocks() {
        return Ok(None);
    }
    if let Some(failure) = kept_backend::refusal(store, run, run.kept_backend()).await? {
        return Ok(Some(failure));
    }
    if let Some(pinned) = run.pinned.as_ref().filter(|pinned| pinned.spec.enforces_reservation())
        && let Some(holder) = history.reserved_for(&pinned.spec)
        && run.pull_request().is_none_or(|source| source.is_side_run || !source.id.is_same(holder))
    {
        return Ok(Some(failure(
            FailureReason::WorkspaceReserved,
            format!("the workspace is reserved for {holder}, which was applied but is not merged"),
        )));
    }
    let person = &run.proposer.person;
    let destroys = outcome.findings.iter().any(|finding| finding.reason == FindingCode::DestroyRequested.code());
    // The option was checked with the proposal.
    if destroys && !run.options.destroy && !person_may(store, person, Action::Destroy, &run.workspace, now).await? {
        let detail = format!(
            "the plan destroys every resource of the workspace, and `{person}` does not have the `destroy` permission"
        );
        return Ok(Some(failure(FailureReason::DestroyNotPermitted, detail)));
    }
    Ok(None)
}
