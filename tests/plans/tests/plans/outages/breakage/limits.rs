//! When a need is high, medium or no finding, what else counts as lost, and what the new codes leave alone.

use super::*;

const TASK: &str = "{aws_ecs_task_definition.web: {family: web, execution_role_arn: $role, container_definitions: {json: [{secrets: [{valueFrom: SECRET}]}]}}}";
const OUTSIDE: &str = "\"arn:aws:secretsmanager:eu-west-1:111122223333:secret:shared/mail-Xy12Zz\"";
/// With it, the secret is the only need of the task that is not met.
const READY: &str = "{aws_iam_role.role: {assume_role_policy: {admit: [ecs-tasks, 'sts:AssumeRole']}}, aws_secretsmanager_secret.secret: {kms_key_id: null}}";
const READS: &str = "{allow: ['secretsmanager:GetSecretValue', $secret]}";

/// The plan that adds `added` to an estate with these `layers`.
fn adding(added: &str, layers: &[&str]) -> Vec<Value> {
    let layers = [&[READY], layers].concat();
    rows(&estate(&layers), &estate(&[&layers[..], &[added]].concat()))
}

fn with_change(mut rows: Vec<Value>, address: &str, change: &Value) -> Vec<Value> {
    let row = rows.iter_mut().find(|row| row["address"] == address).unwrap();
    row["change"] = overlaid(&row["change"], change);
    rows
}

#[test]
fn a_need_is_high_with_both_ends_medium_with_the_role_and_otherwise_no_finding() {
    let [task, outside] = ["$secret", OUTSIDE].map(|secret| TASK.replace("SECRET", secret));
    let attached = |arn: &str| format!("{{aws_iam_role_policy_attachment.a: {{role: app, policy_arn: '{arn}'}}}}");
    let inline = format!("{{aws_iam_role_policy.p: {{role: app, name: p, policy: {READS}}}}}");
    let mirrored = format!("{{aws_iam_role.role: {{inline_policy: [{{name: p, policy: {READS}}}]}}}}");
    let of_secret = |who: &str| {
        format!(
            "{{aws_secretsmanager_secret.secret: {{policy: {{json: {{Statement: {{Effect: Allow, Action: '*', Principal: {{AWS: '{who}'}}}}}}}}}}}}"
        )
    };
    let denial = "{aws_iam_role_policy.d: {role: app, policy: {json: {Statement: {Effect: Deny, Action: 'secretsmanager:*', Resource: '*'}}}}}";
    let other_policy = "{aws_iam_role_policy.p: {role: app, policy: {allow: ['s3:GetObject', '*']}}}";
    let hidden = json!({ "before_sensitive": { "policy": true }, "after_sensitive": { "policy": true } });
    let unknown_role = json!({ "after": { "policy": yaml(READS) }, "after_unknown": { "role": true } });
    let exclusive = "{aws_iam_role_policy_attachments_exclusive.a: {role_name: app, policy_arns: [$opens]}}";
    let renamed = task.replace(".web", ".site");

    let wording = check(
        &["access-missing"],
        vec![
            ("both ends", adding(&task, &[]), HIGH),
            ("only the role", adding(&outside, &[]), MEDIUM),
            ("only the secret", adding(&task.replace("$role", "'arn:aws:iam::111122223333:role/other'"), &[]), None),
            (
                "a usual policy without it",
                adding(&task, &[&attached("arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy")]),
                HIGH,
            ),
            (
                "a usual policy with it",
                adding(&task, &[&attached("arn:aws:iam::aws:policy/SecretsManagerReadWrite")]),
                None,
            ),
            ("a policy among the exclusive ones", adding(&task, &[exclusive]), None),
            ("another policy of AWS", adding(&task, &[&attached("arn:aws:iam::aws:policy/Rare")]), None),
            (
                "a policy of another workspace",
                adding(&task, &[&attached("arn:aws:iam::111122223333:policy/SecretsManagerReadWrite")]),
                None,
            ),
            ("a policy that was added by hand", adding(&task, &[&mirrored]), None),
            (
                "the role repeats a deleted policy",
                rows(&estate(&[READY, &task, &inline, &mirrored]), &estate(&[READY, &task, &mirrored])),
                HIGH,
            ),
            ("the secret admits the role", adding(&task, &[&of_secret("$role")]), None),
            ("the secret admits the account", adding(&task, &[&of_secret("111122223333")]), HIGH),
            ("a denial", adding(&task, &[&inline, denial]), HIGH),
            ("a redacted policy", with_change(adding(&task, &[other_policy]), "aws_iam_role_policy.p", &hidden), None),
            (
                "a policy of an unknown role",
                with_change(
                    rows(&estate(&[READY]), &estate(&[READY, &task, &inline])),
                    "aws_iam_role_policy.p",
                    &unknown_role,
                ),
                None,
            ),
            ("an old need at another address", rows(&estate(&[READY, &task]), &estate(&[READY, &renamed])), None),
        ],
    );
    insta::assert_snapshot!(wording);
}

