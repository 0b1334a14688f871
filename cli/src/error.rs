//! The errors of the command line, with their messages, reason codes and exit codes.

use std::io;

use aws_sdk_s3::error::{ProvideErrorMetadata, SdkError};
use plangate_api::{ApiErrorBody, ErrorCode};
use plangate_aws::failed_call;
use plangate_base::digest::Digest;
use plangate_base::outside_call::{ConnectionFault, FailedCall, OutsideCall};
use plangate_bundle::BundleError;
use plangate_files::FileError;
use plangate_files::document_file::DocumentFile;
use plangate_http::SendError;
use plangate_records::audit::ChainError;

use crate::exit::Exit;
use crate::format::inert;

const EXPIRED: &str = "Your AWS credentials have probably expired: sign in again. That does not affect the run:\n";

/// Why a command failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum CliError {
    /// The arguments make no sense.
    #[error("{0}")]
    Usage(String),
    /// The API refused; its message contains the next step.
    #[error("{}", refusal(.0))]
    Refused(Box<ApiErrorBody>),
    /// The API refused for a reason of a later release.
    #[error("{message} ({reason})")]
    UnknownRefusal {
        /// The HTTP status.
        status: u16,
        /// The code, with control characters escaped.
        reason: String,
        /// The message, with control characters escaped.
        message: String,
    },
    /// The API has reported an upgrade for too long. This is no refusal, because commands go on after some of those.
    #[error(
        "plangate is still being upgraded after {minutes} minutes; ask its administrators to finish the upgrade \
         (docs/operate/upgrade.md#if-the-upgrade-is-interrupted), and then run this again"
    )]
    StillUpgrading { minutes: u64 },
    /// AWS refused the request before it reached plangate: a missing permission or an invalid signature.
    #[error("the request was refused with HTTP status {status}{}; {next}", in_parentheses(.message))]
    RequestRefused {
        /// The HTTP status.
        status: u16,
        /// The cause, if AWS names one.
        message: String,
        /// The call, if `message` is about it.
        call: Option<Box<FailedCall>>,
        /// What to do next.
        next: &'static str,
    },
    /// A response that is not one of plangate's API.
    #[error("unexpected response from `{place}` ({detail}); check PLANGATE_API and the version of this CLI")]
    UnexpectedResponse {
        /// The address.
        place: String,
        /// What was wrong, without the content of the response.
        detail: String,
    },
    /// There was no response, and the request changed nothing.
    #[error("no response from `{place}`: {detail}; {next}")]
    NoResponse {
        /// The address.
        place: String,
        /// How it failed.
        detail: String,
        /// What to do next.
        next: &'static str,
    },
    /// A store of the audit does not respond, or refuses.
    #[error("cannot read `{place}`: {detail}; {next}")]
    Store {
        /// The table or bucket.
        place: String,
        /// The service's code of the error, if it has named one.
        code: Option<String>,
        /// The call, if `detail` is about it.
        call: Option<Box<FailedCall>>,
        /// How it failed.
        detail: String,
        /// What to do next.
        next: &'static str,
    },
    /// IAM Identity Center or Slack does not respond, or refuses.
    #[error("{0}")]
    Directory(String),
    /// The response was lost, so the request may have taken effect.
    #[error(
        "the response was lost ({detail}), so the request may or may not have taken effect; check with `plangate show`"
    )]
    ResponseLost {
        /// How it failed.
        detail: String,
    },
    /// No credentials.
    #[error(
        "no AWS credentials: {detail}; set AWS_PROFILE or the AWS_* variables, or run `aws login` or `aws sso login`"
    )]
    Credentials {
        /// Which part of the credential chain failed, without its output.
        detail: String,
    },
    /// No SSH key has signed.
    #[error("{0}")]
    NotSigned(String),
    /// No region.
    #[error("no AWS region is configured: set AWS_REGION, or set a region in your AWS profile")]
    NoRegion,
    /// A request cannot be signed.
    #[error("the request cannot be signed: {0}")]
    Signing(String),
    /// The folder cannot be bundled.
    #[error("{}", with_reason(.0))]
    Bundle(#[from] BundleError),
    /// S3 refused the upload of the bundle.
    #[error("S3 refused the upload of the configuration with status {status}{}; {}", in_parentheses(.message), after_refused_upload(.message))]
    Upload {
        /// The HTTP status.
        status: u16,
        /// The error code of S3.
        message: String,
        /// The call that `message` is about.
        call: Option<Box<FailedCall>>,
    },
    /// The state of a workspace was not written.
    #[error("the state was not written: {0}; see docs/guides/migrate-by-hand.md")]
    StateNotWritten(String),
    /// The downloaded bytes do not have the expected digest.
    #[error(
        "the {what} has the digest {found} instead of {expected}; do not approve the run, and report this to your plangate administrators"
    )]
    DigestMismatch {
        /// What was downloaded.
        what: &'static str,
        /// The digest in the response or in the run's record.
        expected: Digest,
        /// The digest of the bytes.
        found: Digest,
    },
    /// The projection cannot be read.
    #[error(
        "the redacted plan cannot be read: {0}; update this CLI if your plangate installation is newer, and otherwise report this to \
         your plangate administrators"
    )]
    Projection(String),
    /// The digests of the audit chain do not fit together.
    #[error("the audit hash chain is broken: {0}; report this to your plangate administrators")]
    Chain(#[from] ChainError),
    /// The audit chain ends before the last status of the run's record.
    #[error(
        "the audit hash chain is broken: the run has the status `{status}`, but no audit event records that status; report this to \
         your plangate administrators"
    )]
    ChainCut {
        /// The status in the record.
        status: plangate_records::run::lifecycle::Status,
    },
    /// A file of the user has invalid content.
    #[error("`{path}`: {detail}")]
    File {
        /// The file.
        path: String,
        /// What is invalid.
        detail: String,
    },
    /// A file cannot be read.
    #[error("cannot read `{path}`: {source}")]
    Read {
        /// The file.
        path: String,
        /// How it failed.
        source: io::Error,
    },
    /// A file cannot be written.
    #[error("cannot write `{path}`: {source}")]
    Write {
        /// The file.
        path: String,
        /// How it failed.
        source: io::Error,
    },
    /// Standard output cannot be written.
    #[error("cannot write the output: {0}")]
    Output(io::Error),
    /// A run could not be followed any further. It has the exit code and the reason of `error`.
    #[error("{error}\n{}{continuation}", if error.is_about_credentials() { EXPIRED } else { "" })]
    Following {
        /// Why the run could not be read.
        error: Box<CliError>,
        /// That the run continues, and how to follow it again.
        continuation: String,
    },
    /// A service of this machine failed, such as its random number generator.
    #[error("{0}")]
    Machine(String),
}

