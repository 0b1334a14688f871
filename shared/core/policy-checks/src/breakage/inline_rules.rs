//! Finds a separate rule on a list that has inline rules too. The list then removes that rule in one apply, and the next one restores it.

use plangate_findings::{Finding, FindingCode, Parties};
use plangate_plan::actions::Actions;
use plangate_plan::network::ListKind;
use plangate_plan::value::Value;

use super::record;
use crate::workspace::{Object, RuleLists, Side, Workspace};

pub(super) fn check(workspace: &Workspace<'_, '_>) -> Vec<Finding> {
    ListKind::ALL.into_iter().flat_map(|kind| conflicts(workspace, kind)).collect()
}

fn conflicts(workspace: &Workspace<'_, '_>, kind: ListKind) -> Vec<Finding> {
    let existing = |kind: &'static str| workspace.existing(kind, Side::After);
    let mut involved = kind.list_types().into_iter().chain(kind.rule_types().iter().copied()).flat_map(existing);
    if !involved.any(Object::is_changed) {
        return Vec::new();
    }

    let lists = RuleLists::new(workspace, kind);
    let mut findings = Vec::new();
    for list in kind.list_types().into_iter().flat_map(existing) {
        for attribute in ListKind::BLOCKS {
            let separate = lists.separate(list, attribute, Side::After);
            let new = Vec::from_iter(separate.iter().filter(|rule| rule.row.actions == Actions::Create));
            let [before, after] =
                [Side::Before, Side::After].map(|side| move || workspace.values(list, side).get(attribute));
            let Some(first) = separate.first() else { continue };
            if (new.is_empty() && (!list.is_changed() || before() == after()))
                || !has_inline(workspace, list, attribute, &lists)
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
            if new.is_empty() {
                let parties = parties(Some(workspace.displayed(first)));
                findings.push(record::finding(FindingCode::RulesConflict, list, attribute, id, parties));
            }
        }
    }
    findings
}

/// An expression can be null, and a `dynamic` block can be empty. So these count only with a rule that has no other source.
fn has_inline<'m, 'd>(
    workspace: &Workspace<'m, 'd>,
    list: &Object<'m, 'd>,
    attribute: &'static str,
    lists: &RuleLists<'_, 'm, 'd>,
) -> bool {
    let block = workspace.configuration_of(list);
    let Some(block) = block.filter(|block| block.has_argument(attribute) && !block.ignores(attribute)) else {
        return false;
    };
    if block.has_constant(attribute) {
        return true;
    }
    if list.row.actions == Actions::Create {
        let blocks = workspace.values(list, Side::After).get(attribute).as_list();
        return blocks.iter().any(|one| matches!(one, Value::Object(_)));
    }
    lists.inline(list, attribute, Side::After).is_some_and(|rules| !rules.is_empty())
}
