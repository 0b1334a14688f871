//! The private message to the proposer of a run that was rejected or canceled, or that failed before a decision. It has nothing of the plan.

use plangate_base::display::inert;
use plangate_records::run::lifecycle::Status;
use serde_json::json;

use crate::message::{Message, Subject, Surroundings, details, footer, is_harmless};
use crate::text::{field, header, section};
use crate::{checklist, failure_reason, run_card};

/// The most characters of a reason. Slack may count each of them twice.
const REASON: usize = 1400;

impl Message {
    /// Informs the proposer that the run was rejected or canceled and why, or that it failed before a decision. `None` after another end.
    pub fn for_proposer(subject: &Subject<'_>, has_failure_links: bool) -> Option<Self> {
        let run = subject.run;
        let (headline, text) = match (run.status, &run.decision, &run.failure) {
            _ if let Some((by, reason)) = run.rejection() => {
                let reason: String = inert(reason.unwrap_or("without a reason")).chars().take(REASON).collect();
                ("your change was rejected", format!("{} rejected it: {reason}", by.name()))
            }
            (Status::Failed, None, Some(failure)) => {
                ("your change failed before a decision", format!("Reason: {}.", failure_reason::describe(run, failure)))
            }
            (Status::Canceled, ..) => {
                let cancel = run.cancel.as_ref()?;
                let reason: String =
                    inert(cancel.reason.as_deref().unwrap_or("without a reason")).chars().take(REASON).collect();
                let by = cancel.by.person().map_or("plangate", |person| person.as_str());
                ("your change was canceled", format!("{by} canceled it: {reason}"))
            }
            _ => return None,
        };
        let headline = run.qualified(headline);
        let mut fields = vec![field("Workspace", subject.workspace)];
        fields.extend(run.title().map(|title| field("Why", title)));
        fields.push(details(run));
        let place = if is_harmless(subject.workspace) { subject.workspace } else { run.workspace.as_str() };
        let title = header(&format!("{}: {headline}", subject.workspace));
        let mut blocks = vec![title, json!({ "type": "section", "fields": fields }), section(&text)];
        // What a pull request needs is in its comment, which can change.
        let has_comment = run.pull_request().is_some() || run.awaits_merge();
        if !has_comment {
            let steps = checklist::of(subject, &Surroundings::default());
            blocks.extend(checklist::block(&steps, steps.state.in_words()));
        }
        blocks.push(footer(run, &[]));
        blocks.extend(run_card::buttons_after_end(subject, has_failure_links));
        Some(Self { text: format!("{place}: {headline}"), blocks })
    }
}
