//! Who loses what by a policy or a membership.

use super::*;

const APP: &str = "arn:aws:iam::111122223333:role/app";
const QUEUE: &str = "arn:aws:sqs:eu-west-1:111122223333:jobs";
const MANAGED: &str = "arn:aws:iam::111122223333:policy/work";

fn document(statements: &[Value]) -> Value {
    json!({ "Version": "2012-10-17", "Statement": statements }).to_string().into()
}

fn allow(actions: &[&str], resource: &str) -> Value {
    json!({ "Effect": "Allow", "Action": actions, "Resource": resource })
}

fn admit(principal: &str, actions: &[&str]) -> Value {
    json!({ "Effect": "Allow", "Principal": { "AWS": principal }, "Action": actions, "Resource": "*" })
}

fn deny(action: &str, condition: Value) -> Value {
    json!({ "Effect": "Deny", "Principal": "*", "Action": action, "Resource": "*", "Condition": condition })
}

fn inline(statements: &[Value]) -> Value {
    json!({ "role": "app", "policy": document(statements) })
}

#[test]
fn a_principal_that_loses_all_access_to_a_resource_is_named() {
    let admin = admit("arn:aws:iam::111122223333:role/admin", &["kms:*"]);
    let root = admit("arn:aws:iam::111122223333:root", &["kms:*"]);
    let app = admit(APP, &["kms:Decrypt", "kms:Encrypt"]);
    let mut organization = admit("*", &["kms:Decrypt"]);
    organization["Condition"] = json!({ "StringEquals": { "aws:PrincipalOrgID": "o-1" } });
    let key = |old: &[&Value], new: &[&Value]| {
        let [old, new] =
            [old, new].map(|all| json!({ "policy": document(&Vec::from_iter(all.iter().copied().cloned())) }));
        update("aws_kms_key.a", old, new)
    };
    let own_policy =
        create("aws_iam_role_policy.a", inline(&[allow(&["kms:Decrypt"], "arn:aws:kms:eu-west-1:111122223333:key/1")]));
    let source = |arn: &str| json!({ "function_name": "f", "action": "lambda:InvokeFunction", "principal": "sqs.amazonaws.com", "source_arn": arn });
    let public = json!({ "bucket": "b", "policy": document(&[admit("*", &["s3:GetObject"])]) });
    let private = json!({ "bucket": "b", "policy": document(&[admit(APP, &["s3:GetObject"])]) });

    let wording = check(
        &["access-lost"],
        vec![
            ("role dropped", vec![key(&[&admin, &app], &[&admin])], HIGH),
            ("action trimmed", vec![key(&[&app], &[&admit(APP, &["kms:Decrypt"])])], None),
            (
                "person dropped",
                vec![key(&[&admin, &admit("arn:aws:iam::111122223333:user/alice", &["kms:Decrypt"])], &[&admin])],
                MEDIUM,
            ),
            (
                "id of a deleted role dropped",
                vec![key(&[&admin, &admit("AROAEXAMPLE", &["kms:Decrypt"])], &[&admin])],
                None,
            ),
            (
                "!role destroyed too",
                vec![key(&[&admin, &app], &[&admin]), delete("aws_iam_role.app", json!({ "arn": APP }))],
                None,
            ),
            ("moved to the role", vec![key(&[&root, &app], &[&root]), own_policy.clone()], None),
            ("moved to the role, which the key ignores", vec![key(&[&admin, &app], &[&admin]), own_policy], HIGH),
            ("organization dropped", vec![key(&[&admin, &organization], &[&admin])], HIGH),
            ("account dropped from a key", vec![key(&[&root, &app], &[&app])], HIGH),
            (
                "source replaced",
                vec![update("aws_lambda_permission.a", source(QUEUE), source(&format!("{QUEUE}2")))],
                HIGH,
            ),
            ("source added as a limit", vec![update("aws_lambda_permission.a", source(""), source(QUEUE))], None),
            ("public policy deleted", vec![delete("aws_s3_bucket_policy.a", public)], None),
            ("private policy deleted", vec![delete("aws_s3_bucket_policy.a", private.clone())], HIGH),
            (
                "!deleted with its bucket",
                vec![delete("aws_s3_bucket_policy.a", private), delete("aws_s3_bucket.a", json!({ "bucket": "b" }))],
                None,
            ),
        ],
    );
    insta::assert_snapshot!(wording);
}

