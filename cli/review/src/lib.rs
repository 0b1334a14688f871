//! `plangate review`: the findings and the redacted diff of a plan, without credentials, a network or an installation.
//!
//! ```text
//! inputs ── engine ── plan_json ── batch ── redaction ── judge ── overwrites ── acceptance ── output
//!                         │          │          │          │                                   │
//!                     documents      │    configuration ── source_map, checks                  │
//!                                    └─ shared_outputs, units, engine_log ── planned_files ── diagnostics
//! ```
//!
//! Nothing after `judge` has a secret. `project` and `guard` share the steps up to `redaction`:
//!
//! ```ignore
//! let json = PlanJson::read(Path::new("plan.json"), None)?;
//! let (plan, secrets) = json.analyze(&RedactionPolicy::default()).map_err(|error| json.explain(&error))?;
//! ```

mod acceptance;
mod arguments;
mod batch;
mod checks;
mod command;
mod configuration;
mod diagnostics;
mod documents;
mod engine;
mod engine_log;
mod fingerprints;
mod inputs;
mod judge;
mod names;
mod output;
mod overwrites;
mod plan_json;
mod planned_files;
mod redaction;
mod repository;
mod rule_messages;
mod secret_inputs;
mod shared_outputs;
mod source_map;
mod threshold;
mod unguessed;
mod units;
mod wrong_input;

pub use arguments::{HELP, ReviewArguments, named_set};
pub use command::{ReviewExit, run};
pub use plan_json::PlanJson;
