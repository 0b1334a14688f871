//! Taking rights away. If a change also gives rights and has to wait for a second person, what it takes away is written first.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::time::Timestamp;
use plangate_base::types::Kind;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::{Action, GrantSpec, Scope};
use plangate_records::settings::group::GroupSpec;
use plangate_records::settings::principal::PrincipalSpec;
use plangate_signed_approvals::PublicKey;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::access::{Caller, may_still_approve, namespaces};
use crate::context::StepContext;
use crate::documents;
use crate::error::Error;
use crate::ports::store::{MOST_KEYS, Store};
use crate::settings::administrators::Administrators;
use crate::settings::configure::{self, WriteMode};
use crate::settings::document_write::{ConfigurationRules, Content, DocumentWrite, Outcome, Writer};
use crate::settings::grant_warnings::KnownPeople;
use crate::table::keys::run_key;
use crate::table::rows::RunRow;
use crate::workspaces::apply_history::ApplyHistory;
use crate::workspaces::workspace_overview::last_runs;

/// What the old and the new version of a document both allow.
enum Common {
    Everything,
    Part(Value),
    Nothing,
}

/// Writes the part of `wanted` that only takes rights away, if there is one and the caller may write it alone.
pub(crate) async fn write_first(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    caller: &Caller,
    wanted: &DocumentWrite,
) -> Result<Option<(DocumentWrite, Outcome)>, Error> {
    let (Some(before), Some(after)) = (documents::get(context.store, wanted.kind, &wanted.id).await?, &wanted.content)
    else {
        return Ok(None);
    };
    let specs = [&before.spec, &after.spec];
    let common = match wanted.kind {
        DocumentKind::Group => both(specs).map(of_groups),
        DocumentKind::Principal => both(specs).map(of_principals),
        DocumentKind::Grant => match both(specs) {
            Some(grants) => Some(of_grants(context.store, grants).await?),
            None => None,
        },
        _ => None,
    };
    let content = match common {
        None | Some(Common::Everything) => return Ok(None),
        Some(Common::Part(spec)) => Some(Content { namespace: before.namespace, owner: before.owner, spec }),
        Some(Common::Nothing) => None,
    };
    let write = DocumentWrite { content, ..wanted.clone() };
    match configure::write(context, rules, Writer::Caller(caller), &write, WriteMode::Commit, None).await {
        Ok(outcome) => Ok(outcome.committed.then_some((write, outcome))),
        Err(Error::Refused(_)) => Ok(None),
        Err(error) => Err(error),
    }
}

fn both<T: DeserializeOwned>([before, after]: [&Value; 2]) -> Option<(T, T)> {
    T::deserialize(before).ok().zip(T::deserialize(after).ok())
}

fn shared<T: PartialEq + Clone>(before: &[T], after: &[T]) -> Vec<T> {
    before.iter().filter(|one| after.contains(one)).cloned().collect()
}

fn of_groups((before, after): (GroupSpec, GroupSpec)) -> Common {
    let kept = GroupSpec { members: shared(&before.members, &after.members) };
    if kept == before { Common::Everything } else { Common::Part(json!(kept)) }
}

fn of_principals((before, after): (PrincipalSpec, PrincipalSpec)) -> Common {
    // Losing the account of such a bot relaxes a control, so it would make the other removals wait.
    let forge =
        if before.writes_on_request == Some(true) { before.forge.clone() } else { shared(&before.forge, &after.forge) };
    let kept = PrincipalSpec {
        person: before.person.clone(),
        bot: before.bot,
        writes_on_request: before.writes_on_request,
        iam: shared(&before.iam, &after.iam),
        slack: shared(&before.slack, &after.slack),
        forge,
        oidc: shared(&before.oidc, &after.oidc),
    };
    if before.person != after.person || kept.validate().is_err() {
        return Common::Nothing;
    }
    if kept == before { Common::Everything } else { Common::Part(json!(kept)) }
}

async fn of_grants(store: &dyn Store, (before, after): (GrantSpec, GrantSpec)) -> Result<Common, Error> {
    let mut kept = before.clone();
    (kept.workspaces, kept.namespaces) = covered(store, &before, &after).await?;
    if kept != before {
        // The new version may name a part of what the old one had as a whole.
        let (mut workspaces, mut namespaces) = covered(store, &after, &before).await?;
        workspaces.retain(|scope| !kept.workspaces.contains(scope));
        namespaces.retain(|name| !kept.namespaces.contains(name));
        kept.workspaces.extend(workspaces);
        kept.namespaces.extend(namespaces);
    }
    kept.actions.retain(|action| after.has_action(*action));
    let narrowed = after.actions.iter().filter(|action| before.has_action(**action) && !kept.has_action(**action));
    kept.actions.extend(Vec::from_iter(narrowed.copied()));
    kept.until = before.until.into_iter().chain(after.until).min();
    if !kept.actions.contains(&Action::Configure) {
        kept.limits = None;
    }
    if !before.has_holder_of(&after) || kept.validate().is_err() {
        return Ok(Common::Nothing);
    }
    Ok(if kept == before { Common::Everything } else { Common::Part(json!(kept)) })
}

