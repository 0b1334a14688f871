//! The searchable copy of each workspace's addresses, ids and ARNs.
//!
//! It is in the table, because one request reads the items of a hundred workspaces, and the bucket has no such request. A search reads
//! only the items of the workspaces that it is given, so nothing about the others can show in its result.

use futures_util::future::try_join_all;
use plangate_base::ids::WorkspaceId;
use plangate_base::outputs::PublishedResource;
use plangate_secrets::has_generated_id;
use serde::{Deserialize, Serialize};

use crate::error::Error;
use crate::ports::objects::Objects;
use crate::ports::store::{Item, Key, MOST_KEYS, Store, Write};
use crate::table::keys::catalog_key;
use crate::table::retry::{Attempt, commit};
use crate::table::rows;
use crate::workspaces::{inventory, owned_objects};

/// The bytes of one item. A hundred of them fit into an answer of DynamoDB.
const PART_BYTES: usize = 100_000;
/// The most items of a workspace.
const MOST_PARTS: usize = 300;
/// A search ends with the workspaces in which it has read this many bytes.
const SEARCHED_BYTES: usize = 32_000_000;
/// How many workspaces without a catalog one search reads from the bucket.
const MOST_UNCATALOGED: usize = 20;
/// The most resources that a search returns.
const MOST_FOUND: usize = 100;

/// A resource that can be found.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Entry {
    /// The address.
    pub address: String,
    /// The id, if it is published.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub id: Option<String>,
    /// The ARN, if it is published.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub arn: Option<String>,
}

impl From<PublishedResource> for Entry {
    fn from(PublishedResource { address, id, arn, .. }: PublishedResource) -> Self {
        Self { address, id, arn }
    }
}

impl Entry {
    fn texts(&self) -> impl Iterator<Item = &String> {
        [&self.address].into_iter().chain(&self.id).chain(&self.arn)
    }
}

#[derive(Default, Serialize, Deserialize)]
struct Part {
    /// How many parts follow. Only the first one has it.
    #[serde(default)]
    further: usize,
    entries: Vec<Entry>,
}

/// Copies the inventory of a workspace into its catalog.
pub(crate) async fn update(store: &dyn Store, objects: &dyn Objects, workspace: &WorkspaceId) -> Result<(), Error> {
    // The check of an earlier apply can be slower than that of a later one, and must not leave its copy behind.
    while let Some(inventory) = inventory::read(objects, workspace).await? {
        write(store, workspace, split(inventory.resources)?).await?;
        if owned_objects::last_publisher(objects, workspace).await? == Some(inventory.run) {
            break;
        }
    }
    Ok(())
}

fn split(resources: Vec<PublishedResource>) -> Result<Vec<Part>, Error> {
    let (mut parts, mut part, mut bytes) = (Vec::new(), Part::default(), 0);
    for entry in resources.into_iter().map(Entry::from) {
        let size = rows::write("a resource", &entry)?.len() + 1;
        if bytes + size > PART_BYTES && !part.entries.is_empty() {
            parts.push(std::mem::take(&mut part));
            bytes = 0;
        }
        // The workspace writes its inventory itself.
        if size <= PART_BYTES {
            bytes += size;
            part.entries.push(entry);
        }
    }
    parts.push(part);
    parts.truncate(MOST_PARTS);
    Ok(parts)
}

async fn write(store: &dyn Store, workspace: &WorkspaceId, mut parts: Vec<Part>) -> Result<(), Error> {
    let further = parts.len().saturating_sub(1);
    parts.iter_mut().take(1).for_each(|first| first.further = further);

    // The first part comes last, so that it never counts one that is missing.
    for (number, part) in parts.iter().enumerate().rev() {
        let (key, body) = (catalog_key(workspace, number), rows::write("the resources of a workspace", part)?);
        commit(store, workspace.as_str(), async || {
            Ok(match store.get(&key).await? {
                Some(item) if item.body == body => Attempt::Done(()),
                item => {
                    let version = item.map_or(0, |item| item.version);
                    Attempt::Write(vec![Write::Put(Item { version, ..Item::new(key.clone(), body.clone()) })], ())
                }
            })
        })
        .await?;
    }
    Ok(())
}

