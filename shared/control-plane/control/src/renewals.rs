//! Renewing an expired run: a new run with its bundle, its proposers and its order. So an approver in another time zone can go on alone.

use std::collections::VecDeque;

use plangate_api::ErrorCode;
use plangate_base::digest::Digest;
use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_records::failure::FailureReason;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::provenance::{Provenance, PullRequestSource, Renewal, RepeatedRun};
use plangate_records::run::{EarlierRun, Run};
use plangate_records::settings::grant::Action;

use crate::access::{Caller, hide_missing_run, not_permitted, person_may};
use crate::actions::propose::{record_with, require_allowed, start};
use crate::actions::purge::purged_bundle;
use crate::context::StepContext;
use crate::documents::known_workspace;
use crate::error::{Error, Refusal};
use crate::ports::store::Store;
use crate::principals;
use crate::pull_requests::records;
use crate::runs::open::Proposal;
use crate::table::keys::chain_head_key;
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, RunRow};
use crate::waiting::earlier_runs::later_runs;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::older_files;
use crate::workspaces::workspace_overview::last_applicable;
use plangate_records::audit::Chain;

/// How long after its first expiry a run can be renewed, in seconds.
const RENEWABLE_SECONDS: u32 = 7 * 24 * 3600;

/// The runs that a renewal has proposed.
#[derive(Debug)]
pub struct Renewed {
    /// The renewal of the expired run.
    pub run: Run,
    /// The renewals of the runs that came after it, as far as they are possible.
    pub later: Vec<Run>,
}

/// Renews a run, and those that have failed because they came after it. A run that is renewed already gets no second renewal.
pub async fn renew(context: &StepContext<'_>, caller: &Caller, expired: &RunId) -> Result<Renewed, Error> {
    let run = renew_one(context, caller, expired).await.map_err(hide_missing_run)?;
    let mut later: Vec<Run> = Vec::new();
    let mut candidates = VecDeque::from_iter(later_runs(context.store, expired).await?.0);
    while let Some(id) = candidates.pop_front() {
        match renew_one(context, caller, &id).await {
            Ok(renewal) if later.iter().any(|known| known.id == renewal.id) => {}
            Ok(renewal) => {
                later.push(renewal);
                candidates.extend(later_runs(context.store, &id).await?.0);
            }
            // It may come after a further run. The renewal of that one tries again.
            Err(Error::Refused(_)) => {}
            Err(error) => return Err(error),
        }
    }
    Ok(Renewed { run, later })
}

async fn renew_one(context: &StepContext<'_>, caller: &Caller, expired: &RunId) -> Result<Run, Error> {
    let StepContext { store, workflow, now, .. } = *context;
    let id = RunId::new(now, Digest::of(expired.as_str().as_bytes()).raw().first_chunk().copied().unwrap_or_default());
    let renewal = commit(store, id.as_str(), async || {
        let mut row = RunRow::load(store, expired).await?;
        permit(caller, &row.run)?;
        if let Some(known) = &row.run.renewed_as {
            let known = RunRow::load(store, known).await?.run;
            if known.status.is_terminal() && !known.has_succeeded() {
                return refuse(format!(
                    "{expired} was already renewed as {}, whose status is `{}`",
                    known.id, known.status
                ));
            }
            return Ok(Attempt::Done(known));
        }
        // The check and the proposal read one version of the ledger, so a newer proposal makes the transaction fail.
        let ledger = chain_head_key(&Chain::Workspace(row.run.workspace.clone()));
        let store: &dyn Store = &PrefetchedStore::of(store, &[ledger]).await?;
        let after = check(store, &row.run, now).await?;
        row.run.renewed_as = Some(id.clone());
        let run = &row.run;
        let provenance = Provenance { makes_current: accepts_empty_plan(store, run).await?, ..provenance(run, caller) };
        let proposal = Proposal {
            workspace: &run.workspace,
            kind: run.kind,
            on_merge: None,
            bundle: run.bundle.digest,
            origin: run.origin,
            derived_from: run.derived_from.as_ref(),
            options: &run.options,
            purpose: run.purpose.as_deref(),
            provenance: Some(&provenance),
            after: &after,
            proposer: &run.proposer,
            actor: caller.actor(),
        };
        record_with(&StepContext { store, ..*context }, &proposal, run.bundle.clone(), &id, vec![row.put()?]).await
    })
    .await?;
    start(workflow, &renewal).await;
    Ok(renewal)
}

