//! A message, what it is made from, and the parts that several kinds of messages have.

use plangate_api::{Checklist, Step, StepKind, UnfinishedApply, UnshownWorkspaces};
use plangate_base::digest::Digest;
use plangate_base::display::{inert, list_some};
use plangate_overview::{
    Fact, Finding, Judgement, Overview, RunContext, RunSummary, TextStyle, Waiting, Weight, settings, summary,
};
use plangate_policy::Limits;
use plangate_records::automated_review::verdict::Remark;
use plangate_records::run::Run;
use plangate_records::run::upstream_comparison::UpstreamComparison;
use plangate_redacted_plan::RedactedPlanView;
use serde::Serialize;
use serde_json::{Value, json};

use crate::interaction::{About, Target};
use crate::text::{cut, field, length, pieces, plain, preformatted, section};
use crate::{buttons, facts};

/// The most bytes of a projection that a message is made from. A larger one is never shown.
pub const PROJECTION_LIMIT: u64 = 1024 * 1024;

/// The most blocks of a message.
pub(crate) const BLOCKS: usize = 50;

/// The most characters of all blocks together. Slack documents none and refuses (`msg_blocks_too_long`) from about 13,200 on.
pub(crate) const CHARACTERS: usize = 12_000;

/// What a message is about.
#[derive(Debug, Clone, Copy)]
pub struct Subject<'a> {
    /// The run's record.
    pub run: &'a Run,
    /// What people call its workspace.
    pub workspace: &'a str,
    /// The projection's exact bytes, if they could be read.
    pub projection: Option<&'a [u8]>,
    /// The limits of the run's policy, if it could be read.
    pub limits: Option<Limits>,
    /// The open steps, if the run has ended badly, has found drift, or is urgent and waits.
    pub next: &'a [Step],
}

impl Subject<'_> {
    /// The same without the change. Its message is only a summary, and has no Approve.
    #[must_use]
    pub const fn without_change(self) -> Self {
        Self { projection: None, ..self }
    }
}

/// Where people approve a change that is not on its card.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum ApprovalRoute {
    /// Behind the card's Review button.
    ReviewLink,
    /// In the console, after signing in.
    Console,
    /// Only with the CLI.
    #[default]
    Cli,
}

/// What surrounds a run at the time of a message.
#[derive(Debug, Clone, Default)]
pub struct Surroundings {
    /// Its stored judgement.
    pub judgement: Option<Box<Judgement>>,
    /// What its workspace waits for.
    pub waiting: Waiting,
    /// The comparisons with upstream workspaces that post to the same channel.
    pub upstream: Vec<UpstreamComparison>,
    /// The URL of its signed page.
    pub page: Option<String>,
    /// Its URL in the console.
    pub console: Option<String>,
    /// What its installation offers.
    pub route: ApprovalRoute,
    /// Whether a failure gets *See why*.
    pub has_failure_links: bool,
    /// The checklist that its pull request has for it.
    pub checklist: Option<Checklist>,
    /// The workspaces of its pull request that its card does not show.
    pub unshown: UnshownWorkspaces,
    /// What failed applies have done in its workspace.
    pub unfinished: Vec<UnfinishedApply>,
}

/// A message: the text that notifications show, and its blocks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Message {
    /// For notifications and readers of screens. Slack reads markup in it, so names in it are escaped or cannot contain any.
    pub text: String,
    /// What is shown.
    pub blocks: Vec<Value>,
}

impl Message {
    /// Adds a link to the console at the end, if there is a `url`.
    #[must_use]
    pub fn with_console_link(mut self, url: Option<&str>) -> Self {
        self.blocks.extend(facts::links(&[(url, "Open in console")]));
        self
    }

    /// Gives one person a review link to plans in `workspaces`, which can be opened for `minutes`, and the buttons to decide on them.
    /// Only the blocks have the link, because notifications are kept.
    pub fn review_link(url: &str, link: Digest, workspaces: &[String], minutes: u32) -> Self {
        let note = format!(
            "Read the plan for {}, and then decide here. The link works once, within {minutes} minutes.",
            some_names(workspaces)
        );
        let row = buttons::row(&buttons::of_link(&About { target: Target::Link, shown: link }, url));
        Self { text: "Your link to the plan".to_owned(), blocks: vec![section(&note), row] }
    }

    /// Gives one person a link to the errors of failed runs.
    pub fn failure_link(url: &str, workspaces: &[String], minutes: u32) -> Self {
        let link = facts::link(url, &format!("Read the errors of {}", some_names(workspaces)));
        let note = facts::text(&format!(". This link is for you alone. It works once, within {minutes} minutes."));
        Self { text: "Your link to the errors".to_owned(), blocks: vec![facts::rich_text(&[link, note])] }
    }

    /// Names exactly what is shown.
    pub fn digest(&self) -> Digest {
        Digest::of(serde_json::to_string(self).unwrap_or_default().as_bytes())
    }
}

