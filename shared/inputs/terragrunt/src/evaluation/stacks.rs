//! The files that `terragrunt stack generate` writes. Git usually ignores them, so the stack file decides where their
//! values come from.
//!
//! For `unit "orders" { path = "orders", values = { size = 5, token = get_env("TOKEN") } }`, the generated `size` is
//! public and `token` is not, although both are constants in `.terragrunt-stack/orders/terragrunt.values.hcl`.

use std::path::Path;

use plangate_bundle::unit_support::{EnvValue, UNIT_FILE};
use plangate_bundle::{STACK_FILE, STACK_FOLDER};
use plangate_hcl::Block;
use plangate_hcl::eval::{AbstractValue, OriginSet, ValueOrigin};

use super::{FileContext, StackBlock, UnitEvaluator, evaluate_body, normalize_path};
use crate::origin::{ACCOUNT_FUNCTION, differs_from_manual_run, is_public};
use crate::references::DEPENDENCY;
use crate::stack_files::{AUTOINCLUDE_FILE, STACK_AUTOINCLUDE_FILE, VALUES_FILE};

impl UnitEvaluator<'_> {
    /// Returns the origins of a file's content, if a stack generates the file.
    pub(super) fn generated_origins(&self, file: &Path) -> Option<OriginSet> {
        let name = file.file_name()?.to_str()?;
        if ![UNIT_FILE, STACK_FILE, AUTOINCLUDE_FILE, VALUES_FILE].contains(&name) {
            return None;
        }

        let stack_block = self.stack_block(file.parent()?)?;
        let origins = match name {
            AUTOINCLUDE_FILE => {
                stack_block.autoinclude.unwrap_or_else(|| [stale_file_origin(&self.display_path(file))].into())
            }
            // Each value carries its own origins.
            VALUES_FILE => OriginSet::new(),
            _ => stack_block.source,
        };
        Some(self.map_stack_origins(file, origins))
    }

    /// Taints each value of a values file with the origins that it has in the stack.
    pub(super) fn with_stack_origins(&self, file: &Path, values: AbstractValue) -> AbstractValue {
        let Some(stack_block) = file.parent().and_then(|directory| self.stack_block(directory)) else { return values };

        let fields = values.fields().into_iter().map(|(name, value)| {
            let current = stack_block.values.get(&name);
            let mut origins = self.map_stack_origins(file, current.all_origins());
            let is_other = current.to_json().is_some_and(|current| Some(current) != value.to_json());
            if value.can_be_present() && (is_other || !current.can_be_present()) {
                origins.insert(stale_file_origin(&self.display_path(file)));
            }
            (name, value.with_origins(origins))
        });
        AbstractValue::object(fields)
    }

    /// Maps origins in a stack file to the origins that apply to the generated `file`.
    fn map_stack_origins(&self, file: &Path, origins: OriginSet) -> OriginSet {
        let is_declared_public = is_public(&ValueOrigin::File(self.display_path(file)), self.source.settings());
        let mut counted = OriginSet::new();
        for origin in origins {
            match origin {
                // Stacks are generated for all of their workspaces at once, with the proposer's credentials.
                ValueOrigin::Account => counted.insert(ValueOrigin::Identity(ACCOUNT_FUNCTION.to_owned())),
                _ if is_declared_public && !differs_from_manual_run(&origin) => false,
                _ => counted.insert(origin),
            };
        }
        counted
    }

    fn stack_block(&self, directory: &Path) -> Option<StackBlock> {
        if let Some(known) = self.stack_blocks.borrow().get(directory) {
            return known.clone();
        }

        // A stack can read the files that it generates.
        self.stack_blocks.borrow_mut().insert(directory.to_owned(), None);
        let stack_block = self.find_stack_block(directory);
        if stack_block.as_ref().is_some_and(|stack_block| stack_block.is_in_git) {
            self.trace.borrow_mut().generated.insert(directory.to_owned());
        }
        self.stack_blocks.borrow_mut().insert(directory.to_owned(), stack_block.clone());
        stack_block
    }

    fn find_stack_block(&self, directory: &Path) -> Option<StackBlock> {
        let generated = directory.ancestors().find(|above| above.ends_with(STACK_FOLDER))?;
        let file = generated.with_file_name(STACK_FILE);
        if !file.is_file() || file.with_file_name(STACK_AUTOINCLUDE_FILE).exists() {
            return None;
        }

        let read_before = std::mem::take(&mut self.trace.borrow_mut().environment);
        let stack_block = self.load(&file).ok().and_then(|stack| {
            let mut is_left_over = true;
            for frame in stack.all() {
                let context = self.context(frame);
                for block in frame.file.body.blocks_of("unit").chain(frame.file.body.blocks_of("stack")) {
                    let path =
                        block.body.value("path").and_then(|path| context.scope().evaluate(path).to_exact_string());
                    let path = path.map(|path| normalize_path(&generated.join(path)));
                    if path.as_deref() == Some(directory) {
                        return context.stack_block(block);
                    }
                    is_left_over &= path.is_some_and(|path| !directory.starts_with(path));
                }
            }

            if is_left_over {
                let reason = format!(
                    "the Terragrunt stack no longer generates `{}`: delete that directory",
                    self.display_path(directory)
                );
                self.trace.borrow_mut().errors.insert((self.display_path(&file), reason));
            }
            None
        });

        let trace = &mut *self.trace.borrow_mut();
        for name in &trace.environment {
            if matches!(self.source.environment().get(name), EnvValue::Assigned(_)) {
                let reason = format!(
                    "the Terragrunt stack reads the environment variable `{name}`, but is generated only once for all of its \
                     workspaces: in `plangate.yaml`, remove `{name}` from `env`, and list it under `public_env`"
                );
                trace.errors.insert((self.display_path(&file), reason));
            }
        }

        trace.environment.extend(read_before);
        stack_block
    }
}

