//! Names the resources that still use a disabled object, and those in other plans that use a destroyed or disabled one. The redacted
//! plan has the users of a destroyed object in the same plan.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::list_some;
use plangate_findings::{Detail, Finding, FindingCode, code};
use plangate_plan::actions::Actions;
use plangate_plan::document::{PlanDocument, Row};
use plangate_policy::Policy;
use plangate_redacted_plan::{Excerpt, Excerpts, Mentions, Names, RedactedPlan, Shown};

use crate::harm;
use crate::subject::SubjectKey;
use crate::workspace::Workspace;

const MAX_NAMED_USERS: usize = 3;

/// Adds a finding for each of the `disabled` objects that has users.
pub(super) fn check(workspace: &Workspace<'_, '_>, disabled: &BTreeSet<SubjectKey<'_>>, findings: &mut Vec<Finding>) {
    let Workspace { document, projection, excerpts, .. } = workspace;
    let rows = &document.planned().rows;
    let mut names = Names::default();
    for (index, row) in rows.iter().enumerate().filter(|(_, row)| disabled.contains(&row.object())) {
        names.add(index, &row.kind, &excerpts.row(row, |_| true).attributes);
    }
    let Some(search) = names.into_search() else { return };

    let mut users = BTreeMap::<usize, Vec<String>>::new();
    for (index, row) in rows.iter().enumerate().filter(|(_, row)| remains(row)) {
        let used = search.used_in(&excerpts.row(row, |_| true).attributes, |attribute| attribute.after.as_ref());
        for object in used.into_iter().filter(|object| *object != index) {
            users.entry(object).or_default().push(code(projection.addresses().displayed(&row.address)));
        }
    }
    findings.extend(users.into_iter().filter_map(|(object, users)| Some(finding(rows.get(object)?.object(), users))));
}

fn remains(row: &Row<'_>) -> bool {
    !matches!(row.actions, Actions::Delete | Actions::Forget) && !row.actions.only_reads() && !row.is_deposed()
}

fn finding(subject: SubjectKey<'_>, users: Vec<String>) -> Finding {
    Finding::about(FindingCode::ServiceDisrupted, subject).with(Detail::UsedBy(list_some(users, MAX_NAMED_USERS)))
}

/// The type and the id of an object.
type Identity = (String, String);

/// An object that a plan destroys or disables.
struct RemovedObject {
    address: String,
    deposed: Option<String>,
    identity: Option<Identity>,
}

/// What one plan takes away, and what its resources mention. It has only visible values and redacted addresses.
#[derive(Default)]
pub struct PlanUsage {
    account: Option<String>,
    /// `names` refers to them by position.
    removed: Vec<RemovedObject>,
    names: Names,
    managed: BTreeSet<Identity>,
    mentions: Vec<(String, Mentions)>,
}

impl PlanUsage {
    /// Returns nothing if the policy allows harmful changes.
    pub fn new(document: &PlanDocument<'_>, projection: &RedactedPlan, policy: &Policy, account: Option<&str>) -> Self {
        let mut usage = Self { account: account.map(str::to_owned), ..Self::default() };
        if !policy.deny_harm {
            return usage;
        }
        let Ok(redactions) = policy.withhold() else { return usage };
        let excerpts = Excerpts::new(document, &redactions, projection.secrets());
        let disabled = harm::disabled_objects(document, policy, &redactions);

        for row in &document.planned().rows {
            let excerpt = excerpts.row(row, |_| true);
            let address = projection.addresses().displayed(&row.address).to_owned();
            if !row.is_deposed() {
                usage.managed.extend(identity(&excerpt));
            }
            let can_be_used =
                !plangate_catalog::is_disposable(&row.kind) && !plangate_catalog::has_foreign_arn(&row.kind);
            if (row.actions.destroys() && can_be_used) || disabled.contains(&row.object()) {
                usage.names.add(usage.removed.len(), &row.kind, &excerpt.attributes);
                usage.removed.push(RemovedObject {
                    address: address.clone(),
                    deposed: row.object().1.map(str::to_owned),
                    identity: identity(&excerpt),
                });
            }
            if remains(row) {
                usage.mentions.push((address, Mentions::new(&excerpt.attributes)));
            }
        }
        usage
    }
}

fn identity(resource: &Excerpt<'_>) -> Option<Identity> {
    let id = resource.attributes.iter().find(|attribute| attribute.path == "id")?;
    let Some(Shown::Known(id)) = &id.before else { return None };
    Some((resource.kind.to_string(), id.text()?.to_owned()))
}

/// A removed object among those of all plans.
struct OwnedObject<'p> {
    /// The position of its plan.
    owner: usize,
    account: Option<&'p String>,
    removed: &'p RemovedObject,
}

/// Returns the findings of each named plan about users in the others.
pub fn in_other_plans(plans: &[(&str, &PlanUsage)]) -> Vec<Vec<Finding>> {
    let (mut names, mut objects) = (Names::default(), Vec::new());
    for (owner, (_, plan)) in plans.iter().enumerate() {
        names.extend(&plan.names, objects.len());
        objects.extend(plan.removed.iter().map(|removed| OwnedObject {
            owner,
            account: plan.account.as_ref(),
            removed,
        }));
    }

    let mut users = BTreeMap::<usize, Vec<String>>::new();
    let search = names.into_search();
    for (search, (index, (name, plan))) in
        search.iter().flat_map(|search| plans.iter().enumerate().map(move |plan| (search, plan)))
    {
        // Each environment has its own role `app`.
        let may_be_meant = |object: usize| {
            objects.get(object).is_some_and(|OwnedObject { account, .. }| {
                account.zip(plan.account.as_ref()).is_none_or(|(one, other)| one == other)
            })
        };
        let is_foreign = |object: &usize| {
            objects.get(*object).is_some_and(|OwnedObject { owner, removed, .. }| {
                *owner != index && removed.identity.as_ref().is_none_or(|one| !plan.managed.contains(one))
            })
        };

        for (address, mentions) in &plan.mentions {
            for object in search.mentioned_in(mentions, &may_be_meant).into_iter().filter(is_foreign) {
                users.entry(object).or_default().push(format!("{} in plan {}", code(address), code(name)));
            }
        }
    }

    let mut findings = vec![Vec::new(); plans.len()];
    for (object, users) in users {
        if let Some(OwnedObject { owner, removed, .. }) = objects.get(object)
            && let Some(own) = findings.get_mut(*owner)
        {
            own.push(finding((removed.address.as_str(), removed.deposed.as_deref()), users));
        }
    }
    findings
}
