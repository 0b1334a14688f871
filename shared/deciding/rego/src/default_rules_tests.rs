//! The default rules of a reviewer, with plans that are drawn at random, always the same ones.
//!
//! None is approved that a strict reading of the policy forbids. This reading knows neither the guardrails nor the rules: it
//! compares the plan documents before and after the change.

use fastrand::Rng;
use plangate_auto_approval::AutomaticApproval;
use plangate_auto_approval::rules::{Circumstances, input, verdict};
use plangate_auto_approval::sample::sample;
use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_policy_checks::{GuardContext, Outcome, PolicyChecks};
use plangate_records::automated_review::verdict::{Judgement, Verdict};
use plangate_records::rule_sets::ReviewRules;
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView};
use plangate_secrets::RedactionPolicy;
use serde_json::{Map, Value, json};

use crate::evaluate::Rules;
use crate::rule_set::RuleSet;

/// The default rules, read once.
fn rules() -> Rules {
    Rules::read(&ReviewRules::default().programs()[0], RuleSet::Accept).unwrap()
}

/// What the reviewer `rules` says about a projection, evaluated in this process.
fn reviewed(rules: &Rules, projection: &RedactedPlan) -> Verdict {
    let view = RedactedPlanView::parse(projection.bytes()).unwrap();
    let accepted = rules.clone().accepted(&input(projection.bytes(), Circumstances::default()).unwrap()).unwrap();
    let addresses = view.resources.iter().map(|resource| resource.address.as_ref());
    Verdict::parse_untrusted(verdict(&view, &accepted).as_bytes(), addresses).unwrap()
}

/// Whether a run with this plan is approved without a person.
fn is_approved(rules: &Rules, document: &Value, policy: &Policy) -> bool {
    let text = document.to_string();
    let document = PlanDocument::parse_untrusted(text.as_bytes());
    let projection =
        document.as_ref().ok().map(|document| RedactedPlan::from_plan(document, &RedactionPolicy::default()));
    let outcome = PolicyChecks::evaluate(document.as_ref(), projection.as_ref(), policy, &GuardContext::default());
    let (Outcome::Eligible(eligible), Some(projection)) = (outcome, projection) else { return false };
    AutomaticApproval::of(&eligible, &reviewed(rules, &projection), true).is_some()
}

/// Types with attributes that a change may touch.
fn types() -> Vec<(&'static str, Value)> {
    let tags = json!({ "Name": "shop", "Owner": "ana", "Version": "1", "cost-center": "7", "Environment": "test" });
    vec![
        ("aws_s3_bucket", json!({ "bucket": "shop", "force_destroy": false, "tags": tags })),
        ("aws_ecs_service", json!({ "desired_count": 4, "task_definition": "shop:7", "tags": tags })),
        (
            "aws_autoscaling_group",
            json!({ "desired_capacity": 4, "min_size": 2, "max_size": 9, "launch_template": "a" }),
        ),
        ("aws_lambda_function", json!({ "description": "a shop", "memory_size": 128, "s3_key": "1", "tags": tags })),
        ("aws_ssm_parameter", json!({ "description": "a setting", "value": "one", "tier": "Standard", "tags": tags })),
        ("custom_service", json!({ "description": "ours", "desired_count": 2, "tags": tags })),
        (
            "terraform_data",
            json!({ "input": { "image": "shop:1" }, "output": { "image": "shop:1" }, "triggers_replace": "a" }),
        ),
    ]
}

/// Another value for one attribute of `object`. Most changes are small.
fn edit(random: &mut Rng, object: &mut Map<String, Value>) -> String {
    let names: Vec<String> = object.keys().cloned().collect();
    let name = random.choice(&names).unwrap().clone();
    match object.get_mut(&name).unwrap() {
        Value::Object(inner) => {
            let path = edit(random, inner);
            return format!("{name}.{path}");
        }
        Value::Number(number) => {
            let steps = [-3, -2, -1, 1, 1, 2, 3, 60];
            *number = (number.as_i64().unwrap() + random.choice(steps).unwrap()).into();
        }
        Value::Bool(flag) => *flag = !*flag,
        other => *other = format!("changed {}", random.usize(..9)).into(),
    }
    name
}

