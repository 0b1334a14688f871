//! The `h1` hash of a provider's package, by which a lock file names it: the digest of the sorted list of its files' digests and names.

use std::fs::{self, File};
use std::io::Read;
use std::path::{Path, PathBuf};

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use plangate_base::digest::Digest;
use ring::digest::{Context, SHA256};
use rustix::fs::{Mode, OFlags, open};

use crate::error::{Result, RunnerError, io};

/// Computes the digest of a program. On processors without SHA instructions, `ring` is twice as fast as the core's library.
pub(crate) struct Hasher(Context);

impl Hasher {
    pub(crate) fn new() -> Self {
        Self(Context::new(&SHA256))
    }

    pub(crate) fn update(&mut self, bytes: &[u8]) {
        self.0.update(bytes);
    }

    pub(crate) fn finish(self) -> Digest {
        let mut raw = [0; 32];
        raw.copy_from_slice(self.0.finish().as_ref());
        Digest::from_raw(raw)
    }
}

/// An unpacked package.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct HashedPackage {
    /// The digest in its `h1` hash.
    pub(crate) digest: Digest,
    /// The bytes of its files.
    pub(crate) bytes: u64,
}

/// The digest of the files with these digests, whatever their order.
pub(crate) fn package_digest(mut files: Vec<(String, Digest)>) -> Digest {
    files.sort();
    let list: String = files.into_iter().map(|(name, digest)| format!("{}  {name}\n", digest.hex())).collect();
    Digest::of(list.as_bytes())
}

/// The hash with this digest, as it stands in a lock file.
pub(crate) fn h1(digest: &Digest) -> String {
    format!("h1:{}", STANDARD.encode(digest.raw()))
}

/// The digest in a hash of a lock file, if it is an `h1` hash.
pub(crate) fn digest_of_h1(hash: &str) -> Option<Digest> {
    let raw = STANDARD.decode(hash.strip_prefix("h1:")?).ok()?;
    Some(Digest::from_raw(raw.try_into().ok()?))
}

/// Hashes an unpacked package.
pub(crate) fn hash_package(package: &Path) -> Result<HashedPackage> {
    let mut files = Vec::new();
    collect(package, "", &mut files)?;
    let mut bytes = 0;
    let mut digests = Vec::new();
    for (name, path) in files {
        bytes += fs::metadata(&path).map_err(io("read the size of a file in a provider's package"))?.len();
        digests.push((name, file_digest(&path)?));
    }
    Ok(HashedPackage { digest: package_digest(digests), bytes })
}

fn collect(folder: &Path, prefix: &str, files: &mut Vec<(String, PathBuf)>) -> Result<()> {
    for entry in fs::read_dir(folder).map_err(io("list a provider's package"))? {
        let entry = entry.map_err(io("list a provider's package"))?;
        let name = format!("{prefix}{}", entry.file_name().to_string_lossy());
        if entry.file_type().map_err(io("read the type of a file in a provider's package"))?.is_dir() {
            collect(&entry.path(), &format!("{name}/"), files)?;
        } else {
            files.push((name, entry.path()));
        }
    }
    Ok(())
}

/// The digest of a file, however large.
pub(crate) fn file_digest(path: &Path) -> Result<Digest> {
    // What is no plain file, such as a pipe, is not waited for.
    let flags = OFlags::RDONLY | OFlags::NONBLOCK | OFlags::CLOEXEC;
    let mut file =
        open(path, flags, Mode::empty()).map(File::from).map_err(|error| io("open a binary")(error.into()))?;
    if !file.metadata().map_err(io("read the type of a binary"))?.is_file() {
        return Err(RunnerError::gate("a binary is not a regular file"));
    }
    let mut hasher = Hasher::new();
    let mut buffer = vec![0; 256 * 1024];
    loop {
        match file.read(&mut buffer).map_err(io("read a binary"))? {
            0 => return Ok(hasher.finish()),
            read => hasher.update(buffer.get(..read).unwrap_or_default()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_h1_hash_is_the_engines_own() {
        // The digest list of two files, as `sha256sum` prints it, hashed and in base64.
        let package = tempfile::tempdir().unwrap();
        fs::create_dir(package.path().join("docs")).unwrap();
        fs::write(package.path().join("terraform-provider-x"), "binary").unwrap();
        fs::write(package.path().join("docs/README"), "text").unwrap();
        let list = format!(
            "{}  docs/README\n{}  terraform-provider-x\n",
            Digest::of(b"text").hex(),
            Digest::of(b"binary").hex()
        );
        let expected = format!("h1:{}", STANDARD.encode(Digest::of(list.as_bytes()).raw()));
        let found = hash_package(package.path()).unwrap();
        assert_eq!((h1(&found.digest), found.bytes), (expected.clone(), 10));
        assert_eq!(digest_of_h1(&expected), Some(found.digest));
        for other in ["", "h1:", "h1:abc=", "zh:00", "h1:!", &expected[3..]] {
            assert_eq!(digest_of_h1(other), None, "{other}");
        }
    }
}
