//! What remains of the data of a destroyed resource. `remains.txt` explains its table.

use std::collections::HashMap;
use std::sync::LazyLock;

use plangate_base::parallel;
use plangate_findings::code;
use plangate_plan::value::Value;
use plangate_projection::{Attribute, NameSearch, Names, ResourceChange, Shown};

use crate::objects::conditions::{Conditions, lines, scalar, values_at};
use crate::sides;
use crate::sides::is_unseen;

/// How the text about a snapshot with a chosen name begins.
const NAMED_SNAPSHOT: &str = "final snapshot `";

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

/// What remains of each resource of a projection, in their order. `None` for one that is not destroyed, or holds no data.
#[must_use]
pub fn remains<'a>(resources: &[ResourceChange<'a, Value<'a>>]) -> Vec<Option<Remains>> {
    let mut all: Vec<Option<Remains>> = parallel::map(resources, by_itself);
    let mut counts: HashMap<(&str, Remains), usize> = HashMap::new();
    for (resource, remains) in resources.iter().zip(&all) {
        if let Some(snapshot) = remains.as_ref().filter(|remains| remains.text().starts_with(NAMED_SNAPSHOT)) {
            *counts.entry((&resource.kind, snapshot.clone())).or_default() += 1;
        }
    }
    let keys = DeletedKeys::of(resources);
    for (resource, remains) in resources.iter().zip(&mut all) {
        let Some(kept @ Remains::Something(_)) = remains else { continue };
        // Only one of two snapshots with the same name can be taken.
        if counts.get(&(resource.kind.as_ref(), kept.clone())).is_some_and(|count| *count > 1) {
            *kept = Remains::Unknown;
        } else if let Some(unreadable) = keys.as_ref().and_then(|keys| keys.effect_on(resource)) {
            *kept = unreadable;
        }
    }
    all
}

/// The keys that a plan deletes. A backup is encrypted with the key of its source.
struct DeletedKeys<'r, 'a> {
    keys: Vec<&'r ResourceChange<'a, Value<'a>>>,
    search: Option<NameSearch>,
}

impl<'r, 'a> DeletedKeys<'r, 'a> {
    /// `None` if it deletes none.
    fn of(resources: &'r [ResourceChange<'a, Value<'a>>]) -> Option<Self> {
        let keys: Vec<_> = resources.iter().filter(|one| is_key(&one.kind) && one.actions.destroys()).collect();
        let mut names = Names::default();
        keys.iter().enumerate().for_each(|(position, key)| names.add(position, &key.kind, &key.attributes));
        if keys.is_empty() { None } else { Some(Self { keys, search: names.into_search() }) }
    }

    /// What remains of `resource` instead of a copy, if one of these keys can be its own.
    fn effect_on(&self, resource: &ResourceChange<'a, Value<'a>>) -> Option<Remains> {
        if is_key(&resource.kind) {
            return None;
        }
        let used = self.search.as_ref().map(|search| search.used_in(&resource.attributes, |one| one.before.as_ref()));
        if let Some(key) = used.and_then(|used| self.keys.get(*used.first()?)) {
            return Some(Remains::Nothing(format!(
                "nothing that can be read once its key {} is deleted",
                code(&key.address)
            )));
        }
        // An alias or a hidden value can lead to any key, and a bucket has its key in another resource.
        let is_open = resource.kind.starts_with("aws_s3") || resource.attributes.iter().any(may_name_any_key);
        if is_open { Some(Remains::Unknown) } else { None }
    }
}

fn may_name_any_key(attribute: &Attribute<Value<'_>>) -> bool {
    match &attribute.before {
        Some(Shown::Known(value)) => value.texts().any(|text| text.contains("alias/") && !text.contains("alias/aws/")),
        Some(Shown::Sensitive | Shown::Unknown) => {
            attribute.path.is_empty()
                || ["kms", "encryption", "block_device"].iter().any(|word| attribute.path.contains(word))
        }
        None => false,
    }
}

fn is_key(kind: &str) -> bool {
    kind.starts_with("aws_kms_") && kind.ends_with("_key")
}

/// What remains of a resource if nothing else is deleted.
fn by_itself(resource: &ResourceChange<'_, Value<'_>>) -> Option<Remains> {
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
