//! Reads configuration documents from the API, and finds a workspace by its name.

use std::collections::{BTreeMap, BTreeSet};

use plangate_api::{ApiErrorBody, Document, DocumentAnswer, DocumentsAnswer, ErrorCode};
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;
use plangate_base::suggestion::nearest;
use plangate_plan::provider_target::account_of;
use plangate_policy::ReassemblyRules;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::backend::KeptBackend;
use plangate_records::settings::workspace::{EngineName, SecretReference, StateLocation, Variants};

use crate::api::Api;
use crate::error::CliError;
use crate::format::inert;

/// How often a list is read again because a document was written meanwhile.
const LISTED: u32 = 5;
/// How many ids a request selects at most.
const SELECTED: usize = 100;

/// One document.
pub(crate) fn document(api: &Api<'_>, kind: DocumentKind, id: &str) -> Result<DocumentAnswer, CliError> {
    api.get(&["v1", kind.plural(), id], &[])
}

/// All documents of a kind that the caller may read, as they all were at one moment.
///
/// # Errors
/// The API refuses or does not respond, or documents are written all the time.
pub(crate) fn all(api: &Api<'_>, kind: DocumentKind) -> Result<Vec<Document>, CliError> {
    list(api, kind, &[])
}

/// All workspaces that the caller may read, with their locks, freezes and last runs.
pub(crate) fn workspaces_with_status(api: &Api<'_>) -> Result<Vec<Document>, CliError> {
    list(api, DocumentKind::Workspace, &[("status", "true")])
}

fn list(api: &Api<'_>, kind: DocumentKind, parameters: &[(&str, &str)]) -> Result<Vec<Document>, CliError> {
    for _ in 0..LISTED {
        if let Some(documents) = list_once(api, kind, parameters)? {
            return Ok(documents);
        }
    }
    let message = format!("could not list the {} because they kept changing during the request", kind.plural());
    let body = ApiErrorBody { reason: ErrorCode::Unavailable, message, details: serde_json::Value::Null };
    Err(CliError::Refused(Box::new(body)))
}

/// The documents of all pages. `None` if a document was written between two pages.
fn list_once(
    api: &Api<'_>,
    kind: DocumentKind,
    parameters: &[(&str, &str)],
) -> Result<Option<Vec<Document>>, CliError> {
    let mut documents = Vec::new();
    let mut next: Option<(String, Option<u64>)> = None;
    loop {
        let mut query = parameters.to_vec();
        query.extend(next.as_ref().map(|(cursor, _)| ("cursor", cursor.as_str())));
        let page: DocumentsAnswer = api.get(&["v1", kind.plural()], &query)?;
        if next.as_ref().is_some_and(|(_, revision)| *revision != page.revision) {
            return Ok(None);
        }
        documents.extend(page.documents);
        match page.cursor {
            Some(cursor) => next = Some((cursor, page.revision)),
            None => return Ok(Some(documents)),
        }
    }
}

/// The workspaces that a parameter selects.
fn selected(api: &Api<'_>, parameter: (&str, &str)) -> Result<Vec<Document>, CliError> {
    Ok(api.get::<DocumentsAnswer>(&["v1", DocumentKind::Workspace.plural()], &[parameter])?.documents)
}

/// The workspaces with these ids, as far as the caller may read them.
pub(crate) fn workspaces(api: &Api<'_>, ids: &BTreeSet<&str>) -> Result<Vec<Document>, CliError> {
    let ids: Vec<&str> = ids.iter().copied().collect();
    let mut found = Vec::new();
    for ids in ids.chunks(SELECTED) {
        found.extend(selected(api, ("id", &ids.join(",")))?);
    }
    Ok(found)
}

/// The id of the workspace with this id or name.
///
/// # Errors
/// No workspace has this name, or more than one does.
pub(crate) fn workspace_id(api: &Api<'_>, id_or_name: &str) -> Result<WorkspaceId, CliError> {
    if let Ok(id) = id_or_name.parse() {
        return Ok(id);
    }
    let workspaces = selected(api, ("name", id_or_name))?;
    let has_name = |workspace: &&Document| {
        workspace.spec.get("name").and_then(|name| name.as_str()).is_some_and(|name| name == id_or_name)
    };
    let ids: Vec<&str> = workspaces.iter().filter(has_name).map(|workspace| workspace.id.as_str()).collect();
    match ids.as_slice() {
        [id] => id.parse().map_err(|_| CliError::unexpected_response("an invalid workspace id")),
        [] => {
            let next = match similar_workspace(api, id_or_name) {
                Some(name) => format!("did you mean `{}`?", inert(&name)),
                None => "see `plangate workspace list`".to_owned(),
            };
            Err(CliError::Usage(format!(
                "workspace `{}` does not exist, or you are not allowed to read it; {next}",
                inert(id_or_name)
            )))
        }
        _ => Err(CliError::Usage(format!("more than one workspace is called `{}`: use the id", inert(id_or_name)))),
    }
}

