//! The root modules with neither a backend nor a state. A pipeline may add a backend, so only a person knows whether they are new.

use std::collections::BTreeSet;

use super::survey::Inputs;
use crate::error::CliError;
use crate::format::inert;
use crate::migration::local_workspace::{LocalWorkspace, listed};
use crate::output::console::Console;
use crate::repository::shown;

/// Says what follows from the answer.
pub(super) const fn note(are_new: Option<bool>) -> &'static str {
    match are_new {
        Some(true) => "new, so the installer starts the workspace empty",
        Some(false) => {
            "nothing can be applied until you copy its state with `plangate state adopt WORKSPACE FILE`, or start it empty \
             (docs/guides/start-empty.md)"
        }
        None => {
            "no backend and no state found, so its first apply has a high finding. The installer asks whether it is new \
             (docs/guides/start-empty.md)"
        }
    }
}

/// Returns those of the `workspaces` that the settings lack.
pub(super) fn find<'w>(inputs: &Inputs<'_>, workspaces: &[&'w LocalWorkspace]) -> Vec<&'w LocalWorkspace> {
    let is_open = |one: &&LocalWorkspace| inputs.lacks(one) && one.old_state(inputs.top).is_none();
    workspaces.iter().copied().filter(is_open).collect()
}

/// Asks once for all, and returns whether they are new. `None` leaves it open.
pub(super) fn ask(console: &Console, roots: &[&LocalWorkspace]) -> Result<Option<bool>, CliError> {
    if roots.is_empty() || console.json || !console.can_ask() {
        return Ok(None);
    }
    let folders = BTreeSet::from_iter(roots.iter().map(|root| shown(&root.folder)));
    console.note(&format!("These root modules have no backend and no state here: {}", inert(&listed(folders))));
    console
        .note("If a pipeline adds their backend, their states must be migrated, or an apply creates everything again.");
    loop {
        let answer = console.answer(
            "Are all of them new, and never applied? Type yes or no, or press Enter to answer in the installer: ",
        )?;
        match answer.trim().to_ascii_lowercase().as_str() {
            "y" | "yes" => return Ok(Some(true)),
            "n" | "no" => return Ok(Some(false)),
            "" => return Ok(None),
            _ => {}
        }
    }
}
