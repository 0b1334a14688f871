//! The commands that add and remove root modules, in their order. An administrator pastes them into a shell, and the author of a pull
//! request chooses their arguments. So each argument is quoted, and none can begin an option.

use std::fmt;

use plangate_base::display::{inert, is_active, shell_word};
use plangate_base::purpose::RepositoryName;
use plangate_records::pull_request::command::listed;

use crate::root_modules::{AddedRoot, NEW_ROOT_BACKEND_SETTINGS, RemovedRoot, RemovedState, RootModules};

const GUIDE: &str = "docs/guides/root-modules.md";
const RERUN: &str = "Run the CI job again.";
const UNPRINTABLE: &str = "A name has a line break or another invisible character, so no command is shown";

/// Steps that people take in their order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Procedure {
    /// What they achieve. Names stand in backticks.
    pub title: String,
    /// The steps.
    pub steps: Vec<Instruction>,
}

/// One step.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Instruction {
    /// Sentences, with names in backticks.
    pub text: String,
    /// Lines to copy. They have no character that is not printed.
    pub lines: Vec<String>,
}

impl Instruction {
    fn new(text: impl Into<String>, lines: impl IntoIterator<Item = String>) -> Self {
        let (lines, unprintable): (Vec<String>, Vec<String>) =
            lines.into_iter().partition(|line| !line.chars().any(is_active));
        match unprintable.is_empty() {
            true => Self { text: text.into(), lines },
            false => Self { text: format!("{UNPRINTABLE}. Rename it, or see {GUIDE}."), lines: Vec::new() },
        }
    }

    fn plain(text: impl Into<String>) -> Self {
        Self::new(text, [])
    }
}

impl fmt::Display for Procedure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(f, "{}:", inert(&self.title))?;
        for (number, step) in (1..).zip(&self.steps) {
            writeln!(f, "{number}. {}", inert(&step.text))?;
            step.lines.iter().try_for_each(|line| writeln!(f, "     {line}"))?;
        }
        Ok(())
    }
}

impl RootModules {
    /// What is still to do. `exists` tells whether there is a workspace with a name.
    pub fn procedures(&self, repository: &RepositoryName, exists: impl Fn(&str) -> bool) -> Vec<Procedure> {
        let removed = Vec::from_iter(self.removed.iter().filter(|root| exists(&root.workspace)));
        let is_open = |root: &AddedRoot| root.lacks_entry || !exists(&root.workspace);
        let addition = self.added.iter().any(is_open).then(|| self.addition(repository, &exists));
        addition.into_iter().chain((!removed.is_empty()).then(|| self.removal(&removed))).collect()
    }

    fn addition(&self, repository: &RepositoryName, exists: &impl Fn(&str) -> bool) -> Procedure {
        let mut steps = Vec::new();
        if let Some(old) = self.removed.iter().find(|root| exists(&root.workspace)) {
            let name = listed(&[&old.workspace]);
            steps.push(Instruction::plain(format!(
                "If the directory was only renamed, assign it to {name} in `plangate.yaml`, and skip all other steps."
            )));
        }

        let missing = self.added.iter().filter(|root| !exists(&root.workspace));
        let (ready, blocked): (Vec<&AddedRoot>, Vec<&AddedRoot>) = missing.partition(|root| root.problem.is_none());
        steps.extend(blocked.iter().map(|root| {
            let (folder, problem) = (listed(&[&root.folder]), root.problem.as_deref().unwrap_or_default());
            Instruction::plain(format!("{folder} cannot start here, because {problem} ({GUIDE})."))
        }));
        if !ready.is_empty() {
            let roots = String::from_iter(ready.iter().map(|root| format!(" --new-root {}", arguments(root))));
            steps.push(Instruction::new(
                "An administrator runs this with the `deploy.json` of the target branch. It shows where the state will be, and asks \
                 before it creates the workspace.",
                [format!("plangate-install --repository={}{roots}", shell_word(repository.as_str()))],
            ));
        }

        let unassigned = self.added.iter().filter(|root| root.lacks_entry);
        let entries =
            Vec::from_iter(unassigned.map(|root| format!("{}: {}", yaml(&root.folder), yaml(&root.workspace))));
        steps.push(match entries.is_empty() {
            true => Instruction::plain(RERUN),
            false => Instruction::new("Add this under `folders` in `plangate.yaml`, and push.", entries),
        });
        Procedure { title: format!("To plan {}", folders(self.added.iter().map(|root| &root.folder))), steps }
    }

