//! What has become of each workspace, where its state does not say it all: an error, who approved, and notes.

use plangate_api::RunView;
use plangate_base::display::{capital, count, inert, inert_line, list_some, moment_utc, truncate};
use plangate_overview::error_link;
use plangate_records::protocol::receipt::PhaseFailure;
use plangate_records::run::lifecycle::Status;

use super::model::{Section, SectionContent, TEXT};
use crate::diffs::{Fold, fold};
use crate::markdown::{code, fenced, html_code, link, sentences, take_fitting};

const MAX_NAMED_WORKSPACES: usize = 3;

/// One paragraph for all workspaces with the same text. Errors come first, so that they are not cut.
pub(super) fn write(sections: &[Section<'_>], room: usize) -> String {
    let mut lines: Vec<(&str, String, Vec<&str>)> = Vec::new();
    let errors = sections.iter().filter_map(|section| Some(("❌ ", error(section)?, section.name)));
    let notes = sections
        .iter()
        .flat_map(|section| section.notes.iter().map(|note| ("⚠️ ", sentences(&truncate(note, TEXT)), section.name)));
    // Any other run has this among its facts.
    let without_changes = sections.iter().filter_map(|section| {
        let run = Some(&section.view()?.run).filter(|run| run.status == Status::NoChanges)?;
        Some(("⚠️ ", format!("{}.", sentences(&run.engine_notice()?)), section.name))
    });
    let results = sections.iter().filter_map(|section| Some(("", result(section)?, section.name)));
    for (sign, text, name) in errors.chain(notes).chain(without_changes).chain(results) {
        match lines.iter_mut().find(|(_, known, _)| *known == text) {
            Some((.., names)) => names.push(name),
            None => lines.push((sign, text, vec![name])),
        }
    }

    let paragraphs = lines.into_iter().map(|(sign, text, names)| {
        let place = list_some(names.iter().map(|name| code(&inert(name))), MAX_NAMED_WORKSPACES);
        // GitLab executes a line that begins with a slash, and an error can be anything.
        let is_plain = text.starts_with(|first: char| first.is_ascii_alphabetic());
        match sections.len() {
            1 if sign == "❌ " && is_plain => format!("{text}\n\n"),
            all if names.len() == all && (is_plain || !sign.is_empty()) => format!("{sign}{text}\n\n"),
            _ => format!("{sign}{place}: {text}\n\n"),
        }
    });
    let (text, more) = take_fitting(paragraphs, room / 2);
    let more = (more > 0).then(|| format!("Left out to fit a comment: {}.\n\n", count(more as u64, "more line")));
    text + &more.unwrap_or_default() + &long_errors(sections, room / 2)
}

fn error(section: &Section<'_>) -> Option<String> {
    match section.content {
        SectionContent::Failed(why) => {
            let first = why.lines().find(|line| !line.trim().is_empty()).unwrap_or("the pipeline gave no reason");
            Some(format!("Not planned: {}", sentences(&truncate(first, TEXT))))
        }
        SectionContent::Run { view, .. }
            if section.remark.is_none() && view.run.fresh_run().is_none() && view.run.forbidden_by().is_none() =>
        {
            Some(failure(view, view.run.failure.as_ref()?, section.folder))
        }
        _ => None,
    }
}

/// The engine's fixed title and the place, and nothing of its text (`R54`).
fn failure(view: &RunView, failure: &PhaseFailure, folder: &str) -> String {
    let run = &view.run;
    let (what, source) = failure.summary(folder);
    let mut text = capital(&sentences(&truncate(&what, TEXT)));
    if let Some(source) = source {
        let place = code(&inert(&format!("{}:{}", source.file, source.line)));
        text += &format!(" · {}", error_link(run, &source).and_then(|url| link(&place, &url)).unwrap_or(place));
    }

    let effect = match failure.progress {
        Some(progress) if progress.not_begun == 1 => Some("1 change has not begun.".to_owned()),
        Some(progress) if progress.not_begun > 1 => Some(format!("{} changes have not begun.", progress.not_begun)),
        None if run.has_changed_nothing() && view.describe_earlier_applies().is_some() => {
            Some("This run changed nothing.".to_owned())
        }
        None if run.has_changed_nothing() => Some("Nothing was changed.".to_owned()),
        None if run.applied_state().is_some() => Some("Some changes may have been applied.".to_owned()),
        _ => None,
    };
    let advice = failure.more_advice().map(|rest| format!("{}.", sentences(rest)));
    effect.into_iter().chain(advice).fold(text, |text, line| format!("{text}  \n{line}"))
}

fn result(section: &Section<'_>) -> Option<String> {
    if let (Some(remark), false) = (&section.remark, matches!(section.content, SectionContent::Failed(_))) {
        return Some(format!("{}.", capital(&sentences(&truncate(remark, TEXT)))));
    }
    let run = &section.view()?.run;
    if run.status != Status::Applied {
        return None;
    }
    let decision = run.decision.as_ref()?;
    if decision.by.person().is_none() {
        return Some("Auto-approved.".to_owned());
    }
    let people = Vec::from_iter(run.agreed().chain([decision.by.name()])).join(" and ");
    Some(format!("Approved by {}, {}.", sentences(&people), moment_utc(decision.at)))
}

/// Folds the errors of the pipeline that have more than one line.
fn long_errors(sections: &[Section<'_>], room: usize) -> String {
    let folds = sections.iter().filter_map(|section| match section.content {
        SectionContent::Failed(why) if why.trim().lines().nth(1).is_some() => {
            Some(fold(&html_code(&format!("Error in {}", inert(section.name))), Fold::Closed, &quoted(why)) + "\n")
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
