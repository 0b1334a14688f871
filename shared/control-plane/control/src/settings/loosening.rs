//! What a change of a document makes possible. Everything that decides about it is read by key or by partition, because lists lag.

use std::collections::BTreeMap;

use plangate_base::ids::WorkspaceId;
use plangate_base::time::Timestamp;
use plangate_policy::Policy;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::effect::Effect;
use plangate_records::settings::grant::{Action, GrantSpec, Scope};
use plangate_records::settings::history::RecordedSpec;
use plangate_records::settings::loosening::{
    Governed, Live, fewer_approvers, lost_roles, new_identities, new_members, new_rights, takes_over,
    weaker_policy_for, weaker_workspace,
};
use plangate_records::settings::principal::PrincipalSpec;
use plangate_records::settings::workspace::WorkspaceSpec;
use serde::de::DeserializeOwned;

use crate::access::{first_administrator, grants_of, groups, person_of_role};
use crate::documents;
use crate::documents::live_workspaces::{is_any_live, is_live, live_among};
use crate::documents::{StoredDocument, parse_spec};
use crate::error::Error;
use crate::ports::store::{Key, Store};
use crate::table::keys::config_key;

/// The effects of changing `before` to `after` that loosen control over workspaces in which a run was applied. `before` can be the document of a
/// deleted workspace. Without `after`, the document is deleted.
pub(crate) async fn effects(
    store: &dyn Store,
    before: Option<&StoredDocument>,
    after: Option<&StoredDocument>,
    now: Timestamp,
) -> Result<Vec<Effect>, Error> {
    match (after.or(before).map(|document| document.kind), after) {
        (Some(DocumentKind::Principal), _) => of_principal(store, before, after, now).await,
        (Some(DocumentKind::Workspace), Some(after)) => of_workspace(store, before, after).await,
        (Some(DocumentKind::Policy), Some(after)) => of_policy(store, before, after).await,
        (Some(DocumentKind::Grant), Some(after)) => of_grant(store, readable(before), &spec(after)?, now).await,
        (Some(DocumentKind::Group), Some(after)) if is_any_live(store).await? => {
            of_group(store, before, after, now).await
        }
        // A profile only has an effect when a workspace is written. Deleting documents loosens nothing.
        _ => Ok(Vec::new()),
    }
}

/// The new spec of a document, which was checked before.
fn spec<T: DeserializeOwned>(document: &StoredDocument) -> Result<T, Error> {
    parse_spec("a document", document.spec.clone())
}

/// The old spec of a document. One that cannot be read any more must not prevent a new one, and counts as if there was none.
fn readable<T: DeserializeOwned>(document: Option<&StoredDocument>) -> Option<T> {
    document.and_then(|document| spec(document).ok())
}

async fn of_principal(
    store: &dyn Store,
    before: Option<&StoredDocument>,
    after: Option<&StoredDocument>,
    now: Timestamp,
) -> Result<Vec<Effect>, Error> {
    if !is_any_live(store).await? {
        return Ok(Vec::new());
    }
    let before: Option<PrincipalSpec> = readable(before);
    let after: Option<PrincipalSpec> = after.map(spec).transpose()?;
    let mut effects = after.as_ref().map(|after| new_identities(before.as_ref(), after)).unwrap_or_default();
    effects.extend(fewer_approvers(before.as_ref(), after.as_ref()));
    let Some(before) = before else { return Ok(effects) };
    for lost in lost_roles(&before, after.as_ref()) {
        let heir = match lost.session {
            Some(_) => person_of_role(store, &lost.account, &lost.role).await?,
            None => first_administrator()?,
        };
        let reads = |action: &Action| matches!(action, Action::Read | Action::ReadLogs | Action::ReadOutputs);
        let grants = grants_of(store, &heir, now).await?;
        if heir != before.person && grants.iter().any(|grant| !grant.spec.actions.iter().all(reads)) {
            effects.push(takes_over(&heir, lost));
        }
    }
    Ok(effects)
}

