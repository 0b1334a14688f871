//! The card about one run: made from its record, its judgement and the projection's bytes alone (`R54`). It has Approve only if it shows
//! the whole change (`R27`).

use plangate_api::Role;
use plangate_base::display::truncate;
use plangate_overview::{FactKind, RunSummary, Waiting, Weight};
use plangate_policy::apply_hours::HoursStatus;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use serde_json::Value;

use crate::buttons::{self, Confirmation};
use crate::checklist::StateLine;
use crate::facts::{self, link, rich_text, text};
use crate::interaction::{About, Target};
use crate::message::{ApprovalRoute, Message, Subject, Surroundings, change, fits, footer, renewal, summarize, view};
use crate::text::{date, section};
use crate::{card, on_merge, outcome};

const MAX_NAME_CHARS: usize = 150;

impl Message {
    /// The card about a run as it stands.
    pub fn of(subject: &Subject<'_>, surroundings: &Surroundings) -> Self {
        let run = subject.run;
        let name = truncate(subject.workspace, MAX_NAME_CHARS);
        if run.status != Status::AwaitingApproval || run.is_ready_for_merge() {
            let status = if run.rejected_by().is_some() { Status::Rejected } else { run.status };
            let words = on_merge::status(run).map_or(status.in_words(), |(status, _)| status);
            let status = format!("{name}: {}", run.qualified(words));
            return Self { text: card::notification(None, Some(run), &status), blocks: result(subject, surroundings) };
        }

        let view = view(subject);
        let summary = summarize(subject, view.as_ref(), surroundings);
        let status = format!("{name}: {}", run.qualified("a change is awaiting approval"));
        let text = card::notification(summary.judgement.verdict.worst(), Some(run), &status);
        Self { text, blocks: request(subject, summary, surroundings) }
    }
}

pub(crate) fn untitled(subject: &Subject<'_>) -> String {
    format!("A change to {}", subject.workspace)
}

/// The blocks for a run that awaits approval.
fn request(subject: &Subject<'_>, mut summary: RunSummary<'_>, surroundings: &Surroundings) -> Vec<Value> {
    let (run, route) = (subject.run, surroundings.route);
    card::drop_repeated(&mut summary.facts, run);
    let head = head(subject, &summary);

    let assemble = |body: Vec<Value>, is_whole: bool| {
        let mut blocks = [vec![head.clone()], body].concat();
        blocks.extend(advice(subject, route, is_whole).as_deref().map(section));
        if run.on_merge.is_some() || run.pull_request().is_some() {
            blocks.extend(StateLine::new(&[(subject, surroundings)]).to_block());
        }
        // An approver who followed one of these instead of Review could not decide there.
        if route != ApprovalRoute::ReviewLink {
            blocks.extend(facts::links(&[
                (surroundings.page.as_deref(), "Read the whole change"),
                (surroundings.console.as_deref(), "Open in console"),
            ]));
        }
        blocks.extend((is_whole || route != ApprovalRoute::ReviewLink).then(|| footer(run, &summary.findings)));
        blocks.extend(decision(subject, &summary, surroundings, is_whole));
        blocks
    };
    let whole = summary.overview.as_ref().and_then(|overview| card::whole(&summary.facts, change(overview)?, route));
    let whole = whole.map(|body| assemble(body, true)).filter(|blocks| fits(blocks));
    whole.unwrap_or_else(|| assemble(card::summary(&summary.facts, route), false))
}

/// The title, what changes where, and the verdict.
fn head(subject: &Subject<'_>, summary: &RunSummary<'_>) -> Value {
    // Otherwise a provider may act in another account, which has a row.
    let mut accounts = summary.facts.iter().filter(|fact| fact.kind == FactKind::Account);
    let is_certain = !subject.run.providers.is_empty() && accounts.all(|fact| fact.weight == Weight::Plain);
    let account = subject.run.account().filter(|id| is_certain && *id == subject.run.own_account());
    let account = account.map(|id| format!(" ({id})")).unwrap_or_default();

    let mut parts = card::heading(subject.run, &untitled(subject));
    parts.push(card::proposer(subject.run));
    parts.push(text(&format!("\n{}{account}: {}", truncate(&summary.workspace, MAX_NAME_CHARS), summary.tally())));
    parts.extend(summary.verdict().and_then(card::counts));
    rich_text(&parts)
}

