//! What the functions of the engines do with a secret. One that is not listed computes.

use plangate_hcl::{Expression, FunctionCall};

use crate::secret_flow::flow::{Flow, Kind, Step};

/// The result of a call with these `arguments`.
pub(super) fn result(call: &FunctionCall, arguments: Vec<Flow>) -> Flow {
    let first = arguments.first().cloned().unwrap_or_default();
    let others = |skipped: usize| arguments.iter().skip(skipped).cloned().collect::<Flow>();
    let all = others(0);
    match (call.name.as_str(), call.arguments.as_slice()) {
        // From here on the engine follows it.
        ("sensitive", _) => Flow::default(),
        // The author declares it public. Copies of the secret stay hidden.
        ("nonsensitive", _) => first.only_copies(),
        ("alltrue" | "anytrue" | "can" | "contains" | "endswith" | "issensitive" | "startswith" | "strcontains", _) => {
            Flow::default()
        }
        (
            "coalesce" | "coalescelist" | "compact" | "concat" | "distinct" | "ephemeralasnull" | "flatten" | "merge"
            | "reverse" | "sort" | "tolist" | "tomap" | "tostring" | "try",
            _,
        ) => all,
        ("setintersection" | "setsubtract" | "setunion" | "toset", _) => all.into_set(),
        (
            "base64encode" | "base64gzip" | "chomp" | "join" | "jsonencode" | "trimspace" | "urlencode" | "yamlencode",
            _,
        ) => all.into_text(),
        ("format", [Expression::String(format), ..]) if only_inserts(format) => all.into_text(),
        _ if call.expands => all.into_computed(),
        ("slice", _) => first,
        ("element" | "one", _) => first.any_item(),
        ("lookup", [_, key, ..]) => item(&first, key).or(others(2)),
        ("values", _) => first.any_item().below(Step::Element),
        ("keys", _) => first.keys().below(Step::Element),
        ("zipmap", _) => first.any_item().below(Step::Keys).or(others(1).any_item().below(Step::AnyKey)),
        ("length", _) => first.top().into_computed(),
        // As in a marked map, the outer keys are names. The search for copies leaves out short values.
        ("jsondecode" | "yamldecode", _) if first.kind() == Some(Kind::Copy) => {
            Flow::whole(Kind::Copy).or(first.into_computed().below(Step::AnyKey))
        }
        _ => all.into_computed(),
    }
}

/// `collection[key]`
pub(super) fn item(collection: &Flow, key: &Expression) -> Flow {
    match key.as_str() {
        Some(name) if name.parse::<usize>().is_err() => collection.field(name),
        _ => collection.any_item(),
    }
}

/// Whether a format leaves its arguments as they are. `%.4s` and `%x` do not.
fn only_inserts(format: &str) -> bool {
    format.replace("%%", "").split('%').skip(1).all(|verb| verb.starts_with(['s', 'v', 'd']))
}
