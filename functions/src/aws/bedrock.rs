//! The binding for Amazon Bedrock: Converse, under the function's own role. No key is kept.

use std::collections::HashMap;
use std::time::Duration;

use async_trait::async_trait;
use aws_sdk_bedrockruntime::Client;
use aws_sdk_bedrockruntime::config::retry::RetryConfig;
use aws_sdk_bedrockruntime::config::timeout::TimeoutConfig;
use aws_sdk_bedrockruntime::error::{BuildError, SdkError};
use aws_sdk_bedrockruntime::operation::converse::{ConverseError, ConverseOutput};
use aws_sdk_bedrockruntime::types::{
    ContentBlock, ConversationRole, InferenceConfiguration, JsonSchemaDefinition, Message, OutputConfig, OutputFormat,
    OutputFormatStructure, OutputFormatType, SpecificToolChoice, StopReason, SystemContentBlock, Tool, ToolChoice,
    ToolConfiguration, ToolInputSchema, ToolSpecification,
};
use aws_smithy_runtime_api::client::orchestrator::HttpResponse;
use aws_smithy_types::{Document, Number};
use plangate_automated_reviewer::{
    Answer, Failure, Form, Model, Part, Prompt, Question, TOOL_NAME, Terms, only_verdict,
};
use plangate_records::automated_review::{Cause, Tokens};
use serde_json::Value;

use crate::aws::error::kind;

/// A model on Bedrock.
#[derive(Debug)]
pub struct Bedrock {
    client: Client,
    model: String,
}

impl Bedrock {
    /// The model with this id or ARN.
    pub fn new(client: Client, model: &str) -> Self {
        Self { client, model: model.to_owned() }
    }
}

#[async_trait]
impl Model for Bedrock {
    fn binding(&self) -> &'static str {
        "bedrock"
    }

    fn id(&self) -> &str {
        &self.model
    }

    /// Some models can be forced to call a tool, others can follow a JSON schema. All that can use tools can be asked for a
    /// call.
    fn forms(&self) -> [Form; 3] {
        [Form::ForcedTool, Form::Json, Form::Tool]
    }

    async fn call(&self, prompt: &Prompt, terms: Terms, within: Duration) -> Result<Answer, Failure> {
        let unmade = |_| Cause::RequestRefused;
        let message = Message::builder()
            .role(ConversationRole::User)
            .content(ContentBlock::Text(prompt.user().to_owned()))
            .build()
            .map_err(unmade)?;
        let most = i32::try_from(terms.tokens).unwrap_or(i32::MAX);
        // Attempts are counted by whoever calls.
        let config = aws_sdk_bedrockruntime::config::Config::builder()
            .timeout_config(TimeoutConfig::builder().operation_timeout(within).build())
            .retry_config(RetryConfig::disabled());
        let call = self
            .client
            .converse()
            .model_id(&self.model)
            .system(SystemContentBlock::Text(prompt.system().to_owned()))
            .messages(message)
            .inference_config(InferenceConfiguration::builder().max_tokens(most).build());
        let call = match terms.form {
            Form::Json => call.output_config(json_output(prompt.question()).map_err(unmade)?),
            Form::ForcedTool => {
                let choice = SpecificToolChoice::builder().name(TOOL_NAME).build().map_err(unmade)?;
                call.tool_config(tool(prompt.question(), Some(ToolChoice::Tool(choice))).map_err(unmade)?)
            }
            Form::Tool => call.tool_config(tool(prompt.question(), None).map_err(unmade)?),
        };
        let answer = call.customize().config_override(config).send().await;
        answer.map(|answer| read(&answer, terms.form)).map_err(|error| {
            let said = error.as_service_error().and_then(|error| error.meta().message());
            let said = said.map_or_else(|| kind(&error), |said| format!("{}: {said}", kind(&error)));
            Failure::from(cause(&error)).saying(&said, None)
        })
    }
}

/// The answer's tool. Without a choice, the model decides whether it calls the tool.
fn tool(question: Question, choice: Option<ToolChoice>) -> Result<ToolConfiguration, BuildError> {
    // Amazon Nova does not support this keyword at the top. The verdict is checked for further fields anyway.
    let mut schema = question.schema();
    if let Some(keywords) = schema.as_object_mut() {
        keywords.remove("additionalProperties");
    }
    let tool = ToolSpecification::builder()
        .name(TOOL_NAME)
        .description(question.tool_description())
        .input_schema(ToolInputSchema::Json(document(&schema)))
        .build()?;
    ToolConfiguration::builder().tools(Tool::ToolSpec(tool)).set_tool_choice(choice).build()
}

/// The schema for the whole answer.
fn json_output(question: Question) -> Result<OutputConfig, BuildError> {
    let schema = JsonSchemaDefinition::builder().name(TOOL_NAME).schema(question.schema().to_string()).build()?;
    let format = OutputFormat::builder()
        .r#type(OutputFormatType::JsonSchema)
        .structure(OutputFormatStructure::JsonSchema(schema))
        .build()?;
    Ok(OutputConfig::builder().text_format(format).build())
}

