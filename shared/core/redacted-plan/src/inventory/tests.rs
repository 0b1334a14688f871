use plangate_base::pattern::Pattern;
use plangate_plan::document::PlanDocument;
use plangate_secrets::{RedactionPolicy, SecretInputs, find_secrets};
use serde_json::{Value as Json, json};

use super::*;

const ACCOUNT: &str = "111122223333";
const GROUP: &str = "sg-0123456789abcdef0";

fn resource(address: &str, attributes: Json, marked: &[&str]) -> Json {
    let (mode, address) = address.strip_prefix("data.").map_or(("managed", address), |rest| ("data", rest));
    let (kind, name) = address.split_once('.').unwrap();
    let marks = Vec::from_iter(marked.iter().map(|name| json!([{"type": "get_attr", "value": name}])));
    json!({"mode": mode, "type": kind, "name": name, "instances": [{"attributes": attributes, "sensitive_attributes": marks}]})
}

fn published(resources: &[Json], policy: &RedactionPolicy) -> Inventory {
    let state = json!({"lineage": "l", "resources": resources}).to_string();
    let plan = br#"{"format_version": "1.2", "resource_changes": [], "variables": {"v": {"value": "from-a-variable"}},
        "configuration": {"root_module": {"variables": {"v": {"sensitive": true}}}}}"#;
    let (mut plan, mut state) = (PlanDocument::parse_untrusted(plan).unwrap(), State::parse(state.as_bytes()));
    let inputs =
        SecretInputs { plan: Some(&mut plan), state: Some(&mut state), only_certain: true, ..SecretInputs::default() };
    let secrets = find_secrets(policy, inputs).search;
    let excerpts = Excerpts::new(&plan, policy, SecretSearch::from_plan(&plan, policy));
    excerpts.inventory(&state, &secrets, &|text| text.contains("suspected"), ACCOUNT)
}

/// Whether a workspace with `user` uses the `object` of another one.
fn uses(user: (&str, Json), object: (&str, Json)) -> bool {
    let [user, owner] = [user, object]
        .map(|(address, attributes)| published(&[resource(address, attributes, &[])], &RedactionPolicy::default()));
    owner.resources[0].identifiers.iter().any(|identifier| user.uses.contains(identifier))
}

#[test]
fn only_a_visible_id_and_arn_leave_the_state() {
    let resources = [
        resource(
            "aws_security_group.db",
            json!({"id": GROUP, "arn": "arn:aws:ec2:::db", "name": "other-attribute"}),
            &[],
        ),
        resource("t.marked", json!({"id": "marked-id", "arn": "arn:marked-id"}), &["id"]),
        resource("t.copy", json!({"id": "db/from-a-variable"}), &[]),
        resource("t.encoded", json!({"id": "ZnJvbS1hLXZhcmlhYmxl"}), &[]),
        resource("t.suspected", json!({"id": "suspected-1"}), &[]),
        resource("withheld.a", json!({"id": "by-the-policy"}), &[]),
        resource("file.a", json!({"id": "a94a8fe5ccb19ba61c4c0873d391e987982fbbd3", "content": "test"}), &["content"]),
        resource("data.aws_vpc.a", json!({"id": "vpc-0123456789abcdef0"}), &[]),
    ];
    let pattern = |text: &str| vec![Pattern::new(text).unwrap()];
    let inventory = published(&resources, &RedactionPolicy::default().withhold(pattern("withheld"), pattern("id")));

    let shown = inventory.resources.iter().flat_map(|one| one.id.iter().chain(&one.arn));
    assert_eq!(Vec::from_iter(shown), [GROUP, "arn:aws:ec2:::db"]);
    assert_eq!(inventory.resources.len(), 7);
    assert!(!serde_json::to_string(&inventory.resources).unwrap().contains("other-attribute"));
}

