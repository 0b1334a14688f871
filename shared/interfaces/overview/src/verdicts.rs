//! Gives every change of a plan exactly one verdict: finding, routine, or not checked.

use plangate_auto_approval::changes::{self, Change, Subject};
use plangate_auto_approval::rules::Acceptance;
use plangate_base::hashing::{HashMap, HashSet};
use plangate_findings::{ChangePlace, ChangeVerdicts, FindingCode, FindingRecord};
use plangate_plan::address::{is_data_source, type_of_address};
use plangate_plan::path::top;
use plangate_policy_checks::SubjectKey;
use plangate_policy_checks::index::{POLICY_DOCUMENT, WorkspaceIndex};
use plangate_redacted_plan::RedactedPlanView;
use serde::{Deserialize, Serialize};

use crate::filled_in::{CONTAINERS, differs_only_in_defaults};
use crate::findings::{Explanation, Judged, names_users};

/// What plangate can say about one change. The worst sorts first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Verdict {
    /// It can say what happens, and why that matters.
    Finding,
    /// It is neither a finding nor routine. A person should read it.
    NotChecked,
    /// A rule set accepts it, and it has no record of a finding.
    Routine,
}

/// The verdicts on the changes of a plan.
#[derive(Debug, Clone, Default)]
pub struct PlanVerdicts {
    /// Each change once, the updates first.
    pub changes: Vec<(ChangePlace, Verdict)>,
    /// Whether the plan has no record of a finding, and has no changes or the rules accept all of it.
    pub is_routine: bool,
    /// The positions of the `changes` that are about a deposed object.
    deposed: HashSet<usize>,
}

impl PlanVerdicts {
    /// Judges the plan in `judged`. `rules` is only called if its result can matter, and returns nothing if the rules fail.
    pub fn new(records: &[FindingRecord], judged: &Judged<'_>, rules: impl FnOnce() -> Vec<Acceptance>) -> Self {
        let Some(planned) = judged.change else { return Self::default() };
        let (plan, records) = judged.complete(planned, records);
        let explanation = Explanation::new(
            &records,
            &Judged { change: Some(&plan), ..*judged },
            &[],
            Some(&WorkspaceIndex::new(&plan)),
        );
        Self::from_explanation(planned, &records, &explanation, rules)
    }

    /// `plan` is without predictions, as the rules see it. A prediction makes a change neither routine nor unchecked.
    pub(crate) fn from_explanation(
        plan: &RedactedPlanView<'_>,
        records: &[FindingRecord],
        explanation: &Explanation,
        rules: impl FnOnce() -> Vec<Acceptance>,
    ) -> Self {
        let records_at = RecordIndex::new(records, explanation);
        let (mut all, mut is_approved) = changes::list(plan, &[]);
        let has_changes = !all.is_empty();
        if all.iter().any(|change| records_at.decide(change).is_none()) {
            (all, is_approved) = changes::list(plan, &rules());
        }

        // Its effect is that of the policies which are made of it.
        all.retain(|change| !is_policy_document(&change.address) || records_at.decide(change).is_some());
        let only_defaults: HashSet<&str> =
            plan.resources.iter().filter(|one| differs_only_in_defaults(one)).map(|one| &*one.address).collect();
        all.retain(|change| {
            let is_about_containers = matches!(change.subject, Subject::Attribute(path) if top(path) == CONTAINERS);
            !(is_about_containers && only_defaults.contains(&*change.address)) || records_at.decide(change).is_some()
        });
        all.sort_by_key(|change| !matches!(change.subject, Subject::Attribute(_)));
        let mut changes = Vec::from_iter(all.iter().map(|change| {
            let path = if let Subject::Attribute(path) = change.subject { Some(path.to_owned()) } else { None };
            let place = ChangePlace { address: change.address.to_string(), path: path.filter(|path| !path.is_empty()) };
            (place, records_at.verdict(change))
        }));
        changes.extend(records_at.without_change(&all).into_iter().map(|place| (place, Verdict::NotChecked)));
        let deposed =
            all.iter().enumerate().filter_map(|(position, change)| change.deposed.map(|_| position)).collect();
        Self { changes, is_routine: records.is_empty() && (!has_changes || is_approved), deposed }
    }

    /// Iterates over the changes, without those of deposed objects.
    pub(crate) fn in_use(&self) -> impl Iterator<Item = &(ChangePlace, Verdict)> {
        self.changes
            .iter()
            .enumerate()
            .filter(|(position, _)| !self.deposed.contains(position))
            .map(|(_, change)| change)
    }

