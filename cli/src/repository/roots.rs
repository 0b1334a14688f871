//! Separates the root modules of a repository from its modules and shared files.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use plangate_bundle::{Limits, Outline, STACK_FILE, Source, Usage};

/// What a folder with configuration is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Role {
    /// A unit, or a folder with a backend, a state or providers. Also one that cannot be read, so that its error is shown.
    Root,
    /// Another folder calls it as a module, or includes its `terragrunt.hcl`.
    Called,
    /// Nothing calls it, but it is a module or has files for other folders.
    Library,
    /// It has no sign of either.
    Unclear,
}

/// How the folders of a repository use each other.
#[derive(Debug)]
pub(crate) struct Roles {
    top: PathBuf,
    /// The folders that can be read.
    outlines: BTreeMap<String, Outline>,
    called: BTreeSet<String>,
    /// The files to which other folders have links.
    linked: BTreeSet<String>,
    /// The files that units read.
    read_by_units: BTreeSet<String>,
    /// The folders of which stacks make their units.
    stack_sources: BTreeSet<String>,
}

impl Roles {
    pub(crate) fn new(top: &Path) -> Self {
        Self {
            top: top.to_owned(),
            outlines: BTreeMap::new(),
            called: BTreeSet::new(),
            linked: BTreeSet::new(),
            read_by_units: BTreeSet::new(),
            stack_sources: BTreeSet::new(),
        }
    }

    /// Adds a folder, with what it uses.
    pub(crate) fn add(&mut self, source: &Source, usage: &Usage, limits: &Limits) {
        if let Ok(outline) = Outline::read(source, limits) {
            self.outlines.insert(source.folder().to_owned(), outline);
        }
        self.called.extend(usage.modules.iter().chain(&usage.included_units).cloned());
        self.stack_sources.extend(usage.stack_sources.iter().cloned());
        self.linked.extend(usage.files.iter().cloned());
        self.read_by_units.extend(usage.read_by_terragrunt().iter().cloned());
    }

    /// Whether a unit reads this file.
    pub(crate) fn is_read_by_unit(&self, file: &str) -> bool {
        self.read_by_units.contains(file)
    }

    /// Whether any folder names a backend. Then one without is probably no root module.
    pub(crate) fn has_backends(&self) -> bool {
        self.outlines.values().any(|outline| outline.has_backend)
    }

    /// The role of a folder, once all have been added.
    pub(crate) fn of(&self, folder: &str) -> Role {
        if self.called.contains(folder) {
            return Role::Called;
        }
        let Some(outline) = self.outlines.get(folder) else { return Role::Root };
        let has = |name: &str| self.top.join(folder).join(name).exists();
        // A stack is planned through the units that it generates.
        if has(STACK_FILE) || self.stack_sources.contains(folder) {
            return Role::Library;
        }
        if outline.files.is_empty()
            || ["terragrunt.hcl", "terraform.tfstate", "terraform.tfstate.d"].into_iter().any(has)
        {
            return Role::Root;
        }
        let is_generated_from = outline.files.iter().any(|file| self.read_by_units.contains(file));
        let is_linked = outline.files.iter().all(|file| self.linked.contains(file));
        // `common/backend.tf` is shared. But `production/main.tf` belongs to a root module, even if `staging` links to it.
        if (is_generated_from || is_linked) && !outline.has_resources {
            return Role::Library;
        }
        if outline.has_backend {
            return Role::Root;
        }
        if is_generated_from || folder.split('/').any(|name| name == "modules" || name.starts_with('.')) {
            return Role::Library;
        }
        if outline.has_providers { Role::Root } else { Role::Unclear }
    }
}
