//! How a broken rule is recorded.

use plangate_findings::{BrokenRule, Detail, Finding, FindingCode, Parties};

use crate::workspace::Object;

/// The finding that the `attribute` of a changed resource breaks the rule with a type and an id.
pub(super) fn finding(
    reason: FindingCode,
    place: &Object<'_, '_>,
    attribute: &str,
    [kind, id]: [&str; 2],
    parties: Parties,
) -> Finding {
    let rule = BrokenRule { attribute: attribute.to_owned(), kind: kind.to_owned(), id: id.to_owned(), parties };
    Finding::at(reason, place.address()).with(Detail::Breaks(rule.into()))
}
