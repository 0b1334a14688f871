//! Why a list of approvers or a signed approval does not count.

use plangate_base::ids::Person;
use plangate_base::time::Timestamp;
use plangate_records::protocol::approvers::SIGNATURES;

use crate::key::KeyError;
use crate::signature::SignatureError;
use crate::statement::StatementError;

/// The most keys of a list.
pub(crate) const KEYS: usize = 64;

/// How many people must be in each version and sign the next one, so that no single person can change the list.
pub(crate) const FOR_A_CHANGE: usize = 2;

/// Why a list of approvers does not count.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("version {version} of the approver list {problem}")]
pub struct ApproversError {
    /// The version.
    pub version: u32,
    /// What is wrong.
    pub problem: ListProblem,
}

/// What is wrong with a version of the list.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ListProblem {
    /// A later version exists.
    #[error("is missing, although a later version exists")]
    Missing,
    /// The text does not follow its schema.
    #[error("cannot be read: {0}")]
    Malformed(String),
    /// The list belongs to another workspace, or to another place in the chain.
    #[error("belongs to another workspace or has another version number")]
    Misplaced,
    /// The digest of the previous version is missing or wrong.
    #[error("does not contain the digest of the previous version")]
    Previous,
    /// A key cannot be used.
    #[error("has an unusable SSH key for {person}: {error}")]
    Key {
        /// The owner.
        person: Person,
        /// Why.
        error: KeyError,
    },
    /// A key appears twice.
    #[error("contains the key {0} twice")]
    RepeatedKey(String),
    /// There are too few people, or too many keys.
    #[error("must have at least {FOR_A_CHANGE} people, and at most {KEYS} keys")]
    Size,
    /// `required` does not fit the people.
    #[error(
        "requires an impossible number of signatures: `required` must be between 1 and the number of people in the \
         list, and at most {SIGNATURES}. It can be 0 in any version but the first"
    )]
    Required,
    /// Too few people of the previous version have signed.
    #[error("is not signed by enough approvers from the previous version: {0}")]
    Signatures(Missing),
}

/// How many people have signed, and why other signatures do not count.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{required} must sign, but {signed} did{}", first_problem(.problem.as_deref()))]
pub struct Missing {
    /// How many people must sign.
    pub required: usize,
    /// How many have signed.
    pub signed: usize,
    /// Why the first signature that does not count is invalid.
    pub problem: Option<Box<ApprovalError>>,
}

fn first_problem(problem: Option<&ApprovalError>) -> String {
    problem.map(|problem| format!("; one signature is not valid: {problem}")).unwrap_or_default()
}

/// Why a signed approval does not count.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ApprovalError {
    /// The signature is invalid.
    #[error(transparent)]
    Signature(#[from] SignatureError),
    /// The signed text is not a statement.
    #[error(transparent)]
    Statement(#[from] StatementError),
    /// The approval is for something else.
    #[error("the signed approval is for another {0}")]
    Other(&'static str),
    /// The time of the signature is in the future.
    #[error("the approval was signed at {0}, which is in the future: correct the clock of the approver's computer")]
    Future(Timestamp),
    /// The approval has expired.
    #[error("the approval expired at {0}")]
    Expired(Timestamp),
    /// There are more signatures than one approval can have.
    #[error("more than {SIGNATURES} signatures were given, which is the limit")]
    TooMany,
    /// Too few people have signed.
    #[error("the run does not have enough signed approvals: {0}")]
    NotEnough(Missing),
}
