//! The one comment of plangate on a pull request: the state, what changes, the findings, the diffs, and what is missing.

mod commands;
mod model;
mod procedures;
mod readers;
mod rejections;
mod results;
mod steps;
mod table;

use plangate_api::{ChangeState, Heading};
use plangate_base::display::{count, inert, moment_utc, truncate};
use plangate_base::ids::RunId;
use plangate_overview::{FactKind, GroupSummary, RunSummary};
use plangate_records::run::lifecycle::Status;

use self::model::{Entry, TEXT};
pub use self::model::{OtherReader, PullRequestComment, Rejection, Section, SectionContent};
use crate::LIMIT;
use crate::diffs::{DiffLayout, Fold, diffs, fold, is_short};
use crate::facts::{fact_row, fold_comparisons, is_unfolded, settings_line, summarize};
use crate::first_screen::{self, FirstScreen};
use crate::markdown::{code, length, link, sentences, take_fitting};

/// The hidden beginning. `plangate ci` replaces the comment that begins with its first line. This is also the case for a comment about
/// one run, which an earlier release has written.
const MARKER: &str = "<!-- plangate\npull request -->\n";

/// Room for the lines that say what is left out.
const MARGIN: usize = 400;

/// The comment in Markdown. It is never longer than [`crate::LIMIT`].
pub fn of_pull_request(comment: &PullRequestComment<'_>) -> String {
    with_whole_plans(comment).0
}

/// The same, with the runs whose whole change it shows.
pub fn with_whole_plans(comment: &PullRequestComment<'_>) -> (String, Vec<RunId>) {
    let summaries = Vec::from_iter(comment.workspaces.iter().map(summary));
    let group = GroupSummary::new(&Vec::from_iter(summaries.iter().flatten()));
    let mut positions = 0..;
    let entries = Vec::from_iter(comment.workspaces.iter().zip(&summaries).map(|(section, summary)| {
        let position = if summary.is_some() { positions.next() } else { None };
        let is_outlier = position.is_some_and(|position| group.outliers.binary_search(&position).is_ok());
        Entry { section, summary: summary.as_ref(), position, is_outlier }
    }));

    let state = comment.checklist.state;
    let is_pending =
        !state.is_failure() && !matches!(state, ChangeState::Applied | ChangeState::Dropped | ChangeState::OutOfDate);
    let is_open = is_pending && is_short(&group.sections);
    let is_judged = summaries.iter().flatten().map(|summary| summary.verdict().is_some()).min() == Some(true);
    let verdict = (is_judged && is_pending).then_some(group.verdict);

    // The last line has the commit and the expiry. The title of an open diff says that all workspaces have it.
    let facts = group.facts.iter().filter(|fact| match fact.kind {
        FactKind::Source | FactKind::Expiry | FactKind::Lock => false,
        FactKind::Unchecked => is_pending,
        _ => true,
    });
    let (comparisons, context) = match is_open && group.outliers.is_empty() && group.sections.len() == 1 {
        true => (
            String::new(),
            Vec::from_iter(facts.clone().filter(|fact| !is_unfolded(fact) && fact.kind != FactKind::Summary)),
        ),
        false => fold_comparisons(facts.clone(), LIMIT / 16),
    };
    let FirstScreen { rows, details, is_whole } = first_screen::alerts(facts, verdict, is_open, LIMIT / 3);
    let top = [
        head(comment, &entries),
        table::write(&entries, state, LIMIT / 8),
        results::write(comment.workspaces, LIMIT / 8),
        rows,
        if is_open || !is_pending { String::new() } else { first_screen::summary(&group.facts) },
        rejections::write(comment),
        readers::write(comment),
        redaction_notice(comment),
    ]
    .concat();
    let coverage = first_screen::coverage(verdict, is_open);

    let findings = Vec::from_iter(summaries.iter().flatten().flat_map(|summary| summary.findings.iter().cloned()));
    let context = take_fitting(context.into_iter().map(fact_row), LIMIT / 16).0
        + &settings_line(&findings)
        + &commands::general(comment);
    let next = commands::current_answer(comment)
        + &steps::write(comment, LIMIT / 16)
        + &procedures::write(comment.procedures, LIMIT / 8);
    let end = footer(comment);

    let fixed = [&top, &details, &comparisons, &coverage, &context, &next, &end]
        .into_iter()
        .map(|part| length(part))
        .sum::<usize>();
    let room = LIMIT.saturating_sub(MARGIN + fixed);
    let reserved = length(&commands::of_workspaces(comment, &entries, |_| true, room / 2));
    let title = match (entries.as_slice(), state) {
        ([_], ChangeState::Applied) => Some("What was applied".to_owned()),
        ([_], _) => Some(first_screen::plan_title(is_judged.then_some(group.verdict))),
        _ => None,
    };
    let diffs =
        diffs(&group.sections, DiffLayout { is_open, title: title.as_deref() }, room.saturating_sub(reserved + MARGIN));
    let is_shown = |position| is_whole && !diffs.incomplete.contains(&position);
    let of_workspaces = commands::of_workspaces(comment, &entries, is_shown, room.saturating_sub(length(&diffs.text)));

    let whole = entries.iter().filter_map(|entry| match entry.section.content {
        SectionContent::Run { view, change: Some(_) } if entry.position.is_some_and(is_shown) => {
            Some(view.run.id.clone())
        }
        _ => None,
    });
    let whole = Vec::from_iter(whole);
    let is_cut = is_pending && whole.len() < summaries.iter().flatten().count();
    let cut = if is_cut { "\nThis comment has no room for the whole plan.\n" } else { "" };
    let commands = Some(of_workspaces + &context).filter(|text| !text.is_empty());
    let commands = commands.map(|text| fold("Commands", Fold::Closed, &text)).unwrap_or_default();

    let middle = if is_open {
        [comparisons, diffs.text, coverage, details]
    } else {
        [coverage, comparisons, details, diffs.text]
    };
    ([top, middle.concat(), cut.to_owned(), next, commands, end].concat(), whole)
}

