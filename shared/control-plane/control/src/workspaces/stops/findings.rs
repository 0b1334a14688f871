//! Which stops a run has to show to a person.

use std::collections::BTreeSet;

use plangate_base::ids::RunId;
use plangate_base::purpose::PullRequestId;
use plangate_findings::{Detail, Finding, FindingCode};
use plangate_records::run::Run;
use serde::{Deserialize, Serialize};

use super::Stops;
use super::stop::{Cause, Stop, can_be_stored};
use crate::context::StepContext;
use crate::error::Error;
use crate::ports::objects::Objects;
use crate::ports::store::Store;
use crate::pull_requests::records;
use crate::table::rows::RunRow;
use crate::workspaces::branch_facts::{BranchFacts, BranchHead};
use crate::workspaces::plan_comparison::{ComparablePlan, Likeness, Moves, PlanBytes, StoppedPlan, Touched, keeps};

/// How much of a stopped change a run may bring back.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum Overlap {
    Nothing,
    /// With the addresses that the run leaves alone, unless they are too many.
    Part(Option<BTreeSet<String>>),
    Whole,
}

/// A stop that a run was compared with.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ComparedStop {
    run: RunId,
    pull_request: Option<u64>,
    cause: Cause,
    has_older: bool,
    overlap: Overlap,
}

impl ComparedStop {
    fn is_about(&self, stop: &Stop) -> bool {
        self.run == stop.run
            && self.pull_request == stop.pull_request.as_ref().map(|id| id.number)
            && self.cause == stop.cause
            && self.has_older == stop.has_older
    }

    /// Whether the run has a finding about this stop that says all there is to say about `rejection`.
    pub(super) fn reports(&self, rejection: &Stop) -> bool {
        let is_same = self.run == rejection.run && self.cause == rejection.cause && !rejection.has_older;
        is_same && self.overlap != Overlap::Nothing
    }
}

/// The open stops that concern `run` and are not in `compared` yet. Those that have ended leave `compared`.
pub(super) async fn uncompared<'s>(
    context: &StepContext<'_>,
    stops: &'s Stops,
    run: &Run,
    compared: &mut Vec<ComparedStop>,
) -> Result<Vec<&'s Stop>, Error> {
    compared.retain(|known| stops.open().iter().any(|stop| known.is_about(stop)));
    let is_new = |stop: &&Stop| !compared.iter().any(|known| known.is_about(stop));
    let mut new: Vec<&Stop> = stops
        .open()
        .iter()
        .filter(is_new)
        .filter(|stop| !contains_fix(run, stop) && !stop.is_renewed_by(run))
        .collect();
    if new.iter().any(|stop| stop.cause.is_withdrawal()) {
        let facts = BranchFacts::find(context.store, run).await?;
        new.retain(|stop| !stop.cause.is_withdrawal() || !is_of_later_merge(facts.as_ref(), stop));
    }
    Ok(new)
}

/// Returns a finding for each of `stops`, unless the run is known to change nothing that the stopped change has touched.
pub(super) async fn compare(
    context: &StepContext<'_>,
    moves: &Moves,
    stops: &[&Stop],
    (run, plan): (&Run, &ComparablePlan<'_>),
    compared: &mut Vec<ComparedStop>,
) -> Result<Vec<Finding>, Error> {
    let mut findings = Vec::new();
    for &stop in stops {
        let (stopped, Likeness { changed, returning }) = Box::pin(likeness_to(context, moves, stop, plan)).await?;
        let remaining = stopped.without(&changed);
        // Other runs may have applied the rest since, and the pull request itself has all that is left of its change.
        let is_own = !stop.has_older
            && run.pull_request().zip(stop.pull_request.as_ref()).is_some_and(|(own, id)| own.id.is_same(id));

        let overlap = if !changed.may_overlap(&stopped) {
            Overlap::Nothing
        } else if is_own || remaining.is_empty() {
            Overlap::Whole
        } else {
            Overlap::Part(Some(remaining).filter(can_be_stored))
        };
        findings.extend(match overlap {
            Overlap::Nothing => None,
            _ if !returning.may_overlap(&stopped) => Some(finding(Detail::CorrectsStopped, stop)),
            Overlap::Whole => Some(finding(Detail::RepeatsStopped, stop)),
            Overlap::Part(_) => Some(finding(Detail::RepeatsPartOfStopped, stop)),
        });

        let pull_request = stop.pull_request.as_ref().map(|id| id.number);
        compared.push(ComparedStop {
            run: stop.run.clone(),
            pull_request,
            cause: stop.cause,
            has_older: stop.has_older,
            overlap,
        });
    }
    Ok(findings)
}

/// Whether the stopped change came to the branch after the commit that `facts` are about. A run of that commit does not contain it,
/// even if it changes the same resources.
pub(super) fn is_of_later_merge(facts: Option<&BranchFacts>, stop: &Stop) -> bool {
    let Some((facts, id)) = facts.zip(stop.pull_request.as_ref()) else { return false };
    !stop.has_older
        && facts.head != BranchHead::Same
        && facts.later.iter().any(|change| change.pull_request == Some(id.number))
}

/// Returns the addresses that `stop` concerns, and how `plan` relates to it.
pub(super) async fn likeness_to(
    context: &StepContext<'_>,
    moves: &Moves,
    stop: &Stop,
    plan: &ComparablePlan<'_>,
) -> Result<(Touched, Likeness), Error> {
    let bytes = read_plan(context, stop).await?;
    let stopped = parse_plan(&bytes, stop);
    let concerned = stopped.touched.clone();
    Ok((concerned, StoppedPlan::new(stopped, stop.side(), moves, stop.at).likeness(plan)))
}

/// How much of `stop` the approvers of `run` were shown.
pub(super) fn shown_overlap<'a>(run: &Run, compared: &'a [ComparedStop], stop: &Stop) -> &'a Overlap {
    match compared.iter().find(|known| known.is_about(stop)) {
        Some(known) => &known.overlap,
        // Release 0.4 recorded only the text.
        None if run.findings().contains(&(&finding(Detail::RepeatsStopped, stop)).into()) => &Overlap::Whole,
        None => &Overlap::Nothing,
    }
}