fn permit(caller: &Caller, run: &Run) -> Result<(), Refusal> {
    let may = |action| caller.may(action, Some(&run.workspace));
    if may(Action::Propose) || may(Action::Approve) && !caller.is_bot() { Ok(()) } else { Err(not_permitted()) }
}

/// The provenance of the renewal of `run`. It is not urgent, and the forge has not seen it yet.
fn provenance(run: &Run, caller: &Caller) -> Provenance {
    let unverified =
        |source: &PullRequestSource| PullRequestSource { difference: None, verified_at: None, ..source.clone() };
    Provenance {
        pull_request: run.pull_request().map(unverified),
        repeats: Some(RepeatedRun::of(run)),
        makes_current: false,
        rollback: run.is_proposed_as_rollback(),
        differs_from: run.differing_branch().map(str::to_owned),
        undoes_drift: run.undoes_drift(),
        urgent: None,
        cancels_waiting: false,
        renewal: Some(Renewal {
            of: run.id.clone(),
            by: caller.person().clone(),
            was_urgent: run.fixes_urgently().cloned(),
            until: until(run),
            difference: None,
        }),
    }
}

/// Whether the run was proposed to make the bundle of an empty plan current. `project` also gives this mark to a run that has to
/// publish outputs, and decides that anew.
async fn accepts_empty_plan(store: &dyn Store, run: &Run) -> Result<bool, Error> {
    match &run.derived_from {
        Some(plan) if run.makes_current() => Ok(RunRow::load(store, plan).await?.run.status == Status::NoChanges),
        _ => Ok(false),
    }
}

fn until(run: &Run) -> Timestamp {
    let first = run.ended_at.unwrap_or(run.updated_at).plus_seconds(RENEWABLE_SECONDS);
    run.renewal().map_or(first, |renewal| renewal.until)
}

/// Whether a run can be renewed now, by a person with the right.
pub async fn is_possible(store: &dyn Store, run: &Run, now: Timestamp) -> Result<bool, Error> {
    match check(store, run, now).await {
        Ok(_) => Ok(true),
        Err(Error::Refused(_)) => Ok(false),
        Err(error) => Err(error),
    }
}

fn refuse<T>(message: String) -> Result<T, Error> {
    Err(Refusal::new(ErrorCode::NotRenewable, message).into())
}

/// Requires that a run can be renewed. Returns the runs that its renewal comes after.
async fn check(store: &dyn Store, run: &Run, now: Timestamp) -> Result<Vec<EarlierRun>, Error> {
    let id = &run.id;
    // A plan can also expire after its approval. Below, the runs before this one show whether an expiry has made it fail.
    let reason = run.failure.as_ref().map(|failure| failure.reason);
    if run.status != Status::Expired
        && !matches!(reason, Some(FailureReason::PlanExpired | FailureReason::EarlierRunFailed))
    {
        return refuse(format!("only an expired run can be renewed, and the status of {id} is `{}`", run.status));
    }
    if now > until(run) {
        return refuse(format!(
            "an expired run can be renewed for seven days, and for {id} that period ended at {}",
            until(run)
        ));
    }
    require_newest(store, run).await?;
    require_proposable(store, run, now).await?;
    let mut after = Vec::new();
    for EarlierRun { run: earlier, name } in &run.after {
        let mut earlier = RunRow::load(store, earlier).await?.run;
        while let Some(renewal) = &earlier.renewed_as {
            earlier = RunRow::load(store, renewal).await?.run;
        }
        if earlier.status.is_terminal() && !earlier.has_succeeded() {
            return refuse(format!(
                "{id} depends on the workspace `{name}`, where {} has the status `{}`",
                earlier.id, earlier.status
            ));
        }
        after.push(EarlierRun { run: earlier.id, name: name.clone() });
    }
    Ok(after)
}