/// The name of a workspace that is probably meant by `name`. `None` also if the workspaces cannot be listed.
fn similar_workspace(api: &Api<'_>, name: &str) -> Option<String> {
    let workspaces = all(api, DocumentKind::Workspace).ok()?;
    let names = workspaces.iter().filter_map(|workspace| workspace.spec.get("name")?.as_str());
    nearest(name, names).map(str::to_owned)
}

/// What a proposal needs of a workspace.
#[derive(Debug, Clone)]
pub(crate) struct ProposedWorkspace {
    /// The id.
    pub(crate) id: WorkspaceId,
    /// The engine. It is unknown if the caller may propose but not read.
    pub(crate) engine: Option<EngineName>,
    /// The platform of the runner, such as `linux_arm64`. It is unknown in the same case.
    pub(crate) platform: Option<String>,
    /// The mirror from which the runner gets providers.
    pub(crate) network_mirror: Option<String>,
    /// Its `engine_workspace`, if it is known to set one.
    pub(crate) engine_workspace: Option<String>,
    /// Its name and its state, if it is known to use one in the team's own bucket.
    pub(crate) shared_state: Option<(String, StateLocation)>,
    /// The backend in which it applies to that state.
    pub(crate) backend: Option<KeptBackend>,
    /// The AWS account in which its providers act, if the caller may read.
    pub(crate) account: Option<String>,
    /// Whether it is in side-by-side mode, or the caller is not allowed to read that.
    pub(crate) may_be_side_by_side: bool,
    /// The variable files that the bundle needs.
    pub(crate) var_files: Vec<String>,
    /// The variables that the workspace sets itself.
    pub(crate) variables: BTreeMap<String, serde_json::Value>,
    /// The variables that get a secret. They are unknown if the caller may not read.
    pub(crate) secrets: Option<Vec<String>>,
    /// The variables that avoid findings, by the policy.
    pub(crate) reassembly: Option<ReassemblyRules>,
    /// What becomes of variants that pass.
    pub(crate) variants: Variants,
    /// The commit of its current configuration.
    pub(crate) commit: Option<CommitId>,
}

/// The workspace with this id or name.
pub(crate) fn proposed_workspace(api: &Api<'_>, id_or_name: &str) -> Result<ProposedWorkspace, CliError> {
    let id = workspace_id(api, id_or_name)?;
    let answer = match document(api, DocumentKind::Workspace, id.as_str()) {
        Ok(answer) => Some(answer),
        Err(CliError::Refused(_) | CliError::RequestRefused { status: 403, .. }) => None,
        Err(error) => return Err(error),
    };
    let field = |path: &str| answer.as_ref().and_then(|answer| answer.document.spec.pointer(path)).cloned();
    let backend: Option<KeptBackend> = field("/backend").and_then(|backend| serde_json::from_value(backend).ok());
    let beside = field("/beside").and_then(|state| serde_json::from_value(state).ok());
    Ok(ProposedWorkspace {
        id,
        engine: field("/engine/name").and_then(|name| serde_json::from_value(name).ok()),
        network_mirror: field("/providers/network_mirror").and_then(|url| serde_json::from_value(url).ok()),
        engine_workspace: field("/engine_workspace").and_then(|name| serde_json::from_value(name).ok()),
        shared_state: field("/name")
            .and_then(|name| serde_json::from_value(name).ok())
            .zip(beside.or(backend.as_ref().map(KeptBackend::location))),
        backend,
        account: field("/estate/apply_role")
            .or_else(|| field("/apply_role"))
            .and_then(|role| account_of(role.as_str()?).map(str::to_owned)),
        may_be_side_by_side: answer.is_none() || field("/beside").is_some_and(|state| !state.is_null()),
        var_files: field("/var_files").and_then(|files| serde_json::from_value(files).ok()).unwrap_or_default(),
        variables: field("/variables").and_then(|values| serde_json::from_value(values).ok()).unwrap_or_default(),
        secrets: answer.as_ref().map(|_| {
            let secrets =
                field("/secrets").and_then(|secrets| serde_json::from_value::<Vec<SecretReference>>(secrets).ok());
            secrets.into_iter().flatten().map(|secret| secret.variable).collect()
        }),
        variants: field("/variants").and_then(|variants| serde_json::from_value(variants).ok()).unwrap_or_default(),
        commit: answer.as_ref().and_then(|answer| answer.document.known.as_ref()?.current.as_ref()?.commit.clone()),
        platform: answer.as_ref().and_then(|answer| answer.platform.clone()),
        reassembly: answer.and_then(|answer| answer.reassembly),
    })
}
