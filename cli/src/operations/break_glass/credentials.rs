//! What providers get by hand: the profiles and the environment of an apply.

use plangate_records::protocol::order::WorkOrder;
use plangate_records::settings::environment::{self, Origin};

use super::target::estate_role;
use crate::format::quoted_for_shell;

/// Each profile with the role that the break-glass role assumes for it, if any.
pub(super) fn aws_profiles(order: &WorkOrder) -> Vec<String> {
    let mut lines = Vec::new();
    for (name, role) in order.aws_profiles() {
        // The roles of infra/estate.yaml trust no person, and have a counterpart that does.
        let by_hand = |role: &str| match role.contains(":role/plangate/estate/") {
            true => estate_role(&order.workspace, role).unwrap_or_default(),
            false => role.to_owned(),
        };
        lines.push(format!("{name}\t{}", role.map(by_hand).unwrap_or_default()));
    }
    lines
}

/// Lines of bash that call the functions `give_*` of the script.
pub(super) fn environment(order: &WorkOrder) -> Vec<String> {
    // A control character, which no value has, marks where the folder of the script belongs.
    let path = |name: &str| format!("\0/token-{name}");
    let line = |(name, origin): (&str, Origin<'_>)| match origin {
        Origin::Value(text) => {
            let text = environment::with_paths(text, &order.environment, order.phase, path);
            format!("give_value {name} {}", Vec::from_iter(text.split('\0').map(quoted_for_shell)).join("\"$work\""))
        }
        Origin::Parameter(parameter) => format!("give_parameter {name} {}", quoted_for_shell(parameter)),
        Origin::Token(audience) => format!("give_token {name} {}", quoted_for_shell(audience)),
        Origin::TokenFile(audience) => format!("give_token_file {name} {}", quoted_for_shell(audience)),
    };
    let region = order
        .named_region()
        .map(|region| ["AWS_REGION", "AWS_DEFAULT_REGION"].map(|name| (name, Origin::Value(region))));
    environment::of_phase(&order.environment, order.phase).chain(region.into_iter().flatten()).map(line).collect()
}
