//! Resolves grants to people and workspaces, for `plangate grant list --json`. The control plane decides each request itself.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::Document;
use plangate_base::ids::Person;
use plangate_base::time::Timestamp;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::{Action, GrantSpec, Scope};
use plangate_records::settings::group::GroupSpec;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::api::Api;
use crate::api::settings::all;
use crate::error::CliError;

/// What one grant allows, to whom and where.
#[derive(Debug, Serialize)]
pub(crate) struct Permission {
    grant: String,
    /// Its person, or the members of its group.
    people: Vec<Person>,
    actions: Vec<Action>,
    /// Whether it applies in every workspace, including future ones.
    everywhere: bool,
    /// The ids that it names, and those of the workspaces in its namespaces.
    workspaces: BTreeSet<String>,
    ended: bool,
}

/// Resolves `grants` with the groups and workspaces that the caller is allowed to read.
pub(crate) fn resolve(api: &Api<'_>, grants: &[Document], now: Timestamp) -> Result<Vec<Permission>, CliError> {
    let grants: BTreeMap<String, GrantSpec> = specs(grants);
    let mut groups: BTreeMap<String, GroupSpec> = BTreeMap::new();
    if grants.values().any(|grant| grant.group.is_some()) {
        groups = specs(&all(api, DocumentKind::Group)?);
    }
    let mut workspaces = Vec::new();
    if grants.values().any(|grant| !grant.namespaces.is_empty()) {
        workspaces = all(api, DocumentKind::Workspace)?;
    }

    let permissions = grants.into_iter().map(|(id, grant)| Permission {
        grant: id,
        people: grant.people(|group| groups.get(group.as_str())).to_vec(),
        everywhere: grant.actions.iter().any(|action| grant.allows(*action, None)),
        workspaces: workspace_ids(&grant, &workspaces),
        ended: grant.has_ended(now),
        actions: grant.actions,
    });
    Ok(permissions.collect())
}

fn workspace_ids(grant: &GrantSpec, workspaces: &[Document]) -> BTreeSet<String> {
    let named = grant.workspaces.iter().filter_map(|scope| match scope {
        Scope::Workspace(id) => Some(id.to_string()),
        Scope::Everywhere(_) => None,
    });
    let in_namespaces = workspaces.iter().filter(|workspace| grant.namespaces.contains(&workspace.namespace));
    named.chain(in_namespaces.map(|workspace| workspace.id.clone())).collect()
}

/// The specs by id. One that this release cannot read is left out, because its new fields may limit it.
fn specs<T: DeserializeOwned>(documents: &[Document]) -> BTreeMap<String, T> {
    documents.iter().filter_map(|document| Some((document.id.clone(), T::deserialize(&document.spec).ok()?))).collect()
}
