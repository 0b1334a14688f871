//! A finding as people read it.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use plangate_base::digest::Digest;
use plangate_base::display::{and_more, capital, inert, list_some};
use plangate_base::hashing::distinct;
use plangate_findings::FindingRecord;
use plangate_findings::{FindingCode, Grade, Part, Severity, Text, quote};
pub use plangate_plan::source_lines::SourceLine;
use plangate_policy_checks::Assessment;
use plangate_redacted_plan::{PredictedView, RedactedPlanView};
use serde::{Deserialize, Serialize};

use super::shortening::further_names;
use super::subjects::{NamedObject, fill, render};
use crate::fact::{Fact, FactKind, NOT_CHECKED, Weight};
use crate::members::some_addresses;
use crate::nouns::plural;
use crate::source_links::line_url;

const MAX_NAMED_OBJECTS: usize = 3;
const MAX_NAMED_IDS: usize = 30;

/// What is known about the plan that has the findings. The more is known, the more specific they are.
#[derive(Debug, Clone, Copy)]
pub struct Judged<'a> {
    /// The redacted plan.
    pub change: Option<&'a RedactedPlanView<'a>>,
    /// What the checks have said about it. A stored run has only its limits, size and account.
    pub assessment: &'a Assessment,
}

impl Default for Judged<'_> {
    fn default() -> Self {
        static NOTHING_KNOWN: LazyLock<Assessment> = LazyLock::new(Assessment::default);
        Self { change: None, assessment: &NOTHING_KNOWN }
    }
}

impl<'a> Judged<'a> {
    /// Returns a plan and its records as people see them.
    pub(crate) fn complete<'p>(
        &self,
        plan: &'p RedactedPlanView<'p>,
        records: &[FindingRecord],
    ) -> (PredictedView<'p>, Vec<FindingRecord>)
    where
        'a: 'p,
    {
        let predicted = &self.assessment.predicted;
        (plan.with_expected(&predicted.expected), predicted.records(records))
    }
}

/// What will happen, and how much it matters. All text is safe to print, has names in backticks, and no final period.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    /// How much it matters.
    pub severity: Severity,
    /// What will happen.
    pub headline: String,
    /// The addresses of its resources. They have the attribute if the headline does not say what changes.
    pub resources: Vec<String>,
    /// Further sentences.
    pub details: Vec<String>,
    /// How many of the first `details` are critical or high by themselves.
    #[serde(skip_serializing_if = "is_zero", default)]
    pub severe_details: usize,
    /// What to do about it.
    pub remedy: Option<String>,
    /// The reason codes of the records behind it.
    pub reasons: Vec<String>,
    /// The id of the custom rule behind it.
    pub custom_rule: Option<String>,
    /// The grades of wider access.
    pub grades: BTreeSet<Grade>,
    /// The policy settings that cause it.
    pub settings: Vec<String>,
    /// The addresses and attributes behind it, the main one first.
    pub subjects: Vec<Subject>,
    /// Whether a stored judgement had no room for all `subjects`.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub has_more_subjects: bool,
    /// Whether plangate cannot say what happens. People then see a change that was not checked, and no finding.
    pub is_vague: bool,
    /// Whether the comparisons ran out of steps, so that the severity can be too low, or findings can be missing.
    pub is_over_budget: bool,
    /// In `plangate review`, its id in each plan that has it.
    #[serde(skip)]
    pub ids: Vec<FindingId>,
    /// In `plangate review`, why it is accepted, as the user has written it. It can be empty.
    #[serde(skip)]
    pub acceptance: Option<String>,
    /// Whether its severity is unknown, because the plan of an older run is missing. `severity` is then critical, for decisions.
    #[serde(skip)]
    pub is_unrated: bool,
    /// Whether somebody who signs has it only from the control plane.
    #[serde(skip)]
    pub is_unverified: bool,
    /// The URL below which its files are.
    #[serde(skip)]
    pub(crate) files_url: Option<String>,
    /// What the sentences call the resources.
    pub(crate) objects: Vec<NamedObject>,
    /// The parts of the headline and of the first details, so that they can be said of more objects. Releases before 0.9 stored none.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub(crate) texts: Vec<Text>,
    /// The digest of its claims, and the number of `details` that they have become.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub(crate) claims: Option<(Digest, usize)>,
}

