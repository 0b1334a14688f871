//! Answers in the shapes of the interfaces: right ones, and every way to be wrong.

use plangate_records::automated_review::Cause;
use plangate_test_support::Reply;
use serde_json::{Value, json};

/// A verdict as a model writes it.
pub(crate) const VERDICT: &str = r#"{"decision":"approve","summary":"Tags only.","findings":[]}"#;
/// The same verdict as it is read.
pub(crate) const READ: &str = r#"{"decision":"approve","reasoning":"Tags only.","findings":[]}"#;

/// Whose interface.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Shape {
    Anthropic,
    OpenAi,
}

impl Shape {
    pub(crate) const ALL: [Self; 2] = [Self::Anthropic, Self::OpenAi];

    /// An answer that calls the tool with these arguments.
    pub(crate) fn answer(self, arguments: &str) -> Value {
        match self {
            Self::Anthropic => json!({
                "id": "msg_1", "type": "message", "role": "assistant", "model": "model-1-20261130",
                "content": [self.call("verdict", arguments)],
                "stop_reason": "tool_use", "stop_sequence": null, "usage": {"input_tokens": 1200, "output_tokens": 80},
            }),
            Self::OpenAi => json!({
                "id": "chatcmpl-1", "object": "chat.completion", "created": 1, "model": "model-1-20261130",
                "choices": [{
                    "index": 0, "finish_reason": "tool_calls", "logprobs": null,
                    "message": {"role": "assistant", "content": null, "refusal": null, "tool_calls": [self.call("verdict", arguments)]},
                }],
                "usage": {"prompt_tokens": 1200, "completion_tokens": 80, "total_tokens": 1280},
                "x_gateway": {"cost": 0.001},
            }),
        }
    }

    /// An answer that is this text, after some thinking.
    pub(crate) fn json_answer(self, text: &str) -> Value {
        let mut answer = self.answer(VERDICT);
        match self {
            Self::Anthropic => {
                let thinking = json!({"type": "thinking", "thinking": "", "signature": "c2ln"});
                answer["content"] = json!([thinking, {"type": "text", "text": text}]);
                answer["stop_reason"] = "end_turn".into();
            }
            Self::OpenAi => {
                answer["choices"][0]["finish_reason"] = "stop".into();
                answer["choices"][0]["message"] =
                    json!({"role": "assistant", "content": text, "refusal": null, "reasoning_content": "Tags."});
            }
        }
        answer
    }

    /// The refusal of a model that cannot follow a JSON schema. After it, the tool is forced.
    pub(crate) fn refuses_json(self) -> Reply {
        let parameter = match self {
            Self::Anthropic => "output_config.format",
            Self::OpenAi => "response_format",
        };
        let error = json!({"type": "invalid_request_error", "message": format!("{parameter} is not supported")});
        Reply::new(400, json!({ "error": error }).to_string())
    }

    fn call(self, name: &str, arguments: &str) -> Value {
        match self {
            Self::Anthropic => {
                let input: Value = serde_json::from_str(arguments).unwrap_or(Value::Null);
                json!({"type": "tool_use", "id": "toolu_1", "name": name, "input": input})
            }
            Self::OpenAi => {
                json!({"id": "call_1", "type": "function", "function": {"name": name, "arguments": arguments}})
            }
        }
    }

    pub(crate) fn says(self, text: &str) -> Reply {
        Reply::new(200, self.json_answer(text).to_string())
    }

    /// An answer that says that so many tokens were used.
    pub(crate) fn used(self, tokens: u64) -> Reply {
        let mut answer = self.json_answer(VERDICT);
        answer["usage"][match self {
            Self::Anthropic => "input_tokens",
            Self::OpenAi => "prompt_tokens",
        }] = tokens.into();
        Reply::new(200, answer.to_string())
    }

