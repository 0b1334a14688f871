//! Terragrunt's file functions, and the origins of file contents.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use plangate_bundle::unit_support::{UNIT_FILE, is_bundled, is_json, is_tool_data};
use plangate_hcl::eval::{AbstractValue, EvalScope, ValueOrigin};
use plangate_hcl::{Expression, parse, parse_template};

use super::{FileContext, UnitEvaluator, evaluate_body, normalize_path};

impl UnitEvaluator<'_> {
    /// Returns the origin of a file that can contain secrets, or `None` for an ordinary file of the repository.
    pub(super) fn private_file_origin(&self, path: &Path) -> Option<ValueOrigin> {
        let real = fs::canonicalize(path).ok()?;
        let origin = self.source.is_private(&real).then(|| ValueOrigin::File(self.display_path(path)))?;
        self.trace.borrow_mut().private.insert(path.to_owned(), origin.clone());
        Some(origin)
    }
}

impl FileContext<'_> {
    /// Reads the file at `path`, relative to `base`. A missing file gives a failure value.
    pub(super) fn read_file(&self, base: &Path, path: &AbstractValue, line: usize) -> AbstractValue {
        let Some(file) = self.locate(base, path) else { return self.read_any_matching_file(base, path, line) };
        let is_small = fs::metadata(&file)
            .ok()
            .map(|metadata| metadata.is_file() && metadata.len() <= self.evaluation.limits.configuration_file_bytes);
        let content = match is_small {
            Some(true) => {
                fs::read_to_string(&file).map_or_else(|_| AbstractValue::unknown(), AbstractValue::from_string)
            }
            Some(false) => AbstractValue::unknown(),
            None => AbstractValue::failure(),
        };

        if is_small.is_none() {
            self.evaluation.trace.borrow_mut().absent.insert(file.clone());
        }
        content.with_origins(self.evaluation.private_file_origin(&file))
    }

    /// Returns an origin that names the file, unless the path itself could be a secret.
    fn file_origin(&self, file: &Path, path: &AbstractValue, line: usize) -> ValueOrigin {
        if file.exists() || path.all_origins().is_empty() {
            ValueOrigin::File(self.evaluation.display_path(file))
        } else {
            self.unclear_origin("a file that does not exist", line)
        }
    }

    /// Resolves a fully known path, and records it as read.
    pub(super) fn locate(&self, base: &Path, path: &AbstractValue) -> Option<PathBuf> {
        let path = path.to_exact_string()?;
        let home = path.strip_prefix("~/").zip(std::env::home_dir()).map(|(rest, home)| home.join(rest));
        let file = normalize_path(&home.unwrap_or_else(|| base.join(path)));
        self.evaluation.trace.borrow_mut().read.insert(file.clone());
        Some(file)
    }

    /// Returns an unknown value with the origins of every file that a partially known path can match.
    fn read_any_matching_file(&self, base: &Path, path: &AbstractValue, line: usize) -> AbstractValue {
        if !path.can_be_present() {
            return AbstractValue::failure();
        }

        let text = path.to_partial_string();
        let start = text.known_prefix();
        let end = text.known_suffix();
        let directory = normalize_path(&base.join(start.rsplit_once('/').map_or("", |(directory, _)| directory)));
        if start.is_empty()
            || start.starts_with('~')
            || end.contains("..")
            || !directory.starts_with(self.evaluation.source.top())
        {
            self.evaluation.trace.borrow_mut().read.insert(self.evaluation.source.top().to_owned());
            return AbstractValue::unknown().with_origins([self.unclear_origin("a file with an unknown path", line)]);
        }

        self.evaluation.trace.borrow_mut().read.insert(directory.clone());
        let mut worklist = vec![directory];
        let mut any = AbstractValue::unknown();
        while let Some(directory) = worklist.pop() {
            for entry in fs::read_dir(directory).into_iter().flatten().flatten() {
                let file = entry.path();
                let name = entry.file_name().to_string_lossy().into_owned();
                if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
                    worklist.extend((!is_tool_data(&name) && is_bundled(&name)).then_some(file));
                } else if file.to_string_lossy().ends_with(end) {
                    any = any.with_origins(self.evaluation.private_file_origin(&file));
                }
            }
        }

        any
    }

    pub(super) fn sops_decrypt_file(&self, path: &AbstractValue, line: usize) -> AbstractValue {
        self.evaluation.trace.borrow_mut().needs_credentials = true;
        AbstractValue::unknown().with_origins([match self.locate(&self.frame.directory, path) {
            Some(file) => self.file_origin(&file, path, line),
            None => self.unclear_origin("an encrypted file with an unknown path", line),
        }])
    }

    /// Evaluates `read_tfvars_file`, which returns a JSON string.
    pub(super) fn read_tfvars_file(&self, path: &AbstractValue, line: usize) -> AbstractValue {
        let content = self.read_file(&self.frame.directory, path, line);
        let Some(text) = content.to_exact_string() else { return content };
        if is_json(path.to_partial_string().known_suffix()) {
            return content;
        }

        let values = parse(text.as_bytes()).ok().and_then(|body| evaluate_body(&self.scope(), &body).to_json());
        values
            .map(|values| AbstractValue::from_string(values.to_string()))
            .unwrap_or_else(AbstractValue::unknown)
            .with_origins(content.all_origins())
    }

    pub(super) fn templatefile(
        &self,
        scope: &EvalScope<Self>,
        path: &AbstractValue,
        names: &AbstractValue,
        line: usize,
    ) -> AbstractValue {
        let content = self.read_file(self.frame.own_directory(), path, line);
        let Some(template) = content.to_exact_string().and_then(|text| parse_template(text.as_bytes(), line).ok())
        else {
            return AbstractValue::unknown()
                .with_origins(content.all_origins())
                .with_origins([self.unclear_origin("a template that cannot be read", line)]);
        };

        let mut used = BTreeMap::new();
        template.visit(&mut |part| {
            if let Expression::Variable(name) = part {
                used.insert(name.clone(), names.get(name));
            }
        });

        scope.without_bindings().with_bindings(used).evaluate(&template).with_origins(content.all_origins())
    }

    pub(super) fn read_terragrunt_config(
        &self,
        path: &AbstractValue,
        default: Option<&AbstractValue>,
        line: usize,
    ) -> AbstractValue {
        let Some(mut file) = self.locate(&self.frame.directory, path) else {
            if path.can_be_present() {
                let reason = "plangate cannot determine which file `read_terragrunt_config` reads: build its path only from string \
                    literals, locals and `get_env`";
                self.evaluation.trace.borrow_mut().errors.insert((self.location(line), reason.to_owned()));
            }
            return AbstractValue::failure();
        };

        if file.is_dir() {
            file.push(UNIT_FILE);
        }
        if !file.is_file() {
            self.evaluation.trace.borrow_mut().absent.insert(file);
            return default.cloned().unwrap_or_else(AbstractValue::failure);
        }

        self.evaluation.load_configuration(&file).unwrap_or_else(|error| {
            self.evaluation.trace.borrow_mut().errors.insert((self.location(line), error.to_string()));
            AbstractValue::unknown()
        })
    }

    pub(super) fn find_in_parent_folders(&self, name: &str, default: Option<&AbstractValue>) -> AbstractValue {
        let trace = &mut self.evaluation.trace.borrow_mut();
        for file in self.frame.directory.ancestors().skip(1).map(|directory| normalize_path(&directory.join(name))) {
            let exists = file.exists();
            if exists && !file.starts_with(self.evaluation.root) {
                let reason =
                    format!("`find_in_parent_folders` finds `{}`, which is not in the repository", file.display());
                trace.errors.insert((self.evaluation.display_path(&self.frame.file.path), reason));
            }
            if exists {
                return AbstractValue::from_string(&*file.to_string_lossy());
            }
            trace.read.insert(file);
        }

        trace.not_found.insert(name.to_owned());
        default.cloned().unwrap_or_else(AbstractValue::failure)
    }

    pub(super) fn fileexists(&self, path: &AbstractValue) -> AbstractValue {
        self.locate(self.frame.own_directory(), path)
            .map_or_else(AbstractValue::unknown, |file| AbstractValue::from_bool(file.exists()))
    }
}
