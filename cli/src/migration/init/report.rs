//! What `plangate repo init` has found and written.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use plangate_records::settings::workspace::Engine;
use plangate_terminal::style::Tone;
use serde::Serialize;

use super::survey::{Inputs, Survey};
use super::unused::Unused;
use crate::args::repo::RepoInit;
use crate::error::CliError;
use crate::format::{count, inert, shell_word, table};
use crate::migration::left_out;
use crate::migration::local_workspace::{LocalWorkspace, listed};
use crate::migration::readers::{Blocks, Readers};
use crate::output::console::Console;
use crate::repository::shown;

/// The output with `--json`.
#[derive(Debug, Serialize)]
pub(super) struct Report<'a> {
    workspaces: Vec<Workspace<'a>>,
    /// The folders that get no workspace or no settings yet.
    left_out: Vec<Note<'a>>,
    /// The command that takes in those of them whose missing options are known.
    next_command: Option<String>,
    /// The directories in that command whose backends have no lock.
    #[serde(skip)]
    unlocked_in_command: Vec<&'a str>,
    /// Those of them that `--no-lock` would take in.
    without_lock: &'a BTreeSet<String>,
    /// The folders that nothing calls, and that look like modules.
    modules: &'a [String],
    remote_state_blocks: &'a Blocks,
    notes: Vec<Note<'a>>,
    /// The options, settings of Atlantis and value files that have no effect.
    unused: &'a [Unused],
    written: &'a [PathBuf],
}

#[derive(Debug, Serialize)]
struct Workspace<'a> {
    folder: &'a str,
    name: &'a str,
    /// Whether the command has assigned it.
    new: bool,
    /// Whether the settings have lacked it. A pattern in `plangate.yaml` can have assigned it before.
    #[serde(skip)]
    is_added: bool,
    /// Where its state is now.
    state: Option<String>,
    /// Whether its root module has neither a backend nor a state here.
    without_state: bool,
    /// Whether the command has given it the setting `backend`.
    keeps_state: bool,
    reads: BTreeSet<&'a str>,
    /// Its setting `plan_reads`, if the command has changed that.
    #[serde(skip_serializing_if = "Option::is_none")]
    plan_reads: Option<&'a Vec<String>>,
    /// Absent for a workspace that is assigned by its id.
    engine: Option<&'a Engine>,
    engine_reason: Option<&'a str>,
}

#[derive(Debug, Serialize)]
struct Note<'a> {
    place: &'a str,
    message: &'a str,
}

