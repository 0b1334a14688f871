//! Markdown comments on pull and merge requests.

mod markdown;
mod pull_request;
mod run;
mod variant;

use plangate_overview::{Explained, explain_run};
use plangate_projection::ProjectionView;
use plangate_wire::RunView;

pub use pull_request::{PullRequestComment, Section, SectionContent, of_pull_request};
pub use run::of_run;
pub use variant::{SuggestedChange, of_variant};

/// The maximum length of a comment on GitHub. It is counted in UTF-16 code units, the count that gives the highest
/// number.
pub const LIMIT: usize = 65_536;

/// The findings of the guardrails in words.
#[must_use]
pub fn findings(view: &RunView, change: Option<&ProjectionView<'_>>) -> Vec<Explained> {
    explain_run(&view.run, change, view.limits, view.projection_bytes())
}
