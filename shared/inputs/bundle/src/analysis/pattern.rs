//! The files of a repository that a path with gaps can mean.

use plangate_hcl::eval::{Gap, PartialChar, PartialString, StringPart};

use crate::analysis::listings::{Area, Listings};
use crate::content::names::MODULES;
use crate::content::tree::{Tree, is_above};

/// The gaps that can have slashes.
const DEEP_GAPS: [Gap; 3] = [Gap::Anything, Gap::NoParent, Gap::GlobPath];

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Pattern {
    /// The known beginning, relative to the top.
    pub(crate) base: String,
    /// The names behind it, from the first one with a gap.
    rest: PartialString,
}

impl Pattern {
    /// The pattern for a path relative to the folder `planned`. `None` if it leaves the repository. With `is_wary`, anything unknown at
    /// the beginning of a name can lead anywhere; otherwise only if no folder is named before it.
    pub(super) fn of(path: &PartialString, planned: &str, is_wary: bool) -> Option<Self> {
        if path.known_prefix().starts_with(['/', '~']) {
            return None;
        }
        let start = if path.starts_with(Gap::Repository) { "" } else { planned };
        let mut base: Vec<String> = start.split_terminator('/').map(str::to_owned).collect();
        let mut rest = Vec::new();
        let mut is_anywhere = false;
        let mut is_named = false;
        for name in without_repository(path).split("/") {
            let is_parent = name.as_exact() == Some("..");
            is_anywhere |= name.starts_with(Gap::Anything) && (is_wary || !is_named) || is_parent && !rest.is_empty();
            match name.as_exact() {
                Some("" | ".") => continue,
                Some("..") if rest.is_empty() => drop(base.pop()?),
                Some(exact) if rest.is_empty() => base.push(exact.to_owned()),
                _ => rest.push(name),
            }
            is_named = !is_parent;
        }
        let base = base.join("/");
        let rest = PartialString::join(&rest, "/");
        if is_anywhere {
            let last = rest.split("..").pop().unwrap_or_default();
            let end = last.parts().rsplit(|part| *part == StringPart::Gap(Gap::Anything)).next().unwrap_or_default();
            let rest = PartialString::from(Gap::Anything).concat(PartialString::from_iter(end.iter().cloned()));
            return Some(Self { base: String::new(), rest });
        }
        // The engine installs remote modules in the planned folder, and a bundle has them at its top.
        let installed = base.strip_prefix(planned).map(|inside| inside.trim_start_matches('/'));
        Some(Self { base: installed.filter(|inside| inside.starts_with(MODULES)).unwrap_or(&base).to_owned(), rest })
    }

    /// The files below the folders that it means.
    pub(crate) fn below(&self) -> Self {
        let folder = if self.is_exact() { PartialString::default() } else { self.rest.concat("/") };
        Self { base: self.base.clone(), rest: folder.concat(Gap::GlobPath) }
    }

    pub(crate) fn is_exact(&self) -> bool {
        self.rest.parts().is_empty()
    }

    pub(crate) fn has_known_ending(&self) -> bool {
        !self.rest.known_suffix().is_empty()
    }

    /// Whether it can have files that the engine does not read.
    pub(crate) fn is_guess(&self) -> bool {
        self.rest.has_any_gap(&[Gap::Anything, Gap::NoParent])
    }

    /// Whether the file at `path` is one of them.
    pub(crate) fn has(&self, path: &str) -> bool {
        if self.is_exact() { path == self.base } else { self.progress(path).last() == Some(&true) }
    }

    /// Whether one of them can be below `folder`.
    pub(crate) fn enters(&self, folder: &str) -> bool {
        is_above(folder, &self.base) || !self.is_exact() && self.progress(&format!("{folder}/")).contains(&true)
    }

    /// Unknown folders can be none at all, so the slash behind them is a part of the gap: `**/a` finds `a`.
    fn signs(&self) -> Vec<PartialChar> {
        let mut signs = Vec::new();
        let mut follows_folders = false;
        for sign in self.rest.chars() {
            if !(follows_folders && sign == PartialChar::Known('/')) {
                signs.push(sign);
            }
            follows_folders = matches!(sign, PartialChar::Gap(gap) if DEEP_GAPS.contains(&gap));
        }
        signs
    }

    /// For each position in the pattern, whether `path` can end there.
    fn progress(&self, path: &str) -> Vec<bool> {
        if !is_above(&self.base, path) {
            return Vec::new();
        }
        let below = path.strip_prefix(&self.base).unwrap_or(path);
        let signs = self.signs();
        let step = |before: &[bool], letter: Option<char>| {
            let mut reached = vec![letter.is_none()];
            for (at, sign) in signs.iter().enumerate() {
                let was = |at: usize| before.get(at) == Some(&true);
                reached.push(match sign {
                    PartialChar::Gap(gap) => {
                        let takes_letter = *gap != Gap::GlobName || letter != Some('/');
                        reached.last() == Some(&true) || was(at + 1) && takes_letter
                    }
                    PartialChar::Known(own) => was(at) && letter == Some(*own),
                });
            }
            reached
        };
        below.trim_start_matches('/').chars().fold(step(&[], None), |before, letter| step(&before, Some(letter)))
    }

    /// Those that are on disk, sorted. Like the engines, it follows links, but a guess only inside of the repository.
    pub(crate) fn files(&self, tree: &Tree, listings: &Listings) -> Vec<String> {
        if self.is_exact() {
            return if tree.disk(&self.base).is_file() { vec![self.base.clone()] } else { Vec::new() };
        }
        let area = Area {
            folder: self.base.clone(),
            name_start: self.rest.known_prefix().to_owned(),
            levels: if self.rest.has_any_gap(&DEEP_GAPS) { usize::MAX } else { self.rest.split("/").len() },
            stays_inside: self.is_guess(),
        };
        let mut files = listings.files(tree, &area, self.rest.known_suffix().trim_start_matches('/'));
        // A search for the known parts is much faster than the comparison letter by letter.
        let has_known_parts = |file: &str| {
            self.rest.parts().iter().all(|part| match part {
                StringPart::Known(known) => file.contains(known.trim_start_matches('/')),
                StringPart::Gap(_) => true,
            })
        };
        files.retain(|file| has_known_parts(file) && self.has(file));
        files.sort();
        files
    }
}

/// Removes the path of the repository at the beginning. Elsewhere, as in a command, it becomes a name that no file has.
fn without_repository(path: &PartialString) -> PartialString {
    let repository = StringPart::Gap(Gap::Repository);
    let parts = path.parts().iter().skip_while(|part| **part == repository);
    parts
        .map(|part| if *part == repository { StringPart::Known("<repository>".to_owned()) } else { part.clone() })
        .collect()
}
