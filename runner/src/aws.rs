//! The services of AWS, under the role of the task. Nothing is read from a configuration file of the AWS SDK.

mod large_objects;
mod lock_table;
mod versions;

use std::collections::BTreeMap;
use std::future::Future;
use std::sync::OnceLock;
use std::time::{Duration, SystemTime};

use aws_config::ecs::EcsCredentialsProvider;
use aws_config::provider_config::ProviderConfig;
use aws_config::retry::RetryConfig;
use aws_config::timeout::TimeoutConfig;
use aws_config::{BehaviorVersion, Region, SdkConfig};
use aws_credential_types::Credentials;
use aws_credential_types::provider::SharedCredentialsProvider;
use aws_sdk_s3::config::{SharedAsyncSleep, SharedHttpClient};
use aws_sdk_s3::error::{ProvideErrorMetadata, SdkError};
use aws_sdk_s3::operation::get_object::GetObjectError;
use aws_sdk_s3::primitives::ByteStream;
use aws_sdk_s3::types::ServerSideEncryption;
use aws_smithy_http_client::tls;
use base64::Engine as _;
use plangate_aws::{CallError, FunctionVariables, Iam, KMS, LAMBDA, PARAMETERS_AT_ONCE, Service, get_parameters};
use plangate_base::arn;
use plangate_base::digest::Digest;
use plangate_plan::document::{Answer, Lookup, RolePolicies};
use plangate_plan::provider_target::partition_of;
use plangate_records::protocol::keys::{CHECKS_REVOCATIONS, NO_TASK_TOKEN, TASK_TOKEN};
use plangate_records::protocol::order::Sealed;
use plangate_records::protocol::receipt_keys::RECEIPT_SIGNATURE;
use tokio::runtime::{Builder, Handle};

use crate::cloud::{Cloud, Fetched, LockItem, ObjectVersion, Place, Protection, Put, Secret, Session, Token};
use crate::config::Config;
use crate::environment::Invocation;
use crate::error::{Result, RunnerError};
use crate::failed_calls;

/// Requests of one call, the first included.
const ATTEMPTS: u32 = 5;

/// How long to wait before something is written again; doubled each time.
const FIRST_PAUSE: Duration = Duration::from_millis(500);

/// How long a request of most calls may take, transfer included.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(300);

/// The same for a claim, which is small, and for which everything waits.
const CLAIM_TIMEOUT: Duration = Duration::from_secs(20);

/// The name under which a claim carries which task wrote it.
const WRITER: &str = "plangate-writer";

/// How long a request for a signature may take, and how often it is sent. The receipt waits for it.
const SIGN_TIMEOUT: Duration = Duration::from_secs(5);
const SIGN_ATTEMPTS: u32 = 3;

/// How long a request to STS may take. The runner renews sessions while it has to watch the engine.
const STS_TIMEOUT: Duration = Duration::from_secs(10);

/// How long a session lasts. AWS gives no more to a role that another role assumes.
const SESSION_SECONDS: i32 = 3600;

/// The lifetimes of an identity token that are tried. A token cannot outlast the session of the task, and the SDK hides its end.
const TOKEN_SECONDS: [i32; 5] = [3600, 3000, 900, 300, 60];

/// The longest task token that is stored with a receipt, because S3 takes 2 KB of such data with an object, and the signature needs some of it.
/// Without the token, the sweeper asks ECS.
const LONGEST_TOKEN: usize = 1800;

/// The clients.
#[derive(Debug)]
pub struct Aws {
    runtime: Handle,
    s3: aws_sdk_s3::Client,
    ssm: aws_sdk_ssm::Client,
    sts: aws_sdk_sts::Client,
    kms: Service,
    shared: SdkConfig,
    writer: String,
    task_token: Option<String>,
    exchange_bucket: String,
    gate_key: Option<String>,
    sealed: OnceLock<Sealed>,
}

