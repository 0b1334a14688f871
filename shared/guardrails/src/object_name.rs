//! What people call a resource in a sentence, such as "table `ledger`". Only visible values are used.

use std::fmt;

use plangate_findings::code;
use plangate_plan::value::Value;
use plangate_projection::{Attribute, Shown};

use crate::policy_documents::{Resource, proven};

const NAME_ATTRIBUTES: [&str; 10] = [
    "name",
    "identifier",
    "cluster_identifier",
    "replication_group_id",
    "node_group_name",
    "alarm_name",
    "family",
    "function_name",
    "key",
    "bucket",
];

/// Resources that configure another object: the prefix of their type, the attribute that names it, and its noun.
const OWNERS: [(&str, &str, &str); 11] = [
    ("aws_iam_role_", "role", "role"),
    ("aws_iam_user_", "user", "user"),
    ("aws_iam_group_", "group", "group"),
    ("aws_s3_bucket_", "bucket", "bucket"),
    ("aws_lambda_permission", "function_name", "function"),
    ("aws_sqs_queue_", "queue_url", "queue"),
    ("aws_sns_topic_policy", "arn", "topic"),
    ("aws_ecr_repository_policy", "repository", "repository"),
    ("aws_ecr_lifecycle_policy", "repository", "repository"),
    ("aws_kms_key_", "key_id", "key"),
    ("aws_secretsmanager_secret_policy", "secret_arn", "secret"),
];

/// These say too little without the word before them, as in `security_group`.
const VAGUE_NOUNS: [&str; 9] = ["account", "acl", "cluster", "filter", "gateway", "group", "instance", "plan", "vault"];

/// The kind and the name of an object. Both are safe to print.
#[derive(Debug, Clone, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub struct ObjectName {
    /// For example `log group`.
    pub noun: String,
    /// The name in backticks, or the address if no name is visible.
    pub name: String,
}

impl ObjectName {
    /// Names the resource itself, as it is called before the change.
    pub(crate) fn from_resource(resource: &Resource<'_>) -> Self {
        let attribute = name_attributes(&resource.kind).find_map(|path| {
            let attribute = resource.attributes.iter().find(|attribute| attribute.path == path)?;
            visible_text(attribute.before.as_ref().or(attribute.after.as_ref())?)
        });
        Self { noun: noun(&resource.kind), name: code(attribute.unwrap_or(&resource.address)) }
    }

    /// Names the object that a setting applies to after the change: for a bucket policy, the bucket.
    pub(crate) fn from_target(resource: &Resource<'_>) -> Self {
        let find = |path: &str| resource.attributes.iter().find(|attribute| attribute.path == path);
        let Some((_, path, owner)) = OWNERS.iter().find(|(prefix, ..)| resource.kind.starts_with(prefix)) else {
            let name = name_attributes(&resource.kind).find_map(|path| latest_text(find(path)?));
            return Self { noun: noun(&resource.kind), name: code(name.unwrap_or(&resource.address)) };
        };

        // An ARN or a URL ends with the name.
        let name = find(path).and_then(|attribute| match latest_text(attribute) {
            Some(text) => text.rsplit('/').next()?.splitn(7, ':').last(),
            None => Some(proven(attribute)?.referred.all().first()?.address.as_str()),
        });
        let name = name.map_or_else(|| format!("of {}", code(&resource.address)), code);
        Self { noun: (*owner).to_owned(), name }
    }
}

impl fmt::Display for ObjectName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.noun, self.name)
    }
}

/// Only a bucket's object has its name in `key`. Elsewhere that can be a credential.
fn name_attributes(kind: &str) -> impl Iterator<Item = &'static str> {
    let is_object = kind.starts_with("aws_s3_") && kind.contains("_object");
    NAME_ATTRIBUTES.into_iter().filter(move |name| *name != "key" || is_object)
}

fn latest_text<'v>(attribute: &'v Attribute<Value<'_>>) -> Option<&'v str> {
    visible_text(attribute.after.as_ref().or(attribute.before.as_ref())?)
}

fn visible_text<'v>(side: &'v Shown<Value<'_>>) -> Option<&'v str> {
    let Shown::Known(value) = side else { return None };
    value.text().filter(|text| !text.is_empty())
}

/// Drops the provider and the service from a type: `aws_cloudwatch_log_group` is a `log group`.
fn noun(kind: &str) -> String {
    let words = Vec::from_iter(kind.split(|c: char| !c.is_ascii_alphanumeric()).take(8));

    match words.as_slice() {
        ["aws", "db", "instance"] => "database".to_owned(),
        ["aws", "eip"] => "Elastic IP".to_owned(),
        ["aws", "flow", "log"] => "flow log".to_owned(),
        ["aws", "kms", "key"] => "KMS key".to_owned(),
        ["aws", "nat", "gateway"] => "NAT gateway".to_owned(),
        ["aws", "lb" | "alb" | "elb"] => "load balancer".to_owned(),
        ["cloudflare", .., "record"] => "DNS record".to_owned(),
        ["github", words @ ..] if !words.is_empty() => words.join(" "),
        ["aws", "route53", kind @ ("record" | "zone")] => format!("DNS {kind}"),
        ["kubernetes", words @ .., "v1" | "v2"] | ["kubernetes", words @ ..] if !words.is_empty() => words.join(" "),
        [_, "data" | "resource"] | [_] | [] => "resource".to_owned(),
        [_, service, next, rest @ ..] if *service != "route" && !VAGUE_NOUNS.contains(next) => {
            [&[*next], rest].concat().join(" ")
        }
        [_, rest @ ..] => rest.join(" "),
    }
}