    /// Lists the changes that were not checked, and counts the routine ones.
    pub fn summary(&self) -> ChangeVerdicts {
        let with = |verdict| self.changes.iter().filter(move |(_, own)| *own == verdict).map(|(place, _)| place);
        let unchecked = Vec::from_iter(with(Verdict::NotChecked).cloned());

        // The AWS provider repeats every tag in `tags_all`.
        let mut routine = HashSet::default();
        routine.extend(with(Verdict::Routine).map(|place| {
            let path = place.path.as_deref().unwrap_or_default();
            (&place.address, path.strip_prefix("tags_all").map_or_else(|| path.to_owned(), |key| format!("tags{key}")))
        }));
        ChangeVerdicts { routine: routine.len() as u64, unchecked_total: unchecked.len() as u64, unchecked }
    }
}

pub(crate) fn is_policy_document(address: &str) -> bool {
    is_data_source(address) && type_of_address(address) == Some(POLICY_DOCUMENT)
}

/// What the records say about one resource or output.
#[derive(Default)]
struct Records {
    /// The attributes that have a finding. `None` is a finding about all of them, as for a security group rule.
    described: HashSet<Option<String>>,
    /// The same for records that say nothing specific.
    vague: Vec<Option<String>>,
    /// Whether it has a finding that does not say what an attribute's change does, such as a move.
    has_other_finding: bool,
}

/// By the subject, and whether that is an output.
struct RecordIndex<'r>(HashMap<(SubjectKey<'r>, bool), Records>);

impl<'r> RecordIndex<'r> {
    fn new(records: &'r [FindingRecord], explanation: &Explanation) -> Self {
        let subjects = explanation.vague.iter().flat_map(|finding| &finding.subjects);
        let vague: HashSet<_> = subjects.map(|subject| (&subject.address, &subject.path)).collect();

        let mut index = HashMap::<_, Records>::default();
        for record in records {
            let (Some(address), Some(subject)) = (&record.address, record.object()) else { continue };
            let reason = record.to_real_finding().map(|finding| finding.reason);
            let is_output = matches!(reason, Some(FindingCode::OutputChanged | FindingCode::OutputRemoved));
            let own = index.entry((subject, is_output)).or_default();

            let attribute = record.attribute().map(|path| top(&path).to_owned());
            let is_about_settings = reason
                .is_some_and(|reason| reason.is_described() && !reason.is_about_objects() && !reason.is_breakage())
                && !names_users(record);
            if vague.contains(&(address, &record.path)) {
                own.vague.push(attribute);
            } else if attribute.is_some() || is_about_settings {
                own.described.insert(attribute);
            } else {
                own.has_other_finding = true;
            }
        }
        Self(index)
    }

    fn of<'s>(&'s self, change: &'s Change<'_>) -> Option<&'s Records> {
        let key = if let Subject::Output(name) = change.subject {
            ((name, None), true)
        } else {
            ((&*change.address, change.deposed), false)
        };
        let index: &HashMap<(SubjectKey<'_>, bool), Records> = &self.0;
        index.get(&key)
    }

    /// Returns the verdict, unless it depends on the rules.
    fn decide(&self, change: &Change<'_>) -> Option<Verdict> {
        let own = self.of(change)?;
        let (is_finding, is_vague) = match change.subject {
            Subject::Attribute(path) => {
                let covering = [None, Some(top(path).to_owned())];
                (
                    covering.iter().any(|one| own.described.contains(one)),
                    covering.iter().any(|one| own.vague.contains(one)),
                )
            }
            Subject::Address => (own.has_other_finding, false),
            Subject::Whole | Subject::Output(_) => {
                (own.has_other_finding || !own.described.is_empty(), !own.vague.is_empty())
            }
        };
        is_finding.then_some(Verdict::Finding).or(is_vague.then_some(Verdict::NotChecked))
    }

    fn verdict(&self, change: &Change<'_>) -> Verdict {
        self.decide(change).unwrap_or_else(|| match change.is_accepted {
            false => Verdict::NotChecked,
            true if self.of(change).is_some_and(|own| own.has_other_finding) => Verdict::Finding,
            true => Verdict::Routine,
        })
    }

    /// The vague records about a value that stays, and now applies to another object.
    fn without_change(&self, changes: &[Change<'_>]) -> Vec<ChangePlace> {
        let changed: HashSet<(SubjectKey<'_>, Option<&str>)> = HashSet::from_iter(changes.iter().map(|change| {
            (
                (&*change.address, change.deposed),
                if let Subject::Attribute(path) = change.subject { Some(top(path)) } else { None },
            )
        }));

        let mut places = Vec::new();
        for ((subject, _), own) in self.0.iter().filter(|((subject, _), _)| !changed.contains(&(*subject, None))) {
            let unchanged =
                own.vague.iter().flatten().filter(|name| !changed.contains(&(*subject, Some(name.as_str()))));
            places
                .extend(unchanged.map(|name| ChangePlace { address: subject.0.to_owned(), path: Some(name.clone()) }));
        }
        places.sort();
        places.dedup();
        places
    }
}