impl Aws {
    /// Clients for the region and address of `config`, with the credentials that the task was given. `writer` is a name
    /// that no other task has or can guess.
    ///
    /// # Errors
    /// [`RunnerError::Unusable`] if the platform gives no runtime.
    pub fn new(config: &Config, invocation: &Invocation, writer: String) -> Result<Self> {
        let runtime = Builder::new_current_thread()
            .enable_all()
            .build()
            .map_err(|error| RunnerError::unusable(format!("cannot start the async runtime: {}", error.kind())))?;
        let handle = runtime.handle().clone();
        // The phases are plain code that waits; this thread keeps connections and timers going meanwhile.
        std::thread::spawn(move || runtime.block_on(std::future::pending::<()>()));
        let _entered = handle.enter();
        let http = aws_smithy_http_client::Builder::new()
            .tls_provider(tls::Provider::Rustls(tls::rustls_provider::CryptoMode::Ring))
            .build_https();
        plangate_faults::invocation(&invocation.run);
        let clients = plangate_faults::wrap(http.clone(), &format!("runner-{}", invocation.phase.as_str()));
        let clients = plangate_aws::observed(clients, |_| {});
        let mut builder = SdkConfig::builder()
            .behavior_version(BehaviorVersion::latest())
            .region(Region::new(config.region.clone()))
            .credentials_provider(credentials(invocation, &http))
            .http_client(clients)
            .sleep_impl(SharedAsyncSleep::new(Sleep))
            .retry_config(RetryConfig::standard().with_max_attempts(ATTEMPTS))
            .timeout_config(
                TimeoutConfig::builder()
                    .connect_timeout(Duration::from_secs(5))
                    .operation_attempt_timeout(ATTEMPT_TIMEOUT)
                    .build(),
            );
        if let Some(endpoint) = &config.endpoint_url {
            builder = builder.endpoint_url(endpoint);
        }
        let shared = builder.build();
        let hurried = TimeoutConfig::builder().connect_timeout(SIGN_TIMEOUT).operation_attempt_timeout(SIGN_TIMEOUT);
        let retries = RetryConfig::standard().with_max_attempts(SIGN_ATTEMPTS);
        let signing = shared.clone().into_builder().timeout_config(hurried.build()).retry_config(retries).build();
        let brief = TimeoutConfig::builder().connect_timeout(SIGN_TIMEOUT).operation_attempt_timeout(STS_TIMEOUT);
        let sts = aws_sdk_sts::config::Builder::from(&shared).timeout_config(brief.build()).build();
        // An address of one's own has no names for buckets under it.
        let s3 = aws_sdk_s3::config::Builder::from(&shared).force_path_style(config.endpoint_url.is_some()).build();
        Ok(Self {
            runtime: handle,
            s3: aws_sdk_s3::Client::from_conf(s3),
            ssm: aws_sdk_ssm::Client::new(&shared),
            sts: aws_sdk_sts::Client::from_conf(sts),
            kms: Service::new(&signing, KMS),
            shared,
            writer,
            task_token: invocation.task_token.clone().filter(|token| token.len() <= LONGEST_TOKEN),
            exchange_bucket: config.exchange_bucket.clone(),
            gate_key: invocation.gate_key.clone(),
            sealed: OnceLock::new(),
        })
    }

    /// The encryption and the key that an upload names. An organization's policy does not accept a bucket's default, so that is named too.
    fn encryption(
        &self,
        place: Place<'_>,
        protection: Protection<'_>,
    ) -> (Option<ServerSideEncryption>, Option<String>) {
        let key = match protection {
            Protection::Key(arn) => Some(arn.to_owned()),
            Protection::Bucket if place.bucket == self.exchange_bucket => self.gate_key.clone(),
            Protection::Bucket => {
                self.sealed.get().filter(|sealed| sealed.bucket == place.bucket).map(|sealed| sealed.key_arn.clone())
            }
        };
        (key.as_ref().map(|_| ServerSideEncryption::AwsKms), key)
    }

    fn wait<F: Future>(&self, future: F) -> F::Output {
        self.runtime.block_on(future)
    }

    /// Writes an object on condition that none exists, and again while the outcome is unknown: the SDK would do so too,
    /// and not tell whether what it then finds may be its own.
    fn put(
        &self,
        place: Place<'_>,
        bytes: &[u8],
        protection: Protection<'_>,
        metadata: &[(&str, &str)],
        timeout: Duration,
    ) -> Result<Put> {
        let checksum = base64::engine::general_purpose::STANDARD.encode(Digest::of(bytes).raw());
        let once = aws_sdk_s3::config::Builder::new()
            .retry_config(RetryConfig::disabled())
            .timeout_config(TimeoutConfig::builder().operation_attempt_timeout(timeout).build());
        let mut pause = FIRST_PAUSE;
        let mut attempt = 1;
        loop {
            let mut request = self
                .s3
                .put_object()
                .bucket(place.bucket)
                .key(place.key)
                .if_none_match("*")
                .checksum_sha256(&checksum)
                .body(ByteStream::from(bytes.to_vec()));
            let (encryption, key) = self.encryption(place, protection);
            request = request.set_server_side_encryption(encryption).set_ssekms_key_id(key);
            for (name, value) in metadata {
                request = request.metadata(*name, *value);
            }
            match self.wait(request.customize().config_override(once.clone()).send()) {
                Ok(done) => return Ok(Put::Written { version_id: done.version_id }),
                Err(error) if status(&error) == Some(412) => {
                    return Ok(if attempt == 1 { Put::Exists } else { Put::Perhaps });
                }
                Err(error) if attempt < ATTEMPTS && may_have_been_done(&error) => {
                    std::thread::sleep(pause);
                    pause *= 2;
                    attempt += 1;
                }
                Err(error) => return Err(failed("PutObject", &place, &error)),
            }
        }
    }

