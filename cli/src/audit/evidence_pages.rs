//! The pages of the evidence. They depend on no clock and no time zone, because a verification compares their bytes.

use std::collections::BTreeSet;

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_overview::{Overview, Severity};
use plangate_page::evidence::{Evidence, Facts, FindingRow, Group, Section};
use plangate_records::audit::{AuditEvent, EventKind};
use plangate_records::run::DecisionRecord;
use plangate_records::settings::grant::Action;
use plangate_redacted_plan::RedactedPlanView;

use super::approvals::{Approvals, NOT_RECORDED, effective};
use super::decisions::RunFacts;
use super::ledgers::Ledgers;
use super::projections::StoredRedactedPlan;
use super::rights::Question;
use super::{description, judgements, key, past_tense};
use crate::args::moment::Period;
use crate::format::{actor, moment_utc};
use crate::runs::stored_secrets;

/// The folder of the pages of runs.
pub(super) const PAGES: &str = "runs";

pub(super) fn file_of(run: &RunId) -> String {
    format!("{PAGES}/{run}.html")
}

/// The facts that have a text.
pub(super) fn known<'a>(facts: impl IntoIterator<Item = (&'a str, Option<String>)>) -> Facts {
    let facts = facts.into_iter().filter_map(|(label, text)| Some((label.to_owned(), text?)));
    facts.filter(|(_, text)| !text.is_empty()).collect()
}

/// The page that lists the `exceptions`, and then the runs.
pub(super) fn index(mut facts: Facts, exceptions: Vec<Group>, runs: Vec<Section>, has_broken_chain: bool) -> String {
    facts.push(("to verify".into(), "plangate audit verify DIRECTORY, which needs no credentials".into()));
    let runs = (!runs.is_empty()).then(|| Group { heading: "Selected runs".into(), sections: runs });
    let notice =
        has_broken_chain.then(|| "Audit events were changed or are missing, so this page can be wrong.".to_owned());
    let groups = exceptions.into_iter().chain(runs).collect();
    Evidence {
        head: Section::new("Audit evidence", facts),
        notices: Vec::from_iter(notice),
        groups,
        ..Evidence::default()
    }
    .html()
}

/// A run with its events.
pub(super) struct RunEvidence<'a> {
    pub(super) run: &'a RunId,
    pub(super) workspace: &'a WorkspaceId,
    pub(super) ledgers: &'a Ledgers,
    pub(super) events: Vec<AuditEvent>,
}

