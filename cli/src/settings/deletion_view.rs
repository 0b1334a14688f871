//! What the deletion of a workspace cancels, and how many resources it leaves.

use plangate_api::WorkspaceDeletion;

use crate::format::{count, inert};
use crate::output::console::Console;

const UNMANAGED: &str = "plangate neither destroys nor manages what remains";

/// Prints the effects of a deletion that `is_done`, or is still to come.
pub(super) fn print(console: &Console, deletion: Option<&WorkspaceDeletion>, is_done: bool) {
    let Some(WorkspaceDeletion { canceled_runs, remaining_resources, is_count_outdated }) = deletion else { return };
    let verb = if is_done { "canceled" } else { "the deletion cancels" };
    match canceled_runs.len() {
        0 => console.note(&format!("{verb} no run")),
        runs => console.note(&format!("{verb} {}:", count(runs as u64, "run"))),
    }
    for one in canceled_runs {
        let title = one.title.as_deref().map(inert).unwrap_or_default();
        let effect = if one.destroys { " (so this run destroys nothing)" } else { "" };
        console.note(format!("  {}  {}  {title}{effect}", one.run, one.status).trim_end());
    }

    console.note(&match (*remaining_resources, *is_count_outdated) {
        (Some(0), false) => "0 resources remain".to_owned(),
        (Some(1), false) => format!("1 resource remains. {UNMANAGED}"),
        (Some(number), false) => format!("{number} resources remain. {UNMANAGED}"),
        (Some(number), true) => {
            format!("the last count was {}, and the state has changed since. {UNMANAGED}", count(number, "resource"))
        }
        (None, _) => format!("all its resources remain, and plangate has not counted them. {UNMANAGED}"),
    });
}
