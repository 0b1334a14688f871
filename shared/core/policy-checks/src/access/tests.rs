//! Each attribute of the access table, with a change that widens access, one that does not, and some that cannot be
//! compared.

use serde_json::{Value as Json, json};

use super::table::{AttributeRule, Presence, WithoutPolicy, types};
use super::*;

fn found(kind: &str, change: &Json) -> Vec<String> {
    let row = json!({"address": format!("{kind}.x"), "type": kind, "change": change});
    let text = json!({"format_version": "1.2", "resource_changes": [row]}).to_string();
    let document = PlanDocument::parse_untrusted(text.as_bytes()).unwrap();
    let mut findings = Vec::new();
    let rows: Vec<_> = document.planned().rows.iter().collect();
    check(
        &document,
        &rows,
        &ResolvedPolicies::default(),
        &Policy::default(),
        &GuardContext::default(),
        &StepBudget::new(),
        &mut findings,
    );
    findings.iter().map(ToString::to_string).collect()
}

fn policy(actions: &[&str]) -> Json {
    let statement = json!({"Effect": "Allow", "Principal": "*", "Action": actions, "Resource": "*"});
    json!({"Version": "2012-10-17", "Statement": [statement]}).to_string().into()
}

/// A value and a wider one. The change to the second value widens access, and the change back does not. `None` if every
/// change widens access.
fn pair(rule: AttributeRule) -> Option<(Json, Json)> {
    let group = |cidr: &str| {
        json!([{
            "cidr_blocks": [cidr], "description": "", "from_port": 443, "ipv6_cidr_blocks": [], "prefix_list_ids": [],
            "protocol": "tcp", "security_groups": [], "self": false, "to_port": 443
        }])
    };
    let acl = |cidr: &str| {
        json!([{
            "action": "allow", "cidr_block": cidr, "from_port": 443, "icmp_code": 0, "icmp_type": 0,
            "ipv6_cidr_block": "", "protocol": "tcp", "rule_no": 100, "to_port": 443
        }])
    };
    let inline = |actions: &[&str]| json!([{"name": "a", "policy": policy(actions)}]);
    let (read, write) = (["s3:GetObject"], ["s3:GetObject", "s3:PutObject"]);
    Some(match rule {
        AttributeRule::Document(_) => (policy(&read), policy(&write)),
        AttributeRule::Documents => (inline(&read), inline(&write)),
        AttributeRule::Limit => ("boundary".into(), Json::Null),
        AttributeRule::Grant => (Json::Null, "principal".into()),
        AttributeRule::Exact => return None,
        AttributeRule::Members | AttributeRule::Groups => (json!(["a"]), json!(["a", "b"])),
        AttributeRule::Opens => (false.into(), true.into()),
        AttributeRule::Closes => (true.into(), false.into()),
        AttributeRule::Closed(words) => ((*words.last().unwrap()).into(), "wide-open".into()),
        AttributeRule::Ranges => {
            (json!([{"cidr": "10.0.0.0/9"}]), json!([{"cidr": "10.0.0.0/8", "description": "all"}]))
        }
        AttributeRule::GroupRules => (group("10.0.0.0/9"), group("10.0.0.0/8")),
        AttributeRule::AclRules => (acl("10.0.0.0/9"), acl("10.0.0.0/8")),
    })
}

/// Each type with each of its rules, and the common rules with a type that is not in the table.
fn attributes() -> Vec<(&'static str, &'static str, AttributeRule)> {
    let own = types().flat_map(|kind| kind.rules().map(move |(name, rule)| (kind.name, name, rule)));
    let common = plangate_catalog::common().unwrap().access_rules.attributes.iter();
    let common = common.map(|(name, rule)| ("app_thing", name.as_str(), *rule));
    own.chain(common).collect()
}

