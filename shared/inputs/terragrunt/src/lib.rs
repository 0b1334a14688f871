//! Turns a Terragrunt unit into a plain root module that can be bundled without its secrets.
//!
//! The proposer's own Terragrunt renders the unit and decides all its values. This crate also runs a taint analysis of
//! the unit's files, because Terragrunt reports neither where a value comes from nor which files and outputs it uses.
//! The runner needs neither Terragrunt nor this crate.
//!
//! # Data flow
//!
//! 1. [`TerragruntUnit::read`] evaluates `terragrunt.hcl` and its includes statically. [`examine()`] and
//!    [`read_usage`] need only this step.
//! 2. [`TerragruntUnit::render`] mirrors the checkout, replaces dependencies with stubs, and runs `terragrunt plan`.
//! 3. Terragrunt starts a fake engine ([`run_as_fake_engine`]), which records its directory, arguments and variables.
//! 4. The module and the public inputs are staged as a [`plangate_bundle::Source`], with notes for the runner.
//!
//! # Example
//!
//! ```
//! use plangate_bundle::{Limits, Source};
//! use plangate_terragrunt::TerragruntUnit;
//!
//! let repository = tempfile::tempdir()?;
//! let app = repository.path().join("app");
//! std::fs::create_dir(&app)?;
//! std::fs::write(app.join("terragrunt.hcl"), r#"dependency "vpc" { config_path = "../network" }"#)?;
//!
//! let limits = Limits::default();
//! let source = Source::of_repository(repository.path(), "app", &limits)?;
//! let unit = TerragruntUnit::read(&source, &limits)?.ok_or("not a unit")?;
//!
//! assert!(unit.dependencies().contains("network"));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod additions;
mod backend;
mod binary;
mod dependencies;
mod environment;
mod evaluation;
mod examine;
mod fake_engine;
mod hooks;
mod inputs;
mod mirror;
mod obstacles;
mod origin;
mod parallelism;
mod references;
mod rendering;
mod stack_files;
mod stacks;
mod staging;
mod unit;
mod usage;
mod versions;

pub use binary::TerragruntCli;
pub use dependencies::FetchOutputs;
pub use examine::examine;
pub use fake_engine::run_as_fake_engine;
pub use stacks::{find_stack, generate_stack};
pub use unit::TerragruntUnit;
pub use usage::read_usage;
