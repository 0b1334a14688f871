use serde_json::json;

use super::*;

/// Hours from a document whose fields replace those of ordinary office hours.
fn hours(changes: serde_json::Value) -> ApplyHours {
    let mut document = json!({
        "time_zone": "Europe/Berlin",
        "windows": [{ "days": ["mon", "tue", "wed", "thu", "fri"], "from": "09:00", "to": "17:00" }],
    });
    for (name, value) in changes.as_object().unwrap() {
        document[name] = value.clone();
    }
    serde_json::from_value(document).unwrap()
}

fn calendar(changes: serde_json::Value) -> Calendar {
    hours(changes).calendar().unwrap()
}

fn at(text: &str) -> Timestamp {
    text.parse().unwrap()
}

fn open(until: &str) -> HoursStatus {
    HoursStatus::Open { until: Some(at(until)) }
}

fn closed(until: &str) -> HoursStatus {
    HoursStatus::Closed { until: at(until) }
}

#[test]
fn office_hours_follow_the_clock_of_their_zone() {
    let calendar = calendar(json!({}));
    for (now, status) in [
        // Winter, UTC+1. The 30th of November is a Monday.
        ("2026-11-30T07:59:59Z", closed("2026-11-30T08:00:00Z")),
        ("2026-11-30T08:00:00Z", open("2026-11-30T16:00:00Z")),
        ("2026-11-30T15:59:59Z", open("2026-11-30T16:00:00Z")),
        ("2026-11-30T16:00:00Z", closed("2026-12-01T08:00:00Z")),
        ("2026-12-04T16:00:00Z", closed("2026-12-07T08:00:00Z")),
        // Summer, UTC+2; the change is on the last Sunday of March.
        ("2027-03-26T16:00:00Z", closed("2027-03-29T07:00:00Z")),
        ("2027-03-29T07:00:00Z", open("2027-03-29T15:00:00Z")),
    ] {
        assert_eq!(calendar.at(at(now)), status, "{now}");
    }
}

#[test]
fn a_window_may_end_on_the_next_day_and_an_excepted_date_is_without_hours_as_a_whole() {
    let nights = json!([{ "days": ["Thursday", "Fri"], "from": "22:00", "to": "4:00" }]);
    let nights = calendar(json!({
        "time_zone": "UTC", "windows": nights, "except": [{ "from": "2026-12-25" }, { "from": "2027-01-01", "to": "2027-01-07" }],
    }));
    for (now, status) in [
        ("2026-12-18T21:00:00Z", closed("2026-12-18T22:00:00Z")),
        ("2026-12-18T23:00:00Z", open("2026-12-19T04:00:00Z")),
        ("2026-12-19T03:59:00Z", open("2026-12-19T04:00:00Z")),
        ("2026-12-24T23:00:00Z", open("2026-12-25T00:00:00Z")),
        ("2026-12-25T00:00:00Z", closed("2026-12-26T00:00:00Z")),
        ("2026-12-26T00:00:00Z", open("2026-12-26T04:00:00Z")),
        ("2027-01-01T00:00:00Z", closed("2027-01-08T00:00:00Z")),
    ] {
        assert_eq!(nights.at(at(now)), status, "{now}");
    }
}

#[test]
fn windows_that_touch_are_one() {
    let week = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];
    let always = json!([{ "days": week, "from": "00:00", "to": "24:00" }]);
    let except = json!([{ "from": "2026-12-24" }]);
    let now = at("2026-11-30T12:00:00Z");
    assert_eq!(calendar(json!({ "windows": always })).at(now), HoursStatus::Open { until: None });
    assert_eq!(calendar(json!({ "windows": always, "except": except })).at(now), open("2026-12-23T23:00:00Z"));
    let parts = json!([{ "days": ["mon"], "from": "12:00", "to": "18:00" }, { "days": ["mon"], "from": "08:00", "to": "12:30" }]);
    assert_eq!(calendar(json!({ "windows": parts })).at(at("2026-11-30T08:00:00Z")), open("2026-11-30T17:00:00Z"));
}

