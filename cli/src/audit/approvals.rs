//! Whose approvals have counted for a run, and what those people were shown.

use std::collections::{BTreeMap, BTreeSet};

use plangate_findings::Severity;
use plangate_records::audit::{AuditEvent, EventKind, ShownFinding, ShownFindings};
use plangate_records::run::merges::IncludedMerge;
use plangate_records::run::{Actor, Choice, DecisionRecord};
use serde::Serialize;

use super::actor;

/// What stands for a fact that the events of an older run lack.
pub(super) const NOT_RECORDED: &str = "not recorded";

/// The approvals of a run.
#[derive(Debug, Clone, Default, Serialize)]
pub(super) struct Approvals {
    /// Who has approved, each with their reason.
    pub(super) approved_by: BTreeMap<String, Option<String>>,
    /// Those of them whose review of the pull request counted.
    pub(super) reviewed_by: BTreeSet<String>,
    /// Those of them who approved their own change.
    pub(super) self_approved_by: BTreeSet<String>,
    pub(super) revoked_by: Option<String>,
    /// The findings of the last approval or rejection.
    pub(super) shown: Option<ShownFindings>,
}

impl Approvals {
    pub(super) fn from_events(events: &[AuditEvent], authors: &BTreeSet<String>) -> Self {
        let mut approvals = Self::default();
        let counted = Vec::from_iter(effective(events).into_iter().filter(|one| one.choice == Choice::Approve));
        let is_automatic = counted.iter().any(|one| one.by == Actor::Automatic);
        let mut merges: &[IncludedMerge] = &[];

        for event in events {
            match &event.what {
                EventKind::RunProposed { pull_request: Some(source), .. }
                | EventKind::MergeProposed { pull_request: source, .. } => {
                    merges = &source.merges;
                }
                EventKind::ReviewsRecorded { reviews } => {
                    approvals
                        .reviewed_by
                        .extend(reviews.iter().filter(|one| counted.contains(one)).map(|one| actor(&one.by)));
                }
                EventKind::Reviewed { review } if is_automatic => {
                    let reviews = review.reviewed_plan.iter().flat_map(|plan| &plan.reviews);
                    approvals.reviewed_by.extend(reviews.map(|one| one.person.to_string()));
                }
                EventKind::Agreed { shown, .. } | EventKind::Decided { shown, .. } => approvals.shown.clone_from(shown),
                EventKind::ApprovalRevoked { .. } => approvals.revoked_by = Some(actor(&event.actor)),
                _ => {}
            }
        }

        let people = counted.iter().filter_map(|one| Some((one.by.person()?.to_string(), one.reason.clone())));
        approvals.approved_by = approvals.reviewed_by.iter().map(|name| (name.clone(), None)).chain(people).collect();
        approvals.self_approved_by = approvals.self_approvers(authors, merges);
        approvals
    }

    /// The authors of several merges can approve each other's, as long as no merge has only its own people.
    fn self_approvers(&self, authors: &BTreeSet<String>, merges: &[IncludedMerge]) -> BTreeSet<String> {
        let is_behind = |name: &str, merge: &IncludedMerge| merge.people.iter().any(|person| person.as_str() == name);
        let lacks_outsider = merges.iter().any(|merge| self.approved_by.keys().all(|name| is_behind(name, merge)));
        let is_behind_all = |name: &str| authors.contains(name) && merges.iter().all(|merge| is_behind(name, merge));
        self.approved_by.keys().filter(|name| lacks_outsider || is_behind_all(name)).cloned().collect()
    }

    /// The listed findings that are critical or high.
    pub(super) fn severe_findings(&self) -> impl Iterator<Item = &ShownFinding> {
        self.shown
            .iter()
            .flat_map(|shown| &shown.findings)
            .filter(|finding| finding.severity.is_at_least(Severity::High))
    }
}

/// The approvals and the rejection that took effect, in order. Of those from before a merge, only the counted ones remain.
pub(super) fn effective(events: &[AuditEvent]) -> Vec<&DecisionRecord> {
    let mut all = Vec::new();
    let mut reviews: &[DecisionRecord] = &[];
    for event in events {
        match &event.what {
            EventKind::Agreed { decision, .. } => all.push(decision),
            EventKind::ReviewsRecorded { reviews: standing } => {
                all.retain(|one| !reviews.contains(one) || standing.contains(one));
                all.extend(standing.iter().filter(|one| !reviews.contains(one)));
                reviews = standing;
            }
            EventKind::ApprovalsCounted { approvals } => all = approvals.iter().collect(),
            EventKind::Decided { decision, .. } => {
                // Auto-approval rests on nobody's approval.
                all.retain(|one| *one != decision && decision.by != Actor::Automatic);
                all.push(decision);
            }
            _ => {}
        }
    }
    all
}