/// Where to approve, if the card has no Approve.
fn advice(subject: &Subject<'_>, route: ApprovalRoute, is_whole: bool) -> Option<String> {
    let command = format!("`plangate approve {}`", subject.run.id);
    let summary = if is_whole { "" } else { "This is only a summary. " };
    match route {
        _ if subject.run.approvers().is_some() => {
            Some(format!("{summary}To approve, sign with your SSH key: {command}"))
        }
        _ if is_whole => None,
        ApprovalRoute::ReviewLink => None,
        ApprovalRoute::Console => Some(format!("{summary}Read the whole change and approve it in the console.")),
        ApprovalRoute::Cli => Some(format!(
            "{summary}An approver with the CLI can read the whole change and approve it: {command}. For a Review button \
             here, an administrator enables SlackReviewLinks."
        )),
    }
}

fn about(run: &Run) -> Option<About> {
    let shown = run.digest_to_approve(run.projection.as_ref()?.object.digest);
    Some(About { target: Target::Run(run.id.clone()), shown })
}

fn decision(
    subject: &Subject<'_>,
    summary: &RunSummary<'_>,
    surroundings: &Surroundings,
    is_whole: bool,
) -> Option<Value> {
    let run = subject.run;
    let about = about(run)?;
    let has_approve = is_whole && run.approvers().is_none();

    let mut row = Vec::from_iter(has_approve.then(|| approve(&about, summary, surroundings.waiting)));
    row.extend((surroundings.route == ApprovalRoute::ReviewLink).then(|| buttons::review(&about, has_approve)));
    row.push(buttons::reject(&about, "Reject…"));
    Some(buttons::row(&row))
}

fn approve(about: &About, summary: &RunSummary<'_>, waiting: Waiting) -> Value {
    let applies = summary.run.missing_approvals().is_none() && !summary.run.awaits_merge();
    let confirm = if applies { "Approve and apply" } else { "Approve" };
    // Slack allows 300 characters, and may count those of the name twice.
    let (name, when) = (truncate(&summary.workspace, 64), waiting.time_of_apply(summary.run));
    let text = &format!("Exactly this plan is applied to {name}, {when}: {}.", truncate(&summary.tally(), 100));
    buttons::approve(about, "Approve", Confirmation { title: "Approve this change?", text, confirm }, &summary.findings)
}

/// The blocks for a run for which nobody is asked.
fn result(subject: &Subject<'_>, surroundings: &Surroundings) -> Vec<Value> {
    let run = subject.run;
    let mut end = match (run.status, surroundings.waiting.hours) {
        (Status::Approved, Some(HoursStatus::Closed { until })) => {
            vec![text(" It is not applied before "), date(until)]
        }
        _ => Vec::new(),
    };
    // With review links, the console may have no other way in.
    let has_review = surroundings.route == ApprovalRoute::ReviewLink;
    if !has_review && let Some(url) = &surroundings.console {
        end.extend([text(" "), link(url, "Open in console")]);
    }

    let row = match about(run) {
        Some(about) if run.is_ready_for_merge() => {
            Some(buttons::row(&buttons::before_merge(&about, "Reject…", has_review)))
        }
        _ => buttons_after_end(subject, surroundings.has_failure_links),
    };
    let mut state = StateLine::new(&[(subject, surroundings)]);
    // Without a pull request, the line about the run says all that there is to wait for.
    state.checklist.steps.retain(|step| surroundings.checklist.is_some() || step.role != Role::Nobody);
    [outcome::block(&[(run, subject.workspace)], None, &untitled(subject), end, &state)]
        .into_iter()
        .chain(row)
        .collect()
}

pub(crate) fn buttons_after_end(subject: &Subject<'_>, has_failure_links: bool) -> Option<Value> {
    let run = subject.run;
    let mut row = Vec::new();
    if has_failure_links && outcome::has_errors(run) {
        row.push(buttons::see_why(&About::ended(run)));
    }
    // The next push or the fresh run follows by itself.
    if !run.awaits_merge() && run.outdated().is_none() {
        row.extend(renewal(subject));
    }
    if row.is_empty() { None } else { Some(buttons::row(&row)) }
}
