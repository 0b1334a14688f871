//! The one message about all runs of a pull request in a channel, or about all that verify migrated states. Its Approve button
//! covers only runs whose whole change it shows.

use std::collections::BTreeMap;

use plangate_base::display::{capital, count, inert, list_some, truncate};
use plangate_overview::{GroupSummary, RunSummary, TextStyle, VerdictLine};
use plangate_records::run::Run;
use plangate_records::run::batch::{MAX_BATCH_RUNS, RunBatch};
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use crate::approve_button::{Confirmation, approve_button};
use crate::facts::{self, link, rich_text, text};
use crate::interaction::{About, REJECT, RENEW, Target};
use crate::message::{Message, Subject, Surroundings, actions, code_blocks, fits, summarize, view};
use crate::text::{header, length, pieces, plain, section};

/// So many of the runs that Approve does not cover get a line and a link of their own.
const MAX_LINKED_RUNS: usize = 5;
/// The room for the names of all runs that Approve does not cover.
const MAX_STATUS_CHARS: usize = 2_500;
const NAMES_PER_LINE: usize = 10;

/// A run of the pull request.
#[derive(Debug, Clone, Copy)]
pub struct ListedRun<'a> {
    /// The run.
    pub subject: Subject<'a>,
    /// What surrounds it.
    pub surroundings: &'a Surroundings,
    /// Whether it is held back until the other plans are done.
    pub is_held: bool,
}

/// The runs of a pull request whose workspaces post to one channel.
#[derive(Debug, Clone, Copy)]
pub struct PullRequestRuns<'a> {
    /// The number of the pull request. Without one, the runs verify migrated states.
    pub number: Option<u64>,
    /// The channel.
    pub channel: &'a str,
    /// The URL of the pull request in the console.
    pub console: Option<&'a str>,
    /// The runs, in the order of their workspaces' names.
    pub runs: &'a [ListedRun<'a>],
}

/// A message, and the runs behind its buttons.
#[derive(Debug, Clone)]
pub struct PullRequestMessage {
    /// The message.
    pub message: Message,
    /// These have to be stored before it is posted.
    pub batches: Vec<RunBatch>,
}

impl ListedRun<'_> {
    fn waits(&self) -> bool {
        self.subject.run.status == Status::AwaitingApproval && !self.is_held
    }
}

impl PullRequestRuns<'_> {
    /// Builds the message with as many whole changes as Slack accepts.
    #[must_use]
    pub fn to_message(&self) -> PullRequestMessage {
        self.build(true)
    }

    /// Builds the message without changes, and so without Approve, in case Slack refuses the other.
    #[must_use]
    pub fn to_short_message(&self) -> PullRequestMessage {
        self.build(false)
    }

    fn build(&self, has_changes: bool) -> PullRequestMessage {
        if let [ListedRun { subject, surroundings, is_held: false }] = self.runs {
            let subject = if has_changes { *subject } else { subject.without_change() };
            return PullRequestMessage { message: Message::of(&subject, surroundings), batches: Vec::new() };
        }

        let waiting = Vec::from_iter(self.runs.iter().filter(|run| run.waits()).map(|run| (run, view(&run.subject))));
        let summaries =
            Vec::from_iter(waiting.iter().map(|(run, plan)| summarize(&run.subject, plan.as_ref(), run.surroundings)));
        let waiting = Vec::from_iter(&summaries);
        let group = GroupSummary::new(&waiting);
        let layout = Layout {
            all: self,
            waiting: &waiting,
            verdict: group.verdict,
            all_facts: facts::complete_blocks(&group.facts),
        };

        // Short changes come first, so that a long one does not keep the others out.
        let mut candidates = waiting.clone();
        candidates.retain(|summary| has_changes && summary.overview.is_some() && summary.run.approvers().is_none());
        candidates
            .sort_by_cached_key(|summary| summary.overview.as_ref().map(|overview| overview.diff(&narrow()).len()));
        candidates.truncate(MAX_BATCH_RUNS);

        let with_first = |count: usize| layout.with_changes(candidates.get(..count)?);
        let fitting = || Vec::from_iter(1..candidates.len()).partition_point(|count| with_first(*count).is_some());
        let summary = |facts| Some(layout.assemble(facts, Vec::new(), &[])).filter(|built| fits(&built.message.blocks));
        with_first(candidates.len())
            .or_else(|| with_first(fitting()))
            .or_else(|| summary(facts::blocks(&group.facts)))
            .unwrap_or_else(|| layout.assemble(Vec::new(), Vec::new(), &[]))
    }
}

fn narrow() -> TextStyle<'static> {
    TextStyle { narrow: true, ..TextStyle::default() }
}

