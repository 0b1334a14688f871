//! Finds the run that the arguments name, or lets a person choose one.

use std::collections::BTreeMap;

use plangate_api::RunView;
use plangate_base::ids::RunId;
use plangate_records::run::lifecycle::Status;
use plangate_terminal::style::Tone;

use crate::api::Api;
use crate::args::run::{RunName, last_with};
use crate::clock;
use crate::error::CliError;
use crate::format::distance;
use crate::output::console::Console;
use crate::runs::gravest::GravestFindings;
use crate::runs::run_list::{self, RunFilter};
use crate::runs::run_table::RunTable;

/// The maximum number of runs in a choice, and of candidates in a message.
const CHOICE: usize = 10;

/// The runs between which a person chooses if the arguments name none.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Candidates {
    /// Those that wait for approval.
    Waiting,
    /// Those that have not ended.
    Open,
    /// The newest ones.
    Newest,
}

impl Candidates {
    /// The names of the statuses. An empty list means all.
    pub(crate) fn statuses(self) -> Vec<String> {
        match self {
            Self::Waiting => vec![Status::AwaitingApproval.as_str().to_owned()],
            Self::Open => run_list::open(),
            Self::Newest => Vec::new(),
        }
    }
}

/// The id of the run with this name. Without a name, a person at a terminal chooses from a list. Unless the name is a whole
/// id, the run is named on standard error.
///
/// # Errors
/// No run or more than one has this name, there is no terminal for the choice, or the API refuses.
pub(crate) fn find(
    api: &Api<'_>,
    console: &Console,
    name: Option<&RunName>,
    offer: Candidates,
) -> Result<RunId, CliError> {
    let view = match name {
        Some(RunName::Id(id)) => return Ok(id.clone()),
        Some(RunName::Beginning(beginning)) => with_beginning(api, beginning)?,
        Some(RunName::Latest) => latest(api)?,
        None => choose(api, console, offer)?,
    };
    let names = run_list::workspace_names(api, std::slice::from_ref(&view));
    console.note(&console.err_paint.tone(Tone::Dim, &summary(&view, &names)?));
    Ok(view.run.id)
}

/// As [`find`], for a command that decides. If it `asks` before it decides, the person sees which run it is. Otherwise the
/// arguments must name the run, because `latest` can be another one by now.
///
/// # Errors
/// As [`find`], or the name is not certain enough.
pub(crate) fn find_to_decide(
    api: &Api<'_>,
    console: &Console,
    name: Option<&RunName>,
    asks: bool,
) -> Result<RunId, CliError> {
    if !asks && name == Some(&RunName::Latest) {
        let reason = "`latest` might refer to a different run than the one you reviewed";
        return Err(CliError::Usage(format!(
            "{reason}; pass the run ID when the command does not ask for confirmation"
        )));
    }
    if !asks && name.is_none() {
        return Err(unnamed(Candidates::Waiting));
    }
    find(api, console, name, Candidates::Waiting)
}

fn unnamed(offer: Candidates) -> CliError {
    let list = if offer == Candidates::Waiting { "plangate runs --waiting" } else { "plangate runs" };
    CliError::Usage(format!("no run is specified: pass a run ID from `{list}`"))
}

/// The only run with this beginning of its id. Ids sort by age, so all candidates are next to each other.
fn with_beginning(api: &Api<'_>, beginning: &str) -> Result<RunView, CliError> {
    let filter = RunFilter { before: last_with(beginning).map(|id| id.to_string()), ..RunFilter::default() };
    let mut runs = run_list::list(api, &filter, CHOICE + 1)?.runs;
    runs.retain(|view| view.run.id.as_str().starts_with(beginning));
    if runs.len() > 1 {
        let more = if runs.len() > CHOICE { "\n  and more" } else { "" };
        let names = run_list::workspace_names(api, &runs);
        let lines: Result<Vec<String>, CliError> =
            runs.iter().take(CHOICE).map(|view| Ok(format!("\n  {}", summary(view, &names)?))).collect();
        return Err(CliError::Usage(format!(
            "more than one run ID starts with `{beginning}`:{}{more}",
            lines?.concat()
        )));
    }
    runs.pop().ok_or_else(|| {
        CliError::Usage(format!("no run that you can read has an ID starting with `{beginning}`; see `plangate runs`"))
    })
}

/// The newest run that the caller proposed, or that a bot proposed for the caller.
fn latest(api: &Api<'_>) -> Result<RunView, CliError> {
    let newest = run_list::list(api, &RunFilter { mine: true, ..RunFilter::default() }, 1)?.runs.pop();
    newest.ok_or_else(|| {
        CliError::Usage(
            "you have not proposed a run, so there is no `latest`; `plangate runs` lists everyone's runs".to_owned(),
        )
    })
}

fn choose(api: &Api<'_>, console: &Console, offer: Candidates) -> Result<RunView, CliError> {
    if console.json || !console.can_ask() {
        return Err(unnamed(offer));
    }
    let filter = RunFilter { statuses: offer.statuses(), ..RunFilter::default() };
    let mut runs = run_list::list(api, &filter, CHOICE)?.runs;
    if runs.is_empty() {
        return Err(CliError::Usage(match offer {
            Candidates::Waiting => "no run that you can read is awaiting approval".to_owned(),
            Candidates::Open => {
                "no run that you can read is in progress; `plangate runs` lists finished runs".to_owned()
            }
            Candidates::Newest => "there is no run that you can read".to_owned(),
        }));
    }
    let names = run_list::workspace_names(api, &runs);
    let findings = GravestFindings::read(api, &runs);
    if matches!(offer, Candidates::Waiting) {
        findings.sort(&mut runs);
    }
    // Each line begins with a number.
    let width = Some(console.err_width().saturating_sub(4));
    let text = RunTable { names: &names, findings: &findings, now: clock::now()?, width, paint: console.err_paint }
        .text(&runs);
    let number = console.choose("Which run?", &text)?;
    if number == 0 || number > runs.len() {
        return Err(CliError::Usage(format!("no run was chosen: enter a number from 1 to {}", runs.len())));
    }
    Ok(runs.swap_remove(number - 1))
}

/// A run in one line: enough to recognize it. `names` are those of [`run_list::workspace_names`].
fn summary(view: &RunView, names: &BTreeMap<String, String>) -> Result<String, CliError> {
    let run = &view.run;
    let workspace = run_list::workspace_name(run, names);
    let proposed = distance(run.proposed_at, clock::now()?);
    Ok(format!("{}: {}, in {workspace}, by {} {proposed}", run.id, run.status, run.listed_author()))
}
