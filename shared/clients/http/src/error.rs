//! Failures of requests, and of calls of a service.

use std::io::ErrorKind;

use plangate_base::outside_call::ConnectionFault;
use ureq::{Error, Timeout};

/// A request has no complete response.
#[derive(Debug)]
pub struct SendError {
    /// The cause, for programs.
    pub kind: SendErrorKind,
    /// Which part of the connection has failed.
    pub fault: ConnectionFault,
    /// Whether the server may have received the request.
    pub reached: bool,
    /// The cause, for people. It can contain text of the server.
    pub detail: String,
}

/// The causes of a [`SendError`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SendErrorKind {
    /// The time limit has passed.
    Timeout,
    /// The body of the response exceeds its limit.
    TooLarge,
    /// The address or a header is malformed.
    InvalidRequest,
    /// The client may not connect to this address.
    Forbidden,
    /// There is no connection, or it broke.
    Connection,
}

/// Carries the refusal of a resolver through ureq.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub(crate) struct Forbidden(pub(crate) String);

impl SendError {
    /// Whether the server's certificate was refused, for any reason. rustls reaches us as an I/O error with these words in its text.
    pub fn is_untrusted_certificate(&self) -> bool {
        self.detail.contains("invalid peer certificate")
    }

    pub(crate) fn unsent(kind: SendErrorKind, detail: impl ToString) -> Self {
        Self { kind, fault: ConnectionFault::Other, reached: false, detail: detail.to_string() }
    }
}

impl From<Error> for SendError {
    fn from(error: Error) -> Self {
        let kind = match &error {
            Error::Other(why) if why.is::<Forbidden>() => return Self::unsent(SendErrorKind::Forbidden, why),
            Error::Timeout(_) => SendErrorKind::Timeout,
            Error::Io(error) if error.kind() == ErrorKind::TimedOut => SendErrorKind::Timeout,
            Error::BodyExceedsLimit(_) => SendErrorKind::TooLarge,
            Error::BadUri(_) | Error::Http(_) => SendErrorKind::InvalidRequest,
            _ => SendErrorKind::Connection,
        };
        let unsent = match &error {
            Error::HostNotFound | Error::ConnectionFailed | Error::ConnectProxyFailed(_) | Error::Tls(_) => true,
            Error::Rustls(_) | Error::BadUri(_) | Error::TlsRequired | Error::InvalidProxyUrl => true,
            Error::Timeout(at) => matches!(at, Timeout::Resolve | Timeout::Connect),
            Error::Io(error) => matches!(
                error.kind(),
                ErrorKind::ConnectionRefused | ErrorKind::NetworkUnreachable | ErrorKind::HostUnreachable
            ),
            _ => false,
        };
        let detail = match &error {
            Error::HostNotFound => "the host was not found".to_owned(),
            Error::Timeout(_) => "no response in time".to_owned(),
            Error::Io(error) if error.kind() == ErrorKind::ConnectionRefused => "the connection was refused".to_owned(),
            Error::Io(error) if matches!(error.kind(), ErrorKind::UnexpectedEof | ErrorKind::ConnectionReset) => {
                "the connection was closed".to_owned()
            }
            Error::Protocol(_) => "the connection was closed during the response".to_owned(),
            // The message does not quote the address, because a presigned address is a credential.
            Error::BadUri(_) => "the URL is invalid".to_owned(),
            Error::BodyExceedsLimit(limit) => format!("the response has more than {limit} bytes"),
            other => other.to_string(),
        };
        let fault = match &error {
            Error::HostNotFound | Error::Timeout(Timeout::Resolve) => ConnectionFault::Dns,
            Error::ConnectProxyFailed(_) | Error::InvalidProxyUrl => ConnectionFault::Proxy,
            Error::Tls(_) | Error::Rustls(_) => ConnectionFault::Tls,
            _ if kind == SendErrorKind::Timeout => ConnectionFault::Timeout,
            _ => ConnectionFault::of(&error),
        };
        Self { kind, fault, reached: !unsent, detail }
    }
}

/// Why a call of Slack or a forge failed.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CallError {
    /// The service did not answer, or it wants to be called later. The call may have had its effect.
    #[error("{code}, temporarily")]
    Later {
        /// A short word for the log.
        code: String,
        /// After how many seconds the service may be called again, if it says so.
        after: Option<u32>,
    },
    /// The same call will fail again.
    #[error("{code}")]
    Never {
        /// A short word for the log and for people: `http_403`, for example.
        code: String,
    },
}

impl From<SendError> for CallError {
    fn from(error: SendError) -> Self {
        Self::later(match error.kind {
            SendErrorKind::Timeout => "timeout",
            _ if error.is_untrusted_certificate() => Self::UNTRUSTED_CERTIFICATE,
            _ => "no_answer",
        })
    }
}

impl CallError {
    /// The code of a call whose server's certificate was refused.
    pub const UNTRUSTED_CERTIFICATE: &'static str = "untrusted_certificate";

    /// The short word.
    pub fn code(&self) -> &str {
        match self {
            Self::Later { code, .. } | Self::Never { code } => code,
        }
    }

    /// A temporary failure without a time to wait.
    pub fn later(code: impl Into<String>) -> Self {
        Self::Later { code: code.into(), after: None }
    }

    /// A permanent failure.
    pub fn never(code: impl Into<String>) -> Self {
        Self::Never { code: code.into() }
    }

    /// The answer is not what the service documents. A proxy may have sent it.
    pub fn unreadable() -> Self {
        Self::later("unreadable_answer")
    }
}
