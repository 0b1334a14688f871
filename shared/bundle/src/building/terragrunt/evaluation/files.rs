//! The functions that read files, and which files can be secrets.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use plangate_hcl::eval::{AbstractValue, EvalScope, ValueOrigin};
use plangate_hcl::{Expression, parse, parse_template};

use super::{Evaluation, InFile, body_value, clean};
use crate::configuration::values::is_json;
use crate::content::names::{Disposition, UNIT_FILE, fate, is_tool_data};

impl Evaluation<'_> {
    /// The origin of a file's content, unless it is an ordinary file of the repository.
    pub(super) fn private(&self, path: &Path) -> Option<ValueOrigin> {
        let real = fs::canonicalize(path).ok()?;
        let origin = self.source.is_private(&real).then(|| ValueOrigin::File(self.shown(path)))?;
        self.found.borrow_mut().private.insert(path.to_owned(), origin.clone());
        Some(origin)
    }
}

impl InFile<'_> {
    /// The content of the file at `path`, relative to `base`. It is missing if the file is.
    pub(super) fn content(&self, base: &Path, path: &AbstractValue, line: usize) -> AbstractValue {
        let Some(file) = self.locate(base, path) else { return self.any_file(base, path, line) };
        let is_small = fs::metadata(&file)
            .ok()
            .map(|found| found.is_file() && found.len() <= self.evaluation.limits.configuration_file_bytes);
        let content = match is_small {
            Some(true) => {
                fs::read_to_string(&file).map_or_else(|_| AbstractValue::unknown(), AbstractValue::from_string)
            }
            Some(false) => AbstractValue::unknown(),
            None => AbstractValue::failure(),
        };
        if is_small.is_none() {
            self.evaluation.found.borrow_mut().absent.insert(file.clone());
        }
        content.with_origins(self.evaluation.private(&file))
    }

    /// Names a file only if its path is no secret itself.
    fn file_origin(&self, file: &Path, path: &AbstractValue, line: usize) -> ValueOrigin {
        if file.exists() || path.all_origins().is_empty() {
            ValueOrigin::File(self.evaluation.shown(file))
        } else {
            self.unclear("a file that does not exist", line)
        }
    }

    /// Notes a known path as read.
    pub(super) fn locate(&self, base: &Path, path: &AbstractValue) -> Option<PathBuf> {
        let path = path.to_exact_string()?;
        let home = path.strip_prefix("~/").zip(std::env::home_dir()).map(|(rest, home)| home.join(rest));
        let file = clean(&home.unwrap_or_else(|| base.join(path)));
        self.evaluation.found.borrow_mut().read.insert(file.clone());
        Some(file)
    }

    /// The content of any file that a path with gaps can mean.
    fn any_file(&self, base: &Path, path: &AbstractValue, line: usize) -> AbstractValue {
        if !path.can_be_present() {
            return AbstractValue::failure();
        }
        let text = path.to_partial_string();
        let start = text.known_prefix();
        let end = text.known_suffix();
        let folder = clean(&base.join(start.rsplit_once('/').map_or("", |(folder, _)| folder)));
        if start.is_empty()
            || start.starts_with('~')
            || end.contains("..")
            || !folder.starts_with(self.evaluation.source.top())
        {
            self.evaluation.found.borrow_mut().read.insert(self.evaluation.source.top().to_owned());
            return AbstractValue::unknown().with_origins([self.unclear("a file with an unknown path", line)]);
        }
        self.evaluation.found.borrow_mut().read.insert(folder.clone());
        let (mut open, mut any) = (vec![folder], AbstractValue::unknown());
        while let Some(folder) = open.pop() {
            for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
                let (file, name) = (entry.path(), entry.file_name().to_string_lossy().into_owned());
                if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                    open.extend((!is_tool_data(&name) && fate(&name) == Disposition::Keep).then_some(file));
                } else if file.to_string_lossy().ends_with(end) {
                    any = any.with_origins(self.evaluation.private(&file));
                }
            }
        }
        any
    }

    pub(super) fn decrypted(&self, path: &AbstractValue, line: usize) -> AbstractValue {
        self.evaluation.found.borrow_mut().needs_credentials = true;
        AbstractValue::unknown().with_origins([match self.locate(&self.frame.folder, path) {
            Some(file) => self.file_origin(&file, path, line),
            None => self.unclear("an encrypted file with an unknown path", line),
        }])
    }

    /// The result of `read_tfvars_file`, which is JSON.
    pub(super) fn variable_file(&self, path: &AbstractValue, line: usize) -> AbstractValue {
        let content = self.content(&self.frame.folder, path, line);
        let Some(text) = content.to_exact_string().filter(|_| !is_json(path.to_partial_string().known_suffix())) else {
            return content;
        };
        let values = parse(text.as_bytes()).ok().and_then(|body| body_value(&self.scope(), &body).to_json());
        values
            .map(|values| AbstractValue::from_string(values.to_string()))
            .unwrap_or_else(AbstractValue::unknown)
            .with_origins(content.all_origins())
    }

    pub(super) fn rendered(
        &self,
        scope: &EvalScope<Self>,
        path: &AbstractValue,
        names: &AbstractValue,
        line: usize,
    ) -> AbstractValue {
        let content = self.content(self.frame.own_folder(), path, line);
        let Some(template) = content.to_exact_string().and_then(|text| parse_template(text.as_bytes(), line).ok())
        else {
            return AbstractValue::unknown()
                .with_origins(content.all_origins())
                .with_origins([self.unclear("a template that cannot be read", line)]);
        };
        let mut used = BTreeMap::new();
        template.visit(&mut |part| {
            if let Expression::Variable(name) = part {
                used.insert(name.clone(), names.get(name));
            }
        });
        scope.without_bindings().with_bindings(used).evaluate(&template).with_origins(content.all_origins())
    }

    pub(super) fn other_configuration(
        &self,
        path: &AbstractValue,
        default: Option<&AbstractValue>,
        line: usize,
    ) -> AbstractValue {
        let Some(mut file) = self.locate(&self.frame.folder, path) else {
            if path.can_be_present() {
                let why = "plangate cannot tell which file `read_terragrunt_config` reads: make its path of texts, local values and `get_env`";
                self.evaluation.found.borrow_mut().refusals.insert((self.place(line), why.to_owned()));
            }
            return AbstractValue::failure();
        };
        if file.is_dir() {
            file.push(UNIT_FILE);
        }
        if !file.is_file() {
            self.evaluation.found.borrow_mut().absent.insert(file);
            return default.cloned().unwrap_or_else(AbstractValue::failure);
        }
        self.evaluation.configuration(&file).unwrap_or_else(|error| {
            self.evaluation.found.borrow_mut().refusals.insert((self.place(line), error.to_string()));
            AbstractValue::unknown()
        })
    }

    pub(super) fn found_above(&self, name: &str, default: Option<&AbstractValue>) -> AbstractValue {
        let found = &mut self.evaluation.found.borrow_mut();
        for file in self.frame.folder.ancestors().skip(1).map(|folder| clean(&folder.join(name))) {
            let exists = file.exists();
            if exists && !file.starts_with(self.evaluation.root) {
                let why =
                    format!("`find_in_parent_folders` finds `{}`, which is not in the repository", file.display());
                found.refusals.insert((self.evaluation.shown(&self.frame.file.path), why));
            }
            if exists {
                return AbstractValue::from_string(&*file.to_string_lossy());
            }
            found.read.insert(file);
        }
        found.not_found.insert(name.to_owned());
        default.cloned().unwrap_or_else(AbstractValue::failure)
    }

    pub(super) fn exists(&self, path: &AbstractValue) -> AbstractValue {
        self.locate(self.frame.own_folder(), path)
            .map_or_else(AbstractValue::unknown, |file| AbstractValue::from_bool(file.exists()))
    }
}
