//! Whether an apply was confirmed, for people.

use plangate_api::RunView;
use plangate_records::run::confirmation::ConfirmationResult;
use plangate_records::run::wording::State;
use plangate_terminal::style::Tone;

/// Whether the apply of a run was confirmed, in one line. `None` if its workspace does not ask for that.
pub(crate) fn line(view: &RunView) -> Option<(Tone, String)> {
    let (state, text) = view.confirmation_in_words()?;
    let tone = match state {
        State::Failed => Tone::Bad,
        State::Waiting => Tone::Wait,
        State::Running => Tone::Busy,
        State::Passed => Tone::Good,
    };
    Some((tone, text))
}

/// What a list adds to the status of a run.
pub(crate) fn in_list(view: &RunView) -> Option<(Tone, &'static str)> {
    match view.confirmation.as_ref()?.result {
        ConfirmationResult::Confirmed => Some((Tone::Good, "confirmed")),
        ConfirmationResult::Changes => Some((Tone::Bad, "differs")),
        ConfirmationResult::Pending | ConfirmationResult::Unclear | ConfirmationResult::Failed => None,
    }
}
