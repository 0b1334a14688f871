//! `plangate repo adopt`

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use plangate_base::ids::WorkspaceId;
use plangate_base::ordering::Graph;
use plangate_bundle::{DEFAULT_WORKSPACE, Limits, Unlocated, configuration_folders};
use plangate_records::config::DocumentKind;
use plangate_records::config::repository::Assignment;
use plangate_records::config::workspace::WorkspaceSpec;
use plangate_records::state::StateIdentity;
use plangate_wire::KnownView;
use serde::{Deserialize as _, Serialize};

use super::layers::Layers;
use super::local_workspace::{LocalWorkspace, Setup, by_location, listed};
use super::pull::pull;
use super::selection::Selection;
use crate::api::parallel::in_parallel;
use crate::api::{Api, configuration};
use crate::args::repo::RepoAdopt;
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::state_file::StateFile;
use crate::files::text_file::{PLAN_DOCUMENT_LIMIT, read_file};
use crate::format::{count, inert, shell_word};
use crate::operations::state::{self, Written};
use crate::output::console::Console;
use crate::proposals::engine::local_engine;
use crate::proposals::terragrunt::local_terragrunt;
use crate::pull_requests::check::shown;
use crate::repository::settings::SettingsFile;
use crate::repository::top;

const COMPLETE: &str = "has a current configuration, so nothing is left to do";
const BY_HAND: &str =
    "correct that, or adopt it with `tofu state pull | plangate state adopt WORKSPACE -` in its folder";

/// A workspace, as the repository and the control plane know it.
#[derive(Debug)]
struct Workspace {
    local: LocalWorkspace,
    id: WorkspaceId,
    spec: WorkspaceSpec,
    known: Option<KnownView>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
enum Status {
    Adopted,
    /// It had a state before.
    Present,
    /// It has a current configuration.
    Complete,
    Failed,
}

#[derive(Debug, Serialize)]
struct Outcome<'a> {
    folder: &'a str,
    workspace: &'a str,
    status: Status,
    message: String,
}

/// Adopts the states of the workspaces in `plangate.yaml` from the backends of their folders.
///
/// # Errors
/// The repository assigns no workspace. One that fails is a part of the result.
pub(crate) fn adopt(api: &Api<'_>, console: &Console, args: &RepoAdopt) -> Result<Exit, CliError> {
    let top = top()?;
    let (selection, settings) = (Selection::new(&top, &args.folders)?, SettingsFile::read(&top)?);
    let (settings, mut assigned) = (settings.map(|file| file.settings).unwrap_or_default(), Vec::new());
    for folder in configuration_folders(&top, &Limits::default())? {
        let rule = settings.rule(&folder).map_err(|error| CliError::Usage(error.to_string()))?;
        assigned.extend(rule.into_iter().flat_map(|rule| rule.assignments).map(|one| (folder.clone(), one)));
    }
    if !assigned.iter().any(|(folder, _)| selection.covers(folder)) {
        return Err(CliError::Usage(
            "no folder has a workspace in `plangate.yaml`: begin with `plangate repo init`".to_owned(),
        ));
    }
    // All of them are read, because any can have the same state as a chosen one.
    let found = in_parallel(&assigned, |(folder, assignment)| {
        Workspace::read(api, &top, folder, assignment, selection.covers(folder))
    });
    let owners = by_location(found.iter().flatten().map(|workspace| &workspace.local));
    let chosen: Vec<_> = assigned.iter().zip(&found).filter(|((folder, _), _)| selection.covers(folder)).collect();
    let outcomes = in_parallel(&chosen, |&((folder, assignment), workspace)| {
        let done = workspace.as_ref().map_err(ToString::to_string).and_then(|one| {
            let is_twice = |other: &&Workspace| other.id == one.id && !std::ptr::eq(*other, one);
            if let Some(other) = found.iter().flatten().find(is_twice) {
                return Err(format!(
                    "it is also assigned to `{}`: correct `plangate.yaml`",
                    shown(&other.local.folder)
                ));
            }
            one.adopt(api, &top, &owners)
        });
        let (status, message) = done.unwrap_or_else(|cause| (Status::Failed, cause));
        let failed = if status == Status::Failed { "not adopted: " } else { "" };
        console.note(&inert(&format!("{}: {failed}{message}", assignment.workspace)));
        Outcome { folder: shown(folder), workspace: &assignment.workspace, status, message }
    });
    let next = NextSteps::of(&top, &Vec::from_iter(found.iter().flatten()), &outcomes);
    if console.json {
        console.out_json(&serde_json::json!({ "workspaces": outcomes, "next": next }))?;
    } else {
        console.out(&next.text(&outcomes))?;
    }
    Ok(if outcomes.iter().any(|outcome| outcome.status == Status::Failed) { Exit::Error } else { Exit::Success })
}