/// Returns the origin of a stale generated file. Terragrunt does not delete such files, so one can hold a secret that
/// the stack file no longer mentions.
fn stale_file_origin(file: &str) -> ValueOrigin {
    ValueOrigin::Unclear(format!("`{file}`, which its stack has not generated like this"))
}

impl FileContext<'_> {
    /// Evaluates a `unit` or `stack` block. Returns `None` if its source is unknown.
    fn stack_block(&self, block: &Block) -> Option<StackBlock> {
        let own = self.file_origins();
        let source = self.scope().evaluate(block.body.value("source")?);
        let mut origins = &source.all_origins() | &own;

        let text = source.to_partial_string();
        let start = text.known_prefix();
        let is_remote = start.contains("::") || start.contains("://") || start.contains('@') || start.contains(".com/");
        if !is_remote {
            let copied = normalize_path(&self.frame.directory.join(source.to_exact_string()?.split('?').next()?));
            // The source is neither a directory nor a URL, so the generated files can only be a committed copy.
            if !copied.is_dir() {
                return None;
            }
            let name = if block.kind == "unit" { UNIT_FILE } else { STACK_FILE };
            origins.extend(self.evaluation.private_file_origin(&copied.join(name)));
            self.evaluation.trace.borrow_mut().stack_sources.insert(copied);
        }

        let values = block.body.value("values").map(|values| self.scope().evaluate(values));
        let values = values.unwrap_or_else(|| AbstractValue::object([])).with_origins(own.clone());

        // These names are paths of other units, or are only evaluated in the generated file.
        let scope = self
            .scope()
            .with_bindings(["unit", "stack", DEPENDENCY].map(|name| (name.to_owned(), AbstractValue::unknown())));
        let mut autoinclude = origins.clone();
        for inner in block.body.blocks_of("autoinclude") {
            autoinclude.extend(evaluate_body(&scope, &inner.body).all_origins());
            for dependency in inner.body.blocks_of(DEPENDENCY) {
                autoinclude.extend(evaluate_body(&scope, &dependency.body).all_origins());
            }
        }
        let autoinclude = block.body.blocks_of("autoinclude").next().map(|_| autoinclude);

        let is_in_git = !origins.iter().any(|origin| matches!(origin, ValueOrigin::File(_)));
        Some(StackBlock { values, source: origins, autoinclude, is_in_git })
    }
}
