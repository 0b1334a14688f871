//! The options of an engine's `plan`.

/// Those that do not change the plan.
const HARMLESS: [&str; 9] = [
    "compact-warnings",
    "concise",
    "detailed-exitcode",
    "input",
    "lock",
    "lock-timeout",
    "no-color",
    "out",
    "parallelism",
];

/// Whether an argument of `plan` has no effect on the plan.
pub fn is_harmless(argument: &str) -> bool {
    let option = argument.trim_start_matches('-');
    option == "refresh=true" || HARMLESS.contains(&option.split('=').next().unwrap_or(option))
}

/// An option, without its dashes, for a message. Any other argument can be a part of a secret.
pub fn shown(option: &str) -> String {
    let known = ["target", "exclude", "refresh", "refresh-only", "replace", "destroy", "state"];
    if known.contains(&option) { format!("`-{option}`") } else { "an argument".to_owned() }
}

/// The end of a message about an option, without its dashes, that the runner would not get.
pub fn removal_advice(option: &str) -> &'static str {
    if option == "refresh" {
        "but plangate always refreshes the state, because findings depend on what really exists: remove it \
         (docs/reference/differences.md#unsupported-features)"
    } else {
        "but the runner would not get that argument: remove it (docs/guides/propose.md#destroy-replace-or-refresh-resources)"
    }
}
