//! The bindings against a scripted server: what is sent, and what becomes of whatever comes back (`R38`-`R41`).

#![allow(clippy::unwrap_used, clippy::indexing_slicing, clippy::panic, reason = "a test fails in the shortest way")]

mod answers;
mod injections;
mod providers;
mod real_server;

use std::sync::Mutex;
use std::time::Duration;

use async_trait::async_trait;
use plangate_automated_reviewer::{
    Anthropic, Key, Model, OpenAi, Question, Report, Submission, Surroundings, ask, prompt_record,
};
use plangate_records::automated_review::{Cause, Tokens};
use plangate_records::settings::reviewer::Budgets;
use plangate_test_support::{Reply, Server, raw};

use answers::{READ, Shape, VERDICT};

const SUBMISSION: Submission<'static> = Submission {
    projection: br#"{"format":1,"resources":[]}"#,
    policy: "Tags may change.",
    account: "",
    question: Question::Verdict,
};
const KEY: &str = "sk-hunter2";

/// Surroundings whose clock is moved by pauses alone.
#[derive(Default)]
struct Still {
    paused: Mutex<Vec<Duration>>,
}

#[async_trait]
impl Surroundings for Still {
    fn elapsed(&self) -> Duration {
        self.paused.lock().unwrap().iter().sum()
    }
    async fn pause(&self, length: Duration) {
        self.paused.lock().unwrap().push(length);
    }
    fn random(&self) -> Option<[u8; 16]> {
        Some([7; 16])
    }
}

fn model(shape: Shape, address: &str) -> Box<dyn Model> {
    let key = Key::new(KEY).unwrap();
    match shape {
        Shape::Anthropic => Box::new(Anthropic::new("model-1", Some(address), key)),
        Shape::OpenAi => Box::new(OpenAi::new("model-1", &format!("{address}/v1/"), Some(key))),
    }
}

const BUDGETS: Budgets = Budgets { seconds: 30, attempts: 2, tokens: 50_000 };

async fn asked(shape: Shape, script: &[Reply], budgets: Budgets) -> (Report, Server) {
    let server = Server::scripted(script);
    (asked_at(shape, &server.address(), budgets).await, server)
}

async fn asked_at(shape: Shape, address: &str, budgets: Budgets) -> Report {
    ask(&*model(shape, address), &SUBMISSION, &budgets, &Still::default()).await
}

#[tokio::test]
async fn a_verdict_comes_back_as_it_was_said_with_all_that_is_recorded() {
    for shape in Shape::ALL {
        let (report, server) = asked(shape, &[shape.says(VERDICT)], BUDGETS).await;
        assert_eq!(report.answer.as_deref(), Ok(READ), "{shape:?}");
        let told = report.model.unwrap();
        assert_eq!((told.requested.as_str(), told.answered.as_deref()), ("model-1", Some("model-1-20261130")));
        assert_eq!(report.tokens, Some(Tokens { input: 1200, output: 80 }));
        assert_eq!((report.attempts, report.prompt), (1, Some(prompt_record(Question::Verdict))));
        let [request] = server.seen().try_into().unwrap();
        assert_eq!(request.header("authorization"), Some(format!("Bearer {KEY}").as_str()));
        assert_eq!(request.header("x-api-key") == Some(KEY), matches!(shape, Shape::Anthropic));
        assert!(!request.target.contains(KEY) && !request.json().to_string().contains(KEY));
    }
}