#[test]
fn a_hidden_value_gives_no_digest_and_no_user() {
    let group = resource("aws_security_group.db", json!({ "id": GROUP }), &[]);
    let pattern = |text: &str| vec![Pattern::new(text).unwrap()];
    let policy = RedactionPolicy::default().withhold(pattern("withheld"), pattern("network*"));
    let hidden = [
        resource("t.marked", json!({"groups": [GROUP]}), &["groups"]),
        resource("withheld.a", json!({"network": [{"groups": [GROUP]}]}), &[]),
        resource("t.beside_a_secret", json!({"script": format!("{GROUP} from-a-variable")}), &[]),
        resource("t.suspected", json!({"script": format!("{GROUP} suspected")}), &[]),
    ];
    for user in hidden {
        assert_eq!(published(std::slice::from_ref(&user), &policy).uses, BTreeSet::new(), "{user}");
        assert_eq!(published(&[group.clone(), user], &policy).resources[0].used_by, [""; 0]);
    }

    let user = resource("t.open", json!({"network": [{"groups": [GROUP]}]}), &[]);
    assert_eq!(published(std::slice::from_ref(&user), &policy).uses.len(), 1);
    let both = published(&[group, user], &policy);
    assert_eq!((both.resources[0].used_by.as_slice(), both.uses.len()), (&["t.open".to_owned()][..], 0));
}

#[test]
fn an_object_is_recognized_by_its_id_its_arn_or_its_name() {
    let group = || ("aws_security_group.a", json!({ "id": GROUP }));
    let bucket = || ("aws_s3_bucket.a", json!({"id": "logs", "bucket": "logs", "arn": "arn:aws:s3:::logs"}));
    let role = |account: &str| {
        ("aws_iam_role.a", json!({"id": "app", "name": "app", "arn": format!("arn:aws:iam::{account}:role/app")}))
    };
    let arn = format!("arn:aws:lambda:eu-west-1:{ACCOUNT}:function:api");
    let function = || ("aws_lambda_function.a", json!({"id": "api", "function_name": "api", "arn": arn}));
    let zone = || ("aws_route53_zone.a", json!({"id": "Z0123456789ABCDEFGHIJ", "zone_id": "Z0123456789ABCDEFGHIJ"}));
    let policy = |resource: &str| ("aws_iam_policy.a", json!({"policy": json!({"Resource": [resource]}).to_string()}));

    assert!(uses(("aws_instance.a", json!({"vpc_security_group_ids": [GROUP]})), group()));
    assert!(uses(("data.aws_security_group.a", json!({ "id": GROUP })), group()));
    assert!(uses(policy("arn:aws:s3:::logs/*"), bucket()));
    assert!(uses(("aws_s3_bucket_logging.a", json!({"target_bucket": "logs"})), bucket()));
    assert!(uses(("aws_iam_role_policy.a", json!({"role": "app"})), role(ACCOUNT)));
    assert!(uses(policy(&format!("{arn}:live")), function()));
    let uri = format!("arn:aws:apigateway:eu-west-1:lambda:path/2015-03-31/functions/{arn}/invocations");
    assert!(uses(("aws_api_gateway_integration.a", json!({ "uri": uri })), function()));
    assert!(uses(("aws_lambda_permission.a", json!({"function_name": "api", "region": "eu-west-1"})), function()));
    assert!(uses(("aws_route53_record.a", json!({"zone_id": "Z0123456789ABCDEFGHIJ"})), zone()));

    assert!(!uses(("aws_instance.a", json!({"tags": {"was": GROUP}, "description": GROUP})), group()));
    assert!(!uses(("data.terraform_remote_state.a", json!({"outputs": {"group": GROUP}})), group()));
    assert!(!uses(policy("arn:aws:s3:::logs-archive/*"), bucket()));
    assert!(!uses(("aws_sqs_queue.a", json!({"name": "logs"})), bucket()));
    assert!(!uses(("aws_iam_role_policy.a", json!({"role": "app"})), role("444455556666")));
    assert!(!uses(("aws_lambda_permission.a", json!({"function_name": "api", "region": "us-east-1"})), function()));
    assert!(!uses(
        ("aws_vpc.a", json!({ "owner_id": ACCOUNT })),
        ("aws_securityhub_account.a", json!({ "id": ACCOUNT }))
    ));
}

