//! Where the blocks of a configuration are written.

use std::collections::BTreeMap;

use relative_path::RelativePath;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::address::block_of_address;
use crate::path;

/// The most blocks that the record of a run locates, and the most bytes of an address or a file there.
const MOST_RECORDED: usize = 50;
const LONGEST_TEXT: usize = 256;

/// A line of a configuration file.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
pub struct SourceLine {
    /// The path of the file.
    pub file: String,
    /// The number of the line, from 1.
    pub line: usize,
}

impl SourceLine {
    /// Puts `directory` before the path. Returns `None` if that leads out of the directory's root.
    pub fn below(self, directory: &str) -> Option<Self> {
        let file = RelativePath::new(directory).join_normalized(&self.file);
        (!file.starts_with("..")).then(|| Self { file: file.into_string(), ..self })
    }
}

/// The first line of each block, by its address without instance keys. Paths begin at the planned directory.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(inline)]
pub struct SourceLines(pub BTreeMap<String, SourceLine>);

impl SourceLines {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The block of `address`, or else the nearest call of a module.
    pub fn locate(&self, address: &str) -> Option<&SourceLine> {
        self.entry(&block_of_address(address)).map(|(_, line)| line)
    }

    /// The line of the argument that `path` begins with, if a runner has recorded it as `BLOCK.ARGUMENT`.
    pub fn locate_argument(&self, address: &str, path: Option<&str>) -> Option<&SourceLine> {
        let argument = path.map(path::top);
        argument
            .and_then(|name| self.0.get(&format!("{}.{name}", block_of_address(address))))
            .or_else(|| self.locate(address))
    }

    /// What locates the first of these `addresses`.
    pub fn select<'a>(&self, addresses: impl Iterator<Item = &'a str>) -> Self {
        let entries = addresses.filter_map(|address| self.entry(&block_of_address(address)));
        let short = entries.filter(|(block, line)| block.len().max(line.file.len()) <= LONGEST_TEXT);
        Self(short.take(MOST_RECORDED).map(|(block, line)| (block.clone(), line.clone())).collect())
    }

    fn entry(&self, block: &str) -> Option<(&String, &SourceLine)> {
        let ends = [block.len()].into_iter().chain(block.rmatch_indices('.').map(|(end, _)| end));
        ends.filter_map(|end| block.get(..end)).find_map(|name| self.0.get_key_value(name))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_resource_of_a_downloaded_module_is_at_its_call() {
        let at = |line| SourceLine { file: "main.tf".to_owned(), line };
        let blocks = [("aws_vpc.a", 1), ("module.db", 5), ("aws_vpc.b", 9)];
        let all = SourceLines(blocks.into_iter().map(|(block, line)| (block.to_owned(), at(line))).collect());
        let addresses = ["aws_vpc.a[\"x.y\"]", "module.db[0].aws_db_instance.this", "aws_vpc.gone"];

        let recorded = all.select(addresses.into_iter());
        assert_eq!(addresses.map(|address| recorded.locate(address).map(|one| one.line)), [Some(1), Some(5), None]);
        assert_eq!(recorded.0.len(), 2);
    }
}
