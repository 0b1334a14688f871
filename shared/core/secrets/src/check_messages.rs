//! Decides whether the message of a failed `check` block may be shown. A message has no marks, and no search finds what is computed.

use std::collections::{BTreeMap, BTreeSet};

use plangate_hcl::{Block, Expression};
use plangate_plan::document::PlanDocument;
use plangate_plan::value::Value;

use crate::find::FoundSecrets;
use crate::policy::RedactionPolicy;
use crate::search::SecretSearch;
use crate::sources::credentials::{CredentialScanner, find_credentials};
use crate::sources::remote_state::is_remote_state;
use crate::taint::{Configuration, ModuleFiles, TaintAnalysis};

/// The `check` blocks of a configuration.
pub struct CheckMessages<'c> {
    blocks: BTreeMap<String, Block>,
    /// The addresses of those with a message that depends on a secret in any way.
    tainted: BTreeSet<String>,
    search: &'c SecretSearch,
}

impl<'c> CheckMessages<'c> {
    /// `configuration` must have all modules of `plan`, and `secrets` must be those of `plan`.
    pub fn new(
        plan: &PlanDocument<'_>,
        policy: &RedactionPolicy,
        mut configuration: Configuration,
        secrets: &'c FoundSecrets,
    ) -> Self {
        configuration.secret_variables.extend(policy.secret_variables.iter().cloned());
        configuration.secret_variables.extend(plan.sources().variables_of_sensitive_inputs());
        configuration.secret_variables.extend(suspect_variables(plan, &secrets.search));

        // The search leaves out short values, and these objects have secrets without marks.
        let mut sources = secrets.taint_sources.clone();
        let stored = plan.sources().stored.iter().map(|object| (&object.address, &object.kind));
        for (address, kind) in stored.chain(plan.planned().rows.iter().map(|row| (&row.address, &row.kind))) {
            if is_remote_state(kind) || !policy.paths_for(kind).is_empty() {
                sources.add_whole(address);
            }
        }

        let mut blocks = BTreeMap::new();
        for module in &configuration.modules {
            marked_later(module).into_iter().for_each(|name| sources.add_value(format!("{}{name}", module.prefix)));
            let checks = module.config.blocks_of("check");
            blocks.extend(checks.map(|one| (format!("{}check.{}", module.prefix, one.labels.join(".")), one.clone())));
        }
        Self { blocks, tainted: TaintAnalysis::tainted_checks(&configuration, &sources), search: &secrets.search }
    }

    /// Whether the block at `address` has written `message` without any secret.
    pub fn is_public(&self, address: &str, message: &str) -> bool {
        let Some(block) = self.blocks.get(address) else { return false };
        let mut assertions = block.body.blocks_of("assert").filter_map(|one| one.body.value("error_message"));
        // The error of a data source in the block is reported as a message too, and can repeat anything.
        let can_have_other_messages = block.body.blocks_of("data").next().is_some();

        let is_written_by = |expression: &Expression| match expression {
            Expression::String(text) => text.trim() == message.trim(),
            _ if self.tainted.contains(address) => false,
            _ => match fixed_parts(expression).as_slice() {
                [] => !can_have_other_messages,
                parts => parts.iter().try_fold(message, |rest, part| Some(rest.split_once(part)?.1)).is_some(),
            },
        };
        assertions.any(is_written_by) && !self.search.is_in(message) && find_credentials(message).is_empty()
    }
}

/// The words that every message of an expression has, in their order.
fn fixed_parts(expression: &Expression) -> Vec<&str> {
    let texts = match expression {
        Expression::Template(parts) => parts.iter().filter_map(Expression::as_str).collect(),
        Expression::Call(call) if call.name == "format" => {
            Vec::from_iter(call.arguments.first().and_then(|format| format.as_str()?.split('%').next()))
        }
        _ => Vec::new(),
    };
    texts.into_iter().flat_map(str::split_whitespace).filter(|word| word.contains(char::is_alphabetic)).collect()
}

/// The variables and local values that a module passes to `sensitive`. The engine marks only the result.
fn marked_later(module: &ModuleFiles) -> BTreeSet<String> {
    let mut arguments = Vec::new();
    module.config.visit(&mut |expression| match expression {
        Expression::Call(call) if call.name == "sensitive" => arguments.extend(&call.arguments),
        _ => {}
    });

    let mut names = BTreeSet::new();
    while let Some(expression) = arguments.pop() {
        expression.visit(&mut |part| {
            if let Some((kind @ ("var" | "local"), name)) = part.reference()
                && names.insert(format!("{kind}.{name}"))
                && kind == "local"
            {
                arguments.extend(module.config.local(name));
            }
        });
    }
    names
}

/// People put tokens into variables without `sensitive`.
fn suspect_variables(plan: &PlanDocument<'_>, search: &SecretSearch) -> Vec<String> {
    let scanner = CredentialScanner::default();
    let is_suspect = |name: &str, value: &Value<'_>| {
        let mut has_credential = false;
        scanner.scan_value(name, value, None, &mut |_, _, _| has_credential = true);
        has_credential || search.is_in_value(value)
    };

    let variables = plan.sources().variables().into_iter();
    variables.filter(|(name, value)| is_suspect(name, value)).map(|(name, _)| name.into_owned()).collect()
}