struct Layout<'a> {
    all: &'a PullRequestRuns<'a>,
    waiting: &'a [&'a RunSummary<'a>],
    verdict: VerdictLine,
    /// The first screen of all waiting runs, if it fits.
    all_facts: Option<Vec<Value>>,
}

impl Layout<'_> {
    /// Returns `None` unless all findings and changes of `covered` fit.
    fn with_changes(&self, covered: &[&RunSummary<'_>]) -> Option<PullRequestMessage> {
        let covered = Vec::from_iter(self.waiting.iter().copied().filter(|summary| contains(covered, summary.run)));
        if covered.is_empty() {
            return None;
        }

        let group = GroupSummary::new(&covered);
        let diffs =
            Vec::from_iter(group.sections.iter().map(|diff| format!("# {}\n{}", diff.title, diff.text(&narrow()))));
        let rows =
            grouped(covered.iter().map(|summary| (summary.run.qualified(&summary.tally()), summary.workspace.clone())));
        let names = rows.iter().map(|(tally, names)| {
            let lines = Vec::from_iter(names.chunks(NAMES_PER_LINE).map(|names| names.join(", ")));
            format!("{} in {}", capital(tally), lines.join(",\n"))
        });

        let mut changes = Vec::from_iter(pieces(&Vec::from_iter(names).join("\n"))?.iter().map(|piece| section(piece)));
        changes.extend(code_blocks(&diffs.join("\n\n"))?);
        let facts = self.all_facts.clone().or_else(|| facts::complete_blocks(&group.facts))?;
        Some(self.assemble(facts, changes, &covered)).filter(|built| fits(&built.message.blocks))
    }

    fn assemble(&self, facts: Vec<Value>, changes: Vec<Value>, covered: &[&RunSummary<'_>]) -> PullRequestMessage {
        let PullRequestRuns { number, console, runs, .. } = self.all;
        let about = number.map_or("Verifying migrated states".to_owned(), |number| format!("Pull request {number}"));
        let title = match self.waiting.len() {
            0 => format!("{about}: {}", count(runs.len() as u64, "run")),
            waiting => format!("{about}: {} awaiting approval", count(waiting as u64, "run")),
        };

        let verdict = Vec::from_iter((!self.waiting.is_empty()).then(|| section(&self.verdict.to_string())));
        let mut blocks = [vec![header(&title)], verdict, facts, changes].concat();
        blocks.extend(self.uncovered(covered));
        blocks.extend(self.statuses(covered));
        let source = runs.iter().find_map(|run| run.subject.run.purpose.as_ref()?.pull_request.as_ref());
        let source = source.filter(|_| self.waiting.is_empty()).map(|url| url.as_str());
        blocks.extend(facts::links(&[(source, "Pull request"), (*console, "Open in console")]));

        let (buttons, batches): (Vec<_>, Vec<_>) = self.buttons(covered).into_iter().unzip();
        blocks.extend((!buttons.is_empty()).then(|| actions(&buttons)));
        PullRequestMessage { message: Message { text: title, blocks }, batches }
    }

    /// Says how to decide the waiting runs that Approve does not cover, and links the most severe.
    fn uncovered(&self, covered: &[&RunSummary<'_>]) -> Option<Value> {
        let mut others = Vec::from_iter(self.waiting.iter().filter(|summary| !contains(covered, summary.run)));
        others.sort_by_key(|summary| summary.judgement.verdict.rank());

        let runs = count(others.len() as u64, "run");
        let selection = self.all.number.map(|number| format!(" --pull-request {number}")).unwrap_or_default();
        let mut parts = vec![text(&format!("{runs} cannot be approved here. Use plangate approve{selection}"))];
        for summary in others.iter().take(MAX_LINKED_RUNS) {
            let Surroundings { page, console, .. } =
                self.all.runs.iter().find(|run| run.subject.run.id == summary.run.id)?.surroundings;
            let name = truncate(&summary.workspace, 100);
            let name = page.as_ref().or(console.as_ref()).map_or_else(|| text(&name), |url| link(url, &name));
            parts.extend([text("\n• "), name, text(&format!(": {} ({})", summary.tally(), summary.run.id))]);
        }
        (!others.is_empty()).then(|| rich_text(&parts))
    }

    /// Names every run that Approve does not cover, by its status.
    fn statuses(&self, covered: &[&RunSummary<'_>]) -> Option<Value> {
        let others = self.all.runs.iter().filter(|run| !contains(covered, run.subject.run));
        let rows = grouped(others.map(|run| ((!run.waits(), status(run)), inert(run.subject.workspace))));

        let with_names = |max: usize| {
            Vec::from_iter(
                rows.iter()
                    .take(max)
                    .map(|((_, status), names)| format!("{}: {}", capital(status), list_some(names, max))),
            )
            .join("\n")
        };
        let text =
            [usize::MAX, 50, 20, 10, 3, 1].into_iter().map(with_names).find(|text| length(text) <= MAX_STATUS_CHARS)?;
        (!text.is_empty()).then(|| section(&text))
    }

    fn buttons(&self, covered: &[&RunSummary<'_>]) -> Vec<(Value, RunBatch)> {
        let channel = self.all.channel;
        let value = |batch: &RunBatch| About { target: Target::Batch, shown: batch.digest() }.to_string();
        let runs = |batch: &RunBatch| count(batch.runs.len() as u64, "run");

        let approved = RunBatch::new(channel, covered.iter().map(|summary| summary.run));
        let label = format!("Approve {}", runs(&approved));
        // Slack allows 300 characters, and may count those of a name twice.
        let names = list_some(covered.iter().map(|summary| truncate(&summary.workspace, 30)), 3);
        let (title, text) =
            (&format!("{label}?"), &format!("You approve exactly the plans in this message, for {names}."));
        let approve = approve_button(
            &About { target: Target::Batch, shown: approved.digest() },
            &label,
            Confirmation { title, text, confirm: &label },
            covered.iter().flat_map(|summary| &summary.findings),
        );

        let rejected = RunBatch::new(channel, self.waiting.iter().map(|summary| summary.run));
        let label = plain(&format!("Reject {}…", runs(&rejected)));
        let reject = json!({ "type": "button", "style": "danger", "action_id": REJECT, "value": value(&rejected), "text": label });

        let all = self.all.runs.iter().map(|run| run.subject.run);
        let expired =
            RunBatch::new(channel, all.filter(|run| run.status == Status::Expired && run.renewed_as.is_none()));
        let renew =
            json!({ "type": "button", "action_id": RENEW, "value": value(&expired), "text": plain("Plan again") });

        [(approve, approved), (reject, rejected), (renew, expired)]
            .into_iter()
            .filter(|(_, batch)| !batch.runs.is_empty())
            .collect()
    }
}

fn contains(summaries: &[&RunSummary<'_>], run: &Run) -> bool {
    summaries.iter().any(|summary| summary.run.id == run.id)
}

fn grouped<K: Ord>(rows: impl Iterator<Item = (K, String)>) -> BTreeMap<K, Vec<String>> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    rows.for_each(|(key, name)| groups.entry(key).or_default().push(name));
    groups
}

fn status(listed: &ListedRun<'_>) -> String {
    let run = listed.subject.run;
    let person = run.decision.as_ref().map(|decision| decision.by.person());
    let words = run.status.in_words();

    let text = match (run.status, person) {
        _ if listed.waits() && run.approvers().is_some() => "needs a signed approval".to_owned(),
        _ if listed.waits() => "does not fit into this message".to_owned(),
        (Status::Proposed, _) if !run.after.is_empty() => "waiting for an upstream workspace".to_owned(),
        (Status::Queued, _) => words.to_owned(),
        (status, _) if status <= Status::AwaitingApproval => return Status::Planning.in_words().to_owned(),
        (Status::Approved | Status::Rejected, Some(Some(person))) => format!("{words} by {person}"),
        (_, Some(Some(person))) => format!("{words}, approved by {person}"),
        (_, Some(None)) => format!("{words}, auto-approved"),
        (_, None) => words.to_owned(),
    };
    let severities =
        run.severities.filter(|counts| counts.total() > 0).map(|severities| format!(" (findings: {severities})"));
    run.qualified(&text) + &severities.unwrap_or_default()
}

impl Message {
    /// Tells the channel that `new` runs of a pull request await approval, or that plans are `expiring`. An edit notifies nobody.
    #[must_use]
    pub fn pull_request_news(number: u64, new: &[&str], expiring: &[&str]) -> Option<Self> {
        let rows = [(new, "awaiting a new decision"), (expiring, "about to expire")];
        let rows = Vec::from_iter(rows.into_iter().filter(|(names, _)| !names.is_empty()).map(|(names, what)| {
            let title = format!("Pull request {number}: {} {what}", count(names.len() as u64, "run"));
            let names = list_some(names.iter().map(|name| truncate(&inert(name), 100)), NAMES_PER_LINE);
            (section(&format!("{title}, in {names}. Decide in the first message of this thread.")), title)
        }));
        Some(Self { text: rows.first()?.1.clone(), blocks: rows.into_iter().map(|(block, _)| block).collect() })
    }
}

#[cfg(test)]
#[path = "pull_request_tests.rs"]
mod tests;
