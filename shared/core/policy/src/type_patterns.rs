//! Finds the patterns of a policy that no resource type can match. Each of them switches something off without a word.

use std::fmt;

use plangate_base::display::inert;

use crate::policy::Policy;

/// The most characters of a pattern in a message.
const SHOWN: usize = 80;

/// A pattern for types that matches nothing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UselessPattern {
    /// Its place in the policy: `protect[0].types[1]`.
    pub field: String,
    pattern: String,
}

impl fmt::Display for UselessPattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let pattern: String = self.pattern.chars().take(SHOWN).collect();
        write!(
            f,
            "the policy's `{}` is \"{}\", which no resource type can match: write one type in each item, with lower-case letters, \
             digits and `_`, and `*` for any text",
            self.field,
            inert(&pattern)
        )
    }
}

/// Those of a policy. A stored policy can have some, so they do not make it invalid.
pub fn useless_patterns(policy: &Policy) -> Vec<UselessPattern> {
    let mut found = Vec::new();
    let mut check = |list: String, patterns: &mut dyn Iterator<Item = &str>| {
        for (position, pattern) in patterns.enumerate().filter(|(_, pattern)| !can_match(pattern)) {
            found.push(UselessPattern { field: format!("{list}[{position}]"), pattern: pattern.to_owned() });
        }
    };
    for (at, rule) in policy.protect.iter().enumerate() {
        check(format!("protect[{at}].types"), &mut rule.types.iter().map(|one| one.as_str()));
    }
    for (at, rule) in policy.withhold.iter().enumerate() {
        check(format!("withhold[{at}].types"), &mut rule.types.iter().map(String::as_str));
    }
    for (at, rule) in policy.approvals.iter().enumerate() {
        check(format!("approvals[{at}].types"), &mut rule.types.iter().map(|one| one.as_str()));
    }
    for (at, entry) in policy.forbid.iter().enumerate() {
        check(format!("forbid[{at}].types"), &mut entry.types.iter().map(|one| one.as_str()));
    }
    for (at, toggle) in policy.reassembly.iter().flat_map(|rules| &rules.toggles).enumerate() {
        check(format!("reassembly.toggles[{at}].types"), &mut toggle.types.iter().map(|one| one.as_str()));
    }
    check("allowed_types".to_owned(), &mut policy.allowed_types.iter().flatten().map(|one| one.as_str()));
    found
}

/// A type is the name of its provider and words behind it, joined by `_`. Only that name can have a hyphen: `junos-qfx_vlan`.
fn can_match(pattern: &str) -> bool {
    let is_word = |text: &str| text.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || "_*".contains(c));
    let (provider, words) = pattern.split_once('_').unwrap_or(("", pattern));
    provider.split('-').all(is_word)
        && is_word(words)
        && pattern.starts_with(|c: char| c.is_ascii_lowercase() || c == '*')
        && !pattern.starts_with("aws-")
        && !pattern.ends_with('_')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_that_no_type_can_match_is_named_in_every_list() {
        let useless = "aws_db_instance aws_sqs_queue|aws_a, aws_b|“aws_sqs_*”|AWS_SQS_QUEUE|aws_sqs_queue |aws_a - aws_b|aws_sqs_.*|\
            aws_sqs_queue.orders|aws-sqs-queue|aws_sqs-queue|aws-sqs_queue|aws_sqs_|-aws_sqs_queue|aws_sqs_?|aws_ѕqs_queue";
        let useful = "*|aws_*|*_bucket|aws_s3_bucket|external|junos-qfx_vlan|*iam*";
        for (patterns, is_useless) in [(useless, true), (useful, false)] {
            for pattern in patterns.split('|') {
                let types = serde_json::json!(["aws_vpc", pattern]);
                let policy = serde_json::json!({
                    "schema": "plangate.policy.v1", "allowed_types": types, "protect": [{"types": types, "on": ["any"]}],
                    "withhold": [{"types": types, "paths": ["a"]}], "approvals": [{"types": types, "people": 2}],
                    "reassembly": {"toggles": [{"types": types, "set": {"a": 1}}]}});
                let policy = Policy::parse_untrusted(policy.to_string().as_bytes()).unwrap();
                let fields: Vec<String> = useless_patterns(&policy).into_iter().map(|one| one.field).collect();
                let lists = [
                    "protect[0].types",
                    "withhold[0].types",
                    "approvals[0].types",
                    "reassembly.toggles[0].types",
                    "allowed_types",
                ];
                let expected =
                    if is_useless { lists.iter().map(|list| format!("{list}[1]")).collect() } else { Vec::new() };
                assert_eq!(fields, expected, "{pattern}");
            }
        }
    }
}
