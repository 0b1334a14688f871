//! `plangate repo adopt`

use std::collections::BTreeSet;

use plangate_records::migration::MigrationStatus;
use serde::Serialize;

use super::engines::Writers;
use super::handover::{self, Adoption, Mode, Obstacle};
use super::layers::Layers;
use super::local_workspace::listed;
use super::old_state::OldBackend;
use super::outcome::{LeftBehind, Outcome, Status, summarize};
use super::own_state::OwnState;
use super::verify::Verifier;
use super::workspaces::{Migration, TO_SEAL, Workspace};
use super::{advice, start_empty};
use crate::api::Api;
use crate::api::parallel::in_parallel;
use crate::args::repo::RepoAdopt;
use crate::error::CliError;
use crate::exit::Exit;
use crate::files::state_file::StateFile;
use crate::format::{count, inert, shell_word};
use crate::operations::state_roles::BreakGlassUser;
use crate::output::console::Console;

/// Adopts the states of the workspaces in `plangate.yaml` from the backends of their folders.
///
/// # Errors
/// The repository assigns no workspace. One that fails is a part of the result.
pub(crate) fn adopt(api: &Api<'_>, console: &Console, args: &RepoAdopt) -> Result<Exit, CliError> {
    let migration = Migration::read(api, console, &args.folders)?;
    if args.empty {
        return start_empty::start(api, console, &migration, !args.folders.is_empty());
    }
    let chosen = migration.chosen();
    if let Some((name, _)) =
        args.by_hand.iter().find(|(name, _)| migration.repository.chosen().all(|one| one.workspace != *name))
    {
        return Err(CliError::Usage(format!("`--by-hand {}` is no workspace of these directories", inert(name))));
    }
    let replacer = if args.replace
        && let Some(first) = chosen.first()
    {
        Some(BreakGlassUser::sign_in(console, &args.login, &first.remote.spec.state.region)?)
    } else {
        None
    };

    let copier = Copier { api, console, migration: &migration, args, replacer, writers: Writers::default() };
    let mut outcomes = in_parallel(&chosen, |workspace| copier.copy(workspace));
    let is_unverified = |outcome: &Outcome| matches!(outcome.status, Status::Adopted | Status::Present);
    let unverified = chosen.iter().zip(&outcomes).filter(|(_, outcome)| is_unverified(outcome));
    let unverified = Vec::from_iter(unverified.map(|(workspace, _)| *workspace));
    outcomes.extend(migration.failures.iter().cloned());
    outcomes.sort_by(|one, other| one.folder.cmp(&other.folder));
    let left_behind = LeftBehind::find(console, &migration);

    if args.verify {
        outcomes.retain(|outcome| !is_unverified(outcome));
        let outcomes = Verifier::new(api, console, &migration, args).verify(&unverified, outcomes);
        return summarize(
            console,
            &outcomes,
            &left_behind,
            (Status::Complete, "verified"),
            match chosen.iter().all(|workspace| workspace.kept_state().is_some()) {
                true => "There is no state to copy.",
                false => "To stop the old tool from using the old states, run: plangate repo retire",
            },
        );
    }
    let next = NextSteps::of(&migration, &unverified);
    if console.json {
        console.out_json(&serde_json::json!({ "workspaces": outcomes, "next": next, "left_behind": left_behind }))?;
    } else {
        console.out(&(left_behind.summary() + &next.text(&outcomes)))?;
    }
    Ok(if outcomes.iter().any(|outcome| outcome.status == Status::Failed) { Exit::Error } else { Exit::Success })
}

struct Copier<'a> {
    api: &'a Api<'a>,
    console: &'a Console,
    migration: &'a Migration,
    args: &'a RepoAdopt,
    /// Present with `--replace`.
    replacer: Option<BreakGlassUser>,
    writers: Writers,
}

