//! A provider's package as one archive (`.tar.zst`): its regular files, and nothing else. Whatever an archive contains, unpacking it writes
//! only below the given folder, and only so much.
//!
//! Hashing in a second thread would gain nothing, because a task has one CPU by default.

use std::fs::{self, File};
use std::io::{self, Read, Write};
use std::path::{Component, Path, PathBuf};

use plangate_base::digest::Digest;
use rustix::fs::{Mode, OFlags, open};
use tar::{Archive, Builder, EntryType, Header};

use crate::folder::create_new;
use crate::providers::package_hash::{Hasher, package_digest};

/// The most bytes of a package, unpacked. The provider for AWS has about 700 MB.
pub(crate) const UNPACKED_BYTES: u64 = 4 << 30;

/// The most files of a package. Usual ones have up to five.
const FILES: usize = 100;

/// The most bytes between the files of an archive.
const HEADER_BYTES: u64 = 1 << 20;

/// Smaller archives take more processor time than their transfer saves.
const LEVEL: i32 = 3;

/// The largest window that the decoder takes memory for (8 MiB); [`LEVEL`] uses less.
const WINDOW_LOG_MAX: u32 = 23;

/// The open files of a package, so that nobody can replace them by others.
pub(crate) struct OpenPackage(Vec<(String, File)>);

impl OpenPackage {
    /// Opens the files of the unpacked package in `folder`.
    ///
    /// # Errors
    /// It has too many of them, or something that is no regular file.
    pub(crate) fn open(folder: &Path) -> io::Result<Self> {
        let mut files = Vec::new();
        let mut folders = vec![(PathBuf::new(), folder.to_owned())];
        while let Some((name, path)) = folders.pop() {
            for entry in fs::read_dir(path)? {
                let entry = entry?;
                let name = name.join(entry.file_name());
                if entry.file_type()?.is_dir() {
                    folders.push((name, entry.path()));
                    continue;
                }
                let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
                let file = File::from(open(entry.path(), flags, Mode::empty())?);
                if !file.metadata()?.is_file() || files.len() == FILES {
                    return Err(io::Error::other("the package has special files, or too many files"));
                }
                files.push((name.to_string_lossy().into_owned(), file));
            }
        }
        Ok(Self(files))
    }

    /// How many files it has.
    pub(crate) fn files(&self) -> usize {
        self.0.len()
    }

    /// Writes the archive into `to`, and gives its digest and size.
    ///
    /// # Errors
    /// A file cannot be read or written, changes meanwhile, or has a name that is too long for a plain header.
    pub(crate) fn pack(self, to: File) -> io::Result<(Digest, u64)> {
        let mut builder = Builder::new(zstd::Encoder::new(Hashed::new(to), LEVEL)?);
        for (name, file) in self.0 {
            let size = file.metadata()?.len();
            let mut header = Header::new_ustar();
            header.set_path(name)?;
            header.set_entry_type(EntryType::Regular);
            header.set_mode(0o755);
            header.set_size(size);
            header.set_cksum();
            let mut content = file.take(size);
            builder.append(&header, &mut content)?;
            if content.limit() > 0 {
                return Err(io::Error::other("a file of the package became shorter while it was read"));
            }
        }
        let written = builder.into_inner()?.finish()?;
        Ok((written.hasher.finish(), written.bytes))
    }
}

/// Unpacks an archive into `folder`, and gives the digest in the `h1` hash of what it contains. All files are executable, because the hash
/// does not cover their modes.
///
/// # Errors
/// The archive is damaged, too large, or no archive of a package.
pub(crate) fn unpack(archive: impl Read, folder: &Path) -> io::Result<Digest> {
    let refused = |why| Err(io::Error::new(io::ErrorKind::InvalidData, why));
    let mut decoder = zstd::Decoder::new(archive)?.single_frame();
    decoder.window_log_max(WINDOW_LOG_MAX)?;
    let mut archive = Archive::new(decoder.take(UNPACKED_BYTES + HEADER_BYTES));
    let mut files = Vec::new();
    // Raw: the library would read long names of any length into memory.
    for entry in archive.entries()?.raw(true) {
        let mut entry = entry?;
        let name = String::from_utf8_lossy(&entry.path_bytes()).into_owned();
        let is_inside = Path::new(&name).components().all(|part| matches!(part, Component::Normal(_)));
        if entry.header().entry_type() != EntryType::Regular || name.is_empty() || !is_inside {
            return refused("the archive has an entry that is not a regular file inside the package");
        }
        if files.len() == FILES {
            return refused("the archive has too many files");
        }
        let path = folder.join(&name);
        fs::create_dir_all(path.parent().unwrap_or(folder))?;
        let file = create_new(&path, Mode::RWXU).map_err(io::Error::other)?;
        let mut file = Hashed::new(file);
        copy(&mut entry, &mut file)?;
        files.push((name, file.hasher.finish()));
    }
    Ok(package_digest(files))
}

