//! Says who loses all access by a policy, and what it newly denies. `reductions` has the callers that keep some action.

use std::collections::BTreeSet;

use plangate_base::arn;
use plangate_findings::{ObjectName, Severity, Text, text};
use plangate_secrets::free_text::is_public_in_policy;

use crate::access::iam::compare::is_covered;
use crate::access::iam::gains::uncovered;
use crate::access::iam::glob::Glob;
use crate::access::iam::name_set::{NamePattern, NameSet};
use crate::access::iam::policy::{Effect, IamPolicy, Statement};
use crate::access::iam::principal::Principal;
use crate::access::iam::resource::Resource;
use crate::access::iam::sentences::{actions, denial_sentence};
use crate::access::step_budget::StepBudget;
use crate::description::{Description, OBJECT, codes};
use crate::sentence::say;

/// The conditions that tell callers with the same principal apart, besides the subject of an identity provider.
const SOURCE_KEYS: [&str; 6] = [
    "aws:principalaccount",
    "aws:principalorgid",
    "aws:sourceaccount",
    "aws:sourcearn",
    "aws:sourcevpc",
    "aws:sourcevpce",
];
/// A denial of such actions guards a resource, and no running workload needs them.
const GUARDED_VERBS: [&str; 9] =
    ["close", "delete", "deregister", "disable", "disassociate", "leave", "schedulekeydeletion", "stop", "terminate"];
const GUARDED_SERVICES: [&str; 6] = ["account", "cloudtrail", "config", "guardduty", "organizations", "securityhub"];
/// Workloads do delete these.
const DATA_NOUNS: [&str; 4] = ["item", "message", "networkinterface", "object"];

/// What the comparison knows about the rest of the plan.
pub(in crate::access) struct LossContext<'c> {
    /// Who has the policy, in words.
    pub(in crate::access) holder: &'c Text,
    /// Whether the plan destroys the object with an ARN.
    pub(in crate::access) is_destroyed: &'c dyn Fn(&str) -> bool,
    /// The policies that a role has after the apply, by its name.
    pub(in crate::access) role_policy: &'c dyn Fn(&str) -> Option<IamPolicy>,
    pub(in crate::access) budget: &'c StepBudget,
}

/// A named principal, or whoever meets a condition.
struct Caller<'s> {
    principal: Principal,
    /// The key and one value of a condition.
    source: Option<(&'s str, &'s str)>,
}

/// Describes the access that `old` gives, and of which `remaining` gives nothing.
pub(in crate::access) fn losses(old: &IamPolicy, remaining: &IamPolicy, context: &LossContext<'_>) -> Vec<Description> {
    let allowed = remaining.with_effect(Effect::Allow);
    let is_changed = |one: &&Statement| one.allow && !is_covered(one, &allowed, context.budget);
    let changed = old.statements().filter(is_changed);
    let lost = changed.flat_map(|statement| match statement.principals {
        NameSet::Unnamed => lost_resources(statement, &allowed, context),
        _ => lost_callers(statement, old, &allowed, context),
    });
    lost.collect()
}

/// Describes the denials of `new` that `before` lacks.
pub(in crate::access) fn new_denials(
    new: &IamPolicy,
    before: &IamPolicy,
    context: &LossContext<'_>,
) -> Vec<Description> {
    let mut denials = uncovered(new, Effect::Deny, &before.with_effect(Effect::Deny), context.budget);
    denials.retain(|denial| !denial.only_requires_encryption());

    let describe = |denial: &Statement| {
        let description = Description::loss(denial_sentence(denial, context.holder));
        match denial.named() {
            named @ [_, ..] if named.iter().all(|one| is_person(&one.name)) => description.into_personal(),
            _ if denial.only_guards() => description.with_severity(Severity::Medium),
            _ => description,
        }
    };
    denials.iter().map(describe).collect()
}

/// Whether a permissions `boundary` allows everything that `needed` does.
pub(in crate::access) fn allows_all(boundary: &IamPolicy, needed: &IamPolicy, budget: &StepBudget) -> bool {
    let (allowed, denied) = (boundary.with_effect(Effect::Allow), boundary.with_effect(Effect::Deny));
    let is_denied = |one: &Statement| denied.iter().any(|denial| overlap(&denial.actions, &one.actions, budget));
    needed.with_effect(Effect::Allow).iter().all(|one| is_covered(one, &allowed, budget) && !is_denied(one))
}

