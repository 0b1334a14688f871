//! The files that `terragrunt stack generate` writes. Git usually ignores them, so the stack file decides where their values come from.
//!
//! For `unit "orders" { path = "orders", values = { size = 5, token = get_env("TOKEN") } }`, the generated `size` is public and
//! `token` is not, although both are constants in `.terragrunt-stack/orders/terragrunt.values.hcl`.

use std::path::Path;

use plangate_hcl::Block;
use plangate_hcl::eval::{AbstractValue, OriginSet, ValueOrigin};

use super::{Evaluation, InFile, body_value, clean};
use crate::building::environment::EnvValue;
use crate::building::terragrunt::origin::{ACCOUNT_FUNCTION, differs_from_by_hand, is_public};
use crate::building::terragrunt::references::DEPENDENCY;
use crate::content::names::{
    AUTOINCLUDE_FILE, STACK_AUTOINCLUDE_FILE, STACK_FILE, STACK_FOLDER, UNIT_FILE, VALUES_FILE,
};

/// What the block of a stack puts into the folder that it generates.
#[derive(Clone)]
pub(super) struct Generator {
    /// Its `values`.
    values: AbstractValue,
    /// The origins of its `source`, and of the file that is copied from there.
    source: OriginSet,
    /// Those of its `autoinclude`, if it has one.
    autoinclude: Option<OriginSet>,
    /// Whether a change of the repository shows each change of the stack file and of a local source.
    is_in_git: bool,
}

impl Evaluation<'_> {
    /// The origins of the content of a file, if a stack generates it.
    pub(super) fn generated_origins(&self, file: &Path) -> Option<OriginSet> {
        let name = file.file_name()?.to_str()?;
        if ![UNIT_FILE, STACK_FILE, AUTOINCLUDE_FILE, VALUES_FILE].contains(&name) {
            return None;
        }
        let generator = self.generator(file.parent()?)?;
        Some(self.of_generated(
            file,
            match name {
                AUTOINCLUDE_FILE => generator.autoinclude.unwrap_or_else(|| [leftover(&self.shown(file))].into()),
                // Each value has its own.
                VALUES_FILE => OriginSet::new(),
                _ => generator.source,
            },
        ))
    }

    /// The content of a values file, each value with the origins that it has in the stack.
    pub(super) fn with_stack_origins(&self, file: &Path, values: AbstractValue) -> AbstractValue {
        let Some(generator) = file.parent().and_then(|folder| self.generator(folder)) else { return values };
        let fields = values.fields().into_iter().map(|(name, value)| {
            let current = generator.values.get(&name);
            let mut origins = self.of_generated(file, current.all_origins());
            let is_other = current.to_json().is_some_and(|current| Some(current) != value.to_json());
            if value.can_be_present() && (is_other || !current.can_be_present()) {
                origins.insert(leftover(&self.shown(file)));
            }
            (name, value.with_origins(origins))
        });
        AbstractValue::object(fields)
    }

    /// The origins as they count for a generated file.
    fn of_generated(&self, file: &Path, origins: OriginSet) -> OriginSet {
        let is_declared_public = is_public(&ValueOrigin::File(self.shown(file)), self.source.settings());
        let mut counted = OriginSet::new();
        for origin in origins {
            match origin {
                // Stacks are generated for all of their workspaces at once, with the proposer's credentials.
                ValueOrigin::Account => counted.insert(ValueOrigin::Identity(ACCOUNT_FUNCTION.to_owned())),
                _ if is_declared_public && !differs_from_by_hand(&origin) => false,
                _ => counted.insert(origin),
            };
        }
        counted
    }

    fn generator(&self, folder: &Path) -> Option<Generator> {
        if let Some(known) = self.generators.borrow().get(folder) {
            return known.clone();
        }
        // A stack can read the files that it generates.
        self.generators.borrow_mut().insert(folder.to_owned(), None);
        let generator = self.find_generator(folder);
        if generator.as_ref().is_some_and(|generator| generator.is_in_git) {
            self.found.borrow_mut().generated.insert(folder.to_owned());
        }
        self.generators.borrow_mut().insert(folder.to_owned(), generator.clone());
        generator
    }

    fn find_generator(&self, folder: &Path) -> Option<Generator> {
        let generated = folder.ancestors().find(|above| above.ends_with(STACK_FOLDER))?;
        let file = generated.with_file_name(STACK_FILE);
        if !file.is_file() || file.with_file_name(STACK_AUTOINCLUDE_FILE).exists() {
            return None;
        }
        let read_before = std::mem::take(&mut self.found.borrow_mut().environment);
        let generator = self.open(&file).ok().and_then(|stack| {
            let mut is_left_over = true;
            for frame in stack.all() {
                let in_file = self.in_file(frame);
                for block in frame.file.body.blocks_of("unit").chain(frame.file.body.blocks_of("stack")) {
                    let path =
                        block.body.value("path").and_then(|path| in_file.scope().evaluate(path).to_exact_string());
                    let path = path.map(|path| clean(&generated.join(path)));
                    if path.as_deref() == Some(folder) {
                        return in_file.generator(block);
                    }
                    is_left_over &= path.is_some_and(|path| !folder.starts_with(path));
                }
            }
            if is_left_over {
                let why = format!("the stack no longer generates `{}`: delete that folder", self.shown(folder));
                self.found.borrow_mut().refusals.insert((self.shown(&file), why));
            }
            None
        });
        let found = &mut *self.found.borrow_mut();
        for name in &found.environment {
            if matches!(self.source.environment().get(name), EnvValue::Assigned(_)) {
                let why = format!(
                    "the stack reads `{name}`, and is generated once for all of its workspaces: take `{name}` out of `env`, and list it under `public_env`"
                );
                found.refusals.insert((self.shown(&file), why));
            }
        }
        found.environment.extend(read_before);
        generator
    }
}

