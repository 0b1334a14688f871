//! Joins the sentences about one cause: an attribute that is updated, or a resource that is created or destroyed.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::hashing::distinct;
use plangate_findings::{Detail, FindingCode, FindingRecord, ObjectName, Severity, Text};
use plangate_plan::actions::Actions;
use plangate_policy_checks::consequences::{Consequence, ConsequenceKind, consequences};
use plangate_policy_checks::index::WorkspaceIndex;
use plangate_policy_checks::predictions::Reassessment;
use plangate_policy_checks::unset_values::{has_unreviewable_part, is_left_unset, risk_of_default};
use plangate_policy_checks::{Described, Description, Sentence, SubjectKey, over_budget, say};

use super::draft::Draft;
use super::grades;
use super::headlines;
use super::model::{Finding, Judged, Subject};
use crate::group::split;
use crate::places::attribute_place;

const MAX_DETAILS: usize = 4;

/// One record or consequence.
struct Part<'a> {
    /// The object and, for an update, the attribute. `None` for the plan as a whole.
    cause: Option<(SubjectKey<'a>, Option<String>)>,
    draft: Draft,
    /// Whether another part of the same cause makes its sentences unnecessary.
    is_implied: bool,
    /// The attribute of a new object about which nothing specific can be said.
    unassessed: Option<String>,
}

/// Returns one finding for each cause, the most severe first.
pub(super) fn describe<'a>(
    records: &'a [FindingRecord],
    judged: &Judged<'a>,
    index: Option<&'a WorkspaceIndex<'a, 'a>>,
) -> Vec<Draft> {
    let account = judged.assessment.account.as_deref();
    let consequences = index.map(|index| consequences(index, account));
    let (mut consequences, is_over_budget) =
        consequences.map(|all| (all.found, all.is_over_budget)).unwrap_or_default();
    let kept = records.iter().filter(|record| record.detail() == Some(Detail::AccessStays));
    let kept = BTreeSet::from_iter(kept.filter_map(FindingRecord::object));
    consequences.iter_mut().filter(|one| kept.contains(&one.subject())).for_each(Consequence::keep_access);
    let plan = Effects::new(index, &consequences);
    let known = judged.assessment.descriptions.get(records);
    let mut described = known.unwrap_or_else(|| plangate_policy_checks::describe(records, index, account));
    let is_over_budget =
        is_over_budget || described.iter().any(|one| one.is_over_budget) || judged.assessment.hidden.is_over_budget;
    described.sort_by_cached_key(Described::rank);
    let (users, described): (Vec<_>, Vec<_>) = described.into_iter().partition(|one| names_users(one.finding));

    let mut parts = Vec::from_iter(consequences.iter().map(|consequence| plan.consequence_part(consequence)));
    parts.extend(described.iter().map(|record| plan.record_part(record, judged)));
    parts.sort_by_cached_key(|part| {
        (part.draft.finding.is_vague, part.is_implied, part.draft.finding.severity.sort_key(), says_little(&part.draft))
    });

    let by_cause = split(parts.into_iter().enumerate().collect(), |(index, part)| part.cause.clone().ok_or(*index));
    let joined = by_cause.into_iter().filter_map(|parts| join(parts.into_iter().map(|(_, part)| part).collect()));
    let mut findings = Vec::from_iter(joined);
    let incomplete = FindingRecord::with_whole_address(&over_budget());
    if is_over_budget && !records.contains(&incomplete) {
        findings.push(headlines::from_record(&incomplete, judged));
    }
    headlines::join_verification(&mut findings, records);
    headlines::join_first_apply(&mut findings);
    add_users(&mut findings, users.iter().map(|record| plan.record_part(record, judged).draft));
    findings.sort_by_cached_key(|one| one.finding.severity.sort_key());
    findings
}

/// "Encryption will end" says more than "will be destroyed".
const fn says_little(draft: &Draft) -> bool {
    !draft.finding.is_recorded() && draft.details.is_empty()
}

pub(crate) fn names_users(record: &FindingRecord) -> bool {
    record.to_real_finding().and_then(|finding| finding.detail).is_some_and(|detail| detail.is_about_users())
}

/// Makes the users of an object a detail of its gravest finding, which says what happens to it.
fn add_users(findings: &mut Vec<Draft>, users: impl ExactSizeIterator<Item = Draft>) {
    if users.len() == 0 {
        return;
    }
    let mut gravest = BTreeMap::new();
    for (index, finding) in
        findings.iter().map(|one| &one.finding).enumerate().rev().filter(|(_, finding)| !finding.is_vague)
    {
        gravest.extend(finding.resources.first().map(|address| (address.clone(), index)));
    }

    for used in users {
        let index = used
            .finding
            .subjects
            .first()
            .and_then(|subject| gravest.get(&label((&subject.address, subject.deposed.as_deref()))));
        let Some(Draft { finding, details, .. }) = index.and_then(|index| findings.get_mut(*index)) else {
            findings.push(used);
            continue;
        };
        finding.severity = finding.severity.at_least(used.finding.severity);
        details.push(Sentence { is_severe: used.finding.severity.is_at_least(Severity::High), ..used.headline });
        if let Some(joined) = Finding::union(vec![finding.clone(), used.finding]) {
            *finding = joined;
        }
    }
}