impl From<FileError> for CliError {
    fn from(error: FileError) -> Self {
        match error {
            FileError::Invalid { path, detail } => Self::File { path, detail },
            FileError::Read { path, source } => Self::Read { path, source },
            FileError::Write { path, source } => Self::Write { path, source },
        }
    }
}

fn refusal(body: &ApiErrorBody) -> String {
    let message = inert(&body.message);
    let next = body.reason.next_step_for(&body.details);
    let approvers = body.details.get("approvers").and_then(|names| names.as_array()).into_iter().flatten();
    let approvers: Vec<String> = approvers.filter_map(|name| name.as_str()).map(inert).collect();
    let names = if approvers.is_empty() { String::new() } else { format!(": {}", approvers.join(", ")) };
    // The API's messages have the next step, and this program's own do not.
    if message.contains(next) {
        format!("{message}{names} ({})", body.reason)
    } else {
        format!("{message}; {next}{names} ({})", body.reason)
    }
}

fn with_reason(error: &BundleError) -> String {
    format!("{error} ({})", error.reason())
}

pub(crate) const CHECK_NETWORK: &str = "check PLANGATE_API, the network and any proxy in HTTPS_PROXY";

fn after_refused_upload(cause: &str) -> &'static str {
    if cause.contains("AccessDenied") {
        "if this repeats, a policy of your organization may deny presigned uploads (docs/operate/aws-account.md#organization-policies)"
    } else {
        "run the command again"
    }
}

