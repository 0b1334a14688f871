//! Finds who loses access. It compares what each holder, such as a role or a security group, has from all resources of the plan
//! together, so access that only moves to another resource is no loss.
//!
//! ```text
//! resources ── Row ──┬── policies ──┬── Ledger ── Losses ──┬── check: the finding `access-lost`
//!                    ├── traffic ───┤                      └── its sentences, and the severity of a deletion
//!                    └── members ───┘
//! ```
//!
//! The check also reads the unchanged resources. Sentences have only the redacted plan, in which no less is lost.

mod isolation;
mod ledger;
mod members;
mod moved_ports;
mod policies;
mod row;
mod traffic;

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use plangate_findings::{Detail, Finding, FindingCode, Severity, Text};
use plangate_plan::actions::Actions;
use plangate_plan::document::Row as PlanRow;
use plangate_plan::network::ListKind;
use plangate_plan::value::Value;
use plangate_redacted_plan::Excerpts;

use crate::access::losses::ledger::Comparison;
use crate::access::losses::row::{Place, Row};
use crate::access::step_budget::StepBudget;
use crate::description::Description;
use crate::index::{Lifetimes, WorkspaceIndex};
use crate::sentence::say;
use crate::sides::{self, Change};
use crate::subject::Resource;
use crate::workspace::Workspace;

/// What the changed resources of a plan take away.
#[derive(Default)]
pub(crate) struct Losses<'r> {
    found: BTreeMap<Place<'r>, Vec<Description>>,
    reduced: BTreeMap<Place<'r>, Vec<Description>>,
    /// For each compared resource, whether everything that it had is known to stay, or is only public or personal access.
    are_dispensable: BTreeMap<&'r str, bool>,
    /// For each compared place, whether its holders had everything before that it gives them.
    are_repeated: BTreeMap<Place<'r>, bool>,
    /// The attributes that were compared for all their holders.
    compared: BTreeMap<Place<'r>, bool>,
    /// For a place that gives a connection another port and nothing else, the headline of that move.
    moves: BTreeMap<Place<'r>, Text>,
}

impl<'r> Losses<'r> {
    pub(crate) fn from_index(index: &WorkspaceIndex<'r, 'r>, budget: &StepBudget) -> Self {
        Self::new(index, [], budget)
    }

    fn new(index: &WorkspaceIndex<'r, 'r>, unchanged: impl IntoIterator<Item = Row<'r>>, budget: &StepBudget) -> Self {
        let changed =
            index.plan.resources.iter().filter(|one| one.details.deposed.is_none() && !one.actions.is_no_op());
        let resources = changed.filter(|one| gives_access(&one.kind) && !one.actions.only_reads());
        let rows = Vec::from_iter(resources.map(|one| Row::new(one, index)).chain(unchanged));
        Self::from_rows(&rows, index.lifetimes(), budget)
    }

    /// Compares one change without the rest of its plan.
    pub(crate) fn from_change(address: &'r str, change: Change<'r>, budget: &StepBudget) -> Self {
        Self::from_rows(&[Row::from_change(address, change)], &Lifetimes::default(), budget)
    }

