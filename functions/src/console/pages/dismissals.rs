//! The dismissals in the history of a workspace.

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_base::display::inert;
use plangate_base::ids::WorkspaceId;
use plangate_control::Error;
use plangate_control::workspaces::dismissal_history::{self, DismissalRecord};
use plangate_page::Time;

use crate::console::visit::Visit;

#[derive(Template)]
#[template(path = "dismissals.html")]
pub(super) struct Dismissals {
    records: Vec<DismissalRecord>,
    /// How many are older.
    older: u64,
}

impl HtmlSafe for Dismissals {}

impl Dismissals {
    /// Those of a workspace that the person may read.
    pub(super) async fn read(visit: &Visit<'_>, workspace: &WorkspaceId) -> Result<Self, Error> {
        let last = visit.query.get("dismissal").parse().ok();
        let (records, older) = dismissal_history::page(visit.api.store, workspace, last).await?;
        Ok(Self { records, older })
    }

    fn time(record: &DismissalRecord) -> Time {
        Time::utc(record.at)
    }
}