fn in_parentheses(message: &str) -> String {
    if message.is_empty() { String::new() } else { format!(" (`{message}`)") }
}

impl CliError {
    /// The error for a file that cannot be read.
    pub(crate) fn read(path: impl Into<String>, source: io::Error) -> Self {
        Self::Read { path: path.into(), source }
    }

    /// The error for a response of the API without a required part.
    pub(crate) fn unexpected_response(detail: &str) -> Self {
        Self::UnexpectedResponse { place: "plangate".to_owned(), detail: detail.to_owned() }
    }

    /// A refusal that this program knows without the API, worded as the API does.
    pub(crate) fn refused(reason: ErrorCode, message: String) -> Self {
        Self::Refused(Box::new(ApiErrorBody { reason, message, details: serde_json::Value::Null }))
    }

    /// The error for a request that has got no response.
    pub(crate) fn no_response(place: &str, error: &SendError) -> Self {
        let (detail, next) = match error.fault {
            ConnectionFault::Tls | ConnectionFault::Proxy => {
                (format!("{} ({})", error.detail, error.fault), error.fault.advice())
            }
            _ => (error.detail.clone(), CHECK_NETWORK),
        };
        Self::NoResponse { place: place.to_owned(), detail, next }
    }

    /// The error for a response of a store that cannot be used.
    pub(crate) fn unusable_response(place: &str, detail: &str) -> Self {
        Self::Store { place: place.to_owned(), code: None, call: None, detail: detail.to_owned(), next: "try again" }
    }

    /// The error for a failed request to a store.
    pub(crate) fn store<E: ProvideErrorMetadata>(place: &str, error: &SdkError<E>) -> Self {
        Self::store_with(place, error, "check the name, the region, and that you are using the auditor role")
    }

    /// Like [`Self::store`], with the `advice` for an error whose cause has none.
    pub(crate) fn store_with<E: ProvideErrorMetadata>(place: &str, error: &SdkError<E>, advice: &'static str) -> Self {
        let call = failed_call(error);
        let advice = call.as_ref().and_then(OutsideCall::advice).unwrap_or(advice);
        let detail = match (&call, error) {
            (Some(call), _) => call.to_string(),
            (None, SdkError::TimeoutError(_)) => "the request timed out".to_owned(),
            (None, SdkError::DispatchFailure(_)) => "no AWS credentials, or a role that you cannot assume".to_owned(),
            (None, _) => "an unreadable response".to_owned(),
        };
        let call = call.as_ref().map(|call| Box::new(call.into()));
        Self::Store { place: place.to_owned(), code: error.code().map(str::to_owned), call, detail, next: advice }
    }

    /// Adds the line to the API's refusal of a document.
    pub(crate) fn in_document(mut self, file: &DocumentFile) -> Self {
        if let Self::Refused(body) = &mut self
            && body.reason == ErrorCode::InvalidDocument
        {
            body.message = file.locate(&body.message);
        }
        self
    }

    /// Adds that a run goes on, although this program can no longer follow it.
    pub(crate) fn while_following(self, continuation: String) -> Self {
        Self::Following { error: Box::new(self), continuation }
    }

    /// After requests that have succeeded, this means that the credentials have ended.
    const fn is_about_credentials(&self) -> bool {
        matches!(self, Self::Credentials { .. } | Self::RequestRefused { status: 401 | 403, .. })
    }

    /// The exit code for this error.
    pub(crate) fn exit(&self) -> Exit {
        match self {
            Self::Following { error, .. } => error.exit(),
            Self::Usage(_) => Exit::Usage,
            Self::Refused(body) if body.reason == ErrorCode::ApprovalsMissing => Exit::Waiting,
            Self::Refused(body) if body.reason.status() < 500 => Exit::Refused,
            Self::UnknownRefusal { status: 400..500, .. }
            | Self::RequestRefused { status: 400..500, .. }
            | Self::DigestMismatch { .. }
            | Self::Bundle(_) => Exit::Refused,
            _ => Exit::Error,
        }
    }

