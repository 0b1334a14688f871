//! `plangate config changes`, `accept` and `reject`

use http::Method;
use plangate_api::{
    ChangeAnswer, ChangeChoice, ChangeDecisionRequest, ChangeStatus, ChangeView, ChangesAnswer, ErrorCode,
};
use plangate_base::ids::ChangeId;
use plangate_terminal::style::Tone;

use crate::api::{Api, RetryPolicy};
use crate::args::config::{AcceptChange, RejectChange};
use crate::clock;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert};
use crate::output::console::Console;
use crate::settings::pending_change_view::{details, overview};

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
        console.note("no configuration change is waiting for a second administrator");
    } else {
        console.out(&overview(&answer.changes, now, console.paint))?;
    }
    Ok(Exit::Success)
}

/// Accepts a change, after it was shown and confirmed unless the arguments name its digest.
pub(super) fn accept(api: &Api<'_>, console: &Console, args: &AcceptChange) -> Result<Exit, CliError> {
    let accept = |id, digest| {
        decide(api, console, id, &ChangeDecisionRequest { decision: ChangeChoice::Accept, digest, reason: None })
    };
    if let Some(digest) = args.digest {
        return accept(&args.change, digest);
    }
    if !args.yes && !console.can_ask() {
        let message = "cannot ask for confirmation without a terminal: pass the digest of the change that you reviewed with --digest, or use --yes";
        return Err(CliError::Usage(message.to_owned()));
    }

    let mut shown = Vec::new();
    for id in std::iter::once(&args.change).chain(&args.others) {
        let answer = read(api, id)?;
        // On standard error, because standard output is for the result.
        console.note(&details(&answer.change, clock::now()?, console.err_paint));
        if answer.change.status == ChangeStatus::Lapsed {
            return Err(CliError::refused(
                ErrorCode::ChangeMoved,
                format!(
                    "the configuration change `{id}` has lapsed and can no longer be accepted; its author can submit it again"
                ),
            ));
        }
        shown.push((id, answer));
    }

    let question = if shown.len() == 1 {
        "Accept this change?".to_owned()
    } else {
        format!("Accept these {} changes?", shown.len())
    };
    if shown.iter().any(|(_, answer)| answer.change.status == ChangeStatus::Waiting)
        && !args.yes
        && !console.ask(&question)?
    {
        if console.json {
            for (_, answer) in &shown {
                console.out_json(answer)?;
            }
        }
        console.note("not accepted");
        return Ok(Exit::Waiting);
    }
    let exits = shown.iter().map(|(id, answer)| accept(id, answer.change.digest)).collect::<Result<Vec<_>, _>>()?;
    Ok(exits.into_iter().find(|exit| *exit != Exit::Success).unwrap_or(Exit::Success))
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
        // The effects of a baseline change no document.
        ChangeStatus::Written | ChangeStatus::Accepted if documents.is_empty() => {
            ("accepted".to_owned(), Tone::Good, Exit::Success)
        }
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
