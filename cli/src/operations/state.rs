//! A workspace and its state, as the control plane knows them.

use std::collections::BTreeSet;

use plangate_api::{KnownView, LockView};
use plangate_base::digest::Digest;
use plangate_base::ids::WorkspaceId;
use plangate_base::types::Phase;
use plangate_plan::provider_target::account_of;
use plangate_records::settings::DocumentKind;
use plangate_records::settings::workspace::WorkspaceSpec;

use crate::api::Api;
use crate::api::settings::{self, workspace_id};
use crate::error::CliError;
use crate::files::state_file::StateFile;
use crate::format::inert;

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
        let document = settings::document(api, DocumentKind::Workspace, id.as_str())?.document;
        let spec = serde_json::from_value(document.spec)
            .map_err(|_| CliError::unexpected_response("an unknown field of a workspace"))?;
        let lock = document.lock.ok_or_else(|| CliError::unexpected_response("a workspace without its lock"))?;
        Ok(Self { id, spec, known: document.known, lock })
    }

    /// Returns the digest of the state that its last plan or apply has seen.
    pub(crate) fn seen_digest(&self) -> Option<Digest> {
        self.known.as_ref()?.seen.as_ref()?.state.digest()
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
