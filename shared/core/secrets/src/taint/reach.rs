//! The taint analysis without a plan. No value is known, so nothing can be searched for, and no schema says which results are sensitive.

use plangate_hcl::{Expression, FunctionCall};

use crate::taint::TaintAnalysis;
use crate::taint::configuration::{Configuration, DefinitionContent, ModuleFiles};
use crate::taint::copies::TaintSources;
use crate::taint::expressions::{TaintContext, TaintScope};
use crate::taint::paths::{Taint, TaintKind};
use crate::taint::reach_sources::Reach;

/// The last words of those results of the AWS provider that identify an object.
const IDENTIFYING_WORDS: [&str; 10] =
    ["arn", "arns", "block", "bucket", "id", "ids", "name", "names", "partition", "region"];

impl TaintAnalysis {
    /// Finds every argument that a secret reaches in any way.
    pub(crate) fn reach(configuration: &Configuration, sources: &TaintSources, reach: Reach) -> Self {
        let mut context = TaintContext::new(configuration, true);
        context.follows_every_use = true;
        context.reach = Some(reach);

        for definition in configuration.modules.iter().flat_map(ModuleFiles::definitions) {
            if let (Reach::Possible, DefinitionContent::Blocks(blocks)) = (reach, &definition.content)
                && let Some(block) = blocks.first().filter(|block| matches!(&*block.kind, "resource" | "data"))
                && let Some(kind) = block.label().filter(|kind| *kind != "terraform_data")
            {
                context.unseen_results.insert(definition.module.prefix.clone() + &definition.name, kind.to_owned());
            }
        }
        Self::run_in(context, sources)
    }

    /// Whether a secret reaches the variable at `address`.
    pub(crate) fn reaches_variable(&self, address: &str) -> bool {
        self.variables.contains(address)
    }
}

impl TaintScope<'_> {
    /// Whether the `keys` select a result of the block `name` that can be a secret.
    pub(super) fn is_unseen_result(&self, name: &str, keys: &[Option<Expression>]) -> bool {
        let blocks = &self.context.unseen_results;
        let kind = if blocks.is_empty() { None } else { blocks.get(&format!("{}{name}", self.module.prefix)) };
        let Some(kind) = kind else { return false };

        let is_identifier = match Vec::from_iter(keys.iter().flatten().filter_map(Expression::as_str)).as_slice() {
            [attribute] => attribute.rsplit('_').next().is_some_and(|word| IDENTIFYING_WORDS.contains(&word)),
            _ => false,
        };
        !(kind == "aws_iam_policy_document" || kind.starts_with("aws_") && is_identifier)
    }

    pub(super) fn reach_of_call(&self, reach: Reach, call: &FunctionCall) -> Taint {
        let arguments = Vec::from_iter(call.arguments.iter().map(|argument| self.taint(argument)));
        let is_secret = match call.name.trim_start_matches("core::") {
            "sensitive" | "nonsensitive" | "rsadecrypt" => true,
            _ if reach == Reach::Declared => false,
            "templatefile" => self.render_template(call, &arguments).is_none_or(|text| !text.is_empty()),
            name => matches!(name, "file" | "filebase64") || name.contains("::"),
        };
        if is_secret { Taint::whole(TaintKind::Computed) } else { arguments.into_iter().collect() }
    }
}
