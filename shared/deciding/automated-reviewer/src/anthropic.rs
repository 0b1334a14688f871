//! The binding for Anthropic's Messages API.

use std::time::Duration;

use async_trait::async_trait;
use http::HeaderValue;
use plangate_http::Token;
use plangate_records::automated_review::{Cause, Tokens};
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Value, json};

use crate::answer::{Answer, Part, only_verdict};
use crate::ask::Model;
use crate::failure::Failure;
use crate::http::{join, merged, post};
use crate::network::Network;
use crate::prompt::{Prompt, TOOL_NAME};
use crate::terms::{Form, Terms};

const ADDRESS: &str = "https://api.anthropic.com";
/// The version of the interface that is spoken here.
const VERSION: HeaderValue = HeaderValue::from_static("2023-06-01");

/// A model behind the Messages API.
#[derive(Debug)]
pub struct Anthropic {
    model: String,
    address: String,
    key: Token,
    network: Network,
}

impl Anthropic {
    /// The model with this id, at Anthropic's own address or at another.
    pub fn new(model: &str, address: Option<&str>, key: Token) -> Self {
        Self {
            model: model.to_owned(),
            address: address.unwrap_or(ADDRESS).to_owned(),
            key,
            network: Network::Internet,
        }
    }

    /// The same model, for a function that is connected to this network.
    #[must_use]
    pub fn within(self, network: Network) -> Self {
        Self { network, ..self }
    }
}

#[async_trait]
impl Model for Anthropic {
    fn binding(&self) -> &'static str {
        "anthropic"
    }

    fn id(&self) -> &str {
        &self.model
    }

    /// All current models can follow a JSON schema. Older ones can be forced to call a tool.
    fn forms(&self) -> [Form; 3] {
        [Form::Json, Form::ForcedTool, Form::Tool]
    }

    async fn call(&self, prompt: &Prompt, terms: Terms, within: Duration) -> Result<Answer, Failure> {
        let request = json!({
            "model": self.model,
            "max_tokens": terms.tokens,
            "system": prompt.system(),
            "messages": [{ "role": "user", "content": prompt.user() }],
        });
        let tool = |choice: Value| {
            let tool = json!({ "name": TOOL_NAME, "description": prompt.question().tool_description(), "input_schema": prompt.question().schema() });
            json!({ "tools": [tool], "tool_choice": choice })
        };
        let form = match terms.form {
            Form::Json => {
                json!({ "output_config": { "format": { "type": "json_schema", "schema": prompt.question().schema() } } })
            }
            Form::ForcedTool => tool(json!({ "type": "tool", "name": TOOL_NAME, "disable_parallel_tool_use": true })),
            Form::Tool => tool(json!({ "type": "auto", "disable_parallel_tool_use": true })),
        };
        let mut headers = vec![("authorization", self.key.bearer()), ("anthropic-version", VERSION)];
        // A gateway may know only the older header.
        if self.address != ADDRESS {
            headers.push(("x-api-key", self.key.bare()));
        }
        let answer =
            post(self.network, join(&self.address, "/v1/messages"), headers, merged(request, form), within).await?;
        Ok(read(&answer, terms.form)?)
    }
}

/// A message, as far as it is of interest. The interface may grow fields; a verdict may not.
#[derive(Deserialize)]
struct Message<'a> {
    #[serde(rename = "type")]
    kind: String,
    model: Option<String>,
    stop_reason: Option<String>,
    #[serde(default)]
    stop_details: Value,
    #[serde(borrow)]
    content: Vec<Block<'a>>,
    usage: Option<Usage>,
}

#[derive(Deserialize)]
struct Block<'a> {
    #[serde(rename = "type")]
    kind: String,
    text: Option<String>,
    name: Option<String>,
    #[serde(borrow)]
    input: Option<&'a RawValue>,
}

#[derive(Deserialize)]
struct Usage {
    input_tokens: u64,
    output_tokens: u64,
    #[serde(default)]
    cache_creation_input_tokens: Option<u64>,
    #[serde(default)]
    cache_read_input_tokens: Option<u64>,
}

fn read(bytes: &[u8], form: Form) -> Result<Answer, Cause> {
    let message: Message<'_> = serde_json::from_slice(bytes).map_err(|_| Cause::AnswerMalformed)?;
    let tokens = message.usage.as_ref().map(|usage| {
        let cached =
            usage.cache_creation_input_tokens.unwrap_or(0).saturating_add(usage.cache_read_input_tokens.unwrap_or(0));
        Tokens { input: usage.input_tokens.saturating_add(cached), output: usage.output_tokens }
    });
    let model = message.model.clone();
    let category = message.stop_details.get("category").and_then(Value::as_str);
    let remark = category.map(|category| format!("the category of the refusal is {category}"));
    Ok(Answer { verdict: verdict(message, form), model, tokens, remark })
}

fn verdict(message: Message<'_>, form: Form) -> Result<String, Cause> {
    let stopped = match (message.kind.as_str(), message.stop_reason.as_deref()) {
        ("message", Some("refusal")) => return Err(Cause::Refused),
        ("message", Some("max_tokens" | "model_context_window_exceeded")) => return Err(Cause::CutOff),
        ("message", Some(reason)) => reason,
        _ => return Err(Cause::AnswerMalformed),
    };
    let part = |block: Block<'_>| match block.kind.as_str() {
        "thinking" | "redacted_thinking" => None,
        "text" => Some(Part::Text(block.text.unwrap_or_default())),
        "tool_use" => Some(Part::Call {
            name: block.name.unwrap_or_default(),
            input: block.input.map(|input| input.get().to_owned()),
        }),
        _ => Some(Part::Other),
    };
    let verdict = only_verdict(form, message.content.into_iter().filter_map(part).collect())?;
    // Another end means that the answer may not be what the model meant, or may not follow the schema.
    let complete = if form == Form::Json { "end_turn" } else { "tool_use" };
    if stopped == complete { Ok(verdict) } else { Err(Cause::AnswerMalformed) }
}
