//! Reading configuration documents: workspaces, policies, grants, principals and groups. `configuration/configure.rs` writes them.

pub(crate) mod live_workspaces;

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{Document, ErrorCode};
use plangate_base::digest::Digest;
use plangate_base::ids::{DocumentId, Person, WorkspaceId};
use plangate_policy::{Limits, Policy};
use plangate_records::run::Run;
use plangate_records::settings::grant::GrantSpec;
use plangate_records::settings::group::GroupSpec;
use plangate_records::settings::history::RecordedSpec;
use plangate_records::settings::profile::ProfileUse;
use plangate_records::settings::source::Source;
use plangate_records::settings::workspace::WorkspaceSpec;
use plangate_records::settings::{DocumentKind, plain};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Key, MOST_KEYS, Store, Write};
use crate::table::keys::{WORKSPACES, config_key, config_list, policy_key, unique_key};
use crate::table::rows;

/// A document's body in the table.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct StoredDocument {
    pub(crate) kind: DocumentKind,
    pub(crate) id: String,
    pub(crate) namespace: String,
    pub(crate) owner: String,
    pub(crate) spec: serde_json::Value,
    /// Where the document is managed.
    #[serde(skip_serializing_if = "Source::is_default", default)]
    pub(crate) source: Source,
    /// What the spec of a workspace was made from, if it has a profile.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub(crate) profile: Option<ProfileUse>,
    /// Whether the workspace was deleted. Its record is kept, and its id can come back.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    pub(crate) retired: bool,
}

/// The etag of a document: its version and the beginning of its digest.
pub(crate) fn etag(item: &Item) -> String {
    let digest = Digest::of(item.body.as_bytes()).hex();
    format!("{}-{}", item.version, digest.get(..16).unwrap_or_default())
}

/// A document for the API.
pub(crate) fn view(item: &Item) -> Result<Document, Error> {
    Ok(document(item, rows::read(item)?))
}

/// A document for the API, unless it is that of a deleted workspace.
pub(crate) fn current(item: &Item) -> Result<Option<Document>, Error> {
    let stored: StoredDocument = rows::read(item)?;
    Ok((!stored.retired).then(|| document(item, stored)))
}

fn document(item: &Item, stored: StoredDocument) -> Document {
    let StoredDocument { kind, id, namespace, owner, spec, source, profile, retired: _ } = stored;
    Document {
        kind,
        id,
        namespace,
        owner,
        etag: etag(item),
        spec,
        source: Some(source).filter(|source| !source.is_default()),
        profile,
        status: None,
        lock: None,
        known: None,
        baseline: None,
        migration: None,
        drift: None,
        automatic_approvals: None,
        shadow_reviews: None,
        standing: None,
    }
}

/// Reads a document, unless it was deleted.
pub async fn get(store: &dyn Store, kind: DocumentKind, id: &str) -> Result<Option<Document>, Error> {
    let Some(item) = store.get(&config_key(kind, id)).await? else { return Ok(None) };
    current(&item)
}

/// Whether a workspace was deleted.
pub(crate) async fn was_deleted(store: &dyn Store, workspace: &WorkspaceId) -> Result<bool, Error> {
    let item = store.get(&config_key(DocumentKind::Workspace, workspace.as_str())).await?;
    Ok(item.as_ref().map(is_retired).transpose()?.unwrap_or_default())
}

/// Whether this is the document of a deleted workspace.
fn is_retired(item: &Item) -> Result<bool, Error> {
    Ok(rows::read::<StoredDocument>(item)?.retired)
}

/// All documents of a kind, each read consistently. Only a document that was created a moment ago can be missing, because the index of
/// documents lags. Workspaces are in a list that does not.
pub(crate) async fn all(store: &dyn Store, kind: DocumentKind) -> Result<Vec<StoredDocument>, Error> {
    let keys: Vec<Key> = match kind {
        DocumentKind::Workspace => workspaces(store).await?.iter().map(|id| config_key(kind, id.as_str())).collect(),
        _ => store.list(&config_list(kind), None, false, usize::MAX).await?.into_iter().map(|item| item.key).collect(),
    };
    let mut found = stored(store, &keys).await?;
    found.retain(|document| !document.retired);
    Ok(found)
}

