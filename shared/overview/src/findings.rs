//! The findings of the guardrails in words, with numbers and with the setting that decides.

use plangate_base::display::inert;
use plangate_guardrails::policy::Limits;
use plangate_guardrails::record::FindingRecord;
use plangate_guardrails::{Described, Gravity, Reason, describe};
use plangate_plan::actions::Actions;
use plangate_projection::ProjectionView;
use plangate_records::run::Run;

use crate::fact::{Fact, FactKind, Weight};
use crate::members::ROOM;

/// The most places in one text.
const PLACES: usize = 5;
/// The most effects of one reason that get a text of their own on a first screen.
const EFFECTS: usize = 5;

/// One finding of the guardrails on one line: reason, address, path.
#[must_use]
pub fn finding(finding: &FindingRecord) -> String {
    let parts = [Some(&finding.reason), finding.address.as_ref(), finding.path.as_ref()];
    parts.into_iter().flatten().map(|part| inert(part)).collect::<Vec<_>>().join("  ")
}

/// What a finding is about. With limits and a projection, its text contains the numbers.
#[derive(Debug, Clone, Copy, Default)]
pub struct Judged<'a> {
    /// The limits of the policy.
    pub limits: Option<Limits>,
    /// The change.
    pub change: Option<&'a ProjectionView<'a>>,
    /// The size of the projection, in bytes.
    pub bytes: Option<u64>,
    /// The account in which the plan acts.
    pub account: Option<&'a str>,
}

/// All findings with the same reason and effect, in words.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Explained {
    /// The stable code of the reason.
    pub reason: String,
    /// What was found: `A protected resource would be destroyed: aws_db_instance.orders`.
    pub text: String,
    /// The same with fewer places if they are long, for the first screen.
    pub brief: String,
    /// The field of the policy that allows it. `None` if a person always decides.
    pub setting: Option<&'static str>,
    /// How grave it looks.
    pub gravity: Gravity,
    /// The order within and across the levels of gravity: the lower, the graver.
    pub rank: u8,
}

impl Explained {
    /// The line of a first screen or a list. Its label is the level of gravity, so it needs no colour.
    #[must_use]
    pub fn fact(&self) -> Fact {
        match self.gravity {
            Gravity::Danger => Fact::new("danger", &self.brief, Weight::Danger),
            Gravity::Finding => Fact::new("finding", &self.brief, Weight::Notice),
            Gravity::Limit => Fact::new("limit", &self.brief, Weight::Plain),
        }
        .with_kind(FactKind::Finding)
    }

    /// The code, the text and the setting, for people who work on the policy.
    #[must_use]
    pub fn with_code(&self) -> String {
        format!("{}: {}", self.reason, self.with_setting())
    }

    /// The text with the setting.
    #[must_use]
    pub fn with_setting(&self) -> String {
        self.setting.map_or(self.text.clone(), |name| format!("{} (policy: {name})", self.text))
    }
}

/// The settings of the policy behind findings, for the details: `protect, max_changes.total`.
#[must_use]
pub fn settings(findings: &[Explained]) -> Option<String> {
    let mut names = Vec::new();
    for name in findings.iter().filter_map(|one| one.setting) {
        if !names.contains(&name) {
            names.push(name);
        }
    }
    if names.is_empty() { None } else { Some(names.join(", ")) }
}

/// The findings of a run in words, the gravest first. Without the change, they have the words of their reasons.
#[must_use]
pub fn explain_run(
    run: &Run,
    change: Option<&ProjectionView<'_>>,
    limits: Option<Limits>,
    bytes: Option<u64>,
) -> Vec<Explained> {
    explain(run.findings(), &Judged { limits, change, bytes, account: Some(run.own_account()) })
}

/// The key that sorts runs by their gravest finding. Those without a finding come last.
#[must_use]
pub fn gravest_first(gravest: Option<&Explained>) -> u8 {
    gravest.map_or(u8::MAX, |finding| finding.rank)
}

