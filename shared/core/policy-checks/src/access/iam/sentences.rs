//! Puts a policy statement into words: who gains which actions on what.

use std::collections::BTreeSet;

use plangate_base::display::{and_more, list_some};
use plangate_findings::{Grade, code};
use plangate_secrets::free_text::is_public_in_policy;

use crate::access::iam::metadata::reveals_only_metadata;
use crate::access::iam::name_set::{NamePattern as _, NameSet};
use crate::access::iam::policy::Statement;
use crate::access::iam::principal::Principal;
use crate::description::OBJECT;
use crate::sentence::{Sentence, say};

pub const ALL_RESOURCES: &str = "all resources (`*`)";
const MAX_LISTED_NAMES: usize = 4;
const MAX_BRIEF_NAMES: usize = 1;
/// For a sentence, and for its brief form.
const LENGTHS: [usize; 2] = [MAX_LISTED_NAMES, MAX_BRIEF_NAMES];
const MAX_LISTED_CONDITIONS: usize = 2;

/// Describes `grant`, which none of the `former` statements covers. `own` are the accounts that count as the plan's.
pub(super) fn grant_sentence(grant: &Statement, former: &[&Statement], holder: &str, own: &[&str]) -> Sentence {
    let reach = grant.reach(own);
    let has_actions = |old: &&Statement| grant.action_names.iter().all(|name| old.action_names.contains(name));
    let predecessor = former.iter().copied().filter(|old| old.principals.covers(&grant.principals)).find(has_actions);
    let [actions, main_action] = LENGTHS.map(|max| some_actions(grant, max));
    let [resources, main_resource] = LENGTHS.map(|max| resources(grant, predecessor, max));

    let all_start_with = |prefixes: &[&str]| {
        matches!(grant.actions, NameSet::In(_))
            && grant.action_names.iter().all(|name| prefixes.iter().any(|prefix| name.starts_with(prefix)))
    };
    let [who, main_caller] = LENGTHS.map(|max| principals(grant, reach, max));
    let subject = oidc_subject(grant, predecessor).filter(|_| reach != Some(Grade::Public));
    let gone = removed_conditions(grant, predecessor);
    let subject = subject.or_else(|| service_of_new_accounts(grant, predecessor, own));
    let limit = match subject {
        _ if !gone.is_empty() => ", with a condition removed",
        Some(_) => "",
        None => brief_conditions(grant),
    };
    let main_caller = subject.unwrap_or(main_caller);

    let mut sentence = if grant.principals == NameSet::Unnamed {
        say!("gains", "{holder} gains {actions}{resources}", holder, actions, resources)
            .or_briefly(format!("{holder} gains {main_action}{main_resource}{limit}"))
            .or_briefly(format!("{holder} gains {main_action}"))
    } else if all_start_with(&["sts:AssumeRole", "sts:TagSession"]) {
        say!("trusts", "{who} can assume {OBJECT}", who, OBJECT)
            .or_briefly(format!("{main_caller} can assume {OBJECT}{limit}"))
    } else if all_start_with(&["s3:Get", "s3:List"]) {
        say!("reads", "{who} can read {OBJECT} ({actions}{resources})", who, OBJECT, actions, resources)
            .or_briefly(format!("{main_caller} can read {OBJECT}{limit}"))
    } else if resources.is_empty() || resources.ends_with(ALL_RESOURCES) {
        // In a resource policy, `*` is the resource that has the policy.
        say!("calls", "{who} can call {actions} on {OBJECT}", who, actions, OBJECT)
            .or_briefly(format!("{main_caller} can call {main_action} on {OBJECT}{limit}"))
            .or_briefly(format!("{main_caller} can use {OBJECT}"))
    } else {
        say!("calls-on", "{who} can call {actions}{resources}", who, actions, resources)
            .or_briefly(format!("{main_caller} can call {main_action}{main_resource}{limit}"))
            .or_briefly(format!("{main_caller} can use {OBJECT}"))
    };
    sentence.append(&say!("if", "{kept}{gone}", kept = conditions(grant), gone));
    sentence
}

pub(super) fn lifted_denial_sentence(denial: &Statement) -> Sentence {
    let brief = format!("{OBJECT} loses a statement that denies {}", some_actions(denial, MAX_BRIEF_NAMES));
    let (actions, conditions) = (actions(denial), conditions(denial));
    say!("denial-lifted", "{OBJECT} loses a statement that denies {actions}{conditions}", OBJECT, actions, conditions)
        .or_briefly(brief)
}

/// `holder` is who has the policy.
pub(super) fn denial_sentence(denial: &Statement, holder: &str) -> Sentence {
    let [actions, main_action] = LENGTHS.map(|max| some_actions(denial, max));
    let (conditions, limit) = (conditions(denial), brief_conditions(denial));
    if denial.principals == NameSet::Unnamed {
        let [resources, main_resource] = LENGTHS.map(|max| resources(denial, None, max));
        return say!(
            "denied",
            "{holder} is now denied {actions}{resources}{conditions}",
            holder,
            actions,
            resources,
            conditions
        )
        .or_briefly(format!("{holder} is now denied {main_action}{main_resource}{limit}"))
        .or_briefly(format!("{holder} gets a new denial"));
    }
    let reach = denial.conditions.is_empty().then_some(Grade::Public);
    let [who, main_caller] = LENGTHS.map(|max| principals(denial, reach, max));
    say!("denies", "{holder} now denies {actions} to {who}{conditions}", holder, actions, who, conditions)
        .or_briefly(format!("{holder} now denies {main_action} to {main_caller}{limit}"))
        .or_briefly(format!("{holder} now denies {main_action}"))
}

