//! The fields with which the entries of `approvals` and `forbid` select findings.

use plangate_base::pattern::Pattern;
use plangate_findings::{FindingCode, Grade};
use plangate_plan::address::{steps_of_address, type_of_address};
use plangate_plan::restrictions::matches_address;

/// The longest id of a rule, in bytes.
const MAX_ID_BYTES: usize = 64;
/// The id of an element of `deny` that has none of its own.
pub const UNNAMED_RULE: &str = "deny";

/// Which findings an entry is about. An empty list selects all.
#[derive(Debug, Clone, Copy)]
pub struct Selector<'p> {
    /// Reason codes.
    pub reasons: &'p [String],
    /// Adds `access-widened` to the reasons, and limits it to these grades.
    pub grades: &'p [Grade],
    /// Adds `own-rule-denied` to the reasons, and limits it to these ids.
    pub rules: &'p [String],
    /// Patterns of resource types.
    pub types: &'p [Pattern],
    /// Patterns of addresses.
    pub addresses: &'p [Pattern],
    /// Whether an address without `*` also selects its instances and its module's resources, as `-target` does.
    pub includes_children: bool,
}

impl Selector<'_> {
    /// Whether it is about certain resources only.
    pub const fn is_about_resources(self) -> bool {
        !(self.types.is_empty() && self.addresses.is_empty())
    }

    /// Whether it is about certain reasons only.
    pub const fn is_about_reasons(self) -> bool {
        !(self.reasons.is_empty() && self.grades.is_empty() && self.rules.is_empty())
    }

    /// Whether it selects findings with this reason.
    pub fn has_reason(self, reason: FindingCode) -> bool {
        !self.is_about_reasons()
            || reason == FindingCode::AccessWidened && !self.grades.is_empty()
            || reason == FindingCode::CustomRuleDenied && !self.rules.is_empty()
            || self.reasons.iter().any(|code| code == reason.code())
    }

    /// Iterates over the reasons that it selects.
    pub fn selected_reasons(self) -> impl Iterator<Item = FindingCode> {
        FindingCode::ALL.iter().copied().filter(move |reason| self.has_reason(*reason))
    }

    /// Whether its `types` and `addresses` select the resource.
    pub fn covers(self, address: &str) -> bool {
        let kind = type_of_address(address);
        let has_type = |pattern: &Pattern| kind.is_some_and(|kind| pattern.matches(kind));
        let has_address = |pattern: &Pattern| {
            matches_address(pattern, address) || (self.includes_children && is_parent(pattern, address))
        };
        (self.types.is_empty() || self.types.iter().any(has_type))
            && (self.addresses.is_empty() || self.addresses.iter().any(has_address))
    }
}

/// Whether the pattern is the address of a module around the resource.
fn is_parent(pattern: &Pattern, address: &str) -> bool {
    if address.strip_prefix(pattern.as_str()).is_some_and(|rest| rest.starts_with(['.', '['])) {
        return true;
    }
    if pattern.as_str().contains('*') || !address.contains('[') {
        return false;
    }

    let mut start = String::new();
    steps_of_address(address).into_iter().any(|(name, key)| {
        start.extend([if start.is_empty() { "" } else { "." }, name, key]);
        matches_address(pattern, &start)
    })
}

/// Whether a text can be the id of a custom rule, or the name of an entry.
pub fn is_valid_id(text: &str) -> bool {
    let valid = text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"._-".contains(&byte));
    valid && (1..=MAX_ID_BYTES).contains(&text.len())
}
