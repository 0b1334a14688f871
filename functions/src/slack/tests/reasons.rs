//! The form in which an approver accepts critical findings.

use super::*;

/// Presses an Approve button with a confirmation, and submits the form that opens.
async fn accept(world: &World, person: &str, reason: Value) -> HttpAnswer {
    let mut press = pressed("approve", person, "1.1");
    press["actions"][0]["value"] = format!("v1 {} {}|Port 22, 23 | <!here>", run(), digest()).into();
    world.send(signed(&press, 0)).await;
    assert_eq!(world.run().await.decision, None, "the press alone decides nothing");

    let view = world.forms.views.lock().unwrap().pop().unwrap();
    assert_eq!(view["blocks"][0]["text"]["text"], "Port 22, 23 | <!here>");
    assert_eq!(
        (&view["blocks"][0]["text"]["type"], &view["blocks"][1]["optional"]),
        (&json!("plain_text"), &json!(true))
    );
    let mut form = submission(person, reason);
    for field in ["callback_id", "private_metadata"] {
        form["view"][field] = view[field].clone();
    }
    world.send(signed(&form, 0)).await
}

#[tokio::test]
async fn the_form_approves_with_or_without_a_reason() {
    for (typed, recorded) in [(json!(" INC-7 "), Some("INC-7")), (json!(" "), None), (Value::Null, None)] {
        let world = World::new().await;
        assert_eq!(accept(&world, "bob", typed).await, HttpAnswer::status(200));
        let record = world.run().await;
        assert_eq!((record.status, record.decision.unwrap().reason.as_deref()), (Status::Approved, recorded));
    }
}

#[tokio::test]
async fn the_form_does_not_let_the_proposer_approve() {
    let world = World::new().await;
    assert_ne!(accept(&world, "ana", json!("mine")).await, HttpAnswer::status(200));
    assert_eq!(world.run().await.decision, None);
}
