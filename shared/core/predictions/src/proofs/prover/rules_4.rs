//! Limits a proof to the syntax that rules 4 of the projection follow.

use plangate_hcl::{Expression, FunctionCall, Operator};

/// Replaces conditions, loops, operators and functions with an expression whose value is unknown.
pub(super) fn restrict(expression: &Expression) -> Expression {
    let all = |parts: &[Expression]| parts.iter().map(restrict).collect();
    let is_own_key = |key: &Expression| matches!(key.reference(), Some(("each", "key") | ("count", "index")));
    let is_plain_key =
        |key: &Expression| matches!(key, Expression::String(_) | Expression::Number(_)) || is_own_key(key);

    match expression {
        Expression::String(_) | Expression::Number(_) | Expression::Bool(_) => expression.clone(),
        Expression::Template(parts) if parts.len() == 1 => Expression::Template(all(parts)),
        Expression::Array(items) => Expression::Array(all(items)),
        Expression::Call(call) if call.name == "jsonencode" && !call.expands => {
            Expression::Call(Box::new(FunctionCall { arguments: all(&call.arguments), ..(**call).clone() }))
        }
        Expression::Object(fields) if fields.iter().all(|(key, _)| key.as_str().is_some()) => {
            Expression::Object(fields.iter().map(|(key, field)| (key.clone(), restrict(field))).collect())
        }
        Expression::Traversal(start, keys, _)
            if matches!(&**start, Expression::Variable(root) if root != "each" && root != "count")
                && keys.iter().all(|key| key.as_ref().is_some_and(is_plain_key)) =>
        {
            expression.clone()
        }
        _ => Expression::Operation(Operator::Other, Vec::new()),
    }
}
