//! Sends the AWS SDK's requests with the CLI's own HTTP client, so that all requests use the same proxy and certificates.

use std::sync::LazyLock;
use std::time::Duration;

use aws_smithy_runtime_api::client::http::{
    HttpConnector, HttpConnectorFuture, SharedHttpClient, SharedHttpConnector, http_client_fn,
};
use aws_smithy_runtime_api::client::orchestrator::{HttpRequest, HttpResponse};
use aws_smithy_runtime_api::client::result::ConnectorError;
use aws_smithy_types::body::SdkBody;
use aws_smithy_types::byte_stream::ByteStream;
use http::{Method, Request, Response};
use plangate_base::outside_call::ConnectionFault;
use plangate_http::{SendError, SendErrorKind, WorkstationClient};

/// Enough for the largest state on a slow connection.
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(600);
const MAX_RESPONSE_BYTES: u64 = 1 << 30;

static CLIENT: LazyLock<WorkstationClient> = LazyLock::new(WorkstationClient::default);

/// Why a request of the SDK got no response. It contains no credential.
#[derive(Debug, thiserror::Error)]
#[error("no response from `{host}`: {detail}")]
struct Unreachable {
    host: String,
    detail: String,
    source: ConnectionFault,
}

pub(super) fn http_client() -> SharedHttpClient {
    let client = http_client_fn(|settings, _| {
        let timeout = settings.read_timeout().unwrap_or(DEFAULT_TIMEOUT);
        SharedHttpConnector::new(Connector { connect_timeout: settings.connect_timeout(), timeout })
    });
    plangate_aws::observed(client, super::verbose::report)
}

/// Returns the network problem behind an error of the SDK, if there is one.
pub(crate) fn network_cause(error: &(dyn std::error::Error + 'static)) -> Option<String> {
    std::iter::successors(Some(error), |error| error.source())
        .find(|error| error.is::<Unreachable>())
        .map(ToString::to_string)
}

#[derive(Debug, Clone, Copy)]
struct Connector {
    connect_timeout: Option<Duration>,
    timeout: Duration,
}

impl HttpConnector for Connector {
    fn call(&self, request: HttpRequest) -> HttpConnectorFuture {
        let connector = *self;
        HttpConnectorFuture::new(async move {
            let (head, body) = request.try_into_http1x().map_err(unexpected)?.into_parts();
            let host = head.uri.host().unwrap_or_default().to_owned();
            let request =
                Request::from_parts(head, ByteStream::new(body).collect().await.map_err(unexpected)?.to_vec());

            match tokio::task::spawn_blocking(move || connector.send(request)).await.map_err(unexpected)? {
                Ok(response) => HttpResponse::try_from(response).map_err(unexpected),
                Err(SendError { kind, detail, fault, .. }) => {
                    let cause = Box::new(Unreachable { host, detail, source: fault });
                    Err(match kind {
                        SendErrorKind::Timeout => ConnectorError::timeout(cause),
                        SendErrorKind::Connection => ConnectorError::io(cause),
                        _ => ConnectorError::user(cause),
                    })
                }
            }
        })
    }
}

impl Connector {
    fn send(self, request: Request<Vec<u8>>) -> Result<Response<SdkBody>, SendError> {
        let received = if [Method::GET, Method::HEAD, Method::DELETE].contains(request.method()) {
            CLIENT.send_to_any(request.map(drop), self.connect_timeout, self.timeout)?
        } else {
            CLIENT.send_to_any(request, self.connect_timeout, self.timeout)?
        };
        Ok(received.into_http(MAX_RESPONSE_BYTES)?.map(SdkBody::from))
    }
}

fn unexpected(error: impl std::error::Error + Send + Sync + 'static) -> ConnectorError {
    ConnectorError::other(Box::new(error), None)
}