#[test]
fn an_identity_loses_only_what_none_of_its_policies_gives() {
    let (jobs, files) =
        (allow(&["sqs:SendMessage", "sqs:PurgeQueue"], QUEUE), allow(&["s3:GetObject"], "arn:aws:s3:::b/*"));
    let (both, only_jobs, only_files) = ([jobs.clone(), files.clone()], [jobs], [files.clone()]);
    let narrowed = |new: &[Value]| update("aws_iam_role_policy.a", inline(&both), inline(new));
    let managed = |statements: &[Value]| json!({ "arn": MANAGED, "policy": document(statements) });
    let attached = |holder: &str, arn: &str| json!({ holder: "app", "policy_arn": arn });
    let mirror = json!({ "name": "app", "inline_policy": [{ "name": "a", "policy": document(&both) }] });
    let exclusive = |arns: &[&str]| {
        create("aws_iam_role_policy_attachments_exclusive.a", json!({ "role_name": "app", "policy_arns": arns }))
    };
    let role = keep("aws_iam_role.app", json!({ "name": "app", "managed_policy_arns": [MANAGED] }));

    let wording = check(
        &["access-lost"],
        vec![
            ("statement dropped", vec![narrowed(&only_files), keep("aws_iam_role.app", mirror)], HIGH),
            ("action trimmed", vec![narrowed(&[allow(&["sqs:SendMessage"], QUEUE), files.clone()])], None),
            (
                "another policy has it",
                vec![narrowed(&only_files), keep("aws_iam_role_policy.b", inline(&only_jobs))],
                None,
            ),
            (
                "another role has it",
                vec![
                    narrowed(&only_files),
                    keep("aws_iam_role_policy.b", json!({ "role": "web", "policy": document(&only_jobs) })),
                ],
                HIGH,
            ),
            (
                "!queue destroyed too",
                vec![narrowed(&only_files), delete("aws_sqs_queue.a", json!({ "arn": QUEUE }))],
                None,
            ),
            (
                "wildcard narrowed",
                vec![update("aws_iam_role_policy.a", inline(&[allow(&["s3:*"], "*")]), inline(&[files]))],
                None,
            ),
            (
                "moved to a managed policy",
                vec![
                    delete("aws_iam_role_policy.a", inline(&both)),
                    keep("aws_iam_policy.a", managed(&both)),
                    create("aws_iam_role_policy_attachment.a", attached("role", MANAGED)),
                ],
                None,
            ),
            ("managed policy narrowed", vec![update("aws_iam_policy.a", managed(&both), managed(&only_files))], HIGH),
            (
                "managed policy of a group narrowed",
                vec![
                    update("aws_iam_policy.a", managed(&both), managed(&only_files)),
                    keep("aws_iam_group_policy_attachment.a", attached("group", MANAGED)),
                ],
                MEDIUM,
            ),
            ("detached from a role", vec![delete("aws_iam_role_policy_attachment.a", attached("role", MANAGED))], HIGH),
            (
                "detached from a user",
                vec![delete("aws_iam_user_policy_attachment.a", attached("user", MANAGED))],
                MEDIUM,
            ),
            ("left out of the only list", vec![exclusive(&[]), role.clone()], HIGH),
            ("in the only list", vec![exclusive(&[MANAGED]), role], None),
        ],
    );
    insta::assert_snapshot!(wording);
}

