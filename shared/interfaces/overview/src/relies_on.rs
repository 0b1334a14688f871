//! The one line with what a change relies on outside its workspace.

use plangate_base::display::list_some;
use plangate_findings::code;
use plangate_policy_checks::references::OutsideObject;

use crate::fact::{Fact, FactKind, Weight};

const MAX_NAMED_OBJECTS: usize = 10;

/// Empty if there are none. It is safe to print.
pub(crate) fn to_line(objects: &[OutsideObject]) -> String {
    let words = objects.iter().map(|OutsideObject { noun, name, owner, remark }| {
        let owner = owner.as_ref().map(|owner| format!(" of {}", code(owner))).unwrap_or_default();
        let remark = remark.map(|remark| format!(" ({remark})")).unwrap_or_default();
        format!("{noun} {}{owner}{remark}", code(name))
    });
    list_some(words, MAX_NAMED_OBJECTS)
}

pub(crate) fn to_fact(line: &str) -> Option<Fact> {
    (!line.is_empty()).then(|| Fact::new("relies on", line, Weight::Plain).with_kind(FactKind::ReliesOn))
}
