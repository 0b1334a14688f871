//! Which stops a run has to show to a person.

use plangate_base::types::Kind;
use plangate_guardrails::{Finding, Reason};
use plangate_records::run::Run;

use super::Stops;
use super::stop::Stop;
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
    if run.kind != Kind::Applicable || stops.open().is_empty() {
        return Ok(Vec::new());
    }
    let touched = Touched::by_run(objects, run).await;
    let mut findings = Vec::new();
    for stop in stops.open() {
        let stopped = Touched::by_stop(store, objects, stop).await?;
        if !touched.may_overlap(&stopped) {
            continue;
        }
        let is_part = stop.is_in_branch && touched.is_part_of(&stopped);
        findings.push(if is_part { finding(format!("a part of {stop}")) } else { finding_of_whole(stop) });
    }
    Ok(findings)
}

/// The finding whose approval ends the stop.
pub(super) fn finding_of_whole(stop: &Stop) -> Finding {
    finding(stop.to_string())
}

const fn finding(what: String) -> Finding {
    Finding { reason: Reason::StoppedChange, address: None, path: Some(what) }
}
