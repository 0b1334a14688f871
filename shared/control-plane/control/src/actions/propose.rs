//! Proposing a run: stores the run with its first event and an entry in the workspace's ledger, then starts its execution.

use plangate_api::{ErrorCode, NextStep, ProposeRequest};
use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;
use plangate_base::types::{Kind, PlanOptions, StoredObject};
use plangate_records::audit::Chain;
use plangate_records::run::instance_keys::check_proposed_options;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::provenance::{Provenance, RepeatedRun};
use plangate_records::run::{Actor, EarlierRun, Origin, Proposer, Run};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::access::Caller;
use crate::actions::purge::purged_bundle;
use crate::actions::unlock;
use crate::context::StepContext;
use crate::error::{Error, Refusal};
use crate::ports::objects::{Objects, bundle_key};
use crate::ports::store::{Key, Store, Write};
use crate::ports::workflow::Workflow;
use crate::pull_requests::merge_status::MergeStatus;
use crate::runs::open::{Proposal, open};
use crate::runs::{open_runs, unmerged};
use crate::table::keys::{chain_head_key, config_key};
use crate::table::prefetch::PrefetchedStore;
use crate::table::requests::IdempotentRequest;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::{ChainRow, RunRow};
use crate::waiting::earlier_runs;
use crate::workspaces::older_files;

/// Gives the repetition of a partial run the instance keys that its proposer could not read.
pub async fn restore_keys(store: &dyn Store, request: &mut ProposeRequest) -> Result<(), Error> {
    if request.options.is_partial()
        && let Some(first) = &request.derived_from
        && let Some(RunRow { run, .. }) = RunRow::find(store, first).await?
        && run.workspace == request.workspace
    {
        let shown = run.options.for_readers();
        if request.options.target == shown.target && request.options.exclude == shown.exclude {
            request.options.target = run.options.target;
            request.options.exclude = run.options.exclude;
        }
    }
    Ok(())
}

/// Requires that `caller` may send this request to the API. Without `propose`, a CI job can ask only for an ordinary plan.
pub fn permit_request(caller: &Caller, request: &ProposeRequest) -> Result<(), Refusal> {
    let ProposeRequest { workspace, options, .. } = request;
    if request.on_merge.is_some() {
        return permit_on_merge(caller, request);
    }
    if caller.may(Action::Propose, Some(workspace)) || !caller.may_plan(workspace) {
        return permit(caller, workspace, options);
    }
    if request.kind == Kind::PlanOnly && options.is_default() && !request.rollback && !request.undo_drift {
        return Ok(());
    }
    let message = format!(
        "`{}` can start only plan-only runs without options. Any other run requires the `propose` permission",
        caller.person()
    );
    Err(Refusal::new(ErrorCode::NotPermitted, message))
}

/// The permission to plan is enough, because only a merge can propose the apply of such a run.
fn permit_on_merge(caller: &Caller, request: &ProposeRequest) -> Result<(), Refusal> {
    caller.require(Action::PlanPullRequest, Some(&request.workspace))?;
    let asks_for_more = request.make_current || request.rollback || request.undo_drift || request.cancel_waiting;
    let names_more = request.urgent.is_some() || request.derived_from.is_some() || !request.after.is_empty();
    if caller.is_bot()
        && request.kind == Kind::Applicable
        && request.options.is_default()
        && !asks_for_more
        && !names_more
    {
        return Ok(());
    }
    let message =
        "`on_merge` is for the ordinary plan of a bot: the kind must be `applicable`, without options or other runs";
    Err(Refusal::new(ErrorCode::InvalidRequest, message))
}

/// Requires that the merges of a pull request's repository apply their plans in the workspace.
pub fn require_on_merge(spec: &WorkspaceSpec, id: &PullRequestId) -> Result<(), Refusal> {
    if spec.applies_on_merge()
        && spec.pull_requests.as_ref().is_some_and(|rules| rules.repository.is_same(&id.repository))
    {
        return Ok(());
    }
    let message = format!(
        "`{}` does not have `pull_requests.apply: on-merge` for `{}`, so propose a plan-only run",
        spec.name, id.repository
    );
    Err(Refusal::new(ErrorCode::InvalidRequest, message))
}

