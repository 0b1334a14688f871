//! The one card about all runs of a pull request in a channel, or about all that verify migrated states. Its Approve button
//! covers only runs whose whole change it shows.

use std::collections::BTreeMap;

use plangate_base::display::{capital, count, inert, list_some, truncate};
use plangate_overview::{Fact, GroupSummary, RunSummary, Severity, TextStyle, VerdictLine};
use plangate_records::run::Run;
use plangate_records::run::batch::{MAX_BATCH_RUNS, RunBatch};
use plangate_records::run::lifecycle::Status;
use serde_json::Value;

use crate::buttons::{self, Confirmation};
use crate::checklist::StateLine;
use crate::facts::{self, link, rich_text, text};
use crate::interaction::{About, Target};
use crate::message::{ApprovalRoute, Message, Subject, Surroundings, code_blocks, fits, summarize, view};
use crate::text::{pieces, section};
use crate::{card, outcome};

/// For the runs that Approve does not cover.
const MAX_NAMED_RUNS: usize = 5;
const MAX_NAME_CHARS: usize = 60;
const NAMES_PER_LINE: usize = 10;

/// A run of the pull request.
#[derive(Debug, Clone, Copy)]
pub struct ListedRun<'a> {
    /// The run.
    pub subject: Subject<'a>,
    /// What surrounds it.
    pub surroundings: &'a Surroundings,
    /// Whether it is held back until the other plans are done, or until plangate has confirmed it as the plan of the pull request.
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

#[derive(Clone, Copy, PartialEq, Eq)]
enum PlanChanges {
    Shown,
    Omitted,
}

impl ListedRun<'_> {
    fn waits(&self) -> bool {
        self.subject.run.status == Status::AwaitingApproval && !self.is_held
    }

    /// Whether it only lacks outputs that the pull request adds. Until the checklist is there, that is the likely case.
    fn is_deferred(&self) -> bool {
        let checklist = self.surroundings.checklist.as_ref();
        self.subject.run.lacks_outputs() && checklist.is_none_or(|checklist| !checklist.state.is_failure())
    }
}

