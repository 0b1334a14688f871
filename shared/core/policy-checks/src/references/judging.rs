//! Turns references and answers into findings.

use std::cell::{OnceCell, RefCell};
use std::collections::{BTreeMap, BTreeSet};

use plangate_base::hashing::{HashMap, HashSet};
use plangate_catalog::lookups;
use plangate_catalog::name::Collision;
use plangate_catalog::reference::Needed;
use plangate_findings::{BrokenReference, Detail, Finding, FindingCode, ReferenceProblem};
use plangate_plan::actions::Actions;
use plangate_plan::address::block_of_address;
use plangate_plan::document::{Answer, Lookup, REGION_FACT, Row};

use super::earlier::EarlierChanges;
use super::named::{self, Target, Use};
use super::survey::{Change, Survey};
use crate::objects::collision;
use crate::workspace::{Object, Workspace};

/// An object that a change relies on, and that its workspace does not manage.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OutsideObject {
    pub noun: &'static str,
    /// As in the redacted plan, and not escaped.
    pub name: String,
    /// What the name belongs to, such as the engine of a version.
    pub owner: Option<String>,
    /// What the account has said about it, if that is no finding.
    pub remark: Option<&'static str>,
}

/// Adds the findings about references, and returns what the plan relies on. The account's own objects come first.
pub(crate) fn check<'m>(
    workspace: &Workspace<'m, '_>,
    account: Option<&'m str>,
    earlier: &'m EarlierChanges,
    findings: &mut Vec<Finding>,
) -> Vec<OutsideObject> {
    let judge = Judge {
        survey: Survey::new(workspace, account),
        earlier,
        opaque: OnceCell::new(),
        dependencies: RefCell::default(),
        changes: OnceCell::new(),
    };
    let has_answers = !workspace.document.facts().answers.is_empty();
    // Another workspace's claim says more than that the name is taken.
    let claimed =
        findings.iter().filter(|one| one.reason == FindingCode::SameObject).filter_map(|one| one.address.clone());
    let claimed: HashSet<String> = claimed.collect();

    let mut outside: Vec<(bool, OutsideObject)> = Vec::new();
    let mut positions = HashMap::default();
    for change in judge.survey.changes() {
        for one in judge.survey.uses(change) {
            let ownership = judge.survey.ownership(change, &one.target);
            if !ownership.is_outside() {
                findings.extend(judge.unordered(change, &one, &ownership.creators));
                continue;
            }
            if !one.target.is_complete() {
                continue;
            }

            let answer = has_answers.then(|| judge.answer(judge.survey.lookup_of_use(change, &one))).flatten();
            let problem = judge.problem(change, &one, answer);
            let is_final = || !ownership.redacted.after && !judge.may_come(change, &one.target);
            let problem = problem.filter(|(problem, _)| *problem == ReferenceProblem::Elsewhere || is_final());
            let remark = if problem.is_some() { None } else { remark(&one, answer) };
            findings.extend(
                problem.map(|problem| {
                    finding(FindingCode::ReferenceBroken, change, (&one.attribute, &one.target), problem)
                }),
            );

            let owner = one.target.owner().map(str::to_owned);
            let Target { kind, id } = one.target;
            let position = *positions.entry((&kind.noun, id.name.clone(), owner.clone())).or_insert(outside.len());
            match outside.get_mut(position) {
                Some((_, listed)) => listed.remark = listed.remark.or(remark),
                None => {
                    let is_of_aws = kind.is_offered || id.account.as_deref() == Some(super::owners::AWS_ACCOUNT);
                    outside.push((is_of_aws, OutsideObject { noun: &kind.noun, name: id.name, owner, remark }));
                }
            }
        }
        if has_answers {
            findings.extend(judge.in_use(change));
            if !claimed.contains(&*change.row.address) {
                findings.extend(judge.taken(change));
            }
        }
    }
    outside.sort_by_key(|(is_of_aws, _)| *is_of_aws);
    outside.into_iter().map(|(_, object)| object).collect()
}

/// A problem, and its cause.
type Problem = (ReferenceProblem, String);

struct Judge<'w, 'm, 'd> {
    survey: Survey<'w, 'm, 'd>,
    earlier: &'m EarlierChanges,
    /// The changes that can create or remove objects which the plan does not show.
    opaque: OnceCell<Vec<&'m Row<'d>>>,
    /// By block.
    dependencies: RefCell<BTreeMap<String, Option<BTreeSet<&'m str>>>>,
    /// By address.
    changes: OnceCell<HashMap<&'m str, Change<'m, 'd>>>,
}

