//! Finds the calls of an engine in Makefiles, scripts and pipelines. plangate runs none of these, so it can only point at them.

use std::fs;
use std::path::Path;

use super::files;

/// Larger files are no scripts of people.
const LIMIT: u64 = 1024 * 1024;

/// A call such as `terraform plan -var-file=test.tfvars`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct EngineCall {
    /// The line in which its command begins.
    pub(crate) line: usize,
    /// The subcommand, such as `plan`.
    pub(crate) command: String,
    pub(crate) arguments: Vec<String>,
}

/// What a script does with an engine, and plangate does not.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Blindspot {
    Steps,
    Targets,
    ShortLivedWorkspaces,
}

impl Blindspot {
    pub(crate) const fn message(self) -> &'static str {
        match self {
            Self::Steps => {
                "this script runs OpenTofu or Terraform, but plangate does not use the script's other steps, options or variables: run those \
                 steps in your pipeline, and move the values to `plangate.yaml`"
            }
            Self::Targets => {
                "`-target` and `-exclude` are set per run: pass them to `plangate propose` or `/plangate apply` (docs/guides/partial-plans.md)"
            }
            Self::ShortLivedWorkspaces => {
                "this script creates or deletes OpenTofu/Terraform workspaces. Each of them needs its own plangate workspace, installed in \
                 advance (docs/reference/differences.md#use-terraformworkspace)"
            }
        }
    }

    fn of(call: &EngineCall) -> Option<Self> {
        let has = |options: &[&str]| call.arguments.iter().any(|argument| options.contains(&option_name(argument)));
        match (call.command.as_str(), call.arguments.first().map(String::as_str)) {
            ("plan" | "apply" | "destroy", _) if has(&["-target", "-exclude"]) => Some(Self::Targets),
            ("plan" | "apply" | "init", _) => Some(Self::Steps),
            ("workspace", Some("new" | "delete")) => Some(Self::ShortLivedWorkspaces),
            ("workspace", _) if has(&["-or-create"]) => Some(Self::ShortLivedWorkspaces),
            _ => None,
        }
    }
}

/// The blind spots in the scripts below `top`, each with the file and line of its first use in a file.
pub(crate) fn blindspots(top: &Path) -> Vec<(Blindspot, String)> {
    let mut found = Vec::new();
    for path in files::all(top).into_iter().filter(|path| is_script(path)) {
        let file = top.join(&path);
        if fs::metadata(&file).is_ok_and(|metadata| metadata.len() > LIMIT) {
            continue;
        }
        let mut seen = Vec::new();
        for call in engine_calls(&fs::read_to_string(file).unwrap_or_default()) {
            if let Some(blindspot) = Blindspot::of(&call).filter(|blindspot| !seen.contains(blindspot)) {
                seen.push(blindspot);
                found.push((blindspot, format!("{path}:{}", call.line)));
            }
        }
    }
    found
}

fn is_script(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or(path).to_lowercase();
    let ending = name.rsplit('.').next().unwrap_or_default();
    ["makefile", "gnumakefile", "justfile", "jenkinsfile", "mk", "sh", "bash", "ps1", "yml", "yaml"].contains(&ending)
}

/// The calls of Terraform, OpenTofu and Terragrunt in the text of a script.
pub(crate) fn engine_calls(script: &str) -> Vec<EngineCall> {
    let mut calls = Vec::new();
    let mut lines = (1..).zip(script.lines());
    while let Some((line, first)) = lines.next() {
        let mut text = first.to_owned();
        while let Some(start) = text.trim_end().strip_suffix('\\') {
            text = format!("{start} {}", lines.next().map_or("", |(_, next)| next));
        }
        for words in commands(&text) {
            let is_prose =
                |word: &String| ["echo", "printf", "name:", "description:"].contains(&word.trim_start_matches('@'));
            let words = words.into_iter().take_while(|word| !is_prose(word));
            let mut words = words.skip_while(|word| !is_engine(word)).skip(1);
            // Options such as `-chdir`, and Terragrunt's `run --all --`, come before the subcommand.
            if let Some(command) = words.find(|word| !word.starts_with('-') && word != "run" && word != "run-all") {
                calls.push(EngineCall { line, command, arguments: words.collect() });
            }
        }
    }
    calls
}

/// Whether a word is like `terraform`, `bin/tofu`, `$(TERRAFORM)` or `terraform$ATLANTIS_TERRAFORM_VERSION`.
fn is_engine(word: &str) -> bool {
    let name = word.rsplit('/').next().unwrap_or(word).to_lowercase();
    let mut parts = name.split(|letter: char| !letter.is_ascii_alphabetic()).filter(|part| !part.is_empty());
    match parts.next() {
        Some("terraform" | "tofu" | "terragrunt") => name.contains('$') || parts.next().is_none(),
        Some("tf") => name.starts_with(['$', '@']) && matches!(parts.next(), None | Some("bin" | "cmd")),
        _ => false,
    }
}

/// The commands in a line of a shell, each as its words without quotes. Nothing is expanded.
pub(crate) fn commands(line: &str) -> Vec<Vec<String>> {
    let mut commands = Vec::new();
    let mut words = Vec::new();
    let mut word = String::new();
    let mut quote = None;
    // `None` ends the last command.
    for letter in line.chars().map(Some).chain([None]) {
        match (letter, quote) {
            (Some(letter), Some(open)) if letter == open => quote = None,
            (Some(letter), Some(_)) => word.push(letter),
            (Some('"' | '\''), None) => quote = letter,
            (Some(letter), None)
                if !letter.is_whitespace() && !";&|".contains(letter) && (letter != '#' || !word.is_empty()) =>
            {
                word.push(letter);
            }
            _ => {
                if !word.is_empty() {
                    words.push(std::mem::take(&mut word));
                }
                if !letter.is_some_and(char::is_whitespace) && !words.is_empty() {
                    commands.push(std::mem::take(&mut words));
                }
                if letter == Some('#') {
                    break;
                }
            }
        }
    }
    commands
}

/// `-var-file` for `--var-file=test.tfvars`. Engines take one hyphen or two.
pub(crate) fn option_name(argument: &str) -> &str {
    let name = argument.split('=').next().unwrap_or(argument);
    name.strip_prefix('-').filter(|rest| rest.starts_with('-')).unwrap_or(name)
}
