//! Judges a plan again with what its redacted form lacks: the predicted values, and then the hidden ones.
//!
//! ```text
//! plan ── predictions, masks ── redaction ─┬─ checks ───────── the records that people see
//!   │                                      └─ listed fields ── expected values
//!   └──── real predictions, no redaction ──── checks ───────── a code and a severity for each change that is not all shown
//! ```
//!
//! Both passes check only the resources with such values. Redaction still reads the whole plan, because a secret can be anywhere.
//!
//! This only changes what people read. Eligibility, `approvals` and `forbid` follow from the plan as the engine has made it.

mod holes;
mod listed_fields;
mod masks;
mod selection;

use std::collections::{BTreeMap, BTreeSet};

use plangate_findings::{Finding, FindingCode, FindingRecord, Severity, filter_path};
use plangate_plan::address::type_of_address;
use plangate_plan::document::{PlanDocument, Prediction, PredictionLimit, Row, Secrecy};
use plangate_plan::path::{self, is_name};
use plangate_policy::Policy;
use plangate_redacted_plan::{RedactedPlan, RedactedPlanView, Shown};
use plangate_secrets::{PlainCredential, RedactionPolicy, SecretSearch, plain_credentials};

use self::selection::OpenValues;
use crate::access::StepBudget;
use crate::access::definitions::{Definition, DefinitionKind};
use crate::rating::Rater;
use crate::subject::Resource;
use crate::unset_values::ConfigurationGaps;
use crate::withheld::{has_unknown_withheld, reads_withheld};
use crate::{Checks, GuardContext, Pass, check_document, hidden_values, is_about_access, over_budget};

pub use listed_fields::ListedTexts;
pub use selection::is_judged;

/// The most bytes of the expected values, with those before the change.
pub const MAX_EXPECTED_BYTES: usize = 768 * 1024;

/// An address as it is displayed, and a top-level attribute. An empty one stands for the whole resource.
type Place = (String, String);

/// A plan that the guardrails have evaluated.
#[derive(Clone, Copy)]
pub(crate) struct EvaluatedPlan<'e> {
    pub(crate) document: &'e PlanDocument<'e>,
    pub(crate) projection: &'e RedactedPlan,
    pub(crate) findings: &'e [Finding],
    pub(crate) credentials: &'e [PlainCredential],
    pub(crate) policy: &'e Policy,
    pub(crate) redactions: &'e RedactionPolicy,
    pub(crate) context: &'e GuardContext,
    pub(crate) gaps: Option<&'e ConfigurationGaps>,
}

/// What the checks say about a record, once they have the values behind it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Reassessment {
    /// They would not have made it.
    Unfounded,
    /// It is about a hidden value.
    Graded {
        /// `None` if they can say nothing specific about that value either.
        severity: Option<Severity>,
        /// Whether a part is still unknown, too large to compare, or a policy that they cannot read.
        is_unreviewable: bool,
        /// Whether it decides no finding, like the tags of a new role.
        is_minor: bool,
    },
}

/// The result. It contains no secret.
#[derive(Debug, Clone, Default)]
pub struct PredictedPlan {
    /// For [`RedactedPlanView::with_expected`]. Empty if nothing is predicted.
    pub expected: String,
    /// The records that only these values lead to.
    added: BTreeSet<FindingRecord>,
    reassessed: BTreeMap<FindingRecord, Reassessment>,
    /// The hidden attributes, each with whether the checks have seen all of it.
    hidden: BTreeMap<Place, bool>,
    /// The added credentials that only a name suggests.
    guessed_credentials: BTreeSet<FindingRecord>,
    /// The addresses and attributes that stay unknown because of each limit.
    pub limited: BTreeMap<PredictionLimit, BTreeSet<(String, String)>>,
}

