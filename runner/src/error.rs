//! Why a phase ended early: for the receipt, or, where not even a receipt can be written, for the log.

use std::fmt::Display;

use plangate_base::outside_call::Denial;
use plangate_base::untrusted::UntrustedError;
use plangate_bundle::BundleError;
use plangate_records::failure::{FailureCause, FailureReason};
use plangate_records::protocol::receipt::PhaseFailure;

/// The most denied calls that a failure names.
pub(crate) const MAX_DENIALS: usize = 10;

/// The runner's one error.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum RunnerError {
    /// The phase failed, and its receipt says so.
    #[error("{}: {detail}", reason.code())]
    Failed {
        /// The stable code.
        reason: FailureReason,
        /// One line for people: names, codes and digests, never a value.
        detail: String,
        /// The file of the engine's first error.
        file: Option<String>,
        /// The cause, if it is not an error in the configuration.
        cause: Option<FailureCause>,
        /// The denied calls behind it.
        denied: Vec<Denial>,
    },
    /// An object has more bytes than it may.
    #[error("`{place}` exceeds the size limit of {limit} bytes")]
    TooLarge {
        /// Where it stands.
        place: String,
        /// The most that it may have.
        limit: u64,
    },
    /// The runner cannot even write a receipt.
    #[error("{detail}")]
    Unusable {
        /// What is missing or wrong.
        detail: String,
    },
}

impl RunnerError {
    /// A phase's failure for `reason`.
    pub fn failed(reason: FailureReason, detail: impl Display) -> Self {
        Self::failed_in(None, reason, detail)
    }

    /// Like [`Self::failed`], if the engine has reported an error in `file`.
    pub fn failed_in(file: Option<&str>, reason: FailureReason, detail: impl Display) -> Self {
        Self::Failed {
            reason,
            detail: detail.to_string(),
            file: file.map(str::to_owned),
            cause: None,
            denied: Vec::new(),
        }
    }

    /// The runner's own refusal of a plan, which would only happen again with the same files.
    pub fn refused(detail: impl Display) -> Self {
        Self::failed(FailureReason::PlanErrored, detail).caused_by(Some(FailureCause::Refused))
    }

    /// The same with a cause.
    #[must_use]
    pub fn caused_by(mut self, known: Option<FailureCause>) -> Self {
        if let Self::Failed { cause, .. } = &mut self {
            *cause = known;
        }
        self
    }

    /// The same with these denied calls. They are its cause, unless it has one.
    #[must_use]
    pub fn with_denials(mut self, denials: impl IntoIterator<Item = Denial>) -> Self {
        if let Self::Failed { cause, denied, .. } = &mut self {
            for denial in denials {
                cause.get_or_insert(FailureCause::PermissionDenied);
                if denied.len() < MAX_DENIALS && !denied.contains(&denial) {
                    denied.push(denial);
                }
            }
        }
        self
    }

    /// The denied calls behind it.
    pub fn denials(&self) -> Vec<Denial> {
        match self {
            Self::Failed { denied, .. } => denied.clone(),
            Self::TooLarge { .. } | Self::Unusable { .. } => Vec::new(),
        }
    }

    /// A failure of something that should not fail: the platform, a file of our own, a service.
    pub fn gate(detail: impl Display) -> Self {
        Self::failed(FailureReason::GateError, detail)
    }

    /// Something without which there is no receipt.
    pub fn unusable(detail: impl Display) -> Self {
        Self::Unusable { detail: detail.to_string() }
    }

    /// Whether it is a phase's failure for `reason`.
    pub fn is(&self, reason: FailureReason) -> bool {
        matches!(self, Self::Failed { reason: found, .. } if *found == reason)
    }

    /// The same with another reason, for callers that know what it means.
    #[must_use]
    pub fn because(self, reason: FailureReason) -> Self {
        match self {
            Self::Failed { detail, file, cause, denied, .. } => Self::Failed { reason, detail, file, cause, denied },
            large @ Self::TooLarge { .. } => Self::failed(reason, large)
                .caused_by((reason == FailureReason::PlanErrored).then_some(FailureCause::Refused)),
            other @ Self::Unusable { .. } => other,
        }
    }

    /// As it stands in a receipt: one line of at most 500 characters.
    #[must_use]
    pub fn for_receipt(&self) -> PhaseFailure {
        let (reason, detail, file, cause) = match self {
            Self::Failed { reason, detail, file, cause, .. } => (*reason, detail.clone(), file.clone(), *cause),
            Self::TooLarge { .. } => (FailureReason::GateError, self.to_string(), None, Some(FailureCause::Refused)),
            Self::Unusable { .. } => (FailureReason::GateError, self.to_string(), None, None),
        };
        let detail = detail.chars().map(|c| if c.is_control() { ' ' } else { c }).take(500).collect();
        PhaseFailure { reason, detail, file, cause, progress: None, denied: self.denials() }
    }
}

/// A failure of a file or folder of the runner's own.
pub(crate) fn io(what: &'static str) -> impl FnOnce(std::io::Error) -> RunnerError {
    move |error| RunnerError::gate(format!("cannot {what}: {}", error.kind()))
}

impl From<BundleError> for RunnerError {
    fn from(error: BundleError) -> Self {
        let reason = match &error {
            BundleError::DigestMismatch { .. } => FailureReason::BundleInvalid,
            BundleError::ModuleNotCaptured { .. } => FailureReason::ModuleNotCaptured,
            BundleError::LockFileMissing { .. }
            | BundleError::LockFileWithoutH1 { .. }
            | BundleError::LockFileOfOtherEngine { .. } => FailureReason::LockFileInvalid,
            BundleError::Outputs { reason, .. } => *reason,
            BundleError::Io { .. } => FailureReason::GateError,
            _ => FailureReason::BundleRefused,
        };
        Self::failed(reason, error)
    }
}

impl From<UntrustedError> for RunnerError {
    fn from(error: UntrustedError) -> Self {
        Self::failed(FailureReason::OrderInvalid, error)
    }
}

/// The result of everything that may end a phase.
pub type Result<T, E = RunnerError> = std::result::Result<T, E>;
