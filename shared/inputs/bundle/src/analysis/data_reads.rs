//! Evaluates which objects and tables the blocks of a configuration read.

use plangate_catalog::data_reads::{ANY, DataKind, DataRead, literal};
use plangate_catalog::plan_needs;
use plangate_hcl::eval::{AbstractValue, Gap, PartialString, StringPart};

use crate::analysis::modules::Modules;
use crate::analysis::states::instances;

/// A block that reads objects or items.
#[derive(Debug, Clone)]
pub struct DataBlock {
    /// Its file and line.
    pub place: String,
    /// What its instances read, as far as the files tell.
    pub reads: Vec<DataRead>,
    /// Whether the files tell it for every instance.
    pub is_complete: bool,
}

/// The blocks of all modules that are at hand. [`super::states`] has those that read states.
pub(crate) fn data_blocks(modules: &Modules<'_>) -> Vec<DataBlock> {
    let mut found = Vec::new();
    for (number, module) in modules.instances.iter().enumerate() {
        for definition in module.config.definitions() {
            let Some((file, block)) = definition.parts().next() else { continue };
            let kind = block.label().and_then(|label| plan_needs().data_kind(label));
            let is_instantiated = matches!(block.kind.as_str(), "resource" | "data");
            let Some(kind) = kind.filter(|kind| is_instantiated && *kind != DataKind::State) else { continue };

            let mut data =
                DataBlock { place: format!("{}:{}", file.path, block.line), reads: Vec::new(), is_complete: true };
            for scope in instances(modules, number, definition.name()) {
                let patterns = |name: &str| {
                    let Some(expression) = definition.argument(name) else { return Vec::new() };
                    // The id of a bucket is its name.
                    let is_id = expression.address().ends_with(".id");
                    let bucket = expression.reference().filter(|(kind, _)| is_id && *kind == "aws_s3_bucket");
                    let named = bucket.and_then(|(kind, name)| {
                        modules.argument(number, &format!("resource.{kind}.{name}"), "bucket")
                    });
                    alternatives(&named.unwrap_or_else(|| scope.evaluate(expression)))
                };
                data.add(
                    kind,
                    &patterns(if kind == DataKind::Table { "table_name" } else { "bucket" }),
                    &patterns("key"),
                );
            }
            found.push(data);
        }
    }
    found
}

impl DataBlock {
    fn add(&mut self, kind: DataKind, containers: &[Option<String>], keys: &[Option<String>]) {
        // Of several buckets, the files do not tell which one is read.
        let [Some(container)] = containers else {
            self.is_complete = false;
            return;
        };
        let no_key = [Some(String::new())];
        for key in if kind == DataKind::Object { keys } else { no_key.as_slice() } {
            if let Some(key) = key
                && !container.contains(ANY)
            {
                self.reads.extend(kind.read(|path| match path {
                    ["bucket" | "table_name"] => Some(container.clone()),
                    ["key"] => Some(key.clone()),
                    _ => None,
                }));
            } else {
                self.is_complete = false;
            }
        }
    }
}

fn alternatives(value: &AbstractValue) -> Vec<Option<String>> {
    value.possible_strings().iter().map(pattern).collect()
}

/// Only the matches of `fileset` become `*`. For any other unknown part, it would open what nobody reads.
fn pattern(text: &PartialString) -> Option<String> {
    let mut pattern = String::new();
    for part in text.parts() {
        match part {
            StringPart::Known(known) => pattern += &literal(known),
            StringPart::Gap(Gap::GlobName | Gap::GlobPath) if pattern.ends_with(ANY) => {}
            StringPart::Gap(Gap::GlobName | Gap::GlobPath) => pattern += ANY,
            StringPart::Gap(_) => return None,
        }
    }
    Some(pattern)
}
