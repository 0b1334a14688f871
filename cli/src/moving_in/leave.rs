//! `plangate repo leave`: freezes the workspaces, and writes each state back to the S3 backend of its root module.

use std::time::Duration;

use http::Method;
use plangate_records::run::lifecycle::Status as RunStatus;
use plangate_wire::{FreezeRequest, LockView, Reason};

use super::marker::RetirementMarker;
use super::migration::{Migration, Workspace};
use super::outcome::{Status, confirm, summarize};
use super::s3_backend::S3Backend;
use crate::api::parallel::in_parallel;
use crate::api::s3_object::S3Object;
use crate::api::{Api, RetryPolicy, random_ids};
use crate::args::repo::RepoLeave;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert};
use crate::operations::state::RemoteWorkspace;
use crate::operations::state_roles::BreakGlassUser;
use crate::output::console::Console;

const FREEZE_REASON: &str =
    "`plangate repo leave` gives the state back to its own backend. Unfreezing would make two states live";

/// Gives the states of the repository's workspaces back.
///
/// # Errors
/// The repository assigns no workspace, or nobody can confirm. A workspace that fails is a part of the result.
pub(crate) fn leave(api: &Api<'_>, console: &Console, args: &RepoLeave) -> Result<Exit, CliError> {
    let migration = Migration::read(api, console, &args.folders)?;
    let mut outcomes = migration.failures.clone();
    let mut ready = Vec::new();
    for workspace in migration.chosen() {
        let result = if workspace.remote.spec.beside.is_some() {
            (
                Status::Present,
                "this workspace is in side-by-side mode, so plangate has no state to give back".to_owned(),
            )
        } else if let Err(cause) = S3Backend::new(&workspace.local) {
            (Status::Manual, format!("{cause}. {}", steps_by_hand(&workspace.remote)))
        } else {
            ready.push(workspace);
            continue;
        };
        outcomes.push(workspace.report(console, Ok(result)));
    }

    if let Some(first) = ready.first() {
        console.note(&preview(&ready));
        if !confirm(console, &format!("Give back {}?", count(ready.len() as u64, "state")), args.yes)? {
            return Ok(Exit::Canceled);
        }
        let user = BreakGlassUser::sign_in(console, &args.login, &first.remote.spec.state.region)?;
        let leaver = Leaver { api, console, user, interval: Duration::from_secs_f64(args.interval) };

        // All are frozen before the first wait, so that no further apply begins.
        let frozen = in_parallel(&ready, |workspace| (*workspace, leaver.freeze(workspace)));
        outcomes.extend(in_parallel(&frozen, |(workspace, frozen)| {
            workspace.report(console, frozen.clone().and_then(|()| leaver.give_back(workspace)))
        }));
    }
    let next = match ready.is_empty() {
        true => "To stop a side-by-side trial, remove its CI job.",
        false => "Your own tool can apply again. Leave the workspaces frozen, or delete them.",
    };
    summarize(console, &outcomes, (Status::Returned, "given back"), next)
}

fn preview(ready: &[&Workspace]) -> String {
    let mut text = "These workspaces will be frozen, and their states written back:".to_owned();
    for workspace in ready {
        text += &format!(
            "\n  {}",
            inert(&format!("{}: {}", workspace.name(), workspace.local.location().unwrap_or_default()))
        );
        if workspace
            .remote
            .spec
            .output_readers
            .iter()
            .any(|reader| ready.iter().all(|other| other.remote.id != *reader))
        {
            text += " (warning: a workspace that stays in plangate reads this workspace's outputs, which will no longer be updated)";
        }
    }
    text
}

fn steps_by_hand(RemoteWorkspace { id, spec, .. }: &RemoteWorkspace) -> String {
    format!(
        "Move the state back manually: 1. run `plangate freeze {id} --reason leaving`, and wait for any running apply; 2. download \
         `s3://{}/{}` using the break-glass role; 3. run `init` and `state push` with your backend; 4. delete the downloaded file, \
         which contains secrets",
        spec.state.bucket, spec.state.key
    )
}

struct Leaver<'a> {
    api: &'a Api<'a>,
    console: &'a Console,
    user: BreakGlassUser,
    interval: Duration,
}