#[test]
fn a_new_denial_is_reported_unless_its_object_is_new_or_it_only_requires_encryption() {
    let bucket =
        |statement: Value| create("aws_s3_bucket_policy.a", json!({ "bucket": "b", "policy": document(&[statement]) }));
    let outside = || bucket(deny("s3:*", json!({ "StringNotEquals": { "aws:SourceVpce": "vpce-1" } })));
    let tls = |is_secure: Value| bucket(deny("s3:*", json!({ "Bool": { "aws:SecureTransport": is_secure } })));
    let control = |action: &str| json!({ "id": "p-1", "content": document(&[json!({ "Effect": "Deny", "Action": action, "Resource": "*" })]) });
    let attachment =
        create("aws_organizations_policy_attachment.a", json!({ "policy_id": "p-1", "target_id": "ou-1" }));
    let role = json!({ "name": "app", "inline_policy": [{ "name": "a", "policy": document(&[allow(&["sqs:SendMessage"], QUEUE)]) }] });
    let bounded = |actions: &[&str]| {
        let boundary = json!({ "arn": MANAGED, "policy": document(&[allow(actions, "*")]), "tags": { "a": "1" } });
        vec![
            edit("aws_iam_role.app", &role, &json!({ "permissions_boundary": MANAGED })),
            edit("aws_iam_policy.a", &boundary, &json!({ "tags": {} })),
        ]
    };
    let endpoint = |action: &str, resource: &str| json!({ "policy": document(&[json!({ "Effect": "Allow", "Principal": "*", "Action": action, "Resource": resource })]) });

    let wording = check(
        &["access-lost"],
        vec![
            ("outside an endpoint", vec![outside()], HIGH),
            ("on a new bucket", vec![outside(), create("aws_s3_bucket.a", json!({ "bucket": "b" }))], None),
            ("without TLS", vec![tls("false".into())], None),
            ("without TLS, as a flag", vec![tls(false.into())], None),
            ("with TLS", vec![tls("true".into())], HIGH),
            ("old TLS", vec![bucket(deny("s3:*", json!({ "NumericLessThan": { "s3:TlsVersion": 1.2 } })))], None),
            ("all TLS", vec![bucket(deny("s3:*", json!({ "NumericLessThan": { "s3:TlsVersion": 12 } })))], HIGH),
            (
                "reads without a header",
                vec![bucket(deny("s3:*", json!({ "Null": { "s3:x-amz-server-side-encryption": "true" } })))],
                HIGH,
            ),
            (
                "AWSDenyAll",
                vec![create(
                    "aws_iam_role_policy_attachment.a",
                    json!({ "role": "app", "policy_arn": "arn:aws:iam::aws:policy/AWSDenyAll" }),
                )],
                HIGH,
            ),
            (
                "one service left",
                vec![update(
                    "aws_organizations_policy.a",
                    json!({ "content": document(&[allow(&["*"], "*")]) }),
                    json!({ "content": document(&[allow(&["s3:*"], "*")]) }),
                )],
                HIGH,
            ),
            (
                "unencrypted",
                vec![bucket(deny("s3:PutObject", json!({ "Null": { "s3:x-amz-server-side-encryption": "true" } })))],
                None,
            ),
            (
                "everything in an organization",
                vec![update("aws_organizations_policy.a", control("organizations:LeaveOrganization"), control("*"))],
                HIGH,
            ),
            (
                "a guard in an organization",
                vec![update("aws_organizations_policy.a", control("ec2:DeleteFlowLogs"), control("ec2:DeleteVpc"))],
                MEDIUM,
            ),
            ("attached to a unit", vec![keep("aws_organizations_policy.a", control("ec2:*")), attachment], HIGH),
            ("not attached", vec![create("aws_organizations_policy.a", control("ec2:*"))], None),
            ("boundary without what the role has", bounded(&["logs:PutLogEvents"]), HIGH),
            ("boundary with it", bounded(&["sqs:*"]), MEDIUM),
            (
                "endpoint limited",
                vec![update("aws_vpc_endpoint.a", endpoint("*", "*"), endpoint("s3:GetObject", "arn:aws:s3:::b/*"))],
                HIGH,
            ),
        ],
    );
    insta::assert_snapshot!(wording);
}

