//! Quotes the messages and errors of custom rules. `judge` has redacted them.

use std::collections::BTreeSet;

use plangate_base::display::{count, list_some};
use plangate_findings::{FindingCode, FindingRecord, code, quote};
use plangate_overview::Finding;
use plangate_rego::{Explanation, Member};

const MAX_MESSAGES: usize = 10;

/// Adds the messages of the rules behind a finding. `records` are all findings of its plan.
pub(crate) fn add_to(finding: &mut Finding, rules: &Explanation, records: &[FindingRecord]) {
    if !finding.reasons.iter().any(|reason| reason == FindingCode::CustomRuleDenied.code()) {
        return;
    }

    let messages = BTreeSet::from_iter(rules.denials.iter().filter_map(|Member { rule, address, message }| {
        let message = message.as_ref()?;
        // An address that the plan does not have is in no record.
        let is_own = match address {
            Some(address)
                if records
                    .iter()
                    .any(|one| one.address.as_ref() == Some(address) && one.path.as_ref() == Some(rule)) =>
            {
                finding.subjects.iter().any(|one| one.address == *address && one.path.as_ref() == Some(rule))
            }
            _ => finding.custom_rule.as_ref() == Some(rule),
        };
        is_own.then(|| format!("{} says {}", code(rule), quote(message)))
    }));

    finding.details.extend(messages.iter().take(MAX_MESSAGES).cloned());
    if messages.len() > MAX_MESSAGES {
        finding
            .details
            .push(format!("It has at least {}", count((messages.len() - MAX_MESSAGES) as u64, "more message")));
    }
}

/// Says why the rules have no complete result.
pub(crate) fn to_error(rules: &Explanation) -> String {
    match rules.errors().as_slice() {
        [] => "the custom rules returned no result".to_owned(),
        errors => {
            format!(
                "a custom rule cannot be evaluated: {}",
                list_some(errors.iter().map(|error| quote(error)), MAX_MESSAGES)
            )
        }
    }
}
