//! Finds changes that remove a safeguard, stop or disrupt a service, or reduce monitoring, by the kind of an attribute and the
//! direction of its change.

mod direction;
mod documents;
mod expiry;
mod google_roles;
mod images;
mod loss;
mod quantity;
mod sentences;
mod table;
mod targets;
mod tls;

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};

use plangate_catalog::harm::{Direction, HarmRule, SettingOf};
use plangate_findings::{Detail, Finding, FindingCode};
use plangate_plan::actions::Actions;
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::value::Value;
use plangate_policy::{AccessWidening, Policy};
use plangate_secrets::RedactionPolicy;

use crate::access::StepBudget;
use crate::description::Description;
use crate::harm::documents::Content;
use crate::harm::loss::Loss;
pub(crate) use crate::harm::table::Entries;
use crate::reference_types::is_proven_to_fit;
use crate::resolved_policies::ResolvedPolicies;
use crate::sides;
use crate::sides::Change;
use crate::subject::SubjectKey;

pub(super) use table::Tables;

/// Fields that tell which block of a list becomes which.
const NAMES: [&str; 8] =
    ["name", "rule_name", "id", "device_name", "log_type", "path_pattern", "region_name", "origin_id"];

/// Adds a finding for each attribute of the `rows` with a harmful change. Returns the objects that are disabled.
pub(super) fn check<'m, 'd>(
    document: &'m PlanDocument<'d>,
    rows: &[&'m Row<'d>],
    policies: &ResolvedPolicies<'_, 'd>,
    policy: &Policy,
    redactions: &RedactionPolicy,
    budget: &StepBudget,
    findings: &mut Vec<Finding>,
) -> BTreeSet<SubjectKey<'m>> {
    let is_denied = |reason: FindingCode| {
        if reason.is_harm() { policy.deny_harm } else { policy.access_widening == AccessWidening::Deny }
    };
    let budget = budget.another();
    let (mut tables, mut disabled) = (Tables::default(), BTreeSet::new());
    let new_objects = LazyCell::new(|| new_objects(document));
    let new_in_google = LazyCell::new(|| google_roles::NewObjects::of(document));
    for row in rows.iter().copied().filter(|row| row.actions.counted().is_some() || row.actions.replaces()) {
        let entries = tables.of(&row.kind);
        if row.actions == Actions::Create && !entries.is_setting {
            continue;
        }
        // What a major version is depends on the engine.
        let needs_all = entries.all.iter().any(|entry| entry.change == Direction::Upgrade);
        let difference = policies.applied(row, if needs_all { row.change() } else { row.difference() });
        let [before, after] = sides::of_row(&difference, &redactions.paths_for(&row.kind));
        let is_new = |owner: &SettingOf| {
            is_proven_to_fit(document, row, &owner.attribute)
                || owner
                    .kind
                    .as_ref()
                    .is_some_and(|kind| new_objects.contains(&identity(kind, &owner.attribute, &after)))
        };
        let is_for_new_in_google = || {
            let owner = google_roles::owner(&row.kind).or_else(|| entries.owner?.kind.as_deref());
            owner.is_some_and(|owner| new_in_google.has_owner(owner, &after))
        };
        if row.actions == Actions::Create && (entries.owner.is_some_and(is_new) || is_for_new_in_google()) {
            continue;
        }
        let change = Change { kind: &row.kind, actions: &row.actions, before: &before, after: &after };
        let found = harms(change, entries, &budget);
        disabled.extend(found.iter().any(|harm| harm.disables).then_some(row.object()));
        // Each finding is described by searching the whole resource again.
        let denied = found.into_iter().filter(|harm| is_denied(harm.reason)).map(|harm| (harm.reason, harm.attribute));
        findings.extend(BTreeSet::from_iter(denied).into_iter().map(|(reason, attribute)| Finding {
            detail: attribute.map(Detail::Attribute),
            ..Finding::about(reason, row.object())
        }));
    }
    disabled
}

/// Returns the objects that a plan disables. No budget decides that, and the evaluation reports one that is spent.
pub(super) fn disabled_objects<'m>(
    document: &'m PlanDocument<'_>,
    policy: &Policy,
    redactions: &RedactionPolicy,
) -> BTreeSet<SubjectKey<'m>> {
    let rows: Vec<_> = document.planned().rows.iter().collect();
    StepBudget::run(|budget| {
        check(document, &rows, &ResolvedPolicies::default(), policy, redactions, budget, &mut Vec::new())
    })
    .found
}

/// The identities of the resources that the plan creates.
fn new_objects(document: &PlanDocument<'_>) -> BTreeSet<String> {
    let created = document.planned().rows.iter().filter(|row| row.actions == Actions::Create);
    created.filter_map(|row| Some(identity(&row.kind, "name", &row.change().after?))).collect()
}

