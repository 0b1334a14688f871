//! The taint of function calls. A function that is not listed computes.

use plangate_hcl::{Expression, FunctionCall};

use crate::taint::blocks::Exposure;
use crate::taint::expressions::TaintScope;
use crate::taint::paths::{Taint, TaintKind, TaintStep};

/// Stands for an expression that is not available. No configuration can spell this name.
pub(super) const UNFOLLOWED: &str = "(unfollowed)";

impl TaintScope<'_> {
    pub(super) fn call(&self, call: &FunctionCall) -> Taint {
        if let Some(reach) = self.context.reach {
            return self.reach_of_call(reach, call);
        }
        let may_reveal = call.name == "nonsensitive" || call.name.contains("file") || call.name.contains("::");
        if call.name == UNFOLLOWED || self.context.follows_every_use && may_reveal {
            return Taint::whole(TaintKind::Computed);
        }

        let mut arguments = Vec::from_iter(call.arguments.iter().map(|argument| self.taint(argument)));
        if call.name != "sensitive" && arguments.iter().all(Taint::is_empty) {
            return Taint::default();
        }

        if call.expands
            && let Some(last) = arguments.last_mut()
        {
            *last = last.any_item();
        }
        self.render_template(call, &arguments).unwrap_or_else(|| apply(self, call, &arguments))
    }
}

fn apply(scope: &TaintScope<'_>, call: &FunctionCall, arguments: &[Taint]) -> Taint {
    let first = arguments.first().cloned().unwrap_or_default();
    let others = |skipped: usize| arguments.iter().skip(skipped).cloned().collect::<Taint>();
    let all = others(0);

    match (call.name.as_str(), call.arguments.as_slice()) {
        ("sensitive", _) if scope.context.follows_marks => all.or(scope.engine_mark()),
        // From here on the engine follows it.
        ("sensitive", _) => Taint::default(),
        // The author declares it public. Copies of the secret stay redacted.
        ("nonsensitive", _) => first.only_copies(),
        ("alltrue" | "anytrue" | "can" | "contains" | "endswith" | "issensitive" | "startswith" | "strcontains", _) => {
            Taint::default()
        }
        (
            "coalesce" | "coalescelist" | "compact" | "concat" | "distinct" | "ephemeralasnull" | "flatten" | "merge"
            | "reverse" | "sort" | "tolist" | "tomap" | "tostring" | "try",
            _,
        ) => all,
        ("chomp" | "trimspace", _) if all == Taint::whole(TaintKind::Exact) => all,
        ("setintersection" | "setsubtract" | "setunion" | "toset", _) => all.into_set(),
        (
            "base64encode" | "base64gzip" | "chomp" | "join" | "jsonencode" | "trimspace" | "urlencode" | "yamlencode",
            _,
        ) => all.into_text(),
        ("format", [Expression::String(format), ..]) if only_inserts(format) => all.into_text(),
        _ if call.expands => all.into_computed(),
        ("slice", _) => first,
        ("element" | "one", _) => first.any_item(),
        ("lookup", [_, key, ..]) => scope.index(&first, key).or(others(2)),
        ("values", _) => first.any_item().below(TaintStep::Element),
        ("keys", _) => first.keys().below(TaintStep::Element),
        ("zipmap", _) => first.any_item().below(TaintStep::Keys).or(others(1).any_item().below(TaintStep::AnyKey)),
        ("length", _) => first.top().into_computed(),
        ("jsondecode", _) if first == Taint::whole(TaintKind::Exact) => {
            scope.context.expose(Exposure::Decodes);
            Taint::whole(TaintKind::Copy).or(first.into_computed().below(TaintStep::JsonField))
        }
        // As in a marked map, the outer keys are names. The search for copies leaves out short values.
        ("jsondecode" | "yamldecode", _) if matches!(first.kind(), Some(TaintKind::Exact | TaintKind::Copy)) => {
            Taint::whole(TaintKind::Copy).or(first.into_computed().below(TaintStep::AnyKey))
        }
        _ => all.into_computed(),
    }
}

/// Whether a format leaves its arguments as they are. `%.4s` and `%x` do not.
fn only_inserts(format: &str) -> bool {
    format.replace("%%", "").split('%').skip(1).all(|verb| verb.starts_with(['s', 'v', 'd']))
}
