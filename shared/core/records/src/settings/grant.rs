//! Grants: the actions that a person or the members of a group may take, and in which workspaces.

use std::collections::BTreeSet;
use std::fmt;

use plangate_base::ids::{DocumentId, Person, WorkspaceId};
use plangate_base::pattern::Pattern;
use plangate_base::schema;
use plangate_base::schema_type;
use plangate_base::time::Timestamp;
use schemars::{JsonSchema, json_schema};
use serde::de::{Error, Visitor};
use serde::{Deserialize, Deserializer, Serialize};

use crate::settings::group::GroupSpec;
use crate::settings::{DocumentKind, SpecError, plain, require};

// A grant is written in one transaction with an item for each of these, and DynamoDB takes 100 items.
const MOST_NAMESPACES: usize = 50;
const MOST_PROFILES: usize = 20;

/// An action that a grant can allow.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "common.v1.action")]
pub enum Action {
    /// Read runs, projections and records.
    Read,
    /// Read the logs of the phases.
    ReadLogs,
    /// Read the published outputs, and the addresses of the resources.
    ReadOutputs,
    /// Propose runs. This includes the next two.
    Propose,
    /// Propose full plan-only runs, and report them as the preview of a pull request.
    PlanPullRequest,
    /// Upload and plan a pushed commit, and report it. A merge applies these files.
    ReportPush,
    /// Propose runs that destroy everything. It needs [`Self::Propose`] too.
    Destroy,
    /// Propose partial plans, which target or exclude addresses. It needs [`Self::Propose`] too.
    Target,
    /// Propose urgent runs, which come first and ignore the hours of applies. It needs [`Self::Propose`] too.
    Urgent,
    /// Approve and reject runs (`R45`).
    Approve,
    /// Change configuration.
    Administer,
    /// Change configuration within the limits of the grant. This is for pipelines.
    Configure,
}

impl Action {
    /// Whether somebody who has this permission also has `other`.
    pub fn includes(self, other: Self) -> bool {
        self == other || self == Self::Propose && matches!(other, Self::PlanPullRequest | Self::ReportPush)
    }
}

/// Where a grant applies.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(untagged)]
pub enum Scope {
    /// One workspace.
    Workspace(WorkspaceId),
    /// Every workspace, and the configuration documents that belong to no workspace.
    Everywhere(Star),
}

impl<'de> Deserialize<'de> for Scope {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_str(Text {
            parse: |text| match text {
                "*" => Some(Self::Everywhere(Star::Star)),
                id => id.parse().ok().map(Self::Workspace),
            },
            refusal: "not a workspace: expected its id, which `plangate workspace list` shows, or `*`",
        })
    }
}

/// Reads a text. Its refusal gets the position of the text, and not that of the end of the list or object around it.
struct Text<T> {
    parse: fn(&str) -> Option<T>,
    refusal: &'static str,
}

impl<T> Visitor<'_> for Text<T> {
    type Value = T;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a string")
    }

    fn visit_str<E: Error>(self, text: &str) -> Result<T, E> {
        (self.parse)(text).ok_or_else(|| E::custom(self.refusal))
    }
}

/// The text `*`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum Star {
    /// `*`
    #[serde(rename = "*")]
    Star,
}

/// A grant gives a person or a group permissions in some workspaces. These are the fields of its `spec`, which can have
/// at most 65536 bytes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "grant.v1", title = "A grant")]
#[schemars(extend("if" = {
    "required": ["actions"],
    "properties": { "actions": { "type": "array", "contains": { "const": "configure" } } },
}))]
#[schemars(extend("then" = {
    "required": ["namespaces", "limits"],
    "properties": { "workspaces": { "maxItems": 0 }, "namespaces": { "minItems": 1 }, "limits": { "type": "object" } },
}))]
#[schemars(extend("else" = { "anyOf": [
    schema::has_items("workspaces"),
    schema::has_items("namespaces"),
], "properties": { "limits": { "type": "null" } } }))]
#[schemars(extend("oneOf" = [
    { "required": ["person"], "properties": { "person": { "type": "string" }, "group": { "type": "null" } } },
    { "required": ["group"], "properties": {
        "group": { "type": "string" },
        "person": { "type": "null" },
        "actions": { "items": { "not": { "enum": ["administer", "configure"] } } },
    } },
]))]
pub struct GrantSpec {
    /// The person or bot that gets the permissions. Set either `person` or `group`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub person: Option<Person>,
    /// The id of a group whose members get the permissions. A group cannot have `administer` or `configure`. Set either
    /// `person` or `group`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub group: Option<DocumentId>,
    /// The ids of the workspaces in which the permissions apply. `*` means every workspace, plus the configuration
    /// documents that belong to no workspace. Can be omitted if `namespaces` is set.
    #[serde(default)]
    #[schemars(length(max = 200))]
    pub workspaces: Vec<Scope>,
    /// Extends the grant to every workspace in these namespaces, including workspaces that are created later.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MOST_NAMESPACES), inner(length(max = 128), pattern(schema::LINE)), extend("uniqueItems" = true))]
    pub namespaces: Vec<String>,
    /// The permissions to grant: `read`, `read-logs`, `read-outputs`, `propose`, `destroy`, `target`, `urgent`,
    /// `approve`, `administer` or `configure`. `destroy`, `target` and `urgent` also require `propose`. CI jobs get
    /// `plan-pull-request` or `report-push`, both of which `propose` includes.
    #[schemars(length(min = 1, max = 12))]
    pub actions: Vec<Action>,
    /// When the grant expires: its last day (UTC), or an exact time. If omitted, the grant never expires.
    #[serde(skip_serializing_if = "Option::is_none", default, deserialize_with = "time_or_last_day")]
    #[schemars(with = "Option<TimeOrLastDay>")]
    pub until: Option<Timestamp>,
    /// Limits which configuration documents the `configure` permission can write in the grant's namespaces. Required
    /// with `configure`, and not allowed otherwise.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub limits: Option<ConfigureLimits>,
}

