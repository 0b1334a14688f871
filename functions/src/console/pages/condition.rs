//! The status of a workspace, with a link to the run that shows it.

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_api::{Document, WorkspaceCondition};
use plangate_page::Badge;

#[derive(Template)]
#[template(path = "condition.html")]
pub(super) struct ConditionBadge {
    condition: WorkspaceCondition,
    badge: Option<Badge>,
}

impl HtmlSafe for ConditionBadge {}

impl ConditionBadge {
    pub(super) fn new(workspace: &Document) -> Self {
        let condition = WorkspaceCondition::from_document(workspace);
        Self { badge: condition.state.map(|state| Badge::new(state, condition.label)), condition }
    }
}
