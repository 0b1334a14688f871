//! The exceptions as the index of the evidence shows them.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_page::evidence::{Facts, FindingRow, Group, Section};

use super::approvals::NOT_RECORDED;
use super::decisions::Decision;
use super::evidence_pages::{file_of, known, result};
use super::exceptions::Exception;
use super::ledgers::Ledgers;
use super::relaxed_spans::Switch;
use crate::format::moment_utc;

const ACCEPTED: &str = "Accepted critical and high findings";
const SELF_APPROVED: &str = "Self-approvals";
const URGENT: &str = "Urgent runs";
const OUTSIDE: &str = "Changes made outside plangate";
const RELAXED: &str = "Relaxed controls";
const UNKNOWN: &str = "Not recorded";

/// What the rows need besides the exceptions.
pub(super) struct ExceptionRows<'a> {
    pub(super) ledgers: &'a Ledgers,
    /// The runs that have a page.
    pub(super) pages: &'a BTreeSet<RunId>,
    pub(super) accepted: BTreeMap<&'a RunId, Vec<FindingRow>>,
}

impl ExceptionRows<'_> {
    /// Returns the number of each kind, so that "none" is an answer too, and then the rows.
    pub(super) fn groups(&self, exceptions: &[Exception<'_>]) -> Vec<Group> {
        let mut rows = BTreeMap::<_, Vec<_>>::new();
        for (kind, row) in exceptions.iter().map(|exception| self.row(exception)) {
            rows.entry(kind).or_default().push(row);
        }
        let kinds = [ACCEPTED, SELF_APPROVED, URGENT, OUTSIDE, RELAXED]
            .into_iter()
            .chain(rows.contains_key(UNKNOWN).then_some(UNKNOWN));

        let number = |kind| rows.get(kind).map_or_else(|| "none".to_owned(), |rows| rows.len().to_string());
        let facts = kinds.clone().map(|kind| (kind.to_owned(), number(kind))).collect();
        let overview = Group { heading: "Exceptions".into(), sections: vec![Section { facts, ..Section::default() }] };
        let groups = kinds.filter_map(|kind| Some(Group { heading: kind.into(), sections: rows.remove(kind)? }));
        [overview].into_iter().chain(groups).collect()
    }

    fn row(&self, exception: &Exception<'_>) -> (&'static str, Section) {
        match exception {
            Exception::AcceptedFindings(run) => {
                let findings = self.accepted.get(&run.decision.run).cloned().unwrap_or_default();
                (ACCEPTED, Section { findings, ..self.of_run(run.decision, []) })
            }
            Exception::SelfApproval(run) => (SELF_APPROVED, self.of_run(run.decision, [])),
            Exception::UrgentRun(run) => {
                (URGENT, self.of_run(run.decision, [("urgent", run.decision.facts.urgent.clone())]))
            }
            Exception::NotRecorded(run) => {
                let facts =
                    [("findings", Some(run.decision.facts.findings_text())), ("severities", Some(NOT_RECORDED.into()))];
                (UNKNOWN, self.of_run(run.decision, facts))
            }
            Exception::OutsideChange(listed) => {
                let (kind, label) = if listed.change.certain {
                    (OUTSIDE, "changed from outside")
                } else {
                    (UNKNOWN, "perhaps changed from outside")
                };
                (kind, Section::new(self.name(&listed.change.workspace), vec![(label.into(), listed.in_words())]))
            }
            Exception::RelaxedControl { workspace, span, runs } => {
                let when = |switch: &Switch| format!("{}, by {}", moment_utc(switch.at), switch.by);
                let mut facts = known([
                    ("effect", Some(span.effect.replace('`', ""))),
                    ("from", Some(when(&span.relaxed))),
                    ("until", Some(span.restored.as_ref().map_or_else(|| "not restored".into(), when))),
                    ("approved runs", runs.is_empty().then(|| "none".into())),
                ]);
                facts.extend(runs.iter().map(|run| {
                    let purpose = run.facts.purpose.as_ref().map(|message| format!(": {}", message.subject()));
                    ("approved runs".into(), format!("{}{}", run.run, purpose.unwrap_or_default()))
                }));
                (
                    if span.is_unknown() { UNKNOWN } else { RELAXED },
                    Section::new(format!("{}: {}", self.name(workspace), span.control), facts),
                )
            }
        }
    }

    fn of_run<'l>(&self, run: &Decision, first: impl IntoIterator<Item = (&'l str, Option<String>)>) -> Section {
        let mut facts: Facts = known(first);
        facts.extend(known([
            ("purpose", run.facts.purpose.as_ref().map(|message| message.subject().to_owned())),
            ("authors", Some(run.facts.authors_text())),
        ]));
        facts.extend(run.approvals.approved_by.iter().map(|(name, reason)| {
            let place = if run.approvals.reviewed_by.contains(name) { ", in a review" } else { "" };
            let reason = reason.as_ref().map_or_else(|| ", without a reason".into(), |reason| format!(": {reason}"));
            ("approved by".into(), format!("{name}{place}{reason}"))
        }));
        facts.extend(known([
            ("decided", Some(moment_utc(run.decided_at))),
            ("revoked by", run.approvals.revoked_by.clone()),
            ("result", Some(result(&run.facts))),
        ]));

        let workspace = run.workspace.as_ref().map_or(NOT_RECORDED, |workspace| self.name(workspace));
        let link = self.pages.contains(&run.run).then(|| file_of(&run.run));
        Section { link, ..Section::new(format!("{workspace}: {}", run.run), facts) }
    }

    fn name<'w>(&'w self, workspace: &'w WorkspaceId) -> &'w str {
        self.ledgers.name(workspace).unwrap_or(workspace.as_str())
    }
}