#[tokio::test]
async fn a_verdict_on_a_prompt_that_the_server_has_cut_does_not_count() {
    let projection = format!(r#"{{"resources":"{}"}}"#, "word ".repeat(2800));
    let long = Submission { projection: projection.as_bytes(), ..SUBMISSION };
    for shape in Shape::ALL {
        let mut uncounted = shape.json_answer(VERDICT);
        uncounted.as_object_mut().unwrap().remove("usage");
        for (reply, expected) in [
            (shape.used(5500), Ok(READ)),
            (shape.used(4097), Ok(READ)),
            (shape.used(4096), Err(&Cause::PromptCut)),
            (shape.used(4092), Err(&Cause::PromptCut)),
            (shape.used(2500), Err(&Cause::PromptCut)),
            (Reply::new(200, uncounted.to_string()), Err(&Cause::PromptCut)),
        ] {
            let server = Server::scripted(&[reply]);
            let report = ask(&*model(shape, &server.address()), &long, &BUDGETS, &Still::default()).await;
            assert_eq!((report.answer.as_deref(), report.attempts), (expected, 1), "{shape:?}: {:?}", report.tokens);
        }
    }
}

#[tokio::test]
async fn the_category_of_a_refusal_is_recorded() {
    let mut answer = Shape::Anthropic.json_answer("");
    answer["stop_reason"] = "refusal".into();
    answer["stop_details"] = serde_json::json!({"type": "refusal", "category": "cyber\n", "explanation": null});
    let (report, _) = asked(Shape::Anthropic, &[Reply::new(200, answer.to_string())], BUDGETS).await;
    assert_eq!(report.answer, Err(Cause::Refused));
    assert_eq!(report.provider_message.as_deref(), Some("the category of the refusal is cyber"));
}

/// What a model is given: two texts, the form of the verdict, and a bound; no document, no outcome, no threshold.
#[tokio::test]
async fn a_model_is_given_the_prompt_and_the_one_tool_and_nothing_else() {
    let mut texts = Vec::new();
    for (shape, path, json_fields, tool_fields) in [
        (
            Shape::Anthropic,
            "POST /v1/messages",
            ["max_tokens", "messages", "model", "output_config", "system"].as_slice(),
            ["max_tokens", "messages", "model", "system", "tool_choice", "tools"].as_slice(),
        ),
        (
            Shape::OpenAi,
            "POST /v1/chat/completions",
            ["max_completion_tokens", "messages", "model", "response_format"].as_slice(),
            ["max_completion_tokens", "messages", "model", "tool_choice", "tools"].as_slice(),
        ),
    ] {
        let script = [shape.refuses_json(), Reply::new(200, shape.answer(VERDICT).to_string())];
        let (report, server) = asked(shape, &script, BUDGETS).await;
        assert_eq!(report.answer.as_deref(), Ok(READ), "{shape:?}");
        let [json, tool] = server.seen().try_into().unwrap();
        for (request, fields) in [(&json, json_fields), (&tool, tool_fields)] {
            assert_eq!(request.line(), path);
            assert_eq!(request.json().as_object().unwrap().keys().collect::<Vec<_>>(), fields, "{shape:?}");
        }
        assert_eq!(tool.json()["tools"].as_array().unwrap().len(), 1);
        assert_eq!(json.header("anthropic-version") == Some("2023-06-01"), matches!(shape, Shape::Anthropic));
        let message = json.json()["messages"].as_array().unwrap().last().unwrap().clone();
        texts.push(message["content"].as_str().unwrap().to_owned());
    }
    assert!(texts[0].contains(r#"{"format":1,"resources":[]}"#) && texts[0].contains("Tags may change."));
    assert_eq!(texts[0], texts[1], "every binding sends the same text");
}

#[tokio::test]
async fn each_provider_gets_a_request_that_it_accepts() {
    for (shape, provider, requests) in [
        (Shape::Anthropic, providers::newest_claude as fn(&serde_json::Value) -> Reply, 1),
        (Shape::Anthropic, providers::older_claude, 3),
        (Shape::OpenAi, providers::newest_gpt, 1),
        (Shape::OpenAi, providers::older_gpt, 3),
        (Shape::OpenAi, providers::lm_studio, 1),
        (Shape::OpenAi, providers::closed_server, 2),
    ] {
        // A refused request is no attempt.
        let budgets = Budgets { attempts: 1, ..BUDGETS };
        let server = Server::answering(move |request, _| provider(&request.json()));
        let report = asked_at(shape, &server.address(), budgets).await;
        assert_eq!(report.answer.as_deref(), Ok(READ), "{shape:?}: {:?}", server.seen().last());
        assert_eq!((report.attempts, server.seen().len()), (requests, requests as usize), "{shape:?}");
    }
}

#[tokio::test]
async fn a_local_model_without_a_key_is_sent_none() {
    let server = Server::scripted(&[Shape::OpenAi.says(VERDICT)]);
    let model = OpenAi::new("local", &server.address(), None);
    ask(&model, &SUBMISSION, &BUDGETS, &Still::default()).await.answer.unwrap();
    assert_eq!(server.seen()[0].header("authorization"), None);
}

#[tokio::test]
async fn whatever_is_no_verdict_is_a_cause_and_is_not_asked_for_again() {
    for shape in Shape::ALL {
        for (name, says, cause) in shape.wrong_json() {
            let (report, server) = asked(shape, &[says], BUDGETS).await;
            assert_eq!(report.answer, Err(cause), "{shape:?}: {name}");
            assert_eq!((report.attempts, server.seen().len()), (1, 1), "{shape:?}: {name}");
        }
        for (name, says, cause) in shape.said_wrongly() {
            let (report, server) = asked(shape, &[shape.refuses_json(), says], BUDGETS).await;
            assert_eq!(report.answer, Err(cause), "{shape:?}: {name}");
            assert_eq!((report.attempts, server.seen().len()), (2, 2), "{shape:?}: {name}");
        }
    }
}

#[tokio::test]
async fn a_model_that_is_away_is_asked_again_as_often_as_the_budget_says() {
    for shape in Shape::ALL {
        let error = |status| Reply::new(status, r#"{"type":"error","error":{"type":"x"}}"#.to_owned());
        let away = [
            (error(500), Cause::Unavailable),
            (error(529), Cause::Unavailable),
            (error(503), Cause::Unavailable),
            (error(408), Cause::Unavailable),
            (error(429), Cause::Throttled),
            (Reply::HangUp, Cause::Unavailable),
        ];
        for (says, cause) in away {
            let budgets = Budgets { attempts: 3, tokens: 500_000, ..BUDGETS };
            let (report, server) = asked(shape, std::slice::from_ref(&says), budgets).await;
            assert_eq!(report.answer, Err(cause), "{shape:?}: {says:?}");
            assert_eq!((report.attempts, server.seen().len()), (3, 3), "{shape:?}: {says:?}");
            let (report, _) = asked(shape, &[says, shape.says(VERDICT)], budgets).await;
            assert_eq!((report.answer.as_deref(), report.attempts), (Ok(READ), 2), "{shape:?}");
        }
    }
}

#[tokio::test]
async fn a_broken_response_is_a_model_that_is_away() {
    for shape in Shape::ALL {
        for broken in ["HTTP/1.1 200 OK\r\ncontent-length: 50\r\n\r\n{\"cut", "SSH-2.0-OpenSSH_9.2\r\n"] {
            let address = raw::serve(move |mut connection| assert!(connection.answer(broken)));
            let report = asked_at(shape, &address, Budgets { attempts: 3, tokens: 500_000, ..BUDGETS }).await;
            assert_eq!((report.answer, report.attempts), (Err(Cause::Unavailable), 3), "{shape:?}: {broken}");
        }
    }
}

#[tokio::test]
async fn nobody_at_the_address_is_a_model_that_is_away() {
    for shape in Shape::ALL {
        let report = asked_at(shape, &raw::refusing_address(), BUDGETS).await;
        assert_eq!((report.answer, report.attempts), (Err(Cause::Unavailable), 2), "{shape:?}");
    }
}

#[tokio::test]
async fn a_model_that_does_not_come_to_the_end_is_left() {
    let silent = Server::scripted(&[Reply::Silence]);
    let trickling = raw::trickling_address();
    for shape in Shape::ALL {
        for (name, address) in [("silent", &silent.address()), ("trickling", &trickling)] {
            let report = asked_at(shape, address, Budgets { seconds: 1, attempts: 1, ..BUDGETS }).await;
            assert_eq!(report.answer, Err(Cause::TimedOut), "{shape:?}: {name}");
        }
    }
}

#[tokio::test]
async fn pauses_and_attempts_end_with_the_time_budget() {
    let unavailable = Reply::new(503, String::new());
    let budgets = Budgets { seconds: 32, attempts: 10, tokens: 10_000_000 };
    let (report, server) = asked(Shape::OpenAi, &[unavailable], budgets).await;
    // Half a second, then 1, 2, 4, 8 and 16 seconds; then there is less time left than an attempt gets.
    assert_eq!((report.answer, server.seen().len()), (Err(Cause::TimedOut), 6));
    assert_eq!(report.milliseconds, 31_500);
}

#[tokio::test]
async fn the_next_request_waits_as_long_as_the_provider_asks() {
    let busy = |wait: &str| Reply::new(429, "").with("retry-after", wait);
    let budgets = Budgets { seconds: 30, attempts: 2, tokens: 500_000 };
    for shape in Shape::ALL {
        for (wait, milliseconds) in [("7", 7000), ("0", 500), ("1.5", 1500), ("soon", 500), ("-1", 500), ("1e300", 500)]
        {
            let (report, _) = asked(shape, &[busy(wait), shape.says(VERDICT)], budgets).await;
            assert_eq!((report.answer.as_deref(), report.milliseconds), (Ok(READ), milliseconds), "{wait}");
        }
        for wait in ["30", "86400"] {
            let (report, server) = asked(shape, &[busy(wait), shape.says(VERDICT)], budgets).await;
            assert_eq!((report.answer, server.seen().len()), (Err(Cause::Throttled), 1), "{wait}: no time is left");
        }
    }
}

#[tokio::test]
async fn tokens_are_bounded_before_a_call_and_counted_after_it() {
    for shape in Shape::ALL {
        let few = Budgets { tokens: 1000, ..BUDGETS };
        let (report, server) = asked(shape, &[shape.says(VERDICT)], few).await;
        assert_eq!((report.answer, server.seen().len()), (Err(Cause::TokenBudget), 0), "{shape:?}: not even asked");
        let (_, server) = asked(shape, &[shape.says(VERDICT)], Budgets { tokens: 4000, ..BUDGETS }).await;
        let limit = if matches!(shape, Shape::Anthropic) { "max_tokens" } else { "max_completion_tokens" };
        let most = server.seen()[0].json()[limit].as_u64().unwrap();
        assert!((512..4000).contains(&most), "{shape:?}: {most}");
        let (report, _) = asked(shape, &[shape.used(60_000)], BUDGETS).await;
        assert_eq!(report.answer, Err(Cause::TokenBudget), "{shape:?}: it says that it used more");
        // What nobody counted counts as used.
        let (report, server) =
            asked(shape, &[Reply::new(503, String::new())], Budgets { tokens: 10_000, attempts: 5, ..BUDGETS }).await;
        assert_eq!((report.answer, server.seen().len()), (Err(Cause::TokenBudget), 1), "{shape:?}");
    }
}

#[test]
fn a_key_that_could_break_out_of_its_header_is_none_and_no_key_is_shown() {
    for bad in ["", " ", "a b", "a\r\nx-admin: 1", "schlüssel", "a\u{0}b"] {
        assert!(Key::new(bad).is_none(), "{bad:?}");
    }
    let key = Key::new(" sk-hunter2\n").unwrap();
    assert!(!format!("{key:?}").contains("hunter2"));
    let model = Anthropic::new("m", None, key);
    assert!(!format!("{model:?}").contains("hunter2"));
}

/// The configuration does not name this address as one of this machine, so nothing is sent there.
#[tokio::test]
async fn a_model_at_a_forbidden_address_is_not_called() {
    let listener = std::net::TcpListener::bind("127.0.0.2:0").unwrap();
    listener.set_nonblocking(true).unwrap();
    let address = format!("http://{}/v1", listener.local_addr().unwrap());
    let report = ask(&OpenAi::new("model-1", &address, None), &SUBMISSION, &BUDGETS, &Still::default()).await;
    assert_eq!((report.answer, report.attempts), (Err(Cause::AddressForbidden), 1));
    assert_eq!(
        report.provider_message.unwrap(),
        "`127.0.0.2` resolves to 127.0.0.2, which is a reserved address that plangate does not connect to"
    );
    assert_eq!(listener.accept().unwrap_err().kind(), std::io::ErrorKind::WouldBlock, "nobody has connected");
}