/// The documents with these keys, also those of deleted workspaces.
pub(crate) async fn stored(store: &dyn Store, keys: &[Key]) -> Result<Vec<StoredDocument>, Error> {
    let mut found = Vec::with_capacity(keys.len());
    for keys in keys.chunks(MOST_KEYS) {
        for item in store.get_all(keys).await?.iter().flatten() {
            found.push(rows::read::<StoredDocument>(item)?);
        }
    }
    Ok(found)
}

/// The groups that these grants name, read consistently. A corrupt one is left out: it gives no rights, and must not stop other people.
pub(crate) async fn groups_in(
    store: &dyn Store,
    grants: &[GrantSpec],
) -> Result<BTreeMap<DocumentId, GroupSpec>, Error> {
    let ids = Vec::from_iter(grants.iter().filter_map(|grant| grant.group.as_ref()).collect::<BTreeSet<_>>());
    let mut found = BTreeMap::new();
    for ids in ids.chunks(MOST_KEYS) {
        let keys: Vec<Key> = ids.iter().map(|id| config_key(DocumentKind::Group, id.as_str())).collect();
        for (id, item) in ids.iter().zip(store.get_all(&keys).await?) {
            let group = item.and_then(|item| serde_json::from_value(view(&item).ok()?.spec).ok());
            found.extend(group.map(|group| ((*id).clone(), group)));
        }
    }
    Ok(found)
}

/// The ids of the groups of a person. The list that this reads can lag.
pub async fn groups_of(store: &dyn Store, person: &Person) -> Result<Vec<DocumentId>, Error> {
    let items = store.list(&config_list(DocumentKind::Group), None, false, usize::MAX).await?;
    let own = items.iter().filter_map(|item| {
        let document = view(item).ok()?;
        let group: GroupSpec = serde_json::from_value(document.spec).ok()?;
        if group.members.contains(person) { document.id.parse().ok() } else { None }
    });
    Ok(own.collect())
}

/// A page of the documents of a kind, in the order of their ids, after the id `after`.
pub async fn page(
    store: &dyn Store,
    kind: DocumentKind,
    after: Option<&str>,
    limit: usize,
) -> Result<Vec<Document>, Error> {
    store.list(&config_list(kind), after, false, limit).await?.iter().map(view).collect()
}

/// The documents of these workspaces, without those that do not exist.
pub async fn of_workspaces(store: &dyn Store, ids: &[WorkspaceId]) -> Result<Vec<Document>, Error> {
    each_of_workspaces(store, ids).await?.into_iter().collect()
}

/// The same documents. Each corrupt one is an error of its own.
pub async fn each_of_workspaces(store: &dyn Store, ids: &[WorkspaceId]) -> Result<Vec<Result<Document, Error>>, Error> {
    let mut found = Vec::new();
    for ids in ids.chunks(MOST_KEYS) {
        let keys: Vec<_> = ids.iter().map(|id| config_key(DocumentKind::Workspace, id.as_str())).collect();
        let items = store.get_all(&keys).await?;
        found.extend(items.iter().flatten().filter_map(|item| current(item).transpose()));
    }
    Ok(found)
}

/// The workspace with this name.
pub async fn workspace_named(store: &dyn Store, name: &str) -> Result<Option<WorkspaceId>, Error> {
    if !plain(name, 128) {
        return Ok(None);
    }
    Ok(store.get(&unique_key("name", name)).await?.as_ref().map(rows::read).transpose()?)
}

/// Reads the documents of a kind page by page.
#[derive(Debug)]
pub(crate) struct Pages {
    kind: DocumentKind,
    after: Option<String>,
    ended: bool,
}