impl<'a> Report<'a> {
    pub(super) fn new(
        inputs: &Inputs<'_>,
        survey: &'a Survey,
        readers: &'a Readers,
        plan_reads: &'a BTreeMap<String, Vec<String>>,
        unused: &'a [Unused],
        written: &'a [PathBuf],
    ) -> Self {
        let top = inputs.top;
        let unlocked = survey.retries.iter().filter(|(_, all)| all.iter().any(|retry| retry.no_lock));
        let workspace = |local: &'a LocalWorkspace, new| Workspace {
            folder: shown(&local.folder),
            name: local.name(),
            new,
            is_added: survey.engines.contains_key(local.name()),
            engine: survey.engine_choices.get(local.name()).map(|(engine, _)| engine),
            engine_reason: survey.engine_choices.get(local.name()).map(|(_, reason)| reason.as_str()),
            state: local.old_state(top).and(local.location().ok()),
            without_state: local.old_state(top).is_none(),
            keeps_state: local.kept.is_some(),
            plan_reads: plan_reads.get(local.name()),
            reads: readers.reads.get(local.name()).into_iter().flatten().map(|read| read.workspace.as_str()).collect(),
        };
        let assigned = survey.assigned.iter().map(|local| workspace(local, false));
        let mut workspaces: Vec<_> = assigned.chain(survey.new.iter().map(|local| workspace(local, true))).collect();
        workspaces.sort_by_key(|workspace| workspace.folder);
        Self {
            workspaces,
            left_out: survey.left_out.iter().map(|(folder, message)| Note { place: shown(folder), message }).collect(),
            next_command: left_out::command(top, &survey.retries, inputs.args),
            unlocked_in_command: unlocked.map(|(folder, _)| shown(folder)).collect(),
            without_lock: &survey.without_lock,
            modules: &survey.modules,
            remote_state_blocks: &readers.blocks,
            notes: readers.notes.iter().map(|(place, message)| Note { place, message }).collect(),
            unused,
            written,
        }
    }

    /// `is_installed` is whether the settings are those of an installation.
    pub(super) fn print(&self, console: &Console, args: &RepoInit, is_installed: bool) -> Result<(), CliError> {
        if console.json {
            return console.out_json(self);
        }
        let row = |one: &Workspace<'_>| {
            let reads = Vec::from_iter(one.reads.iter().copied()).join(", ");
            let state = one.state.as_deref().unwrap_or(if one.without_state { "(none found)" } else { "(not known)" });
            [one.folder, one.name, state, &reads].map(inert).to_vec()
        };
        let rows: Vec<Vec<String>> = self.workspaces.iter().map(row).collect();
        let (cell, heading) = (|_, _, cell: &str| cell.to_owned(), |name: &str| console.paint.tone(Tone::Dim, name));
        let mut text = table(&["DIRECTORY", "WORKSPACE", "STATE", "READS"], &rows, cell, heading);
        text += &self.engines();
        text += &self.plan_reads();
        if !self.modules.is_empty() {
            let modules = inert(&listed(self.modules.iter().map(|folder| shown(folder))));
            text += &format!(
                "\nThese directories look like modules or shared files, and get a workspace only if you pass them as arguments: {modules}\n"
            );
        }
        for (title, notes) in [("Needs your attention:", &self.notes), ("Left out:", &self.left_out)] {
            text.extend((!notes.is_empty()).then(|| format!("\n{}\n", console.paint.tone(Tone::Bad, title))));
            text.extend(merged(notes));
        }
        if let Some(command) = &self.next_command {
            text += "\nTo add what is left out, check this command and run it:\n";
            text.extend(command.lines().map(|line| format!("  {}\n", inert(line))));
            if !self.unlocked_in_command.is_empty() {
                let folders = inert(&listed(self.unlocked_in_command.iter().copied()));
                text += &format!("`--no-lock` confirms that your own runs take no state lock in {folders}.\n");
            }
        }
        if !self.unused.is_empty() {
            text += "\nNot used:\n";
            text.extend(self.unused.iter().map(|one| format!("  {}: {}\n", inert(&one.place), inert(&one.text()))));
        }
        let Blocks { mapped, unmapped, .. } = self.remote_state_blocks;
        text += &format!(
            "\n{}, {} new. {mapped} of {} mapped. Remote modules were not read.\n",
            count(self.workspaces.len() as u64, "workspace"),
            self.workspaces.iter().filter(|workspace| workspace.new || workspace.is_added).count(),
            count((mapped + unmapped) as u64, "remote-state block"),
        );
        text.extend(self.written.iter().map(|path| format!("Wrote {}.\n", inert(&path.to_string_lossy()))));
        text.extend(self.written.is_empty().then_some("No file has changed.\n"));
        // With `--keep-state`, a new workspace whose backend is not in S3 still gets a sealed state.
        let is_kept = |one: &Workspace<'_>| one.keeps_state || (args.keep_state && !one.is_added);
        let keeps_states = self.workspaces.iter().any(is_kept);
        text.extend(
            (!self.workspaces.is_empty() && !args.dry_run).then(|| next_steps(args, is_installed, keeps_states)),
        );
        console.out(&text)
    }

    /// The data that unreviewed plans get to read.
    fn plan_reads(&self) -> String {
        let mut text = String::new();
        for workspace in &self.workspaces {
            let Some(entries) = workspace.plan_reads.filter(|entries| !entries.is_empty()) else { continue };
            text += &format!("\nEvery plan of `{}` can read this data (`plan_reads`):\n", inert(workspace.name));
            text.extend(entries.iter().map(|entry| format!("  {}\n", inert(entry))));
        }
        text
    }

    /// One line for each engine and reason.
    fn engines(&self) -> String {
        let mut groups = BTreeMap::<_, Vec<_>>::new();
        for workspace in &self.workspaces {
            if let Some((engine, reason)) = workspace.engine.zip(workspace.engine_reason) {
                groups.entry((engine.name.product(), &engine.version, reason)).or_default().push(workspace.name);
            }
        }

        let is_common = groups.len() == 1;
        let lines = groups.iter().map(|((product, version, reason), names)| {
            let whose = if is_common { String::new() } else { format!(" of {}", listed(names.iter().copied())) };
            format!("{}\n", inert(&format!("Engine{whose}: {product} {version} ({reason})")))
        });
        if groups.is_empty() { String::new() } else { format!("\n{}", String::from_iter(lines)) }
    }
}

fn next_steps(args: &RepoInit, is_installed: bool, keeps_states: bool) -> String {
    let settings = std::fs::canonicalize(&args.settings).unwrap_or_else(|_| args.settings.clone());
    let install = format!("  plangate-install --settings {}\n", inert(&shell_word(&settings.to_string_lossy())));
    let missing = [
        (
            args.adopter.is_empty() && !keeps_states,
            "`--adopter ARN` sets the IAM role that is allowed to copy their states",
        ),
        // Otherwise `plangate-install` asks for it.
        (args.apply_policy.is_empty() && is_installed, "`--apply-policy ARN` sets the IAM policy for their applies"),
    ];
    let missing = missing
        .iter()
        .filter(|(is_missing, _)| *is_missing && !args.beside)
        .map(|(_, how)| format!("  If not yet set for the workspaces: {how}\n"));
    if keeps_states {
        // The installer checks these root modules itself, and plans them.
        return format!(
            "\nStop the applies of your old tool. The states stay in your backends, so plangate notices a write from outside, but \
             cannot prevent it (docs/guides/keeping-state.md#what-is-not-protected).\n\nNext:\n{}{install}",
            String::from_iter(missing)
        );
    }
    let last = if args.beside {
        "Connect the repository, if it is not yet (docs/guides/pull-requests.md). After a week: plangate repo report"
    } else {
        "plangate repo adopt --verify"
    };
    format!("\nNext:\n{}  plangate repo check\n{install}  {last}\n", String::from_iter(missing))
}

/// One line for each message, with all its places.
fn merged(notes: &[Note<'_>]) -> Vec<String> {
    let mut places = BTreeMap::<&str, Vec<&str>>::new();
    notes.iter().for_each(|note| places.entry(note.message).or_default().push(note.place));

    let line = |note: &Note<'_>| {
        Some(format!("  {}: {}\n", inert(&places.remove(note.message)?.join(", ")), inert(note.message)))
    };
    notes.iter().filter_map(line).collect()
}
