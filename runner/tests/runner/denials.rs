//! A failed phase names the calls that AWS denied, also one that the provider hides.

use plangate_base::outside_call::Denial;
use plangate_records::failure::FailureCause;
use plangate_runner::cloud::FunctionVariables;
use serde_json::{Value, json};

use crate::stage::{STATE_KEY, Stage, WS};

const KEY: &str = "arn:aws:kms:eu-central-1:123456789012:key/of-the-team";

fn denial_of(action: &str, resource: Option<&str>) -> Denial {
    Denial { resource: resource.map(str::to_owned), ..Denial::new(action) }
}

fn denied(stage: &Stage) -> Vec<Denial> {
    let Some(failure) = stage.run().failure else { return Vec::new() };
    assert_eq!(failure.cause, Some(FailureCause::PermissionDenied), "{failure:?}");
    failure.denied
}

fn fails_on(stage: &Stage, command: &str, resources: &[&str]) {
    let errors = resources.iter().map(|resource| {
        let summary = format!(
            "operation error DynamoDB: GetItem, api error AccessDeniedException: KMS key access denied error: u is not authorized to \
             perform: kms:Decrypt on resource: {resource} (Service: AWSKMS)"
        );
        let error = json!({ "@level": "error", "@message": "Error", "diagnostic": { "severity": "error", "summary": summary } });
        format!("echo '{error}'; ")
    });
    stage.engine(command, errors.collect::<String>() + "exit 1");
}

#[test]
fn each_command_of_the_engine_reports_each_denial_once() {
    let other = "arn:aws:kms:eu-central-1:123456789012:key/other";
    for (stage, command) in [(Stage::planning(), "init"), (Stage::planning(), "plan"), (Stage::applying(), "apply")] {
        fails_on(&stage, command, &[KEY, other, KEY]);
        assert_eq!(denied(&stage), [KEY, other].map(|key| denial_of("kms:Decrypt", Some(key))), "{command}");
    }
}

#[test]
fn a_resource_with_a_secret_is_left_out() {
    let stage = Stage::planning();
    stage.memory.parameters.lock().unwrap().insert(format!("/plangate/{WS}/password"), "s3cr3t-7Hq2".to_owned());
    fails_on(&stage, "plan", &["arn:aws:s3:::bucket/s3cr3t-7Hq2/file"]);
    assert_eq!(denied(&stage), [Denial::new("kms:Decrypt")]);
}

#[test]
fn the_runners_own_denial_explains_a_failed_init() {
    let stage = Stage::planning();
    stage.engine("init", "exit 1");
    stage.memory.break_after("fetch", STATE_KEY, 0);
    assert_eq!(denied(&stage), [denial_of("fetch", Some(STATE_KEY))]);
}

/// A plan whose refresh has given the function at `address` this `environment`.
fn with_function(address: &str, environment: &Value, action: &str, lambda: Option<FunctionVariables>) -> Stage {
    let stage = Stage::planning();
    let arn = "arn:aws:lambda:eu-central-1:123456789012:function:mail";
    let values = json!({ "arn": arn, "kms_key_arn": KEY, "environment": environment });
    let mode = if address.starts_with("data.") { "data" } else { "managed" };
    let object =
        json!({ "address": address, "mode": mode, "type": "aws_lambda_function", "name": "mail", "values": values });
    let row = json!({ "address": address, "mode": mode, "type": "aws_lambda_function", "name": "mail",
        "change": { "actions": [action], "before": values, "after": (action != "delete").then_some(&values) } });
    let document = json!({ "format_version": "1.2", "resource_changes": Vec::from_iter((mode == "managed").then_some(row)),
        "prior_state": { "values": { "root_module": { "resources": [object] } } } });
    stage.engine("document.json", document.to_string());
    *stage.memory.function_variables.lock().unwrap() = lambda;
    stage
}

#[test]
fn a_plan_that_has_not_seen_the_variables_of_a_function_fails_unless_there_are_none() {
    let address = "aws_lambda_function.mail";
    let undecrypted = || Some(FunctionVariables::Undecrypted(None));
    for blind in [json!([{ "variables": null }]), json!([{ "variables": {} }]), json!([null])] {
        for lambda in [undecrypted(), Some(FunctionVariables::Readable), None] {
            let stage = with_function(address, &blind, "no-op", lambda);
            assert_eq!(denied(&stage), [denial_of("kms:Decrypt", Some(KEY))], "{blind}");
        }
        assert_eq!(denied(&with_function(address, &blind, "update", Some(FunctionVariables::Absent))), []);
        assert_eq!(denied(&with_function(address, &blind, "delete", undecrypted())), []);
    }
    for seen in [json!([]), json!([{ "variables": { "A": "1" } }])] {
        assert_eq!(denied(&with_function(address, &seen, "update", None)), [], "{seen}");
    }
}

#[test]
fn a_function_that_is_looked_up_fails_the_plan_only_if_its_variables_are_used() {
    for (attribute, fails) in [(".arn", false), (".environment[0].variables", true), ("", true)] {
        let address = "data.aws_lambda_function.mail";
        let mut stage = with_function(address, &json!([{ "variables": null }]), "read", None);
        // The built-in provider needs no lock file.
        let main = format!(
            "data \"aws_lambda_function\" \"mail\" {{ provider = terraform }}\noutput \"o\" {{ value = {address}{attribute} }}\n"
        );
        stage.bundle(&[("main.tf", &main)]);
        assert_eq!(!denied(&stage).is_empty(), fails, "{attribute}");
    }
}

#[test]
fn an_apply_with_a_denial_and_another_error_names_both_and_advises_no_retry() {
    let errors = [
        (
            "aws_sns_topic.alerts",
            "api error AuthorizationError: u is not authorized to perform: SNS:CreateTopic on resource: x",
        ),
        ("aws_dynamodb_table.jobs", "ResourceInUseException: Table already exists: hunter2"),
    ];
    let lines = errors.map(|(address, summary)| {
        let diagnostic = json!({ "severity": "error", "summary": summary, "address": address });
        format!("echo '{}'; ", json!({ "@level": "error", "@message": "Error", "diagnostic": diagnostic }))
    });
    let stage = Stage::applying();
    stage.engine("apply", lines.concat() + "exit 1");

    let failure = stage.run().failure.unwrap();
    assert!(errors.iter().all(|(address, _)| failure.detail.contains(address)), "{failure:?}");
    assert_eq!(failure.cause, Some(FailureCause::NameTaken));
    assert!(failure.denied.len() == 1 && !failure.detail.contains("hunter2"), "{failure:?}");
}