/// Whether a limit that has allowed every action on every resource no longer does. `is_open_by_default` says that it did without
/// a policy, too, as an endpoint does, which serves one service.
pub(in crate::access) fn ends_full_access(
    [old, new]: [&IamPolicy; 2],
    remaining: &IamPolicy,
    is_open_by_default: bool,
) -> bool {
    let is_whole_service = |name: &str| is_open_by_default && name.ends_with(":*") && !name.starts_with("arn:");
    let has_star = |names: &[String]| names.iter().any(|name| name == "*" || is_whole_service(name));
    let is_full = |one: &Statement| one.allow && has_star(&one.action_names) && has_star(&one.resource_names);
    let is_first = is_open_by_default && *old == IamPolicy::empty() && *new != IamPolicy::empty();
    (is_first || old.statements().any(is_full)) && !remaining.statements().any(is_full)
}

pub(in crate::access) fn is_person(arn: &str) -> bool {
    arn.contains(":user/") || arn.contains("/AWSReservedSSO_")
}

/// Whether two sets may have a name in common.
fn overlap<T: NamePattern>(one: &NameSet<T>, other: &NameSet<T>, budget: &StepBudget) -> bool {
    match (one, other) {
        (NameSet::In(one), NameSet::In(other)) => {
            one.iter().any(|one| other.iter().any(|name| one.overlaps(name, budget)))
        }
        (named @ NameSet::In(_), NameSet::NotIn(excepted)) | (NameSet::NotIn(excepted), named @ NameSet::In(_)) => {
            !NameSet::In(excepted.clone()).covers(named, budget)
        }
        _ => true,
    }
}

/// The resources, or for `*` the services, on which an identity keeps no action.
fn lost_resources(statement: &Statement, allowed: &[&Statement], context: &LossContext<'_>) -> Vec<Description> {
    let service_of = |action: &String| action.split(':').next().unwrap_or_default().to_ascii_lowercase();
    let services = match statement.actions {
        NameSet::In(_) => BTreeSet::from_iter(statement.action_names.iter().map(service_of)),
        _ => BTreeSet::from(["*".to_owned()]),
    };
    let keeps = |service: &str, resource: &str| {
        let actions = NameSet::In(vec![Glob::pattern(&format!("{service}:*"), false)]);
        let candidates: Vec<_> = allowed.iter().filter(|one| overlap(&one.actions, &actions, context.budget)).collect();
        // This spares each holder of a long policy the comparison of all pairs of its resources.
        let is_listed = |one: &Statement| {
            matches!(one.resources, NameSet::In(_)) && one.resource_names.iter().any(|name| name == resource)
        };
        if candidates.iter().any(|one| is_listed(one)) {
            return true;
        }
        // Access to the objects of a bucket is access to the bucket.
        let parts = ["", "/*", ":*"].map(|part| Resource::new(&format!("{resource}{part}"), true));
        let resources = NameSet::In(parts.into());
        candidates.iter().any(|one| overlap(&one.resources, &resources, context.budget))
    };

    let names = if let NameSet::In(_) = statement.resources { statement.resource_names.as_slice() } else { &[] };
    let (lost, what) = if names.is_empty() || names.iter().any(|name| name == "*") {
        (Vec::from_iter(services.iter().filter(|service| !keeps(service, "*"))), "service ")
    } else {
        let is_lost = |name: &&String| {
            let own = arn::service(name).filter(|service| services.contains(*service));
            !(context.is_destroyed)(name)
                && !own.map_or_else(|| services.iter().any(|one| keeps(one, name)), |own| keeps(own, name))
        };
        (Vec::from_iter(names.iter().filter(is_lost)), "")
    };

    let text = match lost.as_slice() {
        [] => return Vec::new(),
        [only] if *only == "*" => say!("all-lost", "{holder} loses all its access", holder = context.holder),
        _ => say!(
            "resources-lost",
            "{holder} loses|lose all access to {what}{lost}",
            holder = context.holder,
            what,
            lost = codes(lost)
        ),
    };
    vec![Description::loss(text)]
}

