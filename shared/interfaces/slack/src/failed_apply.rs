//! The message about a failed or interrupted apply. It has no error text, because the redaction of logs has limits.

use plangate_records::failure::FailureReason;

use crate::facts::{prose, rich_text, text};
use crate::interaction::About;
use crate::message::{Message, Subject, Surroundings, footer, is_harmless};
use crate::{buttons, card, checklist, outcome, run_card};

impl Message {
    /// Reports that an approved run has failed. `has_failure_links` is whether the installation has *See why*.
    pub fn failed_apply(subject: &Subject<'_>, has_failure_links: bool) -> Option<Self> {
        let run = subject.run;
        if !run.has_failed_after_approval() {
            return None;
        }
        let failure = run.failure.as_ref()?;
        let may_have_changed =
            matches!(failure.reason, FailureReason::ApplyErrored | FailureReason::ApplyOutcomeUnknown)
                || run.applied_state().is_some();
        let headline = run.qualified(match run.interruption() {
            Some(_) => "the apply was interrupted",
            None if may_have_changed => "the apply failed",
            None => "the apply failed to start",
        });

        let lines = outcome::lines(&[(run, subject.workspace)]).concat();
        let effect = match failure.progress {
            Some(_) => "",
            None if may_have_changed => " Some changes may have been applied.",
            None => " This run applied nothing.",
        };
        let mut parts = [vec![text("❌ ")], card::heading(run, &run_card::untitled(subject))].concat();
        parts.extend([card::proposer(run), text(&format!("\n{lines}{effect}"))]);
        // This message is never edited, and what a pull request needs can change.
        match run.local_pull_request() {
            Some(id) => parts.push(text(&format!("\nplangate's comment in #{} has the next step.", id.number))),
            None => parts.extend(checklist::line(&checklist::of(subject, &Surroundings::default()), &lines)),
        }
        let advice = failure.more_advice();
        parts.extend(advice.into_iter().flat_map(|advice| prose(&format!("\n{advice}."))));

        let mut blocks = vec![rich_text(&parts), footer(run, &[])];
        blocks.extend(has_failure_links.then(|| buttons::row(&[buttons::see_why(&About::ended(run))])));
        let workspace = if is_harmless(subject.workspace) { subject.workspace } else { run.workspace.as_str() };
        Some(Self { text: format!("{workspace}: {headline}"), blocks })
    }
}
