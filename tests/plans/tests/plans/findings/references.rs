//! Unknown values that refer to resources of the same plan, and policy documents that are read at the apply.

use plangate_findings::Grade;
use plangate_plan::document::Reference;
use plangate_plan::references::{Term, prove};
use plangate_secrets::RedactionPolicy;

use super::*;

pub(super) const DOCUMENT: &str = "data.aws_iam_policy_document.d";
const QUEUE: &str = "arn:aws:sqs:eu-central-1:111122223333:jobs";

/// An entry at `address`. The text `?` is unknown at any depth.
pub(super) fn entry(address: &str, action: &str, before: Value, mut after: Value) -> Value {
    fn mask(value: &mut Value) -> Value {
        match value {
            Value::Array(items) => items.iter_mut().map(mask).collect(),
            Value::Object(fields) => fields.iter_mut().map(|(name, field)| (name.clone(), mask(field))).collect(),
            _ if value == "?" => value.take().is_string().into(),
            _ => false.into(),
        }
    }
    let unknown = mask(&mut after);
    let kind = address.trim_start_matches("data.").split('.').next().unwrap();
    let change = json!({ "actions": [action], "before": before, "after": after, "after_unknown": unknown });
    json!({ "address": address, "type": kind, "change": change })
}

pub(super) fn new(address: &str, after: Value) -> Value {
    entry(address, "create", Value::Null, after)
}

pub(super) fn read(statements: Value) -> Value {
    entry(
        DOCUMENT,
        "read",
        Value::Null,
        json!({ "id": "?", "json": "?", "minified_json": "?", "statement": statements }),
    )
}

/// In `expressions`, `@a.b.c` is a reference alone, `=a` is a constant, and `{"jsonencode": A}` is that call.
fn term(expression: &Value) -> Term {
    match expression {
        Value::Array(items) => Term::List(items.iter().map(term).collect()),
        Value::String(text) if text.starts_with('=') => Term::Constant(text[1..].to_owned()),
        Value::Object(call) if call.contains_key("jsonencode") => Term::Encoded(Box::new(term(&call["jsonencode"]))),
        Value::Object(fields) => Term::Object(fields.iter().map(|(name, one)| (name.clone(), term(one))).collect()),
        Value::Number(number) => Term::Constant(number.to_string()),
        _ => match expression.as_str().and_then(|text| text.strip_prefix('@')?.rsplit_once('.')) {
            Some((address, attribute)) => {
                Term::Reference(Reference { address: address.into(), attribute: attribute.into() })
            }
            None => Term::Other,
        },
    }
}

/// The plan of a run whose configuration has these expressions, by address.
pub(super) fn of_run(rows: impl IntoIterator<Item = Value>, expressions: &Value) -> Value {
    let mut plan = plan(rows);
    let text = plan.to_string();
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    plan["plangate_proofs"] = json!(prove(&document, |address, name| term(&expressions[address][name])));
    plan["plangate_setup"] = json!({});
    plan
}

/// A plan in which `aws_KIND.x` has the policy `before`, and gets that of a document with these statements.
fn with_document(kind: &str, before: Value, statements: Value) -> Value {
    let address = format!("aws_{kind}.x");
    let user = entry(&address, "update", json!({ "policy": iam(before) }), json!({ "policy": "?" }));
    of_run([read(statements), user], &json!({ address: { "policy": format!("@{DOCUMENT}.json") } }))
}

fn sending() -> Value {
    json!([{ "Effect": "Allow", "Action": "sqs:SendMessage", "Resource": QUEUE }])
}

/// The sentence about `address`, and the grades besides the lowest for which it counts.
fn graded(plan: &Value, address: &str) -> (String, String) {
    let approvals: Vec<Value> = Grade::ALL.iter().map(|grade| json!({ "grades": [grade], "group": grade })).collect();
    let judged = judge_by(plan, json!({ "approvals": approvals }), GuardContext::default());
    let groups = judged.outcome.approvals().iter().map(|one| one.group.as_ref().unwrap().to_string());
    let groups: Vec<String> = groups.filter(|group| group != "further-actions").collect();
    let text = judged.texts.iter().find(|text| text.contains(&format!("in {address}")));
    (text.unwrap_or_else(|| panic!("{:?}", judged.texts)).split(", in ").next().unwrap().to_owned(), groups.join(" "))
}

