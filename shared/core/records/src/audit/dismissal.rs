//! What an approver's dismissal ends in one workspace.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What a dismissal has ended.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "audit-event.v1.dismissal_effect")]
pub struct DismissalEffect {
    /// Whether it has ended a stopped change.
    pub stopped_change: bool,
    /// Whether it has cleared a failed plan from the workspace's problems.
    pub failed_plan: bool,
    /// If it has ended a cause of the pause: the number of causes that still pause auto-approval.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub pause_causes_left: Option<u64>,
}

impl DismissalEffect {
    /// Whether there is nothing to dismiss.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// What follows the name of a person, such as "cleared the failed plan".
impl fmt::Display for DismissalEffect {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let pause = self.pause_causes_left.map(|left| match left {
            0 => "ended the pause of auto-approval".to_owned(),
            _ => format!("ended a cause of the pause, with {left} left"),
        });
        let parts = [
            self.failed_plan.then_some("cleared the failed plan"),
            self.stopped_change.then_some("dismissed the stopped change"),
            pause.as_deref(),
        ];
        f.write_str(&parts.into_iter().flatten().collect::<Vec<_>>().join(" and "))
    }
}
