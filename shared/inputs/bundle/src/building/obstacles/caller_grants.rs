//! Finds resources that may grant access to the ARN from `aws_caller_identity`. That is the plan role's, so their run will fail.

use plangate_hcl::{Block, Expression};
use plangate_plan::document::CALLER_SOURCE;

use crate::analysis::reads::ActiveBlock;
use crate::building::obstacles::Obstacle;
use crate::configuration::flows::{FlowGraph, values_of};

pub(super) const CODE: &str = "caller-grant";
const MANUAL: &str = "docs/reference/access-findings.md#permissions-granted-to-the-plan-role";

/// The parts of the names of arguments that say who gets access.
const GRANTING_WORDS: [&str; 9] =
    ["access", "admin", "data", "grant", "identifier", "permission", "polic", "principal", "role"];

/// `blocks` are those of `graph`.
pub(super) fn find(graph: &FlowGraph<'_>, blocks: &[ActiveBlock<'_>]) -> Vec<Obstacle> {
    let mut found = Vec::new();
    // Its own arguments tell more than its files, which read the caller in any case.
    let mut eks_modules = Vec::new();
    for ActiveBlock { prefix, file, block } in blocks.iter().filter(|one| is_eks_module(one.block)) {
        let address = format!("{prefix}module.{}", block.labels.concat());
        found.extend(edit_of_eks(block).map(|edit| to_obstacle(&address, &edit, file, block)));
        eks_modules.push(address + ".");
    }

    let reads_caller = blocks.iter().any(|one| one.block.label() == Some(CALLER_SOURCE));
    if !reads_caller {
        return found;
    }
    for ActiveBlock { prefix, file, block } in blocks.iter().filter(|one| one.block.kind == "resource") {
        let grants = |name: &str| GRANTING_WORDS.iter().any(|word| name.contains(word));
        let own = block.body.attributes.iter().filter(|one| grants(&one.key)).map(|one| &one.value);
        let inner = block.body.blocks.iter().filter(|one| grants(one.label().unwrap_or(&one.kind)));
        let values = own.chain(inner.flat_map(|one| values_of(&one.body))).collect();
        if !eks_modules.iter().any(|module| prefix.starts_with(module)) && graph.has_callers_arn(prefix, block, values)
        {
            let address = format!("{prefix}{}", block.labels.join("."));
            found.push(to_obstacle(
                &address,
                "write the ARN of the apply role or of your administrators instead",
                file,
                block,
            ));
        }
    }
    found
}

fn to_obstacle(address: &str, edit: &str, file: &str, block: &Block) -> Obstacle {
    let message = format!(
        "`{address}`: `aws_caller_identity` returns the plan role, and a run that grants it access fails: {edit} ({MANUAL})"
    );
    Obstacle::edit(CODE, &format!("{file}:{}", block.line), message)
}

fn is_eks_module(block: &Block) -> bool {
    let source = block.body.value("source").and_then(Expression::as_str).unwrap_or_default();
    block.kind == "module" && source.ends_with("terraform-aws-modules/eks/aws")
}

/// By default, the module makes the caller the administrator of its key.
fn edit_of_eks(call: &Block) -> Option<String> {
    let is = |name: &str, value: bool| call.body.value(name) == Some(&Expression::Bool(value));
    let has_default_key = !is("create_kms_key", false) && call.body.value("kms_key_administrators").is_none();
    let edits = [
        is("enable_cluster_creator_admin_permissions", true)
            .then_some("replace `enable_cluster_creator_admin_permissions` with `access_entries` for the apply role"),
        has_default_key.then_some("list the apply role in `kms_key_administrators`"),
    ];
    let edits = Vec::from_iter(edits.into_iter().flatten());
    (!edits.is_empty() && !is("create", false)).then(|| edits.join(", and "))
}
