//! A finding while its sentences still have their claims.

use plangate_base::digest::Digest;
use plangate_base::display::capital;
use plangate_base::hashing::distinct;
use plangate_findings::{Detail, Severity};
use plangate_policy_checks::Sentence;
use plangate_policy_checks::index::Directory;

use super::model::Finding;
use super::names::Namer;
use super::shortening::shorten;
use super::subjects::{PLACEHOLDER, to_template};

#[derive(Clone)]
pub(super) struct Draft {
    /// Its texts are still empty.
    pub(super) finding: Finding,
    pub(super) headline: Sentence,
    pub(super) details: Vec<Sentence>,
    pub(super) remedies: Vec<Sentence>,
    /// That of its record, if the headline comes from the record alone.
    pub(super) detail: Option<Detail>,
}

impl Draft {
    pub(super) fn new(severity: Severity, headline: Sentence) -> Self {
        Self { finding: Finding::new(severity, ""), headline, details: Vec::new(), remedies: Vec::new(), detail: None }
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
        if let Some(object) = self.finding.objects.first() {
            claims = claims.replace(&object.to_string(), PLACEHOLDER) + &object.noun;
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
        sentences
            .iter_mut()
            .flat_map(Sentence::texts_mut)
            .for_each(|text| *text = to_template(text, &first.finding.objects));

        let finding = Finding::with_all_objects(drafts.into_iter().map(|draft| draft.finding).collect())?;
        let objects = Namer::new(&finding, directory).name_all(&mut sentences);

        let mut sentences = sentences.into_iter();
        let (headline, rest) = shorten(&sentences.next()?);
        let (mut severe, mut others) = (Vec::new(), Vec::from_iter(rest.map(|rest| capital(&rest))));
        for sentence in sentences {
            let short = sentence.is_severe.then(|| shorten(&sentence).0);
            others.extend((short.as_ref() != Some(&sentence.words)).then_some(sentence.words));
            severe.extend(short.filter(|short| *short != headline));
        }

        others.retain(|detail| *detail != headline);
        let severe = distinct(severe);
        let severe_details = severe.len();
        let details = distinct(severe.into_iter().chain(others));
        Some(Finding {
            headline,
            severe_details,
            claims: Some((digest, details.len())),
            details,
            remedy,
            objects,
            ..finding
        })
    }
}
