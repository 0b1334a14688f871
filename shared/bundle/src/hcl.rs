//! The syntax of configurations. docs/decisions/hcl-parser.md explains why no library reads it.

pub(crate) mod parser;
pub(crate) mod quoting;
pub(crate) mod syntax;
mod template;
