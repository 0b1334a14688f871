//! Makes a repository of what Terragrunt has rendered. The module is below the unit's folder, as in a checkout, and each file keeps
//! what git and `.terraformignore` say about its original.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use plangate_hcl::eval::ValueOrigin;

use super::evaluation::clean;
use super::mirror::Mirror;
use super::obstacles::is_backend;
use super::origin::doubt;
use super::unit::{Code, Unit};
use super::usage::leading_path;
use crate::building::ignore::{IGNORE_FILE_NAME, IgnoreFile};
use crate::configuration::check::relative;
use crate::configuration::config::is_configuration_file;
use crate::configuration::values::is_found;
use crate::content::names::{TERRAGRUNT_FILES, is_tool_data};
use crate::{BundleError, Limits};

/// Terragrunt's own folder has two more levels, whose names depend on the clone.
const CACHE: &str = ".terragrunt-cache";

pub(super) struct Staging<'u> {
    unit: &'u Unit,
    mirror: &'u Mirror<'u>,
    ignore: Vec<IgnoreFile>,
    pub(super) top: PathBuf,
    /// The module's folder, relative to the top.
    pub(super) folder: String,
    /// Where Terragrunt has put the source, and where that is now.
    moved: (PathBuf, String),
    /// The real file of the checkout for each file that has one, by its path.
    pub(super) originals: BTreeMap<String, PathBuf>,
    /// The files that stay out. If the configuration needs one, the bundle is refused.
    excluded: BTreeSet<String>,
}

impl<'u> Staging<'u> {
    /// Takes the source out of `cache`, in which Terragrunt has planned the folder `planned`.
    pub(super) fn new(
        unit: &'u Unit,
        mirror: &'u Mirror<'u>,
        (cache, planned): (&Path, &Path),
        top: PathBuf,
        limits: &Limits,
    ) -> Result<Self, BundleError> {
        let names =
            planned.strip_prefix(cache).ok().and_then(Path::to_str).map(|inside| Vec::from_iter(inside.split('/')));
        let Some([clone, source, module @ ..]) = names.as_deref() else {
            return Err(BundleError::unit(
                "Terragrunt has not copied the unit into its cache: install Terragrunt 1.0 or later",
            ));
        };
        let moved = (cache.join(clone).join(source), unit.source.tree().in_planned(CACHE));
        let folder = [&[moved.1.as_str()], module].concat().join("/");
        fs::create_dir_all(top.join(unit.folder()))
            .and_then(|()| fs::rename(&moved.0, top.join(&moved.1)))
            .map_err(BundleError::io("move", &moved.0))?;
        let ignore = IgnoreFile::all(unit.source.top(), unit.folder(), limits)?;
        let mut staging =
            Self { unit, mirror, ignore, top, folder, moved, originals: BTreeMap::new(), excluded: BTreeSet::new() };
        let generated = unit.generated().into_iter().filter_map(|(name, path, contents)| {
            Some((clean(&staging.planned().join(path?)), unit.refused_file(&name, &contents)))
        });
        // Of two blocks for one file, the one with a refusal counts.
        let generated = BTreeMap::from_iter(BTreeSet::from_iter(generated));
        staging.trace(&generated.keys().cloned().collect())?;
        generated.into_iter().try_for_each(|(file, refusal)| staging.finish_generated(&file, refusal))?;
        Ok(staging)
    }

    pub(super) fn planned(&self) -> PathBuf {
        self.top.join(&self.folder)
    }