    fn removal(&self, roots: &[&RemovedRoot]) -> Procedure {
        let mut steps = Vec::new();
        for root in roots.iter().filter(|root| !root.readers.is_empty()) {
            let readers = listed(&Vec::from_iter(root.readers.iter().map(String::as_str)));
            steps.push(Instruction::plain(format!(
                "The outputs of {} are read by {readers}. First apply a change that ends this, take the entry out of `reads` in \
                 `deploy.json`, and run `plangate-install`.",
                listed(&[&root.workspace])
            )));
        }

        let states = self.destroy_or_keep(roots);
        match &self.before_merge {
            Some(commit) if !states.is_empty() => {
                let checkout = [format!("git switch --detach {commit}")];
                steps.push(Instruction::new("Check out the last commit that has the directory.", checkout));
                steps.extend(states);
                steps.push(Instruction::new("Return to your branch.", ["git switch -".to_owned()]));
            }
            _ => steps.extend(states),
        }

        let each = |command: &str| Vec::from_iter(roots.iter().map(|root| with_name(command, &root.workspace)));
        steps.push(Instruction::new(
            "Only then, an administrator deletes the workspace. That cancels its waiting runs, and destroys nothing.",
            each("plangate workspace delete"),
        ));
        steps.push(Instruction::new(
            "The administrator takes its name out of `deploy.json`, wherever it appears, and removes its IAM roles.",
            each("plangate-install remove-workspace"),
        ));
        steps.extend(self.before_merge.is_none().then(|| Instruction::plain(RERUN)));
        Procedure { title: format!("To remove {}", folders(roots.iter().map(|root| &root.folder))), steps }
    }

    /// The steps that need the directories.
    fn destroy_or_keep(&self, roots: &[&RemovedRoot]) -> Vec<Instruction> {
        let place = if self.before_merge.is_some() { "" } else { " in a checkout of the target branch" };
        let applied = Vec::from_iter(roots.iter().filter(|root| root.state != RemovedState::Beside));
        let mut steps = Vec::new();
        // Neighbors of one kind share a step, so the order of the workspaces stays.
        for some in applied.chunk_by(|one, next| one.only_pull_requests == next.only_pull_requests) {
            let by_comment = some.iter().any(|root| root.only_pull_requests);
            let how = match by_comment {
                true => {
                    "post each line as a comment on the last merged pull request that changed the workspace".to_owned()
                }
                false => format!("run this{place}"),
            };
            let lines = some.iter().map(|root| match by_comment {
                true => format!("/plangate apply {} --destroy", root.workspace),
                false => format!(
                    "plangate propose {} --workspace={} --destroy --to-end",
                    directory(&root.folder),
                    shell_word(&root.workspace)
                ),
            });
            let text = format!(
                "To destroy the resources, {how}. Wait until each run is approved and applied. To keep them, skip this step."
            );
            steps.push(Instruction::new(text, lines));
        }

        let migrated = roots.iter().filter(|root| root.state == RemovedState::Migrated);
        let mut directories = Vec::from_iter(migrated.map(|root| directory(&root.folder)));
        directories.dedup();
        if !directories.is_empty() {
            let text = format!("If you keep the resources, give the state back to its backend{place}.");
            steps.push(Instruction::new(text, [format!("plangate repo leave {}", directories.join(" "))]));
        }
        steps
    }
}

/// The arguments of one `--new-root`.
fn arguments(root: &AddedRoot) -> String {
    let backend = NEW_ROOT_BACKEND_SETTINGS.into_iter().filter_map(|name| Some((name, root.backend.get(name)?)));
    let all = [("directory", &root.folder), ("workspace", &root.workspace)].into_iter().chain(backend);
    Vec::from_iter(all.map(|(name, value)| format!("{name}={}", shell_word(value)))).join(" ")
}

