//! Decisions about changes of the configuration.

use plangate_api::{ChangeStatus, ChangeView};
use plangate_control::settings::pending_changes;

use super::*;
use crate::testing::held_change;

/// A payload that is about `change` and not about the run.
fn about(change: &ChangeView, payload: &Value) -> Value {
    let run = format!("v1 {} {}", run(), digest());
    serde_json::from_str(&payload.to_string().replace(&run, &format!("v1 {} {}", change.id, change.digest))).unwrap()
}

#[tokio::test]
async fn a_change_of_the_configuration_is_accepted_by_another_administrator() {
    let world = World::new().await;
    let change = held_change(&world.context()).await;
    let status = async || pending_changes::find(&world.context(), &change.id).await.unwrap().unwrap().status;
    for (person, part) in [
        ("bob", "You are not allowed to decide on this change, or it does not exist. Ask an administrator"),
        ("olga", "requested this change"),
    ] {
        assert_eq!(world.send(signed(&about(&change, &pressed("approve", person, "1.1")), 0)).await.status_code, 200);
        let told = world.told();
        let user = format!("U0{}", person.to_uppercase());
        assert!(told.iter().any(|(who, text)| *who == user && text.contains(part)), "{told:?}");
    }
    let mut other = change.clone();
    other.digest = digest();
    world.send(signed(&about(&other, &pressed("approve", "otto", "1.1")), 0)).await;
    assert_eq!((status().await, world.calls.0.load(Ordering::SeqCst)), (ChangeStatus::Waiting, 0));

    let told = world.told().len();
    // Slack delivers the same action twice, and `configure` cannot be called.
    for ago in [0, 5] {
        let press = signed(&about(&change, &pressed("approve", "otto", "1.2")), ago);
        assert_eq!(world.send(press).await, HttpAnswer::status(200));
    }
    assert_eq!((status().await, world.told().len()), (ChangeStatus::Accepted, told));
    assert!(world.calls.0.load(Ordering::SeqCst) > 0);
}

#[tokio::test]
async fn a_change_of_the_configuration_is_rejected_for_a_reason() {
    let world = World::new().await;
    let change = held_change(&world.context()).await;
    // Who may not read the change gets no form.
    for person in ["bob", "otto"] {
        world.send(signed(&about(&change, &pressed("reject", person, "1.1")), 0)).await;
    }
    let views = std::mem::take(&mut *world.forms.views.lock().unwrap());
    assert_eq!(
        (views.len(), &views[0]["private_metadata"]),
        (1, &json!(format!("v1 {} {}", change.id, change.digest)))
    );
    let empty = world.send(signed(&about(&change, &submission("otto", json!("  "))), 0)).await;
    assert!(empty.body.contains("errors"), "{}", empty.body);
    let answer = world.send(signed(&about(&change, &submission("otto", json!("not on a Friday"))), 0)).await;
    assert_eq!(answer, HttpAnswer::status(200));
    let change = pending_changes::find(&world.context(), &change.id).await.unwrap().unwrap();
    assert_eq!((change.status, change.reason.as_deref()), (ChangeStatus::Rejected, Some("not on a Friday")));
}
