//! `plangate repo check`

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use plangate_bundle::{
    BundleError, DEFAULT_WORKSPACE, Limits, Obstacle, SETTINGS_FILE_NAMES, Source, UsageReader, configuration_folders,
};
use plangate_records::settings::repository::{Assignment, Rule, plain};
use plangate_terminal::style::Tone;
use plangate_terragrunt::{examine, read_usage};
use serde::Serialize;

use super::order;
use crate::error::CliError;
use crate::exit::Exit;
use crate::format::{count, inert, some_of, table};
use crate::migration::mapped_reads::MappedReads;
use crate::migration::shared_outputs;
use crate::output::console::Console;
use crate::repository::roots::{Role, Roles};
use crate::repository::settings::SettingsFile;
use crate::repository::{assigned_values, backend, included, scripts, shown, top};

/// The output of `repo check --json`.
#[derive(Debug, Default, Serialize)]
struct Explanation {
    /// The folders with workspaces.
    folders: Vec<AssignedFolder>,
    /// Folders with configuration that have no workspace and are no module of another folder.
    unassigned: Vec<String>,
    /// The number of folders that are only modules.
    modules: usize,
    /// Folders that nothing calls, and that look like modules or shared files. They are not examined.
    libraries: Vec<String>,
    problems: Vec<Problem>,
    /// The assigned and the unassigned folders.
    roots: Vec<Root>,
    /// What Makefiles, scripts and pipelines do with an engine, and plangate does not.
    scripts: Vec<Problem>,
}

#[derive(Debug, Serialize)]
struct Root {
    folder: String,
    obstacles: Vec<Obstacle>,
    /// Whether settings are not enough, and a file of the configuration has to change.
    needs_edit: bool,
}

impl Root {
    fn new(folder: &str, obstacles: Vec<Obstacle>) -> Self {
        Self { folder: shown(folder).to_owned(), needs_edit: obstacles.iter().any(Obstacle::needs_edit), obstacles }
    }

    fn is_blocked(&self) -> bool {
        self.obstacles.iter().any(|obstacle| obstacle.blocks)
    }
}

#[derive(Debug, Serialize)]
struct AssignedFolder {
    folder: String,
    workspaces: Vec<Assignment>,
    /// The folder or pattern in the settings that has assigned them.
    rule: String,
    /// The place of the rule.
    place: String,
}

/// What has to be corrected or looked at.
#[derive(Debug, Serialize)]
struct Problem {
    /// The file, with its line if there is one.
    place: String,
    message: String,
}

/// Explains the workspaces of the repository around the current folder.
pub(crate) fn check(console: &Console) -> Result<Exit, CliError> {
    let top = top()?;
    let [name, _] = SETTINGS_FILE_NAMES;
    let file = SettingsFile::read(&top)?.map_or_else(|| SettingsFile::parse(name, b""), Ok)?;
    let mut explanation = explain(&top, &file)?;
    if console.json {
        console.out_json(&explanation)?;
    } else {
        explanation.drop_settled_notes(&top, &file);
        console.out(&text(&explanation, console))?;
    }
    let is_blocked = explanation.folders.is_empty() && explanation.roots.iter().any(Root::is_blocked);
    Ok(if explanation.problems.is_empty() && !is_blocked { Exit::Success } else { Exit::Refused })
}

