//! Pauses a workspace, and the downstream workspaces that the change affects.

use plangate_base::ids::WorkspaceId;
use plangate_records::audit::{Chain, EventKind};
use plangate_records::run::Actor;
use plangate_records::settings::workspace::WorkspaceSpec;

use super::cause::PauseCause;
use super::downstream::AffectedWorkspaces;
use super::record::WorkspacePause;
use crate::context::StepContext;
use crate::documents::existing_workspace;
use crate::error::Error;
use crate::ports::store::Write;
use crate::table::keys::{chain_head_key, news_key, pause_key};
use crate::table::prefetch::PrefetchedStore;
use crate::table::retry::{Attempt, commit};
use crate::table::rows::ChainRow;
use crate::workspaces::news::{News, NewsEvent};

/// Each takes three of the 100 items of a transaction, and the end of a run needs some too.
const MAX_WORKSPACES_PER_TRANSACTION: usize = 15;

/// Something that pauses a workspace.
#[derive(Debug)]
pub(crate) struct PauseEvent {
    pub(crate) cause: PauseCause,
    pub(crate) affected: AffectedWorkspaces,
    pub(crate) by: Actor,
}

/// Returns the writes that add `event` to `pause` and pause downstream, for the transaction that records the event itself. `ledger`
/// belongs to the same workspace and the same transaction.
///
/// Downstream workspaces beyond one transaction are paused at once, so that no crash can leave one following after the event. If the
/// caller's transaction then loses a race, they require one approval too many.
pub(crate) async fn begin(
    context: &StepContext<'_>,
    mut pause: WorkspacePause,
    ledger: &mut ChainRow,
    event: &PauseEvent,
) -> Result<Vec<Write>, Error> {
    let StepContext { store, now, .. } = *context;
    let origin = pause.workspace.clone();
    let Some(spec) = existing_workspace(store, &origin).await? else { return Ok(Vec::new()) };
    let downstream = event.affected.downstream_of(store, &origin, &spec).await?;
    let from_upstream = PauseCause { upstream: Some(spec.name.clone()), ..event.cause.clone() };

    let mut chunks = downstream.chunks(MAX_WORKSPACES_PER_TRANSACTION);
    let together = chunks.next().unwrap_or_default();
    for chunk in chunks {
        commit(store, origin.as_str(), async || {
            let writes = pause_downstream(context, chunk, &from_upstream, &event.by).await?;
            Ok(if writes.is_empty() { Attempt::Done(()) } else { Attempt::Write(writes, ()) })
        })
        .await?;
    }
    let mut writes = pause_downstream(context, together, &from_upstream, &event.by).await?;

    add(context, &mut pause, ledger, &event.cause, &event.by)?;
    writes.push(pause.put()?);

    let all = [(&origin, &spec)].into_iter().chain(downstream.iter().map(|(id, spec)| (id, spec)));
    let named = all.filter(|(_, spec)| spec.approves_automatically() && spec.slack.is_some());
    let workspaces = Vec::from_iter(named.map(|(id, _)| id.clone()));
    if !workspaces.is_empty() {
        let cause = if event.cause.kind.is_withdrawal() { &event.cause } else { &from_upstream };
        let news = News { topic: cause.topic(), event: NewsEvent::Paused { cause: cause.to_string() }, workspaces };
        writes.push(news.put(news_key(&origin, &format!("{}/{}", now.unix_seconds(), pause.count())), now)?);
    }
    Ok(writes)
}

async fn pause_downstream(
    context: &StepContext<'_>,
    workspaces: &[(WorkspaceId, WorkspaceSpec)],
    cause: &PauseCause,
    by: &Actor,
) -> Result<Vec<Write>, Error> {
    let keys = workspaces.iter().flat_map(|(id, _)| [pause_key(id), chain_head_key(&Chain::Workspace(id.clone()))]);
    let store = PrefetchedStore::of(context.store, &Vec::from_iter(keys)).await?;

    let mut writes = Vec::new();
    for (id, _) in workspaces {
        let read = async { Ok((WorkspacePause::load(&store, id).await?, ChainRow::of_workspace(&store, id).await?)) };
        let (mut pause, mut ledger) = match read.await {
            // No run gets through a workspace with such an item.
            Err::<_, Error>(error) if error.is_unreadable() => continue,
            read => read?,
        };
        add(context, &mut pause, &mut ledger, cause, by)?;
        writes.push(pause.put()?);
        writes.extend(ledger.writes()?);
    }
    Ok(writes)
}

fn add(
    context: &StepContext<'_>,
    pause: &mut WorkspacePause,
    ledger: &mut ChainRow,
    cause: &PauseCause,
    by: &Actor,
) -> Result<(), Error> {
    if pause.add(cause.clone()) {
        ledger.append(
            context.now,
            by,
            EventKind::PauseCauseAdded { cause: cause.to_string(), run: cause.run.clone() },
        )?;
    }
    Ok(())
}
