//! What remains of the data of a destroyed resource. `remains.txt` explains its table.

use std::collections::HashMap;
use std::sync::LazyLock;

use plangate_plan::projection::ResourceChange;
use plangate_plan::value::Value;

use crate::description::code;
use crate::objects::conditions::{Conditions, lines, scalar, values_at};
use crate::sides::{self, is_unseen};

static CASES: LazyLock<HashMap<&str, Vec<Case>>> = LazyLock::new(|| parse().unwrap_or_default());

#[derive(Clone)]
struct Case {
    conditions: Conditions,
    text: &'static str,
}

/// What remains, the gravest first. The texts are safe to print.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Remains {
    /// The data is lost: `nothing: its automatic backups go with it`.
    Nothing(String),
    /// The plan does not show it.
    Unknown,
    /// A copy, or time to undo the deletion: `recoverable for 30 days`.
    Something(String),
}

impl Remains {
    /// The words that follow "remains".
    #[must_use]
    pub fn text(&self) -> &str {
        match self {
            Self::Nothing(text) | Self::Something(text) => text,
            Self::Unknown => "the plan cannot tell, so check for a backup",
        }
    }
}

fn parse() -> Option<HashMap<&'static str, Vec<Case>>> {
    let mut cases: HashMap<_, Vec<_>> = HashMap::new();
    for line in lines(include_str!("remains.txt")) {
        let [types, conditions, text] = line[..] else { return None };
        let case = Case { conditions: Conditions::parse(conditions)?, text };
        types.split(' ').for_each(|kind| cases.entry(kind).or_default().push(case.clone()));
    }
    Some(cases)
}

/// What remains of a resource of a projection. `None` if it is not destroyed, or holds no data.
#[must_use]
pub fn remains(resource: &ResourceChange<'_, Value<'_>>) -> Option<Remains> {
    if !resource.actions.destroys() {
        return None;
    }
    let cases = CASES.get(resource.kind.as_ref())?;
    // The provider deletes by the stored values, whatever the same plan sets for the next object.
    let [before, _] = sides::of_projection(resource);
    let first = cases.iter().find(|case| case.conditions.hold(&before) != Some(false));
    let certain = first.filter(|case| case.text != "?" && case.conditions.hold(&before) == Some(true));
    Some(match certain.and_then(|case| filled(case.text, &before)) {
        Some(text) if text.starts_with("nothing") => Remains::Nothing(text),
        Some(text) => Remains::Something(text),
        None => Remains::Unknown,
    })
}

/// The text with the values in place of `{attribute}`. `None` if one cannot be seen.
fn filled(template: &str, resource: &Value<'_>) -> Option<String> {
    let (mut text, mut rest) = (String::new(), template);
    while let Some((words, tail)) = rest.split_once('{') {
        let (path, tail) = tail.split_once('}')?;
        let [value] = values_at(resource, path)[..] else { return None };
        text.push_str(words);
        match value {
            _ if is_unseen(value) => return None,
            Value::String(name) => text.push_str(&code(name)),
            _ => text.push_str(scalar(value)?),
        }
        rest = tail;
    }
    Some(text + rest)
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_table_can_be_read() {
        assert!(super::parse().is_some_and(|cases| cases.contains_key("aws_db_instance")));
    }
}
