//! Formats values for people: times, sizes, tables, and text of unknown origin, whose control characters are escaped.

use jiff::SignedDuration;
use jiff::civil::{DateTime, datetime};
use jiff::tz::TimeZone;
use plangate_api::{FreezeScope, FreezeView};
use plangate_base::display::list_some;
pub(crate) use plangate_base::display::{
    age, count, inert, inert_json, inert_line, moment_utc, quoted_for_shell, shell_word,
};
use plangate_base::time::Timestamp;
use plangate_plan::provider_target::ProviderTarget;
use plangate_records::automated_review::verdict::Remark;
use plangate_records::run::Actor;

/// A date and time in the reader's time zone, with the name of the zone: `2026-11-30 06:00:00 CET`.
pub(crate) fn moment(at: Timestamp) -> String {
    let (local, zone) = local(at);
    format!("{} {zone}", local.strftime("%Y-%m-%d %H:%M:%S"))
}

/// A time of day in the reader's time zone: `06:00:00`.
pub(crate) fn time_of_day(at: Timestamp) -> String {
    local(at).0.strftime("%H:%M:%S").to_string()
}

/// A time in the reader's time zone, without what is evident: `06:00` within a day from `now`, otherwise `2026-11-30`.
pub(crate) fn short_moment(at: Timestamp, now: Timestamp) -> String {
    let format = if now.seconds_until(at) < 86_400 { "%H:%M" } else { "%Y-%m-%d" };
    local(at).0.strftime(format).to_string()
}

/// A time as its distance from `now`: `in 58 min`, `now`, `3 h ago`.
pub(crate) fn distance(at: Timestamp, now: Timestamp) -> String {
    match (now.seconds_until(at), at.seconds_until(now)) {
        (0, 0) => "now".to_owned(),
        (left, 0) => format!("in {}", age(left)),
        (_, passed) => format!("{} ago", age(passed)),
    }
}

/// What a clock on the reader's wall shows, and the name of the time zone.
///
/// The zone is that of `TZ`, then that of `/etc/localtime`. Without a valid one, it is UTC.
fn local(at: Timestamp) -> (DateTime, String) {
    let zone = TimeZone::try_system().unwrap_or(TimeZone::UTC);
    let shifted = jiff::Timestamp::from_second(at.unix_seconds()).ok().and_then(|moment| {
        let info = zone.to_offset_info(moment);
        let local = Timestamp::from_unix_seconds(at.unix_seconds() + i64::from(info.offset().seconds()));
        Some((local.ok()?, inert(info.abbreviation())))
    });
    let (shifted, name) = shifted.unwrap_or_else(|| (at, "UTC".to_owned()));
    let epoch = datetime(1970, 1, 1, 0, 0, 0, 0);
    (epoch.saturating_add(SignedDuration::from_secs(shifted.unix_seconds())), name)
}

/// A person with the IAM identity or Slack account that was used, or the part of plangate that acted.
pub(crate) fn actor(actor: &Actor) -> String {
    match actor {
        Actor::Person { person, arn } => format!("{person} ({})", inert(arn)),
        Actor::Forge { person, host, user } => format!("{person} (user {user} of {})", inert(host)),
        Actor::Slack { person, team, user } => format!("{person} (Slack user {}/{})", inert(team), inert(user)),
        Actor::Oidc { person, issuer, subject } => format!("{person} (user {} of {})", inert(subject), inert(issuer)),
        Actor::Gate { function } => format!("plangate ({})", inert(function)),
        Actor::Automatic => "plangate (automatic approval)".to_owned(),
    }
}

/// One remark of a reviewer.
pub(crate) fn remark(remark: &Remark) -> String {
    let address = remark.address.as_ref().map_or(String::new(), |address| format!("  {}", inert(address)));
    format!("{}{address}  {}", remark.severity.as_str(), inert(&remark.note))
}

/// A freeze in one line: its scope, author, time and reason.
pub(crate) fn freeze(freeze: &FreezeView) -> String {
    let scope = match freeze.scope {
        FreezeScope::Gate => "the whole installation, ",
        FreezeScope::Workspace => "",
    };
    format!("{scope}by {} since {}: {}", inert(&freeze.by), moment(freeze.at), inert(&freeze.reason))
}

/// A table with headings. Each column is as wide as its widest cell, and two spaces separate the columns.
///
/// `paint` colours the cell at a row and a column, `heading` a heading; colours do not change the width.
pub(crate) fn table(
    headings: &[&str],
    rows: &[Vec<String>],
    paint: impl Fn(usize, usize, &str) -> String,
    heading: impl Fn(&str) -> String,
) -> String {
    let width = |column: usize| {
        let cells = rows.iter().filter_map(|row| row.get(column)).map(|cell| cell.chars().count());
        cells.chain(headings.get(column).map(|cell| cell.chars().count())).max().unwrap_or(0)
    };
    let widths: Vec<usize> = (0..headings.len()).map(width).collect();
    let last = headings.len().saturating_sub(1);
    let pad = |column: usize, plain: &str| {
        let width = widths.get(column).copied().unwrap_or(0);
        if column == last { String::new() } else { " ".repeat(width.saturating_sub(plain.chars().count()) + 2) }
    };
    let mut text = String::new();
    for (column, name) in headings.iter().enumerate() {
        text += &heading(name);
        text += &pad(column, name);
    }
    text.push('\n');
    for (number, row) in rows.iter().enumerate() {
        for (column, cell) in row.iter().enumerate() {
            text += &paint(number, column, cell);
            text += &pad(column, cell);
        }
        text.push('\n');
    }
    text
}

