//! The rules of a policy about who must approve a plan.

use plangate_base::ids::DocumentId;
use plangate_base::pattern::Pattern;
use plangate_base::schema;
use plangate_findings::{FindingCode, Grade};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::selector::Selector;

/// The most rules of a policy.
const MAX_RULES: usize = 20;
/// The most people that a rule can ask for.
const MAX_PEOPLE: u8 = 20;

/// Who must approve a plan with certain findings. A finding matches if its code is one of `reasons`, its resource type
/// matches one of `types`, and its address matches one of `addresses`. An omitted list matches every finding.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(extend("anyOf" = [
    { "required": ["group"], "properties": { "group": { "type": "string" } } },
    { "required": ["people"], "properties": { "people": { "minimum": 2 } } },
]))]
pub struct ApprovalRule {
    /// The finding codes that require these approvers. If `reasons` and `grades` are both omitted, every code does.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(with = "Vec<schema::FindingCode>")]
    pub reasons: Vec<String>,
    /// Requires these approvers for `access-widened` findings of these grades (kinds of wider access). `reasons` does
    /// not need to list that code. See docs/reference/access-findings.md#grades.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub grades: Vec<Grade>,
    /// Limits the entry to findings on resource types that match these patterns. Default: all types.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub types: Vec<Pattern>,
    /// Limits the entry to findings on resource addresses that match these patterns. Instance keys can be left out.
    /// Default: all addresses.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub addresses: Vec<Pattern>,
    /// The id of the group that the required approvers must belong to. Default: anyone who is allowed to approve.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group: Option<DocumentId>,
    /// The number of people who must approve a plan with a matching finding. Without `group`, it must be at least 2.
    #[serde(default = "one")]
    #[schemars(range(min = 1, max = MAX_PEOPLE))]
    pub people: u8,
}

const fn one() -> u8 {
    1
}

impl ApprovalRule {
    /// Returns which findings the rule is about.
    pub fn selector(&self) -> Selector<'_> {
        Selector {
            reasons: &self.reasons,
            grades: &self.grades,
            rules: &[],
            types: &self.types,
            addresses: &self.addresses,
            includes_children: false,
        }
    }
}

/// The first code that is no reason of a finding, for a message: without characters that no code has, and not too long.
pub(super) fn unknown_reason<'a>(codes: impl IntoIterator<Item = &'a str>) -> Option<String> {
    let unknown = codes.into_iter().find(|code| FindingCode::of_code(code).is_none())?;
    Some(unknown.chars().filter(|one| one.is_ascii_alphanumeric() || *one == '-').take(40).collect())
}

/// Checks what the types of the rules do not express, and returns what is wrong with the first invalid one.
pub(super) fn problem_of(rules: &[ApprovalRule]) -> Option<&'static str> {
    let problem = |rule: &ApprovalRule| {
        if !(1..=MAX_PEOPLE).contains(&rule.people) {
            Some("must have `people` between 1 and 20 in each entry")
        } else if rule.group.is_none() && rule.people == 1 {
            Some(
                "must have a `group`, or `people` of 2 or more, in each entry, because a finding already requires one approver",
            )
        } else {
            None
        }
    };
    if rules.len() > MAX_RULES { Some("can have at most 20 entries") } else { rules.iter().find_map(problem) }
}
