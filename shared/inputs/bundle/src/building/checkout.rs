//! What git knows about the files of a repository and its submodules.

use std::collections::BTreeSet;
use std::path::Path;

use crate::building::git::Git;
use crate::content::tree::ancestors;

/// All paths are relative to the top. Without git, nothing is tracked or ignored.
#[derive(Debug, Default)]
pub(crate) struct Checkout {
    pub(crate) tracked: BTreeSet<String>,
    ignored: BTreeSet<String>,
    /// Submodules that are not checked out, and files that a sparse checkout lacks.
    pub(crate) absent: BTreeSet<String>,
    /// Whether there is a repository of which git tells nothing, for example because another user owns it.
    pub(crate) is_silent: bool,
    /// The path prefixes of the repository and its submodules.
    pub(crate) repositories: Vec<String>,
}

impl Checkout {
    pub(crate) fn read(top: &Path) -> Self {
        let mut checkout = Self::default();
        let mut open = Vec::from_iter(top.ancestors().any(|folder| folder.join(".git").exists()).then(String::new));
        while let Some(prefix) = open.pop() {
            let folder = top.join(&prefix);
            checkout.repositories.push(prefix.clone());
            let mut list = |options: &[&str]| {
                let answer = Git::new(&folder).ask(&[&["ls-files", "-z"], options].concat());
                checkout.is_silent |= answer.is_none();
                String::from_utf8_lossy(&answer.unwrap_or_default()).into_owned()
            };
            let (index, ignored) =
                (list(&["--stage", "-t"]), list(&["--others", "--ignored", "--exclude-standard", "--directory"]));
            let modules = std::fs::read_to_string(folder.join(".gitmodules")).unwrap_or_default();
            let mut submodules = if index.is_empty() { declared_submodules(&modules).collect() } else { Vec::new() };
            checkout
                .ignored
                .extend(ignored.split_terminator('\0').map(|path| prefix.clone() + path.trim_end_matches('/')));
            for (state, path) in index.split('\0').filter_map(|entry| entry.split_once('\t')) {
                if state.contains(" 160000 ") {
                    submodules.push(path);
                } else if state.starts_with('S') && !folder.join(path).exists() {
                    checkout.absent.insert(prefix.clone() + path);
                } else {
                    checkout.tracked.insert(prefix.clone() + path);
                }
            }
            for path in submodules {
                if folder.join(path).read_dir().into_iter().flatten().next().is_none() {
                    checkout.absent.insert(prefix.clone() + path);
                } else if !index.is_empty() && folder.join(path).join(".git").exists() {
                    open.push(format!("{prefix}{path}/"));
                }
            }
        }
        checkout
    }

    /// The same for copies, each with the path of its original.
    pub(crate) fn of_copies<'p>(&self, copies: impl Iterator<Item = (&'p str, &'p str)>) -> Self {
        let mut checkout = Self { is_silent: self.is_silent, ..Self::default() };
        for (copy, original) in copies {
            checkout.tracked.extend(self.tracked.contains(original).then(|| copy.to_owned()));
            checkout.ignored.extend(self.ignored(original).map(|_| copy.to_owned()));
        }
        checkout
    }

    /// The ignored file or folder that `path` is, or is in.
    pub(crate) fn ignored<'p>(&self, path: &'p str) -> Option<&'p str> {
        ancestors(path).find(|path| self.ignored.contains(*path))
    }
}

/// The paths in `.gitmodules`.
pub(crate) fn declared_submodules(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter_map(|line| line.trim().strip_prefix("path = "))
}
