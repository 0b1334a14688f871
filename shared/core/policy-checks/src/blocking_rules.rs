//! Finds the new rules of a web firewall that can only block requests. Whatever they match, nobody gains access.

use std::cell::OnceCell;
use std::collections::BTreeSet;

use plangate_plan::path::{self, OwnedPathStep};
use plangate_plan::value::Value;

use crate::sides;
use crate::subject::Resource;

pub(crate) struct BlockingRules<'r, 'a> {
    resource: &'r Resource<'a>,
    positions: OnceCell<BTreeSet<usize>>,
}

impl<'r, 'a> BlockingRules<'r, 'a> {
    pub(crate) const fn of(resource: &'r Resource<'a>) -> Self {
        Self { resource, positions: OnceCell::new() }
    }

    /// Whether `path` is in what such a rule matches.
    pub(crate) fn have(&self, path: &str) -> bool {
        if !matches!(self.resource.kind.as_ref(), "aws_wafv2_web_acl" | "aws_wafv2_rule_group") {
            return false;
        }
        match path::parse(path).unwrap_or_default().as_slice() {
            [OwnedPathStep::Key(rules), OwnedPathStep::Position(position), OwnedPathStep::Key(field), ..] => {
                rules == "rule" && field == "statement" && self.positions.get_or_init(|| self.find()).contains(position)
            }
            _ => false,
        }
    }

    fn find(&self) -> BTreeSet<usize> {
        let [before, after] = sides::of_projection(self.resource);
        // A rule in the place of another can block less than that did.
        let (Some(old), Some(new)) = (names(&before), names(&after)) else { return BTreeSet::new() };
        if !old.is_subset(&new) {
            return BTreeSet::new();
        }
        let only_blocks = |rule: &Value<'_>| {
            let is_new = rule.get("name").text().is_some_and(|name| !old.contains(name));
            is_new
                && matches!(rule.get("action").elements(), [action] if !action.has_unseen() && !action.get("block").is_empty())
        };
        after
            .get("rule")
            .elements()
            .iter()
            .enumerate()
            .filter(|(_, rule)| only_blocks(rule))
            .map(|(at, _)| at)
            .collect()
    }
}

/// `None` if one cannot be seen.
fn names<'v>(firewall: &'v Value<'_>) -> Option<BTreeSet<&'v str>> {
    firewall.get_or_unseen("rule").as_list().iter().map(|rule| rule.get("name").text()).collect()
}
