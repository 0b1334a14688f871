//! Checks that a plan file was made of a bundle. Engines apply the configuration inside of the plan file and ignore the folder. So an
//! approver's check of the bundle covers the apply only if both are the same.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{Cursor, Read, Seek, Write as _};
use std::path::{Component, Path, PathBuf};

use serde::Deserialize;
use zip::read::ZipFile;
use zip::write::SimpleFileOptions;
use zip::{ZipArchive, ZipWriter};

use crate::configuration::manifest::{EngineManifest, Installed};
use crate::content::names::check_path;
use crate::verifying::written::Area;
use crate::{BundleError, CheckedConfiguration, Dialect, Limits};

/// The list of modules in a plan file.
const MANIFEST: &str = "tfconfig/modules.json";
/// What the names of the modules' files begin with. The key of the module and the name of the file follow.
const MODULE: &str = "tfconfig/m-";
/// An empty member of a plan file that only a runner which looks for revocations may apply. The control plane chooses among the
/// images of an upgrade, and runners before 0.7 refuse this as a file that nobody has signed. Engines ignore hidden files.
pub const REVOCABLE_MARKER: &str = "tfconfig/m-/.plangate-revocable";
/// The largest list of modules, in bytes.
const MANIFEST_LIMIT: u64 = 16 * 1024 * 1024;

/// Why a plan file does not belong to a bundle.
#[derive(Debug, thiserror::Error)]
pub enum PlanFileError {
    /// It has another configuration.
    #[error("the plan file was made from a different configuration: `{path}` differs from the uploaded configuration")]
    OtherConfiguration {
        /// A file or module that differs.
        path: String,
    },
    /// The plan has changed a file of the bundle.
    #[error(
        "the plan overwrote `{path}`, which is part of the uploaded configuration; list files that a plan writes in `.terraformignore`"
    )]
    FileReplaced {
        /// The file.
        path: String,
    },
    /// The plan file or the folder cannot be read.
    #[error(transparent)]
    Unreadable(#[from] BundleError),
}

/// A module, as the plan file lists it.
#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Module {
    key: String,
    dir: String,
}

/// An unpacked bundle that is ready for the engine.
#[derive(Debug, Clone, Copy)]
pub struct ReadyBundle<'a> {
    /// The folder that the archive was unpacked into.
    pub folder: &'a Path,
    /// The folder that the engine plans.
    pub planned: &'a Path,
    /// Its configuration.
    pub configuration: &'a CheckedConfiguration,
    /// The engine.
    pub dialect: Dialect,
    /// The limits of the bundle.
    pub limits: &'a Limits,
}

/// A module in a plan file.
struct PlannedModule {
    /// As the bundle has it.
    installed: Installed,
    /// The files that the engine reads, by their names.
    files: BTreeMap<String, PathBuf>,
}

