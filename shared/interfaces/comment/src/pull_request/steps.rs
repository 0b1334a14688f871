//! Lays out the checklist: one step follows "Next", and several are a list. It uses emoji, because ticking a task would edit the comment.

use plangate_api::{ChangeState, DecisionPlace, Role, Step, StepCode};
use plangate_base::display::{count, truncate};

use super::model::{PullRequestComment, TEXT};
use crate::markdown::{link, sentences, take_fitting};

const MAX_LISTED_STEPS: usize = 6;

pub(super) fn write(comment: &PullRequestComment<'_>, room: usize) -> String {
    let checklist = comment.checklist;
    let (Some(first), Some(next)) = (checklist.first_open(), checklist.next()) else { return String::new() };
    let (merges, before): (Vec<&Step>, Vec<&Step>) = checklist.steps.iter().partition(|step| step.code.is_merge());
    // A new plan, a fix or a withdrawal makes the later steps moot.
    let stands_alone =
        checklist.state.is_failure() || matches!(checklist.state, ChangeState::OutOfDate | ChangeState::Planning);
    let is_notable = |merge: &&&Step| (merge.code != StepCode::Merge || !merge.excluded.is_empty()) && **merge != first;
    let notable = Vec::from_iter(merges.iter().filter(is_notable).copied());
    let next_has_outlook = first.detail.is_none()
        && matches!(notable.as_slice(), [only] if only.excluded.is_empty() && only.workspaces.is_empty());

    let say = |step: &Step, text: &str| with_links(comment, step, sentences(&truncate(text, TEXT)));
    if let (ChangeState::OutOfDate, Some(why)) = (checklist.state, &first.detail) {
        return format!("\n**Why:** {}  \n**Next:** {}\n", say(first, why), say(first, &first.scoped_action()));
    }
    let next = format!("\n**Next:** {}\n", say(first, &next));
    if stands_alone || (before.len() == 1 && !first.code.is_merge() && (notable.is_empty() || next_has_outlook)) {
        return next;
    }

    // What is done, or continues by itself, need not be listed for each workspace.
    let is_news = |step: &&Step| *step == first || step.code.role() != Role::Nobody || step.code == StepCode::Wait;
    let (done, open): (Vec<&Step>, Vec<&Step>) = before.into_iter().filter(is_news).partition(|step| step.is_done);
    if done.is_empty() && open.len() == 1 && notable.is_empty() {
        return next;
    }
    let item = |step: &&Step| format!("  \n{} {}", if step.is_done { "✅" } else { "⬜" }, say(step, &step.to_item()));
    let listed = done.iter().take(2).chain(open.iter().take(MAX_LISTED_STEPS));
    let (mut items, cut) = take_fitting(listed.map(item), room / 2);
    if let more @ 1.. = cut + open.len().saturating_sub(MAX_LISTED_STEPS) {
        items += &format!("  \n⬜ {}", count(more as u64, "more step"));
    }

    let title = if merges.is_empty() { "Before the apply" } else { "Before the merge" };
    let list = if items.is_empty() { items } else { format!("\n**{title}**{items}\n") };
    let then = notable.iter().take(2).map(|step| {
        let text =
            [Some(step.scoped_action()), step.detail.clone()].into_iter().flatten().collect::<Vec<_>>().join(" ");
        format!("\n{} {}\n", if first.code.is_merge() { "Also," } else { "Then" }, say(step, &text))
    });
    [list, if first.code.is_merge() { next } else { String::new() }, then.collect()].concat()
}

/// Makes links of the places that a step names.
fn with_links(comment: &PullRequestComment<'_>, step: &Step, mut text: String) -> String {
    let is_concerned = |name: &str| step.workspaces.is_empty() || step.workspaces.iter().any(|one| one == name);
    let concerned = Vec::from_iter(comment.workspaces.iter().filter(|section| is_concerned(section.name)));
    for place in &step.places {
        let (words, url) = match (place, concerned.as_slice()) {
            (DecisionPlace::Slack | DecisionPlace::SlackMessage, all) => {
                (DecisionPlace::Slack, all.iter().find_map(|section| section.card))
            }
            (DecisionPlace::Console, [only]) => (*place, only.view().and_then(|view| view.console.as_deref())),
            (DecisionPlace::Console, _) => (*place, comment.console),
            _ => continue,
        };
        if let Some(link) = url.and_then(|url| link(words.in_words(), url)) {
            text = text.replacen(&format!(" {}", words.in_words()), &format!(" {link}"), 1);
        }
    }
    text
}
