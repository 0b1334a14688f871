//! The HTML of plangate: whole pages for signed links and files, and the parts that the console shares with them.
//!
//! Each part is a struct with a template in `templates/`, which escapes all text. A page needs nothing from elsewhere, and its content
//! security policy permits nothing else. Its script only folds, filters and searches, so everything can be read without it.

mod assets;
mod change_page;
pub mod csv;
mod diff;
pub mod evidence;
mod facts;
mod inline;
mod resource_links;
mod review;
mod search;
mod status;
mod verdict_bar;

pub use assets::{SCRIPT, STYLE, content_security_policy, hash_source};
pub use change_page::{Page, RunPart, notice};
pub use diff::{Diff, GroupedDiff};
pub use facts::{ContextFacts, Findings, PolicySettings};
pub use inline::{Badge, FindingLine, Prose, Time};
pub use resource_links::ResourceLinks;
pub use review::review_page;
pub use search::SearchForm;
pub use status::{StatusEntry, StatusPage, StatusSection};
pub use verdict_bar::VerdictBar;

#[cfg(test)]
mod tests;
