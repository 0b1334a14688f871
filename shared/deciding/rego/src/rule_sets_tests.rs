//! The sets `everyday` and `releases`. Each accepted change has neighbours that are not accepted.

use std::collections::BTreeMap;

use plangate_auto_approval::routine;
use plangate_auto_approval::rules::{Acceptance, AcceptanceEngine, Circumstances, evaluate, review};
use plangate_plan::document::{PlanDocument, Reference, Referred};
use plangate_policy::CustomRules;
use plangate_records::rule_sets::NamedSet::{Basic, Everyday, Releases};
use plangate_records::rule_sets::{NamedSet, ReviewRules, as_one_module};
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;
use serde_json::{Value, json};

use crate::evaluate::Rules;
use crate::fields::MissingFields;
use crate::rule_set::RuleSet;

const OWN_TOPIC: &str = "arn:aws:sns:eu-central-1:111122223333:alarms";
const FOREIGN_TOPIC: &str = "arn:aws:sns:eu-central-1:444455556666:alarms";
const ALL: &[NamedSet] = NamedSet::ALL;

/// Evaluates in this process. A mistake in a set fails the test, so that it cannot pass as a refusal.
#[derive(Debug)]
struct InProcess;

impl AcceptanceEngine for InProcess {
    fn accepted(&self, rules: &CustomRules, input: &[u8]) -> Option<Vec<Acceptance>> {
        Some(Rules::read(rules, RuleSet::Accept).unwrap().accepted(input).unwrap())
    }
}

/// A changed resource with the name `x`, and the expressions of its block.
#[derive(Clone)]
struct Change {
    kind: &'static str,
    change: Value,
    expressions: Value,
    /// The references that the files prove.
    proofs: Value,
}

impl Change {
    fn new(kind: &'static str, actions: &[&str], before: Value, after: Value) -> Self {
        let change =
            json!({ "actions": actions, "before": before, "after": after, "after_unknown": {}, "after_sensitive": {} });
        Self { kind, change, expressions: json!({}), proofs: json!({}) }
    }

    fn created(kind: &'static str, after: Value) -> Self {
        Self::new(kind, &["create"], Value::Null, after).computed("id")
    }

    fn updated(kind: &'static str, name: &str, before: Value, after: Value) -> Self {
        Self::new(kind, &["update"], json!({ name: before }), json!({ name: after }))
    }

    fn with(mut self, name: &str, value: Value) -> Self {
        self.change["after"][name] = value;
        self
    }

    fn beside(mut self, name: &str, value: Value) -> Self {
        self.change["before"][name] = value.clone();
        self.with(name, value)
    }

    /// An attribute that the configuration leaves to the provider.
    fn computed(mut self, name: &str) -> Self {
        self.change["after"].as_object_mut().unwrap().remove(name);
        self.change["after_unknown"][name] = true.into();
        self
    }

    /// An attribute that the configuration sets to an unknown value.
    fn referring(mut self, name: &str, references: &[&str]) -> Self {
        self.expressions[name] = json!({ "references": references });
        self.proofs.as_object_mut().unwrap().remove(name);
        self.computed(name)
    }

    /// An attribute that is proven to be this reference alone.
    fn proven(self, name: &str, reference: &str) -> Self {
        let (address, attribute) = reference.rsplit_once('.').unwrap();
        let mut change = self.referring(name, &[reference, address]);
        change.proofs[name] = json!(Referred::One(Reference { address: address.into(), attribute: attribute.into() }));
        change
    }

    fn hidden(mut self, name: &str) -> Self {
        self.change["after_sensitive"][name] = true.into();
        self
    }
}

