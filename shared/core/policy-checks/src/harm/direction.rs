//! Tells whether a value changes in the harmful direction of a rule. Only an outage can be one in both directions.

use std::collections::BTreeSet;

use plangate_catalog::harm::{Direction, HarmRule};
use plangate_findings::{Text, text};
use plangate_plan::value::Value;

use crate::access;
use crate::access::StepBudget;
use crate::description::codes;
use crate::harm::expiry::Expiring;
use crate::harm::loss::{Loss, LossResult};
use crate::harm::quantity::{amount, number};
use crate::harm::{expiry, images, quantity, targets, tls};
use crate::sides::Change;

/// A longer value is left to the diff.
const MAX_SHOWN_BYTES: usize = 60;

const ON: [&str; 12] =
    ["1", "active", "all", "available", "enable", "enabled", "enhanced", "on", "running", "signing", "true", "yes"];
const OFF: [&str; 13] = [
    "0",
    "disable",
    "disabled",
    "false",
    "inactive",
    "no",
    "none",
    "not_signing",
    "off",
    "paused",
    "stopped",
    "suspended",
    "user_paused",
];

/// Whether the direction can be told although a value is unknown or redacted.
pub(super) const fn reads_unseen(direction: &Direction) -> bool {
    matches!(direction, Direction::Loses(_) | Direction::Changes | Direction::Restarts)
}

/// Whether the direction has a meaning for such values. The same name is a flag in one type and a block in another.
pub(super) fn reads(direction: &Direction, before: &Value<'_>, after: &Value<'_>) -> bool {
    let mut seen = [before, after].into_iter().filter(|side| !side.is_empty() && !side.is_unseen());
    seen.all(|side| match direction {
        Direction::TurnedOff | Direction::SetOff | Direction::TurnedOn => switch(side).is_some(),
        Direction::Lower | Direction::Sooner | Direction::Zero | Direction::SetZero | Direction::Steep(_) => {
            number(side).is_some()
        }
        Direction::Falls(_) | Direction::Resized => quantity::size(side).is_some(),
        Direction::Tls => tls::oldest_version(side).is_some(),
        Direction::Emptied => !matches!(side, Value::Bool(_) | Value::Number(_)),
        Direction::Fewer | Direction::More => matches!(side, Value::Array(_)),
        Direction::Down(words) => place(words, side).is_some(),
        _ => true,
    })
}

/// Whether a change with an unseen side can be for the worse.
pub(super) fn can_lose(direction: &Direction, before: &Value<'_>, after: &Value<'_>) -> bool {
    match direction {
        // The access rules report such policies.
        Direction::Lockout => false,
        Direction::Gains(_) => after.has_redacted(),
        Direction::Searched | Direction::Resized | Direction::Appears => false,
        // A reference to a new object is unknown, and hardly ever empty.
        Direction::Emptied => after.is_empty(),
        _ if before.has_unseen() => true,
        Direction::TurnedOn => switch(before) != Some(true),
        Direction::SetOff => switch(before) != Some(false),
        Direction::SetZero => number(before) != Some(0.0),
        Direction::Sooner | Direction::More | Direction::Expiry | Direction::Images => true,
        _ => is_in_use(before),
    }
}

