//! Checks a directory for `repo check`, without running Terragrunt or an engine.

use plangate_bundle::unit_support::{UnitSummary, examine_unit, to_obstacle};
use plangate_bundle::{Limits, Obstacle, Source, Value, examine_plain};
use plangate_hcl::{Block, Expression};

use crate::unit::TerragruntUnit;

/// Returns the obstacles of a unit or a plain root module, and of its local modules. Blocking ones come first.
pub fn examine(source: &Source, limits: &Limits) -> Vec<Obstacle> {
    let unit = match TerragruntUnit::read(source, limits) {
        Ok(Some(unit)) => unit,
        Ok(None) => return examine_plain(source, limits),
        Err(error) => return vec![to_obstacle(source, &error)],
    };

    // Values from a missing or locked file are unknown, so the unit's other obstacles could be wrong.
    let mut obstacles = match unit.require_checked_out() {
        Ok(()) => unit.obstacles(),
        Err(error) => vec![to_obstacle(source, &error)],
    };
    let added_files = unit.added_files(limits).unwrap_or_else(|error| {
        obstacles.push(to_obstacle(source, &error));
        Vec::new()
    });

    let module = unit.module_directory();
    let assigned_variables = if module.is_some() { unit.assigned_variables(limits) } else { None };
    let summary = UnitSummary {
        obstacles,
        added_files,
        module,
        copied: unit.copied_directory(),
        known_inputs: Value::of_json(&unit.known_inputs()),
        assigned_variables,
        secret_reason: &|name, variable| variable_secret_reason(&unit, name, variable),
    };

    let mut obstacles = examine_unit(summary, source, limits);
    obstacles.sort_by_key(|obstacle| !obstacle.blocks);
    obstacles
}

/// Explains why the unit's input for a `variable` block must stay out of the bundle.
fn variable_secret_reason(unit: &TerragruntUnit, name: &str, variable: &Block) -> Option<String> {
    if !unit.can_set_input(name) {
        return None;
    }

    let is_marked = |mark: &str| variable.body.value(mark) == Some(&Expression::Bool(true));
    let is_secret = is_marked("ephemeral") || is_marked("sensitive") && !unit.passes_output_to(name);
    if is_secret { Some("is for a sensitive variable".to_owned()) } else { unit.input_secret_reason(name) }
}
