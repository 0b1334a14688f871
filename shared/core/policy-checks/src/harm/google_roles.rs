//! Google has an IAM policy and a binding for hundreds of types, each with another attribute for the object whose roles it replaces.

use std::collections::BTreeSet;

use plangate_plan::actions::Actions;
use plangate_plan::document::PlanDocument;
use plangate_plan::value::Value;

/// The attributes that do not name the object.
const OTHERS: [&str; 10] =
    ["condition", "etag", "id", "location", "members", "policy_data", "project", "region", "role", "zone"];

/// The type of the object, if `kind` replaces its roles.
pub(super) fn owner(kind: &str) -> Option<&str> {
    let (owner, part) = kind.rsplit_once("_iam_")?;
    (owner.starts_with("google_") && matches!(part, "policy" | "binding")).then_some(owner)
}

/// The objects of Google that a plan creates: each type with each name, and with an empty one.
pub(super) struct NewObjects(BTreeSet<(String, String)>);

impl NewObjects {
    pub(super) fn of(document: &PlanDocument<'_>) -> Self {
        let mut all = BTreeSet::new();
        let rows = document.planned().rows.iter();
        for row in rows.filter(|row| row.actions == Actions::Create && row.kind.starts_with("google_")) {
            let after = row.change().after.unwrap_or(Value::Null);
            let named = after.fields().iter().filter(|(key, _)| key == "name" || key.ends_with("_id"));
            let names = named.filter_map(|(_, name)| name.text()).chain([""]);
            all.extend(names.map(|name| (row.kind.to_string(), name.to_owned())));
        }
        Self(all)
    }

    /// Whether `roles` are for a new object of the type `owner`, in which nobody can lose any.
    pub(super) fn has_owner(&self, owner: &str, roles: &Value<'_>) -> bool {
        let names_owner = |key: &str| if owner == "google_project" { key == "project" } else { !OTHERS.contains(&key) };
        roles.fields().iter().filter(|(key, _)| names_owner(key)).any(|(_, value)| {
            let name = match value {
                Value::Unknown => "",
                Value::String(name) if !name.is_empty() => name,
                _ => return false,
            };
            self.0.contains(&(owner.to_owned(), name.to_owned()))
        })
    }
}
