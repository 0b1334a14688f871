//! The fold with the commands that are possible now, and with the answers to earlier ones.

use plangate_api::{DecisionPlace, RunView};
use plangate_base::display::{inert, moment_utc, truncate};
use plangate_base::types::Kind;
use plangate_records::pull_request::CommandAnswer;
use plangate_records::pull_request::command::REASON_PLACEHOLDER;
use plangate_records::run::engine_log::failed_phase;
use plangate_records::run::lifecycle::Status;

use super::model::{Entry, PullRequestComment, Section, SectionContent, TEXT};
use crate::markdown::{code, length, link, sentences, take_fitting};

/// The most answers to commands, and the most characters of all of them.
const MAX_ANSWERS: usize = 10;
const MAX_ANSWER_CHARS: usize = 8_000;

/// Lists the workspaces. A decision needs the whole change, so only a run that `is_shown` has commands for one.
pub(super) fn of_workspaces(
    comment: &PullRequestComment<'_>,
    entries: &[Entry<'_>],
    is_shown: impl Fn(usize) -> bool,
    room: usize,
) -> String {
    let line = |entry: &Entry<'_>| {
        let Section { name, folder, content, .. } = entry.section;
        let mut line = format!("- {}", code(&inert(name)));
        line.extend((!folder.is_empty() && folder != name).then(|| format!(" in {}", code(&inert(folder)))));
        let SectionContent::Run { view, change } = content else { return line + "\n" };

        let page = view.page.as_ref().and_then(|page| link("the whole change", page));
        let id = code(view.run.id.as_str());
        let id = view.console.as_ref().and_then(|url| link(&id, url)).unwrap_or(id);
        line += &format!(" ({})\n", Vec::from_iter(page.into_iter().chain([id])).join(", "));

        let (id, note) = (&view.run.id, comment.credentials_note());
        line += &match (entry.position, failed_phase(&view.run)) {
            (_, Some(phase)) => format!("  - Log: `plangate log {id} {phase}`{note}\n"),
            _ if view.run.rejected_by().is_some() => String::new(),
            (Some(position), _) if change.is_some() && is_shown(position) => decisions(entry.section, view),
            (Some(_), _) if view.page.is_none() => format!("  - Whole plan: `plangate show {id}`{note}\n"),
            _ => String::new(),
        };
        line
    };
    if let (text, 0) = take_fitting(entries.iter().map(line), room) {
        return text;
    }

    let short = entries.iter().map(|Entry { section, .. }| match section.view() {
        Some(view) => format!("- {} (`{}`)\n", code(&inert(section.name)), view.run.id),
        None => format!("- {}\n", code(&inert(section.name))),
    });
    match take_fitting(short, room) {
        (text, 0) => text,
        (text, more) => format!("{text}- {more} more workspaces are not shown. `plangate runs` lists their runs.\n"),
    }
}

fn decisions(section: &Section<'_>, view: &RunView) -> String {
    if view.run.status != Status::AwaitingApproval {
        return String::new();
    }
    let Some(digest) = view.digest_to_approve() else { return String::new() };
    let id = &view.run.id;
    let name = inert(section.name);

    let has_cli = section.approvers.is_none_or(|approvers| approvers.offers(DecisionPlace::Cli));
    let can_comment = section.can_decide && view.run.approvers().is_none();
    let reason = if view.run.may_have_critical_finding() { format!(" {REASON_PLACEHOLDER}") } else { String::new() };
    let in_comment = can_comment.then(|| code(&format!("/plangate approve {name} {digest}{reason}")));
    // Without a digest, the CLI shows the plan and asks.
    let projection = if can_comment { String::new() } else { format!(" --projection {digest}") };
    let in_cli = has_cli.then(|| format!("`plangate approve {id}{projection}`"));
    let can_approve = !view.run.is_ready_for_merge() || section.approvers.is_some_and(|all| !all.approvers.is_empty());
    let approve = if can_approve {
        in_comment.into_iter().chain(in_cli).reduce(|first, second| format!("{first} or {second}"))
    } else {
        None
    };
    let reject = match section.can_decide {
        true => Some(code(&format!("/plangate reject {name} {REASON_PLACEHOLDER}"))),
        false => has_cli.then(|| format!("`plangate reject {id} --reason TEXT`")),
    };

    let rows = [("Approve", approve), ("Reject", reject)].into_iter();
    rows.filter_map(|(label, commands)| Some(format!("  - {label}: {}\n", commands?))).collect()
}

/// The commands for all workspaces, and what became of the newest ones.
pub(super) fn general(comment: &PullRequestComment<'_>) -> String {
    let mut text = String::new();
    if comment.takes_commands
        && let Some(example) = comment.workspaces.first()
    {
        let mut offered = comment.checklist.steps.iter().filter_map(|step| step.comment.as_deref());
        let can_apply = offered.any(|command| command.starts_with("/plangate apply"));
        let commands = [
            (true, "plan"),
            (can_apply, "apply"),
            (comment.workspaces.iter().any(can_cancel), "cancel"),
            (true, "help"),
        ];
        let possible =
            commands.iter().filter(|(is_possible, _)| *is_possible).map(|(_, verb)| format!("`/plangate {verb}`"));
        let example = code(&inert(&format!("/plangate plan {}", example.name)));
        text += &format!("\nCommands: {}. To plan one workspace: {example}\n", Vec::from_iter(possible).join(", "));
    }
    if comment.some_lack_credentials
        && let Some(link) = comment.console.and_then(|url| link("Open in console", url))
    {
        text += &format!("\n{link}{}\n", comment.credentials_note());
    }

    let older = comment.answers.iter().rev().skip(usize::from(comment.shows_last_answer)).take(MAX_ANSWERS);
    let (answers, _) = take_fitting(older.map(answer), MAX_ANSWER_CHARS.saturating_sub(length(&text)));
    if answers.is_empty() { text } else { format!("{text}\n**Newest commands**\n\n{answers}") }
}

/// The last answer, while its reader is waiting for it.
pub(super) fn current_answer(comment: &PullRequestComment<'_>) -> String {
    match comment.answers.last() {
        Some(last) if comment.shows_last_answer => format!("\n{}", answer(last)),
        _ => String::new(),
    }
}

fn answer(answer: &CommandAnswer) -> String {
    format!(
        "- {} {} by {}, {}: {}\n",
        if answer.done { "✅" } else { "❌" },
        code(&inert(&truncate(&answer.command, 200))),
        code(&inert(&truncate(&answer.by, 100))),
        moment_utc(answer.at),
        sentences(&truncate(&answer.text, TEXT)),
    )
}

/// Whether `/plangate cancel` has an effect.
fn can_cancel(section: &Section<'_>) -> bool {
    section.view().is_some_and(|RunView { run, .. }| {
        let is_late = matches!(run.status, Status::Approved | Status::Applying);
        run.kind == Kind::Applicable && !run.status.is_terminal() && !is_late
    })
}
