//! What remains of the data of a destroyed resource.

use plangate_base::hashing::HashMap;
use plangate_base::parallel;
use plangate_catalog::deletion::Fate;
use plangate_findings::code;
use plangate_plan::clauses::Subject as _;
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, ResourceChange, Shown};

use crate::index::WorkspaceIndex;
use crate::sides;

/// What remains of some data, the gravest first.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Remains {
    pub(crate) fate: Fate,
    /// What remains, or for [`Fate::Lost`] why nothing does. It is safe to print.
    pub(crate) words: String,
}

impl Remains {
    const UNKNOWN: Self = Self { fate: Fate::Unknown, words: String::new() };

    /// Says in a diff what happens to the data.
    pub fn to_remark(&self) -> String {
        match self.fate {
            Fate::Lost => format!("all lost: {}", self.words),
            Fate::Unknown => "may be lost: the plan does not show whether a backup exists".to_owned(),
            _ => format!("what remains is {}", self.words),
        }
    }
}

/// What remains of each resource of a projection, in their order. `None` for one that is not destroyed, or holds no data.
pub fn remains(index: &WorkspaceIndex<'_, '_>) -> Vec<Option<Remains>> {
    let resources = &index.plan.resources;
    let mut all: Vec<Option<Remains>> = parallel::map(resources, by_itself);
    let mut counts: HashMap<(&str, Remains), usize> = HashMap::default();
    for (resource, remains) in resources.iter().zip(&all) {
        if let Some(snapshot) = remains.as_ref().filter(|remains| remains.fate == Fate::NamedSnapshot) {
            *counts.entry((&resource.kind, snapshot.clone())).or_default() += 1;
        }
    }
    let deletes_key = resources.iter().any(|one| is_key(&one.kind) && one.actions.destroys());
    for (resource, remains) in resources.iter().zip(&mut all) {
        let Some(kept) = remains.as_mut().filter(|remains| remains.fate >= Fate::Recoverable) else { continue };
        // Only one of two snapshots with the same name can be taken.
        if counts.get(&(resource.kind.as_ref(), kept.clone())).is_some_and(|count| *count > 1) {
            *kept = Remains::UNKNOWN;
        } else if deletes_key && let Some(unreadable) = without_deleted_keys(resource, index) {
            *kept = unreadable;
        }
    }
    all
}

/// What remains of `resource` instead of a copy, if one of the deleted keys can be its own. A backup is encrypted with the key of its source.
fn without_deleted_keys(resource: &ResourceChange<'_, Value<'_>>, index: &WorkspaceIndex<'_, '_>) -> Option<Remains> {
    if is_key(&resource.kind) {
        return None;
    }
    if let Some((_, key)) = index.destroyed_named_by(resource).find(|(_, used)| is_key(&used.kind)) {
        let words = format!("nothing that can be read once its key {} is deleted", code(&key.address));
        return Some(Remains { fate: Fate::PartlyLost, words });
    }
    // An alias or a hidden value can lead to any key, and a bucket has its key in another resource.
    let is_open = resource.kind.starts_with("aws_s3") || resource.attributes.iter().any(may_name_any_key);
    if is_open { Some(Remains::UNKNOWN) } else { None }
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

    let first = cases.iter().find(|case| before.holds(&case.conditions) != Some(false));
    let certain = first.filter(|case| before.holds(&case.conditions) == Some(true));
    let remains = certain.and_then(|case| Some(Remains { fate: case.data, words: filled(&case.text, &before)? }));
    Some(remains.unwrap_or(Remains::UNKNOWN))
}

/// The text with the values in place of `{attribute}`. `None` if one cannot be seen.
fn filled(template: &str, resource: &Value<'_>) -> Option<String> {
    let (mut text, mut rest) = (String::new(), template);
    while let Some((words, tail)) = rest.split_once('{') {
        let (path, tail) = tail.split_once('}')?;
        let values = resource.values(&path.to_owned().into());
        let [value] = values.as_slice() else { return None };
        text.push_str(words);
        match value {
            Value::String(name) => text.push_str(&code(name)),
            _ => text.push_str(value.word()?),
        }
        rest = tail;
    }
    Some(text + rest)
}

/// Whether a resource with these stored values only leaves the state when it is destroyed. `None` if its flag is redacted.
pub(crate) fn is_deletion_skipped(kind: &str, before: &Value<'_>) -> Option<bool> {
    let flag = plangate_catalog::find(kind).and_then(|entry| entry.deletion.skipped_by.as_deref());
    match flag.map(|flag| before.get_or_unseen(flag)) {
        Some(value) if value.is_unseen() => None,
        value => Some(value == Some(&Value::Bool(true))),
    }
}