    fn from_rows(rows: &[Row<'r>], objects: &Lifetimes, budget: &StepBudget) -> Self {
        let (mut losses, budget) = (Self::default(), budget.another());
        let mut add = |comparison| losses.add(comparison);
        policies::compare(rows, objects, &budget, &mut add);
        traffic::compare(rows, objects, &budget, &mut add);
        members::compare(rows, objects, &budget, &mut add);
        rows.iter().filter_map(|row| isolation::compare(row, objects)).for_each(add);
        losses
    }

    fn add(&mut self, comparison: Comparison<'r>) {
        let Comparison { place, lost, reduced, moved, is_understood, is_dispensable, is_repeated } = comparison;
        self.moves.extend(moved.map(|words| (place, words)));
        *self.are_dispensable.entry(place.address).or_insert(true) &= is_dispensable;
        *self.are_repeated.entry(place).or_insert(true) &= is_repeated;
        *self.compared.entry(place).or_insert(true) &= is_understood;
        if !lost.is_empty() {
            self.found.entry(place).or_default().extend(lost);
        }
        if !reduced.is_empty() {
            self.reduced.entry(place).or_default().extend(reduced);
        }
    }

    /// Says what is lost by one attribute, or by the whole resource.
    pub(crate) fn describe(&self, address: &str, attribute: Option<&str>) -> Option<Description> {
        let found: &BTreeMap<Place<'_>, _> = &self.found;
        Description::joined(found.get(&Place { address, attribute })?.clone())
    }

    /// The same for what is lost in part.
    pub(crate) fn describe_reduction(&self, address: &str, attribute: Option<&str>) -> Option<Description> {
        let reduced: &BTreeMap<Place<'_>, _> = &self.reduced;
        Description::joined(reduced.get(&Place { address, attribute })?.clone())
    }

    /// Iterates over all sentences.
    pub(crate) fn descriptions(&self) -> impl Iterator<Item = &Description> {
        self.found.values().flatten()
    }

    /// Whether the resource only gives access, and no workload loses any with it.
    pub(crate) fn is_dispensable(&self, address: &str) -> bool {
        self.are_dispensable.get(address) == Some(&true)
    }

    /// Corrects the claim that access is new if it only moves. The grades stay, because they decide who must approve.
    pub(crate) fn correct(
        &self,
        resource: &Resource<'_>,
        attribute: Option<&str>,
        mut description: Description,
    ) -> Description {
        if resource.actions == Actions::Delete {
            let is_kept = resource.kind.ends_with("_attachment")
                && self.is_dispensable(&resource.address)
                && self.describe(&resource.address, None).is_none();
            description
                .details
                .extend(is_kept.then(|| say!("kept-elsewhere", "Another resource still grants the same access")));
            return description;
        }

        let moves: &BTreeMap<Place<'_>, Text> = &self.moves;
        let moved = [attribute, None]
            .into_iter()
            .find_map(|attribute| moves.get(&Place { address: &resource.address, attribute }));
        let is_ordinary =
            !description.is_vague && description.severity().is_none_or(|one| one.is_below(Severity::High));
        if is_ordinary && let Some(words) = moved {
            description.text.reword(words.clone());
            return description;
        }

        let are_repeated: &BTreeMap<Place<'_>, bool> = &self.are_repeated;
        let found = [attribute, None]
            .into_iter()
            .find_map(|attribute| are_repeated.get(&Place { address: &resource.address, attribute }));
        if found != Some(&true) {
            return description;
        }
        if ListKind::of(&resource.kind) == Some(ListKind::Group) {
            let text = say!("rule-moves", "A security group rule moves to another address, and opens nothing new");
            return Description { text, details: Vec::new(), is_vague: false, ..description }
                .with_severity(Severity::Low);
        }
        if !resource.kind.contains("_policy") || description.is_vague {
            return description;
        }

        description.details.push(say!("granted-elsewhere", "Another resource already grants this access"));
        description.with_severity(Severity::Medium)
    }
}

/// The table of members as lines of text, for the digest of the rule set.
pub(super) fn digest_lines<'t>() -> impl Iterator<Item = &'t str> {
    members::TABLE.lines().map(str::trim)
}

/// Whether resources of a type take part in the comparison.
pub(crate) fn gives_access(kind: &str) -> bool {
    policies::reads(kind) || ListKind::of(kind).is_some() || members::reads(kind) || isolation::reads(kind)
}

/// The findings about changed attributes that were not compared because they are redacted. The checks for wider access can read
/// the copy of a secret, so they let such a change pass if it only takes access away.
fn redacted_losses<'d>(
    row: &PlanRow<'d>,
    address: &str,
    losses: &Losses<'_>,
    excerpts: &Excerpts<'_, 'd>,
) -> Vec<Finding> {
    let compared: &BTreeMap<Place<'_>, bool> = &losses.compared;
    let is_unread = |attribute: Option<&str>| {
        let values = || sides::of_projection(&excerpts.row(row, |name| attribute.is_none_or(|own| own == name)));
        compared.get(&Place { address, attribute }) == Some(&false) && values().iter().any(Value::has_redacted)
    };
    // A secret that equals the name of an attribute redacts the whole resource.
    let is_all_redacted = || sides::of_projection(&excerpts.row(row, |_| true)).iter().any(Value::is_redacted);
    if may_take_away(row) && (is_unread(None) || is_all_redacted()) {
        return vec![Finding::about(FindingCode::AccessLost, row.object())];
    }

    let [before, after] = sides::of_row(&row.difference(), &[]);
    let names = before.differing(&after).into_iter().filter(|name| is_unread(Some(name)));
    names.map(|name| Finding::about(FindingCode::AccessLost, row.object()).attribute(name)).collect()
}