impl PredictedPlan {
    /// Completes a plan with its [`PlanDocument::predictions`]. An ordinary plan costs no further evaluation.
    pub(crate) fn new(plan: EvaluatedPlan<'_>) -> Self {
        let records =
            Vec::from_iter(plan.findings.iter().map(FindingRecord::with_whole_address).filter(is_about_values));
        let predictions = plan.document.predictions();
        let predicted =
            predictions.values.iter().map(|one| &one.address).chain(predictions.limited.iter().map(|one| &one.0));
        let predicted: BTreeSet<_> = predicted.map(|address| plan.projection.addresses().displayed(address)).collect();
        let changes = plan.projection.redacted_changes().iter();
        let redacted = changes.filter(|one| one.paths.iter().any(|path| is_about_access(&one.kind, path)));
        let redacted = redacted.filter_map(|one| one.address.as_deref());
        let recorded = records.iter().filter_map(|one| one.address.as_deref());
        let unpredicted: BTreeSet<_> = redacted.chain(recorded).filter(|one| !predicted.contains(one)).collect();

        let mut completion = Self::default();
        if predicted.is_empty() && unpredicted.is_empty() {
            return completion;
        }
        let Ok(whole) = plan.projection.view() else { return completion };
        let view = whole.select(|one| predicted.contains(&*one.address));
        let useful = completion.select(plan, &OpenValues::new(&view.with_placeholders(), &records, plan.gaps));
        let (mut hidden, mut omitted) = completion.add_expected(plan, &view, &useful, &records);

        let records = completion.records(&records);
        let expected = completion.expected.clone();
        let completed = view.with_expected(&expected);
        let others = whole.resources.iter().filter(|one| unpredicted.contains(&*one.address));
        hidden.extend(hidden_places(completed.resources.iter().chain(others), &records));
        omitted.extend(omitted_places(whole, &records));
        if !hidden.is_empty() || !omitted.is_empty() {
            completion.hidden = hidden.iter().map(|place| (place.clone(), false)).collect();
            completion.add_grades(plan, &useful, &(&hidden | &omitted), &records);
        }
        completion.add_credentials(plan, &useful);
        completion
    }

    /// Returns the records that people see: those of the plan, and those that only these values lead to.
    pub fn records(&self, records: &[FindingRecord]) -> Vec<FindingRecord> {
        let place = |record: &FindingRecord| (record.address.clone(), record.attribute());
        let replaced = BTreeSet::from_iter(self.added.iter().map(place));
        let is_replaced = |record: &FindingRecord| {
            self.reassess(record) == Some(Reassessment::Unfounded) && replaced.contains(&place(record))
        };
        let known = BTreeSet::from_iter(records);
        records
            .iter()
            .filter(|record| !is_replaced(record))
            .chain(self.added.iter().filter(|one| !known.contains(one)))
            .cloned()
            .collect()
    }

    /// Returns `None` for a record that the completed plan describes by itself.
    pub fn reassess(&self, record: &FindingRecord) -> Option<Reassessment> {
        self.reassessed.get(record).copied()
    }

    /// Whether only a name suggests that the predicted value behind a record is a credential.
    pub fn is_guessed_credential(&self, record: &FindingRecord) -> bool {
        self.guessed_credentials.contains(record)
    }

    /// Whether the value at `path` is hidden, and the checks have judged all of it.
    pub fn is_graded(&self, address: &str, path: &str) -> bool {
        let name = path::top(path);
        [name, ""].iter().find_map(|name| self.hidden.get(&(address.to_owned(), (*name).to_owned()))) == Some(&true)
    }

    /// Whether a hidden value of the resource at `address` decides about access.
    pub fn hides_access_of(&self, address: &str) -> bool {
        let kind = type_of_address(address).unwrap_or_default();
        let hidden =
            self.hidden.range((address.to_owned(), String::new())..).take_while(|((own, _), _)| own == address);
        let has_record = |name: &str| {
            self.reassessed
                .keys()
                .any(|one| one.address.as_deref() == Some(address) && one.attribute().as_deref() == Some(name))
        };
        hidden.map(|((_, name), _)| name).any(|name| is_about_access(kind, name) || has_record(name))
    }

