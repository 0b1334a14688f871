//! The binding against a real server with a small model. Its decision means nothing, so only the form and the failures count.

use plangate_automated_reviewer::{OpenAi, Question, Report, Submission, ask};
use plangate_records::automated_review::Cause;
use plangate_records::settings::reviewer::Budgets;
use serde_json::{Value, json};

use crate::Still;

async fn asked(model: &str, resources: usize) -> Report {
    let resource = |number| json!({"address": format!("aws_sqs_queue.orders_{number}"), "action": "update", "tags": {"version": number}});
    let projection = json!({"format": 2, "resources": Vec::from_iter((0..resources).map(resource))}).to_string();
    let submission = Submission {
        projection: projection.as_bytes(),
        policy: "Tags may change.",
        account: "",
        question: Question::Verdict,
    };
    let model = OpenAi::new(model, &std::env::var("PLANGATE_MODEL_URL").unwrap(), None);
    let budgets = Budgets { seconds: 600, attempts: 1, tokens: 150_000 };
    ask(&model, &submission, &budgets, &Still::default()).await
}

#[tokio::test]
#[ignore = "needs a server: `make test-model` runs it"]
async fn a_real_server_answers_in_the_form_and_a_prompt_that_it_cuts_gets_no_verdict() {
    let small = asked("small", 1).await;
    assert_eq!((small.attempts, small.model.unwrap().answered.as_deref()), (1, Some("small")));
    assert!((500..2000).contains(&small.tokens.unwrap().input));
    match small.answer {
        Ok(text) => assert!(serde_json::from_str::<Value>(&text).unwrap()["decision"].is_string(), "{text}"),
        // A small model may not come to an end.
        Err(cause) => assert_eq!(cause, Cause::CutOff),
    }
    // A little above the server's context, and far above it.
    for resources in [150, 1000] {
        assert_eq!(asked("small", resources).await.answer, Err(Cause::PromptCut), "{resources}");
    }
    let unknown = asked("none", 1).await;
    assert_eq!(unknown.answer, Err(Cause::RequestRefused));
    assert!(unknown.provider_message.unwrap().contains("not found"));
}