#[test]
fn a_plan_predicts_the_uses_of_what_stays_and_of_its_data_sources() {
    let row = |name: &str, action: &str, id: &str, is_marked: bool| {
        json!({"address": format!("aws_instance.{name}"), "type": "aws_instance", "change": {"actions": [action],
            "before": {"subnet_id": id}, "after": (action != "delete").then(|| json!({ "subnet_id": id })),
            "before_sensitive": {"subnet_id": is_marked}, "after_sensitive": {"subnet_id": is_marked}}})
    };
    let read = json!({"address": "data.aws_security_group.a", "type": "aws_security_group", "values": {"id": GROUP, "vpc_id": "vpc-00000009"}});
    let rows = [
        row("stays", "no-op", "subnet-00000001", false),
        row("goes", "delete", "subnet-00000002", false),
        row("marked", "no-op", "subnet-00000003", true),
    ];
    let plan = json!({"format_version": "1.2", "resource_changes": rows, "prior_state": {"values": {"root_module": {"resources": [read]}}}});
    let (plan, policy) = (plan.to_string(), RedactionPolicy::default());
    let plan = PlanDocument::parse_untrusted(plan.as_bytes()).unwrap();

    let uses = Excerpts::new(&plan, &policy, SecretSearch::from_plan(&plan, &policy)).planned_uses(ACCOUNT);
    assert_eq!(uses, BTreeSet::from([GROUP, "subnet-00000001"].map(|id| Digest::of(id.as_bytes()))));
}

#[test]
fn a_reference_to_any_attribute_is_a_use_also_through_modules() {
    let refers = |references: &[&str]| json!({ "references": references });
    let block = |address: &str, input: Json| json!({"address": address, "expressions": {"input": input}});
    let module = json!({
        "resources": [block("t.inner", refers(&["var.name"]))],
        "outputs": {"size": {"expression": refers(&["t.inner.size", "t.inner"])}}});
    let root = json!({
        "resources": [
            block("t.direct", refers(&["t.source.output", "t.source"])),
            block("t.nested", json!([{"rule": refers(&["t.many[1].name", "t.many[1]", "t.many"])}])),
            block("t.paired", refers(&["t.many", "count.index"])),
            block("t.all", refers(&["t.many"])),
            block("t.outer", refers(&["module.m.size", "module.m"])),
            block("t.constant", json!({"constant_value": {"references": ["t.source"]}})),
            {"address": "t.ordered", "depends_on": ["t.source"]}],
        "module_calls": {"m": {"expressions": {"name": refers(&["t.source.name", "t.source"])}, "module": module}}});
    let plan = json!({"format_version": "1.2", "resource_changes": [], "configuration": {"root_module": root}});

    let single = ["source", "direct", "nested", "all", "outer", "constant", "ordered", "inner"];
    let mut resources = Vec::from_iter(single.map(|name| resource(&format!("t.{name}"), json!({}), &[])));
    resources[7]["module"] = json!("module.m");
    let instances = [0, 1].map(|key| json!({"index_key": key, "attributes": {}}));
    resources.extend(
        ["many", "paired"].map(|name| json!({"mode": "managed", "type": "t", "name": name, "instances": instances})),
    );

    let (plan, state) = (plan.to_string(), json!({"lineage": "l", "resources": resources}).to_string());
    let (plan, policy) = (PlanDocument::parse_untrusted(plan.as_bytes()).unwrap(), RedactionPolicy::default());
    let excerpts = Excerpts::new(&plan, &policy, SecretSearch::from_plan(&plan, &policy));
    let inventory = excerpts.inventory(&State::parse(state.as_bytes()), excerpts.secrets(), &|_| false, ACCOUNT);
    let used = inventory.resources.iter().filter(|one| !one.used_by.is_empty());
    assert_eq!(
        Vec::from_iter(used.map(|one| format!("{}: {}", one.address, one.used_by.join(" ")))),
        [
            "t.source: t.direct module.m.t.inner",
            "module.m.t.inner: t.outer",
            "t.many[0]: t.all t.paired[0]",
            "t.many[1]: t.nested t.all t.paired[1]"
        ]
    );
}