impl RunEvidence<'_> {
    /// The approvals and the rejection that took effect, in order.
    fn decisions(&self) -> impl Iterator<Item = &DecisionRecord> {
        effective(&self.events).into_iter()
    }

    /// Says who has purged the projection, the judgement and the logs, if somebody has.
    fn purge(&self) -> Option<String> {
        self.events.iter().find_map(|event| {
            let EventKind::BundlePurged { shown: true, reason, .. } = &event.what else { return None };
            let (by, at) = (super::actor(&event.actor), moment_utc(event.at));
            Some(format!("the redacted plan, the summary and the logs, by {by}, {at}: {reason}"))
        })
    }

    /// [`Self::recorded_projection`], unless it was purged.
    pub(super) fn projection(&self) -> Option<StoredRedactedPlan> {
        if self.purge().is_some() { None } else { self.recorded_projection() }
    }

    /// The projection that was shown for the decision, or without one that of the plan.
    fn recorded_projection(&self) -> Option<StoredRedactedPlan> {
        let named = self.decisions().last().map(|decision| decision.projection);
        StoredRedactedPlan::of(self.workspace, self.run, &self.events, named)
    }

    fn approvals(&self) -> Approvals {
        Approvals::from_events(&self.events, &RunFacts::of(&self.events).authors)
    }

    /// [`Self::recorded_judgement`], unless it was purged.
    pub(super) fn judgement(&self) -> Option<StoredRedactedPlan> {
        if self.purge().is_some() { None } else { self.recorded_judgement() }
    }

    /// The judgement that was shown for the decision.
    fn recorded_judgement(&self) -> Option<StoredRedactedPlan> {
        Some(StoredRedactedPlan::judgement(self.workspace, self.run, self.approvals().shown?.judgement?))
    }

    /// The findings of the decision down to the severity `lowest`, with the bytes of [`Self::judgement`].
    pub(super) fn findings(&self, judgement: Option<&[u8]>, lowest: Severity) -> Vec<FindingRow> {
        self.approvals()
            .shown
            .map(|shown| judgements::rows(&shown, judgement, &self.events, lowest))
            .unwrap_or_default()
    }

    fn remarks(&self) -> Facts {
        let Approvals { reviewed_by, self_approved_by, revoked_by, .. } = self.approvals();
        let names = |people| Some(Vec::from_iter(people).join(", "));
        known([
            ("reviewed by", names(reviewed_by)),
            ("self-approved by", names(self_approved_by)),
            ("revoked by", revoked_by),
            ("purged", self.purge()),
        ])
    }

    fn heading(&self) -> String {
        format!("{}: {}", self.ledgers.name(self.workspace).unwrap_or(self.workspace.as_str()), self.run)
    }

    /// The entry of the run in the index.
    pub(super) fn entry(&self) -> Section {
        let run = RunFacts::of(&self.events);
        let mut facts = known([
            ("purpose", run.purpose.as_ref().map(|message| message.subject().to_owned())),
            ("urgent", run.urgent.clone()),
            ("proposed by", run.proposer.clone()),
            ("on behalf of", run.on_behalf_of.as_ref().map(|name| format!("{name} (claimed)"))),
            ("authors", Some(run.authors_text())),
        ]);
        facts.extend(self.decisions().map(|one| (label(one), format!("{}, {}", one.by.name(), moment_utc(one.at)))));
        facts.extend(self.remarks());
        facts.push(("result".into(), result(&run)));
        Section { link: Some(file_of(self.run)), ..Section::new(self.heading(), facts) }
    }

    /// The page of the run, with the bytes of [`Self::projection`] and [`Self::judgement`].
    ///
    /// # Errors
    /// The bytes are not a projection.
    pub(super) fn page(&self, projection: Option<&[u8]>, judgement: Option<&[u8]>) -> Result<String, String> {
        let view = projection.map(RedactedPlanView::parse).transpose().map_err(|error| error.to_string())?;
        let findings = self.events.iter().rev().find_map(|event| match &event.what {
            EventKind::GuardrailsEvaluated { outcome, .. } => Some(outcome.findings.as_slice()),
            _ => None,
        });
        let overview = view.as_ref().map(|view| Overview::with_findings(view, findings.unwrap_or_default()));
        let run = RunFacts::of(&self.events);
        let missing = if self.purge().is_some() { "purged" } else { "none was shown" };
        let mut facts = known([
            ("result", Some(result(&run))),
            ("change", Some(overview.as_ref().map_or(missing.into(), |change| change.summary.clone()))),
            ("urgent", run.urgent.clone()),
        ]);
        facts.extend(known(
            run.purpose.iter().flat_map(|text| text.as_str().lines()).map(|line| ("purpose", Some(line.into()))),
        ));
        facts.extend(self.people());
        facts.extend(self.remarks());
        let reported = |text: String| format!("{text} (reported by the {})", run.reported_by.unwrap_or_default());
        facts.extend(known([
            ("commit", run.commit.as_ref().map(ToString::to_string).map(reported)),
            ("pull request", run.pull_request.clone().map(reported)),
            ("derived from", run.derived_from.as_ref().map(ToString::to_string)),
            ("apply began", run.apply_began_at.map(moment_utc)),
            ("apply ended", run.apply_ended_at.map(moment_utc)),
            ("workspace", Some(self.workspace.to_string())),
            ("redacted plan", self.recorded_projection().map(|stored| stored.digest.to_string())),
            ("judgement", self.recorded_judgement().map(|stored| stored.digest.to_string())),
        ]));
        let (mut notices, mut sections) = (Vec::new(), Vec::new());
        for event in &self.events {
            let EventKind::GuardrailsEvaluated { outcome, .. } = &event.what else { continue };
            notices.extend(
                stored_secrets::is_affected(outcome).then(|| format!("This run was {}.", stored_secrets::WARNING)),
            );
            let numbered = (1..)
                .zip(&outcome.findings)
                .map(|(number, one)| (format!("{number}"), plangate_overview::finding(one)));
            let heading = format!("Records of the policy checks: {}", outcome.findings_total);
            sections.extend((outcome.findings_total > 0).then(|| Section::new(heading, numbered.collect())));
        }
        let line = |event: &AuditEvent| {
            let what = format!("{}: {}", super::actor(&event.actor), description(&event.what, moment_utc));
            (format!("{}. {}", event.seq, moment_utc(event.at)), what)
        };
        sections.push(Section::new("Events", self.events.iter().map(line).collect()));

        let lacks_severities =
            run.findings_total > 0 && self.decisions().next().is_some() && self.approvals().shown.is_none();
        let shown = Section {
            findings: self.findings(judgement, Severity::Low),
            facts: known([("severities", lacks_severities.then(|| NOT_RECORDED.into()))]),
            ..Section::default()
        };
        let shown = (lacks_severities || !shown.findings.is_empty())
            .then(|| Group { heading: "Findings at the decision".into(), sections: vec![shown] });
        Ok(Evidence {
            head: Section::new(self.heading(), facts),
            notices,
            groups: Vec::from_iter(shown),
            overview,
            sections,
        }
        .html())
    }

    /// The proposer and the approvers, with their identities.
    fn people(&self) -> Facts {
        let mut facts = Facts::new();
        for event in &self.events {
            let (label, proposer) = match &event.what {
                EventKind::RunProposed { proposer, on_merge: true, .. } => {
                    ("planned for its pull request by", proposer)
                }
                EventKind::RunProposed { proposer, .. } | EventKind::MergeProposed { proposer, .. } => {
                    ("proposed by", proposer)
                }
                _ => continue,
            };
            let lines = [format!("{proposer}, {}", moment_utc(event.at)), proposer.arn.clone()];
            facts.extend(lines.map(|line| (label.to_owned(), line)));
        }
        for decision in self.decisions() {
            let person = format!("{}{}, {}", actor(&decision.by), key(decision), moment_utc(decision.at));
            let lines =
                [Some(person), decision.reason.as_ref().map(|why| format!("reason: {why}")), self.grants(decision)];
            facts.extend(lines.into_iter().flatten().map(|line| (label(decision), line)));
        }
        facts
    }

    /// The grants that allowed a person to approve at the time of a decision.
    fn grants(&self, decision: &DecisionRecord) -> Option<String> {
        let person = decision.by.person()?.as_str();
        // The grant may have been removed later in the same second.
        let period = Period { first: decision.at.minus_seconds(1), last: decision.at };
        let workspaces = Some(BTreeSet::from([self.workspace.as_str()]));
        let found = Question { period, workspaces, action: Some(Action::Approve) }.answer(self.ledgers);
        let held = found.rights.iter().filter(|right| right.person == person && right.workspace.is_some());
        let grants: BTreeSet<String> = held
            .map(|right| {
                right.group.as_ref().map_or(right.grant.clone(), |group| format!("{} (group {group})", right.grant))
            })
            .collect();
        Some(match (grants.is_empty(), found.unanswered.is_empty()) {
            (false, _) => format!("may approve by grant {}", Vec::from_iter(grants).join(", ")),
            (true, true) => "had no grant to approve".to_owned(),
            (true, false) => "the events cannot show the grant to approve".to_owned(),
        })
    }
}

fn label(decision: &DecisionRecord) -> String {
    format!("{} by", past_tense(decision.choice))
}

pub(super) fn result(run: &RunFacts) -> String {
    let result = run.result.unwrap_or("not ended");
    run.failure.map_or(result.to_owned(), |failure| format!("{result}: {failure}"))
}
