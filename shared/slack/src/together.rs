//! The message that shows all runs of a pull request, and approves them with one press. Each run also has its own message.

use plangate_base::display::inert;
use plangate_overview::{Fact, Overview, Waiting, Weight};
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use crate::interaction::{APPROVE, About, MOST_TOGETHER, Target};
use crate::message::{Message, Subject, about, actions, change, fits, footer, headline, view};
use crate::text::{cut, header, plain, section};

/// Facts that are shown once if the runs agree in them.
const SHARED: [&str; 6] = ["proposed by", "why", "from", "pull request", "lock", "approval"];

impl Message {
    /// The message about the runs of the pull request `number`. It has a button only if it shows the whole change of each run that waits.
    #[must_use]
    pub fn together(number: u64, runs: &[(Subject<'_>, Waiting)]) -> Self {
        let waiting: Vec<_> = runs.iter().filter(|(one, _)| one.run.status == Status::AwaitingApproval).collect();
        if waiting.len() < 2 {
            return Self::together_without_changes(number, runs);
        }
        let text = format!("Pull request {number}: {} changes wait for approval", waiting.len());
        match whole(&text, &waiting) {
            Some(blocks) => Self { text, blocks },
            None => Self::together_without_changes(number, runs),
        }
    }

    /// The same with a line for each run, and no button.
    #[must_use]
    pub fn together_without_changes(number: u64, runs: &[(Subject<'_>, Waiting)]) -> Self {
        let text = format!("Pull request {number}: {} runs", runs.len());
        let lines: Vec<String> =
            runs.iter().map(|(one, _)| format!("{}: {}", inert(one.workspace), headline(one.run.status))).collect();
        let mut blocks = vec![header(&text), section(&cut(&lines.join("\n"), 1_400))];
        if runs.iter().any(|(one, _)| one.run.status == Status::AwaitingApproval) {
            blocks.push(section(&format!(
                "`plangate approve --pull-request {number}` shows all that wait, and asks once."
            )));
        }
        Self { text, blocks }
    }
}

fn whole(title: &str, runs: &[&(Subject<'_>, Waiting)]) -> Option<Vec<Value>> {
    if runs.len() > MOST_TOGETHER || runs.iter().any(|(one, _)| one.run.approvers().is_some()) {
        return None;
    }
    let (mut blocks, mut values, mut names) = (vec![header(title)], Vec::new(), Vec::new());
    let mut previous: Vec<Fact> = Vec::new();
    for (subject, waiting) in runs {
        let view = view(subject)?;
        let overview = Overview::of(&view);
        let all = about(subject, Some(&view), Some(&overview), *waiting);
        let is_repeated =
            |fact: &Fact| fact.weight == Weight::Plain && SHARED.contains(&fact.label) && previous.contains(fact);
        let facts: Vec<Fact> = all.iter().filter(|fact| !is_repeated(fact)).cloned().collect();
        previous = all;
        blocks.push(header(&format!("{}: {}", subject.workspace, overview.tally())));
        blocks.extend(crate::facts::blocks(&facts, None));
        blocks.extend(change(&overview)?);
        blocks.push(footer(subject.run));
        let shown = subject.run.projection.as_ref()?.object.digest;
        values.push(About { target: Target::Run(subject.run.id.clone()), shown }.to_string());
        names.push(inert(subject.workspace));
    }
    let approve = format!("Approve all {}", runs.len());
    let text = format!("Exactly these plans are approved: {}.", cut(&names.join(", "), 120));
    blocks.push(actions(&[json!({
        "type": "button", "style": "primary", "action_id": APPROVE, "value": values.join(","), "text": plain(&approve),
        "confirm": { "title": plain(&format!("{approve}?")), "text": plain(&text), "confirm": plain(&approve), "deny": plain("Back") }
    })]));
    fits(&blocks).then_some(blocks)
}
