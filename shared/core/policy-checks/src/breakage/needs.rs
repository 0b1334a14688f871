//! Finds the needs that a plan creates without meeting them, and those that it stops meeting.
//!
//! A need that was not met before is no finding, because something outside the workspace must meet it. It is the same need as long as
//! the same caller wants the same of the same object, whichever resource says so.

mod policies;
mod requests;
mod traffic;

use std::cell::{LazyCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;

use plangate_base::hashing::HashMap;
use plangate_catalog::need::Need;
use plangate_findings::{Finding, FindingCode, Parties};
use plangate_plan::clauses::Subject as _;
use plangate_plan::clauses::values::entered;
use plangate_plan::value::Value;

use self::policies::Grants;
use self::traffic::Traffic;
use super::clauses::Scope;
use super::record;
use crate::access::StepBudget;
use crate::access::losses::gives_access;
use crate::workspace::{Kept, Object, Side, Workspace};

/// Who wants what, of which object.
type Key = [String; 3];

/// One thing that a reference needs, on one side of the plan.
struct Demand<'w, 'm, 'd> {
    key: Key,
    /// `None` if something that decides it cannot be read.
    is_met: Option<bool>,
    parties: Parties,
    /// The resources that meet it, and after them the others that decide it.
    involved: Vec<&'w Object<'m, 'd>>,
}

/// The requests on which policies are asked. The others can have no finding, and would use up the steps in a large workspace.
#[derive(Clone, Copy)]
enum Focus<'f, 'w, 'm, 'd> {
    /// Those that a change can reach, also through a policy before the apply.
    Changes(&'f Judge<'w, 'm, 'd>),
    Keys(&'f BTreeSet<Key>),
}

/// A resource with needs.
struct Holder<'w, 'm, 'd> {
    object: &'w Object<'m, 'd>,
    needs: &'w [Need],
    /// Only the attributes that the needs read.
    values: Kept<'m>,
}

/// What is known about one side.
struct Judge<'w, 'm, 'd> {
    workspace: &'w Workspace<'m, 'd>,
    side: Side,
    budget: StepBudget,
    /// By the address of their holder.
    of_roles: RefCell<HashMap<&'m str, Rc<Grants<'w, 'm, 'd>>>>,
    of_targets: RefCell<HashMap<&'m str, Rc<Grants<'w, 'm, 'd>>>>,
    traffic: Traffic<'w, 'm, 'd>,
}

pub(super) fn check(workspace: &Workspace<'_, '_>, budget: &StepBudget) -> Vec<Finding> {
    let needs_of = |kind| plangate_catalog::find(kind).map_or(&[][..], |entry| &entry.needs);
    let objects = workspace.kinds().filter(|(kind, _)| !needs_of(kind).is_empty()).flat_map(|(_, objects)| objects);
    let holders: Vec<_> =
        objects.map(|object| Holder { object, needs: needs_of(object.kind), values: Kept::default() }).collect();
    let hops = workspace.kinds().flat_map(|(kind, _)| needs_of(kind)).flat_map(Need::paths).flat_map(|path| &path.hops);
    let passed = BTreeSet::from_iter(hops.map(|(kind, _)| kind.as_str()));
    let mut deciding = workspace.kinds().filter(|(kind, _)| matters(kind) || passed.contains(kind));
    if holders.is_empty() || !deciding.any(|(_, objects)| objects.iter().any(Object::may_break)) {
        return Vec::new();
    }

    let [before, after] = [Side::Before, Side::After].map(|side| Judge::new(workspace, side, budget));
    let each = || holders.iter().flat_map(|holder| holder.needs.iter().map(move |need| (holder, need)));

    let mut unmet = Vec::new();
    // The guesses come last, because they only add what is not yet named.
    for (holder, need) in each().filter(|(_, need)| !need.is_guess).chain(each().filter(|(_, need)| need.is_guess)) {
        let mut demands = after.demands(holder, need, Focus::Changes(&before)).unwrap_or_default();
        demands.retain(|demand| demand.is_met == Some(false));
        if !demands.is_empty() {
            unmet.push((holder, need, demands));
        }
    }
    if unmet.is_empty() {
        return Vec::new();
    }

    let keys: BTreeSet<_> = unmet.iter().flat_map(|(_, _, demands)| demands).map(|one| one.key.clone()).collect();
    let old = each().flat_map(|(holder, need)| before.demands(holder, need, Focus::Keys(&keys)).unwrap_or_default());
    let old: BTreeMap<_, _> = old.map(|demand| (demand.key.clone(), demand)).collect();

    let (mut findings, mut named) = (Vec::new(), BTreeSet::new());
    for (holder, need, demands) in unmet {
        let was_readable = LazyCell::new(|| before.demands(holder, need, Focus::Keys(&BTreeSet::new())).is_some());
        let mut reported = BTreeSet::new();
        for demand in demands {
            let former = old.get(&demand.key);
            let is_news = former.map_or_else(|| *was_readable, |old| old.is_met == Some(true));
            let is_repeated = is_news && !named.insert(demand.key.clone()) && need.is_guess;
            // One missing action is enough to name.
            if is_news && !is_repeated && reported.insert((demand.parties.what.clone(), demand.parties.at)) {
                findings.extend(finding(workspace, holder.object, need, demand, former));
            }
        }
    }
    findings
}