/// Requires that `caller` may propose a run with these options.
///
/// # Errors
/// The caller may not, no engine accepts the options, or they contain a credential.
pub fn permit(caller: &Caller, workspace: &WorkspaceId, options: &PlanOptions) -> Result<(), Refusal> {
    caller.require(Action::Propose, Some(workspace))?;
    check_proposed_options(options).map_err(|message| Refusal::new(ErrorCode::InvalidRequest, message))?;
    if options.destroy && !caller.may(Action::Destroy, Some(workspace)) {
        let message = "a plan that destroys everything requires the `destroy` permission in addition to `propose`";
        return Err(Refusal::new(ErrorCode::NotPermitted, message));
    }
    if options.is_partial() && !caller.may(Action::Target, Some(workspace)) {
        let message =
            "a plan that targets or excludes resources requires the `target` permission in addition to `propose`";
        return Err(Refusal::new(ErrorCode::NotPermitted, message));
    }
    Ok(())
}

/// Requires that the engine of a workspace has these options.
pub fn require_engine(spec: &WorkspaceSpec, options: &PlanOptions) -> Result<(), Refusal> {
    if options.exclude.is_empty() || spec.engine.can_exclude() {
        return Ok(());
    }
    let message =
        format!("`--exclude` needs OpenTofu 1.9 or newer, and this workspace has {}: use `--target`", spec.engine);
    Err(Refusal::new(ErrorCode::InvalidRequest, message))
}

/// Requires that `caller` may propose the run as urgent, if it is. A second person must approve it, so the first has to be known.
///
/// # Errors
/// The caller may not, or the run cannot be urgent.
pub fn permit_urgent(caller: &Caller, request: &ProposeRequest, proposer: &Proposer) -> Result<(), Refusal> {
    if request.urgent.is_none() {
        let alone = Refusal::new(
            ErrorCode::InvalidRequest,
            "only an urgent run can cancel the run that holds the workspace's lock: propose with `--urgent`",
        );
        return if request.cancel_waiting { Err(alone) } else { Ok(()) };
    }
    let (reason, message) = if !caller.may(Action::Urgent, Some(&request.workspace)) {
        (ErrorCode::NotPermitted, "an urgent run requires the `urgent` permission in addition to `propose`")
    } else if request.kind != Kind::Applicable {
        (
            ErrorCode::InvalidRequest,
            "a plan-only run cannot be urgent, because it never waits for the queue or for the hours in which applies are allowed",
        )
    } else if caller.is_bot() && (proposer.on_behalf_of.is_none() || proposer.unknown_person) {
        (ErrorCode::InvalidRequest, "for an urgent run, a bot must set `on_behalf_of` to a person who has a principal")
    } else {
        return Ok(());
    };
    Err(Refusal::new(reason, message))
}

/// Requires that the settings of a workspace allow an applicable run by `proposer` that no pull request has proposed.
pub fn require_allowed(
    workspace: &WorkspaceId,
    spec: &WorkspaceSpec,
    proposer: &Proposer,
    is_bot: bool,
) -> Result<(), Refusal> {
    require_own_state(spec)?;
    if let Some(rules) = spec.pull_requests.as_ref().filter(|rules| rules.only) {
        let message = format!(
            "this workspace accepts applies only from pull requests of `{}`: open a pull request, or propose a \
             plan-only run. There, `/plangate apply WORKSPACE` takes `--replace`, `--destroy`, `--refresh-only` and \
             `--urgent REASON`",
            rules.repository
        );
        let steps = [NextStep::open_pull_request(workspace)];
        return Err(Refusal::new(ErrorCode::InvalidRequest, message).with(serde_json::json!({ "next_steps": steps })));
    }
    require_person(spec, proposer, is_bot)
}

/// Requires that plangate, and no other tool, writes the workspace's state.
///
/// # Errors
/// The workspace has `beside`.
pub fn require_own_state(spec: &WorkspaceSpec) -> Result<(), Refusal> {
    if spec.beside.is_none() {
        return Ok(());
    }
    let message = format!(
        "`{}` is in side-by-side mode, where plangate makes only plan-only runs and cannot apply or write the state. \
         To allow that, end side-by-side mode (docs/guides/migrating.md#1-create-the-workspaces)",
        spec.name
    );
    Err(Refusal::new(ErrorCode::InvalidRequest, message))
}

/// Requires that the person behind a bot is named, if the workspace requires another one as approver.
///
/// # Errors
/// The bot names no person.
pub fn require_person(spec: &WorkspaceSpec, proposer: &Proposer, is_bot: bool) -> Result<(), Refusal> {
    if is_bot && proposer.on_behalf_of.is_none() && spec.distinct_approver {
        let message = "this workspace requires an approver other than the proposer, so a bot must set `on_behalf_of` to the person that it acts for";
        return Err(Refusal::new(ErrorCode::InvalidRequest, message));
    }
    Ok(())
}

