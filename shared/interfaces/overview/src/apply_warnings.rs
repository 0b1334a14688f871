//! What could interrupt the apply, in words.

use plangate_base::display::{count, exact_duration, inert, list_some};
use plangate_records::run::Run;
use plangate_records::run::apply_warnings::LongTimeout;
use plangate_records::run::lifecycle::Status;

use crate::fact::{Fact, FactKind, Weight};

const MAX_NAMED_TOKENS: usize = 5;

/// One line for each warning, until they no longer matter.
pub(crate) fn facts(run: &Run) -> Vec<Fact> {
    if matches!(run.status, Status::Applied | Status::NoChanges) {
        return Vec::new();
    }
    let warnings = &run.apply_warnings;
    let permissions = warnings.permissions_unchecked.then(|| {
        let text =
            "not checked: plangate could not read the policies of a role that applies this. The plan log says why";
        Fact::new("permissions", text, Weight::Notice)
    });
    let tokens = (!warnings.expiring_tokens.is_empty()).then(|| {
        let sources = list_some(warnings.expiring_tokens.iter().map(|source| inert(source)), MAX_NAMED_TOKENS);
        let text = format!("plangate cannot renew the token of {sources}, so a long apply can fail when it expires");
        Fact::new("credentials", text, Weight::Notice)
    });
    let lookups = warnings.unanswered_lookups.map(|number| {
        let text =
            format!("not checked: {} of objects in AWS got no answer. The plan log says why", count(number, "lookup"));
        Fact::new("lookups", text, Weight::Notice)
    });
    // The model's own words stay out of comments and channels, because a plan can dictate them.
    let guess = run.model_warning.as_ref().map(|warning| {
        let address = inert(&warning.address);
        let text =
            format!("a language model guesses that {address} will fail. The console and the CLI show its reason");
        Fact::new("warning", text, Weight::Notice).with_kind(FactKind::ModelWarning)
    });
    [guess, warnings.long_timeout.as_ref().map(time_limit), tokens, permissions, lookups]
        .into_iter()
        .flatten()
        .collect()
}

fn time_limit(timeout: &LongTimeout) -> Fact {
    let others = if timeout.others == 0 { String::new() } else { format!(" (and {})", count(timeout.others, "other")) };
    let text = format!(
        "the timeouts of {}{others} allow {}, but plangate stops the apply after {}. Raise the workspace's apply_minutes, and propose again",
        inert(&timeout.address),
        exact_duration(timeout.seconds),
        exact_duration(timeout.limit_seconds),
    );
    Fact::new("time limit", text, Weight::Notice)
}
