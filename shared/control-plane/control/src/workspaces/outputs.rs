//! The outputs that workspaces have published. The control plane decides who gets them, and cannot write them.

use std::collections::BTreeSet;

use plangate_base::ids::WorkspaceId;
use plangate_base::outputs::{
    HEAD_LIMIT, Head, LiveState, OUTPUTS_LIMIT, Offer, Offered, Outputs, OutputsRead, Publication, SOURCES_LIMIT,
};
use plangate_base::untrusted;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::keys::{outputs_head_key, outputs_key};
use plangate_records::protocol::receipt::Planned;
use plangate_records::run::Run;
use plangate_records::settings::workspace::WorkspaceSpec;
use plangate_records::state::StateIdentity;

use crate::documents::{existing_workspace, stored_policy};
use crate::error::Error;
use crate::ports::objects::Objects;
use crate::ports::store::Store;
use crate::table::rows::RunRow;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::last_applied::last_applied;
use crate::workspaces::state_origin::is_written_outside;
use crate::workspaces::state_tracker::StateTrackerRow;

fn invalid(error: impl ToString) -> Error {
    Error::RecordInvalid { what: "the outputs of a workspace", error: error.to_string() }
}

/// What a workspace has published last, if anything.
pub async fn head(objects: &dyn Objects, workspace: &WorkspaceId) -> Result<Option<Head>, Error> {
    let object = objects.get(&outputs_head_key(workspace), None, HEAD_LIMIT as u64).await?;
    object.map(|object| untrusted::parse("head", &object.bytes, HEAD_LIMIT).map_err(invalid)).transpose()
}

/// The outputs of a publication.
///
/// # Errors
/// The bucket does not answer, or the object is missing or has another digest.
pub async fn read(objects: &dyn Objects, workspace: &WorkspaceId, version: &Publication) -> Result<Outputs, Error> {
    let object = objects.get(&outputs_key(workspace, &version.run), None, OUTPUTS_LIMIT as u64).await?;
    let bytes = object.ok_or_else(|| invalid("they are missing"))?.bytes;
    let outputs: Outputs = untrusted::parse("outputs", &bytes, OUTPUTS_LIMIT).map_err(invalid)?;
    if outputs.digest() == version.digest { Ok(outputs) } else { Err(invalid("they have another digest")) }
}

/// The names of the published outputs. `None` before the first publication.
pub(crate) async fn published_names(
    objects: &dyn Objects,
    workspace: &WorkspaceId,
) -> Result<Option<BTreeSet<String>>, Error> {
    let Some(head) = head(objects, workspace).await? else { return Ok(None) };
    Ok(Some(read(objects, workspace, &head.current).await?.values.into_keys().collect()))
}

/// Whether the readers of a workspace wait for outputs that an interrupted apply or a write from outside has not published.
pub(crate) async fn are_awaited(
    store: &dyn Store,
    objects: &dyn Objects,
    workspace: &WorkspaceId,
    spec: &WorkspaceSpec,
) -> Result<bool, Error> {
    if spec.output_readers.is_empty() {
        return Ok(false);
    }
    if are_outdated(store, workspace, spec).await? {
        return Ok(true);
    }
    match head(objects, workspace).await {
        Ok(Some(head)) => Ok(head.changing.is_some()),
        // Before the first publication, there is no head that an apply could mark.
        Ok(None) => {
            let Some(latest) = ApplyHistory::load(store, workspace).await?.latest().cloned() else { return Ok(false) };
            let failure = RunRow::find(store, &latest).await?.and_then(|row| row.run.failure);
            Ok(failure.is_some_and(|failure| failure.reason == FailureReason::ApplyOutcomeUnknown))
        }
        // Only an apply repairs it.
        Err(Error::RecordInvalid { .. }) => Ok(true),
        Err(error) => Err(error),
    }
}

/// Whether a run has found that the team has written its own backend, and no full apply has followed.
async fn are_outdated(store: &dyn Store, workspace: &WorkspaceId, spec: &WorkspaceSpec) -> Result<bool, Error> {
    Ok(spec.backend.is_some() && is_written_outside(store, workspace).await?)
}

