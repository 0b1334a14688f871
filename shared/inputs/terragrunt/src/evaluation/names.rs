//! Resolves the names in a file of a unit: `local`, `include`, `dependency`, `feature` and `values`.

use std::cell::Cell;
use std::collections::BTreeMap;

use plangate_hcl::eval::{
    AbstractValue, Concatenation, EvalContext, EvalLimits, EvalScope, OriginSet, ReferencePrefix, ResolvedPrefix,
    ValueOrigin,
};
use plangate_hcl::{Expression, FunctionCall};

use super::functions::is_safe_function;
use super::{FileContext, IncludeBlock, MAX_NESTING_LEVELS, with_other_fields};
use crate::references::DEPENDENCY;

impl EvalContext for FileContext<'_> {
    // A generated file is checked as one string, and each item of a loop keeps its own origins.
    const LIMITS: EvalLimits = EvalLimits {
        max_nesting_levels: MAX_NESTING_LEVELS,
        max_loop_iterations: 100_000,
        concatenation: Concatenation { max_bytes: 16 * 1024 * 1024, keeps_alternatives: false },
    };

    fn depth(&self) -> &Cell<usize> {
        &self.evaluation.depth
    }

    fn resolve(&self, reference: &ReferencePrefix<'_>) -> ResolvedPrefix {
        let value = match (reference.name, reference.keys) {
            ("local", [name, ..]) => return ResolvedPrefix { value: self.evaluate_local(name), used_keys: 1 },
            ("local", []) => self.evaluate_locals(),
            ("include", keys) => self.evaluate_includes(keys),
            (DEPENDENCY, _) if reference.offset.is_some_and(|offset| self.is_bound_by_runner(offset)) => {
                AbstractValue::unknown()
            }
            (name, _) => self.frame.shared.borrow().get(name).cloned().unwrap_or_else(|| {
                let file = self.evaluation.display_path(&self.frame.file.path);
                AbstractValue::unknown().with_origins([ValueOrigin::Unclear(format!("`{name}` in {file}"))])
            }),
        };

        ResolvedPrefix { value, used_keys: 0 }
    }

    fn call(scope: &EvalScope<Self>, call: &FunctionCall, arguments: &[AbstractValue]) -> Option<AbstractValue> {
        scope.context.call_terragrunt_function(scope, call, arguments)
    }

    fn function_origin(&self, call: &FunctionCall) -> Option<ValueOrigin> {
        if call.name.starts_with("get_aws_") {
            self.evaluation.trace.borrow_mut().needs_credentials = true;
            return Some(ValueOrigin::Identity(call.name.clone()));
        }
        if is_safe_function(&call.name) {
            None
        } else {
            Some(self.unclear_origin(&format!("`{}()`", call.name), call.line))
        }
    }

    fn record_use(&self, origins: &OriginSet, output: Option<&str>) {
        for origin in origins {
            if let ValueOrigin::Withheld(name) = origin {
                self.evaluation.trace.borrow_mut().needed_from_job.insert(name.clone());
            }
            if let ValueOrigin::Outputs(index) = origin
                && let Some(dependency) = self.evaluation.trace.borrow_mut().dependencies.get_mut(*index)
            {
                dependency.computed.extend(output.map(str::to_owned));
                dependency.computes_all |= output.is_none();
            }
        }
    }

    fn record_depth_exceeded(&self) {
        let location = self.evaluation.display_path(&self.frame.file.path);
        let reason = format!(
            "the Terragrunt file nests expressions and files more than {MAX_NESTING_LEVELS} levels deep: simplify it"
        );
        self.evaluation.trace.borrow_mut().errors.insert((location, reason));
    }
}

impl FileContext<'_> {
    /// Whether the reference at `offset` is passed unchanged to an input, so that Terragrunt does not need its value.
    fn is_bound_by_runner(&self, offset: usize) -> bool {
        let path = &self.frame.file.path;
        self.evaluation.passed_references.borrow().contains(&(path.clone(), offset))
            && !self.evaluation.exposed.borrow().contains(path)
    }

    fn definitions(&self) -> impl Iterator<Item = (&String, &Expression)> {
        let blocks = self.frame.file.body.blocks_of("locals");
        blocks.flat_map(|block| &block.body.attributes).map(|local| (&local.key, &local.value))
    }

    pub(super) fn evaluate_locals(&self) -> AbstractValue {
        AbstractValue::object(self.definitions().map(|(name, _)| (name.clone(), self.evaluate_local(name))))
    }

    fn evaluate_local(&self, name: &str) -> AbstractValue {
        if let Some(known) = self.frame.locals.borrow().get(name) {
            return known.clone();
        }
        let Some((_, expression)) = self.definitions().find(|(key, _)| *key == name) else {
            return AbstractValue::failure();
        };

        // This provisional entry ends a cycle, which Terragrunt rejects.
        self.frame.locals.borrow_mut().insert(name.to_owned(), AbstractValue::failure());
        let value = self.scope().evaluate(expression).with_origins(self.file_origins());
        self.frame.locals.borrow_mut().insert(name.to_owned(), value.clone());
        value
    }

    /// Evaluates the variable `include`. `keys` are the static keys that follow it.
    fn evaluate_includes(&self, keys: &[&str]) -> AbstractValue {
        let mut all = BTreeMap::new();
        for IncludeBlock { name, frame, .. } in &self.frame.includes {
            let included = self.evaluation.context(frame);
            let exposed = if keys.get(usize::from(!name.is_empty())) == Some(&"locals") {
                AbstractValue::object([("locals".to_owned(), included.evaluate_locals())])
            } else {
                self.evaluation.exposed.borrow_mut().insert(frame.file.path.clone());
                with_other_fields(&included.evaluate_file())
            };
            if name.is_empty() {
                return exposed;
            }
            all.insert(name.clone(), exposed);
        }

        AbstractValue::object(all)
    }
}
