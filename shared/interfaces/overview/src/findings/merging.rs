//! Which findings of several plans count as one, and which findings only share a headline.

use std::hash::Hash;

use plangate_base::hashing::{HashMap, distinct};
use plangate_findings::{Detail, FindingCode, FindingRecord, Severity, Text, code, text};

use super::model::{Finding, Subject};
use super::shortening::Shortener;
use super::subjects::fill;

/// The most details of findings that share a headline, apart from the severe ones.
const MAX_MERGED_DETAILS: usize = 8;

impl Finding {
    /// Findings with equal keys say the same about different objects. Names and shortening do not change the key.
    pub(crate) fn merge_key(&self) -> impl Eq + Hash + use<> {
        let claims = match self.claims {
            Some((digest, known)) if !self.texts.is_empty() => {
                (Some(digest), self.details.iter().skip(known).cloned().collect())
            }
            // Without its parts, a stored sentence cannot be said of other objects.
            _ => (None, std::iter::once(&self.headline).chain(&self.details).cloned().collect::<Vec<_>>()),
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
        let texts = findings.first()?.to_texts();
        Some(Self::with_all_objects(findings)?.with_texts(texts))
    }

    /// Findings with equal keys are one row for people, and still count apart.
    pub(super) fn headline_key(&self) -> impl Eq + Hash + use<> {
        let (headline, noun) = match (self.headline_with_subject(), self.objects.first()) {
            (Some(text), Some(object)) => (text.to_string(), Some(object.noun.clone())),
            _ => (self.headline.clone(), None),
        };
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
        let texts: Vec<Vec<Text>> = findings.iter().map(Self::to_texts).collect();
        let mut occurrences = HashMap::<&Text, usize>::default();
        texts.iter().flat_map(|all| all.iter().skip(1)).for_each(|text| *occurrences.entry(text).or_default() += 1);
        let is_common = |detail: &Text| occurrences.get(detail) >= Some(&findings.len());
        let has_one_noun = findings.iter().all(|one| one.headline_with_subject().is_some());

        let (mut severe, mut others) = (Vec::new(), Vec::new());
        for (finding, texts) in findings.iter().zip(&texts) {
            for (position, detail) in texts.iter().skip(1).enumerate() {
                let list = if position < finding.severe_details { &mut severe } else { &mut others };
                if is_common(detail) && (has_one_noun || !detail.has_subject()) {
                    list.push(detail.clone());
                } else {
                    list.push(finding.with_own_name(detail));
                }
            }
        }
        let (severe, mut others) = (distinct(severe), distinct(others));
        if others.len() > MAX_MERGED_DETAILS {
            others.truncate(MAX_MERGED_DETAILS);
            others.push("The diff shows more".into());
        }

        let remedy =
            distinct(findings.iter().filter_map(|one| one.remedy.clone())).into_iter().take(MAX_MERGED_DETAILS);
        let remedy = remedy.reduce(|all, next| all + ". " + &next);
        let merged = Self { severe_details: severe.len(), remedy, ..Self::with_all_objects(findings)? };
        let whole = texts.first()?.first()?;
        let headline = if whole.has_subject() { Shortener(&merged.objects).shorter_form(whole) } else { whole.clone() };
        others.extend((headline != *whole).then(|| whole.clone()));
        Some(merged.with_texts([vec![headline], severe, others].concat()))
    }

    /// The other address of the same object.
    fn old_address(&self) -> Option<String> {
        let reason = self.reasons.iter().find(|code| *code == FindingCode::SameObject.code())?;
        self.subjects.iter().find_map(|subject| {
            let record = FindingRecord { reason: reason.clone(), address: None, path: subject.path.clone() };
            if let Detail::SameAs(address) = record.detail()? { Some(address) } else { None }
        })
    }

    /// Returns a detail in words that say whose it is.
    fn with_own_name(&self, detail: &Text) -> Text {
        let name = match self.objects.as_slice() {
            [only] => Some(only.name.clone()),
            _ => self.resources.first().map(|address| code(address)),
        };
        let own = fill(detail, &self.objects);
        match name {
            Some(name) if !detail.has_subject() => text!("{name}: {own}", name, own),
            _ => own,
        }
    }

    fn with_all_objects(mut findings: Vec<Self>) -> Option<Self> {
        let objects = distinct(findings.iter_mut().flat_map(|finding| std::mem::take(&mut finding.objects)));
        Some(Self { objects, ..Self::union(findings)? })
    }
}

/// An object that changes its address is destroyed under the old one. That finding only repeats the one about the new address, so it gets
/// its words, and with them its row. One with another severity says more, such as that data is lost.
pub(super) fn fold_old_addresses(findings: &mut [(Finding, String)]) {
    let mut by_old_address = HashMap::default();
    for (finding, workspaces) in &*findings {
        if let Some(old) = finding.old_address() {
            by_old_address.insert((old, workspaces.clone(), finding.severity), finding.clone());
        }
    }
    if by_old_address.is_empty() {
        return;
    }

    for (finding, workspaces) in findings {
        let [Subject { address, deposed: None, path: None, .. }] = finding.subjects.as_slice() else { continue };
        let main = by_old_address.get(&(address.clone(), workspaces.clone(), finding.severity));
        if let Some(main) = main
            && finding.reasons == [FindingCode::ProtectedDeleted.code()]
        {
            let own_details = finding.to_texts().into_iter().skip(1).map(|text| fill(&text, &finding.objects));
            let texts = main.to_texts().into_iter().chain(own_details).collect();
            let Finding { objects, severe_details, .. } = main.clone();
            *finding = Finding { objects, severe_details, ..finding.clone() }.with_texts(texts);
        }
    }
}
