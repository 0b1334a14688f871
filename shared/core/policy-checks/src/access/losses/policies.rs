//! Gathers the IAM policies of each identity and of each resource.

mod limits;
mod managed;

use std::cell::RefCell;
use std::collections::BTreeMap;

use plangate_findings::{ObjectName, Text, text};
use plangate_plan::value::Value;

use crate::access::evaluate::merged_policies;
use crate::access::iam::{self, Effect, IamPolicy, LossContext};
use crate::access::losses::ledger::{Account, Comparison, Ledger};
use crate::access::losses::policies::managed::{ATTACHMENTS, MANAGED, ManagedPolicies, add_attachment};
use crate::access::losses::row::{Place, Row};
use crate::access::losses::visible_texts;
use crate::access::row_shape::permission;
use crate::access::step_budget::StepBudget;
use crate::access::table::{self, AccessType, AttributeRule, Presence, RowShape, WithoutPolicy};
use crate::description::{Description, OBJECT, any_holder};
use crate::index::Lifetimes;
use crate::sentence::say;

const ROLE: &str = "aws_iam_role";
const USER: &str = "aws_iam_user";
const GROUP: &str = "aws_iam_group";
const PERMISSION_SET: &str = "aws_ssoadmin_permission_set";
/// An account or an organizational unit.
const UNIT: &str = "aws_organizations_organizational_unit";
/// Whoever has a managed policy by an attachment that the plan lacks.
const ANYONE: &str = "aws_iam_policy";

/// The attributes in which an inline policy or an attachment names its holders.
const HOLDERS: [(&str, &str); 8] = [
    ("role", ROLE),
    ("roles", ROLE),
    ("user", USER),
    ("users", USER),
    ("group", GROUP),
    ("groups", GROUP),
    ("permission_set_arn", PERMISSION_SET),
    ("target_id", UNIT),
];

/// An identity, or a resource that has a policy.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Holder {
    /// The type of the object.
    kind: String,
    name: String,
    /// Whether the policy says who can use the holder. A role has both kinds.
    is_resource: bool,
}

#[derive(Clone)]
enum Grant {
    Statements(IamPolicy),
    /// A managed policy whose text the plan lacks.
    Named(String),
}

impl Grant {
    fn parse(text: &Value<'_>) -> Option<Self> {
        IamPolicy::of_attribute(text).map(Self::Statements)
    }
}

/// What a changed place drops and adds. It is the same for all holders of a managed policy, so they compare only that with the rest.
struct Difference {
    sides: [IamPolicy; 2],
    dropped: IamPolicy,
    added: IamPolicy,
}

impl Difference {
    fn new([old, new]: [IamPolicy; 2], budget: &StepBudget) -> Self {
        Self { dropped: iam::beyond(&old, &new, budget), added: iam::beyond(&new, &old, budget), sides: [old, new] }
    }
}

type Policies<'r> = Ledger<'r, Holder, Grant>;

pub(super) fn reads(kind: &str) -> bool {
    let has_policy = |entry: AccessType| entry.shape == RowShape::LambdaPermission || documents(entry).next().is_some();
    kind == USER
        || limits::exclusive_attribute(kind).is_some()
        || ATTACHMENTS.iter().any(|(listed, _)| *listed == kind)
        || table::find(kind).is_some_and(has_policy)
}

fn documents(entry: AccessType) -> impl Iterator<Item = (&'static str, WithoutPolicy)> {
    let document = |(name, rule): (&'static str, AttributeRule)| match rule {
        AttributeRule::Document(without) => Some((name, without)),
        _ => None,
    };
    entry.rules().filter_map(document)
}