/// The runs in `after` of a request, if `caller` may name them.
pub async fn earlier(
    context: &StepContext<'_>,
    caller: &Caller,
    request: &ProposeRequest,
) -> Result<Vec<EarlierRun>, Error> {
    earlier_runs::named(context.store, caller, request).await
}

/// Prefetches what a proposal reads: the workspace, the answer to an earlier request with this id, and the ledger.
pub async fn prefetch<'a>(
    store: &'a dyn Store,
    request: &ProposeRequest,
    proposer: &Proposer,
    now: Timestamp,
) -> Result<PrefetchedStore<'a>, Error> {
    let idempotent = idempotent(request, proposer, now)?;
    let mut keys = keys(&idempotent, &request.workspace).to_vec();
    keys.push(config_key(DocumentKind::Workspace, request.workspace.as_str()));
    Ok(PrefetchedStore::of(store, &keys).await?)
}

/// The request without what can differ in a repetition. When an interrupted command of a pull request is completed, earlier runs
/// may have ended.
fn idempotent(request: &ProposeRequest, proposer: &Proposer, now: Timestamp) -> Result<IdempotentRequest, Error> {
    let request = ProposeRequest { purpose: None, after: Vec::new(), ..request.clone() };
    IdempotentRequest::new(&proposer.person, &request.request_id, &request, now)
}

fn keys(idempotent: &IdempotentRequest, workspace: &WorkspaceId) -> [Key; 2] {
    [idempotent.key().clone(), chain_head_key(&Chain::Workspace(workspace.clone()))]
}

/// Stores the proposal of an authorized proposer, who called the API, as `run`, and starts its execution. `bucket` is the name of
/// the exchange bucket. The same request again returns the same run, for a day.
///
/// # Errors
/// The bundle is missing, the request id was used for another request, or AWS does not answer.
pub async fn propose(
    context: &StepContext<'_>,
    bucket: &str,
    request: &ProposeRequest,
    proposer: &Proposer,
    after: &[EarlierRun],
    run: &RunId,
) -> Result<Run, Error> {
    let actor = Actor::Person { person: proposer.person.clone(), arn: proposer.arn.clone() };
    propose_as(context, Channel::Api { bucket }, request, (proposer, &actor), after, run).await
}

/// How a proposal has arrived. `bucket` is the name of the exchange bucket.
#[derive(Clone, Copy)]
pub(crate) enum Channel<'a> {
    Api {
        bucket: &'a str,
    },
    PullRequest {
        bucket: &'a str,
        provenance: &'a Provenance,
    },
    /// A repetition of `first`.
    Console {
        first: &'a Run,
    },
}

/// As [`propose`], by a proposer whom the events name as `actor`.
pub(crate) async fn propose_as(
    context: &StepContext<'_>,
    channel: Channel<'_>,
    request: &ProposeRequest,
    (proposer, actor): (&Proposer, &Actor),
    after: &[EarlierRun],
    run: &RunId,
) -> Result<Run, Error> {
    let StepContext { store, workflow, now, .. } = *context;
    let idempotent = idempotent(request, proposer, now)?;
    let proposed = commit(store, run.as_str(), async || {
        let store: &dyn Store = &PrefetchedStore::of(store, &keys(&idempotent, &request.workspace)).await?;
        if let Some(first) = idempotent.first_answer(store).await? {
            let id = first.parse().map_err(|_| Error::RecordInvalid { what: "a request", error: first })?;
            return Ok(Attempt::Done(RunRow::load(store, &id).await?.run));
        }
        let mut writes = vec![idempotent.write(run.as_str())?];
        if request.options.unlock.is_some() {
            writes.push(unlock::accept(context, request, run).await?);
        }
        let mut proposer = proposer.clone();
        let provenance = provenance_of(store, channel, request, &mut proposer).await?;
        let is_recorded = provenance != Provenance::default();
        let proposal = Proposal {
            workspace: &request.workspace,
            kind: request.kind,
            on_merge: request.on_merge.as_ref(),
            bundle: request.bundle,
            origin: request.origin,
            derived_from: request.derived_from.as_ref(),
            options: &request.options,
            purpose: request.purpose.as_ref(),
            provenance: is_recorded.then_some(&provenance),
            after,
            proposer: &proposer,
            actor,
        };
        let context = &StepContext { store, ..*context };
        match channel {
            Channel::Api { bucket } | Channel::PullRequest { bucket, .. } => {
                record(context, bucket, &proposal, run, writes).await
            }
            Channel::Console { first } => Box::pin(record_unless_open(context, &proposal, first, run, writes)).await,
        }
    })
    .await?;
    // A repeated request starts the execution again, because the first start may have been lost.
    start(workflow, &proposed).await;
    Ok(proposed)
}