/// The documents that a pipeline can write in the namespaces of its grant.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "grant.v1.limits")]
#[schemars(extend("if" = {
    "required": ["kinds"],
    "properties": { "kinds": { "type": "array", "contains": { "const": "workspace" } } },
}))]
#[schemars(extend("then" = { "required": ["workspaces"], "properties": { "workspaces": { "minimum": 1 } } }))]
pub struct ConfigureLimits {
    /// The kinds of configuration documents that the grant holder can write. A change to any kind but `workspace` waits
    /// until an administrator accepts it.
    #[schemars(length(min = 1, max = 6))]
    pub kinds: Vec<DocumentKind>,
    /// Patterns, such as `payments-*`, that workspace names and the ids of other configuration documents must match.
    #[schemars(length(min = 1, max = 50))]
    pub names: Vec<Pattern>,
    /// The grant holder's workspaces must use one of these profiles. If omitted or empty, they need no profile.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    #[schemars(length(max = MOST_PROFILES))]
    pub profiles: Vec<DocumentId>,
    /// The maximum number of workspaces in the grant's namespaces. Required, and at least 1, if `kinds` includes
    /// `workspace`.
    #[serde(default)]
    #[schemars(range(max = 10_000), transform = schema::without("default"))]
    pub workspaces: u32,
}

impl GrantSpec {
    /// Checks the spec.
    ///
    /// # Errors
    /// A list is empty or too long, or the limits do not fit the actions.
    pub fn validate(&self) -> Result<(), SpecError> {
        require("person", self.person.is_some() != self.group.is_some(), "or `group` must be set, but not both")?;
        // The rule of the second person remembers each administrator by name.
        let changes_rules = self.actions.iter().any(|action| matches!(action, Action::Administer | Action::Configure));
        let rule = "of a group cannot include `administer` or `configure`: grant these to each person individually";
        require("actions", self.group.is_none() || !changes_rules, rule)?;
        let least = usize::from(self.namespaces.is_empty());
        require(
            "workspaces",
            (least..=200).contains(&self.workspaces.len()),
            "must have 1 to 200 entries, and can be empty only if `namespaces` is set",
        )?;
        let namespaces: BTreeSet<&String> = self.namespaces.iter().collect();
        require("namespaces", self.namespaces.len() <= MOST_NAMESPACES, "must have at most 50 entries")?;
        require("namespaces", namespaces.len() == self.namespaces.len(), "must list each namespace only once")?;
        let is_name = |name: &&String| plain(name, 128);
        require("namespaces", namespaces.iter().all(is_name), "must contain names of 1 to 128 characters")?;
        require("actions", (1..=12).contains(&self.actions.len()), "must have 1 to 12 entries")?;
        let configures = self.actions.contains(&Action::Configure);
        let Some(limits) = &self.limits else {
            return require("limits", !configures, "is required with the action `configure`");
        };
        require("limits", configures, "is only allowed with the action `configure`")?;
        require(
            "workspaces",
            self.workspaces.is_empty(),
            "must be empty if the grant has `configure`: use `namespaces`",
        )?;
        limits.validate()
    }

