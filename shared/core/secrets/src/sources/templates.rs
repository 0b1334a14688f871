//! Finds what `template_file` computes from a secret. Its templates have functions of their own, which the engine never sees.

use plangate_hcl::{Expression, parse_template};
use plangate_plan::address::block_of_address;

use crate::search::SecretSearch;
use crate::set::{SecretCause, SecretSet};
use crate::sources::objects::ScannedObject;

/// Adds the whole result of each template that does more with a secret than copy it.
pub(super) fn add(objects: &[ScannedObject<'_>], search: &SecretSearch, set: &mut SecretSet<'_>) {
    for object in objects.iter().filter(|object| object.kind == "template_file") {
        for side in object.sides() {
            let template = side.get("template").text().unwrap_or_default();
            let is_secret = |text: &str| search.is_in(text) || set.contains(text);
            let is_secret_variable = |name: &str| side.get("vars").get(name).scalars().any(is_secret);
            if !side.get("vars").scalars().any(is_secret) {
                continue;
            }

            if parse_template(template.as_bytes(), 1).map_or(true, |parsed| computes(&parsed, &is_secret_variable)) {
                set.rendering_blocks.insert(block_of_address(object.address));
                set.add_unmarked(object.address, side.get("rendered").text().map(str::to_owned), SecretCause::Computed);
            }
        }
    }
}

fn computes(expression: &Expression, is_secret: &dyn Fn(&str) -> bool) -> bool {
    match expression {
        Expression::Variable(_) => false,
        Expression::Template(parts) => parts.iter().any(|part| computes(part, is_secret)),
        // The condition only selects a branch.
        Expression::Conditional(parts) => parts.iter().skip(1).any(|branch| computes(branch, is_secret)),
        _ => {
            let mut has_secret = false;
            expression.visit(&mut |part| has_secret |= matches!(part, Expression::Variable(name) if is_secret(name)));
            has_secret
        }
    }
}