/// A size: `812 B`, `12.4 kB`, `3.1 MB`.
pub(crate) fn bytes(count: u64) -> String {
    let tenths = |unit: u64| format!("{}.{}", count / unit, count % unit * 10 / unit);
    match count {
        0..1_000 => format!("{count} B"),
        1_000..1_000_000 => format!("{} kB", tenths(1_000)),
        _ => format!("{} MB", tenths(1_000_000)),
    }
}

/// A duration: `8 s`, `4 min 10 s`, `3 h 20 min`, `2 d 4 h`.
pub(crate) fn span(seconds: u32) -> String {
    let (days, hours, minutes) = (seconds / 86_400, seconds / 3600 % 24, seconds / 60 % 60);
    match seconds {
        0..60 => format!("{seconds} s"),
        60..3600 => format!("{minutes} min {} s", seconds % 60),
        3600..86_400 => format!("{hours} h {minutes} min"),
        _ => format!("{days} d {hours} h"),
    }
}

/// Where a provider acts.
pub(crate) fn provider(target: &ProviderTarget) -> String {
    format!("provider {}: {target}", inert(&target.provider))
}

/// The first names of a list, and how many more it has.
pub(crate) fn some_of(names: &[&str]) -> String {
    const SHOWN: usize = 5;
    inert(&list_some(names, SHOWN))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn shell_returns_a_quoted_text_unchanged() {
        for text in ["", "plain", "it's", "$(id) `id` \"x\" \\ ' ''", "-n", "# x", "a\u{fc} ; rm -rf ~ & | > <"] {
            let word = quoted_for_shell(&format!("[{text}]"));
            let said = std::process::Command::new("/bin/sh").args(["-c", &format!("printf %s {word}")]).output();
            assert_eq!(String::from_utf8(said.unwrap().stdout).unwrap(), format!("[{text}]"));
        }
    }

    #[test]
    fn control_characters_are_escaped() {
        assert_eq!(inert("plain ünï ✓"), "plain ünï ✓");
        assert_eq!(inert("a\x1b[2Jb\nc\u{9b}d"), "a\\u{1b}[2Jb\\u{a}c\\u{9b}d");
        assert_eq!(inert("user\u{202e}txt"), "user\\u{202e}txt");
        assert_eq!(inert_line("a\tb\r"), "a\tb\\u{d}");
    }

    #[test]
    fn escaped_json_has_the_same_value() {
        let json = serde_json::to_string("a\u{9b}2J\u{202e}\u{e0041}").unwrap();
        let shown = inert_json(&json);
        assert_eq!(shown, r#""a\u009b2J\u202e\udb40\udc41""#);
        assert_eq!(serde_json::from_str::<String>(&shown).unwrap(), serde_json::from_str::<String>(&json).unwrap());
    }

    #[test]
    fn table_columns_are_aligned_with_their_headings() {
        let rows = vec![vec!["run-1".to_owned(), "applied".to_owned()], vec!["run-20".to_owned(), "x".to_owned()]];
        let text = table(&["RUN", "STATUS"], &rows, |_, _, cell| cell.to_owned(), str::to_owned);
        assert_eq!(text, "RUN     STATUS\nrun-1   applied\nrun-20  x\n");
    }

    #[test]
    fn a_short_time_has_a_date_only_if_it_is_far_away() {
        let now: Timestamp = "2026-11-30T05:00:00Z".parse().unwrap();
        assert_eq!(short_moment(now.plus_seconds(3600), now).len(), "06:00".len());
        assert_eq!(short_moment(now.plus_seconds(4 * 86_400), now).len(), "2026-12-04".len());
    }

    #[test]
    fn distances_have_a_direction() {
        let now: Timestamp = "2026-11-30T05:00:00Z".parse().unwrap();
        let shown = [now.plus_seconds(3480), now, now.minus_seconds(90)].map(|at| distance(at, now));
        assert_eq!(shown, ["in 58 min", "now", "1 min ago"]);
    }

    #[test]
    fn sizes_durations_and_counts_are_short() {
        assert_eq!([bytes(999), bytes(1_250), bytes(3_149_000)], ["999 B", "1.2 kB", "3.1 MB"]);
        assert_eq!([span(8), span(250), span(12_000), span(187_200)], ["8 s", "4 min 10 s", "3 h 20 min", "2 d 4 h"]);
        assert_eq!([age(59), age(250), age(12_000), age(187_200)], ["59 s", "4 min", "3 h", "2 d"]);
        assert_eq!([count(1, "file"), count(0, "file")], ["1 file", "0 files"]);
    }
}
