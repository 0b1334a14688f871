//! Merges the target branch into a temporary copy of the checkout, so that a preview shows what the merge will do.
//!
//! The copy has the built and the uncommitted files too. It is a repository of its own that borrows the objects of the checkout, so
//! neither the user's files nor their `.git` change.

use std::collections::BTreeSet;
use std::fs::{self, FileType};
use std::io;
use std::path::{Path, PathBuf};
use std::time::Duration;

use plangate_bundle::Git;
use plangate_bundle::unit_support::is_tool_data;
use tempfile::TempDir;

/// The largest work tree that is copied.
const MAX_COPIED_BYTES: u64 = 2 << 30;

/// The merge hashes every tracked file.
const PATIENCE: Duration = Duration::from_secs(300);

/// What the user's settings must not decide. Filters would download or decrypt files.
const SETTINGS: [&str; 11] = [
    "user.name=plangate",
    "user.email=plangate@example.com",
    "commit.gpgSign=false",
    "merge.verifySignatures=false",
    "merge.autoStash=false",
    "maintenance.auto=false",
    "gc.auto=0",
    "submodule.recurse=false",
    "filter.lfs.process=",
    "filter.lfs.smudge=",
    "filter.lfs.required=false",
];

/// A checkout of the merge. It is deleted when this is dropped.
pub(super) struct MergedCheckout {
    _scratch: TempDir,
    /// The directory that corresponds to the top of the original.
    pub(super) top: PathBuf,
}

/// Why there is no merge.
pub(super) enum MergeFailure {
    /// The files with conflicts.
    Conflict(Vec<String>),
    /// The cause, for the log.
    Other(String),
}

impl From<io::Error> for MergeFailure {
    fn from(error: io::Error) -> Self {
        Self::Other(format!("the checkout cannot be copied: {error}"))
    }
}

impl From<&str> for MergeFailure {
    fn from(cause: &str) -> Self {
        Self::Other(cause.to_owned())
    }
}

impl MergedCheckout {
    /// Merges the commit `target` with the checkout at `top`.
    ///
    /// # Errors
    /// They conflict, or the copy would not be what a checkout of the merge is.
    pub(super) fn new(top: &Path, target: &str) -> Result<Self, MergeFailure> {
        let git = Git::new(top);
        if git.text(&["config", "--bool", "core.sparseCheckout"]).as_deref() == Some("true") {
            return Err("the checkout is sparse".into());
        }
        let ask = |arguments: &[&str]| git.text(arguments).ok_or("git does not describe the checkout");
        let root = fs::canonicalize(ask(&["rev-parse", "--show-toplevel"])?)?;
        let data = fs::canonicalize(top.join(ask(&["rev-parse", "--git-common-dir"])?))?;
        let (head, prefix) = (ask(&["rev-parse", "HEAD"])?, ask(&["rev-parse", "--show-prefix"])?);

        let entries = list(&root)?;
        let scratch = tempfile::Builder::new().prefix("plangate-merge-").tempdir()?;
        // A bundle can contain the name of the top.
        let copy = fs::canonicalize(scratch.path())?.join(root.file_name().unwrap_or("source".as_ref()));
        fs::create_dir(&copy)?;
        for (path, kind) in entries {
            copy_entry(&root.join(&path), &copy.join(&path), kind)?;
        }
        borrow_repository(&copy, &data, &head)?;
        merge(&copy, &head, target)?;

        let top = copy.join(prefix).components().collect();
        Ok(Self { _scratch: scratch, top })
    }
}

/// The entries below `root`, each directory before its content.
fn list(root: &Path) -> Result<Vec<(PathBuf, FileType)>, MergeFailure> {
    let (mut entries, mut bytes) = (Vec::new(), 0);
    let mut open = vec![PathBuf::new()];
    while let Some(folder) = open.pop() {
        for entry in fs::read_dir(root.join(&folder))? {
            let entry = entry?;
            let (name, metadata) = (entry.file_name(), entry.metadata()?);
            let is_submodule = name == ".git" && folder != Path::new("");
            if is_tool_data(&name.to_string_lossy()) && !is_submodule {
                continue;
            }

            bytes += metadata.len();
            if bytes > MAX_COPIED_BYTES {
                return Err("the work tree has more than 2 GiB".into());
            }
            open.extend((metadata.is_dir() && !is_submodule).then(|| folder.join(&name)));
            entries.push((folder.join(name), metadata.file_type()));
        }
    }
    Ok(entries)
}

