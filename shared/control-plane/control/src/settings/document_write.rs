//! What somebody wants to change in the configuration, and what became of it.

use plangate_api::{Document, DocumentAction, DocumentDelete, DocumentPut};
use plangate_base::ids::{ChangeId, RunId};
use plangate_records::run::Actor;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::effect::Effect;
use plangate_records::settings::profile::ProfileUse;
use plangate_records::settings::source::Source;
use serde::{Deserialize, Serialize};

use crate::access::Caller;
use crate::actions::backend_change::BackendChange;
use crate::context::StepContext;
use crate::documents::StoredDocument;

/// The rules of this installation for changes of its configuration.
#[derive(Debug, Clone, Copy, Default)]
pub struct ConfigurationRules {
    /// Whether a second person must accept a change that loosens control.
    pub second_person: bool,
}

/// The content of a document.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Content {
    /// The namespace.
    pub namespace: String,
    /// The owner, for people.
    pub owner: String,
    /// The spec.
    pub spec: serde_json::Value,
}

/// A change of one document.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct DocumentWrite {
    /// The kind.
    pub kind: DocumentKind,
    /// The id.
    pub id: String,
    /// The etag of the document that the author has read. `None`: there was none.
    pub etag: Option<String>,
    /// The new content. `None` deletes the document.
    pub content: Option<Content>,
    /// Where the document is managed.
    pub source: Source,
    /// Whether a document of another source becomes one of this source.
    pub take_over: bool,
    /// The whole spec that somebody has seen, if a profile adds fields to that of the content. The write is refused if it would make another one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub whole_spec: Option<serde_json::Value>,
    /// The run that becomes the baseline of the workspace. Its document then stays as it is.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub baseline: Option<RunId>,
}

impl DocumentWrite {
    /// What `PUT` asks for.
    pub fn put(kind: DocumentKind, id: &str, request: &DocumentPut) -> Self {
        let DocumentPut { etag, namespace, owner, spec, .. } = request.clone();
        let (id, content, source) = (id.to_owned(), Some(Content { namespace, owner, spec }), Source::default());
        Self { kind, id, etag, content, source, take_over: false, whole_spec: None, baseline: None }
    }

    /// What `DELETE` asks for.
    pub fn delete(kind: DocumentKind, id: &str, request: &DocumentDelete) -> Self {
        let (id, etag, source) = (id.to_owned(), Some(request.etag.clone()), Source::default());
        Self { kind, id, etag, content: None, source, take_over: false, whole_spec: None, baseline: None }
    }

    /// What a baseline waits as. It lapses if the workspace's settings change.
    pub(crate) fn baseline(workspace: &Document, run: &RunId) -> Self {
        let Document { kind, id, namespace, owner, etag, spec, .. } = workspace.clone();
        Self {
            kind,
            id,
            etag: Some(etag),
            content: Some(Content { namespace, owner, spec }),
            source: Source::default(),
            take_over: false,
            whole_spec: None,
            baseline: Some(run.clone()),
        }
    }

    /// The new content with all fields.
    pub(crate) fn whole_content(&self) -> Option<Content> {
        let content = self.content.clone()?;
        let spec = self.whole_spec.clone().unwrap_or(content.spec);
        Some(Content { spec, ..content })
    }

    /// What the write does with a document that had this content.
    pub(crate) fn action(&self, before: Option<&Content>) -> DocumentAction {
        match (before, self.whole_content()) {
            (None, _) => DocumentAction::Create,
            (Some(_), None) => DocumentAction::Delete,
            (Some(before), Some(after)) if *before == after => DocumentAction::TakeOver,
            (Some(_), Some(_)) => DocumentAction::Update,
        }
    }

    /// Requires that the write makes this document, whatever becomes of its profile.
    pub(crate) fn expect(&mut self, document: &Document) {
        let whole = whole_spec(&document.spec, document.profile.as_ref());
        self.whole_spec = self.content.as_ref().is_some_and(|content| content.spec != whole).then_some(whole);
    }
}

impl StoredDocument {
    /// The content with all fields.
    pub(crate) fn content(&self) -> Content {
        let spec = whole_spec(&self.spec, self.profile.as_ref());
        Content { namespace: self.namespace.clone(), owner: self.owner.clone(), spec }
    }
}

/// A spec with the name of the profile from which it was made.
fn whole_spec(spec: &serde_json::Value, profile: Option<&ProfileUse>) -> serde_json::Value {
    let mut spec = spec.clone();
    if let (Some(made), Some(fields)) = (profile, spec.as_object_mut()) {
        fields.insert("profile".to_owned(), made.profile.as_str().into());
    }
    spec
}

/// On whose behalf a document is written.
#[derive(Debug, Clone, Copy)]
pub enum Writer<'a> {
    /// A caller, whose rights are checked.
    Caller(&'a Caller),
    /// A change that a second person has accepted.
    Accepted {
        /// The author of the change.
        by: &'a Actor,
        /// What that person has accepted. The document is refused if it would make more possible now.
        effects: &'a [Effect],
    },
}

impl Writer<'_> {
    /// Who the audit names.
    pub const fn actor(&self) -> &Actor {
        match self {
            Self::Caller(caller) => caller.actor(),
            Self::Accepted { by, .. } => by,
        }
    }
}

/// What became of a [`DocumentWrite`].
#[derive(Debug, Clone, Default)]
pub struct Outcome {
    /// The new version of the document, or the last one if it is deleted.
    pub document: Option<Document>,
    /// Whether it was written.
    pub committed: bool,
    /// Whether it was not written, because a second person must accept it.
    pub waits: bool,
    /// What the change makes possible, if that was determined.
    pub effects: Vec<Effect>,
    /// The change that waits, if the caller of [`write`](crate::configuration::configure) has held it.
    pub change: Option<ChangeId>,
    /// How the write has changed a workspace's `backend`.
    pub(crate) backend: Option<Box<BackendChange>>,
}

impl Outcome {
    /// Ends the runs that the write of the document `id` has outdated.
    pub(crate) async fn end_runs(&self, context: &StepContext<'_>, id: &str) {
        if let Some(change) = &self.backend {
            Box::pin(change.end_runs(context, id)).await;
        }
    }
}
