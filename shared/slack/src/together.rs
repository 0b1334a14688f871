//! The message that shows all runs of a pull request, and approves them with one press. Each run also has its own message.

use plangate_base::display::{capital, inert};
use plangate_overview::{
    Explained, Fact, FactKind, Overview, Tense, UnreviewableWarning, Waiting, Weight, gravest_first,
};
use plangate_records::run::lifecycle::Status;
use serde_json::{Value, json};

use crate::interaction::{APPROVE, About, MOST_TOGETHER, Target};
use crate::message::{Message, Subject, about, actions, change, findings, fits, footer, headline, view};
use crate::text::{cut, header, plain, section};

/// Facts that are shown once if the runs agree in them.
const SHARED: [FactKind; 5] =
    [FactKind::Proposer, FactKind::Purpose, FactKind::Source, FactKind::Lock, FactKind::Approval];
/// The runs in one block of a list, so that their findings fit into it.
const RUNS_OF_A_BLOCK: usize = 4;

/// A run of the pull request.
struct Listed<'a> {
    subject: Subject<'a>,
    waiting: Waiting,
    findings: Vec<Explained>,
    unreviewable: Option<UnreviewableWarning>,
}

impl Listed<'_> {
    fn waits(&self) -> bool {
        self.subject.run.status == Status::AwaitingApproval
    }

    /// The status, and below it what cannot be reviewed and the gravest finding.
    fn lines(&self) -> String {
        let mut text = format!("{}: {}", cut(&inert(self.subject.workspace), 100), headline(self.subject.run));
        let warning = self.unreviewable.as_ref().map(UnreviewableWarning::to_facts).map(|[headline, _]| headline);
        for fact in warning.into_iter().chain(self.findings.first().map(Explained::fact)) {
            text += &format!("\n{}{}: {}", fact.sign(), capital(fact.label), cut(&fact.text, 160));
        }
        text
    }
}

/// First the runs that wait, the gravest first.
fn listed<'a>(runs: &[(Subject<'a>, Waiting)]) -> Vec<Listed<'a>> {
    let one = |&(subject, waiting): &(Subject<'a>, Waiting)| {
        let view = view(&subject);
        let unreviewable = view.as_ref().and_then(UnreviewableWarning::from_plan);
        Listed { subject, waiting, findings: findings(&subject, view.as_ref()), unreviewable }
    };
    let (mut waiting, others): (Vec<_>, Vec<_>) = runs.iter().map(one).partition(Listed::waits);
    waiting.sort_by_key(|one| gravest_first(one.findings.first()));
    waiting.into_iter().chain(others).collect()
}

impl Message {
    /// The message about the runs of the pull request `number`. It has a button only if it shows the whole change of each run that waits.
    #[must_use]
    pub fn together(number: u64, runs: &[(Subject<'_>, Waiting)]) -> Self {
        let waiting: Vec<_> = listed(runs).into_iter().filter(Listed::waits).collect();
        if waiting.len() < 2 {
            return Self::together_without_changes(number, runs);
        }
        let text = format!("Pull request {number}: {} changes wait for approval", waiting.len());
        match whole(&text, &waiting) {
            Some(blocks) => Self { text, blocks },
            None => Self::together_without_changes(number, runs),
        }
    }

    /// The same with the status and the gravest finding of each run, and no button.
    #[must_use]
    pub fn together_without_changes(number: u64, runs: &[(Subject<'_>, Waiting)]) -> Self {
        let text = format!("Pull request {number}: {} runs", runs.len());
        let runs = listed(runs);
        let lines: Vec<String> = runs.iter().map(Listed::lines).collect();
        let mut blocks = vec![header(&text)];
        blocks.extend(lines.chunks(RUNS_OF_A_BLOCK).map(|lines| section(&lines.join("\n"))));
        if runs.iter().any(Listed::waits) {
            blocks.push(section(&format!(
                "`plangate approve --pull-request {number}` shows all that wait, and asks once."
            )));
        }
        Self { text, blocks }
    }
}

fn whole(title: &str, runs: &[Listed<'_>]) -> Option<Vec<Value>> {
    if runs.len() > MOST_TOGETHER || runs.iter().any(|one| one.subject.run.approvers().is_some()) {
        return None;
    }
    let (mut blocks, mut values, mut names) = (vec![header(title)], Vec::new(), Vec::new());
    let mut previous: Vec<Fact> = Vec::new();
    for Listed { subject, waiting, findings, .. } in runs {
        let view = view(subject)?;
        let overview = Overview::with_findings(&view, subject.run.findings());
        let all = about(subject, findings, Some(&overview), *waiting);
        let is_repeated =
            |fact: &Fact| fact.weight == Weight::Plain && SHARED.contains(&fact.kind) && previous.contains(fact);
        let facts: Vec<Fact> = all.iter().filter(|fact| !is_repeated(fact)).cloned().collect();
        previous = all;
        blocks.push(header(&format!(
            "{}: {}",
            subject.workspace,
            subject.run.qualified(&overview.tally(Tense::Planned))
        )));
        blocks.extend(crate::facts::blocks(&facts, None));
        blocks.extend(change(&overview)?);
        blocks.push(footer(subject.run, findings));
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
