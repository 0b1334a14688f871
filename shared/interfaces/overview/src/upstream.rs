//! Compares a plan with what an upstream workspace, such as staging, has applied.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::{capital, count, inert, list_some, truncate};
use plangate_findings::code;
use plangate_records::run::upstream_comparison::UpstreamComparison;
use plangate_redacted_plan::RedactedPlanView;

use crate::compare::UNKNOWN;
use crate::coverage::NOT_COMPARED;
use crate::fact::{Fact, FactKind, Weight};
use crate::items;
use crate::items::{Item, quote_line};
use crate::model::{Content, Effect, Line, Mark, Overview};

const MAX_DIFFERENCE_CHARS: usize = 500;
const MAX_NAMED_RUNS: usize = 3;
/// Each further one is compared with all later ones again.
const MAX_GUESSED_RUNS: usize = 6;

/// What one plan, or several in a row, do to a resource.
struct NetChange {
    item: Item,
    /// By place. A list can lose and gain an element at the same path.
    lines: BTreeMap<String, Vec<Line>>,
}

/// Lists how `plan` differs from the sum of the `applied` plans, which are in the order of their applies. Other actions come
/// before other values.
pub fn upstream_differences(plan: &RedactedPlanView<'_>, applied: &[RedactedPlanView<'_>]) -> Vec<String> {
    let here = net_changes([plan]);
    let there = net_changes(applied);

    let mut found = Vec::new();
    for name in BTreeSet::from_iter(here.keys().chain(there.keys())) {
        let subject = code(&name.0);
        match (here.get(name), there.get(name)) {
            (Some(own), Some(other)) if own.item.action() == other.item.action() => {
                found.extend(own.differing_values(other).into_iter().map(|text| (1, None, text)));
            }
            (Some(own), _) => {
                found.push((0, own.effect(), format!("{subject} {} only here", own.item.action().unwrap_or_default())));
            }
            (None, _) => found.push((2, None, format!("{subject} changed only there"))),
        }
    }

    found.sort_by_key(|(rank, effect, _)| (*rank, effect.unwrap_or(Effect::Read)));
    found.into_iter().map(|(.., text)| truncate(&text, MAX_DIFFERENCE_CHARS)).collect()
}

/// Returns how many of the oldest `applied` plans the workspace of `plan` seems to have already: without them, the fewest differences
/// remain. This is for the first comparison of two workspaces, before which nothing recorded what one has taken over from the other.
pub fn already_followed(plan: &RedactedPlanView<'_>, applied: &[RedactedPlanView<'_>]) -> usize {
    let starts = (0..applied.len()).rev().take(MAX_GUESSED_RUNS);
    starts.min_by_key(|start| upstream_differences(plan, applied.split_at(*start).1).len()).unwrap_or(0)
}

/// The number in a key tells a deposed object from the one in use.
fn net_changes<'p>(plans: impl IntoIterator<Item = &'p RedactedPlanView<'p>>) -> BTreeMap<(String, usize), NetChange> {
    let mut changes = BTreeMap::<_, NetChange>::new();
    for plan in plans {
        let mut seen = BTreeMap::<String, usize>::new();
        let items = items::from_plan(plan, &Overview::of(plan), &[]).into_iter();
        for item in items.filter(|item| item.action().is_some() && !matches!(item, Item::Drift(_))) {
            let key = (item.name(), *seen.entry(item.name()).and_modify(|count| *count += 1).or_default());
            let later = NetChange::new(item.without_identity());
            let net = match changes.remove(&key) {
                Some(earlier) => earlier.then(later),
                None => Some(later),
            };
            changes.extend(net.map(|net| (key, net)));
        }
    }
    changes
}

impl NetChange {
    fn new(item: Item) -> Self {
        let mut lines = BTreeMap::<_, Vec<_>>::new();
        for line in item.lines() {
            let mut line = Line { remark: None, ..line.clone() };
            if matches!(&line.content, Content::Change(_, after) if after == UNKNOWN) {
                line.content = Content::Value(UNKNOWN.to_owned());
            }
            lines.entry(item.place(&line)).or_default().push(line);
        }
        Self { item, lines }
    }

