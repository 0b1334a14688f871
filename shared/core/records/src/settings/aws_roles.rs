//! The roles that a workspace gives to AWS providers in place of the profiles and roles that its configuration names.

use std::collections::BTreeSet;

use plangate_base::arn;
use plangate_base::ids::WorkspaceId;
use plangate_base::types::Phase;
use plangate_plan::provider_target::is_role;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::settings::{SpecError, require};

/// The most entries of a workspace.
pub const MOST_ROLES: usize = 100;
/// The profile of a provider that names none.
pub const DEFAULT_PROFILE: &str = "default";
/// The profile with the workspace's own role, which the backend keeps if the infrastructure is in another account.
pub const GATE_PROFILE: &str = "plangate-gate";

const PROFILE: &str = "^[A-Za-z0-9_.@+=,:/-]{1,128}$";
const ROLE: &str = "^arn:aws[a-z-]*:iam::[0-9]{12}:role/[A-Za-z0-9/+=,.@_-]+$";

/// The roles that AWS providers use in place of one profile, or of one role in an `assume_role` block. Without
/// `plan_role`, those providers get the same credentials as a provider that sets neither.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "common.v1.aws_role")]
pub struct AwsRole {
    /// The provider's `profile` that this entry replaces. Set either `profile` or `role`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(pattern(PROFILE))]
    pub profile: Option<String>,
    /// The `role_arn` of the provider's `assume_role` block that this entry replaces. For a chain of `assume_role`
    /// blocks, use the last one. Set either `profile` or `role`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = 256), pattern(ROLE))]
    pub role: Option<String>,
    /// The ARN of the read-only role that the provider uses during plans. If omitted, the provider gets the same
    /// credentials as one without a profile or role.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = 256), pattern(ROLE))]
    pub plan_role: Option<String>,
    /// The ARN of the role that the provider uses during applies. If omitted, applies also use this entry's read-only
    /// `plan_role`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(length(max = 256), pattern(ROLE))]
    pub apply_role: Option<String>,
}

impl AwsRole {
    /// The role that is assumed in `phase`.
    pub fn assumed(&self, phase: Phase) -> Option<&str> {
        match &self.apply_role {
            Some(role) if phase == Phase::Apply => Some(role),
            _ => self.plan_role.as_deref(),
        }
    }

    /// The profile under which the engine finds the session of the entry with this index.
    pub fn profile_name(&self, index: usize) -> String {
        self.profile.clone().unwrap_or_else(|| format!("plangate-role-{index}"))
    }

    fn validate(&self, id: &WorkspaceId) -> Result<(), SpecError> {
        require(
            "aws_roles",
            self.profile.is_some() != self.role.is_some(),
            "must have either `profile` or `role` in each entry, not both",
        )?;
        if let Some(profile) = &self.profile {
            let is_name = (1..=128).contains(&profile.len())
                && profile.bytes().all(|b| b.is_ascii_alphanumeric() || b"_.@+=,:/-".contains(&b));
            require("aws_roles.profile", is_name, "must consist of at most 128 letters, digits and `_.@+=,:/-`")?;
            require("aws_roles.profile", !profile.starts_with("plangate-"), "cannot start with `plangate-`")?;
            let is_own = profile != DEFAULT_PROFILE || self.plan_role.is_none();
            require(
                "aws_roles.profile",
                is_own,
                "cannot be `default` in an entry with roles: set the default roles in `estate`",
            )?;
        }
        let roles = [
            ("aws_roles.role", &self.role, None),
            ("aws_roles.plan_role", &self.plan_role, Some(Phase::Plan)),
            ("aws_roles.apply_role", &self.apply_role, Some(Phase::Apply)),
        ];
        for (field, arn, phase) in roles {
            let Some(arn) = arn else { continue };
            require(
                field,
                is_role_arn(arn),
                "must be the ARN of a role, such as `arn:aws:iam::444455556666:role/reader`",
            )?;
            if let Some((phase, (_, rest))) = phase.zip(arn.split_once(":role/plangate/")) {
                let is_own = rest.starts_with(&format!("estate/{phase}/")) && rest.contains(id.as_str());
                let expected = format!(
                    "is under the path `/plangate/`, so it must be under `/plangate/estate/{phase}/` and contain the \
                     workspace id `{id}`"
                );
                require(field, is_own, expected)?;
            }
        }
        let trusts_plans_alone = self.plan_role.as_ref().is_some_and(|arn| arn.contains(":role/plangate/"));
        let expected = "is required with a `plan_role` from infra/estate.yaml, because applies cannot assume that role";
        require("aws_roles.apply_role", self.apply_role.is_some() || !trusts_plans_alone, expected)?;
        let has_pair = self.plan_role.is_some() || self.apply_role.is_none();
        require("aws_roles.plan_role", has_pair, "is required with `apply_role`, because plans need a read-only role")
    }
}

