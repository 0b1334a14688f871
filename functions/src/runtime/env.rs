//! Environment variables of the functions: names and addresses, never secrets.

use std::num::NonZeroU32;

use plangate_api::DecisionSettings;

/// A missing or invalid environment variable.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the environment variable `{0}` is not set, or has an invalid value")]
pub struct InvalidEnv(&'static str);

/// The value of a variable that every caller needs.
///
/// # Errors
/// It is missing or empty.
pub(crate) fn required_env(name: &'static str) -> Result<String, InvalidEnv> {
    std::env::var(name).ok().filter(|value| !value.is_empty()).ok_or(InvalidEnv(name))
}

/// The value of a variable that only some functions need, or an empty text. Those functions require it at their start.
pub fn optional_env(name: &str) -> String {
    std::env::var(name).unwrap_or_default()
}

/// Where the installation lets people approve. `issuer` is the value of `PLANGATE_CONSOLE_ISSUER`.
pub(crate) fn decision_settings(issuer: &str) -> DecisionSettings<'_> {
    let is_enabled = |name| optional_env(name) == "ENABLED";
    let has_console = !optional_env("PLANGATE_CONSOLE").is_empty();
    DecisionSettings {
        slack: !optional_env("PLANGATE_SLACK_BOT_TOKEN").is_empty(),
        slack_review_links: has_console && is_enabled("PLANGATE_SLACK_REVIEW_LINKS"),
        slack_failure_links: has_console && is_enabled("PLANGATE_SLACK_FAILURE_LINKS"),
        pull_requests: is_enabled("PLANGATE_PULL_REQUEST_DECISIONS"),
        console: has_console && is_enabled("PLANGATE_CONSOLE_DECISIONS"),
        issuer,
    }
}

/// A number of seconds, at most and by default `most`.
///
/// # Errors
/// The value is larger or no number.
pub(crate) fn seconds_env(name: &'static str, most: u32) -> Result<u32, InvalidEnv> {
    at_most(&optional_env(name), most).ok_or(InvalidEnv(name))
}

/// A limit. There is none if the variable is zero or not set.
///
/// # Errors
/// It is no whole number.
pub(crate) fn limit_env(name: &'static str) -> Result<Option<NonZeroU32>, InvalidEnv> {
    match optional_env(name).as_str() {
        "" => Ok(None),
        text => text.parse().map(NonZeroU32::new).map_err(|_| InvalidEnv(name)),
    }
}

fn at_most(text: &str, most: u32) -> Option<u32> {
    if text.is_empty() { Some(most) } else { text.parse().ok().filter(|seconds| (1..=most).contains(seconds)) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_variable_is_named() {
        assert_eq!(required_env("PLANGATE_NOT_SET_ANYWHERE"), Err(InvalidEnv("PLANGATE_NOT_SET_ANYWHERE")));
        assert_eq!(optional_env("PLANGATE_NOT_SET_ANYWHERE"), "");
        assert_eq!(seconds_env("PLANGATE_NOT_SET_ANYWHERE", 60), Ok(60));
    }

    #[test]
    fn a_number_of_seconds_has_an_upper_limit() {
        assert_eq!((at_most("59", 60), at_most("60", 60), at_most("", 60)), (Some(59), Some(60), Some(60)));
        for bad in ["0", "61", "-1", "ten", "60 "] {
            assert_eq!(at_most(bad, 60), None, "`{bad}`");
        }
    }
}