pub(super) async fn touched_by(context: &StepContext<'_>, stop: &Stop) -> Result<Touched, Error> {
    let bytes = read_plan(context, stop).await?;
    Ok(parse_plan(&bytes, stop).touched)
}

async fn read_plan(context: &StepContext<'_>, stop: &Stop) -> Result<PlanBytes, Error> {
    let planned = if stop.has_older { None } else { planned(context.store, &stop.run).await? };
    Ok(match planned {
        Some(run) => PlanBytes::read(context.objects, &run).await,
        None => PlanBytes::UNKNOWN,
    })
}

fn parse_plan<'a>(bytes: &'a PlanBytes, stop: &Stop) -> ComparablePlan<'a> {
    let mut plan = bytes.parse();
    if let Some(addresses) = &stop.remaining {
        plan.touched = Touched::These(addresses.clone());
    }
    plan
}

/// The run, if it has a projection, or else the plan of the same bundle that it was proposed from.
pub(super) async fn planned(store: &dyn Store, id: &RunId) -> Result<Option<Run>, Error> {
    let Some(RunRow { run, .. }) = RunRow::find(store, id).await? else { return Ok(None) };
    if run.projection.is_some() {
        return Ok(Some(run));
    }
    let Some(source) = &run.derived_from else { return Ok(None) };
    let source = RunRow::find(store, source).await?.map(|row| row.run);
    let is_alike = |one: &Run| one.bundle.digest == run.bundle.digest && one.options == run.options;
    // An older applicable run has planned against another state, such as the one to which a rollback returns.
    Ok(source.filter(|one| (one.is_preview() || one.outdated().is_some()) && one.projection.is_some() && is_alike(one)))
}

/// Whether the forge has confirmed that a pull request contains the urgent fix of another one. A fix from the command line can have
/// values that are in no commit.
pub(super) fn contains_fix(run: &Run, stop: &Stop) -> bool {
    let is_fix_of_pull_request = stop.cause == Cause::UrgentFix && !stop.has_older && stop.pull_request.is_some();
    is_fix_of_pull_request && run.pull_request().is_some_and(|source| source.includes.contains(&stop.run))
}

/// A merged pull request that a person has rejected or canceled, and whose whole change the `run` of another one may bring back. Once
/// a part is reverted, people have answered the stop, and the approver judges the rest by its finding.
pub async fn refused_merge(
    store: &dyn Store,
    objects: &dyn Objects,
    run: &Run,
) -> Result<Option<PullRequestId>, Error> {
    // Most plans need no request.
    if !run.findings().iter().any(|one| FindingCode::of_code(&one.reason) == Some(FindingCode::StoppedChange)) {
        return Ok(None);
    }
    let is_repeated = |stop: &&Stop| {
        let relations = [Detail::RepeatsStopped, Detail::RepeatsPartOfStopped];
        stop.cause.is_withdrawal()
            && relations.into_iter().any(|relation| run.findings().contains(&(&finding(relation, stop)).into()))
    };

    let stops = Stops::load(store, &run.workspace).await?;
    for stop in stops.open().iter().filter(is_repeated) {
        let Some(id) = &stop.pull_request else { continue };
        let is_other = |own: PullRequestId| own.repository.is_same(&id.repository) && own.number != id.number;
        let record = records::find(store, id).await?;
        let is_unapplied = record.merged && record.unapplied.contains_key(&run.workspace);
        if !is_unapplied || !run.pull_request_id().is_some_and(is_other) {
            continue;
        }
        let is_kept = match planned(store, &stop.run).await? {
            Some(stopped) => keeps(objects, &stopped, run).await,
            None => None,
        };
        if is_kept != Some(false) {
            return Ok(Some(id.clone()));
        }
    }
    Ok(None)
}

fn finding(relation: fn(String) -> Detail, stop: &Stop) -> Finding {
    Finding::plan(FindingCode::StoppedChange).with(relation(stop.to_string()))
}