fn plan(changes: &[Change]) -> Value {
    let entry = |one: &Change, field: &str, value: &Value| json!({ "address": format!("{}.x", one.kind), "mode": "managed", "type": one.kind, "name": "x", field: value });
    let rows: Vec<Value> = changes.iter().map(|one| entry(one, "change", &one.change)).collect();
    let blocks: Vec<Value> = changes.iter().map(|one| entry(one, "expressions", &one.expressions)).collect();
    let proofs: Value = changes.iter().map(|one| (format!("{}.x", one.kind), one.proofs.clone())).collect();
    json!({ "format_version": "1.2", "plangate_proofs": { "references": proofs, "nulls": {} }, "resource_changes": rows, "configuration": { "root_module": { "resources": blocks } } })
}

fn approves(rules: &ReviewRules, plan: &Value, account: &str) -> bool {
    let text = plan.to_string();
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    let verdict = review(&InProcess, rules, projection.bytes(), Circumstances { policy: "", account }).unwrap();
    let approves = serde_json::from_str::<Value>(&verdict).unwrap()["decision"] == "approve";
    assert_eq!(verdict.contains("This trusts whoever"), approves && verdict.contains("`release-"), "{verdict}");
    approves
}

fn passes(sets: &[NamedSet], changes: &[Change]) -> bool {
    approves(&ReviewRules::new(sets, &BTreeMap::new()), &plan(changes), "111122223333")
}

#[test]
fn the_sets_get_an_alias_as_its_type_and_own_modules_as_it_is_planned() {
    let changed = |kind| [Change::updated(kind, "idle_timeout", json!(60), json!(120))];
    assert!(passes(&[Everyday], &changed("aws_alb")) && !passes(&[Everyday], &changed("aws_elb")));

    let own_rule_passes = |wanted: &str| {
        let module = format!(
            r#"package main
            accept contains {{"rule": "own", "address": resource.address, "path": "idle_timeout"}} if {{
                some resource in input.projection.resources
                resource.type == "{wanted}"
            }}"#
        );
        let rules = ReviewRules::new(&[Basic], &BTreeMap::from([("own.rego".to_owned(), module)]));
        approves(&rules, &plan(&changed("aws_alb")), "111122223333")
    };
    assert!(own_rule_passes("aws_alb") && !own_rule_passes("aws_lb"));
}

#[test]
fn what_is_routine_does_not_depend_on_the_creations_that_the_sets_are_spared() {
    let changes = [
        Change::created("aws_sqs_queue", json!({ "name": "orders" })),
        Change::created("aws_vpc", json!({ "cidr_block": "10.0.0.0/16" })),
        Change::created("aws_iam_role", json!({ "name": "app", "description": "The app" })),
        Change::new("aws_subnet", &["delete"], json!({ "description": "Old" }), Value::Null),
        Change::updated("aws_kms_key", "description", json!("Old"), json!("New")),
    ];
    let text = plan(&changes).to_string();
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    let view = projection.view().unwrap();
    // Of a creation or a deletion, only the acceptance of the whole counts.
    let counting = |all: Vec<Acceptance>| -> Vec<String> {
        let is_update = |one: &Acceptance| one.address.as_deref() == Some("aws_kms_key.x");
        all.into_iter().filter(|one| one.path.is_none() || is_update(one)).filter_map(|one| one.address).collect()
    };

    let circumstances = Circumstances { policy: "", account: "" };
    let of_all = counting(evaluate(&InProcess, &ReviewRules::for_routine(ALL), view, circumstances).unwrap());
    assert_eq!(of_all, ["aws_kms_key.x", "aws_sqs_queue.x"]);
    assert_eq!(counting(routine::accepted(&InProcess, ALL, view, "")), of_all);
}

#[test]
fn each_set_names_only_fields_that_exist_and_works_as_a_module_of_a_workspace() {
    for sets in [&[Basic][..], &[Everyday], &[Releases], ALL] {
        let [program] = ReviewRules::new(sets, &BTreeMap::new()).programs().try_into().unwrap();
        let printed = CustomRules { modules: [("own.rego".to_owned(), as_one_module(&program))].into() };
        // Own modules add to the sets, so a workspace copies only the one that it changes.
        assert!(printed.is_valid() || sets.len() > 1, "{sets:?}");
        let mut rules = Rules::read(&printed, RuleSet::Accept).unwrap();
        assert_eq!(rules.missing_fields(), MissingFields::default(), "{sets:?}");
        assert_eq!(rules.mistake(), None);
    }
}