fn explain(top: &Path, file: &SettingsFile) -> Result<Explanation, CliError> {
    let limits = Limits::default();
    let mut reader = UsageReader::new(top, &limits)?;
    let mut explanation = Explanation::default();
    let mut roles = Roles::new(top);
    let mut without_rule = Vec::new();
    let mut dependencies = BTreeMap::new();
    let folders = configuration_folders(top, &limits)?;
    let repository = Source::alone(top);
    let source_of = |folder: &str| {
        // A missing file is one problem of the settings, not one of each folder.
        let source = Source::of_repository(top, folder, &limits)?
            .including(included(&file.settings).filter(|path| top.join(path).exists()));
        let source = source.with_settings(&file.settings);
        Ok::<_, CliError>(source.beside(&repository).with_top_folder(Some(repository.own_top_folder())))
    };
    for folder in &folders {
        let source = source_of(folder)?;
        let usage = read_usage(&mut reader, &source).unwrap_or_default();
        roles.add(&source, &usage, &limits);
        dependencies.insert(shown(folder), usage.dependencies);
        match file.settings.rule(folder) {
            Ok(Some(rule)) => {
                let mut obstacles = Vec::new();
                for assignment in &rule.assignments {
                    match assigned_values(&source, assignment) {
                        Ok(values) => {
                            let source = source.clone().with_values(values).with_env(assignment.env.clone());
                            let mut found = obstacles_of(&source, assignment, &limits);
                            found.retain(|obstacle| !obstacles.contains(obstacle));
                            obstacles.extend(found);
                        }
                        Err(error) => explanation.problem(file.place(rule.pattern), error),
                    }
                }
                for obstacle in obstacles.iter().filter(|obstacle| obstacle.blocks) {
                    explanation.problem(&obstacle.place, inert(&obstacle.message));
                }
                explanation.roots.extend((!rule.assignments.is_empty()).then(|| Root::new(folder, obstacles)));
                explanation.folders.push(AssignedFolder::new(folder, rule, file));
            }
            Ok(None) => without_rule.push(folder),
            Err(error) => explanation.problem(file.name.clone(), error),
        }
    }
    for folder in without_rule {
        match roles.of(folder) {
            Role::Called => explanation.modules += 1,
            Role::Library => explanation.libraries.push(shown(folder).to_owned()),
            Role::Unclear if roles.has_backends() => explanation.libraries.push(shown(folder).to_owned()),
            Role::Root | Role::Unclear => {
                explanation
                    .roots
                    .push(Root::new(folder, obstacles_of(&source_of(folder)?, &Assignment::default(), &limits)));
                explanation.unassigned.push(shown(folder).to_owned());
            }
        }
    }
    let roots = Vec::from_iter(explanation.roots.iter().map(|root| plain(&root.folder).to_owned()));
    let mut between_roots = shared_outputs::obstacles(top, &file.settings, &roots);
    for root in &mut explanation.roots {
        root.obstacles.extend(between_roots.remove(plain(&root.folder)).unwrap_or_default());
        root.needs_edit = root.obstacles.iter().any(Obstacle::needs_edit);
    }
    for (blindspot, place) in scripts::blindspots(top) {
        explanation.scripts.push(Problem { place, message: blindspot.message().to_owned() });
    }
    explanation.find_idle_rules(file, &folders);
    explanation.find_shared_workspaces();
    explanation.find_wrong_order(&dependencies);
    for path in &file.settings.include {
        if !top.join(plain(path)).exists() {
            explanation.problem(file.place(path), format!("`include` lists `{}`, which does not exist", inert(path)));
        }
    }
    Ok(explanation)
}

/// What the bundler finds, and then what a proposal finds in the backend.
fn obstacles_of(source: &Source, assignment: &Assignment, limits: &Limits) -> Vec<Obstacle> {
    let mut found = examine(source, limits);
    // A file that does not parse would be named twice.
    if found.iter().any(|obstacle| obstacle.blocks) {
        return found;
    }
    let place = shown(source.folder());
    match backend::resolve(source, assignment, DEFAULT_WORKSPACE, None) {
        Ok(_) => {}
        Err(missing @ BundleError::AssignedFileMissing { .. }) => {
            found.push(Obstacle::note(missing.reason(), place, missing.to_string()));
        }
        Err(error) => found.insert(0, Obstacle::of_error(place, &error)),
    }
    found
}

impl AssignedFolder {
    fn new(folder: &str, rule: Rule<'_>, file: &SettingsFile) -> Self {
        Self {
            folder: shown(folder).to_owned(),
            workspaces: rule.assignments,
            rule: rule.pattern.to_owned(),
            place: file.place(rule.pattern),
        }
    }
}

impl Explanation {
    fn problem(&mut self, place: impl Into<String>, message: impl ToString) {
        self.problems.push(Problem { place: place.into(), message: message.to_string() });
    }

