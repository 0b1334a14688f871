//! `plangate state adopt`: brings an existing state into a workspace.

use std::collections::BTreeSet;
use std::path::Path;

use http::Method;
use plangate_base::digest::Digest;
use plangate_base::display::shell_word;
use plangate_base::ids::WorkspaceId;
use plangate_base::types::Phase;
use plangate_plan::provider_target::account_of;
use plangate_records::config::DocumentKind;
use plangate_records::config::workspace::WorkspaceSpec;
use plangate_records::state::StateIdentity;
use plangate_wire::{AdoptAnswer, AdoptRequest, KnownView, LockView};

use crate::api::configuration::{proposed_workspace, workspace_id};
use crate::api::s3_object::{Encryption, PutOutcome};
use crate::api::{Api, RetryPolicy};
use crate::api::{configuration, random_ids};
use crate::args::break_glass::BreakGlassLogin;
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::state_file::StateFile;
use crate::files::text_file::{PLAN_DOCUMENT_LIMIT, invalid, read_file};
use crate::format::{count, inert};
use crate::operations::state_roles::{self, BreakGlassUser};
use crate::output::console::Console;

/// Makes the state in a file that of a workspace.
///
/// # Errors
/// The file is no state, the API refuses, or the state cannot be written.
pub(crate) fn adopt_file(
    api: &Api<'_>,
    console: &Console,
    workspace: &str,
    file: &Path,
    encrypted: bool,
    replace_as: Option<&BreakGlassLogin>,
) -> Result<Exit, CliError> {
    let bytes = read_file(file, PLAN_DOCUMENT_LIMIT)?;
    let state = StateFile::parse(bytes, encrypted).map_err(|detail| invalid(file, detail))?;
    let id = workspace_id(api, workspace)?;
    let (lineage, serial, resources, digest) =
        (state.lineage.clone(), state.serial, state.resources, Digest::of(&state.bytes));
    // Adopting needs no permission to read the workspace.
    let remote = RemoteWorkspace::read(api, id.as_str());
    let warning = remote.as_ref().ok().and_then(|remote| remote.account_warning(&state));
    let written = match replace_as {
        Some(login) => {
            let remote = remote?;
            replace(api, &remote, &state, &BreakGlassUser::sign_in(console, login, &remote.spec.state.region)?)?
        }
        None => adopt(api, &id, &state)?,
    };
    let PutOutcome::Written(version) = written else {
        let remedy = if replace_as.is_some() {
            "That state is identical to this file"
        } else {
            "Until the workspace's first apply, you can replace its state with `--replace`"
        };
        return Err(not_written(format!("the workspace already has a state, which was not changed. {remedy}")));
    };
    warning.iter().for_each(|warning| console.note(warning));
    if console.json {
        console.out_json(&serde_json::json!({
            "workspace": id, "lineage": lineage, "serial": serial, "resources": resources, "digest": digest, "version_id": version
        }))?;
    }
    let resources = resources.map_or("an encrypted state".to_owned(), |number| count(number as u64, "resource"));
    let name = shell_word(&inert(workspace));
    console.note(&format!("{name} has adopted {resources}, serial {serial} of lineage {}", inert(&lineage)));
    console.note(&format!(
        "next: `plangate propose DIRECTORY --workspace {name} --plan-only --watch` shows whether anything would change"
    ));
    Ok(Exit::Success)
}

/// A workspace, as the control plane knows it.
#[derive(Debug)]
pub(crate) struct RemoteWorkspace {
    pub(crate) id: WorkspaceId,
    pub(crate) spec: WorkspaceSpec,
    pub(crate) known: Option<KnownView>,
    pub(crate) lock: LockView,
}

impl RemoteWorkspace {
    pub(crate) fn read(api: &Api<'_>, id_or_name: &str) -> Result<Self, CliError> {
        let id = workspace_id(api, id_or_name)?;
        let document = configuration::document(api, DocumentKind::Workspace, id.as_str())?.document;
        let spec = serde_json::from_value(document.spec)
            .map_err(|_| CliError::unexpected_response("an unknown field of a workspace"))?;
        let lock = document.lock.ok_or_else(|| CliError::unexpected_response("a workspace without its lock"))?;
        Ok(Self { id, spec, known: document.known, lock })
    }