/// Names the first three workspaces, and counts the others.
pub(crate) fn some_names(workspaces: &[impl AsRef<str>]) -> String {
    list_some(workspaces.iter().map(|name| cut(&inert(name.as_ref()), 60)), 3)
}

/// Whether Slack reads no markup, mention or link in a name.
pub(crate) fn is_harmless(name: &str) -> bool {
    name.chars().all(|c| c.is_alphanumeric() || matches!(c, '-' | ' ')) && !name.is_empty() && name.len() <= 100
}

/// Whether Slack accepts a message with these blocks and one more of `characters`.
pub(crate) fn fits_with(characters: usize, blocks: &[Value]) -> bool {
    fits(&[blocks, &[section(&"x".repeat(characters))]].concat())
}

/// Whether Slack accepts a message with these blocks.
pub(crate) fn fits(blocks: &[Value]) -> bool {
    let characters = serde_json::to_string(blocks).map_or(usize::MAX, |text| length(&text));
    blocks.len() <= BLOCKS && characters <= CHARACTERS
}

/// How much is changed, in one line.
pub(crate) fn counts(run: &Run, view: Option<&RedactedPlanView<'_>>) -> String {
    if let Some(view) = view {
        return summary(view);
    }
    format!("Plan: {}.", run.change_counts().unwrap_or_default())
}

/// The projection, if its bytes are here and are those of the record.
pub(crate) fn view<'a>(subject: &Subject<'a>) -> Option<RedactedPlanView<'a>> {
    let bytes = subject.projection?;
    if subject.run.projection.as_ref()?.object.digest != Digest::of(bytes) {
        return None;
    }
    RedactedPlanView::parse(bytes).ok().map(RedactedPlanView::for_public)
}

/// Summarizes a run for a channel, with what its automated reviewer has decided.
pub(crate) fn summarize<'a>(
    subject: &Subject<'a>,
    view: Option<&'a RedactedPlanView<'a>>,
    surroundings: &Surroundings,
) -> RunSummary<'a> {
    let run = subject.run;
    let context = RunContext {
        limits: subject.limits,
        judgement: surroundings.judgement.as_deref(),
        waiting: surroundings.waiting,
        upstream: &surroundings.upstream,
        ..RunContext::default()
    };
    let mut summary = RunSummary::new(run, view, context);
    summary.workspace = inert(subject.workspace);

    if let Some(review) = &run.review {
        let cause = review.cause.map_or(String::new(), |cause| format!(" ({})", cause.code()));
        let verdict = format!("{}: {}{cause}", review.binding, review.decision.as_str());
        let lines: Vec<String> = std::iter::once(verdict).chain(review.findings.iter().map(remark)).collect();
        summary.insert_after_findings([Fact::new("reviewer", lines.join("\n"), Weight::Notice)]);
    }
    summary
}

/// A remark of the reviewer's without its prose, which is a model's.
fn remark(remark: &Remark) -> String {
    let address = remark.address.as_deref().map_or("the plan as a whole".to_owned(), inert);
    format!("{}  {address}", remark.severity.as_str())
}

/// A line of a summary. A very long one is cut.
pub(crate) fn shortened(line: &str) -> String {
    cut(line, 600)
}

/// The blocks with all of the change. `None` if a line is longer than Slack accepts.
pub(crate) fn change(overview: &Overview) -> Option<Vec<Value>> {
    code_blocks(&overview.diff(&TextStyle { narrow: true, ..TextStyle::default() }))
}

pub(crate) fn code_blocks(text: &str) -> Option<Vec<Value>> {
    Some(pieces(text)?.iter().map(|piece| preformatted(piece)).collect())
}

/// The small print: the run, and the settings of the policy behind its findings.
pub(crate) fn footer(run: &Run, findings: &[Finding]) -> Value {
    let mut text = run.id.to_string();
    if let Some(settings) = settings(findings) {
        text += &format!(", policy settings: {settings}");
    }
    json!({ "type": "context", "elements": [plain(&text)] })
}

/// Where the errors and reasons of a run are. Whoever has opened a pull request need not have the CLI.
pub(crate) fn details(run: &Run) -> Value {
    match run.local_pull_request().or(run.on_merge.as_ref().map(|on_merge| &on_merge.pull_request)) {
        Some(id) => field("Details", &format!("plangate's comment in #{}", id.number)),
        None => field("Details", &format!("plangate show {}", run.id)),
    }
}

/// The button that renews a run, which decides nothing and so does not need the change.
pub(crate) fn renewal(subject: &Subject<'_>) -> Option<Value> {
    let can_renew = subject.next.iter().flat_map(|step| &step.commands).any(|one| one.action == StepKind::Renew);
    can_renew.then(|| buttons::renew(&About::ended(subject.run)))
}

/// The step for what a run has found, such as drift.
pub(crate) fn next_steps(subject: &Subject<'_>) -> Vec<Value> {
    let block = |step: &Step| section(&format!("Next: {}", cut(&inert(&step.to_sentences()), 600)));
    subject.next.first().map(block).into_iter().collect()
}

#[cfg(test)]
#[path = "message_tests.rs"]
pub(crate) mod tests;
