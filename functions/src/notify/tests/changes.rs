//! Messages about changes of the configuration.

use plangate_api::{ChangeChoice, ChangeDecisionRequest, ChangeView};
use plangate_control::access::identify_slack;
use plangate_control::settings::pending_changes;

use super::*;
use crate::testing::{SECOND_PERSON, SLACK_TEAM, held_change};

/// Decides as `otto`.
async fn decides(context: &StepContext<'_>, change: &ChangeView, decision: ChangeChoice) {
    let otto = identify_slack(context.store, SLACK_TEAM, "U0OTTO", context.now).await.unwrap();
    let reason = Some("not on a Friday".to_owned());
    let request = ChangeDecisionRequest { decision, digest: change.digest, reason };
    pending_changes::decide(context, &SECOND_PERSON, &otto, &change.id, &request).await.unwrap();
}

#[tokio::test]
async fn a_change_of_the_configuration_is_shown_once_and_followed_to_its_end() {
    let world = World::new(None).await;
    let context = world.context();
    let change = held_change(&context).await;
    let shown = async |by: &str, now| {
        let notifier = world.notifier(by, now, async || Ok(world.wall.clone()));
        notifier.update_change_message(&context, &change.id, "C0CONFIG").await
    };
    world.wall.fails(3, &later());
    shown("one", 1).await.unwrap_err();
    world.wall.calls();
    shown("two", 2).await.unwrap();
    shown("three", 3).await.unwrap();
    assert_eq!(world.wall.calls(), ["post C0CONFIG: Configuration: a change needs a second administrator"]);
    assert!(*world.wall.buttons.lock().unwrap() && world.wall.text().contains("`ben` can approve runs"));

    decides(&context, &change, ChangeChoice::Accept).await;
    shown("four", 4).await.unwrap();
    pending_changes::carry_out(&context, &SECOND_PERSON, &change.id).await.unwrap();
    shown("five", 5).await.unwrap();
    let headlines = ["a change was accepted", "a change is in effect"];
    assert_eq!(world.wall.calls(), headlines.map(|headline| format!("update C0CONFIG/1.2: Configuration: {headline}")));
}

#[tokio::test]
async fn a_change_that_was_decided_before_its_message_has_none() {
    let world = World::new(None).await;
    let context = world.context();
    let change = held_change(&context).await;
    decides(&context, &change, ChangeChoice::Reject).await;
    let notifier = world.notifier("call", 1, async || Ok(world.wall.clone()));
    notifier.update_change_message(&context, &change.id, "C0CONFIG").await.unwrap();
    assert!(world.wall.calls().is_empty());
}

#[tokio::test]
async fn a_message_about_a_change_that_slack_refuses_is_given_up() {
    let world = World::new(None).await;
    let context = world.context();
    let change = held_change(&context).await;
    world.wall.fails(1, &never());
    for (by, calls) in [("one", 1), ("two", 0)] {
        let notifier = world.notifier(by, 1, async || Ok(world.wall.clone()));
        notifier.update_change_message(&context, &change.id, "C0CONFIG").await.unwrap();
        assert_eq!(world.wall.calls().len(), calls);
    }
}
