//! The new root modules that run a program, in an installation whose image has none.

use std::collections::BTreeSet;

use plangate_bundle::{Limits, Obstacle, Source};
use plangate_terragrunt::examine;

use super::survey::{Inputs, Survey};
use crate::format::some_of;
use crate::repository::shown;

/// The place and the text of the note, if there are any.
pub(super) fn note(inputs: &Inputs<'_>, survey: &Survey) -> Option<(String, String)> {
    if !inputs.deployment.is_complete() || inputs.deployment.image_has_programs() {
        return None;
    }

    let limits = Limits::default();
    let runs_program = |folder: &&str| {
        let source = Source::of_repository(inputs.top, folder, &limits);
        source.is_ok_and(|source| examine(&source, &limits).iter().any(Obstacle::is_program))
    };
    let new: BTreeSet<&str> = survey.workspaces().filter(|one| inputs.lacks(one)).map(|one| &*one.folder).collect();
    let folders: Vec<&str> = new.into_iter().filter(runs_program).map(shown).collect();
    (!folders.is_empty()).then(|| {
        let note = format!(
            "the runner's image lacks the programs of {}: set this to `true` (docs/guides/programs.md#image)",
            some_of(&folders)
        );
        ("image.tools".to_owned(), note)
    })
}