/// The first part has the headline, and the others become details.
fn join(parts: Vec<Part<'_>>) -> Option<Draft> {
    let unassessed = distinct(parts.iter().skip(1).filter_map(|part| part.unassessed.as_deref()));
    let unassessed = Text::list(unassessed.into_iter().map(Text::name), MAX_DETAILS);

    let Draft { object, detail, .. } = &parts.first()?.draft;
    let (object, detail) = (object.clone(), detail.clone());
    let (mut findings, mut sentences, mut remedies) = (Vec::new(), Vec::new(), Vec::new());
    let is_loss = parts.first()?.draft.finding.reasons == [FindingCode::AccessLost.code()];
    let has_several = parts.len() > 1;
    for Part { mut draft, is_implied, .. } in parts {
        // With its former address, the resource would be counted twice.
        if has_several && draft.finding.reasons == [FindingCode::MovedOrImported.code()] {
            draft.finding.resources.clear();
        }
        if findings.is_empty() || !is_implied {
            // That the rule or the policy will be destroyed only repeats who loses access.
            let is_repeated = is_loss && says_little(&draft) && draft.finding.severity == Severity::High;
            let is_severe = !is_implied && !is_repeated && draft.finding.severity.is_at_least(Severity::High);
            sentences.push(Sentence { is_severe, ..draft.headline });
            sentences
                .extend(draft.details.into_iter().map(|one| Sentence { is_severe: is_severe && one.is_severe, ..one }));
            remedies.extend(draft.remedies);
        }
        findings.push(draft.finding);
    }
    for list in [&mut sentences, &mut remedies].into_iter().filter(|list| list.len() > 1) {
        let mut seen = BTreeSet::new();
        list.retain(|sentence| seen.insert(sentence.claim.clone()));
    }

    let mut finding = Finding::union(findings)?;
    if finding.is_vague {
        let place = |one: &Subject| attribute_place(&one.address, one.path.as_deref().unwrap_or_default());
        finding.resources = distinct(finding.subjects.iter().map(place));
    } else if !unassessed.is_empty() {
        sentences.push(say!("not-checked", "Not checked: {unassessed}", unassessed));
    }
    let mut sentences = sentences.into_iter();
    Some(Draft { finding, object, headline: sentences.next()?, details: sentences.collect(), remedies, detail })
}

/// Names an object as the engine does, safe to print.
fn label((address, deposed): SubjectKey<'_>) -> String {
    attribute_place(address, &deposed.map(|key| format!("deposed object {key}")).unwrap_or_default())
}

/// What the plan does to each object.
struct Effects<'a> {
    index: Option<&'a WorkspaceIndex<'a, 'a>>,
    /// The removed resources, each with the one that it is destroyed with.
    removals: BTreeMap<SubjectKey<'a>, Option<&'a str>>,
    /// The resources whose drift has a sentence.
    drifted: BTreeSet<SubjectKey<'a>>,
}

