//! Reads the files that people name on a command line, in whichever encoding they saved them.
//!
//! ```text
//! path ── text_file ── yaml ── document_file ── policy_file
//! ```
//!
//! ```ignore
//! let policy = plangate_files::policy_file::read_policy(Path::new("policy.yaml"))?;
//! ```

pub mod document_file;
mod engine;
mod error;
pub mod policy_file;
pub mod text_file;
pub mod typed_time;
pub mod yaml;

pub use engine::{is_executable, locate_engine};
pub use error::FileError;
