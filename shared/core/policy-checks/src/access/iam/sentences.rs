//! Puts a policy statement into words: who gains which actions on what.

use std::collections::BTreeSet;

use plangate_findings::{Grade, Part, Text, text};
use plangate_secrets::free_text::is_public_in_policy;

use crate::access::iam::metadata::reveals_only_metadata;
use crate::access::iam::name_set::{NamePattern as _, NameSet};
use crate::access::iam::policy::Statement;
use crate::access::iam::principal::Principal;
use crate::description::OBJECT;
use crate::sentence::{Sentence, say};

const ALL_RESOURCES: Part = Part::AllResources;
const MAX_LISTED_NAMES: usize = 4;
const MAX_BRIEF_NAMES: usize = 1;
/// For a sentence, and for its brief form.
const LENGTHS: [usize; 2] = [MAX_LISTED_NAMES, MAX_BRIEF_NAMES];
const MAX_LISTED_CONDITIONS: usize = 2;

/// Describes `grant`, which none of the `former` statements covers. `own` are the accounts that count as the plan's.
pub(super) fn grant_sentence(grant: &Statement, former: &[&Statement], holder: &Text, own: &[&str]) -> Sentence {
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
    let subject = if reach == Some(Grade::Public) { None } else { oidc_subject(grant, predecessor) };
    let gone = removed_conditions(grant, predecessor);
    let subject = subject.or_else(|| service_of_new_accounts(grant, predecessor, own));
    let limit = match subject {
        _ if !gone.is_empty() => text!("~, with a condition removed"),
        Some(_) => Text::default(),
        None => brief_conditions(grant),
    };
    let main_caller = subject.unwrap_or(main_caller);

    let mut sentence = if grant.principals == NameSet::Unnamed {
        let gains = |what: Text| text!("{holder} {gains} {what}", holder, gains = Part::Gains, what);
        Sentence::new(
            "gains",
            &[holder, &actions, &resources],
            gains(text!("{actions}{resources}", actions, resources)),
        )
        .or_briefly(gains(text!("{main_action}{main_resource}{limit}", main_action, main_resource, limit)))
        .or_briefly(gains(main_action))
    } else if all_start_with(&["sts:AssumeRole", "sts:TagSession"]) {
        say!("trusts", "{who} can|can assume {OBJECT}", who, OBJECT).or_briefly(text!(
            "{main_caller} can assume {OBJECT}{limit}",
            main_caller,
            OBJECT,
            limit
        ))
    } else if all_start_with(&["s3:Get", "s3:List"]) {
        let reads_objects = grant.action_names.iter().any(|name| !is_about_bucket(name));
        let what = if reads_objects { OBJECT.into() } else { text!("the settings of {OBJECT}", OBJECT) };
        let words = text!("{who} can read {what}~ ({actions}{resources})", who, what, actions, resources);
        Sentence::new("reads", &[&who, &OBJECT, &actions, &resources], words).or_briefly(text!(
            "{main_caller} can read {what}{limit}",
            main_caller,
            what,
            limit
        ))
    } else if resources.is_empty() || resources.parts().last() == Some(&ALL_RESOURCES) {
        // In a resource policy, `*` is the resource that has the policy.
        say!("calls", "{who} can|can call {actions} on {OBJECT}", who, actions, OBJECT)
            .or_briefly(text!(
                "{main_caller} can call {main_action} on {OBJECT}{limit}",
                main_caller,
                main_action,
                OBJECT,
                limit
            ))
            .or_briefly(text!("{main_caller} can use {OBJECT}", main_caller, OBJECT))
    } else {
        say!("calls-on", "{who} can|can call {actions}{resources}", who, actions, resources)
            .or_briefly(text!(
                "{main_caller} can call {main_action}{main_resource}{limit}",
                main_caller,
                main_action,
                main_resource,
                limit
            ))
            .or_briefly(text!("{main_caller} can use {OBJECT}", main_caller, OBJECT))
    };
    sentence.append(&say!("if", "{kept}{gone}", kept = conditions(grant), gone));
    sentence
}

/// Whether an action reads only a setting, such as `s3:GetBucketAcl`.
fn is_about_bucket(action: &str) -> bool {
    action.starts_with("s3:GetBucket") || (action.ends_with("Configuration") && !action.contains('*'))
}

