//! Stand-ins for providers. Each checks a request by the rules of its documentation, and answers in the documented form,
//! errors included.

use plangate_test_support::Reply;
use serde_json::{Value, json};

use crate::answers::{Shape, VERDICT};

/// Anthropic, Claude Opus 5.5 and later: a forced tool is refused, and each answer begins with thinking.
pub(crate) fn newest_claude(request: &Value) -> Reply {
    if ["tool", "any"].iter().any(|choice| request["tool_choice"]["type"] == *choice) {
        return anthropic_error(r#"tool_choice: type "tool" and "any" are not supported for this model."#);
    }
    if let Some(error) = unknown(request, &["max_tokens", "messages", "model", "output_config", "system"]) {
        return anthropic_error(&error);
    }
    let format = &request["output_config"]["format"];
    assert_eq!(format["type"], "json_schema");
    match broken_rule(&format["schema"]) {
        Some(error) => anthropic_error(&format!("output_config.format.schema: {error}")),
        None => Reply::new(200, Shape::Anthropic.json_answer(VERDICT).to_string()),
    }
}

/// Anthropic, models before structured outputs. They write at most 8,192 tokens.
pub(crate) fn older_claude(request: &Value) -> Reply {
    if request["max_tokens"].as_u64().unwrap() > 8192 {
        return anthropic_error("max_tokens: 16384 > 8192, which is the maximum allowed number of output tokens");
    }
    if let Some(error) = unknown(request, &["max_tokens", "messages", "model", "system", "tool_choice", "tools"]) {
        return anthropic_error(&error);
    }
    assert_eq!(request["tool_choice"]["type"], "tool");
    Reply::new(200, Shape::Anthropic.answer(VERDICT).to_string())
}

/// OpenAI, GPT-5.6: neither `max_tokens` nor function tools are accepted in the chat API.
pub(crate) fn newest_gpt(request: &Value) -> Reply {
    if request.get("max_tokens").is_some() {
        return openai_error(
            "Unsupported parameter: 'max_tokens' is not supported with this model. Use 'max_completion_tokens' instead.",
        );
    }
    if request.get("tools").is_some() {
        return openai_error(
            "Function tools with reasoning_effort are not supported for gpt-5.6 in /v1/chat/completions.",
        );
    }
    let format = &request["response_format"];
    assert_eq!((&format["type"], &format["json_schema"]["strict"]), (&json!("json_schema"), &json!(true)));
    match broken_rule(&format["json_schema"]["schema"]) {
        Some(error) => openai_error(&format!("Invalid schema for response_format 'verdict': {error}")),
        None => Reply::new(200, Shape::OpenAi.json_answer(VERDICT).to_string()),
    }
}

/// OpenAI, GPT-4 Turbo: no JSON schema, and at most 4,096 tokens.
pub(crate) fn older_gpt(request: &Value) -> Reply {
    if request.get("response_format").is_some() {
        return openai_error(
            "Invalid parameter: 'response_format' of type 'json_schema' is not supported with this model.",
        );
    }
    if request["max_completion_tokens"].as_u64().is_some_and(|most| most > 4096) {
        return openai_error("max_tokens is too large: 16384. This model supports at most 4096 completion tokens.");
    }
    assert_eq!(request["tool_choice"], "required");
    Reply::new(200, Shape::OpenAi.answer(VERDICT).to_string())
}

/// LM Studio: `tool_choice` is a word, and the answer follows a JSON schema.
pub(crate) fn lm_studio(request: &Value) -> Reply {
    if request["tool_choice"].is_object() {
        let error = "Invalid tool_choice type: 'object'. Supported string values: none, auto, required";
        return Reply::new(400, json!({ "error": error }).to_string());
    }
    if request["response_format"]["type"] != "json_schema" {
        return Reply::new(
            400,
            json!({ "error": "'response_format.type' must be 'json_schema' or 'text'" }).to_string(),
        );
    }
    Reply::new(200, Shape::OpenAi.json_answer(&format!("{VERDICT}\n")).to_string())
}

/// A server that refuses unknown fields, and knows only the older name of the limit.
pub(crate) fn closed_server(request: &Value) -> Reply {
    let Some(most) = request["max_tokens"].as_u64() else {
        let error = json!({ "type": "extra_forbidden", "loc": ["body", "max_completion_tokens"], "input": 16384 });
        return Reply::new(422, json!({ "detail": [error] }).to_string());
    };
    assert!(most <= 4096);
    Reply::new(200, Shape::OpenAi.json_answer(VERDICT).to_string())
}

fn anthropic_error(message: &str) -> Reply {
    let error = json!({ "type": "invalid_request_error", "message": message });
    Reply::new(400, json!({ "type": "error", "error": error, "request_id": "req_1" }).to_string())
}

fn openai_error(message: &str) -> Reply {
    let error = json!({ "message": message, "type": "invalid_request_error", "param": null, "code": null });
    Reply::new(400, json!({ "error": error }).to_string())
}

/// The error for the first field that is not `known`.
fn unknown(request: &Value, known: &[&str]) -> Option<String> {
    let field = request.as_object().unwrap().keys().find(|field| !known.contains(&field.as_str()))?;
    Some(format!("{field}: Extra inputs are not permitted"))
}

/// What providers refuse in a schema that they enforce: open objects, optional fields, and limits of length.
pub(crate) fn broken_rule(schema: &Value) -> Option<String> {
    let known = ["type", "description", "enum", "anyOf", "items", "properties", "required", "additionalProperties"];
    let keywords = schema.as_object().unwrap();
    if let Some(keyword) = keywords.keys().find(|keyword| !known.contains(&keyword.as_str())) {
        return Some(format!("'{keyword}' is not supported"));
    }
    if schema["type"] == "object" {
        let fields: Vec<&String> = schema["properties"].as_object().unwrap().keys().collect();
        let required = schema["required"].as_array().unwrap();
        if schema["additionalProperties"] != false || fields.iter().any(|field| !required.contains(&json!(field))) {
            return Some("'additionalProperties' must be false, and all fields are required".to_owned());
        }
    }
    let fields = schema["properties"].as_object().into_iter().flat_map(|fields| fields.values());
    let choices = schema["anyOf"].as_array().into_iter().flatten();
    fields.chain(choices).chain(schema.get("items")).find_map(broken_rule)
}
