//! Who may write which configuration document: administrators everything that they administer, and pipelines what the limits of their grants
//! allow.

use plangate_api::ErrorCode;
use plangate_base::ids::WorkspaceId;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::{Action, ConfigureLimits, GrantSpec};

use crate::access::namespaces;
use crate::access::{Caller, not_permitted};
use crate::documents::StoredDocument;
use crate::error::{Error, Refusal};
use crate::ports::store::Store;

/// How a caller may write a document.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum WriteRight {
    /// At once, unless the change loosens control.
    Direct,
    /// Only after a person has accepted it.
    WithSecondPerson,
}

/// Whether the caller may write some documents of this kind. Other callers learn nothing about a document, not even whether theirs is valid.
#[must_use]
pub fn may_write_some(caller: &Caller, kind: DocumentKind) -> bool {
    let administers = match kind {
        DocumentKind::Workspace => caller.grants().any(|grant| grant.actions.contains(&Action::Administer)),
        _ => false,
    };
    administers
        || caller.may(Action::Administer, None)
        || limits(caller).any(|(_, limits)| limits.kinds.contains(&kind))
}

/// Whether a grant lets the caller configure documents of this kind in this namespace.
pub fn configures(caller: &Caller, kind: DocumentKind, namespace: &str) -> bool {
    limits(caller)
        .any(|(grant, limits)| limits.kinds.contains(&kind) && grant.namespaces.iter().any(|own| own == namespace))
}

/// How the caller may change `before` to `after`. Without `after`, the document is deleted.
///
/// # Errors
/// `not-permitted` or `limit-reached`, or the table does not answer.
pub(crate) async fn authorize(
    store: &dyn Store,
    caller: &Caller,
    before: Option<&StoredDocument>,
    after: Option<&StoredDocument>,
) -> Result<WriteRight, Error> {
    if administers(store, caller, before, after).await? {
        return Ok(WriteRight::Direct);
    }
    if let Some(after) = after {
        let grants = within_limits(caller, after)?;
        if adds_workspace(before, after) {
            has_room(store, &grants).await?;
        }
    }
    if let Some(before) = before {
        // The reason would reveal something about a document that the caller may not read.
        within_limits(caller, before).map_err(|_| not_permitted())?;
    }
    let needs_person = after.or(before).is_none_or(|document| document.kind != DocumentKind::Workspace)
        || before.zip(after).is_some_and(|(before, after)| changes_hands(before, after));
    Ok(if needs_person { WriteRight::WithSecondPerson } else { WriteRight::Direct })
}

/// Whether the caller administers the document before and after the change.
async fn administers(
    store: &dyn Store,
    caller: &Caller,
    before: Option<&StoredDocument>,
    after: Option<&StoredDocument>,
) -> Result<bool, Error> {
    if caller.may(Action::Administer, None) {
        return Ok(true);
    }
    let Some(document) = after.or(before).filter(|document| document.kind == DocumentKind::Workspace) else {
        // Other documents affect all workspaces.
        return Ok(false);
    };
    let id: WorkspaceId = document.id.parse().map_err(|_| not_permitted())?;
    let is_named = caller.grants().any(|grant| grant.allows(Action::Administer, Some(&id)));
    let has_namespace = |document: &StoredDocument| {
        caller.grants().any(|grant| grant.allows_in_namespace(Action::Administer, &document.namespace))
    };
    if !before.into_iter().chain(after).all(|document| is_named || has_namespace(document)) {
        return Ok(false);
    }
    // People with rights in a namespace get them in each workspace that comes into it.
    let comes_from = before.map(|before| before.namespace.as_str());
    match after.filter(|after| comes_from != Some(after.namespace.as_str()) && !has_namespace(after)) {
        Some(after) => Ok(!namespaces::gives_rights(store, &after.namespace).await?),
        None => Ok(true),
    }
}