    /// Returns the predictions that are of use, and notes the limits that have kept others from being made.
    fn select<'e>(&mut self, plan: EvaluatedPlan<'e>, open: &OpenValues<'_, '_>) -> Vec<&'e Prediction> {
        let predictions = plan.document.predictions();
        for (address, name, limit) in &predictions.limited {
            let address = plan.projection.addresses().displayed(address);
            if open.contains(address, name) {
                self.limited.entry(*limit).or_default().insert((address.to_owned(), name.clone()));
            }
        }

        let rows = plan.document.planned().rows.iter().filter(|row| !row.is_deposed() && !row.unknown().is_clear());
        let rows = BTreeMap::from_iter(rows.map(|row| (row.address.as_ref(), row)));
        let is_useful = |prediction: &&Prediction| {
            let (address, name) = place(plan.projection, prediction);
            rows.get(prediction.address.as_str()).is_some_and(|row| {
                let before = row.excerpt(|key| key == name).before;
                open.takes(&address, prediction, before.as_ref().map(|before| before.get(&name)))
            })
        };
        predictions.values.iter().filter(is_useful).collect()
    }

    /// Returns the places of the predictions with secrets, and of those with omitted texts.
    fn add_expected(
        &mut self,
        plan: EvaluatedPlan<'_>,
        view: &RedactedPlanView<'_>,
        predictions: &[&Prediction],
        records: &[FindingRecord],
    ) -> (BTreeSet<Place>, BTreeSet<Place>) {
        if predictions.is_empty() {
            return Default::default();
        }
        let secrets = plan.projection.secrets();
        let redactions = plan.redactions;
        let are_withheld = has_unknown_withheld(plan.document, redactions);
        let (mut concealed, mut public, mut secret) = (Vec::new(), BTreeSet::new(), BTreeSet::new());
        for prediction in predictions.iter().copied() {
            let value = match &prediction.secrecy {
                _ if are_withheld || reads_withheld(prediction, redactions) => None,
                Secrecy::Public => Some(prediction.value.clone()),
                Secrecy::Masked(masked) => Some(masks::conceal(&prediction.value, masked, &secrets)),
                Secrecy::Secret => None,
            };
            let is_public = value.is_some() && prediction.secrecy == Secrecy::Public;
            if is_public { &mut public } else { &mut secret }.insert(place(plan.projection, prediction));
            concealed.extend(value.map(|value| Prediction { value, ..prediction.clone() }));
        }
        if concealed.is_empty() {
            return (secret, BTreeSet::new());
        }

        let objects = plan.document.complete_objects(concealed.iter());
        let mut document = plan.document.completed(&objects);
        document.add_secret_texts((!secret.is_empty()).then(|| masks::STAND_IN.to_owned()));
        // A known ARN inside a marked value hides none of its copies, so a predicted one must not either.
        let mut redactions = redactions.clone();
        let arns = concealed.iter().flat_map(|one| listed_fields::new_identifiers(&one.value));
        redactions.public_values.extend(BTreeSet::from_iter(arns.filter(|arn| !secrets.is_in(arn))));
        let redactions = &redactions;
        // A predicted value can have a credential that no other has.
        let search = SecretSearch::from_plan(&document, redactions).with_other(secrets);
        let projection = RedactedPlan::new(&search, &document, redactions);

        let places = BTreeSet::from_iter(concealed.iter().map(|one| place(plan.projection, one)));
        let excerpt = projection.excerpt(|address, name| places.contains(&(address.to_owned(), name.to_owned())));
        let listed = match excerpt {
            Some(excerpt) if projection.addresses() == plan.projection.addresses() => {
                ListedTexts::new(&excerpt, Some(view))
            }
            _ => None,
        };
        let Some(listed) = listed else {
            return (&secret | &public, BTreeSet::new());
        };
        if listed.expected.len() > MAX_EXPECTED_BYTES {
            self.limited.entry(PredictionLimit::PlanSize).or_default().extend(places);
            return (&secret | &public, BTreeSet::new());
        }

        self.expected = listed.expected;
        let findings = check_again(plan, &document, &projection, plan.redactions, &places);
        self.note_budget(findings.contains(&over_budget()));
        self.compare(records, &BTreeSet::from_iter(findings.iter().map(FindingRecord::with_whole_address)), &public);
        (secret, listed.omitted.into_keys().collect())
    }

    /// Reports the credentials that the predicted values write in plain text.
    fn add_credentials(&mut self, plan: EvaluatedPlan<'_>, predictions: &[&Prediction]) {
        if predictions.is_empty() {
            return;
        }
        let objects = plan.document.complete_objects(predictions.iter().copied());
        let mut found = plain_credentials(&plan.document.completed(&objects), plan.redactions);
        found.retain(|one| !plan.credentials.contains(one));

        self.guessed_credentials = hidden_values::guessed_credentials(&found, plan.projection);
        self.added.extend(found.iter().map(|one| hidden_values::to_record(one, plan.projection)));
    }

    fn add_grades(
        &mut self,
        plan: EvaluatedPlan<'_>,
        predictions: &[&Prediction],
        places: &BTreeSet<Place>,
        records: &[FindingRecord],
    ) -> Option<()> {
        let objects = plan.document.complete_objects(predictions.iter().copied());
        let mut document = plan.document.completed(&objects);
        document.remove_marks();

        let unredacted = RedactedPlan::unredacted(&document);
        let displayed = |address: &str| plan.projection.addresses().displayed(address).to_owned();
        let findings = check_again(plan, &document, &unredacted, &RedactionPolicy::default(), places);
        self.note_budget(findings.contains(&over_budget()));
        let real: Vec<_> = findings.iter().map(FindingRecord::with_whole_address).filter(is_about_values).collect();
        let rater = Rater::new(Some(unredacted.for_checks()), plan.context.account.as_deref());
        if !rater.has_plan() {
            return None;
        }

        let mut grades = BTreeMap::new();
        for (record, one) in real.iter().zip(rater.rate(&real).0) {
            self.note_budget(one.is_over_budget);
            let attribute = record.attribute();
            let address = record.address.as_deref()?;
            let is_unknown = one.effect.as_ref().is_none_or(|effect| effect.has_unseen_part)
                && rater.has_unreviewable_part(address, attribute.as_deref(), plan.gaps);
            let is_minor = one.effect.as_ref().is_some_and(|effect| effect.is_minor && !effect.is_certain);
            let is_specific = !is_minor && one.effect.as_ref().is_some_and(|effect| !effect.is_vague);
            let shown = FindingRecord { address: Some(displayed(address)), ..record.clone() };
            let shown = if attribute.as_deref().is_none_or(is_name) {
                shown
            } else {
                FindingRecord { path: filter_path(record.path.as_deref(), |_| false), ..shown }
            };
            // A person could still read a visible policy that the checks do not understand.
            let definition = type_of_address(address)
                .zip(attribute.as_deref())
                .and_then(|(kind, name)| Definition::from_path(kind, name));
            let is_unread_policy = !is_specific && definition.is_some_and(|one| one.kind == DefinitionKind::Policy);
            let is_unreviewable = is_unknown || is_unread_policy || one.is_over_budget;
            let severity = is_specific.then_some(one.severity);
            grades.insert(shown, Reassessment::Graded { severity, is_unreviewable, is_minor });
        }
        grades.retain(|record, _| is_at(record, places));

        self.hidden.values_mut().for_each(|is_graded| *is_graded = true);
        let unknown = rater.unreviewable().map(|one| (displayed(&one.address), one.path));
        let open =
            grades.iter().filter(|(_, grade)| matches!(grade, Reassessment::Graded { is_unreviewable: true, .. }));
        for (address, path) in
            unknown.chain(open.filter_map(|(one, _)| Some((one.address.clone()?, one.attribute().unwrap_or_default()))))
        {
            let name = path::top(&path);
            let of_resource =
                self.hidden.range_mut((address.clone(), String::new())..).take_while(|((own, _), _)| *own == address);
            of_resource
                .filter(|((_, own), _)| own == name || own.is_empty() || name.is_empty())
                .for_each(|(_, is_graded)| *is_graded = false);
        }

        self.compare(records, &grades.keys().cloned().collect(), places);
        self.reassessed.extend(grades);
        Some(())
    }

    /// The predicted and the hidden values can be too large to compare, although the rest of the plan is not.
    fn note_budget(&mut self, is_over_budget: bool) {
        self.added.extend(is_over_budget.then(|| FindingRecord::with_whole_address(&over_budget())));
    }

    /// Notes how the records at `places` differ once the checks have more values.
    fn compare(&mut self, former: &[FindingRecord], found: &BTreeSet<FindingRecord>, places: &BTreeSet<Place>) {
        let former = BTreeSet::from_iter(former.iter().filter(|record| is_at(record, places)));
        let addresses = BTreeSet::from_iter(former.iter().map(|record| &record.address));
        // A policy that allows the change has asked for no finding, and a run without one can be auto-approved.
        let new = found
            .iter()
            .filter(|record| is_about_values(record) && is_at(record, places) && addresses.contains(&record.address));
        self.added.extend(new.filter(|record| !former.contains(record)).cloned());
        let unfounded = former.into_iter().filter(|record| !found.contains(record));
        self.reassessed.extend(unfounded.map(|record| (record.clone(), Reassessment::Unfounded)));
    }
}