#[allow(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
const fn is_zero(number: &usize) -> bool {
    *number == 0
}

/// What `--accept` calls a finding of one plan.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FindingId {
    pub id: String,
    /// The name of the plan.
    pub plan: String,
}

/// The place that a finding is about.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Subject {
    /// The address as the redacted plan has it, not escaped.
    pub address: String,
    /// The key of the object, if an interrupted replacement has left it beside the one in use.
    pub deposed: Option<String>,
    /// The path of the finding's record, which is usually an attribute.
    pub path: Option<String>,
    /// Where it is written, if the configuration is at hand.
    pub source: Option<SourceLine>,
    /// Whether it is an access change that depends on an unknown or redacted value.
    pub is_unreviewable: bool,
}

/// The severity of a finding's subject by values that the redacted plan does not show. It has none of these values.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KnownSeverity {
    /// As in [`Subject`].
    pub address: String,
    /// As in [`Subject`].
    pub path: Option<String>,
    /// How much it matters. `None` if even these values do not tell.
    pub severity: Option<Severity>,
    /// As in [`Finding`].
    pub is_over_budget: bool,
    /// Whether it is about a need or a constraint. Those say nothing about other findings at the same place, nor the other way round.
    pub is_breakage: bool,
}

impl Finding {
    /// Whether it comes from a need or a constraint of the catalog, or from a partial loss of access.
    pub fn is_breakage(&self) -> bool {
        self.reasons.iter().filter_map(|code| FindingCode::of_code(code)).any(FindingCode::is_breakage)
    }

    /// Creates a finding that has only a headline.
    pub fn new(severity: Severity, headline: impl Into<String>) -> Self {
        Self {
            severity,
            headline: headline.into(),
            resources: Vec::new(),
            details: Vec::new(),
            remedy: None,
            reasons: Vec::new(),
            custom_rule: None,
            grades: BTreeSet::new(),
            settings: Vec::new(),
            subjects: Vec::new(),
            has_more_subjects: false,
            is_vague: false,
            is_over_budget: false,
            ids: Vec::new(),
            acceptance: None,
            is_unrated: false,
            is_unverified: false,
            files_url: None,
            objects: Vec::new(),
            texts: Vec::new(),
            severe_details: 0,
            claims: None,
        }
    }

    /// Writes out the headline and the details, for its objects.
    pub(super) fn with_texts(self, texts: Vec<Text>) -> Self {
        let mut sentences = texts.iter().map(|text| render(text, &self.objects));
        Self { headline: sentences.next().unwrap_or_default(), details: sentences.collect(), texts, ..self }
    }

    /// Returns the headline and the details. A sentence without parts stays as it is written.
    pub(crate) fn to_texts(&self) -> Vec<Text> {
        let sentences = std::iter::once(&self.headline).chain(&self.details);
        let text = |(position, sentence): (usize, &String)| match self.parts_of(position, sentence) {
            Some(text) => text.clone(),
            None => sentence.clone().into(),
        };
        sentences.enumerate().map(text).collect()
    }

    /// Parts count only while they give their sentence, which may have been cut or moved, or come from another process.
    fn parts_of(&self, position: usize, sentence: &str) -> Option<&Text> {
        self.texts.get(position).filter(|text| render(text, &self.objects) == sentence)
    }

    /// Returns the parts of the headline, if it names or counts the objects.
    pub(super) fn headline_with_subject(&self) -> Option<&Text> {
        self.texts.first().filter(|text| text.has_subject())?;
        self.parts_of(0, &self.headline)
    }

    /// A drift check applies nothing, so its findings speak of the next apply.
    pub(crate) fn defer_to_next_apply(&mut self) {
        if self.parts_of(0, &self.headline).is_some()
            && let Some(headline) = self.texts.first_mut()
        {
            headline.substitute(&Part::ThisApply, &"the next apply".into());
            self.headline = render(headline, &self.objects);
        }
    }

