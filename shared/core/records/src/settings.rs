//! Configuration documents: workspaces, policies, grants, principals, groups and profiles. Each has the form `{kind, id, namespace,
//! owner, etag, spec}`. This module has what their specs share; policies are in
//! [`plangate_policy`].

pub mod approval_budget;
pub mod aws_roles;
pub mod backend;
pub mod changed_fields;
pub mod effect;
pub mod environment;
pub mod folder_plan;
pub mod grant;
pub mod group;
pub mod history;
pub mod loosening;
pub mod plan_reads;
pub mod principal;
pub mod profile;
pub mod providers;
pub mod published_schema;
pub mod pull_requests;
pub mod reads;
pub mod repository;
pub mod reviewer;
pub mod source;
pub mod task_size;
pub mod workspace;
mod workspace_fields;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The maximum size of a document's spec, in bytes.
pub const SPEC_LIMIT: usize = 64 * 1024;
/// The maximum length of a reason or a note, in characters.
pub const WORDS_LIMIT: usize = 1000;

/// The kinds of configuration documents.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "common.v1.document_kind")]
pub enum DocumentKind {
    /// A workspace.
    Workspace,
    /// A guardrail policy.
    Policy,
    /// The actions that a person may take, and in which workspaces.
    Grant,
    /// The identities of a person or a bot.
    Principal,
    /// People whose approval a policy can ask for.
    Group,
    /// The fixed parts of workspaces, and the bounds of the rest.
    Profile,
}

impl DocumentKind {
    /// All kinds. A document only refers to documents of kinds before its own.
    pub const ALL: [Self; 6] =
        [Self::Group, Self::Policy, Self::Profile, Self::Principal, Self::Workspace, Self::Grant];

    /// The name of the kind, in the singular.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Workspace => "workspace",
            Self::Policy => "policy",
            Self::Grant => "grant",
            Self::Principal => "principal",
            Self::Group => "group",
            Self::Profile => "profile",
        }
    }

    /// The name in the plural, as the paths of the API have it.
    pub const fn plural(self) -> &'static str {
        match self {
            Self::Workspace => "workspaces",
            Self::Policy => "policies",
            Self::Grant => "grants",
            Self::Principal => "principals",
            Self::Group => "groups",
            Self::Profile => "profiles",
        }
    }
}

/// A field of a spec with an invalid value.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{field}` {problem}")]
pub struct SpecError {
    /// The field.
    pub field: &'static str,
    /// The expected value.
    pub problem: String,
}

fn require(field: &'static str, holds: bool, problem: impl Into<String>) -> Result<(), SpecError> {
    if holds { Ok(()) } else { Err(SpecError { field, problem: problem.into() }) }
}

/// Whether `text` is a line of 1 to `most` characters, without control characters.
pub fn plain(text: &str, most: usize) -> bool {
    !text.is_empty() && text.chars().count() <= most && !text.chars().any(char::is_control)
}

/// Whether `text` is a Slack id that begins with one of the letters in `kinds`.
pub fn slack_id(text: &str, kinds: &str) -> bool {
    (3..=32).contains(&text.len())
        && text.chars().next().is_some_and(|first| kinds.contains(first))
        && text.bytes().all(|b| b.is_ascii_uppercase() || b.is_ascii_digit())
}