/// The new members, and the rights that they get with the group.
async fn of_group(
    store: &dyn Store,
    before: Option<&StoredDocument>,
    after: &StoredDocument,
    now: Timestamp,
) -> Result<Vec<Effect>, Error> {
    let mut effects = new_members(&after.id, readable(before).as_ref(), &spec(after)?);
    if effects.is_empty() {
        return Ok(effects);
    }
    for grant in groups::all_grants(store).await? {
        if grant.group.as_ref().is_some_and(|group| group.as_str() == after.id) {
            let rights = of_grant(store, None, &grant, now).await?.into_iter();
            effects.extend(rights.map(|right| {
                Effect { text: format!("the new members of {}", right.text), ..right }.coded("members-grant", &[])
            }));
        }
    }
    Ok(effects)
}

async fn of_grant(
    store: &dyn Store,
    before: Option<GrantSpec>,
    grant: &GrantSpec,
    now: Timestamp,
) -> Result<Vec<Effect>, Error> {
    if !is_any_live(store).await? {
        return Ok(Vec::new());
    }
    let named = grant.workspaces.iter().filter_map(|scope| match scope {
        Scope::Workspace(id) => Some(id.clone()),
        Scope::Everywhere(_) => None,
    });
    // A workspace that does not exist yet may get the infrastructure of another one.
    let mut live: BTreeMap<WorkspaceId, (String, String)> =
        named.map(|id| (id.clone(), (id.to_string(), String::new()))).collect();
    let keys: Vec<Key> = live.keys().map(|id| config_key(DocumentKind::Workspace, id.as_str())).collect();
    let workspaces = documents::stored(store, &keys).await?;
    for workspace in &workspaces {
        live.retain(|id, _| id.as_str() != workspace.id);
    }
    for workspace in live_among(store, workspaces).await? {
        if let Ok(id) = workspace.id.parse() {
            live.insert(id, (name_of(&workspace)?, workspace.namespace));
        }
    }
    Ok(new_rights(before.as_ref(), grant, &Live { any: true, named: live }, now))
}

async fn of_policy(
    store: &dyn Store,
    before: Option<&StoredDocument>,
    after: &StoredDocument,
) -> Result<Vec<Effect>, Error> {
    let mut users = documents::all(store, DocumentKind::Workspace).await?;
    users.retain(|workspace| workspace.spec.get("policy").and_then(|policy| policy.as_str()) == Some(&after.id));
    let mut named = BTreeMap::new();
    for workspace in live_among(store, users).await? {
        if let Ok(id) = workspace.id.parse() {
            named.insert(id, name_of(&workspace)?);
        }
    }
    Ok(weaker_policy_for(&after.id, readable(before).as_ref(), &spec(after)?, &named))
}

async fn of_workspace(
    store: &dyn Store,
    before: Option<&StoredDocument>,
    after: &StoredDocument,
) -> Result<Vec<Effect>, Error> {
    let Ok(id) = after.id.parse::<WorkspaceId>() else { return Ok(Vec::new()) };
    let new: WorkspaceSpec = spec(after)?;
    // Either lets it apply to infrastructure that exists, whatever its runs have seen.
    let gains_state = readable::<RecordedSpec>(before)
        .is_some_and(|old| (old.beside.is_some() && new.beside.is_none()) || old.backend != new.backend);
    if !gains_state && !is_live(store, &id, &new.applied_state()).await? {
        return Ok(Vec::new());
    }
    let new_policy = documents::readable_policy(store, &new.policy).await?;
    let governed = Governed { spec: &new, namespace: &after.namespace, policy: new_policy.as_ref() };
    // A deleted workspace was not compared with the changes since then.
    let before = before.filter(|before| !before.retired);
    let old: Option<WorkspaceSpec> = readable(before);
    if let Some((before, old)) = before.zip(old)
        && (old.state == new.state || is_live(store, &id, &old.state).await?)
    {
        let old_policy: Option<Policy> = match old.policy == new.policy {
            true => new_policy.clone(),
            false => documents::readable_policy(store, &old.policy).await?,
        };
        let before = Governed { spec: &old, namespace: &before.namespace, policy: old_policy.as_ref() };
        return Ok(weaker_workspace(&id, Some(before), governed));
    }
    Ok(weaker_workspace(&id, None, governed))
}

fn name_of(workspace: &StoredDocument) -> Result<String, Error> {
    Ok(documents::workspace_spec(workspace.spec.clone())?.name)
}
