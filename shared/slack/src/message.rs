//! The message about a run: made from its record, its judgement and the projection's bytes alone (`R54`). It has buttons only if it shows
//! the whole change.

use plangate_base::digest::Digest;
use plangate_base::display::{capital, inert};
use plangate_overview::{
    Fact, Finding, Judgement, Overview, RunContext, RunSummary, TextStyle, Waiting, Weight, settings, summary,
};
use plangate_policy::Limits;
use plangate_projection::ProjectionView;
use plangate_records::advice::{NextStep, StepKind, either};
use plangate_records::review::verdict::Remark;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::upstream_comparison::UpstreamComparison;
use serde::Serialize;
use serde_json::{Value, json};

use crate::approve_button::{Confirmation, approve_button};
use crate::interaction::{About, REJECT, RENEW, Target};
use crate::text::{cut, header, length, pieces, plain, preformatted, section, timed};
use crate::{facts, failure_reason};

/// The most bytes of a projection that a message is made from. A larger one is never shown.
pub const PROJECTION_LIMIT: u64 = 1024 * 1024;

/// The most blocks of a message.
pub(crate) const BLOCKS: usize = 50;

/// The most characters of all blocks together. Slack documents none and refuses (`msg_blocks_too_long`) from about 13,200 on.
pub(crate) const CHARACTERS: usize = 12_000;

/// The most lines of the summary of a change that does not fit.
const OUTLINE: usize = 20;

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
    /// What people can do next.
    pub next: &'a [NextStep],
}

impl Subject<'_> {
    /// The same without the change. Its message is short: it has no list and no buttons.
    #[must_use]
    pub const fn without_change(self) -> Self {
        Self { projection: None, ..self }
    }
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
}

/// A message: the text that notifications show, and its blocks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Message {
    /// For notifications and readers of screens. Slack reads markup in it, so it has names only if they cannot contain any.
    pub text: String,
    /// What is shown.
    pub blocks: Vec<Value>,
}

impl Message {
    /// The message about a run as it stands.
    #[must_use]
    pub fn of(subject: &Subject<'_>, surroundings: &Surroundings) -> Self {
        let run = subject.run;
        let view = view(subject);
        let summary = summarize(subject, view.as_ref(), surroundings);
        let tally = summary.tally();
        let waits = run.status == Status::AwaitingApproval;

        let mut head = vec![header(&format!("{}: {}", subject.workspace, headline(run)))];
        head.extend((!tally.is_empty()).then(|| section(&capital(&tally))));
        head.extend(summary.verdict().map(|verdict| section(&verdict.to_string())));
        head.extend(decided(run));
        let links = facts::links(&[
            (surroundings.page.as_deref(), "Read the whole change"),
            (surroundings.console.as_deref(), "Open in console"),
        ]);

        let whole = summary.overview.as_ref().and_then(|overview| {
            let mut blocks = [head.clone(), facts::complete_blocks(&summary.facts)?, change(overview)?].concat();
            blocks.extend(links.clone());
            blocks.push(footer(run, &summary.findings));
            blocks.extend(if waits {
                decision(subject, &tally, &summary.findings, surroundings.waiting)
            } else {
                next_steps(subject)
            });
            fits(&blocks).then_some(blocks)
        });
        let blocks = whole.unwrap_or_else(|| {
            // No decision is based on a part (`R27`), so there is nothing to press.
            let mut blocks = [head, facts::blocks(&summary.facts), Vec::from_iter(links)].concat();
            blocks
                .extend(summary.overview.as_ref().and_then(|overview| outline(overview, &blocks)).unwrap_or_default());
            blocks.push(section(&elsewhere(run, waits)));
            blocks.push(footer(run, &summary.findings));
            blocks.extend(next_steps(subject));
            blocks
        });
        let place = if is_harmless(subject.workspace) { subject.workspace } else { run.workspace.as_str() };
        let text = format!("{place}: {}. {tally}", headline(run));
        Self { text, blocks }
    }

    /// Adds a link to the console at the end, if there is a `url`.
    #[must_use]
    pub fn with_console_link(mut self, url: Option<&str>) -> Self {
        self.blocks.extend(facts::links(&[(url, "Open in console")]));
        self
    }

    /// Names exactly what is shown.
    #[must_use]
    pub fn digest(&self) -> Digest {
        Digest::of(serde_json::to_string(self).unwrap_or_default().as_bytes())
    }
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

/// The status after the name of a workspace. In a channel, a request for approval says what it is about.
pub(crate) fn headline(run: &Run) -> String {
    let subject = if run.status == Status::AwaitingApproval { "a change is " } else { "" };
    run.qualified(&format!("{subject}{}", run.status.in_words()))
}

/// How much is changed, in one line.
pub(crate) fn counts(run: &Run, view: Option<&ProjectionView<'_>>) -> String {
    if let Some(view) = view {
        return summary(view);
    }
    format!("Plan: {}.", run.change_counts().unwrap_or_default())
}

/// The projection, if its bytes are here and are those of the record.
pub(crate) fn view<'a>(subject: &Subject<'a>) -> Option<ProjectionView<'a>> {
    let bytes = subject.projection?;
    if subject.run.projection.as_ref()?.object.digest != Digest::of(bytes) {
        return None;
    }
    ProjectionView::parse(bytes).ok()
}

