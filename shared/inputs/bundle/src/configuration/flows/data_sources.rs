//! Which attributes of data sources a configuration reads, and where they lead.

use std::collections::BTreeSet;

use plangate_hcl::{Block, Definition, Expression};
use plangate_plan::document::CALLER_SOURCE;

use super::{FlowGraph, Origin, data_source, values_of};

/// A reference to a data source.
struct Read<'c> {
    address: String,
    kind: &'c str,
    definition: &'c Definition,
    /// `None` for all of them.
    attribute: Option<&'c str>,
}

impl FlowGraph<'_> {
    /// The blocks of the data sources of this type of which an expression reads one of these attributes, or the whole.
    pub fn sources_read_for(&self, kind: &str, attributes: &[&str]) -> BTreeSet<String> {
        let mut found = BTreeSet::new();
        for (prefix, module) in &self.modules {
            for value in module.blocks().flat_map(|block| values_of(&block.body)) {
                value.visit(&mut |part| {
                    let read = self.read((prefix, part)).filter(|read| read.kind == kind);
                    let read = read.filter(|read| read.attribute.is_none_or(|name| attributes.contains(&name)));
                    found.extend(read.map(|read| read.address));
                });
            }
        }
        found
    }

    /// Whether these arguments of a block depend on the ARN from `aws_caller_identity`, also through other data sources.
    pub(crate) fn has_callers_arn<'g>(
        &'g self,
        prefix: &'g str,
        block: &'g Block,
        values: Vec<&'g Expression>,
    ) -> bool {
        let mut open = Vec::from_iter(values.into_iter().map(|value| (prefix, value)));
        let mut followed = BTreeSet::new();
        // As in `local.caller.arn`.
        let (mut has_whole, mut has_field) = (false, false);
        let mut has_arn = false;
        while !open.is_empty() {
            let mut next = Vec::new();
            self.trace(open, &mut |(own, part)| {
                has_field |= matches!(part.reference(), Some(("local" | "var", _))) && part.address().ends_with(".arn");
                if part.reference() == Some(("each", "value")) && followed.insert(own.to_owned()) {
                    if own == prefix
                        && let Some(value) = block.body.value("for_each")
                    {
                        next.push((own, value));
                    }
                    let calls = self.modules.get(own).into_iter().flat_map(|config| config.definitions_of("module"));
                    let calls = calls.filter(|call| prefix.starts_with(&format!("{own}{}.", call.name())));
                    next.extend(calls.filter_map(|call| Some((own, call.argument("for_each")?))));
                }
                let Some(read) = self.read((own, part)) else { return };
                if read.kind == CALLER_SOURCE {
                    has_arn |= read.attribute == Some("arn");
                    has_whole |= read.attribute.is_none();
                } else if followed.insert(read.address) {
                    let values = read.definition.blocks().flat_map(|block| values_of(&block.body));
                    next.extend(values.map(|value| (own, value)));
                }
            });
            open = next;
        }
        has_arn || (has_whole && has_field)
    }

    fn read<'g>(&'g self, (prefix, expression): Origin<'g>) -> Option<Read<'g>> {
        let address = data_source(prefix, expression).filter(|address| !self.switched_off.contains(address))?;
        let Expression::Traversal(_, keys, _) = expression else { return None };
        let key = |position: usize| keys.get(position)?.as_ref()?.as_str();
        let (kind, name) = (key(0)?, key(1)?);

        let definition = self.modules.get(prefix)?.get(&format!("data.{kind}.{name}"))?;
        Some(Read { address, kind, definition, attribute: key(if definition.is_repeated() { 3 } else { 2 }) })
    }
}
