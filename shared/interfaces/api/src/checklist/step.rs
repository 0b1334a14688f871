//! One step of a checklist.

use plangate_base::display::{capital, inert, list_some};
use plangate_base::ids::Person;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::codes::{Role, StepCode};
use super::commands::NextStep;
use crate::DecisionPlace;

const MAX_NAMED_WORKSPACES: usize = 3;

/// Something that a change needs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "api.ChecklistStep")]
pub struct Step {
    /// What is needed.
    pub code: StepCode,
    /// Whether that has happened.
    pub is_done: bool,
    /// Who takes the step.
    pub role: Role,
    /// The people who can take it, if they are known.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub people: Vec<Person>,
    /// The people who must not take it, because their approval would then not count.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub excluded: Vec<Person>,
    /// Where it is taken, if plangate offers a place for it.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub places: Vec<DecisionPlace>,
    /// The pull request comment that takes it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub comment: Option<String>,
    /// The commands that take it, of which a person chooses one.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub commands: Vec<NextStep>,
    /// One sentence for people, with names in backticks. The wording can change.
    pub action: String,
    /// A second sentence: why the step is needed, or what follows it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub detail: Option<String>,
    /// Whether the step accepts critical findings. `action` counts those of one workspace.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub accepts_critical: bool,
    /// In the checklist of several workspaces, those that need the step, unless all do.
    #[serde(skip)]
    pub workspaces: Vec<String>,
}

impl Step {
    /// An open step. `action` can follow "Next:", so it begins with a small letter or a name.
    pub fn new(code: StepCode, action: impl Into<String>) -> Self {
        Self {
            code,
            is_done: false,
            role: code.role(),
            people: Vec::new(),
            excluded: Vec::new(),
            places: Vec::new(),
            comment: None,
            commands: Vec::new(),
            action: action.into(),
            detail: None,
            accepts_critical: false,
            workspaces: Vec::new(),
        }
    }

    /// A step that has happened.
    pub fn done(code: StepCode, text: impl Into<String>) -> Self {
        Self { is_done: true, ..Self::new(code, text) }
    }

    /// Adds the second sentence.
    #[must_use]
    pub fn with_detail(self, detail: impl Into<String>) -> Self {
        Self { detail: Some(detail.into()), ..self }
    }

    /// Adds the comment that takes the step.
    #[must_use]
    pub fn with_comment(self, comment: Option<&str>) -> Self {
        Self { comment: comment.map(str::to_owned), ..self }
    }

    /// Adds commands that take the step.
    #[must_use]
    pub fn with_commands(mut self, commands: impl IntoIterator<Item = NextStep>) -> Self {
        self.commands.extend(commands);
        self
    }

    /// Notes who must not take the step.
    #[must_use]
    pub fn excluding(self, person: Option<&Person>) -> Self {
        Self { excluded: person.cloned().into_iter().collect(), ..self }
    }

    /// The action, after the workspaces that need it.
    pub fn scoped_action(&self) -> String {
        match self.workspaces.as_slice() {
            [] => self.action.clone(),
            names @ [_, _, ..] if self.accepts_critical => {
                format!("for each of {}, {}", name_workspaces(names), self.action)
            }
            names => format!("for {}, {}", name_workspaces(names), self.action),
        }
    }

    /// Both sentences, as they follow "Next:".
    pub fn to_sentences(&self) -> String {
        Vec::from_iter([self.scoped_action()].into_iter().chain(self.detail.clone())).join(" ")
    }

    /// Both sentences as an item of a list.
    pub fn to_item(&self) -> String {
        let begins_with_name =
            self.workspaces.is_empty() && self.people.first().is_some_and(|one| self.action.starts_with(one.as_str()));
        let action = if begins_with_name { self.scoped_action() } else { capital(&self.scoped_action()) };
        Vec::from_iter([action].into_iter().chain(self.detail.clone())).join(" ")
    }

    /// Why a command is refused while `steps` are open, and what to do.
    pub fn to_refusal(steps: &[Self]) -> String {
        let explain = |step: &Self| match &step.detail {
            Some(why) => format!("{why} {}", capital(&step.action)),
            None => format!("{}: {}", step.code.state().in_words(), step.action),
        };
        Vec::from_iter(steps.iter().map(explain)).join(" ")
    }
}

/// `` `a`, `b` ``, and how many more there are.
fn name_workspaces(names: &[String]) -> String {
    list_some(names.iter().map(|name| format!("`{}`", inert(name).replace('`', "'"))), MAX_NAMED_WORKSPACES)
}
