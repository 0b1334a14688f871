//! Documents refer to workspaces by id. People can write names instead, and are shown names.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{Document, FolderDocument};
use plangate_base::ids::WorkspaceId;
use plangate_records::settings::DocumentKind;
use serde_json::Value;

use crate::api::Api;
use crate::api::settings::{workspace_id, workspaces};
use crate::error::CliError;
use crate::format::inert;
use crate::output::console::Console;

/// The names of those workspaces that the caller is allowed to read.
#[derive(Default)]
pub(crate) struct WorkspaceNames(BTreeMap<String, String>);

impl WorkspaceNames {
    /// Names are only for display, so an error leaves them out.
    pub(crate) fn load<'a>(api: &Api<'_>, ids: impl Iterator<Item = &'a str>) -> Self {
        let ids: BTreeSet<&str> = ids.filter(|id| id.parse::<WorkspaceId>().is_ok()).collect();
        let found = workspaces(api, &ids).unwrap_or_default();
        Self(found.iter().map(|one| (one.id.clone(), one.name().to_owned())).collect())
    }

    /// Loads the names for the grants among `documents`.
    pub(crate) fn for_grants(api: &Api<'_>, documents: &[Document]) -> Self {
        Self::load(api, documents.iter().flat_map(granted))
    }

    /// Returns the name, or else the id.
    pub(crate) fn get(&self, id: &str) -> String {
        inert(self.0.get(id).map_or(id, String::as_str))
    }
}

/// The entries of `workspaces`, if the document is a grant.
pub(crate) fn granted(document: &Document) -> impl Iterator<Item = &str> {
    let entries = if document.kind == DocumentKind::Grant { document.spec.get("workspaces") } else { None };
    entries.and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str)
}

/// Replaces the names in `workspaces` of grants, and in `reads`, by ids. The workspaces among `documents` need not exist yet.
pub(crate) fn resolve(api: &Api<'_>, console: &Console, documents: &mut [FolderDocument]) -> Result<(), CliError> {
    let own = documents.iter().filter(|one| one.kind == DocumentKind::Workspace);
    let mut ids: BTreeMap<String, String> =
        own.filter_map(|one| Some((one.spec.get("name")?.as_str()?.to_owned(), one.id.clone()))).collect();

    for FolderDocument { kind, id: document, spec, .. } in documents {
        for reference in references(*kind, spec) {
            let is_name = |text: &&str| *text != "*" && text.parse::<WorkspaceId>().is_err();
            let Some(name) = reference.as_str().filter(is_name) else { continue };

            if !ids.contains_key(name) {
                match workspace_id(api, name) {
                    Ok(id) => _ = ids.insert(name.to_owned(), id.to_string()),
                    // The API refuses the document, so the error has its line and the usual exit code.
                    Err(CliError::Usage(why)) => {
                        console.note(&format!("{} {}: {why}", kind.as_str(), inert(document)));
                        continue;
                    }
                    Err(error) => return Err(error),
                }
            }
            *reference = ids.get(name).cloned().into();
        }
    }
    Ok(())
}

fn references(kind: DocumentKind, spec: &mut Value) -> Vec<&mut Value> {
    let (list, inner) = match kind {
        DocumentKind::Grant => ("workspaces", ""),
        DocumentKind::Workspace | DocumentKind::Profile => ("reads", "/workspace"),
        _ => return Vec::new(),
    };
    let entries = spec.get_mut(list).and_then(Value::as_array_mut).into_iter().flatten();
    entries.filter_map(|entry| entry.pointer_mut(inner)).collect()
}
