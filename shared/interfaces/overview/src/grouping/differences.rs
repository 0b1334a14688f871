//! Names the workspaces whose change is not the common one, and how it differs.

use std::cmp::{Ordering, Reverse};
use std::collections::BTreeSet;

use plangate_base::display::{capital, count, inert, list_some};
use plangate_base::hashing::{HashMap, HashSet};
use plangate_findings::{FindingCode, Severity, code};

use super::input::GroupInput;
use super::shared::{SharedItem, VaryingLine, variants};
use super::workspace_names::WorkspaceNames;
use crate::coverage::NOT_COMPARED;
use crate::fact::{Fact, FactKind, Weight};
use crate::findings::Finding;
use crate::group::split;
use crate::items::{Item, quote, quote_line};
use crate::model::{Content, Line, Mark};

/// The sections have all differences. The first screen names this many.
const MAX_NAMED_DIFFERENCES: usize = 6;
const MAX_LISTED: usize = 3;

#[derive(Default)]
pub(super) struct Differences {
    pub(super) facts: Vec<Fact>,
    pub(super) outliers: Vec<usize>,
}

pub(super) fn find(
    items: &[SharedItem],
    runs: &[GroupInput<'_>],
    compared: Vec<usize>,
    names: &WorkspaceNames<'_>,
) -> Differences {
    if compared.len() < 2 {
        return Differences::default();
    }

    let severities = compared
        .iter()
        .filter_map(|at| Some((*at, severities_by_address(&runs.get(*at)?.judgement.effects))))
        .collect();
    let mut search =
        Search { names, compared, severities, unusual: Vec::new(), varying: Vec::new(), has_common_item: false };
    let changes = items.iter().filter(|shared| shared.item.action().is_some());
    for mut forms in split(changes.collect(), |shared| shared.item.name()) {
        forms.sort_by_key(|form| Reverse(form.workspaces.len()));
        search.compare_forms(&forms);
    }

    let outliers: BTreeSet<usize> = search.unusual.iter().flat_map(|(workspaces, _)| workspaces).copied().collect();
    let outliers = Vec::from_iter(outliers);
    let weight = if outliers.is_empty() { Weight::Plain } else { Weight::Notice };
    let mut headline = row("compared", search.headline(items, &outliers), weight);
    headline.detail = not_compared(runs, &search.compared);
    Differences { facts: std::iter::once(headline).chain(search.into_facts()).collect(), outliers }
}

fn row(label: &'static str, text: String, weight: Weight) -> Fact {
    Fact::new(label, text, weight).with_kind(FactKind::Comparison)
}

fn not_compared(runs: &[GroupInput<'_>], compared: &[usize]) -> String {
    let gaps = compared.iter().filter_map(|at| runs.get(*at)?.overview?.not_compared());
    let mut text = match Vec::from_iter(BTreeSet::from_iter(gaps)).as_slice() {
        [] => NOT_COMPARED.to_owned(),
        [gaps] => gaps.clone(),
        [gaps, ..] => format!("{gaps}, among others"),
    };

    let unread = list_some(runs.iter().filter(|run| run.plan.is_none()).map(|run| run.workspace), MAX_LISTED);
    if !unread.is_empty() {
        text += &format!(". Too large to compare: {unread}");
    }
    capital(&text) + "."
}

struct Search<'s> {
    names: &'s WorkspaceNames<'s>,
    compared: Vec<usize>,
    /// For each run, how grave the change of each resource is.
    severities: HashMap<usize, HashMap<String, Severity>>,
    /// What only some workspaces do.
    unusual: Vec<(Vec<usize>, String)>,
    /// The values of common items that differ, without one being usual.
    varying: Vec<String>,
    has_common_item: bool,
}

impl Search<'_> {
    /// Compares the ways in which one resource changes. The most common form is the first.
    fn compare_forms(&mut self, forms: &[&SharedItem]) {
        let present: HashSet<usize> = forms.iter().flat_map(|form| &form.workspaces).copied().collect();
        let absent = self.compared.len() - present.len();
        let common = forms.first().filter(|form| form.workspaces.len() > absent.max(1));
        self.has_common_item |= common.is_some();

        for (index, form) in forms.iter().enumerate() {
            if index > 0 || common.is_none() {
                let other = forms.get(usize::from(index == 0)).map(|other| &other.item);
                self.unusual.push((form.workspaces.clone(), describe(form, other)));
            }
            let known = self.unusual.len();
            form.varying_lines().for_each(|line| self.compare_values(&form.item, &line));
            if self.unusual.len() == known && form.varying_lines().next().is_some() {
                self.compare_severities(form);
            }
        }

        if absent > 0
            && let Some(common) = common
        {
            let others = self.compared.iter().copied().filter(|index| !present.contains(index));
            self.unusual.push((others.collect(), format!("{} does not change", code(&common.item.name()))));
        }
    }

    fn compare_values(&mut self, item: &Item, varying: &VaryingLine<'_>) {
        let place = code(&item.place(varying.line));
        if varying.shared_new_value().is_some() {
            return self.compare_directions(&place, &varying.cells);
        }
        // Without the attribute or the resource, all end alike. A list does not, if it loses another element.
        if varying.line.mark == Mark::Remove && !varying.line.path.ends_with(']') {
            return;
        }

        let (usual, unusual) = self.split_usual(&varying.cells);
        let elsewhere = match by_new_value(&usual).as_slice() {
            [] => return,
            [(value, _)] => value.clone(),
            all @ [(value, _), ..] => {
                let values = all.iter().map(|(value, at)| format!("{value} in {}", self.names.list(at, 1)));
                self.varying
                    .extend(varying.has_different_new_values().then(|| format!("{place} is {}", list_some(values, 2))));
                format!("like {value}")
            }
        };
        for (value, workspaces) in by_new_value(&unusual) {
            self.unusual.push((workspaces, format!("{place} is {value} (usually {elsewhere})")));
        }
    }

    /// The same new value is an increase in one workspace, and a decrease or a downgrade in another.
    fn compare_directions(&mut self, place: &str, cells: &[Cell<'_>]) {
        let going = |way| Vec::from_iter(cells.iter().copied().filter(|(_, value)| direction(value) == Some(way)));
        let (rising, falling) = (going(Ordering::Less), going(Ordering::Greater));
        if rising.is_empty() || falling.is_empty() {
            return;
        }

        let (unusual, elsewhere) = if rising.len() < falling.len() { (rising, "falls") } else { (falling, "rises") };
        for (value, workspaces) in variants(&unusual) {
            self.unusual.push((workspaces, format!("{place} is {} (elsewhere it {elsewhere})", quote(value))));
        }
    }

    /// The same new value can open one workspace's resource, and leave another's as it is.
    fn compare_severities(&mut self, form: &SharedItem) {
        let address = form.item.name();
        let severity = |workspace: &usize| self.severities.get(workspace)?.get(&address).copied();
        let mut groups = split(form.workspaces.clone(), severity);
        // Of two equally common ones, the graver is the unusual one.
        groups.sort_by_key(|group| {
            Reverse((group.len(), group.first().and_then(severity).map(Severity::sort_key).ok_or(())))
        });

        let words = |group: &[usize]| match group.first().and_then(severity) {
            Some(severity) => format!("a {severity} finding"),
            None => "no finding".to_owned(),
        };
        let Some((usual, others)) = groups.split_first() else { return };
        let texts = others.iter().map(|group| {
            (
                group.clone(),
                format!("the change of {} has {} (elsewhere {})", code(&address), words(group), words(usual)),
            )
        });
        self.unusual.extend(Vec::from_iter(texts));
    }

    /// Separates the values that follow the strictest pattern which many of them follow. Without one, none is unusual.
    fn split_usual<'c>(&self, cells: &[Cell<'c>]) -> (Vec<Cell<'c>>, Vec<Cell<'c>>) {
        let patterns: [fn(&str, &str, &str) -> String; 3] = [
            |_, _, after| after.to_owned(),
            |workspace, _, after| after.replace(workspace, "\n"),
            |_, before, after| new_words(before, after),
        ];

        for pattern in patterns {
            let mut groups = split(cells.to_vec(), |&(workspace, value)| match value {
                Content::Change(before, after) => pattern(self.names.get(workspace), before, after),
                Content::Value(value) => pattern(self.names.get(workspace), "", value),
                Content::Rows(_) => String::new(),
            });
            groups.sort_by_key(|group| Reverse(group.len()));
            if let Some((usual, others)) = groups.split_first()
                && usual.len() > 1
                && usual.len() * 4 >= cells.len()
            {
                let mut others = others.concat();
                others.sort_by_key(|(workspace, _)| *workspace);
                return (usual.clone(), others);
            }
        }
        (cells.to_vec(), Vec::new())
    }

    fn headline(&self, items: &[SharedItem], outliers: &[usize]) -> String {
        let total = self.compared.len();
        let is_usual = |workspace: &usize| outliers.binary_search(workspace).is_err();
        let usual = total - outliers.len();
        let same = if !self.varying.is_empty() {
            format!("Similar change in {usual} workspaces, with different values")
        } else if items.iter().any(|item| item.is_uncompared && item.workspaces.iter().any(is_usual)) {
            format!("Similar change in {usual} workspaces, with unknown or redacted values")
        } else {
            format!("Same change in {usual} workspaces")
        };
        let names = list_some(outliers.iter().map(|index| self.names.get(*index)), MAX_LISTED);

        match outliers.len() {
            0 => same,
            differing if total - differing < 2 || !self.has_common_item => {
                let names = list_some(self.compared.iter().map(|index| self.names.get(*index)), MAX_LISTED);
                format!("These {total} workspaces have different changes: {names}")
            }
            1 => format!("{same}; {names} differs"),
            differing => format!("{same}; these {differing} differ: {names}"),
        }
    }

    /// The rarest difference comes first, and one workspace with many does not displace the others.
    fn into_facts(self) -> Vec<Fact> {
        let mut seen = HashMap::<&[usize], usize>::default();
        let mut unusual = Vec::from_iter(self.unusual.iter().map(|(workspaces, text)| {
            let earlier = seen.entry(workspaces).or_default();
            *earlier += 1;
            (*earlier, workspaces, text)
        }));
        unusual.sort_by_key(|(earlier, workspaces, _)| (*earlier, workspaces.len()));

        let total = unusual.len() + self.varying.len();
        let unusual = unusual.into_iter().map(|(_, workspaces, text)| {
            row("differs", format!("In {}: {text}", self.names.list(workspaces, MAX_LISTED)), Weight::Notice)
        });
        let varying = self.varying.iter().take(MAX_LISTED).map(|text| row("differs", text.clone(), Weight::Plain));

        let mut facts = Vec::from_iter(unusual.chain(varying).take(MAX_NAMED_DIFFERENCES));
        if let more @ 1.. = total - facts.len() {
            facts.push(row(
                "differs",
                format!("The diff shows {}", count(more as u64, "more difference")),
                Weight::Notice,
            ));
        }
        facts
    }
}

