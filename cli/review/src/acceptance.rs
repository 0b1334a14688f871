//! Gives each finding an id, and applies `--accept`.

use std::borrow::Cow;
use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::str::FromStr;

use plangate_base::digest::Digest;
use plangate_base::hashing::HashSet;
use plangate_findings::{code, quote};
use plangate_overview::{Fact, FactKind, FindingId, PlanSummary, Subject, Weight};
use plangate_plan::json::{ReadResult, Reader};
use plangate_policy::UNNAMED_RULE;
use serde_json::json;

use crate::judge::JudgedPlan;
use crate::names;

const ID_DIGITS: usize = 12;

/// A value of `--accept`.
#[derive(Debug, Clone)]
pub(crate) struct AcceptedId {
    id: String,
    reason: String,
}

impl FromStr for AcceptedId {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (id, reason) = text.split_once(':').unwrap_or((text, ""));
        let id = id.trim().to_ascii_lowercase();
        if id.len() != ID_DIGITS || !id.bytes().all(|byte| byte.is_ascii_hexdigit()) {
            return Err(format!("an id has {ID_DIGITS} hexadecimal digits, and stands after the finding's resources"));
        }
        Ok(Self { id, reason: reason.trim().to_owned() })
    }
}

/// The changes of a redacted plan, each with its address and its JSON.
#[derive(Default)]
struct ChangeTexts<'p> {
    resources: Vec<(Cow<'p, str>, &'p str)>,
    drift: Vec<(Cow<'p, str>, &'p str)>,
}

impl<'p> ChangeTexts<'p> {
    fn read(plan: &'p [u8]) -> ReadResult<Self> {
        let mut texts = Self::default();
        Reader::new(plan)?.object(|r, key| match key.as_ref() {
            "resources" => r.array(|r, _| r.with_source(read_address).map(|change| texts.resources.push(change))),
            "drift" => r.array(|r, _| r.with_source(read_address).map(|change| texts.drift.push(change))),
            _ => r.skip(),
        })?;
        Ok(texts)
    }
}

fn read_address<'p>(change: &mut Reader<'p>) -> ReadResult<Cow<'p, str>> {
    let mut address = Cow::default();
    change.object(|r, key| if key == "address" { r.string().map(|text| address = text) } else { r.skip() })?;
    Ok(address)
}

/// An id changes with anything that the review shows of the finding's resources, and with nothing else: it has no wording, and no secret.
/// A finding without a resource depends on the whole plan. `review_name` tells apart the reviews of a pipeline whose plans have equal names.
pub(crate) fn identify(summary: &mut PlanSummary<'_>, plan: &JudgedPlan, review_name: &str) {
    let JudgedPlan { projection, checks, assessment, fingerprints, .. } = plan;
    let projection = projection.as_slice();
    let completion = &assessment.predicted;
    if summary.findings().next().is_none() && summary.unreviewable.is_empty() {
        return;
    }
    let path = names::in_repository(&plan.path, plan.number);

    let ChangeTexts { resources, drift } = ChangeTexts::read(projection).unwrap_or_default();
    let expected = ChangeTexts::read(completion.expected.as_bytes()).unwrap_or_default().resources;
    let mut wanted = HashSet::<String>::from_iter(summary.unreviewable.keys().cloned());
    for finding in summary.findings_mut() {
        wanted.extend(finding.subjects.iter().map(|subject| &subject.address).chain(&finding.resources).cloned());
    }
    let mut changes = BTreeMap::<String, Vec<Digest>>::new();
    for (address, change) in resources.into_iter().chain(drift).chain(expected) {
        if wanted.contains(address.as_ref()) {
            changes.entry(address.into_owned()).or_default().push(Digest::of(change.as_bytes()));
        }
    }

    for (address, change) in &mut summary.unreviewable {
        let Some(sources) = fingerprints.get(address) else { continue };
        if completion.hides_access_of(address) {
            continue;
        }
        let digests = changes.entry(address.clone()).or_default();
        digests.extend(sources);
        let name = path.as_deref().unwrap_or(summary.name.trim_start_matches("./"));
        change.id = Some(to_id(&json!([review_name, name, address, Vec::from_iter(digests.iter().map(Digest::hex))])));
    }

    let (plan, whole) = (summary.name.clone(), LazyCell::new(|| vec![Digest::of(projection)]));
    for finding in summary.findings_mut() {
        let subjects = BTreeSet::from_iter(finding.subjects.iter().map(|subject| (&subject.address, &subject.path)));
        let addresses = subjects.iter().map(|(address, _)| *address);
        let mut digests = Vec::from_iter(addresses.map(|address| changes.get(address).unwrap_or_else(|| &whole)));
        digests.extend(finding.resources.iter().filter_map(|address| changes.get(address)));
        digests.extend(subjects.is_empty().then(|| &*whole));

        let digests = BTreeSet::from_iter(digests.into_iter().flatten().map(Digest::hex));
        // Without a subject, nothing else tells the findings of two custom rules apart.
        let rule = finding.custom_rule.iter().filter(|rule| subjects.is_empty() && *rule != UNNAMED_RULE);
        let reasons = BTreeSet::from_iter(finding.reasons.iter().chain(rule));
        let messages = Vec::from_iter(subjects.iter().filter_map(|(address, _)| Some(&checks.get(*address)?.messages)));
        let name = path.as_deref().unwrap_or(plan.trim_start_matches("./"));
        let id = to_id(&json!([review_name, name, finding.severity, reasons, subjects, digests, messages]));
        finding.ids = vec![FindingId { id, plan: plan.clone() }];
    }
}

