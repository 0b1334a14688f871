//! The one comment of plangate on a pull request: one table, the findings by severity, folded diffs, and one next step.

mod details;
mod model;
mod next_steps;
mod table;

use plangate_base::display::{count, inert, moment_utc, truncate};
use plangate_base::ids::RunId;
use plangate_overview::{FactKind, GroupSummary, RunSummary, VerdictLine};
use plangate_records::pull_request::CommandAnswer;
use plangate_records::run::lifecycle::Status;

use self::model::{Entry, TEXT};
pub use self::model::{PullRequestComment, Section, SectionContent};
use self::next_steps::NextSteps;
use crate::diffs::{diffs, fold};
use crate::facts::{fact_row, fold_comparisons, settings_line, summarize};
use crate::markdown::{code, length, link, sentences, take_fitting};
use crate::{LIMIT, first_screen};

/// The hidden beginning. `ci/propose.py` replaces the comment that begins with its first line. This is also the case for a comment about
/// one run, which an earlier release has written.
const MARKER: &str = "<!-- plangate\npull request -->\n";

/// The most answers to commands, and the most characters of all of them.
const ANSWERS: (usize, usize) = (10, 8_000);

/// Room for the lines that say what is left out.
const MARGIN: usize = 400;

/// The comment in Markdown. It is never longer than [`crate::LIMIT`].
#[must_use]
pub fn of_pull_request(comment: &PullRequestComment<'_>) -> String {
    with_whole_plans(comment).0
}

/// The same, with the runs whose whole change it shows.
#[must_use]
pub fn with_whole_plans(comment: &PullRequestComment<'_>) -> (String, Vec<RunId>) {
    let summaries = Vec::from_iter(comment.workspaces.iter().map(summary));
    let group = GroupSummary::new(&Vec::from_iter(summaries.iter().flatten()));
    let mut positions = 0..;
    let entries = Vec::from_iter(comment.workspaces.iter().zip(&summaries).map(|(section, summary)| {
        let position = summary.as_ref().and_then(|_| positions.next());
        let is_outlier = position.is_some_and(|position| group.outliers.binary_search(&position).is_ok());
        Entry { section, summary: summary.as_ref(), position, is_outlier }
    }));

    // The pull request itself shows the commit, and the next step has the expiry.
    let facts = group.facts.iter().filter(|fact| !matches!(fact.kind, FactKind::Source | FactKind::Expiry));
    let (comparisons, context) = fold_comparisons(facts.clone(), LIMIT / 16);
    let (alerts, has_all_alerts) = first_screen::alerts(facts, LIMIT / 3);
    let is_judged = summaries.iter().flatten().map(|summary| summary.verdict().is_some()).min() == Some(true);
    let verdict = if is_judged { format!("{}\n\n", group.verdict) } else { String::new() };
    let table = table::write(&entries, LIMIT / 8);
    let what_changes = first_screen::summary(&group.facts);
    let top =
        [head(comment, &group), what_changes, verdict, table, alerts, redaction_notice(comment), comparisons].concat();

    let steps = NextSteps::new(comment);
    let findings = Vec::from_iter(summaries.iter().flatten().flat_map(|summary| summary.findings.iter().cloned()));
    let context = take_fitting(context.into_iter().map(fact_row), LIMIT / 16).0
        + &settings_line(&findings)
        + &next_steps::commands(comment);
    let errors = details::errors(comment.workspaces, LIMIT / 8);
    let end = answers(comment.answers) + &steps.first;

    let room = LIMIT
        .saturating_sub(MARGIN + [&top, &context, &errors, &end].into_iter().map(|part| length(part)).sum::<usize>());
    let reserved = length(&details::runs(comment, &entries, &steps.others, |_| true, room / 2));
    let diffs = diffs(&group.sections, room.saturating_sub(reserved + MARGIN));
    let is_shown = |position| has_all_alerts && !diffs.incomplete.contains(&position);
    let runs = details::runs(comment, &entries, &steps.others, is_shown, room.saturating_sub(length(&diffs.text)));

    let runs = if entries.is_empty() { runs } else { fold("Runs and commands", false, &(runs + &context)) };
    let whole = entries.iter().filter_map(|entry| match entry.section.content {
        SectionContent::Run { view, change: Some(_) } if entry.position.is_some_and(is_shown) => {
            Some(view.run.id.clone())
        }
        _ => None,
    });
    let whole = whole.collect();
    ([top, diffs.text, errors, runs, end].concat(), whole)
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
    // The next step says what the merge will do, and knows more than the run's record.
    if run.awaits_merge() {
        summary.facts.retain(|fact| !matches!(fact.kind, FactKind::Merge | FactKind::Approval));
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
        true => "\nSome changed values are redacted. An approval covers them too.\n\n".to_owned(),
        false => String::new(),
    }
}

