//! Profiles: the fixed parts of workspaces, and the bounds within which a team sets the rest.

use std::collections::BTreeMap;

use plangate_base::ids::{DocumentId, WorkspaceId};
use plangate_base::pattern::Pattern;
use plangate_base::untrusted;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use crate::settings::workspace::WorkspaceSpec;
use crate::settings::workspace_fields::can_be_settable;
use crate::settings::{SPEC_LIMIT, SpecError, require};

/// The text that stands for the id of the workspace, in any text of a profile.
const WORKSPACE_ID: &str = "${workspace_id}";
/// The field of a workspace's spec that names its profile.
const PROFILE: &str = "profile";

/// A profile is a template for workspace settings: it fixes some fields, and limits the values of the fields that teams
/// can set. These are the fields of its `spec`, which can have at most 65536 bytes.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "profile.v1", title = "A profile")]
pub struct ProfileSpec {
    /// The settings of every workspace that uses this profile. `${workspace_id}` is replaced by the workspace's id.
    pub workspace: Map<String, Value>,
    /// The fields that a workspace can set itself, such as `drift_hours`, `engine.version` or `variables.region`, each
    /// with its limits. `{}` allows any value. The profile fixes all other fields.
    #[serde(default)]
    pub settable: BTreeMap<String, Bounds>,
}

/// The values that a workspace can give a field. Without any limit, every valid value is allowed.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "profile.v1.bounds")]
pub struct Bounds {
    /// The only values that a workspace can give this field.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub one_of: Vec<Value>,
    /// Patterns, of which the field's value must match at least one. If the value is a list, every item must match.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub matches: Vec<Pattern>,
    /// The smallest number that a workspace can give this field.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub min: Option<u64>,
    /// The largest number that a workspace can give this field.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub max: Option<u64>,
}

/// What the spec of a workspace was made from. People write the fields beside the name of the profile: `{"profile": "small", "name": "shop"}`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ProfileUse {
    /// The id of the profile.
    pub profile: DocumentId,
    /// The fields that the workspace sets.
    pub set: Map<String, Value>,
}

impl ProfileUse {
    /// Reads the spec of a workspace as people write it. `None`: it names no profile.
    ///
    /// # Errors
    /// The profile has no valid id.
    pub fn in_spec(spec: &Value) -> Result<Option<Self>, SpecError> {
        let Some(profile) = spec.get(PROFILE).filter(|profile| !profile.is_null()) else { return Ok(None) };
        let id = profile.as_str().and_then(|id| id.parse().ok());
        let profile =
            id.ok_or_else(|| SpecError { field: PROFILE, problem: "must be the id of a profile".to_owned() })?;
        let mut set = spec.as_object().cloned().unwrap_or_default();
        set.remove(PROFILE);
        Ok(Some(Self { profile, set }))
    }

    /// The spec as people write it.
    pub fn to_spec(&self) -> Value {
        let mut spec = self.set.clone();
        spec.insert(PROFILE.to_owned(), self.profile.as_str().into());
        Value::Object(spec)
    }
}

impl ProfileSpec {
    /// Checks that a workspace of this profile would be valid.
    ///
    /// # Errors
    /// The first problem.
    pub fn validate(&self) -> Result<(), SpecError> {
        for (path, bounds) in &self.settable {
            let allowed = can_be_settable(path);
            require(
                "settable",
                allowed,
                format!("cannot include `{path}`: only the profile itself can set that field"),
            )?;
            let has_values = bounds.min.zip(bounds.max).is_none_or(|(min, max)| min <= max);
            require("settable", has_values, format!("has a `min` above `max` for `{path}`"))?;
        }
        let id = WorkspaceId::new([0; 10]);
        let example = serde_json::to_vec(&self.example(&id)).unwrap_or_default();
        let problem = match untrusted::parse::<WorkspaceSpec>("workspace's spec", &example, SPEC_LIMIT) {
            Ok(spec) => spec.validate(&id).err().map(|error| error.to_string()),
            Err(error) => Some(error.to_string()),
        };
        let problem = problem.map(|problem| problem.replace(id.as_str(), WORKSPACE_ID));
        require(
            "workspace",
            problem.is_none(),
            format!("does not produce valid workspace settings: {}", problem.unwrap_or_default()),
        )
    }

