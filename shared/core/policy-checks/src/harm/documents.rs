//! Reads the strings that have settings of their own, and a few other odd forms, so that the catalog can name paths in them.

use std::borrow::Cow;
use std::collections::BTreeMap;

use plangate_hcl::Expression;
use plangate_plan::value::Value;
use plangate_plan::yaml;

use crate::sides::Change;

/// Attributes with a JSON text.
const CONTAINERS: [&str; 4] = ["container_definitions", "container_properties", "ecs_properties", "node_properties"];
/// Stands for Vault's path `*`, which in the catalog is a wildcard.
const ALL_PATHS: &str = "all-paths";

type Fields<'v> = BTreeMap<Cow<'v, str>, Value<'v>>;

pub(super) enum Content<'v> {
    Parsed([Value<'v>; 2]),
    /// A side is redacted, so any setting in it may change.
    Redacted,
    NoDocument,
}

/// Returns the content of both sides of the value at `path`, if it is such a string.
pub(super) fn parse<'v>(change: Change<'v>, path: &[&str], sides: [&'v Value<'v>; 2]) -> Content<'v> {
    let both = |read: fn(&'v Value<'v>) -> Option<Value<'v>>| {
        let [old, new] = sides.map(|side| if side.has_unseen() { None } else { read(side) });
        old.zip(new).map(<[_; 2]>::from)
    };

    let parsed = match (change.kind, path) {
        (_, [name]) if CONTAINERS.contains(name) => both(|side| side.text().and_then(Value::of_document)),
        (_, ["policy_data"]) => both(|side| side.text().and_then(Value::of_document)),
        ("helm_release", ["values"]) => both(helm_values).map(|[old, new]| [old, with_settings(new, change.after)]),
        ("aws_eks_addon", ["configuration_values"]) => both(helm_values),
        ("kubectl_manifest", ["yaml_body" | "yaml_body_parsed"]) => both(|side| yaml::parse(side.text()?)?.pop()),
        (kind, ["data", "mapRoles" | "mapUsers"]) if kind.starts_with("kubernetes_config_map") => {
            both(groups_by_arn).map(only_remaining_identities)
        }
        (kind, ["include"])
            if kind.ends_with("_access_policy") && change.after.get("decision").text() != Some("deny") =>
        {
            Some(sides.map(everyone))
        }
        ("datadog_monitor", ["message"]) => both(recipients),
        ("vault_policy", ["policy"]) => both(capabilities).map(without_narrowed_paths),
        _ => return Content::NoDocument,
    };
    match parsed {
        Some(parsed) => Content::Parsed(parsed),
        None if sides.into_iter().any(Value::has_redacted) => Content::Redacted,
        None => Content::NoDocument,
    }
}

fn object(fields: Fields<'_>) -> Value<'_> {
    Value::Object(fields.into_iter().collect())
}

/// Helm merges its files in their order.
fn helm_values<'v>(files: &'v Value<'v>) -> Option<Value<'v>> {
    Some(files.texts().flat_map(|text| yaml::read(text).documents).fold(Value::Null, merged))
}

fn merged<'v>(base: Value<'v>, overlay: Value<'v>) -> Value<'v> {
    match (base, overlay) {
        (Value::Object(base), Value::Object(overlay)) => {
            let mut fields = Fields::from_iter(base);
            for (key, value) in overlay {
                let former = fields.remove(&key).unwrap_or(Value::Null);
                fields.insert(key, merged(former, value));
            }
            object(fields)
        }
        (_, overlay) => overlay,
    }
}

/// Merges by halves, because each merge copies its base.
fn merge_all(mut values: Vec<Value<'_>>) -> Value<'_> {
    if values.len() <= 1 {
        return values.pop().unwrap_or(Value::Null);
    }
    let later = values.split_off(values.len() / 2);
    merged(merge_all(values), merge_all(later))
}

/// A value that moves from a file to `set` is not removed.
fn with_settings<'v>(values: Value<'v>, release: &'v Value<'v>) -> Value<'v> {
    const MAX_NAMES: usize = 16;
    let settings = release.get("set").as_list().iter().filter(|one| !one.has_unseen()).filter_map(|setting| {
        let names = setting.get("name").text()?.rsplitn(MAX_NAMES, '.');
        Some(names.fold(setting.get("value").clone(), |inner, name| Value::Object([(name.into(), inner)].into())))
    });
    let settings = merge_all(settings.collect());
    if values.is_empty() { settings } else { merged(settings, values) }
}