    /// Whether this very task wrote what stands at `place`.
    fn is_own(&self, place: Place<'_>) -> Result<bool> {
        let found = self
            .wait(self.s3.head_object().bucket(place.bucket).key(place.key).send())
            .map_err(|error| failed("HeadObject", &place, &error))?;
        Ok(found.metadata.is_some_and(|all| all.get(WRITER) == Some(&self.writer)))
    }

    /// An object with its ETag.
    async fn get(s3: &aws_sdk_s3::Client, place: Place<'_>, limit: u64) -> Result<Option<(Fetched, Option<String>)>> {
        Self::get_unless(s3, place, None, limit, |error| {
            error.as_service_error().is_some_and(GetObjectError::is_no_such_key)
        })
        .await
    }

    async fn get_unless(
        s3: &aws_sdk_s3::Client,
        place: Place<'_>,
        version: Option<&str>,
        limit: u64,
        is_missing: fn(&SdkError<GetObjectError>) -> bool,
    ) -> Result<Option<(Fetched, Option<String>)>> {
        let too_large = || RunnerError::TooLarge { place: place.to_string(), limit };
        let request = || s3.get_object().bucket(place.bucket).key(place.key).set_version_id(version.map(str::to_owned));
        let mut response = request().send().await;
        // The state of another tool can be in another region, and the SDK follows no redirect.
        if let Some(region) = response.as_ref().err().and_then(redirected_region) {
            let there = aws_sdk_s3::config::Builder::new().region(region);
            response = request().customize().config_override(there).send().await;
        }
        let mut found = match response {
            Ok(found) => found,
            Err(error) if is_missing(&error) => return Ok(None),
            Err(error) => {
                let partition = s3.config().region().map_or("aws", |region| partition_of(region.as_ref()));
                let arn = format!("arn:{partition}:s3:::{}/{}", place.bucket, place.key);
                return Err(failed_on("GetObject", &place, Some(arn), &error));
            }
        };
        let announced = found.content_length.and_then(|length| u64::try_from(length).ok()).unwrap_or(0);
        if announced > limit {
            return Err(too_large());
        }
        let mut bytes = Vec::with_capacity(usize::try_from(announced).unwrap_or(0));
        while let Some(chunk) = found.body.next().await {
            let chunk = chunk.map_err(|_| RunnerError::gate(format!("GetObject of `{place}` was interrupted")))?;
            if bytes.len() as u64 + chunk.len() as u64 > limit {
                return Err(too_large());
            }
            bytes.extend_from_slice(&chunk);
        }
        Ok(Some((Fetched { bytes, version_id: found.version_id, kms_key: found.ssekms_key_id }, found.e_tag)))
    }
}

/// The runtime's sleep, for retries and timeouts.
#[derive(Debug)]
struct Sleep;

impl aws_sdk_s3::config::AsyncSleep for Sleep {
    fn sleep(&self, duration: Duration) -> aws_sdk_s3::config::Sleep {
        aws_sdk_s3::config::Sleep::new(tokio::time::sleep(duration))
    }
}

/// The credentials of the task's role (`R19`): the session in the variables, else the container's endpoint.
fn credentials(invocation: &Invocation, http: &SharedHttpClient) -> SharedCredentialsProvider {
    let variable = |name: &str| invocation.credentials().get(name).cloned();
    match (variable("AWS_ACCESS_KEY_ID"), variable("AWS_SECRET_ACCESS_KEY"), variable("AWS_SESSION_TOKEN")) {
        (Some(id), Some(secret), Some(token)) => {
            SharedCredentialsProvider::new(Credentials::new(id, secret, Some(token), None, "task session"))
        }
        _ => {
            let settings = ProviderConfig::without_region().with_http_client(http.clone()).with_sleep_impl(Sleep);
            SharedCredentialsProvider::new(EcsCredentialsProvider::builder().configure(&settings).build())
        }
    }
}

