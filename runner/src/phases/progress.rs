//! Counts how much of a failed apply was done. Only numbers leave the log, so comments and channels can show them (`R54`).

use plangate_plan::document::PlanDocument;
use plangate_records::protocol::progress::ProgressCounts;
use plangate_records::run::engine_log::ApplyProgress;
use plangate_redacted_plan::RedactedPlan;

use super::publish::Publisher;
use crate::log::Log;

/// `None` if the log is incomplete, or the plan changes no resource.
pub(super) fn count(log: &mut Log, plan: &Publisher) -> Option<ProgressCounts> {
    if log.cut_line(0).is_some() {
        return None;
    }
    let mut progress = ApplyProgress::default();
    for number in 1..=log.parts() {
        progress.read(&[String::from_utf8(log.part(number).ok()?).ok()?]);
    }

    let document = PlanDocument::parse_untrusted(&plan.document).ok()?;
    progress.counts(RedactedPlan::from_plan(&document, &plan.redactions).view().ok()?)
}
