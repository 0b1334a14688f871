//! Quotes the messages of failed `check` blocks. They go into the findings, and never into the redacted plan.

use std::collections::{BTreeMap, BTreeSet};

use plangate_base::display::count;
use plangate_findings::{code, quote};
use plangate_secrets::CheckMessages;
use plangate_secrets::harmless::redact_words;
use serde::Deserialize;

const MAX_MESSAGES: usize = 5;

#[derive(Default, Deserialize)]
#[serde(default)]
struct Plan {
    checks: Vec<Check>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Check {
    address: CheckAddress,
    instances: Vec<Instance>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct CheckAddress {
    to_display: String,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Instance {
    problems: Vec<Problem>,
}

#[derive(Default, Deserialize)]
#[serde(default)]
struct Problem {
    message: String,
}

/// What may be shown of a failed check.
pub(crate) struct FailedCheck {
    pub(crate) messages: Vec<String>,
    pub(crate) sentences: Vec<String>,
}

/// Returns the failed checks by their addresses. Without `known` blocks, no message is shown.
pub(crate) fn read(plan_json: &[u8], known: Option<&CheckMessages<'_>>) -> BTreeMap<String, FailedCheck> {
    let checks = serde_json::from_slice::<Plan>(plan_json).unwrap_or_default().checks.into_iter();
    let described = checks.map(|Check { address: CheckAddress { to_display: address }, instances }| {
        let messages = instances.iter().flat_map(|one| &one.problems).map(|problem| problem.message.trim());
        let check = describe(&address, &messages.filter(|message| !message.is_empty()).collect(), known);
        (address, check)
    });
    described.collect()
}

fn describe(address: &str, messages: &BTreeSet<&str>, known: Option<&CheckMessages<'_>>) -> FailedCheck {
    let is_public = |message: &&&str| known.is_some_and(|known| known.is_public(address, message));
    let public = Vec::from_iter(messages.iter().filter(is_public).map(|message| redact_words(message)));
    let name = code(address);

    let mut sentences =
        Vec::from_iter(public.iter().take(MAX_MESSAGES).map(|message| format!("{name} says {}", quote(message))));
    if public.len() > MAX_MESSAGES {
        sentences.push(format!("It has {}", count((public.len() - MAX_MESSAGES) as u64, "more message")));
    }
    if public.len() < messages.len() {
        let why = if known.is_some() { "may derive from a secret" } else { "needs the files that were planned" };
        sentences.push(format!("A message of {name} is not shown, because it {why}"));
    }
    FailedCheck { messages: public, sentences }
}
