//! Finds the binary of OpenTofu or Terraform.

use std::io;
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

/// Returns the absolute path of `engine`, which is a path or a name on the `PATH`.
///
/// `setup-terraform` and `setup-opentofu` rename the binary to `NAME-bin`, and put a wrapper in its place. The wrapper copies the
/// engine's output, with its secrets, into the outputs of the job's step. So it is skipped, also behind a symbolic link.
///
/// # Errors
/// No executable file on the `PATH` has the name.
pub fn locate_engine(engine: &Path) -> io::Result<PathBuf> {
    let found = if engine.components().count() > 1 {
        Some(engine.to_owned())
    } else {
        let path = std::env::var_os("PATH").unwrap_or_default();
        std::env::split_paths(&path)
            .map(|directory| directory.join(engine))
            .find(|file| is_executable(file) || wrapped_by(file).is_some())
    };
    let found = std::path::absolute(found.ok_or(io::ErrorKind::NotFound)?)?;
    Ok(wrapped_by(&found).unwrap_or(found))
}

fn wrapped_by(wrapper: &Path) -> Option<PathBuf> {
    let mut siblings = [wrapper.to_owned(), wrapper.canonicalize().ok()?].into_iter().map(|mut file| {
        file.as_mut_os_string().push("-bin");
        file
    });
    siblings.find(|file| is_executable(file))
}

/// Whether a file can be run.
pub fn is_executable(file: &Path) -> bool {
    file.metadata().is_ok_and(|metadata| metadata.is_file() && metadata.permissions().mode() & 0o111 != 0)
}
