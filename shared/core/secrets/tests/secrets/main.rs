//! `find_secrets` on small plans, states and configurations.

#![allow(clippy::unwrap_used, clippy::indexing_slicing, reason = "a test fails in the shortest way")]

mod harmless;
mod messages;
mod states;

use plangate_secrets::{Configuration, ModuleFiles};

fn configuration(main: &str) -> Configuration {
    let files = vec![plangate_hcl::parse(main.as_bytes()).unwrap().into()];
    let modules = vec![ModuleFiles { prefix: String::new(), directory: ".".to_owned(), files }];
    Configuration { modules, secret_variables: Vec::new(), read_template: Box::new(|_| None) }
}