/// The names of the workspaces whose outputs `run` has read, and whose states were written outside plangate.
pub(crate) async fn written_outside(store: &dyn Store, run: &Run) -> Result<Vec<String>, Error> {
    let mut names = Vec::new();
    for read in run.reads() {
        // The tracker comes first, because it is small, and mostly decides.
        let is_outside = (read.live && !read.baseline)
            || (is_written_outside(store, &read.workspace).await?
                && existing_workspace(store, &read.workspace).await?.is_some_and(|source| source.backend.is_some()));
        if is_outside {
            names.push(read.name.clone());
        }
    }
    Ok(names)
}

/// What each workspace under `reads` offers to `reader` now.
pub(crate) async fn offers(
    store: &dyn Store,
    objects: &dyn Objects,
    reader: &WorkspaceId,
    spec: &WorkspaceSpec,
) -> Result<Vec<Offer>, Error> {
    let (mut offers, mut room) = (Vec::new(), SOURCES_LIMIT as u64);
    for workspace in spec.reads.iter().map(|read| read.workspace.clone()).collect::<BTreeSet<_>>() {
        let source =
            existing_workspace(store, &workspace).await?.filter(|source| source.output_readers.contains(reader));
        let Some(source) = source else {
            offers.push(Offer { name: workspace.to_string(), workspace, outputs: Offered::NotPermitted, live: None });
            continue;
        };
        // Only such a reader's roles can read the state of another workspace.
        let live = if spec.shared_state().is_some() { live_state(store, &workspace, &source).await? } else { None };
        let is_unpublished = match live {
            Some(_) => source.beside.is_some(),
            None => are_outdated(store, &workspace, &source).await?,
        };

        let mut outputs = Offered::Unpublished;
        if !is_unpublished && let Some(Head { current, .. }) = head(objects, &workspace).await? {
            let bytes = objects.head(&outputs_key(&workspace, &current.run)).await?.map_or(0, |(bytes, _)| bytes);
            outputs = if bytes <= room { Offered::Published(current) } else { Offered::TooLarge };
            room = room.checked_sub(bytes).unwrap_or(room);
        }
        offers.push(Offer { workspace, name: source.name, outputs, live });
    }
    Ok(offers)
}

async fn live_state(
    store: &dyn Store,
    workspace: &WorkspaceId,
    source: &WorkspaceSpec,
) -> Result<Option<LiveState>, Error> {
    let Some(location) = source.shared_state() else { return Ok(None) };
    let policy = stored_policy(store, &source.policy).await?;
    let tracker = StateTrackerRow::load(store, workspace).await?.tracker;
    Ok(Some(LiveState {
        baseline: tracker.unchanged_baseline().and_then(StateIdentity::digest),
        bucket: location.bucket,
        key: location.key,
        withhold: policy.withhold,
        public_values: policy.public_values,
        has_secrets: !source.secrets.is_empty() || source.environment.iter().any(|one| one.parameter.is_some()),
    }))
}

/// What to record of the workspaces that the plan of `run` has read. `None` if one of them was not offered.
pub(crate) fn recorded(run: &Run, planned: &Planned) -> Option<Vec<OutputsRead>> {
    let record = |workspace: &WorkspaceId| {
        let offer = run.sources.iter().find(|offer| offer.workspace == *workspace)?;
        let live = if offer.live.is_some() { planned.live_outputs.get(workspace) } else { None };
        let outputs = match live {
            Some(digest) => Publication { run: run.id.clone(), digest: *digest },
            None => offer.outputs.get().ok()?.clone(),
        };
        let has_baseline = offer.live.as_ref().is_some_and(|live| live.baseline.is_some());
        let baseline = live.is_some() && has_baseline && planned.baselines.contains(workspace);
        let name = offer.name.clone();
        Some(OutputsRead {
            workspace: workspace.clone(),
            name,
            outputs,
            changed: false,
            live: live.is_some(),
            baseline,
        })
    };
    planned.reads.iter().collect::<BTreeSet<_>>().into_iter().map(record).collect()
}

/// Marks the outputs that differ from those which the last applied run of `reader` has read.
pub(crate) async fn mark_changed(
    store: &dyn Store,
    reader: &WorkspaceId,
    reads: &mut [OutputsRead],
) -> Result<(), Error> {
    if !reads.is_empty()
        && let Some(applied) = last_applied(store, reader).await?
    {
        for read in reads {
            read.changed = applied.has_read_other(&read.workspace, read.outputs.digest);
        }
    }
    Ok(())
}
