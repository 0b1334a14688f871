//! What a finding means, in words and as a grade.

use std::collections::BTreeSet;

use plangate_base::display::and_more;
use plangate_findings::{Grade, ObjectName, Part, Severity, Text, text};

use crate::sentence::{Sentence, say};

/// Stands for the resource in a sentence until [`Description::name_object`] replaces it.
pub(super) const OBJECT: Part = Part::Subject;
pub(super) const APPLY: Part = Part::ThisApply;

/// What happens at the place of a finding. It is made of the projection only, and no record stores it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Description {
    pub text: Sentence,
    /// Further sentences.
    pub details: Vec<Sentence>,
    /// What to do about it.
    pub remedy: Option<Sentence>,
    /// Whether any other sentence about the same resource makes this one unnecessary.
    pub is_minor: bool,
    /// The severity, unless it follows from the grades or the reason.
    pub(super) severity: Option<Severity>,
    /// The grades that the projection shows.
    pub grades: BTreeSet<Grade>,
    /// The grades that it cannot exclude.
    pub(super) possible: &'static [Grade],
    /// Whether the effect is certain.
    pub is_certain: bool,
    /// Whether a part of the effect depends on an unknown or redacted value.
    pub has_unseen_part: bool,
    /// Whether it cannot say what happens, because a value is unknown, redacted or not understood. People see "not checked".
    pub is_vague: bool,
    /// Whether it only lets web traffic in. That is ordinary for a new service, and not for one that was private.
    pub(super) is_website: bool,
    /// Whether somebody may do everything in the account.
    pub(super) is_unlimited: bool,
    /// Whether it is about the resources that unknown values refer to. Its grades then also hold for `access-not-understood`.
    pub(super) is_of_references: bool,
}

/// How many names or effects a sentence lists.
const MAX_LISTED: usize = 3;

impl Description {
    pub(super) fn graded(text: Sentence, grades: impl IntoIterator<Item = Grade>) -> Self {
        let grades = grades.into_iter().collect();
        Self {
            text,
            details: Vec::new(),

            remedy: None,
            is_minor: false,
            severity: None,
            grades,
            possible: &[],
            is_certain: true,
            has_unseen_part: false,
            is_vague: false,
            is_website: false,
            is_unlimited: false,
            is_of_references: false,
        }
    }

    /// An effect that can have any grade.
    pub(super) fn ungraded(text: Sentence) -> Self {
        Self { possible: Grade::ALL, ..Self::graded(text, []) }
    }

    /// Lost access, which is a likely outage.
    pub(super) fn loss(text: Sentence) -> Self {
        Self::graded(text, []).with_severity(Severity::High)
    }

    /// A part of some access is lost, which is often meant.
    pub(super) fn reduction(text: Sentence) -> Self {
        Self::graded(text, []).with_severity(Severity::Medium)
    }

    /// A person who loses access can ask for it again.
    pub(super) fn into_personal(self) -> Self {
        self.with_severity(Severity::Medium)
    }

    /// `effect` is possible, such as `widen access`.
    pub(super) fn unseen(effect: &str) -> Self {
        Self {
            is_certain: false,
            has_unseen_part: true,
            is_vague: true,
            ..Self::ungraded(say!("unseen", "An unknown or redacted value may {effect}", effect))
        }
    }

    /// A change that no sentence fits.
    pub(super) fn not_understood() -> Self {
        Self::ungraded(Sentence::default()).into_vague()
    }

    /// Takes back the words. The grades stay, because approvals and `forbid` depend on them.
    pub(super) fn into_vague(self) -> Self {
        let text =
            say!("not-understood", "Access settings of {OBJECT} change in a way that plangate cannot assess", OBJECT);
        Self { text, details: Vec::new(), severity: Some(Severity::Medium), is_vague: true, is_website: false, ..self }
    }

    /// Takes the sentences and the severity of `words`. The grades stay here too.
    pub(super) fn reworded(self, words: Self) -> Self {
        let severity = words.severity().or(Some(Severity::Medium));
        let Self { text, details, is_vague, is_website, is_minor, .. } = words;
        Self { text, details, severity, is_vague, is_website, is_minor, ..self }
    }

    pub(super) fn into_website(self) -> Self {
        Self { is_website: true, ..self.with_severity(Severity::Medium) }
    }

    /// The same effect, which can also have these grades.
    pub(super) fn possibly(self, grades: &'static [Grade]) -> Self {
        Self { possible: both(self.possible, grades), ..self }
    }

    pub(super) fn with_severity(self, severity: Severity) -> Self {
        Self { severity: Some(severity), ..self }
    }