fn to_id(identity: &serde_json::Value) -> String {
    Digest::of(identity.to_string().as_bytes()).hex().chars().take(ID_DIGITS).collect()
}

/// Marks what is accepted. Returns a note for each id without an effect.
pub(crate) fn accept(summaries: &mut [PlanSummary<'_>], plans: &[JudgedPlan], accepted: &[AcceptedId]) -> Vec<String> {
    let mut reasons = BTreeMap::from_iter(accepted.iter().map(|one| (&one.id, &one.reason)));
    let mut notes = Vec::new();

    for (summary, plan) in summaries.iter_mut().zip(plans) {
        let mut unreviewable = std::mem::take(&mut summary.unreviewable);
        for finding in summary.findings_mut() {
            let Some((id, reason)) = finding.ids.first().and_then(|own| reasons.remove_entry(&own.id)) else {
                continue;
            };
            // The id would stay the same while the value changes.
            let is_uncovered = |one: &Subject| {
                plan.assessment.predicted.hides_access_of(&one.address)
                    || unreviewable.get(&one.address).is_some_and(|change| change.id.is_none())
            };
            if finding.subjects.iter().any(is_uncovered) {
                notes.push(format!("{id} is not accepted"));
                finding
                    .details
                    .push("It cannot be accepted, because a part of the change cannot be reviewed".to_owned());
            } else {
                finding.acceptance = Some(reason.clone());
            }
        }

        for (address, change) in &mut unreviewable {
            change.acceptance = change.id.as_ref().and_then(|id| reasons.remove(id)).cloned();
            let text = match (&change.id, change.acceptance.as_deref()) {
                (Some(id), None) => format!("{} has the id {id}, for `--accept`", code(address)),
                (Some(_), Some("")) => format!("{} is accepted, without a reason", code(address)),
                (Some(_), Some(reason)) => format!("{} is accepted: {}", code(address), quote(reason)),
                (None, _) => continue,
            };
            let position =
                summary.facts.iter().rposition(|fact| fact.kind == FactKind::Unreviewable).map_or(0, |last| last + 1);
            summary
                .facts
                .insert(position, Fact::new("to accept", text, Weight::Plain).with_kind(FactKind::Unreviewable));
        }
        summary.unreviewable = unreviewable;
    }

    notes.extend(
        reasons.keys().map(|id| format!("no finding has the id {id}; an id changes with the resource's change")),
    );
    notes
}