pub(super) fn lifted_denial_sentence(denial: &Statement) -> Sentence {
    let brief = text!(
        "{OBJECT} loses|lose a statement that denies {action}",
        OBJECT,
        action = some_actions(denial, MAX_BRIEF_NAMES)
    );
    let (actions, conditions) = (actions(denial), conditions(denial));
    say!(
        "denial-lifted",
        "{OBJECT} loses|lose a statement that denies {actions}{conditions}",
        OBJECT,
        actions,
        conditions
    )
    .or_briefly(brief)
}

/// `holder` is who has the policy.
pub(super) fn denial_sentence(denial: &Statement, holder: &Text) -> Sentence {
    let [actions, main_action] = LENGTHS.map(|max| some_actions(denial, max));
    let (conditions, limit) = (conditions(denial), brief_conditions(denial));
    if denial.principals == NameSet::Unnamed {
        let [resources, main_resource] = LENGTHS.map(|max| resources(denial, None, max));
        return say!(
            "denied",
            "{holder} is|are now denied {actions}{resources}{conditions}",
            holder,
            actions,
            resources,
            conditions
        )
        .or_briefly(text!(
            "{holder} is|are now denied {main_action}{main_resource}{limit}",
            holder,
            main_action,
            main_resource,
            limit
        ))
        .or_briefly(text!("{holder} gets|get a new denial", holder));
    }
    let reach = denial.conditions.is_empty().then_some(Grade::Public);
    let [who, main_caller] = LENGTHS.map(|max| principals(denial, reach, max));
    say!("denies", "{holder} now denies|deny {actions} to {who}{conditions}", holder, actions, who, conditions)
        .or_briefly(text!(
            "{holder} now denies|deny {main_action} to {main_caller}{limit}",
            holder,
            main_action,
            main_caller,
            limit
        ))
        .or_briefly(text!("{holder} now denies|deny {main_action}", holder, main_action))
}

pub(in crate::access) fn lost_policy(holder: &Text, arn: &str) -> Sentence {
    let policy = Text::name(arn.rsplit('/').next().unwrap_or(arn));
    say!("loses-policy", "{holder} loses policy {policy}~, with its permissions and denials", holder, policy)
}

/// Sorts the actions that matter most to the front, so that a cut list keeps them.
pub fn action_rank(name: &str) -> impl Ord + use<> {
    const READING_VERBS: [&str; 5] = [":BatchCheck", ":BatchGet", ":Describe", ":Get", ":List"];
    (READING_VERBS.iter().any(|verb| name.contains(verb)), !name.contains('*'), !name.starts_with("iam:"))
}

pub(super) fn actions(statement: &Statement) -> Text {
    some_actions(statement, MAX_LISTED_NAMES)
}

fn some_actions(statement: &Statement, max: usize) -> Text {
    let mut names = Vec::from_iter(&statement.action_names);
    if names.len() > max {
        names.sort_by_key(|name| action_rank(name));
    }
    if max == MAX_BRIEF_NAMES {
        // A headline names what makes the finding severe.
        names.sort_by_key(|name| reveals_only_metadata(name));
    }

    match &statement.actions {
        NameSet::NotIn(_) => text!("every action except {names}", names = join_names(names, max)),
        _ if names.iter().any(|name| *name == "*") => "every action".into(),
        _ => join_names(names, max),
    }
}

fn principals(grant: &Statement, reach: Option<Grade>, max: usize) -> Text {
    let named = grant.named();
    let describe = |principal: &Principal| match (principal.kind, principal.account()) {
        ("Service", _) => text!("service {name}", name = Text::name(&principal.name)),
        ("Federated", _) => {
            let issuer = principal.name.split_once("-provider/").map_or(principal.name.as_str(), |(_, name)| name);
            let which = if reach == Some(Grade::Public) { "any" } else { "a" };
            text!("{which} user of {issuer}", which, issuer = Text::name(issuer))
        }
        (_, Some(account)) if principal.name.ends_with(":root") => text!("account {account}", account),
        _ => Text::name(&principal.name),
    };

    match (&grant.principals, named) {
        (NameSet::NotIn(excepted), _) => {
            text!("anyone except {callers}", callers = Text::enumeration(excepted.iter().map(describe), max))
        }
        _ if named.is_empty() || named.iter().any(|principal| principal.name == "*") => {
            if reach == Some(Grade::Public) { "anyone" } else { "a caller" }.into()
        }
        _ => Text::enumeration(named.iter().map(describe), max),
    }
}

