//! Converse through the SDK against a scripted server: what is sent, and what becomes of whatever comes back.

use std::time::Duration;

use aws_sdk_bedrockruntime::config::{BehaviorVersion, Credentials, Region};
use aws_sdk_bedrockruntime::{Client, Config};
use plangate_automated_reviewer::{Answer, Failure, Form, Live, Model, Prompt, Question, Submission, Terms, ask};
use plangate_records::automated_review::{Cause, Tokens};
use plangate_records::settings::reviewer::Budgets;
use plangate_test_support::{Reply, Server, raw};
use serde_json::{Value, json};

use super::bedrock::Bedrock;

const VERDICT: &str = r#"{"decision":"approve","findings":[],"summary":"Tags only."}"#;
const READ: &str = r#"{"decision":"approve","reasoning":"Tags only.","findings":[]}"#;
const SUBMISSION: Submission<'_> =
    Submission { projection: b"{}", policy: "prose", account: "", question: Question::Verdict };

fn call(name: &str) -> Value {
    json!({"toolUse": {"toolUseId": "t-1", "name": name, "input": serde_json::from_str::<Value>(VERDICT).unwrap()}})
}

fn said(content: Value, stop: &str) -> Reply {
    let body = json!({
        "output": {"message": {"role": "assistant", "content": content}}, "stopReason": stop,
        "usage": {"inputTokens": 1200, "outputTokens": 80, "totalTokens": 1280}, "metrics": {"latencyMs": 9},
    });
    Reply::new(200, body.to_string())
}

fn model(address: &str) -> Bedrock {
    let config = Config::builder()
        .behavior_version(BehaviorVersion::latest())
        .region(Region::new("eu-central-1"))
        .credentials_provider(Credentials::new("AKIA", "secret", None, None, "test"))
        .endpoint_url(address)
        .http_client(aws_smithy_http_client::Builder::new().build_http())
        .build();
    Bedrock::new(Client::from_conf(config), "anthropic.model-1:0")
}

async fn asked(form: Form, says: Reply) -> (Result<Answer, Failure>, Server) {
    let server = Server::scripted(&[says]);
    (asked_at(form, &server.address()).await, server)
}

async fn asked_at(form: Form, address: &str) -> Result<Answer, Failure> {
    let prompt = Prompt::new(&SUBMISSION, &|| Some([7; 16])).unwrap();
    let terms = Terms { form, tokens: 900, refused_limits: 0 };
    model(address).call(&prompt, terms, Duration::from_secs(1)).await
}

#[tokio::test]
async fn the_tool_is_forced_and_its_call_is_the_answer() {
    let (answer, server) = asked(Form::ForcedTool, said(json!([call("verdict")]), "tool_use")).await;
    let answer = answer.unwrap();
    assert_eq!((answer.verdict, answer.model), (Ok(READ.to_owned()), None));
    assert_eq!(answer.tokens, Some(Tokens { input: 1200, output: 80 }));
    let [request] = server.seen().try_into().unwrap();
    assert_eq!(request.line(), "POST /model/anthropic.model-1%3A0/converse");
    assert!(request.headers["authorization"].contains("AWS4-HMAC-SHA256"), "signed under the function's own role");
    let body = request.json();
    let fields: Vec<&String> = body.as_object().unwrap().keys().collect();
    assert_eq!(fields, ["inferenceConfig", "messages", "system", "toolConfig"]);
    assert_eq!(body["toolConfig"]["toolChoice"], json!({"tool": {"name": "verdict"}}));
    assert_eq!(body["toolConfig"]["tools"].as_array().unwrap().len(), 1);
    let mut schema = body["toolConfig"]["tools"][0]["toolSpec"]["inputSchema"]["json"].clone();
    assert_eq!(schema.as_object_mut().unwrap().insert("additionalProperties".to_owned(), false.into()), None);
    assert_eq!(schema, Question::Verdict.schema());
    assert_eq!(body["inferenceConfig"], json!({"maxTokens": 900}));
    let text = body["messages"][0]["content"][0]["text"].as_str().unwrap();
    assert!(text.contains("prose") && text.contains("BEGIN projection"));
}

fn refused(message: &str) -> Reply {
    Reply::new(400, json!({"__type": "ValidationException", "message": message}).to_string())
}

/// Claude Opus 5.5 and later: no forced tool, and each answer begins with thinking.
fn newest_claude(request: &Value) -> Reply {
    if request["toolConfig"]["toolChoice"].get("tool").is_some() {
        return refused(
            "The model returned the following errors: tool_choice: type \"tool\" and \"any\" are not supported for this model.",
        );
    }
    let format = &request["outputConfig"]["textFormat"];
    assert_eq!(format["type"], "json_schema");
    let schema = format["structure"]["jsonSchema"]["schema"].as_str().unwrap();
    assert_eq!(serde_json::from_str::<Value>(schema).unwrap(), Question::Verdict.schema(), "the schema is a text");
    let thinking = json!({"reasoningContent": {"reasoningText": {"text": "", "signature": "c2ln"}}});
    said(json!([thinking, {"text": VERDICT}]), "end_turn")
}

