//! `plangate runs`

use crate::api::Api;
use crate::api::settings;
use crate::args::runs::Runs;
use crate::clock;
use crate::error::CliError;
use crate::exit::Exit;
use crate::output::console::Console;
use crate::runs::find_run::Candidates;
use crate::runs::gravest::GravestFindings;
use crate::runs::run_list::{self, RunFilter};
use crate::runs::run_table::RunTable;

/// Lists runs, newest first. If only those that wait are asked for, people get the gravest first.
pub(crate) fn runs(api: &Api<'_>, console: &Console, args: &Runs) -> Result<Exit, CliError> {
    let workspace = args.workspace.as_deref().map(|name| settings::workspace_id(api, name)).transpose()?;
    let statuses = if args.waiting { Candidates::Waiting.statuses() } else { args.status.clone() };
    let filter = RunFilter { workspace, statuses, mine: args.mine, before: None };
    let mut answer = run_list::list(api, &filter, args.limit as usize)?;
    if console.json {
        console.out_json(&answer)?;
        return Ok(Exit::Success);
    }
    if answer.runs.is_empty() {
        let runs = if args.mine { "no run of yours" } else { "no run that you can read" };
        console.note(&match (args.waiting, args.status.is_empty()) {
            (true, _) => format!("{runs} is awaiting approval"),
            (false, false) => format!("{runs} is {}", args.status.join(" or ")),
            (false, true) => runs.to_owned(),
        });
        return Ok(Exit::Success);
    }
    let names = run_list::workspace_names(api, &answer.runs);
    let findings = GravestFindings::read(api, &answer.runs);
    if filter.statuses == Candidates::Waiting.statuses() {
        findings.sort(&mut answer.runs);
    }
    let table = RunTable {
        names: &names,
        findings: &findings,
        now: clock::now()?,
        width: console.width(),
        paint: console.paint,
    };
    console.out(&table.text(&answer.runs))?;
    Ok(Exit::Success)
}
