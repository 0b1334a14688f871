//! An apply that the control plane recalls, and the task that follows.

use plangate_records::failure::FailureReason;
use serde_json::json;

use crate::stage::{EXCHANGE, NOW, RUN, Stage, WS};

fn claimed(stage: &Stage, suffix: &str, holder: &str) {
    let claim =
        json!({ "schema": "plangate.claim.v1", "run": RUN, "workspace": WS, "holder": holder, "fence": 7, "at": NOW });
    stage.memory.put(EXCHANGE, &format!("claims/{WS}/{RUN}{suffix}"), claim.to_string().as_bytes(), None);
}

#[test]
fn a_recalled_task_applies_nothing_and_leaves_nothing_however_it_ends() {
    for is_stopped in [false, true] {
        let stage = Stage::applying();
        claimed(&stage, "", "nobody");
        if is_stopped {
            stage.stop.request();
        }
        stage.is_recalled();
    }
}

#[test]
fn a_later_task_applies_only_if_it_was_resumed_and_all_earlier_ones_were_recalled() {
    for (first, is_resumed, is_applied) in [
        (Some("nobody"), true, true),
        (Some("nobody"), false, false),
        (Some("runner"), true, false),
        (Some("gate"), true, false),
        (None, true, false),
    ] {
        let mut stage = Stage::applying();
        stage.claim = "3";
        first.iter().for_each(|holder| claimed(&stage, "", holder));
        claimed(&stage, ".2", "nobody");
        if is_resumed {
            stage.memory.put(EXCHANGE, &format!("orders/{WS}/{RUN}/apply.resumption-3.json"), b"{}", None);
        }

        let receipt = stage.run();
        assert_eq!(receipt.failure.map(|failure| failure.reason), (!is_applied).then_some(FailureReason::ClaimTaken));
        assert_eq!(receipt.applied.is_some(), is_applied);
        assert_eq!(stage.memory.get(EXCHANGE, &format!("claims/{WS}/{RUN}.3")).is_some(), is_applied);
    }
}
