//! The errors that a verification can find, with codes for programs and texts for people.

use std::fmt;

use schemars::JsonSchema;
use serde::Serialize;

use crate::audit::archive::TamperingKind;

/// The place of an error.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Source {
    /// The table of events.
    Table,
    /// The archive.
    Archive,
    /// The table and the archive.
    Both,
    /// The item with the last event of the chain.
    End,
    /// The witnesses.
    Witnesses,
    /// The copies of the witnesses in another account.
    WitnessCopies,
    /// The signed approvals, and the lists of approvers.
    Approvals,
    /// The receipts of the runner, and the keys that sign them.
    Receipts,
    /// The pages and projections of `plangate audit evidence`.
    Evidence,
}

/// The source that proves an error.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "audit-report.v1.teller", deny_unknown_fields)]
pub enum Evidence {
    /// The archive.
    Archive,
    /// The item with the last event of the chain.
    End,
    /// The audit checkpoint with this number.
    Witness(u64),
    /// The copy of the audit checkpoint with this number, in another account.
    WitnessCopy(u64),
    /// An event in a workspace audit log.
    Event {
        /// The workspace audit log.
        chain: String,
        /// The number of the event.
        seq: u64,
    },
}

/// The errors.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(tag = "code", rename_all = "kebab-case")]
#[schemars(rename = "audit-report.v1.fault", deny_unknown_fields)]
pub enum Fault {
    /// The stored bytes are not an audit event.
    Unreadable {
        /// The reason.
        why: String,
    },
    /// The event was changed.
    Changed,
    /// The event is missing, but the chain has later ones.
    Missing,
    /// The event was inserted: the chain already has an event with this number.
    Inserted,
    /// The stored bytes are a valid event from another position, or an older copy.
    Replaced {
        /// The event that was found instead.
        by: String,
    },
    /// The event is valid, but does not link to the previous one.
    Unlinked,
    /// This event and all later ones were replaced, with matching digests. Another source contains the original.
    Rewritten {
        /// The source of the original.
        teller: Evidence,
    },
    /// This event and all later ones are missing.
    CutOff {
        /// The source that contains them.
        teller: Evidence,
    },
    /// The chain has events after its recorded end. They were added, or the end was set back.
    BeyondTheEnd,
    /// The event is not in the archive, although it is old enough.
    NotArchived,
    /// The locked object has later versions or delete markers. The oldest version is valid.
    Covered {
        /// The number of versions and markers.
        later_versions: u64,
    },
    /// No workspace audit log records the start of this run.
    NeverOpened,
    /// The object belongs to no chain.
    Stray,
    /// The control plane itself detected the tampering.
    Noticed {
        /// The kind.
        kind: TamperingKind,
    },
    /// The run was applied, and its workspace required signatures that are missing or invalid.
    ApprovalNotSigned {
        /// The reason.
        why: String,
    },
    /// The workspace's approver list is invalid, so no signatures of its runs could be verified.
    ApproversInvalid {
        /// The reason.
        why: String,
    },
    /// A receipt of the run has no valid signature of its phase's role, or is missing.
    ReceiptNotSigned {
        /// The reason.
        why: String,
    },
    /// A signed receipt of the run differs from the events.
    ReceiptContradicts {
        /// The difference.
        why: String,
    },
    /// A file of the evidence is missing, or does not follow from the events.
    EvidenceInvalid {
        /// The reason.
        why: String,
    },
}

/// The first error of a chain.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
pub struct Finding {
    /// The chain, or the key of an object that belongs to none.
    pub chain: String,
    /// The number of the event, or 0.
    pub seq: u64,
    /// Where the error was found.
    pub source: Source,
    /// The error.
    pub fault: Fault,
}

impl fmt::Display for Source {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Table => "in the table",
            Self::Archive => "in the archive",
            Self::Both => "in the table and the archive",
            Self::End => "in the table's record of the last event",
            Self::Witnesses => "among the audit checkpoints",
            Self::WitnessCopies => "among the copies of the audit checkpoints",
            Self::Approvals => "in the signed approvals",
            Self::Receipts => "in the receipts",
            Self::Evidence => "in the evidence",
        })
    }
}

impl fmt::Display for Evidence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Archive => f.write_str("the archive"),
            Self::End => f.write_str("the table's record of the last event"),
            Self::Witness(seq) => write!(f, "audit checkpoint {seq}"),
            Self::WitnessCopy(seq) => write!(f, "the copy of audit checkpoint {seq}"),
            Self::Event { chain, seq } => write!(f, "event {seq} of `{chain}`"),
        }
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Unreadable { why } => write!(f, "cannot be read: {why}"),
            Self::Changed => f.write_str("was changed"),
            Self::Missing => f.write_str("is missing"),
            Self::Inserted => f.write_str("was inserted: an event with this number already exists"),
            Self::Replaced { by } => write!(f, "was replaced by `{by}`"),
            Self::Unlinked => f.write_str("does not link to the previous event"),
            Self::Rewritten { teller } => write!(f, "was rewritten: {teller} has a different version"),
            Self::CutOff { teller } => write!(f, "was removed with all later events: {teller} shows that it existed"),
            Self::BeyondTheEnd => f.write_str(
                "comes after the recorded last event: it was inserted, or the record of the last event was set back. Either can mean tampering, so find out who wrote to plangate's DynamoDB tables",
            ),
            Self::NotArchived => f.write_str("is missing: it was never archived"),
            Self::Covered { later_versions } => {
                write!(f, "was overwritten or deleted: its S3 object has {later_versions} later versions")
            }
            Self::NeverOpened => f.write_str("was inserted: no workspace audit log records the start of this run"),
            Self::Stray => f.write_str("was inserted: it belongs to no audit chain"),
            Self::ApprovalNotSigned { why } => write!(f, "was applied without the required signatures: {why}"),
            Self::ApproversInvalid { why } => write!(f, "has an invalid approver list: {why}"),
            Self::ReceiptNotSigned { why } => {
                write!(f, "has a runner receipt that was not signed by the role of its phase: {why}")
            }
            Self::ReceiptContradicts { why } => write!(f, "differs from a signed runner receipt: {why}"),
            Self::EvidenceInvalid { why } => write!(f, "is not valid evidence: {why}"),
            Self::Noticed { kind } => {
                let what = match kind {
                    TamperingKind::Modified => "overwritten in the table",
                    TamperingKind::Removed => "removed from the table",
                    TamperingKind::Different => "different in the archive and the table",
                    TamperingKind::Missing => "missing from the table",
                    TamperingKind::Invalid => "invalid, or different from its digest",
                };
                write!(f, "was detected by plangate to be {what}")
            }
        }
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { chain, seq, source, fault } = self;
        match (source, seq) {
            (Source::Approvals | Source::Receipts | Source::Evidence, _) => write!(f, "`{chain}` {fault}"),
            (_, 0) => write!(f, "`{chain}` {source} {fault}"),
            (Source::Witnesses, _) => write!(f, "audit checkpoint {seq} {fault}"),
            (Source::WitnessCopies, _) => write!(f, "the copy of audit checkpoint {seq} {fault}"),
            (Source::End, _) if matches!(fault, Fault::BeyondTheEnd) => write!(f, "event {seq} of `{chain}` {fault}"),
            (Source::End, _) => {
                write!(f, "the record of the last event of `{chain}` (event {seq}) {fault}")
            }
            _ => write!(f, "event {seq} of `{chain}` {source} {fault}"),
        }
    }
}