pub(in crate::access) fn lost_policy(holder: &str, arn: &str) -> Sentence {
    let policy = code(arn.rsplit('/').next().unwrap_or(arn));
    say!("loses-policy", "{holder} loses policy {policy}, with its permissions and denials", holder, policy)
}

/// Sorts the actions that matter most to the front, so that a cut list keeps them.
pub fn sort_actions(names: &mut [impl AsRef<str>]) {
    const READING_VERBS: [&str; 5] = [":BatchCheck", ":BatchGet", ":Describe", ":Get", ":List"];
    names.sort_by_key(|name| {
        let name = name.as_ref();
        (READING_VERBS.iter().any(|verb| name.contains(verb)), !name.contains('*'), !name.starts_with("iam:"))
    });
}

pub(super) fn actions(statement: &Statement) -> String {
    some_actions(statement, MAX_LISTED_NAMES)
}

fn some_actions(statement: &Statement, max: usize) -> String {
    let mut names = Vec::from_iter(&statement.action_names);
    if names.len() > max {
        sort_actions(&mut names);
    }
    if max == MAX_BRIEF_NAMES {
        // A headline names what makes the finding severe.
        names.sort_by_key(|name| reveals_only_metadata(name));
    }

    match &statement.actions {
        NameSet::NotIn(_) => format!("every action except {}", join_names(names, max)),
        _ if names.iter().any(|name| *name == "*") => "every action".to_owned(),
        _ => join_names(names, max),
    }
}

fn principals(grant: &Statement, reach: Option<Grade>, max: usize) -> String {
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
        (NameSet::NotIn(excepted), _) => {
            format!("anyone except {}", join(excepted.iter().map(describe).collect(), max))
        }
        _ if named.is_empty() || named.iter().any(|principal| principal.name == "*") => {
            if reach == Some(Grade::Public) { "anyone" } else { "a caller" }.to_owned()
        }
        _ => join(named.iter().map(describe).collect(), max),
    }
}

/// Returns " on …", without the resources on which the `predecessor` allowed the same.
pub(super) fn resources(grant: &Statement, predecessor: Option<&Statement>, max: usize) -> String {
    match &grant.resources {
        NameSet::Unnamed => String::new(),
        _ if grant.takes_no_resource() => String::new(),
        NameSet::NotIn(_) => format!(" on {ALL_RESOURCES} except {}", join_names(&grant.resource_names, max)),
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
            format!(" on {}", join_names(names, max))
        }
    }
}

/// Whom an identity provider admits says more than its name. A new subject comes first.
fn oidc_subject(grant: &Statement, predecessor: Option<&Statement>) -> Option<String> {
    let [Principal { kind: "Federated", .. }] = grant.named() else { return None };
    let condition = grant.conditions.iter().find(|condition| condition.key.ends_with(":sub"))?;
    let subjects = condition.required(&condition.key);
    let known: BTreeSet<&String> =
        predecessor.iter().flat_map(|old| &old.conditions).flat_map(|old| old.required(&condition.key)).collect();
    let widest =
        subjects.iter().min_by_key(|subject| (known.contains(subject), subject.find('*').unwrap_or(usize::MAX)))?;
    let are_public = subjects.iter().all(|subject| is_public_in_policy(&condition.key, subject));
    are_public.then(|| and_more(&format!("OIDC subject {}", code(widest)), subjects.len() - 1))
}

/// A service acts for whoever its conditions name, so the news is each further account there.
fn service_of_new_accounts(grant: &Statement, predecessor: Option<&Statement>, own: &[&str]) -> Option<String> {
    fn accounts(statement: &Statement) -> impl Iterator<Item = &str> {
        statement.conditions.iter().filter_map(|condition| condition.accounts()).flatten()
    }
    let [Principal { kind: "Service", name, .. }] = grant.named() else { return None };
    let is_id = |owner: &&str| owner.len() == 12 && owner.bytes().all(|byte| byte.is_ascii_digit());
    let known = predecessor.into_iter().flat_map(accounts).chain(own.iter().copied());
    let known = BTreeSet::from_iter(known.filter(is_id));
    let new = BTreeSet::from_iter(accounts(grant).filter(|account| is_id(account) && !known.contains(account)));
    // If no account is known, the new one is probably the plan's own.
    if known.is_empty() || grant.reach(own) != Some(Grade::OtherAccount) {
        return None;
    }
    Some(and_more(&format!("{} of account {}", code(name), new.first()?), new.len() - 1))
}

const fn brief_conditions(statement: &Statement) -> &'static str {
    if statement.conditions.is_empty() { "" } else { ", with conditions" }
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
    let removed = join_names(
        former.filter(|key| grant.conditions.iter().all(|condition| condition.key != **key)),
        MAX_LISTED_NAMES,
    );
    if removed.is_empty() { removed } else { format!(", without the former condition on {removed}") }
}

fn join_names<'n>(names: impl IntoIterator<Item = &'n String>, max: usize) -> String {
    join(names.into_iter().map(|name| code(name)).collect(), max)
}

fn join(texts: Vec<String>, max: usize) -> String {
    match texts.split_last() {
        Some((last, others @ [_, ..])) if texts.len() <= max => {
            format!("{} and {last}", others.join(", "))
        }
        _ => list_some(texts, max),
    }
}
