//! Reads numbers, durations and instance sizes, and writes how they fall.

use plangate_findings::{Text, text};
use plangate_plan::value::Value;

const DAY: f64 = 86_400.0;

/// A number, also as a text. A duration is its seconds.
pub(super) fn number(value: &Value<'_>) -> Option<f64> {
    value.number().or_else(|| value.text()?.parse().ok()).or_else(|| seconds(value.text()?))
}

pub(super) fn is_duration(value: &Value<'_>) -> bool {
    value.text().and_then(seconds).is_some()
}

/// Reads `600s` of Google, and `P7D` or `PT1H30M` of Azure.
fn seconds(text: &str) -> Option<f64> {
    if let Some(count) = text.strip_suffix('s') {
        return count.parse().ok();
    }
    let period = text.strip_prefix('P')?;
    let (date, time) = period.split_once('T').unwrap_or((period, ""));
    let of_date = sum(date, &[('Y', 365.0 * DAY), ('M', 30.0 * DAY), ('W', 7.0 * DAY), ('D', DAY)])?;
    let of_time = sum(time, &[('H', 3600.0), ('M', 60.0), ('S', 1.0)])?;
    Some(of_date + of_time)
}

fn sum(mut text: &str, units: &[(char, f64)]) -> Option<f64> {
    let mut total = 0.0;
    for (letter, seconds) in units {
        if let Some((count, rest)) = text.split_once(*letter) {
            total += count.parse::<f64>().ok()? * seconds;
            text = rest;
        }
    }
    text.is_empty().then_some(total)
}

/// A number, bytes such as `512Mi`, or the size of an instance type such as `db.r6g.4xlarge` by AWS's normalization factors.
pub(super) fn size(value: &Value<'_>) -> Option<f64> {
    if let Some(number) = number(value) {
        return Some(number);
    }
    for (unit, bytes) in [("Ki", 1 << 10), ("Mi", 1 << 20), ("Gi", 1 << 30)] {
        if let Some(count) = value.text()?.strip_suffix(unit) {
            return Some(count.parse::<f64>().ok()? * f64::from(bytes));
        }
    }
    Some(match value.text()?.trim_end_matches(".search").rsplit_once('.')?.1 {
        "nano" => 0.25,
        "micro" => 0.5,
        "small" => 1.0,
        "medium" => 2.0,
        "large" => 4.0,
        "xlarge" => 8.0,
        other => 8.0 * other.strip_suffix("xlarge")?.parse::<f64>().ok()?,
    })
}

/// Whether an instance becomes at least four times larger or smaller.
pub(super) fn is_resized(before: &Value<'_>, after: &Value<'_>) -> bool {
    size(before).zip(size(after)).is_some_and(|(old, new)| old.max(new) >= 4.0 * old.min(new))
}

/// Whether a version rises to another major one. For MySQL, MariaDB and what stays at version 1, that has two numbers.
pub(super) fn is_major_upgrade(engine: &Value<'_>, before: &Value<'_>, after: &Value<'_>) -> bool {
    let (Some(old), Some(new)) = (before.text(), after.text()) else { return false };
    let is_two_part_engine =
        engine.is_unseen() || engine.text().is_some_and(|name| name.contains("mysql") || name.contains("maria"));
    let parts = if is_two_part_engine || old.starts_with("1.") || old.starts_with("9.") { 2 } else { 1 };

    // `Elasticsearch_7.10` becomes `OpenSearch_1.3`.
    let is_other_product = old
        .split_once('_')
        .zip(new.split_once('_'))
        .is_some_and(|((old, _), (new, _))| old != new && !old.contains('.'));
    let mut numbers = numbers_in(old).into_iter().zip(numbers_in(new)).take(parts);
    is_other_product || numbers.find(|(old, new)| old != new).is_some_and(|(old, new)| old < new)
}

/// The whole numbers in a text: 8 and 0 in `MYSQL_8_0`.
pub(super) fn numbers_in(text: &str) -> Vec<u32> {
    text.split(|c: char| !c.is_ascii_digit()).filter_map(|digits| digits.parse().ok()).collect()
}

/// The change in words, if a number becomes zero.
pub(super) fn to_zero(before: &Value<'_>, after: &Value<'_>) -> Option<Text> {
    (number(before)? != 0.0 && number(after)? == 0.0).then(|| text!("{old} → 0", old = written(before)))
}

/// The change in words, if a size falls below the share `1 / factor`, but not to zero. A first limit counts only if it is 1.
pub(super) fn fall(before: &Value<'_>, after: &Value<'_>, factor: u8) -> Option<Text> {
    let old = size(before)?;
    let new = size(after).filter(|new| *new > 0.0)?;
    let is_steep = if old < 0.0 { new <= 1.0 } else { new * f64::from(factor) < old };
    is_steep.then(|| text!("{old} → {new}", old = written(before), new = written(after)))
}

fn written(value: &Value<'_>) -> Text {
    match number(value) {
        Some(number) if number < 0.0 => "unlimited".into(),
        Some(number) => number.to_string().into(),
        None => Text::name(value.text().unwrap_or_default()),
    }
}

pub(super) fn amount(amount: f64, unit: &str) -> String {
    match amount {
        0.0 => "none".to_owned(),
        f64::INFINITY => "unlimited".to_owned(),
        1.0 => format!("1 {}", unit.trim_end_matches('s')).trim_end().to_owned(),
        _ => format!("{amount} {unit}").trim_end().to_owned(),
    }
}
