//! A team's own `s3` backend, in which a workspace applies. The team's runs and plangate's share its state and its locks.

mod locks;

use std::collections::BTreeMap;

use plangate_base::arn::Arn;
use plangate_base::schema;
use plangate_plan::provider_target::{is_account, is_region};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::settings::{SpecError, plain, require};

/// The canned ACLs that give nobody but the bucket's owner access to a state.
const PRIVATE_ACLS: [&str; 3] = ["private", "bucket-owner-read", "bucket-owner-full-control"];

/// Your own S3 backend, in which the workspace keeps its state. `plangate repo init --keep-state` writes it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.backend")]
pub struct KeptBackend {
    /// The S3 bucket that holds the state file.
    #[schemars(length(max = 63), pattern(schema::LINE))]
    pub bucket: String,
    /// The full key of the state file. With `engine_workspace`, it begins with your `workspace_key_prefix` and that name.
    #[schemars(length(max = 512), pattern(schema::LINE))]
    pub key: String,
    /// The AWS region of the bucket and the lock table.
    #[schemars(length(max = 32), pattern(schema::LINE))]
    pub region: String,
    /// Whether your backend sets `encrypt`. Otherwise `kms_key_id` is the key that the bucket has given the state.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub encrypt: bool,
    /// The ARN of the KMS key that encrypts the state. If omitted, S3's own encryption does.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = 256), pattern(schema::LINE))]
    pub kms_key_id: Option<String>,
    /// The alias by which your backend names that key. It is only compared with the configuration.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = 512), pattern(schema::LINE))]
    pub kms_alias: Option<String>,
    /// The canned ACL of the state file: `private`, `bucket-owner-read` or `bucket-owner-full-control`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = 32), pattern(schema::LINE))]
    pub acl: Option<String>,
    /// Whether your runs lock the state with a lock file.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub use_lockfile: bool,
    /// The ARN of the DynamoDB table in which your runs lock the state.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = 512), pattern(schema::LINE))]
    pub dynamodb_table: Option<String>,
    /// Confirms that your runs take no lock. plangate's applies then use a lock file.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub no_lock: bool,
}

impl KeptBackend {
    /// Whether applies take the lock file beside the state.
    pub const fn takes_lock_file(&self) -> bool {
        self.use_lockfile || self.no_lock
    }

    /// The engine's settings for encryption, ACL and locks.
    pub(crate) fn settings(&self) -> BTreeMap<&'static str, Value> {
        // Every write names its encryption, so a new default of the bucket cannot change the state's key.
        let mut settings = BTreeMap::from([("encrypt", Value::from(true))]);
        if self.takes_lock_file() {
            settings.insert("use_lockfile", Value::from(true));
        }
        for (name, value) in
            [("kms_key_id", &self.kms_key_id), ("acl", &self.acl), ("dynamodb_table", &self.dynamodb_table)]
        {
            settings.extend(value.as_deref().map(|value| (name, Value::from(value))));
        }
        settings
    }

    /// Checks the settings, which become part of IAM policies.
    pub fn validate_settings(&self) -> Result<(), SpecError> {
        let is_bucket = is_literal(&self.bucket, 63) && !self.bucket.contains('/');
        require(
            "backend.bucket",
            is_bucket && !self.bucket.starts_with("plangate-ws-"),
            "must be a bucket that plangate does not manage",
        )?;
        let is_clean = self.key.split('/').all(|part| !matches!(part, "" | "." | ".."));
        require(
            "backend.key",
            is_literal(&self.key, 512) && is_clean,
            "must be an object key without `*`, `?`, `,`, `$`, `//` or `..`",
        )?;
        require("backend.region", is_region(&self.region), "must be the AWS region of the bucket")?;

        let is_key = self.kms_key_id.as_deref().is_none_or(|arn| self.is_arn(arn, "kms", "key/"));
        require("backend.kms_key_id", is_key, "must be the ARN of a key in the bucket's region, not an alias")?;
        let is_alias = self.kms_alias.as_deref().is_none_or(|alias| plain(alias, 512) && self.kms_key_id.is_some());
        require("backend.kms_alias", is_alias, "must be an alias of `backend.kms_key_id`")?;
        require(
            "backend.acl",
            self.acl.as_deref().is_none_or(|acl| PRIVATE_ACLS.contains(&acl)),
            "must be `private`, `bucket-owner-read` or `bucket-owner-full-control`",
        )?;

        let is_table = self.dynamodb_table.as_deref().is_none_or(|arn| self.is_arn(arn, "dynamodb", "table/"));
        require("backend.dynamodb_table", is_table, "must be the ARN of a table in the bucket's region")?;
        let has_lock = self.use_lockfile || self.dynamodb_table.is_some();
        require(
            "backend.no_lock",
            self.no_lock != has_lock,
            "must be set if, and only if, your runs use neither `use_lockfile` nor `dynamodb_table`",
        )
    }

    fn is_arn(&self, arn: &str, service: &str, kind: &str) -> bool {
        let Some(Arn { partition, service: own_service, region, account, resource }) = Arn::parse(arn) else {
            return false;
        };
        let is_resource =
            resource.strip_prefix(kind).is_some_and(|name| !name.is_empty() && !name.contains(['/', ':']));

        is_literal(arn, 512)
            && partition.starts_with("aws")
            && own_service == service
            && region == self.region
            && is_account(account)
            && is_resource
    }
}

/// Says that an apply would give a state another key. `None` stands for S3's own encryption.
pub fn key_change(present: Option<&str>, wanted: Option<&str>) -> String {
    let name = |key: Option<&str>| key.map_or("S3's own encryption".to_owned(), |arn| format!("`{arn}`"));
    format!("an apply would change the state's key from {} to {}", name(present), name(wanted))
}

/// Whether `text` means only itself in an IAM policy, and in a list parameter of CloudFormation.
pub(super) fn is_literal(text: &str, limit: usize) -> bool {
    plain(text, limit) && !text.contains(['*', '?', ',', '$'])
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn is_valid(field: &str, value: Value) -> bool {
        let mut backend =
            json!({ "bucket": "states", "key": "env:/live/shop", "region": "eu-central-1", "use_lockfile": true });
        backend[field] = value;
        serde_json::from_value::<KeptBackend>(backend).unwrap().validate_settings().is_ok()
    }

    #[test]
    fn a_setting_names_exactly_one_thing_in_a_policy() {
        let arn = |rest: &str| json!(format!("arn:aws:{rest}"));
        for (field, value) in [
            ("kms_key_id", arn("kms:eu-central-1:111122223333:key/1234")),
            ("dynamodb_table", arn("dynamodb:eu-central-1:999988887777:table/locks")),
            ("acl", json!("bucket-owner-full-control")),
        ] {
            assert!(is_valid(field, value), "{field}");
        }
        for (field, value) in [
            ("bucket", json!("plangate-ws-0000000000000001-111122223333")),
            ("bucket", json!("states*")),
            ("key", json!("${aws:username}")),
            ("key", json!("a,b")),
            ("key", json!("../other/shop")),
            ("kms_key_id", arn("kms:eu-central-1:111122223333:alias/states")),
            ("kms_key_id", arn("kms:us-east-1:111122223333:key/1234")),
            ("kms_alias", json!("alias/without-key")),
            ("dynamodb_table", json!("locks")),
            ("dynamodb_table", arn("dynamodb:eu-central-1:111122223333:table/*")),
            ("acl", json!("public-read")),
            ("use_lockfile", json!(false)),
            ("no_lock", json!(true)),
        ] {
            assert!(!is_valid(field, value.clone()), "{field}: {value}");
        }
    }
}
