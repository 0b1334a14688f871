//! Where a value of a unit comes from, if not from the files of the repository.

use std::collections::BTreeSet;

use plangate_records::config::repository::{TerragruntSettings, plain};

use crate::content::tree::ancestors;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Origin {
    /// An environment variable.
    Environment(String),
    /// A command, with its words up to the first one that is not known to be public.
    Command(Vec<String>),
    /// An encrypted file, or one that is not a part of the repository.
    File(String),
    /// Something that plangate cannot follow, with its place.
    Unclear(String),
    /// All outputs of the dependency with this number. Published outputs are no secrets.
    Outputs(usize),
}

pub(super) type Origins = BTreeSet<Origin>;

impl Origin {
    /// Whether the repository says that it is no secret.
    pub(super) fn is_public(&self, settings: &TerragruntSettings) -> bool {
        match self {
            Self::Environment(name) => settings.public_env.iter().any(|public| public.trim() == name),
            Self::Command(words) => settings.public_commands.iter().any(|public| {
                let start = Vec::from_iter(public.split_whitespace().map(str::to_owned));
                !start.is_empty() && words.starts_with(&start)
            }),
            Self::File(path) => {
                settings.public_files.iter().any(|public| ancestors(plain(path)).any(|above| above == plain(public)))
            }
            Self::Unclear(_) => false,
            Self::Outputs(_) => true,
        }
    }

    /// What it is, and the name and the list that declare it public. Only the first word of a command is sure to be no secret.
    fn described(&self) -> (String, Option<(&str, &'static str)>) {
        match self {
            Self::Environment(name) => (format!("the environment variable `{name}`"), Some((name, "public_env"))),
            Self::Command(words) => match words.first() {
                Some(program) => (format!("the command `{program}`"), Some((program, "public_commands"))),
                None => ("a command with a computed name".to_owned(), None),
            },
            Self::File(path) => {
                (format!("`{path}`, which is encrypted or no part of the repository"), Some((path, "public_files")))
            }
            Self::Unclear(what) => (what.clone(), None),
            Self::Outputs(_) => ("a dependency".to_owned(), None),
        }
    }
}

/// Why something with these origins can be a secret, and how to declare that it is none. `None` if it is public. `input` is its name
/// if it is an input.
pub(super) fn doubt(origins: &Origins, input: Option<&str>, settings: &TerragruntSettings) -> Option<String> {
    let (causes, entries): (Vec<String>, Vec<_>) =
        origins.iter().filter(|origin| !origin.is_public(settings)).map(Origin::described).unzip();
    if causes.is_empty() || settings.public_inputs.iter().any(|public| Some(public.trim()) == input) {
        return None;
    }
    let entries = entries.into_iter().collect::<Option<Vec<_>>>().or_else(|| Some(vec![(input?, "public_inputs")]));
    let next = entries.map_or("Give it to the module as an input".to_owned(), |entries| {
        let entries = entries.iter().map(|(name, list)| format!("`{name}` to `terragrunt.{list}`"));
        format!("If that is no secret, add {} in `plangate.yaml`", Vec::from_iter(entries).join(" and "))
    });
    Some(format!("depends on {}. {next}", causes.join(" and ")))
}