fn summary<'a>(section: &Section<'a>) -> Option<RunSummary<'a>> {
    let SectionContent::Run { view, change } = section.content else { return None };
    if view.run.status == Status::NoChanges || view.run.projection.is_none() {
        return None;
    }

    let mut summary = summarize(view, change, Some(section.folder));
    summary.workspace = inert(section.name);
    // The proposer of a preview is the CI job, which a reader would take for the author.
    let run = &view.run;
    if run.is_preview() && !run.is_from_forge() && run.proposer.on_behalf_of.is_none() {
        summary.facts.retain(|fact| fact.kind != FactKind::Proposer);
    }
    // The comment has a line for the readers of all its plans.
    if readers::of_plan(section).is_some() {
        summary.facts.retain(|fact| fact.kind != FactKind::Readers || fact.needs_attention());
    }
    // The steps say what the merge will do, and know more than the run's record.
    if run.awaits_merge() {
        summary.facts.retain(|fact| !matches!(fact.kind, FactKind::Merge | FactKind::Approval | FactKind::Agreed));
    }
    Some(summary)
}

/// A review approves redacted values too, so every comment that shows such a plan has to say that there are some.
fn redaction_notice(comment: &PullRequestComment<'_>) -> String {
    let hides_changes = |section: &Section<'_>| match section.content {
        SectionContent::Run { view, change: Some(change) } => view.run.collects_approvals() && change.hides_changes(),
        _ => false,
    };
    match comment.workspaces.iter().any(hides_changes) {
        true => "Some changed values are redacted. An approval covers them too.\n\n".to_owned(),
        false => String::new(),
    }
}