impl Pages {
    const SIZE: usize = 100;

    pub(crate) const fn of(kind: DocumentKind) -> Self {
        Self { kind, after: None, ended: false }
    }

    /// The next page. It is empty after the last one.
    pub(crate) async fn next(&mut self, store: &dyn Store) -> Result<Vec<Document>, Error> {
        if self.ended {
            return Ok(Vec::new());
        }
        let documents = page(store, self.kind, self.after.as_deref(), Self::SIZE).await?;
        self.after = documents.last().map(|document| document.id.clone());
        self.ended = documents.len() < Self::SIZE;
        Ok(documents)
    }
}

/// Reads a workspace's spec, with its etag.
///
/// # Errors
/// The table does not answer, or the workspace does not exist or is corrupt.
pub async fn workspace(store: &dyn Store, id: &WorkspaceId) -> Result<(String, WorkspaceSpec), Error> {
    let (item, spec) = read_workspace(store, id).await?.ok_or_else(missing_workspace)?;
    Ok((etag(&item), spec))
}

/// Reads a workspace's spec, if the workspace exists or has existed: runs of a deleted workspace may still end.
pub async fn find_workspace(store: &dyn Store, id: &WorkspaceId) -> Result<Option<WorkspaceSpec>, Error> {
    Ok(read_workspace(store, id).await?.map(|(_, spec)| spec))
}

/// Reads a workspace's spec, unless the workspace was deleted.
pub async fn existing_workspace(store: &dyn Store, id: &WorkspaceId) -> Result<Option<WorkspaceSpec>, Error> {
    let document = get(store, DocumentKind::Workspace, id.as_str()).await?;
    document.map(|document| workspace_spec(document.spec)).transpose()
}

async fn read_workspace(store: &dyn Store, id: &WorkspaceId) -> Result<Option<(Item, WorkspaceSpec)>, Error> {
    let Some(item) = store.get(&config_key(DocumentKind::Workspace, id.as_str())).await? else { return Ok(None) };
    let spec = workspace_of(&item)?;
    Ok(Some((item, spec)))
}

/// Reads a workspace's spec from the item of its document.
pub(crate) fn workspace_of(item: &Item) -> Result<WorkspaceSpec, Error> {
    workspace_spec(rows::read::<StoredDocument>(item)?.spec)
}

/// Parses the spec of a stored workspace. That of a deleted one can be from any release.
pub fn workspace_spec(spec: serde_json::Value) -> Result<WorkspaceSpec, Error> {
    parse_spec("a workspace", spec).map(RecordedSpec::into_current)
}

/// Parses the spec of a stored document. `what` names it in an error.
pub(crate) fn parse_spec<T: DeserializeOwned>(what: &'static str, spec: serde_json::Value) -> Result<T, Error> {
    serde_json::from_value(spec).map_err(|error| Error::RecordInvalid { what, error: error.to_string() })
}

fn missing_workspace() -> Error {
    Error::RecordInvalid { what: "a workspace", error: "it is missing".to_owned() }
}

/// Reads a workspace's spec, with the condition that it does not change before the transaction.
pub(crate) async fn workspace_and_check(store: &dyn Store, id: &WorkspaceId) -> Result<(WorkspaceSpec, Write), Error> {
    let (item, spec) = read_workspace(store, id).await?.ok_or_else(missing_workspace)?;
    Ok((spec, Write::Check(item.key, item.version)))
}

/// Reads the spec of a workspace that an authorized caller names.
///
/// # Errors
/// The table does not answer, the workspace does not exist (a refusal), or its document is corrupt.
pub async fn known_workspace(store: &dyn Store, id: &WorkspaceId) -> Result<WorkspaceSpec, Error> {
    let missing = || Refusal::new(ErrorCode::NotFound, format!("there is no workspace `{id}`"));
    Ok(existing_workspace(store, id).await?.ok_or_else(missing)?)
}

