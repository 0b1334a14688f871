//! Files that the engine writes while it plans, such as the archive of `archive_file`. An apply does not write them again, so they
//! travel in the plan file: engines ignore additional members of that archive, and its digest covers them.

use std::collections::BTreeMap;
use std::fs::{self, Metadata};
use std::io::{Cursor, ErrorKind, Read, Write as _};
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _, PermissionsExt as _};
use std::path::{Path, PathBuf};

use rustix::fs::OFlags;
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

use crate::content::names::check_path;
use crate::verifying::unpack::{FOLDER, file_mode, make_folder};
use crate::{BundleError, Limits};

/// A folder in which a plan can write.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Area {
    /// The unpacked bundle.
    Configuration,
    /// The folder in the engine's variable `TMPDIR`.
    Tmpdir,
    /// `/tmp`.
    SystemTemporary,
}

impl Area {
    /// All of them.
    pub const ALL: [Self; 3] = [Self::Configuration, Self::Tmpdir, Self::SystemTemporary];

    /// What the names of its members in a plan file begin with.
    pub(crate) const fn prefix(self) -> &'static str {
        match self {
            Self::Configuration => "plangate/written/",
            Self::Tmpdir => "plangate/tmpdir/",
            Self::SystemTemporary => "plangate/tmp/",
        }
    }

    /// A path in it, for people: `/tmp/a.zip`.
    pub fn shown(self, path: &str) -> String {
        match self {
            Self::Configuration => path.to_owned(),
            Self::Tmpdir => format!("$TMPDIR/{path}"),
            Self::SystemTemporary => format!("/tmp/{path}"),
        }
    }
}

/// The files and folders below a folder at one moment.
#[derive(Debug)]
pub struct FolderSnapshot {
    area: Area,
    folder: PathBuf,
    entries: BTreeMap<String, Stamp>,
}

/// What differs after an entry was written.
#[derive(Debug, PartialEq, Eq)]
enum Stamp {
    Folder,
    /// Time, size, inode and mode.
    File(i64, i64, u64, u64, u32),
}

impl Stamp {
    fn of_file(metadata: &Metadata) -> Self {
        Self::File(metadata.mtime(), metadata.mtime_nsec(), metadata.size(), metadata.ino(), metadata.mode())
    }
}

/// A file that a plan has written, or a folder that it has made.
#[derive(Debug, Clone)]
pub struct Written {
    /// Where the plan wrote it.
    pub area: Area,
    /// Its path in the area.
    pub path: String,
    /// Its path on the disk.
    pub disk: PathBuf,
    /// Whether it is a folder.
    pub is_folder: bool,
}

impl Written {
    /// The content of a file, through no link.
    ///
    /// # Errors
    ///
    /// It cannot be opened.
    pub fn open(&self) -> Result<fs::File, BundleError> {
        let nofollow = i32::try_from(OFlags::NOFOLLOW.bits()).unwrap_or_default();
        let file = fs::OpenOptions::new().read(true).custom_flags(nofollow).open(&self.disk);
        file.map_err(BundleError::io("read", &self.disk))
    }
}

impl FolderSnapshot {
    /// Lists what is below `folder`, which is the place of `area`.
    ///
    /// # Errors
    ///
    /// The folder cannot be read.
    pub fn take(area: Area, folder: &Path) -> Result<Self, BundleError> {
        let mut entries = BTreeMap::new();
        list(folder, "", device(folder)?, &mut entries)?;
        Ok(Self { area, folder: folder.to_owned(), entries })
    }

    /// What was written since then, each folder before its content.
    ///
    /// # Errors
    ///
    /// The folder cannot be read.
    pub fn written(&self) -> Result<Vec<Written>, BundleError> {
        let now = Self::take(self.area, &self.folder)?.entries;
        let changed = now.into_iter().filter(|(path, stamp)| self.entries.get(path) != Some(stamp));
        let written = changed.map(|(path, stamp)| Written {
            area: self.area,
            disk: self.folder.join(&path),
            path,
            is_folder: stamp == Stamp::Folder,
        });
        Ok(written.collect())
    }
}

