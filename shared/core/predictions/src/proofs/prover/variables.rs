//! The values of input variables.

use std::collections::BTreeMap;

use plangate_hcl::eval::{AbstractValue, EvalScope};
use plangate_hcl::{Definition, Expression};
use plangate_plan::document::PlanDocument;

use super::module_instance::ModuleInstance;
use crate::modules::{is_secret, sole_argument};

/// Returns the root variables that are no secrets. The plan file fixes them for the apply.
pub(super) fn public_root_values(document: &PlanDocument<'_>, secrets: &[String]) -> BTreeMap<String, AbstractValue> {
    let sources = document.sources();
    let mut secret = sources.variables_of_sensitive_inputs();
    secret.extend(sources.sensitive_variables().into_iter().map(String::from).chain(secrets.iter().cloned()));

    let public = sources.variables().into_iter().filter(|(name, _)| !secret.contains(name.as_ref()));
    let converted = public.filter_map(|(name, value)| {
        Some((name.into_owned(), (&serde_json::from_str::<serde_json::Value>(&value.to_json()).ok()?).into()))
    });
    converted.collect()
}

impl ModuleInstance<'_, '_> {
    pub(super) fn variable(&self, name: &str) -> AbstractValue {
        let block = format!("var.{name}");
        self.prover.memoized(&self.calls, &block, || {
            let variable = self.definition(&block)?;
            if is_secret(variable) {
                return None;
            }

            let given = self.given_value(name, variable)?;
            let value = match sole_argument(variable, "nullable")? {
                None | Some(Expression::Bool(true)) => given,
                Some(_) if sole_argument(variable, "default")?.is_none() => given,
                Some(Expression::Bool(false)) => given.with_default(self.default_of(variable)?),
                Some(_) => return None,
            };
            self.convert(value, sole_argument(variable, "type")?)
        })
    }

    fn given_value(&self, name: &str, variable: &Definition) -> Option<AbstractValue> {
        let Some(((call, key), callers)) = self.calls.split_last() else {
            return self.prover.root_values.get(name).cloned();
        };
        let block = format!("module.{call}");
        let caller = Self::new(self.prover, callers.to_vec()).in_block(&block, key);

        match sole_argument(caller.definition(&block)?, name)? {
            Some(expression) => caller.evaluate_argument(name, expression),
            None if !self.prover.listed.has_only(&caller.place(name), &[]) => None,
            None => self.default_of(variable),
        }
    }

    fn default_of(&self, variable: &Definition) -> Option<AbstractValue> {
        Some(self.evaluate(sole_argument(variable, "default")??, None))
    }

    fn convert(&self, value: AbstractValue, constraint: Option<&Expression>) -> Option<AbstractValue> {
        let scope = EvalScope::new(self.clone());
        match constraint {
            None => Some(value),
            // Old configurations quote a type, and the evaluator does not read that.
            Some(Expression::String(text)) if !text.contains("optional") => Some(self.prover.references_only(&value)),
            // The evaluator forgets the items of a set.
            Some(Expression::Call(set))
                if set.name == "set"
                    && value.items().is_some_and(|items| items.iter().any(|item| item.symbol().is_some())) =>
            {
                Some(self.prover.references_only(&value))
            }
            Some(Expression::Variable(_) | Expression::Call(_)) => Some(scope.convert_to_type(&value, constraint)),
            Some(_) => None,
        }
    }
}
