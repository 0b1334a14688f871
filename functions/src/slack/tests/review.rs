//! Who gets a link from the Review button. `console/tests/slack_links.rs` has what the link then does.

use plangate_control::StepContext;
use plangate_slack::About;

use super::*;

/// This function and Slack, for the tests of the console. A person is the Slack user `U0PERSON`.
pub(crate) struct SlackFunction<'a> {
    pub(crate) context: StepContext<'a>,
    pub(crate) has_review_links: bool,
    pub(crate) has_failure_links: bool,
}

/// What a person fills in.
#[derive(Clone, Copy, Default)]
pub(crate) struct Input<'a> {
    /// The values of the chosen options. `None` leaves those that the dialog has selected.
    pub(crate) chosen: Option<&'a [&'a Value]>,
    pub(crate) accepts_critical: bool,
    pub(crate) reason: Option<&'a str>,
}

/// Makes each press, view and request another one.
static SERIAL: AtomicUsize = AtomicUsize::new(0);

fn serial() -> String {
    SERIAL.fetch_add(1, Ordering::SeqCst).to_string()
}

/// The input of a dialog with this id, or null.
pub(crate) fn input<'a>(dialog: &'a Value, id: &str) -> &'a Value {
    dialog["blocks"].as_array().unwrap().iter().find(|block| block["block_id"] == id).unwrap_or(&Value::Null)
}

impl SlackFunction<'_> {
    /// Sends a signed payload. What the function passes on to itself arrives twice, as it can in Lambda.
    async fn send(&self, slack: &Opened, payload: &Value) -> HttpAnswer {
        let mut event = signed(payload, 0);
        event["requestContext"] = json!({ "requestId": serial() });
        let event: HttpRequest = serde_json::from_value(event).unwrap();
        let (body, parameters) = (event.body().unwrap(), MemoryParameters::holding(&[("current", "secret")]));
        let secrets = SigningSecrets::new();
        let verified = secrets.verify(&parameters, ("current", "previous"), event.signed(&body), now()).await.unwrap();

        let (deferrals, worker, refused_callers) = (Calls::default(), Calls::default(), Default::default());
        let call_until = Instant::now() + Duration::from_secs(60);
        let mut function = Interactions {
            context: self.context,
            web_api: slack,
            review_console: if self.has_review_links { ConsoleUrls::new("https://console.example") } else { None },
            has_failure_links: self.has_failure_links,
            changes: Changes { rules: SECOND_PERSON, worker: &worker, call_until },
            deferral: Some(&deferrals),
            refused_callers: &refused_callers,
        };
        let answer = Box::pin(function.answer(&verified, event.request_id())).await;
        assert_eq!(answer.status_code, 200);
        assert!(slack.filled.lock().unwrap().is_empty(), "Slack does not wait for the content of a dialog");

        function.deferral = None;
        for _ in 0..2 * deferrals.0.load(Ordering::SeqCst) {
            assert_eq!(Box::pin(function.answer(&verified, event.request_id())).await, HttpAnswer::status(200));
        }
        answer
    }

    async fn press(&self, person: &str, button: &str, value: &Value) -> Opened {
        let mut payload = pressed(button, person, &serial());
        payload["actions"][0]["value"] = value.clone();
        let slack = Opened::default();
        self.send(&slack, &payload).await;
        slack
    }

    /// Presses `review` or `see-why` on a card. Returns the private message with the link, unless the press is refused.
    pub(crate) async fn ask_for_link(&self, person: &str, button: &str, about: &About) -> Option<Message> {
        let slack = self.press(person, button, &about.to_string().into()).await;
        slack.private.into_inner().unwrap().pop().map(|(_, _, message)| message)
    }

    /// Presses a button of the message with a review link. Returns the dialog that opens, once it is filled.
    pub(crate) async fn press_in(&self, person: &str, message: &Message, button: &str) -> Option<Value> {
        let buttons = message.blocks.last().unwrap()["elements"].as_array().unwrap();
        let found = buttons.iter().find(|one| one["action_id"] == format!("plangate.{button}")).unwrap();
        self.press(person, button, &found["value"]).await.filled.into_inner().unwrap().pop()
    }

    /// Submits a dialog. Returns the input beside which it is refused, and the text.
    pub(crate) async fn submit(&self, person: &str, dialog: &Value, typed: Input<'_>) -> Result<(), (String, String)> {
        let initial = input(dialog, "workspaces")["element"]["initial_options"].clone();
        let chosen =
            typed.chosen.map_or(initial, |values| values.iter().map(|value| json!({ "value": value })).collect());
        let accepted = if typed.accepts_critical { json!([{ "value": "accepted" }]) } else { json!([]) };

        let mut payload = submission(person, json!(typed.reason));
        let view = &mut payload["view"];
        view["id"] = serial().into();
        for field in ["callback_id", "private_metadata"] {
            view[field] = dialog[field].clone();
        }
        view["state"]["values"]["workspaces"] = json!({ "workspaces": { "selected_options": chosen } });
        view["state"]["values"]["critical"] = json!({ "critical": { "selected_options": accepted } });

        let answer = self.send(&Opened::default(), &payload).await;
        if answer.body.is_empty() {
            return Ok(());
        }
        let answer: Value = serde_json::from_str(&answer.body).unwrap();
        assert_eq!(answer["response_action"], "errors");
        let (block, text) = answer["errors"].as_object().unwrap().iter().next().unwrap();
        Err((block.clone(), text.as_str().unwrap().to_owned()))
    }
}

