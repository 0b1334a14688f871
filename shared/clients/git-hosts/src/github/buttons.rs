//! The buttons of check runs.

/// The buttons: the command, the label and the description. GitHub allows three, with 20 characters for a command or a label and 40 for a
/// description: <https://docs.github.com/en/rest/checks/runs>.
pub(super) const BUTTONS: [(&str, &str, &str); 3] = [
    ("plan", "Plan again", "Make a new plan of this commit"),
    ("apply", "Apply", "Propose to apply this commit"),
    ("cancel", "Cancel", "Cancel the open run"),
];

/// Whether a check run has a button with this command.
pub(crate) fn is_button(command: &str) -> bool {
    BUTTONS.iter().any(|(known, ..)| *known == command)
}