type Cell<'c> = (usize, &'c Content);

/// Leaves out the findings that depend only on a workspace's policy.
fn severities_by_address(findings: &[Finding]) -> HashMap<String, Severity> {
    // Less access is as severe as more access, and would hide that the same value has opposite effects.
    let is_described = |code: &String| {
        FindingCode::of_code(code).is_some_and(|one| one.is_described() && one != FindingCode::AccessReduced)
    };
    let mut severities = HashMap::default();
    // The most severe finding comes first.
    for finding in findings.iter().filter(|finding| finding.reasons.iter().any(is_described)) {
        for subject in &finding.subjects {
            severities.entry(inert(&subject.address)).or_insert(finding.severity);
        }
    }
    severities
}

/// Quotes each distinct new value, with its workspaces, the most common first. The old value is quoted if they share it.
fn by_new_value(cells: &[Cell<'_>]) -> Vec<(String, Vec<usize>)> {
    let mut equal = split(cells.to_vec(), |&(_, value)| match value {
        Content::Change(_, new) | Content::Value(new) => new.as_str(),
        Content::Rows(_) => "",
    });
    equal.sort_by_key(|same| Reverse(same.len()));

    let quoted = equal.iter().filter_map(|same| {
        let text = match same.first()?.1 {
            first @ Content::Change(_, new) if same.iter().any(|(_, value)| *value != first) => {
                quote(&Content::Value(new.clone()))
            }
            first => quote(first),
        };
        Some((text, same.iter().map(|(workspace, _)| *workspace).collect()))
    });
    quoted.collect()
}

/// Compares the old value with the new one, if they differ only in their numbers, as two sizes or two versions do.
fn direction(value: &Content) -> Option<Ordering> {
    let Content::Change(before, after) = value else { return None };
    let words = |text: &str| text.replace(|c: char| c.is_ascii_digit() || c == '.', "");
    // A longer number is an id.
    let numbers = |text: &str| -> Option<Vec<u32>> {
        text.split(|c: char| !c.is_ascii_digit())
            .filter(|part| !part.is_empty())
            .map(|part| part.parse().ok())
            .collect()
    };
    (words(before) == words(after)).then_some(numbers(before)?.cmp(&numbers(after)?))
}

/// What a change adds to a value: `1.2` for both `a:1.1 → a:1.2` and `b:1.1 → b:1.2`.
fn new_words(before: &str, after: &str) -> String {
    let is_separator = |c: char| !c.is_alphanumeric() && c != '.';
    let known: HashSet<&str> = before.split(is_separator).collect();
    Vec::from_iter(after.split(is_separator).filter(|word| !known.contains(word))).join(" ")
}

/// Says what `form` does that the `other` form of the same resource does not.
fn describe(form: &SharedItem, other: Option<&Item>) -> String {
    let item = &form.item;
    let whole = format!("{} {}", code(&item.name()), item.action().unwrap_or_default());
    let other = other.filter(|other| other.action() == item.action());
    let theirs: HashMap<&str, &Line> =
        other.iter().flat_map(|other| other.lines()).map(|line| (line.path.as_str(), line)).collect();
    let varying: HashSet<&str> = form.varying_lines().map(|varying| varying.line.path.as_str()).collect();

    let mut lines = item.lines();
    let paths: HashSet<&str> = lines.iter().map(|line| line.path.as_str()).collect();
    lines.retain(|line| theirs.get(line.path.as_str()) != Some(line));
    lines.retain(|line| other.is_some() || matches!(line.content, Content::Change(..)) && !line.is_side_effect());
    lines.sort_by_key(|line| theirs.contains_key(line.path.as_str()) && line.short().is_some());

    let own = lines.into_iter().map(|line| {
        let value = if varying.contains(line.path.as_str()) {
            "varies".to_owned()
        } else {
            quote_line(&without_rows_of(line, theirs.get(line.path.as_str()).copied()))
        };
        format!("{} {value}", code(&line.path))
    });
    let missing = other.iter().flat_map(|other| other.lines()).filter(|line| !paths.contains(line.path.as_str()));
    let changes = list_some(own.chain(missing.map(|line| format!("no change of {}", code(&line.path)))), MAX_LISTED);
    if changes.is_empty() { whole } else { format!("{whole}, with {changes}") }
}

/// Reduces a text of several lines to those that the `other` text lacks.
fn without_rows_of(line: &Line, other: Option<&Line>) -> Line {
    let mut line = line.clone();
    if let (Content::Rows(rows), Some(Content::Rows(theirs))) = (&mut line.content, other.map(|other| &other.content)) {
        let theirs: HashSet<_> = theirs.iter().collect();
        rows.retain(|row| !theirs.contains(row));
    }
    line
}