impl PullRequestRuns<'_> {
    /// Builds the message with as many whole changes as Slack accepts.
    pub fn to_message(&self) -> PullRequestMessage {
        self.build(PlanChanges::Shown)
    }

    /// Builds the message without changes, and so without Approve, in case Slack refuses the other.
    pub fn to_short_message(&self) -> PullRequestMessage {
        self.build(PlanChanges::Omitted)
    }

    fn build(&self, changes: PlanChanges) -> PullRequestMessage {
        if let [only @ ListedRun { subject, surroundings, is_held: false }] = self.runs
            && !only.is_deferred()
        {
            let subject = match changes {
                PlanChanges::Shown => *subject,
                PlanChanges::Omitted => subject.without_change(),
            };
            return PullRequestMessage { message: Message::of(&subject, surroundings), batches: Vec::new() };
        }

        let waiting = Vec::from_iter(self.runs.iter().filter(|run| run.waits()).map(|run| (run, view(&run.subject))));
        let Some((first, _)) = waiting.iter().find(|(run, _)| !run.subject.run.is_ready_for_merge()) else {
            return self.result();
        };
        let summaries =
            Vec::from_iter(waiting.iter().map(|(run, plan)| summarize(&run.subject, plan.as_ref(), run.surroundings)));
        let waiting = Vec::from_iter(&summaries);
        let GroupSummary { mut facts, verdict, .. } = GroupSummary::new(&waiting);
        let (first, route) = (first.subject.run, first.surroundings.route);
        card::drop_repeated(&mut facts, first);
        let layout = Layout { all: self, first, route, waiting: &waiting, verdict, facts: &facts };

        let unsigned = waiting.iter().copied().filter(|summary| summary.run.approvers().is_none());
        let whole = match route {
            _ if changes == PlanChanges::Omitted => None,
            // A part would only make people decide twice.
            ApprovalRoute::ReviewLink => layout.with_changes(&Vec::from_iter(unsigned)),
            ApprovalRoute::Console | ApprovalRoute::Cli => layout.with_most_changes(unsigned.collect()),
        };
        let summary =
            || Some(layout.assemble(card::summary(&facts, route), &[])).filter(|built| fits(&built.message.blocks));
        whole.or_else(summary).unwrap_or_else(|| layout.assemble(Vec::new(), &[]))
    }

    /// What the runs are about, if they have no title.
    fn about(&self) -> String {
        self.number.map_or("Verifying migrated states".to_owned(), |number| format!("Pull request {number}"))
    }

    fn not_waiting(&self) -> Vec<outcome::NamedRun<'_>> {
        self.planned().filter(|run| !run.waits()).map(|run| (run.subject.run, run.subject.workspace)).collect()
    }

    fn planned(&self) -> impl Iterator<Item = &ListedRun<'_>> {
        self.runs.iter().filter(|run| !run.is_deferred())
    }

    fn deferred_line(&self) -> Option<String> {
        let deferred = self.runs.iter().filter(|run| run.is_deferred());
        let names = Vec::from_iter(deferred.map(|run| truncate(&inert(run.subject.workspace), MAX_NAME_CHARS)));
        (!names.is_empty()).then(|| format!("Waiting for new outputs in {}.", list_some(&names, MAX_NAMED_RUNS)))
    }

    /// The card while no run lacks an approval.
    fn result(&self) -> PullRequestMessage {
        let all = Vec::from_iter(self.planned().map(|run| (run.subject.run, run.subject.workspace)));
        let approved = Vec::from_iter(self.runs.iter().filter(|run| run.waits()).map(|run| run.subject.run));
        let has_review = self.runs.iter().any(|run| run.surroundings.route == ApprovalRoute::ReviewLink);

        let end = match self.console {
            Some(url) if !has_review => vec![text(" "), link(url, "Open in console")],
            _ => Vec::new(),
        };

        let (mut row, mut batches): (Vec<_>, Vec<_>) = self.failures().into_iter().chain(self.renewal()).unzip();
        if !approved.is_empty() {
            let batch = RunBatch::new(self.channel, approved);
            row.extend(buttons::before_merge(&about(&batch), &reject_label(&batch), has_review));
            batches.push(batch);
        }

        let mut blocks = vec![outcome::block(&all, self.deferred_line(), &self.about(), end, &self.state_line())];
        blocks.extend((!row.is_empty()).then(|| buttons::row(&row)));
        let status = format!("{}: {}", self.about(), count(self.runs.len() as u64, "run"));
        let text = card::notification(None, outcome::leading(&all), &status);
        PullRequestMessage { message: Message { text, blocks }, batches }
    }

    fn state_line(&self) -> StateLine {
        let known = self.runs.iter().filter(|run| !run.is_deferred() || run.surroundings.checklist.is_some());
        StateLine::new(&known.map(|run| (&run.subject, run.surroundings)).collect::<Vec<_>>())
    }

    fn failures(&self) -> Option<(Value, RunBatch)> {
        let failed =
            self.planned().filter(|run| run.surroundings.has_failure_links && outcome::has_errors(run.subject.run));
        let batch = RunBatch::of_ended(self.channel, failed.map(|run| run.subject.run));
        (!batch.runs.is_empty()).then(|| (buttons::see_why(&about(&batch)), batch))
    }

    fn renewal(&self) -> Option<(Value, RunBatch)> {
        let all = self.runs.iter().map(|run| run.subject.run);
        let expired = all.filter(|run| run.status == Status::Expired && run.renewed_as.is_none());
        let batch = RunBatch::new(self.channel, expired);
        (!batch.runs.is_empty()).then(|| (buttons::renew(&about(&batch)), batch))
    }

    /// Tells the channel that `new` runs await approval, or that plans are `expiring`. An edit notifies nobody.
    pub fn news(number: u64, new: &[(&Run, &str)], expiring: &[(&Run, &str)]) -> Option<Message> {
        let rows = [(new, "now awaiting a decision"), (expiring, "about to expire")];
        let rows = Vec::from_iter(rows.into_iter().filter(|(runs, _)| !runs.is_empty()).map(|(runs, what)| {
            let status = format!("Pull request {number}: {} {what}", count(runs.len() as u64, "run"));
            let names = list_some(runs.iter().map(|(_, name)| truncate(&inert(name), 100)), NAMES_PER_LINE);
            (section(&format!("{status}, in {names}. Decide in the first message of this thread.")), status)
        }));

        let runs = || new.iter().chain(expiring).map(|(run, _)| *run);
        let worst = Severity::highest(runs().filter_map(|run| Some(run.severities?.highest()?.0)));
        let text = card::notification(worst, runs().next(), &rows.first()?.1);
        Some(Message { text, blocks: rows.into_iter().map(|(block, _)| block).collect() })
    }
}

fn narrow() -> TextStyle<'static> {
    TextStyle { narrow: true, ..TextStyle::default() }
}

fn about(batch: &RunBatch) -> About {
    About { target: Target::Batch, shown: batch.digest() }
}

fn reject_label(batch: &RunBatch) -> String {
    format!("Reject {}…", count(batch.runs.len() as u64, "run"))
}