fn is_role_arn(arn: &str) -> bool {
    let is_partition =
        |name: &str| name.starts_with("aws") && name.bytes().all(|b| b.is_ascii_lowercase() || b == b'-');
    is_role(arn) && arn::partition(arn).is_some_and(is_partition) && !arn.ends_with(":role/")
}

/// The roles that the entries name for one phase, each as `ACCOUNT/name`. The name of a role is unique in its account, whatever its path and its
/// letter case are.
pub fn roles_of_phase(roles: &[AwsRole], phase: Phase) -> BTreeSet<String> {
    let identity = |arn: &String| {
        let (account, name) = (arn::account(arn).unwrap_or_default(), arn.rsplit('/').next().unwrap_or_default());
        format!("{account}/{}", name.to_ascii_lowercase())
    };
    let arns = roles
        .iter()
        .filter_map(|one| if phase == Phase::Plan { one.plan_role.as_ref() } else { one.apply_role.as_ref() });
    arns.map(identity).collect()
}

/// Checks the entries of the workspace `id`.
pub(crate) fn validate(roles: &[AwsRole], id: &WorkspaceId) -> Result<(), SpecError> {
    require("aws_roles", roles.len() <= MOST_ROLES, "must have at most 100 entries")?;
    roles.iter().try_for_each(|role| role.validate(id))?;
    let mut seen = BTreeSet::new();
    for entry in roles {
        let name = entry.profile.as_deref().or(entry.role.as_deref()).unwrap_or_default();
        require("aws_roles", seen.insert(name), format!("lists `{name}` twice"))?;
    }
    let only_reads = roles_of_phase(roles, Phase::Plan).is_disjoint(&roles_of_phase(roles, Phase::Apply));
    let expected =
        "cannot also be the `apply_role` of any entry: omit `apply_role` to use a read-only role in both phases";
    require("aws_roles.plan_role", only_reads, expected)
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;

    fn arn(name: &str) -> String {
        format!("arn:aws:iam::444455556666:role/{name}")
    }

    fn checked(entries: Value) -> Result<(), &'static str> {
        let roles: Vec<AwsRole> = serde_json::from_value(entries).unwrap();
        validate(&roles, &WorkspaceId::new([3; 10])).map_err(|error| error.field)
    }

    #[test]
    fn a_plan_never_gets_a_role_of_applies() {
        let id = WorkspaceId::new([3; 10]);
        let entry = |name: &str, plan: &str, apply: &str| json!({"profile": name, "plan_role": arn(plan), "apply_role": arn(apply)});
        let estate = |phase: &str| format!("plangate/estate/{phase}/{id}-{phase}");
        assert_eq!(
            checked(json!([entry("a", "read", "write"), entry("b", &estate("plan"), &estate("apply"))])),
            Ok(())
        );
        for entries in [
            json!([entry("a", "write", "write")]),
            json!([entry("a", "team/Write", "write")]),
            json!([entry("a", "read", "write"), entry("b", "write", "other")]),
            json!([entry("a", &estate("apply"), "write")]),
            json!([entry("a", &format!("plangate/apply/{id}-apply"), "write")]),
            json!([entry("a", "plangate/estate/plan/ws-fedcba9876543210-plan", "write")]),
            json!([{"profile": "a", "apply_role": arn("write")}]),
        ] {
            assert_eq!(checked(entries.clone()), Err("aws_roles.plan_role"), "{entries}");
        }
        let reader = AwsRole { plan_role: Some(arn("read")), ..AwsRole::default() };
        let both = AwsRole { apply_role: Some(arn("write")), ..reader.clone() };
        let assumed = |role: &AwsRole| [Phase::Plan, Phase::Apply].map(|phase| role.assumed(phase).unwrap().to_owned());
        assert_eq!([assumed(&reader), assumed(&both)], [[arn("read"), arn("read")], [arn("read"), arn("write")]]);
    }

    #[test]
    fn names_cannot_change_the_file_that_they_are_written_into() {
        assert_eq!(
            checked(json!([{"profile": "default"}, {"profile": "111122223333_Admin"}, {"role": arn("a")}])),
            Ok(())
        );
        for name in ["", "a b", "a]\n[default", "plangate-gate"] {
            assert_eq!(checked(json!([{"profile": name}])), Err("aws_roles.profile"), "{name}");
        }
        assert_eq!(checked(json!([{"profile": "default", "plan_role": arn("a")}])), Err("aws_roles.profile"));
        assert_eq!(checked(json!([{"profile": "a"}, {"profile": "a"}])), Err("aws_roles"));
        assert_eq!(checked(json!([{"role": arn("${a}")}])), Err("aws_roles.role"));
        assert_eq!(checked(json!([{"role": arn("a"), "profile": "a"}])), Err("aws_roles"));
    }
}
