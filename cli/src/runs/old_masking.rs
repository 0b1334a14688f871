//! Warns of runs that release 0.2 has projected, because it left some secrets readable.

use plangate_guardrails::record::GuardrailRecord;

/// Follows the runs that a warning names.
pub(crate) const WARNING: &str = "projected by release 0.2, which left some secrets readable: projections, findings and reviews \
    can contain chosen passwords and values of variables (docs/operate/upgrade.md)";

/// Whether release 0.2 has judged a run. No record names a release, but each release has its own version of the guardrails.
pub(crate) fn is_affected(guardrails: &GuardrailRecord) -> bool {
    guardrails.rule_set.version == "6"
}