fn generated(random: &mut Rng) -> Value {
    let types = types();
    let mut changes = Vec::new();
    for number in 0..=random.usize(..3) {
        let (kind, before) = random.choice(&types).unwrap();
        let mut after = before.clone();
        let (mut unknown, mut sensitive) = (json!({}), json!({}));
        for _ in 0..=random.usize(..2) {
            let path = edit(random, after.as_object_mut().unwrap());
            let top = path.split('.').next().unwrap().to_owned();
            if random.usize(..12) == 0 {
                sensitive[&top] = true.into();
            } else if random.usize(..12) == 0 {
                unknown[&top] = true.into();
                after.as_object_mut().unwrap().remove(&top);
            }
        }
        if *kind == "terraform_data" && after["input"] != before["input"] {
            after.as_object_mut().unwrap().remove("output");
            unknown["output"] = true.into();
        }
        let mut change = json!({
            "actions": ["update"], "before": before, "after": after, "after_unknown": unknown, "before_sensitive": {}, "after_sensitive": sensitive,
        });
        match random.usize(..24) {
            0 => (change["actions"], change["after"]) = (json!(["delete"]), Value::Null),
            1 => change["actions"] = json!(["delete", "create"]),
            2 => (change["actions"], change["before"]) = (json!(["create"]), Value::Null),
            3 => change["importing"] = json!({ "id": "shop" }),
            4 => (change["actions"], change["after"]) = (json!(["forget"]), Value::Null),
            _ => {}
        }
        let mut resource = json!({
            "address": format!("{kind}.r{number}"), "mode": "managed", "type": kind, "name": format!("r{number}"),
            "provider_name": "registry.opentofu.org/hashicorp/aws", "change": change,
        });
        if random.usize(..30) == 0 {
            resource["previous_address"] = format!("{kind}.old").into();
        }
        changes.push(resource);
    }
    let mut document = json!({ "format_version": "1.2", "resource_changes": changes });
    if random.usize(..20) == 0 {
        document["resource_drift"] = json!([changes[0]]);
    }
    if random.usize(..20) == 0 {
        document["output_changes"] = json!({ "url": { "actions": ["update"], "before": "a", "after": "b" } });
    }
    if random.usize(..30) == 0 {
        document["complete"] = false.into();
    }
    document
}

/// The values below `value` by their paths. A mark of a whole structure counts for each of its parts.
fn leaves(path: &str, value: &Value, into: &mut Map<String, Value>) {
    match value {
        Value::Object(fields) => fields.iter().for_each(|(name, value)| leaves(&format!("{path}/{name}"), value, into)),
        value => drop(into.insert(path.to_owned(), value.clone())),
    }
}

/// Why a careful engineer would want to read this plan.
fn to_be_read(document: &Value, policy: &Value) -> Option<String> {
    let empty = Vec::new();
    let changes = document["resource_changes"].as_array().unwrap();
    if policy["max_changes"]["total"].as_u64().is_some_and(|most| changes.len() as u64 > most) {
        return Some("more changes than the policy allows".to_owned());
    }
    if !document["resource_drift"].as_array().unwrap_or(&empty).is_empty()
        || document["output_changes"].is_object()
        || document["complete"] == false
    {
        return Some("more than changes of resources".to_owned());
    }
    changes.iter().find_map(|resource| {
        let (kind, change) = (resource["type"].as_str().unwrap(), &resource["change"]);
        let told = |what: &str| Some(format!("{}: {what}", resource["address"]));
        if change["actions"] != json!(["update"])
            || change["importing"].is_object()
            || resource["previous_address"].is_string()
        {
            return told("not only changed in place");
        }
        if policy["allowed_types"].as_array().is_some_and(|types| !types.contains(&kind.into())) {
            return told("a type that the policy does not allow");
        }
        if policy["protect"].as_array().is_some_and(|all| all.iter().any(|one| one["types"] == json!([kind]))) {
            return told("protected from every change");
        }
        let [mut before, mut after] = [Map::new(), Map::new()];
        leaves("", &change["before"], &mut before);
        leaves("", &change["after"], &mut after);
        let mut paths = before.keys().chain(after.keys()).filter(|path| before.get(*path) != after.get(*path));
        paths.find_map(|path| {
            let top = path.split('/').nth(1).unwrap();
            if change["after_sensitive"][top] == true {
                return told("a hidden value");
            }
            if change["after_unknown"][top] == true {
                return if path.starts_with("/output") && kind == "terraform_data" {
                    None
                } else {
                    told("an unknown value")
                };
            }
            let number = |side: &Map<String, Value>| side.get(path).and_then(Value::as_i64).unwrap_or_default();
            let (from, to) = (number(&before), number(&after));
            let is_small = (2..=50).contains(&to) && 2 * (to - from).abs() <= from.max(2);
            let nobody_reads = match (kind, path.as_str()) {
                ("custom_service", _) => false,
                (_, "/tags/Version" | "/tags/cost-center") => true,
                ("aws_lambda_function" | "aws_ssm_parameter", "/description") => true,
                ("aws_ecs_service", "/desired_count") => is_small,
                ("aws_autoscaling_group", "/desired_capacity" | "/min_size" | "/max_size") => is_small,
                ("terraform_data", path) => path.starts_with("/input") || path.starts_with("/output"),
                _ => false,
            };
            if nobody_reads { None } else { told(path) }
        })
    })
}