impl<'m, 'd> Judge<'_, 'm, 'd> {
    fn answer(&self, lookup: Option<Lookup>) -> Option<&'m Answer> {
        self.survey.workspace.document.facts().answers.get(&lookup?.key)
    }

    fn problem(&self, change: Change<'m, 'd>, one: &Use, answer: Option<&Answer>) -> Option<Problem> {
        if one.needed == Needed::Perhaps {
            return None;
        }
        let facts = if let Some(Answer::Exists(facts)) = answer { Some(facts) } else { None };
        let region = one.target.id.region.as_ref().or_else(|| facts?.get(REGION_FACT)?.first());
        if one.same_region
            && one.is_new
            && let Some(region) = region
            && self.survey.location(change).region.is_some_and(|own| own != *region)
        {
            return Some((ReferenceProblem::Elsewhere, region.clone()));
        }
        if answer == Some(&Answer::Missing) && one.is_new {
            return Some((ReferenceProblem::Missing, String::new()));
        }

        let facts = facts?;
        if one.is_new {
            for (name, fact) in &one.target.kind.facts {
                if let Some(state) =
                    facts.get(name).into_iter().flatten().find(|value| fact.unusable.contains_key(*value))
                {
                    return Some((ReferenceProblem::Unusable, state.clone()));
                }
            }
        }
        let Answer::Exists(of_partner) = self.answer(self.survey.lookup_of_partner(change, one))? else { return None };
        let disagrees = |name: &&String| {
            facts.get(*name).zip(of_partner.get(*name)).is_some_and(|(own, other)| own.is_disjoint(other))
        };
        Some((ReferenceProblem::Unfit, one.target.kind.facts.keys().find(disagrees)?.clone()))
    }

    /// The engine orders resources by their references, and a text is none.
    fn unordered(&self, change: Change<'m, 'd>, one: &Use, creators: &[&Object<'m, 'd>]) -> Option<Finding> {
        if one.needed != Needed::ToApply || !one.is_new {
            return None;
        }
        let own_block = block_of_address(&change.row.address);
        let may_wait = |creator: &&Object<'_, '_>| {
            let block = block_of_address(creator.address());
            block == own_block || self.may_wait_for(change, &block)
        };
        if creators.iter().any(may_wait) {
            return None;
        }

        // An object of that name can exist in another place.
        let changes = self.changes.get_or_init(|| self.survey.changes().map(|one| (&*one.row.address, one)).collect());
        let own = self.survey.location(change);
        let is_here = |creator: &&&Object<'_, '_>| {
            changes.get(creator.address()).is_some_and(|other| self.survey.location(*other) == own)
                && own.has(&one.target)
        };
        let creator = self.survey.workspace.displayed(creators.iter().find(is_here)?);
        Some(finding(
            FindingCode::ReferenceBroken,
            change,
            (&one.attribute, &one.target),
            (ReferenceProblem::Unordered, creator),
        ))
    }

    fn taken(&self, change: Change<'m, 'd>) -> Vec<Finding> {
        let taken = self.survey.new_names(change).into_iter().filter_map(|((attribute, target), lookup)| {
            if !matches!(self.answer(Some(lookup))?, Answer::Exists(_)) || self.may_go(&target) {
                return None;
            }
            let [_, after] = named::sides(change.shown, |_| true);
            let overwrites = collision(&change.row.kind, &after) == Collision::Overwrites;
            let reason = if overwrites { FindingCode::SameObject } else { FindingCode::ApplyMayFail };
            Some(finding(reason, change, (attribute, &target), (ReferenceProblem::Taken, String::new())))
        });
        taken.collect()
    }

    fn in_use(&self, change: Change<'m, 'd>) -> Option<Finding> {
        let ((attribute, target), lookup) = self.survey.deleted(change)?;
        let is_used = *self.answer(Some(lookup))? == Answer::InUse && !self.may_go(&target);
        is_used.then(|| {
            finding(FindingCode::ApplyMayFail, change, (attribute, &target), (ReferenceProblem::InUse, String::new()))
        })
    }

    /// Whether something can create or repair an object before `change` needs it.
    fn may_come(&self, change: Change<'m, 'd>, target: &Target) -> bool {
        let makers = self.opaque().iter().filter(|row| row.actions != Actions::Delete);
        self.earlier.may_affect(target)
            || makers.into_iter().any(|row| self.may_wait_for(change, &block_of_address(&row.address)))
    }

    /// Whether something can remove an object or its users.
    fn may_go(&self, target: &Target) -> bool {
        self.earlier.may_affect(target) || self.opaque().iter().any(|row| row.actions != Actions::Create)
    }

    fn opaque(&self) -> &[&'m Row<'d>] {
        self.opaque.get_or_init(|| {
            let document = self.survey.workspace.document;
            let with_provisioner: HashSet<&String> =
                document.facts().provisioners.iter().map(|(block, _)| block).collect();
            let changed =
                document.planned().rows.iter().filter(|row| !row.actions.is_no_op() && !row.actions.only_reads());
            let is_opaque = |row: &&Row<'_>| {
                lookups().is_opaque(&row.kind) || with_provisioner.contains(&block_of_address(&row.address))
            };
            changed.filter(is_opaque).collect()
        })
    }

    /// It may, unless the files of the configuration show otherwise.
    fn may_wait_for(&self, change: Change<'m, 'd>, block: &str) -> bool {
        let Some(flows) = &self.survey.workspace.document.facts().flows else { return true };
        let own = block_of_address(&change.row.address);
        // A provisioner of the resource itself runs after its creation.
        if own == block {
            return false;
        }
        let mut known = self.dependencies.borrow_mut();
        known
            .entry(own)
            .or_insert_with_key(|own| flows.dependencies.of(own))
            .as_ref()
            .is_none_or(|all| all.contains(block))
    }
}

fn remark(one: &Use, answer: Option<&Answer>) -> Option<&'static str> {
    match answer? {
        Answer::Missing => Some("does not exist yet"),
        Answer::NotChecked => Some("not checked"),
        Answer::Exists(facts) => facts.keys().find_map(|name| one.target.kind.facts.get(name)?.remark.as_deref()),
        Answer::InUse => None,
    }
}

fn finding(
    reason: FindingCode,
    change: Change<'_, '_>,
    (attribute, target): (&str, &Target),
    (problem, cause): Problem,
) -> Finding {
    let broken = BrokenReference { attribute: attribute.to_owned(), object: target.digest(), problem, cause };
    Finding::about(reason, change.row.object()).with(Detail::Reference(broken.into()))
}