/// Lays out the card while runs await approval.
struct Layout<'a> {
    all: &'a PullRequestRuns<'a>,
    /// The run that gives the card its heading.
    first: &'a Run,
    route: ApprovalRoute,
    waiting: &'a [&'a RunSummary<'a>],
    verdict: VerdictLine,
    /// The first screen of all waiting runs.
    facts: &'a [Fact],
}

impl Layout<'_> {
    /// Covers as many of `candidates` as Slack accepts.
    fn with_most_changes(&self, mut candidates: Vec<&RunSummary<'_>>) -> Option<PullRequestMessage> {
        // Short changes come first, so that a long one does not keep the others out.
        candidates.retain(|summary| summary.overview.is_some());
        candidates
            .sort_by_cached_key(|summary| summary.overview.as_ref().map(|overview| overview.diff(&narrow()).len()));
        candidates.truncate(MAX_BATCH_RUNS);

        let with_first = |count: usize| self.with_changes(candidates.get(..count)?);
        let fitting = || Vec::from_iter(1..candidates.len()).partition_point(|count| with_first(*count).is_some());
        with_first(candidates.len()).or_else(|| with_first(fitting()))
    }

    /// Returns `None` unless all findings and changes of `covered` fit.
    fn with_changes(&self, covered: &[&RunSummary<'_>]) -> Option<PullRequestMessage> {
        let covered = Vec::from_iter(self.waiting.iter().copied().filter(|summary| contains(covered, summary.run)));
        if !(1..=MAX_BATCH_RUNS).contains(&covered.len()) || covered.iter().any(|summary| summary.overview.is_none()) {
            return None;
        }

        let mut group = GroupSummary::new(&covered);
        card::drop_repeated(&mut group.facts, self.first);
        let diffs =
            Vec::from_iter(group.sections.iter().map(|diff| format!("# {}\n{}", diff.title, diff.text(&narrow()))));
        let names = by_tally(&covered).into_iter().map(|(tally, names)| {
            let lines = Vec::from_iter(names.chunks(NAMES_PER_LINE).map(|names| names.join(", ")));
            format!("{tally} in {}", lines.join(",\n"))
        });

        let mut changes = Vec::from_iter(pieces(&Vec::from_iter(names).join("\n"))?.iter().map(|piece| section(piece)));
        changes.extend(code_blocks(&diffs.join("\n\n"))?);
        let body = card::whole(self.facts, changes.clone(), self.route)
            .or_else(|| card::whole(&group.facts, changes, self.route))?;
        Some(self.assemble(body, &covered)).filter(|built| fits(&built.message.blocks))
    }

    fn assemble(&self, body: Vec<Value>, covered: &[&RunSummary<'_>]) -> PullRequestMessage {
        let runs = || self.waiting.iter().map(|summary| summary.run);
        let approved = runs().filter(|run| run.is_ready_for_merge()).count();
        let mut waiting = format!("{} awaiting approval", count((self.waiting.len() - approved) as u64, "run"));
        waiting.extend((approved > 0).then(|| format!(", {approved} approved")));
        let mut head = card::heading(self.first, &self.all.about());
        head.extend([card::proposer(self.first), text(&format!("\n{waiting}"))]);
        head.extend(card::counts(self.verdict));

        let mut others = Vec::from_iter(self.waiting.iter().copied().filter(|summary| !contains(covered, summary.run)));
        others.sort_by_key(|summary| summary.judgement.verdict.rank());
        let list = Vec::from_iter(self.list(&others));
        // Beside a diff, the list has to be next to the line that says why those runs are missing from it.
        let middle = if covered.is_empty() { [list, body] } else { [body, list] };

        let mut blocks = [vec![rich_text(&head)], middle.concat()].concat();
        let mut lines = [self.advice(&others), outcome::lines(&self.all.not_waiting())].concat();
        lines.extend(self.all.deferred_line());
        blocks.extend((!lines.is_empty()).then(|| rich_text(&Vec::from_iter(on_lines(lines)))));
        if self.all.number.is_some() {
            blocks.extend(self.all.state_line().to_block());
        }
        let console = if self.route == ApprovalRoute::ReviewLink { None } else { self.all.console };
        blocks.extend(facts::links(&[(console, "Open in console")]));
        let (row, batches) = self.buttons(covered);
        blocks.push(buttons::row(&row));

        let status = format!("{}: {waiting}", self.all.about());
        let text = card::notification(self.verdict.worst(), Some(self.first), &status);
        PullRequestMessage { message: Message { text, blocks }, batches }
    }

    /// Names the first of the waiting runs that Approve does not cover.
    fn list(&self, others: &[&RunSummary<'_>]) -> Option<Value> {
        let mut parts = Vec::new();
        for summary in others.iter().take(MAX_NAMED_RUNS) {
            let Surroundings { page, console, .. } =
                self.all.runs.iter().find(|run| run.subject.run.id == summary.run.id)?.surroundings;
            let url = if self.route == ApprovalRoute::ReviewLink { None } else { page.as_ref().or(console.as_ref()) };
            let name = truncate(&summary.workspace, MAX_NAME_CHARS);
            parts.push(text(if parts.is_empty() { "• " } else { "\n• " }));
            parts.push(url.map_or_else(|| text(&name), |url| link(url, &name)));
            parts.push(text(&format!(": {}", summary.run.qualified(&summary.tally()))));
        }
        let more = others.len().saturating_sub(MAX_NAMED_RUNS);
        parts.extend((more > 0).then(|| text(&format!("\n• {}", count(more as u64, "more run")))));
        (!others.is_empty()).then(|| rich_text(&parts))
    }

    /// Where to approve `runs`, which Approve does not cover.
    fn advice(&self, runs: &[&RunSummary<'_>]) -> Vec<String> {
        let (signed, unsigned): (Vec<&RunSummary<'_>>, Vec<_>) =
            runs.iter().partition(|summary| summary.run.approvers().is_some());
        let selection = self.all.number.map(|number| format!(" --pull-request {number}")).unwrap_or_default();
        let command = format!("`plangate approve{selection}`");

        let missing = count(unsigned.len() as u64, "run");
        let place = match self.route {
            ApprovalRoute::ReviewLink => String::new(),
            ApprovalRoute::Console => format!("{missing} cannot be approved here. Use the console."),
            ApprovalRoute::Cli => format!(
                "{missing} cannot be approved here. An approver with the CLI can use {command}. For a Review button, an \
                 administrator enables SlackReviewLinks."
            ),
        };
        let too_long = Some(place).filter(|place| !unsigned.is_empty() && !place.is_empty());
        let names =
            list_some(signed.iter().map(|summary| truncate(&summary.workspace, MAX_NAME_CHARS)), MAX_NAMED_RUNS);
        let signing = (!signed.is_empty()).then(|| format!("Needs a signed approval: {names}. Use {command}."));
        too_long.into_iter().chain(signing).collect()
    }

    fn buttons(&self, covered: &[&RunSummary<'_>]) -> (Vec<Value>, Vec<RunBatch>) {
        let batch = |runs: &[&RunSummary<'_>]| RunBatch::new(self.all.channel, runs.iter().map(|summary| summary.run));
        let mut row = Vec::new();
        let mut batches = Vec::new();

        if !covered.is_empty() {
            let approved = batch(covered);
            let label = &format!("Approve {}", count(approved.runs.len() as u64, "run"));
            // Slack allows 300 characters, and may count those of a name twice.
            let names = list_some(covered.iter().map(|summary| truncate(&summary.workspace, 30)), 3);
            let text = &format!("You approve exactly the plans in this message, for {names}.");
            let confirmation = Confirmation { title: &format!("{label}?"), text, confirm: label };
            let findings = covered.iter().flat_map(|summary| &summary.findings);
            row.push(buttons::approve(&about(&approved), label, confirmation, findings));
            batches.push(approved);
        }

        let waiting = batch(self.waiting);
        row.extend(
            (self.route == ApprovalRoute::ReviewLink).then(|| buttons::review(&about(&waiting), !covered.is_empty())),
        );
        row.push(buttons::reject(&about(&waiting), &reject_label(&waiting)));
        batches.push(waiting);

        for (button, ended) in self.all.failures().into_iter().chain(self.all.renewal()) {
            row.push(button);
            batches.push(ended);
        }
        (row, batches)
    }
}

fn contains(summaries: &[&RunSummary<'_>], run: &Run) -> bool {
    summaries.iter().any(|summary| summary.run.id == run.id)
}

/// Groups the names of the workspaces by how much changes in them.
fn by_tally(runs: &[&RunSummary<'_>]) -> BTreeMap<String, Vec<String>> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    for summary in runs {
        groups.entry(capital(&summary.run.qualified(&summary.tally()))).or_default().push(summary.workspace.clone());
    }
    groups
}

fn on_lines(lines: Vec<String>) -> impl Iterator<Item = Value> {
    lines.into_iter().enumerate().map(|(index, line)| text(&format!("{}{line}", if index == 0 { "" } else { "\n" })))
}

#[cfg(test)]
#[path = "pull_request_tests.rs"]
mod tests;