impl Copier<'_> {
    fn copy(&self, workspace: &Workspace) -> Outcome {
        if let Some(outcome) = workspace.skip_kept(self.console, TO_SEAL) {
            return outcome;
        }
        let top = &self.migration.repository.top;
        let awaits_state = workspace.record.is(MigrationStatus::AwaitingState);
        let awaited = if awaits_state { workspace.remote.spec.old_state.as_deref() } else { None };
        if let Err(cause) = workspace.check_location(awaited) {
            return workspace.report(self.console, Err(cause));
        }

        let writer = |state: &StateFile| self.writers.of(top, &workspace.local, &workspace.remote.spec.engine, state);
        let own = OwnState::new(self.api, self.console, &workspace.remote);
        let own = OwnState { user: self.replacer.as_ref(), writer: &writer, ..own };
        let mode = match self.args.by_hand.iter().find(|(name, _)| name == workspace.name()) {
            Some((_, serial)) => Mode::ByHand { serial: *serial },
            None if self.args.replace => Mode::Replace,
            None => Mode::Create,
        };

        match handover::adopt(&own, &OldBackend::new(self.console, top, workspace), mode) {
            Ok(adoption) => {
                let outcome = workspace.report(self.console, Ok(describe(workspace, &adoption)));
                if let Adoption::Copied(state) = &adoption {
                    workspace.remote.account_warning(state).iter().for_each(|warning| self.console.note(warning));
                }
                outcome
            }
            Err(Obstacle::NoOldState | Obstacle::EmptyOldState) if self.migration.is_spare_default(workspace) => {
                let message = "skipped, because the `default` workspace of this root module is empty. If you do not use it, remove it \
                    from `plangate.yaml` and `deploy.json`";
                workspace.report(self.console, Ok((Status::Skipped, message.to_owned())))
            }
            Err(Obstacle::NoOldState | Obstacle::EmptyOldState) if workspace.starts_empty(top) => {
                workspace.report(self.console, Ok((Status::Skipped, "skipped, because it starts empty".to_owned())))
            }
            Err(Obstacle::NoOldState) if workspace.may_be_new(top) => workspace
                .report(self.console, Ok((Status::Skipped, format!("skipped: {}", workspace.new_or_elsewhere())))),
            Err(obstacle) => advice::report(self.console, workspace, obstacle),
        }
    }
}

fn describe(workspace: &Workspace, adoption: &Adoption) -> (Status, String) {
    let from = workspace.old_location();
    let unread = |cause: &Option<String>| {
        cause.as_ref().map(|cause| format!(", but the old state could not be read again: {cause}")).unwrap_or_default()
    };

    match adoption {
        Adoption::Copied(state) => {
            let resources =
                state.resources.map_or("an encrypted state".to_owned(), |number| count(number as u64, "resource"));
            (Status::Adopted, format!("adopted {resources} from `{from}` (state serial {})", state.serial))
        }
        Adoption::RecordedByHand => (Status::Adopted, format!("recorded that the workspace accounts for `{from}`")),
        Adoption::Unverified { unchecked } => {
            (Status::Present, format!("already has the state from `{from}`{}", unread(unchecked)))
        }
        Adoption::Verified { .. } if workspace.record.is(MigrationStatus::Retired) => {
            (Status::Complete, "already verified and retired".to_owned())
        }
        Adoption::Verified { unchecked } => (Status::Complete, format!("already verified{}", unread(unchecked))),
        Adoption::NothingToCopy => (Status::Complete, format!("has a state of its own, and there is none at `{from}`")),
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
    fn of(migration: &Migration, unverified: &[&Workspace]) -> Self {
        let adopted = BTreeSet::from_iter(unverified.iter().map(|workspace| workspace.name()));
        let graph = migration.dependencies(&adopted);
        let Layers { layers, cycles } = Layers::of(graph.clone());
        let has_state = |name: &str| adopted.contains(name);
        let (mut next, mut stuck) = (Self { layers: Vec::new(), waiting: BTreeSet::new(), cycles }, BTreeSet::new());
        for layer in layers {
            let mut commands = Vec::new();
            for Workspace { local, directory, .. } in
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
                let name = shell_word(name);
                commands.push(format!(
                    "plangate propose {directory} --workspace {name} --plan-only --watch && plangate propose --again latest --make-current"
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
            text += &format!("\nStep {number}:\n");
            text.extend(commands.iter().map(|command| format!("  {}\n", inert(command))));
            text += "  # then another person approves each run that waits\n";
        }
        text
    }
}