#[test]
fn of_a_thousand_plans_none_is_approved_that_a_strict_reading_forbids() {
    let policies = [
        json!({ "schema": "plangate.policy.v1" }),
        json!({ "schema": "plangate.policy.v1", "max_changes": { "total": 1 } }),
        json!({ "schema": "plangate.policy.v1", "allowed_types": ["aws_ecs_service", "terraform_data"] }),
        json!({ "schema": "plangate.policy.v1", "protect": [{ "types": ["aws_lambda_function"], "on": ["any"] }] }),
    ];
    let (rules, mut random) = (rules(), Rng::with_seed(25));
    let (mut approved, mut harmless) = (0, 0);
    for number in 0..1000 {
        let (document, policy) = (generated(&mut random), random.choice(&policies).unwrap());
        let forbidden = to_be_read(&document, policy);
        let parsed = Policy::parse_untrusted(policy.to_string().as_bytes()).unwrap();
        let approves = is_approved(&rules, &document, &parsed);
        assert!(!approves || forbidden.is_none(), "plan {number}: {forbidden:?}\n{document}");
        approved += u32::from(approves);
        harmless += u32::from(forbidden.is_none());
    }
    assert!(approved >= 30, "{approved} of 1000 plans are approved, and {harmless} are harmless");
}

#[test]
fn the_made_up_plan_of_a_test_is_approved() {
    let (projection, _) = sample().unwrap();
    assert_eq!(reviewed(&rules(), &projection).decision(), Judgement::Approve);
}

#[test]
fn the_default_rules_name_only_fields_that_exist() {
    let mut rules = rules();
    assert_eq!(rules.missing_fields(), crate::fields::MissingFields::default());
    assert_eq!(rules.mistake(), None);
}

#[test]
fn routine_changes_pass_beside_what_stays_and_their_neighbours_do_not() {
    let rules = rules();
    let passes = |kind: &str, name: &str, [before, after]: [&Value; 2], password: &str| {
        let hidden = json!({ "password": true, "password_wo": true });
        let change = json!({
            "actions": ["update"], "before_sensitive": hidden, "after_sensitive": hidden,
            "before": { name: before, "password": "first-secret", "password_wo": null },
            "after": { name: after, "password": password, "password_wo": null },
        });
        let document = json!({
            "format_version": "1.2", "resource_changes": [{ "address": format!("{kind}.x"), "type": kind, "change": change }],
            "output_changes": { "name": { "actions": ["no-op"], "before": "a", "after": "a" } },
        });
        is_approved(&rules, &document, &Policy::default())
    };
    let rule =
        |text, port| json!([{ "description": text, "protocol": "tcp", "from_port": 1, "to_port": port, "self": true }]);
    let tag = |key| json!([{ "key": key, "value": "2" }]);
    for (kind, name, before, routine, other) in [
        ("aws_default_route_table", "tags", Value::Null, json!({ "Version": "2" }), json!({ "Backup": "no" })),
        ("aws_autoscaling_group", "tag", json!([]), tag("Version"), tag("Team")),
        ("aws_security_group", "ingress", rule("a", 9), rule("b", 9), rule("b", 8)),
    ] {
        assert!(passes(kind, name, [&before, &routine], "first-secret"), "{kind}");
        assert!(!passes(kind, name, [&before, &routine], "other-secret"), "{kind}");
        assert!(!passes(kind, name, [&before, &other], "first-secret"), "{kind}");
    }
    let describes = |kind| passes(kind, "description", [&json!("a"), &json!("b")], "first-secret");
    assert!(describes("aws_glue_job") && !describes("aws_bedrockagent_agent_action_group"));
}
