//! The rules of releases 0.1 to 0.6. They never change, and only confirm the digests of those releases' runners and functions.

mod v1;
mod v2;
mod v3;

use plangate_plan::document::PlanDocument;

use crate::policy::RedactionPolicy;
use crate::rules::RedactionVersion;
use crate::search::SecretSearch;
use crate::sources::SecretSources;

impl SecretSearch {
    /// Builds the search for the secrets of a plan by any version of the rules.
    pub fn with_rules(rules: RedactionVersion, plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> Self {
        match rules {
            RedactionVersion::V1 => v1::build_search(plan, policy),
            RedactionVersion::V2 => v2::build_search(plan, policy),
            RedactionVersion::V3 => v3::build_search(plan, policy),
            // Rules 4 to 6 are today's code without the branches for later versions.
            RedactionVersion::V4 | RedactionVersion::V5 | RedactionVersion::V6 | RedactionVersion::V7 => {
                SecretSources { rules, ..SecretSources::from_plan(plan, policy) }.collect().search
            }
        }
    }
}
