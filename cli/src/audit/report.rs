//! `plangate audit report`: all approvals and rejections, as a table for spreadsheets (`R45`, `R52`).

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::truncate;
use plangate_base::ids::RunId;
use plangate_base::pattern::Pattern;
use plangate_base::time::Timestamp;
use plangate_page::csv::csv;
use plangate_records::audit::Chain;
use plangate_redacted_plan::RedactedPlanView;
use serde::Serialize;

use super::approvals::NOT_RECORDED;
use super::chains::{Chains, warn_of_broken, with_export};
use super::decisions::{self, Decision};
use super::exceptions::{self, Exception};
use super::export::archive_bucket;
use super::export_folder::ExportFolder;
use super::judgements::codes_and_addresses;
use super::ledgers::Ledgers;
use super::outside_changes::ListedChange;
use super::resource_search::ResourceSearch;
use super::{objects, projections};
use crate::args::audit::{AuditReport, Decisions};
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert, moment_utc};
use crate::output::console::Console;

/// The names of the columns, in the order of [`cells`]. A new one goes to the end, because spreadsheets refer to places.
const COLUMNS: [&str; 34] = [
    "decided_at",
    "decision",
    "decided_by",
    "run",
    "workspace",
    "workspace_name",
    "proposer",
    "on_behalf_of",
    "projection",
    "result",
    "failure",
    "reason",
    "also_approved_by",
    "commit",
    "pull_request",
    "reported_by",
    "purpose",
    "findings",
    "apply_began_at",
    "apply_ended_at",
    "derived_from",
    "urgent",
    "resources",
    "authors",
    "claimed_by",
    "critical",
    "high",
    "severe_findings",
    "judgement",
    "approval_reasons",
    "reviewed_by",
    "self_approved_by",
    "revoked_by",
    "relaxed_controls",
];

/// How many resources a cell lists. That of a spreadsheet takes 32,767 characters.
const LISTED_RESOURCES: usize = 50;

const MAX_CELL_CHARS: usize = 30_000;

/// How many changes from outside are listed beside a table.
const LISTED_CHANGES: usize = 20;

/// The output of `audit report --json`.
#[derive(Debug, Serialize)]
struct Report {
    from: Option<Timestamp>,
    to: Option<Timestamp>,
    decisions: Vec<Decision>,
    /// Changes that have no decision. They can concern any resource of their workspace.
    outside_changes: Vec<ListedChange>,
    /// What the index of the evidence begins with.
    exceptions: serde_json::Value,
    #[serde(skip)]
    relaxed_controls: BTreeMap<RunId, BTreeSet<String>>,
    /// Chains with changed or missing events.
    broken: Vec<Chain>,
    /// Runs that may have changed the resource.
    unsearched: Vec<Unsearched>,
}

/// A run with a missing, changed or unreadable projection.
#[derive(Debug, Serialize)]
struct Unsearched {
    run: RunId,
    why: String,
}

/// Prints the decisions of a period, from an export or from the table itself.
///
/// # Errors
/// A store does not respond, or a file cannot be read. A broken chain or projection is an exit code and not an error.
pub(crate) fn report(console: &Console, args: &AuditReport) -> Result<Exit, CliError> {
    decisions::check_period(&args.decisions)?;
    let live_bucket = match (&args.resource, &args.folder) {
        (Some(_), None) => Some(objects::exchange_bucket(&args.gate, &archive_bucket(args.archive.as_deref())?)?),
        _ => None,
    };
    let report = with_export(args.folder.as_deref(), &args.gate, console, |folder| read(folder, args, live_bucket))?;
    if console.json {
        console.out_json(&report)?;
    } else {
        console
            .out(&csv(COLUMNS, report.decisions.iter().map(|row| cells(row, report.relaxed_controls.get(&row.run)))))?;
        let from = report.from.map_or_else(String::new, |from| format!(" from {}", moment_utc(from)));
        let to = report.to.map_or_else(String::new, |to| format!(" to {}", moment_utc(to)));
        console.note(&format!("{}{from}{to}", count(report.decisions.len() as u64, "decision")));
        note_outside_changes(console, &report);
    }
    if args.resource.is_some() && report.decisions.is_empty() {
        console.note(
            "no run matched. A resource's ID is not known in the plan that creates it, so also try its address or name",
        );
    }
    for Unsearched { run, why } in &report.unsearched {
        console.note(&format!("the plan of {run} was not searched: {why}"));
    }
    let exit = warn_of_broken(console, &report.broken);
    Ok(if report.unsearched.is_empty() { exit } else { Exit::Error })
}

/// Lists the changes from outside, first those in the workspaces of the rows.
fn note_outside_changes(console: &Console, report: &Report) {
    let with_rows = BTreeSet::from_iter(report.decisions.iter().filter_map(|row| row.workspace.as_ref()));
    let certain = "these changes were made outside plangate, so they have no row in the report and could affect any resource in their workspace:";
    let unclear = "the audit log cannot tell whether these are outside changes:";
    for (is_certain, heading) in [(true, certain), (false, unclear)] {
        let mut changes = Vec::from_iter(report.outside_changes.iter().filter(|one| one.change.certain == is_certain));
        if changes.is_empty() {
            continue;
        }
        changes.sort_by_key(|one| !with_rows.contains(&one.change.workspace));
        console.note(heading);
        for change in changes.iter().take(LISTED_CHANGES) {
            console.note(&format!("  {}", inert(&change.in_words())));
        }
        if changes.len() > LISTED_CHANGES {
            let more = changes.len() - LISTED_CHANGES;
            console.note(&format!("  {more} more changes are not shown. Use --json to list all."));
        }
    }
}