/// Adds `written` to the plan file `plan`. Without an entry the plan stays as it is, to the byte.
///
/// # Errors
///
/// `bundle-too-large` if the files exceed `limit` bytes in total. `bundle-name-invalid` and its like for a name that a
/// bundle could not have.
pub fn seal_written(plan: Vec<u8>, written: &[Written], limit: u64, limits: &Limits) -> Result<Vec<u8>, BundleError> {
    if written.is_empty() {
        return Ok(plan);
    }
    let mut archive = ZipWriter::new_append(Cursor::new(plan)).map_err(BundleError::damaged)?;
    let mut left = limit;
    for entry in written {
        let name = format!("{}{}", entry.area.prefix(), check_path(entry.path.as_bytes(), limits)?);
        if entry.is_folder {
            archive.add_directory(name, SimpleFileOptions::default()).map_err(BundleError::damaged)?;
            continue;
        }
        let file = entry.open()?;
        let mode = file.metadata().map_err(BundleError::io("read", &entry.disk))?.mode();
        let options = SimpleFileOptions::default().unix_permissions(file_mode(mode & 0o100 != 0));
        archive.start_file(name, options).map_err(BundleError::damaged)?;
        let copied = std::io::copy(&mut file.take(left.saturating_add(1)), &mut archive);
        let copied = copied.map_err(BundleError::io("read", &entry.disk))?;
        left = left.checked_sub(copied).ok_or_else(|| BundleError::TooLarge {
            what: format!(
                "total size of the files that the plan wrote, including `{}`,",
                entry.area.shown(&entry.path)
            ),
            limit,
        })?;
    }
    Ok(archive.finish().map_err(BundleError::damaged)?.into_inner())
}

/// Writes what [`seal_written`] added to `plan` for `area` below `folder` again. `folder` is `None` if the apply lacks that area.
///
/// # Errors
///
/// The plan file is damaged, its files exceed `limit` bytes in total, or they cannot be written.
pub fn restore_written(
    plan: &[u8],
    area: Area,
    folder: Option<&Path>,
    limit: u64,
    limits: &Limits,
) -> Result<Vec<Written>, BundleError> {
    let mut archive = ZipArchive::new(Cursor::new(plan)).map_err(BundleError::damaged)?;
    let mut restored = Vec::new();
    let mut left = limit;
    for index in 0..archive.len() {
        let mut member = archive.by_index(index).map_err(BundleError::damaged)?;
        let name = member.name().map_err(BundleError::damaged)?.into_owned();
        let Some(path) = name.strip_prefix(area.prefix()) else { continue };
        let is_folder = path.ends_with('/');
        let path = check_path(path.strip_suffix('/').unwrap_or(path).as_bytes(), limits)?;
        let Some(folder) = folder else {
            return Err(BundleError::io("restore", area.shown(&path))(ErrorKind::ReadOnlyFilesystem.into()));
        };
        let disk = folder.join(&path);
        if is_folder {
            make_folders(folder, Path::new(&path))?;
        } else {
            make_folders(folder, Path::new(&path).parent().unwrap_or(Path::new("")))?;
            let executable = member.unix_mode().unwrap_or_default() & 0o100 != 0;
            let copied = replace_file(&disk, executable, &mut (&mut member).take(left.saturating_add(1)))?;
            left = left.checked_sub(copied).ok_or_else(|| BundleError::TooLarge {
                what: "total size of the files that the plan wrote".to_owned(),
                limit,
            })?;
        }
        restored.push(Written { area, path, disk, is_folder });
    }
    Ok(restored)
}

/// Makes each missing folder of `path` below `top`. A folder of another file system is mounted there, and does not belong to the run.
fn make_folders(top: &Path, path: &Path) -> Result<(), BundleError> {
    let own_device = device(top)?;
    let mut folder = top.to_owned();
    for name in path {
        folder.push(name);
        if !folder.is_dir() {
            make_folder(&folder, FOLDER)?;
        } else if device(&folder)? != own_device {
            return Err(BundleError::io("write into", &folder)(ErrorKind::CrossesDevices.into()));
        }
    }
    Ok(())
}

/// Writes a file, and returns its size. The plan may have replaced a file or a link of the bundle.
fn replace_file(disk: &Path, executable: bool, content: &mut dyn Read) -> Result<u64, BundleError> {
    match fs::remove_file(disk) {
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(BundleError::io("replace", disk)(error)),
        _ => {}
    }
    let mut file = fs::File::create_new(disk).map_err(BundleError::io("create", disk))?;
    let copied = std::io::copy(content, &mut file).map_err(BundleError::io("write", disk))?;
    file.flush().map_err(BundleError::io("write", disk))?;
    let permissions = fs::Permissions::from_mode(file_mode(executable));
    file.set_permissions(permissions).map_err(BundleError::io("write", disk))?;
    Ok(copied)
}