/// The change, if it is for the worse.
pub(super) fn loss(
    rule: &HarmRule,
    change: Change<'_>,
    path: &[&str],
    before: &Value<'_>,
    after: &Value<'_>,
    budget: &StepBudget,
) -> Option<Loss> {
    let direction = &rule.change;
    let (was, is) = (switch(before), switch(after));
    let written = |side: &Value<'_>| match side {
        _ if side.is_empty() => "none".into(),
        Value::String(text) => Text::name(text),
        _ => side.to_json().into(),
    };
    let as_written = || text!("{old} → {new}", old = written(before), new = written(after));
    let to_number = |text: Option<Text>| {
        let result = if number(after).is_some() { LossResult::BareNumber } else { LossResult::Other };
        Some(Loss::new(text?).with_result(result))
    };
    let text: Option<Text> = match direction {
        Direction::TurnedOff => (was == Some(true) && is != Some(true)).then(|| "on → off".into()),
        Direction::SetOff => (was != Some(false) && is == Some(false)).then(|| "on → off".into()),
        // The subject of such an entry is what the flag switches off.
        Direction::TurnedOn => (was != Some(true) && is == Some(true)).then(|| "on → off".into()),
        Direction::Lower | Direction::Sooner => {
            let [old, new] = [before, after].map(|side| match number(side).unwrap_or_default() {
                amount if amount < 0.0 || amount == 0.0 && matches!(direction, Direction::Sooner) => f64::INFINITY,
                amount => amount,
            });
            if [before, after].into_iter().any(quantity::is_duration) {
                let result = match after {
                    _ if after.is_empty() => LossResult::Nothing,
                    Value::Number(_) => LossResult::BareNumber,
                    _ => LossResult::Other,
                };
                return (new < old).then(|| Loss::new(as_written()).with_result(result));
            }
            let named = ["days", "hours", "seconds", "years"]
                .into_iter()
                .find(|unit| path.last().is_some_and(|name| name.contains(unit)));
            let unit = named.unwrap_or(&rule.unit);
            let result = match new {
                0.0 => LossResult::Nothing,
                _ if unit.is_empty() => LossResult::BareNumber,
                _ => LossResult::Other,
            };
            return (new < old)
                .then(|| Loss::new(format!("{} → {}", amount(old, unit), amount(new, unit))).with_result(result));
        }
        Direction::SetZero if before.is_empty() => {
            return to_number((number(after)? == 0.0).then(|| "set to 0".into()));
        }
        Direction::Zero | Direction::SetZero => return to_number(quantity::to_zero(before, after)),
        Direction::Falls(factor) => return to_number(quantity::fall(before, after, *factor)),
        Direction::Steep(factor) => {
            return to_number(quantity::to_zero(before, after).or_else(|| quantity::fall(before, after, *factor)));
        }
        Direction::Images => return images::shortened(before, after, budget),
        Direction::Tls => (tls::oldest_version(after)? < tls::oldest_version(before)?)
            .then(|| text!("older TLS versions are accepted, {versions}", versions = as_written())),
        Direction::Emptied => (is_in_use(before) && after.is_empty()).then(|| "removed".into()),
        Direction::Fewer => {
            let lost = fewer(before, after)?;
            let loss = Loss::new(text!("{lost} removed", lost)).with_result(LossResult::Without(lost));
            return Some(Loss { only_counted: loses_only_counting_rules(before, after), ..loss });
        }
        Direction::More => fewer(after, before).map(|new| text!("{new} added", new)),
        Direction::Down(words) => (place(words, after)? > place(words, before)?).then(as_written),
        Direction::Major => {
            let major = |side: &Value<'_>| quantity::numbers_in(side.text()?).first().copied();
            (major(after)? > major(before)?).then(as_written)
        }
        Direction::Upgrade => quantity::is_major_upgrade(change.after.get("engine"), before, after).then(as_written),
        Direction::Appears => (before.is_empty() && !after.is_empty()).then(|| "added".into()),
        Direction::Resized => quantity::is_resized(before, after).then(as_written),
        Direction::Loses(keys) => targets::lost(keys, before, after),
        Direction::Gains(words) => {
            let has = |side: &Value<'_>, word: &str| side.texts().any(|text| text.eq_ignore_ascii_case(word));
            let new = codes(words.iter().filter(|word| has(after, word) && !has(before, word)));
            (!new.is_empty()).then(|| text!("{name} gets {new}", name = Text::name(path.last().unwrap_or(&"")), new))
        }
        Direction::Changes | Direction::Restarts => {
            // The provider fills in what the configuration leaves out, apart from user data.
            let name = path.last()?;
            let is_set = !before.is_empty() && !after.is_empty() || name.starts_with("user_data");
            let is_short = |side: &Value<'_>| side.scalar().is_some_and(|text| text.len() <= MAX_SHOWN_BYTES);
            let values = if is_short(before) && is_short(after) && !name.starts_with("user_data") {
                as_written()
            } else {
                "changes".into()
            };
            (is_set && *after != Value::Unknown).then(|| text!("{name} {values}", name = Text::name(name), values))
        }
        Direction::Expiry => {
            let (what, old, new) = expiry::shortened(before, after, budget)?;
            let new = new.map_or("unknown".into(), |days| amount(days, "days"));
            let text = format!("{} → {new} for {}", amount(old, "days"), what.noun());
            return Some(Loss { spares_current_objects: what != Expiring::Objects, ..Loss::new(text) });
        }
        Direction::Lockout => {
            access::locked_out(before, after, budget).map(|actions| text!("everybody is denied {actions}", actions))
        }
        Direction::Ignored | Direction::Searched | Direction::Deleted | Direction::Created => None,
    };
    text.map(Loss::new)
}

fn switch(value: &Value<'_>) -> Option<bool> {
    if let Value::Bool(flag) = value {
        return Some(*flag);
    }
    let word = value.text()?.to_ascii_lowercase();
    let is_on = ON.contains(&word.as_str()) || word.starts_with("enabled_");
    (is_on || OFF.contains(&word.as_str())).then_some(is_on)
}

/// The position of a value among `words`. `-` is the unset value.
fn place(words: &[Vec<String>], value: &Value<'_>) -> Option<usize> {
    let word = match value {
        Value::Bool(true) => "true",
        Value::Bool(false) => "false",
        _ if value.is_empty() => "-",
        _ => value.text()?,
    };
    words.iter().position(|equal| equal.iter().any(|one| one.eq_ignore_ascii_case(word)))
}

/// Providers write a feature that is off as no block, or as a block that says so.
fn is_in_use(value: &Value<'_>) -> bool {
    value.as_list().iter().any(|one| !one.leaves().iter().all(|leaf| leaf.is_zero()) && !is_switched_off(one))
}

fn is_switched_off(block: &Value<'_>) -> bool {
    [block.get("enabled"), block.get("enable"), block.get("status"), block]
        .into_iter()
        .any(|flag| switch(flag) == Some(false))
}

/// What a list loses if it gets shorter. An element in the place of another one is no loss.
fn fewer(before: &Value<'_>, after: &Value<'_>) -> Option<Text> {
    let old = before.elements().iter().filter(|one| is_in_use(one)).count();
    let new = after.elements().iter().filter(|one| !is_switched_off(one)).count();
    let kept: BTreeSet<&str> = after.elements().iter().filter_map(Value::text).collect();
    let lost: Vec<&str> = before.elements().iter().filter_map(Value::text).filter(|one| !kept.contains(one)).collect();
    (new < old).then(|| if lost.is_empty() { format!("{} of {old}", old - new).into() } else { codes(lost) })
}

fn loses_only_counting_rules(before: &Value<'_>, after: &Value<'_>) -> bool {
    let counts = |rule: &Value<'_>| {
        let mut actions = ["action", "override_action"].into_iter().flat_map(|name| rule.get(name).elements());
        actions.any(|action| !action.get("count").is_empty())
    };
    let kept: BTreeSet<&str> = after.elements().iter().filter_map(|rule| rule.get("name").text()).collect();
    let is_kept = |rule: &Value<'_>| rule.get("name").text().is_some_and(|name| kept.contains(name));
    before.elements().iter().any(counts) && before.elements().iter().all(|rule| counts(rule) || is_kept(rule))
}