#[test]
fn sets_add_up_and_own_modules_cannot_change_them() {
    let tag = Change::updated("aws_sns_topic", "tags", json!({ "Version": "1" }), json!({ "Version": "2" }));
    let memory = Change::updated("aws_lambda_function", "memory_size", json!(256), json!(512));
    let delay = Change::updated("aws_sqs_queue", "delay_seconds", json!(0), json!(600));
    let module = r#"package main
        accept contains {"address": "aws_sqs_queue.x", "path": "delay_seconds"}
        replaces_instances(_, _) := true
        settings := {}"#;
    let own = BTreeMap::from([("everyday_updates.rego".to_owned(), module.to_owned())]);
    let whole = plan(&[tag.clone(), memory.clone(), delay]);
    assert!(approves(&ReviewRules::new(&[Everyday], &own), &whole, ""));
    assert!(!approves(&ReviewRules::new(&[Everyday], &BTreeMap::new()), &whole, ""));
    assert!(!approves(&ReviewRules::new(&[Basic], &own), &whole, ""));
    let only_tag = [tag];
    assert!(passes(&[], &only_tag) && !passes(&[Releases], &only_tag));
    assert!(!approves(&ReviewRules::new(&[], &own), &plan(&only_tag), ""), "own modules replace the default");
    assert!(!passes(&[], &[memory]));
}