    /// Whether the guardrails have recorded it. A deletion that the policy allows is described, but is no finding.
    pub(crate) const fn is_recorded(&self) -> bool {
        !self.reasons.is_empty()
    }

    /// Converts it to a row of a first screen. The label is the severity, so it needs no color.
    pub fn to_fact(&self) -> Fact {
        let (label, weight) = match self.severity {
            Severity::Critical => ("CRITICAL", Weight::Danger),
            Severity::High => ("HIGH", Weight::Danger),
            Severity::Medium => ("MEDIUM", Weight::Notice),
            Severity::Low => ("LOW", Weight::Plain),
        };
        let label = match (self.is_vague, self.is_recorded()) {
            _ if self.is_unrated => "UNKNOWN",
            (true, _) => NOT_CHECKED,
            (false, true) => label,
            (false, false) => "note",
        };

        let fact = Fact::new(label, &self.headline, weight).with_kind(FactKind::Finding(self.severity));
        let source = self.source();
        let place = source.map(|one| format!("{}:{}", inert(&one.file), one.line));
        let url = source.zip(self.files_url.as_ref()).and_then(|(one, files)| line_url(files, one));
        let links = Vec::from_iter(place.clone().zip(url));
        let resources = match (self.unnamed_resources(), &place) {
            (resources, Some(place)) if !resources.is_empty() => format!("{resources} at {place}"),
            (resources, place) => place.clone().unwrap_or(resources),
        };
        let is_named = self.objects.first().is_some_and(|object| self.headline.contains(&object.name));
        let first = match self.resources.first() {
            Some(first) if !is_named && !self.unnamed_resources().is_empty() => Some(first),
            _ => None,
        };
        let uncounted = if self.names_of_objects().is_some() { 0 } else { self.resources.len().saturating_sub(1) };
        let place = place.or_else(|| Some(and_more(first?, uncounted))).unwrap_or_default();
        let resources = Vec::from_iter([resources, self.named_ids()].into_iter().filter(|part| !part.is_empty()));
        let addresses = distinct(self.subjects.iter().map(|subject| &subject.address));
        Fact {
            resources: resources.join(", "),
            addresses: addresses.into_iter().map(|address| inert(address)).collect(),
            detail: self.detail(),
            open_detail: with_periods(self.open_details().iter()),
            place,
            links,
            finding_count: (self.is_recorded() && !self.is_unrated).into(),
            ..fact
        }
    }

    /// Writes the headline, and each further sentence that is critical or high by itself.
    pub fn to_severe_sentences(&self) -> String {
        match with_periods(self.open_details().iter()).as_str() {
            "" => self.headline.clone(),
            further => format!("{}. {further}", self.headline),
        }
    }

    /// Writes the headline and the resources on one line.
    pub fn to_brief(&self) -> String {
        match self.unnamed_resources().as_str() {
            "" => self.headline.clone(),
            resources => format!("{}, in {resources}", self.headline),
        }
    }

    /// Writes all of it on one line.
    pub fn to_line(&self) -> String {
        match self.detail().as_str() {
            "" => self.to_brief(),
            detail => format!("{}. {detail}", self.to_brief()),
        }
    }

    /// Writes the codes, grades and settings, for people who work on the policy.
    pub fn codes(&self) -> String {
        let mut text = self.reasons.join(", ");
        if !self.grades.is_empty() {
            text += &format!(" ({})", Vec::from_iter(self.grades.iter().map(|grade| grade.code())).join(", "));
        }
        if !self.settings.is_empty() {
            text += &format!(" (policy: {})", self.settings.join(", "));
        }
        text
    }

    /// Like [`Self::to_line`], after [`Self::codes`].
    pub fn with_code(&self) -> String {
        format!("{}: {}", self.codes(), self.to_line())
    }

    /// The one line that the author can edit: the first of its main resource.
    fn source(&self) -> Option<&SourceLine> {
        let main = self.subjects.iter().find(|subject| subject.source.is_some())?;
        let own = self.subjects.iter().filter(|subject| subject.address == main.address);
        own.filter_map(|subject| subject.source.as_ref()).min_by_key(|source| source.line)
    }

