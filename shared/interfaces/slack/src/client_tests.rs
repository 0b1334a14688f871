//! Calls against a small server that says what it is told to.

use plangate_test_support::{Reply, Server, raw};

use super::*;

const PATIENCE: Duration = Duration::from_secs(60);

/// The address of an API that always gives this reply, and its server.
fn server(reply: Reply) -> (String, Server) {
    let server = Server::scripted(&[reply]);
    (format!("{}/api", server.address()), server)
}

fn client(api: &str) -> Client {
    client_within(api, PATIENCE)
}

fn client_within(api: &str, patience: Duration) -> Client {
    Client::new(api, bot_token("xoxb-secret").unwrap(), patience).unwrap()
}

fn message() -> Message {
    Message { text: "A change waits".to_owned(), blocks: vec![section("all of it")] }
}

#[tokio::test]
async fn a_message_is_posted_as_json_under_the_token_and_markup_is_off() {
    let (api, slack) = server(Reply::new(200, r#"{"ok": true, "ts": "1548261231.0002", "channel": "C0CHANGES"}"#));
    assert_eq!(client(&api).post("C0CHANGES", &message()).await.unwrap(), "1548261231.0002");
    let [asked] = slack.seen_at("POST", "/api/chat.postMessage").try_into().unwrap();
    assert_eq!(asked.header("authorization"), Some("Bearer xoxb-secret"));
    assert!(asked.json()["parse"] == "none" && asked.json()["unfurl_links"] == false, "{}", asked.json());
    assert_eq!(asked.json()["link_names"], false);
    let (api, _slack) = server(Reply::new(200, r#"{"ok": true}"#));
    assert_eq!(client(&api).post("C0CHANGES", &message()).await.unwrap_err().code(), "no_timestamp");
}

#[tokio::test]
async fn what_a_person_is_told_is_shown_as_it_is() {
    let (api, slack) = server(Reply::new(200, r#"{"ok": true}"#));
    client(&api).tell("C0CHANGES", "U0BOB0000", "<!channel> & more").await.unwrap();
    assert_eq!(slack.seen()[0].json()["text"], "&lt;!channel&gt; &amp; more");
}

#[tokio::test]
async fn each_failure_is_one_that_may_pass_or_one_that_will_not() {
    let error = |code: &str| Reply::new(200, format!(r#"{{"ok": false, "error": "{code}"}}"#));
    for (answer, expected) in [
        (Reply::new(429, "").with("retry-after", 7), ("ratelimited", Some(Some(7)))),
        (Reply::new(503, ""), ("http_503", Some(None))),
        (Reply::new(302, "").with("location", "/elsewhere"), ("http_302", Some(None))),
        (Reply::new(200, "<ok>"), ("no_answer", Some(None))),
        (Reply::Silence, ("timeout", Some(None))),
        (error("internal_error"), ("internal_error", Some(None))),
        (error("token_revoked"), ("token_revoked", Some(None))),
        (error("org_login_required"), ("org_login_required", Some(None))),
        (error("accesslimited"), ("accesslimited", None)),
        (error("channel_not_found"), ("channel_not_found", None)),
        (error("<a secret?>"), ("unknown", None)),
        (Reply::new(200, r#"{"ok": false}"#), ("unknown", None)),
    ] {
        let (api, _slack) = server(answer.clone());
        // Only a silent server is given up soon.
        let patience = if matches!(answer, Reply::Silence) { Duration::from_millis(300) } else { PATIENCE };
        let error = client_within(&api, patience).update("C0CHANGES", "1.2", &message()).await.unwrap_err();
        let found = match &error {
            CallError::Later { code, after } => (code.as_str(), Some(*after)),
            CallError::Never { code } => (code.as_str(), None),
        };
        assert_eq!(found, expected, "{answer:?}");
    }
    assert_eq!(client(&raw::refusing_address()).open("1.2", &json!({})).await.unwrap_err().code(), "no_answer");
}

#[test]
fn a_token_goes_to_no_other_machine_unprotected_and_is_shown_nowhere() {
    let token = || bot_token(" xoxb-secret\n").unwrap();
    for api in ["http://slack.com/api", "slack.com", "ftp://slack.com/api", "https://slack.com/api?x=1", ""] {
        assert!(Client::new(api, token(), PATIENCE).is_err(), "`{api}`");
    }
    let client = Client::new("https://slack.com/api", token(), PATIENCE).unwrap();
    assert!(!format!("{client:?}").contains("xoxb"));
    assert!(bot_token("").is_none() && bot_token("two words").is_none() && bot_token(&"x".repeat(1025)).is_none());
}