fn redirected_region<E>(error: &SdkError<E>) -> Option<Region> {
    if !matches!(status(error), Some(301 | 307 | 400)) {
        return None;
    }
    let response = error.raw_response()?;
    Some(Region::new(response.headers().get("x-amz-bucket-region")?.to_owned()))
}

fn status<E>(error: &SdkError<E>) -> Option<u16> {
    error.raw_response().map(|response| response.status().as_u16())
}

/// Whether a failed request may have been carried out, or be carried out if it is sent again: no answer came, or the
/// service says that it had trouble.
fn may_have_been_done<E: ProvideErrorMetadata>(error: &SdkError<E>) -> bool {
    match error {
        SdkError::ConstructionFailure(_) => false,
        SdkError::ServiceError(told) => {
            let status = told.raw().status().as_u16();
            status >= 500 || matches!(status, 408 | 409 | 429) || told.err().code() == Some("RequestTimeout")
        }
        _ => true,
    }
}

/// A failed call by its name, its object, and the service's own code: never a message, which may repeat input.
fn failed<E: ProvideErrorMetadata>(call: &str, of: &dyn std::fmt::Display, error: &SdkError<E>) -> RunnerError {
    failed_on(call, of, None, error)
}

/// The same for a call about `resource`. A denial from another account does not name it.
fn failed_on<E: ProvideErrorMetadata>(
    call: &str,
    of: &dyn std::fmt::Display,
    resource: Option<String>,
    error: &SdkError<E>,
) -> RunnerError {
    let attempt = plangate_aws::failed_call(error);
    attempt.iter().for_each(failed_calls::note);
    let denial = attempt.and_then(|attempt| {
        let mut denial = attempt.denial?;
        if denial.action == attempt.operation {
            denial.resource = denial.resource.or(resource);
        }
        Some(denial)
    });

    let code = error.as_service_error().and_then(ProvideErrorMetadata::code).unwrap_or(match error {
        SdkError::TimeoutError(_) => "timeout",
        SdkError::DispatchFailure(_) => "no connection or no credentials",
        _ => "no usable response",
    });
    let status = status(error).map(|status| format!(" ({status})")).unwrap_or_default();
    let action = denial.as_ref().map(|denial| format!("; AWS denied {}", denial.action)).unwrap_or_default();
    RunnerError::gate(format!("{call} of `{of}`: {code}{status}{action}")).with_denials(denial)
}

fn session_credentials(session: &Session) -> SharedCredentialsProvider {
    let Session { access_key_id, secret_access_key, session_token, .. } = session;
    let token = Some(session_token.expose().to_owned());
    SharedCredentialsProvider::new(Credentials::new(access_key_id, secret_access_key.expose(), token, None, "session"))
}

impl Cloud for Aws {
    fn use_sealed(&self, sealed: &Sealed) {
        self.sealed.get_or_init(|| sealed.clone());
    }

    fn caller(&self) -> Result<String> {
        let identity = self
            .wait(self.sts.get_caller_identity().send())
            .map_err(|error| failed("GetCallerIdentity", &"this task", &error))?;
        identity.arn.ok_or_else(|| RunnerError::gate("GetCallerIdentity returned no ARN"))
    }

    fn assume(&self, role: &str, external_id: &str, run: &str) -> Result<Session> {
        let request = self.sts.assume_role().role_arn(role).external_id(external_id).duration_seconds(SESSION_SECONDS);
        let request = request.role_session_name(run).source_identity(run);
        let answer = self.wait(request.send()).map_err(|error| failed("AssumeRole", &role, &error))?;
        if answer.source_identity.as_deref() != Some(run) {
            return Err(RunnerError::gate(format!(
                "AssumeRole of `{role}` returned a session without the run's source identity"
            )));
        }
        let (Some(keys), Some(user)) = (answer.credentials, answer.assumed_role_user) else {
            return Err(RunnerError::gate(format!("AssumeRole of `{role}` returned no session")));
        };
        Ok(Session {
            caller: user.arn,
            access_key_id: keys.access_key_id,
            secret_access_key: Secret::new(keys.secret_access_key),
            session_token: Secret::new(keys.session_token),
            expires: SystemTime::try_from(keys.expiration).unwrap_or_else(|_| SystemTime::now()),
        })
    }