/// The callers whom the policy of a resource no longer admits.
fn lost_callers(
    statement: &Statement,
    old: &IamPolicy,
    allowed: &[&Statement],
    context: &LossContext<'_>,
) -> Vec<Description> {
    // An account that is newly admitted can pass the access on to its roles.
    let roots = allowed.iter().flat_map(|one| one.named()).filter(|one| one.name.ends_with(":root"));
    let new_roots = roots.filter(|root| !old.statements().any(|one| one.named().contains(root)));
    let new_accounts = BTreeSet::from_iter(new_roots.filter_map(Principal::account));
    let has_own_policy = |caller: &Caller<'_>| {
        let role = caller.principal.name.split_once(":role/").and_then(|(_, path)| path.rsplit('/').next());
        let policy = role.and_then(context.role_policy).unwrap_or_default();
        let is_for_all = statement.resource_names.iter().all(|name| name == "*");
        let is_enough = |one: &Statement| {
            overlap(&one.actions, &statement.actions, context.budget)
                && (is_for_all || overlap(&one.resources, &statement.resources, context.budget))
        };
        statement.leaves_decision_to_iam(allowed, caller)
            && policy.with_effect(Effect::Allow).into_iter().any(is_enough)
    };

    let mut callers = statement.callers();
    callers.retain(|caller| {
        let names = [Some(caller.principal.name.as_str()), caller.source.map(|(_, value)| value)];
        // A role that was named before does not take the place of a whole organization.
        let is_named_before = |one: &Statement| {
            one.named().iter().all(|named| named.name != "*")
                && one.conditions.is_empty()
                && old.statements().any(|former| former == one)
        };
        let mut successors = allowed.iter().filter(|one| caller.principal.name != "*" || !is_named_before(one));
        !successors.any(|one| one.may_admit(caller, context.budget))
            && !names.into_iter().flatten().any(context.is_destroyed)
            && !caller.principal.account().is_some_and(|account| new_accounts.contains(account))
            && !has_own_policy(caller)
    });

    let describe = |caller: &Caller<'_>| {
        // Where calls come from says more than the service that makes them.
        let source = caller.source.filter(|(key, value)| is_public_in_policy(key, value));
        let brief = source.map_or_else(|| caller.in_words(), |(_, value)| Text::name(value));
        let description = match statement.is_trust() {
            true => Description::loss(
                say!("trust-lost", "{caller} can no longer assume {OBJECT}", caller = caller.in_words(), OBJECT)
                    .or_briefly(text!("{brief} can no longer assume {OBJECT}", brief, OBJECT)),
            ),
            false => {
                let text = say!(
                    "caller-lost",
                    "{caller} loses all access to {OBJECT}~: it had {actions}",
                    caller = caller.in_words(),
                    OBJECT,
                    actions = actions(statement)
                );
                Description::loss(text.or_briefly(text!("{brief} loses all access to {OBJECT}", brief, OBJECT)))
            }
        };
        if is_person(&caller.principal.name) { description.into_personal() } else { description }
    };
    callers.iter().map(describe).collect()
}

impl Statement {
    /// The public is no caller, and neither is the id that AWS writes for a deleted role.
    fn callers(&self) -> Vec<Caller<'_>> {
        let is_source = |key: &str| SOURCE_KEYS.contains(&key) || key.ends_with(":sub");
        let required = self
            .conditions
            .iter()
            .flat_map(|one| one.required(&one.key).iter().map(|value| (one.key.as_str(), value.as_str())));
        let sources = Vec::from_iter(required.clone().filter(|(key, _)| is_source(key)));
        let arns =
            Vec::from_iter(required.filter(|(key, _)| *key == "aws:principalarn").map(|(_, arn)| Principal::aws(arn)));