    fn accepted(&self) -> Option<String> {
        self.acceptance.as_deref().map(|reason| match reason {
            "" => "Accepted, without a reason".to_owned(),
            reason => format!("Accepted: {}", quote(reason)),
        })
    }

    fn detail(&self) -> String {
        let others = self.details.iter().skip(self.severe_details);
        with_periods(self.open_details().iter().chain(others).chain(&self.names_of_objects()).chain(&self.remedy))
    }

    /// What must not be folded.
    fn open_details(&self) -> Vec<String> {
        let mut open = Vec::from_iter(self.accepted());
        if self.severe_details == 0 {
            return open;
        }

        let texts = self.to_texts();
        let (mut last, mut is_in_list) = (texts.first(), false);
        for (text, detail) in texts.iter().skip(1).zip(&self.details).take(self.severe_details) {
            let names = last.and_then(|last| further_names(text, last));
            let names = names.map(|names| fill(&names, &self.objects).to_string());
            match (&names, open.last_mut()) {
                (Some(names), Some(list)) if is_in_list => list.extend(["; ", names]),
                (Some(names), _) => open.push(format!("Also {names}")),
                (None, _) => {
                    open.push(detail.clone());
                    last = Some(text);
                }
            }
            is_in_list = names.is_some();
        }
        open
    }

    /// A headline only counts several objects.
    fn names_of_objects(&self) -> Option<String> {
        let [first, _, ..] = self.objects.as_slice() else { return None };
        let names = list_some(self.objects.iter().map(|object| &object.name), MAX_NAMED_OBJECTS);
        self.headline_with_subject().map(|_| format!("{}: {names}", capital(&plural(&first.noun))))
    }

    /// Returns `id 3f9a…`, with the plans if there are several.
    fn named_ids(&self) -> String {
        let has_several_plans = self.ids.windows(2).any(|pair| matches!(pair, [one, other] if one.plan != other.plan));
        let name = |FindingId { id, plan }: &FindingId| match has_several_plans {
            true => format!("id {id} in {plan}"),
            false => format!("id {id}"),
        };
        list_some(self.ids.iter().map(name), MAX_NAMED_IDS)
    }

    /// The resources, unless the headline names all of them.
    fn unnamed_resources(&self) -> String {
        let are_named = self.resources.iter().all(|address| self.headline.contains(&format!("`{address}`")));
        if are_named { String::new() } else { some_addresses(&self.resources) }
    }

    /// Replaces several findings with one that counts them.
    pub(super) fn summarize(findings: Vec<Self>) -> Option<Self> {
        let count = findings.len();
        let all = Self::union(findings)?;
        if count == 1 {
            return Some(all);
        }

        let headline = format!("{count} more of this kind, which the diff shows");
        let details = vec![format!("The first: {}", all.headline)];
        Some(Self { headline, details, severe_details: 0, remedy: None, objects: Vec::new(), texts: Vec::new(), ..all })
    }

    /// Returns the first finding with the resources, codes and settings of all.
    pub(super) fn union(findings: Vec<Self>) -> Option<Self> {
        if findings.len() == 1 {
            return findings.into_iter().next();
        }
        let all = findings.into_iter().reduce(|mut all, next| {
            all.resources.extend(next.resources);
            all.reasons.extend(next.reasons);
            all.settings.extend(next.settings);
            all.grades.extend(next.grades);
            all.subjects.extend(next.subjects);
            all.ids.extend(next.ids);
            all.is_vague &= next.is_vague;
            all.is_over_budget |= next.is_over_budget;
            all
        })?;
        Some(Self {
            resources: distinct(all.resources),
            reasons: distinct(all.reasons),
            settings: distinct(all.settings),
            subjects: distinct(all.subjects),
            ..all
        })
    }
}

fn with_periods<'s>(sentences: impl Iterator<Item = &'s String>) -> String {
    Vec::from_iter(
        sentences.map(|sentence| if sentence.ends_with('…') { sentence.clone() } else { format!("{sentence}.") }),
    )
    .join(" ")
}
