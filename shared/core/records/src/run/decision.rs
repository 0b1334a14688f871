//! Who acts on a run, and the approvals and rejections that they give.

use plangate_base::digest::Digest;
use plangate_base::ids::{DocumentId, Person};
use plangate_base::time::Timestamp;
use plangate_base::{schema, untrusted};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The actor of an event or a decision.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "kind", rename_all = "kebab-case", deny_unknown_fields)]
#[schemars(rename = "common.v1.actor")]
pub enum Actor {
    /// A person or a bot.
    Person {
        /// The name in the actor's principal.
        person: Person,
        /// The IAM identity of the request.
        arn: String,
    },
    /// A person who acted in Slack.
    Slack {
        /// The name in the actor's principal.
        person: Person,
        /// The id of the Slack user's team.
        team: String,
        /// The id of the Slack user.
        user: String,
    },
    /// A person who acted in a pull request.
    Forge {
        /// The name in the actor's principal.
        person: Person,
        /// The GitHub or GitLab host, such as `github.com`.
        host: String,
        /// The numeric id of the person's account on that host.
        user: u64,
    },
    /// A person who signed in to the console with OpenID Connect.
    Oidc {
        /// The name in the actor's principal.
        person: Person,
        /// The provider.
        issuer: String,
        /// The provider's id of the person.
        subject: String,
    },
    /// A function of the control plane.
    Gate {
        /// The name of the function.
        function: String,
    },
    /// Auto-approval: the plan had no findings, the automated reviewer accepted it, and the workspace has auto-approval
    /// turned on.
    #[serde(deserialize_with = "untrusted::no_fields")]
    Automatic,
}

impl Actor {
    /// The function of the control plane with this name.
    pub fn gate(function: &str) -> Self {
        Self::Gate { function: function.to_owned() }
    }

    /// The queue, which cancels a waiting run for an urgent one.
    pub fn queue() -> Self {
        Self::gate("queue")
    }

    /// The branch, whose newer files replace the waiting run of an earlier merge.
    pub fn branch() -> Self {
        Self::gate("branch")
    }

    /// The upgrade to a new release, which ends the open runs and plans them again.
    pub fn upgrade() -> Self {
        Self::gate("upgrade")
    }

    /// The name for display: the person, the function, or `automatic`.
    pub fn name(&self) -> &str {
        match self {
            Self::Person { person, .. }
            | Self::Slack { person, .. }
            | Self::Forge { person, .. }
            | Self::Oidc { person, .. } => person.as_str(),
            Self::Gate { function } => function,
            Self::Automatic => "automatic",
        }
    }

    /// The person or bot, if it is one.
    pub const fn person(&self) -> Option<&Person> {
        match self {
            Self::Person { person, .. }
            | Self::Slack { person, .. }
            | Self::Forge { person, .. }
            | Self::Oidc { person, .. } => Some(person),
            Self::Gate { .. } | Self::Automatic => None,
        }
    }
}

/// An approval or a rejection.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "common.v1.choice")]
pub enum Choice {
    /// Apply the plan.
    Approve,
    /// Do not apply the plan.
    Reject,
}

/// Where the decision was made.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "common.v1.surface")]
pub enum Surface {
    /// The API, which the command line also uses.
    Api,
    /// A message in Slack.
    Slack,
    /// A comment in a pull request.
    #[serde(rename = "pull-request")]
    PullRequest,
    /// The console.
    Console,
    /// Automatic approval, after a review.
    Automatic,
}

/// The approval or rejection that decided a run. A run has at most one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.decision")]
pub struct DecisionRecord {
    /// The decision.
    pub choice: Choice,
    /// The actor.
    pub by: Actor,
    /// Where the decision was made.
    pub surface: Surface,
    /// The digest of the redacted plan that was approved or rejected.
    pub projection: Digest,
    /// The reason, in the person's words.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "Option<schema::Words>")]
    pub reason: Option<String>,
    /// The fingerprint of the SSH key, if the approval is signed: `SHA256:…`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(pattern("^SHA256:[A-Za-z0-9+/]{43}$"))]
    pub signed_with: Option<String>,
    /// The time.
    pub at: Timestamp,
}

/// An approval that did not decide the run, because more approvals were required.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "run.v1.agreement")]
pub struct Agreement {
    /// The approval.
    pub decision: DecisionRecord,
    /// The required groups that the approver belongs to. They are determined again with each approval.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub groups: Vec<DocumentId>,
}