#[test]
fn everyday_accepts_bounded_increases_and_tuning() {
    let check = |interval: u32, path: &str| json!([{ "interval": interval, "path": path }]);
    let on = |enabled: bool| json!([{ "enabled": enabled }]);
    let redrive = |queue: &str, attempts: u32| {
        json!(json!({ "deadLetterTargetArn": queue, "maxReceiveCount": attempts }).to_string())
    };
    let expiry = |days: u32, prefix: &str| json!([{ "expiration": [{ "days": days }], "prefix": prefix }]);
    for (kind, name, before, routine, others) in [
        (
            "aws_sqs_queue",
            "redrive_policy",
            redrive("a", 3),
            redrive("a", 5),
            json!([redrive("b", 5), redrive("a", 1), "", "[]"]),
        ),
        (
            "aws_s3_bucket_lifecycle_configuration",
            "rule",
            expiry(90, "a/"),
            expiry(180, "a/"),
            json!([expiry(30, "a/"), expiry(180, ""), [], [{ "expiration": [], "prefix": "a/" }]]),
        ),
        ("aws_lambda_function", "timeout", json!(300), json!(600), json!([900])),
        ("aws_lambda_function", "memory_size", json!(256), json!(512), json!([513, 128, null])),
        ("aws_lambda_function", "memory_size", json!(4000), json!(4096), json!([4097])),
        ("aws_lambda_function", "timeout", json!(3), json!(60), json!([900, 2])),
        ("aws_lambda_function", "reserved_concurrent_executions", json!(5), json!(10), json!([0, -1, 11])),
        ("aws_cloudwatch_log_group", "retention_in_days", json!(14), json!(90), json!([0, 7, 3653])),
        ("aws_db_instance", "allocated_storage", json!(100), json!(150), json!([1000])),
        ("aws_db_instance", "deletion_protection", json!(false), json!(true), json!([null])),
        ("aws_dynamodb_table", "point_in_time_recovery", on(false), on(true), json!([[]])),
        ("aws_lb_target_group", "deregistration_delay", json!("300"), json!("30"), json!(["0", "x", "3600"])),
        (
            "aws_lb_target_group",
            "health_check",
            check(30, "/"),
            check(15, "/"),
            json!([check(300, "/"), check(15, "/a")]),
        ),
        ("aws_route53_record", "ttl", json!(300), json!(60), json!([86400])),
        ("aws_cloudwatch_metric_alarm", "threshold", json!(80), json!(90), json!([110, 8000, 20, -80])),
        ("aws_cloudwatch_metric_alarm", "evaluation_periods", json!(2), json!(3), json!([60])),
        ("aws_cloudwatch_metric_alarm", "ok_actions", json!([]), json!([OWN_TOPIC]), json!([[FOREIGN_TOPIC]])),
    ] {
        let change = |after: &Value| Change::updated(kind, name, before.clone(), after.clone());
        assert!(passes(&[Everyday], &[change(&routine)]), "{kind} {name}");
        assert!(!passes(&[Basic, Releases], &[change(&routine)]), "{kind} {name}");
        assert!(!passes(ALL, &[change(&routine).hidden(name)]), "hidden: {kind} {name}");
        assert!(!passes(ALL, &[change(&routine).computed(name)]), "unknown: {kind} {name}");
        for other in others.as_array().unwrap() {
            assert!(!passes(ALL, &[change(other)]), "{kind} {name} {other}");
        }
    }
    for (kind, name, before, after) in [
        // Logs that never expired would now expire, and the first backup restarts a database.
        ("aws_cloudwatch_log_group", "retention_in_days", json!(0), json!(90)),
        ("aws_db_instance", "backup_retention_period", json!(0), json!(7)),
        ("aws_db_instance", "deletion_protection", json!(true), json!(false)),
        ("aws_cloudwatch_metric_alarm", "threshold", json!(99.9), json!(90)),
        ("aws_cloudwatch_metric_alarm", "threshold", json!(1), json!(1.5)),
        ("aws_cloudwatch_metric_alarm", "alarm_actions", json!([OWN_TOPIC]), json!([])),
    ] {
        assert!(!passes(ALL, &[Change::updated(kind, name, before, after)]), "{kind} {name}");
    }
    let scales = json!(["arn:aws:autoscaling:eu-central-1:111122223333:scalingPolicy:1"]);
    let threshold = Change::updated("aws_cloudwatch_metric_alarm", "threshold", json!(80), json!(60));
    assert!(!passes(ALL, &[threshold.clone().beside("alarm_actions", scales)]));
    let comparing = |operator: &str| [threshold.clone().beside("comparison_operator", json!(operator))];
    assert!(passes(ALL, &comparing("GreaterThanThreshold")) && !passes(ALL, &comparing("LessThanThreshold")));
    let periods = Change::updated("aws_cloudwatch_metric_alarm", "evaluation_periods", json!(2), json!(4));
    let periods = periods.beside("period", json!(300));
    assert!(passes(ALL, std::slice::from_ref(&periods)) && !passes(ALL, &[periods.with("period", json!(600))]));
}

#[test]
fn no_alarm_or_dashboard_calls_a_function_or_leads_elsewhere() {
    let alarm = |expression: &str| {
        [Change::created("aws_cloudwatch_metric_alarm", json!({ "metric_query": [{ "expression": expression }] }))]
    };
    assert!(passes(ALL, &alarm("100 * FILL(errors, 0) / calls")));
    assert!(!passes(ALL, &alarm("SUM(LAMBDA\n('purge'))")));
    let unknown = Change::created("aws_cloudwatch_metric_alarm", json!({})).referring("metric_query", &["local.query"]);
    assert!(!passes(ALL, &[unknown]));

    let dashboard =
        |body: Value| [Change::created("aws_cloudwatch_dashboard", json!({ "dashboard_body": body.to_string() }))];
    let widget = |kind: &str, properties: Value| json!({ "widgets": [{ "type": kind, "properties": properties }] });
    assert!(passes(ALL, &dashboard(widget("metric", json!({ "metrics": [["AWS/Lambda", "Errors"]] })))));
    assert!(passes(ALL, &dashboard(widget("text", json!({ "markdown": "# Shop" })))));
    for other in [
        widget("metric", json!({ "metrics": [[{ "expression": "LAMBDA('purge')" }]] })),
        widget("text", json!({ "markdown": "[button:Sign in](https://example.org)" })),
        json!({ "widgets": [], "variables": [{ "type": "pattern", "pattern": "SUM" }] }),
    ] {
        assert!(!passes(ALL, &dashboard(other.clone())), "{other}");
    }
}

