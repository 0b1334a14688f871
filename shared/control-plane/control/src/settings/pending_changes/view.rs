//! Changes as people see them.

use std::collections::BTreeSet;

use plangate_api::{ChangeChoice, ChangeStatus, ChangeView, ChangedDocumentView, FolderDocument};
use plangate_records::settings::effect::Effect;

use crate::error::Error;
use crate::ports::store::Store;
use crate::settings::document_write::Content;
use crate::settings::pending_changes::record::{Change, ChangeDecision, ChangeRow, PendingDocument};

/// A change for people. A decision counts at once, though it is carried out a little later.
pub(super) async fn view_of(
    store: &dyn Store,
    row: &ChangeRow,
    documents: &[PendingDocument],
) -> Result<ChangeView, Error> {
    let decision = match row.change.status {
        ChangeStatus::Waiting => row.decision(store).await?.0,
        _ => None,
    };
    Ok(view(&row.change, documents, decision.as_ref()))
}

pub(super) fn view(change: &Change, documents: &[PendingDocument], decision: Option<&ChangeDecision>) -> ChangeView {
    let decided = decision.map(|decision| match decision.decision {
        ChangeChoice::Accept => ChangeStatus::Accepted,
        ChangeChoice::Reject => ChangeStatus::Rejected,
    });
    ChangeView {
        id: change.id.clone(),
        status: decided.unwrap_or(change.status),
        by: change.by.clone(),
        on_behalf_of: change.on_behalf_of.clone(),
        at: change.at,
        until: change.until,
        source: documents.first().map(|document| document.write.source.clone()).unwrap_or_default(),
        effects: effects(documents),
        documents: documents.iter().filter(|document| document.write.baseline.is_none()).map(document_view).collect(),
        digest: change.digest,
        alone_at: change.alone_at,
        decided_by: decision.map(|decision| &decision.by).or(change.decided_by.as_ref()).cloned(),
        reason: decision.map_or(&change.reason, |decision| &decision.reason).clone(),
    }
}

fn document_view(document: &PendingDocument) -> ChangedDocumentView {
    let PendingDocument { write, before, .. } = document;
    let folder_document = |content: &Content| FolderDocument {
        kind: write.kind,
        id: write.id.clone(),
        namespace: content.namespace.clone(),
        owner: content.owner.clone(),
        spec: content.spec.clone(),
    };
    ChangedDocumentView {
        kind: write.kind,
        id: write.id.clone(),
        action: write.action(before.as_ref()),
        before: before.as_ref().map(folder_document),
        after: write.whole_content().as_ref().map(folder_document),
    }
}

/// What the documents make possible together.
pub(super) fn effects(documents: &[PendingDocument]) -> Vec<Effect> {
    let effects: BTreeSet<&Effect> = documents.iter().flat_map(|document| &document.effects).collect();
    effects.into_iter().cloned().collect()
}
