//! A judgement as `guard` stores it, and as the API passes it on.

use std::collections::BTreeSet;

use plangate_base::digest::Digest;
use plangate_base::display::{inert, truncate};
use plangate_findings::FindingRecord;
use plangate_policy_checks::cost::CostEstimate;
use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;

use super::Judgement;
use crate::findings::{Finding, severities};

const MAX_FINDINGS: usize = 200;
const MAX_FINDINGS_BYTES: usize = 384 * 1024;
/// For each of the records, the resources, and the changes that were not checked.
const MAX_LIST_BYTES: usize = 128 * 1024;
/// For each list in one finding, so that the most severe finding always fits.
const MAX_INNER_LIST_BYTES: usize = 16 * 1024;
const MAX_TEXT_CHARS: usize = 2_000;

impl Judgement {
    /// Binds it to its redacted plan and to its `records`, those of the run first, and cuts its lists. The least severe entries go first,
    /// and the counts stay.
    #[must_use]
    pub fn into_stored(mut self, projection: Digest, records: impl Iterator<Item = FindingRecord>) -> Self {
        let mut seen = BTreeSet::new();
        self.projection = Some(projection);
        self.records = records.filter(|record| seen.insert(record.clone())).collect();
        cut(&mut self.records, MAX_LIST_BYTES);

        // A deletion that the policy allows must not displace a finding.
        self.effects.sort_by_key(|effect| (!effect.is_recorded(), effect.severity.sort_key()));
        self.effects.iter_mut().take(MAX_FINDINGS).for_each(shorten);
        self.keep_findings(fitting(&self.effects, MAX_FINDINGS_BYTES).min(MAX_FINDINGS));
        self.effects.sort_by_key(|effect| effect.severity.sort_key());

        let mut resources = Vec::from_iter(std::mem::take(&mut self.resources));
        resources.sort_by_key(|(_, verdict)| *verdict);
        cut(&mut resources, MAX_LIST_BYTES);
        self.resources = resources.into_iter().collect();

        self.more_unchecked += cut(&mut self.unchecked, MAX_LIST_BYTES);
        self.cost.iter_mut().for_each(keep_largest_costs);
        self.warnings.texts_mut().chain([&mut self.relies_on]).for_each(|text| *text = truncate(text, MAX_TEXT_CHARS));
        self
    }

    /// Keeps what a list of runs shows: the counts, and the most severe finding.
    #[must_use]
    pub fn into_brief(mut self) -> Self {
        self.effects.retain(Finding::is_recorded);
        self.keep_findings(1);
        for finding in &mut self.effects {
            (finding.details, finding.subjects) = Default::default();
            finding.texts.truncate(1);
        }
        self.records.truncate(plangate_findings::MAX_RECORDED_FINDINGS);
        let Self { projection, verdict, effects, omitted, records, .. } = self;
        Self { projection, verdict, effects, omitted, records, ..Self::default() }
    }

    fn keep_findings(&mut self, count: usize) {
        let rest = self.effects.split_off(count.min(self.effects.len()));
        self.omitted = self.omitted.plus(severities(rest.iter().filter(|effect| effect.is_recorded())));
    }

    /// Reads a judgement from outside the process, and escapes its texts again. One that cannot be read counts as missing.
    ///
    /// # Errors
    /// The input is not JSON.
    pub fn read_untrusted<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Box<Self>>, D::Error> {
        let mut json = Value::deserialize(deserializer)?;
        // These are compared with the run and its plan, and are escaped when they are shown.
        let fields = json.as_object_mut().into_iter().flatten();
        fields.filter(|(name, _)| *name != "records" && *name != "expected").for_each(|(_, field)| escape(field));
        Ok(serde_json::from_value(json).ok().map(|judgement: Self| Box::new(judgement.with_listed_texts())))
    }
}

/// The totals stay.
fn keep_largest_costs(estimate: &mut CostEstimate) {
    let (mut gaps, mut priced): (Vec<_>, Vec<_>) = estimate.items.drain(..).partition(|item| item.not_priced.is_some());
    cut(&mut gaps, MAX_INNER_LIST_BYTES);
    cut(&mut priced, MAX_INNER_LIST_BYTES);
    estimate.items = [gaps, priced].concat();
}

fn escape(json: &mut Value) {
    match json {
        Value::String(text) => *text = inert(text),
        Value::Array(items) => items.iter_mut().for_each(escape),
        Value::Object(fields) => fields.values_mut().for_each(escape),
        _ => {}
    }
}

fn shorten(finding: &mut Finding) {
    // The parts would bring back what is cut.
    let mut sentences = std::iter::once(&finding.headline).chain(&finding.details);
    if sentences.any(|text| text.len() > MAX_TEXT_CHARS)
        || fitting(&finding.details, MAX_INNER_LIST_BYTES) < finding.details.len()
    {
        finding.texts.clear();
    }
    let texts = [&mut finding.headline].into_iter().chain(&mut finding.remedy);
    texts
        .chain(&mut finding.details)
        .chain(&mut finding.resources)
        .for_each(|text| *text = truncate(text, MAX_TEXT_CHARS));

    if let more @ 1.. = cut(&mut finding.details, MAX_INNER_LIST_BYTES) {
        finding.details.push(format!("The diff shows {more} more such changes"));
    }
    if let more @ 1.. = cut(&mut finding.resources, MAX_INNER_LIST_BYTES) {
        finding.details.push(format!("It is also about {more} further resources"));
    }
    finding.has_more_subjects = cut(&mut finding.subjects, MAX_INNER_LIST_BYTES) > 0;
    // The sentences count the objects, so a part of them would no longer match.
    if cut(&mut finding.objects, MAX_INNER_LIST_BYTES) > 0 {
        finding.objects.clear();
        finding.texts.clear();
    }
}

/// Keeps the first items that fit, and returns the number of the others.
fn cut<T: Serialize>(items: &mut Vec<T>, max_bytes: usize) -> u64 {
    items.split_off(fitting(items, max_bytes)).len() as u64
}

fn fitting<T: Serialize>(items: &[T], max_bytes: usize) -> usize {
    let mut bytes = 0;
    let fits = |item: &&T| {
        bytes += serde_json::to_vec(item).map_or(0, |json| json.len() + 1);
        bytes <= max_bytes
    };
    items.iter().take_while(fits).count()
}
