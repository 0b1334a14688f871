//! Files whose real content is not in the checkout.

use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use crate::BundleError;

/// The first lines of pointers of Git LFS: today's, and that of its first releases.
const POINTERS: [&[u8]; 2] = [b"version https://git-lfs.github.com/spec/", b"version https://hawser.github.com/spec/"];

/// The specification of Git LFS keeps a pointer below this size, in bytes.
const POINTER_LIMIT: usize = 1024;

/// The beginning of a file that git-crypt has encrypted.
pub(crate) const GIT_CRYPT: &[u8] = b"\0GITCRYPT\0";

/// Refuses `content` if it is a pointer of Git LFS or locked by git-crypt. `path` is for the message.
pub(crate) fn require_content(path: &str, content: &[u8]) -> Result<(), BundleError> {
    if content.starts_with(GIT_CRYPT) {
        return Err(BundleError::LockedByGitCrypt { path: path.to_owned() });
    }
    let has_header = content.len() < POINTER_LIMIT && POINTERS.iter().any(|header| content.starts_with(header));
    if has_header && content.split(|byte| *byte == b'\n').any(|line| line.starts_with(b"oid ")) {
        return Err(BundleError::LfsPointer { path: path.to_owned() });
    }
    Ok(())
}

/// The same for the file at `disk`. Anything else than a readable file passes: its reader reports that.
pub fn require_content_of(path: &str, disk: &Path) -> Result<(), BundleError> {
    if !disk.is_file() {
        return Ok(());
    }
    let mut beginning = Vec::new();
    match File::open(disk).and_then(|file| file.take(POINTER_LIMIT as u64).read_to_end(&mut beginning)) {
        Ok(_) => require_content(path, &beginning),
        Err(_) => Ok(()),
    }
}
