//! The section `configuration`, with only the nested blocks and the references between resources.

use std::collections::BTreeMap;

use plangate_plan::address::{AddressParts, block_of_address};
use plangate_plan::canonical::{write_list, write_string};
use plangate_plan::document::Reference;
use plangate_plan::path::OwnedPathStep;
use plangate_plan::value::Value;

use crate::changes::ResourceChange;
use crate::engine_form::{JsonNode, write_text};
use crate::plan_json::blocks::{NestedBlocks, nested_blocks};
use crate::plan_json::module_calls;
use crate::plan_json::references::{NameIndex, References, strip_module};

/// Writes the root module. Returns `None` if an address or a path is invalid.
pub(super) fn write(out: &mut Vec<u8>, resources: &[ResourceChange<'_, Value<'_>>]) -> Option<()> {
    let names = NameIndex::new(resources);
    let mut root = ModuleConfig::default();
    for resource in resources {
        let parts = AddressParts::of(&resource.address)?;
        let references = names.find_references(resource)?;
        let mut module = &mut root;
        for (name, _) in module_calls(&parts) {
            module = module.calls.entry(name).or_default();
        }
        let address = block_of_address(strip_module(&resource.address, parts.module)?);
        let block = module.blocks.entry(address).or_insert_with(|| ResourceBlock {
            parts,
            nested: NestedBlocks::new(),
            arguments: BTreeMap::new(),
        });
        block.nested.extend(nested_blocks(resource)?);
        block.add_references(references);
    }

    root.write(out);
    Some(())
}

/// The source of a module, which all its instances share.
#[derive(Default)]
struct ModuleConfig<'v> {
    /// The blocks, by their addresses in the module.
    blocks: BTreeMap<String, ResourceBlock<'v>>,
    calls: BTreeMap<&'v str, Self>,
}

impl ModuleConfig<'_> {
    fn write(&self, out: &mut Vec<u8>) {
        out.extend_from_slice(br#"{"resources":["#);
        write_list(out, &self.blocks, |out, (address, block)| block.write(out, address));
        out.extend_from_slice(br#"],"module_calls":{"#);
        write_list(out, &self.calls, |out, (name, module)| {
            write_string(out, name);
            out.extend_from_slice(br#":{"module":"#);
            module.write(out);
            out.push(b'}');
        });
        out.extend_from_slice(b"}}");
    }
}

/// A `resource` or `data` block.
struct ResourceBlock<'v> {
    parts: AddressParts<'v>,
    /// Trivy cannot read a block within a block unless it is listed, and then reports nothing for the whole plan.
    nested: NestedBlocks,
    arguments: BTreeMap<Vec<OwnedPathStep>, ArgumentReferences>,
}

impl ResourceBlock<'_> {
    fn add_references(&mut self, references: References) {
        for (steps, listed) in references {
            let known = self
                .arguments
                .entry(steps)
                .or_insert_with(|| ArgumentReferences { listed: listed.clone(), varies: false });
            known.varies |= known.listed != listed;
        }
    }

    fn write(&self, out: &mut Vec<u8>, address: &str) {
        let mut expressions = JsonNode::default();
        for steps in &self.nested {
            expressions.reserve(steps);
        }

        for (steps, argument) in &self.arguments {
            let mut leaf = br#"{"references":["#.to_vec();
            write_list(&mut leaf, argument.texts(), |out, reference| write_string(out, &reference));
            leaf.extend_from_slice(b"]}");
            // Instances can differ in shape. The references are a hint, so a conflict only loses one.
            expressions.insert(steps, leaf);
        }

        out.extend_from_slice(br#"{"expressions":"#);
        expressions.write_object(out, b"{}");
        write_text(out, "address", Some(address));
        write_text(out, "mode", Some(self.parts.mode));
        write_text(out, "type", Some(self.parts.kind));
        write_text(out, "name", Some(self.parts.name));
        out.push(b'}');
    }
}

/// The references in one argument of a block.
struct ArgumentReferences {
    /// The references of the first instance.
    listed: Vec<Reference>,
    /// Whether another instance refers to something else.
    varies: bool,
}

impl ArgumentReferences {
    /// Lists the references as the engines do: `aws_s3_bucket.logs.id`, then `aws_s3_bucket.logs`. For `aws_s3_bucket.all[each.key].id`,
    /// they list only `aws_s3_bucket.all`.
    fn texts(&self) -> Vec<String> {
        let mut texts = Vec::new();
        for Reference { address, attribute } in &self.listed {
            if self.varies {
                texts.push(block_of_address(address));
            } else {
                texts.push(format!("{address}.{attribute}"));
                texts.push(address.clone());
            }
        }
        texts
    }
}
