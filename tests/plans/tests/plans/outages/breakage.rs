//! What will break. Each constraint and each need of the catalog has one line in a table, and `limits` has what holds for all of them.

mod limits;
mod tables;

use std::collections::BTreeMap;

use plangate_findings::Detail;

use super::*;

/// The values of resources, by their addresses.
type Estate = BTreeMap<String, Value>;

/// Reads YAML, in which `$NAME` is an ARN of `workspace.yaml`.
fn yaml(text: &str) -> Value {
    static ARNS: std::sync::LazyLock<Vec<(String, String)>> = std::sync::LazyLock::new(|| {
        let all: Estate = serde_saphyr::from_str(WORKSPACE).unwrap();
        let arn = |(address, values): (&String, &Value)| {
            Some((format!("${}", address.split_once('.')?.1), values["arn"].as_str()?.to_owned()))
        };
        all.iter().filter_map(arn).collect()
    });
    let options = serde_saphyr::options! { strict_booleans: true };
    let value: Value =
        serde_saphyr::from_str_with_options(text, options).unwrap_or_else(|error| panic!("{text}: {error}"));
    let json = ARNS.iter().fold(value.to_string(), |json, (name, arn)| json.replace(name, arn));
    expand(serde_json::from_str(&json).unwrap())
}

const WORKSPACE: &str = include_str!("breakage/workspace.yaml");

/// Writes out `{json: VALUE}`, `{times: [TEXT, COUNT]}`, `{allow: [ACTIONS, RESOURCE]}` and `{admit: [SERVICE, ACTION]}`.
fn expand(value: Value) -> Value {
    let document = |statement: Value| json!({ "Version": "2012-10-17", "Statement": [statement] }).to_string().into();
    match value {
        Value::Array(items) => items.into_iter().map(expand).collect(),
        Value::Object(fields) => {
            let only = if fields.len() == 1 { fields.iter().next() } else { None };
            match only.map(|(key, one)| (key.as_str(), one)) {
                Some(("json", inner)) => expand(inner.clone()).to_string().into(),
                Some(("times", pair)) => pair[0].as_str().unwrap().repeat(pair[1].as_u64().unwrap() as usize).into(),
                Some(("allow", pair)) if pair[1].is_string() => {
                    document(json!({ "Effect": "Allow", "Action": pair[0], "Resource": pair[1] }))
                }
                Some(("admit", pair)) => {
                    let service = format!("{}.amazonaws.com", pair[0].as_str().unwrap());
                    document(json!({ "Effect": "Allow", "Principal": { "Service": service }, "Action": pair[1] }))
                }
                _ => fields.into_iter().map(|(key, field)| (key, expand(field))).collect(),
            }
        }
        other => other,
    }
}

fn overlaid(base: &Value, changes: &Value) -> Value {
    let mut fields = base.as_object().cloned().unwrap_or_default();
    fields.extend(changes.as_object().unwrap().clone());
    fields.into()
}

/// The resources of `workspace.yaml`, with more resources or other values from each of `layers`.
fn estate(layers: &[&str]) -> Estate {
    let mut all = Estate::new();
    for layer in [WORKSPACE].iter().chain(layers).map(|text| yaml(text)) {
        for (address, values) in layer.as_object().unwrap() {
            let values = overlaid(all.get(address).unwrap_or(&Value::Null), values);
            all.insert(address.clone(), values);
        }
    }
    all
}

/// The rows of the plan that leads from one estate to another.
fn rows(before: &Estate, after: &Estate) -> Vec<Value> {
    let changed = after.iter().map(|(address, new)| match before.get(address) {
        None => create(address, new.clone()),
        Some(old) if old == new => keep(address, new.clone()),
        Some(old) => update(address, old.clone(), new.clone()),
    });
    let deleted = before.iter().filter(|(address, _)| !after.contains_key(*address));
    changed.chain(deleted.map(|(address, old)| delete(address, old.clone()))).collect()
}

/// The finding that a plan breaks the rule `TYPE ID`.
fn breaking(rows: &[Value], rule: &str) -> Option<Finding> {
    let (outcome, findings) = judge_by(&plan(rows), json!({}));
    let is_rule = |one: &&plangate_findings::Finding| matches!(&one.detail, Some(Detail::Breaks(broken)) if format!("{} {}", broken.kind, broken.id) == rule);
    let path = outcome.findings().iter().find(is_rule)?.detail.as_ref()?.to_path().into_owned();
    Some(
        findings
            .into_iter()
            .find(|one| one.subjects.iter().any(|subject| subject.path.as_ref() == Some(&path)))
            .unwrap(),
    )
}