/// Terragrunt does not delete what a stack has generated before. That can be a secret of which the stack file no longer shows anything.
fn leftover(file: &str) -> ValueOrigin {
    ValueOrigin::Unclear(format!("`{file}`, which its stack has not generated like this"))
}

impl InFile<'_> {
    /// `None` if the source of the block is unknown.
    fn generator(&self, block: &Block) -> Option<Generator> {
        let own = self.file_origins();
        let source = self.scope().evaluate(block.body.value("source")?);
        let mut origins = &source.all_origins() | &own;
        let text = source.to_partial_string();
        let start = text.known_prefix();
        let is_remote = start.contains("::") || start.contains("://") || start.contains('@') || start.contains(".com/");
        if !is_remote {
            let copied = clean(&self.frame.folder.join(source.to_exact_string()?.split('?').next()?));
            // Only a committed copy of a source that is neither there nor an address could exist.
            if !copied.is_dir() {
                return None;
            }
            let name = if block.kind == "unit" { UNIT_FILE } else { STACK_FILE };
            origins.extend(self.evaluation.private(&copied.join(name)));
            self.evaluation.found.borrow_mut().stack_sources.insert(copied);
        }
        let values = block.body.value("values").map(|values| self.scope().evaluate(values));
        let values = values.unwrap_or_else(|| AbstractValue::object([])).with_origins(own.clone());

        // These names are paths of other units, or are only evaluated in the generated file.
        let scope = self
            .scope()
            .with_bindings(["unit", "stack", DEPENDENCY].map(|name| (name.to_owned(), AbstractValue::unknown())));
        let mut autoinclude = origins.clone();
        for inner in block.body.blocks_of("autoinclude") {
            autoinclude.extend(body_value(&scope, &inner.body).all_origins());
            for dependency in inner.body.blocks_of(DEPENDENCY) {
                autoinclude.extend(body_value(&scope, &dependency.body).all_origins());
            }
        }
        let autoinclude = block.body.blocks_of("autoinclude").next().map(|_| autoinclude);
        let is_in_git = !origins.iter().any(|origin| matches!(origin, ValueOrigin::File(_)));
        Some(Generator { values, source: origins, autoinclude, is_in_git })
    }
}