impl Leaver<'_> {
    /// Freezes a workspace, unless it is already clear that its state cannot be given back.
    fn freeze(&self, workspace: &Workspace) -> Result<(), String> {
        let remote = &workspace.remote;
        refuse_quarantined(remote)?;
        if let Some(state) = self.user.open(&remote.id, &remote.spec)?.get(&remote.spec.state.key)? {
            replaceable_object(&S3Backend::new(&workspace.local)?, remote, &state)?;
        }

        let request_id = random_ids::request_id().map_err(|error| error.to_string())?;
        let request = FreezeRequest { request_id, reason: FREEZE_REASON.to_owned() };
        let path = ["v1", "workspaces", remote.id.as_str(), "freeze"];
        match self.api.send::<LockView>(&Method::POST, &path, &request, RetryPolicy::Idempotent) {
            Err(error) if !error.is(Reason::AlreadyFrozen) => Err(error.to_string()),
            _ => Ok(()),
        }
    }

    fn give_back(&self, workspace: &Workspace) -> Result<(Status, String), String> {
        let remote = self.wait_for_apply(workspace).map_err(|error| error.to_string())?;
        refuse_quarantined(&remote)?;
        if remote.lock.frozen.is_empty() {
            return Err(
                "someone unfroze the workspace during this command, so its state was not written back: find out why, then run the command again".to_owned()
            );
        }

        let own = self.user.open(&remote.id, &remote.spec)?;
        if own.get(&remote.spec.state.lock_key())?.is_some() {
            return Err("the workspace's state is locked, so someone may be applying manually (docs/operate/recovery.md#remove-a-stale-state-lock)".to_owned());
        }
        let backend = S3Backend::new(&workspace.local)?;
        let Some(state) = own.get(&remote.spec.state.key)? else {
            return match workspace.is_verified() {
                true => Err("the workspace's state is missing: restore an earlier version of the state (docs/operate/recovery.md)".to_owned()),
                false => Ok((Status::Returned, "frozen; the workspace has no state to give back".to_owned())),
            };
        };

        backend.with_lock(|| backend.write(&state.bytes, replaceable_object(&backend, &remote, &state)?.as_ref()))?;
        Ok((Status::Returned, format!("frozen; its state is at `{}`", backend.url())))
    }

    /// Returns the workspace once no apply is running in it.
    fn wait_for_apply(&self, workspace: &Workspace) -> Result<RemoteWorkspace, CliError> {
        let id = workspace.remote.id.as_str();
        if let Some(holder) = RemoteWorkspace::read(self.api, id)?.lock.run {
            let is_applying = || self.api.run(&holder).map(|view| view.run.status == RunStatus::Applying);
            if is_applying()? {
                self.console.note(&format!("{}: waiting for the apply of {holder}", inert(workspace.name())));
            }
            while is_applying()? {
                std::thread::sleep(self.interval);
            }
        }
        // That apply can have ended in a quarantine.
        RemoteWorkspace::read(self.api, id)
    }
}

fn refuse_quarantined(workspace: &RemoteWorkspace) -> Result<(), String> {
    if workspace.lock.state == "quarantined" {
        return Err(format!(
            "the workspace is quarantined, so its state may be missing resources from an unfinished apply: see `plangate workspace get {}`",
            workspace.id
        ));
    }
    Ok(())
}

/// Returns what the old backend has, if that is nothing, this workspace's marker, or `state` itself.
fn replaceable_object(
    backend: &S3Backend,
    workspace: &RemoteWorkspace,
    state: &S3Object,
) -> Result<Option<S3Object>, String> {
    let is_own_marker =
        |bytes: &[u8]| RetirementMarker::parse(bytes).is_some_and(|marker| marker.plangate_workspace == workspace.id);
    match backend.read()? {
        Some(old) if old.bytes != state.bytes && !is_own_marker(&old.bytes) => Err(format!(
            "`{}` has a state that differs from plangate's, and was not overwritten. If you already moved this state back and your tool \
             has applied since, there is nothing left to do. If the old state was never retired, run `plangate repo retire` first",
            backend.url()
        )),
        old => Ok(old),
    }
}
