//! Finds a separate rule on a list that has inline rules too. The list then removes that rule in one apply, and the next one restores it.

use std::cell::LazyCell;

use plangate_findings::{Finding, FindingCode, Parties};
use plangate_plan::actions::Actions;
use plangate_plan::clauses::values::values_at;
use plangate_plan::value::Value;

use super::record;
use super::rule_lists::{ALL_KINDS, ListKind, SeparateRules, own_rules};
use super::workspace::{Object, Side, Workspace};

pub(super) fn check(workspace: &Workspace<'_, '_>) -> Vec<Finding> {
    ALL_KINDS.into_iter().flat_map(|kind| conflicts(workspace, kind)).collect()
}

fn conflicts(workspace: &Workspace<'_, '_>, kind: ListKind) -> Vec<Finding> {
    let mut involved = kind.lists.iter().chain(kind.rules).flat_map(|kind| workspace.existing(kind, Side::After));
    if !involved.any(Object::is_changed) {
        return Vec::new();
    }

    let rules = kind.separate_rules(workspace, Side::After);
    let former = LazyCell::new(|| kind.separate_rules(workspace, Side::Before));
    let mut findings = Vec::new();
    for list in kind.lists.iter().flat_map(|kind| workspace.existing(kind, Side::After)) {
        for attribute in ["egress", "ingress", "route"] {
            let separate = rules.of(list, attribute);
            let new = Vec::from_iter(separate.iter().filter(|rule| rule.row.actions == Actions::Create));
            let [before, after] =
                [Side::Before, Side::After].map(|side| move || workspace.values(list, side).get(attribute));
            let Some(first) = separate.first() else { continue };
            if (new.is_empty() && (!list.is_changed() || before() == after()))
                || !has_inline(workspace, list, attribute, &former)
            {
                continue;
            }

            let id = [list.kind, attribute];
            // An empty list is the only way to remove the inline rules, so it is the first of two steps to separate ones.
            let is_open =
                list.row.actions == Actions::Update && before() != after() && *after() == Value::Array([].into());
            let parties =
                |rule| Parties { who: Some(workspace.displayed(list)), what: rule, is_open, ..Parties::default() };
            findings.extend(
                new.iter().map(|rule| record::finding(FindingCode::RulesConflict, rule, "", id, parties(None))),
            );
            let of_list = || {
                record::finding(
                    FindingCode::RulesConflict,
                    list,
                    attribute,
                    id,
                    parties(Some(workspace.displayed(first))),
                )
            };
            findings.extend(new.is_empty().then(of_list));
        }
    }
    findings
}

/// An expression can be null, and a `dynamic` block can be empty. So these count only with a rule that has no other source.
fn has_inline<'m, 'd>(
    workspace: &Workspace<'m, 'd>,
    list: &Object<'m, 'd>,
    attribute: &'static str,
    former: &SeparateRules<'_, 'm, 'd>,
) -> bool {
    let block = workspace.configuration_of(list);
    let Some(block) = block.filter(|block| block.has_argument(attribute) && !block.ignores(attribute)) else {
        return false;
    };
    let has_blocks = || {
        values_at(workspace.values(list, Side::After), &[attribute.to_owned()])
            .iter()
            .any(|one| matches!(one, Value::Object(_)))
    };
    block.has_constant(attribute)
        || match list.row.actions {
            Actions::Create => has_blocks(),
            _ => own_rules(workspace, list, attribute, Side::After, former).is_some_and(|rules| !rules.is_empty()),
        }
}
