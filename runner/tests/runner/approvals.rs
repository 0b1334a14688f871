//! Workspaces that require signed approvals: nothing is applied without the keys of people, whatever the control plane says.

use std::collections::BTreeMap;

use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_records::failure::FailureReason;
use plangate_records::protocol::receipt::{Planned, Receipt};
use plangate_signed_approvals::test_keys::TestKey;
use plangate_signed_approvals::{
    APPROVAL_NAMESPACE, APPROVERS_NAMESPACE, Approver, Approvers, ApproversParameter, Expected, SignedApproval,
    Statement, next_version,
};
use serde_json::json;

use crate::program::Program;
use crate::stage::{EXCHANGE, NOW, RUN, Stage, WS, projection};

/// The keys of ana and ben, whom each list here has.
pub(crate) fn keys() -> [TestKey; 2] {
    [1, 2].map(TestKey::new)
}

/// Writes `versions` versions of a list. The last one requires `required` signatures.
pub(crate) fn require(stage: &Stage, versions: u32, required: u8) {
    let [ana, ben] = keys();
    let approver =
        |(name, key): (&str, &TestKey)| Approver { person: name.parse().unwrap(), key: key.public().parse().unwrap() };
    let (workspace, people): (WorkspaceId, _) = (WS.parse().unwrap(), [("ana", &ana), ("ben", &ben)].map(approver));
    let mut written = BTreeMap::new();
    for version in 1..=versions {
        let last = Approvers::of(&workspace, &written).unwrap();
        let approvers =
            next_version(&workspace, last.as_ref(), if version == versions { required } else { 1 }, &people);
        let approvers = approvers.unwrap();
        let signatures = vec![ana.sign(APPROVERS_NAMESPACE, &approvers), ben.sign(APPROVERS_NAMESPACE, &approvers)];
        let parameter = ApproversParameter { approvers, signatures };
        written.insert(version, serde_json::to_string(&parameter).unwrap());
    }
    let mut parameters = stage.memory.parameters.lock().unwrap();
    parameters.extend(written.into_iter().map(|(version, text)| (parameter(version), text)));
}

fn parameter(version: u32) -> String {
    format!("/plangate/{WS}/approvers/{version}")
}

fn at(time: &str) -> Timestamp {
    time.parse().unwrap()
}

/// What somebody signs who approves the plan of the order.
pub(crate) fn statement(stage: &Stage) -> Statement {
    let digest = |pointer: &str| -> Digest { stage.order.pointer(pointer).unwrap().as_str().unwrap().parse().unwrap() };
    let expected = Expected {
        workspace: &WS.parse().unwrap(),
        run: &RUN.parse().unwrap(),
        bundle: &digest("/bundle/digest"),
        artifact: &digest("/approved/artifact/digest"),
        projection: &digest("/approved/projection"),
    };
    Statement::approving(&expected, at("2026-11-30T04:50:00Z"), at("2026-11-30T06:00:00Z"))
}

/// Stores approvals of this statement by these keys.
pub(crate) fn sign(stage: &Stage, statement: &Statement, keys: &[&TestKey]) {
    let statement = statement.text();
    let approval = |key: &&TestKey| SignedApproval {
        signature: key.sign(APPROVAL_NAMESPACE, &statement),
        statement: statement.clone(),
    };
    store(stage, &serde_json::to_vec(&keys.iter().map(approval).collect::<Vec<_>>()).unwrap());
}

fn store(stage: &Stage, approvals: &[u8]) {
    stage.memory.put(EXCHANGE, &format!("orders/{WS}/{RUN}/apply.approvals.json"), approvals, None);
}

/// Runs the apply, which must change nothing.
pub(crate) fn refused(stage: &Stage) -> (FailureReason, String) {
    let Receipt { applied, failure, .. } = stage.run();
    assert!(applied.is_none() && stage.calls().is_empty(), "{}", stage.calls());
    assert!(stage.memory.get(EXCHANGE, &format!("claims/{WS}/{RUN}")).is_none());
    let failure = failure.unwrap();
    (failure.reason, failure.detail)
}

#[test]
fn a_plan_that_enough_people_have_signed_is_applied() {
    let [ana, ben] = keys();
    let stage = Stage::applying();
    require(&stage, 1, 2);
    sign(&stage, &statement(&stage), &[&ben, &ana]);
    let receipt = stage.run();
    assert_eq!(receipt.failure, None);
    assert!(receipt.applied.is_some());
    assert!(stage.printed().contains("plangate: approved by ana with the key SHA256:"), "{}", stage.printed());
}

