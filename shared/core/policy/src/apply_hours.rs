//! The hours in which applies may begin, as a policy describes them: windows on weekdays by the clock of a time zone, and
//! dates without any. The time zones come from a database inside the program.

use jiff::civil::Date;
use jiff::tz::{TimeZone, TimeZoneDatabase};
use plangate_base::schema_type;
use plangate_base::time::Timestamp;
use schemars::{JsonSchema, json_schema};
use serde::{Deserialize, Serialize};

/// The most days in a row without any hours. A waiting run costs about 150 events of its execution a day, and an execution has
/// at most 25,000.
const LONGEST_CLOSURE: usize = 92;
/// How many days are searched for the next change. It is more than a closure and the week after it.
const SEARCHED_DAYS: usize = LONGEST_CLOSURE + 8;
/// The shortest window, in minutes.
const SHORTEST_WINDOW: u16 = 30;
/// How long a window must remain open for a plan to begin, in seconds. A later plan could hardly be approved in time.
const TIME_TO_APPROVE: u32 = 15 * 60;
/// The minutes of a day.
const DAY: u16 = 24 * 60;
const MOST_WINDOWS: usize = 20;
const MOST_EXCEPTIONS: usize = 100;

/// The hours in which an apply is allowed to start.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ApplyHours {
    /// The IANA time zone of the apply windows and excepted dates, such as `Europe/Berlin`.
    pub time_zone: String,
    /// The weekly windows in which an apply can start. Each window must last at least 30 minutes.
    #[schemars(length(min = 1, max = MOST_WINDOWS))]
    pub windows: Vec<ApplyWindow>,
    /// Dates on which no apply can start, such as a holiday freeze. They must leave some hours for applies in any 92
    /// consecutive days.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[schemars(length(max = MOST_EXCEPTIONS))]
    pub except: Vec<ExceptedDates>,
}

/// A weekly window in which an apply can start.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ApplyWindow {
    /// The days of the week on which the apply window opens, such as `mon` or `Monday`.
    #[schemars(length(min = 1))]
    #[schemars(inner(pattern(
        "^([Mm]on(day)?|[Tt]ue(sday)?|[Ww]ed(nesday)?|[Tt]hu(rsday)?|[Ff]ri(day)?|[Ss]at(urday)?|[Ss]un(day)?)$"
    )))]
    pub days: Vec<String>,
    /// The time at which the apply window opens, such as `09:00`.
    #[schemars(pattern("^([01]?[0-9]|2[0-3]):[0-5][0-9]$"))]
    pub from: String,
    /// The time at which the apply window closes, such as `17:00`. A time before `from` means the next day.
    #[schemars(pattern("^(([01]?[0-9]|2[0-3]):[0-5][0-9]|24:00)$"))]
    pub to: String,
}

/// A date or a range of dates on which no apply can start.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExceptedDates {
    /// The first date on which no apply can start, such as `2026-12-24`.
    #[schemars(with = "DateText")]
    pub from: String,
    /// The last date on which no apply can start. Omit it for a single day.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<DateText>")]
    pub to: Option<String>,
}

/// A field whose value is not allowed, and what it must contain.
pub(crate) type Problem = (&'static str, &'static str);

impl ApplyHours {
    /// Reads the names, times and dates.
    ///
    /// # Errors
    /// The first field whose value is not allowed. A window that never opens is refused too.
    pub fn calendar(&self) -> Result<Calendar, Problem> {
        let zone = TimeZoneDatabase::bundled().get(&self.time_zone);
        let zone = zone.ok().filter(|zone| !zone.is_unknown());
        let zone = zone.ok_or(("apply_hours.time_zone", "must be an IANA time zone, such as `Europe/Berlin`"))?;
        if !(1..=MOST_WINDOWS).contains(&self.windows.len()) {
            return Err(("apply_hours.windows", "must have 1 to 20 windows"));
        }
        let windows = self.windows.iter().map(Window::read).collect::<Result<_, _>>()?;
        if self.except.len() > MOST_EXCEPTIONS {
            return Err(("apply_hours.except", "can have at most 100 entries"));
        }
        let excepted = self.except.iter().map(excepted).collect::<Result<_, _>>()?;
        let calendar = Calendar { zone, windows, excepted };
        if calendar.excepted.iter().any(|(first, _)| calendar.is_closed_too_long(*first)) {
            return Err(("apply_hours.except", "must leave some hours for applies in any 92 consecutive days"));
        }
        Ok(calendar)
    }
}

/// A window with its times as minutes of the day.
#[derive(Debug)]
struct Window {
    /// One bit for each day, Monday first.
    days: u8,
    from: u16,
    to: u16,
}

