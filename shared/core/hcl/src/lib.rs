//! Parses and evaluates HCL, the language of OpenTofu, Terraform and Terragrunt, without running any of them.
//!
//! ```text
//! .tf, .hcl ── parse ────────────────────┐
//! .tf.json ─── ConfigFile::parse ────────┴─ Body ─┐
//! template ─── parse_template ────────────────────┴─ Expression ─┬─ eval::EvalScope ─── all that it can be
//!                                                                └─ exact::ExactScope ─ the one value, or unknown
//! ```
//!
//! A [`ModuleConfig`] has the files of one module, and answers what a name is defined as after overrides.
//!
//! The crate does no I/O. A configuration can contain secrets, so neither a [`SyntaxError`] nor the `Debug` output of
//! a [`Body`] quotes it. docs/develop/architecture.md#an-hcl-parser-of-its-own explains why plangate has its own parser.
//!
//! # Example
//!
//! ```
//! use plangate_hcl::{Expression, parse};
//!
//! let file = parse(br#"resource "aws_db_instance" "main" { password = var.password }"#)?;
//!
//! let resource = &file.blocks[0];
//! assert_eq!(resource.labels, ["aws_db_instance", "main"]);
//! assert_eq!(resource.body.value("password").and_then(Expression::reference), Some(("var", "password")));
//! # Ok::<(), plangate_hcl::SyntaxError>(())
//! ```

mod config_file;
pub mod eval;
pub mod exact;
mod json;
mod json_syntax;
mod module_config;
mod parser;
mod quoting;
mod syntax;
mod template;

pub use config_file::ConfigFile;
pub use json_syntax::parse_json_constants;
pub use module_config::{Definition, ModuleConfig};
pub use parser::{SyntaxError, parse, parse_template};
pub use quoting::{escape_char, quote};
pub use syntax::{Attribute, Block, Body, Expression, ForExpression, FunctionCall, Operator};