fn read(folder: &ExportFolder, args: &AuditReport, live_bucket: Option<String>) -> Result<Report, CliError> {
    let Decisions { from, to, .. } = args.decisions;
    let mut chains = Chains::open(folder)?;
    let ledgers = Ledgers::read(&mut chains)?;
    let workspace = args.decisions.workspace.as_deref();
    let mut decisions = decisions::read(&mut chains, &ledgers, workspace)?;

    let exceptions =
        exceptions::find(&mut chains, &ledgers, &decisions, &args.decisions, ledgers.select(workspace)?.as_ref())?;
    let mut relaxed_controls = BTreeMap::<_, BTreeSet<_>>::new();
    for exception in &exceptions {
        let Exception::RelaxedControl { span, runs, .. } = exception else { continue };
        for run in runs {
            relaxed_controls.entry(run.run.clone()).or_default().insert(span.control.clone());
        }
    }
    let exceptions = serde_json::json!(exceptions);

    // A later change can have the id of an object that was created in the period.
    let wanted = Decisions { to: if args.resource.is_some() { None } else { to }, ..args.decisions.clone() };
    decisions.retain(|decision| wanted.contains(decision.decided_at));
    let mut unsearched = Vec::new();
    if let Some(resource) = &args.resource {
        let bucket = || live_bucket.clone().map_or_else(|| projections::bucket_of_export(folder), Ok);
        unsearched = search(folder, bucket, resource, &mut decisions)?;
        decisions.retain(|decision| !decision.resources.is_empty() && to.is_none_or(|to| decision.decided_at <= to));
    }
    let outside_changes = ledgers.outside_changes(&args.decisions)?;
    Ok(Report { from, to, decisions, outside_changes, exceptions, relaxed_controls, broken: chains.broken, unsearched })
}

/// Adds the matching resources to the decisions.
fn search(
    folder: &ExportFolder,
    bucket: impl Fn() -> Result<String, CliError>,
    resource: &Pattern,
    decisions: &mut [Decision],
) -> Result<Vec<Unsearched>, CliError> {
    let (mut search, mut wanted, mut unsearched) = (ResourceSearch::new(resource), Vec::new(), Vec::new());
    for (number, decision) in decisions.iter().enumerate() {
        match decision.workspace.as_ref().zip(decision.stored.clone()) {
            Some((workspace, stored)) => wanted.push(((number, workspace, decision), stored)),
            None => unsearched.push(Unsearched { run: decision.run.clone(), why: "events are missing".to_owned() }),
        }
    }
    projections::read_each(folder, bucket, &wanted, |&(number, workspace, decision), _, bytes| {
        let searched = bytes.and_then(|bytes| {
            let view = RedactedPlanView::parse(&bytes).map_err(|error| error.to_string())?;
            search.add(number, workspace, decision.facts.apply_began_at.is_some(), &view);
            Ok(())
        });
        unsearched.extend(searched.err().map(|why| Unsearched { run: decision.run.clone(), why }));
        Ok(())
    })?;
    for (number, decision) in decisions.iter_mut().enumerate() {
        decision.resources = search.found.remove(&number).unwrap_or_default();
    }
    Ok(unsearched)
}

fn cells(row: &Decision, relaxed_controls: Option<&BTreeSet<String>>) -> [String; 34] {
    fn text(value: Option<impl ToString>) -> String {
        value.map_or_else(String::new, |value| value.to_string())
    }
    let (facts, mut resources) = (&row.facts, Vec::from_iter(row.resources.iter().take(LISTED_RESOURCES).cloned()));
    let more = row.resources.len() - resources.len();
    resources.extend((more > 0).then(|| format!("({more} more resources; --json lists all)")));

    let approvals = &row.approvals;
    let severities = approvals.shown.as_ref().map(|shown| shown.severities).unwrap_or_default();
    let recorded = |cell: String| if row.lacks_severities() { NOT_RECORDED.to_owned() } else { cell };
    let severe =
        approvals.severe_findings().map(|one| format!("{}: {}", one.severity.code(), codes_and_addresses(one)));
    let reasons =
        approvals.approved_by.iter().filter_map(|(name, reason)| Some(format!("{name}: {}", reason.as_ref()?)));
    let list = |names: &BTreeSet<String>| Vec::from_iter(names.iter().map(String::as_str)).join(", ");
    [
        row.decided_at.to_string(),
        row.decision.to_owned(),
        row.decided_by.clone(),
        row.run.to_string(),
        text(row.workspace.as_ref()),
        text(row.workspace_name.as_ref()),
        text(facts.proposer.as_ref()),
        text(facts.on_behalf_of.as_ref()),
        row.projection.to_string(),
        facts.result.unwrap_or("not ended").to_owned(),
        text(facts.failure),
        text(row.reason.as_ref()),
        row.also_approved_by.join(", "),
        text(facts.commit.as_ref()),
        text(facts.pull_request.as_ref()),
        text(facts.reported_by),
        text(facts.purpose.as_ref().map(|message| message.subject())),
        facts.findings_text(),
        text(facts.apply_began_at),
        text(facts.apply_ended_at),
        text(facts.derived_from.as_ref()),
        text(facts.urgent.as_ref().map(|reason| format!("urgent: {reason}"))),
        resources.join("; "),
        facts.authors_text(),
        text(facts.claimed_by.as_ref()),
        recorded(severities.critical.to_string()),
        recorded(severities.high.to_string()),
        recorded(truncate(&Vec::from_iter(severe).join("; "), MAX_CELL_CHARS)),
        recorded(text(approvals.shown.as_ref().and_then(|shown| shown.judgement))),
        Vec::from_iter(reasons).join("; "),
        list(&approvals.reviewed_by),
        list(&approvals.self_approved_by),
        text(approvals.revoked_by.as_ref()),
        text(relaxed_controls.map(list)),
    ]
}