#[test]
fn no_set_accepts_an_attribute_that_replaces_instances() {
    let tag = |value: &str| json!([{ "key": "Version", "value": value }]);
    let refresh = |triggers: Value| json!([{ "strategy": "Rolling", "triggers": triggers }]);
    for (sets, name, before, after) in [
        (&[][..], "tag", tag("1"), tag("2")),
        (&[], "max_size", json!(4), json!(5)),
        (ALL, "max_size", json!(4), json!(8)),
        (ALL, "health_check_grace_period", json!(60), json!(120)),
    ] {
        let change = Change::updated("aws_autoscaling_group", name, before, after);
        let beside = |triggers| change.clone().beside("instance_refresh", refresh(triggers));
        assert!(passes(sets, &[beside(Value::Null)]) && passes(sets, &[beside(json!(["min_size"]))]), "{name}");
        assert!(!passes(sets, &[beside(json!(["min_size", name]))]), "{name}");
        assert!(!passes(sets, &[beside(json!([name])).hidden("instance_refresh")]), "hidden: {name}");
    }
    let count = Change::updated("aws_ecs_service", "desired_count", json!(2), json!(3));
    assert!(passes(ALL, &[count.clone().beside("force_new_deployment", json!(false))]));
    assert!(!passes(ALL, &[count.beside("force_new_deployment", json!(true))]));
}

#[test]
fn a_new_alarm_notifies_only_topics_of_the_own_account() {
    let alarm =
        Change::created("aws_cloudwatch_metric_alarm", json!({ "alarm_name": "slow", "threshold": 2, "unit": null }));
    let notifying = |actions: Value| [alarm.clone().with("alarm_actions", actions)];
    assert!(passes(&[Everyday], &notifying(json!([OWN_TOPIC]))));
    assert!(!passes(&[Basic, Releases], &notifying(json!([OWN_TOPIC]))));
    let everyday = ReviewRules::new(&[Everyday], &BTreeMap::new());
    assert!(!approves(&everyday, &plan(&notifying(json!([OWN_TOPIC]))), ""), "the account is unknown");
    for other in [
        FOREIGN_TOPIC,
        "arn:aws:automate:eu-central-1:ec2:terminate",
        "arn:aws:lambda:eu-central-1:111122223333:function:f",
    ] {
        assert!(!passes(ALL, &notifying(json!([OWN_TOPIC, other]))), "{other}");
    }
    assert!(!passes(ALL, &[alarm.clone().referring("alarm_actions", &["var.topics"])]));
    assert!(!passes(ALL, &[alarm.clone().hidden("alarm_name")]));
    assert!(!passes(ALL, &[alarm.with("a_future_attribute", json!("on"))]));
}