#[test]
fn a_member_that_leaves_is_high_unless_it_is_a_person_or_joins_again() {
    let auth = |roles: &str, users: &str| json!({ "data": { "mapRoles": roles, "mapUsers": users } });
    let (role, user) =
        (format!("- rolearn: {APP}\n  groups: [system:nodes]\n"), "- userarn: arn:aws:iam::111122223333:user/alice\n");
    let changed = |new: Value| update("kubernetes_config_map_v1_data.a", auth(&role, user), new);
    let deny_all = create(
        "kubernetes_network_policy_v1.a",
        json!({ "metadata": [{ "namespace": "shop" }], "spec": [{ "policy_types": ["Ingress"] }] }),
    );
    let mut namespace = create("kubernetes_namespace_v1.a", json!({ "metadata": [{ "name": "shop" }] }));
    namespace["change"]["after_unknown"] = json!({ "metadata": [{ "uid": true }] });

    let wording = check(
        &["access-lost"],
        vec![
            ("role leaves aws-auth", vec![changed(auth("[]\n", user))], HIGH),
            ("role leaves a group", vec![changed(auth(&role.replace("system:nodes", ""), user))], HIGH),
            ("syntax error", vec![changed(auth(&format!("- [\n{role}"), user))], HIGH),
            ("user leaves aws-auth", vec![changed(auth(&role, ""))], MEDIUM),
            (
                "role moves to an access entry",
                vec![changed(auth("[]\n", user)), keep("aws_eks_access_entry.a", json!({ "principal_arn": APP }))],
                None,
            ),
            (
                "person leaves a team",
                vec![delete("github_team_membership.a", json!({ "team_id": "1", "username": "alice" }))],
                MEDIUM,
            ),
            (
                "grant revoked",
                vec![edit(
                    "postgresql_grant.a",
                    &json!({ "database": "d", "role": "app", "privileges": ["SELECT"] }),
                    &json!({ "privileges": [] }),
                )],
                HIGH,
            ),
            ("pods isolated", vec![deny_all.clone()], HIGH),
            ("new namespace isolated", vec![deny_all, namespace], None),
        ],
    );
    insta::assert_snapshot!(wording);
}

#[test]
fn a_deletion_stays_high_unless_all_that_it_gives_is_known_to_stay() {
    let tls = json!({ "bucket": "b", "policy": document(&[deny("s3:*", json!({ "Bool": { "aws:SecureTransport": "false" } }))]) });
    let rows = [
        delete("aws_s3_bucket_policy.a", tls),
        delete("aws_iam_role_policy.a", json!({ "role": "app", "policy": "not a policy" })),
        delete("aws_iam_policy.a", json!({ "arn": MANAGED, "policy": document(&[allow(&["s3:GetObject"], "*")]) })),
        delete("kubernetes_config_map_v1.a", json!({ "data": { "a": "b" } })),
    ];
    check(&["protected-resource-deleted"], Vec::from_iter(rows.map(|row| ("deleted", vec![row], HIGH))));
}

#[test]
fn a_plan_does_not_pass_by_being_too_large_to_compare() {
    let rule = |port| json!({ "security_group_id": "sg-1", "ip_protocol": "tcp", "from_port": port, "to_port": port, "cidr_ipv4": "10.0.0.0/8" });
    let rows = Vec::from_iter(
        (0..1700).map(|port| delete(&format!("aws_vpc_security_group_ingress_rule.r{port}"), rule(port))),
    );

    let (outcome, findings) = judge_by(&plan(&rows), json!({ "protect": [] }));
    assert!(outcome.findings().iter().any(|one| one.reason.is_outage()));
    assert!(outcome.findings().contains(&plangate_policy_checks::over_budget()));
    assert_eq!((findings[0].severity, findings[0].is_vague), (Severity::High, false));
}

#[test]
fn a_run_records_that_its_severities_can_be_too_low() {
    for (count, is_incomplete) in [(1000, false), (1001, true)] {
        let ports: Vec<_> = (0..count).map(|port: u16| port.to_string()).collect();
        let firewall = json!({ "allow": [{ "protocol": "tcp", "ports": ports }], "source_ranges": ["0.0.0.0/0"] });
        let (outcome, findings) = judge_by(&plan(&[create("google_compute_firewall.a", firewall)]), json!({}));
        assert_eq!(outcome.findings().contains(&plangate_policy_checks::over_budget()), is_incomplete);
        assert_eq!(findings.iter().any(|one| one.reasons == ["guardrail-error"]), is_incomplete);
    }
}
