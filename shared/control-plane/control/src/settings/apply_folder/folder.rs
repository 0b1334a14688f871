//! The documents of a folder, each compared with the configuration and written to a draft of it.

use std::collections::BTreeMap;

use futures_util::future::join_all;
use plangate_api::{ConfigurationRequest, Document, ErrorCode, FolderDocument};
use plangate_records::settings::effect::Effect;
use plangate_records::settings::folder_plan::DocumentName;
use plangate_records::settings::source::Source;

use super::draft::Draft;
use crate::access::Caller;
use crate::context::StepContext;
use crate::documents::{StoredDocument, etag};
use crate::error::{Error, Refusal};
use crate::ports::store::Store;
use crate::settings::configure::{self, WriteMode};
use crate::settings::configure_rights::authorize;
use crate::settings::document_write::{ConfigurationRules, Content, DocumentWrite, Writer};
use crate::settings::new_bots;
use crate::settings::profiles;
use crate::settings::revocation;
use crate::table::keys::config_key;
use crate::table::rows;

/// How many documents are read at the same time.
const TOGETHER: usize = 200;

/// A folder that is applied.
pub(super) struct Folder<'a> {
    pub(super) context: &'a StepContext<'a>,
    pub(super) rules: &'a ConfigurationRules,
    pub(super) caller: &'a Caller,
    pub(super) request: &'a ConfigurationRequest,
    pub(super) source: Source,
    pub(super) documents: BTreeMap<DocumentName, &'a FolderDocument>,
}

/// A document that is changed in a draft.
pub(super) struct DraftChange {
    pub(super) write: DocumentWrite,
    pub(super) before: Option<StoredDocument>,
    pub(super) after: Option<Document>,
    pub(super) effects: Vec<Effect>,
    /// Whether a person must accept the change first, or another one on which it depends.
    pub(super) waits: bool,
    /// How many batches of the draft have to be written until the document is.
    pub(super) batches: usize,
}

/// What a draft does with a change that a person must accept.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Unaccepted {
    Leave,
    Write,
}

/// What became of the attempt to change a document in a draft.
enum Attempt {
    Unchanged,
    Changed(Box<DraftChange>),
    /// With the part that takes rights away, which does not wait.
    Waits(Option<Box<DraftChange>>),
}

/// What became of the attempts to change many documents.
#[derive(Default)]
pub(super) struct Drafted {
    pub(super) changes: Vec<DraftChange>,
    pub(super) unchanged: u64,
    /// The documents that could not be written, and why, if they do not only wait for a person.
    pub(super) left: Vec<(DocumentName, Option<Refusal>)>,
}

impl<'a> Folder<'a> {
    /// The folder of a request.
    ///
    /// # Errors
    /// The name of the source is invalid, or a document is there twice.
    pub(super) fn new(
        context: &'a StepContext<'a>,
        rules: &'a ConfigurationRules,
        caller: &'a Caller,
        request: &'a ConfigurationRequest,
    ) -> Result<Self, Refusal> {
        let invalid = |message: String| Refusal::new(ErrorCode::InvalidRequest, message);
        let source = Source::folder(&request.source).map_err(|error| invalid(error.to_string()))?;
        let mut documents = BTreeMap::new();
        for document in &request.documents {
            if documents.insert((document.kind, document.id.clone()), document).is_some() {
                return Err(invalid(format!(
                    "the directory defines the {} `{}` twice",
                    document.kind.as_str(),
                    document.id
                )));
            }
        }
        Ok(Self { context, rules, caller, request, source, documents })
    }

