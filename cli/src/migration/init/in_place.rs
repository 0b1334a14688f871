//! Gives workspaces the setting `backend`, with which they keep their states where they are.

use std::collections::{BTreeMap, BTreeSet};

use plangate_bundle::is_too_old;
use plangate_records::migration::is_unique_location;

use super::survey::{Inputs, Survey};
use crate::api::parallel::in_parallel;
use crate::error::CliError;
use crate::format::{inert, shell_word};
use crate::migration::deployment::RecordedLocation;
use crate::migration::kept_backend::{Resolved, resolve};
use crate::migration::left_out::{LeftOut, Retry};
use crate::migration::local_workspace::{LocalWorkspace, listed};
use crate::migration::state_bucket::with_region;
use crate::proposals::same_state::{locks, other_setting};
use crate::repository::shown;

const UNCONFIRMED: &str = "its backend has no lock. If your pipeline passes one, add it with `--backend-config`, or for an existing \
     workspace as `backend_config` in `plangate.yaml`. If your runs really take none, confirm that with `--no-lock`";

const BOTH_LOCKS: &str = "the workspace keeps its former lock too, so that open pull requests can be applied. Once this change is merged, \
     run the command and the installer again";

impl Survey {
    /// Whether new workspaces keep their states: the command line says so, or the repository's others do.
    pub(super) fn keeps_states(&self, inputs: &Inputs<'_>) -> bool {
        let is_present = |one: &&LocalWorkspace| one.has_s3_backend() && !inputs.lacks(one);
        let mut present = self.assigned.iter().filter(is_present).peekable();
        let is_usual = present.peek().is_some() && present.all(|one| inputs.deployment.backend(one.name()).is_some());
        inputs.args.keep_state || (is_usual && !inputs.args.beside && !inputs.args.seal_state)
    }

    /// Whether the command reads the backend of a workspace in `plangate.yaml`. One that applies changes only if it is named.
    pub(super) fn reads_backend(inputs: &Inputs<'_>, workspace: &LocalWorkspace, keeps_states: bool) -> bool {
        let (name, args) = (workspace.name(), inputs.args);
        let is_wanted = match inputs.deployment.engine(name) {
            None => keeps_states && inputs.lacks(workspace),
            Some(_) if inputs.deployment.backend(name).is_some() => inputs.corrects(workspace) && !args.seal_state,
            Some(_) => args.keep_state && (!inputs.deployment.can_apply(name) || inputs.corrects(workspace)),
        };
        is_wanted && inputs.selection.covers(&workspace.folder)
    }

    /// Resolves the backends. A root module whose S3 backend cannot be kept is left out, and gets no sealed state instead.
    pub(super) fn keep_states(&mut self, inputs: &Inputs<'_>) -> Result<(), CliError> {
        let keeps_states = self.keeps_states(inputs);
        self.note_unread(inputs, keeps_states);

        let assigned = self.assigned.iter_mut().filter(|one| Self::reads_backend(inputs, one, keeps_states));
        let mut chosen: Vec<_> = assigned.collect();
        if keeps_states {
            chosen.extend(&mut self.new);
        }
        chosen.retain(|one| one.has_s3_backend() || !inputs.lacks(one));
        let mut failed = BTreeSet::from_iter(self.left_out.keys().cloned());
        chosen.retain(|one| !failed.contains(&one.folder));
        let recorded = inputs.deployment.locations();
        let results = in_parallel(&chosen, |workspace| resolve(&with_region(workspace)));

        let is_open = |workspace: &LocalWorkspace, resolved: &Resolved| {
            resolved.backend.no_lock && !inputs.deployment.backend(workspace.name()).is_some_and(|old| old.no_lock)
        };
        let open = chosen.iter().zip(&results).filter(|(one, found)| found.as_ref().is_ok_and(|it| is_open(one, it)));
        let open = BTreeSet::from_iter(open.map(|(one, _)| shown(&one.folder).to_owned()));
        let is_confirmed = open.is_empty() || confirm_no_lock(inputs, &open)?;

        let mut left_out = BTreeMap::<String, LeftOut>::new();
        for (workspace, result) in chosen.into_iter().zip(results) {
            let place = shown(&workspace.folder).to_owned();
            let is_unconfirmed = !is_confirmed && result.as_ref().is_ok_and(|resolved| is_open(workspace, resolved));
            let result = result.and_then(|resolved| match is_unconfirmed {
                true => Err(UNCONFIRMED.to_owned()),
                false => check_against_settings(inputs, workspace, recorded.get(workspace.name()), &resolved)
                    .map(|()| resolved),
            });
            match result {
                Ok(resolved) => {
                    self.notes.extend(notes(inputs, workspace, &resolved).map(|note| (place.clone(), note)));
                    let former = inputs.deployment.backend(workspace.name()).unwrap_or(&resolved.backend);
                    let kept = resolved.backend.clone().overlapping(former);
                    self.notes.extend((kept != resolved.backend).then(|| (place.clone(), BOTH_LOCKS.to_owned())));
                    let bucket = format!("s3://{}", kept.bucket);
                    self.notes.extend(resolved.keys.bucket_key_note().map(|note| (bucket, note)));
                    workspace.keys = resolved.keys;
                    if kept.dynamodb_table != resolved.backend.dynamodb_table {
                        workspace.keys.table = inputs.deployment.table_key(workspace.name()).cloned();
                    }
                    workspace.kept = Some(kept);
                }
                Err(cause) => {
                    failed.insert(workspace.folder.clone());
                    // Any other cause in the directory would remain after the confirmation.
                    if !is_unconfirmed {
                        left_out.insert(workspace.folder.clone(), cause.into());
                    } else if !left_out.contains_key(&workspace.folder) {
                        left_out.insert(workspace.folder.clone(), unconfirmed(workspace, cause));
                    }
                }
            }
        }
        left_out.into_iter().for_each(|(folder, left_out)| self.leave_out(inputs, &folder, left_out));

        self.without_lock = if is_confirmed { BTreeSet::new() } else { open };
        let stays = |one: &LocalWorkspace| !keeps_states || one.kept.is_some() || !failed.contains(&one.folder);
        self.new.retain(stays);
        self.assigned.retain(|one| !inputs.lacks(one) || stays(one));
        Ok(())
    }