/// Explains findings, the gravest first. The least grave effects of a reason share one text.
#[must_use]
pub fn explain(findings: &[FindingRecord], judged: &Judged<'_>) -> Vec<Explained> {
    explain_up_to(EFFECTS, findings, judged)
}

/// Like [`explain`], with a text for every effect.
#[must_use]
pub fn explain_all(findings: &[FindingRecord], judged: &Judged<'_>) -> Vec<Explained> {
    explain_up_to(usize::MAX, findings, judged)
}

/// The findings with their descriptions, the gravest first.
#[must_use]
pub fn by_gravity<'f>(findings: &'f [FindingRecord], judged: &Judged<'_>) -> Vec<Described<'f>> {
    let mut all = describe(findings, judged.change, judged.account);
    all.sort_by_key(Described::rank);
    all
}

/// The findings with the same reason and the same sentence. Gravity and rank are those of the first.
struct Alike<'f> {
    code: &'f str,
    /// `None` for the words of the reason.
    sentence: Option<String>,
    gravity: Gravity,
    rank: u8,
    findings: Vec<&'f FindingRecord>,
}

fn grouped<'f>(effects: usize, findings: Vec<Described<'f>>) -> Vec<Alike<'f>> {
    let mut groups: Vec<Alike<'f>> = Vec::new();
    for described in findings {
        let (gravity, rank) = (described.gravity(), described.rank());
        let Described { finding, description, is_revision } = described;
        let code = finding.reason.as_str();
        let position =
            |sentence: &Option<String>| groups.iter().position(|one| one.code == code && one.sentence == *sentence);
        let has_room = groups.iter().filter(|one| one.code == code).count() < effects;
        let mut sentence = description.and_then(|one| {
            let grades = Vec::from_iter(one.grades.iter().map(|grade| grade.code())).join(", ");
            let sentence = Some(if grades.is_empty() { one.text } else { format!("{} ({grades})", one.text) });
            // The shared text would call a possible effect a certain one.
            (has_room || !one.is_certain && grades.is_empty() || position(&sentence).is_some()).then_some(sentence)?
        });
        if is_revision {
            sentence = Some("A new revision needs a person".to_owned());
        }
        match position(&sentence).and_then(|at| groups.get_mut(at)) {
            Some(alike) => alike.findings.push(finding),
            None => groups.push(Alike { code, sentence, gravity, rank, findings: vec![finding] }),
        }
    }
    groups
}

fn explain_up_to(effects: usize, findings: &[FindingRecord], judged: &Judged<'_>) -> Vec<Explained> {
    let explained = |Alike { code, sentence, gravity, rank, findings }: Alike<'_>| {
        let places: Vec<String> = findings
            .chunk_by(|one, next| sentence.is_some() && one.address == next.address)
            .filter_map(place)
            .collect();
        let (text, setting) = match Reason::of_code(code) {
            Some(reason @ Reason::ChangeCountExceeded) => counts(judged).unwrap_or_else(|| meaning(reason)),
            Some(reason @ Reason::ProjectionOverBudget) => size(judged).unwrap_or_else(|| meaning(reason)),
            Some(reason) => meaning(reason),
            // A newer release knows more reasons.
            None => (inert(code), None),
        };
        let (text, link) = sentence.map_or((text, ":"), |sentence| (sentence, ", in"));
        let first = |most| with_places(&text, link, &places, most);
        let brief = first((2..=PLACES).rfind(|most| first(*most).len() <= ROOM).unwrap_or(1));
        Explained { reason: inert(code), text: first(PLACES), brief, setting, gravity, rank }
    };
    grouped(effects, by_gravity(findings, judged)).into_iter().map(explained).collect()
}

