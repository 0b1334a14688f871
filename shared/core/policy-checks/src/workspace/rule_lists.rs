//! The rules of security groups and network ACLs, and the routes of tables, from inline blocks and separate resources.

use std::cell::OnceCell;
use std::collections::BTreeSet;

use plangate_base::hashing::HashMap;
use plangate_plan::network::{ListKind, Rule, attribute_of_rule};
use plangate_plan::value::Value;

use super::lookup::Workspace;
use super::object::{Named, Object, Side};

/// All lists of one kind.
pub(crate) struct RuleLists<'w, 'm, 'd> {
    workspace: &'w Workspace<'m, 'd>,
    kind: ListKind,
    before: OnceCell<SeparateRules<'w, 'm, 'd>>,
    after: OnceCell<SeparateRules<'w, 'm, 'd>>,
}

#[derive(Default)]
struct SeparateRules<'w, 'm, 'd> {
    /// By the address of their list, and its attribute for such rules.
    by_list: HashMap<(&'m str, &'static str), Vec<&'w Object<'m, 'd>>>,
    has_unclear: bool,
}

impl<'w, 'm, 'd> RuleLists<'w, 'm, 'd> {
    pub(crate) const fn new(workspace: &'w Workspace<'m, 'd>, kind: ListKind) -> Self {
        Self { workspace, kind, before: OnceCell::new(), after: OnceCell::new() }
    }

    pub(crate) fn find(&self, id: &Value<'_>, side: Side) -> Named<'w, 'm, 'd> {
        let mut found = self.kind.list_types().into_iter().map(|kind| self.workspace.find(kind, id, side));
        found.find(|named| !matches!(named, Named::Outside)).unwrap_or(Named::Outside)
    }

    /// Each resource that gives a list rules of this attribute, with those rules if they can be read.
    pub(crate) fn rules_of(
        &self,
        list: &'w Object<'m, 'd>,
        attribute: &'static str,
        side: Side,
    ) -> Vec<(&'w Object<'m, 'd>, Option<Vec<Rule>>)> {
        let mut all = Vec::new();
        for rule in self.separate(list, attribute, side) {
            all.push((*rule, self.kind.parse_in(self.id(list, side), self.workspace.values(rule, side))));
        }
        all.push((list, self.inline(list, attribute, side)));
        all
    }

    /// The rules in an attribute of a list that no separate resource has made. The provider repeats those there.
    pub(crate) fn inline(&self, list: &Object<'m, 'd>, attribute: &'static str, side: Side) -> Option<Vec<Rule>> {
        let id = self.id(list, side);
        let mut rules = self.kind.parse_blocks(id, self.workspace.values(list, side).get_or_unseen(attribute))?;

        let mut repeated = BTreeSet::new();
        for rule in self.separate(list, attribute, Side::Before) {
            repeated.extend(self.kind.parse_in(id, self.workspace.values(rule, Side::Before))?);
        }
        rules.retain(|rule| !repeated.contains(rule));
        Some(rules)
    }

    pub(crate) fn separate(&self, list: &Object<'m, 'd>, attribute: &'static str, side: Side) -> &[&'w Object<'m, 'd>] {
        self.all_separate(side).by_list.get(&(list.address(), attribute)).map_or(&[], Vec::as_slice)
    }

    /// Whether a separate rule may belong to any list.
    pub(crate) fn has_unclear_rule(&self, side: Side) -> bool {
        self.all_separate(side).has_unclear
    }

    fn id<'o>(&self, list: &'o Object<'m, 'd>, side: Side) -> &'o str {
        self.workspace.values(list, side).get("id").text_with_holes().unwrap_or_default()
    }

    fn all_separate(&self, side: Side) -> &SeparateRules<'w, 'm, 'd> {
        let Self { workspace, kind, .. } = *self;
        let cell = if side == Side::Before { &self.before } else { &self.after };
        cell.get_or_init(|| {
            let mut all = SeparateRules::default();
            for rule in kind.rule_types().iter().flat_map(|kind| workspace.existing(kind, side)) {
                let [before, after] = &workspace.read(rule, |name| [kind.link(), "egress", "type"].contains(&name));
                let values = if side == Side::Before { before } else { after };
                let list = self.find(values.get(kind.link()), side);
                match (list, attribute_of_rule(rule.kind, values)) {
                    (Named::Managed(list), Some(attribute)) => {
                        all.by_list.entry((list.address(), attribute)).or_default().push(rule);
                    }
                    (Named::Outside, _) => {}
                    _ => all.has_unclear = true,
                }
            }
            all
        })
    }
}