#[test]
fn each_attribute_is_tested_with_a_wider_and_a_narrower_value() {
    for (kind, name, rule) in attributes() {
        let change = |before: &Json, after: &Json| {
            found(kind, &json!({"actions": ["update"], "before": {name: before}, "after": {name: after}}))
        };
        let widened = [format!("access-widened {kind}.x {name}")];
        let (narrow, wide) = pair(rule).unwrap_or_else(|| ("a".into(), "b".into()));
        assert_eq!(change(&narrow, &wide), widened, "{kind} {name}: wider");
        assert!(change(&wide, &wide).is_empty(), "{kind} {name}: the same");
        if pair(rule).is_some() {
            assert!(change(&wide, &narrow).is_empty(), "{kind} {name}: narrower");
        } else {
            assert_eq!(change(&wide, &narrow), widened, "{kind} {name}: whatever differs");
        }
    }
}

#[test]
fn unknown_sensitive_and_invalid_attributes_count_as_wider() {
    for (kind, name, rule) in attributes() {
        let widened = [format!("access-widened {kind}.x {name}")];
        let (narrow, _) = pair(rule).unwrap_or_else(|| ("a".into(), "b".into()));
        let unknown =
            json!({"actions": ["update"], "before": {name: narrow}, "after": {}, "after_unknown": {name: true}});
        assert_eq!(found(kind, &unknown), widened, "{kind} {name}: unknown");
        let within = json!({"actions": ["update"], "before": {name: narrow}, "after": {name: narrow}, "after_unknown": {name: [{"x": true}]}});
        assert_eq!(found(kind, &within), widened, "{kind} {name}: unknown within");
        for side in ["before_sensitive", "after_sensitive"] {
            let hidden =
                json!({"actions": ["update"], "before": {name: narrow}, "after": {name: narrow}, side: {name: true}});
            assert!(found(kind, &hidden).is_empty(), "{kind} {name}: unchanged");
            let hidden =
                json!({"actions": ["update"], "before": {name: narrow}, "after": {name: "x"}, side: {name: true}});
            assert_eq!(found(kind, &hidden), widened, "{kind} {name}: {side}");
        }
        let odd = json!({"actions": ["update"], "before": {name: narrow}, "after": {name: 7}});
        assert_eq!(found(kind, &odd), widened, "{kind} {name}: not what it should be");
        let whole = json!({"actions": ["update"], "before": {name: narrow}, "after": {}, "after_unknown": true});
        assert_eq!(found(kind, &whole).len(), 1, "{kind}: unknown as a whole");
    }
}

#[test]
fn creation_and_removal_are_evaluated_by_presence() {
    for kind in types() {
        let whole = vec![format!("access-widened {}.x", kind.name)];
        let expected = |wider: bool| if wider { whole.clone() } else { Vec::new() };
        let created = found(kind.name, &json!({"actions": ["create"], "before": null, "after": {}}));
        assert_eq!(
            created,
            expected(matches!(kind.presence, Presence::Grant | Presence::Either)),
            "{} created",
            kind.name
        );
        let removed = found(kind.name, &json!({"actions": ["delete"], "before": {}, "after": null}));
        assert_eq!(
            removed,
            expected(matches!(kind.presence, Presence::Limit | Presence::Either)),
            "{} removed",
            kind.name
        );
    }
}

#[test]
fn removing_a_policy_removes_its_denials() {
    let deny = json!({"Statement": {"Effect": "Deny", "Principal": "*", "Action": "*", "Resource": "*"}}).to_string();
    for kind in types() {
        for (name, rule) in kind.rules() {
            let AttributeRule::Document(without) = rule else { continue };
            let gone = |policy: &Json| {
                found(kind.name, &json!({"actions": ["update"], "before": {name: policy}, "after": {}}))
            };
            let widened = [format!("access-widened {}.x {name}", kind.name)];
            assert_eq!(gone(&deny.clone().into()), widened, "{}", kind.name);
            let harmless = without == WithoutPolicy::Nothing;
            assert_eq!(gone(&policy(&["s3:GetObject"])).is_empty(), harmless, "{}: what allows alone", kind.name);
        }
    }
}

