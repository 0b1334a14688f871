//! Decides what must be redacted in plans, states and logs. The crate does no I/O.
//!
//! ```text
//! plan, state, policy ── sources ── set ── search ──┬── change, addresses, variables ── redacted plan
//!        ▲                                          ├── log ── redacted logs and errors
//!        └─ marks ── taint ◄── unmarked copies ─────┴── recorded ── former secrets of the next plan
//!                      ▲
//!                configuration
//! ```
//!
//! [`find_secrets`] runs this loop.
//!
//! # Why is this value redacted?
//!
//! [`change::ChangeRedactor::is_redacted`] knows three reasons, and [`Explainer`] names the one that applies:
//!
//! 1. Its place is marked as sensitive: by the engine, or by `taint` because it is computed from an unmarked secret.
//! 2. The [`RedactionPolicy`] withholds its place.
//! 3. The [`SecretSearch`] finds a copy of a secret in it. `sources` gives each secret a [`SecretCause`], and `set` has the exceptions.
//!
//! A text that is no known secret can still be left out, if it is not known to be [`harmless`]: see [`Omissions`].
//!
//! # Example
//!
//! ```
//! use plangate_plan::document::PlanDocument;
//! use plangate_secrets::{RedactionPolicy, SecretInputs, find_secrets};
//!
//! let mut plan = PlanDocument::parse_untrusted(br#"{"format_version": "1.2", "resource_changes": [{
//!     "address": "aws_db_instance.main", "type": "aws_db_instance",
//!     "change": {"actions": ["create"], "after": {"password": "walnut-7"}, "after_sensitive": {"password": true}}
//! }]}"#)?;
//! let inputs = SecretInputs { plan: Some(&mut plan), ..SecretInputs::default() };
//! let secrets = find_secrets(&RedactionPolicy::default(), inputs);
//!
//! assert!(secrets.search.is_in("postgres://app:walnut-7@db"));
//! assert!(!secrets.search.is_in("postgres://app@db"));
//! # Ok::<(), plangate_plan::document::DocumentError>(())
//! ```

#![allow(clippy::disallowed_methods, reason = "this crate redacts the values of a plan")]

mod addresses;
mod cause;
pub mod change;
mod check_messages;
mod declared;
mod error_texts;
mod explanation;
mod find;
pub mod free_text;
mod guesses;
pub mod harmless;
pub mod log;
mod omission;
mod outdated;
mod plain_credentials;
mod policy;
mod recorded;
mod search;
mod set;
mod sources;
mod taint;
mod variables;
mod written_text;

pub use addresses::DisplayedAddresses;
pub use check_messages::CheckMessages;
pub use declared::{DeclaredSecrets, has_secret_part};
pub use error_texts::{EngineError, ErrorTexts, Withholding};
pub use explanation::{Explainer, RedactionNote, RedactionReason};
pub use find::{FoundSecrets, SecretInputs, find_secrets};
pub use guesses::GuessFilter;
pub use omission::{Omissions, Omitter, omitted_in_plan, omitted_in_state, outside_words};
pub use plain_credentials::{PlainCredential, plain_credentials};
pub use policy::{RedactionPolicy, is_withheld};
pub use recorded::HiddenPlaces;
pub use search::patterns::{BLOCK_BYTES as MIN_PATTERN_BYTES, PatternList, PatternSet};
pub use search::user_data::decode_user_data;
pub use search::{SecretSearch, SensitiveText};
pub use set::SecretCause;
pub use sources::credentials::find_credentials;
pub use sources::declared::manifest_secret_paths;
pub use sources::random::{has_generated_id, is_generated};
pub use sources::remote_state::{RemoteOutputRule, find_doubtful_outputs, is_remote_state};
pub use taint::{ComputedPlaces, Configuration, ModuleFiles, PlanOutline, TemplateReader};
pub use variables::redact_variables;
pub use written_text::redact_credentials;