#[test]
fn a_new_queue_or_bucket_has_nothing_that_the_rules_cannot_read() {
    let queue =
        Change::created("aws_sqs_queue", json!({ "name": "mail", "tags": { "Team": "shop" } })).computed("policy");
    let key = |account: &str| json!(format!("arn:aws:kms:eu-central-1:{account}:key/1"));
    for routine in [queue.clone(), queue.clone().with("kms_master_key_id", key("111122223333"))] {
        assert!(passes(&[Everyday], &[routine]));
    }
    let mut imported = queue.clone();
    imported.change["importing"] = json!({ "id": "mail" });
    for other in [
        queue.clone().referring("policy", &["local.policy"]),
        queue.clone().referring("policy", &[]),
        queue.clone().with("kms_master_key_id", key("444455556666")),
        queue.clone().referring("kms_master_key_id", &["local.key"]),
        queue.clone().referring("tags", &["local.tags"]),
        imported,
        Change::created("aws_sqs_queue", json!({ "policy": "{\"Statement\":[]}" })),
        Change::created("aws_sns_topic_subscription", json!({ "protocol": "email", "endpoint": "alice@example.com" })),
        Change::created("aws_dynamodb_table", json!({ "billing_mode": "PROVISIONED" })),
        Change::created("aws_dynamodb_table", json!({ "billing_mode": null })),
        Change::created("aws_s3_bucket", json!({ "logging": [{ "target_bucket": "elsewhere" }] })),
        Change::created("aws_cloudwatch_dashboard", json!({ "dashboard_body": r#"{"widgets":[{"type":"custom"}]}"# })),
    ] {
        assert!(!passes(ALL, std::slice::from_ref(&other)), "{}", other.change);
    }
}

#[test]
fn in_a_run_a_dynamic_block_is_not_unset() {
    let mut of_run = plan(&[Change::created("aws_s3_bucket", json!({ "bucket": "reports" })).computed("logging")]);
    for (setup, expected) in [
        (json!({ "dynamic_blocks": ["aws_s3_bucket.other.logging"] }), true),
        (json!({ "dynamic_blocks": ["aws_s3_bucket.x.logging"] }), false),
        (json!({}), false),
    ] {
        of_run["plangate_setup"] = setup;
        assert_eq!(approves(&ReviewRules::new(ALL, &BTreeMap::new()), &of_run, ""), expected, "{of_run}");
    }
}

#[test]
fn settings_are_accepted_only_for_a_bucket_of_the_same_plan() {
    let bucket = Change::created("aws_s3_bucket", json!({ "bucket": "reports" })).computed("acl");
    let block = Change::created(
        "aws_s3_bucket_public_access_block",
        json!({ "block_public_acls": true, "block_public_policy": true, "ignore_public_acls": true, "restrict_public_buckets": true }),
    );
    let setting = block.clone().proven("bucket", "aws_s3_bucket.x.id");
    assert!(passes(&[Everyday], &[bucket.clone(), setting.clone()]));
    assert!(!passes(ALL, std::slice::from_ref(&setting)));
    for other in [
        block.clone().with("bucket", json!("reports")),
        block.referring("bucket", &["var.bucket"]),
        setting.with("block_public_policy", json!(false)),
    ] {
        assert!(!passes(ALL, &[bucket.clone(), other.clone()]), "{}", other.change);
    }
}

#[test]
fn a_creation_that_can_overwrite_needs_a_known_or_generated_name() {
    let source = Change::created("aws_ecr_repository", json!({ "name": "taken" }));
    for (kind, name, can_be_generated) in [
        ("aws_cloudwatch_composite_alarm", "alarm_name", false),
        ("aws_cloudwatch_dashboard", "dashboard_name", false),
        ("aws_cloudwatch_log_metric_filter", "log_group_name", false),
        ("aws_cloudwatch_log_metric_filter", "name", false),
        ("aws_cloudwatch_metric_alarm", "alarm_name", false),
        ("aws_cloudwatch_metric_alarm", "region", true),
        ("aws_sns_topic", "name", true),
        ("aws_sqs_queue", "name", true),
    ] {
        let known = Change::created(kind, json!({ name: "a" }));
        let changes = [known.clone(), known.clone().computed(name), known.proven(name, "aws_ecr_repository.x.id")];
        let results = changes.map(|change| passes(&[Everyday], &[source.clone(), change]));
        assert_eq!(results, [true, can_be_generated, false], "{kind} {name}");
    }
}

#[test]
fn a_new_metric_filter_writes_no_negative_constant() {
    let group = Change::created("aws_cloudwatch_log_group", json!({ "name": "app" }));
    for (value, default, expected) in [("1", "0", true), ("$.time", "", true), ("-9", "", false), ("1", "-9", false)] {
        let metric = json!([{ "dimensions": null, "value": value, "default_value": default }]);
        let filter = Change::created("aws_cloudwatch_log_metric_filter", json!({ "metric_transformation": metric }));
        let filter = filter.proven("log_group_name", "aws_cloudwatch_log_group.x.id");
        assert_eq!(passes(&[Everyday], &[group.clone(), filter]), expected, "{value} {default}");
    }
}

#[test]
fn no_set_accepts_a_large_reduction() {
    for (kind, name) in [("aws_ecs_service", "desired_count"), ("aws_appautoscaling_target", "max_capacity")] {
        for (before, after, expected) in [(4, 2, true), (30, 20, true), (30, 19, false), (400, 200, false)] {
            let change = [Change::updated(kind, name, json!(before), json!(after))];
            assert_eq!([passes(&[], &change), passes(ALL, &change)], [expected; 2], "{before} {after}");
        }
    }
}

const IMAGE: &str = "111122223333.dkr.ecr.eu-central-1.amazonaws.com/shop";
const REVISION: &str = "arn:aws:ecs:eu-central-1:111122223333:task-definition/shop:7";

fn containers(image: &str, command: &str) -> Value {
    json!([{ "name": "web", "image": image, "command": [command] }]).to_string().into()
}

/// A new revision, before any change of its containers.
fn revision() -> Change {
    let before = json!({
        "family": "shop", "arn": REVISION, "revision": 7, "memory": "512", "pid_mode": "", "tags_all": {},
        "container_definitions": containers(&format!("{IMAGE}:1.0"), "serve"),
    });
    let change = Change::new("aws_ecs_task_definition", &["delete", "create"], before.clone(), before);
    change.with("pid_mode", Value::Null).computed("arn").computed("revision").computed("tags_all")
}

fn release() -> Change {
    revision().with("container_definitions", containers(&format!("{IMAGE}:1.1"), "serve"))
}

fn service(runs: &str) -> Change {
    let change = Change::updated("aws_ecs_service", "task_definition", json!(runs), Value::Null);
    change.proven("task_definition", "aws_ecs_task_definition.x.arn")
}

#[test]
fn a_release_is_another_version_in_the_same_repository() {
    let running =
        |image: &str| [revision().with("container_definitions", containers(image, "serve")), service(REVISION)];
    let digest = format!("sha256:{}", "ab".repeat(32));
    for image in [format!("{IMAGE}:1.1"), format!("{IMAGE}@{digest}"), format!("{IMAGE}:v2_rc-1@{digest}")] {
        assert!(passes(&[Releases], &running(&image)), "{image}");
        assert!(!passes(&[Everyday], &running(&image)), "{image}");
    }
    let foreign = IMAGE.replace("111122223333", "444455556666");
    for image in [
        format!("{IMAGE}-admin:1.1"),
        format!("{IMAGE}/x:1.0"),
        format!("{IMAGE}:1@evil.example/x"),
        format!("{foreign}:1.0"),
    ] {
        assert!(!passes(ALL, &running(&image)), "{image}");
    }
    for other in [
        release().with("container_definitions", containers(&format!("{IMAGE}:1.1"), "migrate")),
        release().with("family", json!("shop-2")),
        release().with("task_role_arn", json!("arn:aws:iam::111122223333:role/admin")),
        release().with("pid_mode", json!("host")),
        release().hidden("container_definitions"),
        release().referring("tags_all", &["local.tags"]),
    ] {
        assert!(!passes(ALL, &[other.clone(), service(REVISION)]), "{}", other.change);
    }
}

#[test]
fn a_service_only_follows_the_task_definition_that_it_runs() {
    assert!(passes(&[Releases], &[release(), service("shop:7")]));
    assert!(!passes(ALL, &[release(), service("billing:7")]));
    assert!(!passes(ALL, &[release(), service(REVISION).referring("task_definition", &["local.definition"])]));
    // Only the files prove that no function is around the reference.
    let mut of_run = plan(&[release(), service(REVISION)]);
    of_run.as_object_mut().unwrap().remove("plangate_proofs");
    assert!(!approves(&ReviewRules::new(ALL, &BTreeMap::new()), &of_run, ""));
    of_run["plangate_setup"] = json!({ "dynamic_blocks": [] });
    assert!(!approves(&ReviewRules::new(ALL, &BTreeMap::new()), &of_run, ""));
}

#[test]
fn an_output_follows_a_release_only_to_its_image() {
    let with_output = |before: &str, after: Option<&str>| {
        let mut plan = plan(&[release()]);
        let change =
            json!({ "actions": ["update"], "before": before, "after": after, "after_unknown": after.is_none() });
        plan["output_changes"] = json!({ "running": change });
        approves(&ReviewRules::new(ALL, &BTreeMap::new()), &plan, "")
    };
    assert!(with_output(&format!("{IMAGE}:1.0"), Some(&format!("{IMAGE}:1.1"))));
    assert!(!with_output("secret/db:readonly", Some("secret/db:admin")));
    assert!(!with_output(REVISION, None), "any expression can be behind an unknown value");
}

#[test]
fn the_parts_of_one_revision_can_come_from_several_sets() {
    let both = [release().with("memory", json!("1024")), service(REVISION)];
    assert!(passes(ALL, &both));
    assert!(!passes(&[Releases], &both) && !passes(&[Everyday], &both));
    assert!(passes(&[Everyday], &[revision().with("memory", json!("1024")), service(REVISION)]));
    let container =
        |tag: &str, memory: u32| json!(json!([{ "image": format!("{IMAGE}:{tag}"), "memory": memory }]).to_string());
    let larger = |memory| {
        [revision()
            .beside("container_definitions", container("1", 256))
            .with("container_definitions", container("2", memory))]
    };
    assert!(passes(ALL, &larger(512)) && !passes(ALL, &larger(4096)));
    assert!(!passes(&[Releases], &larger(512)) && !passes(&[Everyday], &larger(512)));
    let mut tainted = plan(&[revision(), service(REVISION)]);
    tainted["resource_changes"][0]["action_reason"] = "replace_because_tainted".into();
    assert!(!approves(&ReviewRules::new(ALL, &BTreeMap::new()), &tainted, ""));
}

#[test]
fn a_release_of_a_function_changes_only_its_code() {
    let function = |name, before: &str, after: &str| {
        let change = Change::updated("aws_lambda_function", name, json!(before), json!(after));
        change.beside("last_modified", json!("yesterday")).computed("last_modified")
    };
    for routine in [
        function("source_code_hash", "YQ==", "Yg=="),
        function("s3_key", "1.zip", "2.zip"),
        function("image_uri", "r:5000/a:1", "r:5000/a:2"),
    ] {
        assert!(passes(&[Releases], std::slice::from_ref(&routine)), "{}", routine.change);
        assert!(!passes(&[Everyday], std::slice::from_ref(&routine)));
        assert!(!passes(ALL, &[routine.with("handler", json!("other.main"))]));
    }
    for other in [function("s3_bucket", "code", "uploads"), function("image_uri", "r:5000/a:1", "r:5001/a:1")] {
        assert!(!passes(ALL, &[other]));
    }
}

#[test]
fn a_release_in_blocks_changes_only_images() {
    let spec = |image: &str, replicas: &str| json!([{ "replicas": replicas, "container": [{ "image": image, "name": "web" }] }]);
    let deployment =
        |after| [Change::updated("kubernetes_deployment_v1", "spec", spec("ghcr.io/acme/web:1", "2"), after)];
    assert!(passes(&[Releases], &deployment(spec("ghcr.io/acme/web:2", "2"))));
    assert!(!passes(ALL, &deployment(spec("ghcr.io/other/web:2", "2"))));
    assert!(!passes(ALL, &deployment(spec("ghcr.io/acme/web:2", "20"))));
}
