//! The output of a runner's task: JSON lines that name the run. [`text`] converts them to plain text.

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::outside_call::FailedCall;
use plangate_base::types::Phase;
use serde::{Deserialize, Serialize};

/// A line of the output, or a part of one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PrintedLine {
    /// The run, if the task knew it.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub run: Option<RunId>,
    /// The workspace.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub workspace: Option<WorkspaceId>,
    /// The phase.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub phase: Option<Phase>,
    /// The text.
    pub message: String,
    /// The failed call that the text is about.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub call: Option<FailedCall>,
    /// Whether the line continues in the next one.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub goes_on: bool,
}

/// Converts the output to plain text. Lines in another form, such as those of a container agent, are not changed.
pub fn text(printed: impl IntoIterator<Item = String>) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    let mut goes_on = false;
    for line in printed {
        let (message, more) = match serde_json::from_str::<PrintedLine>(&line) {
            Ok(line) => (line.message, line.goes_on),
            Err(_) => (line, false),
        };
        match lines.last_mut() {
            Some(last) if goes_on => last.push_str(&message),
            _ => lines.push(message),
        }
        goes_on = more;
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_in_another_form_are_unchanged() {
        let lines =
            [r#"{"message":"one ","goes_on":true}"#, r#"{"message":"line"}"#, "plain", r#"{"message":"x","other":1}"#];
        let expected = ["one line", "plain", r#"{"message":"x","other":1}"#];
        assert_eq!(text(lines.map(str::to_owned)), expected);
    }
}
