//! Which stops a run has to show to a person.

use plangate_base::types::Kind;
use plangate_guardrails::{Finding, Reason};
use plangate_records::run::Run;

use super::Stops;
use super::stop::{Cause, Stop};
use super::touched::Touched;
use crate::error::Error;
use crate::ports::objects::Objects;
use crate::ports::store::Store;

/// A finding for each open stop, unless `run` is known to change nothing that the stopped change has touched.
pub(crate) async fn findings(
    store: &dyn Store,
    objects: &dyn Objects,
    stops: &Stops,
    run: &Run,
) -> Result<Vec<Finding>, Error> {
    if run.kind != Kind::Applicable || run.unlocks() || stops.open().is_empty() {
        return Ok(Vec::new());
    }
    let touched = Touched::by_run(objects, run).await;
    let mut findings = Vec::new();
    for stop in stops.open().iter().filter(|stop| !contains_fix(run, stop) && !stop.is_renewed_by(run)) {
        let stopped = Touched::by_stop(store, objects, stop).await?;
        if !touched.may_overlap(&stopped) {
            continue;
        }
        // Other runs may have applied the rest since, and the pull request itself has all that is left of its change.
        let is_own = !stop.has_older
            && run.pull_request().zip(stop.pull_request.as_ref()).is_some_and(|(own, id)| own.id.is_same(id));
        let is_part = !is_own && touched.is_part_of(&stopped);
        findings.push(if is_part { finding(format!("a part of {stop}")) } else { finding_of_whole(stop) });
    }
    Ok(findings)
}

/// Whether the forge has confirmed that a pull request contains the urgent fix of another one. A fix from the command line can have
/// values that are in no commit.
fn contains_fix(run: &Run, stop: &Stop) -> bool {
    let is_fix_of_pull_request = stop.cause == Cause::UrgentFix && !stop.has_older && stop.pull_request.is_some();
    is_fix_of_pull_request && run.pull_request().is_some_and(|source| source.includes.contains(&stop.run))
}

/// The finding whose approval ends the stop.
pub(super) fn finding_of_whole(stop: &Stop) -> Finding {
    finding(stop.to_string())
}

const fn finding(what: String) -> Finding {
    Finding { reason: Reason::StoppedChange, address: None, path: Some(what) }
}
