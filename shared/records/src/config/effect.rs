//! What a change of the configuration makes possible. A second person has to accept these effects.

use plangate_base::ids::WorkspaceId;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

plangate_base::coded_enum! {
    /// The kinds of effects. All but the last one loosen control.
    #[derive(JsonSchema)]
    pub enum EffectKind {
        /// A person or a bot gets a right in a workspace, or keeps it for longer.
        NewRight = "new-right",
        /// Another identity can act as a person or a bot.
        NewIdentity = "new-identity",
        /// A policy refuses less, or asks for fewer approvals.
        WeakerPolicy = "weaker-policy",
        /// Runs can be approved without a person, or more of them.
        AutomaticApproval = "automatic-approval",
        /// One person alone can propose and approve.
        NoSecondPerson = "no-second-person",
        /// A plan can be approved for longer.
        LongerPlans = "longer-plans",
        /// Another protection of a workspace is removed or replaced.
        WeakerWorkspace = "weaker-workspace",
        /// A person or a bot loses a right. Only plans show this.
        EndedRight = "ended-right",
    }
}

/// Something that a change of the configuration makes possible.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.effect")]
pub struct Effect {
    /// The kind.
    pub kind: EffectKind,
    /// The workspace, if the effect is limited to one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub workspace: Option<WorkspaceId>,
    /// The effect in one line for people, such as "`ana` can approve runs of `payments`".
    pub text: String,
}