impl ReadyBundle<'_> {
    /// Checks that the plan file `plan` was made of this bundle, and that the files which the plan has written replace none of the bundle.
    /// Returns the plan file for the engine. It is packed anew, so that the engine reads exactly what was compared.
    ///
    /// # Errors
    /// The plan file has another configuration, replaces a file, or cannot be read.
    pub fn own_plan(&self, plan: &[u8]) -> Result<Vec<u8>, PlanFileError> {
        let other = |path: String| Err(PlanFileError::OtherConfiguration { path });
        let mut archive = ZipArchive::new(Cursor::new(plan)).map_err(BundleError::damaged)?;
        let mut modules = self.modules(&mut archive)?;
        let mut packed = ZipWriter::new(Cursor::new(Vec::new()));
        packed.start_file(MANIFEST, SimpleFileOptions::default()).map_err(BundleError::damaged)?;
        let installed: Vec<&Installed> = modules.values().map(|module| &module.installed).collect();
        let manifest = serde_json::to_vec(&installed).map_err(BundleError::damaged)?;
        packed.write_all(&manifest).map_err(BundleError::io("pack", MANIFEST))?;
        for index in 0..archive.len() {
            let mut member = archive.by_index(index).map_err(BundleError::damaged)?;
            let name = member.name().map_err(BundleError::damaged)?.into_owned();
            if name == MANIFEST || name == REVOCABLE_MARKER {
                continue;
            }
            if let Some(path) = name.strip_prefix(Area::Configuration.prefix())
                && !path.ends_with('/')
            {
                let path = check_path(path.as_bytes(), self.limits)?;
                let disk = self.folder.join(&path);
                if disk.symlink_metadata().is_ok() && !is_same(&mut member, &disk)? {
                    return Err(PlanFileError::FileReplaced { path });
                }
            }
            if Area::ALL.iter().any(|area| name.starts_with(area.prefix())) {
                continue;
            }
            if let Some(path) = name.strip_prefix(MODULE) {
                let (key, file) = path.rsplit_once('/').unwrap_or_default();
                let disk = modules.get_mut(key).and_then(|module| module.files.remove(file));
                if !disk.map_or(Ok(false), |disk| is_same(&mut member, &disk))? {
                    return other(path.to_owned());
                }
            }
            drop(member);
            packed
                .raw_copy_file(archive.by_index_raw(index).map_err(BundleError::damaged)?)
                .map_err(BundleError::damaged)?;
        }
        let mut missing =
            modules.iter().filter_map(|(key, module)| Some(format!("{key}/{}", module.files.keys().next()?)));
        missing.next().map_or_else(|| Ok(packed.finish().map_err(BundleError::damaged)?.into_inner()), other)
    }

    /// The modules in the plan file by their keys.
    fn modules(
        &self,
        archive: &mut ZipArchive<Cursor<&[u8]>>,
    ) -> Result<BTreeMap<String, PlannedModule>, PlanFileError> {
        let own: EngineManifest =
            serde_json::from_slice(self.configuration.module_manifest()).map_err(BundleError::damaged)?;
        let listed = archive.by_name(MANIFEST).map_err(BundleError::damaged)?;
        let listed: Vec<Module> = serde_json::from_reader(listed.take(MANIFEST_LIMIT)).map_err(BundleError::damaged)?;
        let mut modules = BTreeMap::new();
        for Module { key, dir } in listed {
            // The folder is the value of `path.module`.
            let is_it = |module: &&Installed| module.key == key && parts(&module.dir).eq(parts(&dir));
            let Some(installed) = own.modules.iter().find(is_it).cloned() else {
                return Err(PlanFileError::OtherConfiguration { path: format!("{key}/") });
            };
            let files = self.files(&installed.dir)?;
            modules.insert(key, PlannedModule { installed, files });
        }
        Ok(modules)
    }

    /// The files of a module that the engine reads.
    fn files(&self, dir: &str) -> Result<BTreeMap<String, PathBuf>, BundleError> {
        let dir = self.planned.join(dir);
        let mut names = Vec::new();
        for entry in fs::read_dir(&dir).map_err(BundleError::io("list", &dir))? {
            let entry = entry.map_err(BundleError::io("list", &dir))?;
            if entry.path().is_file() {
                names.extend(entry.file_name().into_string());
            }
        }
        let names: Vec<&str> = names.iter().map(String::as_str).collect();
        let selected = self.dialect.select(&names).into_iter();
        Ok(selected.map(|name| (name.to_owned(), dir.join(name))).collect())
    }
}

/// The parts of a relative path, without `.`.
fn parts(path: &str) -> impl Iterator<Item = Component<'_>> {
    Path::new(path).components().filter(|part| *part != Component::CurDir)
}

