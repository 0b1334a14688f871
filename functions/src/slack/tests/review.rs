//! Who gets a link from the Review button. `console/tests/review_links.rs` has what the link then does.

use plangate_control::slack_links::LinkKind;
use plangate_control::{Refusal, StepContext};
use plangate_slack::{About, Button, Pressed, Sender};

use super::*;
use crate::review_decisions::{ReviewDecider, ReviewDecision};

/// This function, for the tests of the console.
pub(crate) struct SlackFunction<'a> {
    pub(crate) context: StepContext<'a>,
    pub(crate) has_review_links: bool,
    pub(crate) has_failure_links: bool,
}

impl SlackFunction<'_> {
    async fn with<T>(&self, slack: &Opened, work: impl AsyncFnOnce(Interactions<'_>) -> T) -> T {
        let call_until = Instant::now() + Duration::from_secs(60);
        work(Interactions {
            context: self.context,
            web_api: slack,
            review_console: ConsoleUrls::new("https://console.example").filter(|_| self.has_review_links),
            has_failure_links: self.has_failure_links,
            changes: Changes { rules: SECOND_PERSON, worker: &Calls::default(), call_until },
            deferral: None,
            refused_callers: &Default::default(),
        })
        .await
    }

    /// Presses Review or See why as the Slack user `U0PERSON`. Returns the URL, unless the press is refused.
    pub(crate) async fn link(&self, person: &str, about: About, kind: LinkKind) -> Option<String> {
        let sender = Sender { team: TEAM.to_owned(), user: format!("U0{}", person.to_uppercase()) };
        let StepContext { store, now, .. } = self.context;
        let caller = plangate_control::access::identify_slack(store, TEAM, &sender.user, now).await.unwrap();
        let (channel, trigger) = ("C0CHANGES".to_owned(), String::new());
        let pressed =
            Pressed { sender, channel, trigger, button: Button::Review, about, confirmation: None, action: digest() };

        let slack = Opened::default();
        let reply = self.with(&slack, async |function| function.send_link(&caller, &pressed, kind).await).await;
        assert_eq!(reply.unwrap().is_some(), slack.links().is_empty());
        slack.links().pop().map(|(_, url)| url)
    }
}

#[async_trait(?Send)]
impl ReviewDecider for SlackFunction<'_> {
    async fn decide(&self, decision: &ReviewDecision) -> Result<Vec<Option<Refusal>>, WorkflowError> {
        let Ok(crate::slack::Event::FromConsole { review }) = serde_json::from_value(json!({ "review": decision }))
        else {
            panic!("the function does not understand the console")
        };
        Ok(self.with(&Opened::default(), async |function| function.decide_review(&review).await).await.unwrap())
    }
}

impl Opened {
    /// The links that were sent, each with its recipient.
    pub(super) fn links(&self) -> Vec<(String, String)> {
        let url =
            |message: &Message| message.blocks[0]["elements"][0]["elements"][0]["url"].as_str().unwrap().to_owned();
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

#[test]
fn the_keys_of_votes_are_the_released_ones() {
    use crate::slack::interactions::Vote;
    let keys = [Vote::Approve(None), Vote::Approve(Some("ok")), Vote::Reject("no")].map(Vote::to_key);
    assert_eq!(keys, ["Approve(None)", r#"Approve(Some("ok"))"#, r#"Reject("no")"#]);
}
