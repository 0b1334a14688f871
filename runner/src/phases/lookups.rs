//! Asks the account about the objects that a plan names, takes the names of, or deletes. No failure here fails the plan.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use plangate_plan::document::{Answer, Answers, Lookup, LookupQuestion, PlanDocument};
use plangate_policy_checks::references;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;

use crate::credentials::session_in;
use crate::phase_context::PhaseContext;
use crate::phases::redaction;

const MAX_LOOKUPS: usize = 200;
const TIME_LIMIT: Duration = Duration::from_secs(15);

/// `json` has all other sections, so that it is redacted exactly as the control plane will redact it.
pub(super) fn ask(context: &mut PhaseContext<'_>, json: &[u8]) -> Answers {
    let order = context.order;
    let (Ok(plan), Ok(redactions)) =
        (PlanDocument::parse_untrusted(json), RedactionPolicy::from_rules(&order.withhold))
    else {
        return Answers::new();
    };
    let redactions = redactions.with_public(&order.public_values);
    let redacted = RedactedPlan::from_plan(&plan, &redactions);
    let all = references::lookups(&plan, &redacted, &redactions, redaction::account(order));

    let mut by_account = BTreeMap::<_, Vec<&Lookup>>::new();
    all.iter()
        .take(MAX_LOOKUPS)
        .for_each(|lookup| by_account.entry(lookup.account.as_deref()).or_default().push(lookup));
    let over_limit =
        all.iter().skip(MAX_LOOKUPS).map(|lookup| (lookup, Err(format!("a plan gets {MAX_LOOKUPS} lookups"))));
    let mut results: Vec<_> = over_limit.collect();
    let deadline = Instant::now() + TIME_LIMIT;
    for (account, lookups) in by_account {
        let answers = ask_account(context, account, &lookups, deadline);
        results.extend(lookups.into_iter().zip(answers));
    }

    let mut answers = Answers::new();
    let mut reasons = BTreeSet::new();
    for (lookup, result) in results {
        match result {
            Ok(answer) => drop(answers.insert(lookup.key.clone(), answer)),
            Err(_) if lookup.question == LookupQuestion::Remarks => {}
            Err(why) => {
                reasons.insert(format!(
                    "plangate: not checked with {}:{}: {why}",
                    lookup.call.service, lookup.call.operation
                ));
                answers.insert(lookup.key.clone(), Answer::NotChecked);
            }
        }
    }
    reasons.iter().for_each(|line| context.log.text(line));
    answers
}

fn ask_account(
    context: &PhaseContext<'_>,
    account: Option<&str>,
    lookups: &[&Lookup],
    deadline: Instant,
) -> Vec<Result<Answer, String>> {
    let session = match account {
        None => Err("the account of the provider is unknown".to_owned()),
        Some(_) if Instant::now() >= deadline => Err("the time limit has passed".to_owned()),
        Some(account) => session_in(context, account).map_err(|error| error.to_string()),
    };
    match session {
        Ok(session) => {
            context.cloud.look_up(lookups, session.as_ref(), deadline.saturating_duration_since(Instant::now()))
        }
        Err(why) => vec![Err(why); lookups.len()],
    }
}