/// Whether a member of the archive has the content of the file `disk`.
fn is_same<R: Read + Seek>(member: &mut ZipFile<'_, R>, disk: &Path) -> Result<bool, BundleError> {
    let mut expected = Vec::new();
    let file = File::open(disk).map_err(BundleError::io("read", disk))?;
    { file }.read_to_end(&mut expected).map_err(BundleError::io("read", disk))?;
    let mut found = Vec::new();
    member
        .take(expected.len() as u64 + 1)
        .read_to_end(&mut found)
        .map_err(BundleError::io("read the saved plan file to compare it with the uploaded file", disk))?;
    Ok(found == expected)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Bundle, unpack_verified};

    const MAIN: &str = "module \"m\" {\n  source = \"./m\"\n}\n";
    const LISTED: &str = r#"[{"Key":"","Dir":"."},{"Key":"m","Source":"./m","Dir":"m"}]"#;
    const BACKEND: &str = "{\"terraform\":{\"backend\":{\"s3\":{}}}}\n";

    /// The members of an honest plan file.
    fn honest() -> BTreeMap<&'static str, &'static str> {
        BTreeMap::from([
            ("tfplan", "the plan"),
            (MANIFEST, LISTED),
            ("tfconfig/m-/main.tf", MAIN),
            ("tfconfig/m-/~plangate_override.tf.json", BACKEND),
            ("tfconfig/m-m/main.tf", "locals {}\n"),
            ("plangate/tmp/main.tf", "in another folder than the bundle's file"),
            ("plangate/written/build/", ""),
            ("plangate/written/new.zip", "made by the plan"),
            ("plangate/written/old.zip", "in the bundle"),
        ])
    }

    /// Checks a plan file with these members. Returns the members that the engine gets, or the error.
    fn checked(members: &BTreeMap<&str, &str>) -> Result<Vec<String>, String> {
        let (source, unpacked, data) =
            (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        fs::create_dir(source.path().join("m")).unwrap();
        for (name, content) in
            [("main.tf", MAIN), ("m/main.tf", "locals {}\n"), ("m/notes.txt", ""), ("old.zip", "in the bundle")]
        {
            fs::write(source.path().join(name), content).unwrap();
        }
        let limits = Limits::default();
        let bundle = Bundle::build(source.path(), &limits).unwrap();
        let folder = unpacked.path().join("source");
        let bundle = unpack_verified(bundle.bytes(), &bundle.digest(), &folder, &limits).unwrap();
        let configuration = bundle.make_ready(Dialect::Terraform, data.path()).unwrap();
        let mut plan = ZipWriter::new(Cursor::new(Vec::new()));
        for (name, content) in members {
            plan.start_file(*name, SimpleFileOptions::default()).unwrap();
            plan.write_all(content.as_bytes()).unwrap();
        }
        let plan = plan.finish().unwrap().into_inner();
        let planned = bundle.planned();
        let ready = ReadyBundle {
            folder: &folder,
            planned: &planned,
            configuration: &configuration,
            dialect: Dialect::Terraform,
            limits: &limits,
        };
        let plan = ready.own_plan(&plan).map_err(|error| error.to_string())?;
        let mut names: Vec<String> =
            ZipArchive::new(Cursor::new(plan)).unwrap().file_names().map(|name| name.unwrap().into_owned()).collect();
        names.sort();
        Ok(names)
    }

    #[test]
    fn a_plan_of_the_bundle_is_given_to_the_engine_without_the_files_that_it_wrote() {
        let names = checked(&honest()).unwrap();
        let expected: Vec<&str> = honest().into_keys().filter(|name| !name.starts_with("plangate/")).collect();
        assert_eq!(names, expected);
    }

    #[test]
    fn each_difference_from_the_bundle_is_named() {
        for (name, content, expected) in [
            ("tfconfig/m-/main.tf", Some("locals {}"), "`/main.tf` differs"),
            ("tfconfig/m-m/main.tf", Some("locals {}\n\n"), "`m/main.tf` differs"),
            ("tfconfig/m-m/main.tf", None, "`m/main.tf` differs"),
            ("tfconfig/m-/more.tf", Some(""), "`/more.tf` differs"),
            ("tfconfig/m-other/main.tf", Some(""), "`other/main.tf` differs"),
            ("tfconfig/m-main.tf", Some(""), "`main.tf` differs"),
            (MANIFEST, Some(r#"[{"Key":"","Dir":"."},{"Key":"m","Dir":"."}]"#), "`m/` differs"),
            (MANIFEST, Some(r#"[{"Key":"","Dir":"."}]"#), "`m/main.tf` differs"),
            (MANIFEST, Some("[]"), "`/main.tf` differs"),
            (MANIFEST, None, "damaged"),
            ("plangate/written/old.zip", Some("other code"), "the plan overwrote `old.zip`"),
        ] {
            let mut members = honest();
            match content {
                Some(content) => members.insert(name, content),
                None => members.remove(name),
            };
            let said = checked(&members).unwrap_err();
            assert!(said.contains(expected), "{name}: {said}");
        }
    }
}