/// A repetition also adds the people behind its first run to `proposer`.
async fn provenance_of(
    store: &dyn Store,
    channel: Channel<'_>,
    request: &ProposeRequest,
    proposer: &mut Proposer,
) -> Result<Provenance, Error> {
    let mut provenance = match channel {
        Channel::PullRequest { provenance, .. } => provenance.clone(),
        Channel::Api { .. } | Channel::Console { .. } => Provenance::default(),
    };
    let first = repeated(store, request).await?;
    provenance.rollback = request.rollback || first.as_ref().is_some_and(Run::is_rollback);
    // A rollback to a run that undid drift has another aim, and a mark of its own.
    let undoes_drift = request.undo_drift || !request.rollback && first.as_ref().is_some_and(Run::undoes_drift);
    if request.urgent.is_some() || undoes_drift {
        (provenance.urgent, provenance.undoes_drift) = (request.urgent.clone(), undoes_drift);
    }
    if request.cancel_waiting {
        provenance.cancels_waiting = true;
    }
    if request.make_current {
        require_no_changes(request, first.as_ref())?;
        provenance.makes_current = true;
    }
    // In a pull request, the forge names the people behind a plan.
    if !matches!(channel, Channel::PullRequest { .. })
        && let Some(first) = first
    {
        provenance.differs_from = Box::pin(older_files::differing_branch(store, request, &first)).await?;
        let is_reviewed = request.rollback && is_reviewed_merge(store, &first).await?;
        inherit_proposers(proposer, &first, request.rollback, is_reviewed);
        provenance.repeats = Some(RepeatedRun { reviewed: is_reviewed, ..RepeatedRun::of(&first) });
    }
    Ok(provenance)
}

/// Whether `run` is a pipeline's plan without changes, of a pull request that was reviewed and merged.
async fn is_reviewed_merge(store: &dyn Store, run: &Run) -> Result<bool, Error> {
    let can_be = run.has_matched_without_apply() && !run.is_from_forge();
    Ok(can_be && MergeStatus::find(store, run).await? == Some(MergeStatus::Reviewed))
}

/// Adds the people who cannot approve a repetition of `first`, because its configuration is only their word.
fn inherit_proposers(proposer: &mut Proposer, first: &Run, is_rollback: bool, is_reviewed: bool) {
    if is_rollback && first.was_applied_with_second_person() {
        return;
    }
    if is_reviewed {
        // The review covers the commit. Only the uploader knows that the bundle was made from it.
        let uploader =
            Proposer { on_behalf_of: None, unknown_person: false, changed_by: Vec::new(), ..first.proposer.clone() };
        proposer.inherit(&uploader);
        return;
    }
    // The plans of a pipeline need not name the author.
    let is_anonymous = first.is_preview()
        && first.origin == Origin::Ci
        && first.proposer.on_behalf_of.is_none()
        && proposer.on_behalf_of.is_none();
    proposer
        .inherit(&Proposer { unknown_person: first.proposer.unknown_person || is_anonymous, ..first.proposer.clone() });
}

/// The run in `derived_from`, if the request has its bundle.
async fn repeated(store: &dyn Store, request: &ProposeRequest) -> Result<Option<Run>, Error> {
    let Some(other) = &request.derived_from else { return Ok(None) };
    match RunRow::find(store, other).await?.filter(|row| row.run.workspace == request.workspace) {
        Some(row) => Ok(Some(row.run).filter(|run| run.bundle.digest == request.bundle)),
        None => {
            let message = "`derived_from` is not a run of this workspace";
            Err(Refusal::new(ErrorCode::InvalidRequest, message).into())
        }
    }
}

fn require_no_changes(request: &ProposeRequest, first: Option<&Run>) -> Result<(), Refusal> {
    let matches = first.is_some_and(|first| first.status == Status::NoChanges && first.options.is_default());
    if matches && request.kind == Kind::Applicable && request.options.is_default() {
        return Ok(());
    }
    let message = "a configuration can be made current only from a run that finished with the status `no_changes` and had no plan options";
    Err(Refusal::new(ErrorCode::InvalidRequest, message))
}

