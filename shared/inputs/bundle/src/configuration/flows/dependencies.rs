//! The order in which an engine applies blocks. In doubt, one waits for another.

use std::collections::BTreeSet;

use plangate_hcl::{Definition, Expression};
use plangate_plan::address::block_of_address;
use plangate_plan::document::{Dependencies, PlanDocument};

use super::FlowGraph;

/// The names of two nodes in each called module: what its call waits for, and all of its content.
const START: &str = "(start)";
const WHOLE: &str = "(whole)";
const META_ARGUMENTS: [&str; 4] = ["count", "depends_on", "for_each", "enabled"];

/// A name, after the prefix of its module.
type Node = (String, String);

pub(super) fn trace(graph: &FlowGraph<'_>, plan: &PlanDocument<'_>) -> Dependencies {
    let blocks: BTreeSet<String> = plan.changed_in_aws().map(block_of_address).collect();
    let mut open: Vec<Node> = blocks.iter().filter_map(|block| split(block)).collect();

    let mut found = Dependencies::default();
    while let Some((prefix, name)) = open.pop() {
        let key = format!("{prefix}{name}");
        if !found.0.contains_key(&key)
            && let Some(next) = direct(graph, &prefix, &name)
        {
            found.0.insert(key, next.iter().map(|(prefix, name)| format!("{prefix}{name}")).collect());
            open.extend(next);
        }
    }
    found
}

fn split(block: &str) -> Option<Node> {
    let start = block.rmatch_indices('.').nth(1).map_or(0, |(dot, _)| dot + 1);
    let (prefix, name) = block.split_at_checked(start)?;
    Some((prefix.to_owned(), name.to_owned()))
}

/// `None` if the files do not have the node.
fn direct(graph: &FlowGraph<'_>, prefix: &str, name: &str) -> Option<BTreeSet<Node>> {
    let module = graph.modules.get(prefix)?;
    let own = |name: &str| (prefix.to_owned(), name.to_owned());
    let mut next = BTreeSet::new();

    if name == WHOLE {
        let content = module.definitions().filter(|one| matches!(one.kind(), "resource" | "data" | "output"));
        next.extend(content.map(|one| own(one.address())));
        next.extend(
            module.definitions_of("module").map(|call| (format!("{prefix}{}.", call.name()), WHOLE.to_owned())),
        );
    } else if name == START || name.starts_with("variable.") {
        // The root module waits for nothing.
        let Some((caller, call)) = call_of(graph, prefix) else { return prefix.is_empty().then_some(next) };
        let arguments = name.strip_prefix("variable.").map_or_else(|| META_ARGUMENTS.to_vec(), |name| vec![name]);
        for value in arguments.into_iter().flat_map(|argument| call.values(argument)) {
            value.visit(&mut |part| next.extend(node_of(graph, caller, part)));
        }
        next.insert((caller.to_owned(), START.to_owned()));
    } else {
        for block in module.resolve(name)?.blocks() {
            block.body.visit(&mut |part, _| next.extend(node_of(graph, prefix, part)));
        }
    }
    next.insert(own(START));
    Some(next)
}

/// The prefix of the calling module, and the call.
fn call_of<'g>(graph: &'g FlowGraph<'_>, prefix: &'g str) -> Option<(&'g str, &'g Definition)> {
    let (before, name) = prefix.strip_suffix('.')?.rsplit_once('.')?;
    let caller = before.strip_suffix("module")?;
    Some((caller, graph.modules.get(caller)?.get(&format!("module.{name}"))?))
}

fn node_of(graph: &FlowGraph<'_>, prefix: &str, expression: &Expression) -> Option<Node> {
    let (root, name) = expression.reference()?;
    let address = expression.address();
    if root != "module" {
        return Some((prefix.to_owned(), graph.modules.get(prefix)?.resolve(&address)?.address().to_owned()));
    }

    let called = format!("{prefix}module.{name}.");
    let output = |key: &str| graph.modules.get(&called)?.get(&format!("output.{key}"));
    let name = address.split('.').nth(2).and_then(output).map_or(WHOLE, Definition::name).to_owned();
    Some((called, name))
}