/// The address and the paths of findings about one resource.
fn place(findings: &[&FindingRecord]) -> Option<String> {
    let paths = findings.iter().filter_map(|one| one.path.clone()).reduce(|all, path| all + ", " + &path);
    match (&findings.first()?.address, &paths) {
        (None, None) => None,
        (Some(one), None) | (None, Some(one)) => Some(inert(one)),
        (Some(address), Some(path)) => Some(format!("{} ({})", inert(address), inert(path))),
    }
}

fn with_places(text: &str, link: &str, places: &[String], most: usize) -> String {
    let shown = places.iter().take(most).cloned().collect::<Vec<_>>().join(", ");
    match places.len() {
        0 => text.to_owned(),
        count if count > most => format!("{text}{link} {shown} and {} more", count - most),
        _ => format!("{text}{link} {shown}"),
    }
}

/// The first sentence of the reason's description.
fn meaning(reason: Reason) -> (String, Option<&'static str>) {
    let meaning = reason.meaning().trim();
    let sentence = meaning.split_once(". ").map_or(meaning, |(first, _)| first);
    (sentence.trim_end_matches('.').to_owned(), reason.setting())
}

/// The first exceeded limit of changes.
fn counts(judged: &Judged<'_>) -> Option<(String, Option<&'static str>)> {
    let (view, max) = (judged.change?, judged.limits?.max_changes);
    let total = view.resources.iter().filter(|one| !matches!(one.actions, Actions::NoOp | Actions::Open)).count();
    let limits = [
        ("max_changes.total", "changes", total as u64, max.total),
        ("max_changes.create", "to create", view.counts.create, max.create),
        ("max_changes.update", "to change", view.counts.update, max.update),
        ("max_changes.delete", "to destroy", view.counts.delete, max.delete),
        ("max_changes.replace", "to replace", view.counts.replace, max.replace),
    ];
    let exceeded = limits.into_iter().find_map(|(setting, what, count, max)| {
        max.filter(|max| count > *max).map(|max| (setting, format!("{count} {what}, {max} allowed without a person")))
    });
    exceeded.map(|(setting, text)| (text, Some(setting)))
}

fn size(judged: &Judged<'_>) -> Option<(String, Option<&'static str>)> {
    let (bytes, budget) = (judged.bytes?, judged.limits?.projection_budget_bytes);
    let text = format!("The projection has {bytes} bytes, {budget} allowed without a person");
    Some((text, Reason::ProjectionOverBudget.setting()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn record(reason: &str, address: Option<&str>, path: Option<&str>) -> FindingRecord {
        FindingRecord { reason: reason.to_owned(), address: address.map(str::to_owned), path: path.map(str::to_owned) }
    }

    #[test]
    fn findings_with_the_same_reason_are_one_text() {
        let mut findings: Vec<FindingRecord> =
            (0..7).map(|n| record("protected-resource-deleted", Some(&format!("a.b[{n}]")), None)).collect();
        findings.push(record("access-widened", Some("c.d"), Some("policy")));
        findings.push(record("new\u{1b}", None, None));
        let texts: Vec<String> = explain(&findings, &Judged::default()).iter().map(Explained::with_setting).collect();
        let expected = [
            "A protected resource would be destroyed: a.b[0], a.b[1], a.b[2], a.b[3], a.b[4] and 2 more (policy: protect)",
            "The change widens access: c.d (policy) (policy: access_widening)",
            "new\\u{1b}",
        ];
        assert_eq!(texts, expected);
    }

    #[test]
    fn the_brief_text_counts_the_places_that_do_not_fit() {
        let findings = ["a", "b", "c"].map(|name| record("access-widened", Some(&name.repeat(90)), None));
        let explained = &explain(&findings, &Judged::default())[0];
        assert!(explained.brief.ends_with("a and 2 more") && explained.text.ends_with('c'), "{explained:?}");
    }

    #[test]
    fn every_reason_has_a_sentence() {
        for reason in Reason::ALL {
            let (text, _) = meaning(*reason);
            assert!(text.len() > 10 && !text.ends_with('.') && !text.contains('`'), "{reason}: {text}");
        }
    }
}
