//! Markdown comments on pull and merge requests.

mod diffs;
mod facts;
mod first_screen;
mod markdown;
mod pull_request;
mod review;
mod run;
mod variant;

pub use pull_request::{
    OtherReader, PullRequestComment, Rejection, Section, SectionContent, of_pull_request, with_whole_plans,
};
pub use review::of_review;
pub use run::of_run;
pub use variant::{SuggestedChange, of_variant};

/// The maximum length of a comment on GitHub. It is counted in UTF-16 code units, the count that gives the highest
/// number.
pub const LIMIT: usize = 65_536;