pub(super) fn compare<'r>(
    rows: &[Row<'r>],
    objects: &Lifetimes,
    budget: &StepBudget,
    report: &mut dyn FnMut(Comparison<'r>),
) {
    let mut managed = ManagedPolicies::new(rows);
    let mut ledger = Policies::new();
    for row in rows {
        add_attachment(row, &mut managed, &mut ledger);
        add_inline(row, &managed, &mut ledger);
    }
    managed.add_other_holders(&mut ledger);

    let roles = BTreeMap::from_iter(
        ledger
            .accounts()
            .filter(|(one, _)| one.kind == ROLE && !one.is_resource)
            .map(|(role, account)| (role.name.clone(), account.after.clone())),
    );
    let role_policy = |name: &str| roles.get(name).map(|grants| statements(grants));
    let is_destroyed = |arn: &str| objects.has_destroyed_arn(arn);

    let role_rows =
        BTreeMap::from_iter(rows.iter().filter(|row| row.kind == ROLE).map(|row| (row.before.get("name").text(), row)));
    for row in rows {
        let limit =
            limits::new_boundary(row, &managed, budget).or_else(|| limits::exclusive_list(row, &role_rows, objects));
        limit.into_iter().for_each(&mut *report);
    }
    // The search for partial losses must not use up the steps that find the graver ones.
    let own_budget = budget.another();
    let differences = RefCell::default();
    ledger.compare(budget, report, |holder, account| {
        let context =
            LossContext { holder: &holder.in_words(), is_destroyed: &is_destroyed, role_policy: &role_policy, budget };
        (!objects.comes_or_goes(&holder.kind, &holder.name))
            .then(|| compare_holder(holder, account, &mut differences.borrow_mut(), &context, &own_budget))
    });
}

fn compare_holder<'r>(
    holder: &Holder,
    account: &Account<'r, Grant>,
    differences: &mut BTreeMap<Place<'r>, Difference>,
    context: &LossContext<'_>,
    budget_for_reductions: &StepBudget,
) -> Vec<Comparison<'r>> {
    let [before, after] = [&account.before, &account.after].map(|grants| statements(grants));
    let has = |grants: &[Grant], name: &String| names(grants).any(|other| other == name);

    let mut comparisons = Vec::new();
    for (place, [old_grants, new_grants]) in &account.changes {
        if context.budget.is_spent() {
            break;
        }
        let sides = [old_grants, new_grants].map(|grants| statements(grants));
        let known = differences.remove(place).filter(|known| known.sides == sides);
        let difference = known.unwrap_or_else(|| Difference::new(sides, context.budget));
        let Difference { sides: [old, new], dropped, added } = &*differences.entry(*place).or_insert(difference);

        let mut lost = iam::losses(dropped, &after, context);
        lost.extend(iam::new_denials(new, &before, context));
        if holder.is_limit() && iam::ends_full_access([old, new], &after, holder.is_resource) {
            lost = vec![Description::loss(say!(
                "limited",
                "{holder} is|are now limited to what the policy lists",
                holder = context.holder
            ))];
        }
        lost.extend(
            names(old_grants)
                .filter(|name| !has(&account.after, name))
                .map(|name| Description::loss(iam::lost_policy(context.holder, name))),
        );
        let mut lockouts = names(new_grants).filter(|name| !has(&account.before, name) && denies_everything(name));
        lost.extend(lockouts.next().map(|_| {
            Description::loss(say!("denied-all", "{holder} is|are denied everything", holder = context.holder))
        }));
        if !holder.is_resource && [USER, GROUP, PERMISSION_SET].contains(&holder.kind.as_str()) {
            lost = lost.into_iter().map(Description::into_personal).collect();
        }

        let keeps_limits = !iam::widens(&old.only(Effect::Deny), &after.only(Effect::Deny), context.budget);
        let is_repeated = keeps_limits
            && (*new != IamPolicy::empty() || names(new_grants).next().is_some())
            && !iam::widens(&before.only(Effect::Allow), &added.only(Effect::Allow), context.budget)
            && names(new_grants).all(|name| has(&account.before, name));
        // A new managed policy whose text the plan lacks may allow the rest.
        let has_successor = names(&account.after).any(|name| !has(&account.before, name));
        let context = LossContext { budget: budget_for_reductions, ..*context };
        let reduced = if has_successor { Vec::new() } else { iam::reductions(dropped, &after, &context) };
        comparisons.push(Comparison { reduced, ..Comparison::new(*place, lost, keeps_limits, is_repeated) });
    }
    comparisons
}

fn denies_everything(arn: &str) -> bool {
    arn.ends_with(":aws:policy/AWSDenyAll")
}

fn statements(grants: &[Grant]) -> IamPolicy {
    grants.iter().fold(IamPolicy::empty(), |all, grant| match grant {
        Grant::Statements(policy) => all.and(policy.clone()),
        Grant::Named(_) => all,
    })
}

fn names(grants: &[Grant]) -> impl Iterator<Item = &String> {
    grants.iter().filter_map(|grant| if let Grant::Named(name) = grant { Some(name) } else { None })
}

