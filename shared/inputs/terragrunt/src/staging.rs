//! Stages Terragrunt's result as a repository. The module is under the unit's directory, as in a checkout, and each
//! file inherits the git and `.terraformignore` status of its original.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use plangate_bundle::unit_support::{
    IGNORE_FILE_NAME, IgnoreFile, TERRAGRUNT_FILES, is_configuration_file, is_found, is_tool_data, paths_outside,
    relative,
};
use plangate_bundle::{BundleError, Limits, Value};
use plangate_hcl::eval::ValueOrigin;

use crate::evaluation::normalize_path;
use crate::mirror::CheckoutMirror;
use crate::obstacles::{GeneratedFile, is_backend};
use crate::origin::secret_reason;
use crate::unit::{ModuleSource, TerragruntUnit};
use crate::usage::leading_path;

/// The name of Terragrunt's cache. Staging drops the two levels under it, whose names depend on the clone.
const CACHE_DIRECTORY: &str = ".terragrunt-cache";

pub(crate) struct StagingArea<'u> {
    unit: &'u TerragruntUnit,
    mirror: &'u CheckoutMirror<'u>,
    ignore: Vec<IgnoreFile>,
    pub(crate) root: PathBuf,
    /// The module's directory, relative to the repository root.
    pub(crate) directory: String,
    /// The directory into which Terragrunt downloaded the source.
    download_dir: PathBuf,
    /// The source's new location, relative to the staged root.
    staged_source: String,
    /// The canonical path in the checkout of each copied file, keyed by its staged path.
    pub(crate) originals: BTreeMap<String, PathBuf>,
    /// The files that stay out. If the configuration needs one, the bundle is rejected.
    excluded: BTreeSet<String>,
}

impl<'u> StagingArea<'u> {
    /// Moves the source out of `cache`. `planned` is the directory in which Terragrunt ran the engine.
    pub(crate) fn new(
        unit: &'u TerragruntUnit,
        mirror: &'u CheckoutMirror<'u>,
        (cache, planned): (&Path, &Path),
        root: PathBuf,
        limits: &Limits,
    ) -> Result<Self, BundleError> {
        let names =
            planned.strip_prefix(cache).ok().and_then(Path::to_str).map(|inside| Vec::from_iter(inside.split('/')));
        let Some([clone, source, module @ ..]) = names.as_deref() else {
            return Err(BundleError::unit(
                "Terragrunt did not copy the unit into its cache: install Terragrunt 1.0 or later",
            ));
        };

        let download_dir = cache.join(clone).join(source);
        // Before Terragrunt 1.0, a unit without `source` ran in its own directory, so its relative paths begin there. Any
        // other unit stays in the cache's place, because its state can have paths that lead up from it.
        let mut outside = BTreeSet::new();
        if unit.is_own_module() {
            let inputs = vec![Value::of_json(&unit.known_inputs())];
            outside = paths_outside(&unit.source.clone().with_weaker_values(inputs), limits);
        }
        let staged_source =
            if outside.is_empty() { unit.source.in_folder(CACHE_DIRECTORY) } else { unit.directory().to_owned() };
        let directory = [&[staged_source.as_str()], module].concat().join("/");
        fs::create_dir_all(root.join(unit.directory()))
            .and_then(|()| fs::rename(&download_dir, root.join(&staged_source)))
            .map_err(BundleError::io("move", &download_dir))?;

        let ignore = IgnoreFile::all(unit.source.top(), unit.directory(), limits)?;
        let mut staging = Self {
            unit,
            mirror,
            ignore,
            root,
            directory,
            download_dir,
            staged_source,
            originals: BTreeMap::new(),
            excluded: BTreeSet::new(),
        };

        let generated = unit.generated_files().into_iter().filter_map(|GeneratedFile { name, path, contents }| {
            Some((normalize_path(&staging.planned().join(path?)), unit.generated_file_error(&name, &contents)))
        });
        // If two blocks generate the same file, the one with an error wins.
        let generated = BTreeMap::from_iter(BTreeSet::from_iter(generated));
        staging.link_originals(&generated.keys().cloned().collect())?;
        generated.into_iter().try_for_each(|(file, error)| staging.finish_generated(&file, error))?;
        outside.iter().try_for_each(|path| staging.add(&unit.source.top().join(path)))?;

        Ok(staging)
    }

    pub(crate) fn planned(&self) -> PathBuf {
        self.root.join(&self.directory)
    }

