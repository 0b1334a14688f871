//! Measures what `same-object` and `apply-may-fail` add to the time of `guard`, on plans with at least 5,000 resources.

use std::hint::black_box;
use std::time::Instant;

use plangate_plan::document::PlanDocument;
use plangate_policy::Policy;
use plangate_policy_checks::{GuardContext, PolicyChecks, objects};
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;

use crate::{Outcome, plans};

/// The size of a document with that many resources.
const BYTES: usize = 59_000_000;
/// The number of rounds. The shortest one counts.
const ROUNDS: usize = 9;

/// The largest share, for an ordinary plan and for one in which everything changes.
pub(crate) fn compare() -> Outcome<f64> {
    Ok(share(plans::ORDINARY)?.max(share(plans::EVERYTHING)?))
}

fn share(changing: u64) -> Outcome<f64> {
    let text = plans::document(BYTES, changing);
    let resources = text.matches(r#""actions":"#).count();
    if resources < 5000 {
        return Err(format!("the plan has only {resources} resources").into());
    }
    let (mut whole, mut part) = (f64::INFINITY, f64::INFINITY);
    for _ in 0..ROUNDS {
        let start = Instant::now();
        let document = PlanDocument::parse_untrusted(text.as_bytes())?;
        let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
        black_box(PolicyChecks::evaluate(
            Ok(&document),
            Some(&projection),
            &Policy::default(),
            &GuardContext::default(),
        ));
        whole = whole.min(start.elapsed().as_secs_f64());

        let start = Instant::now();
        objects::check(&document, &projection, &RedactionPolicy::default(), None, black_box(&mut Vec::new()));
        part = part.min(start.elapsed().as_secs_f64());
    }
    let share = part / (whole - part);
    println!(
        "{resources} resources, {changing} % change: the findings about objects add {share:.2} of {:.0} ms",
        (whole - part) * 1e3
    );
    Ok(share)
}
