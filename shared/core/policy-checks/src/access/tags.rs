//! Tags that only describe, unless a resource of the workspace decides by them.

use std::collections::BTreeSet;

use plangate_findings::FindingCode;
use plangate_plan::document::PlanDocument;
use plangate_plan::value::Value;

use crate::access::diff::{AttributeDiff, ResourceDiff};
use crate::access::evaluate::AccessFinding;

/// The keys, in lower case. The default rules of the reviewer accept the same.
pub const DESCRIBING_TAGS: [&str; 12] = [
    "commit",
    "contact",
    "cost-center",
    "cost_center",
    "costcenter",
    "description",
    "documentation",
    "release",
    "repository",
    "revision",
    "runbook",
    "version",
];

/// The attributes with a resource's own tags.
const OWN: [&str; 3] = ["tag", "tags", "tags_all"];
/// Ends of the names of attributes that put tags on something else. Any other mention of a tag may select by it.
const LABELLING: [&str; 7] = [
    "_block_device",
    "ami_tags",
    "final_backup_tags",
    "recovery_point_tags",
    "tag_specifications",
    "tags_to_add",
    "volume_tags",
];

/// Corrects the findings about the tags of an update. `decides` tells whether a resource names a key.
pub(super) fn judge(diff: ResourceDiff<'_, '_>, decides: impl Fn(&str) -> bool, found: &mut Vec<AccessFinding<'_>>) {
    for name in OWN {
        let Some(keys) = changed(&diff.attribute(name)) else { continue };
        let describing: Vec<&String> = keys.iter().filter(|key| DESCRIBING_TAGS.contains(&key.as_str())).collect();
        if describing.iter().any(|key| decides(key)) {
            found.push((FindingCode::AccessWidened, Some(name)));
        } else if describing.len() == keys.len() {
            found.retain(|(_, attribute)| *attribute != Some(name));
        }
    }
}

/// The keys that change, in lower case. `None` if there are none, or they cannot be seen.
fn changed(tags: &AttributeDiff<'_, '_>) -> Option<Vec<String>> {
    let [before, after] = [tags.before, tags.after].map(|side| side.unwrap_or(&Value::Null));
    let entries = |side: &Value<'_>| -> Option<BTreeSet<(String, String)>> {
        match side {
            Value::Null | Value::Object(_) => {
                Some(side.fields().iter().map(|(key, value)| (key.to_string(), value.to_json())).collect())
            }
            Value::Array(blocks) => {
                blocks.iter().map(|one| Some((one.get("key").text()?.to_owned(), one.to_json()))).collect()
            }
            _ => None,
        }
    };
    if tags.unseen || before == after {
        return None;
    }
    Some(entries(before)?.symmetric_difference(&entries(after)?).map(|(key, _)| key.to_lowercase()).collect())
}

/// The describing keys by which any resource decides or selects: a policy, a backup plan, a lifecycle rule, a command.
pub(super) fn deciding(document: &PlanDocument<'_>) -> BTreeSet<&'static str> {
    let mut keys = BTreeSet::new();
    for row in document.planned().rows.iter().filter(|row| row.kind.starts_with("aws_")) {
        let change = row.excerpt(|name| !OWN.contains(&name) && !is_labelling(name));
        let [before, after] = [&change.before, &change.after].map(|side| side.as_ref().unwrap_or(&Value::Null));
        let changed = after.fields().iter().filter(|(name, value)| before.field(name) != Some(value));
        for (name, value) in before.fields().iter().chain(changed) {
            find_keys(name, value, &mut keys);
        }
    }
    keys
}

fn is_labelling(name: &str) -> bool {
    LABELLING.iter().any(|end| name.ends_with(end))
}

fn find_keys(name: &str, value: &Value<'_>, keys: &mut BTreeSet<&'static str>) {
    let name = name.to_ascii_lowercase();
    if is_labelling(&name) {
        return;
    }
    let mut add = |key: &str| keys.extend(DESCRIBING_TAGS.iter().find(|known| known.eq_ignore_ascii_case(key)));
    // `aws:PrincipalTag/CostCenter`, `tag:Version`
    let has_tag = |text: &str| text.as_bytes().windows(3).any(|part| part.eq_ignore_ascii_case(b"tag"));
    for text in [&name, value.text().unwrap_or_default()].into_iter().filter(|text| has_tag(text)) {
        let text = text.to_ascii_lowercase();
        let rests = text.split("tag").skip(1).filter_map(|rest| rest.strip_prefix(['/', ':']));
        rests.filter_map(|rest| rest.split(['\\', '"', '}', ',']).next()).for_each(&mut add);
    }
    if has_tag(&name) && name.replace("stage", "").contains("tag") || value.get("key").text() == Some("tag-key") {
        value.fields().iter().map(|(key, _)| key.as_ref()).chain(value.texts()).for_each(add);
    }
    let document = value.text().and_then(Value::of_document);
    value.elements().iter().chain(&document).for_each(|part| find_keys(&name, part, keys));
    value.fields().iter().for_each(|(name, part)| find_keys(name, part, keys));
}