#[test]
fn a_document_is_judged_like_a_known_policy_but_only_with_a_proof() {
    let same =
        with_document("iam_policy", sending(), json!([{ "actions": ["sqs:SendMessage"], "resources": [QUEUE] }]));
    assert_eq!(judge(&same).findings, [""; 0]);
    let mut unproven = same.clone();
    unproven["plangate_proofs"]["references"] = json!({});
    assert_eq!(judge(&unproven).findings, ["access-widened aws_iam_policy.x policy"]);

    let wider = with_document("iam_policy", sending(), json!([{ "actions": ["sqs:*"], "resources": [QUEUE] }]));
    let known = iam(json!([{ "Effect": "Allow", "Action": "sqs:*", "Resource": QUEUE }]));
    let known = plan([row("iam_policy", json!({ "policy": iam(sending()) }), json!({ "policy": known }))]);
    assert_eq!(graded(&wider, "aws_iam_policy.x"), graded(&known, "aws_iam_policy.x"));
    assert_eq!(graded(&wider, "aws_iam_policy.x").1, "administrative");
}

#[test]
fn a_document_can_lock_everybody_out_or_name_the_plan_role() {
    let everybody = json!([{ "type": "*", "identifiers": ["*"] }]);
    let denial = json!([{ "effect": "Deny", "actions": ["sqs:*"], "resources": [QUEUE], "principals": everybody }]);
    let judged = judge(&with_document("sqs_queue_policy", json!([]), denial));
    assert!(judged.texts.concat().contains("everybody is denied `sqs:*`"), "{:?}", judged.texts);

    let role = "arn:aws:iam::111122223333:role/plangate/plan/a";
    let statements = json!([{ "actions": ["sqs:SendMessage"], "resources": [QUEUE], "principals": [{ "type": "AWS", "identifiers": [role] }] }]);
    let findings = judge(&with_document("sqs_queue_policy", json!([]), statements.clone())).findings;
    assert!(findings.contains(&"plan-role-granted aws_sqs_queue_policy.x policy".to_owned()), "{findings:?}");
    let mut before = sending();
    before[0]["Principal"] = json!({ "AWS": role });
    assert_eq!(judge(&with_document("sqs_queue_policy", before, statements)).findings, [""; 0]);
}

#[test]
fn a_hidden_argument_leaves_the_policy_unknown() {
    let statements = json!([{ "actions": ["sqs:SendMessage", "sqs:PurgeQueue"], "resources": [QUEUE] }]);
    let plan = with_document("iam_policy", sending(), statements);
    let mut marked = plan.clone();
    marked["resource_changes"][0]["change"]["after_sensitive"] = json!({ "statement": [{ "actions": [false, true] }] });
    let withhold = json!({ "withhold": [{ "types": ["aws_iam_policy_document"], "paths": ["statement"] }] });
    assert!(judge(&plan).texts.concat().contains("PurgeQueue"));
    for judged in [judge(&marked), judge_by(&plan, withhold, GuardContext::default())] {
        assert!(judged.texts.concat().contains("may widen access"), "{:?}", judged.texts);
        assert!(!format!("{:?}{}", judged.texts, judged.projection).contains("PurgeQueue"));
    }
}

#[test]
fn a_document_with_new_resources_names_them_and_keeps_the_grades_of_what_is_open() {
    let cases = [
        ("sqs:SendMessage", "@aws_sqs_queue.q.arn", "@aws_iam_role.r.arn", "`aws_iam_role.r`", ""),
        ("sqs:SendMessage", "@aws_sqs_queue.q.arn", "@aws_iam_role.r.arn", "`aws_sqs_queue.q`", ""),
        ("iam:PassRole", "@aws_sqs_queue.q.arn", "@aws_iam_role.r.arn", "`iam:PassRole`", ""),
        ("iam:PassRole", "function", "@aws_iam_role.r.arn", "`iam:PassRole`", "administrative"),
        ("sqs:SendMessage", "@aws_sqs_queue.q.arn", "function", "may widen", "administrative other-account public"),
        (
            "sqs:SendMessage",
            "function",
            "@aws_iam_role.r.unique_id",
            "may widen",
            "administrative other-account public",
        ),
    ];
    for (action, resource, principal, words, groups) in cases {
        let statement = |resource, principal| json!([{ "actions": [action], "resources": [resource], "principals": [{ "type": "AWS", "identifiers": [principal] }] }]);
        let rows = [
            read(statement("?", "?")),
            new("aws_sqs_queue.q", json!({ "arn": "?" })),
            new("aws_iam_role.r", json!({ "arn": "?", "unique_id": "?" })),
            new("aws_sqs_queue_policy.x", json!({ "policy": "?" })),
        ];
        let expressions = json!({
            DOCUMENT: { "statement": statement(resource, principal) },
            "aws_sqs_queue_policy.x": { "policy": format!("@{DOCUMENT}.json") },
        });
        let (text, found) = graded(&of_run(rows, &expressions), "aws_sqs_queue_policy.x");
        assert!(text.contains(words) && found == groups, "{action} {resource} {principal}: {text}: {found}");
    }
}