impl Holder {
    fn identity(kind: &str, name: &str) -> Self {
        Self { kind: kind.to_owned(), name: name.to_owned(), is_resource: false }
    }

    /// Whether its policy grants nothing, and only caps what other policies grant.
    fn is_limit(&self) -> bool {
        ["aws_vpc_endpoint", "aws_organizations_policy", UNIT].contains(&self.kind.as_str())
    }

    fn in_words(&self) -> Text {
        let noun = match self.kind.as_str() {
            _ if self.is_resource || self.name.is_empty() => return OBJECT.into(),
            ANYONE => return any_holder(),
            "aws_organizations_policy" => return text!("every account with {OBJECT}", OBJECT),
            UNIT => "every identity in",
            PERMISSION_SET => "permission set",
            kind => kind.trim_start_matches("aws_iam_"),
        };
        ObjectName::new(noun, self.name.rsplit('/').next().unwrap_or_default()).into()
    }
}

fn identities(side: &Value<'_>) -> Option<Vec<Holder>> {
    let mut all = Vec::new();
    for (attribute, kind) in HOLDERS {
        all.extend(visible_texts(side.get(attribute))?.into_iter().map(|name| Holder::identity(kind, name)));
    }
    Some(all)
}

/// Adds the policies whose text is in the resource itself.
fn add_inline<'r>(row: &Row<'r>, managed: &ManagedPolicies<'_, 'r>, ledger: &mut Policies<'r>) {
    let Some(entry) = table::find(row.kind) else { return };
    if MANAGED.iter().any(|(kind, ..)| *kind == row.kind) {
        return;
    }
    let resource =
        |kind: &str, name: &str| vec![Holder { kind: kind.to_owned(), name: name.to_owned(), is_resource: true }];
    let target = |side: &Value<'_>| {
        let targets = entry.targets().iter().map(|name| side.get(name));
        let names = Vec::from_iter(targets.clone().filter_map(Value::text).filter(|name| !name.is_empty()));
        let kind = if entry.shape == RowShape::LambdaPermission {
            "aws_lambda_function"
        } else {
            row.kind.trim_end_matches("_policy")
        };
        // A function can be named by its ARN.
        let name = names.join(" ");
        (!targets.clone().any(Value::has_unseen))
            .then(|| resource(kind, name.rsplit(":function:").next().unwrap_or_default()))
    };

    if entry.shape == RowShape::LambdaPermission {
        let grant = |side: &Value<'_>, _| {
            let is_seen = entry.shape.attributes().iter().all(|name| !side.get(name).has_unseen());
            if !is_seen {
                return None;
            }
            Some(vec![Grant::Statements(permission(Some(side)).ok()?)])
        };
        ledger.add(row, row.place(None), target, grant);
    }

    for (attribute, without) in documents(entry) {
        let place = row.place(Some(attribute));
        // What the service allows without a policy is not in the plan.
        let ends = without != WithoutPolicy::Nothing && row.after.get(attribute).is_empty();
        let grant = |side: &Value<'_>, _| if ends { None } else { Some(vec![Grant::parse(side.get(attribute))?]) };
        if entry.presence == Presence::Object {
            if row.updates(attribute) {
                ledger.add(row, place, |_| Some(resource(row.kind, row.address)), grant);
            }
        } else if entry.targets().iter().any(|target| HOLDERS.iter().any(|(name, _)| name == target)) {
            let unnamed = || vec![Holder::identity(ROLE, "")];
            ledger.add(
                row,
                place,
                |side| identities(side).map(|all| if all.is_empty() { unnamed() } else { all }),
                grant,
            );
        } else {
            ledger.add(row, place, target, grant);
        }
    }

    let role = |side: &Value<'_>| Some(vec![Holder::identity(ROLE, side.get("name").text().unwrap_or_default())]);
    if row.kind == ROLE && row.updates("inline_policy") {
        ledger.add(row, row.place(Some("inline_policy")), role, |side, _| {
            Some(vec![Grant::Statements(merged_policies(side.field("inline_policy")).ok()?)])
        });
    }
    if row.kind == ROLE && row.updates("managed_policy_arns") {
        ledger.add(row, row.place(Some("managed_policy_arns")), role, |side, is_after| {
            visible_texts(side.get("managed_policy_arns"))?
                .into_iter()
                .map(|arn| managed.grant(arn, is_after))
                .collect()
        });
    }
}
