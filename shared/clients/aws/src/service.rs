//! Calls of services of which plangate uses one to three operations. An SDK crate takes one to two minutes to compile,
//! so these requests are written here. Signing, retries, time-outs and connections are the SDK's, as for all
//! other calls.

use std::fmt::Debug;

use aws_config::SdkConfig;
use aws_runtime::auth::SigV4OperationSigningConfig;
use aws_runtime::auth::sigv4::{SCHEME_ID, SigV4AuthScheme};
use aws_runtime::invocation_id::InvocationIdInterceptor;
use aws_runtime::recursion_detection::RecursionDetectionInterceptor;
use aws_runtime::request_info::RequestInfoInterceptor;
use aws_runtime::retries::classifiers::AwsErrorCodeClassifier;
use aws_runtime::service_clock_skew::{ServiceClockSkewClassifier, ServiceClockSkewInterceptor};
use aws_runtime::user_agent::{ApiMetadata, UserAgentInterceptor};
use aws_smithy_runtime::client::http::connection_poisoning::ConnectionPoisoningInterceptor;
use aws_smithy_runtime::client::orchestrator::operation::Operation;
use aws_smithy_runtime::client::retries::classifiers::{HttpStatusCodeClassifier, TransientErrorClassifier};
use aws_smithy_runtime::client::stalled_stream_protection::StalledStreamProtectionInterceptor;
use aws_smithy_runtime_api::box_error::BoxError;
use aws_smithy_runtime_api::client::auth::static_resolver::StaticAuthSchemeOptionResolver;
use aws_smithy_runtime_api::client::auth::{AuthSchemeOptionResolverParams, SharedAuthSchemeOptionResolver};
use aws_smithy_runtime_api::client::endpoint::{EndpointResolverParams, SharedEndpointResolver};
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse, OrchestratorError, SensitiveOutput};
use aws_smithy_runtime_api::client::result::SdkError;
use aws_smithy_runtime_api::client::runtime_components::RuntimeComponentsBuilder;
use aws_smithy_runtime_api::client::runtime_plugin::{SharedRuntimePlugin, StaticRuntimePlugin};
use aws_smithy_types::body::SdkBody;
use aws_smithy_types::config_bag::Layer;
use aws_smithy_types::error::ErrorMetadata;
use aws_types::SigningName;
use aws_types::region::SigningRegion;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::endpoint::ServiceEndpoint;
use crate::xml;

/// Why a call has no answer.
pub type CallError = SdkError<ErrorMetadata, HttpResponse>;

/// The names of a service.
#[derive(Debug, Clone, Copy)]
pub struct Names {
    /// Its id in the SDK's configuration: `CloudWatch Logs` for `AWS_ENDPOINT_URL_CLOUDWATCH_LOGS`.
    pub id: &'static str,
    /// In host names. Its last part is in signatures.
    pub host: &'static str,
    /// In front of the operation in `X-Amz-Target`.
    pub target: &'static str,
}

/// A request before it is signed.
#[derive(Debug)]
pub struct Post {
    /// The path.
    pub path: String,
    /// The headers of the operation.
    pub headers: Vec<(&'static str, String)>,
    /// The content.
    pub body: Vec<u8>,
}

/// A client of one service.
#[derive(Debug, Clone)]
pub struct Service {
    names: Names,
    settings: SharedRuntimePlugin,
}

impl Service {
    /// The service under this configuration.
    pub fn new(config: &SdkConfig, names: Names) -> Self {
        Self { names, settings: SharedRuntimePlugin::new(settings(config, names)) }
    }