/// Adds the findings `access-lost` and `access-reduced`. It also corrects those that are about less than they seem: a list of rules that becomes empty
/// without a loss, and the deletion of what unchanged resources give too.
pub(crate) fn check(workspace: &Workspace<'_, '_>, budget: &StepBudget, findings: &mut Vec<Finding>) {
    let Workspace { document, projection, excerpts, .. } = workspace;
    let rows = document.planned().rows.iter().filter(|row| !row.actions.is_no_op() && !row.is_deposed());
    let changed: Vec<_> = rows.filter(|row| gives_access(&row.kind)).collect();
    if !changed.iter().any(|row| may_take_away(row)) {
        return;
    }

    let Some(index) = workspace.index() else { return findings.push(Finding::plan(FindingCode::GuardrailError)) };
    let objects = workspace.kinds().flat_map(|(_, objects)| objects);
    let unchanged = objects.filter(|object| object.row.actions.is_no_op() && gives_access(&object.row.kind));
    let losses = Losses::new(index, unchanged.map(|object| Row::from_unchanged(object, workspace)), budget);
    let displayed = |address| projection.addresses().displayed(address);

    findings.retain(|finding| {
        let attribute = finding.detail.as_ref().and_then(Detail::attribute);
        let place = Place {
            address: finding.address_in_use().map_or("", |one| projection.addresses().displayed(one)),
            attribute,
        };
        let is_about_rules = finding.reason == FindingCode::ServiceStopped
            && attribute.is_some_and(|name| ListKind::BLOCKS.contains(&name));
        !(is_about_rules && losses.compared.get(&place) == Some(&true) && !losses.found.contains_key(&place))
    });

    let reported = BTreeSet::from_iter(findings.iter().filter_map(Finding::address_in_use).map(str::to_owned));
    for row in changed.iter().filter(|row| row.actions == Actions::Update && !reported.contains(row.address.as_ref())) {
        findings.extend(redacted_losses(row, projection.addresses().displayed(&row.address), &losses, excerpts));
    }

    let visible = LazyCell::new(|| Losses::from_index(index, budget));
    let removals = findings
        .iter_mut()
        .filter(|one| matches!(one.reason, FindingCode::ProtectedDeleted | FindingCode::ProtectedReplaced));
    for removal in removals.filter(|one| one.detail.is_none()) {
        let address = removal.address_in_use().map_or("", |one| projection.addresses().displayed(one));
        if losses.is_dispensable(address) && !visible.is_dispensable(address) {
            removal.detail = Some(Detail::AccessStays);
        }
    }

    let addresses = BTreeMap::from_iter(changed.iter().map(|row| (displayed(&row.address), row.address.as_ref())));
    for Place { address, attribute } in losses.found.keys().copied() {
        let is_minor = |losses: &Losses<'_>| {
            losses.describe(address, attribute).is_some_and(|one| one.severity() == Some(Severity::Medium))
        };
        let detail = match (is_minor(&losses) && !is_minor(&visible), attribute.map(str::to_owned)) {
            (true, name) => Some(name.map_or(Detail::MinorLoss, Detail::MinorLossIn)),
            (false, name) => name.map(Detail::Attribute),
        };
        let Some(address) = addresses.get(address) else { continue };
        findings.push(Finding { detail, ..Finding::at(FindingCode::AccessLost, *address) });
    }
    for Place { address, attribute } in losses.reduced.keys().filter(|place| !losses.found.contains_key(place)) {
        let detail = attribute.map(|name| Detail::Attribute(name.to_owned()));
        findings.extend(
            addresses.get(address).map(|own| Finding { detail, ..Finding::at(FindingCode::AccessReduced, *own) }),
        );
    }
}

/// Spares a plan that only changes tags, or adds rules, a second reading.
fn may_take_away(row: &PlanRow<'_>) -> bool {
    match row.actions {
        Actions::Create => ListKind::of(&row.kind) != Some(ListKind::Group),
        Actions::Update if row.unknown().is_clear() => {
            let [before, after] = sides::of_row(&row.difference(), &[]);
            before.differing(&after).iter().any(|name| !matches!(*name, "description" | "tags" | "tags_all"))
        }
        _ => true,
    }
}

/// The distinct strings of a value. `None` if one is unknown or redacted.
fn visible_texts<'v>(value: &'v Value<'_>) -> Option<BTreeSet<&'v str>> {
    (!value.has_unseen()).then(|| value.texts().collect())
}