    /// Every answer from which no verdict is taken, with the cause, if the model was to answer with JSON.
    pub(crate) fn wrong_json(self) -> Vec<(&'static str, Reply, Cause)> {
        let changed = |change: &dyn Fn(&mut Value)| {
            let mut answer = self.json_answer(VERDICT);
            change(&mut answer);
            Reply::new(200, answer.to_string())
        };
        let call = self.call("verdict", VERDICT);
        match self {
            Self::Anthropic => {
                let text = json!({"type": "text", "text": VERDICT});
                let said = |content: Value| changed(&|answer| answer["content"] = content.clone());
                let stopped = |reason: &'static str| changed(&|answer| answer["stop_reason"] = reason.into());
                vec![
                    ("a refusal", stopped("refusal"), Cause::Refused),
                    ("cut off", stopped("max_tokens"), Cause::CutOff),
                    ("another end", stopped("pause_turn"), Cause::AnswerMalformed),
                    ("nothing", said(json!([])), Cause::AnswerMalformed),
                    ("two verdicts", said(json!([text, text])), Cause::AnswerMalformed),
                    ("a call", said(json!([call])), Cause::OtherCall),
                    ("a call beside", said(json!([text, call])), Cause::OtherCall),
                    ("something else beside", said(json!([text, {"type": "image"}])), Cause::AnswerMalformed),
                ]
            }
            Self::OpenAi => {
                let with = |field: &'static str, value: Value| {
                    changed(&|answer| answer["choices"][0]["message"][field] = value.clone())
                };
                let ended =
                    |reason: &'static str| changed(&|answer| answer["choices"][0]["finish_reason"] = reason.into());
                vec![
                    ("a filter", ended("content_filter"), Cause::Refused),
                    ("a refusal", with("refusal", "No.".into()), Cause::Refused),
                    ("cut off", ended("length"), Cause::CutOff),
                    ("nothing", with("content", Value::Null), Cause::AnswerMalformed),
                    ("white space", with("content", " \n".into()), Cause::AnswerMalformed),
                    ("parts", with("content", json!([{"type": "text", "text": VERDICT}])), Cause::AnswerMalformed),
                    ("a call beside", with("tool_calls", json!([call])), Cause::OtherCall),
                ]
            }
        }
    }

    /// Every answer from which no verdict is taken, with the cause, if the model was to call the tool.
    pub(crate) fn said_wrongly(self) -> Vec<(&'static str, Reply, Cause)> {
        let changed = |change: &dyn Fn(&mut Value)| {
            let mut answer = self.answer(VERDICT);
            change(&mut answer);
            Reply::new(200, answer.to_string())
        };
        let plain = |text: &str| Reply::new(200, text.to_owned());
        let mut wrong = vec![
            ("a bad key", Reply::new(401, "{}"), Cause::RequestRefused),
            ("no such model", Reply::new(404, "{}"), Cause::RequestRefused),
            ("a bad request", Reply::new(400, "{}"), Cause::RequestRefused),
            ("too large a request", Reply::new(413, "{}"), Cause::RequestRefused),
            ("another address", Reply::new(307, "{}").with("location", "/elsewhere"), Cause::RequestRefused),
            ("created", Reply::new(201, self.answer(VERDICT).to_string()), Cause::RequestRefused),
            ("nothing", plain(""), Cause::AnswerMalformed),
            ("no JSON", plain("<html>approve</html>"), Cause::AnswerMalformed),
            ("a bare verdict", plain(VERDICT), Cause::AnswerMalformed),
            ("two answers", plain(&format!("{0}{0}", self.answer(VERDICT))), Cause::AnswerMalformed),
            (
                "an error with a success",
                plain(r#"{"type":"error","error":{"type":"overloaded_error"}}"#),
                Cause::AnswerMalformed,
            ),
            ("huge", Reply::new(200, " ".repeat(4 << 20)), Cause::AnswerTooLarge),
        ];
        match self {
            Self::Anthropic => {
                let text = json!({"type": "text", "text": "I approve."});
                let stopped = |reason: &'static str| changed(&|answer| answer["stop_reason"] = reason.into());
                wrong.extend([
                    ("a refusal", stopped("refusal"), Cause::Refused),
                    ("cut off", stopped("max_tokens"), Cause::CutOff),
                    ("out of context", stopped("model_context_window_exceeded"), Cause::CutOff),
                    ("a turn that just ends", stopped("end_turn"), Cause::AnswerMalformed),
                    ("no end", changed(&|answer| answer["stop_reason"] = Value::Null), Cause::AnswerMalformed),
                    ("text alone", changed(&|answer| answer["content"] = json!([text])), Cause::NoCall),
                    ("nothing said", changed(&|answer| answer["content"] = json!([])), Cause::NoCall),
                    (
                        "text before",
                        changed(&|answer| answer["content"].as_array_mut().unwrap().insert(0, text.clone())),
                        Cause::TextBesideCall,
                    ),
                    (
                        "text after",
                        changed(&|answer| answer["content"].as_array_mut().unwrap().push(text.clone())),
                        Cause::TextBesideCall,
                    ),
                    (
                        "two calls",
                        changed(&|answer| {
                            answer["content"].as_array_mut().unwrap().push(self.call("verdict", VERDICT))
                        }),
                        Cause::SeveralCalls,
                    ),
                    (
                        "another tool",
                        changed(&|answer| answer["content"] = json!([self.call("approve", VERDICT)])),
                        Cause::OtherCall,
                    ),
                    (
                        "a call without input",
                        changed(&|answer| drop(answer["content"][0].as_object_mut().unwrap().remove("input"))),
                        Cause::AnswerMalformed,
                    ),
                    (
                        "another kind of object",
                        changed(&|answer| answer["type"] = "completion".into()),
                        Cause::AnswerMalformed,
                    ),
                ]);
            }
            Self::OpenAi => {
                let message =
                    |change: &dyn Fn(&mut Value)| changed(&|answer| change(&mut answer["choices"][0]["message"]));
                let ended =
                    |reason: &'static str| changed(&|answer| answer["choices"][0]["finish_reason"] = reason.into());
                wrong.extend([
                    ("a filter", ended("content_filter"), Cause::Refused),
                    (
                        "a refusal",
                        message(&|message| message["refusal"] = "I cannot help with that.".into()),
                        Cause::Refused,
                    ),
                    ("cut off", ended("length"), Cause::CutOff),
                    ("another end", ended("error"), Cause::AnswerMalformed),
                    (
                        "no end",
                        changed(&|answer| answer["choices"][0]["finish_reason"] = Value::Null),
                        Cause::AnswerMalformed,
                    ),
                    ("no choice", changed(&|answer| answer["choices"] = json!([])), Cause::NoCall),
                    (
                        "two choices",
                        changed(&|answer| answer["choices"] = json!([answer["choices"][0], answer["choices"][0]])),
                        Cause::SeveralCalls,
                    ),
                    (
                        "text alone",
                        message(&|message| *message = json!({"role": "assistant", "content": VERDICT})),
                        Cause::NoCall,
                    ),
                    (
                        "text beside",
                        message(&|message| message["content"] = "I approve.".into()),
                        Cause::TextBesideCall,
                    ),
                    (
                        "parts beside",
                        message(&|message| message["content"] = json!([{"type": "text", "text": "ok"}])),
                        Cause::TextBesideCall,
                    ),
                    (
                        "two calls",
                        message(&|message| {
                            message["tool_calls"] =
                                json!([self.call("verdict", VERDICT), self.call("verdict", VERDICT)])
                        }),
                        Cause::SeveralCalls,
                    ),
                    (
                        "another tool",
                        message(&|message| message["tool_calls"] = json!([self.call("approve", VERDICT)])),
                        Cause::OtherCall,
                    ),
                    (
                        "a call of the old kind",
                        message(&|message| message["function_call"] = json!({"name": "verdict", "arguments": VERDICT})),
                        Cause::OtherCall,
                    ),
                    (
                        "arguments that are no text",
                        message(&|message| {
                            message["tool_calls"][0]["function"]["arguments"] = json!({"decision": "approve"})
                        }),
                        Cause::AnswerMalformed,
                    ),
                ]);
            }
        }
        wrong
    }
}