/// The transaction that stores a proposal as `run`, together with writes of the caller.
///
/// # Errors
/// The bundle is missing (a refusal), or AWS does not answer.
pub(crate) async fn record(
    context: &StepContext<'_>,
    bucket: &str,
    proposal: &Proposal<'_>,
    run: &RunId,
    with: Vec<Write>,
) -> Result<Attempt<Run>, Error> {
    let bundle = match proposal.options.unlock {
        Some(_) => unlock::no_bundle(bucket, proposal.workspace),
        None => uploaded_bundle(context.store, context.objects, bucket, proposal.workspace, proposal.bundle).await?,
    };
    record_with(context, proposal, bundle, run, with).await
}

/// As [`record`], with the bundle of `first`. It does not ask S3, because the console must not read bundles.
pub(crate) async fn record_again(
    context: &StepContext<'_>,
    proposal: &Proposal<'_>,
    first: &Run,
    run: &RunId,
    with: Vec<Write>,
) -> Result<Attempt<Run>, Error> {
    require_bundle(context.store, first).await?;
    record_with(context, proposal, first.bundle.clone(), run, with).await
}

/// As [`record_again`], unless an open run does the same already. That one is then the answer.
async fn record_unless_open(
    context: &StepContext<'_>,
    proposal: &Proposal<'_>,
    first: &Run,
    run: &RunId,
    with: Vec<Write>,
) -> Result<Attempt<Run>, Error> {
    // The search and the proposal read one version of the ledger, so a proposal in between makes the transaction fail.
    let ledger = [chain_head_key(&Chain::Workspace(first.workspace.clone()))];
    let mut store = PrefetchedStore::of(context.store, &ledger).await?;
    store.reuse(ledger);

    let new = proposal.to_run(first.bundle.clone(), run, context.now);
    match open_runs::duplicate_of(&store, &new).await? {
        Some(open) => Ok(Attempt::Done(open)),
        None => record_again(&StepContext { store: &store, ..*context }, proposal, first, run, with).await,
    }
}

/// Requires that the bundle of `first` is not purged.
pub(crate) async fn require_bundle(store: &dyn Store, first: &Run) -> Result<(), Error> {
    let purged = purged_bundle(store, &first.workspace, &first.bundle.digest).await?;
    // A run after the purge has uploaded the bundle again.
    if let Some(purged) = purged.filter(|purged| purged.at >= first.proposed_at) {
        let message = format!("the configuration of {} was purged at {}", first.id, purged.at);
        return Err(Refusal::new(ErrorCode::BundleMissing, message).into());
    }
    Ok(())
}

/// As [`record`], for a bundle that an earlier run names. `admit` checks that it is still there.
pub(crate) async fn record_with(
    context: &StepContext<'_>,
    proposal: &Proposal<'_>,
    bundle: StoredObject,
    run: &RunId,
    with: Vec<Write>,
) -> Result<Attempt<Run>, Error> {
    let StepContext { store, now, .. } = *context;
    let mut new = proposal.to_run(bundle, run, now);
    let earlier = unmerged::earlier_plan(store, &new).await?;
    if let Some(on_merge) = &mut new.on_merge {
        on_merge.earlier = earlier;
    }
    let mut ledger = ChainRow::of_workspace(store, proposal.workspace).await?;

    let mut writes = open(context, &mut ledger, &new, proposal.actor)?;
    writes.extend(unmerged::add(store, &new, now).await?);
    writes.extend(with);
    writes.extend(ledger.writes()?);
    Ok(Attempt::Write(writes, new))
}

/// The bundle in the exchange bucket, by the checksum that S3 itself computed.
async fn uploaded_bundle(
    store: &dyn Store,
    objects: &dyn Objects,
    bucket: &str,
    workspace: &WorkspaceId,
    digest: Digest,
) -> Result<StoredObject, Error> {
    let key = bundle_key(workspace, &digest);
    match objects.head(&key).await? {
        Some((bytes, Some(found))) if found == digest => {
            Ok(StoredObject { bucket: bucket.to_owned(), key, version_id: None, digest, bytes })
        }
        _ => {
            let message = match purged_bundle(store, workspace, &digest).await? {
                Some(purged) => format!("the configuration bundle `{digest}` was purged at {}", purged.at),
                None => format!("the configuration bundle `{digest}` was not uploaded completely, or it has expired"),
            };
            Err(Refusal::new(ErrorCode::BundleMissing, message).into())
        }
    }
}

/// Starts a run's execution if it has none. If the start fails, the sweeper repeats it.
pub(crate) async fn start(workflow: &dyn Workflow, run: &Run) {
    if run.status == Status::Proposed
        && let Err(error) = workflow.start(run).await
    {
        tracing::warn!(run = %run.id, %error, "the execution was not started; the sweeper will start it");
    }
}