    /// The person, or the members of the group, which `find` looks up.
    pub fn people<'a>(&'a self, find: impl FnOnce(&DocumentId) -> Option<&'a GroupSpec>) -> &'a [Person] {
        match &self.group {
            Some(group) => find(group).map_or(&[], |group| &group.members),
            None => self.person.as_slice(),
        }
    }

    /// The person or the group, for messages.
    pub fn holder(&self) -> String {
        match (&self.person, &self.group) {
            (Some(person), _) => format!("`{person}`"),
            (None, group) => format!("the group `{}`", group.as_ref().map_or("", DocumentId::as_str)),
        }
    }

    /// Whether both grants are for the same person, or for the same group.
    pub fn has_holder_of(&self, other: &Self) -> bool {
        (&self.person, &self.group) == (&other.person, &other.group)
    }

    /// Whether the grant has ended.
    pub fn has_ended(&self, now: Timestamp) -> bool {
        self.until.is_some_and(|until| until <= now)
    }

    /// Whether the grant has `action`, or a permission that includes it.
    pub fn has_action(&self, action: Action) -> bool {
        self.actions.iter().any(|granted| granted.includes(action))
    }

    /// Whether this grant names `workspace` and allows `action` on it. `None` means an object that belongs to no workspace.
    #[must_use]
    pub fn allows(&self, action: Action, workspace: Option<&WorkspaceId>) -> bool {
        self.has_action(action)
            && self.workspaces.iter().any(|scope| match scope {
                Scope::Everywhere(Star::Star) => true,
                Scope::Workspace(id) => Some(id) == workspace,
            })
    }

    /// Whether this grant allows `action` on the workspace `id`, which is in `namespace`.
    #[must_use]
    pub fn allows_on(&self, action: Action, id: &WorkspaceId, namespace: &str) -> bool {
        self.allows(action, Some(id)) || self.allows_in_namespace(action, namespace)
    }

    /// Whether this grant allows `action` on every workspace of a namespace.
    #[must_use]
    pub fn allows_in_namespace(&self, action: Action, namespace: &str) -> bool {
        self.allows(action, None) || self.has_action(action) && self.namespaces.iter().any(|n| n == namespace)
    }
}

impl ConfigureLimits {
    fn validate(&self) -> Result<(), SpecError> {
        require("limits.kinds", (1..=DocumentKind::ALL.len()).contains(&self.kinds.len()), "must list 1 to 6 kinds")?;
        require(
            "limits.names",
            (1..=50).contains(&self.names.len()),
            "must have 1 to 50 patterns, such as `payments-*`",
        )?;
        require("limits.profiles", self.profiles.len() <= MOST_PROFILES, "must have at most 20 entries")?;
        let least = u32::from(self.kinds.contains(&DocumentKind::Workspace));
        require("limits.workspaces", (least..=10_000).contains(&self.workspaces), "must be between 1 and 10000")
    }
}

/// Reads the end of a grant. A day such as `2027-01-31` is included, by the clock of UTC.
fn time_or_last_day<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Option<Timestamp>, D::Error> {
    struct End(Timestamp);

    impl<'de> Deserialize<'de> for End {
        fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
            deserializer.deserialize_str(Text {
                parse: |text| {
                    let midnight =
                        || Some(format!("{text}T00:00:00Z").parse::<Timestamp>().ok()?.plus_seconds(24 * 60 * 60));
                    text.parse().ok().or_else(midnight).map(Self)
                },
                refusal: "not a time: expected `2027-01-31` or `2027-01-31T17:00:00Z`",
            })
        }
    }

    Ok(Option::deserialize(deserializer)?.map(|End(time)| time))
}

schema_type!(struct TimeOrLastDay = "TimeOrLastDay", |generator| json_schema!({
    "anyOf": [
        { "type": "string", "format": "date", "pattern": schema::expand("^<day>$") },
        generator.subschema_for::<Timestamp>(),
    ],
}));

#[cfg(test)]
mod tests {
    use super::*;

    fn grant(change: serde_json::Value) -> Result<GrantSpec, serde_json::Error> {
        let mut spec = serde_json::json!({ "person": "ana", "actions": ["propose"] });
        if let (Some(spec), serde_json::Value::Object(change)) = (spec.as_object_mut(), change) {
            spec.extend(change);
        }
        serde_json::from_value(spec)
    }

    #[test]
    fn a_grant_allows_only_its_actions_in_its_workspaces() {
        let (id, other) = (WorkspaceId::new([3; 10]), WorkspaceId::new([4; 10]));
        let grant = grant(serde_json::json!({ "workspaces": [id] })).unwrap();
        assert!(grant.allows(Action::Propose, Some(&id)));
        assert!(!grant.allows(Action::Approve, Some(&id)));
        assert!(!grant.allows(Action::Propose, Some(&other)));
        assert!(!grant.allows(Action::Propose, None));
    }

