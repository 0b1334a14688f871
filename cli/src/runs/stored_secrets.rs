//! Warns of the secrets in stored runs: releases 0.2 and 0.3 left some readable, and those records cannot be changed.

use plangate_findings::PolicyChecksRecord;

/// Follows the runs that a warning names.
pub(crate) const WARNING: &str = "redacted by release 0.2 or 0.3, which left some secrets readable: redacted plans, findings and reviews can contain passwords, \
 tokens and values of variables (docs/operate/upgrade.md#secrets-to-rotate)";

/// Whether one of them has judged a run. No record names a release, but each release has its own version of the guardrails.
pub(crate) fn is_affected(guardrails: &PolicyChecksRecord) -> bool {
    matches!(guardrails.rule_set.version.as_str(), "6" | "7")
}
