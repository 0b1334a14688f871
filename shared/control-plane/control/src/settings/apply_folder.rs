//! Applying a folder: the documents of a source become those of the folder.
//!
//! Everything is first written to a draft of the table, with all checks, so problems are found before anything is written. Then the draft's
//! transactions are applied to the table, several documents at a time. After each of them the configuration is valid, so an apply that is
//! interrupted can continue with the same request.

mod batch;
mod draft;
mod folder;
mod planned_effects;

use plangate_api::{
    ConfigurationAnswer, ConfigurationRequest, Document, DocumentProblem, DocumentProgress, DocumentResult, ErrorCode,
    FolderDocument,
};
use plangate_base::digest::Digest;
use plangate_base::ids::ChangeId;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::folder_plan::{DocumentName, in_order};
use tokio::time::Instant;

use crate::access::{Caller, not_permitted};
use crate::actions::backend_change::BackendChange;
use crate::context::StepContext;
use crate::documents::StoredDocument;
use crate::error::{Error, Refusal};
use crate::limits;
use crate::ports::store::StoreError;
use crate::settings::configure_rights::may_write_some;
use crate::settings::document_write::ConfigurationRules;
use crate::settings::revision::RevisionRow;
use crate::settings::{configure, defaults, pending_changes};
use crate::settings::{grant_warnings, revocation, source_documents, too_few_approvers};
use crate::table::rows;

use batch::Batch;
use draft::Draft;
use folder::{DraftChange, Drafted, Folder, Unaccepted};

/// The most bytes of former documents in an answer. The answer of a Lambda function can have 6 MB.
const FORMER_BYTES: usize = 3_000_000;
/// The most bytes of effects in an answer.
const EFFECT_BYTES: usize = 1_500_000;

/// The checks of a document that need more than the table, such as those of its custom rules. They also get the spec that is
/// stored, and return warnings.
pub type DocumentCheck<'a> = dyn Fn(&Document, Option<&serde_json::Value>) -> Result<Vec<String>, Error> + Sync + 'a;

/// Makes the documents of a source those of a folder. Stops `until` then if documents remain; the same request continues.
///
/// # Errors
/// The caller may not do this, or AWS does not answer. Problems of documents are in the answer, and nothing is written then.
pub async fn apply(
    context: &StepContext<'_>,
    rules: &ConfigurationRules,
    caller: &Caller,
    request: &ConfigurationRequest,
    check: &DocumentCheck<'_>,
    until: Instant,
) -> Result<ConfigurationAnswer, Error> {
    if !DocumentKind::ALL.into_iter().any(|kind| may_write_some(caller, kind)) {
        return Err(not_permitted().into());
    }
    let caller = caller.acting_for(request.on_behalf_of.as_ref());
    let folder = Folder::new(context, rules, &caller, request)?;
    loop {
        match folder.apply(check, until).await {
            // Nothing is written yet, because somebody else has changed the configuration.
            Err(Error::Contended) if Instant::now() < until => {}
            answer => return answer,
        }
    }
}