    #[test]
    fn a_grant_for_namespaces_is_no_grant_for_everything() {
        let of = |change| grant(change).unwrap();
        let payments = of(serde_json::json!({ "namespaces": ["payments"] }));
        payments.validate().unwrap();
        assert!(payments.allows_in_namespace(Action::Propose, "payments"));
        assert!(!payments.allows_in_namespace(Action::Approve, "payments"));
        assert!(!payments.allows_in_namespace(Action::Propose, "payments-2"));
        assert!(!payments.allows(Action::Propose, None));
        assert!(of(serde_json::json!({ "workspaces": ["*"] })).allows_in_namespace(Action::Propose, "payments"));
        let star = of(serde_json::json!({ "namespaces": ["*"] }));
        assert!(!star.allows_in_namespace(Action::Propose, "payments"), "a namespace can have this name");
    }

    #[test]
    fn a_grant_names_a_person_or_a_group_and_no_group_administers() {
        let invalid = |person: Option<&str>, group: Option<&str>, action: &str| {
            let spec =
                serde_json::json!({ "person": person, "group": group, "workspaces": ["*"], "actions": [action] });
            grant(spec).unwrap().validate().err().map(|error| error.field)
        };
        assert_eq!(invalid(None, Some("team"), "urgent"), None);
        assert_eq!(invalid(None, None, "read"), Some("person"));
        assert_eq!(invalid(Some("ana"), Some("team"), "read"), Some("person"));
        assert_eq!(invalid(None, Some("team"), "administer"), Some("actions"));
        assert_eq!(invalid(None, Some("team"), "configure"), Some("actions"));
    }

    #[test]
    fn the_last_day_belongs_to_the_grant() {
        let until = |text: &str| grant(serde_json::json!({ "until": text }));
        for (text, last, end) in [
            ("2027-01-31", "2027-01-31T23:59:59Z", "2027-02-01T00:00:00Z"),
            ("2028-02-29", "2028-02-29T23:59:59Z", "2028-03-01T00:00:00Z"),
            ("2027-01-31T17:00:00Z", "2027-01-31T16:59:59Z", "2027-01-31T17:00:00Z"),
        ] {
            let grant = until(text).unwrap();
            assert!(!grant.has_ended(last.parse().unwrap()), "{text}");
            assert!(grant.has_ended(end.parse().unwrap()), "{text}");
            let written: GrantSpec = serde_json::from_str(&serde_json::to_string(&grant).unwrap()).unwrap();
            assert_eq!(written, grant);
        }
        for text in ["", "31.01.2027", "2027-02-29", "2027-1-31", "2027-01-31T17:00", "2027-01-31T17:00:00+01:00"] {
            let error = until(text).unwrap_err().to_string();
            assert!(error.starts_with("not a time: expected `2027-01-31`"), "{text}: {error}");
        }
        assert!(
            !grant(serde_json::json!({ "until": null })).unwrap().has_ended("9999-01-01T00:00:00Z".parse().unwrap())
        );
    }

    #[test]
    fn only_configure_has_limits_and_only_in_namespaces() {
        let limits = serde_json::json!({ "kinds": ["workspace"], "names": ["payments-*"], "workspaces": 20 });
        let invalid = |change| grant(change).unwrap().validate().err().map(|error| error.field);
        let with = |actions: &str, change: serde_json::Value| {
            let mut spec = serde_json::json!({ "actions": [actions], "namespaces": ["payments"], "limits": limits });
            spec.as_object_mut().unwrap().extend(change.as_object().unwrap().clone());
            invalid(spec)
        };
        assert_eq!(with("configure", serde_json::json!({})), None);
        assert_eq!(with("propose", serde_json::json!({})), Some("limits"));
        assert_eq!(with("configure", serde_json::json!({ "limits": null })), Some("limits"));
        assert_eq!(with("configure", serde_json::json!({ "workspaces": ["*"] })), Some("workspaces"));
        assert_eq!(with("configure", serde_json::json!({ "namespaces": [] })), Some("workspaces"));
        assert_eq!(with("configure", serde_json::json!({ "namespaces": ["a", "a"] })), Some("namespaces"));
        for (field, value) in
            [("kinds", serde_json::json!([])), ("names", serde_json::json!([])), ("workspaces", 0.into())]
        {
            let mut limits = limits.clone();
            limits[field] = value;
            let expected = format!("limits.{field}");
            assert_eq!(with("configure", serde_json::json!({ "limits": limits })), Some(expected.as_str()));
        }
    }
}
