//! `plangate repo adopt`

use std::collections::BTreeSet;
use std::path::Path;

use plangate_records::state::StateIdentity;
use plangate_wire::Reason;
use serde::Serialize;

use super::layers::Layers;
use super::local_workspace::listed;
use super::migration::{Migration, Workspace};
use super::old_state;
use super::outcome::{Outcome, Status, summarize};
use super::verify::{CopiedState, OUT_OF_DATE, Verifier};
use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::api::s3_object::PutOutcome;
use crate::args::repo::RepoAdopt;
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::state_file::StateFile;
use crate::format::{count, inert, shell_word};
use crate::operations::state;
use crate::operations::state_roles::BreakGlassUser;
use crate::output::console::Console;
use crate::repository::shown;

const COMPLETE: &str = "already verified";

/// Adopts the states of the workspaces in `plangate.yaml` from the backends of their folders.
///
/// # Errors
/// The repository assigns no workspace. One that fails is a part of the result.
pub(crate) fn adopt(api: &Api<'_>, console: &Console, args: &RepoAdopt) -> Result<Exit, CliError> {
    let migration = Migration::read(api, console, &args.folders)?;
    let chosen = migration.chosen();
    let replacer = chosen.first().filter(|_| args.replace);
    let replacer = replacer
        .map(|first| BreakGlassUser::sign_in(console, &args.login, &first.remote.spec.state.region))
        .transpose()?;

    let copier = Copier { api, console, top: &migration.repository.top, replacer, verifies: args.verify };
    let (mut outcomes, copies): (Vec<_>, Vec<_>) =
        in_parallel(&chosen, |workspace| copier.copy(workspace)).into_iter().unzip();
    outcomes.extend(migration.failures.iter().cloned());
    outcomes.sort_by(|one, other| one.folder.cmp(&other.folder));

    if args.verify {
        outcomes.retain(|outcome| matches!(outcome.status, Status::Complete | Status::Failed));
        outcomes.extend(
            Verifier::new(api, console, &migration, args).verify(&Vec::from_iter(copies.into_iter().flatten())),
        );
        return summarize(
            console,
            &outcomes,
            (Status::Complete, "verified"),
            "To stop the old tool from using the old states, run: plangate repo retire",
        );
    }
    let next = NextSteps::of(&migration, &outcomes);
    if console.json {
        console.out_json(&serde_json::json!({ "workspaces": outcomes, "next": next }))?;
    } else {
        console.out(&next.text(&outcomes))?;
    }
    Ok(if outcomes.iter().any(|outcome| outcome.status == Status::Failed) { Exit::Error } else { Exit::Success })
}

struct Copier<'a> {
    api: &'a Api<'a>,
    console: &'a Console,
    top: &'a Path,
    /// Present with `--replace`.
    replacer: Option<BreakGlassUser>,
    verifies: bool,
}

impl Copier<'_> {
    /// Returns the outcome, and what is left to verify.
    fn copy<'w>(&self, workspace: &'w Workspace) -> (Outcome, Option<CopiedState<'w>>) {
        let (from, state) = match old_state::read(self.top, workspace) {
            Ok(found) => found,
            // The old backend can be retired or gone by then.
            Err(_) if workspace.is_verified() => {
                return (workspace.report(self.console, Ok((Status::Complete, COMPLETE.to_owned()))), None);
            }
            Err(cause) => return (workspace.report(self.console, Err(cause)), None),
        };

        let outcome = workspace.report(self.console, self.write(workspace, &from, &state));
        if !matches!(outcome.status, Status::Adopted | Status::Present) {
            return (outcome, None);
        }
        workspace.remote.account_warning(&state).iter().for_each(|warning| self.console.note(warning));
        (outcome, Some(CopiedState { workspace, lineage: state.lineage, serial: state.serial }))
    }

    fn write(&self, workspace: &Workspace, from: &str, state: &StateFile) -> Result<(Status, String), String> {
        let replacer = self.replacer.as_ref().filter(|_| !workspace.is_verified());
        let same = (Status::Present, format!("already has the state from `{from}`"));
        if let (Some(StateIdentity::Present { lineage, serial, .. }), None) = (workspace.remote.seen(), replacer) {
            if *lineage != state.lineage || *serial < state.serial {
                return Err(format!(
                    "the workspace already has a state, but the state at `{from}` is different or newer. {OUT_OF_DATE}"
                ));
            }
            return Ok(if workspace.is_verified() { (Status::Complete, COMPLETE.to_owned()) } else { same });
        }

        let written = match replacer {
            Some(user) => state::replace(self.api, &workspace.remote, state, user),
            None => state::adopt(self.api, &workspace.remote.id, state),
        };
        let spec = &workspace.remote.spec;
        let is_busy = written.as_ref().is_err_and(|error| error.is(Reason::NotAdoptable))
            && replacer.is_none()
            && spec.state.bucket == spec.sealed_bucket;
        if is_busy && self.verifies {
            // After an interruption, the first verifying run can still be planning. Its plan tells which state it has found.
            return Ok((
                Status::Present,
                "a run is already in progress in this workspace; waiting for that run to verify the state".to_owned(),
            ));
        }
        let resources =
            state.resources.map_or("an encrypted state".to_owned(), |number| count(number as u64, "resource"));
        Ok(match written.map_err(|error| error.to_string())? {
            PutOutcome::Written(_) => {
                (Status::Adopted, format!("adopted {resources} from `{from}`, serial {}", state.serial))
            }
            PutOutcome::ConditionFailed if replacer.is_some() => same,
            PutOutcome::ConditionFailed => (
                Status::Present,
                "the workspace already has a state, so nothing was copied. That is expected if you ran this command before; \
                 check the next plan for unexpected changes"
                    .to_owned(),
            ),
        })
    }
}