/// What an error of the SDK says of the model: by its name, and by its status where it has no name that is known here.
fn cause(error: &SdkError<ConverseError, HttpResponse>) -> Cause {
    match error {
        SdkError::TimeoutError(_) => Cause::TimedOut,
        SdkError::DispatchFailure(_) => Cause::Unavailable,
        SdkError::ResponseError(_) => Cause::AnswerMalformed,
        SdkError::ServiceError(error) => match (error.err(), error.raw().status().as_u16()) {
            (ConverseError::ThrottlingException(_), _) => Cause::Throttled,
            (ConverseError::ModelTimeoutException(_), _) => Cause::TimedOut,
            (
                ConverseError::InternalServerException(_)
                | ConverseError::ServiceUnavailableException(_)
                | ConverseError::ModelErrorException(_)
                | ConverseError::ModelNotReadyException(_),
                _,
            ) => Cause::Unavailable,
            (_, 429) => Cause::Throttled,
            (_, 500..=599) => Cause::Unavailable,
            // A success that cannot be read.
            (_, 200..=299) => Cause::AnswerMalformed,
            _ => Cause::RequestRefused,
        },
        _ => Cause::RequestRefused,
    }
}

fn read(answer: &ConverseOutput, form: Form) -> Answer {
    let count = |tokens: i32| u64::try_from(tokens).unwrap_or_default();
    // What a cache answered was read all the same.
    let tokens = answer.usage().map(|usage| Tokens {
        input: count(usage.input_tokens())
            + count(usage.cache_read_input_tokens().unwrap_or_default())
            + count(usage.cache_write_input_tokens().unwrap_or_default()),
        output: count(usage.output_tokens()),
    });
    Answer { verdict: verdict(answer, form), model: None, tokens, remark: None }
}

fn verdict(answer: &ConverseOutput, form: Form) -> Result<String, Cause> {
    match answer.stop_reason() {
        StopReason::ToolUse | StopReason::EndTurn | StopReason::StopSequence => {}
        StopReason::MaxTokens | StopReason::ModelContextWindowExceeded => return Err(Cause::CutOff),
        StopReason::ContentFiltered | StopReason::GuardrailIntervened => return Err(Cause::Refused),
        // A model of the Messages API that refuses, by the word of its own interface.
        other if other.as_str() == "refusal" => return Err(Cause::Refused),
        _ => return Err(Cause::AnswerMalformed),
    }
    let message = answer.output().and_then(|output| output.as_message().ok()).ok_or(Cause::AnswerMalformed)?;
    let part = |block: &ContentBlock| match block {
        ContentBlock::ReasoningContent(_) => None,
        ContentBlock::Text(text) => Some(Part::Text(text.clone())),
        ContentBlock::ToolUse(call) => {
            Some(Part::Call { name: call.name().to_owned(), input: json(call.input()).map(|input| input.to_string()) })
        }
        _ => Some(Part::Other),
    };
    let verdict = only_verdict(form, message.content().iter().filter_map(part).collect())?;
    // Another end means that the answer may not be what the model meant, or may not follow the schema.
    let complete = if form == Form::Json { StopReason::EndTurn } else { StopReason::ToolUse };
    if *answer.stop_reason() == complete { Ok(verdict) } else { Err(Cause::AnswerMalformed) }
}

/// JSON as the SDK has it.
fn document(value: &Value) -> Document {
    match value {
        Value::Null => Document::Null,
        Value::Bool(flag) => Document::Bool(*flag),
        Value::Number(number) => Document::Number(match (number.as_u64(), number.as_i64()) {
            (Some(number), _) => Number::PosInt(number),
            (None, Some(number)) => Number::NegInt(number),
            (None, None) => Number::Float(number.as_f64().unwrap_or_default()),
        }),
        Value::String(text) => Document::String(text.clone()),
        Value::Array(items) => Document::Array(items.iter().map(document).collect()),
        Value::Object(fields) => Document::Object(
            fields.iter().map(|(key, value)| (key.clone(), document(value))).collect::<HashMap<_, _>>(),
        ),
    }
}

/// The SDK's document as JSON; none for a number that JSON does not have.
fn json(document: &Document) -> Option<Value> {
    Some(match document {
        Document::Null => Value::Null,
        Document::Bool(flag) => Value::Bool(*flag),
        Document::Number(Number::PosInt(number)) => (*number).into(),
        Document::Number(Number::NegInt(number)) => (*number).into(),
        Document::Number(Number::Float(number)) => Value::Number(serde_json::Number::from_f64(*number)?),
        Document::String(text) => Value::String(text.clone()),
        Document::Array(items) => Value::Array(items.iter().map(json).collect::<Option<_>>()?),
        Document::Object(fields) => {
            let field = |(key, value): (&String, &Document)| Some((key.clone(), json(value)?));
            Value::Object(fields.iter().map(field).collect::<Option<_>>()?)
        }
    })
}