/// Llama: a tool that the model may call, no JSON schema, and at most 2,048 tokens.
fn llama(request: &Value) -> Reply {
    if request["inferenceConfig"]["maxTokens"].as_u64().unwrap() > 2048 {
        return refused("The maximum tokens you requested exceeds the model limit of 2048.");
    }
    if request["toolConfig"].get("toolChoice").is_some() {
        return refused("This model doesn't support the toolConfig.toolChoice.tool field. Remove it and try again.");
    }
    if request.get("outputConfig").is_some() {
        return refused("This model doesn't support the outputConfig.textFormat field. Remove it and try again.");
    }
    said(json!([call("verdict")]), "tool_use")
}

#[tokio::test]
async fn each_model_gets_a_request_that_it_accepts() {
    for (provider, requests) in [(newest_claude as fn(&Value) -> Reply, 2), (llama, 5)] {
        let server = Server::answering(move |request, _| provider(&request.json()));
        let budgets = Budgets { seconds: 30, attempts: 1, tokens: 50_000 };
        let report = ask(&model(&server.address()), &SUBMISSION, &budgets, &Live::new(|| Some([7; 16]))).await;
        assert_eq!(report.answer.as_deref(), Ok(READ), "{:?}", server.seen().last());
        assert_eq!(report.attempts, requests);
    }
}

#[tokio::test]
async fn an_answer_that_is_not_one_json_text_is_a_cause() {
    let text = json!({"text": VERDICT});
    for (says, cause) in [
        (said(json!([]), "end_turn"), Cause::AnswerMalformed),
        (said(json!([text, text]), "end_turn"), Cause::AnswerMalformed),
        (said(json!([text, call("verdict")]), "end_turn"), Cause::OtherCall),
        (said(json!([text]), "max_tokens"), Cause::CutOff),
        (said(json!([text]), "tool_use"), Cause::AnswerMalformed),
    ] {
        let (answer, _) = asked(Form::Json, says.clone()).await;
        assert_eq!(answer.unwrap().verdict, Err(cause), "{says:?}");
    }
}

#[tokio::test]
async fn whatever_is_no_verdict_is_a_cause() {
    let text = json!({"text": "I approve."});
    let mut cases = vec![
        (said(json!([]), "end_turn"), Cause::NoCall),
        (said(json!([text]), "end_turn"), Cause::NoCall),
        (said(json!([text, call("verdict")]), "tool_use"), Cause::TextBesideCall),
        (said(json!([call("verdict"), call("verdict")]), "tool_use"), Cause::SeveralCalls),
        (said(json!([call("approve")]), "tool_use"), Cause::OtherCall),
        (said(json!([call("verdict")]), "end_turn"), Cause::AnswerMalformed),
        (said(json!([call("verdict")]), "max_tokens"), Cause::CutOff),
        (said(json!([call("verdict")]), "model_context_window_exceeded"), Cause::CutOff),
        (said(json!([call("verdict")]), "guardrail_intervened"), Cause::Refused),
        (said(json!([call("verdict")]), "content_filtered"), Cause::Refused),
        (said(json!([call("verdict")]), "refusal"), Cause::Refused),
        (said(json!([call("verdict")]), "something_new"), Cause::AnswerMalformed),
        (Reply::new(200, "{}"), Cause::AnswerMalformed),
        (Reply::new(200, "no JSON"), Cause::AnswerMalformed),
        (Reply::new(200, " ".repeat(4 << 20)), Cause::AnswerMalformed),
        (Reply::HangUp, Cause::Unavailable),
        (Reply::Silence, Cause::TimedOut),
    ];
    cases.push((Reply::new(503, "{}"), Cause::Unavailable));
    cases.push((Reply::new(429, "{}"), Cause::Throttled));
    cases.push((Reply::new(403, "{}"), Cause::RequestRefused));
    let errors = [
        ("ThrottlingException", 429, Cause::Throttled),
        ("ModelTimeoutException", 408, Cause::TimedOut),
        ("InternalServerException", 500, Cause::Unavailable),
        ("ServiceUnavailableException", 503, Cause::Unavailable),
        ("ModelNotReadyException", 429, Cause::Unavailable),
        ("ModelErrorException", 424, Cause::Unavailable),
        ("AccessDeniedException", 403, Cause::RequestRefused),
        ("ResourceNotFoundException", 404, Cause::RequestRefused),
        ("ValidationException", 400, Cause::RequestRefused),
    ];
    for (name, status, cause) in errors {
        cases.push((Reply::new(status, json!({"__type": name, "message": "no"}).to_string()), cause));
    }
    for (says, cause) in cases {
        let (answer, server) = asked(Form::ForcedTool, says.clone()).await;
        let told = answer.map_or_else(|failure| failure.cause, |answer| answer.verdict.unwrap_err());
        assert_eq!(told, cause, "{says:?}");
        assert_eq!(server.seen().len(), 1, "attempts are counted elsewhere: {says:?}");
    }
    assert_eq!(asked_at(Form::ForcedTool, &raw::trickling_address()).await.unwrap_err().cause, Cause::TimedOut);
}

#[tokio::test]
async fn a_large_answer_is_no_verdict_for_whoever_reads_it() {
    let mut large = call("verdict");
    large["toolUse"]["input"]["summary"] = "x".repeat(1 << 20).into();
    let (answer, _) = asked(Form::ForcedTool, said(json!([large]), "tool_use")).await;
    let read = plangate_records::automated_review::verdict::Verdict::parse_untrusted(
        answer.unwrap().verdict.unwrap().as_bytes(),
        [],
    );
    assert!(read.is_err());
}
