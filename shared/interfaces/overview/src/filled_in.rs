//! Takes out what ECS fills into the containers of a task definition. The state has it, so each new revision would seem to remove it.
//!
//! The defaults are those that the AWS provider ignores when it compares two definitions: `internal/service/ecs/container_definitions.go`.
//! This is only for the summary and the diff. Checks and comparisons of plans have the real values.

use std::borrow::Cow;

use plangate_base::hashing::HashMap;
use plangate_plan::value::Value;
use plangate_redacted_plan::{Attribute, ResourceChange, Shown};

pub(crate) const CONTAINERS: &str = "container_definitions";

/// Returns the attributes without the defaults that only one side of the change has.
pub(crate) fn without_defaults<'r, 'd>(resource: &'r ResourceChange<'_, Value<'d>>) -> Cow<'r, [Attribute<Value<'d>>]> {
    let mut attributes = Cow::Borrowed(resource.attributes.as_slice());
    if resource.kind != "aws_ecs_task_definition" {
        return attributes;
    }
    let is_awsvpc = resource.attributes.iter().any(|one| {
        one.path == "network_mode" && one.stays() && one.after == Some(Shown::Known(Value::String("awsvpc".into())))
    });

    for attribute in attributes.to_mut().iter_mut().filter(|one| one.path == CONTAINERS) {
        if let (Some(Shown::Known(before)), Some(Shown::Known(after))) = (&mut attribute.before, &mut attribute.after) {
            level(before, after, is_awsvpc);
        }
        if let Some(outline) = &mut attribute.outline
            && let (Some(before), Some(after)) = (&mut outline.before, &mut outline.after)
        {
            level(before, after, is_awsvpc);
        }
    }
    attributes
}

/// Whether a task definition changes, but its containers only by what ECS fills in.
pub(crate) fn differs_only_in_defaults(resource: &ResourceChange<'_, Value<'_>>) -> bool {
    let Cow::Owned(attributes) = without_defaults(resource) else { return false };
    let (containers, others): (Vec<_>, Vec<_>) = attributes.iter().partition(|one| one.name() == CONTAINERS);
    containers.iter().all(|one| one.keeps_value()) && others.iter().any(|one| !one.keeps_value())
}

/// Rewrites both JSON texts, which also gives them one spelling.
fn level(before: &mut Value<'_>, after: &mut Value<'_>, is_awsvpc: bool) {
    let documents = [&*before, &*after].map(|side| Value::of_document(side.text()?));
    let [Some(old), Some(new)] = &documents else { return };
    let [old, new] =
        [(old, new), (new, old)].map(|(own, other)| list(own, other, Part::Container, is_awsvpc).to_json());
    (*before, *after) = (Value::String(old.into()), Value::String(new.into()));
}

#[derive(Clone, Copy)]
enum Part {
    Container,
    HealthCheck,
    Port,
}

fn list<'d>(own: &Value<'d>, other: &Value<'_>, part: Part, is_awsvpc: bool) -> Value<'d> {
    let Value::Array(elements) = own else { return own.clone() };
    let key = |one: &Value<'_>| one.get(if matches!(part, Part::Port) { "containerPort" } else { "name" }).to_json();
    let partners: HashMap<String, &Value<'_>> = other.elements().iter().map(|one| (key(one), one)).collect();
    let leveled = elements.iter().map(|one| match partners.get(&key(one)) {
        Some(partner) => object(one, partner, part, is_awsvpc),
        None => one.clone(),
    });
    Value::Array(leveled.collect())
}

fn object<'d>(own: &Value<'d>, other: &Value<'_>, part: Part, is_awsvpc: bool) -> Value<'d> {
    let (Value::Object(fields), Value::Object(_)) = (own, other) else { return own.clone() };
    let is_default = |key: &str, value: &Value<'_>| match (part, key, value) {
        (_, _, Value::Null)
        | (Part::Container, "essential", Value::Bool(true))
        | (Part::Container, "cpu", Value::Number("0"))
        | (Part::HealthCheck, "interval", Value::Number("30"))
        | (Part::HealthCheck, "retries", Value::Number("3"))
        | (Part::HealthCheck, "timeout", Value::Number("5"))
        | (Part::Port, "hostPort", Value::Number("0")) => true,
        (Part::Port, "hostPort", port) => is_awsvpc && port == own.get("containerPort"),
        (Part::Port, "protocol", protocol) => protocol.text() == Some("tcp"),
        (Part::Container, _, Value::Array(elements)) => elements.is_empty(),
        _ => false,
    };

    let kept = fields.iter().filter(|(key, value)| !(*other.get(key) == Value::Null && is_default(key, value)));
    let leveled = kept.map(|(key, value)| {
        let value = match (part, key.as_ref()) {
            (Part::Container, "healthCheck") => object(value, other.get(key), Part::HealthCheck, is_awsvpc),
            (Part::Container, "portMappings") => list(value, other.get(key), Part::Port, is_awsvpc),
            _ => value.clone(),
        };
        (key.clone(), value)
    });
    Value::Object(leveled.collect())
}
