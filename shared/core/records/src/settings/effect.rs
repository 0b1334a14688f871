//! What a change of the configuration makes possible. A second person has to accept these effects.

use std::fmt::Display;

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
    /// What the effect is, whatever its wording. Absent before record format 6, and for `ended-right`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub code: Option<String>,
    /// The names and values that `text` contains.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub parameters: Vec<String>,
}

impl Effect {
    /// Creates an effect that only people read.
    pub fn new(kind: EffectKind, text: impl Into<String>) -> Self {
        Self { kind, workspace: None, text: text.into(), code: None, parameters: Vec::new() }
    }

    /// Identifies an effect that has to be accepted. The `code` is stable, and everything that varies in the text is a parameter.
    #[must_use]
    pub fn coded(self, code: &'static str, parameters: &[&dyn Display]) -> Self {
        Self { code: Some(code.to_owned()), ..self }.with_parameters(parameters)
    }

    /// Appends parameters.
    #[must_use]
    pub fn with_parameters(mut self, parameters: impl IntoIterator<Item = impl Display>) -> Self {
        self.parameters.extend(parameters.into_iter().map(|parameter| parameter.to_string()));
        self
    }

    /// Returns the effect as record formats before 6 store it.
    #[must_use]
    pub fn without_code(self) -> Self {
        Self { code: None, parameters: Vec::new(), ..self }
    }

    /// Whether somebody who has accepted this effect has accepted `other`. Older record formats store only the text.
    pub fn covers(&self, other: &Self) -> bool {
        let is_same = match (&self.code, &other.code) {
            (Some(code), Some(other_code)) => code == other_code && self.parameters == other.parameters,
            _ => self.text == other.text,
        };
        is_same && self.kind == other.kind && self.workspace == other.workspace
    }
}
