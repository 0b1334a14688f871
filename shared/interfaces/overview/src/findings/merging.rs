//! Which findings of several plans count as one, and which findings only share a headline.

use std::hash::Hash;

use plangate_base::hashing::{HashMap, distinct};
use plangate_findings::{Severity, code};

use super::model::Finding;
use super::shortening::shorter_form;
use super::subjects::{PLACEHOLDER, fill, to_template};

/// The most details of findings that share a headline, apart from the severe ones.
const MAX_MERGED_DETAILS: usize = 8;

impl Finding {
    /// Findings with equal keys say the same about different objects. Names and shortening do not change the key.
    pub(crate) fn merge_key(&self) -> impl Eq + Hash + use<> {
        let claims = match self.claims {
            Some((digest, known)) => (Some(digest), self.details.iter().skip(known).cloned().collect()),
            // Release 0.7 has stored no claims.
            None => (None, self.sentences_with_noun()),
        };
        (
            self.severity,
            self.is_recorded(),
            self.is_vague,
            self.is_unrated,
            claims,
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
        let headline = to_template(&self.headline, &self.objects);
        let noun = self.objects.first().filter(|_| headline.contains(PLACEHOLDER)).map(|object| object.noun.clone());
        let flags = (self.is_recorded(), self.is_vague, self.is_unrated, self.is_unverified);
        // The very same words are one row, with the highest severity. Only a critical one must be accepted by itself.
        let is_literal = noun.is_none() && self.severity != Severity::Critical;
        ((!is_literal).then_some(self.severity), flags, headline, noun, self.acceptance.clone())
    }

    /// Merges findings that have the same [`Self::headline_key`]. Each detail says whose it is.
    pub(super) fn merge_headlines(mut findings: Vec<Self>) -> Option<Self> {
        if findings.len() == 1 {
            return findings.pop();
        }
        let mut occurrences = HashMap::<&String, usize>::default();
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
        let mut others = distinct(others);
        if others.len() > MAX_MERGED_DETAILS {
            others.truncate(MAX_MERGED_DETAILS);
            others.push("The diff shows more".to_owned());
        }

        let severe = distinct(severe);
        let remedy =
            distinct(findings.iter().filter_map(|one| one.remedy.clone())).into_iter().take(MAX_MERGED_DETAILS);
        let remedy = remedy.reduce(|all, next| all + ". " + &next);
        let headline = findings.first().map(|first| to_template(&first.headline, &first.objects))?;
        let merged = Self::with_all_objects(findings)?;
        let whole = fill(&headline, &merged.objects);
        let headline = shorter_form(&whole);
        others.extend((headline != whole).then_some(whole));
        Some(Self { headline, severe_details: severe.len(), details: [severe, others].concat(), remedy, ..merged })
    }

    /// The headline and the details, with a placeholder for the objects.
    pub(crate) fn templates(&self) -> Vec<String> {
        std::iter::once(&self.headline)
            .chain(&self.details)
            .map(|sentence| to_template(sentence, &self.objects))
            .collect()
    }

    fn set_sentences(&mut self, templates: &[String]) {
        let sentences: Vec<String> = templates.iter().map(|template| fill(template, &self.objects)).collect();
        let mut sentences = sentences.into_iter();
        self.headline = sentences.next().unwrap_or_default();
        self.details = sentences.collect();
    }

    fn sentences_with_noun(&self) -> Vec<String> {
        let noun = self.objects.first().map(|object| object.noun.clone()).unwrap_or_default();
        self.templates().into_iter().chain([noun]).collect()
    }

    pub(super) fn with_all_objects(mut findings: Vec<Self>) -> Option<Self> {
        let objects = distinct(findings.iter_mut().flat_map(|finding| std::mem::take(&mut finding.objects)));
        Some(Self { objects, ..Self::union(findings)? })
    }
}