    /// Calls an operation whose input and answer are JSON.
    pub async fn call<A>(&self, operation: &'static str, input: &impl Serialize) -> Result<A, CallError>
    where
        A: DeserializeOwned + Debug + Send + Sync + 'static,
    {
        let body = serde_json::to_vec(input).map_err(SdkError::construction_failure)?;
        let headers = vec![
            ("content-type", "application/x-amz-json-1.1".to_owned()),
            ("x-amz-target", format!("{}.{operation}", self.names.target)),
        ];
        let read = |answer: &HttpResponse| serde_json::from_slice(answer.body().bytes()?).ok();
        self.send(operation, Post { path: "/".to_owned(), headers, body }, read).await
    }

    /// Sends a request. An answer that `read` does not understand is an error without a code, as it is for the SDK.
    pub async fn send<A>(
        &self,
        operation: &'static str,
        request: Post,
        read: fn(&HttpResponse) -> Option<A>,
    ) -> Result<A, CallError>
    where
        A: Debug + Send + Sync + 'static,
    {
        self.send_as("POST", operation, request, read).await
    }

    /// The same with another HTTP method than `POST`.
    pub(crate) async fn send_as<A>(
        &self,
        method: &'static str,
        operation: &'static str,
        request: Post,
        read: fn(&HttpResponse) -> Option<A>,
    ) -> Result<A, CallError>
    where
        A: Debug + Send + Sync + 'static,
    {
        let read = move |answer: &HttpResponse| {
            let read = if answer.status().is_success() {
                read(answer).ok_or_else(ErrorMetadata::default)
            } else {
                Err(error(answer))
            };
            read.map_err(OrchestratorError::operation)
        };
        Operation::builder()
            .service_name(self.names.host)
            .operation_name(operation)
            .runtime_plugin(self.settings.clone())
            .serializer(move |request: Post| unsigned(method, request))
            .deserializer(read)
            .build()
            .invoke(request)
            .await
    }
}

/// What an SDK client is made of, besides the operations.
fn settings(config: &SdkConfig, names: Names) -> StaticRuntimePlugin {
    let mut layer = Layer::new(names.id);
    layer
        .store_put(ApiMetadata::new(names.host, env!("CARGO_PKG_VERSION")))
        .store_put(AuthSchemeOptionResolverParams::new(()))
        .store_put(EndpointResolverParams::new(()))
        // Keeps the content of answers out of the SDK's traces.
        .store_put(SensitiveOutput)
        .store_put(SigV4OperationSigningConfig::default())
        .store_put(SigningName::from_static(names.host.rsplit('.').next().unwrap_or(names.host)))
        .store_or_unset(config.region().cloned().map(SigningRegion::from))
        .store_or_unset(config.app_name().cloned());
    // What is not configured keeps the SDK's default, which unsetting would remove.
    if let Some(retries) = config.retry_config() {
        layer.store_put(retries.clone());
    }
    if let Some(timeouts) = config.timeout_config() {
        layer.store_put(timeouts.clone());
    }
    if let Some(protection) = config.stalled_stream_protection() {
        layer.store_put(protection);
    }
    let mut components = RuntimeComponentsBuilder::new(names.id)
        .with_http_client(config.http_client())
        .with_sleep_impl(config.sleep_impl())
        .with_time_source(config.time_source())
        .with_identity_cache(config.identity_cache())
        .with_endpoint_resolver(Some(SharedEndpointResolver::new(ServiceEndpoint::new(config, names.id, names.host))))
        .with_auth_scheme(SigV4AuthScheme::new())
        .with_auth_scheme_option_resolver(Some(SharedAuthSchemeOptionResolver::new(
            StaticAuthSchemeOptionResolver::new(vec![SCHEME_ID]),
        )))
        .with_interceptor(ConnectionPoisoningInterceptor::new())
        .with_interceptor(StalledStreamProtectionInterceptor::default())
        .with_interceptor(ServiceClockSkewInterceptor::new())
        .with_interceptor(RequestInfoInterceptor::new())
        .with_interceptor(UserAgentInterceptor::new())
        .with_interceptor(InvocationIdInterceptor::new())
        .with_interceptor(RecursionDetectionInterceptor::new())
        .with_retry_classifier(HttpStatusCodeClassifier::default())
        .with_retry_classifier(TransientErrorClassifier::<ErrorMetadata>::new())
        .with_retry_classifier(AwsErrorCodeClassifier::<ErrorMetadata>::new())
        .with_retry_classifier(ServiceClockSkewClassifier::<ErrorMetadata>::new());
    if let Some(credentials) = config.credentials_provider() {
        components.set_identity_resolver(SCHEME_ID, credentials);
    }
    StaticRuntimePlugin::new().with_config(layer.freeze()).with_runtime_components(components)
}

fn unsigned(method: &str, request: Post) -> Result<HttpRequest, BoxError> {
    let mut http = HttpRequest::new(SdkBody::from(request.body));
    http.set_method(method)?;
    http.set_uri(request.path)?;
    for (name, value) in request.headers {
        http.headers_mut().try_insert(name, value)?;
    }
    Ok(http)
}

fn error(answer: &HttpResponse) -> ErrorMetadata {
    error_code(answer).map_or_else(ErrorMetadata::default, |code| ErrorMetadata::builder().code(code).build())
}

/// The error that a service names, in a header or in its answer: `namespace#Code:address` at its longest.
pub(crate) fn error_code(answer: &HttpResponse) -> Option<String> {
    let body: Value = answer.body().bytes().and_then(|body| serde_json::from_slice(body).ok()).unwrap_or_default();
    let in_xml = answer.body().bytes().and_then(|body| xml::text(str::from_utf8(body).ok()?, "Code"));
    let named = answer
        .headers()
        .get("x-amzn-errortype")
        .or_else(|| ["code", "__type"].iter().find_map(|name| body.get(name)?.as_str()))
        .or(in_xml.as_deref());
    named?.split(':').next()?.rsplit('#').next().map(str::to_owned)
}