/// A finding stands at the change that causes it.
fn finding<'w, 'm, 'd>(
    workspace: &Workspace<'m, 'd>,
    holder: &'w Object<'m, 'd>,
    need: &Need,
    demand: Demand<'w, 'm, 'd>,
    former: Option<&Demand<'w, 'm, 'd>>,
) -> Option<Finding> {
    let granted = former.iter().flat_map(|old| old.involved.iter().copied());
    let place = granted.chain([holder]).chain(demand.involved).find(|object| object.may_break())?;
    let is_own = place.address() == holder.address();

    let mut parties = Parties { was_met: former.is_some(), ..demand.parties };
    if !is_own {
        parties.who.get_or_insert_with(|| workspace.displayed(holder));
        parties.at = None;
    }
    let attribute = if is_own { need.to.attribute(need.each.as_ref()) } else { "" };
    Some(record::finding(FindingCode::AccessMissing, place, attribute, [holder.kind, &need.id], parties))
}

fn matters(kind: &str) -> bool {
    let has_part =
        plangate_catalog::find(kind).is_some_and(|entry| !entry.needs.is_empty() || entry.resource_policy.is_some());
    has_part || gives_access(kind) || traffic::matters(kind)
}

impl<'w, 'm, 'd> Judge<'w, 'm, 'd> {
    fn new(workspace: &'w Workspace<'m, 'd>, side: Side, budget: &StepBudget) -> Self {
        Self {
            workspace,
            side,
            budget: budget.another(),
            of_roles: RefCell::default(),
            of_targets: RefCell::default(),
            traffic: Traffic::new(workspace, side),
        }
    }

    /// `None` if the resource may have other demands, which cannot be read. Those before the apply could then be any.
    fn demands(
        &self,
        holder: &Holder<'w, 'm, 'd>,
        need: &Need,
        focus: Focus<'_, 'w, 'm, 'd>,
    ) -> Option<Vec<Demand<'w, 'm, 'd>>> {
        let Self { workspace, side, .. } = *self;
        let object = holder.object;
        let mut all = Vec::new();
        // A guess is only about objects of the workspace, and this spares most plans the reading of all policies.
        let is_idle = need.is_guess && need.kind.as_ref().is_some_and(|kind| workspace.all(kind).is_empty());
        if is_idle || !object.exists(side) {
            return Some(all);
        }

        let resource = holder.values.get_or_read(side, || {
            let attributes: BTreeSet<_> = holder.needs.iter().flat_map(Need::attributes).collect();
            workspace.read(object, |name| attributes.contains(name))
        });
        let passed = RefCell::default();
        let top = Scope { workspace, object: None, side, resource, block: resource, former: None, visited: &passed };
        let blocks = need.each.as_ref().map(|each| Vec::from_iter(top.values(each).into_iter().flat_map(entered)));
        for block in blocks.as_deref().unwrap_or(std::slice::from_ref(resource)) {
            let visited = passed.clone();
            let scope = Scope { block, visited: &visited, ..top };
            let targets = scope.values(&need.to);
            let applies = if targets.is_empty() { Some(false) } else { scope.holds(&need.state) };
            let is_off = || need.unless.as_ref().is_some_and(|clauses| scope.holds(clauses) == Some(true));
            if applies == Some(false) || is_off() {
                continue;
            }
            // A hop has no value for an object outside the workspace, on either side.
            let is_unread = need.to.hops.is_empty() && targets.iter().any(Value::is_unseen);
            if side == Side::Before && (applies.is_none() || is_unread || has_unseen_role(scope, need)) {
                return None;
            }
            if applies.is_none() {
                continue;
            }

            for (position, target) in targets.iter().enumerate() {
                let demands = match need.groups {
                    Some(_) => self.traffic.demands(scope, need, target),
                    None => self.requests(scope, object, need, (position, target), focus),
                };
                all.extend(demands.into_iter().map(|mut demand| {
                    demand.involved.extend(visited.borrow().iter());
                    demand
                }));
            }
        }
        Some(all)
    }
}

fn has_unseen_role(scope: Scope<'_, '_, '_, '_>, need: &Need) -> bool {
    need.role.iter().chain(&need.groups).any(|path| scope.values(path).iter().any(Value::is_unseen))
}