    /// Writes documents to the draft until no further one can be written: a document may need what another one gives up.
    pub(super) async fn draft(
        &self,
        draft: &Draft<'_>,
        mut names: Vec<DocumentName>,
        unaccepted: Unaccepted,
    ) -> Result<Drafted, Error> {
        let mut drafted = Drafted::default();
        loop {
            drafted.left.clear();
            for names in names.chunk_by(|(one, _), (other, _)| one == other).flat_map(|names| names.chunks(TOGETHER)) {
                // Documents of one kind do not refer to each other, so drafts of their own read at the same time what they need.
                join_all(
                    names.iter().map(async |name| self.attempt(&Draft::of(draft), name, unaccepted).await.is_ok()),
                )
                .await;
                for name in names {
                    match self.attempt(draft, name, unaccepted).await {
                        Ok(Attempt::Unchanged) => drafted.unchanged += 1,
                        Ok(Attempt::Changed(change)) => drafted.changes.push(*change),
                        Ok(Attempt::Waits(first)) => {
                            drafted.changes.extend(first.map(|change| *change));
                            drafted.left.push((name.clone(), None));
                        }
                        Err(Error::Refused(refusal)) if refusal.reason != ErrorCode::Unavailable => {
                            drafted.left.push((name.clone(), Some(refusal)));
                        }
                        Err(error) => return Err(error),
                    }
                }
            }
            if drafted.left.is_empty() || drafted.left.len() == names.len() {
                return Ok(drafted);
            }
            names = drafted.left.iter().map(|(name, _)| name.clone()).collect();
        }
    }

    async fn attempt(&self, draft: &Draft<'_>, name: &DocumentName, unaccepted: Unaccepted) -> Result<Attempt, Error> {
        let (kind, id) = name;
        let item = draft.get(&config_key(*kind, id)).await?;
        let before: Option<StoredDocument> = item.as_ref().map(rows::read).transpose()?;
        let before = before.filter(|document| !document.retired);
        let mut content = self.documents.get(name).map(|document| content_of(document));
        if let Some(content) = &mut content {
            let stored = before.as_ref().map(|before| &before.spec);
            new_bots::fill_in(*kind, &mut content.spec, stored);
        }
        let is_same = match (&before, &content) {
            (Some(before), Some(content)) => {
                before.source == self.source && has_content(draft, before, content).await?
            }
            (before, content) => before.is_none() && content.is_none(),
        };
        if is_same {
            // Others must not learn that they have guessed the document.
            authorize(draft, self.caller, before.as_ref(), before.as_ref()).await?;
            return Ok(Attempt::Unchanged);
        }
        let mut write = DocumentWrite {
            kind: *kind,
            id: id.clone(),
            etag: before.as_ref().and(item.as_ref()).map(etag),
            content,
            source: self.source.clone(),
            take_over: self.request.take_over,
            whole_spec: None,
            baseline: None,
        };
        let (context, rules) = (StepContext { store: draft, ..*self.context }, self.rules);
        let by = Writer::Caller(self.caller);
        let outcome = configure::write(&context, rules, by, &write, WriteMode::Commit, None).await?;
        if outcome.waits && unaccepted == Unaccepted::Leave {
            let first = revocation::write_first(&context, rules, self.caller, &write).await?;
            return Ok(Attempt::Waits(first.map(|(write, outcome)| {
                let after = if write.content.is_some() { outcome.document } else { None };
                Box::new(DraftChange {
                    write,
                    before,
                    after,
                    effects: Vec::new(),
                    waits: false,
                    batches: draft.batches(),
                })
            })));
        }
        if let Some(document) = &outcome.document {
            write.expect(document);
        }
        if !outcome.committed {
            let by = Writer::Accepted { by: self.caller.actor(), effects: &outcome.effects };
            configure::write(&context, rules, by, &write, WriteMode::Commit, None).await?;
        }
        let after = if write.content.is_some() { outcome.document } else { None };
        let (effects, batches) = (outcome.effects, draft.batches());
        let waits = unaccepted == Unaccepted::Write;
        Ok(Attempt::Changed(Box::new(DraftChange { write, before, after, effects, waits, batches })))
    }
}

impl DraftChange {
    pub(super) fn name(&self) -> DocumentName {
        (self.write.kind, self.write.id.clone())
    }
}

fn content_of(document: &FolderDocument) -> Content {
    let FolderDocument { namespace, owner, spec, .. } = document;
    Content { namespace: namespace.clone(), owner: owner.clone(), spec: spec.clone() }
}

/// Whether the document already has this content.
async fn has_content(store: &dyn Store, document: &StoredDocument, content: &Content) -> Result<bool, Error> {
    let expanded = profiles::expand(store, document.kind, &document.id, content).await?;
    Ok((&document.namespace, &document.owner) == (&content.namespace, &content.owner)
        && (&document.spec, &document.profile) == (&expanded.spec, &expanded.profile))
}
