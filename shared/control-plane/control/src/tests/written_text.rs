//! A credential in a reason stops nothing, and is stored nowhere.

use plangate_api::{CancelRequest, DecisionRequest, FreezeRequest};
use plangate_base::types::Kind;
use plangate_records::audit::Chain;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::{Choice, Surface};

use super::world::{World, at};
use crate::actions::cancel::cancel_as;
use crate::actions::decide::decide;
use crate::actions::freeze::freeze;

pub(super) const REASON: &str = "it has leaked DB_PASSWORD=walnut7";

#[track_caller]
fn assert_redacted(stored: impl serde::Serialize) {
    let json = serde_json::to_string(&stored).unwrap();
    assert!(json.contains("it has leaked DB_PASSWORD=") && !json.contains("walnut7"), "{json}");
}

#[tokio::test]
async fn a_rejection_a_cancel_and_a_freeze_take_effect() {
    for is_rejected in [true, false] {
        let world = World::new().await;
        let run = world.propose(Kind::Applicable, 1).await;
        world.to_approval(&run).await;
        let (context, bob, reason) = (world.context(at(7)), world.caller("bob").await, Some(REASON.to_owned()));

        if is_rejected {
            let projection = world.run(&run).await.projection.unwrap().object.digest;
            let request = DecisionRequest { decision: Choice::Reject, projection, reason, signed: None };
            decide(&context, &bob, &run, &request, Surface::Api).await.unwrap();
        } else {
            cancel_as(&context, bob.actor(), &run, &CancelRequest { reason }, |_| Ok(())).await.unwrap();
        }
        assert_eq!(world.run(&run).await.status, if is_rejected { Status::Rejected } else { Status::Canceled });
        assert_redacted(world.run(&run).await);
        assert_redacted(world.chain(Chain::Run(run)).await);

        let request = FreezeRequest { request_id: "freeze-1".parse().unwrap(), reason: REASON.to_owned() };
        freeze(&context, &world.caller("administrator").await, None, &request).await.unwrap();
        assert_redacted(world.chain(Chain::Gate).await);
    }
}