#[test]
fn a_signed_order_alone_applies_nothing() {
    type Change = fn(&mut Stage);
    let cases: Vec<(&str, &str, Change)> = vec![
        ("nobody has signed", "do not exist", |_| {}),
        ("the approvals are unreadable", "list of signed approvals", |s| store(s, b"[]")),
        ("only one of two has signed", "2 must sign, but 1 did", |s| sign(s, &statement(s), &[&keys()[0]])),
        ("one person has signed twice", "2 must sign, but 1 did", |s| {
            sign(s, &statement(s), &[&keys()[0], &keys()[0]])
        }),
        ("somebody else has signed", "does not contain the key", |s| {
            sign(s, &statement(s), &[&keys()[0], &TestKey::new(3)]);
        }),
        ("the approvals are for another run", "another run", |s| {
            let run = "run-00000000000000000000000002".parse().unwrap();
            sign(s, &Statement { run, ..statement(s) }, &keys().each_ref());
        }),
        ("the approvals have expired", "expired at", |s| {
            sign(s, &Statement { expires_at: at(NOW), ..statement(s) }, &keys().each_ref());
        }),
        ("the bundle was replaced after the approval", "another configuration", |s| {
            sign(s, &statement(s), &keys().each_ref());
            s.bundle(&[("main.tf", ""), ("lambda.zip", "other code")]);
        }),
        ("the plan file was replaced after the approval", "another plan file", |s| {
            sign(s, &statement(s), &keys().each_ref());
            s.order["approved"]["artifact"]["digest"] = json!(Digest::of(b"other"));
        }),
        ("the projection was replaced after the approval", "another projection", |s| {
            sign(s, &statement(s), &keys().each_ref());
            s.order["approved"]["projection"] = json!(Digest::of(b"other"));
        }),
    ];
    for (story, expected, change) in cases {
        let mut stage = Stage::applying();
        require(&stage, 1, 2);
        change(&mut stage);
        let (reason, detail) = refused(&stage);
        assert_eq!(reason, FailureReason::ApprovalNotSigned, "{story}: {detail}");
        assert!(detail.contains(expected), "{story}: {detail}");
    }
}

#[test]
fn a_list_that_is_broken_or_cannot_be_read_never_means_that_no_signature_is_needed() {
    type Change = fn(&Stage);
    let cases: [(&str, Change); 4] = [
        ("version 2 of the approver list is not signed", |s| {
            let mut parameters = s.memory.parameters.lock().unwrap();
            let second: ApproversParameter = serde_json::from_str(&parameters[&parameter(2)]).unwrap();
            let unsigned = ApproversParameter { signatures: Vec::new(), ..second };
            parameters.insert(parameter(2), serde_json::to_string(&unsigned).unwrap());
        }),
        ("version 1 of the approver list is missing", |s| {
            s.memory.parameters.lock().unwrap().remove(&parameter(1)).unwrap();
        }),
        ("version 3 of the approver list cannot be read", |s| {
            s.memory.parameters.lock().unwrap().insert(parameter(3), String::new());
        }),
        ("AccessDenied", |s| s.memory.break_after("parameters", &parameter(1), 0)),
    ];
    for (expected, change) in cases {
        for stage in [Stage::planning(), Stage::applying()] {
            require(&stage, 2, 1);
            change(&stage);
            let (reason, detail) = refused(&stage);
            assert_eq!(reason, FailureReason::ApproversInvalid, "{detail}");
            assert!(detail.contains(expected), "{detail}");
        }
    }
}

#[test]
fn the_receipt_of_a_plan_names_the_people_who_can_sign() {
    let planned = |versions: u32| -> Planned {
        let stage = Stage::planning();
        require(&stage, versions, 2);
        stage.run().planned.unwrap()
    };
    // More than one request can name.
    let approvers = planned(11).approvers.unwrap();
    assert_eq!((approvers.version, approvers.required), (11, 2));
    assert_eq!(approvers.approvers[1].key, keys()[1].public());
    assert_eq!(planned(0).approvers, None);
}

/// A configuration with a program that the projection leaves out.
const MAIN: &str = r#"
variable "announce" {
  type    = object({ command = string, times = optional(number, 1) })
  default = { command = "true" }
}
variable "size" {}
variable "password" {}
module "shop" {
  source  = "./modules/shop"
  command = var.announce.command
}
"#;
const MODULE: &str = r#"
variable "command" {
  type = string
}
resource "terraform_data" "shop" {
  input = path.module
  provisioner "local-exec" {
    command = var.command
  }
}
"#;

/// Only the engine can calculate this value.
const VALUES: &str = "size = 4 * 1024 + 0.50\n";