impl Folder<'_> {
    async fn apply(&self, check: &DocumentCheck<'_>, until: Instant) -> Result<ConfigurationAnswer, Error> {
        let draft = Draft::of(self.context.store);
        // The revision is read first: if a document changes that is read after it, nothing of the draft can be written.
        RevisionRow::load(&draft).await?;
        let managed = source_documents::of(&draft, &self.source).await?;
        let names = in_order(&self.documents.keys().cloned().collect(), &managed);
        let Drafted { mut changes, unchanged, left } = self.draft(&draft, names, Unaccepted::Leave).await?;

        // What a person must accept, and what is only possible afterwards, becomes one change.
        let accepted = Draft::of(&draft);
        let names = left.into_iter().map(|(name, _)| name).collect();
        let Drafted { changes: waiting, left, .. } = self.draft(&accepted, names, Unaccepted::Write).await?;
        changes.extend(waiting);

        let mut answer = ConfigurationAnswer { unchanged, ..ConfigurationAnswer::default() };
        for (name, refusal) in left {
            answer.problems.extend(refusal.map(|refusal| self.problem(&name, refusal)).transpose()?);
        }
        self.add_results(&mut answer, &accepted, &changes, check).await?;
        if !answer.problems.is_empty() {
            return Ok(answer);
        }
        let planned = digest_of(&changes)?;
        if self.request.digest.is_some_and(|seen| seen != planned) {
            let message = "the stored configuration has changed since the preview, so applying the directory would now make different changes";
            return Err(Refusal::new(ErrorCode::ChangeMoved, message).into());
        }
        let held = match self.hold(&draft, &changes).await {
            Err(Error::Refused(refusal)) if refusal.reason != ErrorCode::Unavailable => {
                for change in changes.iter().filter(|change| change.waits) {
                    answer.problems.push(self.problem(&change.name(), refusal.clone())?);
                }
                return Ok(answer);
            }
            held => held?,
        };
        if !self.request.validate_only {
            let all = draft.batches();
            let written = self.write(draft.into_batches(), &changes, until).await?;
            for (result, change) in answer.results.iter_mut().zip(&changes) {
                result.progress = match &held {
                    Some(held) if change.waits && written == all => DocumentProgress::Waiting { change: held.clone() },
                    _ if !change.waits && change.batches <= written => DocumentProgress::Written,
                    _ => DocumentProgress::Planned,
                };
            }
        }
        let left =
            changes.iter().zip(&answer.results).filter(|(_, result)| result.progress != DocumentProgress::Written);
        answer.digest = Some(digest_of(left.map(|(change, _)| change))?);
        answer.complete = answer.results.iter().all(|result| result.progress != DocumentProgress::Planned);
        Ok(answer)
    }

    /// Adds the changes to the answer, with the problems and warnings of the whole configuration. `accepted` is a draft that has all changes.
    async fn add_results(
        &self,
        answer: &mut ConfigurationAnswer,
        accepted: &Draft<'_>,
        changes: &[DraftChange],
        check: &DocumentCheck<'_>,
    ) -> Result<(), Error> {
        let now = self.context.now;
        let mut former_bytes = 0;
        let kinds: Vec<DocumentKind> = changes.iter().map(|change| change.write.kind).collect();
        let known = grant_warnings::KnownPeople::load(accepted, &kinds).await?;
        for change in changes {
            let mut result = result(change);
            if let Some(after) = &change.after {
                match check(after, change.before.as_ref().map(|before| &before.spec)) {
                    Ok(warnings) => result.warnings = warnings,
                    Err(Error::Refused(refusal)) => answer.problems.push(self.problem(&change.name(), refusal)?),
                    Err(error) => return Err(error),
                }
                result.warnings.extend(grant_warnings::warnings(accepted, after, now).await?);
                result.warnings.extend(known.warning(after));
            }
            if let (Some(before), true) = (&change.before, self.request.validate_only) {
                former_bytes += before.spec.to_string().len();
                result.before = (former_bytes <= FORMER_BYTES).then(|| folder_document(before, change));
            }
            answer.results.push(result);
        }
        if !changes.is_empty() {
            answer.warnings = too_few_approvers::warnings(accepted, None, now).await?;
        }
        let is_about_people = |change: &DraftChange| {
            matches!(change.write.kind, DocumentKind::Grant | DocumentKind::Principal | DocumentKind::Group)
        };
        if changes.iter().any(|change| is_about_people(change) && change.before.is_some()) {
            answer
                .warnings
                .extend(revocation::warnings(self.context.store, accepted, self.rules, self.caller, now).await?);
        }
        if changes.iter().any(|change| change.write.kind == DocumentKind::Principal && change.after.is_none()) {
            answer.warnings.extend(revocation::leftovers(accepted, self.caller).await?);
        }
        if self.request.validate_only {
            self.add_effects(answer, accepted, changes).await?;
        }
        Ok(())
    }

    /// Adds what people can do after the changes, and what they no longer can.
    async fn add_effects(
        &self,
        answer: &mut ConfigurationAnswer,
        accepted: &Draft<'_>,
        changes: &[DraftChange],
    ) -> Result<(), Error> {
        let StepContext { store, now, .. } = *self.context;
        let (mut bytes, mut left_out) = (0, 0);
        for (result, effects) in
            answer.results.iter_mut().zip(planned_effects::of(store, accepted, changes, now).await?)
        {
            bytes += effects
                .iter()
                .flat_map(|effect| effect.parameters.iter().chain([&effect.text]))
                .map(String::len)
                .sum::<usize>();
            match bytes <= EFFECT_BYTES {
                true => result.effects = effects,
                false => left_out += 1,
            }
        }
        if left_out > 0 {
            answer.warnings.push(format!(
                "the effects of {left_out} configuration documents are not shown, because there are too many"
            ));
        }
        Ok(())
    }

    /// Adds the change to the draft that has all documents that wait for a person.
    async fn hold(&self, draft: &Draft<'_>, changes: &[DraftChange]) -> Result<Option<ChangeId>, Error> {
        let waiting = changes.iter().filter(|change| change.waits);
        let waiting: Vec<_> = waiting.map(|change| (change.write.clone(), change.effects.clone())).collect();
        if waiting.is_empty() {
            return Ok(None);
        }
        let context = StepContext { store: draft, ..*self.context };
        let on_behalf_of = self.request.on_behalf_of.as_ref();
        Ok(Some(pending_changes::hold(&context, self.rules, self.caller, on_behalf_of, waiting).await?.id))
    }

    /// Writes batches until the time is up, at least one. Returns their number.
    async fn write(&self, batches: Vec<Batch>, changes: &[DraftChange], until: Instant) -> Result<usize, Error> {
        let StepContext { store, now, .. } = *self.context;
        let mut written = 0;
        for batch in batches {
            let documents = changes.iter().filter(|change| !change.waits && change.batches == written + 1).count();
            let documents = u32::try_from(documents).unwrap_or(u32::MAX);
            let mut writes = batch.into_writes();
            match limits::count_writes(store, self.caller.person(), documents, now).await {
                Ok(count) => writes.push(count),
                Err(Error::Refused(_)) if written > 0 => break,
                Err(error) => return Err(error),
            }
            match store.transact(writes).await {
                Ok(()) => written += 1,
                Err(StoreError::Conflict) if written == 0 => return Err(Error::Contended),
                // The next request reads what was changed.
                Err(StoreError::Conflict) => break,
                Err(error) => return Err(error.into()),
            }
            if Instant::now() >= until {
                break;
            }
        }
        let is_written = |change: &&DraftChange| !change.waits && change.batches <= written;
        for change in changes.iter().filter(is_written).filter(|change| change.after.is_none()) {
            if Instant::now() < until {
                configure::cancel_runs(self.context, &change.write, self.caller.actor()).await;
            }
        }
        for DraftChange { write, before, after, .. } in changes.iter().filter(is_written) {
            let (before, after) = (before.as_ref().map(|one| &one.spec), after.as_ref().map(|one| &one.spec));
            if let Some(change) = BackendChange::between(before, after) {
                Box::pin(change.end_runs(self.context, &write.id)).await;
            }
        }
        Ok(written)
    }

    fn problem(&self, name: &DocumentName, refusal: Refusal) -> Result<DocumentProblem, Refusal> {
        let Refusal { reason, message, .. } = refusal;
        if reason == ErrorCode::NotPermitted && !self.documents.contains_key(name) {
            // The caller does not know the documents of the source, and must not learn their ids.
            return Err(not_permitted());
        }
        let message = format!("{message}; {}", reason.next_step());
        Ok(DocumentProblem { kind: name.0, id: name.1.clone(), reason: reason.code().to_owned(), message })
    }
}

