//! Redacts the output of OpenTofu and Terraform while they run.

mod ids;
mod masker;
mod messages;
mod script_output;
mod stream;
pub(crate) mod titles;

pub use ids::{redact_generated_ids, redact_new_id};
pub use masker::{MASK, Masker, find_copied_parts};
pub use messages::MessageFilter;
pub use script_output::ScriptOutput;
pub use stream::StreamMasker;
pub use titles::{is_fixed_headline, is_public_title};