    fn role_policies(&self, role: &str, session: Option<&Session>, timeout: Duration) -> Result<RolePolicies> {
        let mut config = self.shared.to_builder();
        if let Some(session) = session {
            config = config.credentials_provider(session_credentials(session));
        }
        let iam = arn::partition(role).and_then(|partition| Iam::new(&config.build(), partition));
        let iam = iam.ok_or_else(|| RunnerError::gate("the IAM endpoint of this AWS partition is unknown"))?;

        let name = role.rsplit('/').next().unwrap_or_default();
        let read =
            async { Ok(RolePolicies { boundary: iam.boundary(name).await?, policies: iam.policies(name).await? }) };
        match self.wait(async { tokio::time::timeout(timeout, read).await }) {
            Ok(result) => result.map_err(|error: CallError| failed("reading the policies", &name, &error)),
            Err(_) => Err(RunnerError::gate("IAM did not respond in time")),
        }
    }

    fn look_up(
        &self,
        lookups: &[&Lookup],
        session: Option<&Session>,
        timeout: Duration,
    ) -> Vec<std::result::Result<Answer, String>> {
        let mut config = self.shared.to_builder();
        if let Some(session) = session {
            config = config.credentials_provider(session_credentials(session));
        }
        self.wait(plangate_aws::look_up(&config.build(), lookups, timeout))
    }

    fn function_variables(&self, arn: &str, session: Option<&Session>) -> Result<FunctionVariables> {
        let region = arn::region(arn).unwrap_or_default();
        let brief = TimeoutConfig::builder().connect_timeout(SIGN_TIMEOUT).operation_attempt_timeout(STS_TIMEOUT);
        let mut config = self.shared.to_builder().region(Region::new(region.to_owned())).timeout_config(brief.build());
        if let Some(session) = session {
            config = config.credentials_provider(session_credentials(session));
        }
        let lambda = Service::new(&config.build(), LAMBDA);
        self.wait(plangate_aws::function_variables(&lambda, arn))
            .map_err(|error| failed("GetFunction", &"a function", &error))
    }

    fn identity_token(&self, audience: &str) -> Result<Token> {
        let mut refusal = RunnerError::gate("GetWebIdentityToken returned no token");
        for seconds in TOKEN_SECONDS {
            // Azure accepts no other algorithm.
            let request = self.sts.get_web_identity_token().audience(audience).signing_algorithm("RS256");
            let error = match self.wait(request.duration_seconds(seconds).send()) {
                Ok(answer) => {
                    let expires = answer.expiration.and_then(|end| SystemTime::try_from(end).ok());
                    let token = answer.web_identity_token.map(Secret::new).zip(expires);
                    return token.map(|(value, expires)| Token { value, expires }).ok_or(refusal);
                }
                Err(error) => error,
            };
            refusal = failed("GetWebIdentityToken", &audience, &error);
            // The documentation has these codes with and without `Exception`.
            let code = error.code().unwrap_or_default();
            if code.starts_with("OutboundWebIdentityFederationDisabled") {
                let advice = "run `aws iam enable-outbound-web-identity-federation` once in plangate's AWS account";
                return Err(RunnerError::gate(format!(
                    "outbound web identity federation is disabled, so AWS issues no identity tokens: {advice}"
                )));
            }
            if !code.starts_with("SessionDurationEscalation") {
                break;
            }
        }
        Err(refusal)
    }

    fn parameters(&self, names: &[String]) -> Result<BTreeMap<String, Secret>> {
        let mut values = BTreeMap::new();
        for some in names.chunks(PARAMETERS_AT_ONCE) {
            let named = some.join(", ");
            let answer = self.wait(get_parameters(&self.ssm, some, true));
            let found = answer.map_err(|error| failed("GetParameters", &named, &error))?;
            let found = found.ok_or_else(|| {
                RunnerError::gate(format!("GetParameters of `{named}` returned an incomplete response"))
            })?;
            values
                .extend(found.into_iter().filter_map(|parameter| parameter.name.zip(parameter.value.map(Secret::new))));
        }
        Ok(values)
    }

    fn fetch(&self, place: Place<'_>, limit: u64) -> Result<Option<Fetched>> {
        Ok(self.wait(Self::get(&self.s3, place, limit))?.map(|(found, _)| found))
    }

    fn fetch_unlisted(&self, place: Place<'_>, limit: u64) -> Result<Option<Fetched>> {
        let found = Self::get_unless(&self.s3, place, None, limit, |error| {
            matches!(error.code(), Some("AccessDenied" | "NoSuchKey"))
        });
        Ok(self.wait(found)?.map(|(found, _)| found))
    }