    /// Leaves out the advice to map a `terraform_remote_state`, where `repo init` or a person has done that.
    fn drop_settled_notes(&mut self, top: &Path, file: &SettingsFile) {
        let is_about_reads = |obstacle: &Obstacle| obstacle.code == "remote-state" && !obstacle.blocks;
        let mapped = MappedReads::read(top);
        for root in self.roots.iter_mut().filter(|root| root.obstacles.iter().any(is_about_reads)) {
            if mapped.covers(top, &file.settings, plain(&root.folder)) {
                root.obstacles.retain(|obstacle| !is_about_reads(obstacle));
            }
        }
    }

    /// Finds folders and patterns in the settings that assign nothing.
    fn find_idle_rules(&mut self, file: &SettingsFile, folders: &[String]) {
        let used: BTreeSet<String> = self.folders.iter().map(|folder| folder.rule.clone()).collect();
        for pattern in file.settings.folders.keys().filter(|pattern| !used.contains(*pattern)) {
            // People also write paths as Windows does, or in other letters.
            let written = pattern.replace('\\', "/");
            let meant = folders.iter().find(|folder| folder.eq_ignore_ascii_case(plain(&written)));
            let hint = match meant {
                Some(folder) => format!(": write `{}`", inert(shown(folder))),
                None if written.contains("**") => {
                    ": `*` matches a single directory name, and `**` does not match nested directories".to_owned()
                }
                None => String::new(),
            };
            let message = format!("`{}` matches no directory with Terraform configuration{hint}", inert(pattern));
            self.problem(file.place(pattern), message);
        }
    }

    /// Finds cycles and unknown names in `after`. `dependencies` are the folders that each Terragrunt unit comes after.
    fn find_wrong_order(&mut self, dependencies: &BTreeMap<&str, BTreeSet<String>>) {
        let mut assignments = Vec::new();
        for later in &self.folders {
            let is_earlier = |other: &&AssignedFolder| {
                dependencies.get(later.folder.as_str()).is_some_and(|all| all.contains(plain(&other.folder)))
            };
            let earlier = self.folders.iter().filter(is_earlier).flat_map(|other| &other.workspaces);
            let earlier = Vec::from_iter(earlier.map(|one| one.workspace.clone()));
            let after = |one: &Assignment| [one.after.as_slice(), &earlier].concat();
            assignments.extend(later.workspaces.iter().map(|one| Assignment { after: after(one), ..one.clone() }));
        }
        for (name, message) in order::problems(assignments.iter()) {
            let folder = self.folders.iter().find(|folder| folder.workspaces.iter().any(|one| one.workspace == name));
            self.problems.extend(folder.map(|folder| Problem { place: folder.place.clone(), message }));
        }
    }

    /// Finds workspaces with several folders. Each plan would destroy what the other folder has.
    fn find_shared_workspaces(&mut self) {
        let mut owners: BTreeMap<String, (String, String)> = BTreeMap::new();
        let mut problems = Vec::new();
        for folder in &self.folders {
            for workspace in &folder.workspaces {
                let owner = (folder.folder.clone(), folder.place.clone());
                if let Some((other, _)) = owners.insert(workspace.workspace.clone(), owner) {
                    let name = inert(&workspace.workspace);
                    let (one, two) = (inert(&other), inert(&folder.folder));
                    let message = format!(
                        "the workspace `{name}` is assigned to both `{one}` and `{two}`, but a workspace can have only one root module"
                    );
                    problems.push(Problem { place: folder.place.clone(), message });
                }
            }
        }
        self.problems.extend(problems);
    }
}

