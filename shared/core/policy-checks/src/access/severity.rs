//! Fits the words and the severity of an access finding to its whole resource. The grades stay, because approvals and `forbid`
//! depend on them.

use plangate_findings::{Grade, Severity};
use plangate_plan::actions::Actions;
use plangate_plan::value::Value;

use crate::access::sentences::{self, exposures};
use crate::access::step_budget::StepBudget;
use crate::description::Description;
use crate::sentence::Sentence;
use crate::sides::{Change, without_unseen};

/// Attributes that name the object to which a new rule or route is added.
const OWNERS: [&str; 3] = ["api_id", "rest_api_id", "security_group_id"];

pub(crate) fn with_context(
    found: Description,
    change: Change<'_>,
    path: Option<&str>,
    account: Option<&str>,
    budget: &StepBudget,
) -> Description {
    let describe = |change: Change<'_>, path: Option<&str>| sentences::describe(change, path, account, budget);
    let is_incomplete = found.is_vague || found.has_unseen_part;
    let visible = is_incomplete.then(|| visible_part(change, path, describe)).flatten();

    let mut found = [visible, exposures::describe(change, path)].into_iter().flatten().fold(found, lead_with);
    let is_new = *change.actions == Actions::Create;
    let loses_authentication = !is_new && path.is_some_and(|name| name.starts_with("authorization"));
    if plangate_catalog::find(change.kind).is_some_and(|entry| entry.is_entry_point)
        && found.grades.contains(&Grade::Public)
        && !loses_authentication
    {
        found = found.into_website();
    }

    let has_new_owner =
        OWNERS.iter().map(|name| change.after.get(name)).all(|id| id.is_empty() || *id == Value::Unknown);
    if found.is_website && !(is_new && has_new_owner) {
        found.severity = found.severity().map(|severity| severity.at_least(Severity::High));
    }

    // Whom a role trusts matters as much as what it may do.
    let is_administrator = || {
        ["inline_policy", "managed_policy_arns"].into_iter().any(|name| {
            let policies = describe(Change { before: &Value::Null, ..change }, Some(name));
            policies.severity() == Some(Severity::Critical)
        })
    };
    let admits_outsider = path == Some("assume_role_policy") && found.grades.contains(&Grade::OtherAccount);
    if admits_outsider && is_administrator() { found.with_severity(Severity::Critical) } else { found }
}

/// What the known values beside an unknown one do, if that is grave. A lesser effect may only be that of the missing value.
fn visible_part(
    change: Change<'_>,
    path: Option<&str>,
    describe: impl Fn(Change<'_>, Option<&str>) -> Description,
) -> Option<Description> {
    // Each finding about a resource that is one rule describes all of it.
    let is_rule = change.after.field("from_port").is_some();
    let [old, new] = [change.before, change.after].map(|side| match path {
        Some(name) if !is_rule => side.get(name),
        _ => side,
    });
    if path.is_none() && !is_rule || old.is_unseen() || new.is_unseen() || !new.has_unseen() {
        return None;
    }

    let [before, after] = &[without_unseen(change.before), without_unseen(&with_known_port(change.after))];
    let visible = describe(Change { before, after, ..change }, path);
    visible.severity().is_some_and(|severity| severity.is_at_least(Severity::High)).then_some(visible)
}

/// Completes each network rule of which one port is known to the least that it opens.
fn with_known_port<'v>(value: &Value<'v>) -> Value<'v> {
    let port = ["from_port", "to_port"].into_iter().filter_map(|name| value.field(name)).find(|port| !port.is_unseen());
    let complete = |name: &str, field: &Value<'v>| match (name, port) {
        ("from_port" | "to_port", Some(port)) if field.is_unseen() => port.clone(),
        ("protocol" | "ip_protocol", Some(_)) if field.is_unseen() => Value::String("tcp".into()),
        _ => with_known_port(field),
    };
    match value {
        Value::Array(items) => Value::Array(items.iter().map(with_known_port).collect()),
        Value::Object(fields) => {
            Value::Object(fields.iter().map(|(name, one)| (name.clone(), complete(name, one))).collect())
        }
        _ => value.clone(),
    }
}

/// Puts `words` first, if they say more than `found`.
fn lead_with(found: Description, mut words: Description) -> Description {
    let severity = |description: &Description| description.severity().unwrap_or(Severity::Medium);
    // A sentence about the public already weighs what is exposed.
    let is_said = found.grades.contains(&Grade::Public) || severity(&found).is_at_least(severity(&words));
    if words.is_vague || !found.is_vague && is_said {
        return found;
    }

    if !found.is_vague || found.has_unseen_part {
        words.details.push(Sentence { is_severe: severity(&found).is_at_least(Severity::High), ..found.text.clone() });
        words.details.extend_from_slice(&found.details);
    }
    found.reworded(words)
}
