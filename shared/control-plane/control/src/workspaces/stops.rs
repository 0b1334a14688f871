//! What people have stopped in a workspace. A merge applies all that its branch has, so without this memory the next unrelated
//! merge would bring a stopped change back. See docs/guides/stops.md.

mod changes;
mod findings;
mod moves;
mod rejections;
mod run_end;
mod stop;
mod withdrawn;

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::purpose::PullRequestId;
use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_findings::Finding;
use plangate_records::run::Run;
use serde::{Deserialize, Serialize};

pub(crate) use self::changes::end_overruled;
pub use self::changes::{end_absent, end_recovered, note_merge};
pub(crate) use self::findings::ComparedStop;
pub use self::findings::refused_merge;
pub(crate) use self::rejections::ComparedRejections;
use self::rejections::Rejections;
pub use self::rejections::applied_part;
pub(crate) use self::run_end::{overrules, record_end};
pub use self::stop::{Cause, Stop, StoppedMerge, UpstreamGap};
pub(crate) use self::stop::{change_name, people_behind, permit_approver, permit_dismissal, rolls_back};
use self::withdrawn::WithdrawnChanges;
pub(crate) use self::withdrawn::findings_of_older_review;
pub use self::withdrawn::{WithdrawnChange, remember_withdrawn};
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::store::{Item, MOST_KEYS, Store, Write};
use crate::table::keys::stops_key;
use crate::table::rows;
use crate::workspaces::plan_comparison::{Moves, PlanBytes};

/// How many open stops are told apart. Each costs a run the reading of a projection.
const MOST_OPEN: usize = 20;

/// How many ended stops of merges are remembered.
const MOST_ENDED: usize = 200;

const WITHDRAWN_ATTRIBUTE: &str = "withdrawn";
const REJECTED_ATTRIBUTE: &str = "rejected";
const MOVES_ATTRIBUTE: &str = "moves";

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Stored {
    /// The oldest first.
    open: Vec<Stop>,
    /// A merge stays as it was, so each look at it would find its stop again.
    ended_merges: Vec<(PullRequestId, Cause)>,
}

/// What a run was compared with.
#[derive(Debug, Clone, Default)]
pub(crate) struct Compared {
    pub(crate) stops: Vec<ComparedStop>,
    pub(crate) rejections: ComparedRejections,
}

/// Compares `run` with the open stops and the rejections that are not in `compared` yet, and returns their findings.
pub(crate) async fn compare(
    context: &StepContext<'_>,
    stops: &Stops,
    run: &Run,
    compared: &mut Compared,
) -> Result<Vec<Finding>, Error> {
    if run.kind != Kind::Applicable || run.unlocks() {
        return Ok(Vec::new());
    }
    let open = findings::uncompared(context, stops, run, &mut compared.stops).await?;
    let rejections = stops.rejected.uncompared(&compared.rejections);
    if open.is_empty() && rejections.is_empty() {
        return Ok(Vec::new());
    }

    let bytes = PlanBytes::read(context.objects, run).await;
    let plan = bytes.parse();
    let mut found =
        Box::pin(findings::compare(context, &stops.moves, &open, (run, &plan), &mut compared.stops)).await?;
    found.extend(Box::pin(rejections::compare(context, &stops.moves, &rejections, &plan, compared)).await?);
    Ok(found)
}

/// The stops of a workspace.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Stops {
    stored: Stored,
    withdrawn: WithdrawnChanges,
    rejected: Rejections,
    moves: Moves,
    version: u64,
}

impl Stops {
    pub(crate) fn of(item: Option<&Item>) -> Result<Self, Error> {
        let Some(item) = item else { return Ok(Self::default()) };
        let withdrawn = rows::read_attribute(item, WITHDRAWN_ATTRIBUTE)?;
        let rejected = rows::read_attribute(item, REJECTED_ATTRIBUTE)?;
        let moves = rows::read_attribute(item, MOVES_ATTRIBUTE)?;
        Ok(Self { stored: rows::read(item)?, withdrawn, rejected, moves, version: item.version })
    }

    /// Reads the stops of a workspace.
    pub async fn load(store: &dyn Store, workspace: &WorkspaceId) -> Result<Self, Error> {
        Self::of(store.get(&stops_key(workspace)).await?.as_ref())
    }