/// The grants with which the caller configures, and their limits.
fn limits(caller: &Caller) -> impl Iterator<Item = (&GrantSpec, &ConfigureLimits)> {
    let configures = |grant: &&GrantSpec| grant.actions.contains(&Action::Configure);
    caller.grants().filter(configures).filter_map(|grant| Some((grant, grant.limits.as_ref()?)))
}

/// The grants whose limits allow the document.
///
/// # Errors
/// There is none. The refusal names the limit of a grant for the same namespace.
fn within_limits<'c>(
    caller: &'c Caller,
    document: &StoredDocument,
) -> Result<Vec<(&'c GrantSpec, &'c ConfigureLimits)>, Refusal> {
    let mut allowed = Vec::new();
    let mut problem = None;
    for (grant, limits) in limits(caller).filter(|(grant, _)| grant.namespaces.contains(&document.namespace)) {
        match outside(limits, document) {
            None => allowed.push((grant, limits)),
            Some(outside) => problem = Some(outside),
        }
    }
    if !allowed.is_empty() {
        return Ok(allowed);
    }
    let namespace = &document.namespace;
    let problem = match (problem, limits(caller).next()) {
        (Some(problem), _) => problem,
        (None, Some(_)) => format!("the grant does not include the namespace `{namespace}`"),
        (None, None) => return Err(not_permitted()),
    };
    let kind = document.kind.as_str();
    let message = format!("your grant does not let you write the {kind} `{}`: {problem}", document.id);
    Err(Refusal::new(ErrorCode::NotPermitted, message))
}

/// The limit that the document exceeds, if there is one.
fn outside(limits: &ConfigureLimits, document: &StoredDocument) -> Option<String> {
    if !limits.kinds.contains(&document.kind) {
        return Some(format!(
            "the grant does not cover configuration documents of the kind `{}`",
            document.kind.as_str()
        ));
    }
    let name = match document.kind {
        DocumentKind::Workspace => document.spec.get("name").and_then(|name| name.as_str()).unwrap_or_default(),
        _ => &document.id,
    };
    if !limits.names.iter().any(|pattern| pattern.matches(name)) {
        let patterns: Vec<&str> = limits.names.iter().map(|pattern| pattern.as_str()).collect();
        return Some(format!("the name `{name}` does not match `{}`", patterns.join("`, `")));
    }
    let needs_profile = document.kind == DocumentKind::Workspace && !limits.profiles.is_empty();
    let profile = document.profile.as_ref().map(|made| &made.profile);
    if needs_profile && profile.is_none_or(|profile| !limits.profiles.contains(profile)) {
        let profiles: Vec<&str> = limits.profiles.iter().map(|profile| profile.as_str()).collect();
        return Some(format!("the grant requires workspaces to use one of the profiles `{}`", profiles.join("`, `")));
    }
    None
}

/// Whether the change adds a workspace to a namespace.
fn adds_workspace(before: Option<&StoredDocument>, after: &StoredDocument) -> bool {
    let had = before.is_some_and(|before| !before.retired && before.namespace == after.namespace);
    after.kind == DocumentKind::Workspace && !after.retired && !had
}

/// Requires that one of the grants allows a further workspace.
async fn has_room(store: &dyn Store, grants: &[(&GrantSpec, &ConfigureLimits)]) -> Result<(), Error> {
    for (grant, limits) in grants {
        let mut workspaces = 0;
        for namespace in &grant.namespaces {
            workspaces += namespaces::size(store, namespace).await?;
        }
        if workspaces < limits.workspaces as usize {
            return Ok(());
        }
    }
    let most = grants.iter().map(|(_, limits)| limits.workspaces).max().unwrap_or_default();
    let message = format!("your grant allows at most {most} workspaces in its namespaces, and that limit is reached");
    Err(Refusal::new(ErrorCode::LimitReached, message).into())
}

/// Whether other people or other rules become responsible for a workspace.
fn changes_hands(before: &StoredDocument, after: &StoredDocument) -> bool {
    let profile = |document: &StoredDocument| document.profile.as_ref().map(|made| made.profile.clone());
    before.namespace != after.namespace || before.source != after.source || profile(before) != profile(after)
}
