//! What a change of the configuration makes possible. A second person has to accept these effects.

use plangate_base::ids::WorkspaceId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

plangate_base::coded_enum! {
    /// The kinds of effects of a configuration change. All but `ended-right` relax a control.
    #[derive(JsonSchema)]
    pub enum EffectKind {
        /// A person or a bot gains a permission, or keeps it for longer.
        NewRight = "new-right",
        /// Another identity can act as a person or a bot.
        NewIdentity = "new-identity",
        /// A policy allows more, or requires fewer approvals.
        WeakerPolicy = "weaker-policy",
        /// Runs can be auto-approved, or more of them can.
        AutomaticApproval = "automatic-approval",
        /// The proposer of a run can approve it.
        NoSecondPerson = "no-second-person",
        /// Plans stay valid for longer.
        LongerPlans = "longer-plans",
        /// Another protection of a workspace is removed or replaced.
        WeakerWorkspace = "weaker-workspace",
        /// A person or a bot loses a permission. Only `plangate config plan` and other previews show this.
        EndedRight = "ended-right",
    }
}

/// An effect of a configuration change, such as a control that it relaxes.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.effect")]
pub struct Effect {
    /// The kind.
    pub kind: EffectKind,
    /// The workspace, if the effect is limited to one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub workspace: Option<WorkspaceId>,
    /// The effect in one line, such as "`ana` can approve runs in `payments`".
    pub text: String,
}