/// Summarizes a run for a channel, with why it has failed and what its automated reviewer has decided.
pub(crate) fn summarize<'a>(
    subject: &Subject<'a>,
    view: Option<&'a ProjectionView<'a>>,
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

    if let Some(failure) = &run.failure {
        let text = format!("{}. Next: {}", failure_reason::describe(run, failure), failure.next_step());
        summary.facts.insert(0, Fact::new("reason", text, Weight::Notice));
    }
    if let Some(review) = &run.review {
        let cause = review.cause.map_or(String::new(), |cause| format!(" ({})", cause.code()));
        let verdict = format!("{}: {}{cause}", review.binding, review.decision.as_str());
        let lines: Vec<String> = std::iter::once(verdict).chain(review.findings.iter().map(remark)).collect();
        summary.insert_after_findings([Fact::new("reviewer", lines.join("\n"), Weight::Notice)]);
    }
    summary
}

/// Who has decided, and when.
fn decided(run: &Run) -> Vec<Value> {
    let Some(decision) = &run.decision else { return Vec::new() };
    let by = |word: &str| timed(&format!("{word} by {}", decision.by.name()), decision.at);
    match run.status {
        Status::Rejected => vec![by("Rejected"), section(&format!("`plangate show {}` shows the reason.", run.id))],
        _ if decision.by.person().is_none() => vec![timed("Auto-approved", decision.at)],
        _ => vec![by("Approved")],
    }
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

/// The change in a few lines, if they fit beside `blocks`.
fn outline(overview: &Overview, blocks: &[Value]) -> Option<Vec<Value>> {
    let lines: Vec<String> = overview.outline(OUTLINE).iter().map(|line| shortened(line)).collect();
    let mut summary = vec![section(&format!("Summary:\n{}", overview.summary))];
    summary.extend(pieces(&lines.join("\n"))?.iter().map(|piece| preformatted(piece)));
    // The text and the footer that follow need some room.
    fits_with(1_200, &[blocks, &summary].concat()).then_some(summary)
}

fn elsewhere(run: &Run, waits: bool) -> String {
    let decide = if waits {
        format!(
            " To decide, use `plangate approve {0}`, which shows the whole change first, or `plangate reject {0} --reason TEXT`.",
            run.id
        )
    } else {
        String::new()
    };
    format!(
        "This is only a summary, because the change is too large for a message. `plangate show {}` shows it.{decide}",
        run.id
    )
}

/// The small print: the run, and the settings of the policy behind its findings.
pub(crate) fn footer(run: &Run, findings: &[Finding]) -> Value {
    let mut text = run.id.to_string();
    if let Some(settings) = settings(findings) {
        text += &format!(", policy settings: {settings}");
    }
    json!({ "type": "context", "elements": [plain(&text)] })
}

/// What people can do next. A renewal decides nothing, so it has a button also without the change.
pub(crate) fn next_steps(subject: &Subject<'_>) -> Vec<Value> {
    let run = subject.run;
    let Some(text) = either(subject.next) else { return Vec::new() };
    let mut blocks = vec![section(&format!("Next: {}.", cut(&text, 600)))];
    if subject.next.iter().any(|step| step.action == StepKind::Renew) {
        let about = About { target: Target::Run(run.id.clone()), shown: run.bundle.digest }.to_string();
        blocks.push(actions(&[
            json!({ "type": "button", "action_id": RENEW, "value": about, "text": plain("Plan again") }),
        ]));
    }
    blocks
}

/// What people need to decide: two buttons. If approvals are signed, only the command line can approve, and one of them is a command.
fn decision(subject: &Subject<'_>, tally: &str, findings: &[Finding], waiting: Waiting) -> Vec<Value> {
    let run = subject.run;
    let Some(projection) = &run.projection else { return Vec::new() };
    let about = About { target: Target::Run(run.id.clone()), shown: run.digest_to_approve(projection.object.digest) };
    if run.approvers().is_some() {
        let command = format!("To approve, sign with your SSH key: `plangate approve {}`", run.id);
        return vec![section(&command), actions(&[reject_button(&about)])];
    }
    let confirm = if run.missing_approvals().is_none() { "Approve and apply" } else { "Approve" };
    // Slack allows 300 characters, and may count those of the name twice.
    let (name, when) = (cut(&inert(subject.workspace), 64), waiting.time_of_apply(run));
    let text = format!("Exactly this plan is applied to {name}, {when}: {}.", cut(tally, 100));
    vec![decision_buttons(&about, "Approve", &text, confirm, findings)]
}

/// The buttons of a decision: the one that approves is called `approve`, and asks with `text` to press `confirm`.
pub(crate) fn decision_buttons(about: &About, approve: &str, text: &str, confirm: &str, findings: &[Finding]) -> Value {
    let title = &format!("{approve} this change?");
    let approve = approve_button(about, approve, Confirmation { title, text, confirm }, findings);
    actions(&[approve, reject_button(about)])
}

fn reject_button(about: &About) -> Value {
    let about = about.to_string();
    json!({ "type": "button", "style": "danger", "action_id": REJECT, "value": about, "text": plain("Reject…") })
}

pub(crate) fn actions(buttons: &[Value]) -> Value {
    json!({ "type": "actions", "block_id": "decide", "elements": buttons })
}

#[cfg(test)]
#[path = "message_tests.rs"]
pub(crate) mod tests;
