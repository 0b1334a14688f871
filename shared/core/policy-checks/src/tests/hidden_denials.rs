//! A read whose denial the provider hides is no drift.

use plangate_findings::Severity;
use serde_json::{Value, json};

use plangate_findings::FindingRecord;

use super::*;

/// The findings about reading, for a refresh from `stored` to `read`.
fn refreshed(kind: &str, stored: &Value, read: &Value) -> Vec<(FindingCode, Severity)> {
    let row = |action: &str, before: &Value, after: &Value| {
        json!({ "address": format!("{kind}.x"), "type": kind, "provider_name": "p/aws",
            "change": { "actions": [action], "before": before, "after": after } })
    };
    let (drift, change) = match read {
        Value::Null => (vec![row("delete", stored, read)], row("create", read, stored)),
        _ if stored == read => (Vec::new(), row("no-op", read, read)),
        _ => (vec![row("update", stored, read)], row("update", read, stored)),
    };
    let plan = json!({ "format_version": "1.2", "resource_drift": drift, "resource_changes": [change] });
    let outcome = evaluate(&plan.to_string(), &Policy { deny_drift: true, ..lenient() });
    let severity =
        |finding: &Finding| describe(&[FindingRecord::with_whole_address(finding)], None, None)[0].severity();
    outcome.findings().iter().map(|finding| (finding.reason, severity(finding))).collect()
}

fn codes(kind: &str, stored: &Value, read: &Value) -> Vec<FindingCode> {
    refreshed(kind, stored, read).into_iter().map(|(code, _)| code).collect()
}

#[test]
fn a_block_without_variables_is_a_denial_and_other_changes_of_them_are_drift() {
    let function = |key: &str, environment: Value| json!({ "kms_key_arn": key, "environment": environment });
    let set = |key| function(key, json!([{ "variables": { "A": "1" } }]));
    let blind = |key| function(key, json!([{ "variables": null }]));
    let none = function("key", json!([]));
    let kind = "aws_lambda_function";

    for (stored, read) in
        [(set("key"), blind("key")), (set(""), blind("")), (none.clone(), blind("key")), (blind("key"), blind("key"))]
    {
        assert_eq!(refreshed(kind, &stored, &read), [(FindingCode::ReadDenied, Severity::High)], "{stored}");
    }
    for read in [none.clone(), function("key", json!([{ "variables": { "A": "2" } }]))] {
        assert_eq!(codes(kind, &set("key"), &read), [FindingCode::DriftPresent], "{read}");
    }
    for same in [none, set("key"), blind("")] {
        assert_eq!(codes(kind, &same, &same), [], "{same}");
    }
}

#[test]
fn other_drift_of_the_same_resource_remains() {
    let balancer =
        |units: Value, timeout: u32| json!({ "minimum_load_balancer_capacity": units, "idle_timeout": timeout });
    let stored = balancer(json!([{ "capacity_units": 100 }]), 60);
    assert_eq!(codes("aws_lb", &stored, &balancer(json!([]), 60)), [FindingCode::ReadDenied]);
    assert_eq!(
        codes("aws_lb", &stored, &balancer(json!([]), 90)),
        [FindingCode::DriftPresent, FindingCode::ReadDenied]
    );
    assert_eq!(
        codes("aws_lb", &stored, &balancer(json!([{ "capacity_units": 200 }]), 60)),
        [FindingCode::DriftPresent]
    );
}

#[test]
fn an_object_that_a_denial_hides_is_not_known_to_be_deleted() {
    let is_doubted = |kind| codes(kind, &json!({ "id": "a" }), &Value::Null).contains(&FindingCode::ResourceNotFound);
    assert_eq!(["aws_mq_broker", "aws_backup_vault", "aws_sqs_queue"].map(is_doubted), [true, true, false]);
}
