//! Finds the constraints of the catalog that a change breaks.

use std::borrow::Cow;
use std::cell::{LazyCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};

use plangate_catalog::constraint::Constraint;
use plangate_catalog::terms::Clauses;
use plangate_findings::{Finding, Parties};
use plangate_plan::clauses::Subject as _;
use plangate_plan::clauses::values::{blocks_at, key_of};
use plangate_plan::value::Value;

use super::clauses::Scope;
use super::record;
use crate::access::StepBudget;
use crate::workspace::{Object, Side, Workspace};

/// More blocks than AWS allows in a firewall. Each removed block is compared with each new one.
const MAX_RENAMED: usize = 200;

pub(super) fn check(workspace: &Workspace<'_, '_>, budget: &StepBudget) -> Vec<Finding> {
    let mut findings = Vec::new();
    let changed_kinds = workspace.kinds().filter(|(_, objects)| objects.iter().any(Object::is_changed));
    let changed_kinds = BTreeSet::from_iter(changed_kinds.map(|(kind, _)| kind));
    if changed_kinds.is_empty() {
        return findings;
    }

    for (kind, objects) in workspace.kinds() {
        let constraints = plangate_catalog::find(kind).map_or(&[][..], |entry| &entry.constraints);
        let reads_changed = |constraint: &&Constraint| {
            constraint.paths().flat_map(|path| &path.hops).any(|(other, _)| changed_kinds.contains(other.as_str()))
        };
        let [for_changed, for_unchanged] =
            [Vec::from_iter(constraints), constraints.iter().filter(reads_changed).collect()].map(|constraints| {
                (BTreeSet::from_iter(constraints.iter().flat_map(|one| one.attributes())), constraints)
            });

        for object in objects.iter().filter(|object| object.exists(Side::After)) {
            let (attributes, constraints) = if object.is_changed() { &for_changed } else { &for_unchanged };
            if constraints.is_empty() {
                continue;
            }
            let sides = workspace.read(object, |name| attributes.contains(name));
            let is_same = matches!(&sides, [before, after] if before == after);
            for constraint in constraints {
                let case = Case { workspace, object, constraint, sides: &sides };
                let found = if !is_same || reads_changed(constraint) { case.findings(budget) } else { Vec::new() };
                findings.extend(if found.is_empty() { Vec::from_iter(case.possible_harm()) } else { found });
            }
        }
    }
    findings
}

/// One constraint, and one resource.
struct Case<'c, 'w, 'm, 'd> {
    workspace: &'w Workspace<'m, 'd>,
    object: &'w Object<'m, 'd>,
    constraint: &'c Constraint,
    sides: &'c [Value<'m>; 2],
}

