//! A redacted plan that is read and parsed once, however many others it is compared with.

use plangate_base::time::Timestamp;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::RedactedPlanView;

use super::touched::Touched;
use crate::ports::objects::{Objects, read_to_compare};

/// What a [`ComparablePlan`] borrows from.
pub(crate) struct PlanBytes {
    /// `None` if they cannot be read. A plan without changes has no bytes.
    bytes: Option<Vec<u8>>,
    planned_at: Timestamp,
}

pub(crate) struct ComparablePlan<'a> {
    /// `None` if there is no plan, or it cannot be read.
    pub(super) view: Option<RedactedPlanView<'a>>,
    pub(crate) touched: Touched,
    /// It has the addresses of this time or a later one.
    pub(super) planned_at: Timestamp,
}

impl PlanBytes {
    /// For a change of any age whose plan is not known.
    pub(crate) const UNKNOWN: Self = Self { bytes: None, planned_at: Timestamp::EPOCH };

    pub(crate) async fn read(objects: &dyn Objects, run: &Run) -> Self {
        let bytes = match &run.projection {
            Some(projection) => read_to_compare(objects, &projection.object).await,
            None => (run.status == Status::NoChanges).then(Vec::new),
        };
        Self { bytes, planned_at: run.plan_ordered_at.unwrap_or(run.proposed_at) }
    }

    pub(super) fn view(&self) -> Option<RedactedPlanView<'_>> {
        match self.bytes.as_deref()? {
            [] => Some(RedactedPlanView::without_changes(Default::default())),
            bytes => RedactedPlanView::parse(bytes).ok(),
        }
    }

    pub(crate) fn parse(&self) -> ComparablePlan<'_> {
        let view = self.view();
        let touched = view.as_ref().map_or(Touched::Unknown, Touched::by_plan);
        ComparablePlan { view, touched, planned_at: self.planned_at }
    }
}
