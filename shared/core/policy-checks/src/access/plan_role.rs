//! Finds rights for the plan role. A plan runs code that nobody has reviewed, with whatever this role may do.

use plangate_base::ids::WorkspaceId;
use plangate_plan::actions::Actions;
use plangate_plan::document::{PlanDocument, Row};
use plangate_plan::value::Value;

use crate::access::diff::ResourceDiff;
use crate::access::iam::{self, IamPolicy};
use crate::access::step_budget::StepBudget;
use crate::access::table;

/// The names of the roles under which the plan was made. The plan roles of other workspaces are known by their form.
pub(super) struct PlanRoles(Vec<String>);

impl PlanRoles {
    /// `own` is the ARN of the workspace's plan role.
    pub(super) fn of(document: &PlanDocument<'_>, own: Option<&str>) -> Self {
        let callers = document.callers();
        let assumed = callers.iter().filter_map(|arn| arn.split_once(":assumed-role/")?.1.split('/').next());
        Self(assumed.chain(own.and_then(|arn| arn.rsplit('/').next())).map(str::to_owned).collect())
    }

    /// A quick test before the values of a row are read.
    pub(super) fn may_be_in(&self, row: &Row<'_>) -> bool {
        row.sources().any(|text| text.contains("plan") || self.0.iter().any(|name| text.contains(name)))
    }

    fn is_name(&self, name: &str) -> bool {
        let id = name.strip_suffix("-plan").and_then(|rest| rest.get(rest.rfind("ws-")?..));
        self.0.iter().any(|own| own == name) || id.is_some_and(|id| id.parse::<WorkspaceId>().is_ok())
    }

    /// Whether a text contains the ARN of a plan role, or of one of its sessions.
    fn is_in(&self, text: &str) -> bool {
        text.split(|c: char| c.is_whitespace() || "\"'\\".contains(c)).any(|word| {
            let role = word.split_once(":role/").and_then(|(_, path)| path.rsplit('/').next());
            let session = word.split_once(":assumed-role/").and_then(|(_, path)| path.split('/').next());
            word.contains(":role/plangate/plan/") || role.or(session).is_some_and(|name| self.is_name(name))
        })
    }

    /// Whether the attribute `name`, or an argument of its blocks, says who gets access and names a plan role. That holds in any type.
    pub(super) fn is_principal(&self, name: &str, value: Option<&Value<'_>>) -> bool {
        const WORDS: [&str; 4] = ["admin", "grantee", "master_user", "principal"];
        value.map_or(&[][..], Value::as_list).iter().any(|one| match one {
            Value::String(text) => WORDS.iter().any(|word| name.contains(word)) && self.is_in(text),
            // Authors choose the keys of a map, and only blocks stand in a list.
            _ if !matches!(value, Some(Value::Array(_))) => false,
            _ => one.fields().iter().any(|(name, field)| self.is_principal(name, Some(field))),
        })
    }

    /// The attributes that give rights to a plan role. `widens` tells whether the row has a finding about access.
    pub(super) fn granted<'c>(
        &self,
        row: &Row<'_>,
        diff: ResourceDiff<'c, '_>,
        widens: bool,
        budget: &StepBudget,
    ) -> Vec<&'c str> {
        let is_named = |value: &Value<'_>| value.texts().any(|text| self.is_in(text));
        let grants = |name: &&str| {
            let attribute = diff.attribute(name);
            let [before, after] = [attribute.before, attribute.after].map(|side| side.unwrap_or(&Value::Null));
            if row.actions == Actions::Read {
                // The policy that is made of this document is unknown until the apply.
                let mut allowing = after.elements().iter().filter(|one| one.get("effect").text() != Some("Deny"));
                return row.kind == "aws_iam_policy_document" && allowing.any(|one| is_named(one.get("principals")));
            }
            let policy = |side: &Value<'_>| IamPolicy::parse(side.text()?).ok();
            if let Some(new) = policy(after) {
                let old =
                    if row.actions.replaces() { IamPolicy::default() } else { policy(before).unwrap_or_default() };
                return is_named(after) && iam::new_callers(&old, &new, budget).iter().any(|one| self.is_in(one));
            }
            match *name {
                "role" | "roles" | "role_name" => widens && after.texts().any(|text| self.is_name(text)),
                // `aws-auth` maps roles to the groups of a cluster.
                "data" => is_named(after.get("mapRoles")) && before.get("mapRoles") != after.get("mapRoles"),
                "inline_policy" => false,
                _ if self.is_principal(name, attribute.after) && !self.is_principal(name, attribute.before) => true,
                _ => widens && !table::is_harmless(name) && is_named(after),
            }
        };
        diff.names().into_iter().filter(grants).collect()
    }
}
