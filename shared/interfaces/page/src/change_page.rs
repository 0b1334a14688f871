//! One change as a page, for a signed link or a file.

use askama::Template;
use plangate_base::digest::Digest;
use plangate_base::display::inert;
use plangate_base::time::Timestamp;
use plangate_overview::{Fact, Overview, RunSummary, Tense, Weight};
use plangate_records::run::Choice;
use plangate_records::run::lifecycle::Status;

use crate::diff::Diff;
use crate::facts::{ContextFacts, Findings, PolicySettings};
use crate::inline::{Badge, Time};
use crate::resource_links::ResourceLinks;
use crate::verdict_bar::VerdictBar;

/// What a page shows.
#[derive(Debug, Clone, Copy, Template)]
#[template(path = "change_page.html")]
pub struct Page<'a> {
    /// The heading: the name of the workspace or of the plan's file.
    pub heading: &'a str,
    /// The run, if the plan belongs to one.
    pub run: Option<RunPart<'a>>,
    /// The change.
    pub overview: &'a Overview,
    /// The digest of the projection.
    pub projection: Digest,
}

/// What a page shows of a run.
#[derive(Debug, Clone, Copy)]
pub struct RunPart<'a> {
    /// The summary.
    pub summary: &'a RunSummary<'a>,
    /// The URL of the run in the console.
    pub console: Option<&'a str>,
    /// The time at which the page is written.
    pub at: Timestamp,
}

impl Page<'_> {
    /// The page as an HTML file.
    pub fn html(&self) -> String {
        self.to_string()
    }

    fn links(&self) -> ResourceLinks {
        ResourceLinks::new(self.run.map_or(&[], |part| &part.summary.facts), self.overview)
            .with_verdicts(self.run.map(|part| &part.summary.judgement))
    }

    /// What happens to how many resources.
    fn tally(&self) -> String {
        let tense = self.run.map_or(Tense::Planned, |part| Tense::of(part.summary.run));
        let tally = self.overview.tally(tense);
        if tally.is_empty() { self.overview.summary.clone() } else { tally }
    }
}

impl RunPart<'_> {
    /// Whether the run has buttons in Slack. Only the CLI signs an approval.
    fn is_in_slack(&self) -> bool {
        let run = self.summary.run;
        run.approvers().is_none() && run.pinned.as_ref().is_some_and(|pinned| pinned.spec.slack.is_some())
    }

    /// The CLI gets the URL from the API, so it could have any scheme.
    fn console_url(&self) -> Option<&str> {
        self.console.filter(|url| url.starts_with("https://") || url.starts_with("http://"))
    }

    /// The facts of the summary, the decision and the end.
    fn facts(&self) -> Vec<Fact> {
        let run = self.summary.run;
        let timed = |label, text: &str, at| Fact { at: Some(at), ..Fact::new(label, text, Weight::Plain) };

        let mut facts = self.summary.facts.clone();
        if let Some(decision) = &run.decision {
            let choice = if decision.choice == Choice::Approve { "approved" } else { "rejected" };
            let text = match decision.by.person() {
                Some(_) => format!("{choice} by {},", decision.by.name()),
                None => "auto-approved,".to_owned(),
            };
            facts.push(timed("decided", &text, decision.at));
        }
        facts.extend(run.ended_at.map(|at| timed("ended", "", at)));
        facts
    }
}

#[derive(Template)]
#[template(path = "link_notice.html")]
struct LinkNotice<'a> {
    heading: &'a str,
    text: &'a str,
    console: Option<&'a str>,
}

/// A page with a heading and one sentence, in place of a change. `console` is the URL of its run in the console.
pub fn notice(heading: &str, text: &str, console: Option<&str>) -> String {
    LinkNotice { heading, text, console }.to_string()
}