impl Window {
    fn read(window: &ApplyWindow) -> Result<Self, Problem> {
        let days = window.days.iter().try_fold(0, |days, name| Some(days | 1 << weekday(name)?));
        let days = days.filter(|days| *days != 0);
        let days = days.ok_or(("apply_hours.windows.days", "must list days of the week, such as `mon` or `Monday`"))?;
        let from = minute(&window.from).filter(|minute| *minute < DAY);
        let from = from.ok_or(("apply_hours.windows.from", "must be a time from `00:00` to `23:59`"))?;
        let to = minute(&window.to);
        let to = to.ok_or(("apply_hours.windows.to", "must be a time from `00:00` to `24:00`"))?;
        let length = if to > from { to - from } else { to + DAY - from };
        if from == to || length < SHORTEST_WINDOW {
            let problem = "must be at least 30 minutes after `from`; for a whole day, write `00:00` and `24:00`";
            return Err(("apply_hours.windows.to", problem));
        }
        Ok(Self { days, from, to })
    }
}

/// The number of a weekday, from 0 for Monday. Its name may be short, and begin with a small letter.
fn weekday(name: &str) -> Option<usize> {
    const NAMES: [&str; 7] = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];
    let (first, rest) = name.split_at_checked(1)?;
    let name = first.to_ascii_lowercase() + rest;
    NAMES.iter().position(|day| *day == name || day.get(..3) == Some(&name))
}

/// The minute of the day of a time such as `9:00` or `09:00`.
fn minute(time: &str) -> Option<u16> {
    let (hours, minutes) = time.split_once(':')?;
    let number = |text: &str| text.bytes().all(|b| b.is_ascii_digit()).then(|| text.parse::<u16>().ok())?;
    if !(1..=2).contains(&hours.len()) || minutes.len() != 2 {
        return None;
    }
    let (hours, minutes) = (number(hours)?, number(minutes).filter(|minutes| *minutes < 60)?);
    Some(hours * 60 + minutes).filter(|minute| *minute <= DAY)
}

fn date(text: &str) -> Option<Date> {
    let digits = |text: &str, length| text.len() == length && text.bytes().all(|b| b.is_ascii_digit());
    let mut parts = text.split('-');
    let (year, month, day) = (parts.next()?, parts.next()?, parts.next()?);
    if parts.next().is_some() || !digits(year, 4) || !digits(month, 2) || !digits(day, 2) {
        return None;
    }
    Date::new(year.parse().ok()?, month.parse().ok()?, day.parse().ok()?).ok()
}

/// The first and the last date.
fn excepted(dates: &ExceptedDates) -> Result<(Date, Date), Problem> {
    let from = date(&dates.from).ok_or(("apply_hours.except.from", "must be a date such as `2026-12-24`"))?;
    let to = dates.to.as_deref().map_or(Some(from), date);
    let to = to.ok_or(("apply_hours.except.to", "must be a date such as `2026-12-24`"))?;
    if to < from {
        return Err(("apply_hours.except.to", "must not be before `from`"));
    }
    Ok((from, to))
}

/// The hours in which applies may begin, ready to be compared with a time.
#[derive(Debug)]
pub struct Calendar {
    zone: TimeZone,
    windows: Vec<Window>,
    excepted: Vec<(Date, Date)>,
}

/// Whether applies may begin, and until when that remains so.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HoursStatus {
    /// Applies may begin.
    Open {
        /// The time from which they may not. `None` if there is none in the next months.
        until: Option<Timestamp>,
    },
    /// No apply may begin.
    Closed {
        /// The time from which they may.
        until: Timestamp,
    },
}

impl HoursStatus {
    /// When a plan that waits for its approval and expires at `expires_at` can be applied: a text, and the time that follows it.
    /// `None` if the hours do not matter.
    pub fn sentence(self, expires_at: Timestamp) -> Option<(&'static str, Timestamp)> {
        match self {
            Self::Open { until } => {
                until.filter(|until| *until < expires_at).map(|until| ("can be applied until", until))
            }
            Self::Closed { until } if until < expires_at => {
                Some(("is applied after its approval, but not before", until))
            }
            Self::Closed { until } => {
                Some(("cannot be approved any more: it expires before applies are allowed again, at", until))
            }
        }
    }
}

impl Calendar {
    /// Whether `wider`, in the same time zone, is open whenever this calendar is.
    pub fn is_within(&self, wider: &Self) -> bool {
        let on_weekday = |day: u8| {
            let open = wider.hours_of(1 << day);
            let mut minutes = self.hours_of(1 << day).into_iter().flat_map(|(from, to)| from..to);
            minutes.all(|minute| open.iter().any(|(from, to)| (*from..*to).contains(&minute)))
        };
        let stays_closed = |(first, last): &(Date, Date)| {
            let dates = std::iter::successors(Some(*first), |date| date.tomorrow().ok());
            dates.take_while(|date| date <= last).all(|date| self.hours_on(date).is_empty())
        };
        (0..7).all(on_weekday) && wider.excepted.iter().all(stays_closed)
    }

