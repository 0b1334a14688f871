//! A document before and after a change: what the change needs, and what it writes and records.

use plangate_api::{Document, ErrorCode};
use plangate_records::audit::{Chain, EventKind};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;
use plangate_records::settings::source::Source;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::documents::{StoredDocument, etag, view};
use crate::error::{Error, Refusal};
use crate::ports::store::{Item, Store, Write};
use crate::settings::configure::spec::parsed;
use crate::settings::configure_rights::{self, WriteRight};
use crate::settings::document_write::Writer;
use crate::table::keys::{config_key, config_list};
use crate::table::rows;

/// A change of a document.
pub(super) struct Change {
    pub(super) kind: DocumentKind,
    pub(super) id: String,
    current: Option<Item>,
    /// The version in the table, also that of a deleted workspace.
    pub(super) stored: Option<StoredDocument>,
    /// The new version, unless the document is deleted.
    pub(super) after: Option<StoredDocument>,
}

impl Change {
    /// Reads the document that becomes `after`.
    pub(super) async fn read(
        store: &dyn Store,
        (kind, id): (DocumentKind, &str),
        after: Option<StoredDocument>,
    ) -> Result<Self, Error> {
        let current = store.get(&config_key(kind, id)).await?;
        let stored = current.as_ref().map(rows::read).transpose()?;
        Ok(Self { kind, id: id.to_owned(), current, stored, after })
    }

    /// The version before, if the document exists.
    pub(super) fn before(&self) -> Option<&StoredDocument> {
        self.stored.as_ref().filter(|document| !document.retired)
    }

    fn etag_before(&self) -> Option<String> {
        self.before().and(self.current.as_ref()).map(etag)
    }

    /// The version that the table has afterwards. A deleted workspace keeps its document, because its id can come back.
    pub(super) fn kept(&self) -> Option<StoredDocument> {
        let retired = |before: &StoredDocument| StoredDocument { retired: true, ..before.clone() };
        let workspace = if self.kind == DocumentKind::Workspace { self.before() } else { None };
        self.after.clone().or_else(|| workspace.map(retired))
    }

    /// How the writer may make the change.
    pub(super) async fn authorize(&self, store: &dyn Store, writer: Writer<'_>) -> Result<WriteRight, Error> {
        let Self { kind, id, stored, after, .. } = self;
        let right = match writer {
            Writer::Accepted { .. } => WriteRight::Direct,
            Writer::Caller(caller) if stored.is_none() && after.is_none() => {
                let workspace = if *kind == DocumentKind::Workspace { id.parse().ok() } else { None };
                caller.require(Action::Administer, workspace.as_ref())?;
                WriteRight::Direct
            }
            Writer::Caller(caller) => {
                configure_rights::authorize(store, caller, stored.as_ref(), after.as_ref()).await?
            }
        };
        if after.is_none() && self.before().is_none() {
            return Err(Refusal::new(ErrorCode::NotFound, format!("there is no {} `{id}`", kind.as_str())).into());
        }
        Ok(right)
    }

    /// Checks that the document is managed where the change comes from.
    pub(super) fn check_source(&self, source: &Source) -> Result<(), Refusal> {
        match self.before().filter(|before| before.source != *source) {
            Some(before) => {
                let message = format!("the {} `{}` is managed by {}", self.kind.as_str(), self.id, before.source);
                let details = serde_json::json!({ "source": before.source });
                Err(Refusal::new(ErrorCode::OwnedElsewhere, message).with(details))
            }
            None => Ok(()),
        }
    }

    /// Checks that the author has read the current version.
    pub(super) fn check_etag(&self, read: Option<&str>) -> Result<(), Refusal> {
        let (kind, id, current) = (self.kind.as_str(), &self.id, self.etag_before());
        let message = match (current.as_deref(), read) {
            (current, read) if current == read => return Ok(()),
            (Some(_), None) => format!("the {kind} `{id}` already exists"),
            (None, Some(_)) => format!("there is no {kind} `{id}` yet; create it without an etag"),
            _ => format!("the {kind} `{id}` was changed since it was read"),
        };
        Err(Refusal::new(ErrorCode::EtagMismatch, message).with(serde_json::json!({ "etag": current })))
    }

    /// The write that stores or deletes the document, and its new version, or the last one if it is deleted.
    pub(super) fn write(&self) -> Result<(Write, Document), Error> {
        let missing = || Refusal::new(ErrorCode::NotFound, "the configuration document does not exist");
        let version = self.current.as_ref().map_or(0, |item| item.version);
        let Some(kept) = self.kept() else {
            let current = self.current.as_ref().ok_or_else(missing)?;
            return Ok((Write::Delete(current.key.clone(), version), view(current)?));
        };
        let mut item = Item::new(config_key(self.kind, &self.id), rows::write("a document", &kept)?);
        item.version = version;
        item.lists = (!kept.retired).then(|| (config_list(self.kind), self.id.clone()));
        let document = match &self.current {
            Some(current) if kept.retired => view(current)?,
            _ => view(&Item { version: version + 1, ..item.clone() })?,
        };
        Ok((Write::Put(item), document))
    }

    /// The audit chain that records the change.
    pub(super) fn chain(&self) -> Chain {
        match self.kind {
            DocumentKind::Workspace => self.id.parse().map(Chain::Workspace).unwrap_or(Chain::Gate),
            _ => Chain::Gate,
        }
    }

    /// The events of the change. `etag` is that of the new version.
    pub(super) fn events(&self, etag: &str, writer: Writer<'_>) -> Vec<EventKind> {
        let on_behalf_of = match writer {
            Writer::Caller(caller) => caller.on_behalf_of().cloned(),
            Writer::Accepted { .. } => None,
        };
        let namespace = |document: &StoredDocument| Some(document.namespace.clone());
        let (kind, id, before, etag_before) = (self.kind, self.id.clone(), self.before(), self.etag_before());
        let Some(after) = &self.after else {
            let deleted = |(before, etag): (&StoredDocument, String)| EventKind::DocumentDeleted {
                document: kind,
                id,
                before: etag,
                spec_before: before.spec.clone(),
                namespace_before: namespace(before),
                on_behalf_of,
            };
            return before.zip(etag_before).map(deleted).into_iter().collect();
        };
        let mut events = Vec::new();
        if let Some(before) = before.filter(|before| before.source != after.source) {
            let (from, to) = (before.source.clone(), after.source.clone());
            events.push(EventKind::DocumentTransferred { document: kind, id: id.clone(), from, to });
            if (&before.namespace, &before.owner, &before.spec) == (&after.namespace, &after.owner, &after.spec) {
                return events;
            }
        }
        events.push(EventKind::DocumentChanged {
            document: kind,
            id,
            before: etag_before,
            after: etag.to_owned(),
            spec_before: before.map(|before| before.spec.clone()),
            spec_after: after.spec.clone(),
            namespace_before: before.and_then(namespace),
            namespace_after: namespace(after),
            on_behalf_of,
        });
        if approves_automatically(after) && !before.is_some_and(approves_automatically) {
            events.push(EventKind::AutomaticApprovalSwitchedOn { after: etag.to_owned() });
        }
        events
    }
}

fn approves_automatically(document: &StoredDocument) -> bool {
    let spec: Option<WorkspaceSpec> = parsed((document.kind == DocumentKind::Workspace).then_some(&document.spec));
    spec.is_some_and(|spec| spec.automatic_approval)
}