fn has_failed(section: &Section<'_>) -> bool {
    match section.content {
        SectionContent::Run { view, .. } => view.run.status == Status::Failed && view.run.fresh_run().is_none(),
        content => matches!(content, SectionContent::Failed(_)),
    }
}

fn head(comment: &PullRequestComment<'_>, group: &GroupSummary) -> String {
    let affected = comment.workspaces.len();
    let workspaces = if affected > 1 { format!(" across {affected} workspaces") } else { String::new() };
    let VerdictLine { severities, unrated, resources, .. } = group.verdict;
    let unrated =
        (unrated > 0 && severities.critical == 0).then(|| format!("{} of unknown severity", count(unrated, "finding")));
    let findings = severities.highest().map(|(severity, number)| count(number, &format!("{severity} finding")));
    let unchecked = resources
        .filter(|all| all.unchecked > 0)
        .map(|all| format!("{} not checked", count(all.unchecked, "resource")));
    let findings = unrated.or(findings).or(unchecked).map(|text| format!("{text}{workspaces}"));
    // The findings are only those of the plans that have succeeded.
    let failed = comment.workspaces.iter().filter(|section| has_failed(section)).count();
    let failed = (failed > 0).then(|| format!("{} failed", count(failed as u64, "workspace")));
    let result = failed.into_iter().chain(findings).reduce(|failed, findings| format!("{failed}; {findings}"));
    let mut text = MARKER.to_owned();
    // Before the heading, because its findings may be about the wrong files.
    if !comment.warnings.is_empty() {
        text += &format!("**Warning:** {}\n\n", sentences(&truncate(&comment.warnings.join(" "), 3 * TEXT)));
    }
    text += &format!("### plangate{}\n\n", result.map(|text| format!(": {text}")).unwrap_or_default());
    let all = affected + comment.unaffected;
    if all > 0 {
        let count = if affected == 0 { "none".to_owned() } else { affected.to_string() };
        let plural = if all == 1 { "" } else { "s" };
        text += &format!("Commit {} affects {count} of {all} workspace{plural}.", code(comment.commit.short()));
    }
    if let Some(notice) = comment.notice {
        // A sentence must not begin a line.
        let start = if all > 0 { " " } else { "**Note:** " };
        text += &format!("{start}{}", sentences(&truncate(notice, TEXT)));
    }
    let console = comment.console.and_then(|url| link("Open in console", url));
    text.extend(console.map(|link| format!(" {link}{}", comment.credentials_note())));
    text + "\n\n"
}

/// What became of the newest commands, the newest first.
fn answers(answers: &[CommandAnswer]) -> String {
    let mut text = String::new();
    for answer in answers.iter().rev().take(ANSWERS.0) {
        let row = format!(
            "- {} {} by {}, {}: {}\n",
            if answer.done { "✅" } else { "❌" },
            code(&inert(&truncate(&answer.command, 200))),
            code(&inert(&truncate(&answer.by, 100))),
            moment_utc(answer.at),
            sentences(&truncate(&answer.text, TEXT)),
        );
        if length(&text) + length(&row) > ANSWERS.1 {
            break;
        }
        text += &row;
    }
    if text.is_empty() { text } else { format!("\n**Newest commands**\n\n{text}") }
}

#[cfg(test)]
mod tests;