#[test]
fn a_finding_names_the_resource_that_a_value_is() {
    let mut wrong = Vec::new();
    for [kind, after, expressions, text, groups] in table(include_str!("references.txt")) {
        let address = format!("aws_{kind}.x");
        let rows = [
            new("aws_security_group.a", json!({ "id": "?", "description": "?" })),
            new("aws_security_group.b", json!({ "id": "?" })),
            new("aws_iam_role.r", json!({ "arn": "?" })),
            new("aws_iam_policy.p", json!({ "arn": "?" })),
            new(&address, parsed(after)),
        ];
        let plan = of_run(rows, &json!({ &address: parsed(expressions) }));
        let found = graded(&plan, &address);
        assert_eq!(found.1, groups.trim_matches('-'), "{text}");
        wrong.extend((found.0 != text).then(|| format!("{text}\n{}", found.0)));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
fn the_constants_of_an_encoded_policy_are_shown_only_if_a_known_policy_would_be() {
    let shows = |constant: &str, policy: Value| {
        let mut secret = new("aws_ssm_parameter.s", json!({ "value": "hunter2-secret" }));
        secret["change"]["after_sensitive"] = json!({ "value": true });
        let statement =
            json!({ "Effect": "=Allow", "Action": "=s3:GetObject", "Resource": [format!("={constant}"), "function"] });
        let expressions = json!({ "aws_iam_policy.x": { "policy": { "jsonencode": { "Statement": [statement] } } } });
        let plan = of_run([secret, new("aws_iam_policy.x", json!({ "policy": "?" }))], &expressions);
        let judged = judge_by(&plan, policy, GuardContext::default());
        assert!(judged.findings.contains(&"access-widened aws_iam_policy.x policy".to_owned()));
        format!("{:?}{}", judged.texts, judged.projection).contains("GetObject")
    };
    assert!(shows("arn:aws:s3:::a", json!({})));
    assert!(!shows("arn:aws:s3:::hunter2-secret", json!({})));
    assert!(!shows("https://user:pa55word-of-a-url@example.com", json!({})));
    assert!(!shows("arn:aws:s3:::a", json!({ "withhold": [{ "types": ["*"], "paths": ["policy"] }] })));
}

#[test]
fn a_policy_that_moves_to_another_object_is_described_as_a_whole() {
    let public = json!([{ "Effect": "Allow", "Action": "s3:GetObject", "Resource": "*", "Principal": "*" }]);
    let everybody = json!([{ "type": "*", "identifiers": ["*"] }]);
    let statements = json!([
        { "actions": ["s3:GetObject"], "resources": ["*"], "principals": everybody },
        { "effect": "Deny", "actions": ["s3:PutBucketAcl"], "resources": ["?"], "principals": everybody },
    ]);
    for (bucket, is_public) in [("a", false), ("b", true)] {
        let before = json!({ "bucket": "a", "policy": iam(public.clone()) });
        let user = entry("aws_s3_bucket_policy.x", "update", before, json!({ "bucket": bucket, "policy": "?" }));
        let expressions = json!({ "aws_s3_bucket_policy.x": { "policy": format!("@{DOCUMENT}.json") } });
        let mut plan = of_run([read(statements.clone()), user], &expressions);
        plan["resource_changes"][1]["change"]["actions"] = json!(["delete", "create"]);
        let texts = judge(&plan).texts.concat();
        assert_eq!(texts.contains("(public"), is_public, "{texts}");
    }
}

#[test]
fn the_projection_tells_proofs_from_listed_references_and_hides_what_it_hid() {
    let role = r#"aws_iam_role.r["hunter2-secret"]"#;
    let mut secret = new("aws_ssm_parameter.s", json!({ "value": "hunter2-secret" }));
    secret["change"]["after_sensitive"] = json!({ "value": true });
    let rows = [secret, new(role, json!({ "arn": "?" })), new("aws_lambda_function.f", json!({ "role": "?" }))];
    let mut plan = of_run(rows, &json!({ "aws_lambda_function.f": { "role": format!("@{role}.arn") } }));
    let expressions = json!({ "role": { "references": [format!("{role}.arn"), role, "aws_iam_role.r"] } });
    plan["configuration"] = json!({ "root_module": { "resources": [
        { "address": "aws_lambda_function.f", "mode": "managed", "type": "aws_lambda_function", "expressions": expressions },
    ] } });
    let for_rules = |plan: &Value| {
        let text = plan.to_string();
        let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
        let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
        assert!(!String::from_utf8_lossy(projection.bytes()).contains("hunter2"));
        let input: Value =
            serde_json::from_slice(&RedactedPlanView::parse(projection.bytes()).unwrap().without_outlines()).unwrap();
        assert_eq!(input["resources"][2]["attributes"].as_object().unwrap().len(), 1);
        input["resources"][2]["attributes"]["role"]["reference"].clone()
    };
    let mut expected = json!({ "address": r#"aws_iam_role.r["(sensitive 1)"]"#, "attribute": "arn", "alone": true });
    assert_eq!(for_rules(&plan), expected);
    let withhold = json!({ "withhold": [{ "types": ["*"], "paths": ["role"] }] });
    let withheld = judge_by(&plan, withhold, GuardContext::default()).projection;
    assert!(!withheld["resources"][2].to_string().contains("aws_iam_role"));

    plan.as_object_mut().unwrap().remove("plangate_proofs");
    expected["alone"] = false.into();
    assert_eq!(for_rules(&plan), expected, "a run without proofs");
    plan.as_object_mut().unwrap().remove("plangate_setup");
    assert_eq!(for_rules(&plan), expected, "a bare plan");
}

#[test]
fn an_unknown_destination_is_a_finding_unless_it_is_a_resource_of_the_plan() {
    let findings = |actions: Value| {
        let rows = [
            new("aws_sns_topic.t", json!({ "arn": "?" })),
            new("aws_cloudwatch_metric_alarm.x", json!({ "alarm_name": "slow", "alarm_actions": "?" })),
        ];
        judge(&of_run(rows, &json!({ "aws_cloudwatch_metric_alarm.x": { "alarm_actions": actions } }))).findings
    };
    assert_eq!(findings(json!(["@aws_sns_topic.t.arn"])), [""; 0]);
    let expected = ["access-not-understood aws_cloudwatch_metric_alarm.x alarm_actions"];
    assert_eq!(findings(json!(["@aws_sns_topic.t.arn", "=arn:aws:sns:eu-west-1:999988887777:x"])), expected);
}

/// A role could read table `orders`, and now has `statement`. The table is replaced, and gets these `changes`.
fn with_replaced_table(changes: Value, statement: Value, is_document: bool) -> Value {
    const ARN: &str = "arn:aws:dynamodb:eu-west-1:111122223333:table/orders";
    let before = json!({ "name": "orders", "region": "eu-west-1", "hash_key": "id", "arn": ARN });
    let mut after = json!({ "name": "orders", "region": "eu-west-1", "hash_key": "order", "arn": "?" });
    after.as_object_mut().unwrap().extend(changes.as_object().unwrap().clone());
    let mut table = entry("aws_dynamodb_table.orders", "delete", before, after);
    table["change"]["actions"] = json!(["delete", "create"]);

    let old = iam(json!([{ "Effect": "Allow", "Action": "dynamodb:*", "Resource": ARN }]));
    let role = entry(
        "aws_iam_role_policy.x",
        "update",
        json!({ "role": "api", "policy": old }),
        json!({ "role": "api", "policy": "?" }),
    );
    let rows = [table, role, new("aws_sqs_queue.q", json!({ "arn": "?" }))];
    if is_document {
        let document = read(json!([{ "actions": [statement["Action"].as_str().unwrap()[1..]], "resources": "?" }]));
        let expressions = json!({
            "aws_iam_role_policy.x": { "policy": format!("@{DOCUMENT}.json") }, DOCUMENT: { "statement": [{ "resources": statement["Resource"] }] },
        });
        return of_run(rows.into_iter().chain([document]), &expressions);
    }
    let policy = json!({ "jsonencode": { "Version": "=2012-10-17", "Statement": [statement] } });
    of_run(rows, &json!({ "aws_iam_role_policy.x": { "policy": policy } }))
}

#[test]
fn a_statement_that_follows_a_replaced_namesake_gains_nothing_but_keeps_its_record_and_grades() {
    let table = "@aws_dynamodb_table.orders.arn";
    let cases = [
        ("same name", json!({}), "=dynamodb:*", json!([table]), false),
        ("same name, in a document", json!({}), "=dynamodb:*", json!([table]), true),
        ("and a new queue", json!({}), "=dynamodb:*", json!([table, "@aws_sqs_queue.q.arn"]), false),
        ("another action", json!({}), "=kms:*", json!([table]), false),
        ("another name", json!({ "name": "sales" }), "=dynamodb:*", json!([table]), false),
        ("an unknown name", json!({ "name": "?" }), "=dynamodb:*", json!([table]), false),
        ("another region", json!({ "region": "us-east-1" }), "=dynamodb:*", json!([table]), false),
    ];

    let mut sentences = String::new();
    for (name, changes, action, resources, is_document) in cases {
        let plan = with_replaced_table(
            changes,
            json!({ "Effect": "=Allow", "Action": action, "Resource": resources }),
            is_document,
        );
        let (text, groups) = graded(&plan, "aws_iam_role_policy.x");
        assert!(judge(&plan).findings.contains(&"access-widened aws_iam_role_policy.x policy".to_owned()), "{name}");
        assert_eq!(groups, "administrative", "{name}");
        sentences += &format!("{name}: {text}\n");
    }
    insta::assert_snapshot!(sentences);
}
