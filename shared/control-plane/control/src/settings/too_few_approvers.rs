//! Warns when a document is written that leaves a workspace without the people whose approval its policy can ask for. Otherwise
//! people would notice that during an incident.

use std::collections::BTreeMap;

use plangate_api::Document;
use plangate_base::ids::{DocumentId, Person, WorkspaceId};
use plangate_base::time::Timestamp;
use plangate_policy::Policy;
use plangate_records::run::approvers::{MissingApproval, in_words};
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;
use plangate_records::settings::workspace::WorkspaceSpec;
use serde::de::DeserializeOwned;

use crate::approvals::candidates::Candidates;
use crate::documents;
use crate::documents::Pages;
use crate::error::Error;
use crate::ports::store::Store;

/// The most pages of documents of a kind that are considered.
const PAGES: usize = 10;
/// The most warnings.
const WARNINGS: usize = 5;

/// The warnings after `written` was written at `now`, or if it would be. Without it, those about all documents.
pub async fn warnings(store: &dyn Store, written: Option<&Document>, now: Timestamp) -> Result<Vec<String>, Error> {
    let policies: BTreeMap<DocumentId, Policy> = match written {
        Some(Document { kind: DocumentKind::Principal | DocumentKind::Profile, .. }) => return Ok(Vec::new()),
        Some(written) if written.kind == DocumentKind::Policy => specs(std::slice::from_ref(written)),
        Some(written) if written.kind == DocumentKind::Workspace => {
            let spec: Option<WorkspaceSpec> = spec_of(written);
            let Some(spec) = spec else { return Ok(Vec::new()) };
            specs(documents::get(store, DocumentKind::Policy, spec.policy.as_str()).await?.as_slice())
        }
        _ => specs(&all(store, DocumentKind::Policy, written).await?),
    };
    let policies: BTreeMap<DocumentId, Policy> =
        policies.into_iter().filter(|(_, policy)| !policy.approvals.is_empty()).collect();
    if policies.is_empty() {
        return Ok(Vec::new());
    }
    let workspaces = match written {
        Some(written) if written.kind == DocumentKind::Workspace => vec![written.clone()],
        _ => all(store, DocumentKind::Workspace, written).await?,
    };
    let grants = all(store, DocumentKind::Grant, written).await?.iter().filter_map(spec_of).collect();
    let groups = specs(&all(store, DocumentKind::Group, written).await?);
    let candidates = Candidates::with(store, grants, groups, now).await?;
    let mut warnings = Vec::new();
    for document in &workspaces {
        let Some(workspace) = spec_of::<WorkspaceSpec>(document) else { continue };
        let (Some(policy), Ok(id)) = (policies.get(&workspace.policy), document.id.parse::<WorkspaceId>()) else {
            continue;
        };
        let approvers = candidates.granted(Action::Approve, &id, &document.namespace);
        let proposers = candidates.granted(Action::Propose, &id, &document.namespace);
        for rule in &policy.approvals {
            let is_meant =
                |person: &Person| rule.group.as_ref().is_none_or(|group| candidates.is_member(person, group));
            let fit: Vec<&Person> = approvers.iter().filter(|person| is_meant(person)).collect();
            let asked = MissingApproval { group: rule.group.clone(), people: rule.people };
            let needed = format!(
                "the policy `{}` can ask for approval by {}, and {} may approve runs of `{}`",
                workspace.policy,
                in_words(&[asked]),
                fit.len(),
                workspace.name
            );
            if fit.len() < usize::from(rule.people) {
                warnings.push(format!("{needed}: such runs cannot be approved"));
            } else if workspace.distinct_approver
                && fit.len() == usize::from(rule.people)
                && let Some(person) = fit.iter().find(|person| proposers.contains(**person))
            {
                warnings.push(format!("{needed}: such runs that `{person}` proposes cannot be approved"));
            }
        }
    }
    warnings.sort();
    warnings.dedup();
    let more = warnings.len().saturating_sub(WARNINGS);
    warnings.truncate(WARNINGS);
    if more > 0 {
        warnings.push(format!("{more} more workspaces or rules have too few approvers"));
    }
    Ok(warnings)
}

/// All documents of a kind, with `written` in place of its former version.
async fn all(store: &dyn Store, kind: DocumentKind, written: Option<&Document>) -> Result<Vec<Document>, Error> {
    let mut found = Vec::new();
    let mut pages = Pages::of(kind);
    for _ in 0..PAGES {
        found.extend(pages.next(store).await?);
    }
    if let Some(written) = written.filter(|written| written.kind == kind) {
        found.retain(|document| document.id != written.id);
        found.push(written.clone());
    }
    Ok(found)
}

/// The specs by the ids of their documents. Documents that are corrupt are left out, because they have other consequences.
fn specs<T: DeserializeOwned>(documents: &[Document]) -> BTreeMap<DocumentId, T> {
    documents.iter().filter_map(|document| Some((document.id.parse().ok()?, spec_of(document)?))).collect()
}

fn spec_of<T: DeserializeOwned>(document: &Document) -> Option<T> {
    serde_json::from_value(document.spec.clone()).ok()
}
