//! `plangate dismiss`

use http::Method;
use plangate_api::{
    CauseName, DismissAnswer, DismissCauseAnswer, DismissCauseRequest, DismissRequest, Dismissal, DismissalObstacle,
    find_dismissals, find_problems,
};
use serde_json::json;

use crate::api::{Api, RetryPolicy, settings};
use crate::args::runs::Dismiss;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;
use crate::runs::find_run::{Candidates, find, find_to_decide};

/// Ends a stopped change, and the pause that it causes.
pub(crate) fn dismiss(api: &Api<'_>, console: &Console, args: Dismiss) -> Result<Exit, CliError> {
    let Dismiss { run, pull_request, workspace, everywhere, yes, reason } = args;
    if everywhere {
        let name = match pull_request {
            Some(number) => CauseName::PullRequest(number),
            None => CauseName::Run(find_to_decide(api, console, run.as_ref(), !yes)?),
        };
        return dismiss_everywhere(api, console, &name, &reason, yes);
    }
    let find_run = || find(api, console, run.as_ref(), Candidates::Newest);

    let (subject, is_dismissed) = if let Some(workspace) = workspace {
        let run = pull_request.is_none().then(find_run).transpose()?;
        let name = run.as_ref().map_or_else(|| format!("#{}", pull_request.unwrap_or_default()), ToString::to_string);
        let id = settings::workspace_id(api, &workspace)?;
        let path = ["v1", "workspaces", id.as_str(), "dismiss"];
        let request = DismissCauseRequest { run, pull_request, reason };
        let answer: DismissCauseAnswer = api.send(&Method::POST, &path, &request, RetryPolicy::Idempotent)?;
        if console.json {
            console.out_json(&answer)?;
        }
        (format!("{name} in `{}`", inert(&workspace)), answer.dismissed)
    } else {
        let run = find_run()?;
        let path = ["v1", "runs", run.as_str(), "dismiss-stop"];
        let answer: DismissAnswer =
            api.send(&Method::POST, &path, &DismissRequest { reason }, RetryPolicy::Idempotent)?;
        if console.json {
            console.out_json(&answer)?;
        }
        (run.to_string(), answer.dismissed)
    };

    console.note(&match is_dismissed {
        true => format!(
            "{subject} is dismissed: in that workspace, it no longer pauses auto-approval, causes a finding in later \
             runs, or is listed as a failed plan; `plangate status` lists what remains"
        ),
        false => format!("nothing is dismissed for {subject}; `plangate status` lists each stopped change and pause"),
    });
    Ok(Exit::Success)
}

/// Lists the places of one cause, and ends it in those without an obstacle. The API checks each permission again.
fn dismiss_everywhere(
    api: &Api<'_>,
    console: &Console,
    name: &CauseName,
    reason: &str,
    is_confirmed: bool,
) -> Result<Exit, CliError> {
    let workspaces = settings::workspaces_with_status(api)?;
    // The status itself says what the caller can dismiss, and no other step matters here.
    let problems = find_problems(&workspaces, &[], None, |_, _| false);
    let dismissals = find_dismissals(&problems, name).ok_or_else(|| {
        CliError::Usage(
            "that run or number stands for more than one cause: use --workspace instead of --everywhere".to_owned(),
        )
    })?;
    dismissals.iter().for_each(|one| list(console, one));

    let exit = if dismissals.is_empty() {
        // A mistyped run is an error, unlike one that is dismissed already.
        if let CauseName::Run(run) = name {
            api.run(run)?;
        }
        console.note(
            "no stopped change or pause that you can read has this cause; `plangate status` names the run of each",
        );
        Exit::Success
    } else if dismissals.iter().all(|one| one.obstacle.is_some()) {
        Exit::Refused
    } else if !is_confirmed && !console.can_ask() {
        return Err(CliError::Usage("cannot ask for confirmation without a terminal: add --yes".to_owned()));
    } else if is_confirmed || console.ask("Later runs can then auto-apply the same change. Dismiss it?")? {
        Exit::Success
    } else {
        Exit::Canceled
    };

    let mut places = Vec::new();
    let mut has_dismissed = false;
    for one in &dismissals {
        let dismissed = exit == Exit::Success && one.obstacle.is_none() && send(api, one, reason)?;
        if dismissed {
            console.note(&format!("dismissed in `{}`", inert(one.workspace.name())));
        }
        has_dismissed |= dismissed;
        places.push(json!({
            "workspace": one.workspace.id, "cause": one.name, "dismissed": dismissed, "obstacle": one.obstacle,
        }));
    }
    if console.json {
        console.out_json(&json!({ "dismissed": has_dismissed, "places": places }))?;
    }
    console.note(if has_dismissed { "`plangate status` lists what remains" } else { "nothing is dismissed" });
    Ok(exit)
}

fn list(console: &Console, dismissal: &Dismissal<'_>) {
    let name = inert(dismissal.workspace.name());
    console.note(&match dismissal.obstacle {
        None => format!("To dismiss in `{name}`:"),
        Some(DismissalObstacle::NotPermitted) => {
            format!("Stays in `{name}`, where it needs an approver who is not behind the change:")
        }
        Some(DismissalObstacle::OtherCause) => {
            format!("Stays in `{name}`, where it also has another cause (--workspace dismisses both):")
        }
    });
    for problem in &dismissal.ends {
        console.note(&format!("  {}", inert(&problem.text)));
    }
}

fn send(api: &Api<'_>, dismissal: &Dismissal<'_>, reason: &str) -> Result<bool, CliError> {
    let (run, pull_request) = match &dismissal.name {
        CauseName::Run(run) => (Some(run.clone()), None),
        CauseName::PullRequest(number) => (None, Some(*number)),
    };
    let path = ["v1", "workspaces", dismissal.workspace.id.as_str(), "dismiss"];
    let request = DismissCauseRequest { run, pull_request, reason: reason.to_owned() };
    let answer: DismissCauseAnswer = api.send(&Method::POST, &path, &request, RetryPolicy::Idempotent)?;
    Ok(answer.dismissed)
}
