//! What the ledgers and the control plane's chain record: the versions of documents, the workspace of each run, and changes from outside.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::ids::{RunId, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_records::audit::outside_changes::OutsideChange;
use plangate_records::audit::{AuditEvent, Chain, EventKind};
use plangate_records::settings::DocumentKind;
use serde_json::Value;

use super::chains::Chains;
use super::outside_changes::ListedChange;
use crate::args::audit::Decisions;
use crate::error::CliError;
use crate::format::inert;

/// A version of a document.
#[derive(Debug)]
pub(super) struct Version {
    pub(super) from: Timestamp,
    /// When it was replaced or deleted.
    pub(super) until: Option<Timestamp>,
    /// `None` if neither its event nor the next one has it.
    pub(super) namespace: Option<String>,
    /// Of a workspace, only the name is kept.
    pub(super) spec: Value,
}

impl Version {
    /// The name of a workspace.
    pub(super) fn name(&self) -> Option<&str> {
        self.spec.get("name")?.as_str()
    }
}

/// The history of the configuration.
#[derive(Debug, Default)]
pub(super) struct Ledgers {
    documents: BTreeMap<DocumentKind, BTreeMap<String, Vec<Version>>>,
    pub(super) runs: BTreeMap<RunId, WorkspaceId>,
    outside: Vec<OutsideChange>,
}

impl Ledgers {
    pub(super) fn read(chains: &mut Chains<'_>) -> Result<Self, CliError> {
        let mut ledgers = Self::default();
        for chain in chains.all()?.iter().filter(|chain| matches!(chain, Chain::Gate | Chain::Workspace(_))) {
            let events = chains.events(chain)?;
            ledgers.outside.extend(OutsideChange::all_in(&events));
            events.into_iter().for_each(|event| ledgers.add(event));
        }
        Ok(ledgers)
    }

    fn add(&mut self, event: AuditEvent) {
        let (kind, id, namespace_before, after) = match (event.what, event.chain) {
            (EventKind::RunOpened { run, .. }, Chain::Workspace(workspace)) => {
                return drop(self.runs.insert(run, workspace));
            }
            (EventKind::DocumentChanged { document, id, spec_after, namespace_before, namespace_after, .. }, _) => {
                (document, id, namespace_before, Some((namespace_after, spec_after)))
            }
            (EventKind::DocumentDeleted { document, id, namespace_before, .. }, _) => {
                (document, id, namespace_before, None)
            }
            _ => return,
        };
        let versions = self.documents.entry(kind).or_default().entry(id).or_default();
        if let Some(last) = versions.last_mut().filter(|last| last.until.is_none()) {
            // Events have whole seconds. A version that was replaced at once must not vanish.
            last.until = Some(event.at.max(last.from.plus_seconds(1)));
            last.namespace = last.namespace.take().or(namespace_before);
        }
        if let Some((namespace, mut spec)) = after {
            if let (DocumentKind::Workspace, Value::Object(fields)) = (kind, &mut spec) {
                fields.retain(|field, _| field == "name");
            }
            versions.push(Version { from: event.at, until: None, namespace, spec });
        }
    }

    /// All versions of the documents of a kind, with their ids.
    pub(super) fn versions(&self, kind: DocumentKind) -> impl Iterator<Item = (&str, &Version)> {
        let documents = self.documents.get(&kind).into_iter().flatten();
        documents.flat_map(|(id, versions)| versions.iter().map(move |version| (id.as_str(), version)))
    }

    /// The last name of a workspace.
    pub(super) fn name(&self, workspace: &WorkspaceId) -> Option<&str> {
        self.documents.get(&DocumentKind::Workspace)?.get(workspace.as_str())?.last()?.name()
    }

    /// The changes from outside that can have happened in the period and the workspace of a selection, oldest first.
    ///
    /// # Errors
    /// The workspace is unknown.
    pub(super) fn outside_changes(&self, wanted: &Decisions) -> Result<Vec<ListedChange>, CliError> {
        let workspaces = self.select(wanted.workspace.as_deref())?;
        let is_wanted = |change: &&OutsideChange| {
            change.may_be_in(wanted.from, wanted.to)
                && workspaces.as_ref().is_none_or(|ids| ids.contains(change.workspace.as_str()))
        };
        let mut changes = Vec::from_iter(self.outside.iter().filter(is_wanted).cloned());
        changes.sort_by(|one, other| (one.before, &one.workspace).cmp(&(other.before, &other.workspace)));
        let named = |change: OutsideChange| ListedChange {
            workspace_name: self.name(&change.workspace).map(str::to_owned),
            change,
        };
        Ok(changes.into_iter().map(named).collect())
    }

    /// The ids of the workspaces that have this id, or ever had this name. `None` selects all.
    ///
    /// # Errors
    /// There is no such workspace, because an empty report would look like an answer.
    pub(super) fn select(&self, name: Option<&str>) -> Result<Option<BTreeSet<&str>>, CliError> {
        let Some(name) = name.map(str::trim) else { return Ok(None) };
        let is_named = |id: &str, version: &Version| {
            id.eq_ignore_ascii_case(name) || version.name().is_some_and(|other| other.eq_ignore_ascii_case(name))
        };
        let named = self.versions(DocumentKind::Workspace).filter(|(id, version)| is_named(id, version));
        let ids: BTreeSet<&str> = named.map(|(id, _)| id).collect();
        if ids.is_empty() {
            return Err(CliError::Usage(format!(
                "no audit event mentions the workspace `{}`: check the name or ID with `plangate workspace list`",
                inert(name)
            )));
        }
        Ok(Some(ids))
    }
}