    /// The stable reason code for `--json`: that of the API, of the bundle, or of the kind of error.
    pub(crate) fn reason(&self) -> &str {
        match self {
            Self::Following { error, .. } => error.reason(),
            Self::Usage(_) => "usage",
            Self::Refused(body) => body.reason.code(),
            Self::UnknownRefusal { reason, .. } => reason,
            Self::StillUpgrading { .. } => ErrorCode::Unavailable.code(),
            Self::RequestRefused { .. } => "request-refused",
            Self::UnexpectedResponse { .. } => "answer-not-understood",
            Self::NoResponse { .. } | Self::Store { .. } | Self::Directory(_) => "no-answer",
            Self::ResponseLost { .. } => "answer-lost",
            Self::Credentials { .. } | Self::NoRegion | Self::Signing(_) => "credentials",
            Self::NotSigned(_) => "not-signed",
            Self::Bundle(error) => error.reason(),
            Self::Upload { .. } => "upload-refused",
            Self::StateNotWritten(_) => "state-not-written",
            Self::DigestMismatch { .. } => "digest-mismatch",
            Self::Projection(_) => "projection-unreadable",
            Self::Chain(_) | Self::ChainCut { .. } => "audit-chain-broken",
            Self::File { .. } => "file-invalid",
            Self::Read { .. } | Self::Write { .. } | Self::Output(_) => "input-output",
            Self::Machine(_) => "machine",
        }
    }

    /// Whether the API refused for this reason.
    pub(crate) fn is(&self, reason: ErrorCode) -> bool {
        self.refusal().is_some_and(|body| body.reason == reason)
    }

    /// The API's refusal, if the error is one.
    pub(crate) fn refusal(&self) -> Option<&ApiErrorBody> {
        match self {
            Self::Refused(body) => Some(body),
            Self::Following { error, .. } => error.refusal(),
            _ => None,
        }
    }

    /// The call of another service that the message names.
    pub(crate) fn call(&self) -> Option<&FailedCall> {
        match self {
            Self::RequestRefused { call, .. } | Self::Store { call, .. } | Self::Upload { call, .. } => call.as_deref(),
            Self::Following { error, .. } => error.call(),
            _ => None,
        }
    }

    /// Whether the reader of standard output has closed it, as `head` does. That needs no error message.
    pub(crate) fn is_closed_output(&self) -> bool {
        matches!(self, Self::Output(error) if error.kind() == io::ErrorKind::BrokenPipe)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refusal_contains_the_next_step_once() {
        let body = |message: &str| {
            Box::new(ApiErrorBody {
                reason: ErrorCode::DistinctApproverRequired,
                message: message.to_owned(),
                details: serde_json::Value::Null,
            })
        };
        assert_eq!(
            CliError::Refused(body("ana proposed this run")).to_string(),
            "ana proposed this run; ask someone else who is allowed to approve (distinct-approver-required)"
        );
        assert_eq!(
            CliError::Refused(body("no: ask someone else who is allowed to approve")).to_string(),
            "no: ask someone else who is allowed to approve (distinct-approver-required)"
        );
        let mut with_names = body("ana proposed this run");
        with_names.details = serde_json::json!({"approvers": ["ben", "cleo"]});
        assert!(
            CliError::Refused(with_names)
                .to_string()
                .contains("; ask someone else who is allowed to approve: ben, cleo (")
        );
        assert_eq!(CliError::Refused(body("x")).exit(), Exit::Refused);
    }

    #[test]
    fn unavailable_is_an_error_and_not_a_refusal() {
        let body =
            ApiErrorBody { reason: ErrorCode::Unavailable, message: "x".into(), details: serde_json::Value::Null };
        assert_eq!(CliError::Refused(Box::new(body)).exit(), Exit::Error);
    }
}