/// The digest of changes with their effects. Writes of other documents do not change it, unless they change an effect.
fn digest_of<'a>(changes: impl IntoIterator<Item = &'a DraftChange>) -> Result<Digest, Error> {
    let mut changes: Vec<_> =
        changes.into_iter().map(|change| (&change.write, &change.effects, change.waits)).collect();
    // A request that continues can draft them in another order.
    changes.sort_by_key(|(write, ..)| (write.kind, &write.id));
    Ok(Digest::of(rows::write("the changes of a directory", &changes)?.as_bytes()))
}

fn result(change: &DraftChange) -> DocumentResult {
    DocumentResult {
        kind: change.write.kind,
        id: change.write.id.clone(),
        action: change.write.action(change.before.as_ref().map(StoredDocument::content).as_ref()),
        progress: DocumentProgress::Planned,
        waits: change.waits,
        before: None,
        effects: change.effects.clone(),
        warnings: Vec::new(),
    }
}

/// The document before a change, as people write it.
fn folder_document(before: &StoredDocument, change: &DraftChange) -> FolderDocument {
    let StoredDocument { kind, id, namespace, owner, mut spec, profile, .. } = before.clone();
    if let (DocumentKind::Workspace, Some(written), Some(after)) = (kind, &change.write.content, &change.after) {
        defaults::hide_unchanged(&mut spec, &written.spec, &after.spec);
    }
    let spec = profile.map_or(spec, |profile| profile.to_spec());
    FolderDocument { kind, id, namespace, owner, spec }
}