    const fn effect(&self) -> Option<Effect> {
        if let Item::Resource(resource) = &self.item { Some(resource.heading.effect) } else { None }
    }

    /// Adds a later change of the same resource. Returns `None` if it cancels this one.
    fn then(mut self, later: Self) -> Option<Self> {
        match (self.effect(), later.effect()) {
            (Some(Effect::Create), Some(Effect::Destroy)) => return None,
            (_, Some(Effect::Create | Effect::Destroy | Effect::Forget)) => return Some(later),
            (Some(Effect::Create), _) | (Some(Effect::Replace), Some(Effect::Update)) => {}
            _ => self.item = later.item,
        }

        let is_new = self.effect() == Some(Effect::Create);
        for (place, lines) in later.lines {
            let earlier = self.lines.remove(&place).unwrap_or_default();
            let net = match (earlier.as_slice(), lines.as_slice()) {
                ([earlier], [later]) => combine(earlier, later),
                // A creation has no lines for what the provider computes.
                ([], [later]) if is_new && later.is_side_effect() => Vec::new(),
                _ => [earlier, lines].concat(),
            };
            self.lines.extend((!net.is_empty()).then_some((place, net)));
        }
        (!self.lines.is_empty() || self.effect() != Some(Effect::Update)).then_some(self)
    }

    fn differing_values(&self, other: &Self) -> Vec<String> {
        let describe = |change: &Self, place: &String| match change.lines.get(place) {
            Some(lines) => list_some(lines.iter().map(quote_line), 2),
            None => "untouched".to_owned(),
        };

        let places = BTreeSet::from_iter(self.lines.keys().chain(other.lines.keys()));
        let differing = places.into_iter().filter(|place| self.lines.get(*place) != other.lines.get(*place));
        differing
            .map(|at| format!("{} is {} here, and {} there", code(at), describe(self, at), describe(other, at)))
            .collect()
    }
}

/// Joins two changes of one value. If they do not fit together, both stay, which counts as a difference.
fn combine(earlier: &Line, later: &Line) -> Vec<Line> {
    let content = match (&earlier.content, &later.content) {
        _ if earlier == later => later.content.clone(),
        (Content::Change(first, _), Content::Change(_, last)) if first == last => return Vec::new(),
        (Content::Change(first, _), Content::Change(_, last)) => Content::Change(first.clone(), last.clone()),
        (Content::Value(_), Content::Change(_, last)) if earlier.mark == Mark::Add => Content::Value(last.clone()),
        (added, removed) if added == removed && (earlier.mark, later.mark) == (Mark::Add, Mark::Remove) => {
            return Vec::new();
        }
        _ => return vec![earlier.clone(), later.clone()],
    };
    vec![Line { content, ..earlier.clone() }]
}

pub(crate) fn to_fact(comparison: &UpstreamComparison, overview: Option<&Overview>) -> Fact {
    let UpstreamComparison { name, runs, differences, differences_total, .. } = comparison;
    let mut text = format!("Same as applied in {name}");
    if *differences_total > 0 {
        text += &format!(", except: {}", differences.join("; "));
        if let more @ 1.. = differences_total.saturating_sub(differences.len() as u64) {
            text += &format!("; and {}", count(more, "more difference"));
        }
    }

    let mut detail = String::new();
    if runs.len() > 1 {
        let ids = list_some(runs.iter().map(|run| run.as_str()), MAX_NAMED_RUNS);
        detail = format!("This run combines {} runs of {name}, which were applied separately ({ids}). ", runs.len());
    }
    detail += &capital(&overview.and_then(Overview::not_compared).unwrap_or_else(|| NOT_COMPARED.to_owned()));

    let weight = if *differences_total > 0 || runs.len() > 1 { Weight::Notice } else { Weight::Plain };
    Fact { detail: inert(&detail) + ".", ..Fact::new("upstream", inert(&text), weight).with_kind(FactKind::Comparison) }
}