    /// Finds the original of each file, and removes Terragrunt's own.
    fn trace(&mut self, generated: &BTreeSet<PathBuf>) -> Result<(), BundleError> {
        let copied = if let Code::Local(copied, _) = self.unit.code() { Some(copied) } else { None };
        let (cache, planned) = (self.top.join(&self.moved.1), self.planned());
        let mut open = vec![cache.clone()];
        while let Some(folder) = open.pop() {
            for entry in fs::read_dir(&folder).map_err(BundleError::io("read", &folder))? {
                let entry = entry.map_err(BundleError::io("read", &folder))?;
                let (file, name) = (entry.path(), entry.file_name().to_string_lossy().into_owned());
                if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                    open.extend((!is_tool_data(&name)).then_some(file));
                    continue;
                }
                let in_unit = file.strip_prefix(&planned).ok().map(|inside| self.unit.disk().join(inside));
                let in_source =
                    copied.as_ref().zip(file.strip_prefix(&cache).ok()).map(|(copied, inside)| copied.join(inside));
                let original = [in_unit, in_source].into_iter().flatten().find(|original| original.is_file());
                let stays = !is_terragrunts(&name)
                    && original
                        .filter(|_| !generated.contains(&file))
                        .map_or(Ok(true), |original| self.admit(&file, &original))?;
                if !stays {
                    fs::remove_file(&file).map_err(BundleError::io("remove", &file))?;
                }
            }
        }
        Ok(())
    }

    /// Notes that `file` is a copy of `original`. Returns whether it may be there.
    fn admit(&mut self, file: &Path, original: &Path) -> Result<bool, BundleError> {
        let real = fs::canonicalize(original).map_err(BundleError::io("read", original))?;
        let written = self.unit.in_repository(original).unwrap_or_default();
        let name = written.rsplit('/').next().unwrap_or_default();
        let is_loaded = is_configuration_file(name) || is_found(name);
        // Terragrunt follows links.
        let Some(inside) = self.unit.in_repository(&real) else {
            let escapes =
                BundleError::LinkEscapes { path: written.clone(), target: real.to_string_lossy().into_owned() };
            return if is_loaded || file.starts_with(self.planned()) { Err(escapes) } else { Ok(false) };
        };
        let path = file.strip_prefix(&self.top).unwrap_or(file).to_string_lossy().into_owned();
        if self.ignore.iter().any(|rules| rules.ignores(&written) || rules.ignores(&inside)) {
            if !is_loaded {
                return Ok(false);
            }
            self.excluded.insert(path.clone());
        } else if is_found(name) && file.parent() == Some(&self.planned()) {
            self.refuse_private(&real, "the engine would load a variable file, and so the unit")?;
        }
        self.originals.insert(path, real);
        Ok(true)
    }

    /// Why the real file of the checkout can be a secret, unless the repository declares it public.
    pub(super) fn doubt(&self, real: &Path) -> Option<String> {
        let path = self.unit.in_repository(real).filter(|_| self.unit.source.is_private(real))?;
        doubt(&[ValueOrigin::File(path)].into(), None, self.unit.source.settings())
    }

    fn refuse_private(&self, real: &Path, what: &str) -> Result<(), BundleError> {
        let next = "A secret needs a variable, and `secrets` of the workspace";
        self.doubt(real).map_or(Ok(()), |doubt| Err(BundleError::unit(format!("{what} {doubt}. {next}"))))
    }

    /// Leaves out a backend, and gives any other generated file the paths of the bundle.
    fn finish_generated(&mut self, file: &Path, refusal: Option<String>) -> Result<(), BundleError> {
        let Ok(content) = fs::read(file) else { return Ok(()) };
        let name = file.file_name().unwrap_or_default().to_string_lossy();
        if is_backend(&name, &content) {
            return fs::remove_file(file).map_err(BundleError::io("remove", file));
        }
        refusal.map_or(Ok(()), |refusal| Err(BundleError::unit(refusal)))?;
        let Ok(content) = String::from_utf8(content) else { return Ok(()) };
        let content = self.relocated(&content, &format!("the generated file `{name}`"))?;
        fs::write(file, content).map_err(BundleError::io("write", file))
    }

    /// `text` with relative paths in place of those that Terragrunt had. The files that they name are added.
    pub(super) fn relocated(&mut self, text: &str, what: &str) -> Result<String, BundleError> {
        let (top, up) = (self.mirror.path(self.unit.source.top()), relative(&self.folder, ""));
        let top = top.to_string_lossy();
        for rest in text.split(&*top).skip(1) {
            let named = clean(&self.unit.source.top().join(leading_path(rest).trim_start_matches('/')));
            let existing = named.ancestors().find(|path| path.exists()).unwrap_or(&named);
            if let Some(real) = fs::canonicalize(existing).ok().filter(|real| real.is_file()) {
                self.refuse_private(&real, what)?;
            }
            self.add(existing)?;
        }
        let text =
            text.replace(&*top, &up).replace(&*self.moved.0.to_string_lossy(), &relative(&self.folder, &self.moved.1));
        let scratch = self.top.ancestors().nth(2).unwrap_or(&self.top);
        if text.contains(&*scratch.file_name().unwrap_or_default().to_string_lossy()) {
            return Err(BundleError::unit(format!(
                "{what} has a path outside of the repository, which the runner lacks"
            )));
        }
        Ok(text)
    }

    /// Copies a file or a folder of the repository.
    pub(super) fn add(&mut self, original: &Path) -> Result<(), BundleError> {
        let Some(path) = self.unit.in_repository(original) else { return Ok(()) };
        let (file, name) = (self.top.join(&path), path.rsplit('/').next().unwrap_or_default());
        let Ok(real) = fs::canonicalize(original) else { return Ok(()) };
        let is_endless = original
            .parent()
            .and_then(|parent| fs::canonicalize(parent).ok())
            .is_some_and(|parent| parent.starts_with(&real));
        if is_tool_data(name)
            || is_terragrunts(name)
            || name == IGNORE_FILE_NAME
            || is_endless
            || self.originals.contains_key(&path)
        {
            return Ok(());
        }
        if real.is_dir() && real.starts_with(self.unit.source.top()) {
            for entry in fs::read_dir(original).map_err(BundleError::io("read", original))? {
                self.add(&entry.map_err(BundleError::io("read", original))?.path())?;
            }
        } else if real.is_file() && self.admit(&file, original)? {
            let made = fs::create_dir_all(file.parent().unwrap_or(&self.top)).and_then(|()| fs::copy(original, &file));
            made.map_err(BundleError::io("copy", original))?;
        }
        Ok(())
    }

    /// A file that Terragrunt has named to the engine, and its original in the checkout if it has one.
    pub(super) fn find(&self, path: &str) -> (PathBuf, Option<PathBuf>) {
        let file = clean(&self.planned().join(path));
        let file =
            file.strip_prefix(&self.moved.0).map_or(file.clone(), |inside| self.top.join(&self.moved.1).join(inside));
        let original = match file.strip_prefix(&self.top) {
            Ok(inside) => self.originals.get(&*inside.to_string_lossy()).cloned(),
            Err(_) => Some(self.mirror.original(&file).unwrap_or_else(|| file.clone())),
        };
        (file, original)
    }

    /// Keeps the copies of these files of the checkout out of the bundle, unless the engine loads them itself.
    pub(super) fn exclude(mut self, files: impl Iterator<Item = PathBuf>) -> Result<Self, BundleError> {
        let files: BTreeSet<PathBuf> = files.filter_map(|file| fs::canonicalize(file).ok()).collect();
        let is_loaded =
            |path: &str| path.rsplit('/').next().is_some_and(|name| is_configuration_file(name) || is_found(name));
        let copies = self.originals.iter().filter(|(path, original)| files.contains(*original) && !is_loaded(path));
        self.excluded.extend(copies.map(|(path, _)| path.clone()));
        let rule = |path: &String| format!("/{}\n", String::from_iter(path.chars().flat_map(|letter| ['\\', letter])));
        let file = self.top.join(IGNORE_FILE_NAME);
        fs::write(&file, String::from_iter(self.excluded.iter().map(rule))).map_err(BundleError::io("write", &file))?;
        Ok(self)
    }
}

/// Whether a file is only for Terragrunt. It can have inputs, or paths of this machine.
fn is_terragrunts(name: &str) -> bool {
    name.starts_with(".terragrunt-") || TERRAGRUNT_FILES.contains(&name)
}