/// The link in a private message.
pub(crate) fn url(message: &Message) -> String {
    let first = &message.blocks.last().unwrap()["elements"][0];
    first["url"].as_str().or(first["elements"][0]["url"].as_str()).unwrap().to_owned()
}

impl Opened {
    /// The links that were sent, each with its recipient.
    pub(super) fn links(&self) -> Vec<(String, String)> {
        self.private.lock().unwrap().iter().map(|(_, user, message)| (user.clone(), url(message))).collect()
    }
}

impl World {
    /// Presses Review, and delivers the request a second time if the function passes it on to itself.
    pub(super) async fn press_review(&self, person: &str) {
        let mut event = signed(&pressed("review", person, "1.1"), 0);
        event["requestContext"] = json!({ "requestId": person });
        let deferrals = self.deferrals.0.load(Ordering::SeqCst);
        assert_eq!(self.send(event.clone()).await, HttpAnswer::status(200));

        if self.deferrals.0.load(Ordering::SeqCst) > deferrals {
            event["deferred"] = true.into();
            assert_eq!(self.send(event).await, HttpAnswer::status(200));
        }
    }

    fn stored_links(&self) -> usize {
        self.store.items().iter().filter(|item| item.key.pk.starts_with("REVIEW#")).count()
    }
}

#[tokio::test]
async fn an_approver_alone_gets_a_link_whose_secret_is_stored_nowhere() {
    let world = World::new().await;
    world.press_review("bob").await;

    let [(user, url)] = world.forms.links().try_into().unwrap();
    let secret = url.strip_prefix("https://console.example/review?link=").unwrap();
    assert_eq!((user.as_str(), secret.len(), world.stored_links()), ("U0BOB", 64, 1));
    assert!(!format!("{:?}", world.store.items()).contains(secret));
    assert!(!world.forms.private.lock().unwrap()[0].2.text.contains(secret));
    assert_eq!((world.run().await.status, world.told()), (Status::AwaitingApproval, Vec::new()));
}

#[tokio::test]
async fn nobody_gets_a_link_without_the_permissions_to_read_and_to_approve() {
    for actions in [json!(["read", "propose", "read-logs"]), json!(["approve"]), json!(["administer"])] {
        let world = World::new().await;
        world
            .put(DocumentKind::Grant, "eve", json!({ "person": "eve", "workspaces": ["*"], "actions": actions }))
            .await;
        for person in ["eve", "stranger"] {
            world.press_review(person).await;
        }

        assert_eq!((world.forms.links().len(), world.stored_links(), world.told().len()), (0, 0, 2), "{actions}");
        assert_eq!(world.store.events(&Chain::RefusedCallers, 1, 10).await.unwrap().len(), 2, "{actions}");
    }
}

#[tokio::test]
async fn there_is_no_link_to_a_decided_run_nor_in_an_installation_that_has_not_opted_in() {
    let decided = World::new().await;
    decided.press("approve", "cleo", "1.0").await;
    let without_links = World { lacks_review_links: true, ..World::new().await };

    for world in [decided, without_links] {
        world.press_review("bob").await;
        assert_eq!((world.forms.links().len(), world.stored_links(), world.told().len()), (0, 0, 1));
    }
}

#[tokio::test]
async fn a_link_that_slack_does_not_take_is_not_sent_another_way() {
    let world = World { forms: Opened { broken: true, ..Opened::default() }, ..World::new().await };
    world.press_review("bob").await;

    assert_eq!(world.told(), [("U0BOB".to_owned(), crate::slack::replies::LINK_NOT_SENT.to_owned())]);
}
