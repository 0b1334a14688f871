//! `plangate config changes`, `accept` and `reject`

use http::Method;
use plangate_base::ids::ChangeId;
use plangate_terminal::style::Tone;
use plangate_wire::{
    ChangeAnswer, ChangeChoice, ChangeDecisionRequest, ChangeStatus, ChangeView, ChangesAnswer, Reason,
};

use crate::api::{Api, RetryPolicy};
use crate::args::config::{AcceptChange, RejectChange};
use crate::clock;
use crate::configuration::held_change_view::{details, overview};
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert};
use crate::output::console::Console;

/// Lists the changes that wait and those that ended in the last week, or shows one.
pub(super) fn changes(api: &Api<'_>, console: &Console, change: Option<&ChangeId>) -> Result<Exit, CliError> {
    let now = clock::now()?;
    if let Some(id) = change {
        let answer = read(api, id)?;
        match console.json {
            true => console.out_json(&answer)?,
            false => console.out(&details(&answer.change, now, console.paint))?,
        }
        return Ok(Exit::Success);
    }
    let answer: ChangesAnswer = api.get(&["v1", "configuration", "changes"], &[])?;
    if console.json {
        console.out_json(&answer)?;
    } else if answer.changes.is_empty() {
        console.note("no change waits for a second person");
    } else {
        console.out(&overview(&answer.changes, now, console.paint))?;
    }
    Ok(Exit::Success)
}

/// Accepts a change, after it was shown and confirmed unless the arguments name its digest.
pub(super) fn accept(api: &Api<'_>, console: &Console, args: &AcceptChange) -> Result<Exit, CliError> {
    let digest = match args.digest {
        Some(digest) => digest,
        None => {
            if !args.yes && !console.can_ask() {
                let message =
                    "no terminal for a question: name the digest that you have read with --digest, or use --yes";
                return Err(CliError::Usage(message.to_owned()));
            }
            let answer = read(api, &args.change)?;
            let change = &answer.change;
            // On standard error, because standard output is for the result.
            console.note(&details(change, clock::now()?, console.err_paint));
            if change.status == ChangeStatus::Lapsed {
                let message = format!("`{}` has lapsed; its author can ask for it again", args.change);
                return Err(CliError::refused(Reason::ChangeMoved, message));
            }
            if change.status == ChangeStatus::Waiting && !args.yes && !console.ask("Accept this change?")? {
                if console.json {
                    console.out_json(&answer)?;
                }
                console.note("not accepted");
                return Ok(Exit::Waiting);
            }
            change.digest
        }
    };
    decide(api, console, &args.change, &ChangeDecisionRequest { decision: ChangeChoice::Accept, digest, reason: None })
}

/// Rejects a change, or withdraws it.
pub(super) fn reject(api: &Api<'_>, console: &Console, args: &RejectChange) -> Result<Exit, CliError> {
    let digest = read(api, &args.change)?.change.digest;
    let reason = Some(args.reason.clone());
    decide(api, console, &args.change, &ChangeDecisionRequest { decision: ChangeChoice::Reject, digest, reason })
}

fn read(api: &Api<'_>, id: &ChangeId) -> Result<ChangeAnswer, CliError> {
    api.get(&["v1", "configuration", "changes", id.as_str()], &[])
}

fn decide(api: &Api<'_>, console: &Console, id: &ChangeId, request: &ChangeDecisionRequest) -> Result<Exit, CliError> {
    let path = ["v1", "configuration", "changes", id.as_str(), "decision"];
    // The same decision of the same person again gets the same answer.
    let answer: ChangeAnswer = api.send(&Method::POST, &path, request, RetryPolicy::Idempotent)?;
    if console.json {
        console.out_json(&answer)?;
    }
    let ChangeView { status, documents, reason, .. } = &answer.change;
    let written = count(documents.len() as u64, "document");
    let reason = inert(reason.as_deref().unwrap_or_default());
    let (text, tone, exit) = match status {
        ChangeStatus::Written => (format!("accepted; {written} changed"), Tone::Good, Exit::Success),
        ChangeStatus::Accepted | ChangeStatus::Waiting => {
            (format!("accepted; {written} will be changed within 15 minutes"), Tone::Good, Exit::Success)
        }
        ChangeStatus::Rejected => ("rejected".to_owned(), Tone::Bad, Exit::Success),
        ChangeStatus::Lapsed => (format!("not carried out: {reason}"), Tone::Bad, Exit::Refused),
    };
    console.note(&format!("{id} {}", console.err_paint.tone(tone, &text)));
    Ok(exit)
}
