//! A state in the `s3` backend of a root module, used with the caller's credentials as the engine would use it.

use aws_config::SdkConfig;
use aws_config::sts::AssumeRoleProvider;
use aws_credential_types::Credentials;
use aws_credential_types::provider::SharedCredentialsProvider;
use aws_sdk_dynamodb::error::ProvideErrorMetadata as _;
use aws_sdk_dynamodb::types::AttributeValue;
use aws_sdk_s3::types::ServerSideEncryption;
use md5::{Digest as _, Md5};
use plangate_base::arn;
use plangate_bundle::Backend;
use serde_json::{Value, json};
use tokio::runtime::Runtime;

use super::local_workspace::{LocalWorkspace, listed, with_remedy};
use crate::api::credentials;
use crate::api::s3_object::{Bucket, Encryption, PutOutcome, S3Object, cause};
use crate::clock;

/// The settings that this client follows or can ignore, besides those that begin with `skip_`.
const KNOWN_SETTINGS: [&str; 26] = [
    "access_key",
    "acl",
    "allowed_account_ids",
    "assume_role",
    "bucket",
    "dynamodb_endpoint",
    "dynamodb_table",
    "encrypt",
    "endpoint",
    "endpoints",
    "external_id",
    "forbidden_account_ids",
    "force_path_style",
    "key",
    "kms_key_id",
    "max_retries",
    "profile",
    "region",
    "retry_mode",
    "role_arn",
    "secret_key",
    "session_name",
    "token",
    "use_lockfile",
    "use_path_style",
    "workspace_key_prefix",
];

/// Always the same, so that a repeated command takes over the lock of an interrupted one. All writes are conditional anyway.
const LOCK_ID: &str = "plangate-migration";
const CONDITION_FAILED: &str = "ConditionalCheckFailedException";

pub(super) struct S3Backend {
    pub(super) bucket: Bucket,
    pub(super) key: String,
    /// The credentials and the region of the backend.
    pub(super) config: SdkConfig,
    settings: Settings,
    /// What the backend's settings ask for.
    configured_encryption: Encryption,
    uses_lock_file: bool,
    pub(super) table: Option<(aws_sdk_dynamodb::Client, String)>,
}

impl S3Backend {
    /// Returns the bucket and the key of the state. The error says why only the engine can use this backend.
    pub(super) fn supported_object(workspace: &LocalWorkspace) -> Result<(String, String), String> {
        let backend = &workspace.root.backend;
        let (name, key) = workspace.s3_object().ok_or_else(|| {
            format!("the `{}` backend of this root module does not point to an S3 object", backend.kind)
        })?;
        let is_known = |name: &&String| KNOWN_SETTINGS.contains(&name.as_str()) || name.starts_with("skip_");
        let others = Vec::from_iter(
            backend.config.keys().chain(&backend.unknown).filter(|name| !is_known(name)).map(String::as_str),
        );
        if !others.is_empty() {
            return Err(format!("plangate does not support these backend settings: {}", listed(others)));
        }
        if let Some(name) = backend.unknown.first() {
            return Err(with_remedy(&backend.why_unknown(name)));
        }
        if std::env::var_os("AWS_SSE_CUSTOMER_KEY").is_some_and(|key| !key.is_empty()) {
            return Err("plangate does not support AWS_SSE_CUSTOMER_KEY".to_owned());
        }
        Ok((name, key))
    }

    /// Creates the clients, if the caller's account is one that the backend allows.
    pub(super) fn open(workspace: &LocalWorkspace) -> Result<Self, String> {
        let (name, key) = Self::supported_object(workspace)?;
        let backend = &workspace.root.backend;
        let settings = Settings(json!(backend.config));
        let (runtime, config) = settings.sign_in()?;
        settings.check_account(&runtime, &config)?;

        let mut s3 = aws_sdk_s3::config::Builder::from(&config)
            .force_path_style(backend.is_on("use_path_style") || backend.is_on("force_path_style"));
        if let Some(url) = settings.text(&["/endpoints/s3", "/endpoint"]) {
            s3 = s3.endpoint_url(with_scheme(url));
        }
        let mut dynamodb = aws_sdk_dynamodb::config::Builder::from(&config);
        if let Some(url) = settings.text(&["/endpoints/dynamodb", "/dynamodb_endpoint"]) {
            dynamodb = dynamodb.endpoint_url(with_scheme(url));
        }

        Ok(Self {
            bucket: Bucket {
                runtime,
                client: aws_sdk_s3::Client::from_conf(s3.build()),
                name,
                acl: settings.text(&["/acl"]).map(Into::into),
            },
            key,
            configured_encryption: configured_encryption(backend),
            uses_lock_file: backend.is_on("use_lockfile"),
            table: settings
                .text(&["/dynamodb_table"])
                .map(|table| (aws_sdk_dynamodb::Client::from_conf(dynamodb.build()), table.to_owned())),
            config,
            settings,
        })
    }