#[test]
fn the_nights_in_which_clocks_change_have_hours_too() {
    let window = |from, to| calendar(json!({ "windows": [{ "days": ["sun"], "from": from, "to": to }] }));
    // 02:00 CET becomes 03:00 CEST at 01:00 UTC.
    assert_eq!(window("01:00", "02:30").at(at("2027-03-28T00:00:00Z")), open("2027-03-28T01:30:00Z"));
    assert_eq!(window("02:30", "03:00").at(at("2027-03-28T00:00:00Z")), closed("2027-04-04T00:30:00Z"), "empty");
    // 03:00 CEST becomes 02:00 CET at 01:00 UTC.
    assert_eq!(window("01:00", "02:30").at(at("2026-10-25T00:00:00Z")), open("2026-10-25T00:30:00Z"));
    assert_eq!(window("02:30", "04:00").at(at("2026-10-25T00:30:00Z")), open("2026-10-25T03:00:00Z"));
}

#[test]
fn a_plan_begins_only_if_time_to_approve_it_is_left() {
    let calendar = calendar(json!({}));
    for (now, from) in [
        ("2026-11-30T08:00:00Z", None),
        ("2026-11-30T15:45:00Z", None),
        ("2026-11-30T15:45:01Z", Some("2026-12-01T08:00:00Z")),
        ("2026-11-30T20:00:00Z", Some("2026-12-01T08:00:00Z")),
    ] {
        assert_eq!(calendar.plans_from(at(now)), from.map(at), "{now}");
    }
}

#[test]
fn hours_that_nobody_can_have_meant_are_refused() {
    let window = |days: &[&str], from, to| json!({ "windows": [{ "days": days, "from": from, "to": to }] });
    let except = |from, to| json!({ "except": [{ "from": from, "to": to }] });
    let closed = json!([{ "from": "2026-12-01", "to": "2027-01-31" }, { "from": "2027-02-01", "to": "2027-03-31" }]);
    for (changes, field) in [
        (json!({ "time_zone": "Berlin" }), "time_zone"),
        (json!({ "time_zone": "" }), "time_zone"),
        (json!({ "time_zone": "Etc/Unknown" }), "time_zone"),
        (json!({ "windows": [] }), "windows"),
        (json!({ "windows": vec![json!({ "days": ["mon"], "from": "01:00", "to": "02:00" }); 21] }), "windows"),
        (window(&[], "09:00", "17:00"), "windows.days"),
        (window(&["mo"], "09:00", "17:00"), "windows.days"),
        (window(&["mon"], "24:00", "17:00"), "windows.from"),
        (window(&["mon"], "9", "17:00"), "windows.from"),
        (window(&["mon"], "+9:00", "17:00"), "windows.from"),
        (window(&["mon"], "09:00", "5pm"), "windows.to"),
        (window(&["mon"], "09:00", "24:01"), "windows.to"),
        (window(&["mon"], "09:00", "09:00"), "windows.to"),
        (window(&["mon"], "09:00", "09:29"), "windows.to"),
        (window(&["mon"], "23:45", "00:14"), "windows.to"),
        (except("2026-02-30", "2026-03-01"), "except.from"),
        (except("2026-12-24", "24.12.2026"), "except.to"),
        (except("2026-12-24", "2026-12-23"), "except.to"),
        (except("2026-01-01", "2099-12-31"), "except"),
        (json!({ "except": closed }), "except"),
    ] {
        let refused = hours(changes.clone()).calendar().unwrap_err().0;
        assert_eq!(refused, format!("apply_hours.{field}"), "{changes}");
    }
    calendar(except("2026-12-01", "2027-02-28"));
}

#[test]
fn hours_are_compared_by_their_times() {
    let hours = |days: &[&str], from: &str, to: &str, closed_until: &str| {
        let windows = vec![ApplyWindow {
            days: days.iter().map(ToString::to_string).collect(),
            from: from.into(),
            to: to.into(),
        }];
        let except = vec![ExceptedDates { from: "2026-12-24".into(), to: Some(closed_until.into()) }];
        ApplyHours { time_zone: "UTC".into(), windows, except }.calendar().unwrap()
    };
    let before = hours(&["thu", "fri"], "09:00", "17:00", "2026-12-25");
    assert!(hours(&["Thursday", "fri"], "9:00", "16:00", "2026-12-31").is_within(&before));
    assert!(hours(&["thu"], "09:00", "17:00", "2026-12-24").is_within(&before));
    assert!(!hours(&["fri"], "09:00", "17:00", "2026-12-24").is_within(&before));
    assert!(!hours(&["thu"], "09:00", "17:01", "2026-12-25").is_within(&before));
    assert!(!hours(&["thu"], "16:00", "10:00", "2026-12-25").is_within(&before));
}
