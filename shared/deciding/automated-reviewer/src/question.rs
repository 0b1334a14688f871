//! The two questions to a model, each with its fixed texts.

use serde::{Deserialize, Serialize};

/// What a model is asked about a redacted plan.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Question {
    /// Does a person have to look at it?
    #[default]
    Verdict,
    /// What will fail, and why?
    Warning,
}

/// All that is fixed in a question.
pub(crate) struct Texts {
    /// It changes whenever a text does.
    pub version: u32,
    pub system: &'static str,
    pub schema: &'static str,
    pub tool_description: &'static str,
    /// The end of the user message.
    pub request: &'static str,
}

impl Question {
    pub(crate) const fn texts(self) -> Texts {
        match self {
            Self::Verdict => Texts {
                version: 2,
                system: include_str!("system.txt"),
                schema: include_str!("verdict_schema.json"),
                tool_description: "Gives the verdict on the change. Call it exactly once.",
                request: "\n\nGive your verdict on the change in the region `projection`.",
            },
            Self::Warning => Texts {
                version: 1,
                system: include_str!("warning_system.txt"),
                schema: include_str!("warning_schema.json"),
                tool_description: "Gives the answer about the change. Call it exactly once.",
                request: "\n\nWhat will fail in the change in the region `projection`, and why?",
            },
        }
    }

    /// The answer as models are asked for it, as JSON Schema: the tool's parameters, or the whole answer. It has only what the
    /// providers accept in schemas that they enforce: all fields are required, objects are closed, and no length is limited.
    pub fn schema(self) -> serde_json::Value {
        // A constant of ours; a test reads it.
        serde_json::from_str(self.texts().schema).unwrap_or_default()
    }

    /// What the tool is for.
    pub const fn tool_description(self) -> &'static str {
        self.texts().tool_description
    }
}
