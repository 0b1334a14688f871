//! Turns the `s3` backend of a root module into the workspace setting `backend`. Names of tables and keys mean something only in
//! the team's account, so they are resolved with the team's credentials.

use aws_sdk_s3::error::ProvideErrorMetadata as _;
use aws_sdk_s3::types::{BucketVersioningStatus, ServerSideEncryption};
use plangate_aws::{KMS, Service, key_arn};
use plangate_records::settings::backend::{KeptBackend, key_change};

use super::backend_keys::BackendKeys;
use super::key_lookup::look_up_keys;
use super::local_workspace::LocalWorkspace;
use super::marker::RetirementMarker;
use super::s3_backend::S3Backend;
use crate::api::s3_object::{Encryption, S3Object, cause};

/// The key that S3 uses for `aws:kms` without a key.
const KEY_OF_S3: &str = "alias/aws/s3";

/// A backend, with what a person should know about it.
#[derive(Debug)]
pub(super) struct Resolved {
    pub(super) backend: KeptBackend,
    pub(super) keys: BackendKeys,
    pub(super) has_state: bool,
    /// `None` if the caller may not read that.
    pub(super) has_versions: Option<bool>,
}

/// Reads the backend. `no_lock` is set if the configuration has no lock, which a person still has to confirm.
pub(super) fn resolve(workspace: &LocalWorkspace) -> Result<Resolved, String> {
    if !workspace.has_s3_backend() {
        return Err("only an S3 backend can be kept".to_owned());
    }
    require_aws(workspace)?;
    let (location, settings) = (workspace.beside()?, &workspace.root.backend);
    if workspace.engine_workspace.is_some() && settings.config.get("workspace_key_prefix").is_some_and(|one| one == "")
    {
        return Err("an empty `workspace_key_prefix` is not supported".to_owned());
    }
    let s3 = S3Backend::open(workspace)?;
    let state = s3.read()?;
    if state.as_ref().is_some_and(|state| RetirementMarker::is_any(&state.bytes)) {
        return Err(format!("`{}` is retired: give the state back with `plangate repo leave` first", s3.url()));
    }
    // This proves that the table exists where its ARN says.
    s3.is_locked()?;

    let named_key = if settings.is_on("encrypt") { settings.text("kms_key_id") } else { None };
    let table = settings.text("dynamodb_table").map(|name| s3.own_arn("dynamodb", "table", name)).transpose()?;
    let backend = KeptBackend {
        bucket: location.bucket,
        key: location.key,
        region: location.region,
        encrypt: settings.is_on("encrypt"),
        kms_key_id: key_of(&s3, settings.is_on("encrypt"), named_key, state.as_ref())?,
        kms_alias: named_key.filter(|key| is_alias(key)).map(str::to_owned),
        acl: settings.text("acl").map(str::to_owned),
        use_lockfile: settings.is_on("use_lockfile"),
        no_lock: workspace.lacks_lock(),
        dynamodb_table: table,
    };
    let keys = look_up_keys(&s3, &backend, state.as_ref());
    Ok(Resolved { backend, keys, has_state: state.is_some(), has_versions: has_versions(&s3) })
}

/// Runs use the S3 of AWS, where the same bucket name can belong to anybody. An emulator on this machine stands for AWS.
pub(super) fn require_aws(workspace: &LocalWorkspace) -> Result<(), String> {
    let config = serde_json::json!(workspace.root.backend.config);
    let endpoints = ["/endpoint", "/endpoints/s3", "/dynamodb_endpoint", "/endpoints/dynamodb"];
    for endpoint in endpoints.iter().filter_map(|pointer| config.pointer(pointer)?.as_str()) {
        let address = endpoint.parse::<http::Uri>().ok();
        let host = address.as_ref().and_then(http::Uri::host).unwrap_or(endpoint);
        let is_aws = [".amazonaws.com", ".amazonaws.com.cn", ".api.aws"].iter().any(|end| host.ends_with(end));
        if !is_aws && !["", "localhost", "127.0.0.1"].contains(&host) {
            return Err("the backend's endpoint is not in AWS: copy the state with `plangate repo adopt`".to_owned());
        }
    }
    Ok(())
}

/// The key that the team's runs write the state with. It has to be the one that the state has.
fn key_of(
    s3: &S3Backend,
    encrypts: bool,
    named: Option<&str>,
    state: Option<&S3Object>,
) -> Result<Option<String>, String> {
    let present = state.map(|state| single_key(&state.encryption)).transpose()?;
    let wanted = match (named, &present) {
        // The team's own runs need no permission to describe their key.
        (Some(alias), Some(Some(present))) if is_alias(alias) => arn_of(s3, alias).ok().or(Some(present.clone())),
        (Some(key), _) => Some(arn_of(s3, key)?),
        (None, _) if encrypts => None,
        (None, Some(present)) => present.clone(),
        (None, None) => default_key(s3)?,
    };

    match present {
        Some(present) if present != wanted => Err(format!(
            "{}. Apply a change with your own tool first, or add your pipeline's `encrypt` and `kms_key_id` with \
             `--backend-config`, or for an existing workspace in `plangate.yaml`",
            key_change(present.as_deref(), wanted.as_deref())
        )),
        _ => Ok(wanted),
    }
}

fn single_key(encryption: &Encryption) -> Result<Option<String>, String> {
    match encryption.algorithm {
        None | Some(ServerSideEncryption::Aes256) => Ok(None),
        Some(ServerSideEncryption::AwsKms) => Ok(Some(encryption.kms_key.clone().unwrap_or(KEY_OF_S3.to_owned()))),
        Some(ref other) => {
            Err(format!("the bucket encrypts with `{other}`, which OpenTofu and Terraform cannot ask for"))
        }
    }
}

fn default_key(s3: &S3Backend) -> Result<Option<String>, String> {
    let bucket = &s3.bucket;
    let answer = match bucket.runtime.block_on(bucket.client.get_bucket_encryption().bucket(&bucket.name).send()) {
        Err(error) if error.code() == Some("ServerSideEncryptionConfigurationNotFoundError") => return Ok(None),
        answer => answer.map_err(|error| {
            format!("cannot read the bucket's default encryption ({}): set `encrypt` in the backend", cause(&error))
        })?,
    };

    let mut rules = answer.server_side_encryption_configuration.into_iter().flat_map(|all| all.rules);
    let Some(rule) = rules.find_map(|rule| rule.apply_server_side_encryption_by_default) else { return Ok(None) };
    let key = single_key(&Encryption { algorithm: Some(rule.sse_algorithm), kms_key: rule.kms_master_key_id })?;
    key.map(|key| arn_of(s3, &key)).transpose()
}

fn is_alias(key: &str) -> bool {
    key.starts_with("alias/") || key.contains(":alias/")
}

fn arn_of(s3: &S3Backend, key: &str) -> Result<String, String> {
    if !is_alias(key) {
        return s3.own_arn("kms", "key", key);
    }
    let found = s3.bucket.runtime.block_on(key_arn(&Service::new(&s3.config, KMS), key));
    found.map_err(|error| format!("cannot look up the key `{key}` with kms:DescribeKey ({})", cause(&error)))
}

fn has_versions(s3: &S3Backend) -> Option<bool> {
    let bucket = &s3.bucket;
    let answer = bucket.runtime.block_on(bucket.client.get_bucket_versioning().bucket(&bucket.name).send()).ok()?;
    Some(answer.status == Some(BucketVersioningStatus::Enabled))
}
