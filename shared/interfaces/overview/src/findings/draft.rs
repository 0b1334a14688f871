//! A finding while its sentences still have their claims.

use plangate_base::digest::Digest;
use plangate_base::hashing::{HashSet, distinct};
use plangate_findings::{Detail, ObjectName, Part, Severity, Text};
use plangate_policy_checks::Sentence;
use plangate_policy_checks::index::Directory;

use super::model::Finding;
use super::names::Namer;
use super::shortening::Shortener;
use super::subjects::generalize;

#[derive(Clone)]
pub(super) struct Draft {
    /// Its texts are still empty.
    pub(super) finding: Finding,
    /// What the sentences call the resource.
    pub(super) object: Option<ObjectName>,
    pub(super) headline: Sentence,
    pub(super) details: Vec<Sentence>,
    pub(super) remedies: Vec<Sentence>,
    /// That of its record, if the headline comes from the record alone.
    pub(super) detail: Option<Detail>,
}

impl Draft {
    pub(super) fn new(severity: Severity, headline: Sentence) -> Self {
        Self {
            finding: Finding::new(severity, ""),
            object: None,
            headline,
            details: Vec::new(),
            remedies: Vec::new(),
            detail: None,
        }
    }

    pub(super) fn sentences(&self) -> impl Iterator<Item = &Sentence> {
        std::iter::once(&self.headline).chain(&self.details)
    }

    /// Drafts with equal keys claim the same about different objects of one kind.
    pub(super) fn merge_key(&self) -> (Severity, bool, bool, String) {
        (self.finding.severity, self.finding.is_recorded(), self.finding.is_vague, self.claims())
    }

    fn claims(&self) -> String {
        let mut claims: String = self.sentences().flat_map(|sentence| [&sentence.claim, "\n"]).collect();
        if let Some(object) = &self.object {
            claims = claims.replace(&object.to_string(), &Part::Subject.to_string()) + &object.noun;
        }
        claims.extend(self.remedies.iter().flat_map(|remedy| ["\n", &remedy.claim]));
        claims
    }

    /// Makes one finding of drafts with the same key. It gets the names of the workspace and a short headline, and its severe details come first.
    pub(super) fn finish(drafts: Vec<Self>, directory: &Directory) -> Option<Finding> {
        let first = drafts.first()?;
        let digest = Digest::of(first.claims().as_bytes());
        let remedy = first.remedies.iter().map(ToString::to_string).reduce(|all, next| all + ". " + &next);
        let mut sentences: Vec<Sentence> = first.sentences().cloned().collect();
        sentences.iter_mut().flat_map(Sentence::texts_mut).for_each(|text| generalize(text, first.object.as_ref()));

        let (findings, objects): (Vec<_>, Vec<_>) = drafts.into_iter().map(|one| (one.finding, one.object)).unzip();
        let finding = Finding::union(findings)?;
        let objects = distinct(objects.into_iter().flatten());
        let objects = Namer::new(&finding, &objects, directory).name_all(&mut sentences);

        let shortener = Shortener(&objects);
        let mut sentences = sentences.into_iter();
        let (headline, rest) = shortener.shorten(&sentences.next()?);
        let (mut severe, mut others) = (Vec::new(), Vec::from_iter(rest));
        // The headline can have taken the words of a claim.
        for sentence in sentences.filter(|one| !one.words.is_empty()) {
            if sentence.is_severe {
                // A mere start would be read twice.
                severe.push(if sentence.briefs.is_empty() {
                    sentence.words.clone()
                } else {
                    shortener.shorten(&sentence).0
                });
            }
            others.push(sentence.words);
        }

        // Two claims can have the same words.
        let mut seen = HashSet::default();
        let mut is_new = |text: &Text| seen.insert(text.to_string());
        is_new(&headline);
        severe.retain(&mut is_new);
        others.retain(is_new);

        let (severe_details, details) = (severe.len(), severe.len() + others.len());
        let finding = Finding { severe_details, claims: Some((digest, details)), remedy, objects, ..finding };
        Some(finding.with_texts([vec![headline], severe, others].concat()))
    }
}
