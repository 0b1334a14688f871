//! The kinds of problems, and who has to act on each.

use plangate_records::run::wording::State;

/// How a change is held back.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Hold {
    /// Someone has to lift or fix it.
    Blocked,
    /// An approver has to decide.
    NeedsApproval,
    /// It continues by itself.
    Waiting,
}

impl Hold {
    /// The label, in lower case.
    pub const fn in_words(self) -> &'static str {
        match self {
            Self::Blocked => "blocked",
            Self::NeedsApproval => "needs approval",
            Self::Waiting => "waiting",
        }
    }

    /// The state whose color it has.
    pub const fn state(self) -> State {
        match self {
            Self::Blocked => State::Failed,
            Self::NeedsApproval => State::Waiting,
            Self::Waiting => State::Running,
        }
    }
}

/// The kinds of problems, in the order in which people have to deal with them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[expect(missing_docs, reason = "the table in `row` describes each of them")]
pub enum ProblemKind {
    CredentialRefused,
    CertificateUntrusted,
    RateLimited,
    Left,
    Unknown,
    Damaged,
    Quarantined,
    Locked,
    AllFrozen,
    Frozen,
    ApplyFailed,
    AwaitingState,
    MergeMissesRequirement,
    Failed,
    MergeRolledBack,
    MergeRejected,
    MergeCanceled,
    Ahead,
    MergeExpired,
    Expired,
    MergeUnplanned,
    MergeReady,
    MergeHeldBack,
    Partial,
    Behind,
    ChangedInputs,
    Drifted,
    DriftCheckFailed,
    Adopted,
    Verified,
    Reserved,
    MergeWaiting,
    Stop,
    Paused,
}

impl ProblemKind {
    const fn row(self) -> (&'static str, Hold, &'static str) {
        match self {
            Self::CredentialRefused => ("credential-refused", Hold::Blocked, "credential refused"),
            Self::CertificateUntrusted => ("certificate-untrusted", Hold::Blocked, "certificate not trusted"),
            Self::RateLimited => ("rate-limited", Hold::Waiting, "rate limited"),
            Self::Left => ("left", Hold::Blocked, "left plangate"),
            Self::Unknown => ("unknown", Hold::Blocked, "unknown"),
            Self::Damaged => ("damaged", Hold::Blocked, "damaged record"),
            Self::Quarantined => ("quarantined", Hold::Blocked, "quarantined"),
            Self::Locked => ("locked", Hold::Blocked, "locked"),
            Self::AllFrozen => ("frozen", Hold::Blocked, "frozen"),
            Self::Frozen => ("frozen", Hold::Blocked, "frozen"),
            Self::ApplyFailed => ("apply-failed", Hold::Blocked, "apply failed"),
            Self::AwaitingState => ("awaiting-state", Hold::Blocked, "awaiting state"),
            Self::MergeMissesRequirement => ("unapplied", Hold::Blocked, "merge misses a requirement"),
            Self::Failed => ("failed", Hold::Blocked, "last run failed"),
            Self::MergeRolledBack => ("unapplied", Hold::Blocked, "merge rolled back"),
            Self::MergeRejected => ("unapplied", Hold::Blocked, "merge rejected"),
            Self::MergeCanceled => ("unapplied", Hold::Blocked, "merge canceled"),
            Self::Ahead => ("ahead", Hold::NeedsApproval, "ahead of its branch"),
            Self::MergeExpired => ("unapplied", Hold::NeedsApproval, "plan expired"),
            Self::Expired => ("expired", Hold::NeedsApproval, "plan expired"),
            Self::MergeUnplanned => ("unapplied", Hold::Blocked, "merge not planned"),
            Self::MergeReady => ("unapplied", Hold::Blocked, "merge not applied"),
            Self::MergeHeldBack => ("unapplied", Hold::Blocked, "merge not applied"),
            Self::Partial => ("partial", Hold::NeedsApproval, "partially applied"),
            Self::Behind => ("behind", Hold::Blocked, "behind its branch"),
            Self::ChangedInputs => ("changed-inputs", Hold::NeedsApproval, "behind its inputs"),
            Self::Drifted => ("drifted", Hold::NeedsApproval, "drifted"),
            Self::DriftCheckFailed => ("drift-check-failed", Hold::Blocked, "drift checks fail"),
            Self::Adopted => ("adopted", Hold::NeedsApproval, "state not verified"),
            Self::Verified => ("verified", Hold::Blocked, "old state not retired"),
            Self::Reserved => ("reserved", Hold::Waiting, "reserved"),
            Self::MergeWaiting => ("unapplied", Hold::Waiting, "merge not applied"),
            Self::Stop => ("stop", Hold::NeedsApproval, "stopped change"),
            Self::Paused => ("paused", Hold::NeedsApproval, "auto-approval paused"),
        }
    }

    pub(crate) const fn code(self) -> &'static str {
        self.row().0
    }

    pub(crate) const fn hold(self) -> Hold {
        self.row().1
    }

    /// The status of a workspace whose first problem this is.
    pub(crate) const fn label(self) -> &'static str {
        self.row().2
    }

    /// Whether no run of the workspace can continue.
    pub(crate) const fn halts_runs(self) -> bool {
        matches!(self, Self::Left | Self::Damaged | Self::Quarantined | Self::Locked | Self::AllFrozen | Self::Frozen)
    }

    pub(crate) const fn is_withdrawn_merge(self) -> bool {
        matches!(self, Self::MergeRolledBack | Self::MergeRejected | Self::MergeCanceled)
    }
}