/// The result of a search.
#[derive(Debug, Default)]
pub struct Found {
    /// The first resources that match. Those whose address, id or ARN is the whole text come first.
    pub resources: Vec<(WorkspaceId, Entry)>,
    /// How many match.
    pub total: usize,
    /// The last workspace that was searched, if others remain.
    pub stopped_at: Option<WorkspaceId>,
}

struct Search {
    text: String,
    found: Found,
    bytes: usize,
}

impl Search {
    fn add(&mut self, workspace: &WorkspaceId, entries: impl IntoIterator<Item = Entry>) {
        for mut entry in entries {
            // Release 0.6 has cataloged these ids. They go before the comparison, or a search could test a guess.
            if entry.id.is_some() && has_generated_id(&entry.address) {
                entry.id = None;
            }
            let texts = Vec::from_iter(entry.texts().map(|text| text.to_lowercase()));
            self.bytes += texts.iter().map(String::len).sum::<usize>();
            if !self.text.split_whitespace().all(|word| texts.iter().any(|text| text.contains(word))) {
                continue;
            }
            let resources = &mut self.found.resources;
            resources.insert(if texts.contains(&self.text) { 0 } else { resources.len() }, (workspace.clone(), entry));
            resources.truncate(MOST_FOUND);
            self.found.total += 1;
        }
    }
}

/// Finds the resources in `workspaces` whose address, id or ARN have all words of `text`, whatever their case.
pub async fn search(
    store: &dyn Store,
    objects: &dyn Objects,
    workspaces: &[WorkspaceId],
    text: &str,
) -> Result<Found, Error> {
    let mut search = Search { text: text.to_lowercase(), found: Found::default(), bytes: 0 };
    let mut uncataloged = Vec::new();
    let mut last = None;

    for chunk in workspaces.chunks(MOST_KEYS) {
        let keys = Vec::from_iter(chunk.iter().map(|workspace| catalog_key(workspace, 0)));
        let (mut further, mut is_full) = (Vec::<(&WorkspaceId, Key)>::new(), false);
        for (workspace, item) in chunk.iter().zip(store.get_all(&keys).await?) {
            last = Some(workspace);
            match item.as_ref().map(rows::read::<Part>).transpose()? {
                Some(first) => {
                    further.extend((1..=first.further).map(|number| (workspace, catalog_key(workspace, number))));
                    search.add(workspace, first.entries);
                }
                None => uncataloged.push(workspace),
            }
            is_full =
                search.bytes + further.len() * PART_BYTES >= SEARCHED_BYTES || uncataloged.len() == MOST_UNCATALOGED;
            if is_full {
                break;
            }
        }

        for parts in further.chunks(MOST_KEYS) {
            let items = store.get_all(&Vec::from_iter(parts.iter().map(|(_, key)| key.clone()))).await?;
            for ((workspace, _), item) in parts.iter().zip(items) {
                search.add(workspace, item.as_ref().map(rows::read::<Part>).transpose()?.unwrap_or_default().entries);
            }
        }
        if is_full {
            break;
        }
    }

    let reads = Vec::from_iter(uncataloged.iter().map(|workspace| inventory::read(objects, workspace)));
    for (workspace, inventory) in uncataloged.iter().zip(try_join_all(reads).await?) {
        search.add(workspace, inventory.into_iter().flat_map(|inventory| inventory.resources).map(Entry::from));
    }
    Ok(Found { stopped_at: last.filter(|last| Some(*last) != workspaces.last()).cloned(), ..search.found })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cataloged_id_of_a_random_resource_is_neither_shown_nor_found() {
        let workspace = "ws-0123456789abcdef".parse().unwrap();
        let ids = |text: &str| {
            let mut search = Search { text: text.to_owned(), found: Found::default(), bytes: 0 };
            search.add(&workspace, [Entry { address: "random_id.a".into(), id: Some("walnut".into()), arn: None }]);
            Vec::from_iter(search.found.resources.into_iter().map(|(_, entry)| entry.id))
        };
        assert_eq!([ids("random"), ids("walnut")], [vec![None], vec![]]);
    }
}