impl<'a> Effects<'a> {
    fn new(index: Option<&'a WorkspaceIndex<'a, 'a>>, consequences: &[Consequence<'a>]) -> Self {
        let of_kind = |kind| consequences.iter().filter(move |consequence| consequence.kind == kind);
        Self {
            index,
            removals: of_kind(ConsequenceKind::Removal).map(|one| (one.subject(), one.owner)).collect(),
            drifted: of_kind(ConsequenceKind::RevertedDrift)
                .chain(of_kind(ConsequenceKind::StayingDrift))
                .map(Consequence::subject)
                .collect(),
        }
    }

    /// Follows the owners: a listener's rule belongs to the listener, and that to the load balancer.
    fn owner(&self, subject: SubjectKey<'a>) -> SubjectKey<'a> {
        const MAX_DEPTH: usize = 4;
        let owners =
            std::iter::successors(Some(subject), |subject| self.removals.get(subject)?.map(|owner| (owner, None)));
        owners.take(MAX_DEPTH).last().unwrap_or(subject)
    }

    fn consequence_part(&self, consequence: &Consequence<'a>) -> Part<'a> {
        let Consequence { description, object, owner, .. } = consequence;
        let subject = consequence.subject();
        let severity = description.severity().unwrap_or(Severity::Medium);
        let mut draft = from_description(severity, description, Some(object));
        draft.finding.resources = vec![label(subject)];
        let cause = if owner.is_some() { self.owner(subject) } else { subject };
        Part { cause: Some((cause, None)), draft, is_implied: owner.is_some(), unassessed: None }
    }

    fn record_part(&self, described: &Described<'a>, judged: &Judged<'_>) -> Part<'a> {
        let Described { finding: record, description, object, is_over_budget } = described;
        let real = record.to_real_finding();
        let reason = real.as_ref().map(|finding| finding.reason);
        let mut draft = headlines::from_record(record, judged);
        if let Some(description) = description {
            let Finding { resources, reasons, settings, .. } = draft.finding;
            draft = from_description(described.severity(), description, object.as_ref());
            draft.finding = Finding { resources, reasons, settings, ..draft.finding };
        }
        let Some(subject @ (address, _)) = record.object() else {
            return Part { cause: None, draft, is_implied: false, unassessed: None };
        };
        let finding = &mut draft.finding;

        let is_about_access = matches!(reason, Some(FindingCode::AccessWidened | FindingCode::AccessNotUnderstood));
        let (resource, attribute) = (self.index.and_then(|index| index.resource(subject)), record.attribute());
        let gaps = judged.assessment.gaps.as_ref();
        let is_unreviewable = is_about_access
            && description.as_ref().zip(resource).is_none_or(|(description, resource)| {
                description.has_unseen_part && has_unreviewable_part(resource, attribute.as_deref(), gaps)
            });
        finding.subjects.push(Subject {
            address: address.to_owned(),
            deposed: record.deposed(),
            path: record.path.clone(),
            source: None,
            is_unreviewable,
        });
        finding.is_over_budget = *is_over_budget;

        // The tags of a new role matter less than whatever else cannot be said about it.
        let grade = judged.assessment.predicted.reassess(record);
        let is_minor = description.as_ref().is_some_and(|description| description.is_minor)
            || matches!(grade, Some(Reassessment::Graded { is_minor: true, is_unreviewable: false, .. }));
        finding.is_vague |= is_minor && description.as_ref().is_some_and(|description| !description.is_certain);

        // What the configuration does not set is not unknown: it gets the default.
        let unset = resource.zip(attribute.as_deref());
        let unset = unset.filter(|(resource, name)| is_about_access && is_left_unset(resource, name, gaps));
        if let Some((resource, name)) = unset {
            let risk = risk_of_default(resource, name, gaps);
            finding.is_vague = risk.is_none();
            draft.headline = risk.unwrap_or(draft.headline);
        }

        if let Some(resource) = resource {
            grades::apply(&mut draft, record, resource, judged);
        }

        let finding = &mut draft.finding;
        let actions = resource.map(|resource| &resource.actions);
        let is_about_settings = is_about_access || reason.is_some_and(FindingCode::is_harm);
        let is_new = actions.is_some_and(Actions::creates);
        let is_unassessed = finding.is_vague && is_new && !is_minor && unset.is_none();
        let unassessed = if is_unassessed { attribute.clone() } else { None };

        let is_part_of_removal = match reason {
            Some(FindingCode::ProtectedDeleted | FindingCode::ProtectedReplaced | FindingCode::ProtectedForgotten) => {
                self.removals.contains_key(&subject)
            }
            // A deleted bucket does not become public by losing its public access block.
            _ => is_about_settings && (is_minor || actions == Some(&Actions::Delete)) && self.owner(subject) != subject,
        };
        let is_described_drift = matches!(reason, Some(FindingCode::DriftPresent | FindingCode::ResourceNotFound))
            && self.drifted.contains(&subject);
        let is_implied = is_part_of_removal || is_described_drift || is_minor || finding.is_vague;
        if is_implied || unset.is_some() || description.as_ref().is_some_and(|description| description.is_certain) {
            finding.resources = vec![label(subject)];
        }

        let path = attribute.or(record.path.clone());
        let cause = match actions {
            // What will break must not end as a detail of what changes.
            _ if real.is_some_and(|finding| finding.is_breakage()) => None,
            _ if matches!(reason, Some(FindingCode::NextPlanFails | FindingCode::ReadDenied)) => None,
            _ if is_part_of_removal => Some((self.owner(subject), None)),
            None => is_described_drift.then_some((subject, None)),
            Some(Actions::Update) => Some((subject, path)),
            // What a replacement also opens or switches off must not end as a detail of the replacement.
            Some(actions)
                if actions.replaces()
                    && is_about_settings
                    && !is_implied
                    && finding.severity.is_at_least(Severity::High) =>
            {
                Some((subject, path))
            }
            Some(_) => Some((subject, None)),
        };
        Part { cause, draft, is_implied, unassessed }
    }
}

fn from_description(severity: Severity, description: &Description, object: Option<&ObjectName>) -> Draft {
    let mut details = description.details.clone();
    // The last sentence of a critical finding can be as grave as its headline.
    if severity.is_below(Severity::High) && details.len() > MAX_DETAILS + 1 {
        let more = details.split_off(MAX_DETAILS).len();
        details.push(say!("more", "The diff shows {more} more such changes", more));
    }

    let finding =
        Finding { grades: description.grades.clone(), is_vague: description.is_vague, ..Finding::new(severity, "") };
    Draft {
        finding,
        object: object.cloned(),
        headline: description.text.clone(),
        details,
        remedies: description.remedy.iter().cloned().collect(),
        detail: None,
    }
}
