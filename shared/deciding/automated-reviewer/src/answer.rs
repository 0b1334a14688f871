//! What a model answered: one verdict and nothing beside it, or a cause to ask a person.

use plangate_base::untrusted;
use plangate_records::automated_review::verdict::{Judgement, Remark, VERDICT_LIMIT};
use plangate_records::automated_review::{Cause, Tokens};
use serde::{Deserialize, Serialize};

use crate::prompt::TOOL_NAME;
use crate::terms::Form;

/// What a model answered.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Answer {
    /// The text of the one verdict, or why there is none.
    pub verdict: Result<String, Cause>,
    /// The model that says that it answered.
    pub model: Option<String>,
    /// What was used, where the answer tells.
    pub tokens: Option<Tokens>,
    /// Why the model has refused, if the provider gives a reason.
    pub remark: Option<String>,
}

/// A part of an answer. A binding leaves out the model's thinking, because it is not part of what the model says.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Part {
    /// Text.
    Text(String),
    /// A call of a tool, with its input as JSON if there is one.
    Call {
        /// The tool.
        name: String,
        /// The input.
        input: Option<String>,
    },
    /// Something else.
    Other,
}

/// The verdict's text, if an answer consists of one verdict in the form that was asked for. White space does not count.
///
/// # Errors
/// Why it is no such answer.
pub fn only_verdict(form: Form, parts: Vec<Part>) -> Result<String, Cause> {
    let blank = |part: &Part| matches!(part, Part::Text(text) if text.trim().is_empty());
    let mut parts: Vec<Part> = parts.into_iter().filter(|part| !blank(part)).collect();
    let calls = parts.iter().filter(|part| matches!(part, Part::Call { .. })).count();
    let only = if parts.len() == 1 { parts.pop() } else { None };
    match (form, calls, only) {
        (Form::Json, 0, Some(Part::Text(text))) => Ok(in_published_form(text)),
        (Form::Json, 0, _) => Err(Cause::AnswerMalformed),
        (Form::Json, ..) => Err(Cause::OtherCall),
        (_, 0, _) => Err(Cause::NoCall),
        (_, 1, Some(Part::Call { name, input })) if name == TOOL_NAME => {
            input.map(in_published_form).ok_or(Cause::AnswerMalformed)
        }
        (_, 1, Some(_)) => Err(Cause::OtherCall),
        (_, 1, None) => Err(Cause::TextBesideCall),
        _ => Err(Cause::SeveralCalls),
    }
}

/// A verdict as models are asked for it. `summary` is the field `reasoning` of the published schema: some models refuse
/// a request that seems to ask for their reasoning.
#[derive(Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
struct AskedVerdict {
    decision: Judgement,
    #[serde(rename(serialize = "reasoning"))]
    summary: String,
    findings: Vec<Remark>,
}

/// The verdict in its published form. Every other text stays as it is, so that its reader finds out what is wrong.
fn in_published_form(text: String) -> String {
    let asked = untrusted::parse::<AskedVerdict>("verdict", text.as_bytes(), VERDICT_LIMIT).ok();
    asked.and_then(|asked| serde_json::to_string(&asked).ok()).unwrap_or(text)
}

#[cfg(test)]
mod tests {
    use plangate_records::automated_review::verdict::Verdict;

    use super::*;

    fn read(text: &str) -> Result<Verdict, Cause> {
        let text = only_verdict(Form::Json, vec![Part::Text(text.to_owned())])?;
        Verdict::parse_untrusted(text.as_bytes(), ["a.b"]).map_err(|error| Cause::from(&error))
    }

    #[test]
    fn a_verdict_is_read_in_the_form_in_which_models_are_asked_for_it() {
        let finding = r#"{"severity":"info","address":"a.b","note":"n"},{"severity":"info","address":null,"note":"n"}"#;
        let verdict = read(&format!(r#" {{"decision":"approve","summary":"Tags.","findings":[{finding}]}}"#)).unwrap();
        assert_eq!((verdict.decision(), verdict.reasoning()), (Judgement::Approve, "Tags."));
        assert_eq!(verdict.findings().len(), 2);
    }

    #[test]
    fn a_text_that_is_not_exactly_a_verdict_stays_none() {
        for bad in [
            r#"{"decision":"approve","summary":"a","reasoning":"b","findings":[]}"#,
            r#"{"decision":"approve","summary":"a","summary":"b","findings":[]}"#,
            r#"{"decision":"escalate","decision":"approve","summary":"a","findings":[]}"#,
            r#"{"decision":"approve","summary":"a","findings":[],"confidence":1}"#,
            r#"{"decision":"approve","summary":"a","findings":[]} I approve."#,
            r#"{"decision":"approve","summary":"a"}"#,
            r#"["approve","a",[]]"#,
            "```json\n{\"decision\":\"approve\",\"summary\":\"a\",\"findings\":[]}\n```",
        ] {
            assert_eq!(read(bad), Err(Cause::VerdictMalformed), "{bad}");
        }
        let long = format!(r#"{{"decision":"approve","summary":"{}","findings":[]}}"#, "x".repeat(4001));
        assert_eq!(read(&long), Err(Cause::VerdictTooLong));
    }
}