fn text(explanation: &Explanation, console: &Console) -> String {
    let paint = console.paint;
    let mut rows = Vec::new();
    for folder in &explanation.folders {
        let rule = format!("{} {}", folder.place, inert(&folder.rule));
        let row = |workspace: String| vec![inert(&folder.folder), workspace, rule.clone()];
        match folder.workspaces.as_slice() {
            [] => rows.push(row("(none)".to_owned())),
            workspaces => rows.extend(workspaces.iter().map(|assignment| row(inert(&assignment.workspace)))),
        }
    }
    let cell = |_: usize, _: usize, cell: &str| cell.to_owned();
    let mut text = if rows.is_empty() {
        "No directories are assigned to workspaces yet: run `plangate repo init` to write `plangate.yaml`.\n".to_owned()
    } else {
        table(&["DIRECTORY", "WORKSPACE", "RULE"], &rows, cell, |name| paint.tone(Tone::Dim, name))
    };
    if explanation.modules > 0 {
        text += &format!("\n{} called from other directories\n", count(explanation.modules as u64, "module"));
    }
    if !explanation.unassigned.is_empty() {
        text += "\nDirectories with configuration but no workspace:\n";
        text.extend(explanation.unassigned.iter().map(|folder| format!("  {}\n", inert(folder))));
    }
    if !explanation.libraries.is_empty() {
        text += "\nThese directories look like modules or shared files, and are checked only if you assign them a workspace:\n";
        text.extend(explanation.libraries.iter().map(|folder| format!("  {}\n", inert(folder))));
    }
    text += &obstacles_text(&explanation.roots, console);
    text += &scripts_text(&explanation.scripts);
    let blocked = explanation.roots.iter().filter(|root| root.is_blocked()).count();
    let ready = explanation.roots.iter().filter(|root| !root.needs_edit).count();
    let programs = match explanation.roots.iter().filter(|root| root.obstacles.iter().any(Obstacle::is_program)).count()
    {
        0 => String::new(),
        number => format!(" A program that the default image lacks is needed for {number}."),
    };
    text += &format!(
        "\n{}, {blocked} with errors. No code changes are needed for {ready}.{programs} Workspace settings were not read, nor remote modules that `tofu get` has not downloaded.\n",
        count(explanation.roots.len() as u64, "root module")
    );
    if !explanation.problems.is_empty() {
        text += &format!("\n{}\n", paint.tone(Tone::Bad, "Problems:"));
        text.extend(
            explanation.problems.iter().map(|problem| format!("  {}: {}\n", inert(&problem.place), problem.message)),
        );
    }
    text
}

/// The obstacles of each root module. A note that several have is printed once, after them.
fn obstacles_text(roots: &[Root], console: &Console) -> String {
    let is_note = |obstacle: &Obstacle| !obstacle.blocks && !obstacle.needs_edit();
    let mut shared: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for root in roots {
        for note in root.obstacles.iter().filter(|obstacle| is_note(obstacle)) {
            shared.entry(&note.message).or_default().push(&root.folder);
        }
    }
    shared.values_mut().for_each(Vec::dedup);
    shared.retain(|_, folders| folders.len() > 1);
    let note = console.paint.tone(Tone::Dim, "note ");
    let mut text = String::new();
    for root in roots {
        let mut lines = String::new();
        for obstacle in root.obstacles.iter().filter(|one| !is_note(one) || !shared.contains_key(one.message.as_str()))
        {
            let kind = match (obstacle.blocks, obstacle.needs_edit()) {
                (true, _) => console.paint.tone(Tone::Bad, "error"),
                (false, true) => "edit ".to_owned(),
                (false, false) => note.clone(),
            };
            let place = if obstacle.place == root.folder { String::new() } else { format!("{}: ", obstacle.place) };
            lines += &format!("  {kind} {}\n", inert(&(place + &obstacle.message)));
        }
        if !lines.is_empty() {
            text += &format!("\n{}\n{lines}", inert(&root.folder));
        }
    }
    let mut shared = Vec::from_iter(shared);
    shared.sort_by_key(|(_, folders)| std::cmp::Reverse(folders.len()));
    if !shared.is_empty() {
        text += "\nIn several root modules (`--json` has each with its file and line):\n";
    }
    for (message, folders) in shared {
        text += &format!("  {note} {}\n        {}\n", inert(message), some_of(&folders));
    }
    text
}

fn scripts_text(scripts: &[Problem]) -> String {
    let mut places: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for script in scripts {
        places.entry(&script.message).or_default().push(&script.place);
    }
    let mut text = String::new();
    if !places.is_empty() {
        text += "\nIn scripts and pipelines, which plangate does not run:\n";
    }
    for (message, places) in places {
        text += &format!("  {message}\n        {}\n", some_of(&places));
    }
    text
}