/// Copies with a buffer that suits files of hundreds of megabytes.
fn copy(from: &mut impl Read, to: &mut impl Write) -> io::Result<()> {
    let mut buffer = vec![0; 256 * 1024];
    loop {
        match from.read(&mut buffer)? {
            0 => return Ok(()),
            read => to.write_all(buffer.get(..read).unwrap_or_default())?,
        }
    }
}

/// A file that is being written, with the digest and the number of its bytes.
struct Hashed {
    file: File,
    hasher: Hasher,
    bytes: u64,
}

impl Hashed {
    fn new(file: File) -> Self {
        Self { file, hasher: Hasher::new(), bytes: 0 }
    }
}

impl Write for Hashed {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.file.write(bytes)?;
        self.hasher.update(bytes.get(..written).unwrap_or_default());
        self.bytes += written as u64;
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::providers::package_hash::hash_package;

    fn packed(folder: &Path) -> Vec<u8> {
        let archive = tempfile::NamedTempFile::new().unwrap();
        let (digest, bytes) = OpenPackage::open(folder).unwrap().pack(archive.reopen().unwrap()).unwrap();
        let content = fs::read(archive.path()).unwrap();
        assert_eq!((digest, bytes), (Digest::of(&content), content.len() as u64));
        content
    }

    #[test]
    fn a_package_is_the_same_after_its_way_through_an_archive() {
        let package = tempfile::tempdir().unwrap();
        fs::create_dir(package.path().join("docs")).unwrap();
        fs::write(package.path().join("terraform-provider-x_v1.0.0"), vec![7; 1_000_000]).unwrap();
        fs::write(package.path().join("docs/README"), "text").unwrap();
        let archive = packed(package.path());
        assert!(archive.len() < 10_000);
        let unpacked = tempfile::tempdir().unwrap();
        let digest = unpack(archive.as_slice(), unpacked.path()).unwrap();
        assert_eq!(digest, hash_package(package.path()).unwrap().digest);
        assert_eq!(digest, hash_package(unpacked.path()).unwrap().digest);
    }

    #[test]
    fn special_files_and_too_many_files_are_not_packed() {
        let package = tempfile::tempdir().unwrap();
        std::os::unix::fs::symlink("/etc/hostname", package.path().join("link")).unwrap();
        assert!(OpenPackage::open(package.path()).is_err());
        fs::remove_file(package.path().join("link")).unwrap();
        for number in 0..=FILES {
            fs::write(package.path().join(number.to_string()), "").unwrap();
        }
        assert!(OpenPackage::open(package.path()).is_err());
    }

    /// An archive with one entry, whose name is written as it stands.
    fn entry(name: &str, kind: EntryType) -> Vec<u8> {
        let mut header = Header::new_ustar();
        header.as_mut_bytes()[..name.len()].copy_from_slice(name.as_bytes());
        header.set_entry_type(kind);
        header.set_size(1);
        header.set_cksum();
        let mut builder = Builder::new(zstd::Encoder::new(Vec::new(), 1).unwrap());
        builder.append(&header, &b"x"[..]).unwrap();
        builder.into_inner().unwrap().finish().unwrap()
    }

    #[test]
    fn nothing_is_written_outside_of_the_folder_and_no_link_is_made() {
        let around = tempfile::tempdir().unwrap();
        let folder = around.path().join("package");
        fs::create_dir(&folder).unwrap();
        assert!(unpack(entry("a/b", EntryType::Regular).as_slice(), &folder).is_ok());
        for (name, kind) in [
            ("../x", EntryType::Regular),
            ("/tmp/plangate-x", EntryType::Regular),
            ("a/../../x", EntryType::Regular),
            ("", EntryType::Regular),
            ("link", EntryType::Symlink),
            ("link", EntryType::Link),
            ("long", EntryType::GNULongName),
            ("a/b", EntryType::Regular), // a second time
        ] {
            assert!(unpack(entry(name, kind).as_slice(), &folder).is_err(), "{name}");
        }
        assert_eq!(fs::read_dir(around.path()).unwrap().count(), 1);
        assert!(unpack(&b"no archive"[..], &folder).is_err());
        let archive = entry("c", EntryType::Regular);
        assert!(unpack(&archive[..archive.len() - 8], &folder).is_err(), "an archive without its end");
    }
}