fn bundle(stage: &mut Stage, module: &str, values: &str) {
    stage.bundle(&[("main.tf", MAIN), ("modules/shop/main.tf", module), ("terraform.tfvars", values)]);
}

/// Plans a run with the engine of this machine after `forge` has changed its order. The record then has the original order and the projection
/// `shown`, or that of the plan. An approver approves that record, and the run is applied.
fn applied_after(
    forge: impl FnOnce(&mut Stage),
    shown: Option<Digest>,
    is_signed: bool,
    on_merge: bool,
) -> (Receipt, Digest) {
    let mut program = Program::without_state();
    bundle(&mut program.stage, MODULE, VALUES);
    program.stage.order["on_merge"] = json!(on_merge);
    let order = program.stage.order.clone();
    if on_merge {
        program.stage.order["fence"] = json!(0);
    }
    forge(&mut program.stage);
    let planned = program.plan().planned.expect("a plan");
    let document = program.memory().get(EXCHANGE, &planned.document.key).unwrap().bytes;
    let shown = shown.unwrap_or_else(|| projection(&document));
    program.stage.order = order;
    program.approve(&planned, shown);
    if is_signed {
        require(&program.stage, 1, 1);
        let now: Timestamp = program.stage.order["issued_at"].as_str().unwrap().parse().unwrap();
        let expires_at = Timestamp::from_unix_seconds(now.unix_seconds() + 3600).unwrap();
        let statement = Statement { signed_at: now, expires_at, ..statement(&program.stage) };
        sign(&program.stage, &statement, &[&keys()[0]]);
    }
    let task = program.start();
    let receipt = program.finish(task);
    let is_claimed = program.memory().get(EXCHANGE, &format!("claims/{WS}/{RUN}")).is_some();
    assert_eq!(is_claimed, receipt.applied.is_some());
    (receipt, shown)
}

fn with_other_program(stage: &mut Stage) {
    bundle(stage, &MODULE.replace("command = var.command", "command = \"echo mine\""), VALUES);
}

fn with_other_secret(stage: &mut Stage) {
    stage.memory.parameters.lock().unwrap().insert(format!("/plangate/{WS}/other"), "another".to_owned());
    stage.order["secrets"][0]["parameter"] = json!(format!("/plangate/{WS}/other"));
}

type Forge = fn(&mut Stage);

/// Plan orders are not signed. An attacker with the roles of the control plane can plan another configuration with the same projection.
#[test]
fn a_plan_of_something_else_than_the_signed_configuration_is_not_applied() {
    let (honest, shown) = applied_after(|_| {}, None, true, false);
    assert_eq!(honest.failure, None);
    assert!(honest.applied.is_some());

    let cases: [(Forge, &str); 4] = [
        (with_other_program, "a different configuration: `shop/main.tf` differs"),
        (
            |stage| stage.order["variables"] = json!({"announce": {"command": "echo mine"}}),
            "a value for the variable `announce`",
        ),
        (|stage| bundle(stage, MODULE, "size = 1\n"), "a value for the variable `size`"),
        (with_other_secret, "the secret for the variable `password`"),
    ];
    for (forge, expected) in cases {
        let (receipt, _) = applied_after(forge, Some(shown), true, false);
        let failure = receipt.failure.unwrap();
        assert!(receipt.applied.is_none());
        assert_eq!(failure.reason, FailureReason::ApprovalNotSigned);
        assert!(failure.detail.contains(expected), "{}", failure.detail);
    }
}

#[test]
fn the_plan_of_a_pull_request_is_compared_with_or_without_signatures() {
    let (honest, shown) = applied_after(|_| {}, None, false, true);
    assert_eq!((honest.failure, honest.applied.is_some()), (None, true));

    let cases: [(Forge, bool); 3] =
        [(with_other_program, false), (with_other_secret, false), (with_other_secret, true)];
    for (forge, is_signed) in cases {
        let (receipt, _) = applied_after(forge, Some(shown), is_signed, true);
        assert_eq!((receipt.failure.unwrap().reason, receipt.applied), (FailureReason::PlanFileMismatch, None));
    }
}

#[test]
fn a_signed_plan_file_is_applied_only_with_the_settings_that_it_was_made_with() {
    let mut stage = Stage::applying();
    require(&stage, 1, 1);
    sign(&stage, &statement(&stage), &[&keys()[0]]);
    stage.order["environment"] = json!([{"name": "VAULT_ADDR", "value": "https://elsewhere.example"}]);
    let (reason, detail) = stage.fails();
    assert_eq!(reason, FailureReason::ApprovalNotSigned);
    assert!(detail.contains("~plangate_roles_override.tf") && !stage.calls().contains("apply"), "{detail}");
}