fn directory(folder: &str) -> String {
    shell_word(&if folder.starts_with('-') { format!("./{folder}") } else { folder.to_owned() })
}

fn with_name(command: &str, workspace: &str) -> String {
    format!("{command} {}{}", if workspace.starts_with('-') { "-- " } else { "" }, shell_word(workspace))
}

/// In quotes, YAML reads no text as a number, a list or a comment.
fn yaml(text: &str) -> String {
    format!("'{}'", text.replace('\'', "''"))
}

fn folders<'a>(all: impl Iterator<Item = &'a String>) -> String {
    let mut names = Vec::from_iter(all.map(String::as_str));
    names.dedup();
    listed(&names)
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    const TEXTS: [&str; 7] = ["a b", "it's", "$(echo x)", "`echo x`", "-rf", "a\\", "\"; echo x #~*!"];

    fn lines(roots: &RootModules, exists: bool) -> Vec<String> {
        let procedures = roots.procedures(&"github.com/acme/infra".parse().unwrap(), |_| exists);
        procedures.into_iter().flat_map(|one| one.steps).flat_map(|step| step.lines).collect()
    }

    /// What a shell makes of a line.
    fn words(line: &str) -> Vec<String> {
        let printed = Command::new("/bin/sh").args(["-c", &format!("printf '%s\\n' {line}")]).output().unwrap();
        String::from_utf8(printed.stdout).unwrap().lines().map(str::to_owned).collect()
    }

    fn added(text: &str) -> RootModules {
        let backend = [("key", text), ("secret_key", "hunter2")].map(|(name, value)| (name.into(), value.into()));
        let root =
            AddedRoot { folder: text.into(), workspace: text.into(), backend: backend.into(), ..AddedRoot::default() };
        RootModules { added: vec![root], ..RootModules::default() }
    }

    fn removed(name: &str, state: RemovedState) -> RemovedRoot {
        RemovedRoot { folder: name.into(), workspace: name.into(), state, ..RemovedRoot::default() }
    }

    #[test]
    fn a_shell_reads_every_name_as_text() {
        for text in TEXTS {
            let [line] = lines(&added(text), false).try_into().unwrap();
            let start = ["plangate-install", "--repository=github.com/acme/infra", "--new-root"].map(str::to_owned);
            let rest = ["directory", "workspace", "key"].map(|name| format!("{name}={text}"));
            assert_eq!(words(&line), [start, rest].concat());

            let roots = RootModules { removed: vec![removed(text, RemovedState::Migrated)], ..RootModules::default() };
            for words in lines(&roots, true).iter().map(|line| words(line)) {
                assert!(words.iter().any(|word| word.ends_with(text)), "{words:?}");
                let is_option =
                    text.starts_with('-') && words.iter().take_while(|word| *word != "--").any(|word| word == text);
                assert!(!is_option, "{words:?}");
            }
        }
    }

    #[test]
    fn a_name_that_cannot_be_shown_gets_no_command() {
        for text in ["a\nb", "a\rb", "a\u{202e}b", "a\u{1b}[2Kb"] {
            assert_eq!(lines(&added(text), false), [""; 0]);
        }
    }

    #[test]
    fn resources_are_destroyed_or_given_back_before_any_workspace_is_deleted() {
        let removed = vec![
            removed("app", RemovedState::Stays),
            RemovedRoot { only_pull_requests: true, ..removed("data", RemovedState::Migrated) },
            removed("trial", RemovedState::Beside),
        ];
        let roots = RootModules { removed, ..RootModules::default() };
        let expected = [
            "plangate propose app --workspace=app --destroy --to-end",
            "/plangate apply data --destroy",
            "plangate repo leave data",
            "plangate workspace delete app",
            "plangate workspace delete data",
            "plangate workspace delete trial",
            "plangate-install remove-workspace app",
            "plangate-install remove-workspace data",
            "plangate-install remove-workspace trial",
        ];
        assert_eq!(lines(&roots, true), expected);
        assert!(
            lines(&roots, false).is_empty() && roots.warning(|_| false).is_some() && roots.warning(|_| true).is_none()
        );
    }
}
