//! Decides whether a reference names the kind of object that an attribute expects.
//!
//! Many types repeat a configured text in their `id`. So `policy_arn = aws_cloudwatch_composite_alarm.a.id` can be any policy.

use plangate_base::words::has_word;
use plangate_catalog::{canonical, find};
use plangate_plan::address::{is_managed, type_of_address};
use plangate_plan::document::{PlanDocument, Reference, Referred, Row};
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, Origin, Proof};

/// The last words of attributes, and the AWS types that they take although the type's name does not say so.
const EXPECTED_TYPES: [(&str, &str); 21] = [
    ("allocation", "eip"),
    ("bucket", "s3_bucket"),
    ("gateway", "internet_gateway egress_only_internet_gateway vpn_gateway ec2_transit_gateway"),
    ("instance_profile", "iam_instance_profile"),
    ("key", "kms_key kms_alias kms_external_key kms_replica_key"),
    ("log_group", "cloudwatch_log_group"),
    ("parent", "organizations_organizational_unit"),
    ("permissions_boundary", "iam_policy"),
    ("policy", "iam_policy"),
    ("prefix_list", "ec2_managed_prefix_list"),
    ("qualifier", "lambda_alias lambda_function"),
    ("role", "iam_role iam_service_linked_role"),
    ("route_table", "default_route_table"),
    ("secret", "secretsmanager_secret"),
    ("security_group", "default_security_group"),
    ("target", "instance organizations_account organizations_organizational_unit"),
    ("user_pool", "cognito_user_pool"),
    ("user_pool_client", "cognito_user_pool_client"),
    ("vpc", "default_vpc"),
    ("vpc_zone", "subnet"),
    ("zone", "route53_zone"),
];
/// Attributes with these last words take no ARN of another type. Most others, such as `source_arn`, take many.
const ONE_KIND_OF_ARN: [&str; 4] = ["permissions_boundary", "policy", "role", "security_group"];

/// The origin of an attribute that is a reference alone.
pub(crate) fn proven<'o>(attribute: &'o Attribute<Value<'_>>) -> Option<&'o Origin> {
    attribute.origin.as_deref().filter(|origin| origin.proof == Proof::Alone)
}

/// The tables as a line of text, for the digest of the rule set.
pub(crate) fn digest_line() -> String {
    format!("{EXPECTED_TYPES:?} {ONE_KIND_OF_ARN:?}")
}

/// Whether the `arn` of a resource of this type is assigned by AWS.
pub(crate) fn has_own_arn(kind: &str) -> bool {
    kind.starts_with("aws_") && !find(kind).is_some_and(|entry| entry.arn_is_argument)
}

/// Whether the unknown value at `path` is proven to be nothing but references that fit.
pub(crate) fn is_proven_to_fit(document: &PlanDocument<'_>, row: &Row<'_>, path: &str) -> bool {
    match document.sole_references().and_then(|all| all.0.get(row.address.as_ref())?.get(path)) {
        None | Some(Referred::Policy { .. }) => false,
        Some(referred) => referred.all().iter().all(|reference| fits(&row.kind, path, reference)),
    }
}