#[test]
fn a_permission_for_a_reference_admits_only_that_source() {
    let added = "{aws_cloudwatch_event_target.t: {rule: nightly, arn: $function}, \
        aws_cloudwatch_event_rule.other: {name: other, arn: $rule-other}, \
        aws_lambda_permission.p: {function_name: $function, action: 'lambda:InvokeFunction', principal: events.amazonaws.com}}";
    let unknown = json!({ "after_unknown": { "source_arn": true } });
    for (rule, is_missing) in [("aws_cloudwatch_event_rule.other", true), ("aws_cloudwatch_event_rule.rule", false)] {
        let mut plan = plan(&with_change(adding(added, &[]), "aws_lambda_permission.p", &unknown));
        let references =
            json!({ "aws_lambda_permission.p": { "source_arn": { "address": rule, "attribute": "arn" } } });
        plan["plangate_proofs"] = json!({ "references": references, "nulls": {} });
        let (_, findings) = judge_by(&plan, json!({}));
        assert_eq!(
            findings.iter().any(|one| one.reasons.iter().any(|own| own == "access-missing")),
            is_missing,
            "{rule}"
        );
    }
}

#[test]
fn a_service_needs_its_own_source_and_a_load_balancer_both_directions() {
    let target = "{aws_cloudwatch_event_target.t: {rule: nightly, arn: $function}}";
    let permission = |source: &str| {
        format!(
            "{{aws_lambda_permission.p: {{function_name: $function, action: 'lambda:InvokeFunction', principal: events.amazonaws.com, source_arn: '{source}'}}}}"
        )
    };
    let service = "{aws_ecs_service.web: {name: web, network_configuration: [{security_groups: [sg-inner]}], load_balancer: [{target_group_arn: $targets, container_port: 8080}]}}";
    let rule = |port: u16, peer: &str| {
        format!(
            "{{aws_security_group.inner: {{ingress: [{{protocol: tcp, from_port: {port}, to_port: {port}, {peer}}}]}}}}"
        )
    };
    let from_edge = rule(8080, "security_groups: [sg-outer]");
    let backwards = "{aws_security_group_rule.r: {type: ingress, security_group_id: sg-outer, protocol: tcp, from_port: 8080, to_port: 8080, source_security_group_id: sg-inner}}";
    let placed = "{aws_lb.balancer: {subnets: [subnet-1]}, aws_subnet.a: {id: subnet-1, cidr_block: 10.0.1.0/24}}";
    let shared =
        service.replace("$targets", "'arn:aws:elasticloadbalancing:eu-west-1:111122223333:targetgroup/shared/2'");

    let wording = check(
        &["access-missing"],
        vec![
            ("another source", adding(target, &[&permission("$rule-old")]), HIGH),
            ("!a disabled rule", adding(target, &["{aws_cloudwatch_event_rule.rule: {state: DISABLED}}"]), None),
            ("!any rule", adding(target, &[&permission("arn:aws:events:*:111122223333:rule/*")]), None),
            ("!a function of another workspace", adding(&target.replace("$function", "$function-2"), &[]), None),
            ("the wrong way round", adding(service, &[backwards]), HIGH),
            ("another port", adding(service, &[&rule(80, "security_groups: [sg-outer]")]), HIGH),
            ("another group", adding(service, &[&rule(8080, "security_groups: [sg-other]")]), HIGH),
            ("a range", adding(service, &[&rule(8080, "cidr_blocks: [10.0.0.0/16]")]), None),
            ("the range of its subnet", adding(service, &[placed, &rule(8080, "cidr_blocks: [10.0.0.0/16]")]), None),
            ("another range", adding(service, &[placed, &rule(8080, "cidr_blocks: [10.1.0.0/16]")]), HIGH),
            ("no way out", adding(service, &[&from_edge, "{aws_security_group.outer: {egress: []}}"]), HIGH),
            ("a shared load balancer", adding(&shared, &[]), MEDIUM),
            (
                "a shared load balancer with a rule",
                adding(&shared, &[&rule(8080, "security_groups: [sg-other]")]),
                None,
            ),
            ("a group of another workspace", adding(&service.replace("[sg-inner]", "[sg-inner, sg-other]"), &[]), None),
        ],
    );
    insta::assert_snapshot!(wording);
}

