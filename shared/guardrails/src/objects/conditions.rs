//! The notation that the tables share: columns, and conditions such as `skip_final_snapshot=- versioning.enabled=true`.

use plangate_plan::value::Value;

use crate::sides::is_unseen;

/// The columns of each line that is no comment.
pub(super) fn lines(table: &str) -> impl Iterator<Item = Vec<&str>> {
    table.lines().filter(|line| !line.is_empty() && !line.starts_with('#')).map(|line| line.split(" | ").collect())
}

/// Conditions that must all hold.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Conditions(Vec<Condition>);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Condition {
    path: &'static str,
    expected: &'static str,
}

impl Conditions {
    pub(super) fn parse(column: &'static str) -> Option<Self> {
        let condition = |text: &'static str| text.split_once('=').map(|(path, expected)| Condition { path, expected });
        column.split(' ').filter(|text| *text != "-").map(condition).collect::<Option<_>>().map(Self)
    }

    /// The attributes that they read, in their order.
    pub(super) fn attributes(&self) -> impl Iterator<Item = &'static str> {
        self.0.iter().filter_map(|condition| condition.path.split('.').next())
    }

    /// Whether they hold for one side of a resource. `None` if that depends on an unknown or redacted value.
    pub(super) fn hold(&self, resource: &Value<'_>) -> Option<bool> {
        let mut is_seen = true;
        for condition in &self.0 {
            for value in values_at(resource, condition.path) {
                if is_unseen(value) {
                    is_seen = false;
                } else if !condition.accepts(value) {
                    return Some(false);
                }
            }
        }
        if is_seen { Some(true) } else { None }
    }
}

impl Condition {
    fn accepts(self, value: &Value<'_>) -> bool {
        match self.expected {
            "-" => value.is_zero(),
            "*" => !value.is_zero(),
            word => scalar(value) == Some(word),
        }
    }
}

/// The values at a path, one for each element of its blocks. A missing block gives null, and an unseen one its placeholder.
pub(super) fn values_at<'v, 'd>(resource: &'v Value<'d>, path: &str) -> Vec<&'v Value<'d>> {
    let mut values = vec![resource];
    for name in path.split('.') {
        let blocks = values
            .iter()
            .flat_map(|value| if value.is_empty() { std::slice::from_ref(*value) } else { value.as_list() });
        values = blocks.map(|block| if is_unseen(block) { block } else { block.get(name) }).collect();
    }
    values
}

/// A string, a number or a boolean as text.
pub(super) fn scalar<'v>(value: &'v Value<'_>) -> Option<&'v str> {
    match value {
        Value::String(text) => Some(text),
        Value::Number(digits) => Some(digits),
        Value::Bool(flag) => Some(if *flag { "true" } else { "false" }),
        Value::Null | Value::Array(_) | Value::Object(_) => None,
    }
}
