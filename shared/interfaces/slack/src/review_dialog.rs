//! The dialogs that come with a review link: one approves workspaces whose plans were read, and one rejects workspaces.
//!
//! Slack's limits for a modal: 100 blocks, 250 kB, and 100 options with a text of 75 and a value of 150 characters.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::digest::Digest;
use plangate_base::display::{count, inert};
use plangate_records::run::Choice;
use plangate_records::settings::WORDS_LIMIT;
use serde_json::{Value, json};

use crate::interaction::{
    APPROVAL_MODAL, About, CONFIRMATION_SEPARATOR, CRITICAL, Pressed, REASON, REASON_MODAL, WORKSPACES,
};
use crate::message::some_names;
use crate::modal::rejection_reason;
use crate::text::{TEXT_LIMIT, fitted, length, pieces, plain, section};

/// For the lines of all headlines. At three bytes a character, that leaves room for 100 options that are all selected.
const MAX_HEADLINES_CHARS: usize = 40_000;
/// What a line has besides its headline: a sign, and up to three names with a count.
const LINE_CHARS: usize = 400;
const MAX_OPTION_CHARS: usize = 75;
const MAX_OBSTACLES: usize = 10;
const MAX_OBSTACLE_CHARS: usize = 600;

/// A run that a dialog offers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OfferedRun {
    /// The name of its workspace.
    pub workspace: String,
    /// The run, and the digest with which it is decided.
    pub about: About,
    /// The headline of each of its critical findings.
    pub critical: Vec<String>,
    /// Whether only the merge of its pull request can apply it.
    pub awaits_merge: bool,
}

/// What a dialog has to say about the runs of a link.
#[derive(Debug, Clone, Default)]
pub struct Offer {
    /// The runs that can be chosen, at most 100.
    pub runs: Vec<OfferedRun>,
    /// The names of the other workspaces, by the sentences that say why not, and what to do.
    pub obstacles: BTreeMap<String, Vec<String>>,
}

/// Splits `runs` into those whose headlines one dialog can list in full, and the others. Both keep their order.
pub fn split_by_room(runs: Vec<OfferedRun>) -> (Vec<OfferedRun>, Vec<OfferedRun>) {
    let mut listed = BTreeSet::new();
    runs.into_iter().partition(|run| {
        let all: BTreeSet<String> =
            listed.iter().cloned().chain(run.critical.iter().map(|one| readable(one))).collect();
        let lengths = || all.iter().map(|headline| length(headline) + LINE_CHARS);
        let fits = lengths().all(|line| line < TEXT_LIMIT) && lengths().sum::<usize>() <= MAX_HEADLINES_CHARS;
        if fits {
            listed = all;
        }
        fits
    })
}

/// The dialog that one press has opened.
#[derive(Debug, Clone)]
pub struct Dialog {
    choice: Choice,
    /// The function that fills the dialog gets only the press, and not Slack's id of the view.
    id: Digest,
    metadata: String,
}

impl Dialog {
    /// The dialog in which the person behind `pressed` makes `choice`.
    pub fn new(pressed: &Pressed, choice: Choice) -> Self {
        let metadata = format!("{}{CONFIRMATION_SEPARATOR}{}", pressed.about, pressed.channel);
        Self { choice, id: pressed.action, metadata }
    }

    /// The dialog with one text, and nothing to submit.
    pub fn notice(&self, text: &str) -> Value {
        self.view(&[section(text)], None)
    }

    /// The dialog with its inputs. The headlines of an approval must have passed [`split_by_room`].
    pub fn form(&self, offer: &Offer) -> Value {
        let obstacles = obstacles(&offer.obstacles);
        if offer.runs.is_empty() {
            return self.view(&obstacles, None);
        }

        let (blocks, submit) = match self.choice {
            Choice::Approve => {
                let applies = !offer.runs.iter().all(|run| run.awaits_merge);
                (approval(&offer.runs), if applies { "Approve and apply" } else { "Approve" })
            }
            Choice::Reject => {
                let hint = "Their plans will not be applied. The other workspaces stay as they are.";
                (vec![workspaces(&offer.runs, offer.runs.len() == 1, hint), rejection_reason()], "Reject")
            }
        };
        self.view(&[blocks, obstacles].concat(), Some(submit))
    }

