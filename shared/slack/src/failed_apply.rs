//! The message about a failed or interrupted apply. It has no error text, because the redaction of logs has limits.

use plangate_records::failure::FailureReason;
use serde_json::json;

use crate::failure_reason;
use crate::message::{Message, Subject, details, footer, is_harmless, next_steps};
use crate::text::{field, header, section};

impl Message {
    /// Reports that an approved run has failed.
    #[must_use]
    pub fn failed_apply(subject: &Subject<'_>) -> Option<Self> {
        let run = subject.run;
        let failure = run.failure.as_ref().filter(|_| run.has_failed_after_approval())?;
        let may_have_changed =
            matches!(failure.reason, FailureReason::ApplyErrored | FailureReason::ApplyOutcomeUnknown)
                || run.applied_state().is_some();
        let headline = run.qualified(match run.interruption() {
            Some(_) => "the apply was interrupted",
            None if may_have_changed => "the apply failed",
            None => "the apply failed to start",
        });
        let effect = if may_have_changed { "Some changes may have been applied." } else { "Nothing was applied." };

        let fields = [
            field("Proposed by", &run.proposer.to_string()),
            field("Reason", &failure_reason::describe(run, failure)),
            details(run),
        ];
        let mut blocks = vec![
            header(&format!("{}: {headline}", subject.workspace)),
            section(effect),
            json!({ "type": "section", "fields": fields }),
        ];
        blocks.extend(next_steps(subject));
        blocks.push(footer(run, &[]));

        let workspace = if is_harmless(subject.workspace) { subject.workspace } else { run.workspace.as_str() };
        Some(Self { text: format!("{workspace}: {headline}"), blocks })
    }
}