/// The commands that complete the adoptions. A workspace has outputs for its readers only after an approved apply.
#[derive(Debug, Serialize)]
struct NextSteps {
    /// The commands of each layer.
    layers: Vec<Vec<String>>,
    /// The workspaces that read one whose adoption has failed or was not chosen.
    waiting: BTreeSet<String>,
    cycles: Vec<String>,
}

impl NextSteps {
    fn of(migration: &Migration, outcomes: &[Outcome]) -> Self {
        let graph = migration.dependencies();
        let Layers { layers, cycles } = Layers::of(graph.clone());
        let has_state = |name: &str| outcomes.iter().any(|one| one.workspace == name && one.status != Status::Failed);
        let (mut next, mut stuck) = (Self { layers: Vec::new(), waiting: BTreeSet::new(), cycles }, BTreeSet::new());
        let current = std::env::current_dir().unwrap_or_default();
        for layer in layers {
            let mut commands = Vec::new();
            for Workspace { local, .. } in
                layer.iter().filter_map(|own| migration.workspaces.iter().find(|one| one.name() == own))
            {
                let name = local.name();
                if !has_state(name)
                    || graph.get(name).into_iter().flatten().any(|source| stuck.contains(source.as_str()))
                {
                    next.waiting.extend(has_state(name).then(|| name.to_owned()));
                    stuck.insert(name);
                    continue;
                }
                let folder = migration.repository.top.join(&local.folder);
                let folder = folder.strip_prefix(&current).unwrap_or(&folder).to_string_lossy();
                let (folder, name) = (shell_word(shown(&folder)), shell_word(name));
                commands.push(format!(
                    "plangate propose {folder} --workspace {name} --plan-only --watch && plangate propose --again latest --make-current"
                ));
            }
            next.layers.extend((!commands.is_empty()).then_some(commands));
        }
        next
    }

    fn text(&self, outcomes: &[Outcome]) -> String {
        let number = |statuses: &[Status]| outcomes.iter().filter(|one| statuses.contains(&one.status)).count();
        let mut text = format!(
            "{} adopted, {} already had a state, {} failed.\n",
            number(&[Status::Adopted]),
            number(&[Status::Present, Status::Complete]),
            number(&[Status::Failed])
        );
        text.extend(self.cycles.iter().map(|cycle| format!("note: {}\n", inert(cycle))));
        if !self.waiting.is_empty() {
            let names = inert(&listed(self.waiting.iter().map(String::as_str)));
            text += &format!(
                "These workspaces read the outputs of a workspace whose state is not migrated yet. Migrate that state, then run the command \
             again: {names}\n"
            );
        }
        if !self.layers.is_empty() {
            text += "\nNext: `plangate repo adopt --verify`. Or verify manually in the order below; each workspace's first plan must finish with \
             `no_changes`.\n";
        }
        for (number, commands) in (1..).zip(&self.layers) {
            text += &format!("\nLayer {number}:\n");
            text.extend(commands.iter().map(|command| format!("  {}\n", inert(command))));
            text += "  plangate approve RUN --watch    # another person, for each run that waits\n";
        }
        text
    }
}
