//! The items that belong to a document beside its own: indexes, reservations, and conditions on the documents that it names.

use std::collections::BTreeSet;

use plangate_api::ErrorCode;
use plangate_base::ids::{DocumentId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_policy::Policy;
use plangate_records::run::Actor;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::GrantSpec;
use plangate_records::settings::principal::PrincipalSpec;
use plangate_records::settings::workspace::WorkspaceSpec;
use serde_json::Value;

use crate::access;
use crate::documents::{list_workspace, parse_spec, workspace_spec};
use crate::error::{Error, Refusal};
use crate::ports::store::{Store, Write};
use crate::settings::configure::change::Change;
use crate::settings::configure::spec::{Spec, parsed};
use crate::settings::configure::{in_use, old_states, reservations, retirement, shared_roles};
use crate::table::keys::{config_key, grant_key, state_value};
use crate::workspaces::branch_files;

/// The writes for a document that becomes `spec`.
pub(super) async fn of_change(
    store: &dyn Store,
    change: &Change,
    spec: &Spec,
    now: Timestamp,
) -> Result<Vec<Write>, Error> {
    let (id, before) = (change.id.as_str(), change.before().map(|document| &document.spec));
    match spec {
        Spec::Workspace(new) => {
            let old: Option<WorkspaceSpec> = parsed(before);
            shared_roles::check(store, id, old.as_ref().map_or(&[], |old| &old.aws_roles), new).await?;
            let mut writes = vec![exists(store, DocumentKind::Policy, new.policy.as_str()).await?];
            writes.extend(list_workspace(store, id).await?);
            writes.extend(reservations::writes(store, id, old.as_ref(), Some(new)).await?);
            let workspace = workspace_id(id)?;
            let last = change.stored.as_ref().and_then(|stored| workspace_spec(stored.spec.clone()).ok());
            let last = (last.as_ref(), change.stored.is_some() && before.is_none());
            writes.extend(Box::pin(old_states::of_change(store, &workspace, last, new)).await?);
            if let Some(old) = &old {
                writes.extend(branch_files::end_if_left(store, &workspace, old, Some(new), now).await?);
            }
            match old {
                Some(old) if state_value(&old.state) != state_value(&new.state) || old.backend != new.backend => {
                    writes.extend(retirement::leave_state(store, &workspace, &old, new).await?);
                }
                None if change.stored.is_some() => writes.extend(retirement::bring_back(store, &workspace, new).await?),
                Some(_) | None => {}
            }
            Ok(writes)
        }
        Spec::Grant(new) => {
            let mut writes = access::grant_writes(store, id, parsed(before).as_ref(), new).await?;
            if let Some(group) = &new.group {
                writes.push(exists(store, DocumentKind::Group, group.as_str()).await?);
            }
            let profiles: BTreeSet<&str> =
                new.limits.iter().flat_map(|limits| &limits.profiles).map(DocumentId::as_str).collect();
            for profile in profiles {
                writes.push(exists(store, DocumentKind::Profile, profile).await?);
            }
            Ok(writes)
        }
        Spec::Principal(new) => access::principal_writes(store, id, parsed(before).as_ref(), new).await,
        Spec::Policy(policy) => groups_exist(store, policy).await,
        Spec::Profile(new) => match new.workspace.get("policy").and_then(Value::as_str) {
            Some(policy) => Ok(vec![exists(store, DocumentKind::Policy, policy).await?]),
            None => Ok(Vec::new()),
        },
        Spec::Group => Ok(Vec::new()),
    }
}

/// The writes for a document that is deleted.
///
/// # Errors
/// Something still uses the document, or its spec is corrupt, so its indexes are unknown.
pub(super) async fn of_deletion(
    store: &dyn Store,
    change: &Change,
    actor: &Actor,
    now: Timestamp,
) -> Result<Vec<Write>, Error> {
    let Some(document) = change.before() else { return Ok(Vec::new()) };
    in_use::check_document(store, document).await?;
    let (id, spec) = (document.id.as_str(), document.spec.clone());
    match document.kind {
        DocumentKind::Workspace => {
            let spec: WorkspaceSpec = parse_spec("a workspace", spec)?;
            let workspace = workspace_id(id)?;
            let mut writes = vec![Box::pin(old_states::require_other_copy(store, &workspace, &spec, "deleted")).await?];
            writes.extend(reservations::writes(store, id, Some(&spec), None).await?);
            writes.extend(branch_files::end_if_left(store, &workspace, &spec, None, now).await?);
            writes.extend(retirement::retire(store, &workspace, &spec, actor, now).await?);
            Ok(writes)
        }
        DocumentKind::Grant => {
            let spec: GrantSpec = parse_spec("a grant", spec)?;
            let key = grant_key(id, spec.person.as_ref());
            Ok(store.get(&key).await?.map(|item| Write::Delete(key, item.version)).into_iter().collect())
        }
        DocumentKind::Principal => {
            let spec: PrincipalSpec = parse_spec("a principal", spec)?;
            let none = PrincipalSpec {
                person: spec.person.clone(),
                bot: spec.bot,
                writes_on_request: None,
                iam: Vec::new(),
                slack: Vec::new(),
                forge: Vec::new(),
                oidc: Vec::new(),
            };
            access::principal_writes(store, id, Some(&spec), &none).await
        }
        DocumentKind::Policy | DocumentKind::Group | DocumentKind::Profile => Ok(Vec::new()),
    }
}

fn workspace_id(id: &str) -> Result<WorkspaceId, Error> {
    id.parse().map_err(|_| Error::RecordInvalid { what: "a workspace", error: format!("`{id}` is not an id") })
}

/// The conditions that the groups exist that a policy names.
async fn groups_exist(store: &dyn Store, policy: &Policy) -> Result<Vec<Write>, Error> {
    let groups: BTreeSet<&str> =
        policy.approvals.iter().filter_map(|rule| rule.group.as_ref()).map(DocumentId::as_str).collect();
    let mut writes = Vec::new();
    for group in groups {
        writes.push(exists(store, DocumentKind::Group, group).await?);
    }
    Ok(writes)
}

/// The condition that a document exists that another one names.
async fn exists(store: &dyn Store, kind: DocumentKind, id: &str) -> Result<Write, Error> {
    let key = config_key(kind, id);
    match store.get(&key).await? {
        Some(item) => Ok(Write::Check(key, item.version)),
        None => Err(Refusal::new(ErrorCode::MissingReference, format!("there is no {} `{id}`", kind.as_str())).into()),
    }
}