impl Workspace {
    fn read(
        api: &Api<'_>,
        top: &Path,
        folder: &str,
        assignment: &Assignment,
        is_chosen: bool,
    ) -> Result<Self, CliError> {
        let id = configuration::workspace_id(api, &assignment.workspace)?;
        let document = configuration::document(api, DocumentKind::Workspace, id.as_str())?.document;
        let unreadable = |_| CliError::unexpected_response("an unknown field of a workspace");
        let spec = WorkspaceSpec::deserialize(&document.spec).map_err(unreadable)?;
        let local =
            LocalWorkspace::read(top, folder, assignment.clone(), Setup::of(&spec, is_chosen.then(local_terragrunt)))?;
        Ok(Self { local, id, spec, known: document.known })
    }

    fn is_complete(&self) -> bool {
        self.known.as_ref().is_some_and(|known| known.current.is_some())
    }

    fn adopt(
        &self,
        api: &Api<'_>,
        top: &Path,
        owners: &BTreeMap<String, Vec<&LocalWorkspace>>,
    ) -> Result<(Status, String), String> {
        let (from, state) = match self.old_state(top, owners) {
            // The old backend can be gone by then.
            Err(_) if self.is_complete() => return Ok((Status::Complete, COMPLETE.to_owned())),
            found => found?,
        };
        let seen = self.known.as_ref().and_then(|known| known.seen.as_ref()).map(|seen| &seen.state);
        if let Some(StateIdentity::Present { lineage, serial, .. }) = seen {
            if *lineage != state.lineage || *serial < state.serial {
                let next = "check that the folder has the right workspace, and that nothing else applies it (docs/guides/migrating.md)";
                return Err(format!("it has a state already, and `{from}` has another or a newer one: {next}"));
            }
            if self.is_complete() {
                return Ok((Status::Complete, COMPLETE.to_owned()));
            }
            return Ok((Status::Present, format!("has the state of `{from}` already")));
        }
        let resources = count(state.resources.unwrap_or_default() as u64, "resource");
        let adopted = format!("adopted {resources} from `{from}`, serial {}", state.serial);
        Ok(match state::adopt(api, &self.id, state).map_err(|error| error.to_string())? {
            Written::Created(_) => (Status::Adopted, adopted),
            Written::Exists => (Status::Present, "has a state already, which stays".to_owned()),
        })
    }

    /// The state that its folder has outside of plangate, with its location.
    fn old_state(
        &self,
        top: &Path,
        owners: &BTreeMap<String, Vec<&LocalWorkspace>>,
    ) -> Result<(String, StateFile), String> {
        let from = match self.local.location() {
            Ok(location) => location,
            Err(Unlocated::Kind(kind)) => kind,
            Err(cause) => {
                return Err(format!(
                    "its backend names no state, because {cause}: give it under `backend_config` in `plangate.yaml`"
                ));
            }
        };
        if let Some(several) = owners.get(&from).filter(|owners| owners.len() > 1) {
            let names = listed(several.iter().map(|owner| owner.name()));
            return Err(format!(
                "{names} would share the state `{from}`: correct their backends or their `engine_workspace`"
            ));
        }
        let bytes = self.pulled(top, &from)?.ok_or_else(|| {
            format!(
                "there is no state at `{from}`: correct its backend, or propose it as usual if it was never applied"
            )
        })?;
        Ok((from, StateFile::parse(bytes, false)?))
    }

