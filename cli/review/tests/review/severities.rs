//! Severity follows the effect. Each ordinary change stands beside a similar one that is not.

use serde_json::{Value, json};

use crate::project::{Project, create, plan, row};

const OWN: &str = "111122223333";

fn update(address: &str, before: &Value, after: &Value) -> Value {
    row(address, "update", before, after)
}

fn delete(address: &str, before: &Value) -> Value {
    row(address, "delete", before, &Value::Null)
}

fn unknown(mut change: Value, mask: Value) -> Value {
    change["change"]["after_unknown"] = mask;
    change
}

/// Reviews each change in a plan of the account [`OWN`]. `""` is no finding.
pub(crate) fn assert_severities(cases: impl IntoIterator<Item = (Value, &'static str)>) {
    let role = json!({ "arn": format!("arn:aws:iam::{OWN}:role/other") });
    let mut kept = row("aws_iam_role.other", "no-op", &role, &role);
    kept["mode"] = "managed".into();
    let wrong = cases.into_iter().filter_map(|(change, expected)| {
        let plan = plan([change.clone(), kept.clone()]);
        let findings = Project::with_plan(&plan).json("-")["plans"][0]["findings"].take();
        (findings[0]["severity"].as_str().unwrap_or_default() != expected)
            .then(|| format!("not {expected}: {change}\n{findings}"))
    });
    let wrong = Vec::from_iter(wrong);
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}

#[test]
fn a_new_website_is_medium_and_an_exposed_service_is_not() {
    let group = |ports: &[u16]| {
        let rules = ports
            .iter()
            .map(|port| json!({ "from_port": port, "to_port": port, "protocol": "tcp", "cidr_blocks": ["0.0.0.0/0"] }));
        json!({ "ingress": Vec::from_iter(rules) })
    };
    let rule = json!({ "from_port": 443, "to_port": 443, "ip_protocol": "tcp", "cidr_ipv4": "0.0.0.0/0" });
    let mut of_old_group = rule.clone();
    of_old_group["security_group_id"] = "sg-1".into();
    let public_ip = |is_public| json!({ "associate_public_ip_address": is_public });

    assert_severities([
        (create("aws_security_group.a", &group(&[80, 443])), "medium"),
        (create("aws_security_group.a", &group(&[443, 22])), "critical"),
        (update("aws_security_group.a", &group(&[]), &group(&[443])), "high"),
        (update("aws_security_group.a", &group(&[80]), &group(&[80, 443])), "medium"),
        (
            unknown(create("aws_vpc_security_group_ingress_rule.a", &rule), json!({ "security_group_id": true })),
            "medium",
        ),
        (create("aws_vpc_security_group_ingress_rule.a", &of_old_group), "high"),
        (create("aws_lb.a", &json!({ "internal": false })), "medium"),
        (create("aws_subnet.a", &json!({ "map_public_ip_on_launch": true })), "medium"),
        (create("aws_instance.a", &public_ip(true)), "medium"),
        (update("aws_instance.a", &public_ip(false), &public_ip(true)), "high"),
        (create("aws_db_instance.a", &json!({ "publicly_accessible": true, "port": 443 })), "critical"),
    ]);
}

#[test]
fn a_wildcard_counts_by_what_it_reaches() {
    let policy = |action: &str, resource: &str| {
        let statement = json!({ "Effect": "Allow", "Action": Vec::from_iter(action.split(' ')), "Resource": resource });
        create(
            "aws_iam_role_policy.a",
            &json!({ "role": "app", "policy": json!({ "Statement": [statement] }).to_string() }),
        )
    };

    assert_severities([
        (
            policy(
                "xray:PutTraceSegments cloudwatch:PutMetricData ecr:GetAuthorizationToken ec2:DescribeInstances",
                "*",
            ),
            "medium",
        ),
        (policy("xray:PutTraceSegments s3:GetObject", "*"), "high"),
        (policy("kms:Decrypt", "arn:aws:kms:*:*:key/*"), "high"),
        (policy("s3:GetObject", "arn:aws:s3:::*/*"), "high"),
        (policy("s3:GetObject", "arn:aws:s3:::orders/*"), "medium"),
        (policy("xray:PutEncryptionConfig", "*"), "high"),
        (policy("s3:PutAccountPublicAccessBlock", "*"), "high"),
        (policy("iam:UpdateAccountPasswordPolicy", "*"), "high"),
        (policy("s3:*", "arn:aws:s3:::orders/*"), "medium"),
        (policy("s3:*", "arn:aws:s3:::orders-*"), "critical"),
        (policy("s3:*", "*"), "critical"),
        (policy("*", "arn:aws:s3:::orders"), "critical"),
        (policy("sqs:*", &format!("arn:aws:sqs:eu-west-1:{OWN}:jobs")), "medium"),
        (policy("sqs:*", "arn:aws:sqs:eu-west-1:444455556666:jobs"), "critical"),
        (policy("dynamodb:*", &format!("arn:aws:dynamodb:eu-west-1:{OWN}:table/*")), "critical"),
        (policy("iam:*", &format!("arn:aws:iam::{OWN}:role/app")), "critical"),
    ]);
}

#[test]
fn federation_is_medium_only_for_one_repository_and_branch_without_administrative_access() {
    let role = |subject: &str, policies: &[&str]| {
        let provider = format!("arn:aws:iam::{OWN}:oidc-provider/token.actions.githubusercontent.com");
        let condition = json!({ "StringLike": { "token.actions.githubusercontent.com:sub": subject } });
        let statement = json!({ "Effect": "Allow", "Action": "sts:AssumeRoleWithWebIdentity", "Principal": { "Federated": provider }, "Condition": condition });
        json!({ "name": "ci", "managed_policy_arns": policies, "assume_role_policy": json!({ "Statement": [statement] }).to_string() })
    };
    let [main, other] = ["repo:acme/shop:ref:refs/heads/main", "repo:acme/web:ref:refs/heads/main"];
    let administrator = ["arn:aws:iam::aws:policy/AdministratorAccess"];

    assert_severities([
        (create("aws_iam_role.a", &role(main, &[])), "medium"),
        (create("aws_iam_role.a", &role("repo:acme/shop:*", &[])), "high"),
        (create("aws_iam_role.a", &role("repo:acme/shop:pull_request", &[])), "high"),
        (update("aws_iam_role.a", &role(main, &administrator), &role(other, &administrator)), "critical"),
    ]);
}

#[test]
fn a_permission_with_an_unknown_source_counts_as_one_without_a_source() {
    let permission = |principal| {
        let values = json!({ "action": "lambda:InvokeFunction", "function_name": "report", "principal": principal });
        unknown(create("aws_lambda_permission.a", &values), json!({ "source_arn": true }))
    };
    assert_severities([(permission("events.amazonaws.com"), "medium"), (permission("*"), "critical")]);

    let from = |source: &str| {
        let values = json!({ "action": "lambda:InvokeFunction", "function_name": "f", "principal": "s3.amazonaws.com", "source_arn": source });
        create("aws_lambda_permission.a", &values)
    };
    assert_severities([
        (from("arn:aws:s3:::uploads"), "medium"),
        (from("arn:aws:sns:eu-west-1:444455556666:a"), "high"),
    ]);

    let printed = Project::with_plan(&plan([permission("events.amazonaws.com")])).review("- --fail-on high");
    assert!(printed.code == 0 && !printed.out.contains("\\u{0}"), "{printed:?}");
}

#[test]
fn a_deletion_is_at_least_high_unless_the_object_is_disposable() {
    let object = |content| json!({ "bucket": "site", "key": "app.js", "content": content, "version_id": "" });
    assert_severities([
        (delete("postgresql_database.a", &json!({ "name": "orders" })), "critical"),
        (delete("pagerduty_service.a", &json!({ "name": "billing" })), "high"),
        (delete("aws_organizations_account.a", &json!({ "name": "prod", "close_on_deletion": true })), "critical"),
        (delete("aws_cloudwatch_dashboard.a", &json!({})), "medium"),
        (delete("aws_s3_object.a", &object(json!("x"))), "medium"),
        (delete("aws_s3_object.a", &object(Value::Null)), "critical"),
    ]);

    let review = Project::with_plan(&plan([delete("aws_s3_object.a", &object(json!("x")))])).json("-");
    assert!(review["findings"][0]["headline"].as_str().unwrap().contains("`app.js`"));
}

#[test]
fn opening_is_a_finding_and_closing_is_none() {
    let cluster = |is_public, range| json!({ "vpc_config": [{ "endpoint_public_access": is_public, "public_access_cidrs": [range] }] });
    let (all, office) = ("0.0.0.0/0", "203.0.113.0/24");
    let actions =
        |kinds: &[&str]| json!({ "default_action": Vec::from_iter(kinds.iter().map(|kind| json!({ "type": kind }))) });
    let both_ways = [
        ("aws_lb_listener.a", actions(&["authenticate-oidc", "forward"]), actions(&["forward"]), "critical"),
        (
            "aws_elasticache_user.a",
            json!({ "no_password_required": false }),
            json!({ "no_password_required": true }),
            "critical",
        ),
        ("aws_eks_cluster.a", cluster(false, all), cluster(true, all), "critical"),
        ("aws_eks_cluster.a", cluster(false, office), cluster(true, office), "high"),
        ("aws_eks_cluster.a", cluster(true, office), cluster(true, all), "critical"),
        ("github_repository.a", json!({ "visibility": "private" }), json!({ "visibility": "public" }), "critical"),
        (
            "acme_broker.a",
            json!({ "authentication_enabled": true }),
            json!({ "authentication_enabled": false }),
            "critical",
        ),
        ("acme_broker.a", json!({ "allow_anonymous": false }), json!({ "allow_anonymous": true }), "critical"),
    ];
    assert_severities(both_ways.into_iter().flat_map(|(address, closed, open, severity)| {
        [(update(address, &closed, &open), severity), (update(address, &open, &closed), "")]
    }));

    let length = |length| json!({ "minimum_password_length": length });
    assert_severities([
        (create("aws_eks_cluster.a", &cluster(false, all)), ""),
        (create("kubernetes_namespace_v1.a", &json!({ "wait_for_default_service_account": false })), ""),
        (update("aws_iam_account_password_policy.a", &length(8), &length(14)), ""),
    ]);
}

#[test]
fn an_unknown_field_does_not_hide_its_neighbors() {
    let grantee = json!({ "type": "Group", "uri": "http://acs.amazonaws.com/groups/global/AllUsers" });
    let acl = json!({ "access_control_policy": [{ "grant": [{ "grantee": [grantee], "permission": "READ" }] }] });
    let display_name = json!({ "access_control_policy": [{ "grant": [{ "grantee": [{ "display_name": true }] }] }] });
    let policies = json!({ "managed_policy_arns": [null, "arn:aws:iam::aws:policy/AdministratorAccess"] });

    let rule = json!({ "from_port": 22, "ip_protocol": "tcp", "cidr_ipv4": "0.0.0.0/0" });

    assert_severities([
        (unknown(create("aws_vpc_security_group_ingress_rule.a", &rule), json!({ "to_port": true })), "critical"),
        (
            unknown(update("aws_s3_bucket_acl.a", &json!({ "access_control_policy": [] }), &acl), display_name),
            "critical",
        ),
        (
            unknown(
                update("aws_iam_role.a", &json!({ "managed_policy_arns": [] }), &policies),
                json!({ "managed_policy_arns": [true, false] }),
            ),
            "critical",
        ),
    ]);
}