    /// The status at the time `now`.
    pub fn at(&self, now: Timestamp) -> HoursStatus {
        let Some((from, to)) = self.next_hours(now) else {
            // This cannot happen: a policy with a longer closure is refused.
            return HoursStatus::Closed { until: now.plus_seconds(24 * 3600) };
        };
        if from > now { HoursStatus::Closed { until: from } } else { HoursStatus::Open { until: to } }
    }

    /// The time from which applies may begin, unless they may `now`.
    pub fn applies_from(&self, now: Timestamp) -> Option<Timestamp> {
        match self.at(now) {
            HoursStatus::Open { .. } => None,
            HoursStatus::Closed { until } => Some(until),
        }
    }

    /// The time from which an applicable run may be planned, unless it may be `now`. Some time to approve the plan must be left.
    pub fn plans_from(&self, now: Timestamp) -> Option<Timestamp> {
        let mut at = now;
        loop {
            match self.at(at) {
                HoursStatus::Closed { until } => return Some(until),
                HoursStatus::Open { until: Some(until) } if at.seconds_until(until) < TIME_TO_APPROVE => at = until,
                HoursStatus::Open { .. } => return (at > now).then_some(at),
            }
        }
    }

    /// The hours that end after `now` and begin first: their beginning, and their end unless it is far away.
    fn next_hours(&self, now: Timestamp) -> Option<(Timestamp, Option<Timestamp>)> {
        let mut date = self.zone.to_datetime(jiff::Timestamp::from_second(now.unix_seconds()).ok()?).date();
        let mut found: Option<(Timestamp, Timestamp)> = None;
        for _ in 0..SEARCHED_DAYS {
            for (from, to) in self.hours_on(date) {
                let (from, to) = (self.moment(date, from)?, self.moment(date, to)?);
                // In the night in which summer time begins, a window can be empty.
                if to <= now || to <= from {
                    continue;
                }
                match &mut found {
                    Some((_, end)) if from <= *end => *end = to.max(*end),
                    Some((begin, end)) => return Some((*begin, Some(*end))),
                    None => found = Some((from, to)),
                }
            }
            let midnight = self.moment(date, DAY)?;
            if let Some((begin, end)) = found.filter(|(_, end)| *end < midnight) {
                return Some((begin, Some(end)));
            }
            date = date.tomorrow().ok()?;
        }
        found.map(|(begin, _)| (begin, None))
    }

    /// The hours on one date, in minutes of the day. Windows over midnight are in two parts.
    fn hours_on(&self, date: Date) -> Vec<(u16, u16)> {
        if self.excepted.iter().any(|(first, last)| (*first..=*last).contains(&date)) {
            return Vec::new();
        }
        self.hours_of(1 << date.weekday().to_monday_zero_offset())
    }

    /// The same for a day of the week, given as its bit.
    fn hours_of(&self, today: u8) -> Vec<(u16, u16)> {
        let yesterday = if today == 1 { 1 << 6 } else { today >> 1 };
        let mut hours = Vec::new();
        for Window { days, from, to } in &self.windows {
            if days & today != 0 {
                hours.push((*from, if to < from { DAY } else { *to }));
            }
            if days & yesterday != 0 && to < from && *to > 0 {
                hours.push((0, *to));
            }
        }
        hours.sort_unstable();
        hours
    }

    /// When the clocks of the time zone show this minute. A time that they show twice counts as the first one, and one that they
    /// skip as the same distance after the change.
    fn moment(&self, date: Date, minute: u16) -> Option<Timestamp> {
        let date = if minute == DAY { date.tomorrow().ok()? } else { date };
        let (hour, minute) = (i8::try_from(minute / 60 % 24).ok()?, i8::try_from(minute % 60).ok()?);
        let moment = self.zone.to_timestamp(date.at(hour, minute, 0, 0)).ok()?;
        Timestamp::from_unix_seconds(moment.as_second()).ok()
    }

    /// Whether there are no hours from `date` on for longer than a run can wait.
    fn is_closed_too_long(&self, date: Date) -> bool {
        let dates = std::iter::successors(Some(date), |date| date.tomorrow().ok());
        dates.take(LONGEST_CLOSURE).all(|date| self.hours_on(date).is_empty())
    }
}

#[cfg(test)]
mod tests;

schema_type!(struct DateText = "policy.v1.date", |_| json_schema!({
    "type": "string",
    "pattern": "^[0-9]{4}-(0[1-9]|1[0-2])-(0[1-9]|[12][0-9]|3[01])$",
}));
