//! Finds the addresses of one plan that name the same object.

use plangate_base::hashing::{HashMap, HashSet};
use plangate_catalog::name::Collision;
use plangate_findings::{Detail, Finding, FindingCode};
use plangate_plan::actions::Actions;
use plangate_plan::document::Row;
use plangate_redacted_plan::RedactedPlan;

use crate::objects::names::{Name, Namer, collision, family, policy_type};
use crate::sides;

/// What an address does with an object.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Role {
    Keeps,
    Changes,
    Creates,
    Imports,
    Destroys,
    Forgets,
    /// It is the bucket or the queue of a policy. Its `policy` also repeats what another address sets.
    Shows,
}

#[derive(Debug, Clone, Copy)]
struct Holder {
    /// The position among the rows.
    row: usize,
    role: Role,
}

/// The findings about the rows of a plan.
pub(super) fn findings<'d>(rows: &[Row<'d>], namer: &Namer<'_, 'd>, projection: &RedactedPlan) -> Vec<Finding> {
    // Most resources of a plan stay, and are of a kind of which nothing changes.
    let changed = rows.iter().filter(|row| !row.actions.is_no_op() || row.is_imported());
    let families: HashSet<&str> = changed.filter_map(|row| family(&row.kind)).collect();
    let is_related = |row: &&Row<'_>| {
        [family(&row.kind), policy_type(&row.kind)].into_iter().flatten().any(|family| families.contains(family))
    };
    let rows: Vec<&Row<'_>> = rows.iter().filter(is_related).collect();

    let mut findings = Vec::new();
    for holders in shared(&rows, namer) {
        for (holder, other) in conflicts(holders, &rows) {
            let (Some(row), Some(other_row)) = (rows.get(holder.row), rows.get(other.row)) else { continue };
            if other.role == Role::Shows && row.actions != Actions::Create {
                continue;
            }
            let finding = |reason| Finding::about(reason, row.object());
            let is_replacement = holder.row == other.row && row.actions == Actions::CreateThenDelete;
            let fails = || {
                let [_, after] = sides::of_projection(&namer.excerpt(row));
                collision(&row.kind, &after) == Collision::Fails
            };
            findings.push(if is_replacement && fails() {
                finding(FindingCode::ApplyMayFail).with(Detail::CreatedFirst)
            } else {
                let is_freed = other.role == Role::Destroys && holder.row != other.row && other_row.actions.replaces();
                let relation = if is_freed { Detail::FreedBy } else { Detail::SameAs };
                let other = projection.addresses().displayed(&other_row.address);
                finding(FindingCode::SameObject).with(relation(other.to_owned()))
            });
        }
    }
    findings
}

/// Pairs each holder of one object that gets a finding with the holder that the finding names.
fn conflicts(mut holders: Vec<Holder>, rows: &[&Row<'_>]) -> Vec<(Holder, Holder)> {
    holders.sort_by_key(|holder| holder.role);
    let (deposed, in_use): (Vec<_>, Vec<_>) =
        holders.into_iter().partition(|holder| rows.get(holder.row).is_some_and(|row| row.is_deposed()));

    let pairs = in_use
        .iter()
        .enumerate()
        .filter_map(|(position, holder)| Some((*holder, *in_use.get(usize::from(position == 0))?)));
    let mut pairs = Vec::from_iter(pairs.filter(|(holder, other)| is_reported(holder.role, other.role)));

    // A deposed object only adds a conflict, and never takes the place of another holder.
    let Some(&first) = in_use.first() else { return pairs };
    let address = |holder: Holder| rows.get(holder.row).map(|row| &row.address);
    for leftover in deposed {
        let affects_first = is_reported(first.role, leftover.role);
        let deletes_successor = affects_first && leftover.role == Role::Destroys && address(leftover) == address(first);
        if deletes_successor || is_reported(leftover.role, first.role) {
            pairs.push((leftover, first));
        } else if affects_first {
            pairs.push((first, leftover));
        }
    }
    pairs
}

/// Whether an address in `role` gets a finding, if the first other holder has the role `other`.
fn is_reported(role: Role, other: Role) -> bool {
    match role {
        Role::Keeps | Role::Forgets | Role::Shows => false,
        Role::Changes => other != Role::Destroys && other != Role::Forgets,
        Role::Creates => true,
        // An object moves to another type in this way.
        Role::Imports => other != Role::Forgets,
        // A new address gets the finding about a deletion beside it.
        Role::Destroys => matches!(other, Role::Keeps | Role::Changes),
    }
}

/// The holders of each object that has several.
fn shared<'d>(rows: &[&Row<'d>], namer: &Namer<'_, 'd>) -> impl Iterator<Item = Vec<Holder>> {
    let mut objects: HashMap<Name, Vec<Holder>> = HashMap::with_capacity_and_hasher(rows.len(), Default::default());
    for (position, row) in rows.iter().enumerate() {
        let [before, after] = namer.of_row(row);
        // An ordinary replacement frees its name before it takes it again.
        let is_handed_on = row.actions == Actions::DeleteThenCreate && before == after;
        if !is_handed_on && let Some(before) = before {
            let role = if row.actions.destroys() { Role::Destroys } else { Role::Forgets };
            objects.entry(before).or_default().push(Holder { row: position, role });
        }
        if let Some(after) = after {
            objects.entry(after).or_default().push(Holder { row: position, role: role_after(row) });
        }
        if let Some(policy) = namer.own_policy(row) {
            objects.entry(policy).or_default().push(Holder { row: position, role: Role::Shows });
        }
    }
    objects.into_values().filter(|holders| holders.len() > 1)
}

fn role_after(row: &Row<'_>) -> Role {
    if row.actions.creates() {
        Role::Creates
    } else if row.is_imported() {
        Role::Imports
    } else if row.actions.is_no_op() {
        Role::Keeps
    } else {
        Role::Changes
    }
}