impl<'m> Case<'_, '_, 'm, '_> {
    fn findings(&self, budget: &StepBudget) -> Vec<Finding> {
        let Self { workspace, object, constraint, sides: [before, after] } = *self;
        let has_former = object.exists(Side::Before);
        if constraint.was.is_some() && !has_former {
            return Vec::new();
        }

        let (old, new) = (LazyCell::new(|| self.blocks(before)), &*self.blocks(after));
        let old = || &**old;
        let visited = RefCell::default();
        let former = |block| Scope {
            workspace,
            object: None,
            side: Side::Before,
            resource: before,
            block,
            former: None,
            visited: &visited,
        };
        let holds = |clauses: &Clauses, scope: Scope<'_, '_, '_, '_>| scope.holds(clauses) == Some(true);

        // AWS has accepted what is already there, or it has never worked.
        let old_evidence = LazyCell::new(|| {
            let bad = old().iter().map(former).filter(|scope| has_former && holds(&constraint.state, *scope));
            Vec::from_iter(bad.map(|scope| scope.evidence(&constraint.state)))
        });
        let pairs = LazyCell::new(|| Pairs::new(old(), new, constraint.each.is_some()));
        let is_broken = |block: &Value<'m>, partner: Option<&Value<'m>>| {
            let partner = partner.map(|block| Scope { block, ..former(before) });
            let scope = Scope {
                workspace,
                object: Some(object),
                side: Side::After,
                resource: after,
                block,
                former: partner.as_ref(),
                visited: &visited,
            };
            holds(&constraint.state, scope)
                && match (&constraint.was, partner) {
                    (Some(was), partner) => partner.is_some_and(|partner| holds(was, partner)),
                    (None, _) => {
                        let evidence = scope.evidence(&constraint.state);
                        !old_evidence.iter().any(|old| evidence.is_subset(old))
                    }
                }
        };
        // A block that is gone is taken to be renamed if none of the new ones does its job.
        let is_renamed = LazyCell::new(|| {
            let is_weaker = |old: &&Value<'m>| pairs.added.iter().all(|new| is_broken(new, Some(old)));
            if constraint.was.is_none() {
                return false;
            }
            if pairs.added.len().saturating_mul(pairs.removed.len()) > MAX_RENAMED * MAX_RENAMED {
                budget.give_up();
                return false;
            }
            pairs.removed.iter().any(is_weaker)
        });

        let mut findings = Vec::new();
        for (position, block) in new.iter().enumerate() {
            visited.borrow_mut().clear();
            let is_found = match has_former.then(|| pairs.partner(block)) {
                None => is_broken(block, None),
                Some(Some(partner)) => is_broken(block, Some(partner)),
                Some(None) => is_broken(block, Some(&Value::Null)) || key_of(block).is_some() && *is_renamed,
            };
            findings.extend(is_found.then(|| self.finding(position, &visited.borrow())).flatten());
        }
        findings
    }

    /// The blocks of a side that the constraint judges one by one, or else that side.
    fn blocks<'v>(&self, side: &'v Value<'m>) -> Cow<'v, [Value<'m>]> {
        match &self.constraint.each {
            Some(each) => blocks_at(side, &each.names).into(),
            None => std::slice::from_ref(side).into(),
        }
    }

    /// An unknown or redacted value can hide a lock-out, so it must not make a plan eligible. The finding says only that there may be one.
    fn possible_harm(&self) -> Option<Finding> {
        let Self { workspace, object, constraint, sides: [_, after] } = *self;
        // A new object's `id` and computed blocks are unknown, and hide nothing.
        let is_computed = |value: &Value<'_>| *value == Value::Unknown && !object.exists(Side::Before);
        let hides = |value: &Value<'_>| value.has_unseen() && !is_computed(value);
        if !constraint.reason.is_harm()
            || !object.is_changed()
            || !constraint.attributes().any(|name| hides(after.get_or_unseen(name)))
        {
            return None;
        }
        let changed = object.changed_attributes();
        let attribute = constraint.attributes().find(|name| changed.iter().any(|one| one == name))?;

        let visited = RefCell::default();
        let is_undecided = self.blocks(after).iter().any(|block| {
            let scope = Scope {
                workspace,
                object: None,
                side: Side::After,
                resource: after,
                block,
                former: None,
                visited: &visited,
            };
            scope.holds(&constraint.state).is_none()
        });
        let parties = Parties { is_open: true, ..Parties::default() };
        is_undecided
            .then(|| record::finding(constraint.reason, object, attribute, [object.kind, &constraint.id], parties))
    }

    /// It stands at the resource that changes, which can be one that the constraint only reads.
    fn finding(&self, position: usize, visited: &[&Object<'_, '_>]) -> Option<Finding> {
        let Self { workspace, object, constraint, sides: [before, after] } = *self;
        let rule = [object.kind, &constraint.id];
        if before == after || !object.is_changed() {
            let parties = Parties { who: Some(workspace.displayed(object)), ..Parties::default() };
            return Some(record::finding(
                constraint.reason,
                visited.iter().find(|one| one.is_changed())?,
                "",
                rule,
                parties,
            ));
        }

        let (term, _) = constraint.state.0.last()?;
        let attribute = term.paths().first()?.attribute(constraint.each.as_ref());
        let at = constraint.text.contains(super::sentences::BLOCK).then_some(position);
        Some(record::finding(constraint.reason, object, attribute, rule, Parties { at, ..Parties::default() }))
    }
}

/// The blocks of both sides, paired by their names.
struct Pairs<'p, 'm> {
    /// The resource, if it is judged as a whole.
    whole: Option<&'p Value<'m>>,
    old: BTreeMap<String, &'p Value<'m>>,
    removed: Vec<&'p Value<'m>>,
    added: Vec<&'p Value<'m>>,
}

impl<'p, 'm> Pairs<'p, 'm> {
    fn new(old: &'p [Value<'m>], new: &'p [Value<'m>], are_blocks: bool) -> Self {
        // A block without a name, or with a redacted one, can only be the partner of a single other.
        let is_single = matches!((old, new), ([old], [new]) if key_of(old).is_none() && key_of(new).is_none());
        let whole = if !are_blocks || is_single { old.first() } else { None };

        let by_key = |blocks: &'p [Value<'m>]| {
            BTreeMap::from_iter(blocks.iter().filter_map(|block| Some((key_of(block)?, block))))
        };
        let (old, new) = (by_key(old), by_key(new));
        let only_in = |own: &BTreeMap<String, &'p Value<'m>>, other: &BTreeMap<String, &'p Value<'m>>| {
            Vec::from_iter(own.iter().filter(|(key, _)| !other.contains_key(*key)).map(|(_, block)| *block))
        };
        Self { whole, removed: only_in(&old, &new), added: only_in(&new, &old), old }
    }

    fn partner(&self, block: &Value<'m>) -> Option<&'p Value<'m>> {
        self.whole.or_else(|| self.old.get(&key_of(block)?).copied())
    }
}
