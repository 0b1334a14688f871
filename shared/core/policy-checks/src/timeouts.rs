//! How long the `timeouts` block of a resource allows its change to take.

use plangate_plan::actions::Actions;
use plangate_plan::value::Value;
use plangate_redacted_plan::ResourceChange;

use crate::sides;

/// The units of a Go duration that can matter here, in seconds. A longer name comes before its own beginning.
const UNITS: [(&str, f64); 4] = [("ms", 0.001), ("h", 3600.0), ("m", 60.0), ("s", 1.0)];

/// Returns the longest timeout of the planned operations, in seconds. One that is redacted or unknown does not count.
pub fn configured_seconds(resource: &ResourceChange<'_, Value<'_>>) -> Option<u32> {
    if !resource.attributes.iter().any(|attribute| attribute.path.starts_with("timeouts")) {
        return None;
    }
    let [before, after] = sides::of_projection(resource);
    let actions = &resource.actions;
    let operations = [
        (actions.creates(), &after, "create"),
        (*actions == Actions::Update, &after, "update"),
        (actions.destroys(), &before, "delete"),
    ];

    let planned = operations.into_iter().filter(|(is_planned, ..)| *is_planned);
    let timeouts = planned.filter_map(|(_, side, operation)| {
        let block = side.get("timeouts").as_list().first()?;
        parse_duration(block.get(if block.get(operation).is_empty() { "default" } else { operation }).text()?)
    });
    timeouts.max()
}

/// Reads a duration such as `1h30m` or `1.5h`.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "it is not negative, and the cast saturates"
)]
fn parse_duration(text: &str) -> Option<u32> {
    let (mut rest, mut seconds) = (text.trim_start_matches('+'), 0.0);
    while !rest.is_empty() {
        let (number, unit) = rest.split_at(rest.find(|one: char| !one.is_ascii_digit() && one != '.')?);
        let (after, factor) = UNITS.iter().find_map(|(name, factor)| Some((unit.strip_prefix(name)?, factor)))?;
        seconds += number.parse::<f64>().ok()? * factor;
        rest = after;
    }
    Some(seconds as u32)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_read_as_go_reads_them() {
        for (text, seconds) in [("2h", 7200), ("1h30m", 5400), ("1.5h", 5400), ("90m", 5400), ("3600s500ms", 3600)] {
            assert_eq!(parse_duration(text), Some(seconds), "{text}");
        }
        assert_eq!(parse_duration("99999999999999999999h"), Some(u32::MAX));
        for text in ["2", "h", "2 h", "-2h", "2d", "1.2.3h", "2é"] {
            assert_eq!(parse_duration(text), None, "{text}");
        }
    }
}
