//! `plangate audit access`: the rights of people on a day or at a time, from the events alone (`R45`, `R52`).

use plangate_base::time::Timestamp;
use plangate_page::csv::csv;
use plangate_records::audit::Chain;
use plangate_records::settings::DocumentKind;
use serde::Serialize;

use super::chains::{Chains, warn_of_broken, with_export};
use super::ledgers::Ledgers;
use super::rights::{Gap, Question, Right, Rights};
use crate::args::audit::AuditAccess;
use crate::args::moment::Period;
use crate::clock;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, moment_utc};
use crate::output::console::Console;

const COLUMNS: [&str; 10] =
    ["person", "actions", "workspace", "workspace_name", "namespace", "grant", "group", "from", "to", "note"];

/// The parameter of the stack is in no event.
const ADMINISTRATOR: &str = "not listed: the role in AdministratorRoleArn can always administer and read";

/// The output of `audit access --json`.
#[derive(Serialize)]
struct Access {
    from: Timestamp,
    to: Timestamp,
    #[serde(flatten)]
    found: Rights,
    note: &'static str,
    /// Chains with changed or missing events.
    broken: Vec<Chain>,
}

/// Prints the rights, from an export or from the table itself.
///
/// # Errors
/// The table does not respond, a file cannot be read, or the time is later than the events.
pub(crate) fn access(console: &Console, args: &AuditAccess) -> Result<Exit, CliError> {
    let now = clock::now()?;
    let access = with_export(args.folder.as_deref(), &args.gate, console, |folder| {
        let end = if args.folder.is_some() { folder.began()? } else { now };
        let Period { first, last } = args.at.unwrap_or(Period { first: end, last: end });
        if first > end {
            return Err(CliError::Usage(format!(
                "--at is later than the end of the audit log, which is {}: pass an earlier time",
                moment_utc(end)
            )));
        }
        let period = Period { first, last: last.min(end) };
        let mut chains = Chains::open(folder)?;
        let ledgers = Ledgers::read(&mut chains)?;
        let question = Question { period, workspaces: ledgers.select(args.workspace.as_deref())?, action: args.action };
        let found = question.answer(&ledgers);
        Ok(Access { from: period.first, to: period.last, found, note: ADMINISTRATOR, broken: chains.broken })
    })?;
    let Rights { rights, unanswered } = &access.found;
    if console.json {
        console.out_json(&access)?;
    } else {
        console.out(&csv(COLUMNS, unanswered.iter().map(gap_cells).chain(rights.iter().map(cells))))?;
        let (from, to) = (moment_utc(access.from), moment_utc(access.to));
        let when = if from == to { format!("at {from}") } else { format!("from {from} to {to}") };
        console.note(&format!("{} {when}; {ADMINISTRATOR}", count(rights.len() as u64, "permission")));
        console.note("`from` and `to` are cut to the time that you asked about, so `to` does not mean that a permission has ended");
    }
    if !unanswered.is_empty() {
        let versions = count(unanswered.len() as u64, "version");
        console.note(&format!("warning: the audit log has incomplete data for {versions} of configuration documents, so permissions may be missing; the \
         output lists those versions"));
    }
    Ok(warn_of_broken(console, &access.broken))
}

fn cells(right: &Right) -> [String; 10] {
    let Right { person, bot, workspace, workspace_name, namespace, actions, grant, group, from, to } = right.clone();
    [
        person,
        actions.join(", "),
        workspace.unwrap_or_default(),
        workspace_name.unwrap_or_default(),
        namespace.unwrap_or_default(),
        grant,
        group.unwrap_or_default(),
        from.to_string(),
        to.to_string(),
        if bot { "bot".to_owned() } else { String::new() },
    ]
}

/// A gap is a row too, because people pass the table on without the warning.
fn gap_cells(gap: &Gap) -> [String; 10] {
    let id_of = |kind| if gap.document == kind { gap.id.clone() } else { String::new() };
    [
        "(unknown)".to_owned(),
        String::new(),
        id_of(DocumentKind::Workspace),
        gap.name.clone().unwrap_or_default(),
        String::new(),
        id_of(DocumentKind::Grant),
        id_of(DocumentKind::Group),
        gap.from.to_string(),
        gap.to.to_string(),
        format!("{} {}: {}", gap.document.as_str(), gap.id, gap.why),
    ]
}
