//! The resources that a workspace has published, and the other workspaces that use one of them.

use std::collections::BTreeSet;

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::outputs::{INVENTORY_LIMIT, PublishedResource};
use plangate_base::untrusted;
use plangate_policy_checks::objects::Claim;
use plangate_records::protocol::keys::{inventory_key, resources_key};
use plangate_secrets::has_generated_id;
use serde::de::DeserializeOwned;

use crate::error::Error;
use crate::ports::objects::{ObjectError, Objects};
use crate::ports::store::Store;
use crate::workspaces::owned_objects;

/// What the last apply of a workspace has published about its resources.
#[derive(Debug)]
pub struct Inventory {
    /// The run of that apply.
    pub run: RunId,
    /// The resources. They have only addresses if a runner before 0.6 has applied.
    pub resources: Vec<PublishedResource>,
}

/// Reads the inventory of a workspace. `None` if it has published none, or an invalid one.
pub async fn read(objects: &dyn Objects, workspace: &WorkspaceId) -> Result<Option<Inventory>, Error> {
    let Some(run) = owned_objects::last_publisher(objects, workspace).await? else { return Ok(None) };
    if let Some(mut resources) = parse::<Vec<PublishedResource>>(objects, &inventory_key(workspace, &run)).await? {
        // Release 0.6 has published these ids.
        resources.iter_mut().filter(|one| has_generated_id(&one.address)).for_each(|one| one.id = None);
        return Ok(Some(Inventory { run, resources }));
    }
    let addresses: Option<Vec<String>> = parse(objects, &resources_key(workspace, &run)).await?;
    let resource = |address| PublishedResource { address, ..PublishedResource::default() };
    Ok(addresses.map(|addresses| Inventory { run, resources: addresses.into_iter().map(resource).collect() }))
}

async fn parse<T: DeserializeOwned>(objects: &dyn Objects, key: &str) -> Result<Option<T>, Error> {
    let object = match objects.get(key, None, INVENTORY_LIMIT as u64).await {
        Err(ObjectError::TooLarge { .. }) => None,
        other => other?,
    };
    Ok(object.and_then(|object| untrusted::parse("resources", &object.bytes, INVENTORY_LIMIT).ok()))
}

/// The other workspaces that use the object of a `resource` of `workspace`.
pub async fn other_users(
    store: &dyn Store,
    objects: &dyn Objects,
    workspace: &WorkspaceId,
    resource: &PublishedResource,
) -> Result<BTreeSet<WorkspaceId>, Error> {
    // A runner publishes those of the id and of the ARN.
    let claims = resource.identifiers.iter().take(2).map(|object| Claim {
        address: String::new(),
        deposed: None,
        object: *object,
    });
    Ok(owned_objects::other_users(store, objects, workspace, claims.collect()).await?.into_values().flatten().collect())
}