    fn pulled(&self, top: &Path, location: &str) -> Result<Option<Vec<u8>>, String> {
        let backend = &self.local.root.backend;
        if backend.kind == "local" {
            let file = Some(top.join(location)).filter(|file| file.exists());
            return file
                .map(|file| read_file(&file, PLAN_DOCUMENT_LIMIT).map_err(|error| error.to_string()))
                .transpose();
        }
        if !backend.unknown.is_empty() {
            let names = listed(backend.unknown.iter().map(String::as_str));
            return Err(format!("its backend has no known value for {names}: {BY_HAND}"));
        }
        let program = local_engine(Some(self.spec.engine.name))
            .ok_or("no engine found to read its backend: install `tofu` or `terraform`, or set PLANGATE_ENGINE")?;
        let workspace = self.local.engine_workspace.as_deref().unwrap_or(DEFAULT_WORKSPACE);
        pull(&program, &top.join(&self.local.folder), backend, workspace).map_err(|cause| format!("{cause}: {BY_HAND}"))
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
    fn of(top: &Path, all: &[&Workspace], outcomes: &[Outcome<'_>]) -> Self {
        let open: BTreeMap<&WorkspaceId, &Workspace> =
            all.iter().filter(|one| !one.is_complete()).map(|one| (&one.id, *one)).collect();
        let name = |workspace: &&Workspace| workspace.local.name().to_owned();
        let sources =
            |one: &Workspace| one.spec.reads.iter().filter_map(|read| open.get(&read.workspace)).map(name).collect();
        let graph: Graph<String> = open.values().map(|one| (name(one), sources(one))).collect();
        let Layers { layers, cycles } = Layers::of(graph.clone());
        let has_state = |name: &str| outcomes.iter().any(|one| one.workspace == name && one.status != Status::Failed);
        let (mut next, mut stuck) = (Self { layers: Vec::new(), waiting: BTreeSet::new(), cycles }, BTreeSet::new());
        let current = std::env::current_dir().unwrap_or_default();
        for layer in layers {
            let mut commands = Vec::new();
            for Workspace { local, .. } in layer.iter().filter_map(|own| open.values().find(|one| name(one) == *own)) {
                let name = local.name();
                if !has_state(name)
                    || graph.get(name).into_iter().flatten().any(|source| stuck.contains(source.as_str()))
                {
                    next.waiting.extend(has_state(name).then(|| name.to_owned()));
                    stuck.insert(name);
                    continue;
                }
                let folder = top.join(&local.folder);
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

    fn text(&self, outcomes: &[Outcome<'_>]) -> String {
        let number = |statuses: &[Status]| outcomes.iter().filter(|one| statuses.contains(&one.status)).count();
        let mut text = format!(
            "{} adopted, {} had a state, {} failed.\n",
            number(&[Status::Adopted]),
            number(&[Status::Present, Status::Complete]),
            number(&[Status::Failed])
        );
        text.extend(self.cycles.iter().map(|cycle| format!("note: {}\n", inert(cycle))));
        if !self.waiting.is_empty() {
            let names = inert(&listed(self.waiting.iter().map(String::as_str)));
            text += &format!("These read a workspace that is not adopted, so repeat the command afterwards: {names}\n");
        }
        if !self.layers.is_empty() {
            text += "\nComplete the adoptions in this order. Each first plan has to end with `no_changes`.\n";
        }
        for (number, commands) in (1..).zip(&self.layers) {
            text += &format!("\nLayer {number}:\n");
            text.extend(commands.iter().map(|command| format!("  {}\n", inert(command))));
            text += "  plangate approve RUN --watch    # another person, for each run that waits\n";
        }
        text
    }
}
