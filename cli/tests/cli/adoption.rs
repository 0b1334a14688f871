//! Bringing an existing state into a workspace: the control plane gets its identity, never its content.

use plangate_api::ErrorCode;
use plangate_base::digest::Digest;
use serde_json::json;

use crate::gate::{Gate, Said, refuse, write};
use crate::runs::workspace_id;

const STATE: &str = r#"{"version":4,"serial":7,"lineage":"l-1","outputs":{"o":{"value":"hunter2"}},"resources":[{"mode":"managed","instances":[{}]}]}"#;

/// Adopts a file with this text. The gate refuses, because the command would otherwise write to S3.
fn adopt(text: &str) -> (Gate, Said) {
    let gate =
        Gate::answering(|_, _| refuse(ErrorCode::NotAdoptable, "the workspace has a state already, with serial 3"));
    let folder = tempfile::tempdir().unwrap();
    write(folder.path(), "terraform.tfstate", text);
    let file = folder.path().join("terraform.tfstate");
    let said = gate.run(&["state", "adopt", workspace_id().as_str(), file.to_str().unwrap()]);
    (gate, said)
}

#[test]
fn the_request_has_the_identity_of_the_state_and_none_of_its_values() {
    let (gate, said) = adopt(STATE);
    assert_eq!(said.code, 3, "{said:?}");
    assert!(said.err.contains("with serial 3; migrate state only into a workspace with no state"), "{said:?}");
    let request = gate.seen_at("POST", &format!("/v1/workspaces/{}/adopt", workspace_id())).pop().unwrap();
    let mut sent = request.json();
    sent.as_object_mut().unwrap().remove("request_id");
    assert_eq!(sent, json!({"lineage": "l-1", "serial": 7, "digest": Digest::of(STATE.as_bytes())}));
}

#[test]
fn another_file_is_refused_before_any_request() {
    let (gate, said) = adopt("PK\u{3}\u{4}");
    assert!(said.code != 0 && said.err.contains("terraform.tfstate`: this is a plan file"), "{said:?}");
    assert!(gate.seen().is_empty());
}
