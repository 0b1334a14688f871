//! What remains of the data of a destroyed resource.

use std::collections::HashMap;

use plangate_base::parallel;
use plangate_catalog::deletion::Fate;
use plangate_findings::code;
use plangate_plan::value::Value;
use plangate_projection::{Attribute, NameSearch, Names, ResourceChange, Shown};

use crate::objects::conditions::{hold, is_deletion_skipped, scalar, values_at};
use crate::sides;
use crate::sides::is_unseen;

/// What remains of some data, the gravest first.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Remains {
    pub(crate) fate: Fate,
    /// What remains, or for [`Fate::Lost`] why nothing does. It is safe to print.
    pub(crate) words: String,
}

impl Remains {
    const UNKNOWN: Self = Self { fate: Fate::Unknown, words: String::new() };

    /// The words that follow "remains".
    #[must_use]
    pub fn text(&self) -> String {
        match self.fate {
            Fate::Lost => format!("nothing: {}", self.words),
            Fate::Unknown => "the plan cannot tell, so check for a backup".to_owned(),
            _ => self.words.clone(),
        }
    }
}

/// What remains of each resource of a projection, in their order. `None` for one that is not destroyed, or holds no data.
#[must_use]
pub fn remains<'a>(resources: &[ResourceChange<'a, Value<'a>>]) -> Vec<Option<Remains>> {
    let mut all: Vec<Option<Remains>> = parallel::map(resources, by_itself);
    let mut counts: HashMap<(&str, Remains), usize> = HashMap::new();
    for (resource, remains) in resources.iter().zip(&all) {
        if let Some(snapshot) = remains.as_ref().filter(|remains| remains.fate == Fate::NamedSnapshot) {
            *counts.entry((&resource.kind, snapshot.clone())).or_default() += 1;
        }
    }
    let keys = DeletedKeys::of(resources);
    for (resource, remains) in resources.iter().zip(&mut all) {
        let Some(kept) = remains.as_mut().filter(|remains| remains.fate >= Fate::Recoverable) else { continue };
        // Only one of two snapshots with the same name can be taken.
        if counts.get(&(resource.kind.as_ref(), kept.clone())).is_some_and(|count| *count > 1) {
            *kept = Remains::UNKNOWN;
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
            let words = format!("nothing that can be read once its key {} is deleted", code(&key.address));
            return Some(Remains { fate: Fate::PartlyLost, words });
        }
        // An alias or a hidden value can lead to any key, and a bucket has its key in another resource.
        let is_open = resource.kind.starts_with("aws_s3") || resource.attributes.iter().any(may_name_any_key);
        if is_open { Some(Remains::UNKNOWN) } else { None }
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
    let cases = Some(&plangate_catalog::find(&resource.kind)?.deletion.remains).filter(|cases| !cases.is_empty())?;
    // The provider deletes by the stored values, whatever the same plan sets for the next object.
    let before = sides::before(resource);
    match is_deletion_skipped(&resource.kind, &before) {
        Some(true) => {
            return Some(Remains { fate: Fate::Kept, words: "everything: it only leaves the state".to_owned() });
        }
        Some(false) => {}
        None => return Some(Remains::UNKNOWN),
    }

    let first = cases.iter().find(|case| hold(&case.conditions, &before) != Some(false));
    let certain = first.filter(|case| hold(&case.conditions, &before) == Some(true));
    let remains = certain.and_then(|case| Some(Remains { fate: case.data, words: filled(&case.text, &before)? }));
    Some(remains.unwrap_or(Remains::UNKNOWN))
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
