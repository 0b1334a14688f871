//! What still uses a document that somebody wants to delete.

use std::collections::BTreeSet;

use plangate_api::ErrorCode;
use plangate_base::display::list_some;
use plangate_base::ids::{DocumentId, RunId, WorkspaceId};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::GrantSpec;
use plangate_records::settings::principal::PrincipalSpec;
use plangate_records::settings::workspace::WorkspaceSpec;
use serde::Serialize;
use serde_json::Value;

use crate::access::groups;
use crate::documents::{StoredDocument, all, parse_spec};
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Store};
use crate::table::keys::{GROUP_GRANTS, grants_partition};
use crate::table::rows;
use crate::workspaces::readers::{self, Reader};

/// How many users a message names.
const NAMED: usize = 5;
/// How many users the details of a refusal have.
const LISTED: usize = 100;

/// A document or a run that uses something.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(super) struct User {
    kind: &'static str,
    id: String,
    /// The name for people.
    #[serde(skip)]
    name: String,
}

impl User {
    pub(super) fn run(id: &RunId) -> Self {
        Self { kind: "run", id: id.to_string(), name: id.to_string() }
    }

    fn named(kind: DocumentKind, id: String) -> Self {
        Self { kind: kind.as_str(), name: id.clone(), id }
    }

    fn document(document: &StoredDocument) -> Self {
        let name = if document.kind == DocumentKind::Workspace {
            document.spec.get("name").and_then(Value::as_str)
        } else {
            None
        };
        let name = name.unwrap_or(&document.id).to_owned();
        Self { kind: document.kind.as_str(), id: document.id.clone(), name }
    }
}

/// Refuses to delete something, or to give it to another workspace, while `users` use it.
pub(super) fn check(what: &str, users: &[User]) -> Result<(), Refusal> {
    if users.is_empty() {
        return Ok(());
    }
    let named = users.iter().map(|user| format!("the {} `{}`", user.kind, user.name));
    let message = format!("{what} is still used by {}", list_some(named, NAMED));
    let listed = users.get(..LISTED).unwrap_or(users);
    Err(Refusal::new(ErrorCode::InUse, message).with(serde_json::json!({ "used_by": listed })))
}

/// Refuses to delete a document that others use. Grants do not keep a workspace, because people may still read its record.
pub(super) async fn check_document(store: &dyn Store, document: &StoredDocument) -> Result<(), Error> {
    let id = document.id.as_str();
    let mut users = match document.kind {
        DocumentKind::Policy => {
            let mut users = find(store, DocumentKind::Workspace, |user| names(&user.spec, "/policy", id)).await?;
            users.extend(find(store, DocumentKind::Profile, |user| names(&user.spec, "/workspace/policy", id)).await?);
            users
        }
        DocumentKind::Group => {
            let rules = |spec: &Value| spec.get("approvals").and_then(Value::as_array).cloned().unwrap_or_default();
            let asks = |user: &StoredDocument| rules(&user.spec).iter().any(|rule| names(rule, "/group", id));
            let mut users = find(store, DocumentKind::Policy, asks).await?;
            let grants = store.partition(GROUP_GRANTS, "", usize::MAX).await?.into_iter();
            let is_user = |item: &Item| rows::read::<Value>(item).is_ok_and(|grant| names(&grant, "/group", id));
            users.extend(grants.filter(is_user).map(|item| User::named(DocumentKind::Grant, item.key.sk)));
            users
        }
        DocumentKind::Profile => {
            let is_of = |user: &StoredDocument| user.profile.as_ref().is_some_and(|used| used.profile.as_str() == id);
            let mut users = find(store, DocumentKind::Workspace, is_of).await?;
            users.extend(find(store, DocumentKind::Grant, |user| allows_profile(&user.spec, id)).await?);
            users
        }
        DocumentKind::Principal => grants_of_principal(store, document).await?,
        DocumentKind::Workspace | DocumentKind::Grant => return Ok(()),
    };
    users.sort();
    Ok(check(&format!("the {} `{id}`", document.kind.as_str()), &users)?)
}

/// Refuses to delete a workspace whose outputs others read.
pub(super) async fn check_readers(store: &dyn Store, id: &WorkspaceId, spec: &WorkspaceSpec) -> Result<(), Error> {
    let user = |Reader { name, id }| User { kind: DocumentKind::Workspace.as_str(), id: id.to_string(), name };
    let users = Vec::from_iter(readers::of(store, id, spec).await?.into_iter().map(user));
    Ok(check(&format!("the workspace `{}`", spec.name), &users).map_err(|mut refusal| {
        refusal.message += ", under `reads`";
        refusal
    })?)
}

async fn find(
    store: &dyn Store,
    kind: DocumentKind,
    uses: impl Fn(&StoredDocument) -> bool,
) -> Result<Vec<User>, Error> {
    Ok(all(store, kind).await?.iter().filter(|document| uses(document)).map(User::document).collect())
}

fn names(spec: &Value, field: &str, id: &str) -> bool {
    spec.pointer(field).and_then(Value::as_str) == Some(id)
}

fn allows_profile(grant: &Value, id: &str) -> bool {
    let grant: Option<GrantSpec> = serde_json::from_value(grant.clone()).ok();
    grant
        .and_then(|grant| grant.limits)
        .is_some_and(|limits| limits.profiles.iter().map(DocumentId::as_str).any(|profile| profile == id))
}

/// The grants of the principal's person and the groups that give it rights, unless another principal is this person too. A later person with the same name would get these
/// rights.
async fn grants_of_principal(store: &dyn Store, principal: &StoredDocument) -> Result<Vec<User>, Error> {
    let spec: PrincipalSpec = parse_spec("a principal", principal.spec.clone())?;
    let person = spec.person.as_str();
    let others = find(store, DocumentKind::Principal, |other| names(&other.spec, "/person", person)).await?;
    if others.iter().any(|other| other.id != principal.id) {
        return Ok(Vec::new());
    }
    let grants = store.partition(&grants_partition(&spec.person), "", usize::MAX).await?;
    let groups: BTreeSet<_> =
        groups::grants_of(store, &spec.person).await?.into_iter().filter_map(|grant| grant.group).collect();
    let groups = groups.iter().map(|id| User::named(DocumentKind::Group, id.to_string()));
    Ok(grants.into_iter().map(|item| User::named(DocumentKind::Grant, item.key.sk)).chain(groups).collect())
}
