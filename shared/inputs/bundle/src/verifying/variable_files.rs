//! The values in a bundle's variable files, by where they come from.

use std::collections::BTreeMap;

use serde_json::Value as Json;

use crate::VerifiedBundle;
use crate::configuration::values::{FileOrigin, constants_in_file};

impl VerifiedBundle {
    /// Returns the variables of each file with this origin. A file that the engine cannot read sets none.
    pub fn variables_from(&self, origin: FileOrigin) -> Vec<BTreeMap<String, Json>> {
        let paths = self.tree.layout.iter().map(|(path, _)| path);
        let own =
            paths.filter(|path| path.trim_end_matches(".json").ends_with(".tfvars") && FileOrigin::of(path) == origin);
        let read = |path| constants_in_file(path, &self.tree.read(path, &self.limits).ok()??, &self.limits).ok();
        own.filter_map(read).collect()
    }
}
