//! Changes that no run has made. They have no decision, so a list of decisions has to point to them.

use plangate_base::display::list_some;
use plangate_records::audit::outside_changes::{OutsideChange, OutsideKind};
use serde::Serialize;

use crate::format::moment_utc;

/// A change from outside, as reports list it.
#[derive(Debug, Clone, Serialize)]
pub(super) struct ListedChange {
    #[serde(flatten)]
    pub(super) change: OutsideChange,
    pub(super) workspace_name: Option<String>,
}

impl ListedChange {
    /// One sentence, which is not yet inert.
    pub(super) fn in_words(&self) -> String {
        const MAX_NAMED: usize = 3;
        let OutsideChange { kind, certain, workspace, found_by, resources, after, before } = &self.change;
        let named = list_some(resources.iter().cloned(), MAX_NAMED);
        let (what, doubt) = match (kind, certain) {
            (OutsideKind::State, _) => ("the state was changed outside plangate".to_owned(), ""),
            (OutsideKind::Resources, true) => (format!("{named} changed outside plangate"), ""),
            (OutsideKind::Resources, false) if resources.is_empty() => (
                "a difference from the last apply arose".to_owned(),
                ". Its event is from before 0.9, and does not tell whether the workspace was only behind",
            ),
            (OutsideKind::Resources, false) => (
                format!("{named} came to differ from the state"),
                ". The provider may have computed the values, or have been denied the resource",
            ),
        };
        let when = match after {
            Some(after) => format!("between {} and {}", moment_utc(*after), moment_utc(*before)),
            None => format!("before {}", moment_utc(*before)),
        };
        let name = self.workspace_name.as_deref().unwrap_or(workspace.as_str());
        format!("{name}: {what} {when}, found by {found_by}{doubt}")
    }
}
