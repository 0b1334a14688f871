//! Which findings count as one, and which only share a headline.

use std::collections::HashMap;
use std::hash::Hash;

use plangate_base::digest::Digest;
use plangate_base::display::capital;
use plangate_findings::code;
use plangate_guardrails::index::WorkspaceIndex;

use super::model::{Finding, PLACEHOLDER, distinct};
use super::names;
use super::shortening::shorten;
use crate::nouns::plural;

/// The most details of findings that share a headline, apart from the severe ones.
const MAX_MERGED_DETAILS: usize = 8;

impl Finding {
    /// Findings with equal keys say the same about different objects. Names and shortening do not change the key.
    pub(crate) fn merge_key(&self) -> impl Eq + Hash + use<> {
        let statement = match self.statement {
            Some((digest, known)) => (Some(digest), self.details.iter().skip(known).cloned().collect()),
            None => (None, self.sentences_with_noun()),
        };
        (
            self.severity,
            self.is_recorded(),
            self.is_vague,
            self.is_unrated,
            statement,
            self.remedy.clone(),
            self.acceptance.clone(),
        )
    }

    /// Merges findings that have the same [`Self::merge_key`].
    pub(crate) fn merge(mut findings: Vec<Self>) -> Option<Self> {
        if findings.len() == 1 {
            return findings.pop();
        }
        let templates = findings.first()?.templates();
        let mut merged = Self::with_all_objects(findings)?;
        merged.set_sentences(&templates);
        Some(merged)
    }

    /// Findings with equal keys are one row for people, and still count apart.
    pub(super) fn headline_key(&self) -> impl Eq + Hash + use<> {
        let headline = self.to_template(&self.headline);
        let noun = self.objects.first().filter(|_| headline.contains(PLACEHOLDER)).map(|object| object.noun.clone());
        let flags = (self.is_recorded(), self.is_vague, self.is_unrated, self.is_unverified);
        (self.severity, flags, headline, noun, self.acceptance.clone())
    }

    /// Merges findings that have the same [`Self::headline_key`]. Each detail says whose it is.
    pub(super) fn merge_headlines(mut findings: Vec<Self>) -> Option<Self> {
        if findings.len() == 1 {
            return findings.pop();
        }
        let mut occurrences = HashMap::<&String, usize>::new();
        findings
            .iter()
            .flat_map(|finding| &finding.details)
            .for_each(|detail| *occurrences.entry(detail).or_default() += 1);
        let is_common = |detail: &String| occurrences.get(detail) >= Some(&findings.len());
        let (mut severe, mut others) = (Vec::new(), Vec::new());
        for finding in &findings {
            let name = finding.objects.first().filter(|_| finding.objects.len() == 1).map(|object| object.name.clone());
            let name = name.or_else(|| finding.resources.first().map(|address| code(address)));
            for (position, detail) in finding.details.iter().enumerate() {
                let name = name.as_ref().filter(|name| !detail.contains(*name) && !is_common(detail));
                let list = if position < finding.severe_details { &mut severe } else { &mut others };
                list.push(name.map_or_else(|| detail.clone(), |name| format!("{name}: {detail}")));
            }
        }
        let mut others = distinct(others.into_iter());
        if others.len() > MAX_MERGED_DETAILS {
            others.truncate(MAX_MERGED_DETAILS);
            others.push("The diff shows more".to_owned());
        }

        let severe = distinct(severe.into_iter());
        let remedy =
            distinct(findings.iter().filter_map(|one| one.remedy.clone())).into_iter().take(MAX_MERGED_DETAILS);
        let remedy = remedy.reduce(|all, next| all + ". " + &next);
        let headline = findings.first()?.to_template(&findings.first()?.headline);
        let merged = Self::with_all_objects(findings)?;
        let (headline, rest) = shorten(&merged.fill(&headline));
        others.extend(rest);
        Some(Self { headline, severe_details: severe.len(), details: [severe, others].concat(), remedy, ..merged })
    }

    /// Gives it the names of the workspace and a short headline, and puts its severe details first.
    pub(super) fn into_readable(mut self, index: &WorkspaceIndex<'_>) -> Self {
        let digest = Digest::of(self.sentences_with_noun().join("\n").as_bytes());
        names::apply(&mut self, index);

        let positions = std::mem::take(&mut self.severe_positions);
        let (mut severe, mut others) = (Vec::new(), Vec::new());
        let (headline, rest) = shorten(&self.headline);
        others.extend(rest);
        for (position, detail) in std::mem::take(&mut self.details).into_iter().enumerate() {
            if positions.binary_search(&position).is_err() {
                others.push(detail);
                continue;
            }
            let (short, rest) = shorten(&detail);
            others.extend(rest.map(|_| detail));
            severe.extend((short != headline).then_some(short));
        }

        let severe = distinct(severe.into_iter());
        let (severe_details, details) = (severe.len(), [severe, others].concat());
        Self { headline, severe_details, statement: Some((digest, details.len())), details, ..self }
    }

    /// The headline and the details, with a placeholder for the objects.
    pub(crate) fn templates(&self) -> Vec<String> {
        std::iter::once(&self.headline).chain(&self.details).map(|sentence| self.to_template(sentence)).collect()
    }

    pub(super) fn set_sentences(&mut self, templates: &[String]) {
        let sentences: Vec<String> = templates.iter().map(|template| self.fill(template)).collect();
        let mut sentences = sentences.into_iter();
        self.headline = sentences.next().unwrap_or_default();
        self.details = sentences.collect();
    }

    fn sentences_with_noun(&self) -> Vec<String> {
        let noun = self.objects.first().map(|object| object.noun.clone()).unwrap_or_default();
        self.templates().into_iter().chain([noun]).collect()
    }

    fn with_all_objects(findings: Vec<Self>) -> Option<Self> {
        let objects = distinct(findings.iter().flat_map(|finding| finding.objects.iter().cloned()));
        Some(Self { objects, ..Self::union(findings)? })
    }

    /// What the objects are called at the start of a sentence, where the verb is singular, and anywhere else.
    fn subjects_in_words(&self) -> Option<[String; 2]> {
        match self.objects.as_slice() {
            [] => None,
            [object] => Some([capital(&object.to_string()), object.to_string()]),
            all @ [first, ..] => {
                let several = format!("{} {}", all.len(), plural(&first.noun));
                Some([format!("Each of {several}"), several])
            }
        }
    }

    fn to_template(&self, sentence: &str) -> String {
        let words = self.subjects_in_words().into_iter().flatten();
        words.fold(sentence.to_owned(), |text, words| text.replace(&words, PLACEHOLDER))
    }

    fn fill(&self, template: &str) -> String {
        let Some([first, inner]) = self.subjects_in_words() else { return template.to_owned() };
        match template.strip_prefix(PLACEHOLDER) {
            Some(rest) => first + &rest.replace(PLACEHOLDER, &inner),
            None => template.replace(PLACEHOLDER, &inner),
        }
    }
}