    /// The ARN of a table or key that the backend names. A name is one of the account that the backend acts in.
    pub(super) fn own_arn(&self, service: &str, kind: &str, name: &str) -> Result<String, String> {
        if name.starts_with("arn:") {
            return Ok(name.to_owned());
        }
        let (partition, account) = self.settings.caller(&self.bucket.runtime, &self.config)?;
        let region = self.config.region().map_or("", AsRef::as_ref);
        Ok(format!("arn:{partition}:{service}:{region}:{account}:{kind}/{name}"))
    }

    pub(super) fn url(&self) -> String {
        self.bucket.url(&self.key)
    }

    pub(super) fn read(&self) -> Result<Option<S3Object>, String> {
        self.bucket.get(&self.key)
    }

    /// Whether another tool holds a lock that the backend is configured to take. It writes nothing.
    pub(super) fn is_locked(&self) -> Result<bool, String> {
        if self.uses_lock_file && self.bucket.get(&self.lock_key())?.is_some_and(|lock| is_foreign(&lock.bytes)) {
            return Ok(true);
        }

        let Some((client, table)) = &self.table else { return Ok(false) };
        let request = client.get_item().table_name(table).key("LockID", AttributeValue::S(self.lock_path()));
        let found = self.bucket.runtime.block_on(request.consistent_read(true).send());
        let found = found.map_err(|error| format!("cannot read the table `{table}` ({})", cause(&error)))?;
        Ok(found.item.is_some_and(|item| {
            item.get("Info").and_then(|info| info.as_s().ok()).is_none_or(|info| is_foreign(info.as_bytes()))
        }))
    }

    /// Replaces exactly the `present` object, under the same encryption, and updates the digest.
    pub(super) fn write(&self, bytes: &[u8], present: Option<&S3Object>) -> Result<(), String> {
        // An interrupted command can have written the object, and not its digest.
        if present.is_none_or(|present| present.bytes != bytes) {
            let encryption = present.map_or(&self.configured_encryption, |present| &present.encryption);
            let etag = present.map(|present| present.etag.as_str());
            if self.bucket.put(&self.key, bytes, etag, encryption)? == PutOutcome::ConditionFailed {
                return Err(format!(
                    "`{}` changed during this command, and was not overwritten: stop the tool that writes this state, then run the command again",
                    self.url()
                ));
            }
        }

        let Some((client, table)) = &self.table else { return Ok(()) };
        let request = client.put_item().table_name(table).item("LockID", AttributeValue::S(self.lock_path() + "-md5"));
        let request = request.item("Digest", AttributeValue::S(hex::encode(Md5::digest(bytes))));
        let written = self.bucket.runtime.block_on(request.send());
        written.map(drop).map_err(|error| {
            format!("cannot update the state's digest in the table `{table}` ({}), so OpenTofu/Terraform may reject the state that was written: fix the cause, and run the command again", cause(&error))
        })
    }

    /// Runs `work` with each lock that the backend is configured to take.
    pub(super) fn with_lock<T>(&self, work: impl FnOnce() -> Result<T, String>) -> Result<T, String> {
        let now = clock::now().map_err(|error| error.to_string())?;
        let info = json!({"ID": LOCK_ID, "Operation": "migration", "Who": "plangate", "Created": now, "Path": self.lock_path()}).to_string();
        self.with_lock_file(&info, || self.with_table_lock(&info, work))
    }

    fn with_lock_file<T>(&self, info: &str, work: impl FnOnce() -> Result<T, String>) -> Result<T, String> {
        if !self.uses_lock_file {
            return work();
        }
        let key = self.lock_key();
        if self.bucket.put(&key, info.as_bytes(), None, &self.configured_encryption)? == PutOutcome::ConditionFailed
            && self.bucket.get(&key)?.is_none_or(|lock| is_foreign(&lock.bytes))
        {
            return Err(self.locked());
        }

        let result = work();
        self.bucket.delete(&key).and(result)
    }