        let mut callers = Vec::new();
        for principal in if arns.is_empty() { self.named() } else { &arns } {
            let is_named = principal.name != "*" && (principal.kind != "AWS" || principal.name.starts_with("arn:"));
            callers.extend(
                (is_named && sources.is_empty()).then(|| Caller { principal: principal.clone(), source: None }),
            );
            callers.extend(sources.iter().map(|source| Caller { principal: principal.clone(), source: Some(*source) }));
        }
        callers
    }

    fn may_admit(&self, caller: &Caller<'_>, budget: &StepBudget) -> bool {
        let matches =
            |pattern: &str, name: &str| Glob::pattern(pattern, false).overlaps(&Glob::pattern(name, false), budget);
        let meets = |(key, value): (&str, &str)| {
            let mut required = self.conditions.iter().map(|one| one.required(key)).filter(|all| !all.is_empty());
            required.all(|all| all.iter().any(|pattern| matches(pattern, value)))
        };

        let name = caller.principal.name.as_str();
        let is_named_by_condition = self.conditions.iter().any(|one| !one.required("aws:principalarn").is_empty());
        let names_caller =
            |one: &Principal| matches(&one.name, name) || is_named_by_condition && one.name.ends_with(":root");
        let is_admitted = matches!(self.principals, NameSet::NotIn(_)) || self.named().iter().any(names_caller);
        // An account keeps access if one of its roles does.
        let has_role = name.ends_with(":root")
            && self.named().iter().any(|one| one.account() == caller.principal.account())
            && !self.is_of_key();
        has_role
            || is_admitted
                && (name.ends_with(":root") || meets(("aws:principalarn", name)))
                && caller.source.is_none_or(meets)
    }

    /// A role or a key admits only those whom its own policy names, at least by their account.
    fn leaves_decision_to_iam(&self, allowed: &[&Self], caller: &Caller<'_>) -> bool {
        let is_root = |one: &Principal| one.name.ends_with(":root") && one.account() == caller.principal.account();
        !self.is_trust() && !self.is_of_key() || allowed.iter().flat_map(|one| one.named()).any(is_root)
    }

    fn is_trust(&self) -> bool {
        self.action_names.iter().all(|name| name.starts_with("sts:"))
    }

    /// Without its own account in a key's policy, no IAM policy gives access to the key.
    fn is_of_key(&self) -> bool {
        self.action_names.iter().all(|name| name.starts_with("kms:"))
    }

    /// All conditions have to hold, so one is enough. A request that reads has no encryption header, and would always be denied.
    fn only_requires_encryption(&self) -> bool {
        let writes =
            |action: &String| ["s3:put", "s3:replicate"].iter().any(|verb| action.to_lowercase().starts_with(verb));
        let only_writes = matches!(self.actions, NameSet::In(_)) && self.action_names.iter().all(writes);
        let mut conditions = self.conditions.iter().filter(|one| only_writes || !one.key.starts_with("s3:x-amz-"));
        conditions.any(|condition| condition.holds_only_without_encryption())
    }

    fn only_guards(&self) -> bool {
        let guards = |action: &String| {
            let name = action.rsplit(':').next().unwrap_or_default().to_ascii_lowercase();
            let noun = GUARDED_VERBS.iter().find_map(|verb| name.strip_prefix(verb));
            let is_setting =
                name.starts_with("put") && ["acl", "policy", "publicaccessblock"].iter().any(|end| name.ends_with(end));
            is_setting
                || GUARDED_SERVICES.iter().any(|service| action.split(':').next() == Some(service))
                || noun.is_some_and(|noun| noun != "*" && !DATA_NOUNS.contains(&noun.trim_end_matches('*')))
        };
        matches!(self.actions, NameSet::In(_)) && self.action_names.iter().all(guards)
    }
}

impl Caller<'_> {
    fn in_words(&self) -> Text {
        let name = self.principal.name.as_str();
        let identity = |noun| ObjectName::new(noun, name.rsplit('/').next().unwrap_or(name)).into();
        let who = match (self.principal.kind, self.principal.account()) {
            _ if name == "*" => "a caller".into(),
            ("Service", _) => text!("service {name}", name = Text::name(name)),
            ("Federated", _) => {
                text!(
                    "a user of {issuer}",
                    issuer = Text::name(name.split_once("-provider/").map_or(name, |(_, issuer)| issuer))
                )
            }
            (_, Some(account)) if name.ends_with(":root") => text!("account {account}", account),
            _ if name.contains(":role/") => identity("role"),
            _ if name.contains(":user/") => identity("user"),
            _ => Text::name(name),
        };
        match self.source {
            Some((key, value)) if is_public_in_policy(key, value) => {
                text!("{who} for {source}", who, source = Text::name(value))
            }
            Some((key, _)) => text!("{who} with a certain {key}", who, key = Text::name(key)),
            None => who,
        }
    }
}