/// Reads a list of `aws-auth`.
fn groups_by_arn<'v>(text: &'v Value<'v>) -> Option<Value<'v>> {
    let documents = yaml::read(text.text().unwrap_or_default()).documents;
    let mut groups = BTreeMap::<Cow<'v, str>, Vec<Value<'v>>>::new();
    for entry in documents.iter().flat_map(Value::elements) {
        let arn = entry.get("rolearn").text().or(entry.get("userarn").text()).unwrap_or_default();
        groups.entry(arn.to_owned().into()).or_default().extend_from_slice(entry.get("groups").as_list());
    }
    Some(object(groups.into_iter().map(|(arn, groups)| (arn, Value::Array(groups.into()))).collect()))
}

/// Who leaves altogether is found with the other members, and may have joined in another way.
fn only_remaining_identities<'v>([old, new]: [Value<'v>; 2]) -> [Value<'v>; 2] {
    let remaining = old.fields().iter().filter(|(arn, _)| new.field(arn).is_some());
    [Value::Object(remaining.cloned().collect()), new]
}

/// Cloudflare's provider writes `everyone` as a flag, and since version 5 as an empty object.
fn everyone<'v>(rules: &Value<'_>) -> Value<'v> {
    let is_on = rules.as_list().iter().any(|rule| matches!(rule.get("everyone"), Value::Bool(true) | Value::Object(_)));
    Value::Object([("everyone".into(), Value::Bool(is_on))].into())
}

/// A monitor notifies those whom its message mentions with `@`.
fn recipients<'v>(message: &'v Value<'v>) -> Option<Value<'v>> {
    let words = message.text()?.split(|c: char| c.is_whitespace() || "{},".contains(c));
    let handles = words.filter(|word| word.starts_with('@')).map(|handle| Value::String(handle.into()));
    Some(Value::Object([("recipients".into(), Value::Array(handles.collect()))].into()))
}

/// Reads a policy of Vault, in HCL or JSON.
fn capabilities<'v>(policy: &'v Value<'v>) -> Option<Value<'v>> {
    let text = policy.text().unwrap_or_default();
    let name = |path: &str| Cow::Owned(if path == "*" { ALL_PATHS } else { path }.to_owned());
    if let Some(json) = Value::of_document(text) {
        let paths = json.get("path").as_list().iter().flat_map(Value::fields);
        return Some(object(paths.map(|(path, rule)| (name(path), rule.get("capabilities").clone())).collect()));
    }

    let body = plangate_hcl::parse(text.as_bytes()).ok()?;
    let rules = body.blocks_of("path").filter_map(|block| {
        let words = block.body.value("capabilities")?.as_array()?.iter().filter_map(Expression::as_str);
        Some((name(block.label()?), Value::Array(words.map(|word| Value::String(word.to_owned().into())).collect())))
    });
    Some(object(rules.collect()))
}

/// A path is not lost if a wider or a narrower one takes its place.
fn without_narrowed_paths<'v>([old, new]: [Value<'v>; 2]) -> [Value<'v>; 2] {
    const MAX_PATHS: usize = 1000;
    let covers = |wide: &str, narrow: &str| {
        wide == ALL_PATHS || wide.split_once(['*', '+']).is_some_and(|(start, _)| narrow.starts_with(start))
    };
    let has_successor =
        |path: &str| new.fields().iter().take(MAX_PATHS).any(|(other, _)| covers(path, other) || covers(other, path));
    let kept = old.fields().iter().filter(|(path, _)| new.field(path).is_some() || !has_successor(path));
    [Value::Object(kept.cloned().collect()), new]
}