    fn with_table_lock<T>(&self, info: &str, work: impl FnOnce() -> Result<T, String>) -> Result<T, String> {
        let Some((client, table)) = &self.table else { return work() };
        let id = AttributeValue::S(self.lock_path());
        let own = AttributeValue::S(format!(r#""ID":"{LOCK_ID}""#));
        let lock = (client
            .put_item()
            .table_name(table)
            .item("LockID", id.clone())
            .item("Info", AttributeValue::S(info.to_owned())))
        .condition_expression("attribute_not_exists(LockID) OR contains(Info, :own)")
        .expression_attribute_values(":own", own.clone());
        self.bucket.runtime.block_on(lock.send()).map_err(|error| match error.code() {
            Some(CONDITION_FAILED) => self.locked(),
            _ => format!("cannot lock the state in the table `{table}` ({})", cause(&error)),
        })?;

        let result = work();
        let unlock =
            client.delete_item().table_name(table).key("LockID", id).condition_expression("contains(Info, :own)");
        match self.bucket.runtime.block_on(unlock.expression_attribute_values(":own", own).send()) {
            Err(error) if error.code() != Some(CONDITION_FAILED) => Err(format!(
                "cannot release the lock in the table `{table}` ({}), so the state may still be locked: remove the lock with `force-unlock` of OpenTofu or Terraform",
                cause(&error)
            )),
            _ => result,
        }
    }

    fn lock_key(&self) -> String {
        format!("{}.tflock", self.key)
    }

    fn lock_path(&self) -> String {
        format!("{}/{}", self.bucket.name, self.key)
    }

    fn locked(&self) -> String {
        format!("`{}` is locked: wait until the other tool has finished", self.url())
    }
}

/// The arguments of a backend block. They can be credentials.
struct Settings(Value);

impl Settings {
    /// Returns the first of these JSON pointers that has a value.
    fn text(&self, pointers: &[&str]) -> Option<&str> {
        pointers.iter().filter_map(|pointer| self.0.pointer(pointer)?.as_str()).find(|text| !text.is_empty())
    }

    /// The partition and the account of the credentials.
    fn caller(&self, runtime: &Runtime, config: &SdkConfig) -> Result<(String, String), String> {
        let mut sts = aws_sdk_sts::config::Builder::from(config);
        if let Some(url) = self.text(&["/endpoints/sts"]) {
            sts = sts.endpoint_url(with_scheme(url));
        }
        let caller = runtime.block_on(aws_sdk_sts::Client::from_conf(sts.build()).get_caller_identity().send());
        let caller = caller.map_err(|error| format!("cannot find out your AWS account ({})", cause(&error)))?;
        let partition = caller.arn().and_then(arn::partition).unwrap_or("aws");
        Ok((partition.to_owned(), caller.account().unwrap_or_default().to_owned()))
    }

    fn check_account(&self, runtime: &Runtime, config: &SdkConfig) -> Result<(), String> {
        let listed = |name: &str| self.0.get(name).and_then(Value::as_array).map_or(&[][..], Vec::as_slice);
        let (allowed, forbidden) = (listed("allowed_account_ids"), listed("forbidden_account_ids"));
        if allowed.is_empty() && forbidden.is_empty() {
            return Ok(());
        }

        let (_, account) = self.caller(runtime, config)?;
        let has_account = |ids: &[Value]| ids.iter().any(|id| *id == account);
        if has_account(forbidden) || !allowed.is_empty() && !has_account(allowed) {
            return Err(format!(
                "the backend's `allowed_account_ids` or `forbidden_account_ids` exclude your AWS account {account}"
            ));
        }
        Ok(())
    }

    fn sign_in(&self) -> Result<(Runtime, SdkConfig), String> {
        let loaded = credentials::load_profile(self.text(&["/region"]), self.text(&["/profile"]));
        let (runtime, mut config) = loaded.map_err(|error| error.to_string())?;

        if let Some((id, secret)) = self.text(&["/access_key"]).zip(self.text(&["/secret_key"])) {
            let keys = Credentials::new(id, secret, self.text(&["/token"]).map(str::to_owned), None, "backend");
            config = config.into_builder().credentials_provider(SharedCredentialsProvider::new(keys)).build();
        }
        if let Some(role) = self.text(&["/assume_role/role_arn", "/role_arn"]) {
            let session = self.text(&["/assume_role/session_name", "/session_name"]).unwrap_or(LOCK_ID);
            let mut provider = AssumeRoleProvider::builder(role).session_name(session).configure(&config);
            if let Some(id) = self.text(&["/assume_role/external_id", "/external_id"]) {
                provider = provider.external_id(id);
            }
            let provider = SharedCredentialsProvider::new(runtime.block_on(provider.build()));
            config = config.into_builder().credentials_provider(provider).build();
        }
        Ok((runtime, config))
    }
}

fn configured_encryption(backend: &Backend) -> Encryption {
    match (backend.is_on("encrypt"), backend.text("kms_key_id")) {
        (false, _) => Encryption::default(),
        (true, None) => Encryption { algorithm: Some(ServerSideEncryption::Aes256), kms_key: None },
        (true, Some(key)) => Encryption::with_key(Some(key.to_owned())),
    }
}

/// Whether the lock with this description belongs to anything but a migration command.
fn is_foreign(info: &[u8]) -> bool {
    serde_json::from_slice::<Value>(info).ok().is_none_or(|info| info.get("ID").is_none_or(|id| id != LOCK_ID))
}

fn with_scheme(endpoint: &str) -> String {
    if endpoint.contains("://") { endpoint.to_owned() } else { format!("https://{endpoint}") }
}
