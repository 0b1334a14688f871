//! `plangate state show`: one resource, with the runs that changed it.

use plangate_api::{ResourceAnswer, ResourceHistoryEntry, SomeNames};
use plangate_base::display::shell_word;
use plangate_overview::{Marks, Overview, TextStyle};
use plangate_records::run::lifecycle::Status;
use plangate_redacted_plan::RedactedPlanView;

use crate::api::Api;
use crate::api::settings::workspace_id;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{inert, moment};
use crate::output::console::Console;

/// Prints a resource, and one page of its history.
pub(crate) fn show(
    api: &Api<'_>,
    console: &Console,
    workspace: &str,
    address: &str,
    before: Option<&str>,
) -> Result<Exit, CliError> {
    let id = workspace_id(api, workspace)?;
    let query =
        Vec::from_iter([("address", address.trim())].into_iter().chain(before.map(|cursor| ("cursor", cursor))));
    let answer: ResourceAnswer = api.get(&["v1", "workspaces", id.as_str(), "resource"], &query)?;
    if console.json {
        console.out_json(&answer)?;
        return Ok(Exit::Success);
    }

    let marks = if console.paint.0 { Marks::Colour } else { Marks::Plain };
    let mut text = facts(&answer);
    for change in &answer.changes {
        text += &history_entry(change, &TextStyle { marks, ..TextStyle::default() })?;
    }
    for run in &answer.unread {
        text += &format!("\n{run} may have changed it too: its redacted plan is too large, or no longer stored\n");
    }
    if let Some(cursor) = &answer.cursor {
        text += &format!("\nFor older runs, add --before {}\n", shell_word(&inert(cursor)));
    }
    console.page(&text)?;
    Ok(Exit::Success)
}

fn facts(resource: &ResourceAnswer) -> String {
    let listed = |SomeNames { names, unnamed }: &SomeNames| {
        let more = (*unnamed > 0).then(|| format!("{unnamed} not named"));
        Some(Vec::from_iter(names.iter().cloned().chain(more)).join(", ")).filter(|text| !text.is_empty())
    };
    let state = match &resource.published_by {
        Some(run) => format!("as of {run}"),
        None if resource.redaction_remark().is_some() => "as of its runs".to_owned(),
        None => "no longer in the state".to_owned(),
    };
    let rows = [
        ("address", Some(resource.address.clone())),
        ("workspace", Some(format!("{}, {state}", resource.workspace_name))),
        ("id", resource.id.clone()),
        ("arn", resource.arn.clone()),
        ("note", resource.redaction_remark().map(str::to_owned)),
        ("used by", listed(&resource.used_by)),
        ("also used in", listed(&resource.used_in)),
    ];
    rows.into_iter().filter_map(|(label, value)| Some(format!("{label:<14}{}\n", inert(&value?)))).collect()
}

fn history_entry(change: &ResourceHistoryEntry, style: &TextStyle<'_>) -> Result<String, CliError> {
    let message = change.message.as_ref().map(|message| format!("  {}", inert(message))).unwrap_or_default();
    let mut text = format!("\n{}  {}{message}\n", moment(change.at), change.run);
    text += &inert(&format!("proposed by {}; {}", change.proposer, change.approval_in_words()));
    if change.status == Status::Failed {
        text += "\nthe apply failed, so it may not have made this change";
    }

    let diff = match &change.projection {
        Some(plan) => {
            let view = RedactedPlanView::parse(plan.get().as_bytes());
            Overview::of(&view.map_err(|error| CliError::Projection(error.to_string()))?).diff(style)
        }
        None => format!("the change is too large to show here: see `plangate show {}`", change.run),
    };
    Ok(format!("{text}\n\n{diff}\n"))
}