fn head(comment: &PullRequestComment<'_>, entries: &[Entry<'_>]) -> String {
    let mut text = MARKER.to_owned();
    // Before the heading, because its findings may be about the wrong files.
    if !comment.warnings.is_empty() {
        text += &format!("**Warning:** {}\n\n", sentences(&truncate(&comment.warnings.join(" "), 3 * TEXT)));
    }

    let heading = Heading::new(comment.checklist.state, comment.workspaces.iter().map(|one| (one.name, one.state)));
    let subject = match entries {
        _ if heading.is_mixed() => String::new(),
        [] => String::new(),
        [only] => format!(
            " · {}{}",
            code(&inert(only.section.name)),
            change(only).map(|text| format!(": {text}")).unwrap_or_default()
        ),
        several => format!(" · {}", count(several.len() as u64, "workspace")),
    };
    text +=
        &format!("### {}{}{subject}\n\n", table::sign(heading.state()), heading.to_words(|name| code(&inert(name))));
    // A sentence must not begin a line.
    text.extend(comment.notice.map(|notice| format!("**Note:** {}\n\n", sentences(&truncate(notice, TEXT)))));
    text
}

/// `1 to add, 1 to destroy`, or how much of a failed apply was done.
fn change(entry: &Entry<'_>) -> Option<String> {
    if entry.section.state == ChangeState::OutOfDate {
        return None;
    }
    let summary = entry.summary?;
    let progress = summary.run.failure.as_ref().and_then(|failure| failure.progress);
    Some(progress.map_or_else(|| sentences(&summary.run.qualified(&summary.tally())), |progress| progress.to_string()))
}

/// The links that every reader can open, the commit, and when the first plan expires.
fn footer(comment: &PullRequestComment<'_>) -> String {
    let views = || comment.workspaces.iter().filter_map(Section::view);
    let waiting = views().filter(|view| view.run.status == Status::AwaitingApproval);
    let expiry = waiting.filter_map(|view| view.run.plan.as_ref().map(|plan| plan.expires_at)).min();

    let parts = plan_links(comment)
        .into_iter()
        .chain(help_link(comment))
        .chain([code(comment.commit.short())])
        .chain(expiry.map(|at| format!("expires {}", moment_utc(at))));
    format!("\n<sub>{}</sub>\n", Vec::from_iter(parts).join(" · "))
}

/// A way to the whole plan that needs no sign-in comes first: some approvers have only Slack.
fn plan_links(comment: &PullRequestComment<'_>) -> Vec<String> {
    let only = match comment.workspaces {
        [only] => only.view(),
        _ => None,
    };
    if let Some(view) = only {
        let (page, console) = (view.page.as_deref(), view.console.as_deref());
        let has_plan = view.run.projection.is_some() && !view.run.has_ended_unwanted();
        let (label, url) = if has_plan { ("Full plan", page) } else { ("Details", console.or(page)) };
        if let Some(url) = url {
            return link(label, url).into_iter().collect();
        }
    }

    let open_console = if comment.some_lack_credentials { None } else { comment.console };
    let console = only.and_then(|view| view.console.as_deref()).or(open_console);
    let waits = |section: &&Section<'_>| section.view().is_some_and(|view| view.run.status == Status::AwaitingApproval);
    let card = comment.workspaces.iter().filter(waits).find_map(|section| link("in Slack", section.card?));
    let review = if comment.has_review_links { card.map(|card| format!("*Review* {card}")) } else { None };
    let has_pages =
        only.is_none() && comment.workspaces.iter().filter_map(Section::view).any(|view| view.page.is_some());
    match review.or_else(|| has_pages.then(|| "the links under Commands".to_owned())) {
        Some(way) => {
            [format!("Full plan: {way}")].into_iter().chain(console.and_then(|url| link("Console", url))).collect()
        }
        None => console.and_then(|url| link("Full plan", url)).into_iter().collect(),
    }
}

/// Leads to the entry of the next step.
fn help_link(comment: &PullRequestComment<'_>) -> Option<String> {
    link("Help", &format!("{}#{}", comment.help?, comment.checklist.first_open()?.code))
}

#[cfg(test)]
mod tests;