    /// The spec of the workspace `id` that sets these fields.
    ///
    /// # Errors
    /// A field is fixed, or its value is outside of its bounds.
    pub fn workspace(&self, id: &WorkspaceId, set: &Map<String, Value>) -> Result<Value, SpecError> {
        let mut spec = self.fixed(id);
        self.set_fields(&mut spec, "", set)?;
        Ok(Value::Object(spec))
    }

    fn fixed(&self, id: &WorkspaceId) -> Map<String, Value> {
        fn fill(value: &Value, id: &str) -> Value {
            match value {
                Value::String(text) => text.replace(WORKSPACE_ID, id).into(),
                Value::Array(values) => values.iter().map(|value| fill(value, id)).collect(),
                Value::Object(fields) => {
                    Value::Object(fields.iter().map(|(name, value)| (name.clone(), fill(value, id))).collect())
                }
                other => other.clone(),
            }
        }
        self.workspace.iter().map(|(name, value)| (name.clone(), fill(value, id.as_str()))).collect()
    }

    /// Sets the fields of the structure at `place`, which is empty for the workspace itself.
    fn set_fields(
        &self,
        target: &mut Map<String, Value>,
        place: &str,
        set: &Map<String, Value>,
    ) -> Result<(), SpecError> {
        for (name, value) in set {
            let path = format!("{place}{name}");
            if let Some(bounds) = self.settable.get(&path)
                && can_be_settable(&path)
            {
                bounds.check(&path, value)?;
                target.insert(name.clone(), value.clone());
                continue;
            }
            let place = format!("{path}.");
            let has_settable_parts = self.settable.keys().any(|other| other.starts_with(&place));
            let parts = if has_settable_parts { value.as_object() } else { None };
            let inner = target.entry(name.clone()).or_insert_with(|| json!({})).as_object_mut();
            let (Some(parts), Some(inner)) = (parts, inner) else {
                let settable: Vec<&str> = self.settable.keys().map(String::as_str).collect();
                let problem = format!(
                    "sets `{path}`, which the profile does not allow; a workspace can set only: {}",
                    settable.join(", ")
                );
                return Err(SpecError { field: "spec", problem });
            };
            self.set_fields(inner, &place, parts)?;
        }
        Ok(())
    }

    /// A workspace of this profile. Its own fields have their first possible values.
    fn example(&self, id: &WorkspaceId) -> Map<String, Value> {
        let required = [
            ("name", json!("example")),
            ("engine.name", json!("opentofu")),
            ("engine.version", json!("1.11.0")),
            ("sealed_key", json!("arn:aws:kms:eu-central-1:111122223333:key/1")),
            ("pull_requests.repository", json!("github.com/example/example")),
        ];
        let mut example = self.fixed(id);
        for (path, value) in required {
            let (first, rest) = path.split_once('.').unwrap_or((path, ""));
            let is_settable = self.settable.contains_key(path) || self.settable.contains_key(first);
            // A workspace without rules for pull requests needs no repository.
            let is_optional = first == "pull_requests" && !example.contains_key(first);
            if !is_settable || is_optional {
                continue;
            }
            if rest.is_empty() {
                example.entry(first).or_insert(value);
            } else if let Some(parts) = example.entry(first).or_insert_with(|| json!({})).as_object_mut() {
                parts.entry(rest).or_insert(value);
            }
        }
        example
    }
}

