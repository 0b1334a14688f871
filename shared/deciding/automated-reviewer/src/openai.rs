//! The binding for the chat API that OpenAI made common, and that gateways and local models speak.

use std::time::Duration;

use async_trait::async_trait;
use plangate_http::Token;
use plangate_records::automated_review::{Cause, Tokens};
use serde::Deserialize;
use serde_json::{Value, json};

use crate::answer::{Answer, Part, only_verdict};
use crate::ask::Model;
use crate::failure::Failure;
use crate::http::{join, merged, post};
use crate::network::Network;
use crate::prompt::{Prompt, TOOL_NAME};
use crate::terms::{Form, Terms};

/// A model behind the chat API.
#[derive(Debug)]
pub struct OpenAi {
    model: String,
    address: String,
    key: Option<Token>,
    network: Network,
}

impl OpenAi {
    /// The model with this id at this base address, with a key where it asks for one.
    pub fn new(model: &str, address: &str, key: Option<Token>) -> Self {
        Self { model: model.to_owned(), address: address.to_owned(), key, network: Network::Internet }
    }

    /// The same model, for a function that is connected to this network.
    #[must_use]
    pub fn within(self, network: Network) -> Self {
        Self { network, ..self }
    }
}

#[async_trait]
impl Model for OpenAi {
    fn binding(&self) -> &'static str {
        "openai-compatible"
    }

    fn id(&self) -> &str {
        &self.model
    }

    /// Current models of OpenAI refuse function tools in this interface, and local servers can follow a JSON schema. Other
    /// models can be made to call a tool; not by its name, which some servers refuse.
    fn forms(&self) -> [Form; 3] {
        [Form::Json, Form::ForcedTool, Form::Tool]
    }

    async fn call(&self, prompt: &Prompt, terms: Terms, within: Duration) -> Result<Answer, Failure> {
        // The older name is for servers that refuse the other.
        let limit = if terms.refused_limits == 0 { "max_completion_tokens" } else { "max_tokens" };
        let request = json!({
            "model": self.model,
            (limit): terms.tokens,
            "messages": [
                { "role": "system", "content": prompt.system() },
                { "role": "user", "content": prompt.user() },
            ],
        });
        let function = || json!({ "name": TOOL_NAME, "description": prompt.question().tool_description(), "parameters": prompt.question().schema() });
        let form = match terms.form {
            Form::Json => {
                let schema = json!({ "name": TOOL_NAME, "strict": true, "schema": prompt.question().schema() });
                json!({ "response_format": { "type": "json_schema", "json_schema": schema } })
            }
            Form::ForcedTool => {
                json!({ "tools": [{ "type": "function", "function": function() }], "tool_choice": "required" })
            }
            Form::Tool => json!({ "tools": [{ "type": "function", "function": function() }] }),
        };
        let headers = self.key.iter().map(|key| ("authorization", key.bearer())).collect();
        let answer =
            post(self.network, join(&self.address, "/chat/completions"), headers, merged(request, form), within)
                .await?;
        Ok(read(&answer, terms.form)?)
    }
}

/// A completion, as far as it is of interest. Each server adds fields of its own; a verdict may not.
#[derive(Deserialize)]
struct Completion {
    model: Option<String>,
    choices: Vec<Choice>,
    usage: Option<Usage>,
}

#[derive(Deserialize)]
struct Choice {
    finish_reason: Option<String>,
    message: Message,
}

#[derive(Deserialize)]
struct Message {
    #[serde(default)]
    content: Value,
    #[serde(default)]
    refusal: Value,
    #[serde(default)]
    function_call: Value,
    tool_calls: Option<Vec<Call>>,
}

#[derive(Deserialize)]
struct Call {
    function: Option<Function>,
}

#[derive(Deserialize)]
struct Function {
    name: String,
    arguments: String,
}

#[derive(Deserialize)]
struct Usage {
    prompt_tokens: u64,
    #[serde(default)]
    completion_tokens: u64,
}

fn read(bytes: &[u8], form: Form) -> Result<Answer, Cause> {
    let completion: Completion = serde_json::from_slice(bytes).map_err(|_| Cause::AnswerMalformed)?;
    let Completion { model, choices, usage } = completion;
    let tokens = usage.map(|usage| Tokens { input: usage.prompt_tokens, output: usage.completion_tokens });
    let verdict = match <[Choice; 1]>::try_from(choices) {
        Ok([choice]) => verdict(choice, form),
        Err(choices) if choices.is_empty() => Err(Cause::NoCall),
        Err(_) => Err(Cause::SeveralCalls),
    };
    Ok(Answer { verdict, model, tokens, remark: None })
}

fn verdict(choice: Choice, form: Form) -> Result<String, Cause> {
    let said = |value: &Value| !(value.is_null() || value.as_str().is_some_and(str::is_empty));
    let Message { content, refusal, function_call, tool_calls } = choice.message;
    match choice.finish_reason.as_deref() {
        Some("content_filter") => return Err(Cause::Refused),
        Some("length") => return Err(Cause::CutOff),
        // A forced call ends with the one or the other, by server.
        Some("tool_calls" | "stop") => {}
        _ => return Err(Cause::AnswerMalformed),
    }
    if said(&refusal) {
        return Err(Cause::Refused);
    }
    if said(&function_call) {
        return Err(Cause::OtherCall);
    }
    let text = match content {
        Value::Null => None,
        Value::String(text) => Some(Part::Text(text)),
        _ => Some(Part::Other),
    };
    let call = |call: Call| match call.function {
        Some(Function { name, arguments }) => Part::Call { name, input: Some(arguments) },
        None => Part::Call { name: String::new(), input: None },
    };
    only_verdict(form, text.into_iter().chain(tool_calls.unwrap_or_default().into_iter().map(call)).collect())
}