    /// The stops of workspaces, in their order.
    pub async fn load_all(store: &dyn Store, workspaces: &[&WorkspaceId]) -> Result<Vec<Self>, Error> {
        let mut found = Vec::with_capacity(workspaces.len());
        for ids in workspaces.chunks(MOST_KEYS) {
            let keys: Vec<_> = ids.iter().map(|id| stops_key(id)).collect();
            for item in store.get_all(&keys).await? {
                found.push(Self::of(item.as_ref())?);
            }
        }
        Ok(found)
    }

    /// The stops that have not ended, the oldest first.
    pub fn open(&self) -> &[Stop] {
        &self.stored.open
    }

    pub(crate) const fn moves(&self) -> &Moves {
        &self.moves
    }

    /// Beyond the limit, the oldest two become one stop. So none is forgotten.
    fn add(&mut self, stop: Stop) {
        let open = &mut self.stored.open;
        open.push(stop);
        if open.len() > MOST_OPEN {
            let oldest = open.remove(0);
            if let Some(next) = open.first_mut() {
                next.absorb(oldest);
            }
        }
    }

    /// Ends the stops for which `has_ended` holds, and returns them.
    pub(crate) fn end(&mut self, has_ended: impl Fn(&Stop) -> bool) -> Vec<Stop> {
        let ended: Vec<Stop> = self.stored.open.extract_if(.., |stop| has_ended(stop)).collect();
        let merges = &mut self.stored.ended_merges;
        merges.extend(ended.iter().filter_map(Stop::merge));
        merges.drain(..merges.len().saturating_sub(MOST_ENDED));
        self.withdrawn.forget_cancels_of(&ended);
        ended
    }

    /// As [`Self::end`], for a person who lets the changes come back. That ends their rejections too.
    pub(crate) fn dismiss(&mut self, is_meant: impl Fn(&Stop) -> bool) -> Vec<Stop> {
        let ended = self.end(is_meant);
        ended.iter().for_each(|stop| self.rejected.dismiss(&stop.run));
        ended
    }

    /// Adds the stop of a merge, unless it is known. Returns whether that has changed something.
    fn add_merge(&mut self, stop: Stop) -> bool {
        let Some(merge) = stop.merge() else { return false };
        let is_open = self.open().iter().any(|one| one.merge().as_ref() == Some(&merge));
        let is_new = !is_open && !self.stored.ended_merges.contains(&merge);
        if is_new {
            self.add(stop);
        }
        is_new
    }

    /// Adds the stop of a merge that `by` has rejected or canceled without an apply, unless it has one. Returns whether it is new.
    pub(crate) fn add_withdrawn_merge(
        &mut self,
        id: &PullRequestId,
        (cause, by): (Cause, &str),
        merge: &StoppedMerge,
        now: Timestamp,
    ) -> bool {
        let is_known = |stop: &Stop| stop.cancels(id.number) || (stop.cause == cause && stop.run == merge.plan);
        let is_new = !self.open().iter().any(is_known);
        if is_new {
            let mut stop = Stop::of_merge(id, cause, merge, now);
            by.clone_into(&mut stop.by);
            self.add(stop);
        }
        is_new
    }

    /// The rejected runs of a pull request that have an open stop, newest first.
    pub fn rejected_runs<'a>(&'a self, id: &'a PullRequestId) -> impl Iterator<Item = &'a RunId> {
        let is_own = |stop: &&Stop| stop.pull_request.as_ref().is_some_and(|own| own.is_same(id));
        self.open().iter().rev().filter(|stop| stop.cause == Cause::Rejected).filter(is_own).map(|stop| &stop.run)
    }

    /// Takes back the stop of a merge whose cause is gone, such as a missing review. Returns whether it was open.
    fn withdraw_merge(&mut self, id: &PullRequestId, cause: Cause) -> bool {
        let (merge, before) = (Some((id.clone(), cause)), self.open().len());
        self.stored.open.retain(|stop| stop.merge() != merge || stop.has_older);
        self.open().len() < before
    }

    /// The condition that they have not changed since they were read.
    pub(crate) fn check(&self, workspace: &WorkspaceId) -> Write {
        Write::Check(stops_key(workspace), self.version)
    }

    pub(crate) fn put(&self, workspace: &WorkspaceId) -> Result<Write, Error> {
        let mut item = Item::new(stops_key(workspace), rows::write("the stops", &self.stored)?);
        rows::write_attribute(&mut item, WITHDRAWN_ATTRIBUTE, &self.withdrawn)?;
        rows::write_attribute(&mut item, REJECTED_ATTRIBUTE, &self.rejected)?;
        rows::write_attribute(&mut item, MOVES_ATTRIBUTE, &self.moves)?;
        Ok(Write::Put(Item { version: self.version, ..item }))
    }
}