/// Whether `reference` identifies its own resource when a resource of the type `user` has it at `path`.
pub(crate) fn fits(user: &str, path: &str, reference: &Reference) -> bool {
    let Some(kind) = type_of_address(&reference.address) else { return false };
    if !is_managed(&reference.address) {
        return false;
    }
    let (kind, user) = (canonical(kind), canonical(user));
    let (provider, object) = kind.split_once('_').unwrap_or_default();
    let attribute = reference.attribute.as_str();
    let expected = expected_object(path);

    // A VPC comes with its default route table, security group and network ACL.
    if kind == "aws_vpc"
        && let Some(default) = attribute.strip_prefix("default_")
    {
        return ends_with_words(expected, expected_object(default));
    }

    let id_is_arn = find(kind).is_some_and(|entry| entry.id_repeats.as_deref() == Some("arn"));
    // An Azure id is a path with the resource's type, like an ARN.
    let is_arn = matches!(attribute, "arn" | "qualified_arn") && has_own_arn(kind)
        || attribute == "id" && (id_is_arn || provider == "azurerm");
    if is_arn && !ONE_KIND_OF_ARN.iter().any(|words| ends_with_words(expected, words)) {
        return true;
    }

    // Such as `id`, the `function_name` of a function, and the `bucket` of a bucket.
    let is_identifier = matches!(attribute, "id" | "name" | "self_link" | "url" | "version")
        || ends_with_words(object, expected_object(attribute));
    let needs_arn = path.rsplit('.').next().is_some_and(|name| name.contains("_arn"));
    if user.split('_').next() != Some(provider) || !is_arn && (needs_arn || !is_identifier) {
        return false;
    }

    let is_listed = |(words, types): &(&str, &str)| ends_with_words(expected, words) && has_word(types, object);
    let is_same_service = provider != "aws" || user.split('_').nth(1) == kind.split('_').nth(1);
    ends_with_words(expected, object)
        || is_same_service && object.rsplit('_').next() == expected.rsplit('_').next()
        || EXPECTED_TYPES.iter().any(is_listed)
}

/// `security_group` for `vpc_config[0].security_group_ids`, and `launch_template` for `launch_template[0].id`.
fn expected_object(path: &str) -> &str {
    let mut names = path.rsplit('.').filter_map(|step| step.split('[').next());
    let name = names.find(|name| !matches!(*name, "arn" | "id" | "name")).unwrap_or_default();
    let name = if name.ends_with("bus") { name } else { name.strip_suffix('s').unwrap_or(name) };
    ["_arn", "_id", "_identifier", "_name", "_url"].iter().find_map(|end| name.strip_suffix(end)).unwrap_or(name)
}

fn ends_with_words(name: &str, words: &str) -> bool {
    name.strip_suffix(words).is_some_and(|rest| rest.is_empty() || rest.ends_with('_'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reference_fits_only_an_attribute_that_expects_its_type() {
        for line in [
            "aws_iam_user_policy_attachment policy_arn aws_iam_policy.a.id aws_autoscaling_policy.a.id",
            "aws_iam_user_policy_attachment policy_arn aws_iam_policy.a.arn aws_iam_role_policy.a.id",
            "aws_iam_role managed_policy_arns[0] aws_iam_policy.a.arn aws_sqs_queue.a.arn",
            "aws_iam_role_policy role aws_iam_role.a.name aws_iam_role.a.description",
            "aws_iam_group_membership group aws_iam_group.a.id aws_cloudwatch_log_group.a.id",
            "aws_lambda_function role aws_iam_role.a.arn data.aws_iam_role.a.arn",
            "aws_lambda_function vpc_config[0].security_group_ids aws_security_group.a.id aws_iam_group.a.id",
            "aws_lambda_permission source_arn aws_sns_topic.a.arn aws_sns_topic_policy.a.arn",
            "aws_instance launch_template[0].id aws_launch_template.a.id random_pet.a.id",
            "aws_route53_record zone_id aws_route53_zone.a.zone_id aws_route53_record.a.zone_id",
            "aws_s3_bucket_versioning bucket aws_s3_bucket.a.bucket aws_s3_bucket_policy.a.id",
            "aws_cloudwatch_metric_alarm ok_actions aws_sns_topic.a.id terraform_data.a.output",
            "aws_alb_listener load_balancer_arn aws_alb.a.id aws_alb.a.name",
            "azurerm_role_assignment scope azurerm_key_vault.a.id azurerm_key_vault.a.name",
            "google_compute_firewall network google_compute_network.a.id docker_network.a.id",
        ] {
            let [user, path, right, wrong] = Vec::from_iter(line.split(' ')).try_into().unwrap();
            let results = [right, wrong].map(|text: &str| {
                let (address, attribute) = text.rsplit_once('.').unwrap();
                fits(user, path, &Reference { address: address.into(), attribute: attribute.into() })
            });
            assert_eq!(results, [true, false], "{line}");
        }
    }
}