    /// Names the workspaces that the command leaves as they are, against what a person could expect.
    fn note_unread(&mut self, inputs: &Inputs<'_>, keeps_states: bool) {
        let covered = self.workspaces().filter(|one| inputs.selection.covers(&one.folder) && !inputs.args.seal_state);
        let note = |one: &LocalWorkspace| {
            if inputs.lacks(one) {
                let has_other_state = !one.has_s3_backend() && one.old_state(inputs.top).is_some();
                let note = "only an S3 backend can be kept: copy this state with `plangate repo adopt --verify`";
                return (keeps_states && has_other_state).then(|| note.to_owned());
            }
            if Self::reads_backend(inputs, one, keeps_states) {
                return None;
            }
            let next = "run the command with this directory";
            match inputs.deployment.backend(one.name()) {
                Some(kept) => other_setting(&one.root.backend, kept)
                    .or_else(|| kept.lock_difference(&locks(&one.root.backend)))
                    .map(|other| format!("{other}. If the configuration is right, {next}")),
                None => (inputs.args.keep_state && one.has_s3_backend()).then(|| {
                    format!("the workspace has or awaits a sealed state. To use this backend instead, {next}")
                }),
            }
        };
        let notes = Vec::from_iter(covered.filter_map(|one| Some((shown(&one.folder).to_owned(), note(one)?))));
        self.notes.extend(notes);
    }
}

/// Offers the confirmation that a backend has no lock, unless no engine that knows plangate's lock file could run then.
fn unconfirmed(workspace: &LocalWorkspace, cause: String) -> LeftOut {
    let required: Vec<&str> = workspace.root.required_versions.iter().map(String::as_str).collect();
    if is_too_old(&format!(">= 1.10,{}", required.join(","))) {
        let required = listed(required);
        return format!(
            "{cause}. That needs OpenTofu or Terraform 1.10 or later, so first raise `required_version` {required}"
        )
        .into();
    }
    LeftOut { cause, retries: vec![Retry { no_lock: true, ..Retry::default() }] }
}

/// A workspace that exists keeps its engine, and its location unless its directory is named.
fn check_against_settings(
    inputs: &Inputs<'_>,
    workspace: &LocalWorkspace,
    recorded: Option<&RecordedLocation>,
    resolved: &Resolved,
) -> Result<(), String> {
    let Some(engine) = inputs.deployment.engine(workspace.name()) else {
        return resolved.backend.validate_settings().map_err(|error| error.to_string());
    };
    let url = resolved.backend.location().url();
    let recorded = recorded.map(RecordedLocation::url);
    if let Some(recorded) = recorded.filter(|old| *old != url && is_unique_location(old) && !inputs.corrects(workspace))
    {
        return Err(format!("the workspace has the state `{recorded}`, not `{url}`"));
    }
    resolved.backend.validate(engine).map_err(|error| error.to_string())
}

fn notes(inputs: &Inputs<'_>, workspace: &LocalWorkspace, resolved: &Resolved) -> impl Iterator<Item = String> + use<> {
    let url = resolved.backend.location().url();
    let former = inputs.deployment.backend(workspace.name()).map(|backend| backend.location().url());
    let remedy = match (former.as_ref().filter(|former| **former != url), &workspace.engine_workspace) {
        (Some(former), _) => format!("Move it there from `{former}` with `tofu init -migrate-state`"),
        (None, Some(name)) => format!("If that workspace is new, run `tofu workspace new {name}`"),
        (None, None) => format!(
            "If the root module is new, run `plangate repo adopt {} --empty` after the installer",
            shell_word(shown(&workspace.folder))
        ),
    };
    let missing = format!("there is no state at `{url}`, so plans fail. {remedy}");
    let leaves_sealed = inputs.deployment.can_apply(workspace.name()) && former.is_none();
    let sealed =
        "if plangate has applied to its sealed state, give that back with `plangate repo leave` before the installer";
    let unlocked =
        "plangate's applies take a lock file. Add `use_lockfile = true` to the backend, so that your own runs see it";
    let unversioned = "the bucket keeps no versions. plangate copies the state before each of its applies, but cannot notice or keep what \
         others write during one: turn on versioning";
    [
        (!resolved.has_state).then_some(missing),
        leaves_sealed.then(|| sealed.to_owned()),
        resolved.backend.no_lock.then(|| unlocked.to_owned()),
        (resolved.has_versions == Some(false)).then(|| unversioned.to_owned()),
    ]
    .into_iter()
    .flatten()
}

fn confirm_no_lock(inputs: &Inputs<'_>, folders: &BTreeSet<String>) -> Result<bool, CliError> {
    let (console, args) = (inputs.console, inputs.args);
    if args.no_lock || args.dry_run || console.json || !console.can_ask() {
        return Ok(args.no_lock);
    }
    console.note(&format!("These backends have no lock: {}", inert(&listed(folders.iter().map(String::as_str)))));
    console.note(
        "If your pipeline passes one with `-backend-config`, plangate must take it too, or both can write at once.",
    );
    console.ask("Do your runs really take no lock?")
}