    fn view(&self, blocks: &[Value], submit: Option<&str>) -> Value {
        let (callback, title) = match self.choice {
            Choice::Approve => (APPROVAL_MODAL, "Approve this change"),
            Choice::Reject => (REASON_MODAL, "Reject this change"),
        };
        let fields = [
            ("type", json!("modal")),
            ("callback_id", json!(callback)),
            ("external_id", json!(self.id.hex())),
            ("private_metadata", json!(self.metadata)),
            ("title", plain(title)),
            ("close", plain("Back")),
            ("blocks", json!(blocks)),
        ];
        fields.into_iter().chain(submit.map(|label| ("submit", plain(label)))).collect()
    }
}

/// The danger comes first, and the checkbox right below it.
fn approval(runs: &[OfferedRun]) -> Vec<Value> {
    let mut blocks = Vec::new();
    let critical: usize = runs.iter().map(|run| run.critical.len()).sum();
    if critical > 0 {
        // A headline that was left out must not be accepted, so without the list there is no form.
        let Some(lines) = pieces(&headlines(runs)) else { return vec![section("The findings cannot be listed here.")] };
        blocks.extend(lines.iter().map(|piece| section(piece)));
        let label = match runs {
            [_] => format!("I accept {}", count(critical as u64, "critical finding")),
            _ => "I accept the critical findings of the chosen workspaces".to_owned(),
        };
        blocks.push(json!({
            "type": "input",
            "block_id": CRITICAL,
            "optional": runs.iter().any(|run| run.critical.is_empty()),
            "label": plain("Critical findings"),
            "element": { "type": "checkboxes", "action_id": CRITICAL, "options": [{ "text": plain(&label), "value": "accepted" }] }
        }));
    }

    let hint = if runs.iter().all(|run| run.awaits_merge) {
        "Approving applies nothing now. The merge applies exactly the plans that your link has shown."
    } else {
        "Approving applies exactly the plans that your link has shown."
    };
    blocks.push(workspaces(runs, true, hint));
    blocks.push(json!({
        "type": "input",
        "block_id": REASON,
        "optional": true,
        "label": plain(if critical > 0 { "Why do you accept the risk?" } else { "Reason" }),
        "hint": plain("The audit log keeps your reason. It is not posted in the channel."),
        "element": { "type": "plain_text_input", "action_id": REASON, "max_length": WORDS_LIMIT }
    }));
    blocks
}

/// A line for each distinct headline. Among several workspaces, it names those that have it.
fn headlines(runs: &[OfferedRun]) -> String {
    let mut places = BTreeMap::<String, Vec<&str>>::new();
    for run in runs {
        for headline in run.critical.iter().map(|one| readable(one)).collect::<BTreeSet<_>>() {
            places.entry(headline).or_default().push(&run.workspace);
        }
    }
    let lines = places.iter().map(|(headline, names)| match runs {
        [_] => format!("🔴 {headline}"),
        _ => format!("🔴 {headline} · {}", some_names(names)),
    });
    lines.collect::<Vec<_>>().join("\n")
}

fn workspaces(runs: &[OfferedRun], is_preselected: bool, hint: &str) -> Value {
    let option = |run: &OfferedRun| json!({ "text": plain(&label(&run.workspace)), "value": run.about.to_string() });
    let options: Value = runs.iter().map(option).collect();
    let initial = is_preselected.then(|| ("initial_options", options.clone()));
    let fields = [("type", json!("multi_static_select")), ("action_id", json!(WORKSPACES)), ("options", options)];
    let element: Value = fields.into_iter().chain(initial).collect();
    json!({ "type": "input", "block_id": WORKSPACES, "label": plain("Workspaces"), "hint": plain(hint), "element": element })
}

/// A long name loses its middle, because its end often tells staging from production.
fn label(workspace: &str) -> String {
    let name = inert(workspace);
    if length(&name) <= MAX_OPTION_CHARS {
        return name;
    }
    let end: String = name.chars().skip(name.chars().count().saturating_sub(24)).collect();
    fitted(&name, MAX_OPTION_CHARS - length(&end)) + &end
}

fn obstacles(obstacles: &BTreeMap<String, Vec<String>>) -> Vec<Value> {
    let line = |(why, names): (&String, &Vec<String>)| {
        section(&format!("{}: {}", some_names(names), fitted(&readable(why), MAX_OBSTACLE_CHARS)))
    };
    let more: usize = obstacles.values().skip(MAX_OBSTACLES).map(Vec::len).sum();
    let more =
        (more > 0).then(|| section(&format!("{} cannot be chosen either.", count(more as u64, "more workspace"))));
    obstacles.iter().take(MAX_OBSTACLES).map(line).chain(more).collect()
}

/// Plain text cannot set names as code.
fn readable(text: &str) -> String {
    inert(text).replace('`', "")
}

#[cfg(test)]
#[path = "review_dialog_tests.rs"]
mod tests;