    /// Returns the state that its last plan or apply has seen.
    pub(crate) fn seen(&self) -> Option<&StateIdentity> {
        Some(&self.known.as_ref()?.seen.as_ref()?.state)
    }

    /// Returns a warning if `state` has resources in an account where the workspace has no role.
    pub(crate) fn account_warning(&self, state: &StateFile) -> Option<String> {
        let spec = &self.spec;
        let usual = spec.estate.as_ref().map_or(&spec.apply_role, |estate| &estate.apply_role);
        let roles = spec.aws_roles.iter().filter_map(|entry| entry.assumed(Phase::Apply)).chain([usual.as_str()]);
        let reached = BTreeSet::from_iter(roles.filter_map(account_of));
        let others =
            Vec::from_iter(state.accounts.iter().map(String::as_str).filter(|account| !reached.contains(account)));

        (!others.is_empty()).then(|| {
            format!(
                "warning: the state of `{}` has resources in the AWS account {}, where the workspace has no role. Its plans may \
                 create them again in another account: set `estate` or `aws_roles` (docs/operate/accounts.md)",
                inert(&spec.name),
                others.join(" and ")
            )
        })
    }
}

/// Records the adoption, and creates the state unless there is one.
///
/// # Errors
/// The API refuses, or the state cannot be written.
pub(crate) fn adopt(api: &Api<'_>, id: &WorkspaceId, state: &StateFile) -> Result<PutOutcome, CliError> {
    let AdoptAnswer { role, state: location } = record(api, id, state, None)?;
    let bucket = state_roles::open_to_adopt(&role, &location).map_err(not_written)?;

    bucket.put(&location.key, &state.bytes, None, &Encryption::default()).map_err(|cause| {
        let remedy = format!(
            ": `plangate-install` sets the parameter StateKey of the workspace's stack, which has to be `{}`",
            location.key
        );
        not_written(if cause.contains("(AccessDenied)") { cause + &remedy } else { cause })
    })
}

/// Replaces an adopted state. The bucket keeps the former version. The condition fails if the workspace has this very state already.
///
/// # Errors
/// The present state has changed since its adoption, or cannot be replaced.
pub(crate) fn replace(
    api: &Api<'_>,
    workspace: &RemoteWorkspace,
    state: &StateFile,
    user: &BreakGlassUser,
) -> Result<PutOutcome, CliError> {
    let key = &workspace.spec.state.key;
    let bucket = user.open(&workspace.id, &workspace.spec).map_err(not_written)?;
    let present = bucket.get(key).map_err(not_written)?;
    let replaces = match (&present, workspace.seen()) {
        (Some(present), _) if present.bytes == state.bytes => return Ok(PutOutcome::ConditionFailed),
        (Some(present), _) => Some(Digest::of(&present.bytes)),
        // An administrator has deleted the copy.
        (None, Some(StateIdentity::Present { digest, .. })) => Some(*digest),
        (None, _) => None,
    };

    record(api, &workspace.id, state, replaces)?;
    let etag = present.as_ref().map(|present| present.etag.as_str());
    match bucket.put(key, &state.bytes, etag, &Encryption::default()).map_err(not_written)? {
        PutOutcome::ConditionFailed => Err(not_written("the workspace's state changed during this command".to_owned())),
        written @ PutOutcome::Written(_) => Ok(written),
    }
}

fn record(
    api: &Api<'_>,
    id: &WorkspaceId,
    state: &StateFile,
    replaces: Option<Digest>,
) -> Result<AdoptAnswer, CliError> {
    // An engine workspace cannot be planned without a state, and readers need the outputs of a root without resources.
    if state.resources == Some(0)
        && !state.has_outputs
        && proposed_workspace(api, id.as_str())?.engine_workspace.is_none()
    {
        return Err(not_written(
            "the state has no resources, so there is nothing to adopt: run `plangate propose` instead".to_owned(),
        ));
    }

    let request = AdoptRequest {
        request_id: random_ids::request_id()?,
        lineage: state.lineage.clone(),
        serial: state.serial,
        digest: Digest::of(&state.bytes),
        replaces,
    };
    api.send(&Method::POST, &["v1", "workspaces", id.as_str(), "adopt"], &request, RetryPolicy::Idempotent)
}

fn not_written(cause: String) -> CliError {
    CliError::StateNotWritten(inert(&cause))
}
