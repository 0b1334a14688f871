//! `plangate people remove`: takes all rights from a leaver.

use http::Method;
use plangate_api::{Document, DocumentAnswer, DocumentPut, ErrorCode, WhoamiAnswer};
use plangate_base::ids::{Person, RunId};
use plangate_records::run::lifecycle::Status;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::grant::Action;
use serde_json::{Value, json};

use crate::api::settings::all;
use crate::api::{Api, RetryPolicy, random_ids};
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::inert;
use crate::output::console::Console;
use crate::runs::run_list::{self, RunFilter};

/// Removes the person from groups, and deletes the grants and principals. Documents of a folder are only listed.
///
/// # Errors
/// The API refuses or does not respond. The same command continues.
pub(crate) fn remove(api: &Api<'_>, console: &Console, person: &Person, yes: bool) -> Result<Exit, CliError> {
    let me: WhoamiAnswer = api.get(&["v1", "whoami"], &[])?;
    // Other callers get empty lists, which would look as if the person had no rights.
    if !me.first_administrator && !me.grants.iter().any(|grant| grant.allows(Action::Administer, None)) {
        return Err(CliError::refused(
            ErrorCode::NotPermitted,
            "removing a person requires the `administer` permission on all workspaces".to_owned(),
        ));
    }
    if me.person.as_ref() == Some(person) {
        return Err(CliError::Usage("you cannot remove yourself, because you would lose your permissions partway through: ask another administrator".to_owned()));
    }
    let grants = all(api, DocumentKind::Grant)?;
    let mut documents: Vec<Document> = grants.iter().filter(|grant| names(&grant.spec, person)).cloned().collect();
    // A principal can be deleted only after the rights.
    for kind in [DocumentKind::Group, DocumentKind::Principal] {
        documents.extend(all(api, kind)?.into_iter().filter(|document| names(&document.spec, person)));
    }
    if documents.is_empty() {
        return Err(CliError::Usage(format!(
            "no grant, group or principal mentions `{person}`; see `plangate principal list`"
        )));
    }
    let name = |document: &Document| format!("{} {}", document.kind.as_str(), inert(&document.id));
    console.note(&format!("`{person}` is in:"));
    for document in &documents {
        let source = document.source.as_ref().map(|source| format!(", managed by {}", inert(&source.to_string())));
        console.note(&format!("  {}{}", name(document), source.unwrap_or_default()));
        let is_through = |grant: &&Document| {
            document.kind == DocumentKind::Group
                && grant.spec.get("group").and_then(Value::as_str) == Some(document.id.as_str())
        };
        grants.iter().filter(is_through).for_each(|grant| console.note(&format!("    which has {}", name(grant))));
    }
    // A removal must not fail because of a list.
    match open_approvals(api, person) {
        Ok(runs) => runs.iter().for_each(|run| console.note(&format!("  the open approvals of {run}"))),
        Err(error) => console.note(&format!("warning: open approvals could not be listed: {error}")),
    }
    if !yes && !console.can_ask() {
        return Err(CliError::Usage("confirm the removal with --yes".to_owned()));
    }
    let is_confirmed = yes || console.ask(&format!("Remove `{person}`?"))?;
    let (mut removed, mut left, mut warnings) = (Vec::new(), Vec::new(), Vec::new());
    for document in &documents {
        if !is_confirmed || document.source.is_some() || document.kind == DocumentKind::Principal && !left.is_empty() {
            left.push(name(document));
            continue;
        }
        let answer = remove_from(api, document, person)?;
        warnings.extend(
            answer
                .change
                .map(|change| format!("{} is waiting for a second administrator to accept {change}", name(document))),
        );
        warnings.extend(answer.warnings);
        if answer.committed { &mut removed } else { &mut left }.push(name(document));
    }
    warnings.sort();
    warnings.dedup();
    if console.json {
        console.out_json(&json!({ "removed": removed, "left": left, "warnings": warnings }))?;
    }
    warnings.iter().for_each(|warning| console.note(&format!("warning: {}", inert(warning))));
    if left.is_empty() {
        console.note(&format!("`{person}` is removed"));
        return Ok(Exit::Success);
    }
    console.note(&format!("`{person}` is still in: {}", left.join(", ")));
    if !is_confirmed {
        return Ok(Exit::Canceled);
    }
    if documents.iter().all(|document| document.source.is_none()) {
        return Ok(Exit::Waiting);
    }
    console.note(
        "next: remove the person from the configuration directory, or repeat `plangate people import`; then run `plangate config apply`",
    );
    Ok(Exit::Refused)
}

/// The runs with an approval of the person that are not applying yet, as far as the caller may read them.
fn open_approvals(api: &Api<'_>, person: &Person) -> Result<Vec<RunId>, CliError> {
    // After its merge, an approved plan is in the queue.
    let statuses = [Status::Proposed, Status::Queued, Status::AwaitingApproval, Status::Approved];
    let statuses = statuses.map(|status| status.as_str().to_owned()).to_vec();
    let runs = run_list::list(api, &RunFilter { statuses, ..RunFilter::default() }, usize::MAX)?.runs;
    let approved = runs.into_iter().map(|view| view.run).filter(|run| {
        run.agreed().any(|name| name == person.as_str())
            || run.decision.as_ref().is_some_and(|decision| decision.by.person() == Some(person))
    });
    Ok(approved.map(|run| run.id).collect())
}

/// Whether a grant, a group or a principal mentions the person.
pub(super) fn names(spec: &Value, person: &Person) -> bool {
    let members = spec.get("members").and_then(Value::as_array).into_iter().flatten();
    spec.get("person").into_iter().chain(members).any(|name| name == person.as_str())
}

fn remove_from(api: &Api<'_>, document: &Document, person: &Person) -> Result<DocumentAnswer, CliError> {
    let Document { kind, id, namespace, owner, etag, mut spec, .. } = document.clone();
    let (path, request_id) = (["v1", kind.plural(), &id], random_ids::request_id()?);
    let Some(members) = spec.get_mut("members").and_then(Value::as_array_mut) else {
        return api.delete(&path, &[("etag", &etag), ("request_id", request_id.as_str())]);
    };
    members.retain(|member| member != person.as_str());
    let request = DocumentPut { etag: Some(etag), request_id, validate_only: false, namespace, owner, spec };
    api.send(&Method::PUT, &path, &request, RetryPolicy::Idempotent)
}