#[test]
fn an_unlisted_attribute_is_not_understood_in_an_access_only_type() {
    for kind in types() {
        let change = json!({"actions": ["update"], "before": {"unheard_of": 1}, "after": {"unheard_of": 2}});
        let expected = kind.access_only.then(|| format!("access-not-understood {}.x unheard_of", kind.name));
        assert_eq!(found(kind.name, &change), expected.into_iter().collect::<Vec<_>>());
    }
}

#[test]
fn a_class_that_keeps_manual_approval_only_adds_findings() {
    let changes = [
        json!({"actions": ["create"], "before": null, "after": {"a": 1}}),
        json!({"actions": ["update"], "before": {"a": 1}, "after": {"a": 2}}),
        json!({"actions": ["delete"], "before": {"a": 1}, "after": null}),
    ];
    for kind in plangate_catalog::types().filter(|entry| entry.keeps_manual_approval).map(|entry| entry.kind) {
        for change in &changes {
            assert!(found(kind, change).contains(&format!("access-not-understood {kind}.x")), "{kind} {change}");
        }
    }

    let widens = |kind: &str| found(kind, &changes[0]).contains(&format!("access-widened {kind}.x"));
    assert!(widens("aws_organizations_aws_service_access") && !widens("aws_msk_topic"));
}

#[test]
fn the_table_contains_every_kind_of_access_in_aws() {
    for (what, names) in [
        ("identity policies", "aws_iam_policy aws_iam_role_policy aws_iam_user_policy aws_iam_group_policy"),
        (
            "attachments",
            "aws_iam_role_policy_attachment aws_iam_user_policy_attachment aws_iam_group_policy_attachment aws_iam_policy_attachment",
        ),
        ("trust", "aws_iam_role aws_iam_openid_connect_provider aws_iam_saml_provider"),
        ("S3", "aws_s3_bucket_policy aws_s3_bucket aws_s3control_access_point_policy"),
        ("KMS", "aws_kms_key aws_kms_key_policy aws_kms_grant"),
        ("SQS", "aws_sqs_queue aws_sqs_queue_policy"),
        ("SNS", "aws_sns_topic aws_sns_topic_policy"),
        ("Lambda", "aws_lambda_permission aws_lambda_function_url"),
        ("Secrets Manager", "aws_secretsmanager_secret aws_secretsmanager_secret_policy"),
        ("ECR", "aws_ecr_repository_policy aws_ecr_registry_policy"),
        ("EFS", "aws_efs_file_system_policy"),
        ("OpenSearch", "aws_opensearch_domain aws_opensearch_domain_policy"),
        ("API Gateway", "aws_api_gateway_rest_api aws_api_gateway_rest_api_policy"),
        ("Glue", "aws_glue_resource_policy"),
        ("Backup", "aws_backup_vault_policy"),
        ("VPC endpoints", "aws_vpc_endpoint aws_vpc_endpoint_policy"),
        ("public access blocks", "aws_s3_bucket_public_access_block aws_s3_account_public_access_block"),
        ("ACLs", "aws_s3_bucket_acl"),
        (
            "security groups",
            "aws_security_group aws_security_group_rule aws_vpc_security_group_ingress_rule aws_vpc_security_group_egress_rule",
        ),
        ("prefix lists", "aws_ec2_managed_prefix_list aws_ec2_managed_prefix_list_entry"),
        ("networks", "aws_network_acl aws_network_acl_rule aws_default_network_acl"),
        ("snapshots", "aws_db_snapshot aws_db_cluster_snapshot aws_snapshot_create_volume_permission"),
        ("images", "aws_ami_launch_permission"),
        ("boundaries", "aws_iam_user aws_ssoadmin_permissions_boundary_attachment"),
        ("organizations", "aws_organizations_policy aws_organizations_policy_attachment"),
    ] {
        for name in names.split(' ') {
            assert!(table::find(name).is_some(), "{what}: {name}");
        }
    }
}