/// The workspaces and namespaces of `grant` that `other` covers too.
async fn covered(store: &dyn Store, grant: &GrantSpec, other: &GrantSpec) -> Result<(Vec<Scope>, Vec<String>), Error> {
    if other.workspaces.iter().any(|scope| matches!(scope, Scope::Everywhere(_))) {
        return Ok((grant.workspaces.clone(), grant.namespaces.clone()));
    }
    let mut scopes = other.workspaces.clone();
    for name in &other.namespaces {
        scopes.extend(namespaces::workspaces(store, name).await?.into_iter().map(Scope::Workspace));
    }
    Ok((shared(&grant.workspaces, &scopes), shared(&grant.namespaces, &other.namespaces)))
}

/// What follows from removing people: open approvals that no longer count, and a missing second administrator. `after` has the
/// changed configuration.
pub async fn warnings(
    store: &dyn Store,
    after: &dyn Store,
    rules: &ConfigurationRules,
    caller: &Caller,
    now: Timestamp,
) -> Result<Vec<String>, Error> {
    let (mut warnings, mut page) = (BTreeSet::new(), None);
    loop {
        let (keys, next) = store.open(page).await?;
        for keys in keys.chunks(MOST_KEYS) {
            for RunRow { run, .. } in store.get_all(keys).await?.iter().flatten().flat_map(RunRow::from_item) {
                if run.apply.is_some() || run.status.is_terminal() || !caller.may(Action::Read, Some(&run.workspace)) {
                    continue;
                }
                for by in run.decision.iter().chain(run.approvals().map(|one| &one.decision)).map(|one| &one.by) {
                    if by.person().is_some() && !may_still_approve(after, by, &run.workspace, now).await? {
                        warnings.insert(format!("the approval of {} by `{}` no longer counts", run.id, by.name()));
                    }
                }
            }
        }
        page = next;
        if page.is_none() {
            break;
        }
    }
    if rules.second_person {
        let administrators = Administrators::load(after).await?;
        if administrators.of(&[None], now).len() < 2 && administrators.ever(&[None]).len() >= 2 {
            warnings.insert(
                "no second administrator is left, so nobody can accept a change that requires one, including a \
                     change that adds an administrator"
                    .to_owned(),
            );
        }
    }
    Ok(warnings.into_iter().collect())
}

/// The keys and the memberships of people without a principal.
pub async fn leftovers(store: &dyn Store, caller: &Caller) -> Result<Vec<String>, Error> {
    let known = KnownPeople::all(store).await?;
    let mut warnings = remaining_keys(store, caller, &known).await?;
    if !caller.may(Action::Administer, None) {
        return Ok(warnings);
    }
    // A group that only policies name does not prevent the deletion of a principal.
    for document in documents::all(store, DocumentKind::Group).await? {
        let (id, group) = (document.id, serde_json::from_value::<GroupSpec>(document.spec));
        if let Some(names) = group.ok().and_then(|group| known.unknown(group.members)) {
            warnings.push(format!(
                "remove {names} from the group `{id}`; otherwise a new principal with the same name becomes a member"
            ));
        }
    }
    Ok(warnings)
}

/// The keys of people without a principal in lists of approvers, which plangate cannot change. Only the runner can read a list, so this
/// goes by the last run and the last apply of each workspace.
async fn remaining_keys(store: &dyn Store, caller: &Caller, known: &KnownPeople) -> Result<Vec<String>, Error> {
    let mut workspaces = documents::workspaces(store).await?;
    workspaces.retain(|workspace| caller.may(Action::Read, Some(workspace)) || caller.may(Action::Administer, None));
    let histories = ApplyHistory::load_all(store, &Vec::from_iter(&workspaces)).await?;
    let last = last_runs(store, &workspaces).await?;
    let runs: BTreeSet<_> =
        histories.iter().filter_map(ApplyHistory::latest).chain(last.values().map(|run| &run.id)).collect();
    // Ids grow with time, so the newest plan of a workspace comes first.
    let keys: Vec<_> = runs.into_iter().rev().map(run_key).collect();
    let mut seen = BTreeSet::new();
    let mut places = BTreeMap::<_, Vec<String>>::new();
    for keys in keys.chunks(MOST_KEYS) {
        for RunRow { run, .. } in store.get_all(keys).await?.iter().flatten().flat_map(RunRow::from_item) {
            if run.kind != Kind::Applicable || run.plan.is_none() || !seen.insert(run.workspace.clone()) {
                continue;
            }
            for one in run.approvers().iter().flat_map(|list| &list.approvers).filter(|one| !known.has(&one.person)) {
                let key = one.key.parse::<PublicKey>().map(|key| key.fingerprint()).unwrap_or_default();
                places.entry((one.person.clone(), key)).or_default().push(format!("`{}`", run.workspace_name()));
            }
        }
    }
    let warning = |((person, key), names): (_, Vec<String>)| {
        format!(
            "as of the last plan, the signing key {key} of `{person}` is still in the list of approvers of {}; \
             remove it with `plangate approvers change`",
            names.join(", ")
        )
    };
    Ok(places.into_iter().map(warning).collect())
}