    pub(super) fn with_remedy(self, remedy: Sentence) -> Self {
        Self { remedy: Some(remedy), ..self }
    }

    /// Returns `None` if the finding's reason decides the severity.
    pub fn severity(&self) -> Option<Severity> {
        self.severity.or(match self.grades.first() {
            _ if !self.is_certain => Some(Severity::Medium),
            Some(Grade::Public | Grade::Administrative) => Some(Severity::Critical),
            Some(Grade::OtherAccount) => Some(Severity::High),
            Some(Grade::FurtherActions) | None => None,
        })
    }

    /// Iterates over the headline and the details.
    pub fn sentences(&self) -> impl Iterator<Item = &Sentence> {
        std::iter::once(&self.text).chain(&self.details)
    }

    /// Writes the first sentences and the remedy on one line.
    pub fn to_line(&self) -> String {
        let shown: Vec<String> = self.sentences().take(MAX_LISTED).map(ToString::to_string).collect();
        let sentences = and_more(&shown.join("; "), self.sentences().count() - shown.len());
        self.remedy.iter().fold(sentences, |line, remedy| format!("{line}. {remedy}"))
    }

    pub(super) fn substitute(&mut self, old: &Part, new: &Text) {
        std::iter::once(&mut self.text).chain(&mut self.details).for_each(|sentence| sentence.substitute(old, new));
    }

    pub(super) fn name_object(mut self, object: &ObjectName) -> Self {
        self.substitute(&OBJECT, &object.clone().into());
        self
    }

    /// Several effects at one place, the gravest first.
    pub(super) fn joined(mut all: Vec<Self>) -> Option<Self> {
        all.sort_by_key(|one| {
            let grade = one.grades.first().copied().unwrap_or(Grade::FurtherActions);
            (
                one.severity().unwrap_or(Severity::Medium).sort_key(),
                one.is_vague,
                !one.is_certain,
                grade,
                !one.is_unlimited,
            )
        });
        for one in &mut all {
            one.text.is_severe = one.severity().is_some_and(|severity| severity.is_at_least(Severity::High));
        }
        let mut seen = BTreeSet::new();
        let mut texts = all.iter().flat_map(Self::sentences).filter(|text| seen.insert(&text.claim)).cloned();
        Some(Self {
            is_of_references: all.iter().all(|one| one.is_of_references),
            is_certain: all.iter().any(|one| one.is_certain),
            has_unseen_part: all.iter().any(|one| one.has_unseen_part),
            is_vague: all.iter().all(|one| one.is_vague),
            is_website: all.iter().any(|one| one.is_website),
            text: texts.next()?,
            details: texts.collect(),
            remedy: all.iter().find_map(|one| one.remedy.clone()),
            is_minor: all.iter().all(|one| one.is_minor),
            severity: all.first()?.severity(),
            grades: all.iter().flat_map(|one| &one.grades).copied().collect(),
            possible: all.iter().map(|one| one.possible).fold(&[], both),
            is_unlimited: all.iter().any(|one| one.is_unlimited),
        })
    }

    /// Whether a rule of `approvals` for `grade` applies. Wider access must not need fewer people than a part of it.
    pub fn counts_as(&self, grade: Grade) -> bool {
        self.has(grade) || self.possible.iter().any(|possible| possible.includes(grade))
    }

    /// Whether the projection shows `grade`, or one that includes it.
    pub(super) fn has(&self, grade: Grade) -> bool {
        grade == Grade::FurtherActions || self.grades.iter().any(|shown| shown.includes(grade))
    }
}

/// A list with the grades of both.
fn both(one: &'static [Grade], other: &'static [Grade]) -> &'static [Grade] {
    let lists = [one, other, &[Grade::Administrative, Grade::OtherAccount]];
    let has_both = |list: &&[Grade]| one.iter().chain(other).all(|grade| list.contains(grade));
    lists.into_iter().find(has_both).unwrap_or(Grade::ALL)
}

/// The first of some names, and the number of the others.
pub(super) fn codes(names: impl IntoIterator<Item = impl AsRef<str>>) -> Text {
    listed(names.into_iter().map(|name| Text::name(name.as_ref())))
}

/// The first of some texts, and the number of the others.
pub(super) fn listed(texts: impl IntoIterator<Item = Text>) -> Text {
    Text::list(texts, MAX_LISTED)
}

/// Stands for whoever has the policy that a finding is about.
pub(super) fn any_holder() -> Text {
    Text::from_iter([Part::Holders, OBJECT])
}

/// A name after a space, or nothing.
pub(super) fn optional_name(name: Option<&str>) -> Text {
    name.map(|name| text!(" {name}", name = Text::name(name))).unwrap_or_default()
}
