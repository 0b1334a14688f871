//! Puts a policy statement into words: who gains which actions on what.

use std::collections::BTreeSet;

use plangate_base::display::list_some;
use plangate_findings::{Grade, code};
use plangate_secrets::free_text::is_public_in_policy;

use crate::access::iam::name_set::{NamePattern as _, NameSet};
use crate::access::iam::policy::Statement;
use crate::access::iam::principal::Principal;
use crate::description::OBJECT;

pub(in crate::access) const ALL_RESOURCES: &str = "all resources (`*`)";
const MAX_LISTED_NAMES: usize = 4;
const MAX_LISTED_CONDITIONS: usize = 2;

/// Describes `grant`, which none of the `former` statements covers.
pub(super) fn grant_sentence(grant: &Statement, former: &[Statement], holder: &str, reach: Option<Grade>) -> String {
    let has_actions = |old: &&Statement| grant.action_names.iter().all(|name| old.action_names.contains(name));
    let predecessor = former.iter().filter(|old| old.principals.covers(&grant.principals)).find(has_actions);
    let actions = actions(grant);
    let resources = resources(grant, predecessor);

    let all_start_with = |prefixes: &[&str]| {
        matches!(grant.actions, NameSet::In(_))
            && grant.action_names.iter().all(|name| prefixes.iter().any(|prefix| name.starts_with(prefix)))
    };
    let who = principals(grant, reach);
    let sentence = if grant.principals == NameSet::Unnamed {
        format!("{holder} gains {actions}{resources}")
    } else if all_start_with(&["sts:AssumeRole", "sts:TagSession"]) {
        format!("{who} can assume {OBJECT}")
    } else if all_start_with(&["s3:Get", "s3:List"]) {
        format!("{who} gains read access to {OBJECT} ({actions}{resources})")
    } else if resources.is_empty() || resources.ends_with(ALL_RESOURCES) {
        // In a resource policy, `*` is the resource that has the policy.
        format!("{who} gains {actions} on {OBJECT}")
    } else {
        format!("{who} gains {actions}{resources}")
    };
    sentence + &conditions(grant) + &removed_conditions(grant, predecessor)
}

pub(super) fn lifted_denial_sentence(denial: &Statement) -> String {
    format!("{OBJECT} loses a statement that denies {}{}", actions(denial), conditions(denial))
}

/// `holder` is who has the policy.
pub(super) fn denial_sentence(denial: &Statement, holder: &str) -> String {
    let (actions, conditions) = (actions(denial), conditions(denial));
    if denial.principals == NameSet::Unnamed {
        return format!("{holder} is newly denied {actions}{}{conditions}", resources(denial, None));
    }
    let reach = denial.conditions.is_empty().then_some(Grade::Public);
    format!("{holder} newly denies {actions} to {}{conditions}", principals(denial, reach))
}

pub(super) fn actions(statement: &Statement) -> String {
    // A cut list must keep the actions that matter.
    let mut names = Vec::from_iter(&statement.action_names);
    if names.len() > MAX_LISTED_NAMES {
        let only_reads = |name: &str| {
            [":BatchCheck", ":BatchGet", ":Describe", ":Get", ":List"].iter().any(|verb| name.contains(verb))
        };
        names.sort_by_key(|name| (only_reads(name), !name.contains('*'), !name.starts_with("iam:")));
    }

    match &statement.actions {
        NameSet::NotIn(_) => format!("every action except {}", join_names(names)),
        _ if names.iter().any(|name| *name == "*") => "every action".to_owned(),
        _ => join_names(names),
    }
}

fn principals(grant: &Statement, reach: Option<Grade>) -> String {
    let named = grant.named();
    let describe = |principal: &Principal| match (principal.kind, principal.account()) {
        ("Service", _) => format!("service {}", code(&principal.name)),
        ("Federated", _) => {
            let issuer = principal.name.split_once("-provider/").map_or(principal.name.as_str(), |(_, name)| name);
            format!("{} user of {}", if reach == Some(Grade::Public) { "any" } else { "a" }, code(issuer))
        }
        (_, Some(account)) if principal.name.ends_with(":root") => format!("account {account}"),
        _ => code(&principal.name),
    };

    match (&grant.principals, named) {
        (NameSet::NotIn(excepted), _) => format!("anyone except {}", join(excepted.iter().map(describe).collect())),
        _ if named.is_empty() || named.iter().any(|principal| principal.name == "*") => {
            if reach == Some(Grade::Public) { "anyone" } else { "a caller" }.to_owned()
        }
        (_, [principal]) => describe(principal),
        _ => format!("each of {}", join(named.iter().map(describe).collect())),
    }
}

/// Returns " on …", without the resources on which the `predecessor` allowed the same.
fn resources(grant: &Statement, predecessor: Option<&Statement>) -> String {
    match &grant.resources {
        NameSet::Unnamed => String::new(),
        _ if grant.takes_no_resource() => String::new(),
        NameSet::NotIn(_) => format!(" on {ALL_RESOURCES} except {}", join_names(&grant.resource_names)),
        NameSet::In(all) if all.iter().any(|resource| resource.is_everything()) => format!(" on {ALL_RESOURCES}"),
        NameSet::In(_) => {
            let is_listed =
                |old: &&Statement| matches!((&old.actions, &old.resources), (NameSet::In(_), NameSet::In(_)));
            let known = predecessor.filter(is_listed).filter(|old| old.conditions == grant.conditions);
            let known: BTreeSet<&String> = known.iter().flat_map(|old| &old.resource_names).collect();

            let mut names = Vec::from_iter(grant.resource_names.iter().filter(|name| !known.contains(name)));
            if names.is_empty() {
                names.extend(&grant.resource_names);
            }
            names.sort_by_key(|name| name.find('*').unwrap_or(usize::MAX));
            format!(" on {}", join_names(names))
        }
    }
}

fn conditions(statement: &Statement) -> String {
    // The subject says whom an identity provider admits. Its audience is the same for everybody.
    let mut all = Vec::from_iter(&statement.conditions);
    if all.iter().any(|condition| condition.key.ends_with(":sub")) {
        all.retain(|condition| !condition.key.ends_with(":aud") && !condition.key.ends_with(":iss"));
    }

    let texts = all.iter().map(|condition| match condition.required(&condition.key) {
        // A referer or an external id is a password, and headlines reach lists and code scanning.
        values @ [_, ..] if values.iter().all(|value| is_public_in_policy(&condition.key, value)) => {
            let values = list_some(values.iter().map(|value| code(value)), MAX_LISTED_NAMES);
            format!("if {} matches {values}", code(&condition.key))
        }
        _ => format!("under a condition on {}", code(&condition.key)),
    });
    if all.is_empty() { String::new() } else { format!(" {}", list_some(texts, MAX_LISTED_CONDITIONS)) }
}

fn removed_conditions(grant: &Statement, predecessor: Option<&Statement>) -> String {
    let former = predecessor.iter().flat_map(|old| &old.conditions).map(|condition| &condition.key);
    let removed = join_names(former.filter(|key| grant.conditions.iter().all(|condition| condition.key != **key)));
    if removed.is_empty() { removed } else { format!(", without the former condition on {removed}") }
}

fn join_names<'n>(names: impl IntoIterator<Item = &'n String>) -> String {
    join(names.into_iter().map(|name| code(name)).collect())
}

fn join(texts: Vec<String>) -> String {
    match texts.split_last() {
        Some((last, others @ [_, ..])) if texts.len() <= MAX_LISTED_NAMES => {
            format!("{} and {last}", others.join(", "))
        }
        _ => list_some(texts, MAX_LISTED_NAMES),
    }
}
