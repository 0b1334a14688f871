//! The folded parts of the comment: the errors, and the runs with the commands that decide them.

use plangate_base::display::{inert, inert_line};
use plangate_records::pull_request::command::REASON_PLACEHOLDER;
use plangate_records::run::lifecycle::Status;
use plangate_wire::{DecisionPlace, RunView};

use super::model::{Entry, PullRequestComment, Section, SectionContent};
use crate::diffs::fold;
use crate::markdown::{code, fenced, html_code, link, take_fitting};

/// Folds the errors of the pipeline of which the table has only the first line.
pub(super) fn errors(sections: &[Section<'_>], room: usize) -> String {
    let folds = sections.iter().filter_map(|section| match section.content {
        SectionContent::Failed(why) if why.trim().lines().nth(1).is_some() => {
            Some(fold(&html_code(&format!("Error in {}", inert(section.name))), false, &quoted(why)))
        }
        _ => None,
    });
    take_fitting(folds, room).0
}

/// A text of several lines. GitLab executes commands such as `/close` at the beginning of a line, also in some code blocks.
fn quoted(text: &str) -> String {
    let lines = text.trim().lines().map(|line| format!("  {}", inert_line(line)));
    fenced("text", &lines.collect::<Vec<_>>().join("\n"))
}

/// Lists the workspaces. A decision needs the whole change, so only a run that `is_shown` has commands for one.
pub(super) fn runs(
    comment: &PullRequestComment<'_>,
    entries: &[Entry<'_>],
    steps: &[String],
    is_shown: impl Fn(usize) -> bool,
    room: usize,
) -> String {
    let line = |(entry, step): (&Entry<'_>, &String)| {
        let Section { name, folder, content, .. } = entry.section;
        let mut line = format!("- {}", code(&inert(name)));
        line.extend((!folder.is_empty() && folder != name).then(|| format!(" in {}", code(&inert(folder)))));
        let mut below = String::new();
        if let SectionContent::Run { view, change } = content {
            let page = view.page.as_ref().and_then(|page| link("the whole change", page));
            let id = code(view.run.id.as_str());
            let id = view.console.as_ref().and_then(|url| link(&id, url)).unwrap_or(id);
            line += &format!(" ({})", Vec::from_iter(page.into_iter().chain([id])).join(", "));
            below = match entry.position {
                Some(position) if change.is_some() && is_shown(position) => decisions(entry.section, view),
                Some(_) if view.page.is_some() => {
                    "  - The change is too long for a comment. Follow the link to read it\n".to_owned()
                }
                Some(_) => {
                    let (id, note) = (&view.run.id, comment.credentials_note());
                    format!("  - The change is too long for a comment. Read it with `plangate show {id}`{note}\n")
                }
                None => String::new(),
            };
        }
        line.extend((!step.is_empty()).then(|| format!(". {step}")));
        format!("{line}\n{below}")
    };
    if let (text, 0) = take_fitting(entries.iter().zip(steps).map(line), room) {
        return text;
    }

    let short = entries.iter().map(|Entry { section, .. }| match section.content {
        SectionContent::Run { view, .. } => format!("- {} (`{}`)\n", code(&inert(section.name)), view.run.id),
        _ => format!("- {}\n", code(&inert(section.name))),
    });
    match take_fitting(short, room) {
        (text, 0) => text,
        (text, more) => format!("{text}- {more} more workspaces are not shown. `plangate runs` lists their runs.\n"),
    }
}

fn decisions(section: &Section<'_>, view: &RunView) -> String {
    let Some(digest) = view.digest_to_approve().filter(|_| view.run.status == Status::AwaitingApproval) else {
        return String::new();
    };
    let id = &view.run.id;
    let name = inert(section.name);

    let has_cli = section.approvers.is_none_or(|approvers| approvers.offers(DecisionPlace::Cli));
    let can_comment = section.can_decide && view.run.approvers().is_none();
    let reason = if view.run.may_have_critical_finding() { format!(" {REASON_PLACEHOLDER}") } else { String::new() };
    let in_comment = can_comment.then(|| code(&format!("/plangate approve {name} {digest}{reason}")));
    let in_cli = has_cli.then(|| format!("`plangate approve {id} --projection {digest}`"));
    let approve = in_comment.into_iter().chain(in_cli).reduce(|first, second| format!("{first} or {second}"));
    let approve = approve.filter(|_| !view.run.is_ready_for_merge());
    let reject = match section.can_decide {
        true => Some(code(&format!("/plangate reject {name} {REASON_PLACEHOLDER}"))),
        false => has_cli.then(|| format!("`plangate reject {id} --reason TEXT`")),
    };

    let rows = [("Approve", approve), ("Reject", reject)].into_iter();
    rows.filter_map(|(label, commands)| Some(format!("  - {label}: {}\n", commands?))).collect()
}