/// Returns the findings that other values lead to at the resources with `places`, by the addresses that `projection` displays.
fn check_again(
    plan: EvaluatedPlan<'_>,
    document: &PlanDocument<'_>,
    projection: &RedactedPlan,
    redactions: &RedactionPolicy,
    places: &BTreeSet<Place>,
) -> BTreeSet<Finding> {
    let addresses: BTreeSet<&str> = places.iter().map(|(address, _)| address.as_str()).collect();
    let is_selected = |address: &str| addresses.contains(plan.projection.addresses().displayed(address));

    let EvaluatedPlan { policy, context, .. } = plan;
    let pass = Pass { document, projection: Some(projection), policy, redactions, context };
    let checks = Checks::OfValues(&|row: &Row<'_>| is_selected(&row.address));
    let mut findings = Vec::new();
    let is_over_budget = StepBudget::run(|budget| check_document(checks, pass, budget, &mut findings)).is_over_budget;
    findings.retain(|finding| finding.address.as_deref().is_some_and(is_selected));
    if is_over_budget {
        findings.push(over_budget());
    }

    let displayed = |address: &str| projection.addresses().displayed(address).to_owned();
    findings.into_iter().map(|one| Finding { address: one.address.as_deref().map(displayed), ..one }).collect()
}

fn is_about_values(record: &FindingRecord) -> bool {
    record.to_real_finding().is_some_and(|finding| {
        (matches!(finding.reason, FindingCode::AccessWidened | FindingCode::AccessNotUnderstood)
            || finding.reason.is_harm())
            && !finding.is_breakage()
            && !finding.detail.is_some_and(|detail| detail.is_about_users())
    })
}

/// A record without an attribute is about all of them.
fn is_at(record: &FindingRecord, places: &BTreeSet<Place>) -> bool {
    let (Some(address), attribute) = (&record.address, record.attribute()) else { return false };
    let mut names = places.range((address.clone(), String::new())..).take_while(|(own, _)| own == address);
    names.any(|(_, name)| name.is_empty() || attribute.as_ref().is_none_or(|attribute| attribute == name))
}

fn place(projection: &RedactedPlan, prediction: &Prediction) -> Place {
    (projection.addresses().displayed(&prediction.address).to_owned(), prediction.attribute.clone())
}

/// The attributes with omitted texts, of the resources that a record is about.
fn omitted_places(view: &RedactedPlanView<'_>, records: &[FindingRecord]) -> BTreeSet<Place> {
    let addresses = BTreeSet::from_iter(records.iter().filter_map(|one| one.address.as_deref()));
    let resources = view.resources.iter().filter(|resource| addresses.contains(&*resource.address));
    let places = resources.flat_map(|resource| {
        let omitted = resource.attributes.iter().filter(|part| part.has_omission() && !part.stays());
        omitted.map(|part| (resource.address.to_string(), part.name().to_owned()))
    });
    places.collect()
}

/// The redacted attributes that a record is about, or that change access.
fn hidden_places<'r>(resources: impl Iterator<Item = &'r Resource<'r>>, records: &[FindingRecord]) -> BTreeSet<Place> {
    let recorded =
        BTreeSet::from_iter(records.iter().filter_map(|one| Some((one.address.as_deref()?, one.attribute()))));
    let of_resource = |resource: &Resource<'_>| {
        let has_record =
            |name: &str| recorded.contains(&(&*resource.address, (!name.is_empty()).then(|| name.to_owned())));
        let redacted = resource
            .attributes
            .iter()
            .filter(|part| part.before.iter().chain(&part.after).any(|side| *side == Shown::Sensitive));
        let wanted = redacted.filter(|part| {
            has_record("")
                || has_record(part.name())
                || part.name().is_empty()
                || !part.stays() && is_about_access(&resource.kind, &part.path)
        });
        Vec::from_iter(wanted.map(|part| (resource.address.to_string(), part.name().to_owned())))
    };
    resources.flat_map(|resource| of_resource(&resource.with_placeholders())).collect()
}

#[cfg(test)]
mod tests;
