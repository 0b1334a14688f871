//! Reads the plan JSON of `project`, `guard` and `reviewer try`.

use std::path::Path;

use plangate_review::PlanJson;

use crate::error::CliError;
use crate::output::console::Console;

/// `configuration` is the plan's configuration directory, if the file is elsewhere.
pub(crate) fn read_plan(console: &Console, path: &Path, configuration: Option<&Path>) -> Result<PlanJson, CliError> {
    let plan = PlanJson::read(path, configuration)?;
    if let Some(note) = plan.note() {
        console.note(&format!("note: {note}"));
    }
    Ok(plan)
}