#[test]
fn a_lost_action_and_a_new_condition_are_medium() {
    let statement = |more: &str| {
        format!(
            "{{aws_iam_role_policy.p: {{role: app, policy: {{json: {{Statement: [{{Effect: Allow, {more}}}]}}}}}}}}"
        )
    };
    let both = statement("Action: ['s3:GetObject', 's3:PutObject'], Resource: $bucket/*");
    let reads = statement("Action: 's3:GetObject', Resource: $bucket/*");
    let change = |old: &[&str], new: &[&str]| rows(&estate(old), &estate(new));
    let writes = "{aws_iam_role_policy.w: {role: app, policy: {allow: ['s3:Put*', '*']}}}";

    let wording = check(
        &["access-reduced"],
        vec![
            ("an action", change(&[&both], &[&reads]), MEDIUM),
            ("a prefix", change(&[&reads], &[&reads.replace("/*", "/in/*")]), MEDIUM),
            (
                "a condition",
                change(
                    &[&reads],
                    &[&reads.replace("Effect", "Condition: {StringEquals: {'aws:SourceVpc': vpc-1}}, Effect")],
                ),
                MEDIUM,
            ),
            ("another policy has it", change(&[&both, writes], &[&reads, writes]), None),
            ("more", change(&[&reads], &[&both]), None),
        ],
    );
    insta::assert_snapshot!(wording);
}

#[test]
fn a_separate_rule_conflicts_only_with_inline_rules_of_its_direction() {
    let conflicts = |direction: &str, expressions: Value| {
        let rule = format!(
            "{{aws_vpc_security_group_{direction}_rule.r: {{security_group_id: sg-outer, ip_protocol: '-1', cidr_ipv4: 10.0.0.0/8}}}}"
        );
        let mut plan = plan(&adding(&rule, &[]));
        plan["configuration"] = json!({ "root_module": { "resources": [{ "address": "aws_security_group.outer", "expressions": expressions }] } });
        let findings = judge_by(&plan, json!({})).1;
        findings.iter().any(|one| one.reasons == ["rules-conflict"] && one.severity == Severity::High)
    };
    let inline = || json!({ "egress": { "references": ["var.rules"] } });

    assert!(conflicts("egress", inline()) && conflicts("ingress", json!({ "ingress": { "constant_value": [] } })));
    assert!(!conflicts("ingress", inline()) && !conflicts("egress", json!({})));
    assert!(!conflicts("ingress", json!({ "ingress": { "references": ["var.rules"] } })));
}

#[test]
fn a_constraint_follows_a_change_of_the_resource_that_it_reads() {
    let mapping = "{aws_lambda_event_source_mapping.m: {function_name: $function, event_source_arn: $queue}, aws_sqs_queue.queue: {visibility_timeout_seconds: 60}}";
    let timeout = |seconds| estate(&[mapping, &format!("{{aws_lambda_function.function: {{timeout: {seconds}}}}}")]);
    let found = |seconds| {
        breaking(&rows(&timeout(30), &timeout(seconds)), "aws_lambda_event_source_mapping visibility-timeout")
    };
    assert!(found(60).is_none());
    assert_eq!(found(90).unwrap().subjects[0].address, "aws_lambda_function.function");
}

#[test]
fn the_new_codes_need_a_person_and_match_no_entry_for_an_older_one() {
    let rule = |schedule| json!({ "name": "nightly", "schedule_expression": schedule });
    let refused = plan(&[update("aws_cloudwatch_event_rule.a", rule("rate(1 day)"), rule("cron(0 3 * * * *)"))]);
    let entries = |reasons: &[&str]| json!({ "forbid": [{ "name": "n", "message": "No.", "reasons": reasons }], "approvals": [{ "reasons": reasons, "people": 2 }] });

    let older = entries(&["apply-may-fail", "service-stopped"]);
    let (outcome, findings) = judge_by(&refused, older);
    assert!(outcome.findings()[0].reason.is_breakage());
    assert!(outcome.forbid().is_empty() && outcome.approvals().is_empty());
    assert_eq!((findings[0].severity, findings[0].is_vague), (Severity::High, false));
    assert!(judge_by(&refused, entries(&["setting-invalid"])).0.forbid()[0].is_blocking());
}

#[test]
fn a_withheld_value_decides_nothing() {
    let task = yaml("{family: web, requires_compatibilities: [FARGATE], cpu: '4096', memory: '8000'}");
    let plan = plan(&[create("aws_ecs_task_definition.web", task)]);
    let is_found = |fields| judge_by(&plan, fields).0.findings().iter().any(|one| one.reason.is_breakage());
    assert!(is_found(json!({})) && !is_found(json!({ "withhold": [{ "types": ["aws_ecs_*"], "paths": ["cpu"] }] })));
}
