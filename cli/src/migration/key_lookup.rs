//! Looks up the KMS keys of a backend with the team's credentials. The team's own runs need no permission to describe a bucket, a
//! table or a key. So what cannot be read is left out, and the installer's first plan shows whether it matters.

use plangate_aws::{KMS, Service};
use plangate_records::settings::backend::KeptBackend;
use serde_json::{Value, json};

use super::backend_keys::{BackendKey, BackendKeys};
use super::s3_backend::S3Backend;
use crate::api::s3_object::S3Object;

pub(super) fn look_up_keys(s3: &S3Backend, backend: &KeptBackend, state: Option<&S3Object>) -> BackendKeys {
    let key = |arn: String| BackendKey { aws_managed: is_aws_managed(s3, &arn), bucket_key: None, arn };
    let of_state = |arn: String| BackendKey { bucket_key: has_bucket_key(s3, state), ..key(arn) };
    BackendKeys { state: backend.kms_key_id.clone().map(of_state), table: key_of_table(s3).map(key) }
}

fn has_bucket_key(s3: &S3Backend, state: Option<&S3Object>) -> Option<bool> {
    if state.is_some_and(|state| state.has_bucket_key) {
        return Some(true);
    }
    let bucket = &s3.bucket;
    let answer = bucket.runtime.block_on(bucket.client.get_bucket_encryption().bucket(&bucket.name).send()).ok()?;
    Some(answer.server_side_encryption_configuration?.rules.iter().any(|rule| rule.bucket_key_enabled == Some(true)))
}

/// `None` for the AWS owned key, which needs no permission.
fn key_of_table(s3: &S3Backend) -> Option<String> {
    let (client, table) = s3.table.as_ref()?;
    let answer = s3.bucket.runtime.block_on(client.describe_table().table_name(table).send()).ok()?;
    answer.table?.sse_description?.kms_master_key_arn
}

fn is_aws_managed(s3: &S3Backend, arn: &str) -> Option<bool> {
    let (kms, input) = (Service::new(&s3.config, KMS), json!({ "KeyId": arn }));
    let answer: Value = s3.bucket.runtime.block_on(kms.call("DescribeKey", &input)).ok()?;
    Some(answer.pointer("/KeyMetadata/KeyManager")? == "AWS")
}