/// Requires that nothing newer was proposed or applied in the workspace.
async fn require_newest(store: &dyn Store, run: &Run) -> Result<(), Error> {
    let id = &run.id;
    if run.unlocks() {
        return refuse(format!(
            "{id} was proposed to remove a state lock, and cannot be renewed: run `plangate state unlock` again"
        ));
    }
    match last_applicable(&mut ChainRow::of_workspace(store, &run.workspace).await?) {
        Some(last) if last == *id => {}
        Some(last) => {
            return refuse(format!("the newer run {last} was proposed after {id}, so {id} cannot be renewed"));
        }
        None => return refuse(format!("{id} was proposed before plangate could renew runs")),
    }
    if let Some(latest) = ApplyHistory::load(store, &run.workspace).await?.latest() {
        let applied = RunRow::load(store, latest).await?.run;
        // A run without a fence was never planned.
        let is_later = if run.fence > 0 { applied.fence > run.fence } else { applied.ended_at > run.ended_at };
        if is_later {
            return refuse(format!("{latest} was applied after {id} had finished, so {id} cannot be renewed"));
        }
    }
    if let Some(files) = Box::pin(older_files::replacing(store, run)).await? {
        return refuse(format!("`{}` has newer files, from {}, so {id} cannot be renewed", files.branch, files.name()));
    }
    if let Some(source) = run.pull_request() {
        let record = records::find(store, &source.id).await?;
        // Until the pull request's record follows a renewal, it names the run before it.
        let is_own = |newest: &RunId| newest == id || run.renewal().is_some_and(|renewal| renewal.of == *newest);
        if let Some(by) = record.reverted.get(&run.workspace) {
            return refuse(format!("{by} has reverted #{}", source.id.number));
        }
        if !record.shown_runs().any(|(_, shown)| is_own(shown)) {
            return refuse(format!(
                "#{} has a newer commit or plan than {id}, so {id} cannot be renewed",
                source.id.number
            ));
        }
    }
    Ok(())
}

/// Requires that the proposers could propose the run today. The forge is asked about a pull request when its record follows the renewal.
async fn require_proposable(store: &dyn Store, run: &Run, now: Timestamp) -> Result<(), Error> {
    let (workspace, proposer) = (&run.workspace, &run.proposer);
    let spec = known_workspace(store, workspace).await?;
    let principals = principals::all(store).await?;
    let was_unknown = |person| proposer.unknown_person && proposer.on_behalf_of.as_ref() == Some(person);
    let is_needed = |person| spec.known_proposer || !was_unknown(person);
    if let Some(person) = proposer.people().find(|person| is_needed(*person) && !principals.contains_key(*person)) {
        return refuse(format!("`{person}` is a proposer of {}, but is not registered as a principal", run.id));
    }
    let is_bot_merge = run.pull_request().is_some() && principals.get(&proposer.person) == Some(&true);
    let needs = [
        (Action::Propose, !is_bot_merge),
        (Action::Destroy, run.options.destroy),
        (Action::Target, run.options.is_partial()),
    ];
    for (action, is_needed) in needs {
        if is_needed && !person_may(store, &proposer.person, action, workspace, now).await? {
            return refuse(format!(
                "`{}` proposed {}, but no longer has permission to propose such a run",
                proposer.person, run.id
            ));
        }
    }
    match (run.pull_request(), &spec.pull_requests) {
        (Some(source), Some(rules)) if source.is_side_run || rules.repository.is_same(&source.id.repository) => {}
        (Some(source), _) => {
            return refuse(format!(
                "the workspace is no longer connected to the repository `{}`",
                source.id.repository
            ));
        }
        (None, _) => require_allowed(workspace, &spec, proposer, principals.get(&proposer.person) == Some(&true))?,
    }
    match purged_bundle(store, workspace, &run.bundle.digest).await? {
        Some(purged) => Err(Refusal::new(
            ErrorCode::BundleMissing,
            format!("the configuration bundle of {} was purged at {}", run.id, purged.at),
        )
        .into()),
        None => Ok(()),
    }
}