impl Bounds {
    /// Requires that the field `path` may have this value.
    fn check(&self, path: &str, value: &Value) -> Result<(), SpecError> {
        let refuse = |expected: String| {
            let problem = format!("has a value of `{path}` that the profile does not allow: {expected}");
            Err(SpecError { field: "spec", problem })
        };
        if !self.one_of.is_empty() && !self.one_of.contains(value) {
            let values: Vec<String> = self.one_of.iter().map(ToString::to_string).collect();
            return refuse(format!("it must be one of {}", values.join(", ")));
        }
        let matches =
            |value: &Value| value.as_str().is_some_and(|text| self.matches.iter().any(|pattern| pattern.matches(text)));
        let all_match = value.as_array().map_or_else(|| matches(value), |values| values.iter().all(matches));
        if !self.matches.is_empty() && !all_match {
            let patterns: Vec<&str> = self.matches.iter().map(Pattern::as_str).collect();
            return refuse(format!("it must match `{}`", patterns.join("` or `")));
        }
        let (min, max) = (self.min.unwrap_or(0), self.max.unwrap_or(u64::MAX));
        let is_between = value.as_u64().is_some_and(|number| (min..=max).contains(&number));
        match (self.min, self.max) {
            (None, None) => Ok(()),
            _ if is_between => Ok(()),
            (Some(min), Some(max)) => refuse(format!("it must be a number from {min} to {max}")),
            (Some(min), None) => refuse(format!("it must be a number of at least {min}")),
            (None, Some(max)) => refuse(format!("it must be a number of at most {max}")),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn profile(change: impl FnOnce(&mut Value)) -> ProfileSpec {
        let role = |phase: &str| {
            format!("arn:aws:iam::111122223333:role/plangate/{phase}/gate/gate-${{workspace_id}}-{phase}")
        };
        let mut spec = json!({
            "workspace": {
                "engine": {"name": "opentofu", "version": "1.11.6"},
                "state": {"bucket": "plangate-${workspace_id}-111122223333", "key": "state/terraform.tfstate", "region": "eu-central-1"},
                "plan_role": role("plan"), "apply_role": role("apply"),
                "sealed_bucket": "plangate-${workspace_id}-111122223333",
                "variables": {"environment": "test"},
                "pull_requests": {"require": ["approved-review"]},
                "policy": "strict"
            },
            "settable": {
                "name": {"matches": ["payments-*"]},
                "sealed_key": {"matches": ["arn:aws:kms:eu-central-1:111122223333:key/*"]},
                "engine.version": {"one_of": ["1.11.6", "1.12.0"]},
                "drift_hours": {"min": 24, "max": 168},
                "variables.region": {},
                "pull_requests.repository": {"matches": ["github.com/acme/*"]},
                "slack": {}
            }
        });
        change(&mut spec);
        serde_json::from_value(spec).unwrap()
    }

    fn set(change: Value) -> Map<String, Value> {
        let mut set = json!({
            "name": "payments-api", "sealed_key": "arn:aws:kms:eu-central-1:111122223333:key/7",
            "pull_requests": {"repository": "github.com/acme/payments"}
        });
        set.as_object_mut().unwrap().extend(change.as_object().unwrap().clone());
        set.as_object().unwrap().clone()
    }

    #[test]
    fn a_workspace_has_the_fixed_fields_and_its_own() {
        let id = WorkspaceId::new([7; 10]);
        let profile = profile(|_| {});
        profile.validate().unwrap();
        let own = set(
            json!({"engine": {"version": "1.12.0"}, "variables": {"region": "eu"}, "slack": {"channel": "C024BE91L"}}),
        );
        let spec: WorkspaceSpec = serde_json::from_value(profile.workspace(&id, &own).unwrap()).unwrap();
        spec.validate(&id).unwrap();
        assert_eq!((spec.name.as_str(), spec.policy.as_str()), ("payments-api", "strict"));
        assert_eq!(spec.engine.to_string(), "opentofu 1.12.0");
        assert_eq!(
            spec.variables,
            BTreeMap::from([("environment".into(), json!("test")), ("region".into(), json!("eu"))])
        );
        assert_eq!(spec.state.bucket, format!("plangate-{id}-111122223333"));
        let rules = spec.pull_requests.unwrap();
        assert_eq!((rules.repository.to_string().as_str(), rules.require.len()), ("github.com/acme/payments", 1));
    }

    #[test]
    fn a_workspace_sets_only_what_the_profile_leaves_open() {
        let id = WorkspaceId::new([7; 10]);
        let profile = profile(|_| {});
        let refused = |change: Value| profile.workspace(&id, &set(change)).unwrap_err().to_string();
        for (change, expected) in [
            (json!({"policy": "weak"}), "`policy`, which the profile does not allow"),
            (json!({"automatic_approval": true}), "`automatic_approval`, which the profile does not allow"),
            (json!({"engine": {"name": "terraform"}}), "`engine.name`, which the profile does not allow"),
            (json!({"engine": "terraform"}), "`engine`, which the profile does not allow"),
            (json!({"variables": {"environment": "live"}}), "`variables.environment`, which"),
            (json!({"pull_requests": {"decide": true}}), "`pull_requests.decide`, which"),
            (json!({"pull_requests.decide": true}), "`pull_requests.decide`, which"),
            (json!({"name": "orders-api"}), "it must match `payments-*`"),
            (json!({"name": ["payments-api", 7]}), "it must match `payments-*`"),
            (json!({"engine": {"version": "1.10.0"}}), "it must be one of \"1.11.6\", \"1.12.0\""),
            (json!({"drift_hours": 1}), "it must be a number from 24 to 168"),
            (json!({"drift_hours": null}), "it must be a number from 24 to 168"),
        ] {
            let error = refused(change);
            assert!(error.contains(expected), "{error}");
        }
    }

    #[test]
    fn a_profile_cannot_leave_open_what_protects_the_infrastructure() {
        let refused = |change: fn(&mut Value)| profile(change).validate().unwrap_err().to_string();
        assert!(refused(|spec| spec["settable"]["policy"] = json!({})).contains("cannot include `policy`"));
        assert!(
            refused(|spec| spec["settable"]["pull_requests"] = json!({})).contains("cannot include `pull_requests`")
        );
        assert!(refused(|spec| spec["settable"]["drift_hours"]["min"] = 200.into()).contains("above `max`"));
        // One that was stored when plangate still allowed the field gives no such right.
        let former = profile(|spec| spec["settable"]["policy"] = json!({}));
        assert!(former.workspace(&WorkspaceId::new([7; 10]), &set(json!({"policy": "weak"}))).is_err());
    }

    #[test]
    fn a_profile_without_valid_workspaces_is_refused() {
        let refused = |change: fn(&mut Value)| profile(change).validate().unwrap_err().to_string();
        assert!(refused(|spec| spec["workspace"]["polcy"] = "strict".into()).contains("unknown field `polcy`"));
        assert!(refused(|spec| drop(spec["workspace"].as_object_mut().unwrap().remove("policy"))).contains("`policy`"));
        assert!(refused(|spec| drop(spec["settable"].as_object_mut().unwrap().remove("name"))).contains("`name`"));
        let error = refused(|spec| spec["workspace"]["plan_role"] = "arn:aws:iam::111122223333:role/admin".into());
        assert!(error.contains("`plan_role`") && error.contains("`${workspace_id}`"), "{error}");
    }

    #[test]
    fn people_write_the_fields_beside_the_profile() {
        let spec = json!({"profile": "small", "name": "payments-api"});
        let made = ProfileUse::in_spec(&spec).unwrap().unwrap();
        assert_eq!((made.profile.as_str(), made.set.len()), ("small", 1));
        assert_eq!(made.to_spec(), spec);
        assert_eq!(ProfileUse::in_spec(&json!({"name": "payments-api"})), Ok(None));
        assert_eq!(ProfileUse::in_spec(&json!({"profile": null, "name": "payments-api"})), Ok(None));
        assert!(ProfileUse::in_spec(&json!({"profile": "Small One"})).is_err());
    }
}
