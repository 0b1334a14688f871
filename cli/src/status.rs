//! `plangate status`: all workspaces at a glance. It reads lists and a limited number of projections, so the number of requests does not grow
//! with each workspace.

mod bots;
mod ci_jobs;
mod entries;
mod order;

use std::path::Path;

use plangate_api::{ChangesAnswer, Incident, RunsAnswer, StepKind, WhoamiAnswer, group_incidents};
use plangate_page::{StatusEntry, StatusPage, StatusSection};
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::grant::Action;
use plangate_terminal::sheet::Sheet;
use plangate_terminal::style::Tone;
use serde::Serialize;

use self::entries::{Entry, Reader};
use crate::api::Api;
use crate::api::settings::workspaces_with_status;
use crate::clock;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert};
use crate::output::console::Console;
use crate::runs::change::write_html;
use crate::runs::gravest::{self, GravestFindings};
use crate::runs::run_list::{self, RunFilter};

/// How many runs in progress are listed, besides all that wait for approval. A queue alone can have a thousand.
const IN_PROGRESS: usize = 200;
/// How many ended runs the page has.
const RECENT: usize = 50;
/// The most columns that names of workspaces push the texts aside.
const NAME_WIDTH: usize = 24;

const WAITING: &str = "Waiting for you";
const PROBLEMS: &str = "Needs attention";
const NOTES: &str = "Worth knowing";
const OPEN: &str = "In progress";

/// The output with `--json`.
#[derive(Serialize)]
struct Overview {
    workspaces: usize,
    waiting: Vec<Entry>,
    problems: Vec<Entry>,
    /// The same problems, as people read them.
    #[serde(skip)]
    incidents: Vec<Entry>,
    /// Those that hold nothing back.
    #[serde(skip)]
    notes: Vec<Entry>,
    /// The repositories of which no CI job has signed in. People read them among the notes.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    untried: Vec<Entry>,
    open: Vec<Entry>,
    /// Whether `open` has all runs in progress.
    complete: bool,
}

/// Shows what waits for the caller, what runs, and what is wrong.
pub(crate) fn status(api: &Api<'_>, console: &Console, html: Option<&Path>) -> Result<Exit, CliError> {
    let me: WhoamiAnswer = api.get(&["v1", "whoami"], &[])?;
    let workspaces = workspaces_with_status(api)?;
    let mut undecided = runs(api, |status| status == Status::AwaitingApproval, usize::MAX)?.runs;
    let moving = runs(api, |status| status != Status::AwaitingApproval && !status.is_terminal(), IN_PROGRESS)?;
    let ended = if html.is_some() { runs(api, Status::is_terminal, RECENT)?.runs } else { Vec::new() };
    let findings = GravestFindings::read(api, &[undecided.as_slice(), &moving.runs, &ended].concat());
    findings.sort(&mut undecided);
    let reader = Reader::new(&me, &workspaces, &findings, clock::now()?);

    let (mine, others): (Vec<_>, Vec<_>) = undecided.iter().partition(|view| reader.can_approve(&view.run));
    let mut waiting: Vec<Entry> = mine.into_iter().map(|view| reader.run_to_decide(view)).collect();
    let listed = Vec::from_iter(undecided.iter().chain(&moving.runs).map(|view| &view.run));
    let mut open: Vec<Entry> = others.into_iter().map(|view| reader.run(view, StepKind::Show)).collect();
    for view in &moving.runs {
        match reader.can_make_way(&view.run, &listed) {
            Some(step) if step.by.is_none() => waiting.push(reader.run_with(view, step)),
            Some(step) => open.push(reader.run_with(view, step)),
            None => open.push(reader.run(view, StepKind::Watch)),
        }
    }
    if me.grants.iter().any(|grant| grant.actions.contains(&Action::Administer)) {
        let answer: ChangesAnswer = api.get(&["v1", "configuration", "changes"], &[])?;
        waiting.extend(answer.changes.iter().filter_map(|change| reader.change(change)));
    }
    waiting.extend(bots::questions(api, &me));
    let problems = reader.problems(&workspaces, &listed);
    let (incidents, notes): (Vec<_>, Vec<_>) =
        group_incidents(&problems).into_iter().partition(Incident::needs_attention);
    let untried = || ci_jobs::untried(&workspaces);
    let overview = Overview {
        workspaces: workspaces.len(),
        waiting,
        problems: problems.iter().map(|one| reader.problem(one)).collect(),
        incidents: incidents.iter().map(|one| reader.incident(one)).collect(),
        notes: notes.iter().map(|one| reader.incident(one)).chain(untried()).collect(),
        untried: untried(),
        open,
        complete: moving.cursor.is_none(),
    };
    match html {
        Some(file) => {
            let recent: Vec<Entry> = ended.iter().map(|view| reader.run(view, StepKind::Show)).collect();
            let order = order::entries(&workspaces, reader.now);
            let sections = vec![
                section("waiting", WAITING, &overview.waiting),
                section("problems", PROBLEMS, &overview.incidents),
                section("open", OPEN, &overview.open),
                section("notes", NOTES, &overview.notes),
                section("recent", "Recent runs", &recent),
                section("order", "All workspaces", &order),
            ];
            let (summary, name) =
                (overview.summary(), me.person.as_ref().map_or(me.identity.as_str(), |person| person.as_str()));
            let page = StatusPage { summary: &summary, reader: name, at: reader.now, sections };
            write_html(console, file, &page.html(), &format!("the status: {summary}"))?;
        }
        None if console.json => console.out_json(&overview)?,
        None => console.out(&overview.text(console))?,
    }
    Ok(Exit::Success)
}