fn copy_entry(from: &Path, to: &Path, kind: FileType) -> io::Result<()> {
    if from.ends_with(".git")
        && let Some(submodule) = from.parent()
    {
        // Its path can be relative.
        let data = Git::new(submodule).text(&["rev-parse", "--absolute-git-dir"]);
        data.map_or(Ok(()), |data| fs::write(to, format!("gitdir: {data}\n")))
    } else if kind.is_dir() {
        fs::create_dir(to)
    } else if kind.is_symlink() {
        std::os::unix::fs::symlink(fs::read_link(from)?, to)
    } else if kind.is_file() {
        fs::copy(from, to).map(drop)
    } else {
        Ok(())
    }
}

/// Makes `copy` a checkout of `head`, with the objects of the repository whose `.git` is `data`.
fn borrow_repository(copy: &Path, data: &Path, head: &str) -> Result<(), MergeFailure> {
    let git = Git::with_patience(copy, PATIENCE);
    let run = |arguments: &[&str]| git.ask(arguments).ok_or("git cannot create a temporary repository");
    let format: &[&str] = if head.len() == 64 { &["--object-format=sha256"] } else { &[] };
    run(&[&["init", "--quiet", "--template="], format].concat())?;

    let own = copy.join(".git");
    fs::create_dir_all(own.join("info"))?;
    fs::write(own.join("objects/info/alternates"), data.join("objects").as_os_str().as_encoded_bytes())?;
    for name in ["shallow", "info/exclude", "info/attributes"].into_iter().filter(|name| data.join(name).is_file()) {
        fs::copy(data.join(name), own.join(name))?;
    }
    run(&["update-ref", "--no-deref", "HEAD", head])?;
    run(&["read-tree", "HEAD"])?;
    Ok(())
}

fn merge(copy: &Path, head: &str, target: &str) -> Result<(), MergeFailure> {
    let git = Git::with_patience(copy, PATIENCE);
    let paths = |arguments: &[&str]| -> Result<BTreeSet<String>, MergeFailure> {
        let listed = git.text(arguments).ok_or("git cannot list the merged files")?;
        Ok(listed.split_terminator('\0').map(str::to_owned).collect())
    };
    let mut command = Vec::from_iter(SETTINGS.into_iter().flat_map(|setting| ["-c", setting]));
    command.extend(["merge", "--quiet", "--no-ff", "--no-edit", "-m", "Preview", target]);
    if git.ask(&command).is_none() {
        let conflicts = paths(&["diff-files", "-z", "--name-only", "--diff-filter=U"])?;
        if conflicts.is_empty() {
            return Err("git refuses the merge, for example because of uncommitted files or a partial clone".into());
        }
        return Err(MergeFailure::Conflict(Vec::from_iter(conflicts)));
    }

    // The merge has only the pointer or the encrypted form of such a file, and only the commit of a submodule.
    let filtered = paths(&["ls-files", "-z", "--", ":(exclude,attr:!filter)"])?;
    let options =
        ["diff-tree", "-r", "-z", "--name-only", "--no-renames", "--ignore-submodules=none", "--diff-filter=d"];
    let changed = paths(&[&options[..], &[head, "HEAD"]].concat())?;
    let is_submodule = |path: &String| fs::symlink_metadata(copy.join(path)).is_ok_and(|found| found.is_dir());
    match changed.iter().find(|path| filtered.contains(*path) || is_submodule(path)) {
        Some(path) => Err(MergeFailure::Other(format!(
            "`{path}` has changed, which is a submodule or needs a filter such as Git LFS"
        ))),
        None => Ok(()),
    }
}
