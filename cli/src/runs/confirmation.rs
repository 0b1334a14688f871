//! Whether an apply was confirmed, for people.

use plangate_records::run::confirmation::ConfirmationResult;
use plangate_wire::{ConfirmationView, RunView};

use crate::format::count;
use crate::output::style::Tone;

/// Whether the apply of a run was confirmed, in one line. `None` if its workspace does not ask for that.
pub(crate) fn line(view: &RunView) -> Option<(Tone, String)> {
    let confirmation = view.confirmation.as_ref()?;
    let Some(run) = &confirmation.run else {
        return Some(match confirmation.result {
            ConfirmationResult::Pending => (Tone::Busy, "a plan-only run will check the apply".to_owned()),
            _ => (Tone::Wait, "no run could check the apply".to_owned()),
        });
    };
    Some(match confirmation.result {
        ConfirmationResult::Confirmed if view.run.options.is_partial() => {
            (Tone::Good, format!("the full plan {run} finds nothing left"))
        }
        ConfirmationResult::Changes if view.run.options.is_partial() => {
            (Tone::Wait, format!("the full plan {run} finds {} left", changes(confirmation)))
        }
        ConfirmationResult::Pending => (Tone::Busy, format!("{run} checks the apply")),
        ConfirmationResult::Confirmed => (Tone::Good, format!("confirmed by {run}")),
        ConfirmationResult::Changes => (Tone::Bad, format!("{run} still finds {}", changes(confirmation))),
        ConfirmationResult::Unclear => {
            (Tone::Wait, format!("{run} could not check the apply, because something else has changed since"))
        }
        ConfirmationResult::Failed => (Tone::Wait, format!("{run} has failed to check the apply")),
    })
}

/// The changes that the check has found.
fn changes(confirmation: &ConfirmationView) -> String {
    let total = confirmation.counts.map_or(0, |found| found.create + found.update + found.delete + found.replace);
    // Without a changed resource, there are moves, imports or outputs.
    let changes = if total == 0 { "changes".to_owned() } else { count(total, "change") };
    let known = confirmation.known_since.as_ref().map(|first| format!(", the same as {first}"));
    format!("{changes}{}", known.unwrap_or_default())
}

/// What a list adds to the status of a run.
pub(crate) fn in_list(view: &RunView) -> Option<(Tone, &'static str)> {
    match view.confirmation.as_ref()?.result {
        ConfirmationResult::Confirmed => Some((Tone::Good, "confirmed")),
        ConfirmationResult::Changes => Some((Tone::Bad, "differs")),
        ConfirmationResult::Pending | ConfirmationResult::Unclear | ConfirmationResult::Failed => None,
    }
}