/// Type, region and name of the object that `attribute` names.
fn identity(kind: &str, attribute: &str, resource: &Value<'_>) -> String {
    format!("{kind} {} {}", resource.get("region").to_json(), resource.get(attribute).to_json())
}

/// Says what happens to the attribute `path`, or to the whole resource.
pub(super) fn describe(
    change: Change<'_>,
    entries: &Entries,
    reason: FindingCode,
    path: Option<&str>,
    budget: &StepBudget,
) -> Option<Description> {
    let unseen = |reason| {
        Description::unseen(match reason {
            FindingCode::SafeguardRemoved => "remove a safeguard",
            FindingCode::ServiceStopped => "stop a service",
            FindingCode::MonitoringReduced => "reduce monitoring",
            FindingCode::AccessLost => "take access away",
            FindingCode::ServiceDisrupted => "disrupt a service",
            _ => "widen access",
        })
    };
    let found = harms(change, entries, budget).into_iter();
    let found = found.filter(|harm| harm.reason == reason && harm.attribute.as_deref() == path);
    Description::joined(found.map(|harm| harm.description.unwrap_or_else(|| unseen(reason))).collect())
        .or_else(|| (reason.is_harm() && reason != FindingCode::AccessLost).then(|| unseen(reason)))
}

/// Describes every harm of a change that can be seen.
pub(super) fn describe_all(change: Change<'_>, entries: &Entries, budget: &StepBudget) -> Vec<Description> {
    harms(change, entries, budget).into_iter().filter_map(|harm| harm.description).collect()
}

/// One harmful change.
struct Harm {
    reason: FindingCode,
    attribute: Option<String>,
    /// `None` if the direction cannot be seen.
    description: Option<Description>,
    /// Whether it switches the object itself off.
    disables: bool,
}

fn harms(change: Change<'_>, entries: &Entries, budget: &StepBudget) -> Vec<Harm> {
    let Change { actions, before, after, .. } = change;
    let mut search = Search { entries, change, budget, found: Vec::new() };
    let whole = |direction: Direction| {
        let entry = entries.all.iter().find(|entry| entry.change == direction)?;
        Harm::new(entry, change, &[], Some(Loss::new("removed")))
    };
    match actions {
        Actions::Delete => search.found.extend(whole(Direction::Deleted)),
        // A new object loses nothing, but a new setting of an existing object can do harm.
        Actions::Create if !entries.is_setting => {}
        _ => {
            if *actions != Actions::Update {
                search.found.extend(whole(Direction::Created));
            }
            search.fields(&[], before, after);
        }
    }

    // An unknown object may be new, so the harm is only possible.
    if *actions == Actions::Create && entries.owner.is_some_and(|owner| *after.get(&owner.attribute) == Value::Unknown)
    {
        search.found.iter_mut().for_each(|harm| harm.description = None);
    }
    search.found
}

impl Harm {
    /// `None` if the rule reports nothing.
    fn new(rule: &'static HarmRule, change: Change<'_>, path: &[&str], loss: Option<Loss>) -> Option<Self> {
        let reason = rule.reason?;
        let description = loss.map(|loss| sentences::describe(rule, change, path, &loss));
        let disables = description.is_some() && rule.disables && *change.actions == Actions::Update;
        Some(Self { reason, attribute: path.first().map(|name| (*name).to_owned()), description, disables })
    }
}

/// Visits the parts in which both sides of a resource differ.
struct Search<'s> {
    entries: &'s Entries,
    change: Change<'s>,
    budget: &'s StepBudget,
    found: Vec<Harm>,
}

