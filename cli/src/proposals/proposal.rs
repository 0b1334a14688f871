//! Creates a run: bundles a folder, uploads the bundle and proposes it.

use http::Method;
use plangate_api::{BundleAnswer, BundleRequest, ProposeRequest, RunAnswer};
use plangate_base::ids::{Person, RunId, WorkspaceId};
use plangate_base::purpose::Message;
use plangate_base::types::{Kind, PlanOptions};
use plangate_bundle::{Bundle, Source};
use plangate_records::run::Origin;
use plangate_terminal::style::Tone;

use crate::api::random_ids;
use crate::api::settings::ProposedWorkspace;
use crate::api::{Api, RetryPolicy};
use crate::error::CliError;
use crate::format::{bytes, inert};
use crate::output::console::Console;
use crate::proposals::purpose::Background;
use crate::proposals::{engine, same_state, terragrunt};

/// A folder to propose.
#[derive(Debug)]
pub(crate) struct Proposal {
    /// The folder with its values.
    pub(crate) source: Source,
    pub(crate) workspace: ProposedWorkspace,
    pub(crate) kind: Kind,
    pub(crate) origin: Origin,
    pub(crate) options: PlanOptions,
    pub(crate) message: Option<Message>,
    /// The person that a bot proposes for.
    pub(crate) on_behalf_of: Option<Person>,
    /// The run from which the new one is derived.
    pub(crate) derived_from: Option<RunId>,
}

impl Proposal {
    /// Bundles the folder and uploads the bundle. Returns the request that creates the run.
    ///
    /// # Errors
    /// The folder cannot be bundled, or the upload fails.
    pub(crate) fn upload(
        self,
        api: &Api<'_>,
        console: &Console,
        background: &Background,
    ) -> Result<ProposeRequest, CliError> {
        self.upload_bundle(api, console, background).map(|(request, _)| request)
    }

    /// The same, with the bundle.
    pub(crate) fn upload_bundle(
        self,
        api: &Api<'_>,
        console: &Console,
        background: &Background,
    ) -> Result<(ProposeRequest, Bundle), CliError> {
        let Self { source, workspace, .. } = self;
        let locks = same_state::require(console, &source, &workspace)?;
        let purpose = terragrunt::Purpose { api, workspace: &workspace, kind: self.kind };
        let rendered = terragrunt::rendered(source.clone(), Some(purpose), console)?;
        let bundle = engine::build_bundle(rendered.with_backend_locks(locks), Some(&workspace), console, |draft| {
            Ok(announce(api, &workspace.id, draft)?.paths)
        })?;
        for program in bundle.obstacles().iter().filter(|one| one.code == "program" && api.is_sandbox()) {
            let warning = format!(
                "warning: {}: {}. The local sandbox uses the copy installed on this machine",
                program.place, program.message
            );
            console.note(&inert(&warning));
        }
        let dim = |text: &str| console.err_paint.tone(Tone::Dim, text);
        console.step(&format!(
            "packed {}, {}  {}",
            engine::file_count(&bundle),
            bytes(bundle.bytes().len() as u64),
            dim(&bundle.digest().to_string())
        ));
        upload(api, console, &workspace.id, &bundle)?;
        let rollback = self.kind == Kind::Applicable
            && workspace.commit.as_ref().is_some_and(|current| background.precedes(current));
        let mut purpose =
            background.purpose(&source.planned(), bundle.sources(), workspace.commit.as_ref(), self.message.clone());
        // The last commit and its pull request have not asked for this.
        let has_own_aim = self.options.destroy || self.options.refresh_only || !self.options.replace.is_empty();
        if has_own_aim && let Some(purpose) = &mut purpose {
            (purpose.message, purpose.pull_request) = (self.message, None);
        }
        let request = ProposeRequest {
            // All attempts have the same id, so that they create one run.
            request_id: random_ids::request_id()?,
            workspace: workspace.id,
            kind: self.kind,
            bundle: bundle.digest(),
            origin: self.origin,
            derived_from: self.derived_from,
            on_behalf_of: self.on_behalf_of,
            options: self.options,
            make_current: false,
            rollback,
            undo_drift: false,
            urgent: None,
            cancel_waiting: false,
            on_merge: None,
            after: Vec::new(),
            purpose: purpose.filter(|purpose| !purpose.is_empty()),
        };
        Ok((request, bundle))
    }
}

/// Creates the run.
pub(crate) fn send(api: &Api<'_>, request: &ProposeRequest) -> Result<RunAnswer, CliError> {
    api.send(&Method::POST, &["v1", "runs"], request, RetryPolicy::Idempotent)
}

/// Asks where a bundle goes, and which paths the workspace has. It changes nothing.
fn announce(api: &Api<'_>, workspace: &WorkspaceId, bundle: &Bundle) -> Result<BundleAnswer, CliError> {
    let request =
        BundleRequest { workspace: workspace.clone(), digest: bundle.digest(), bytes: bundle.bytes().len() as u64 };
    api.send(&Method::POST, &["v1", "bundles"], &request, RetryPolicy::Idempotent)
}

/// Uploads the bundle to the exchange bucket, unless the bucket has it already.
fn upload(api: &Api<'_>, console: &Console, workspace: &WorkspaceId, bundle: &Bundle) -> Result<(), CliError> {
    let size = bundle.bytes().len() as u64;
    let answer = announce(api, workspace, bundle)?;
    if answer.present {
        console.step("this configuration is already uploaded");
        return Ok(());
    }
    let url = answer.url.ok_or_else(|| CliError::unexpected_response("no upload URL"))?;
    let total = bytes(size);
    let mut shown = None;
    api.upload(&url, &answer.headers, bundle.bytes(), &mut |sent| {
        let percent = (sent * 100).checked_div(size).unwrap_or(100);
        if shown != Some(percent) {
            shown = Some(percent);
            console.status(&format!("uploading {percent} % of {total}"));
        }
    })?;
    console.step(&format!("uploaded {total}"));
    Ok(())
}