    fn versions_since(&self, place: Place<'_>, since: Option<&str>) -> Result<Option<Vec<ObjectVersion>>> {
        self.wait(self.list_versions(place, since))
    }

    fn fetch_version(&self, place: Place<'_>, version: &str, limit: u64) -> Result<Option<Fetched>> {
        let found = Self::get_unless(&self.s3, place, Some(version), limit, |error| status(error) == Some(404));
        Ok(self.wait(found)?.map(|(found, _)| found))
    }

    fn fetch_as(&self, session: &Session, place: Place<'_>, limit: u64) -> Result<Option<Fetched>> {
        let config = self.s3.config().to_builder().credentials_provider(session_credentials(session));
        let s3 = aws_sdk_s3::Client::from_conf(config.build());
        Ok(self.wait(Self::get(&s3, place, limit))?.map(|(found, _)| found))
    }

    fn put_new(&self, place: Place<'_>, bytes: &[u8], protection: Protection<'_>) -> Result<Put> {
        self.put(place, bytes, protection, &[], ATTEMPT_TIMEOUT)
    }

    fn put_receipt(&self, place: Place<'_>, bytes: &[u8], resumes: bool, signature: Option<&str>) -> Result<Put> {
        let token = if resumes { self.task_token.as_deref() } else { Some(NO_TASK_TOKEN) };
        let token = token.map(|token| (TASK_TOKEN, token));
        let signature = signature.map(|signature| (RECEIPT_SIGNATURE, signature));
        let metadata: Vec<_> = token.into_iter().chain(signature).chain([(CHECKS_REVOCATIONS, "true")]).collect();
        self.put(place, bytes, Protection::Bucket, &metadata, ATTEMPT_TIMEOUT)
    }

    fn sign(&self, key_arn: &str, digest: &Digest) -> Result<String> {
        let signature = self.wait(plangate_aws::sign(&self.kms, key_arn, digest));
        let signature = signature.map_err(|error| failed("Sign", &key_arn, &error))?;
        signature.ok_or_else(|| RunnerError::gate(format!("Sign of `{key_arn}` returned no signature")))
    }

    fn delete_same(&self, place: Place<'_>, bytes: &[u8]) -> Result<bool> {
        // The ETag of an encrypted object is no digest of its bytes, so it has to come with them.
        let etag = match self.wait(Self::get(&self.s3, place, bytes.len() as u64)) {
            Ok(Some((found, etag))) if found.bytes == bytes => etag,
            Ok(_) | Err(RunnerError::TooLarge { .. }) => return Ok(false),
            Err(error) => return Err(error),
        };
        let etag = etag.ok_or_else(|| RunnerError::gate(format!("GetObject of `{place}` returned no ETag")))?;
        let request = || self.s3.delete_object().bucket(place.bucket).key(place.key).if_match(&etag);
        let mut response = self.wait(request().send());
        if let Some(region) = response.as_ref().err().and_then(redirected_region) {
            let there = aws_sdk_s3::config::Builder::new().region(region);
            response = self.wait(request().customize().config_override(there).send());
        }
        match response {
            Ok(_) => Ok(true),
            // Another process has deleted, is writing or has replaced the object.
            Err(error) if matches!(status(&error), Some(404 | 409 | 412)) => Ok(false),
            Err(error) => Err(failed("DeleteObject", &place, &error)),
        }
    }

    fn lock_item(&self, item: LockItem<'_>) -> Result<Option<String>> {
        self.get_lock(item)
    }

    fn delete_same_lock_item(&self, item: LockItem<'_>, info: &str) -> Result<bool> {
        self.delete_lock(item, info)
    }

    fn claim(&self, place: Place<'_>, bytes: &[u8]) -> Result<Put> {
        match self.put(place, bytes, Protection::Bucket, &[(WRITER, &self.writer)], CLAIM_TIMEOUT) {
            Ok(Put::Perhaps) => Ok(if self.is_own(place)? { Put::Written { version_id: None } } else { Put::Exists }),
            // The network may have delivered it twice, and refused the second. Who cannot tell has not got it.
            Ok(Put::Exists) if matches!(self.is_own(place), Ok(true)) => Ok(Put::Written { version_id: None }),
            Ok(told) => Ok(told),
            // The last answer may have been lost as well.
            Err(error) => match self.is_own(place) {
                Ok(true) => Ok(Put::Written { version_id: None }),
                _ => Err(error),
            },
        }
    }
}
