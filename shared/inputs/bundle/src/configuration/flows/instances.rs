//! The instances that `count` and `for_each` have made of each block and module call in a plan.

use std::collections::{BTreeMap, HashMap};

use plangate_plan::address::steps_of_address;

/// The addresses by their keys, for each address that lacks only its last key. A block without instance keys has the empty key.
#[derive(Default)]
pub(super) struct Instances<'p>(HashMap<&'p str, BTreeMap<String, &'p str>>);

impl<'p> Instances<'p> {
    pub(super) fn from_addresses(addresses: impl Iterator<Item = &'p str>) -> Self {
        let mut instances = Self::default();
        for address in addresses {
            let steps = steps_of_address(address);
            let mut end = 0;
            for (position, (name, key)) in steps.iter().enumerate() {
                let name_end = end + usize::from(position > 0) + name.len();
                end = name_end + key.len();
                if (!key.is_empty() || position + 1 == steps.len())
                    && let (Some(block), Some(instance)) = (address.get(..name_end), address.get(..end))
                {
                    instances.0.entry(block).or_default().insert(decode_key(key), instance);
                }
            }
        }
        instances
    }

    pub(super) fn find(&self, block: &str, key: &str) -> Option<&'p str> {
        self.0.get(block)?.get(key).copied()
    }

    pub(super) fn all(&self, block: &str) -> Vec<(String, &'p str)> {
        self.0.get(block).into_iter().flatten().map(|(key, address)| (key.clone(), *address)).collect()
    }
}

/// The text or the digits of an instance key, which is given with its brackets.
pub(super) fn decode_key(written: &str) -> String {
    let key = written.strip_prefix('[').and_then(|key| key.strip_suffix(']')).unwrap_or(written);
    match serde_json::from_str::<String>(key) {
        // The engine escapes the start of a template by doubling its first character.
        Ok(text) => text.replace("$${", "${").replace("%%{", "%{"),
        Err(_) => key.to_owned(),
    }
}