impl Search<'_> {
    fn fields(&mut self, path: &[&str], before: &Value<'_>, after: &Value<'_>) {
        for name in before.differing(after) {
            let [old, new] = [before, after].map(|side| side.get_or_unseen(name));
            // A block with a name and a value is a setting with this name.
            let setting = [before, after].into_iter().find_map(|side| match side.get("name") {
                // Only a rule for all settings applies to one whose name is not known.
                name if name.is_unseen() => Some("*"),
                name => name.text(),
            });
            if name == "value"
                && !path.is_empty()
                && [before, after].into_iter().any(|side| side.get("name").is_redacted())
            {
                self.add_redacted_setting(path);
            }
            let names = match setting {
                // Helm's `persistence.enabled` is a path.
                Some(setting) if name == "value" && self.change.kind == "helm_release" => setting.split('.').collect(),
                Some(setting) if name == "value" && !path.is_empty() => vec![setting],
                _ => vec![name],
            };
            self.value(&[path, &names].concat(), old, new);
        }
    }

    fn value(&mut self, path: &[&str], before: &Value<'_>, after: &Value<'_>) {
        if before.is_empty() && after.is_empty() {
            return;
        }
        let (outages, others): (Vec<_>, Vec<_>) =
            self.entries.at(path).into_iter().partition(|one| one.reason.is_some_and(FindingCode::is_outage));
        let entry = others.into_iter().find(|one| direction::reads(&one.change, before, after));
        // Whatever the provider computes is unknown in a new object. But a size that a schedule omits becomes zero.
        let is_computed = *after == Value::Unknown && *self.change.actions != Actions::Update;
        if is_computed && entry.is_none_or(|entry| entry.change != Direction::SetZero) {
            return;
        }
        if entry.is_some_and(|entry| entry.change == Direction::Ignored) {
            return;
        }

        let count = self.found.len();
        let is_settled = entry.is_some_and(|entry| self.judge(entry, path, before, after));

        // An outage must not hide another harm at or below the same path, nor repeat it. A replacement is an outage by itself.
        let has_harm = self.found.len() > count;
        let is_repeated = |outage: &HarmRule| has_harm && matches!(outage.change, Direction::Loses(_));
        if *self.change.actions == Actions::Update {
            for outage in
                outages.into_iter().filter(|one| direction::reads(&one.change, before, after) && !is_repeated(one))
            {
                self.judge(outage, path, before, after);
            }
        }
        if is_settled {
            return;
        }

        match documents::parse(self.change, path, [before, after]) {
            Content::Parsed([old, new]) => self.blocks(path, &old, &new),
            Content::Redacted => self.add_redacted_setting(path),
            Content::NoDocument => self.blocks(path, before, after),
        }
    }

    /// A setting changes whose name is redacted, so it can be any of the catalog.
    fn add_redacted_setting(&mut self, path: &[&str]) {
        if *self.change.actions == Actions::Update {
            let attribute = path.first().map(|name| (*name).to_owned());
            self.found.push(Harm {
                reason: FindingCode::SafeguardRemoved,
                attribute,
                description: None,
                disables: false,
            });
        }
    }

    /// Returns whether the entry settles the value, so that its parts need no visit.
    fn judge(&mut self, entry: &'static HarmRule, path: &[&str], before: &Value<'_>, after: &Value<'_>) -> bool {
        let is_plain = |side: &Value<'_>| side.as_list().iter().all(|one| one.fields().is_empty());
        if !direction::reads_unseen(&entry.change)
            && [before, after].into_iter().any(|side| is_plain(side) && side.has_unseen())
        {
            if direction::can_lose(&entry.change, before, after) {
                self.found.extend(Harm::new(entry, self.change, path, None));
            }
            return true;
        }

        let loss = direction::loss(entry, self.change, path, before, after, self.budget);
        // A redacted filter or status can make a rule delete more.
        let is_harm = loss.is_some()
            || entry.change == Direction::Expiry
                && !after.is_empty()
                && (before.has_redacted() || after.has_redacted());
        if is_harm {
            self.found.extend(Harm::new(entry, self.change, path, loss));
        }
        is_harm
    }

    fn blocks(&mut self, path: &[&str], before: &Value<'_>, after: &Value<'_>) {
        for (old, new) in pairs(before, after) {
            self.fields(path, old, new);
        }
    }
}

/// The changed blocks of a list, each with its successor. A block that only joins or leaves others has no pair,
/// unless it is a setting with a value.
fn pairs<'v>(before: &'v Value<'v>, after: &'v Value<'v>) -> Vec<(&'v Value<'v>, &'v Value<'v>)> {
    let [old, new] =
        [before, after].map(|side| Vec::from_iter(side.as_list().iter().filter(|one| !one.fields().is_empty())));
    if old.is_empty() || new.is_empty() {
        return old.into_iter().map(|one| (one, after)).chain(new.into_iter().map(|one| (before, one))).collect();
    }
    let changed = |own: &[&'v Value<'v>], other: &[&Value<'_>]| -> Vec<&'v Value<'v>> {
        let kept: BTreeSet<String> = other.iter().map(|one| one.to_json()).collect();
        own.iter().copied().filter(|one| !kept.contains(&one.to_json())).collect()
    };
    let name =
        |block: &Value<'_>| NAMES.iter().map(|name| block.get(name)).find(|one| !one.is_empty()).map(Value::to_json);
    let mut successors: BTreeMap<_, Vec<_>> = BTreeMap::new();
    changed(&new, &old).into_iter().rev().for_each(|one| successors.entry(name(one)).or_default().push(one));
    let (mut pairs, mut gone) = (Vec::new(), Vec::new());
    for one in changed(&old, &new) {
        match successors.get_mut(&name(one)).and_then(Vec::pop) {
            Some(successor) => pairs.push((one, successor)),
            None if one.field("value").is_some() => pairs.push((one, &Value::Null)),
            None => gone.push(one),
        }
    }
    // A new name must not hide what else changes.
    let (settings, others): (Vec<_>, Vec<_>) =
        successors.into_values().flatten().partition(|one| one.field("value").is_some());
    pairs.extend(gone.into_iter().zip(others));
    pairs.extend(settings.into_iter().map(|one| (&Value::Null, one)));
    pairs
}