    /// Finds the original of each file, and removes Terragrunt's internal files.
    fn link_originals(&mut self, generated: &BTreeSet<PathBuf>) -> Result<(), BundleError> {
        let copied = if let ModuleSource::Local(copied, _) = self.unit.module_source() { Some(copied) } else { None };
        let cache = self.root.join(&self.staged_source);
        let planned = self.planned();

        let mut worklist = vec![cache.clone()];
        while let Some(directory) = worklist.pop() {
            for entry in fs::read_dir(&directory).map_err(BundleError::io("read", &directory))? {
                let entry = entry.map_err(BundleError::io("read", &directory))?;
                let file = entry.path();
                let name = entry.file_name().to_string_lossy().into_owned();
                if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                    worklist.extend((!is_tool_data(&name)).then_some(file));
                    continue;
                }

                let in_unit = file.strip_prefix(&planned).ok().map(|inside| self.unit.absolute_path().join(inside));
                let in_source =
                    copied.as_ref().zip(file.strip_prefix(&cache).ok()).map(|(copied, inside)| copied.join(inside));
                let original = [in_unit, in_source].into_iter().flatten().find(|original| original.is_file());
                let stays = if is_internal_file(&name) {
                    false
                } else if let Some(original) = original
                    && !generated.contains(&file)
                {
                    self.admit(&file, &original)?
                } else {
                    true
                };
                if !stays {
                    fs::remove_file(&file).map_err(BundleError::io("remove", &file))?;
                }
            }
        }
        Ok(())
    }

    /// Records that `file` is a copy of `original`, and returns whether it is allowed to stay.
    fn admit(&mut self, file: &Path, original: &Path) -> Result<bool, BundleError> {
        let real = fs::canonicalize(original).map_err(BundleError::io("read", original))?;
        let written = self.unit.to_repository_path(original).unwrap_or_default();
        let name = written.rsplit('/').next().unwrap_or_default();
        let is_loaded = is_configuration_file(name) || is_found(name);

        // Terragrunt follows links.
        let Some(inside) = self.unit.to_repository_path(&real) else {
            let escapes =
                BundleError::LinkEscapes { path: written.clone(), target: real.to_string_lossy().into_owned() };
            return if is_loaded || file.starts_with(self.planned()) { Err(escapes) } else { Ok(false) };
        };

        let path = file.strip_prefix(&self.root).unwrap_or(file).to_string_lossy().into_owned();
        if self.ignore.iter().any(|rules| rules.ignores(&written) || rules.ignores(&inside)) {
            if !is_loaded {
                return Ok(false);
            }
            self.excluded.insert(path.clone());
        } else if is_found(name) && file.parent() == Some(&self.planned()) {
            self.reject_private(
                &real,
                "OpenTofu/Terraform would load a variable file automatically, so the Terragrunt unit",
            )?;
        }

        self.originals.insert(path, real);
        Ok(true)
    }

    /// Explains why a file of the checkout can be a secret, unless the repository declares it public.
    pub(crate) fn secret_reason(&self, real: &Path) -> Option<String> {
        let path = self.unit.to_repository_path(real)?;
        if !self.unit.source.is_private(real) {
            return None;
        }
        secret_reason(&[ValueOrigin::File(path)].into(), None, self.unit.source.settings())
    }

    fn reject_private(&self, real: &Path, subject: &str) -> Result<(), BundleError> {
        let advice = "To pass a secret, declare a variable and set it under the workspace's `secrets`";
        self.secret_reason(real)
            .map_or(Ok(()), |reason| Err(BundleError::unit(format!("{subject} {reason}. {advice}"))))
    }

    /// Deletes a generated backend file, and relocates the paths in any other generated file.
    fn finish_generated(&mut self, file: &Path, error: Option<String>) -> Result<(), BundleError> {
        let Ok(content) = fs::read(file) else { return Ok(()) };
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        if is_backend(&name, &content) {
            return fs::remove_file(file).map_err(BundleError::io("remove", file));
        }
        if let Some(error) = error {
            return Err(BundleError::unit(error));
        }

        let Ok(content) = String::from_utf8(content) else { return Ok(()) };
        let content = self.relocate_paths(&content, &format!("the generated file `{name}`"))?;
        fs::write(file, content).map_err(BundleError::io("write", file))
    }

    /// Replaces Terragrunt's absolute paths in `text` with relative ones, and stages the files that they name.
    pub(crate) fn relocate_paths(&mut self, text: &str, subject: &str) -> Result<String, BundleError> {
        let root = self.mirror.to_mirror_path(self.unit.source.top());
        let up = relative(&self.directory, "");
        let root = root.to_string_lossy();
        for rest in text.split(&*root).skip(1) {
            let named = normalize_path(&self.unit.source.top().join(leading_path(rest).trim_start_matches('/')));
            let existing = named.ancestors().find(|path| path.exists()).unwrap_or(&named);
            if let Some(real) = fs::canonicalize(existing).ok().filter(|real| real.is_file()) {
                self.reject_private(&real, subject)?;
            }
            self.add(existing)?;
        }

        let text = text
            .replace(&*root, &up)
            .replace(&*self.download_dir.to_string_lossy(), &relative(&self.directory, &self.staged_source));
        let scratch = self.root.ancestors().nth(2).unwrap_or(&self.root);
        if text.contains(&*scratch.file_name().unwrap_or_default().to_string_lossy()) {
            return Err(BundleError::unit(format!(
                "{subject} contains a path outside the repository, which does not exist on the runner"
            )));
        }
        Ok(text)
    }

    /// Copies a file or a directory of the repository.
    pub(crate) fn add(&mut self, original: &Path) -> Result<(), BundleError> {
        let Some(path) = self.unit.to_repository_path(original) else { return Ok(()) };
        let file = self.root.join(&path);
        let name = path.rsplit('/').next().unwrap_or_default();
        let Ok(real) = fs::canonicalize(original) else { return Ok(()) };
        let is_symlink_cycle = original
            .parent()
            .and_then(|parent| fs::canonicalize(parent).ok())
            .is_some_and(|parent| parent.starts_with(&real));
        // In the module, Terragrunt has decided what is generated and what the engine loads.
        let is_loaded = is_configuration_file(name) || is_found(name);
        let is_decided = (file.starts_with(self.planned()) && file.is_file())
            || (file.parent() == Some(&self.planned()) && is_loaded);
        if is_decided
            || is_tool_data(name)
            || is_internal_file(name)
            || name == IGNORE_FILE_NAME
            || is_symlink_cycle
            || self.originals.contains_key(&path)
        {
            return Ok(());
        }

        if real.is_dir() && real.starts_with(self.unit.source.top()) {
            for entry in fs::read_dir(original).map_err(BundleError::io("read", original))? {
                self.add(&entry.map_err(BundleError::io("read", original))?.path())?;
            }
        } else if real.is_file() && self.admit(&file, original)? {
            let result =
                fs::create_dir_all(file.parent().unwrap_or(&self.root)).and_then(|()| fs::copy(original, &file));
            result.map_err(BundleError::io("copy", original))?;
        }
        Ok(())
    }

    /// Resolves a path that Terragrunt passed to the engine. Also returns the original in the checkout, if there is
    /// one.
    pub(crate) fn find(&self, path: &str) -> (PathBuf, Option<PathBuf>) {
        let file = normalize_path(&self.planned().join(path));
        let file = file
            .strip_prefix(&self.download_dir)
            .map_or(file.clone(), |inside| self.root.join(&self.staged_source).join(inside));
        let original = match file.strip_prefix(&self.root) {
            Ok(inside) => self.originals.get(&*inside.to_string_lossy()).cloned(),
            Err(_) => Some(self.mirror.to_checkout_path(&file).unwrap_or_else(|| file.clone())),
        };
        (file, original)
    }

    /// Keeps the copies of these files of the checkout out of the bundle, unless the engine loads them itself.
    pub(crate) fn exclude(mut self, files: impl Iterator<Item = PathBuf>) -> Result<Self, BundleError> {
        let files: BTreeSet<PathBuf> = files.filter_map(|file| fs::canonicalize(file).ok()).collect();
        let is_loaded =
            |path: &str| path.rsplit('/').next().is_some_and(|name| is_configuration_file(name) || is_found(name));
        let copies = self.originals.iter().filter(|(path, original)| files.contains(*original) && !is_loaded(path));
        self.excluded.extend(copies.map(|(path, _)| path.clone()));

        let rule =
            |path: &String| format!("/{}\n", String::from_iter(path.chars().flat_map(|character| ['\\', character])));
        let file = self.root.join(IGNORE_FILE_NAME);
        fs::write(&file, String::from_iter(self.excluded.iter().map(rule))).map_err(BundleError::io("write", &file))?;
        Ok(self)
    }
}

/// Whether a file is internal to Terragrunt. Such a file can contain inputs, or paths of this machine.
fn is_internal_file(name: &str) -> bool {
    name.starts_with(".terragrunt-") || TERRAGRUNT_FILES.contains(&name)
}
