//! `find_secrets` on small plans, states and configurations.

#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "a test fails in the shortest way")]

mod harmless;
mod messages;
mod states;

use plangate_hcl::{ConfigFile, ModuleConfig};
use plangate_secrets::{Configuration, ModuleFiles};

fn configuration(main: &str) -> Configuration {
    let config = ModuleConfig::new([ConfigFile::parse("main.tf", main.as_bytes()).unwrap()]).into();
    let modules = vec![ModuleFiles { prefix: String::new(), directory: ".".to_owned(), config }];
    Configuration { modules, secret_variables: Vec::new(), read_template: Box::new(|_| None) }
}
