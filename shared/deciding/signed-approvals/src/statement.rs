//! What an approver signs: that a plan may be applied.

use plangate_base::digest::Digest;
use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::schema_tag;
use plangate_base::time::Timestamp;
use plangate_base::untrusted::{self, UntrustedError};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The longest time in seconds for which an approval can be signed: a week, as long as a plan can be valid.
pub const LONGEST: u32 = 7 * 24 * 3600;

/// The largest statement in bytes. One has about 500.
const STATEMENT_LIMIT: usize = 1024;

schema_tag!(pub StatementSchema = "plangate.approval.v1");

/// What the approval is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Scope {
    /// To apply the plan of a run.
    Apply,
}

/// The decision that is signed. A rejection needs no signature.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum SignedDecision {
    /// Apply the plan.
    Approve,
}

/// Why a text is not a statement.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StatementError {
    /// The text does not follow the schema.
    #[error(transparent)]
    Malformed(#[from] UntrustedError),
    /// The text has another form than the one that [`Statement::text`] returns.
    #[error("the signed approval statement is not in its canonical form")]
    Form,
    /// The times are in the wrong order, or too far apart.
    #[error("the signed approval must expire after it was signed, and within a week")]
    Lifetime,
}

/// The statement that an approver signs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "approvals.v1.statement")]
pub struct Statement {
    /// Always `plangate.approval.v1`.
    pub schema: StatementSchema,
    /// What the approval is for.
    pub scope: Scope,
    /// The decision.
    pub decision: SignedDecision,
    /// The workspace.
    pub workspace: WorkspaceId,
    /// The run.
    pub run: RunId,
    /// The digest of the uploaded configuration. It is signed too, because the apply uses files that the plan does not
    /// show, such as scripts and archives.
    pub bundle: Digest,
    /// The digest of the plan file.
    pub artifact: Digest,
    /// The digest of the redacted plan that the approver has seen, in format 2.
    pub projection: Digest,
    /// The time of the signature, by the clock of the approver.
    pub signed_at: Timestamp,
    /// The time at which the approval expires.
    pub expires_at: Timestamp,
}

/// What an approval is for: the plan of a run, and everything that the apply needs from outside the workspace.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Expected<'a> {
    /// The workspace.
    pub workspace: &'a WorkspaceId,
    /// The run.
    pub run: &'a RunId,
    /// The digest of the configuration bundle.
    pub bundle: &'a Digest,
    /// The digest of the plan file.
    pub artifact: &'a Digest,
    /// The digest of the projection, in format 2.
    pub projection: &'a Digest,
}

impl Statement {
    /// The approval of `plan`.
    pub fn approving(plan: &Expected<'_>, signed_at: Timestamp, expires_at: Timestamp) -> Self {
        Self {
            schema: StatementSchema::V1,
            scope: Scope::Apply,
            decision: SignedDecision::Approve,
            workspace: plan.workspace.clone(),
            run: plan.run.clone(),
            bundle: *plan.bundle,
            artifact: *plan.artifact,
            projection: *plan.projection,
            signed_at,
            expires_at,
        }
    }

    /// The exact text to sign.
    pub fn text(&self) -> String {
        let (Scope::Apply, SignedDecision::Approve) = (self.scope, self.decision);
        // No value contains a character that JSON escapes.
        format!(
            r#"{{"schema":"plangate.approval.v1","scope":"apply","decision":"approve","workspace":"{}","run":"{}","bundle":"{}","artifact":"{}","projection":"{}","signed_at":"{}","expires_at":"{}"}}"#,
            self.workspace, self.run, self.bundle, self.artifact, self.projection, self.signed_at, self.expires_at
        )
    }

    /// Reads a statement.
    ///
    /// # Errors
    /// The text is not exactly what [`Self::text`] returns, or the statement does not expire within a week.
    pub fn parse(text: &str) -> Result<Self, StatementError> {
        let statement: Self = untrusted::parse("statement", text.as_bytes(), STATEMENT_LIMIT)?;
        if statement.text() != text {
            return Err(StatementError::Form);
        }
        let lifetime = statement.signed_at.seconds_until(statement.expires_at);
        if (1..=LONGEST).contains(&lifetime) { Ok(statement) } else { Err(StatementError::Lifetime) }
    }
}