/// All workspaces, read consistently.
pub async fn workspaces(store: &dyn Store) -> Result<Vec<WorkspaceId>, Error> {
    let items = store.partition(WORKSPACES, "", usize::MAX).await?;
    items.iter().map(|item| Ok(rows::read(item)?)).collect()
}

/// The write that removes a workspace from [`workspaces`].
pub(crate) async fn unlist_workspace(store: &dyn Store, id: &str) -> Result<Option<Write>, Error> {
    let key = Key::new(WORKSPACES, id);
    Ok(store.get(&key).await?.map(|item| Write::Delete(key, item.version)))
}

/// The write that adds a workspace to [`workspaces`], if it is new.
pub(crate) async fn list_workspace(store: &dyn Store, id: &str) -> Result<Option<Write>, Error> {
    let key = Key::new(WORKSPACES, id);
    Ok(match store.get(&key).await? {
        Some(_) => None,
        None => Some(Write::Put(Item::new(key, rows::write("a workspace", &id)?))),
    })
}

/// Reads a policy as it is stored at the moment.
pub(crate) async fn stored_policy(store: &dyn Store, id: &DocumentId) -> Result<Policy, Error> {
    let invalid = |error: String| Error::RecordInvalid { what: "a policy", error };
    let document = get(store, DocumentKind::Policy, id.as_str()).await?;
    let document = document.ok_or_else(|| invalid(format!("there is no policy `{id}`")))?;
    let bytes = rows::write("a policy", &document.spec)?;
    Policy::parse_untrusted(bytes.as_bytes()).map_err(|error| invalid(error.to_string()))
}

/// A policy, unless it cannot be read.
pub async fn readable_policy(store: &dyn Store, id: &DocumentId) -> Result<Option<Policy>, Error> {
    match stored_policy(store, id).await {
        Ok(policy) => Ok(Some(policy)),
        Err(error) if error.is_unreadable() => {
            tracing::error!(%error, "a policy cannot be read");
            Ok(None)
        }
        Err(error) => Err(error),
    }
}

/// The digest of a policy, with the write that pins it under that digest if it is not pinned yet (`R33`).
pub(crate) async fn pin_policy(store: &dyn Store, policy: &Policy) -> Result<(Digest, Option<Write>), Error> {
    let invalid = |error: String| Error::RecordInvalid { what: "a policy", error };
    let text = policy.to_bytes().map_err(|error| invalid(error.to_string()))?;
    let text = String::from_utf8(text).map_err(|error| invalid(error.to_string()))?;
    let digest = policy.digest();
    let key = policy_key(&digest);
    let write = match store.get(&key).await? {
        Some(_) => None,
        None => Some(Write::Put(Item::new(key, text))),
    };
    Ok((digest, write))
}

/// Reads the pinned policy with this digest, and verifies the digest.
///
/// # Errors
/// The table does not answer, or the policy is missing or has another digest.
pub async fn pinned_policy(store: &dyn Store, digest: &Digest) -> Result<Policy, Error> {
    let invalid = |error: &str| Error::RecordInvalid { what: "a pinned policy", error: error.to_owned() };
    let item = store.get(&policy_key(digest)).await?.ok_or_else(|| invalid("it is missing"))?;
    let policy = Policy::parse_untrusted(item.body.as_bytes()).map_err(|error| invalid(&error.to_string()))?;
    if policy.digest() == *digest { Ok(policy) } else { Err(invalid("it has another digest")) }
}

/// The limits of the policy that judged a run, for texts about its findings. `None` if there are no findings, or if the policy
/// cannot be read: the texts are useful without numbers.
pub async fn judged_limits(store: &dyn Store, run: &Run) -> Option<Limits> {
    let outcome = run.guardrails.as_ref().filter(|outcome| !outcome.findings.is_empty())?;
    pinned_policy(store, &outcome.policy).await.ok().map(|policy| policy.limits())
}
