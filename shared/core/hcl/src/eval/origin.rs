//! Taint labels for values.

use std::collections::BTreeSet;

/// An input, other than the repository's own files, that can influence a value.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum ValueOrigin {
    /// An environment variable.
    Environment(String),
    /// A command, with its arguments up to the first one that is not known to be public.
    Command(Vec<String>),
    /// An encrypted file, or one that is not a part of the repository.
    File(String),
    /// A construct that plangate cannot analyze, described with its location.
    Unclear(String),
    /// All outputs of the dependency with this index. Published outputs are not secret.
    Outputs(usize),
    /// The account of the workspace, which takes the place of `get_aws_account_id()`.
    Account,
    /// A function that would give the identity of the proposer.
    Identity(String),
    /// An environment variable that the CI job has not passed on.
    Withheld(String),
}

pub type OriginSet = BTreeSet<ValueOrigin>;

impl ValueOrigin {
    pub const fn can_be_secret(&self) -> bool {
        !matches!(self, Self::Outputs(_))
    }
}
