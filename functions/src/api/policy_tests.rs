//! Runs the test cases of a policy before it is written.

use std::time::{Duration, Instant};

use plangate_api::ErrorCode;
use plangate_base::display::and_more;
use plangate_conformance::policy_tests;
use plangate_control::Refusal;
use plangate_policy::Policy;
use plangate_policy_checks::RuleEngine;

/// How many failed cases a refusal names.
const MAX_FAILURES: usize = 10;
/// How long all cases may take. The caller gets no answer after 30 seconds.
const TIME: Duration = Duration::from_secs(15);

/// Runs the cases.
///
/// # Errors
/// `invalid-document` if a case fails, or if the cases take too long.
pub(super) fn check(engine: &dyn RuleEngine, policy: &Policy) -> Result<(), Refusal> {
    let started = Instant::now();
    let mut failures = Vec::new();
    for case in &policy.tests {
        if started.elapsed() > TIME {
            let message =
                format!("the policy's test cases take more than {} seconds; remove some of them", TIME.as_secs());
            return Err(Refusal::new(ErrorCode::InvalidDocument, message));
        }
        failures.extend(policy_tests::run(engine, policy, case).err().map(|failure| failure.to_string()));
    }
    if failures.is_empty() {
        return Ok(());
    }
    let more = failures.len().saturating_sub(MAX_FAILURES);
    failures.truncate(MAX_FAILURES);
    Err(Refusal::new(ErrorCode::InvalidDocument, and_more(&failures.join("; "), more)))
}
