//! Rules and reviewers.

pub(crate) mod review;
pub(crate) mod review_workspace;
pub(crate) mod reviewers;
pub(crate) mod rule_sets;
pub(crate) mod shadow_reviews;
mod warnings;