/// Returns " on …", without the resources on which the `predecessor` allowed the same.
pub(super) fn resources(grant: &Statement, predecessor: Option<&Statement>, max: usize) -> Text {
    match &grant.resources {
        NameSet::Unnamed => Text::default(),
        _ if grant.takes_no_resource() => Text::default(),
        NameSet::NotIn(_) => {
            text!(" on {ALL_RESOURCES} except {names}", ALL_RESOURCES, names = join_names(&grant.resource_names, max))
        }
        NameSet::In(all) if all.iter().any(|resource| resource.is_everything()) => {
            text!(" on {ALL_RESOURCES}", ALL_RESOURCES)
        }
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
            text!(" on {names}", names = join_names(names, max))
        }
    }
}

/// Whom an identity provider admits says more than its name. A new subject comes first.
fn oidc_subject(grant: &Statement, predecessor: Option<&Statement>) -> Option<Text> {
    let [Principal { kind: "Federated", .. }] = grant.named() else { return None };
    let condition = grant.conditions.iter().find(|condition| condition.key.ends_with(":sub"))?;
    let subjects = condition.required(&condition.key);
    let known: BTreeSet<&String> =
        predecessor.iter().flat_map(|old| &old.conditions).flat_map(|old| old.required(&condition.key)).collect();
    let widest =
        subjects.iter().min_by_key(|subject| (known.contains(subject), subject.find('*').unwrap_or(usize::MAX)))?;
    let are_public = subjects.iter().all(|subject| is_public_in_policy(&condition.key, subject));
    are_public.then(|| text!("OIDC subject {name}", name = Text::name(widest)).and_more(subjects.len() - 1))
}

/// A service acts for whoever its conditions name, so the news is each further account there.
fn service_of_new_accounts(grant: &Statement, predecessor: Option<&Statement>, own: &[&str]) -> Option<Text> {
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
    Some(
        text!("{service} of account {account}", service = Text::name(name), account = new.first()?)
            .and_more(new.len() - 1),
    )
}

fn brief_conditions(statement: &Statement) -> Text {
    if statement.conditions.is_empty() { Text::default() } else { text!("~, with conditions") }
}

fn conditions(statement: &Statement) -> Text {
    // The subject says whom an identity provider admits. Its audience is the same for everybody.
    let mut all = Vec::from_iter(&statement.conditions);
    if all.iter().any(|condition| condition.key.ends_with(":sub")) {
        all.retain(|condition| !condition.key.ends_with(":aud") && !condition.key.ends_with(":iss"));
    }

    let texts = all.iter().map(|condition| match condition.required(&condition.key) {
        // A referer or an external id is a password, and headlines reach lists and code scanning.
        values @ [_, ..] if values.iter().all(|value| is_public_in_policy(&condition.key, value)) => {
            let values = Text::list(values.iter().map(|value| Text::name(value)), MAX_LISTED_NAMES);
            text!("if {key} matches {values}", key = Text::name(&condition.key), values)
        }
        _ => text!("under a condition on {key}", key = Text::name(&condition.key)),
    });
    if all.is_empty() { Text::default() } else { text!(" {all}", all = Text::list(texts, MAX_LISTED_CONDITIONS)) }
}

fn removed_conditions(grant: &Statement, predecessor: Option<&Statement>) -> Text {
    let former = predecessor.iter().flat_map(|old| &old.conditions).map(|condition| &condition.key);
    let removed = join_names(
        former.filter(|key| grant.conditions.iter().all(|condition| condition.key != **key)),
        MAX_LISTED_NAMES,
    );
    if removed.is_empty() { removed } else { text!(", without the former condition on {removed}", removed) }
}

fn join_names<'n>(names: impl IntoIterator<Item = &'n String>, max: usize) -> Text {
    Text::enumeration(names.into_iter().map(|name| Text::name(name)), max)
}
