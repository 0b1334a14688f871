//! A rejection holds for its change, whichever commit, pull request or proposal brings that back. It ends for a resource when people
//! have approved those values in spite of the finding.

use std::collections::BTreeSet;

use plangate_base::ids::RunId;
use plangate_base::time::Timestamp;
use plangate_findings::{Detail, Finding, FindingCode};
use plangate_records::run::{Actor, Run};
use serde::{Deserialize, Serialize};

use super::findings::{Overlap, likeness_to};
use super::stop::{Cause, Stop, can_be_stored};
use super::{Compared, Stops};
use crate::context::StepContext;
use crate::error::Error;
use crate::workspaces::plan_comparison::{AppliedPart, ComparablePlan, Likeness, Moves, replay_applies};

/// Each costs a run the reading of a redacted plan.
const MAX_REJECTIONS: usize = 20;

/// Those of a workspace, oldest first. Unlike its open stops, they are not on the branch, and nobody has to deal with them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Rejections(Vec<Stop>);

/// The rejections that a run was compared with, each by its run.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ComparedRejections(Vec<ComparedRejection>);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct ComparedRejection {
    run: RunId,
    has_older: bool,
    overlap: Overlap,
}

impl ComparedRejections {
    fn overlap(&self, rejection: &Stop) -> Option<&Overlap> {
        let found = self.0.iter().find(|one| one.run == rejection.run && one.has_older == rejection.has_older);
        found.map(|one| &one.overlap)
    }
}

impl Rejections {
    /// Beyond the limit, the oldest one stands for any change. So none is forgotten.
    pub(super) fn add(&mut self, rejected: &Run, by: &Actor, now: Timestamp) {
        self.0.push(Stop::of_run(rejected, Cause::Rejected, by, None, now));
        if self.0.len() > MAX_REJECTIONS {
            let oldest = self.0.remove(0);
            if let Some(next) = self.0.first_mut() {
                next.absorb(oldest);
            }
        }
    }

    pub(super) fn all(&self) -> &[Stop] {
        &self.0
    }

    pub(super) fn has(&self, run: &RunId) -> bool {
        self.0.iter().any(|rejection| rejection.run == *run)
    }

    /// Ends the rejection of a run whose stop was dismissed, unless it also stands for older ones.
    pub(super) fn dismiss(&mut self, run: &RunId) {
        self.0.retain(|rejection| rejection.run != *run || rejection.has_older);
    }

    /// Ends what the approvers of an applied run were `shown`.
    pub(super) fn overrule(&mut self, shown: &ComparedRejections) {
        self.0.retain_mut(|rejection| match shown.overlap(rejection) {
            Some(Overlap::Whole) => false,
            Some(Overlap::Part(Some(remaining))) => {
                rejection.remaining = Some(remaining.clone());
                true
            }
            _ => true,
        });
    }

    pub(super) fn uncompared(&self, compared: &ComparedRejections) -> Vec<&Stop> {
        self.0.iter().filter(|rejection| compared.overlap(rejection).is_none()).collect()
    }
}

/// Returns a finding for each of `rejections` that `plan` may bring back, unless one of the `compared` stops has that finding.
pub(super) async fn compare(
    context: &StepContext<'_>,
    moves: &Moves,
    rejections: &[&Stop],
    plan: &ComparablePlan<'_>,
    compared: &mut Compared,
) -> Result<Vec<Finding>, Error> {
    let mut findings = Vec::new();
    for &rejection in rejections {
        let overlap = Box::pin(overlap(context, moves, rejection, plan)).await?;
        let detail = match overlap {
            Overlap::Nothing => None,
            _ if compared.stops.iter().any(|stop| stop.reports(rejection)) => None,
            Overlap::Part(_) => Some(Detail::RepeatsPartOfStopped(rejection.to_string())),
            Overlap::Whole => Some(Detail::RepeatsStopped(rejection.to_string())),
        };
        findings.extend(detail.map(|detail| Finding::plan(FindingCode::StoppedChange).with(detail)));
        let result = ComparedRejection { run: rejection.run.clone(), has_older: rejection.has_older, overlap };
        compared.rejections.0.push(result);
    }
    Ok(findings)
}

impl Stops {
    /// Who has made the latest rejection that a run may bring back whole, and that has no stop because it was not on the branch then.
    pub(crate) fn repeated_rejection(&self, compared: &ComparedRejections) -> Option<&str> {
        let repeated = self.rejected.0.iter().rfind(|rejection| {
            let has_stop = self.open().iter().any(|stop| stop.run == rejection.run);
            !rejection.has_older && !has_stop && compared.overlap(rejection) == Some(&Overlap::Whole)
        });
        repeated.map(|rejection| rejection.by.as_str())
    }
}

/// How much of the `rejected` run's change the `applies` after it have made. They come oldest first.
pub async fn applied_part(context: &StepContext<'_>, rejected: &Run, applies: &[Run]) -> Result<AppliedPart, Error> {
    let stops = Stops::load(context.store, &rejected.workspace).await?;
    Ok(replay_applies(context, stops.moves(), rejected, applies).await)
}

async fn overlap(
    context: &StepContext<'_>,
    moves: &Moves,
    rejection: &Stop,
    plan: &ComparablePlan<'_>,
) -> Result<Overlap, Error> {
    let (concerned, Likeness { returning, .. }) = likeness_to(context, moves, rejection, plan).await?;
    if !returning.may_overlap(&concerned) {
        return Ok(Overlap::Nothing);
    }
    let remaining: BTreeSet<String> = concerned.without(&returning);
    Ok(if remaining.is_empty() { Overlap::Whole } else { Overlap::Part(Some(remaining).filter(can_be_stored)) })
}