fn runs(api: &Api<'_>, is_wanted: impl Fn(Status) -> bool, most: usize) -> Result<RunsAnswer, CliError> {
    let statuses = Status::ALL.iter().filter(|status| is_wanted(**status)).map(|status| status.as_str().to_owned());
    run_list::list(api, &RunFilter { statuses: statuses.collect(), ..RunFilter::default() }, most)
}

fn section<'a>(id: &'static str, heading: &'static str, entries: &'a [Entry]) -> StatusSection<'a> {
    let entries = entries.iter().map(|one| StatusEntry {
        name: &one.name,
        text: &one.text,
        details: &one.details,
        finding: one.finding.as_ref(),
        next: &one.next,
    });
    StatusSection { id, heading, entries: entries.collect() }
}

impl Overview {
    fn summary(&self) -> String {
        format!(
            "{}: {} for you to decide, {}, {}{} in progress",
            count(self.workspaces as u64, "workspace"),
            self.waiting.len(),
            count(self.incidents.len() as u64, "problem"),
            if self.complete { "" } else { "more than " },
            count(self.open.len() as u64, "run")
        )
    }

    fn text(&self, console: &Console) -> String {
        let sections = [
            (WAITING, &self.waiting, Tone::Wait),
            (PROBLEMS, &self.incidents, Tone::Bad),
            (OPEN, &self.open, Tone::Strong),
            (NOTES, &self.notes, Tone::Strong),
        ];
        let names = sections.iter().flat_map(|(_, entries, _)| *entries).map(|one| one.name.chars().count());
        let mut sheet = Sheet::new(console.paint, names.max().unwrap_or(0).min(NAME_WIDTH) + 1).within(console.width());
        for (heading, entries, tone) in sections.into_iter().filter(|(_, entries, _)| !entries.is_empty()) {
            let heading = sheet.tone(tone, heading);
            sheet.heading(&heading);
            for entry in entries {
                sheet.row(&inert(&entry.name), &inert(&entry.text));
                entry.details.iter().for_each(|detail| sheet.row("", &format!("- {}", inert(detail))));
                if let Some(finding) = &entry.finding {
                    sheet.row("", &gravest::line(finding, console.paint));
                }
                entry.next.iter().for_each(|next| sheet.unbroken_row("", &format!("  {}", inert(next))));
            }
        }
        sheet.heading(&self.summary());
        sheet.into_text()
    }
}