fn device(folder: &Path) -> Result<u64, BundleError> {
    Ok(fs::metadata(folder).map_err(BundleError::io("list", folder))?.dev())
}

/// Adds the plain files and the folders below `folder`. Links, sockets, other special files and mounted folders are left out.
fn list(folder: &Path, prefix: &str, device: u64, entries: &mut BTreeMap<String, Stamp>) -> Result<(), BundleError> {
    for entry in fs::read_dir(folder).map_err(BundleError::io("list", folder))? {
        let entry = entry.map_err(BundleError::io("list", folder))?;
        let path = format!("{prefix}{}", entry.file_name().to_string_lossy());
        let metadata = entry.metadata().map_err(BundleError::io("list", entry.path()))?;
        if metadata.is_dir() && metadata.dev() == device {
            list(&entry.path(), &format!("{path}/"), device, entries)?;
            entries.insert(path, Stamp::Folder);
        } else if metadata.is_file() {
            entries.insert(path, Stamp::of_file(&metadata));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plan() -> Vec<u8> {
        let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
        archive.start_file("tfplan", SimpleFileOptions::default()).unwrap();
        archive.write_all(b"the plan").unwrap();
        archive.finish().unwrap().into_inner()
    }

    fn member(plan: &[u8], name: &str) -> String {
        let mut text = String::new();
        ZipArchive::new(Cursor::new(plan)).unwrap().by_name(name).unwrap().read_to_string(&mut text).unwrap();
        text
    }

    fn restore(plan: &[u8], area: Area, folder: &Path) -> Vec<String> {
        let restored = restore_written(plan, area, Some(folder), 100, &Limits::default()).unwrap();
        restored.into_iter().map(|entry| entry.path).collect()
    }

    #[test]
    fn files_that_a_plan_wrote_are_there_again() {
        for area in Area::ALL {
            let (planned, applied) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
            for folder in [&planned, &applied] {
                fs::write(folder.path().join("main.tf"), "").unwrap();
                fs::write(folder.path().join("old.zip"), "old").unwrap();
            }
            let snapshot = FolderSnapshot::take(area, planned.path()).unwrap();
            let seal = |limit| seal_written(plan(), &snapshot.written().unwrap(), limit, &Limits::default());
            assert_eq!(seal(100).unwrap(), plan());

            for name in ["build", "empty"] {
                fs::create_dir(planned.path().join(name)).unwrap();
            }
            fs::write(planned.path().join("build/run"), "#!").unwrap();
            fs::set_permissions(planned.path().join("build/run"), fs::Permissions::from_mode(0o755)).unwrap();
            fs::write(planned.path().join("old.zip"), "new content").unwrap();
            std::os::unix::fs::symlink("main.tf", planned.path().join("link")).unwrap();
            std::os::unix::net::UnixListener::bind(planned.path().join("socket")).unwrap();
            let sealed = seal(100).unwrap();
            assert_eq!(member(&sealed, "tfplan"), "the plan");
            assert_eq!(restore(&sealed, area, applied.path()), ["build", "build/run", "empty", "old.zip"]);
            assert_eq!(fs::read_to_string(applied.path().join("old.zip")).unwrap(), "new content");
            assert!(applied.path().join("empty").is_dir());
            let run = fs::metadata(applied.path().join("build/run")).unwrap();
            assert_eq!(run.permissions().mode() & 0o777, 0o755);
            assert!(restore(&plan(), area, applied.path()).is_empty());
            for other in Area::ALL.into_iter().filter(|other| *other != area) {
                assert!(restore(&sealed, other, applied.path()).is_empty());
            }

            assert_eq!(seal(12).unwrap_err().reason(), "bundle-too-large");
            let restored = restore_written(&sealed, area, Some(applied.path()), 12, &Limits::default());
            assert_eq!(restored.unwrap_err().reason(), "bundle-too-large");
            assert!(restore_written(&sealed, area, None, 100, &Limits::default()).is_err());
        }
    }
}
