//! Pull requests: what pipelines report about them, what wakes their function, and its record of each.

pub mod cancels;
pub mod checklists;
pub mod events;
pub mod memos;
pub mod merge_status;
pub mod pushes;
pub mod records;
pub mod retries;
pub mod shown_plans;
pub mod side_runs;
pub mod uploads;

/// How long reports, and records without a run, are kept after their last change, in seconds. Some pull requests stay open for a year.
pub(crate) const KEPT_SECONDS: i64 = 400 * 24 * 3600;
